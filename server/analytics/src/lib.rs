//! Usage statistics of a license, calculated from its history. They help to decide how many seats to buy.
//!
//! Everything here is a pure function of a [`History`]. The history comes from the complete audit log, so a peak is
//! exact, not sampled. The crate `usher_reports` reads the history. docs/manage/analytics.md defines each statistic.
//!
//! Reading order: [`history`], `steps` (seats held over time), then one file per statistic. [`shared`] has the
//! statistics of units, queues and chargeback.
//!
//! The effect of more seats is simulated with the ledger's own `apply`. A property test compares each statistic with a
//! recount.
#![allow(clippy::cast_precision_loss, reason = "the figures are displayed with a few digits")]

pub mod duration;
pub mod forecast;
pub mod heat;
pub mod history;
pub mod pauses;
pub mod peaks;
pub mod retries;
pub mod shared;
mod steps;
pub mod validity;
pub mod what_if;

#[cfg(test)]
mod recount;

pub const HOUR_MS: u64 = 3_600_000;

pub const DAY_MS: u64 = 24 * HOUR_MS;
