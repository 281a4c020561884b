//! Examples of the commands, rows and results of meters.

use ledger::audit::AuditEvent;
use ledger::catalogue::Move;
use ledger::command::Command;
use ledger::id::{ActivationNo, HoldId, MeterId, TopUpId};
use ledger::meter::{
    Agreement, Balance, ChangeMeter, ClosedWith, Hold, HoldEnd, Meter, MeterAccount, MeterChange, MeterEvent, OpenHold,
    OwnAllowance, Period, PeriodUse, Portion, Report, Source, Spend, Spender, TopUp,
};
use ledger::outcome::{Outcome, Receipt, Rejection};
use ledger::row::Row;

use super::{AT, CUSTOMER, HOLDER, INSTANCE, LATER, LICENSE, NOW, PLAN, SESSION, text};

pub(super) const METER: Meter = Meter {
    allowance: Some(500),
    per_seat: true,
    period: Period::Month,
    overage: 50,
    offline: 100,
};

fn hold() -> HoldId {
    HoldId::of(b"secret")
}

fn top_up() -> TopUpId {
    TopUpId::of("pages", "order-17")
}

fn balance() -> Balance {
    Balance {
        meter: text("pages"),
        from: AT,
        until: Some(LATER),
        allowance: Some(1),
        used: 2,
        charged: 3,
        of_top_ups: 4,
        overage: 5,
        not_counted: 6,
        held: 7,
        left: Some(8),
        overage_left: None,
    }
}

pub(crate) fn periods() -> Vec<Period> {
    vec![Period::Day, Period::Month, Period::Year, Period::Never]
}

pub(crate) fn changes() -> Vec<MeterChange> {
    vec![
        MeterChange::Allowance(Some(OwnAllowance::Amount(9))),
        MeterChange::TopUp {
            amount: 2_000,
            reference: text("order-17"),
            until: Some(LATER),
        },
        MeterChange::RemoveTopUp(top_up()),
        MeterChange::Lower {
            by: 3,
            reason: text("a loop"),
        },
        MeterChange::ReleaseHold(hold()),
    ]
}

pub(crate) fn events() -> Vec<MeterEvent> {
    vec![
        MeterEvent::PeriodClosed { plan: PLAN },
        MeterEvent::Reached { percent: 80 },
        MeterEvent::HoldCharged {
            hold: hold(),
            amount: 7,
        },
        MeterEvent::PeriodClosedWith(ClosedWith {
            customer: CUSTOMER,
            plan: PLAN,
            period: Period::Month,
            complete_at_site: Some(true),
        }),
    ]
}

pub(crate) fn commands() -> [Command; 4] {
    let (license, meter) = (LICENSE, text("pages"));
    [
        Command::OpenHold(Box::new(OpenHold {
            license,
            spender: Spender::Session(SESSION),
            meter: meter.clone(),
            hold: hold(),
            repairs: true,
        })),
        Command::Report(Report {
            hold: hold(),
            sequence: 1,
            total: 2,
            not_counted: 3,
            ceiling: 4,
            ahead: 5,
            offline: true,
            end: Some(HoldEnd::Abandon),
        }),
        Command::Spend(Box::new(Spend {
            license,
            spender: Spender::Activation(ActivationNo::new(4)),
            meter: meter.clone(),
            amount: 3,
        })),
        Command::ChangeMeter(Box::new(ChangeMeter {
            license,
            meter,
            change: changes().remove(1),
        })),
    ]
}

pub(super) fn rejection() -> Rejection {
    Rejection::MeterLimitReached {
        wanted: 9,
        balance: Box::new(balance()),
    }
}

pub(super) fn outcome() -> Outcome {
    Outcome::Metered(Box::new(Receipt {
        license: LICENSE,
        ceiling: 1,
        offline: 2,
        own: 3,
        balance: balance(),
        refusal: Some(Rejection::SessionNotFound),
    }))
}

pub(super) fn audit_event() -> AuditEvent {
    AuditEvent::Meter {
        license: LICENSE,
        balance: Box::new(balance()),
        event: MeterEvent::PeriodClosed { plan: PLAN },
    }
}

pub(crate) fn rows() -> [Row; 4] {
    let sources = [
        Source::Allowance(1),
        Source::TopUp(top_up()),
        Source::Overage(2),
        Source::Unlimited,
    ];
    [
        Row::MeterAccount(MeterAccount {
            license: LICENSE,
            id: MeterId::of("pages"),
            name: text("pages"),
            agreement: Some(Agreement {
                allowance: OwnAllowance::Unlimited,
                plan: PLAN,
                seats: 3,
            }),
            period: Period::Year,
            allowance: 14,
            period_no: 1,
            from: AT,
            until: LATER,
            changed_at: AT,
            used: PeriodUse {
                reported: 2,
                of_period: 3,
                of_overage: 4,
                final_overage: 15,
                late_overage: 13,
                of_top_ups: 5,
                charged: 6,
                charged_of_period: 7,
                not_counted: 8,
            },
            held: 9,
            held_of_period: 10,
            announced: 80,
            total: 11,
            days: [(20_779, 12)].into(),
        }),
        Row::TopUp(TopUp {
            license: LICENSE,
            id: top_up(),
            meter: text("pages"),
            reference: text("order-17"),
            amount: 9,
            added_at: AT,
            until: Some(LATER),
            is_removed: true,
            used: 1,
            held: 2,
        }),
        Row::Hold(Hold {
            id: hold(),
            license: LICENSE,
            meter: text("pages"),
            opened_by: Spender::Session(SESSION),
            holder: HOLDER,
            computer: INSTANCE,
            sequence: 1,
            total: 2,
            not_counted: 3,
            portions: sources.map(|source| Portion { source, amount: 4 }).into(),
            offline: 5,
            leeway: 6,
            epoch: 7,
            reported_at: AT,
            deadline: NOW,
        }),
        Row::Move(Move {
            license: LICENSE,
            at: AT,
            first_customer: CUSTOMER,
        }),
    ]
}
