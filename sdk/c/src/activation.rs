//! `usher_machines`, `usher_deactivate` and `usher_forget_key`.

use std::ffi::{c_char, c_int};

use crate::boundary::{ErrorOut, guarded, guarded_text};
use crate::machines::listed;
use crate::options::{COptions, read};

#[unsafe(no_mangle)]
extern "C" fn usher_machines(options: Option<&COptions>, error: ErrorOut<'_>) -> *mut c_char {
    guarded_text(error, || Ok(Some(listed(&read(options)?.machines()?).to_string())))
}

#[unsafe(no_mangle)]
extern "C" fn usher_deactivate(options: Option<&COptions>, error: ErrorOut<'_>) -> c_int {
    guarded(error, -1, || read(options)?.deactivate().map(c_int::from))
}

#[unsafe(no_mangle)]
extern "C" fn usher_forget_key(options: Option<&COptions>, error: ErrorOut<'_>) -> bool {
    guarded(error, false, || read(options)?.forget_key().map(|()| true))
}
