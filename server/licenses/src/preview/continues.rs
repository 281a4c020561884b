//! What continues after a change that takes something away, and until when.

use ledger::Ledger;
use ledger::activation::OVER_SEATS_FOR;
use ledger::time::At;
use usher_api::counting::LicenseKind;
use usher_api::http::page::ROWS_PER_LOCK;
use usher_api::http::plural::count;
use usher_api::time_zone::{self, day};

use super::losses::{Losses, Side, works};
use crate::catalogue::license_status::Status;

pub(super) fn continues(old: Side<'_>, new: Side<'_>, losses: &Losses) -> Vec<String> {
    let is_moved = old.license.customer != new.license.customer;
    if losses.sentences.is_empty() || losses.seats_freed > 0 || is_moved {
        return Vec::new();
    }
    let at_site = (old.ledger.is_at_site(old.license.id))
        .then(|| "The site keeps what it has until it installs its next grant, or its present one ends.".to_owned());
    let all = [
        sessions(old, works(Status::of(new.ledger, new.license))),
        loans(old),
        permits(old),
        over_seats(new, losses),
        at_site,
    ];
    all.into_iter().flatten().collect()
}

fn sessions(Side { ledger, license }: Side<'_>, will_work: bool) -> Option<String> {
    let loans = u32::try_from(ledger.loan_count(license.id)).ok()?;
    let live = ledger.seats_of(license)?.sessions.saturating_sub(loans);
    let sessions = count(live, "running application");
    (live > 0).then(|| {
        if will_work {
            format!("{sessions} will continue, and get the new terms at the next contact with the server.")
        } else {
            format!("{sessions} will stop at the next contact with the server, or when the offline time ends.")
        }
    })
}

fn loans(Side { ledger, license }: Side<'_>) -> Option<String> {
    let loans = ledger.loans_of(license.id, None);
    let ends = loans.filter_map(|loan| Some(ledger.session(loan.session)?.grace_until));
    let ends: Vec<_> = ends.filter(|end| *end > ledger.at()).collect();
    let (seats, until) = (
        count(ends.len().try_into().ok()?, "borrowed seat"),
        until(ledger, *ends.iter().max()?),
    );
    Some(format!("{seats} will keep the old terms {until}."))
}

fn permits(Side { ledger, license }: Side<'_>) -> Option<String> {
    let terms = ledger.activation_terms(license.plan).filter(|it| it.trial.is_none())?;
    let computers = ledger.seats_in_use(license.id);
    let read = ledger.activations_of(license.id, None).take(ROWS_PER_LOCK);
    // One of those that are not read may have checked just now.
    let unread =
        (computers as usize > ROWS_PER_LOCK).then(|| terms.offline_for.map_or(At::MAX, |it| ledger.at().after(it)));
    let last = read.map(|it| it.permit_until).chain(unread).max();
    let (computers, until) = (
        count(computers, "activated computer"),
        until(ledger, last.filter(|end| *end > ledger.at())?),
    );
    Some(format!(
        "{computers} will get the change with the next check. Without a connection, the old terms apply {until}."
    ))
}

fn until(ledger: &Ledger, end: At) -> String {
    match end {
        At::MAX => "forever".to_owned(),
        end => format!("until {} at the latest", day(end, &time_zone::of(ledger))),
    }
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
