//! Rate limits for mails that strangers and customers can cause. Unwanted mail harms the reputation of the vendor's domain.

use std::net::IpAddr;

use ledger::id::CustomerId;
use ledger::time::Span;
use usher_api::auth::rate_limit::Failures;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_node::outbox::pending;
use usher_notices::mail::message::Message;

use crate::state::PeopleApi;

/// With this many pending mails, the rest of the outbox is reserved for the vendor's own mails. Deferred mails do not
/// count.
const BACKLOG: usize = 1_000;

/// The counters of one node.
pub(crate) struct MailLimits {
    links_by_source: Failures<IpAddr>,
    links: Failures<()>,
    invitations: Failures<Option<CustomerId>>,
}

impl Default for MailLimits {
    fn default() -> Self {
        Self {
            links_by_source: Failures::by_address(20, 2),
            links: Failures::new(600, 20, ()),
            invitations: Failures::new(50, 1, None),
        }
    }
}

impl PeopleApi {
    /// Counts a request for a mailed link.
    pub(crate) fn limit_links(&self, source: IpAddr) -> Result<(), ApiError> {
        if self.has_mail_backlog() {
            self.metrics().rate_limited();
            let detail = "Too many mails are waiting to be sent. Try again in a few minutes.";
            return Err(ApiError::new(Code::RateLimited, detail).retry_after(Span::from_secs(300)));
        }
        let (limits, now_ms) = (&self.mail_limits, self.boot_ms());
        let taken = limits.links_by_source.take(source, now_ms);
        taken.and_then(|()| limits.links.take((), now_ms)).map_err(|wait| {
            self.metrics().rate_limited();
            let detail = format!("Too many links were requested. Try again in {} s.", wait.secs_ceil());
            ApiError::new(Code::RateLimited, detail).retry_after(wait)
        })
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
