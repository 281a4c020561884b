//! The answers to requests that no route matches.

use axum::extract::{Request, State};
use axum::http::{Method, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use usher_api::Api;
use usher_api::http::extract::echo;
use usher_api::http::problem::ApiError;

use crate::console::{self, Miss};

/// The fallback for paths outside the API: a file or page of the console, or 404.
pub(crate) async fn console(State(api): State<Api>, request: Request) -> Response {
    match console::answer(&*api.config().platform.entropy, &api.base_path(), &request) {
        Ok(response) => response,
        Err(Miss::Path) => unknown_route(request.uri()).into_response(),
        Err(Miss::Method) => ([console::ALLOWED], unknown_method(request.method().clone()).await).into_response(),
    }
}

fn unknown_route(uri: &Uri) -> ApiError {
    let problem = format!(
        "{} does not exist; see /api/v1/openapi.json for all routes",
        echo(uri.path())
    );
    ApiError::field("path", problem).status(StatusCode::NOT_FOUND)
}

/// The response to an unsupported method. The `Allow` header lists the supported ones.
pub(crate) async fn unknown_method(method: Method) -> ApiError {
    let problem = format!(
        "{} is not supported for this path; see the Allow header",
        echo(method.as_str())
    );
    ApiError::field("method", problem).status(StatusCode::METHOD_NOT_ALLOWED)
}
