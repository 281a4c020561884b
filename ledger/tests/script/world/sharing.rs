//! The script commands for units, rules and the queue. A ticket has the same name as its future session.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::actor::Actor;
use ledger::catalogue::{PlanSetting, PutPlan, SetPlanUnits, UpdatePlan};
use ledger::command::{Command, Proposal};
use ledger::id::{PlanId, TicketNo};
use ledger::loan::BorrowWith;
use ledger::outcome::Outcome;
use ledger::seat::Detail;
use ledger::sharing::{
    ChangeUnits, CountedFeature, Counter, Counting, Counts, Effect, Facts, Level, Per, PutRules, PutSeatRules, Rule,
    RuleChanges, SeatRules, Subject, Turn, Unit, UnitChange, UnitTerms,
};
use ledger::write::Write;

use super::World;
use crate::script::words::{Words, date, span};

/// The acquires that got a ticket, by the ticket's name.
pub(super) type Waiting = BTreeMap<String, (TicketNo, Proposal)>;

impl World {
    /// `take TICKET`: repeats its acquire.
    pub(super) fn take(&mut self, words: &Words) -> Vec<String> {
        let name = words.plain(1);
        let outcome = self.apply(self.waiting[name].1.clone()).outcome;
        if let Outcome::Granted(allowance) = &outcome {
            self.sessions.insert(name.to_owned(), allowance.session);
        }
        self.outcome(&outcome)
    }

    /// `keep TICKET`, `leave TICKET`, `disconnect TICKET` and `restart-turns`
    pub(super) fn about_ticket(&mut self, words: &Words) -> Vec<String> {
        let ticket = || self.waiting[words.plain(1)].0;
        let command = match words.command() {
            "keep" => Command::KeepTicket { ticket: ticket() },
            "leave" => Command::LeaveQueue { ticket: ticket() },
            "disconnect" => Command::PassOverTicket { ticket: ticket() },
            _ => Command::RestartTurns,
        };
        let outcome = self.propose(Actor::Client, words, command);
        self.outcome(&outcome)
    }

    /// `queue`
    pub(super) fn queue(&self) -> Vec<String> {
        let tickets = self.ledger.tickets_of(self.latest()).map(|ticket| {
            let (name, _) = self.waiting.iter().find(|(_, (no, _))| *no == ticket.no).unwrap();
            let turn = match ticket.turn {
                Turn::Waiting => "waiting",
                Turn::Blocking => "saving",
                Turn::Ready { .. } => "ready",
                Turn::Missed => "missed",
            };
            format!("{name} {turn}")
        });
        let tickets: Vec<_> = tickets.collect();
        vec![if tickets.is_empty() {
            "empty".to_owned()
        } else {
            tickets.join(", ")
        }]
    }

    /// `level COUNTER`
    pub(super) fn level(&self, words: &Words) -> Vec<String> {
        let mut levels = self.ledger.levels(self.latest()).into_iter();
        let (_, level) = levels.find(|(counter, _)| counter.name() == words.plain(1)).unwrap();
        let Level {
            amount,
            in_use,
            reserved,
            set_aside,
            free,
        } = level;
        vec![format!(
            "of {amount}: {in_use} in use, {reserved} reserved, {set_aside} set aside, {free} free"
        )]
    }

    /// `own-unit UNIT amount=N` sets the license's amount. With `further`, it adds a unit that the plan lacks.
    pub(super) fn own_unit(&self, words: &Words) -> Command {
        let (name, amount) = (words.plain(1).into(), words.number("amount"));
        let change = if words.has("further") {
            let counting = Counting::Sum;
            UnitChange::Define([(name, amount.map(|amount| Unit { amount, counting }))].into())
        } else {
            UnitChange::Own([(name, amount)].into())
        };
        Command::ChangeUnits(Box::new(ChangeUnits {
            license: self.latest(),
            if_version: None,
            change,
        }))
    }

    /// `add-units UNIT count=N until=DATE`
    pub(super) fn add_units(&self, words: &Words) -> Command {
        Command::ChangeUnits(Box::new(ChangeUnits {
            license: self.latest(),
            if_version: None,
            change: UnitChange::Add {
                unit: words.plain(1).into(),
                count: words.number("count").unwrap(),
                until: date(words.value("until").unwrap(), self.now).unwrap(),
            },
        }))
    }

    /// `patience LENGTH`, and `rule EFFECT COUNTER [count=N] [project=NAME]`, which adds to the license's rules.
    pub(super) fn set_rules(&self, words: &Words) -> Command {
        let license = self.latest();
        let row = self.ledger.rules(license);
        let mut rules = row.map_or_default(|row| (*row.rules).clone());
        match words.command() {
            "patience" => rules.patience = span(words.plain(1)),
            _ => rules.rules.push(rule(words)),
        }
        Command::SetRules {
            license,
            if_version: None,
            rules: Arc::new(rules),
        }
    }

