//! Joins the routes of all subjects, each with its state, to one router and one OpenAPI document.

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::routing::{any, get};
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

use crate::api::billing::state::BillingApi;
use crate::api::direct::Direct;
use crate::api::history::state::ReportsApi;
use crate::api::http::base_path;
use crate::api::people::state::PeopleApi;
use crate::api::seats::state::SeatsApi;
use crate::api::{Api, ApiConfig, BASE, around};
use crate::api::{cluster, fallback, openapi};

/// The state of every subject of the API.
pub struct Subjects {
    /// What they share.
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
        let api = Api::new(config);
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
        let Joined { router, document, .. } = Joined::all(Some(self));
        let document = Bytes::from(openapi::to_json(&openapi::complete(document)));
        let served = get(move |State(api): State<Api>| async move {
            (
                [(CONTENT_TYPE, "application/json")],
                openapi::below(&api.base_path(), document),
            )
        });
        let router = router
            .route(&format!("{BASE}/openapi.json"), served)
            .route("/", any(fallback::console))
            .route("/assets/{*path}", any(fallback::console))
            .fallback(fallback::console)
            .method_not_allowed_fallback(fallback::unknown_method);
        base_path::mounted(self.api.clone(), around(&self.api, router).with_state(self.api.clone()))
    }

    /// Answers seat calls without a router, and leaves all other requests to `router`.
    pub fn seats_before(&self, router: Router) -> Direct {
        Direct::before(router, self.seats.clone())
    }
}

/// The complete OpenAPI document, as checked in and served.
pub fn document() -> String {
    openapi::to_json(&openapi::complete(Joined::all(None).document))
}

/// The documented routes. Without the states of the subjects, only the document is filled.
struct Joined<'a> {
    subjects: Option<&'a Subjects>,
    router: Router<Api>,
    document: OpenApi,
}

impl<'a> Joined<'a> {
    fn all(subjects: Option<&'a Subjects>) -> Self {
        let (router, document) = OpenApiRouter::default().split_for_parts();
        let none = Self {
            subjects,
            router,
            document,
        };
        none.with(crate::api::seats::routes(), |all| &all.seats)
            .with(crate::api::catalogue::routes(), |all| &all.api)
            .with(crate::api::licenses::routes(), |all| &all.api)
            .with(crate::api::loans::routes(), |all| &all.api)
            .with(crate::api::billing::routes(), |all| &all.billing)
            .with(crate::api::import::routes(), |all| &all.api)
            .with(crate::api::analytics::routes(), |all| &all.reports)
            .with(crate::api::refusals::routes(), |all| &all.api)
            .with(crate::api::history::routes(), |all| &all.reports)
            .with(crate::api::sessions::routes(), |all| &all.api)
            .with(crate::api::people::routes(), |all| &all.people)
            .with(crate::api::sign_up::routes(), |all| &all.people)
            .with(crate::api::mail::routes(), |all| &all.api)
            .with(crate::api::webhooks::routes(), |all| &all.api)
            .with(crate::api::audit::routes(), |all| &all.api)
            .with(crate::api::sites::routes(), |all| &all.reports)
            .with(cluster::routes(), |all| &all.api)
    }

    fn with<S: Clone + Send + Sync + 'static>(mut self, more: OpenApiRouter<S>, state: fn(&Subjects) -> &S) -> Self {
        let (router, document) = OpenApiRouter::default().nest(BASE, more).split_for_parts();
        self.document.merge(document);
        if let Some(subjects) = self.subjects {
            self.router = self.router.merge(router.with_state(state(subjects).clone()));
        }
        self
    }
}
