//! More items at once than one entry or one refusal processes: a thousand seats, offline apps, stored results, usage
//! hours and links.

use ledger::catalogue::{OfflineMode, PlanTerms};
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{LicenseId, SecretHash, SessionNo};
use ledger::people::NewInvitation;
use ledger::time::Span;

use crate::asking::{acquire, set_terms, start};
use crate::catalogue::license;
use crate::format::Log;
use crate::log::{Recording, request};
use crate::values::{id, terms};

/// More than every batch limit: a refusal examines 1,000 sessions or offline apps, a tick ends 200, and an entry
/// deletes 400.
const CROWD: u16 = 1_010;

pub(crate) fn record() -> Log {
    let mut large = terms();
    (large.seats, large.offline, large.ghosts_max) = (2_000, OfflineMode::Lenient, Some(0));
    let mut log = start("crowd", large.clone());
    for first in (0..CROWD).step_by(101) {
        log.skip(Span::from_ms(1));
        log.run_batch((first..first + 101).map(|number| Command::Acquire(acquire(number, number))));
    }
    set_terms(&mut log, PlanTerms { seats: 1, ..large });
    log.refuse(Command::Acquire(acquire(5_000, 5_000)));
    // The sessions expire, and later their offline apps. Each tick ends one batch.
    log.wait(Span::from_secs(18));
    log.refuse(Command::Acquire(acquire(5_000, 5_000)));
    log.wait(Span::from_secs(16));
    links(&mut log);
    hours(&mut log);
    answers(&mut log);
    log.finish()
}

fn links(log: &mut Recording) {
    let expires_at = log.at.after(Span::from_secs(1));
    log.run_batch((0..210).map(|number| Command::CreateInvitation {
        person: None,
        if_version: None,
        invitation: NewInvitation {
            secret: SecretHash::from_bytes(id(number)),
            expires_at,
        },
    }));
    log.wait(Span::from_secs(4));
}

fn hours(log: &mut Recording) {
    log.run_batch((100..310).map(|number| Command::CreateLicense(license(number, 1))));
    log.run_batch((100..310).map(|number| {
        let mut ask = acquire(6_000 + number, 1);
        ask.license = LicenseId::from_bytes(id(number));
        Command::Acquire(ask)
    }));
    log.skip(Span::from_secs(3_600));
    for _ in 0..3 {
        log.accept(Command::Tick);
    }
}

fn answers(log: &mut Recording) {
    let ask = |number| Proposal {
        request: Some(request(number, 0)),
        ..Proposal::by_system(Command::Release {
            session: SessionNo::new(0),
        })
    };
    log.apply(&Entry::at(log.at, (0..410).map(ask).collect()));
    log.wait(Span::from_secs(604));
}
