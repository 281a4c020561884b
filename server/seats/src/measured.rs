//! Counts seat calls for the success metrics.

use usher_api::Api;
use usher_api::http::problem::ApiError;
pub(crate) use usher_node::metrics::service_levels::CallKind;

/// Measures a call whose request has arrived completely, so that a slow client does not count against the server.
pub(crate) async fn measured<T>(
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
