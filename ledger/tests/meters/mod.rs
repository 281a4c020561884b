//! Meters: scenarios, a naive model, and a simulation of clients on a bad network.

mod changes;
mod model;
mod past;
mod scenarios;
mod simulation;
mod sites;
mod version_5;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::catalogue::{CreatePlan, PlanSetting, PlanTerms, PutPlan, UpdatePlan};
use ledger::cluster::{BeginEpoch, EpochCause, FirstNode};
use ledger::command::{Command, Entry};
use ledger::id::{EpochId, HoldId, NodeId, PlanId};
use ledger::meter::{Balance, ChangeMeter, Meter, MeterChange, MeterEvent, OpenHold, Period, Report, Spend, Spender};
use ledger::outcome::{Outcome, Receipt, Rejection};
use ledger::row::Row;
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use ledger::write::Write;

use crate::random::plan_id;
use crate::world::{LICENSE, World, acquire, terms};

const FULL: &str = "METER_LIMIT_REACHED";

fn is_invalid(outcome: &Outcome, name: &str) -> bool {
    matches!(outcome, Outcome::Rejected(Rejection::InvalidField { field, .. }) if &**field == name)
}

const fn days(count: u64) -> Span {
    Span::from_secs(count * 86_400)
}

const fn limited(allowance: u64, period: Period) -> Meter {
    Meter {
        allowance: Some(allowance),
        ..Meter::unlimited(period)
    }
}

fn setting(meter: Meter) -> Vec<PlanSetting> {
    vec![PlanSetting::Meters([("pages".into(), meter)].into())]
}

/// A report that needs this ceiling and nothing more.
pub(crate) const fn report(hold: HoldId, sequence: u64, total: u64, ceiling: u64) -> Report {
    Report {
        hold,
        sequence,
        total,
        not_counted: 0,
        ceiling,
        ahead: 0,
        offline: false,
        end: None,
    }
}

/// The calls for the meter `pages` of one license. Every step is checked against the invariants.
impl World {
    /// The license has ten seats, and its sessions last for 30 days of session time.
    fn metered(meter: Meter) -> Self {
        Self::metered_at(ClusterVersion::NEWEST, meter)
    }

    fn metered_at(version: ClusterVersion, meter: Meter) -> Self {
        let world = Self::at_version(
            version,
            PlanTerms {
                ttl: days(30),
                ..terms(10)
            },
            &setting(meter),
        );
        Self {
            is_checked: true,
            ..world
        }
    }

    fn seat(&mut self, machine: u64) -> Spender {
        let request = self.ledger.seq().get();
        Spender::Session(self.session(acquire(machine, request, Vec::new())))
    }

    fn open(&mut self, spender: Spender, repairs: bool) -> Result<HoldId, Rejection> {
        let hold = HoldId::of(format!("{} {:?}", self.ledger.seq(), self.at).as_bytes());
        let open = OpenHold {
            license: LICENSE,
            spender,
            meter: "pages".into(),
            hold,
            repairs,
        };
        match self.apply(Command::OpenHold(Box::new(open))) {
            Outcome::Rejected(rejection) => Err(rejection),
            _ => Ok(hold),
        }
    }

    fn hold_of(&mut self, machine: u64) -> HoldId {
        let seat = self.seat(machine);
        self.open(seat, false).unwrap()
    }

