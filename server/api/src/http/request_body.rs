//! Request bodies that several operations share.

use serde::Deserialize;
use utoipa::ToSchema;

use super::problem::ApiError;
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

/// The one change that the body of a preview has. `example` is the name of one of its members.
pub fn only_change<T>(members: impl IntoIterator<Item = Option<T>>, example: &str) -> Result<T, ApiError> {
    let mut given = members.into_iter().flatten();
    let only = given.next().filter(|_| given.next().is_none());
    only.ok_or_else(|| ApiError::field("body", format!("give exactly one change, such as `{example}`")))
}
