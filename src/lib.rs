//! The command line of usher. It starts the server, which is in the folder `server`, or calls its API.
//!
//! It must never decide about seats. Reading order: [`cli`] has the commands, and `client` the API client that they
//! use; [`bench`](mod@bench) and [`demo`] are the two largest commands.

pub mod bench;
pub mod cli;
mod client;
pub mod demo;
mod splitmix;
