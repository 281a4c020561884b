//! Softens refusals during the first day after a restore or recovery, and on a cluster that may have lost all its data.
//!
//! SDKs treat a refusal that concerns the license as final: they stop and delete their offline token. But the ledger
//! may have lost a purchase, a renewal or an assignment, so for a day such a refusal is reported as a temporary
//! failure.

use ledger::Ledger;
use ledger::time::Span;
use usher_api::Api;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;

/// `Retry-After` for these temporary failures.
const ASK_AGAIN_AFTER: Span = Span::from_secs(60);

/// Replaces a final refusal with a temporary one during the first day after a restore, while the operator may still
/// redo lost changes.
pub(crate) fn soften(api: &Api, error: ApiError) -> ApiError {
    let code = error.code();
    let is_final = code.name().starts_with("LICENSE_")
        || matches!(code, Code::SeatNotAssigned | Code::DeniedByRule | Code::UpdatesEnded);
    let softened = is_final.then(|| if_restored(api, code.title()));
    softened.flatten().unwrap_or(error)
}

/// Returns a temporary refusal for `problem` if the cluster was restored recently, and may have lost a relevant change.
pub(crate) fn if_restored(api: &Api, problem: &str) -> Option<ApiError> {
    api.cluster().ledger(Ledger::unsettled_until)?;
    let detail = format!(
        "{problem}. However, the license server was restored recently and may lack the latest changes. Try again later, \
         or ask the vendor."
    );
    Some(ApiError::new(Code::RecentlyRestored, detail).retry_after(ASK_AGAIN_AFTER))
}

/// Returns the error for an unknown key if the cluster has no license at all.
pub(crate) fn if_empty(api: &Api) -> Option<ApiError> {
    let detail = "The license server has no licenses yet. Check its address, try again later, or ask the vendor.";
    let is_empty = api.cluster().ledger(|ledger| ledger.licenses(None).next().is_none());
    is_empty.then(|| ApiError::new(Code::NoLicensesYet, detail).retry_after(ASK_AGAIN_AFTER))
}
