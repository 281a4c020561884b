//! The load during failovers, and the report. `demo::failover` kills the leaders.

mod load;
mod report;

pub use load::FailoverLoad;
pub use load::is_ready;
pub use report::{FailoverReport, Kill};
