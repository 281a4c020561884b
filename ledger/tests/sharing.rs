//! Units, rules and queues under random commands.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::command::{Command, Entry, Proposal};
use ledger::invariants::check_ledger;
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::Preview;
use ledger::sharing::{Counter, Level, Tenure, Turn};
use ledger::time::At;
use proptest::prelude::*;

use crate::examples::variant_name;
use crate::random::{Caller, Run, START, apply_checked, config, proposal, sharing};
use crate::reach;

/// How often each kind of answer and of state occurred.
#[derive(Debug, Default)]
struct Seen(BTreeMap<String, u32>);

impl Seen {
    fn record(&mut self, what: &str, occurred: bool) {
        if occurred {
            *self.0.entry(what.to_owned()).or_default() += 1;
        }
    }

    fn run(&mut self, run: Run) {
        let (mut ledger, mut caller) = (Ledger::new(), Caller::new());
        for command in run.start {
            apply_checked(&mut ledger, START, &proposal(Actor::System, command));
        }
        for (number, event) in run.events.into_iter().enumerate() {
            for (at, proposal) in caller.proposals(event, &ledger).into_iter().take(8) {
                let preview = preview(&mut ledger, at, &proposal);
                let applied = apply_checked(&mut ledger, at, &proposal);
                caller.hear(&applied);
                self.check_preview(&preview, &applied.outcome);
                self.record_step(&mut ledger, &proposal.command, &applied.outcome);
            }
            if number % 8 == 0 {
                check_ledger(&ledger).unwrap();
                check_levels(&ledger);
            }
        }
        check_ledger(&ledger).unwrap();
    }

    /// Checks that an answer from the preview equals the result of applying the command.
    fn check_preview(&mut self, preview: &Preview, outcome: &Outcome) {
        match (preview, outcome) {
            // The numbers in `SeatNotAssigned` may still include extra seats that have just expired.
            (_, Outcome::Rejected(Rejection::RequestTooLate | Rejection::SeatNotAssigned { .. }))
            | (Preview::Undecided | Preview::Heartbeat(_), _) => {}
            (Preview::Refusal(rejection), _) => {
                assert_eq!(*outcome, Outcome::Rejected(rejection.clone()));
                self.record(&format!("previewed {}", variant_name(rejection)), true);
            }
        }
    }

    fn record_step(&mut self, ledger: &mut Ledger, command: &Command, outcome: &Outcome) {
        let is_site = ledger.site().is_some();
        for record in ledger.take_changes().audit {
            match AuditLeaf::decode(&record.leaf).unwrap().into_parts().0.event {
                AuditEvent::LeftQueue { cause, .. } => self.record(&variant_name(&cause), true),
                AuditEvent::Ended { .. } => {
                    self.record(
                        "ended by a grant",
                        matches!(command, Command::InstallGrantWithUnits(_) | Command::PutGrant(_)),
                    );
                }
                AuditEvent::Charged {
                    license, no, waited, ..
                } => {
                    let (holding, seats) = (ledger.holding(no).unwrap(), ledger.seats(license).unwrap());
                    let mut tickets = ledger.tickets_of(license);
                    self.record(
                        "granted beside a blocking ticket",
                        tickets.any(|it| it.turn == Turn::Blocking),
                    );
                    let limits = || {
                        holding
                            .demand
                            .charges
                            .iter()
                            .filter(|it| matches!(it.counter, Counter::Limit(_)))
                    };
                    let parts = limits().filter(|it| it.reserve.is_some()).count();
                    self.record("used two reservations", parts > 1);
                    self.record("used a chosen reservation after waiting", parts > 0 && waited.is_some());
                    self.record(
                        "counted under a further maximum",
                        limits().any(|it| it.maximum.is_some()),
                    );
                    self.record("granted after waiting", waited.is_some());
                    self.record("granted at a site", is_site && holding.demand.charges.len() > 1);
                    self.record("granted as overage", seats.overage > 0 && seats.in_use == seats.limit);
                    self.record(
                        "granted to a named seat",
                        ledger.assignment(license, holding.holder).is_some(),
                    );
                    self.record(
                        "borrowed",
                        holding.tenure == Tenure::Loan && holding.demand.charges.len() > 1,
                    );
                    self.record(
                        "used a reservation",
                        holding.demand.charges.iter().any(|it| it.reserve.is_some()),
                    );
                }
                _ => {}
            }
        }
        if let Outcome::Rejected(rejection) = outcome {
            self.record(&variant_name(rejection), true);
        }
        let mut plans = ledger.plans(None).map(|plan| ledger.plan_settings(plan.id));
        self.record(
            "outlasted an addition of a grant",
            plans.any(|it| it.additions.iter().any(|it| it.has_ended)),
        );
        self.record(
            "had a further unit",
            ledger.licenses(None).any(|it| !ledger.own_units(it.id).is_empty()),
        );
        let is_set_back = matches!(command, Command::BeginEpochFrom(begin) if begin.cause.set_back_to().is_some());
        for license in ledger.licenses_with_tickets() {
            self.record("waited through a set-back", is_set_back);
            let mut holdings = ledger.holdings_of(license);
            self.record(
                "waited beside an offline app",
                holdings.any(|it| matches!(it.tenure, Tenure::OfflineApp { .. })),
            );
            for ticket in ledger.tickets_of(license) {
                self.record(&variant_name(&ticket.turn), true);
                self.record("waited to swap", ticket.replaces.is_some());
                self.record("waited with priority", ticket.demand.priority > 0);
            }
        }
    }
}

