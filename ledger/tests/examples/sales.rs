//! Examples of the statements about a license.

use ledger::command::Command;
use ledger::id::Seq;
use ledger::meter::Period;
use ledger::row::Row;
use ledger::sale::{
    Adoption, Cause, Free, Gifts, GivenUpdates, LastChange, PaidFor, Payment, Periods, Purchases, Reduction, Sale,
    Seller, StateLicense, Statement, Statements, StatementsOfLicense, Suspension,
};
use ledger::time::Span;

use super::{AT, CUSTOMER, LATER, LICENSE, PLAN, PRODUCT, entitlements, text};

pub(crate) const SELLERS: [Seller; 4] = [Seller::Staff, Seller::Subscription, Seller::OneTime, Seller::Shop];
pub(crate) const PAID_FOR: [PaidFor; 4] = [PaidFor::Trial, PaidFor::Months, PaidFor::Years, PaidFor::Date];
pub(crate) const GIVEN_UPDATES: [GivenUpdates; 2] = [GivenUpdates::Exactly(AT), GivenUpdates::AtLeast(LATER)];

const SALE: Sale = Sale {
    seller: Seller::Subscription,
    plan: PLAN,
    seats: Some(5),
    updates_until: LATER,
    paid_until: AT,
    grace_until: LATER,
    renews: true,
    is_returned: false,
};
const REDUCTION: Reduction = Reduction {
    at: LATER,
    plan: PLAN,
    seats: Some(2),
};
const PAYMENT: Payment = Payment {
    paid_for: PaidFor::Months,
    from: AT,
    until: LATER,
};
const PURCHASES: Purchases = Purchases {
    plan: Some(PLAN),
    seats: 2,
    updates: Span::from_days(365),
    updates_until_min: LATER,
};

pub(crate) fn statements() -> Vec<Statement> {
    vec![
        Statement::NewSale(SALE),
        Statement::Sale(SALE),
        Statement::Payment(PAYMENT),
        Statement::Purchases(PURCHASES),
        Statement::UpgradedFrom(PLAN),
        Statement::Adopt(Box::new(Adoption {
            sale: SALE,
            purchases: Some(PURCHASES),
            payment: Some(PAYMENT),
            bought_at: Some(AT),
            updates_given: Some(LATER),
            suspended: Some(Cause::Paused),
        })),
        Statement::Suspended(Cause::Disputed, true),
        Statement::Suspend(text("unpaid")),
        Statement::Reinstate { all: true },
        Statement::Plan(PLAN),
        Statement::Seats(Some(7)),
        Statement::UpdatesUntil(Some(LATER)),
        Statement::Late(Span::from_days(7)),
        Statement::End(Some(LATER)),
        Statement::Extend {
            until: LATER,
            by: PaidFor::Years,
        },
        Statement::NewPeriod,
        Statement::Reduction(Some(REDUCTION)),
        Statement::Contested(true),
        Statement::FallBack,
    ]
}

pub(super) fn state() -> StateLicense {
    StateLicense::new(LICENSE, Some(3), vec![Statement::Sale(SALE)])
}

pub(super) fn commands() -> [Command; 2] {
    let (license, if_version) = (LICENSE, Some(3));
    [state().into(), Command::UndoChange { license, if_version }]
}

pub(crate) fn rows() -> [Row; 2] {
    let statements = Statements {
        sale: SALE,
        purchases: Some(Box::new(PURCHASES)),
        given: Some(Box::new(Gifts {
            days: Span::from_days(30),
            end: Some(LATER),
            plan: Some(PLAN),
            seats: Some(Some(7)),
            updates: Some(GivenUpdates::AtLeast(LATER)),
            late: Span::from_days(7),
        })),
        worked_until: AT,
        suspensions: vec![Suspension {
            cause: Cause::Staff,
            note: Some(text("unpaid")),
            is_overridden: false,
        }],
        periods: Periods {
            starts: vec![(AT, Period::Month)],
            is_bought: true,
            last: Some(PAYMENT),
            is_shifted: false,
        },
        next: Some(Box::new(REDUCTION)),
        is_contested: true,
        free: Some(Box::new(Free {
            plan: PLAN,
            setting: Some(PLAN),
            owner: (CUSTOMER, PRODUCT),
            updates_until: Some(LATER),
            entitlements: entitlements(),
        })),
    };
    let license = LICENSE;
    let last = LastChange {
        license,
        by: Seq::new(7),
        version: 3,
        statements: Statements::new(SALE),
        entitlements: entitlements(),
        term: None,
    };
    [
        Row::StatementsOfLicense(StatementsOfLicense { license, statements }),
        Row::LastChange(last),
    ]
}
