//! Tests the command line with the real executable and a real server.
//!
//! `transcripts` contains commands with their exact output. The other files have single tests.

#![allow(clippy::unwrap_used, reason = "tests may panic")]
#![allow(
    clippy::disallowed_methods,
    reason = "these tests wait for real processes, in real time"
)]

mod arguments;
mod backup;
mod bench;
mod bootstrap;
mod certificates;
mod cluster;
mod configuration;
mod connections;
mod consequences;
mod descriptors;
mod dev;
mod failures;
mod founding;
mod import;
mod limits;
mod login;
mod long_lists;
mod lost_access;
mod mistakes;
mod node;
mod pasted;
#[path = "../kit/ports.rs"]
mod ports;
mod proxy;
mod recovery;
mod renewing;
mod repeats;
mod rules;
mod run;
mod transcripts;
mod upgrade;
mod usher;
mod verify;
