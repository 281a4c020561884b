//! Properties of every parser of outside input, for any bytes.
//!
//! A target is a file with a function `check(bytes)` that panics if its property does not hold. libFuzzer searches for
//! such bytes (`make fuzz`), and `tests/replay.rs` replays `../corpus` in every test run. This crate is never part of
//! the product. It reaches private parsers through modules named `fuzzing`, which are compiled only for it.
//!
//! Reading order: [`memory`], which all targets use, then any target. `../README.md` lists them.

pub mod cli_arguments;
pub mod config;
pub mod entries;
pub mod http_call;
pub mod ids;
pub mod issuer_claims;
pub mod join_token;
pub mod keys_file;
pub mod license_key;
pub mod memory;
pub mod options_file;
pub mod peer_certificate;
pub mod peer_frame;
pub mod root_file;
pub mod rows;
pub mod session_claims;
pub mod session_token;
pub mod shared_secrets;
mod signing;
pub mod snapshot;
pub mod stored_log;
pub mod stored_value;
pub mod table;
pub mod user_token;
pub mod workbook;

/// A parser with its property.
#[derive(Debug, Clone, Copy)]
pub struct Target {
    /// The target's name, also that of its corpus and its libFuzzer program.
    pub name: &'static str,
    /// Panics if the property does not hold for these bytes.
    pub check: fn(&[u8]),
}

macro_rules! targets {
    ($($name:ident)+) => {
        /// Every target.
        pub const TARGETS: &[Target] = &[$(Target { name: stringify!($name), check: $name::check }),+];
    };
}

targets! {
    cli_arguments config entries http_call ids issuer_claims join_token keys_file license_key options_file peer_certificate peer_frame
    root_file rows session_claims session_token shared_secrets snapshot stored_log stored_value table user_token
    workbook
}

/// Selects a variant by the first byte, for targets that test several kinds of one thing.
fn choose<T: Copy>(kinds: &[T], bytes: &[u8]) -> Option<(T, Vec<u8>)> {
    let (first, rest) = bytes.split_first()?;
    Some((*kinds.get(usize::from(*first))?, rest.to_vec()))
}
