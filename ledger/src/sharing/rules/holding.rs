//! Starts and ends what a session holds of a shared license.

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::id::SessionNo;
use crate::ledger::Ledger;
use crate::outcome::Allowance;
use crate::seat::rules::machine::Claim;
use crate::seat::{SeatRequest, Session};
use crate::sharing::rules::admit::Share;
use crate::sharing::rules::capacity::{Candidate, Capacity};
use crate::sharing::{Counts, Holding, Tenure, UnitUse};
use crate::time::{At, REMEMBERED_FOR};

impl Ledger {
    /// Starts a session with its holding.
    pub(crate) fn take_share(
        &mut self,
        actor: Actor,
        request: &SeatRequest<'_>,
        claim: Claim,
        share: Share,
    ) -> Box<Allowance> {
        let (license, holder) = (request.license, claim.place.holder);
        let Share {
            mut demand,
            replaces,
            ticket,
        } = share;
        let terms = self.catalogue.known_terms(license);
        let candidate = Candidate {
            holder,
            demand: &demand,
            replaces,
        };
        let own = ticket.and_then(|no| self.ticket(no));
        let changes_no_turn = own.is_some_and(|own| self.changes_no_turn(terms, own, candidate));
        let capacity = Capacity::now(self, terms);
        demand.charges = demand
            .charges
            .iter()
            .filter(|charge| charge.count > 0)
            .map(|charge| capacity.resolved(holder, charge))
            .collect();
        let ticket = ticket.and_then(|no| self.sharing.queues.remove(no));
        if let Some(no) = replaces {
            self.end_offline_app_holding(no);
        }
        // Serve the queue again: this grant can make the blocking ticket unreachable, or let the holder's other tickets
        // fit.
        self.touch_queue(license);
        if changes_no_turn {
            self.sharing.unserved.remove(&license);
        }
        let allowance = self.take_seat(actor, request, claim);
        let (no, named, requester) = (allowance.session, demand.named.clone(), demand.requester.clone());
        let charges: Vec<_> = demand.unit_charges().cloned().collect();
        self.sharing.holdings.put(Holding {
            session: no,
            license,
            holder,
            demand,
            tenure: request.loan.map_or(Tenure::Session, |_| Tenure::Loan),
            since: self.meta.at,
        });
        let units = charges.into_iter().map(|charge| UnitUse {
            unit: charge.counter.name().into(),
            count: charge.count,
            counting: charge.counting,
            in_use: self.units_in_use(license, &charge.counter),
            amount: self.amount(license, &charge.counter),
        });
        let event = AuditEvent::Charged {
            license,
            session: allowance.hash.public(),
            no,
            holder,
            named,
            units: units.collect(),
            requester,
            waited: ticket.map(|ticket| self.meta.session_time.since(ticket.since)),
        };
        self.record(actor, event);
        allowance
    }

    /// Whether a live session was granted for exactly these units and counted features.
    pub(crate) fn was_granted_for(&self, no: SessionNo, named: Option<&Counts>) -> bool {
        let granted = self.holding(no).map(|holding| &holding.demand.named);
        granted.filter(|named| !named.is_empty()) == named
    }

    /// Ends the holding of an ended session. If the session becomes an offline app that keeps its units, returns until
    /// when.
    pub(crate) fn end_holding(&mut self, session: &Session, runs_on: bool) -> Option<At> {
        self.touch_queue(session.license);
        let mut holding = self.sharing.holdings.remove(session.no)?;
        let until = session.grace_until;
        holding.demand.charges.retain(|charge| !charge.is_of_seat());
        if !runs_on || holding.demand.charges.is_empty() {
            return None;
        }
        holding.tenure = Tenure::OfflineApp { until };
        self.sharing.holdings.put(holding);
        Some(until)
    }

    /// Frees the units of an expired session, if its offline app keeps any.
    pub(crate) fn end_offline_app_holding(&mut self, no: SessionNo) {
        let offline_app = self
            .holding(no)
            .filter(|holding| matches!(holding.tenure, Tenure::OfflineApp { .. }));
        let Some((license, holder)) = offline_app.map(|offline_app| (offline_app.license, offline_app.holder)) else {
            return;
        };
        self.sharing.holdings.remove(no);
        self.touch_queue(license);
        if self
            .offline_apps
            .get(license, holder)
            .is_none_or(|offline_app| offline_app.session != no)
        {
            self.sessions
                .forget_by(no, self.meta.session_time.after(REMEMBERED_FOR));
        }
    }
}
