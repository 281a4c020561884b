//! The rules of cluster version 4 that neither the golden scripts nor the random commands reach.

use ledger::actor::Actor;
use ledger::catalogue::{LicenseSetting, OfflineMode, PlanSetting, PlanTerms, PutLicense, PutPlan};
use ledger::cluster::Scope;
use ledger::command::Command;
use ledger::erasure::{Erase, Personal};
use ledger::id::{ApiTokenId, SecretHash};
use ledger::people::Role;
use ledger::sharing::{COUNT_MAX, CountedFeature, Facts};
use ledger::time::Span;
use ledger::write::Write;

use crate::activations::unchanged;
use crate::asking::{LICENSE, acquire, granted, start};
use crate::catalogue::customer;
use crate::format::Log;
use crate::log::{Recording, START};
use crate::second::resized;
use crate::sharing::{ask, counts, set_units, units, with_units};
use crate::values::{id, terms};

const TOKEN: ApiTokenId = ApiTokenId::from_bytes([9; ApiTokenId::BYTES]);

pub(crate) fn record() -> Vec<Log> {
    vec![settings(), revocations(), many_sessions()]
}

/// The next commands come from an admin of the license's customer.
pub(crate) fn act_as_customer(log: &mut Recording) {
    log.accept(Command::IssueApiToken {
        id: TOKEN,
        name: "admin".into(),
        scope: Scope::As(Role::MemberAdmin(customer(1).id)),
        secret: SecretHash::from_bytes(id(99)),
        expires_at: None,
    });
    log.actor = Actor::Token(TOKEN);
}

fn settings() -> Log {
    let mut log = with_units("settings in lists", terms());
    for setting in [
        PlanSetting::RefusesChosenFingerprints(true),
        PlanSetting::UpdatesDays(Some(3_651)),
        PlanSetting::UpdatesDays(Some(3_650)),
        PlanSetting::ComputersPerUser(Some(10_001)),
        PlanSetting::Additions(Vec::new()),
        PlanSetting::UpdatesUntil(Some(START)),
    ] {
        let (plan, settings) = (Write::Update(unchanged(1)), vec![setting]);
        log.run(PutPlan { plan, settings }.into());
    }
    for setting in [
        LicenseSetting::CombinesRules(true),
        LicenseSetting::ShowsNames(true),
        LicenseSetting::OwnUnits(None),
        LicenseSetting::ShownGroups(None),
        LicenseSetting::Lapsed(None),
    ] {
        let (license, settings) = (Write::Update(resized(LICENSE, 9)), vec![setting]);
        log.run(Command::PutLicense(Box::new(PutLicense { license, settings })));
    }
    let (mut many, unit, cost) = (units(), "cores".into(), 1_000);
    many.features.insert("solver_2.0".into(), CountedFeature { unit, cost });
    log.accept(set_units(1, many));
    log.refuse(ask((1, counts(&[("solver_2.0", COUNT_MAX)]), Facts::default())));
    log.finish()
}

fn revocations() -> Log {
    let offline = OfflineMode::Reserved;
    let mut log = start("a customer ends sessions", PlanTerms { offline, ..terms() });
    act_as_customer(&mut log);
    let revoke = |session| Command::RevokeSession {
        session,
        reason: "left running".into(),
    };
    let sessions = [1, 2].map(|number| granted(&log.accept(Command::Acquire(acquire(number, number)))));
    for session in sessions {
        log.accept(revoke(session));
    }
    log.run(Command::Acquire(acquire(3, 3)));
    let (sessions, session) = (sessions[..1].to_vec(), sessions[1]);
    log.run(Command::Heartbeat { sessions });
    log.run(Command::Release { session });
    for count in [201, 1] {
        let (rows, records) = (vec![Personal::ApiToken(TOKEN); count], [].into());
        log.run(Command::Erase(Box::new(Erase { rows, records })));
    }
    log.finish()
}

/// Ends more sessions than one command can remove.
fn many_sessions() -> Log {
    let (seats, ttl) = (450, Span::from_secs(60));
    let mut log = start("sessions end in steps", PlanTerms { seats, ttl, ..terms() });
    let answers = log.run_batch((0..450).map(|number| Command::Acquire(acquire(number, number))));
    log.accept(Command::EndSessions { license: LICENSE });
    let sessions = vec![granted(&answers[449].outcome)];
    log.run(Command::Heartbeat { sessions });
    log.run(Command::Acquire(acquire(450, 450)));
    log.wait(Span::from_secs(14));
    log.finish()
}
