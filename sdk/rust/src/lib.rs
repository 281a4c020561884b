#![doc = include_str!("../README.md")]
// Reading order: `options` and `seat` are what applications use. `protocol` decides everything and does no I/O; `engine`
// runs it on one thread, with `exchange` and `net` for the calls and `files` for the state directory. On an
// activated machine, `permit` takes the place of `protocol`. `meter` has a separate thread. The rules are those
// of `sdk/spec`, which the Python client follows too.

#[cfg(not(any(feature = "ring", feature = "aws-lc")))]
compile_error!("enable the feature `ring` or `aws-lc` of usher-client");

mod activation;
mod allowance;
mod attempts;
mod backend;
mod borrowing;
mod clock;
mod digest;
mod doctor;
mod engine;
mod entitlements;
mod error;
mod exchange;
mod files;
mod identity;
mod login;
mod machine;
mod machines;
mod meter;
mod net;
mod options;
mod own_loan;
mod permit;
mod product_file;
mod progress;
mod protocol;
mod release_date;
mod seat;
mod settings;
mod start;
mod start_context;
mod system;
mod terms;
#[cfg(feature = "testing")]
pub mod testing;
mod usage;
mod user_token;
mod variables;
mod warnings;
mod working;

pub use activation::Activation;
pub use backend::{Expected, VerifiedToken, verify_token};
pub use borrowing::{Borrowing, Loan};
pub use doctor::{Diagnosis, Finding, Verdict};
pub use error::{Error, ErrorAction, ErrorKind};
pub use login::{Login, PendingLogin};
pub use meter::{Balance, Reservation};
pub use options::Options;
pub use protocol::{State, StateChange};
pub use seat::{Entitlement, Seat};
#[doc(hidden)]
pub use system::spawn;
pub use terms::LicenseInfo;
pub use working::Working;

/// The version of this client.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");
