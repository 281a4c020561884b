//! Examples of units, tickets, rules and the scopes of identity providers.

use std::sync::Arc;

use ledger::audit::AuditEvent;
use ledger::catalogue::{PlanUnits, SetPlanUnits, UpdatePlan};
use ledger::command::Command;
use ledger::id::{AdditionNo, Seq, TicketNo};
use ledger::loan::BorrowWith;
use ledger::outcome::{Outcome, Rejection};
use ledger::people::{ProviderScope, SetProvider, UpdateIdentityProvider};
use ledger::row::Row;
use ledger::seat::Detail;
use ledger::sharing::{
    Addition, ChangeUnits, Charge, CountedFeature, Counter, Counting, Counts, Demand, Departure, Effect, Facts, Group,
    Holding, LicenseRules, LicenseUnits, Network, Per, QueuePosition, Requester, Rule, Rules, Subject, Tenure, Ticket,
    Turn, Unit, UnitChange, UnitTerms, UnitUse,
};
use ledger::site::{InstallGrantWith, InstallGrantWithUnits};
use ledger::time::{SessionTime, Span};
use ledger::write::Write;

use super::{AT, CUSTOMER, HASH, HOLDER, LATER, LICENSE, NOW, PLAN, PROVIDER, SESSION, loans, site, text};

pub(super) const TICKET: TicketNo = TicketNo::new(301);
const ADDITION: AdditionNo = AdditionNo::new(302);
const ADDRESS: u128 = 0xffff_0a00_0007;
const WAITED: Span = Span::from_secs(42);

fn cores() -> Counter {
    Counter::named("cores")
}

fn named() -> Counts {
    [(text("cores"), 16), (text("solver"), 1)].into()
}

pub(super) fn unit_terms() -> UnitTerms {
    let unit = |amount, counting| Unit { amount, counting };
    let solver = CountedFeature {
        unit: text("credits"),
        cost: 25,
    };
    UnitTerms {
        units: [
            (text("cores"), unit(64, Counting::Sum)),
            (text("credits"), unit(500, Counting::Largest)),
        ]
        .into(),
        features: [(text("solver"), solver)].into(),
        default_use: Some([(text("cores"), 1)].into()),
    }
}

fn facts() -> Facts {
    Facts {
        user: Some(text("ann@acme.example")),
        groups: Some(vec![text("cfd")]),
        address: Some(ADDRESS),
        system_user: Some(text("ann")),
        host: Some(text("build-7")),
        project: Some(text("wing")),
    }
}

fn requester() -> Requester {
    let facts = facts();
    Requester {
        user: facts.user,
        system_user: facts.system_user,
        host: facts.host,
        project: facts.project,
        group: Some(text("cfd")),
    }
}

fn rule(effect: Effect) -> Rule {
    Rule {
        effect,
        counter: cores(),
        subjects: Some(vec![Subject::Group(text("cfd"))]),
    }
}

pub(super) fn rules() -> Arc<Rules> {
    Arc::new(Rules {
        patience: Span::from_secs(300),
        groups: vec![Group {
            name: text("cfd"),
            members: Some(vec![Subject::Host(text("build-*"))]),
        }],
        rules: vec![rule(Effect::Reserve(8))],
    })
}

/// An example demand. Its rule keys are computed, so the frozen bytes also freeze how a rule's key is derived.
fn demand() -> Demand {
    Demand {
        named: named(),
        charges: vec![Charge {
            counter: cores(),
            count: 16,
            counting: Counting::Sum,
            reserve: Some(rule(Effect::Reserve(8)).key()),
            maximum: Some(rule(Effect::Maximum(32)).key()),
            each: Some((rule(Effect::MaximumEach(24, Per::Host)).key(), text("build-7"))),
        }],
        priority: -5,
        requester: requester(),
    }
}

pub(super) fn commands() -> Vec<Command> {
    let (Command::Borrow(borrow), Command::InstallGrant(grant)) = (loans::borrow(), site::command()) else {
        unreachable!("these are the examples of a loan and of a grant")
    };
    vec![
        Command::SetPlanUnits(Box::new(SetPlanUnits {
            plan: Write::Update(UpdatePlan {
                id: PLAN,
                if_version: Some(2),
                name: None,
                terms: None,
            }),
            units: unit_terms(),
        })),
        Command::ChangeUnits(Box::new(ChangeUnits {
            license: LICENSE,
            if_version: Some(3),
            change: UnitChange::EndAddition(ADDITION),
        })),
        Command::SetRules {
            license: LICENSE,
            if_version: Some(4),
            rules: rules(),
        },
        Command::KeepTicket { ticket: TICKET },
        Command::LeaveQueue { ticket: TICKET },
        Command::RestartTurns,
        Command::BorrowWith(Box::new(BorrowWith {
            borrow: *borrow,
            named: named(),
            facts: facts(),
        })),
        Command::InstallGrantWithUnits(Box::new(InstallGrantWithUnits {
            grant: InstallGrantWith {
                grant,
                extras: Vec::new(),
            },
            units: [(LICENSE, unit_terms())].into(),
        })),
        Command::SetProvider(Box::new(SetProvider {
            provider: Write::Update(UpdateIdentityProvider {
                id: PROVIDER,
                if_version: Some(1),
                name: None,
                terms: None,
                client_secret: None,
            }),
            trust_email: Some(true),
            customer: Some(CUSTOMER),
            groups_claim: Some(text("groups")),
        })),
    ]
}

