//! What to do after a refusal: for the refused user, and for the vendor's staff.

use ledger::catalogue::HolderPolicy;
use usher_licenses::catalogue::license_status::Status;

use super::cause::Cause;

/// The current state of a refusal's license.
#[derive(Debug, Clone, Copy)]
pub(super) struct Now {
    pub(super) status: Status,
    /// Whether what the request lacked is available now: a seat, enough of the unit, or a seat to assign.
    pub(super) is_available: bool,
    pub(super) holder: HolderPolicy,
}

impl Now {
    /// Whether a holder is a person, who may use several machines.
    const fn counts_people(self) -> bool {
        matches!(
            self.holder,
            HolderPolicy::User | HolderPolicy::NamedUser | HolderPolicy::SystemUser
        )
    }

    /// Returns the license's status as a cause, if the license is not active. No other advice helps until that is
    /// resolved.
    const fn obstacle(self) -> Option<Cause<'static>> {
        match self.status {
            Status::Active => None,
            Status::Suspended => Some(Cause::Suspended),
            Status::Revoked => Some(Cause::Revoked),
            Status::Expired => Some(Cause::Expired),
            Status::NotStarted => Some(Cause::NotStarted),
        }
    }
}

fn steps(steps: &[&str]) -> Vec<String> {
    steps.iter().map(|step| (*step).to_owned()).collect()
}

/// Returns what the user can do. Without `now`, returns general advice for this cause.
pub(super) fn for_user(cause: Cause<'_>, now: Option<Now>) -> Vec<String> {
    let is_available = now.is_some_and(|now| now.is_available);
    let ask = |what: &str| format!("If this happens often, ask your license administrator for more {what}.");
    match now.and_then(Now::obstacle).unwrap_or(cause) {
        Cause::NoSeats if !is_available => {
            steps(&["The license has no seats. Ask your license administrator to add some."])
        }
        Cause::NoSeats | Cause::SeatsInUse | Cause::SeatsKept if is_available => {
            steps(&["A seat is free now: start the application again.", &ask("seats")])
        }
        Cause::NoSeats | Cause::SeatsInUse => steps(&[
            "Close the application on this or another computer; its seat is then free immediately.",
            "Or wait until a seat is free and start it again.",
            &ask("seats"),
        ]),
        Cause::SeatsKept => steps(&[
            "Wait until a seat is free for you, and start the application again.",
            &ask("seats"),
        ]),
        Cause::ComputersActivated if is_available => {
            steps(&["Another computer can be activated now: enter the key again."])
        }
        Cause::ComputersActivated => steps(&[
            "Deactivate a computer that you do not use, in the application or on the page of the license. Then enter the key again.",
            "Or get a license for more computers.",
        ]),
        Cause::TrialsFull => steps(&["Try again later, or ask the vendor."]),
        Cause::OfflineApps => steps(&[
            "Reconnect one of the offline devices and close the application on it.",
            &ask("seats"),
        ]),
        Cause::Copies if now.is_some_and(Now::counts_people) => {
            steps(&["Close another copy of the application, on this device or another one."])
        }
        Cause::Copies if now.is_some() => steps(&["Close another copy of the application on this device."]),
        Cause::Copies => steps(&["Close another copy of the application."]),
        Cause::Computers => steps(&["Close the application on one of your other computers."]),
        Cause::NotAssigned => {
            let availability = now.map(|now| {
                if now.is_available {
                    "An unassigned seat is available."
                } else {
                    "All seats are assigned: one must be unassigned first, or more seats bought."
                }
            });
            let all = ["Ask your license administrator to assign a seat to your e-mail address."]
                .into_iter()
                .chain(availability);
            let all = all.chain(["Then sign in with this address and start the application again."]);
            all.map(str::to_owned).collect()
        }
        Cause::NoAddress => steps(&[
            "Seats are assigned to e-mail addresses, and your account has no confirmed one. Confirm your address, or sign \
             in with another account.",
            "If you are refused again, ask your license administrator to assign you a seat.",
        ]),
        Cause::NotSignedIn => steps(&[
            "Sign in to the application. If it has no sign-in, create a user token on your account page and pass it to the \
             application.",
        ]),
        Cause::UnitsInUse(unit) if is_available => steps(&[
            &format!("Enough {unit} are free now: start the application again."),
            &ask(unit),
        ]),
        Cause::UnitsInUse(unit) => steps(&[
            &format!("Wait until enough {unit} are free and start the application again, or use fewer."),
            &ask(unit),
        ]),
        Cause::RuleLimit(_) => steps(&[
            "Wait until another session has ended and start the application again, or use less.",
            "If this happens often, ask your license administrator to raise the limit.",
        ]),
        Cause::Denied(_) => steps(&["Ask your license administrator to change the rule."]),
        Cause::TooLarge(unit) => vec![format!("Use fewer {unit}, or ask your license administrator for more.")],
        Cause::UseRequired => steps(&["Update the application, or ask the vendor to give the plan a default use."]),
        Cause::QueueFull => steps(&["Start fewer waiting jobs at the same time."]),
        Cause::Expired => steps(&["The license has expired. Its page shows how to renew it; the key stays the same."]),
        Cause::TrialEnded => steps(&["Buy a license, and enter its key."]),
        Cause::NotStarted => steps(&["The license has not started yet. Its page shows the first day."]),
        Cause::Suspended => steps(&["The license is suspended. Its page shows why. The vendor can help."]),
        Cause::Revoked => {
            steps(&["The license has been revoked, and its key never works again. You need another license."])
        }
        Cause::UpdatesEnded => steps(&["Earlier versions keep working. To use this one, renew the updates."]),
        Cause::NoHardware => {
            steps(&["Run the application directly on the computer, not in a container, or ask the vendor."])
        }
        Cause::MovesUsedUp => steps(&[
            "Computers can be deactivated only a few times in a period. Wait for the time in the message, or ask the vendor \
             to deactivate one.",
        ]),
        Cause::Deactivated => steps(&["Enter the license key in the application again."]),
        Cause::SessionRevoked => steps(&["The message shows the reason. Start the application again."]),
        Cause::Outdated | Cause::Invalid => steps(&["Check the license key, and start the application again."]),
    }
}

