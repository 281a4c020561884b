//! Examples of the commands and rows with lists of settings.

use ledger::activation::ReturnedPermits;
use ledger::actor::Actor;
use ledger::catalogue::{
    LicenseSetting, LicenseSettings, PlanSetting, PlanSettings, PutLicense, PutPlan, SettingsOfLicense, SettingsOfPlan,
    UpdatePlan,
};
use ledger::command::Command;
use ledger::erasure::{Erase, Erasure, Personal, TextHash};
use ledger::id::{ActivationNo, ApiTokenId, HolderKey, Seq, SessionNo, TicketNo};
use ledger::loan::PutLoan;
use ledger::row::Row;
use ledger::seat::{Closing, Detail, EndCause};
use ledger::sharing::{PutRules, PutSeatRules, RuleChanges, SeatRules, TicketInstance};
use ledger::site::{GrantedAddition, PutGrant};
use ledger::write::Write;

use super::activations::{DATES, TERMS, set_license};
use super::{LATER, LICENSE, PLAN, loans, sharing, site};

const SEAT_RULES: SeatRules = SeatRules {
    idle: ledger::time::Span::from_secs(1_800),
    never_pauses: true,
    self_borrow: 5,
};

pub(crate) fn plan_settings() -> Vec<PlanSetting> {
    vec![
        PlanSetting::Activation(Some(TERMS)),
        PlanSetting::Units(Some(sharing::unit_terms())),
        PlanSetting::UpdatesUntil(Some(LATER)),
        PlanSetting::OfflineStart(true),
        PlanSetting::RefusesChosenFingerprints(true),
        PlanSetting::UpdatesDays(Some(365)),
        PlanSetting::Additions(vec![GrantedAddition {
            until: LATER,
            seats: 2,
            units: [("cores".into(), 3)].into(),
            is_purchase: false,
            has_ended: true,
        }]),
        PlanSetting::ComputersPerUser(Some(5)),
        PlanSetting::Meters([("pages".into(), super::meters::METER)].into()),
        PlanSetting::FallsBackTo(Some(super::PLAN)),
        PlanSetting::Idle(Some(SEAT_RULES.idle)),
    ]
}

pub(crate) fn license_settings() -> Vec<LicenseSetting> {
    vec![
        LicenseSetting::Dates(DATES),
        LicenseSetting::CombinesRules(true),
        LicenseSetting::ShowsNames(true),
        LicenseSetting::OwnUnits(Some(sharing::unit_terms().units.into())),
        LicenseSetting::ShownGroups(Some(std::sync::Arc::new(["cfd".into()].into()))),
        LicenseSetting::Lapsed(Some(std::sync::Arc::new(ledger::catalogue::Lapsed {
            seats: Some(ledger::catalogue::ExtraSeats {
                license: LICENSE,
                seats: 2,
                until: LATER,
            }),
            additions: vec![ledger::sharing::Addition {
                no: ledger::id::AdditionNo::new(9),
                unit: "cores".into(),
                count: 8,
                until: LATER,
            }],
        }))),
        LicenseSetting::FirstUse(Some(ledger::catalogue::FirstUse::Waiting {
            updates: Some(ledger::time::Span::from_secs(86_400)),
        })),
        LicenseSetting::Redeemable(true),
        LicenseSetting::PeriodsFrom(Some(LATER)),
        LicenseSetting::NextPeriodsFrom(Some(LATER)),
        LicenseSetting::PeriodStarts(ledger::meter::PeriodStarts {
            first_use: Some(LATER),
            months: Some(LATER),
            years: None,
            next_months: None,
            next_years: Some(LATER),
        }),
        LicenseSetting::FirstUpdatesUntil(Some(LATER)),
        LicenseSetting::ExpiredAt(Some(LATER)),
        LicenseSetting::SeatRules(SEAT_RULES),
        LicenseSetting::ReturnedLoans(Some(std::sync::Arc::new([(super::FINGERPRINT, LATER)].into()))),
    ]
}

pub(super) fn put_license() -> Box<PutLicense> {
    Box::new(set_license().as_ref().into())
}

fn put_rules() -> PutRules {
    PutRules {
        license: LICENSE,
        if_version: Some(2),
        rules: sharing::rules(),
        combine: true,
        shows_names: false,
        changes: RuleChanges {
            added: 1,
            changed: 2,
            removed: 3,
            groups: 4,
        },
    }
}

pub(super) fn put_seat_rules() -> Command {
    let (rules, seats) = (put_rules(), SEAT_RULES);
    Command::PutSeatRules(Box::new(PutSeatRules { rules, seats }))
}

pub(super) fn commands() -> Vec<Command> {
    let (Command::Borrow(borrow), Command::InstallGrant(grant)) = (loans::borrow(), site::command()) else {
        unreachable!("these are the examples of a loan and of a grant")
    };
    let mut grant = PutGrant::from(&grant);
    grant.licenses[0].settings.updates_until = Some(LATER);
    let plan = Write::Update(UpdatePlan {
        id: PLAN,
        if_version: Some(2),
        name: None,
        terms: None,
    });
    let settings = vec![
        PlanSetting::Activation(None),
        PlanSetting::Units(Some(sharing::unit_terms())),
    ];
    vec![
        Command::PutPlan(Box::new(PutPlan { plan, settings })),
        Command::PutLicense(put_license()),
        Command::PutGrant(Box::new(grant)),
        Command::PutLoan(Box::new(PutLoan {
            borrow: *borrow,
            details: vec![Detail::Released(LATER)],
        })),
        Command::EndSessions { license: LICENSE },
        Command::Erase(Box::new(Erase {
            rows: vec![
                Personal::Reason(LICENSE),
                Personal::UnusedRules(LICENSE),
                Personal::Session(SessionNo::new(3)),
                Personal::Activation(LICENSE, ActivationNo::new(4)),
                Personal::ApiToken(ApiTokenId::from_bytes([5; 10])),
                Personal::Answers(TextHash::of("ann@example.com")),
            ],
            records: [1, 300].into(),
        })),
        Command::PutRules(Box::new(put_rules())),
        Command::PassOverTicket {
            ticket: TicketNo::new(9),
        },
        Command::NoteClockLag { since: Some(super::AT) },
    ]
}

pub(crate) fn rows() -> [Row; 8] {
    [
        Row::SettingsOfPlan(SettingsOfPlan {
            plan: PLAN,
            settings: PlanSettings::default().with(&plan_settings()[..3]),
        }),
        Row::SettingsOfLicense(SettingsOfLicense {
            license: LICENSE,
            settings: LicenseSettings::default().with(&license_settings()[..1]),
        }),
        Row::Closing(Closing {
            license: LICENSE,
            by: Seq::new(3),
            holder: Some(HolderKey::from_bytes([7; 16])),
            actor: Actor::System,
            cause: EndCause::Replaced,
        }),
        Row::ReturnedPermits(ReturnedPermits {
            license: LICENSE,
            ends: vec![LATER],
        }),
        Row::Erasure(Erasure {
            no: Seq::new(3),
            at: LATER,
            records: [1, 300].into(),
        }),
        Row::SessionComputer(ledger::seat::SessionComputer {
            session: super::SESSION,
            hardware_hash: super::HOLDER,
        }),
        Row::ClockLag(ledger::cluster::ClockLag { since: super::AT }),
        Row::TicketInstance(TicketInstance {
            ticket: sharing::TICKET,
            instance: "slurm-4711".into(),
        }),
    ]
}