/// Previews an acquire after advancing the ledger's clock to `at`.
fn preview(ledger: &mut Ledger, at: At, proposal: &Proposal) -> Preview {
    if ledger.asker(&proposal.command).is_some() {
        ledger.apply(&Entry::at(at, Vec::new()));
    }
    ledger.preview(proposal)
}

/// Checks that the parts of each level add up to its amount, unless more than the amount is in use.
fn check_levels(ledger: &Ledger) {
    for license in ledger.licenses(None) {
        for (counter, level) in ledger.levels(license.id) {
            let Level {
                amount,
                in_use,
                reserved,
                set_aside,
                free,
            } = level;
            assert_eq!(
                in_use + reserved + set_aside + free,
                amount.max(in_use),
                "{counter}: {level:?}"
            );
            assert!(counter == Counter::Seats || in_use == ledger.units_in_use(license.id, &counter));
            assert!(set_aside == 0 || ledger.waiting(license.id) > 0, "{counter}: {level:?}");
        }
    }
}

proptest! {
    #![proptest_config(config(96))]

    #[test]
    fn the_invariants_of_sharing_hold_for_any_commands(run in sharing::run(1..250)) {
        Seen::default().run(run);
    }
}

/// Checks the generator: the property tests would prove nothing if the random runs reached only trivial states.
#[test]
fn the_random_commands_reach_every_state_of_sharing() {
    let mut missing = vec![
        "UnitLimitReached",
        "RuleLimitReached",
        "DeniedByRule",
        "UseTooLarge",
        "UseRequired",
        "QueueFull",
        "previewed UnitLimitReached",
        "previewed RuleLimitReached",
        "previewed QueueFull",
        "Waiting",
        "Blocking",
        "Ready",
        "Missed",
        "GaveUp",
        "Ended",
        "ComputerLimitReached",
        "outlasted an addition of a grant",
        "had a further unit",
        "Lapsed",
        "Refused",
        "granted beside a blocking ticket",
        "granted after waiting",
        "granted at a site",
        "granted as overage",
        "granted to a named seat",
        "borrowed",
        "used a reservation",
        "used two reservations",
        "used a chosen reservation after waiting",
        "counted under a further maximum",
        "ended by a grant",
        "waited through a set-back",
        "waited beside an offline app",
        "waited to swap",
        "waited with priority",
    ];
    let mut seen = Seen::default();
    reach::all(&sharing::run(200..201), |run| {
        seen.run(run);
        missing.retain(|what| seen.0.get(*what).is_none_or(|count| *count < 3));
        missing.clone()
    });
}
