//! Rate limits for mails that strangers and customers can cause. Unwanted mail harms the reputation of the vendor's domain.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Mutex, PoisonError};

use ledger::Ledger;
use ledger::id::{CustomerId, DocumentId};
use ledger::time::{Hour, Span};
use usher_api::auth::rate_limit::Failures;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_node::outbox::pending;
use usher_notices::mail::Kind;
use usher_notices::mail::message::Message;

use crate::sign_up::mailbox;
use crate::state::PeopleApi;

/// With this many pending mails, the rest of the outbox is reserved for the vendor's own mails. Deferred mails do not
/// count.
const BACKLOG: usize = 1_000;

/// The most links of one kind to one address in an hour. A bundle has several keys, and each needs its own link.
pub(crate) const fn links_per_hour(kind: Kind) -> u64 {
    if matches!(kind, Kind::Redeem) { 10 } else { 3 }
}

/// All variants of an address, such as `ann+1@…`, share one limit. The plain address has a separate limit, so that
/// variants cannot use it up.
pub(crate) fn counted_as(email: &str) -> String {
    match mailbox(email) {
        plain if plain == email => plain,
        plain => format!("variants of {plain}"),
    }
}

/// The counters of one node.
pub(crate) struct MailLimits {
    links_by_source: Failures<IpAddr>,
    links: Failures<()>,
    /// This hour's requests for each kind and address. `links` limits their number.
    links_by_address: Mutex<(u64, BTreeMap<DocumentId, u64>)>,
    invitations: Failures<Option<CustomerId>>,
}

impl Default for MailLimits {
    fn default() -> Self {
        Self {
            links_by_source: Failures::by_address(20, 2),
            links: Failures::new(600, 20, ()),
            links_by_address: Mutex::default(),
            invitations: Failures::new(50, 1, None),
        }
    }
}

impl PeopleApi {
    /// Counts a request for a mailed link. It counts whether or not the address gets a mail, so a refusal does not reveal
    /// an account. The outbox has the same limit for all nodes together, and drops further mails silently.
    pub(crate) fn limit_links(&self, source: IpAddr, kind: Kind, email: &str) -> Result<(), ApiError> {
        let now = self.cluster().ledger(Ledger::at);
        let (hour, id) = (u64::from(Hour::of(now).get()), Message::id(kind, &counted_as(email), 0));
        if self.has_mail_backlog() {
            self.metrics().rate_limited();
            let detail = "Too many mails are waiting to be sent. Try again in a few minutes.";
            return Err(ApiError::new(Code::RateLimited, detail).retry_after(Span::from_secs(300)));
        }
        let (limits, now_ms) = (&self.mail_limits, self.boot_ms());
        let mut guard = limits.links_by_address.lock().unwrap_or_else(PoisonError::into_inner);
        let (counted_hour, counts) = &mut *guard;
        if std::mem::replace(counted_hour, hour) != hour {
            counts.clear();
        }
        if counts.get(&id) >= Some(&links_per_hour(kind)) {
            self.metrics().rate_limited();
            let minutes = 60 - now.ms() / 60_000 % 60;
            let detail = format!(
                "Too many links were requested for this address. Use the latest one, or try again in {minutes} min."
            );
            return Err(ApiError::new(Code::RateLimited, detail).retry_after(Span::from_secs(minutes * 60)));
        }
        let taken = limits.links_by_source.take(source, now_ms);
        taken.and_then(|()| limits.links.take((), now_ms)).map_err(|wait| {
            self.metrics().rate_limited();
            let detail = format!("Too many links were requested. Try again in {} s.", wait.secs_ceil());
            ApiError::new(Code::RateLimited, detail).retry_after(wait)
        })?;
        *counts.entry(id).or_default() += 1;
        Ok(())
    }

    /// Counts an invitation by a customer's admin, and returns whether it may be mailed.
    pub(crate) fn may_mail_invitation(&self, by: CustomerId) -> bool {
        let now_ms = self.boot_ms();
        !self.has_mail_backlog() && self.mail_limits.invitations.take(Some(by), now_ms).is_ok()
    }

    fn has_mail_backlog(&self) -> bool {
        self.cluster().ledger(pending::<Message>) >= BACKLOG
    }
}
