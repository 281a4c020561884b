//! Usage figures of a license, calculated from its history, for deciding how many seats to buy.
//!
//! Everything here is a pure function of a [`History`]. It comes from the complete audit log, so a peak is exact and
//! not a sample. The crate `usher_reports` reads the history. docs/manage/analytics.md defines each figure.
//!
//! Reading order: [`history`], `steps` (seats held over time), then one file per figure. [`shared`] has the figures
//! of units, queues and chargeback.
#![allow(clippy::cast_precision_loss, reason = "the figures are displayed with a few digits")]

pub mod duration;
pub mod forecast;
pub mod heat;
pub mod history;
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
