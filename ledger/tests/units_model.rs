//! Compares units and rules with a model that shares no code with the ledger.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::{HolderPolicy, OfflineMode, PlanTerms};
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{FingerprintHash, HolderKey, SessionHash, SessionNo};
use ledger::outcome::Outcome;
use ledger::seat::{Acquire, Acquirer, Detail};
use ledger::sharing::{Counter, Rules};
use ledger::time::{At, Span};
use proptest::prelude::*;

use crate::naive::units::{Job, Pool};
use crate::random::sharing::{facts, groups, named, overlapping, put_rules, rule, set_units, unit_terms};
use crate::random::{Dice, Rolls, START, catalogue, cluster, config, license_id, terms};

/// Sessions expire long before their grace period ends, so many jobs are offline apps.
const GRACE: Span = Span::from_secs(20);

struct World {
    ledger: Ledger,
    model: Pool,
    now: At,
}

impl World {
    fn new(terms: PlanTerms, combine: Option<bool>, dice: &mut Dice<'_>) -> Self {
        let terms = PlanTerms {
            seats: 9,
            ttl: Span::from_secs(6),
            offline: OfflineMode::Lenient,
            grace: GRACE,
            ghosts_max: None,
            sessions_per_holder_max: 1_000,
            holder: HolderPolicy::Fingerprint,
            ..terms
        };
        let rules = Rules {
            groups: groups(),
            ..Rules::default()
        };
        let mut world = Self {
            ledger: Ledger::new(),
            model: Pool {
                terms: unit_terms(dice),
                rules,
                combine: combine == Some(true),
                inherits: combine.is_none(),
                jobs: Vec::new(),
            },
            now: START,
        };
        let start = [cluster::raise(3 + u32::from(combine.is_some()))]
            .into_iter()
            .chain(catalogue([terms.clone(), terms]));
        for command in start.chain([set_units(0, world.model.terms.clone())]) {
            world.apply(command);
        }
        let shared = overlapping(&Counter::named("cores")).into_iter();
        for rule in shared
            .filter(|_| combine.is_some())
            .chain((0..4).map(|_| rule(dice, true)))
            .filter(|rule| rule.counter != Counter::Seats)
        {
            let mut rules = world.model.rules.clone();
            rules.rules.push(rule);
            let set = put_rules(license_id(0), Arc::new(rules.clone()), combine);
            if let Outcome::Changed { .. } = world.apply(set) {
                world.model.rules = rules;
            }
        }
        world
    }

    fn apply(&mut self, command: Command) -> Outcome {
        let entry = Entry::at(self.now, vec![Proposal::by_system(command)]);
        self.ledger.apply(&entry).remove(0).outcome
    }

    fn step(&mut self, dice: &mut Dice<'_>) {
        let some_job = dice.one_of(&self.model.jobs).map(|job| (job.no, job.holder));
        match (dice.byte(8), some_job) {
            (0 | 1, Some((session, _))) => {
                self.apply(Command::Release { session });
                self.model.jobs.retain(|job| job.no != session);
            }
            (2 | 3, _) => {
                self.now = self.now.after(Span::from_secs(2));
                self.apply(Command::Tick);
                self.model.jobs.retain(|job| job.until > self.now);
            }
            (4, Some((no, holder))) => self.acquire(holder, Some(no), dice),
            (kind, job) => self.acquire(dice.byte(5), job.filter(|_| kind == 5).map(|(no, _)| no), dice),
        }
        for unit in self.model.terms.units.keys() {
            let in_use = self.ledger.units_in_use(license_id(0), &Counter::named(unit));
            assert_eq!(in_use, self.model.used(&self.model.jobs, unit, |_| true), "{unit}");
        }
    }

    fn acquire(&mut self, holder: u8, replaces: Option<SessionNo>, dice: &mut Dice<'_>) {
        let (named, facts) = (named(dice.byte(7), dice.byte(6)), facts(holder, dice.byte(4)));
        let no = SessionNo::new(self.ledger.seq().get() + 1);
        let mut hash = [0; 32];
        hash[..8].copy_from_slice(&no.get().to_be_bytes());
        let ask = Acquire {
            license: license_id(0),
            session: SessionHash::from_bytes(hash),
            by_fingerprint: HolderKey::from_bytes([holder; 16]),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes([holder; 32]),
            replaces,
            client: None,
        };
        let details = vec![Detail::Use(named.clone()), Detail::Facts(facts.clone().into())];
        let answer = match self.apply(Acquirer::Machine(ask).with(details)) {
            Outcome::Rejected(rejection) => Err(rejection.code()),
            _ => Ok(()),
        };
        let job = Job {
            no,
            holder,
            facts,
            until: self.now.after(GRACE),
            costs: BTreeMap::new(),
            parts: BTreeMap::new(),
        };
        assert_eq!(answer, self.model.acquire(job, &named, replaces), "to {named:?}");
    }
}

proptest! {
    #![proptest_config(config(256))]

    #[test]
    fn units_and_rules_decide_as_in_the_model(
        terms in terms(),
        combine in any::<Option<bool>>(),
        first in any::<Rolls>(),
        steps in prop::collection::vec(any::<[u16; 6]>(), 1..80),
    ) {
        let ledger = &Ledger::new();
        let mut world = World::new(terms, combine, &mut Dice { ledger, now: START, rolls: first.iter() });
        for rolls in steps {
            world.step(&mut Dice { ledger, now: START, rolls: rolls.iter() });
        }
    }
}
