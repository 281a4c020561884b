//! What continues after a change that takes something away, and until when.

use ledger::activation::OVER_SEATS_FOR;
use ledger::time::At;
use usher_api::counting::LicenseKind;
use usher_api::http::plural::count;
use usher_api::time_zone::{self, day};

use super::losses::{Losses, Side};

pub(super) fn continues(old: Side<'_>, new: Side<'_>, losses: &Losses) -> Vec<String> {
    let is_moved = old.license.customer != new.license.customer;
    if losses.sentences.is_empty() || losses.seats_freed > 0 || is_moved {
        return Vec::new();
    }
    let at_site = (old.ledger.is_at_site(old.license.id))
        .then(|| "The site keeps what it has until it installs its next grant, or its present one ends.".to_owned());
    let all = [
        sessions(old, losses),
        loans(old),
        permits(old),
        over_seats(new, losses),
        at_site,
    ];
    all.into_iter().flatten().collect()
}

fn sessions(Side { ledger, license }: Side<'_>, losses: &Losses) -> Option<String> {
    let loans = u32::try_from(ledger.loan_count(license.id)).ok()?;
    let live = ledger.seats_of(license)?.sessions.saturating_sub(loans);
    let sessions = count(live, "live session");
    (live > 0).then(|| {
        if losses.stops_working {
            format!(
                "{sessions} will end with the next heartbeat. Without a connection, the plan's offline time applies."
            )
        } else {
            format!("{sessions} will continue, and get the new terms with the next heartbeat.")
        }
    })
}

fn loans(side: Side<'_>) -> Option<String> {
    let loans = side.ledger.loans_of(side.license.id, None);
    let ends = loans.filter_map(|loan| Some(side.ledger.session(loan.session)?.grace_until));
    let (loans, until) = running(side, ends)?;
    let seats = count(loans, "borrowed seat");
    Some(format!("{seats} will keep the old terms {until}."))
}

fn permits(side: Side<'_>) -> Option<String> {
    // A trial can remember millions of computers.
    let is_counted = LicenseKind::of_seats(side.ledger, side.license.plan) == LicenseKind::Activation;
    let activations = side
        .ledger
        .activations_of(side.license.id, None)
        .take_while(|_| is_counted);
    let (computers, until) = running(side, activations.map(|it| it.permit_until))?;
    let computers = count(computers, "activated computer");
    Some(format!(
        "{computers} will get the change with the next check. Without a connection, the old terms apply {until}."
    ))
}

/// How many of these ends are in the future, and the last of them in words.
fn running(Side { ledger, .. }: Side<'_>, ends: impl Iterator<Item = At>) -> Option<(u32, String)> {
    let ends = ends.filter(|end| *end > ledger.at());
    let (number, last) = ends.fold((0, None), |(number, last), end| (number + 1, last.max(Some(end))));
    let until = match last? {
        At::MAX => "forever".to_owned(),
        last => format!("until {} at the latest", day(last, &time_zone::of(ledger))),
    };
    Some((number, until))
}

fn over_seats(Side { ledger, license }: Side<'_>, losses: &Losses) -> Option<String> {
    let kind = LicenseKind::of_seats(ledger, license.plan);
    (losses.seats_over + losses.assigned_over > 0).then(|| when_over(kind))
}

/// What happens to a license that uses more seats than it has.
pub(super) fn when_over(kind: LicenseKind) -> String {
    match kind {
        LicenseKind::Activation => {
            let days = OVER_SEATS_FOR.ms() / 86_400_000;
            format!("There are {days} days to deactivate computers. Then the newest ones stop.")
        }
        LicenseKind::Trial => "Running trials keep their ends.".to_owned(),
        LicenseKind::Named => {
            "Assigned seats stay assigned, but only as many as the license has work at once.".to_owned()
        }
        LicenseKind::Floating | LicenseKind::Units => {
            "Nobody is stopped, but nobody new gets a seat until enough are released.".to_owned()
        }
    }
}
