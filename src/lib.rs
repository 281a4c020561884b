//! The command line of usher. It starts the server, which is in the folder `server`, or calls its API.
//!
//! It must never decide about seats. Reading order: [`cli`] has the commands, and `client` the API client that they
//! use; [`demo`] is the largest command.

pub mod cli;
mod client;
pub mod demo;
