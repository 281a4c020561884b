//! The dates of requests and grants, compared with this cluster's clocks.

use ledger::command::{Command, Proposal};
use ledger::time::{At, Span};
use raft::ClusterStatus;
use trust::UnixSeconds;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_api::{Api, Timestamp, clocks};
use usher_node::signer::{is_dated_after, point, seconds};

use super::file::invalid;
use crate::lineage::{AHEAD_MAX, REQUEST_VALID, Request};

/// The time that a request must have left to reach the vendor.
const TRIP: Span = Span::from_secs(7 * 86_400);

/// Refuses to make a request that the vendor would refuse for its date.
pub(super) async fn check_before_request(api: &Api) -> Result<(), ApiError> {
    let status = api.cluster().status_by_leader().await;
    let is_too_old = clocks::behind(&status).ms() + TRIP.ms() > REQUEST_VALID.get() * 1_000;
    let is_too_new = clocks::ahead(&status).ms() > AHEAD_MAX.get() * 1_000;
    let notice = clocks::notice(&status, true).filter(|_| is_too_old || is_too_new);
    let refusal = |notice| format!("No request was made, because the vendor would refuse its date. {notice}");
    notice.map_or(Ok(()), |notice| Err(ApiError::new(Code::Conflict, refusal(notice))))
}

/// Verifies a request. If its date is far from the vendor's cluster clock and that clock is itself in doubt, the error
/// blames the vendor's clock instead of the site.
pub(super) async fn verified_request(api: &Api, file: &str) -> Result<Request, ApiError> {
    let (_, claims) = trust::verify_request(&crate::file_text(file)).map_err(invalid)?;
    let (at, dated) = (api.cluster().ledger(ledger::Ledger::at), point(claims.state.at));
    let is_long = |span: Span| span.ms() > AHEAD_MAX.get() * 1_000;
    if is_long(at.since(dated).max(dated.since(at))) {
        let status = api.cluster().status_by_leader().await;
        if clocks::needs_confirmation(&status) || is_long(clocks::ahead(&status)) {
            return Err(ApiError::new(
                Code::Conflict,
                "The vendor's cluster clock differs from its system clocks; `usher status` there says what to do. The same \
                 request can be used afterwards.",
            ));
        }
    }
    Request::verify(file, seconds(at)).map_err(invalid)
}

/// Returns the time at which a grant is verified. A signed grant proves that its issue date has passed, so the result
/// can be ahead of the cluster clock. It moves ahead only as far as the majority's system clocks have come.
pub(super) fn proven_by(issued_at: UnixSeconds, status: &ClusterStatus) -> At {
    status.at.max(point(issued_at).min(status.latest_time()))
}

/// The error for a grant whose date is ahead of both the cluster clock and the system clocks.
pub(super) fn too_new(issued_at: UnixSeconds, status: &ClusterStatus) -> ApiError {
    invalid(format!(
        "the grant is dated {issued_at}, but the clocks of this site show {}. If these clocks are behind, correct them \
         on all nodes, and install this same file again. Otherwise the vendor's clock is ahead, and the file works \
         from that date on",
        Timestamp(status.latest_time())
    ))
}

/// Steps the cluster clock to the time that a verified grant has proved.
pub(super) async fn step_to(api: &Api, to: At) -> Result<(), ApiError> {
    let from = api.cluster().ledger(ledger::Ledger::at);
    if is_dated_after(to, from) {
        let step = Proposal::by_system(Command::StepClock { from, to });
        api.cluster().propose(step).await?;
    }
    Ok(())
}
