//! Lets the caller decide whether independent work runs on two threads. This crate starts no threads itself.

/// A way to run two functions that only read.
pub trait Join: Copy {
    /// Returns both results.
    fn join<A: Send, B>(self, one: impl Fn() -> A + Sync, other: impl Fn() -> B) -> (A, B);
}

/// Runs the two functions one after the other.
#[derive(Clone, Copy)]
pub(crate) struct InTurn;

impl Join for InTurn {
    fn join<A: Send, B>(self, one: impl Fn() -> A + Sync, other: impl Fn() -> B) -> (A, B) {
        (one(), other())
    }
}
