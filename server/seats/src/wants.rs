//! Resolves an acquire's inputs for units, the queue and rules. They go into the command, so the ledger needs nothing
//! else.

use std::net::IpAddr;
use std::sync::Arc;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::seat::Detail;
use ledger::sharing::{Counts, Facts, without_domain};
use ledger::version::Feature;
use usher_api::http::middleware::UnknownClient;
use usher_licenses::sharing::facts;
use usher_node::listener::Peer;

use crate::headers::ClientHeaders;
use crate::user::Authenticated;

/// The client's address, also behind a trusted proxy.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Address(Option<IpAddr>);

impl<S: Sync> FromRequestParts<S> for Address {
    type Rejection = std::convert::Infallible;

    fn from_request_parts(parts: &mut Parts, _: &S) -> impl Future<Output = Result<Self, Self::Rejection>> {
        let is_known = parts.extensions.get::<UnknownClient>().is_none();
        let peer = parts.extensions.get::<Peer>().filter(|_| is_known);
        std::future::ready(Ok(Self(peer.map(|Peer(peer)| peer.ip()))))
    }
}

/// The inputs of an acquire that matter for a license with units, rules or a queue.
pub(crate) struct Wants<'a> {
    pub(crate) named: &'a Counts,
    pub(crate) headers: &'a ClientHeaders,
    pub(crate) address: Address,
    pub(crate) host: Option<&'a str>,
    pub(crate) user: Option<&'a Authenticated>,
}

impl Wants<'_> {
    /// The operating system account, if the client has sent one and the license's plan counts seats by it.
    fn counted_account(&self, ledger: &Ledger, license: LicenseId) -> Option<&Arc<str>> {
        let plan = ledger.plan(ledger.license(license)?.plan)?;
        self.headers
            .account
            .as_ref()
            .filter(|_| plan.terms.holder.counts_system_users())
    }

    /// The name by which that account is counted: `ann` for `ann@corp.example` and `corp\ann` too.
    pub(crate) fn counted_name(&self, ledger: &Ledger, license: LicenseId) -> Option<&str> {
        let account = self.counted_account(ledger, license)?;
        Some(if ledger.supports(Feature::ReturningSeats) {
            without_domain(account)
        } else {
            account
        })
    }

    /// Builds the details for the command. An acquire that involves no units, rules, queue or project has none, so
    /// facts about its user never enter the log.
    pub(crate) fn details(&self, ledger: &Ledger, license: LicenseId) -> Vec<Detail> {
        let (headers, rules) = (self.headers, ledger.rules(license).map(|row| &*row.rules));
        let is_shared = rules.is_some() || ledger.unit_terms_of(license).is_some();
        let system_user = self.counted_account(ledger, license).or(headers.system_user.as_ref());
        let is_shared = is_shared || (system_user.is_some() && ledger.keeps_system_users(license));
        if !is_shared && !headers.may_wait && headers.project.is_none() && self.named.is_empty() {
            return Vec::new();
        }
        let claimed = self.user.and_then(|user| user.groups.as_ref());
        let facts = Facts {
            user: self.user.and_then(|Authenticated { user, has_address, .. }| {
                facts::fact(user.email.as_deref().filter(|_| *has_address).unwrap_or(&user.account))
            }),
            groups: claimed.map(|names| facts::groups(rules, names.iter().map(String::as_str))),
            address: rules.and(self.address.0).map(facts::address),
            system_user: system_user.cloned(),
            host: self.host.and_then(facts::fact),
            project: headers.project.clone(),
        };
        let details = [
            (!self.named.is_empty()).then(|| Detail::Use(self.named.clone())),
            Some(Detail::Facts(Box::new(facts))),
            headers.may_wait.then_some(Detail::MayWait),
        ];
        details.into_iter().flatten().collect()
    }
}
