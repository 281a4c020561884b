//! The statements of another shop's sale, in random histories: they repeat, arrive in any order, overlap, and are
//! interrupted after any command.

use ledger::catalogue::{LicenseStatus, UpdateLicense};
use ledger::command::Command;
use ledger::sale::{self, PaidFor, StateLicense};
use ledger::time::{At, Span};
use usher_bench::splitmix::Chance;
use usher_billing::days;
use usher_billing::elsewhere::sale::{Sold, StatedTerms, Statement};
use usher_node::documents;
use usher_notices::mail::Kind;
use usher_notices::mail::message::Message;

use crate::variable;
use crate::vendor::{PLANS, SHOPS_SALE, Vendor};

const ADDRESSES: [&str; 2] = ["ann@example.com", "bob@example.com"];

fn statement(chance: &mut Chance, nth: u64, now: At) -> Statement {
    let mut end = || [None, Some(now.after(days(30))), Some(now.after(days(60)))][chance.below(3)];
    let (expires_at, updates_until) = (end(), end());
    let sold = Sold {
        email: ADDRESSES[chance.below(2)].into(),
        name: None,
        key: None,
        terms: StatedTerms {
            plan: PLANS[chance.below(2)].1,
            seats: [None, Some(1), Some(7)][chance.below(3)],
            expires_at,
            updates_until,
        },
        payment: None,
        paid_until: None,
        renews: false,
    };
    Statement {
        name: SHOPS_SALE.to_owned(),
        as_of: now.after(Span::from_secs(nth)),
        sold: (chance.below(4) > 0).then_some(sold),
    }
}

/// Runs one history. With `ignores_order`, every statement claims to be the newest when it arrives.
fn run(seed: u64, ignores_order: bool) {
    let (mut chance, mut vendor) = (Chance(seed), Vendor::for_seed(seed));
    let count = 1 + chance.below(5);
    let mut statements: Vec<_> = (0..count as u64)
        .map(|nth| statement(&mut chance, nth, vendor.now))
        .collect();
    vendor.wait(Span::from_secs(60));
    let license = statements[0].license_id(&vendor.lookup);

    let (mut decided, mut is_suspended) = (Vec::new(), false);
    for _ in 0..chance.below(40) {
        match chance.below(20) {
            0 => {
                let reason = "abuse".into();
                is_suspended |= vendor.apply(Command::SuspendLicense { license, reason }).is_ok();
            }
            1..=9 if !decided.is_empty() => drop(vendor.apply(decided.swap_remove(chance.below(decided.len())))),
            _ => decided.extend(
                statements[chance.below(count)]
                    .next(&vendor.ledger, &vendor.lookup)
                    .unwrap(),
            ),
        }
    }
    if chance.below(3) > 0 {
        vendor.upgrade(seed.is_multiple_of(2));
    }
    // The shop repeats each statement until its call succeeds.
    let first = chance.below(count);
    for nth in (first..count).chain(0..first) {
        vendor.wait(Span::from_secs(1));
        if ignores_order {
            statements[nth].as_of = vendor.now;
        }
        for step in 0.. {
            assert!(step < 9, "seed {seed}: a statement does not finish");
            match statements[nth].next(&vendor.ledger, &vendor.lookup).unwrap() {
                Some(command) => vendor.apply(command).unwrap(),
                None => break,
            }
        }
    }
    for late in decided {
        drop(vendor.apply(late));
    }
    check(&vendor, &statements[count - 1], is_suspended, seed);
}

