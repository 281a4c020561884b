//! Compares the statistics of a license that has units and a queue with a naive count. The test reads the license's
//! holdings and tickets after every command.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::audit::Topic;
use ledger::catalogue::{SetPlanUnits, UpdatePlan};
use ledger::command::Command;
use ledger::id::{PlanId, TicketNo};
use ledger::outcome::Outcome;
use ledger::seat::{Acquirer, Detail};
use ledger::sharing::{ChangeUnits, Counter, Counting, Facts, Holding, Unit, UnitChange, UnitTerms};
use ledger::time::{At, SessionTime, Span};
use ledger::version::ClusterVersion;
use ledger::write::Write;
use proptest::prelude::*;

use super::life::{LICENSE, Life, START};
use crate::HOUR_MS;
use crate::history::{History, Period};
use crate::shared::Sharing;
use crate::shared::amounts::AmountChanges;
use crate::shared::chargeback::{By, chargeback};
use crate::shared::units::units;
use crate::shared::waiting::{waits, waits_by_day};
use crate::shared::what_if::{Requests, Shortages};

const PLAN: PlanId = PlanId::from_bytes([2; 16]);

/// Cores add up over a holder's sessions. For GPUs, only the holder's largest use counts.
const UNITS: [&str; 2] = ["cores", "gpus"];

#[derive(Debug, Clone, Copy)]
enum Deed {
    Acquire {
        holder: u8,
        counts: [u32; 2],
        project: u8,
        may_wait: bool,
    },
    /// Releases the session at this index.
    Release(u8),
    /// The clients of all tickets repeat their acquires.
    Repeat,
    GiveUp(u8),
    Own(Option<u32>),
    /// Adds this many cores for an hour.
    Add(u32),
}

fn deeds() -> impl Strategy<Value = Vec<(u64, Deed)>> {
    let acquire = (0_u8..4, 0_u32..6, 0_u32..4, 0_u8..3, any::<bool>());
    let deed = prop_oneof![
        8 => acquire.prop_map(|(holder, cores, gpus, project, may_wait)| Deed::Acquire { holder, counts: [cores, gpus], project, may_wait }),
        4 => any::<u8>().prop_map(Deed::Release),
        3 => Just(Deed::Repeat),
        1 => any::<u8>().prop_map(Deed::GiveUp),
        1 => prop::option::of(4_u32..12).prop_map(Deed::Own),
        1 => (1_u32..4).prop_map(Deed::Add),
    ];
    let pause = prop_oneof![4 => 0_u64..3_000, 3 => 0_u64..2_000_000, 1 => 0_u64..60_000_000];
    prop::collection::vec((pause, deed), 1..80)
}

/// The observed state after a command.
struct Seen {
    at: u64,
    in_use: [u32; 2],
    amounts: [u32; 2],
    holdings: Vec<Holding>,
}

struct SharedLife {
    life: Life,
    seen: Vec<Seen>,
    /// For each ticket, its acquire command and the time when it joined the queue.
    tickets: BTreeMap<TicketNo, (Command, SessionTime)>,
    /// The lengths of the waits that have ended.
    waited: Vec<Span>,
}

impl SharedLife {
    fn live(deeds: &[(u64, Deed)]) -> Self {
        let mut shared = Self {
            life: Life::live(&[]),
            seen: Vec::new(),
            tickets: BTreeMap::new(),
            waited: Vec::new(),
        };
        let mut terms = shared.life.ledger.plan(PLAN).unwrap().terms.clone();
        (terms.ttl, terms.sessions_per_holder_max) = (Span::from_secs(40), 4);
        let unit = |amount, counting| Unit { amount, counting };
        let units = UnitTerms {
            units: [
                ("cores".into(), unit(8, Counting::Sum)),
                ("gpus".into(), unit(4, Counting::Largest)),
            ]
            .into(),
            features: BTreeMap::new(),
            default_use: Some(BTreeMap::new()),
        };
        let plan = Write::Update(UpdatePlan {
            id: PLAN,
            if_version: None,
            name: None,
            terms: Some(terms),
        });
        shared.life.apply(Command::RaiseClusterVersion {
            version: ClusterVersion::V3,
        });
        shared.apply(&Command::SetPlanUnits(Box::new(SetPlanUnits { plan, units })));
        for (pause, deed) in deeds {
            shared.life.at += pause;
            shared.perform(*deed);
        }
        shared
    }

