//! Request bodies that several operations share.

use serde::Deserialize;
use utoipa::ToSchema;

use super::text::Reason;

/// The reason for an action.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReasonRequest {
    /// The operator's explanation. It is shown to clients.
    pub reason: Reason,
}

/// An empty object.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct Nothing {}
