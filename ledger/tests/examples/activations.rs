//! Examples of activations, trials and the further dates of licenses.

use std::sync::Arc;

use ledger::activation::{
    Activation, ActivationTerms, CheckPermit, Deactivation, EndActivation, ForPermit, Hardware, Mover, Part, Permit,
    Presented, Recreated, Turnover,
};
use ledger::audit::AuditEvent;
use ledger::catalogue::{CreateLicense, Dates, LicenseDates, PlanExtras, SetLicense, SetPlan, Term, UpdateLicense};
use ledger::command::Command;
use ledger::id::{ActivationNo, HolderKey, Seq};
use ledger::outcome::{Outcome, Rejection};
use ledger::row::Row;
use ledger::site::{GrantedExtras, InstallGrantWith};
use ledger::time::Span;
use ledger::write::Write;

use super::{
    AT, CUSTOMER, LATER, LICENSE, NOW, PLAN, catalogue_commands, client, entitlements, license_commands, site, text,
};

const ACTIVATION: ActivationNo = ActivationNo::new(299);
const HARDWARE: Hardware = Hardware([Some(part(0x41)), None, Some(part(0x42))]);

pub(super) const TERMS: ActivationTerms = ActivationTerms {
    offline_for: Some(days(30)),
    check_every: days(1),
    free_after: Some(days(90)),
    moves: Some(5),
    moves_period: days(60),
    allows_chosen_fingerprints: true,
    lists_machines: Some(false),
    trial: Some(days(14)),
};

pub(super) const DATES: Dates = Dates {
    updates_until: Some(LATER),
    late: days(7),
    term: Some(Term {
        length: days(365),
        started_at: Some(AT),
    }),
};

pub(super) const FOR_PERMIT: ForPermit = ForPermit {
    hardware: HARDWARE,
    is_chosen: true,
    replaces: Some(ACTIVATION),
    return_hash: Some(part(0x43)),
};

const fn part(byte: u8) -> Part {
    Part::of(HolderKey::from_bytes([byte; 16]))
}

const fn days(days: u64) -> Span {
    Span::from_secs(days * 86_400)
}

pub(crate) fn writes() -> Vec<Write<CreateLicense, UpdateLicense>> {
    let write = |command| match command {
        Command::CreateLicense(create) => Some(Write::Create(create)),
        Command::UpdateLicense(update) => Some(Write::Update(update)),
        _ => None,
    };
    license_commands().into_iter().filter_map(write).collect()
}

pub(super) fn set_license() -> Box<SetLicense> {
    Box::new(SetLicense {
        license: writes().remove(0),
        dates: DATES,
    })
}

pub(super) fn commands() -> Vec<Command> {
    let (Command::UpdatePlan(update), Command::InstallGrant(grant)) = (catalogue_commands().remove(3), site::command())
    else {
        unreachable!("examples never change")
    };
    vec![
        Command::SetPlan(Box::new(SetPlan {
            plan: Write::Update(update),
            activation: Some(TERMS),
        })),
        Command::SetLicense(set_license()),
        Command::CheckPermit(Box::new(CheckPermit {
            license: LICENSE,
            presented: Presented {
                activation: ACTIVATION,
                seq: Seq::new(300),
                activated_at: AT,
                until: Some(LATER),
                ends_at: Some(LATER.after(days(1))),
            },
            hardware: HARDWARE,
            fingerprint: part(0x44),
            client: Some(client()),
        })),
        Command::EndActivation(EndActivation {
            license: LICENSE,
            activation: ACTIVATION,
            by: Mover::Staff,
            is_returned: true,
        }),
        Command::ExtendTrial {
            license: LICENSE,
            activation: ACTIVATION,
            ends_at: LATER,
        },
        Command::InstallGrantWith(Box::new(InstallGrantWith {
            grant,
            extras: vec![GrantedExtras {
                id: LICENSE,
                activation: Some(TERMS),
                updates_until: Some(LATER),
            }],
        })),
    ]
}

pub(super) fn outcome() -> Outcome {
    Outcome::Permitted(Box::new(Permit {
        activation: ACTIVATION,
        activated_at: AT,
        license: LICENSE,
        customer: CUSTOMER,
        product: text("coditect"),
        plan: text("pro"),
        plan_name: text("Pro"),
        until: Some(LATER),
        check_every: days(1),
        ends_at: Some(LATER.after(days(1))),
        updates_until: Some(LATER.after(days(2))),
        is_trial: true,
        seats: 10,
        in_use: 3,
        entitlements: Arc::new(entitlements()),
    }))
}

pub(super) fn rejections() -> [Rejection; 4] {
    [
        Rejection::UpdatesEnded {
            updates_until: AT,
            renewal_url: Some(text("https://coditect.example")),
        },
        Rejection::FingerprintNotAllowed,
        Rejection::MovesUsedUp {
            limit: 5,
            period: days(90),
            retry_after: Some(days(18)),
        },
        Rejection::ActivationEnded,
    ]
}

pub(super) const ACTIVATED: AuditEvent = AuditEvent::Activated {
    license: LICENSE,
    activation: ACTIVATION,
    in_use: 3,
};

pub(super) const DEACTIVATED: AuditEvent = AuditEvent::Deactivated {
    license: LICENSE,
    activation: ACTIVATION,
    cause: Deactivation::Unheard,
    in_use: 2,
};

pub(crate) fn movers() -> Vec<Mover> {
    vec![Mover::Application, Mover::Portal, Mover::Staff]
}

pub(crate) fn deactivations() -> Vec<Deactivation> {
    use Deactivation::{Ended, KeyReplaced, PlanChanged, Replaced, Returned, TrialDropped, Unheard};
    vec![
        Returned,
        Ended,
        Replaced,
        Unheard,
        KeyReplaced,
        PlanChanged,
        TrialDropped,
    ]
}

/// The example rows for activations. They are separate from the other example rows, whose license has floating seats.
pub(crate) fn rows() -> [Row; 5] {
    [
        Row::PlanExtras(PlanExtras {
            plan: PLAN,
            activation: Some(TERMS),
            updates_until: Some(LATER),
        }),
        Row::LicenseDates(LicenseDates {
            license: LICENSE,
            dates: DATES,
        }),
        Row::Activation(Activation {
            license: LICENSE,
            no: ACTIVATION,
            fingerprint: part(0x44),
            hardware: HARDWARE,
            client: Some(client()),
            activated_at: AT,
            seen_at: AT.after(Span::from_secs(1)),
            permit_until: LATER,
            frees_at: NOW,
            trial_ends_at: Some(LATER.after(days(1))),
            return_hash: Some(part(0x43)),
        }),
        Row::Turnover(Turnover {
            license: LICENSE,
            key_moves_full_at: NOW,
            portal_moves_full_at: NOW.after(days(1)),
            over_seats_until: Some(NOW.after(days(2))),
            endless_ghosts: 2,
            closed_by: Seq::new(7),
        }),
        Row::Recreated(Recreated {
            license: LICENSE,
            no: ACTIVATION,
        }),
    ]
}
