//! The rate limit for failed lookups of license keys and API tokens. Each address may fail a number of times in a
//! burst, and then a number of times per minute. Successful lookups are never counted. Session ids are not subject to
//! the limit, because ended sessions are deleted. A correctly configured client therefore never reaches the limit.

use std::net::{IpAddr, Ipv4Addr};

use axum::extract::FromRequestParts;
use axum::http::Extensions;
use axum::http::request::Parts;
use ledger::Ledger;
use ledger::time::Span;
use usher_node::limits::ApiLimits;
use usher_node::listener::{Peer, network_of, source_of};

use super::rate_limit::Failures;
use crate::http::code::Code;
use crate::http::problem::ApiError;
use crate::{Api, ApiState};

/// Counts failed lookups per source.
pub(crate) fn strangers(limits: &ApiLimits) -> Failures<IpAddr> {
    Failures::by_address(limits.failed_lookups_burst, limits.failed_lookups_per_minute)
}

/// Counts requests for explanations of refusals per source. Each one reads the history.
pub(crate) fn explained() -> Failures<IpAddr> {
    Failures::by_address(60, 60)
}

/// Counts new trials per source: enough for a classroom behind one address.
pub(crate) fn new_trials() -> Failures<IpAddr> {
    Failures::one_every(200, Span::from_secs(600), Ipv4Addr::UNSPECIFIED.into()).and_by_network()
}

/// The source of a call for rate limits: an address or a network.
#[derive(Debug, Clone, Copy)]
pub struct Source(pub IpAddr);

impl Source {
    /// The source of a call. Calls without a network address share one counter.
    pub fn of(parts: &Parts) -> Self {
        Self::of_extensions(&parts.extensions)
    }

    pub fn of_extensions(extensions: &Extensions) -> Self {
        let peer = extensions.get::<Peer>().map(|Peer(address)| address.ip());
        Self(source_of(peer.unwrap_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED))))
    }

    /// The largest network around this source that a single client may control.
    pub fn widest(self) -> IpAddr {
        network_of(self.0).unwrap_or(self.0)
    }

    /// Looks up the caller's secret in this node's ledger. If the secret is not found, catches up with the leader and
    /// looks again. A source with too many failures is rejected before that second lookup. An unauthenticated call
    /// therefore never becomes a command.
    pub async fn find<T>(self, api: &Api, look: impl Fn(&Ledger) -> Option<T>) -> Result<Option<T>, ApiError> {
        let found = api.cluster().ledger(&look);
        if found.is_some() {
            return Ok(found);
        }
        self.check(api)?;
        let found = api.find(look).await?;
        if found.is_none() {
            api.0.strangers.count(self.0, api.boot_ms());
        }
        Ok(found)
    }

    /// Looks up a text that is short enough to be guessed. A source with too many failures gets no answer, even for a
    /// right text.
    pub async fn guess<T>(
        self,
        api: &Api,
        look: impl Future<Output = Result<Option<T>, ApiError>>,
    ) -> Result<Option<T>, ApiError> {
        self.check(api)?;
        let found = look.await?;
        if found.is_none() {
            api.0.strangers.count(self.0, api.boot_ms());
        }
        Ok(found)
    }

    /// Rate-limits requests for the explanation of a refusal. Valid and invalid links both count.
    pub fn explained(self, api: &Api) -> Result<(), ApiError> {
        let now_ms = api.boot_ms();
        api.0.explained.take(self.0, now_ms).map_err(|wait| {
            api.metrics().rate_limited();
            let detail = format!(
                "Too many requests from this address. Try again in {} s.",
                wait.secs_ceil()
            );
            ApiError::new(Code::RateLimited, detail).retry_after(wait)
        })
    }

    /// Limits the trials that one source starts. Running trials are not limited.
    pub fn new_trial(self, api: &Api) -> Result<(), ApiError> {
        api.0.new_trials.take(self.0, api.boot_ms()).map_err(|wait| {
            api.metrics().rate_limited();
            let detail = format!(
                "Too many trials were started from this network. Try again in {} s.",
                wait.secs_ceil()
            );
            ApiError::new(Code::RateLimited, detail).retry_after(wait)
        })
    }

    /// Looks up a credential that can be revoked, such as a login. The lookup sees every change that was acknowledged
    /// before the call, because this node may lag behind the node that processed a revocation.
    pub async fn find_standing<T>(self, api: &Api, look: impl Fn(&Ledger) -> Option<T>) -> Result<Option<T>, ApiError> {
        // Unknown credentials skip this barrier, so that `find` applies the rate limit before it asks the leader.
        if api.cluster().ledger(&look).is_some() {
            api.cluster().barrier().await?;
        }
        self.find(api, look).await
    }

    fn check(self, api: &Api) -> Result<(), ApiError> {
        let now_ms = api.boot_ms();
        api.0.strangers.check(self.0, now_ms).map_err(|wait| {
            api.metrics().rate_limited();
            let detail = format!(
                "Too many requests from this address for unknown licenses or tokens. Check the configured license key \
                 or token, and try again in {} s.",
                wait.secs_ceil()
            );
            ApiError::new(Code::RateLimited, detail).retry_after(wait)
        })
    }
}

impl<S: ApiState> FromRequestParts<S> for Source {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
        Ok(Self::of(parts))
    }
}