/// Returns what the vendor's staff can do. `rule` is the position of the rule that refused, and `kept` is the amount
/// that was reserved for others.
pub(super) fn for_staff(cause: Cause<'_>, now: Now, rule: Option<u32>, kept: Option<u32>) -> Vec<String> {
    let first = now.obstacle().filter(|obstacle| *obstacle != cause);
    let mut all = first.map_or_else(Vec::new, |obstacle| for_staff(obstacle, now, None, None));
    let is_available = now.is_available && now.status == Status::Active;
    let usage = |what: &str| {
        format!("Check the license's usage, which shows how many refusals more {what} would have avoided.")
    };
    all.extend(match cause {
        Cause::Expired | Cause::NotStarted | Cause::Suspended | Cause::Revoked if now.obstacle() != Some(cause) => {
            let is_usable = now.status == Status::Active;
            Vec::from_iter(
                is_usable.then(|| {
                    "The license can be used now: the application gets a seat when it tries again.".to_owned()
                }),
            )
        }
        Cause::Expired => steps(&["The license has expired: extend it, or tell the customer where to renew it."]),
        Cause::NotStarted => {
            steps(&["The license has not started yet: if it is needed now, create one that starts earlier."])
        }
        Cause::Suspended => steps(&["The license is suspended. Its page shows each cause; reinstating lifts those of staff."]),
        Cause::Revoked => steps(&["The license was revoked: create a new one."]),
        Cause::NoSeats | Cause::SeatsInUse if is_available => steps(&[
            "A seat is free now: the application gets it when it tries again.",
            &usage("seats"),
        ]),
        Cause::NoSeats => steps(&["The license has no seats. Give it some."]),
        Cause::SeatsInUse => steps(&[
            "End a session that is not used. The seat is free at once, unless the limit of offline apps is reached.",
            &usage("seats"),
            "Give the license more seats, or allow seats over the limit in its plan.",
        ]),
        Cause::ComputersActivated if is_available => {
            steps(&["Another computer can be activated now: ask the user to enter the key again."])
        }
        Cause::ComputersActivated => steps(&[
            "Deactivate a computer that is not used. The customer can also deactivate one, which costs them a move.",
            "Or give the license more computers.",
        ]),
        Cause::TrialsFull => {
            steps(&["Give the trial's license more seats: each computer that it remembers takes one."])
        }
        Cause::TrialEnded => steps(&["Extend the trial of this computer, or tell the user where to buy."]),
        Cause::OfflineApps => steps(&[
            "Ask a user to reconnect one of the offline machines, or wait until its grace ends.",
            "If the customer has ended an offline app's session, staff can stop counting that app, under Offline apps.",
            "Or allow more offline apps in the plan (`--offline-apps-max`).",
        ]),
        Cause::Copies if now.counts_people() => steps(&[
            "Ask the user to close another copy of the application, on any machine.",
            "Or allow more sessions per user in the plan (`--sessions-per-holder-max`).",
        ]),
        Cause::Copies => steps(&[
            "Ask the user to close another copy of the application on this machine.",
            "Or allow more sessions per machine in the plan (`--sessions-per-holder-max`).",
        ]),
        Cause::Computers => steps(&[
            "Ask the user to close the application on another computer. People who share an account name count as one user.",
            "Or allow more computers per user in the plan (`--computers-per-user`).",
        ]),
        Cause::NotAssigned if now.is_available => steps(&["Assign a seat to this address.", WITHOUT_NAMES]),
        Cause::NotAssigned => steps(&[
            "Unassign a seat that is no longer needed, then assign it to this address.",
            WITHOUT_NAMES,
        ]),
        Cause::NoAddress => steps(&[
            "Ask the user for a token with a verified e-mail address, or a user token of usher.",
            WITHOUT_NAMES,
        ]),
        Cause::NotSignedIn => steps(&["Ask the user to sign in to the application, or to pass it a user token."]),
        Cause::SeatsKept => of_units("seats", is_available, kept, usage("seats")),
        Cause::UnitsInUse(unit) => of_units(unit, is_available, kept, usage(unit)),
        Cause::RuleLimit(_) => of_rule(
            "Ask the user to wait until a session under the same rule has ended.",
            rule,
        ),
        Cause::TooLarge(unit) if rule.is_none() => {
            vec![format!(
                "Give the license more {unit}, reduce its reservations, or ask the user to use fewer."
            )]
        }
        Cause::Denied(_) | Cause::TooLarge(_) => of_rule(
            "A rule that denies or limits also matches requests that lack the information that the rule tests, such as \
             a project.",
            rule,
        ),
        Cause::UseRequired => steps(&["Give the plan a default use, or ask the user to update the application."]),
        Cause::QueueFull => steps(&["Ask the user to start fewer waiting jobs at the same time."]),
        Cause::UpdatesEnded => steps(&[
            "Extend the license's updates, or tell the customer where to renew them.",
            "Until then, earlier versions keep working.",
        ]),
        Cause::NoHardware => steps(&[
            "Ask the user to run the application outside a container, or allow chosen fingerprints in the plan.",
        ]),
        Cause::MovesUsedUp => steps(&["Deactivate the computer for the customer. Staff need no moves."]),
        Cause::Deactivated => steps(&["Ask the user to enter the license key again."]),
        Cause::SessionRevoked => steps(&["Ask the user to start the application again, if they may use it."]),
        Cause::Outdated => steps(&["No action is needed: the application sends a new request."]),
        Cause::Invalid => {
            steps(&["Ask the user to check the key. If it is right, give the message to the application's developers."])
        }
    });
    all
}

const WITHOUT_NAMES: &str = "Or move the license to a plan without named seats.";

fn of_units(unit: &str, is_available: bool, kept: Option<u32>, usage: String) -> Vec<String> {
    let first = if is_available {
        format!("Enough {unit} are free now: the application gets them when it tries again.")
    } else {
        format!("End a session that is not used. Its {unit} are free once its application can no longer run offline.")
    };
    let kept =
        kept.map(|kept| format!("Check the license's reservations and its queue, which kept {kept} for others."));
    [first].into_iter().chain(kept).chain([usage]).collect()
}

fn of_rule(step: &str, rule: Option<u32>) -> Vec<String> {
    let check = rule.map(|rule| format!("Check rule {rule} of the license. Its position may have changed since."));
    check.into_iter().chain([step.to_owned()]).collect()
}
