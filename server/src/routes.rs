//! Combines the routes of all subjects, each with its state, into one router and one OpenAPI document.

use std::sync::LazyLock;

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use axum::routing::{any, get};
use usher_api::http::base_path;
use usher_api::http::problem::ApiError;
use usher_api::routes::{Route, Routes};
use usher_api::{Api, ApiConfig, BASE, around};
use usher_billing::api::state::BillingApi;
use usher_people::state::PeopleApi;
use usher_reports::state::ReportsApi;
use usher_seats::direct::Direct;
use usher_seats::state::SeatsApi;
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

use crate::{cluster, fallback, openapi};

/// The state of every subject of the API.
pub struct Subjects {
    /// The state that all subjects share.
    pub api: Api,
    pub(crate) billing: BillingApi,
    people: PeopleApi,
    reports: ReportsApi,
    seats: SeatsApi,
}

impl Subjects {
    /// `stripe_url` is the address of Stripe's API; `None` turns billing with Stripe off.
    pub fn new(config: ApiConfig, stripe_url: Option<String>) -> Self {
        cluster::about::publish(&config);
        let api = Api::new(config, usher_billing::summary::LOOKUP, usher_sites::notices::about);
        let people = PeopleApi::new(&api);
        Self {
            billing: BillingApi::new(&api, stripe_url),
            reports: ReportsApi::new(&api),
            seats: SeatsApi::new(&api, people.providers()),
            people,
            api,
        }
    }

    /// The API with its OpenAPI document, and the console.
    pub fn router(&self) -> Router {
        let router = Joined::all(Some(self))
            .router
            .route(&format!("{BASE}/openapi.json"), get(serve_document))
            .route("/", any(fallback::console))
            .route("/assets/{*path}", any(fallback::console))
            .fallback(fallback::console)
            .method_not_allowed_fallback(fallback::unknown_method);
        base_path::mounted(self.api.clone(), around(&self.api, router).with_state(self.api.clone()))
    }

    /// Answers the frequent calls without a router, and leaves all other requests to `router`.
    pub fn seats_before(&self, router: Router) -> Direct {
        Direct::before(router, self.seats.clone(), usher_meters::DIRECT_REPORT)
    }
}

/// The complete OpenAPI document, as checked in and served.
pub fn document() -> String {
    openapi::to_json(&openapi::complete(Joined::all(None).document))
}

/// All routes of the API, except the one for the OpenAPI document.
pub fn table() -> Vec<Route> {
    Joined::all(None).table
}

/// Serves the OpenAPI document. It is generated on first use, because most nodes are never asked for it.
async fn serve_document(State(api): State<Api>) -> Result<impl IntoResponse, ApiError> {
    static DOCUMENT: LazyLock<Bytes> = LazyLock::new(|| document().into());
    let written = tokio::task::spawn_blocking(|| DOCUMENT.clone()).await;
    let body = openapi::below(&api.base_path(), written.map_err(ApiError::internal)?);
    Ok(([(CONTENT_TYPE, "application/json")], body))
}

/// Collects the routes of all subjects. If `subjects` is given, it builds the router; otherwise it builds the OpenAPI
/// document.
struct Joined<'a> {
    subjects: Option<&'a Subjects>,
    router: Router<Api>,
    document: OpenApi,
    table: Vec<Route>,
}

impl<'a> Joined<'a> {
    fn all(subjects: Option<&'a Subjects>) -> Self {
        let (router, document) = OpenApiRouter::default().split_for_parts();
        let none = Self {
            subjects,
            router,
            document,
            table: Vec::new(),
        };
        none.with(usher_seats::routes(), |all| &all.seats)
            .with(usher_licenses::catalogue::routes(), |all| &all.api)
            .with(usher_licenses::licenses::routes(), |all| &all.api)
            .with(usher_licenses::sharing::routes(), |all| &all.api)
            .with(usher_licenses::preview::routes(), |all| &all.api)
            .with(usher_seats::loans::routes(), |all| &all.api)
            .with(usher_seats::activations::routes(), |all| &all.api)
            .with(usher_meters::routes(), |all| &all.api)
            .with(usher_reports::meter_periods::routes(), |all| &all.api)
            .with(usher_billing::api::routes(), |all| &all.billing)
            .with(usher_billing::elsewhere::routes(), |all| &all.billing)
            .with(usher_licenses::import::routes(), |all| &all.api)
            .with(usher_reports::statistics::routes(), |all| &all.reports)
            .with(usher_reports::refusals::routes(), |all| &all.api)
            .with(usher_reports::history::routes(), |all| &all.reports)
            .with(usher_licenses::sessions::routes(), |all| &all.api)
            .with(usher_people::accounts::routes(), |all| &all.people)
            .with(usher_people::sign_up::api::routes(), |all| &all.people)
            .with(usher_notices::mail::api::routes(), |all| &all.api)
            .with(usher_notices::webhooks::api::routes(), |all| &all.api)
            .with(usher_reports::audit::routes(), |all| &all.api)
            .with(usher_privacy::routes(), |all| &all.api)
            .with(usher_sites::api::routes(), |all| &all.reports)
            .with(cluster::routes(), |all| &all.api)
    }

    fn with<S: Clone + Send + Sync + 'static>(mut self, more: Routes<S>, state: fn(&Subjects) -> &S) -> Self {
        let (more, table) = more.into_parts();
        self.table.extend(table);
        let (router, document) = OpenApiRouter::default().nest(BASE, more).split_for_parts();
        match self.subjects {
            Some(subjects) => self.router = self.router.merge(router.with_state(state(subjects).clone())),
            None => self.document.merge(document),
        }
        self
    }
}
