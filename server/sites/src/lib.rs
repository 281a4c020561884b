//! Sites: customers' clusters that run under a vendor's grant. `docs/sell/sites.md` and `docs/operate/site.md`
//! describe the procedure.
//!
//! The files are defined in `trust`, and `ledger` enforces the limits. At the site, `request` proves how the audit log
//! has continued, and `expiry` warns of the end. At the vendor, `lineage` checks that proof, `fitting` decides what
//! the site can take, `issue` signs the grant, and `record` remembers it; [`offline`] does the same without a cluster.
//! [`changes`] says who gains and loses by a grant, and [`leaving`] keeps a dropped license at its site for a while.
//! [`parts`] installs the licenses that start later, and [`meters`] carries the counts both ways.
//!
//! The vendor's records are documents, so compare-and-set lets only one of two copies of a site renew.

pub mod api;
pub mod changes;
pub mod expiry;
pub mod file_text;
mod fitting;
mod issue;
pub mod leaving;
mod lineage;
mod meter_claims;
pub mod meters;
pub mod notices;
pub mod offline;
pub mod parts;
mod purchases;
mod record;
mod request;
pub mod spare_seats;
mod terms;
mod units;
pub mod view;

pub use file_text::file_text;
