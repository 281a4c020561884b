//! Counts seat calls for the success metrics.

use crate::api::Api;
use crate::api::http::problem::ApiError;
pub(super) use crate::ops::service_levels::CallKind;

/// Measures a call whose request has arrived completely, so that a slow client does not count against the server.
pub(super) async fn measured<T>(
    api: &Api,
    kind: CallKind,
    work: impl Future<Output = Result<T, ApiError>>,
) -> Result<T, ApiError> {
    let call = api.metrics().service_levels().begin(kind);
    let result = work.await;
    call.answered(
        result
            .as_ref()
            .is_err_and(|error| error.code().status().is_server_error()),
    );
    result
}