    fn perform(&mut self, deed: Deed) {
        let change = |change| {
            Command::ChangeUnits(Box::new(ChangeUnits {
                license: LICENSE,
                if_version: None,
                change,
            }))
        };
        let commands = match deed {
            Deed::Acquire {
                holder,
                counts,
                project,
                may_wait,
            } => {
                let Command::Acquire(ask) = self.life.acquire(LICENSE, holder, None) else {
                    unreachable!()
                };
                let named = UNITS
                    .map(Arc::from)
                    .into_iter()
                    .zip(counts)
                    .filter(|(_, count)| *count > 0);
                let facts = Facts {
                    project: (project > 0).then(|| project.to_string().into()),
                    ..Facts::default()
                };
                let mut details = vec![Detail::Facts(Box::new(facts))];
                details.extend((counts != [0, 0]).then(|| Detail::Use(named.collect())));
                details.extend(may_wait.then_some(Detail::MayWait));
                vec![Acquirer::Machine(ask).with(details)]
            }
            Deed::Release(place) => {
                let sessions = self.life.ledger.holdings_of(LICENSE).map(|holding| holding.session);
                Vec::from_iter(pick(sessions.collect(), place).map(|session| Command::Release { session }))
            }
            Deed::Repeat => self.tickets.values().map(|(acquire, _)| acquire.clone()).collect(),
            Deed::GiveUp(place) => {
                let ticket = pick(self.tickets.keys().copied().collect(), place);
                Vec::from_iter(ticket.map(|ticket| Command::LeaveQueue { ticket }))
            }
            Deed::Own(amount) => vec![change(UnitChange::Own([("cores".into(), amount)].into()))],
            Deed::Add(count) => {
                let until = At::from_ms(self.life.at + HOUR_MS);
                vec![change(UnitChange::Add {
                    unit: "cores".into(),
                    count,
                    until,
                })]
            }
        };
        for command in &commands {
            self.apply(command);
        }
    }

    fn apply(&mut self, command: &Command) {
        let outcome = self.life.apply(command.clone());
        let (ledger, now) = (&self.life.ledger, self.life.ledger.session_time());
        if let Outcome::Queued(place) = outcome {
            self.tickets.entry(place.ticket).or_insert((command.clone(), now));
        }
        let ended = self.tickets.extract_if(.., |no, _| ledger.ticket(*no).is_none());
        self.waited.extend(ended.map(|(_, (_, since))| now.since(since)));
        self.seen.push(Seen {
            at: self.life.at,
            in_use: UNITS.map(|unit| ledger.units_in_use(LICENSE, &Counter::named(unit))),
            amounts: UNITS.map(|unit| ledger.amount(LICENSE, &Counter::named(unit))),
            holdings: ledger.holdings_of(LICENSE).cloned().collect(),
        });
    }

    /// Reads the audit records of a period as the API does.
    fn read(&self, period: Period) -> (History, Sharing) {
        let mut changes = AmountChanges::default();
        for leaf in self.life.about(&[Topic::License(LICENSE), Topic::Plan(PLAN)]) {
            changes.take(&leaf);
        }
        let mut sharing = Sharing::new(changes.until(period.to), &[By::Project, By::Group, By::User]);
        for leaf in self.life.about(&[Topic::Sharing(LICENSE), Topic::RefusalsOf(LICENSE)]) {
            match leaf.at {
                at if at < period.from => sharing.take_earlier(&leaf),
                at if at < period.to => sharing.take(&leaf),
                _ => sharing.take_later(&leaf, period.to),
            }
        }
        for ticket in self.life.ledger.tickets_of(LICENSE) {
            sharing.take_ticket(ticket, period.to);
        }
        (self.life.history(period), sharing)
    }

