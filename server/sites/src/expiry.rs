//! Warnings before a grant ends.

use ledger::Ledger;
use ledger::time::{At, Span};
use trust::{GrantClaims, read_grant_unverified};
use usher_api::http::time::Timestamp;
use usher_node::signer::point;

use crate::fitting::SEAM;

/// How many days before the end a new warning is given.
const WARNING_DAYS: [u64; 3] = [3, 14, 30];

/// A grant that lasts at most this long gets no first warning. A monthly one would have it from its first day.
const SHORT_LIFE: Span = Span::from_days(45);

/// How long before a grant's end both sides are warned.
pub(crate) fn first_warning(grant: &GrantClaims) -> Span {
    let is_short = point(grant.expires_at).since(point(grant.issued_at)) <= SHORT_LIFE;
    Span::from_days(WARNING_DAYS[if is_short { 1 } else { 2 }])
}

/// Returns the end times of the granted licenses, except where the grant's next part takes over. There are none unless
/// this cluster is a site.
fn ends(ledger: &Ledger) -> impl Iterator<Item = At> {
    let allotments = ledger.site().into_iter().flat_map(|site| &site.allotments);
    allotments.flat_map(|allotment| {
        let additions = ledger.plan_settings(allotment.plan).additions.iter();
        let purchases = additions.filter(|it| it.is_purchase && !it.has_ended);
        let is_continued =
            |end: &At| (ledger.grant_part().next).is_some_and(|next| (*end..=end.after(SEAM)).contains(&next));
        (purchases.map(|it| it.until).chain([allotment.ends_at])).filter(move |end| !is_continued(end))
    })
}

/// When the next license of the grant ends, or else when the last one ended.
pub fn next_end(ledger: &Ledger, now: At) -> Option<At> {
    let coming = ends(ledger).filter(|end| *end > now);
    coming.min().or_else(|| ends(ledger).max())
}

/// The current warning, about the latest end that has passed and the next one. Its text changes only when the next
/// warning is due.
pub fn warning(ledger: &Ledger, now: At) -> Option<String> {
    let last = ends(ledger).max()?;
    let sentence = |end: At, when: &str| {
        let what = if end == last {
            "The grant"
        } else {
            "A license of the grant"
        };
        format!("{what} {when}: its seats end at {}. ", Timestamp(end))
    };
    let passed = ends(ledger).filter(|end| *end <= now).max();
    let passed = passed.map(|end| sentence(end, "has expired"));
    let coming = next_end(ledger, now).filter(|end| *end > now).and_then(|end| {
        let is_due = |days: &u64| end.since(now) <= Span::from_secs(days * 86_400);
        let days = WARNING_DAYS.into_iter().find(is_due)?;
        let grant = read_grant_unverified(&ledger.site()?.file).ok();
        let is_early = end == last && grant.is_some_and(|grant| end.since(now) > first_warning(&grant));
        (!is_early).then(|| sentence(end, &format!("expires within {days} days")))
    });
    let text: String = passed.into_iter().chain(coming).collect();
    (!text.is_empty()).then(|| text + "Send the vendor a new request, from the console or with `usher grant renew`.")
}
