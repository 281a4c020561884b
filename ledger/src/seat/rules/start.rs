//! The start of a session.

use std::sync::Arc;

use crate::activation::Activation;
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::ResolvedLicense;
use crate::history::state::Counted;
use crate::id::SessionNo;
use crate::ledger::Ledger;
use crate::outcome::Allowance;
use crate::people::SessionUser;
use crate::seat::rules::machine::Claim;
use crate::seat::{AcquireByUser, ClientInfo, EndCause, SeatRequest, Session, Until};

impl Ledger {
    /// Starts the session of an acquire or a loan.
    pub(crate) fn take_seat(&mut self, actor: Actor, request: &SeatRequest<'_>, claim: Claim) -> Box<Allowance> {
        let license = request.license;
        self.start_term(license, None);
        let hour = self.settle_hour(license);
        let held_before = self.seats_in_use(license);
        if let Some(replaced) = claim.replaced {
            self.end_session(actor, replaced, EndCause::Replaced);
        }
        self.end_offline_app(license, claim.place.offline_app);
        let terms = self.catalogue.known_terms(license);
        let ends_at = terms.usable_until();
        let activation = self.activations.of_holder(license, claim.place.holder);
        let until = match request.loan {
            Some(end) => Until::of_loan(end, self.meta.at, self.meta.session_time),
            None => Until::of_session(terms, activation, self.meta.at, self.meta.session_time),
        };
        let session = Session {
            no: SessionNo::new(self.meta.seq.get()),
            hash: *request.session,
            license,
            holder: claim.place.holder,
            fingerprint: *request.fingerprint,
            client: request.client.and_then(|client| self.texts.for_session(client)),
            granted_at: self.meta.at,
            beat_at: self.meta.at,
            deadline: until.deadline,
            grace_until: until.grace,
        };
        self.sessions.add(session.clone(), ends_at);
        self.keep_hardware_hash(license, claim.place);
        self.keep_computer(session.no, request);
        let in_use = self.sessions.seats(license);
        let terms = self.catalogue.known_terms(license);
        let activation = self.activations.of_holder(license, claim.place.holder);
        debug_assert!(in_use <= held_before.max(terms.limit()), "NeverOversold");
        let allowance = allowance(&session, terms, activation, until, self.seats_in_use(license));
        self.hours.raise_peak(license, hour, in_use);
        self.hours.count(license, hour, Counted::Allowance);
        let (no, session) = (allowance.session, allowance.hash.public());
        self.record_with_host(
            actor,
            request.client.and_then(|it| it.hostname.clone()),
            AuditEvent::Granted {
                license,
                session,
                no,
                holder: claim.place.holder,
                in_use,
            },
        );
        allowance
    }

    /// Stores the verified user of a new session.
    pub(super) fn identify(&mut self, actor: Actor, allowance: &Allowance, by_user: &AcquireByUser) {
        let user = &by_user.user;
        let row = SessionUser {
            session: allowance.session,
            user: Arc::clone(user),
        };
        self.identities.add_user(allowance.license, row);
        self.record(
            actor,
            AuditEvent::Identified {
                license: allowance.license,
                session: allowance.hash.public(),
                no: allowance.session,
                user: Arc::clone(user),
            },
        );
    }

    pub(crate) fn share_client(&mut self, client: Option<&ClientInfo>) -> Option<Arc<ClientInfo>> {
        client
            .filter(|client| **client != ClientInfo::default())
            .map(|client| self.texts.share_client(client))
    }
}

/// Builds the response for a live session. The session may belong to an activation.
pub(crate) fn allowance(
    session: &Session,
    terms: ResolvedLicense<'_>,
    activation: Option<&Activation>,
    until: Until,
    in_use: u32,
) -> Box<Allowance> {
    let plan = terms.plan;
    Box::new(Allowance {
        session: session.no,
        hash: session.hash,
        license: session.license,
        customer: terms.license.customer,
        product: Arc::clone(&terms.product.code),
        plan: Arc::clone(&plan.code),
        plan_name: Arc::clone(&plan.name),
        fingerprint: session.fingerprint,
        token_until: until.token,
        grace_until: until.grace,
        grace: plan.terms.grace,
        offline: plan.terms.offline,
        heartbeat: plan.terms.heartbeat,
        license_until: activation.map_or(terms.license.expires_at, |row| terms.ends_for(row)),
        seats: terms.seats(),
        in_use,
        entitlements: Arc::clone(terms.entitlements),
        terms: None,
    })
}