    /// `seat-rules [idle=LENGTH] [never] [self-borrow=N]`
    pub(super) fn set_seat_rules(&self, words: &Words) -> Command {
        let license = self.latest();
        let rules = PutRules {
            license,
            if_version: None,
            rules: self.ledger.rules(license).map_or_default(|row| Arc::clone(&row.rules)),
            combine: true,
            shows_names: false,
            changes: RuleChanges::default(),
        };
        let seats = SeatRules {
            idle: words.value("idle").map_or_default(span),
            never_pauses: words.has("never"),
            self_borrow: words.number("self-borrow").unwrap_or(0),
        };
        Command::PutSeatRules(Box::new(PutSeatRules { rules, seats }))
    }
}

/// `idle PLAN LENGTH`
pub(super) fn idle(words: &Words) -> Command {
    let plan = Write::Update(UpdatePlan {
        id: PlanId::from_bytes(super::bytes(words.plain(1))),
        if_version: None,
        name: None,
        terms: None,
    });
    let settings = vec![PlanSetting::Idle(Some(span(words.plain(2))))];
    PutPlan { plan, settings }.into()
}

fn rule(words: &Words) -> Rule {
    let count = || words.number("count").unwrap();
    let effect = match words.plain(1) {
        "allow" => Effect::Allow,
        "deny" => Effect::Deny,
        "reserve" => Effect::Reserve(count()),
        "maximum" => Effect::Maximum(count()),
        "maximum-each-project" => Effect::MaximumEach(count(), Per::Project),
        "priority" => Effect::Priority(count().try_into().unwrap()),
        "borrow" => Effect::Borrow(count()),
        other => panic!("no effect {other}"),
    };
    Rule {
        effect,
        counter: Counter::named(words.plain(2)),
        subjects: words.value("project").map(|name| vec![Subject::Project(name.into())]),
    }
}

/// Counts such as `cores:16,solver:1`.
pub(super) fn counts(text: Option<&str>) -> Counts {
    let pairs = text.into_iter().flat_map(|text| text.split(','));
    let pairs = pairs.map(|pair| pair.split_once(':').unwrap());
    pairs
        .map(|(name, count)| (name.into(), count.parse().unwrap()))
        .collect()
}

fn facts(words: &Words) -> Option<Facts> {
    Some(Facts {
        project: Some(words.value("project")?.into()),
        ..Facts::default()
    })
}

/// The details of an acquire, from `use=`, `project=` and `wait`.
pub(super) fn details(words: &Words) -> impl Iterator<Item = Detail> + use<> {
    let details = [
        words.value("use").map(|text| Detail::Use(counts(Some(text)))),
        facts(words).map(|facts| Detail::Facts(facts.into())),
        words.has("wait").then_some(Detail::MayWait),
    ];
    details.into_iter().flatten()
}

/// A loan with the units in `use=`.
pub(super) fn with_use(command: Command, words: &Words) -> Command {
    match (command, words.value("use")) {
        (Command::Borrow(borrow), named @ Some(_)) => Command::BorrowWith(Box::new(BorrowWith {
            borrow: *borrow,
            named: counts(named),
            facts: facts(words).unwrap_or_default(),
        })),
        (command, _) => command,
    }
}

/// A plan with its units, if the words name any.
pub(super) fn with_units(command: Command, words: &Words) -> Command {
    let (plan, units) = match (command, unit_terms(words)) {
        (Command::CreatePlan(create), Some(units)) => (Write::Create(create), units),
        (Command::UpdatePlan(update), Some(units)) => (Write::Update(update), units),
        (command, _) => return command,
    };
    Command::SetPlanUnits(Box::new(SetPlanUnits { plan, units }))
}

/// Reads a plan's units from `units=` and `largest=`, its counted features from `features=`, and its default use from
/// `default=`. The features cost the first unit.
pub(super) fn unit_terms(words: &Words) -> Option<UnitTerms> {
    let of = |word, counting| {
        let amounts = counts(words.value(word)).into_iter();
        amounts.map(move |(name, amount)| (name, Unit { amount, counting }))
    };
    let units: BTreeMap<_, _> = of("units", Counting::Sum)
        .chain(of("largest", Counting::Largest))
        .collect();
    let unit = units.keys().next()?.clone();
    let feature = |(name, cost)| {
        let unit = unit.clone();
        (name, CountedFeature { unit, cost })
    };
    Some(UnitTerms {
        units,
        features: counts(words.value("features")).into_iter().map(feature).collect(),
        default_use: words.value("default").map(|text| counts(Some(text))),
    })
}
