//! Usage figures of a license, calculated from its history, for deciding how many seats to buy.
//!
//! Everything here is a pure function of a [`History`]. It comes from the complete audit log, so a peak is exact and
//! not a sample. `api` reads the history and returns the figures. docs/analytics.md defines each figure.
//!
//! Reading order: [`history`], `steps` (seats held over time), then one file per figure.

#![allow(clippy::cast_precision_loss, reason = "the figures are displayed with a few digits")]

pub(crate) mod duration;
pub(crate) mod forecast;
pub(crate) mod heat;
pub(crate) mod history;
pub(crate) mod peaks;
pub(crate) mod retries;
pub(crate) mod steps;
pub(crate) mod what_if;

#[cfg(test)]
mod recount;

pub(crate) const HOUR_MS: u64 = 3_600_000;

pub(crate) const DAY_MS: u64 = 24 * HOUR_MS;
