//! Requests, reports and grants are lost, repeated and reordered, and in some runs either side is restored. Own books
//! say what the site has spent.

use std::collections::BTreeMap;

use ledger::cluster::EpochCause;
use ledger::invariants::check_ledger;
use ledger::meter::{Meter, Period};
use ledger::row::Row;
use ledger::site::{PutGrantPart, SiteUse};
use ledger::time::At;
use proptest::prelude::*;

use super::super::{days, limited};
use super::Pair;
use crate::random::{START, config};
use crate::world::LICENSE;

const ALLOWANCE: u64 = 100;
const OVERAGE: u64 = 20;

#[derive(Debug, Clone, Copy)]
enum Event {
    Spend(usize, u64),
    Days(u64),
    TopUp(u64),
    Write,
    /// One of the site's files arrives, and stays on its way. If the flag is set, it is answered with a grant.
    Import(usize, bool),
    Install(usize),
    Backup,
    RestoreSite,
    RestoreVendor,
}

fn event(restores: bool) -> impl Strategy<Value = Event> {
    prop_oneof![
        80 => (0..2_usize, 1..70_u64).prop_map(|(pool, amount)| Event::Spend(pool, amount)),
        30 => (1..25_u64).prop_map(Event::Days),
        15 => (1..80_u64).prop_map(Event::TopUp),
        30 => Just(Event::Write),
        40 => (0..4_usize, any::<bool>()).prop_map(|(back, answers)| Event::Import(back, answers)),
        40 => (0..3_usize).prop_map(Event::Install),
        10 => Just(Event::Backup),
        7 => Just(if restores { Event::RestoreSite } else { Event::Write }),
        7 => Just(if restores { Event::RestoreVendor } else { Event::Write }),
    ]
}

/// What one period has used: in all, of top-ups, and as overage.
type Used = [u64; 3];

struct Run {
    pair: Pair,
    files: Vec<Vec<SiteUse>>,
    grants: Vec<PutGrantPart>,
    backups: [Vec<Row>; 2],
    is_restored: bool,
    /// The top-ups that installed grants have brought, by reference.
    arrived: BTreeMap<String, u64>,
    books: BTreeMap<At, Used>,
    /// What the vendor's present history has closed.
    invoiced: BTreeMap<At, Used>,
    invoiced_at_backup: BTreeMap<At, Used>,
    /// The highest count of the open period that the vendor's present history has had.
    highest: (At, u64),
}

impl Run {
    fn new() -> Self {
        let pair = Pair::granted(Meter {
            overage: OVERAGE,
            ..limited(ALLOWANCE, Period::Month)
        });
        Self {
            backups: [&pair.vendor, &pair.site].map(|it| it.ledger.rows().collect()),
            pair,
            files: Vec::new(),
            grants: Vec::new(),
            is_restored: false,
            arrived: BTreeMap::new(),
            books: BTreeMap::new(),
            invoiced: BTreeMap::new(),
            invoiced_at_backup: BTreeMap::new(),
            highest: (START, 0),
        }
    }

    fn spend(&mut self, pool: usize, amount: u64) {
        let top_ups = self.arrived.values().sum::<u64>();
        let top_ups = top_ups.saturating_sub(self.books.values().map(|it| it[1]).sum());
        let (from, _) = Period::Month.around(START, self.pair.site.at);
        let [used, of_top_ups, overage] = self.books.entry(from).or_default();
        let allowance = ALLOWANCE.saturating_sub(*used);
        let fits = amount <= allowance + top_ups + OVERAGE.saturating_sub(*overage);
        let is_spent = self.pair.spend(pool, amount).is_ok();
        assert!(self.is_restored || is_spent == fits);
        if is_spent {
            let beyond = amount.saturating_sub(allowance);
            *used += amount;
            *of_top_ups += beyond.min(top_ups);
            *overage += beyond.saturating_sub(top_ups);
        }
    }

