//! Named seats: assigning and unassigning.

use std::sync::Arc;

use crate::actor::Actor;
use crate::id::{HolderKey, LicenseId};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{already_exists, not_found};
use crate::seat::{Assignment, EndCause, UNASSIGNED};
use crate::validate;

impl Ledger {
    /// Assigns a named seat. A license can assign at most as many seats as it has. Overage does not count, because it
    /// is meant for other holders.
    pub(crate) fn assign_seat(
        &mut self,
        actor: Actor,
        license: LicenseId,
        holder: HolderKey,
        email: &Arc<str>,
    ) -> Result<Outcome, Rejection> {
        validate::sign_in_email(email)?;
        self.standing_license(license)?;
        match self.assignments.get(license, holder) {
            Some(known) if known.email == *email => return Ok(Outcome::Done),
            Some(_) => return Err(already_exists(Kind::Assignment, "holder")),
            None => {}
        }
        self.end_temporary(license);
        let seats = self.catalogue.known_terms(license).seats();
        let assigned = self.assignments.count(license);
        if assigned >= seats {
            return Err(Rejection::SeatsAllAssigned { seats, assigned });
        }
        self.assignments.add(Assignment {
            license,
            holder,
            email: Arc::clone(email),
            assigned_at: self.meta.at,
            assigned_by: actor,
        });
        Ok(Outcome::Done)
    }

    /// Removes an assignment, even if the license has been revoked, so that a user's address can be deleted. Sessions
    /// on the seat end immediately, so that it is free for the next user.
    pub(crate) fn unassign_seat(
        &mut self,
        actor: Actor,
        license: LicenseId,
        holder: HolderKey,
    ) -> Result<Outcome, Rejection> {
        if !self.catalogue.licenses.contains(license) {
            return Err(not_found(Kind::License));
        }
        for session in self.sessions.of_holder(license, holder) {
            self.check_not_borrowed(*session)?;
        }
        if self.assignments.remove(license, holder).is_none() {
            return Err(not_found(Kind::Assignment));
        }
        self.refuse_tickets(actor, license, Some(holder));
        self.settle(license);
        let reason = UNASSIGNED.into();
        self.close(actor, license, Some(holder), EndCause::Revoked { reason });
        Ok(Outcome::Done)
    }
}
