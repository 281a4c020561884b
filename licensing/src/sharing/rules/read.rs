//! Reading units, rules and queues.

use std::sync::Arc;

use crate::catalogue::Terms;
use crate::command::Command;
use crate::id::{LicenseId, PlanId, SessionHash, SessionNo, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::sharing::state::tallies::Bucket;
use crate::sharing::{
    Counter, Demand, Holding, Level, LicenseRules, Met, Obstacle, QueuePosition, Ticket, Turn, UnitTerms,
};

/// What some rules say about a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RuleTest<'a> {
    /// The rules that decide.
    pub met: Vec<Met<'a>>,
    /// The request's demand, or why it is refused even if nobody else uses the license.
    pub verdict: Result<Demand, Rejection>,
}

/// Units and rules.
impl Ledger {
    /// The units of a plan, if it has any.
    pub fn unit_terms(&self, plan: PlanId) -> Option<&UnitTerms> {
        self.plan_settings(plan).units.as_ref()
    }

    /// The units of a license's plan, if it has any.
    pub fn unit_terms_of(&self, license: LicenseId) -> Option<&UnitTerms> {
        self.unit_terms(self.license(license)?.plan)
    }

    /// The rules of a license, if they were ever set.
    pub fn rules(&self, license: LicenseId) -> Option<&LicenseRules> {
        self.sharing.rulebooks.rows.get(license)
    }

    /// What a license has of a counter now: its seat limit, or the amount of a unit with its additions.
    pub fn amount(&self, license: LicenseId, counter: &Counter) -> u32 {
        let mut amounts = self.amounts(license);
        amounts.find(|(own, _)| own == counter).map_or(0, |(_, amount)| amount)
    }

    /// Like [`Self::amount`], for all counters in their order.
    pub fn amounts(&self, license: LicenseId) -> impl Iterator<Item = (Counter, u32)> {
        let terms = self.catalogue.terms(license);
        terms.into_iter().flat_map(|terms| self.amounts_of(terms))
    }

    pub(crate) fn amounts_of(&self, terms: Terms<'_>) -> impl Iterator<Item = (Counter, u32)> + use<'_> {
        let row = self.sharing.licenses.get(terms.license.id);
        let units = self
            .unit_terms(terms.plan.id)
            .into_iter()
            .flat_map(|terms| &terms.units);
        let units = units.map(move |(name, unit)| {
            let regular = row.and_then(|row| row.own.get(name)).copied().unwrap_or(unit.amount);
            let additions = row.into_iter().flat_map(|row| &row.additions);
            let added = additions
                .filter(|it| it.unit == *name && it.until > self.meta.at)
                .map(|it| it.count);
            (
                Counter::Unit(Arc::clone(name)),
                added.fold(regular, u32::saturating_add),
            )
        });
        std::iter::once((Counter::Seats, terms.limit())).chain(units)
    }

    /// What sessions, loans and ghosts hold of a unit.
    pub fn units_in_use(&self, license: LicenseId, unit: &Counter) -> u32 {
        let used = self
            .sharing
            .holdings
            .tallies(license)
            .used(&Bucket::Total(unit.clone()));
        u32::try_from(used).unwrap_or(u32::MAX)
    }

    /// The levels of a license's seats and units, in this order.
    pub fn levels(&self, license: LicenseId) -> Vec<(Counter, Level)> {
        let Some(terms) = self.catalogue.terms(license) else {
            return Vec::new();
        };
        let (capacity, blocking_ticket) = (
            self.capacity(terms, None),
            self.sharing.queues.saving(license).map(Into::into),
        );
        let level = |(counter, _)| {
            let level = capacity.level(&counter, blocking_ticket);
            (counter, level)
        };
        self.amounts_of(terms).map(level).collect()
    }

    /// What a session or its ghost holds, if its license is shared.
    pub fn holding(&self, session: SessionNo) -> Option<&Holding> {
        self.sharing.holdings.rows.get(session)
    }

    /// The holdings of a license, the oldest first.
    pub fn holdings_of(&self, license: LicenseId) -> impl Iterator<Item = &Holding> {
        self.sharing.holdings.of(license)
    }
}

/// Queues.
impl Ledger {
    pub fn ticket(&self, no: TicketNo) -> Option<&Ticket> {
        self.sharing.queues.rows.get(no)
    }

    /// The ticket with the hash of this secret.
    pub fn ticket_by_hash(&self, hash: &SessionHash) -> Option<&Ticket> {
        self.sharing.queues.by_hash(hash)
    }

    /// The tickets of a license in the order in which they are served.
    pub fn tickets_of(&self, license: LicenseId) -> impl Iterator<Item = &Ticket> {
        self.sharing.queues.of(license)
    }

    /// The number of tickets of a license.
    pub fn waiting(&self, license: LicenseId) -> u32 {
        self.sharing.queues.len(license)
    }

    /// The licenses with tickets.
    pub fn licenses_with_tickets(&self) -> impl Iterator<Item = LicenseId> {
        self.sharing.queues.licenses()
    }

    pub fn place_in_queue(&self, ticket: &Ticket) -> QueuePosition {
        QueuePosition {
            ticket: ticket.no,
            position: self.sharing.queues.position(ticket),
            is_ready: ticket.is_ready(),
        }
    }

    /// The first tickets of a license, each with what it waits for if that is a counter.
    pub fn obstacles(&self, license: LicenseId, most: usize) -> Vec<(&Ticket, Option<Obstacle>)> {
        let Some(terms) = self.catalogue.terms(license) else {
            return Vec::new();
        };
        let (capacity, blocking_ticket) = (self.capacity(terms, None), self.sharing.queues.saving(license));
        let obstacle = |ticket: &Ticket| {
            let blocking_ticket = blocking_ticket.filter(|blocking_ticket| blocking_ticket.rank() < ticket.rank());
            match capacity.check(ticket.into(), blocking_ticket.map(Into::into)) {
                _ if matches!(ticket.turn, Turn::Ready { .. } | Turn::Missed) => None,
                Err(Rejection::UnitLimitReached { counter, .. }) => Some(Obstacle { counter, rule: None }),
                Err(Rejection::RuleLimitReached { counter, rule, .. }) => Some(Obstacle {
                    counter,
                    rule: Some(rule),
                }),
                _ => None,
            }
        };
        self.tickets_of(license)
            .take(most)
            .map(|ticket| (ticket, obstacle(ticket)))
            .collect()
    }

    /// Whether a command is an acquire whose share is set aside.
    pub fn has_turn(&self, command: &Command) -> bool {
        let ticket = command
            .acquire()
            .and_then(|request| self.ticket_by_hash(request.session));
        ticket.is_some_and(Ticket::is_ready)
    }

    /// Whether a share is set aside for any ticket.
    pub fn has_turns(&self) -> bool {
        let queues = &self.sharing.queues;
        queues.licenses().any(|license| queues.ready(license).next().is_some())
    }

    /// A number that changes whenever a ticket becomes ready or ends. It differs between nodes.
    pub const fn tickets_called(&self) -> u64 {
        self.sharing.queues.calls()
    }
}
