//! Finds a computer among the activations of all licenses.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::activation::Activation;
use ledger::id::{ActivationNo, LicenseId};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Query;
use usher_api::http::id::{self, Id};
use usher_api::http::machine::Machine;
use usher_api::http::page::{Limit, Page, fill, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::text::Search;
use utoipa::{IntoParams, ToSchema};

use super::list::matching;

/// An activated machine with its license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct FoundMachine {
    #[serde(flatten)]
    machine: Machine,
    license: id::LicenseId,
    customer_name: String,
    /// The product's name.
    product: String,
    /// The plan's name.
    plan: String,
}

impl FoundMachine {
    fn of(ledger: &Ledger, row: &Activation) -> Option<Self> {
        let license = ledger.license(row.license)?;
        let plan = ledger.plan(license.plan)?;
        Some(Self {
            machine: Machine::of(row),
            license: Id(license.id),
            customer_name: ledger.customer(license.customer)?.name.to_string(),
            product: ledger.product(plan.product)?.name.to_string(),
            plan: plan.name.to_string(),
        })
    }
}

/// A page of the activations of all licenses.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct MachineQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^lic_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]\\.act_[0-9a-f]{16}$")]
    cursor: Option<String>,
    /// Returns only machines whose name contains this text, or whose activation id equals it.
    search: Option<Search>,
}

/// Find activated machines and trials in all licenses. With a search, a page can be short and still have a `next_cursor`.
#[utoipa::path(
    get, path = "/activations", tag = "licenses", params(MachineQuery),
    responses((status = 200, description = "A page of machines, by license.", body = Page<FoundMachine>)),
)]
pub(super) async fn find_activations(
    State(api): State<Api>,
    _: Caller,
    Query(query): Query<MachineQuery>,
) -> Result<Answer<Page<FoundMachine>>, ApiError> {
    let after = read_cursor(query.cursor.as_deref(), |text| {
        let (license, no) = text.split_once('.')?;
        Some((license.parse().ok()?, ActivationNo::from_name(no)?))
    })?;
    let cursor = |(license, no): (LicenseId, ActivationNo)| format!("{license}.{}", no.name());
    let matches = matching(query.search.as_deref().unwrap_or_default());
    let page = fill(&api, query.limit, after, cursor, |ledger, after, filling| {
        let _ = ledger.activations(after).try_for_each(|row| {
            let item = matches(row).then(|| FoundMachine::of(ledger, row));
            filling.look_at((row.license, row.no), item.flatten())
        });
    });
    page.await.map(Answer)
}
