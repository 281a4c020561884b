//! The rules of licensing as a pure value: `Ledger::apply(&mut self, &Entry) -> Vec<Applied>`.
//!
//! This crate holds every decision about seats and nothing else. It must never do I/O, read a clock, draw randomness,
//! use floats or depend on hash order: the same entries give the same ledger, byte for byte, on every node and in every
//! replay.
//!
//! Nodes of two releases must also agree, and replaying an old log must give the same result. A corrected rule
//! therefore keeps its old behavior until the cluster version shows that every member supports the new one. The rule
//! asks for a [`Feature`](version::Feature): `if self.supports(Feature::Handover) { corrected } else { as_before }`.
//!
//! Each subject, such as `seat` or `activation`, has one folder with up to four parts: `types` (its rows and commands),
//! `state` (its tables and their indexes), `rules` (its part of `impl Ledger`) and `invariants` (the checkers of its
//! invariants). A file imports only from its own step in this table, or from an earlier step:
//!
//! | step | files |
//! |---|---|
//! | 1 | `base`: ids, times, versions, hashes |
//! | 2 | the `types` of each subject |
//! | 3 | `schema`: the enums that all subjects share, such as [`Command`](command::Command) and [`Row`](row::Row) |
//! | 4 | the `state` of each subject |
//! | 5 | `ledger`: the [`Ledger`] itself |
//! | 6 | the `rules` of each subject, which may call each other |
//! | 7 | `dispatch`: from a proposal to its rule |
//! | 8 | [`invariants`], and those of each subject |
//!
//! Reading order: [`catalogue`], then [`seat`], then [`Ledger`] and `dispatch`. The scripts in `tests/scripts` show the
//! rules in use.
//!
//! # The ledger is a value in memory
//!
//! The replicated state is an ordinary Rust value: ordered maps with indexes. An entry contains a time and a batch of
//! commands, and `apply` returns one outcome for each command. The ledger keeps a digest of its rows. Running nodes
//! compare their digests at equal positions, and every load and snapshot is checked against the digest that was stored
//! with it.
//!
//! One table declares each command with its feature. `Cluster::propose` refuses a command that is too new for the
//! cluster, or that contains something too new. A plan, a license, a grant, a loan and an acquire each have one command
//! with a list of settings, so a new setting is one variant. Older commands are converted where they enter `apply`, and
//! the rules see one shape (decision 44).
//!
//! Acquires and loans take one path, `request_seat`. `SeatBudget` counts all seats, and `Due` lists everything that can
//! expire. No command holds the ledger for long: a command that ends thousands of sessions takes effect at once, and
//! later ticks remove the rows.
//!
//! # Retries are safe
//!
//! Every acquire has a `request_id`. The session's secret id is a keyed hash of the license, the fingerprint, the
//! instance and this id, so a repeated request finds the same session. Refusals and the results of administrative calls
//! are stored for ten minutes of session time. Each command has a `not_after`, so a late duplicate is rejected. A
//! request with an unknown outcome can therefore always be repeated.

mod base;
mod dispatch;
pub mod invariants;
mod ledger;
mod schema;

pub mod activation;
pub mod catalogue;
pub mod cluster;
pub mod document;
pub mod erasure;
pub mod history;
pub mod loan;
pub mod meter;
pub mod people;
pub mod sale;
pub mod seat;
pub mod sharing;
pub mod site;

pub use base::{actor, consistency, digest, encoding, id, join, merkle, time, version, write};
pub use ledger::{Change, ChangePosition, Changes, HashedRows, Ledger, RESULT_BYTES, RecentChanges};
pub use schema::{answer, audit, command, meta, outcome, row};

use base::{bulk, by_hash, footprint, packed, schedule, sha256, tag_table};
use schema::{reject, validate};