    /// Returns a period that ends at the time of the command that `last` selects.
    fn period(&self, from: u64, last: prop::sample::Index) -> Period {
        let to = last.get(&self.seen).at;
        Period {
            from: At::from_ms(START + (to - START) * from / 100),
            to: At::from_ms(to + 1),
        }
    }

    /// The observed states that overlap a period, each with the length of the overlap in milliseconds.
    fn within(&self, period: Period) -> impl Iterator<Item = (&Seen, u64)> {
        let ends = self.seen.iter().skip(1).map(|seen| seen.at).chain([u64::MAX]);
        let (from, to) = (period.from.ms(), period.to.ms());
        let touched = self
            .seen
            .iter()
            .zip(ends)
            .filter(move |(seen, end)| seen.at < to && *end >= from);
        touched.map(move |(seen, end)| (seen, end.min(to) - seen.at.max(from)))
    }
}

fn pick<T: Copy>(all: Vec<T>, place: u8) -> Option<T> {
    let place = usize::from(place).checked_rem(all.len())?;
    all.into_iter().nth(place)
}

/// Returns the share of the holder's use of `counter` that is attributed to `holding`.
fn part(holdings: &[Holding], holding: &Holding, counter: &Counter) -> f64 {
    let count = |holding: &Holding| holding.demand.charge(counter).map_or(0, |charge| charge.count);
    let own = || {
        holdings
            .iter()
            .filter(|other| other.holder == holding.holder)
            .map(count)
    };
    match counter.name() {
        "cores" => count(holding).into(),
        _ => f64::from(count(holding) * own().max().unwrap()) / f64::from(own().sum::<u32>().max(1)),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(100))]

    #[test]
    fn daily_unit_usage_matches_the_ledger(deeds in deeds(), from in 0_u64..100, last: prop::sample::Index, ahead in -840_i32..=840) {
        let shared = SharedLife::live(&deeds);
        let period = shared.period(from, last);
        let (history, sharing) = shared.read(period);
        let found = units(&history, &sharing, ahead);
        for (place, unit) in UNITS.into_iter().enumerate() {
            let (days, mut start) = (&found[unit], period.from);
            for day in days {
                prop_assert_eq!(day.day, start.ms().saturating_add_signed(i64::from(ahead) * 60_000) / (24 * HOUR_MS));
                let part = Period { from: start, to: start.after(Span::from_ms(day.ms)) };
                let uses = || shared.within(part).map(|(seen, ms)| (u64::from(seen.in_use[place]), ms));
                prop_assert_eq!(day.peak, uses().map(|(in_use, _)| in_use).max().unwrap_or(0));
                prop_assert_eq!(day.used_ms, uses().map(|(in_use, ms)| u128::from(in_use * ms)).sum());
                start = part.to;
            }
            prop_assert_eq!(start, period.to);
            let (at_end, _) = shared.within(period).last().unwrap();
            prop_assert_eq!(days.last().unwrap().amount, Some(at_end.amounts[place]));
        }
    }

    #[test]
    fn chargeback_matches_the_holdings(deeds in deeds(), from in 0_u64..100, last: prop::sample::Index) {
        let shared = SharedLife::live(&deeds);
        let period = shared.period(from, last);
        let (history, sharing) = shared.read(period);
        let found = chargeback(&history, &sharing, By::Project);
        for project in [None, Some("1".into()), Some("2".into())] {
            let account = found.get(&project).cloned().unwrap_or_default();
            let own = || shared.within(period).flat_map(|(seen, ms)| seen.holdings.iter().map(move |holding| (seen, holding, ms))).filter(|(_, holding, _)| holding.demand.requester.project == project);
            let sessions: std::collections::BTreeSet<_> = own().map(|(_, holding, _)| holding.session).collect();
            prop_assert_eq!(account.sessions, sessions.len() as u64);
            for name in ["seats", "cores", "gpus"] {
                let ms: f64 = own().map(|(seen, holding, ms)| part(&seen.holdings, holding, &Counter::named(name)) * ms as f64).sum();
                let hours = account.hours.get(name).copied().unwrap_or(0.0);
                prop_assert!((hours - ms / HOUR_MS as f64).abs() < 1e-9, "{} hours of {}, but {} ms", hours, name, ms);
            }
        }
    }

    #[test]
    fn waiting_times_match_the_tickets(deeds in deeds()) {
        let mut shared = SharedLife::live(&deeds);
        let period = shared.life.whole();
        let (_, sharing) = shared.read(period);
        let found = waits(&sharing, period);
        shared.waited.sort_unstable();
        let all = &shared.waited;
        let enough_for = |percent: usize| all.iter().copied().find(|length| all.iter().filter(|other| *other <= length).count() * 100 >= all.len() * percent);
        prop_assert_eq!((found.count, found.median, found.p95, found.longest), (all.len(), enough_for(50), enough_for(95), enough_for(100)));
        prop_assert_eq!(waits_by_day(&sharing, period, 0).iter().map(|(_, day)| day.count).sum::<usize>(), all.len());
    }

    #[test]
    fn zero_additional_capacity_avoids_no_refusal_or_wait(deeds in deeds(), hold in 0_u64..4_000_000) {
        let shared = SharedLife::live(&deeds);
        let (history, sharing) = shared.read(shared.life.whole());
        let cores = Counter::named("cores");
        let shortages = Shortages::of(&history, &sharing, &cores, Span::from_ms(hold));
        prop_assert_eq!(shortages.avoided(0), Requests::default());
        let refusals: u64 = units(&history, &sharing, 0)["cores"].iter().map(|day| day.refusals).sum();
        prop_assert_eq!(shortages.total().refusals, refusals);
    }
}

