//! Sessions that outlast their client's last confirmation.
//!
//! Session time stands still during an outage, so no client loses its seat to one. A job that was killed on Friday
//! together with the cluster therefore keeps its seat until Monday. Reports must not count that weekend.

use crate::id::SessionNo;
use crate::ledger::Ledger;
use crate::seat::held_for;
use crate::time::{At, Span};

/// A session may end this much too late without an outage: by a loan's margin, an election or a backlog of expiries.
pub(crate) const USUAL_DELAY_MAX: Span = Span::from_secs(120);

impl Ledger {
    /// If only an outage has kept this live session until now, returns when it would have ended otherwise: at the date
    /// of its loan, or when its last heartbeat ran out.
    pub fn unconfirmed_since(&self, no: SessionNo) -> Option<At> {
        let session = self.session(no)?;
        let until = if self.loan(no).is_some() {
            session.grace_until
        } else {
            let terms = self.catalogue.known_terms(session.license);
            session.beat_at.after(held_for(&terms.plan.terms))
        };
        (until.after(USUAL_DELAY_MAX) < self.meta.at).then_some(until)
    }
}
