//! Starts the command, waits for it, forwards signals and stops it. Each system has a `Supervisor` with the same methods.
#![allow(unsafe_code, reason = "system calls that the standard library does not offer")]

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;
#[cfg(unix)]
mod witness;

#[cfg(unix)]
pub(crate) use unix::Supervisor;
#[cfg(windows)]
pub(crate) use windows::Supervisor;
