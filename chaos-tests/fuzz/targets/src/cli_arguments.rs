//! Command-line arguments, one per line, without `usher`.
//!
//! Property: they are accepted, or rejected with a message, and the result is always the same. No command is executed.

use std::ffi::OsString;
use std::os::unix::ffi::OsStringExt as _;

/// Checks the property.
pub fn check(bytes: &[u8]) {
    let arguments = || {
        let typed = bytes
            .split(|byte| *byte == b'\n')
            .filter(|argument| !argument.is_empty());
        let typed = typed.map(|argument| OsString::from_vec(argument.to_vec()));
        std::iter::once(OsString::from("usher")).chain(typed)
    };
    match usher_cli::cli::understood(arguments()) {
        Ok(_) => assert!(usher_cli::cli::understood(arguments()).is_ok()),
        Err(told) => assert_ne!(told.trim(), ""),
    }
}
