//! Closed periods keep their customer, and a restore bills no use twice.

use std::collections::BTreeMap;

use ledger::actor::Actor;
use ledger::catalogue::CreateCustomer;
use ledger::cluster::EpochCause;
use ledger::command::Command;
use ledger::id::{CustomerId, HoldId};
use ledger::meter::{AMOUNT_MAX, Balance, HoldEnd, Meter, Period, Report};
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use proptest::prelude::*;

use super::{FULL, days, limited, report};
use crate::random::config;
use crate::world::{LICENSE, World};

const fn with_overage(allowance: u64, overage: u64) -> Meter {
    Meter {
        overage,
        ..limited(allowance, Period::Day)
    }
}

impl World {
    /// The periods that were closed since the last call, each with its customer.
    fn closed(&mut self) -> Vec<(CustomerId, Balance)> {
        let events = self.events().into_iter();
        let with = |(event, it): (_, Balance)| Some((self.ledger.closed_with(LICENSE, &it, &event)?.customer, it));
        events.filter_map(with).collect()
    }

    fn move_to_new_customer(&mut self, number: u8) -> CustomerId {
        let customer = CustomerId::from_bytes([number; 16]);
        let create = CreateCustomer {
            id: customer,
            name: "Globex".into(),
            email: None,
            reference: None,
        };
        self.apply_as(Actor::System, Command::CreateCustomer(create));
        let (license, if_version) = (LICENSE, self.ledger.license(LICENSE).unwrap().version);
        self.apply_as(
            Actor::System,
            Command::MoveLicense {
                license,
                if_version,
                customer,
            },
        );
        customer
    }
}

#[test]
fn a_period_that_has_ended_stays_with_its_customer_even_before_a_tick_closes_it() {
    let mut world = World::metered(with_overage(100, 900));
    let (seat, acme) = (world.seat(1), world.ledger.license(LICENSE).unwrap().customer);
    world.spend(seat, 900).unwrap();
    world.pass(days(1));
    let globex = world.move_to_new_customer(77);
    world.spend(seat, 130).unwrap();
    world.pass(days(1));
    world.catch_up();
    let closed = world.closed().into_iter().map(|(customer, it)| (customer, it.overage));
    assert_eq!(closed.collect::<Vec<_>>(), [(acme, 800), (globex, 30)]);
}

#[test]
fn a_period_of_version_5_stays_with_the_customer_that_the_license_had_at_the_upgrade() {
    let mut world = World::metered_at(ClusterVersion::V5, with_overage(100, 900));
    let (seat, acme) = (world.seat(1), world.ledger.license(LICENSE).unwrap().customer);
    world.spend(seat, 900).unwrap();
    world.pass(days(1));
    world.catch_up();
    let version = ClusterVersion::NEWEST;
    world.apply_as(Actor::System, Command::RaiseClusterVersion { version });
    world.move_to_new_customer(77);
    world.move_to_new_customer(78);
    assert_eq!(world.closed()[0].0, acme);
    assert_eq!(world.ledger.former_licenses_of(acme).collect::<Vec<_>>(), [LICENSE]);
}

#[test]
fn use_that_is_reported_again_counts_against_the_limit_and_causes_no_overage() {
    let mut world = World::metered(with_overage(100, 70));
    let hold = world.hold_of(1);
    world.report(report(hold, 1, 0, 140)).unwrap();
    world.report(report(hold, 2, 120, 140)).unwrap();
    let backup = world.ledger.rows().collect();
    world.pass(days(1));
    world.begin_epoch(backup, EpochCause::Restored);
    assert_eq!(world.report(report(hold, 9, 170, 400)), Err(FULL));
    world.report(report(hold, 10, 170, 270)).unwrap();
    world.report(report(hold, 11, 270, 270)).unwrap();
    let it = world.balance();
    assert_eq!(
        (it.used, it.charged, it.overage, it.overage_left),
        (150, 50, 0, Some(40))
    );
}

#[test]
fn an_unlimited_meter_counts_lost_use_only_within_its_period() {
    for (lost, expected) in [(Span::from_secs(60), (170, 0)), (days(1), (0, 50))] {
        let mut world = World::metered(Meter::unlimited(Period::Day));
        let hold = world.hold_of(1);
        world.report(report(hold, 1, 120, 120)).unwrap();
        let backup = world.ledger.rows().collect();
        world.pass(lost);
        world.begin_epoch(backup, EpochCause::Restored);
        world.report(report(hold, 9, 170, 170)).unwrap();
        assert_eq!((world.balance().used, world.balance().not_counted), expected);
    }
}

