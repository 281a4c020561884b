//! Clients that follow `sdk/spec/meters.md` spend over a network that loses, repeats and reorders messages. Clients are
//! killed, the ledger moves to another node, periods end, allowances change, and in some runs a backup is
//! restored.

use std::collections::BTreeMap;

use ledger::cluster::EpochCause;
use ledger::id::HoldId;
use ledger::invariants::check_ledger;
use ledger::meter::{HoldEnd, Meter, MeterChange, OwnAllowance, Period, Report};
use ledger::row::Row;
use ledger::time::{At, Span};
use proptest::prelude::*;

use super::{days, limited, report};
use crate::random::config;
use crate::world::{LICENSE, World};

const CLIENTS: usize = 3;

#[derive(Debug, Clone, Copy)]
enum Event {
    Spend(usize, u64),
    /// A client releases all but this amount, and reports.
    Report(usize, u64),
    Exit(usize),
    Kill(usize),
    /// A message arrives. If the flag is set, a copy stays in the network.
    Deliver(usize, bool),
    Lose(usize),
    /// Days pass, and another node loads the ledger.
    Days(u64),
    TopUp(u64),
    Allowance(u64),
    Backup,
    Restore,
}

#[derive(Debug, Clone, Copy)]
enum Message {
    Request(Report),
    Answer(Report, Result<u64, &'static str>),
}

#[derive(Debug, Clone, Copy)]
struct Client {
    hold: HoldId,
    opened: (At, u16),
    sequence: u64,
    total: u64,
    ceiling: u64,
}

struct Simulation {
    world: World,
    clients: Vec<Client>,
    network: Vec<Message>,
    /// What the clients have spent, by their own records.
    spent: u64,
    /// What was held and not spent when a hold was charged. Its client may still spend that.
    unspent: BTreeMap<HoldId, u64>,
    /// The last total of each hold, by its client's record.
    totals: BTreeMap<HoldId, u64>,
    backup: Vec<Row>,
}

impl Simulation {
    fn new(meter: Meter) -> Self {
        let (world, clients, network) = (World::metered(meter), Vec::new(), Vec::new());
        let backup = world.ledger.rows().collect();
        let mut it = Self {
            world,
            clients,
            network,
            spent: 0,
            unspent: BTreeMap::new(),
            totals: BTreeMap::new(),
            backup,
        };
        it.clients = (0..CLIENTS).map(|number| it.start(number, None)).collect();
        it
    }

    /// Opens a hold, which takes over the total of one that a restore has lost.
    fn start(&mut self, number: usize, lost_total: Option<u64>) -> Client {
        self.world.pass(Span::from_ms(1));
        let seat = self.world.seat(number as u64);
        let hold = self.world.open(seat, lost_total.is_some()).unwrap();
        let (opened, total) = (
            (self.world.at, self.world.ledger.seq().epoch()),
            lost_total.unwrap_or(0),
        );
        Client {
            hold,
            opened,
            sequence: 0,
            total,
            ceiling: total,
        }
    }

    fn request(&mut self, number: usize, needed: u64, end: Option<HoldEnd>) -> Report {
        let client = &mut self.clients[number];
        client.sequence += 1;
        let plain = report(
            client.hold,
            client.sequence,
            client.total,
            client.ceiling.max(client.total + needed),
        );
        Report {
            ahead: needed,
            offline: number == 0,
            end,
            ..plain
        }
    }

    fn answer(&mut self, report: Report) -> Message {
        Message::Answer(report, self.world.report(report))
    }

    fn receive(&mut self, report: Report, answer: Result<u64, &str>) {
        let is_newest = |it: &Client| (it.hold, it.sequence) == (report.hold, report.sequence);
        let Some(number) = self.clients.iter().position(is_newest) else {
            return;
        };
        let client = self.clients[number];
        match answer {
            Ok(ceiling) => self.clients[number].ceiling = ceiling,
            Err("HOLD_NOT_FOUND") => {
                let is_lost = self.world.ledger.has_lost_hold(client.opened.0, client.opened.1);
                self.clients[number] = self.start(number, is_lost.then_some(client.total));
            }
            Err(_) => {}
        }
    }

    /// Reports until the client has an answer for a hold that exists.
    fn settle(&mut self, number: usize, end: Option<HoldEnd>) {
        loop {
            self.clients[number].ceiling = self.clients[number].total;
            let request = self.request(number, 0, end);
            match self.world.report(request) {
                Err(code) => self.receive(request, Err(code)),
                Ok(_) => return,
            }
        }
    }

    fn pass(&mut self, count: u64) {
        let holds = self.world.ledger.holds_of(LICENSE, None);
        let ceilings: Vec<_> = holds.map(|hold| (hold.id, hold.ceiling())).collect();
        self.world.run_for(days(count));
        for (hold, ceiling) in ceilings
            .into_iter()
            .filter(|(id, _)| self.world.ledger.hold(*id).is_none())
        {
            self.unspent
                .insert(hold, ceiling - self.totals.get(&hold).unwrap_or(&0));
        }
    }

