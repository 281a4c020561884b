//! The C interface of `usher-client`. `include/usher.h` documents every function; this crate has no protocol logic.
//!
//! Pointers to objects are written as `Option<&T>` and `Option<Box<T>>`, which have the same representation. So null is
//! `None`, and only `boundary` and the runtimes' entries in `bridge` touch raw pointers. Every function that does work
//! catches panics.
#![allow(unsafe_code, reason = "exports for C, and texts from C")]

mod activation;
mod borrow;
mod boundary;
#[cfg(feature = "bindings")]
mod bridge;
mod error;
mod journal;
mod login;
mod machines;
mod meter;
mod options;
mod seat;
#[cfg(feature = "testing")]
mod testing;
mod unix_time;
mod working;
