//! Authentication and permissions. `access` is the table of all operations that are not public; `caller` checks calls
//! against it.

pub mod access;
pub mod caller;
pub mod cost;
pub(crate) mod last_used;
pub mod lookup_limit;
pub mod rate_limit;
pub mod role;
pub mod same_site;
pub mod shares;
pub mod steps;