#[test]
fn a_clock_that_is_set_back_loses_no_overage() {
    let mut world = World::metered(with_overage(100, 70));
    let (hold, now) = (world.hold_of(1), world.at);
    world.report(report(hold, 1, 0, 150)).unwrap();
    world.pass(Span::from_secs(3_600));
    world.begin_epoch(world.ledger.rows().collect(), EpochCause::ClockSetBack { to: now });
    world.report(report(hold, 2, 150, 150)).unwrap();
    assert_eq!(world.balance().overage, 50);
}

#[derive(Debug, Clone, Copy)]
enum Event {
    Spend(usize, u64),
    /// An application ends, and another starts.
    Restart(usize),
    Hours(u64),
    Backup,
    /// Restores one of the backups.
    Restore(usize),
}

/// An application that reports each use at once, and holds a little more.
#[derive(Debug, Clone, Copy)]
struct Client {
    hold: HoldId,
    opened: (At, u16),
    sequence: u64,
    total: u64,
}

/// The books of a vendor who invoices each `meter.period_closed` once, and the true use. Both are by the period's start.
struct Books {
    world: World,
    clients: Vec<Client>,
    used: BTreeMap<At, u64>,
    invoiced: BTreeMap<At, Balance>,
}

impl Books {
    fn start(&mut self, number: usize, lost_total: Option<u64>) -> Client {
        self.world.pass(Span::from_ms(1));
        let seat = self.world.seat(number as u64);
        Client {
            hold: self.world.open(seat, lost_total.is_some()).unwrap(),
            opened: (self.world.at, self.world.ledger.seq().epoch()),
            sequence: 0,
            total: lost_total.unwrap_or(0),
        }
    }

    fn report(&mut self, number: usize, needed: u64, end: Option<HoldEnd>) {
        self.clients[number].sequence += 1;
        let it = self.clients[number];
        let plain = report(it.hold, it.sequence, it.total, it.total + needed);
        if self.world.report(Report { end, ahead: 9, ..plain }).is_err() {
            let is_lost = self.world.ledger.has_lost_hold(it.opened.0, it.opened.1);
            self.clients[number] = self.start(number, is_lost.then_some(it.total));
            self.report(number, needed, end);
        }
    }

    fn receive_webhooks(&mut self) {
        self.world.catch_up();
        for (_, period) in self.world.closed() {
            self.invoiced.entry(period.from).or_insert(period);
        }
    }
}

fn event() -> impl Strategy<Value = Event> {
    prop_oneof![
        12 => (0..2_usize, 1_u64..30).prop_map(|(client, amount)| Event::Spend(client, amount)),
        1 => (0..2_usize).prop_map(Event::Restart),
        4 => (1_u64..20).prop_map(Event::Hours),
        2 => Just(Event::Backup),
        2 => any::<usize>().prop_map(Event::Restore),
    ]
}

proptest! {
    #![proptest_config(config(96))]

    #[test]
    fn no_order_of_spends_closings_backups_and_restores_invoices_more_than_was_used(
        allowance in prop::option::weighted(0.7, 0_u64..60),
        events in prop::collection::vec(event(), 80),
    ) {
        let meter = allowance.map_or(Meter::unlimited(Period::Day), |it| with_overage(it, AMOUNT_MAX));
        let (world, clients) = (World::metered(meter), Vec::new());
        let mut books = Books { world, clients, used: BTreeMap::new(), invoiced: BTreeMap::new() };
        books.clients = (0..2).map(|number| books.start(number, None)).collect();
        let mut backups: Vec<Vec<_>> = vec![books.world.ledger.rows().collect()];
        for event in events.into_iter().chain([Event::Hours(24)]) {
            match event {
                Event::Spend(number, amount) => {
                    books.report(number, amount, None);
                    books.clients[number].total += amount;
                    *books.used.entry(books.world.balance().from).or_default() += amount;
                    books.report(number, 0, None);
                }
                Event::Restart(number) => {
                    books.report(number, 0, Some(HoldEnd::Close));
                    books.clients[number] = books.start(number, None);
                }
                Event::Hours(count) => books.world.pass(Span::from_secs(count * 3_600)),
                Event::Backup => backups.push(books.world.ledger.rows().collect()),
                Event::Restore(place) => {
                    books.world.pass(Span::from_ms(1));
                    books.world.begin_epoch(backups[place % backups.len()].clone(), EpochCause::Restored);
                }
            }
            books.receive_webhooks();
        }
        for (start, period) in &books.invoiced {
            let billed = if allowance.is_some() { period.overage } else { period.used };
            let due = books.used.get(start).unwrap_or(&0).saturating_sub(allowance.unwrap_or(0));
            prop_assert!(billed <= due, "{due} were due in {period:?}");
        }
    }
}
