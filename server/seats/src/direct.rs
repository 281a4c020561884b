//! Passes seat calls and the reports of meters to their handlers without the router.
//!
//! These are nearly all of a node's requests, and the router allocates memory for each of its layers. The router
//! also has these routes, for the OpenAPI document, for other HTTP methods, and for paths below a base path.

use std::panic::AssertUnwindSafe;

use axum::Router;
use axum::extract::Request;
use axum::handler::Handler;
use axum::http::Method;
use axum::response::Response;
use futures::FutureExt;
use raft::platform::BoxFuture;
use usher_api::http::middleware::{observed, panicked};
use usher_node::listener::Routes;

use crate::activations::check_permit;
use crate::state::SeatsApi;
use crate::{acquire_seat, keep_seat, release_seat, release_seat_by_post};

const ACQUIRE: &str = "/api/v1/licenses/acquire";
const HEARTBEAT: &str = "/api/v1/licenses/heartbeat";
const RELEASE: &str = "/api/v1/licenses/release";
const CHECK: &str = "/api/v1/activations/check";
pub const REPORT: &str = "/api/v1/meters/report";

/// Answers [`REPORT`], whose handler is in a later crate.
pub type Report = fn(&Direct, Request) -> BoxFuture<'static, Response>;

/// All routes of the API port.
pub struct Direct {
    api: SeatsApi,
    report: Report,
    router: Router,
}

impl Direct {
    /// Answers the frequent calls, and leaves all other requests to `router`.
    pub const fn before(router: Router, api: SeatsApi, report: Report) -> Self {
        Self { api, report, router }
    }

    /// Runs a handler with the same middleware as the router.
    pub fn call<T>(
        &self,
        route: &'static str,
        handler: impl Handler<T, SeatsApi>,
        mut request: Request,
    ) -> BoxFuture<'static, Response> {
        let api = self.api.clone();
        Box::pin(async move {
            let guarded = |request| {
                AssertUnwindSafe(handler.call(request, api.clone()))
                    .catch_unwind()
                    .map(|answer| answer.unwrap_or_else(|panic| panicked(api.metrics(), &*panic)))
            };
            observed(&api, route, &mut request, guarded).await
        })
    }
}

impl Routes for Direct {
    fn answer(&self, request: Request) -> BoxFuture<'static, Response> {
        match (request.method(), request.uri().path()) {
            (&Method::PUT, HEARTBEAT) => self.call(HEARTBEAT, keep_seat, request),
            (&Method::POST, ACQUIRE) => self.call(ACQUIRE, acquire_seat, request),
            (&Method::DELETE, RELEASE) => self.call(RELEASE, release_seat, request),
            (&Method::POST, RELEASE) => self.call(RELEASE, release_seat_by_post, request),
            (&Method::POST, CHECK) => self.call(CHECK, check_permit, request),
            (&Method::POST, REPORT) => (self.report)(self, request),
            _ => self.router.answer(request),
        }
    }
}
