//! Turns an acquire into its proposal.

use std::sync::Arc;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{LicenseId, SecretHash, SessionHash, SessionNo};
use ledger::seat::{Acquire, AcquireByAddress, AcquireByUser, Acquirer, ClientInfo, Detail};
use ledger::sharing::Counts;
use ledger::time::At;
use ledger::version::Feature;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::SessionSecret;
use usher_api::http::text::HardwareId;
use usher_node::keyed_hash::{SessionId, fingerprint_hash};

use crate::activations::hardware::Parts;
use crate::find_session;
use crate::headers::ClientHeaders;
use crate::request::AcquireRequest;
use crate::user::Authenticated;
use crate::wants::{Address, Wants};

/// An acquire with its license resolved and a request id.
pub(crate) struct Call {
    license: LicenseId,
    user: Option<Authenticated>,
    name: String,
    hardware: HardwareId,
    headers: ClientHeaders,
    client: ClientInfo,
    replaces: Option<SessionHash>,
    pub(crate) session: SessionId,
    named: Counts,
    address: Address,
    /// If the user borrows the seat: the loan's session, which has no secret id, and its end.
    loan: Option<(SessionHash, At)>,
}

impl Call {
    pub(crate) fn new(
        api: &Api,
        license: LicenseId,
        user: Option<Authenticated>,
        (address, headers): (Address, ClientHeaders),
        request: AcquireRequest,
    ) -> Self {
        let name = request
            .request_id
            .map_or_else(|| api.draw_name(), |name| name.to_string());
        let (hardware, client) = (
            request.hardware_id,
            ClientInfo::from(request.client.unwrap_or_default()),
        );
        let instance = client.instance.as_deref().unwrap_or_default();
        let session = api.lookup().session(license, &hardware, instance, &name);
        Self {
            license,
            user,
            name,
            hardware,
            headers,
            client,
            replaces: request.replaces.map(|SessionSecret(secret)| secret.hash()),
            named: request.named.unwrap_or_default().0,
            address,
            session,
            loan: None,
        }
    }

    /// Makes this the request for a loan. A loan is never queued.
    pub(crate) fn borrow(&mut self, session: SessionHash, until: At, extends: Option<SessionHash>) {
        self.replaces = extends.or(self.replaces);
        self.loan = Some((session, until));
        (self.headers.may_wait, self.headers.resumes) = (false, false);
    }

    pub(crate) const fn has_system_user(&self) -> bool {
        self.headers.system_user.is_some()
    }

    /// Finds the session that this acquire replaces. `None` if it is unknown, because it has ended or never existed.
    pub(crate) async fn replaced(&self, api: &Api) -> Result<Option<SessionNo>, ApiError> {
        match &self.replaces {
            Some(hash) => find_session(api, hash).await,
            None => Ok(None),
        }
    }

    /// Builds the acquire's proposal. The ledger checks that `key` is still the license's key.
    pub(crate) fn proposal(
        &self,
        api: &Api,
        key: SecretHash,
        replaces: Option<SessionNo>,
        parts: Option<&Parts>,
    ) -> Proposal {
        let (license, hardware) = (self.license, &self.hardware);
        let instance = self.client.instance.as_deref();
        let holder = |instance| api.lookup().holder(license, hardware, instance);
        let ask = Acquire {
            license,
            session: self.loan.map_or_else(|| self.session.hash(), |(session, _)| session),
            by_fingerprint: holder(None),
            by_instance: instance.map(|instance| holder(Some(instance))),
            fingerprint: fingerprint_hash(hardware),
            replaces,
            client: Some(Arc::new(self.client.clone())),
        };
        // The session's hash already includes license, hardware, instance and request id, so it is the complete scope.
        let scope = ask.session;
        let mut content = self.replaces.map_or([0; 32], |hash| *hash.as_bytes()).to_vec();
        let mut user_holder = None;
        let who = match &self.user {
            None => Acquirer::Machine(ask),
            Some(Authenticated { user, has_address, .. }) => {
                let holder = |with| api.lookup().user_holder(license, &user.issuer, &user.account, with);
                let alone = *user_holder.insert(holder(None));
                // The same request id for a different user is a different request.
                content.extend_from_slice(alone.as_bytes());
                let by_user = AcquireByUser {
                    ask,
                    by_user: alone,
                    by_user_and_fingerprint: holder(Some(hardware)),
                    user: Arc::new(user.clone()),
                };
                match user.email.as_deref().filter(|_| *has_address) {
                    None => Acquirer::User(by_user),
                    Some(email) => Acquirer::Address(AcquireByAddress {
                        by_user,
                        by_address: api.lookup().address_holder(license, email),
                    }),
                }
            }
        };
        // Keep the hardware hash out of `content`. A retry at a node of release 0.5.0 must count as the same request.
        let hardware_hash = self.headers.hardware_hash.map(|hardware_hash| {
            api.lookup()
                .hardware_hash(license, &hardware_hash, instance, user_holder)
        });
        let permit = parts.map(|parts| parts.for_permit(api, license, self.headers.replace, None));
        let details = [
            hardware_hash.map(Detail::HardwareHash),
            permit.map(Detail::Permit),
            self.headers.released.map(Detail::Released),
            Some(Detail::Key(key)),
        ];
        let wants = Wants {
            named: &self.named,
            headers: &self.headers,
            address: self.address,
            host: self.client.hostname.as_deref(),
            user: self.user.as_ref(),
        };
        let read = |ledger: &Ledger| {
            let resumes = self.headers.resumes && ledger.supports(Feature::ReturningSeats);
            (
                wants.counted_name(ledger, license),
                wants.details(ledger, license),
                resumes,
            )
        };
        let (account, mut wants, resumes) = api.cluster().ledger(read);
        wants.extend(resumes.then_some(Detail::Resumes));
        wants.extend(self.loan.map(|(_, until)| Detail::Loan(until)));
        let hardware_hash = self
            .headers
            .hardware_hash
            .as_ref()
            .map(|hardware_hash| &hardware_hash[..]);
        wants.extend(
            account.map(|name| Detail::SystemUser(api.lookup().system_user(license, name, hardware, hardware_hash))),
        );
        for (name, count) in &self.named {
            content.extend(name.bytes().chain(*b"=").chain(count.to_be_bytes()));
        }
        let command = who.with(details.into_iter().flatten().chain(wants).collect());
        Proposal {
            actor: Actor::Client,
            request: Some(api.lookup().request(scope.as_bytes(), &self.name, &content)),
            not_after: Some(api.valid_until()),
            command,
        }
    }
}

/// Builds a proposal without a request id, for a client's command that is safe to repeat.
pub(crate) fn by_client(api: &Api, command: Command) -> Proposal {
    Proposal {
        actor: Actor::Client,
        request: None,
        not_after: Some(api.valid_until()),
        command,
    }
}