    fn spend(&mut self, number: usize, amount: u64, checks_limit: bool) {
        let client = &mut self.clients[number];
        if client.total + amount > client.ceiling {
            let request = self.request(number, amount, None);
            return self.network.push(Message::Request(request));
        }
        client.total += amount;
        self.spent += amount;
        self.totals.insert(client.hold, client.total);
        match (self.world.ledger.hold(client.hold), self.unspent.get_mut(&client.hold)) {
            (_, Some(unspent)) => *unspent = unspent.checked_sub(amount).expect("overspent after the charge"),
            (hold, None) => assert!(!checks_limit || hold.unwrap().ceiling() >= client.total, "overspent"),
        }
    }

    fn run(&mut self, event: Event, checks_limit: bool) {
        match event {
            Event::Spend(number, amount) => self.spend(number, amount, checks_limit),
            Event::Report(number, kept) => {
                let client = &mut self.clients[number];
                client.ceiling = client.ceiling.min(client.total + kept);
                let request = self.request(number, 0, None);
                self.network.push(Message::Request(request));
            }
            Event::Exit(number) | Event::Kill(number) => {
                if matches!(event, Event::Exit(_)) {
                    self.settle(number, Some(HoldEnd::Close));
                }
                self.clients[number] = self.start(number, None);
            }
            Event::Deliver(..) | Event::Lose(_) if self.network.is_empty() => {}
            Event::Lose(place) => drop(self.network.swap_remove(place % self.network.len())),
            Event::Deliver(place, is_repeated) => {
                let message = self.network.swap_remove(place % self.network.len());
                self.network.extend(is_repeated.then_some(message));
                match message {
                    Message::Request(request) => {
                        let answer = self.answer(request);
                        self.network.push(answer);
                    }
                    Message::Answer(request, answer) => self.receive(request, answer),
                }
            }
            Event::Days(count) => self.pass(count),
            Event::TopUp(amount) => drop(self.world.top_up(amount, &self.world.ledger.seq().to_string(), None)),
            Event::Allowance(amount) => {
                let own = Some(OwnAllowance::Amount(amount));
                self.world.change(MeterChange::Allowance(own));
            }
            Event::Backup => self.backup = self.world.ledger.rows().collect(),
            Event::Restore => {
                self.world.pass(Span::from_ms(1));
                self.world.begin_epoch(self.backup.clone(), EpochCause::Restored);
                // Answers of the lost cluster may still arrive, but a backup from before this restore is not used again.
                self.backup = self.world.ledger.rows().collect();
            }
        }
    }

    /// Lets every running client report, and returns the ledger's count of all periods.
    fn count(&mut self) -> u64 {
        (0..CLIENTS).for_each(|number| self.settle(number, Some(HoldEnd::Close)));
        self.pass(8);
        check_ledger(&self.world.ledger).unwrap();
        self.world.ledger.meter_account(LICENSE, "pages").unwrap().total
    }
}

fn traffic() -> impl Strategy<Value = Event> {
    prop_oneof![
        12 => (0..CLIENTS, 1_u64..6).prop_map(|(client, amount)| Event::Spend(client, amount)),
        3 => (0..CLIENTS, 0_u64..4).prop_map(|(client, kept)| Event::Report(client, kept)),
        24 => (any::<usize>(), prop::bool::weighted(0.2)).prop_map(|(place, again)| Event::Deliver(place, again)),
        2 => any::<usize>().prop_map(Event::Lose),
    ]
}

fn with_faults() -> impl Strategy<Value = Event> {
    prop_oneof![
        60 => traffic(),
        1 => (0..CLIENTS).prop_map(Event::Exit),
        1 => (0..CLIENTS).prop_map(Event::Kill),
        1 => (0_u64..6).prop_map(Event::Days),
        1 => (1_u64..20).prop_map(Event::TopUp),
        1 => (0_u64..60).prop_map(Event::Allowance),
    ]
}

proptest! {
    #![proptest_config(config(128))]

    #[test]
    fn nothing_is_overspent_and_the_count_is_the_records_plus_the_charged_holds(
        (allowance, overage) in (0_u64..60, 0_u64..9),
        events in prop::collection::vec(with_faults(), 150),
    ) {
        let mut it = Simulation::new(Meter { overage, offline: 8, ..limited(allowance, Period::Day) });
        for event in events {
            it.run(event, true);
        }
        prop_assert_eq!(it.count(), it.spent + it.unspent.values().sum::<u64>());
    }

    /// Small allowances soon lead to overage, for the invariant OverageStays.
    #[test]
    fn overage_stays_while_the_allowance_changes(
        events in prop::collection::vec(prop_oneof![10 => traffic(), 1 => (0_u64..8).prop_map(Event::Allowance)], 150),
    ) {
        let mut it = Simulation::new(Meter { overage: 100, ..limited(0, Period::Day) });
        for event in events {
            it.run(event, true);
        }
        prop_assert_eq!(it.count(), it.spent);
    }

    #[test]
    fn running_totals_repair_the_count_after_a_restore(
        events in prop::collection::vec(prop_oneof![40 => traffic(), 1 => Just(Event::Backup), 1 => Just(Event::Restore)], 150),
    ) {
        let mut it = Simulation::new(Meter { offline: 8, ..limited(100, Period::Never) });
        for event in events {
            it.run(event, false);
        }
        prop_assert_eq!(it.count(), it.spent);
    }
}
