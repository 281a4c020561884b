//! Sites: customers' clusters that run under a vendor's grant. `docs/sites.md` describes the procedure.
//!
//! The files are defined in `trust`, and `licensing` enforces the limits. At the site, `request` proves how the audit log
//! has continued, and `expiry` warns of the end. At the vendor, `lineage` checks that proof, `issue` signs the grant, and
//! `record` remembers it; [`offline`] does the same without a cluster.

pub(crate) mod expiry;
mod file_text;
pub(crate) mod issue;
pub(crate) mod lineage;
pub mod offline;
pub(crate) mod record;
pub(crate) mod request;
pub(crate) mod spare_seats;
pub(crate) mod terms;
pub(crate) mod usage;
pub mod view;

pub use file_text::file_text;
