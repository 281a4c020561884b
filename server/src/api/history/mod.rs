//! History: reads the audit log for analytics, summarises usage, and manages retention.

pub(crate) mod license_history;
pub(crate) mod past_hours;
mod period_records;
pub(crate) mod retention;
mod scan;
pub(crate) mod state;
pub(crate) mod summary;

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::licenses::usage;
use crate::api::history::state::ReportsApi;

pub(super) fn routes() -> OpenApiRouter<ReportsApi> {
    OpenApiRouter::default()
        .routes(routes!(summary::get_summary))
        .routes(routes!(usage::get_usage))
        .routes(routes!(retention::get_retention, retention::set_retention))
}
