//! Compares chargeback and peaks with the clients' own records, across crashes, outages and loans.

use std::collections::BTreeMap;

use ledger::audit::{AuditEvent, Topic};
use ledger::catalogue::{Entitlement, UpdateLicense};
use ledger::command::Command;
use ledger::id::SessionNo;
use ledger::loan::{Borrow, DAYS_ENTITLEMENT};
use ledger::outcome::Outcome;
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use proptest::prelude::*;

use super::life::{LICENSE, Life};
use crate::history::{History, Period};
use crate::peaks::peaks;
use crate::shared::Sharing;
use crate::shared::amounts::AmountChanges;
use crate::shared::chargeback::{By, chargeback};
use crate::{DAY_MS, HOUR_MS};

const TTL: Span = Span::from_secs(20);
const TICK_MS: u64 = 1_000;
/// A loan keeps its seat 10 s beyond its date, and any session until the next tick.
const LOAN_MARGIN_MS: u64 = 10_000;

#[derive(Debug, Clone, Copy)]
enum Deed {
    Start,
    /// Borrows a seat for this many seconds.
    Borrow(u64),
    Quit(u8),
    Crash(u8),
    /// For this many seconds, the cluster ticks and each running application sends heartbeats.
    Run(u8),
    /// The cluster is down, or returns from a backup, after this many hours.
    Outage(u64),
}

fn deeds() -> impl Strategy<Value = Vec<Deed>> {
    let deed = prop_oneof![
        4 => Just(Deed::Start),
        1 => (30_u64..90).prop_map(Deed::Borrow),
        1 => any::<u8>().prop_map(Deed::Quit),
        3 => any::<u8>().prop_map(Deed::Crash),
        4 => (1_u8..30).prop_map(Deed::Run),
        2 => (1_u64..80).prop_map(Deed::Outage),
    ];
    prop::collection::vec(deed, 1..40)
}

/// What a client knows: from when to when the server confirmed its seat.
#[derive(Debug, Clone, Copy)]
struct Record {
    from: u64,
    to: u64,
    is_running: bool,
    is_loan: bool,
}

struct Clients {
    life: Life,
    records: BTreeMap<SessionNo, Record>,
}

impl Clients {
    fn new() -> Self {
        let mut life = Life::live(&[]);
        life.apply(Command::RaiseClusterVersion {
            version: ClusterVersion::NEWEST,
        });
        life.apply(Command::UpdateLicense(UpdateLicense {
            id: LICENSE,
            if_version: None,
            plan: None,
            seats: Some(Some(100)),
            entitlements: Some([(DAYS_ENTITLEMENT.into(), Entitlement::Number(1))].into()),
            key: None,
        }));
        let records = BTreeMap::new();
        Self { life, records }
    }

    fn start(&mut self, loan_seconds: Option<u64>) {
        let (from, holder) = (self.life.at, u8::try_from(self.records.len()).unwrap());
        let to = from + 1_000 * loan_seconds.unwrap_or(0);
        let command = match self.life.acquire(LICENSE, holder, None) {
            Command::Acquire(ask) if to > from => Command::Borrow(Box::new(Borrow {
                license: LICENSE,
                session: ask.session,
                by_fingerprint: ask.by_fingerprint,
                by_address: None,
                fingerprint: ask.fingerprint,
                client: None,
                until: At::from_ms(to),
            })),
            acquire => acquire,
        };
        let Outcome::Granted(seat) = self.life.apply(command) else {
            panic!("the license has enough seats");
        };
        let (is_running, is_loan) = (to == from, to > from);
        self.records.insert(
            seat.session,
            Record {
                from,
                to,
                is_running,
                is_loan,
            },
        );
    }

    fn running(&self) -> Vec<SessionNo> {
        let running = self.records.iter().filter(|(_, record)| record.is_running);
        running.map(|(no, _)| *no).collect()
    }

    fn perform(&mut self, deed: Deed) {
        let running = self.running();
        match deed {
            Deed::Start => self.start(None),
            Deed::Borrow(seconds) => self.start(Some(seconds)),
            Deed::Quit(_) | Deed::Crash(_) if running.is_empty() => {}
            Deed::Quit(nth) | Deed::Crash(nth) => {
                let session = running[usize::from(nth) % running.len()];
                let record = self.records.get_mut(&session).unwrap();
                record.is_running = false;
                if matches!(deed, Deed::Quit(_)) {
                    record.to = self.life.at;
                    self.life.apply(Command::Release { session });
                }
            }
            Deed::Run(seconds) => {
                for _ in 0..seconds {
                    self.life.at += TICK_MS;
                    self.life.apply(Command::Tick);
                    let sessions = running.clone();
                    self.life.apply(Command::Heartbeat { sessions });
                    for no in &running {
                        self.records.get_mut(no).unwrap().to = self.life.at;
                    }
                }
            }
            Deed::Outage(hours) => self.life.at += hours * HOUR_MS,
        }
    }

