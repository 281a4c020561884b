//! Reading units, rules and queues.

use crate::catalogue::ResolvedLicense;
use crate::command::Command;
use crate::id::{LicenseId, PlanId, SessionHash, SessionNo, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::sharing::rules::capacity::clamp;
use crate::sharing::state::tallies::Bucket;
use crate::sharing::{
    Counter, Counting, Demand, Effect, Holding, Level, LicenseRules, Met, Obstacle, QueuePosition, Rule, SeatRules,
    Subject, Ticket, Turn, UnitTerms,
};

/// The result of testing rules against a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RuleTest<'a> {
    /// The rules that apply to the request.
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

    /// The units of a license, if it has any: those of its plan plus its own.
    pub fn unit_terms_of(&self, license: LicenseId) -> Option<&UnitTerms> {
        self.catalogue.settings_for(self.license(license)?).units.as_ref()
    }

    /// The rules of a license, if they were ever set.
    pub fn rules(&self, license: LicenseId) -> Option<&LicenseRules> {
        self.sharing.rulebooks.rows.get(license)
    }

    /// Whether every matching maximum and reservation of a license applies.
    pub fn combines_rules(&self, license: LicenseId) -> bool {
        self.catalogue.settings.listed(license).combines_rules
    }

    /// Whether anyone with a license's key may see who uses the license.
    pub fn shows_names(&self, license: LicenseId) -> bool {
        self.catalogue.settings.listed(license).shows_names
    }

    /// What a license's rules say about idle applications and users' loans.
    pub fn seat_rules(&self, license: LicenseId) -> SeatRules {
        self.catalogue.settings.listed(license).seat_rules
    }

    /// Whether a license has additions that have not expired. Its amounts can then change without a command.
    pub fn has_additions(&self, license: LicenseId) -> bool {
        let row = self.sharing.licenses.get(license);
        row.is_some_and(|row| row.additions.iter().any(|it| it.until > self.meta.at))
    }

    /// A license's current amount of a counter: its seat limit, or the amount of a unit including its additions.
    pub fn amount(&self, license: LicenseId, counter: &Counter) -> u32 {
        let terms = self.catalogue.terms(license);
        terms.map_or(0, |terms| self.amount_of(terms, counter))
    }

    pub(crate) fn amount_of(&self, terms: ResolvedLicense<'_>, counter: &Counter) -> u32 {
        let Counter::Unit(name) = counter else {
            return terms.limit();
        };
        let Some(unit) = terms.settings.units.as_ref().and_then(|terms| terms.units.get(name)) else {
            return 0;
        };
        let row = self.sharing.licenses.get(terms.license.id);
        let regular = row.and_then(|row| row.own.get(name)).copied().unwrap_or(unit.amount);
        let additions = row.into_iter().flat_map(|row| &row.additions);
        let added = additions.filter(|it| it.unit == *name && it.until > self.meta.at);
        added.map(|it| it.count).fold(regular, u32::saturating_add)
    }

    /// Like [`Self::amount`], for all counters in their order.
    pub fn amounts(&self, license: LicenseId) -> impl Iterator<Item = (Counter, u32)> {
        let terms = self.catalogue.terms(license);
        terms.into_iter().flat_map(|terms| self.amounts_of(terms))
    }

    fn amounts_of<'a>(&'a self, terms: ResolvedLicense<'a>) -> impl Iterator<Item = (Counter, u32)> {
        let units = terms.settings.units.iter().flat_map(|terms| terms.units.keys());
        let counters = std::iter::once(Counter::Seats).chain(units.cloned().map(Counter::Unit));
        counters.map(move |counter| {
            let amount = self.amount_of(terms, &counter);
            (counter, amount)
        })
    }

    /// What sessions, loans and offline apps hold of a unit.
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
            self.sharing.queues.blocking_ticket(license).map(Into::into),
        );
        let level = |(counter, _)| {
            let level = capacity.level(&counter, blocking_ticket);
            (counter, level)
        };
        self.amounts_of(terms).map(level).collect()
    }

    /// The level of one counter, and the unused amount that is reserved for `group`. `None` if the license lacks the
    /// counter.
    pub fn level(&self, license: LicenseId, counter: &Counter, group: Option<&str>) -> Option<(Level, u32)> {
        let terms = self.catalogue.terms(license)?;
        // For seats, the reservations add up too, because each job of the group can use a different one.
        let adds_up = match counter {
            Counter::Unit(name) => terms.settings.units.as_ref()?.units.get(name)?.counting == Counting::Sum,
            _ => true,
        };
        let capacity = self.capacity(terms, None);
        let level = capacity.level(counter, self.sharing.queues.blocking_ticket(license).map(Into::into));
        let is_for_group = |rule: &&Rule| {
            let mut subjects = rule.subjects.iter().flatten();
            matches!(rule.effect, Effect::Reserve(_))
                && rule.counter == *counter
                && subjects.any(|subject| matches!(subject, Subject::Group(name) if Some(&**name) == group))
        };
        let rules = self.rules(license).into_iter().flat_map(|row| &row.rules.rules);
        let usable = if self.combines_rules(license) { usize::MAX } else { 1 };
        let unused = rules
            .filter(is_for_group)
            .take(usable)
            .map(|rule| capacity.unused_of(rule.key(), 0));
        Some((
            level,
            clamp(if adds_up {
                unused.sum()
            } else {
                unused.max().unwrap_or(0)
            })
            .min(level.reserved),
        ))
    }

    /// How much more of a unit or counted feature the maxima allow. It considers the maxima for everyone and those that
    /// name `group`. `None` if there is no such maximum.
    pub fn left_by_maxima(&self, license: LicenseId, name: &str, group: Option<&str>) -> Option<u32> {
        let capacity = self.capacity(self.catalogue.terms(license)?, None);
        let is_group = |subject: &Subject| matches!(subject, Subject::Group(name) if Some(&**name) == group);
        let rules = self.rules(license)?.rules.rules.iter().filter(|rule| {
            rule.counter.name() == name && rule.subjects.as_ref().is_none_or(|all| all.iter().any(is_group))
        });
        let left = rules.filter_map(|rule| match rule.effect {
            Effect::Maximum(most) => Some(clamp(i64::from(most) - capacity.used(&Bucket::Rule(rule.key())))),
            _ => None,
        });
        left.take(if self.combines_rules(license) { usize::MAX } else { 1 })
            .min()
    }

    /// What a session or its offline app holds, if its license is shared.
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

    /// The instance that a ticket's client has named.
    pub fn instance_of_ticket(&self, no: TicketNo) -> Option<&str> {
        Some(&self.sharing.queues.instances.get(no)?.instance)
    }

    /// The tickets of a license in the order in which they are served.
    pub fn tickets_of(&self, license: LicenseId) -> impl Iterator<Item = &Ticket> {
        self.sharing.queues.of(license)
    }

    /// The number of tickets of a license.
    pub fn waiting(&self, license: LicenseId) -> u32 {
        self.sharing.queues.len(license)
    }

    /// The number of a license's tickets, without those that are skipped until their client asks again.
    pub fn asking(&self, license: LicenseId) -> u32 {
        self.waiting(license) - self.sharing.queues.missed(license)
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

    /// The first tickets of a license, or of one instance. A ticket that waits for a counter comes with that counter.
    pub fn obstacles(
        &self,
        license: LicenseId,
        instance: Option<&str>,
        most: usize,
    ) -> Vec<(&Ticket, Option<Obstacle>)> {
        let Some(terms) = self.catalogue.terms(license) else {
            return Vec::new();
        };
        let (capacity, blocking_ticket) = (self.capacity(terms, None), self.sharing.queues.blocking_ticket(license));
        let obstacle = |ticket: &Ticket| {
            let blocking_ticket = blocking_ticket.filter(|blocking_ticket| blocking_ticket.rank() < ticket.rank());
            match capacity.fit(ticket.into(), blocking_ticket.map(Into::into)) {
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
            .filter(|ticket| instance.is_none() || self.instance_of_ticket(ticket.no) == instance)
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

    /// A counter that changes whenever a ticket becomes ready or ends. It is local to this node.
    pub const fn tickets_called(&self) -> u64 {
        self.sharing.queues.calls()
    }
}
