//! The load during failovers, and the report. `demo::failover` kills the leaders.

mod load;
mod report;

pub(crate) use load::{FailoverLoad, is_ready};
pub use report::{FailoverReport, Kill};