fn asks(holder: u8, counts: [u32; 2], may_wait: bool) -> (u64, Deed) {
    (
        500,
        Deed::Acquire {
            holder,
            counts,
            project: 0,
            may_wait,
        },
    )
}

/// Returns the refusals and waits that are avoided if the limit of `counter` rises by 1, 2, … 6.
fn avoided(deeds: &[(u64, Deed)], counter: &str) -> Vec<(u64, u64)> {
    let (shared, counter) = (SharedLife::live(deeds), Counter::named(counter));
    let (history, sharing) = shared.read(shared.life.whole());
    let shortages = Shortages::of(&history, &sharing, &counter, Span::from_secs(600));
    let avoided = (1..=6).map(|more| shortages.avoided(more));
    avoided.map(|avoided| (avoided.refusals, avoided.waits)).collect()
}

#[test]
fn additional_units_go_to_waiting_tickets_first() {
    // Of 8 cores, 1 is free. A ticket wants 4, and then a request for 2 is refused.
    let deeds = [asks(0, [7, 0], false), asks(1, [4, 0], true), asks(2, [2, 0], false)];
    assert_eq!(
        avoided(&deeds, "cores"),
        [(0, 0), (0, 0), (0, 1), (0, 1), (1, 1), (1, 1)]
    );
    assert_eq!(avoided(&[deeds[0], deeds[2]], "cores"), [(1, 0); 6]);
}

#[test]
fn more_seats_do_not_help_if_the_units_are_used_up_too() {
    let with = |cores| {
        [
            asks(0, [cores, 0], false),
            asks(1, [2, 0], false),
            asks(2, [2, 0], false),
            asks(3, [2, 0], false),
        ]
    };
    assert_eq!(avoided(&with(2), "seats"), [(1, 0); 6]);
    assert_eq!(avoided(&with(4), "seats"), [(0, 0); 6]);
}