    fn step(&mut self, number: usize, event: Event) {
        match event {
            Event::Spend(pool, amount) => self.spend(pool, amount),
            Event::Days(count) => self.pair.pass(days(count)),
            Event::TopUp(amount) => drop(self.pair.vendor.top_up(amount, &format!("order-{number}"), None)),
            Event::Write => self.files.push(self.pair.file()),
            Event::Import(back, answers) => {
                if let Some(file) = self.files.iter().rev().nth(back) {
                    self.pair.import(file);
                    self.grants.extend(answers.then(|| self.pair.issue()));
                }
            }
            Event::Install(back) => {
                if let Some(grant) = self.grants.iter().rev().nth(back).filter(|it| self.pair.install(it)) {
                    let top_ups = grant.meters[0].meters["pages"].top_ups.iter();
                    self.arrived
                        .extend(top_ups.map(|it| (it.reference.to_string(), it.amount)));
                }
            }
            Event::Backup => {
                self.backups = [&self.pair.vendor, &self.pair.site].map(|it| it.ledger.rows().collect());
                self.invoiced_at_backup = self.invoiced.clone();
            }
            Event::RestoreVendor => {
                self.pair
                    .vendor
                    .begin_epoch(self.backups[0].clone(), EpochCause::Restored);
                (self.invoiced, self.highest) = (self.invoiced_at_backup.clone(), (START, 0));
                self.is_restored = true;
            }
            Event::RestoreSite => {
                self.pair
                    .site
                    .begin_epoch(self.backups[1].clone(), EpochCause::Restored);
                self.is_restored = true;
            }
        }
        self.read_vendor();
    }

    fn read_vendor(&mut self) {
        for it in self.pair.closed() {
            assert!(
                it.from != self.highest.0 || it.used >= self.highest.1,
                "{it:?} has fallen"
            );
            let earlier = self.invoiced.insert(it.from, [it.used, it.of_top_ups, it.overage]);
            assert_eq!(earlier, None, "{it:?} is invoiced twice");
        }
        let open = self.pair.vendor.balance();
        assert!((open.from, open.used) >= self.highest, "{open:?} has fallen");
        self.highest = (open.from, open.used);
    }

    /// The last period ends, and the license returns.
    fn finish(mut self) {
        self.pair.pass(days(32));
        self.pair.import(&self.pair.file());
        self.pair.move_meters(false);
        self.read_vendor();
        for world in [&self.pair.vendor, &self.pair.site] {
            check_ledger(&world.ledger).unwrap();
        }
        self.books.retain(|_, it| it[0] > 0);
        if self.is_restored {
            // Use can be lost, but none is invoiced that did not happen, and the allowance comes first.
            let is_true = |(from, it): (&At, &Used)| it[1] + it[2] <= self.books[from][0].saturating_sub(ALLOWANCE);
            assert!(
                self.invoiced.iter().all(is_true),
                "{:?} of {:?}",
                self.invoiced,
                self.books
            );
            assert!(self.invoiced.iter().all(|(from, it)| it[0] <= self.books[from][0]));
            return;
        }
        assert_eq!(self.invoiced, self.books);
        let top_ups = self.pair.vendor.ledger.top_ups_of(LICENSE, None);
        let spent: u64 = self.books.values().map(|it| it[1]).sum();
        let left = top_ups.map(|it| it.amount).sum::<u64>() - spent;
        assert_eq!(self.pair.vendor.used_and_left(), (0, ALLOWANCE + left));
    }
}

fn check(events: Vec<Event>) {
    let mut run = Run::new();
    for (number, event) in events.into_iter().enumerate() {
        run.step(number, event);
    }
    run.finish();
}

proptest! {
    #![proptest_config(config(48))]

    #[test]
    fn no_top_up_is_spent_twice_and_the_vendor_invoices_what_the_site_has_used(events in prop::collection::vec(event(false), 20..120)) {
        check(events);
    }

    #[test]
    fn no_restore_invoices_a_period_twice_or_lowers_what_was_reported(events in prop::collection::vec(event(true), 20..120)) {
        check(events);
    }
}
