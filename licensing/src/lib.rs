//! The rules of licensing as a pure value: `Ledger::apply(&mut self, &Entry) -> Vec<Applied>`.
//!
//! This crate holds every decision about seats and nothing else. It must never do I/O, read a clock, draw randomness,
//! use floats or depend on hash order: the same entries give the same ledger, byte for byte, on every node and in every
//! replay.
//!
//! Nodes of two releases must also agree, and replaying an old log must give the same result. So a corrected rule keeps its
//! old result until the cluster version shows that every member supports the new one. It checks
//! [`Ledger::has_reached`](ledger::Ledger::has_reached): `if self.has_reached(V3) { corrected } else { as_before }`.
//!
//! Reading order: [`command`] (commands), [`outcome`] (their results), [`catalogue`], [`assignment`], [`session`],
//! [`temporary`], [`person`], [`identity`], [`retention`], [`document`], [`cluster`] and [`epoch`] (the stored types),
//! [`seats`] (the seat limit), [`version`] (what mixed clusters may use),
//! [`machine`] (marks), [`loan`] (borrowed seats), [`activation`] and [`hardware`] (seats without sessions), [`dates`],
//! [`sharing`] (units, queue and rules), [`token_room`], [`site`] (grants), [`ledger`] (the state and how it
//! changes), `apply` (the rules, one file per family of commands, `acquire` first), `state` (the tables with their
//! indexes), [`row`] (the encoding of rows), [`audit`] and [`merkle`] (the audit log), [`invariant`] (the invariants).
//! The scripts in `tests/scripts` show all of it in use.

pub mod activation;
pub mod answer;
mod apply;
pub mod assignment;
pub mod audit;
pub mod branding;
pub mod catalogue;
pub mod cluster;
pub mod command;
pub mod consistency;
pub mod dates;
pub mod digest;
pub mod document;
pub mod epoch;
pub mod hardware;
pub mod id;
pub mod identity;
pub mod invariant;
pub mod ledger;
pub mod loan;
pub mod machine;
pub mod merkle;
pub mod meta;
pub mod outcome;
pub mod person;
pub mod retention;
pub mod row;
pub mod seats;
pub mod session;
pub mod sharing;
pub mod site;
mod state;
pub mod temporary;
pub mod time;
pub mod token_room;
pub mod usage;
pub mod version;

use time::Span;

/// How long results and ended sessions are stored, in session time.
pub const REMEMBERED_FOR: Span = Span::from_secs(600);