fn check(vendor: &Vendor, newest: &Statement, is_suspended: bool, seed: u64) {
    let ledger = &vendor.ledger;
    let mails = |to: &str| {
        let all = documents::all::<Message>(ledger).map(|mail| mail.value);
        all.filter(|mail| mail.kind == Kind::Key && mail.to.as_deref() == Some(to))
            .count()
    };
    // The vendor has one other customer.
    let made = [
        ledger.customers(None).count() - 1,
        ledger.licenses(None).count(),
        mails(ADDRESSES[0]),
        mails(ADDRESSES[1]),
    ];
    assert!(made.iter().all(|count| *count <= 1), "seed {seed}: OnlyOnce: {made:?}");
    let license = ledger.license(newest.license_id(&vendor.lookup));
    let is_active = license.is_none_or(|it| it.status == LicenseStatus::Active);
    assert_eq!(is_active, !is_suspended, "seed {seed}: PeopleWin");
    let Some(sold) = &newest.sold else {
        let has_ended = license.is_none_or(|it| it.expires_at.is_some_and(|end| end <= ledger.at()));
        return assert!(has_ended, "seed {seed}: NewestWins: the sale has ended");
    };
    let license = license.unwrap();
    let terms = StatedTerms {
        plan: license.plan,
        seats: license.seats,
        expires_at: license.expires_at,
        updates_until: ledger.dates(license.id).updates_until,
    };
    let email = ledger.customer(license.customer).unwrap().email.as_ref();
    assert_eq!(
        (terms, email),
        (sold.terms, Some(&sold.email)),
        "seed {seed}: NewestWins"
    );
    assert!(
        is_suspended || mails(&sold.email) == 1,
        "seed {seed}: the key is not mailed"
    );
}

#[test]
fn sale_gives_one_customer_and_license_one_mail_for_each_address_and_the_state_of_its_newest_statement() {
    let first = variable("SEED", 0);
    (first..first + variable("HISTORIES", 1_000)).for_each(|seed| run(seed, false));
}

#[test]
#[should_panic(expected = "NewestWins")]
fn planted_trust_in_the_order_of_arrival_is_caught() {
    (0..100).for_each(|seed| run(seed, true));
}

#[test]
fn seats_and_time_that_were_added_here_stay_on_top_of_what_the_shop_states() {
    let mut vendor = Vendor::new();
    let start = vendor.now;
    let state = |vendor: &mut Vendor, seats, length| {
        vendor.wait(Span::from_secs(1));
        let terms = StatedTerms {
            plan: PLANS[0].1,
            seats: Some(seats),
            expires_at: Some(start.after(days(length))),
            updates_until: None,
        };
        let (email, name, key) = ("ann@example.com".into(), None, None);
        let statement = Statement {
            name: SHOPS_SALE.to_owned(),
            as_of: vendor.now,
            sold: Some(Sold {
                email,
                name,
                key,
                terms,
                payment: None,
                paid_until: None,
                renews: false,
            }),
        };
        while let Some(command) = statement.next(&vendor.ledger, &vendor.lookup).unwrap() {
            vendor.apply(command).unwrap();
        }
        vendor
            .ledger
            .license(statement.license_id(&vendor.lookup))
            .unwrap()
            .clone()
    };
    let id = state(&mut vendor, 5, 30).id;
    let more_seats = UpdateLicense {
        id,
        if_version: None,
        plan: None,
        seats: Some(Some(7)),
        entitlements: None,
        key: None,
    };
    let give_days = |until| {
        let by = PaidFor::Date;
        StateLicense::new(id, None, vec![sale::Statement::Extend { until, by }]).into()
    };
    vendor.apply(Command::UpdateLicense(more_seats)).unwrap();
    vendor.apply(give_days(start.after(days(40)))).unwrap();
    for (stated, expected) in [((6, 60), (8, 70)), ((5, 30), (7, 40))] {
        let license = state(&mut vendor, stated.0, stated.1);
        let end = start.after(days(expected.1));
        assert_eq!((license.seats, license.expires_at), (Some(expected.0), Some(end)));
    }

    // Three free days after a long lapse are three days.
    vendor.wait(days(400));
    vendor.apply(give_days(start.after(days(403)))).unwrap();
    let end = state(&mut vendor, 6, 430).expires_at.unwrap();
    assert_eq!(end.since(start).secs_ceil().div_ceil(86_400), 433);
}
