//! The server of usher: it assembles a node from the crates below this folder.
//!
//! It must never decide about seats: the crate `ledger` does that, and the crate `raft` replicates the decisions.
//!
//! Reading order: [`server`] starts a node, and [`routes`] joins the subjects of its API. [`cluster`] has the calls about
//! nodes, [`ops`] the probes and metrics, and `console` the web UI.
//!
//! `cluster::ends` lists what ends unless a person renews it, and `cluster::signers` lists which nodes can serve
//! applications. Both use the later of the cluster clock and the majority's system clocks (decision 54).

pub mod cluster;
mod console;
mod fallback;
mod openapi;
pub mod ops;
pub mod recovery;
pub mod routes;
pub mod server;
