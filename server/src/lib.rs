//! The server of usher: the API, the settings and the key files.
//!
//! It turns requests into commands for the ledger, and outcomes into responses and signed tokens. It must never decide
//! about seats: the crate `licensing` does that, and the crate `raft` replicates the decisions.
//!
//! Reading order: [`server`] assembles a node; [`api`] is the HTTP API, and `console` the web UI; `analytics`
//! calculates figures from the history; [`keys`], [`keyed_hash`] and [`signer`] handle secrets; [`founding`] and
//! [`joining`] create a node, [`bootstrap`] does so without a command, and [`vendor_root`] and [`private_files`] write
//! its files.

mod analytics;
pub mod api;
pub mod audit_export;
pub mod backups;
pub mod billing;
pub mod bootstrap;
mod cipher;
pub mod config;
mod console;
pub mod documents;
mod email;
pub mod encrypted;
pub mod founding;
mod identity;
pub mod joining;
pub mod keyed_hash;
pub mod keys;
pub mod limits;
pub mod listener;
pub mod lost_access;
pub mod mail;
pub mod networks;
pub mod ops;
mod outbox;
pub mod private_files;
pub mod recovery;
pub mod sealing;
pub mod server;
pub mod sign_up;
pub mod signer;
pub mod sites;
pub mod telemetry;
pub mod tls;
pub mod vendor_root;
pub mod webhooks;
pub mod workers;
pub mod x509;
