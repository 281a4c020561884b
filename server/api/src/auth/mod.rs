//! Authentication and permissions. `access` has the rule of a route that is not public, and `caller` checks each call
//! against that rule.

pub mod access;
pub mod api_token;
pub mod caller;
pub mod cost;
pub(crate) mod last_used;
pub mod lookup_limit;
pub mod rate_limit;
pub mod role;
pub mod same_site;
pub mod shares;
pub mod steps;
