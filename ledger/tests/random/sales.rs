//! Statements about licenses. Their times are seconds apart, so that they meet sessions, permits and terms.

use ledger::catalogue::{PlanSetting, PutLicense, PutPlan, UpdatePlan};
use ledger::command::Command;
use ledger::document::WriteDocuments;
use ledger::id::LicenseId;
use ledger::sale::{Adoption, Cause, PaidFor, Payment, Purchases, Reduction, Sale, Seller, StateLicense, Statement};
use ledger::time::{At, Span};
use ledger::write::Write;

use super::dice::{Dice, Maker};
use super::{PLANS, licenses, plan_id};

pub(super) const STATE: Maker = Maker(1, |dice| {
    let license: PutLicense = match dice.byte(8) {
        0 => Write::Create(licenses::new_license(dice)).into(),
        1 => Write::Update(licenses::changed_license(dice)).into(),
        _ => StateLicense::new(dice.license(), None, Vec::new()).license,
    };
    // The numbers are enough for a changed license, or for a second statement.
    let count = if dice.rolls.len() > 29 { 1 + dice.byte(2) } else { 1 };
    let statements = (0..count).map(|_| statement(dice, license.license.id())).collect();
    let state = StateLicense { license, statements };
    if !dice.one_in(4) {
        return state.into();
    }
    Command::WriteDocuments(Box::new(WriteDocuments {
        license: Some(state.into()),
        ..WriteDocuments::default()
    }))
});

pub(super) const UNDO: Maker = Maker(1, |dice| {
    let ledger = dice.ledger;
    let last = dice.one_of(ledger.licenses(None).filter_map(|it| ledger.last_change(it.id)));
    Command::UndoChange {
        license: last.map_or(dice.license(), |last| last.license),
        if_version: dice.maybe(|dice| dice.seen(last.map(|last| last.version))),
    }
});

pub(super) const FREE_PLAN: Maker = Maker(1, |dice| {
    let plan = Write::Update(UpdatePlan {
        id: plan_id(dice.byte(PLANS)),
        if_version: None,
        name: None,
        terms: None,
    });
    let free = (!dice.one_in(5)).then_some(plan_id(dice.byte(PLANS)));
    let settings = vec![PlanSetting::FallsBackTo(free)];
    PutPlan { plan, settings }.into()
});

/// A time that has mostly not passed.
fn time(dice: &mut Dice<'_>) -> At {
    At::from_ms(dice.within(400).ms() - 40_000)
}

fn paid_for(dice: &mut Dice<'_>) -> PaidFor {
    [PaidFor::Trial, PaidFor::Months, PaidFor::Years, PaidFor::Date][usize::from(dice.byte(4))]
}

fn sale(dice: &mut Dice<'_>, seller: Option<Seller>) -> Sale {
    let sellers = [Seller::Subscription, Seller::OneTime, Seller::Shop, Seller::Staff];
    let (paid_until, kind) = (time(dice), dice.byte(12));
    Sale {
        seller: seller.unwrap_or(sellers[usize::from(dice.byte(4))]),
        plan: plan_id(dice.byte(PLANS)),
        seats: dice.byte(4).checked_sub(1).map(u32::from),
        updates_until: dice.maybe(time).unwrap_or(At::MAX),
        paid_until,
        grace_until: paid_until.after(Span::from_secs(u64::from(kind % 2) * 30)),
        renews: kind < 6,
        is_returned: kind == 11,
    }
}

fn payment(dice: &mut Dice<'_>) -> Payment {
    let (paid_for, from) = (paid_for(dice), time(dice));
    let until = from.after(Span::from_secs(dice.below(200).into()));
    Payment { paid_for, from, until }
}

fn statement(dice: &mut Dice<'_>, license: LicenseId) -> Statement {
    let ledger = dice.ledger;
    let seller = ledger.license(license).map(|it| ledger.statements(it).sale.seller);
    let cause = Cause::ALL[usize::from(dice.byte(6))];
    match dice.byte(24) {
        0 | 1 => Statement::NewSale(sale(dice, None)),
        2 | 3 => Statement::Sale(sale(dice, seller)),
        4 => Statement::Payment(payment(dice)),
        5 => Statement::Purchases(Purchases {
            plan: dice.maybe(|dice| plan_id(dice.byte(PLANS))),
            seats: dice.byte(3).into(),
            updates: Span::from_secs(dice.below(60).into()),
            updates_until_min: dice.maybe(time).unwrap_or_default(),
        }),
        6 => Statement::UpgradedFrom(plan_id(dice.byte(PLANS))),
        7 => Statement::Adopt(Box::new(Adoption {
            sale: sale(dice, None),
            purchases: None,
            payment: dice.maybe(payment),
            bought_at: Some(dice.now),
            updates_given: None,
            suspended: Some(cause),
        })),
        8 | 9 => Statement::Suspended(cause, dice.one_in(2)),
        10 => Statement::Suspend("unpaid".into()),
        11 | 12 => Statement::Reinstate { all: dice.one_in(2) },
        13 => Statement::Plan(plan_id(dice.byte(PLANS))),
        14 => Statement::Seats(dice.maybe(|dice| dice.byte(4).into())),
        15 => Statement::UpdatesUntil(dice.maybe(time)),
        16 => Statement::Late(Span::from_secs(dice.below(60).into())),
        17 => Statement::End(dice.maybe(time)),
        18 => Statement::Extend {
            until: dice.within(2_000),
            by: paid_for(dice),
        },
        19 => Statement::NewPeriod,
        20 | 21 => Statement::Reduction(dice.maybe(|dice| Reduction {
            at: time(dice),
            plan: plan_id(dice.byte(PLANS)),
            seats: Some(dice.byte(3).into()),
        })),
        22 => Statement::Contested(dice.one_in(2)),
        _ => Statement::FallBack,
    }
}