pub(super) fn details() -> [Detail; 3] {
    [Detail::Use(named()), Detail::Facts(facts().into()), Detail::MayWait]
}

pub(super) const QUEUED: Outcome = Outcome::Queued(QueuePosition {
    ticket: TICKET,
    position: 3,
    is_ready: true,
});

pub(super) fn rejections() -> [Rejection; 7] {
    [
        Rejection::UnitLimitReached {
            counter: cores(),
            wanted: 16,
            limit: 64,
            in_use: 48,
            kept: 8,
        },
        Rejection::RuleLimitReached {
            rule: 2,
            counter: cores(),
            wanted: 16,
            limit: 32,
            in_use: 24,
        },
        Rejection::DeniedByRule {
            rule: 3,
            counter: Counter::Seats,
        },
        Rejection::UseTooLarge {
            counter: cores(),
            wanted: 48,
            most: 32,
            rule: Some(2),
        },
        Rejection::UseRequired,
        Rejection::QueueFull {
            limit: 256,
            is_of_holder: true,
        },
        Rejection::ComputerLimitReached { limit: 3 },
    ]
}

pub(super) fn charged() -> AuditEvent {
    AuditEvent::Charged {
        license: LICENSE,
        session: HASH.public(),
        no: SESSION,
        holder: HOLDER,
        named: named(),
        units: vec![UnitUse {
            unit: text("cores"),
            count: 16,
            counting: Counting::Largest,
            in_use: 48,
            amount: 64,
        }],
        requester: requester(),
        waited: Some(WAITED),
    }
}

pub(super) fn left_queue() -> AuditEvent {
    AuditEvent::LeftQueue {
        license: LICENSE,
        holder: HOLDER,
        units: demand().units(),
        requester: requester(),
        waited: WAITED,
        cause: Departure::Lapsed,
    }
}

pub(super) fn rows() -> [Row; 6] {
    [
        Row::PlanUnits(PlanUnits {
            plan: PLAN,
            terms: unit_terms(),
        }),
        Row::LicenseUnits(LicenseUnits {
            license: LICENSE,
            own: [(text("cores"), 128)].into(),
            additions: vec![Addition {
                no: ADDITION,
                unit: text("credits"),
                count: 100,
                until: LATER,
            }],
        }),
        Row::LicenseRules(LicenseRules {
            license: LICENSE,
            rules: rules(),
            version: 4,
        }),
        Row::Holding(Holding {
            session: SESSION,
            license: LICENSE,
            holder: HOLDER,
            demand: demand(),
            tenure: Tenure::Loan,
            since: AT,
        }),
        Row::Ticket(Ticket {
            license: LICENSE,
            no: TICKET,
            hash: HASH,
            holder: HOLDER,
            replaces: Some(SESSION),
            demand: demand(),
            turn: Turn::Blocking,
            joined_at: AT,
            since: SessionTime::from_ms(1_000),
            asked_at: SessionTime::from_ms(2_000),
            deadline: NOW,
            blocks_from: Some(SessionTime::from_ms(3_000)),
            blocking_since: Some(Seq::new(303)),
        }),
        Row::ProviderScope(ProviderScope {
            provider: PROVIDER,
            customer: Some(CUSTOMER),
            groups_claim: Some(text("groups")),
        }),
    ]
}

pub(crate) fn counters() -> Vec<Counter> {
    vec![Counter::Seats, cores(), Counter::Limit("solver".into())]
}

pub(crate) fn countings() -> Vec<Counting> {
    vec![Counting::Sum, Counting::Largest]
}

pub(crate) fn tenures() -> Vec<Tenure> {
    vec![Tenure::Session, Tenure::Loan, Tenure::OfflineApp { until: LATER }]
}

pub(crate) fn turns() -> Vec<Turn> {
    vec![Turn::Waiting, Turn::Blocking, Turn::Ready { until: NOW }, Turn::Missed]
}

pub(crate) fn departures() -> Vec<Departure> {
    vec![
        Departure::GaveUp,
        Departure::Lapsed,
        Departure::Refused,
        Departure::Ended,
    ]
}

pub(crate) fn unit_changes() -> Vec<UnitChange> {
    vec![
        UnitChange::Own([(text("cores"), Some(128)), (text("credits"), None)].into()),
        UnitChange::Add {
            unit: text("cores"),
            count: 16,
            until: LATER,
        },
        UnitChange::EndAddition(ADDITION),
        UnitChange::Define(
            unit_terms()
                .units
                .into_iter()
                .map(|(name, unit)| (name, Some(unit)))
                .collect(),
        ),
    ]
}

pub(crate) fn effects() -> Vec<Effect> {
    vec![
        Effect::Allow,
        Effect::Deny,
        Effect::Reserve(8),
        Effect::Maximum(32),
        Effect::MaximumEach(24, Per::Host),
        Effect::Priority(-5),
        Effect::Borrow(7),
    ]
}

pub(crate) fn pers() -> Vec<Per> {
    vec![Per::User, Per::SystemUser, Per::Host, Per::Project]
}

pub(crate) fn subjects() -> Vec<Subject> {
    vec![
        Subject::User(text("*@acme.example")),
        Subject::Group(text("cfd")),
        Subject::Network(Network {
            address: ADDRESS,
            prefix: 104,
        }),
        Subject::SystemUser(text("ann")),
        Subject::Host(text("build-*")),
        Subject::Project(text("wing")),
    ]
}
