//! Authentication and permissions. `access` is the table of all operations that are not public; `caller` checks calls
//! against it.

pub(crate) mod access;
pub(crate) mod caller;
pub(crate) mod last_used;
pub(crate) mod lookup_limit;
pub(crate) mod mail_limit;
pub(crate) mod rate_limit;
pub(crate) mod role;
pub(crate) mod same_site;
pub(crate) mod shares;
pub(crate) mod steps;