    /// The history of a period, and the ends of the unconfirmed sessions.
    fn history(&self, period: Period) -> (History, BTreeMap<SessionNo, At>) {
        let recorded = self.life.leaves.iter().filter_map(|leaf| match leaf.event {
            AuditEvent::Unconfirmed { no, until, .. } => Some((no, until)),
            _ => None,
        });
        let (mut history, ends) = (self.life.history(period), recorded.collect());
        history.end_unconfirmed(&ends);
        (history, ends)
    }

    /// The milliseconds of seats that the report counts in a period: in all, and without the expired time.
    fn reported(&self, period: Period) -> (f64, f64) {
        let (life, (history, ends)) = (&self.life, self.history(period));
        let mut sharing = Sharing::new(AmountChanges::default().until(period.to), &[By::Project]);
        for leaf in life.about(&[Topic::Seats(LICENSE)]) {
            sharing.take_expiry(&leaf, TTL);
        }
        for (no, until) in ends {
            sharing.expire(no, until, TTL);
        }
        life.leaves.iter().for_each(|leaf| sharing.take_loan(leaf));
        let account = chargeback(&history, &sharing, By::Project)
            .remove(&None)
            .unwrap_or_default();
        let [all, expired] = [account.hours, account.expired_hours].map(|it| it.values().sum::<f64>() * HOUR_MS as f64);
        (all, all - expired)
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    #[test]
    fn reports_count_what_the_clients_have_confirmed(deeds in deeds(), from in 0_u64..100, to in 0_u64..=100) {
        let mut clients = Clients::new();
        for deed in deeds {
            clients.perform(deed);
        }
        clients.records.values_mut().for_each(|record| record.is_running = false);
        clients.perform(Deed::Run(120));
        let whole = clients.life.whole();
        // Overage and the reports of sites are made of these peaks.
        for row in peaks(&clients.history(whole).0) {
            let start = u64::from(row.hour.get()) * HOUR_MS;
            let in_hour = |it: &&Record| it.from < start + HOUR_MS && it.to + TTL.ms() + TICK_MS >= start;
            let through_hour = |it: &&Record| it.from <= start && it.to >= start + HOUR_MS;
            let (least, most) = (clients.records.values().filter(through_hour), clients.records.values().filter(in_hour));
            prop_assert!((least.count()..=most.count()).contains(&(row.peak as usize)), "{:?}", row);
        }
        let at = |percent: u64| whole.from.ms() + whole.to.since(whole.from).ms() * percent / 100;
        for (from, to) in [(at(0), at(100)), (at(from.min(to)), at(from.max(to)) + 1)] {
            let within = |record: &Record, more: u64| (record.to + more).min(to).saturating_sub(record.from.max(from));
            let records = || clients.records.values();
            let confirmed = records().map(|record| within(record, 0)).sum::<u64>() as f64;
            let delay = |record: &Record| TICK_MS + if record.is_loan { LOAN_MARGIN_MS } else { 0 };
            let delays = records().map(delay).sum::<u64>() as f64;
            let with_ttl = records().map(|record| within(record, TTL.ms())).sum::<u64>() as f64;
            let (all, net) = clients.reported(Period { from: At::from_ms(from), to: At::from_ms(to) });
            prop_assert!((confirmed - 1.0..=confirmed + delays + 1.0).contains(&net), "{net} ms, not {confirmed}");
            prop_assert!(all <= with_ttl + delays + 1.0, "{all} ms, not at most {with_ttl}");
        }
    }
}

#[test]
fn a_power_failure_of_three_days_is_not_charged() {
    let mut clients = Clients::new();
    let outage = Deed::Outage(3 * DAY_MS / HOUR_MS);
    for deed in [
        Deed::Start,
        Deed::Start,
        Deed::Run(5),
        Deed::Crash(0),
        Deed::Crash(0),
        outage,
        Deed::Run(30),
    ] {
        clients.perform(deed);
    }
    let (all, net) = clients.reported(clients.life.whole());
    assert_eq!((all.round(), net.round()), (50_000.0, 10_000.0));
}
