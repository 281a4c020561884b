//! The decisions about shared licenses.
//!
//! Reading order: `demand` (what a request costs), `room` (whether it fits), `admit` (grant, ticket or refusal),
//! `holding` (its start and end), `tickets` and `serve` (the queue), then the commands of operators: `units`, `rules`
//! and `site`.

mod admit;
mod demand;
mod holding;
mod room;
mod rules;
mod serve;
mod site;
mod tickets;
mod units;

pub(crate) use admit::Shared;
pub(crate) use room::{Candidate, Room};