    /// The receipt of a command, or the code of its refusal.
    fn receipt(&mut self, command: Command) -> Result<Receipt, &'static str> {
        match self.apply(command) {
            Outcome::Metered(receipt) => receipt.refusal.as_ref().map(Rejection::code).map_or(Ok(*receipt), Err),
            Outcome::Rejected(rejection) => Err(rejection.code()),
            other => panic!("{other:?}"),
        }
    }

    /// Returns the new ceiling.
    fn report(&mut self, report: Report) -> Result<u64, &'static str> {
        self.receipt(Command::Report(report)).map(|receipt| receipt.ceiling)
    }

    fn spend(&mut self, spender: Spender, amount: u64) -> Result<(), &'static str> {
        let spend = Spend {
            license: LICENSE,
            spender,
            meter: "pages".into(),
            amount,
        };
        self.receipt(Command::Spend(Box::new(spend))).map(drop)
    }

    fn change(&mut self, change: MeterChange) -> Outcome {
        let change = ChangeMeter {
            license: LICENSE,
            meter: "pages".into(),
            change,
        };
        self.apply_as(Actor::System, Command::ChangeMeter(Box::new(change)))
    }

    fn top_up(&mut self, amount: u64, reference: &str, until: Option<At>) -> Outcome {
        self.change(MeterChange::TopUp {
            amount,
            reference: reference.into(),
            until,
        })
    }

    fn set_meter(&mut self, meter: Meter) -> Outcome {
        self.set_meters([("pages", meter)])
    }

    fn set_meters<const N: usize>(&mut self, meters: [(&str, Meter); N]) -> Outcome {
        let settings = vec![PlanSetting::Meters(meters.map(|(name, it)| (name.into(), it)).into())];
        let plan = Write::Update(UpdatePlan {
            id: plan_id(0),
            if_version: None,
            name: None,
            terms: None,
        });
        self.apply_as(Actor::System, PutPlan { plan, settings }.into())
    }

    /// Creates a second plan of the product.
    fn add_plan(&mut self, meter: Meter) -> PlanId {
        let first = self.ledger.plan(plan_id(0)).unwrap();
        let plan = Write::Create(CreatePlan {
            id: plan_id(9),
            product: first.product,
            code: "other".into(),
            name: "Other".into(),
            terms: first.terms.clone(),
        });
        let settings = setting(meter);
        self.apply_as(Actor::System, PutPlan { plan, settings }.into());
        plan_id(9)
    }

    fn balance(&self) -> Balance {
        self.ledger.balance(LICENSE, &"pages".into()).unwrap()
    }

    fn used_and_left(&self) -> (u64, u64) {
        (self.balance().used, self.balance().left.unwrap())
    }

    /// Advances the cluster clock, without a tick.
    fn pass(&mut self, span: Span) {
        self.at = self.at.after(span);
        self.ledger.apply(&Entry::at(self.at, Vec::new()));
    }

    /// Advances session time as well, which the ledger would do in steps of two seconds, and ticks.
    fn run_for(&mut self, span: Span) {
        self.pass(span);
        let later = |mut row| {
            if let Row::Meta(meta) = &mut row {
                meta.session_time = meta.session_time.after(span);
            }
            row
        };
        self.ledger = Ledger::from_rows(self.ledger.rows().map(later)).unwrap();
        self.catch_up();
    }

    /// Continues in a new epoch from these rows.
    pub(crate) fn begin_epoch(&mut self, rows: Vec<Row>, cause: EpochCause) {
        self.ledger = Ledger::from_rows(rows).unwrap();
        let begin = BeginEpoch {
            number: self.ledger.seq().epoch() + 1,
            id: EpochId::from_bytes([7; 16]),
            cause,
            continues_from: self.ledger.at(),
            node: FirstNode::Survivor(NodeId::new(1)),
            cluster: None,
        };
        let outcome = self.apply_as(Actor::System, Command::BeginEpochFrom(begin));
        assert!(matches!(outcome, Outcome::Admitted { .. }), "{outcome:?}");
        self.at = self.ledger.at();
    }

    /// The records about meters since the last call.
    fn events(&mut self) -> Vec<(MeterEvent, Balance)> {
        let leaves = self.ledger.take_changes().audit.into_iter();
        let of_meters =
            leaves.filter_map(
                |record| match AuditLeaf::decode(&record.leaf).unwrap().into_parts().0.event {
                    AuditEvent::Meter { event, balance, .. } => Some((event, *balance)),
                    _ => None,
                },
            );
        of_meters.collect()
    }
}
