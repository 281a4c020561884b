//! `usher_seat_borrow` and `usher_borrow_*`.

use std::ffi::{c_char, c_int};

use serde_json::{Value, json};
use usher_client::{Loan, Seat};

use crate::boundary::{ErrorOut, Text, guarded, guarded_text, required};
use crate::options::{COptions, read};
use crate::unix_time::seconds;

pub(crate) fn described(loan: &Loan) -> Value {
    let until = (!loan.is_endless).then(|| seconds(loan.until));
    json!({
        "session": loan.session,
        "product": loan.product,
        "plan": loan.plan,
        "until": until,
        "unavailable_meters": loan.unavailable_meters,
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_borrow(seat: Option<&Seat>, days: u32, error: ErrorOut<'_>) -> *mut c_char {
    guarded_text(error, || {
        Ok(Some(described(&required(seat, "seat")?.borrow(days)?).to_string()))
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_borrow_request(options: Option<&COptions>, error: ErrorOut<'_>) -> *mut c_char {
    guarded_text(error, || read(options)?.borrowing()?.request().map(Some))
}

#[unsafe(no_mangle)]
extern "C" fn usher_borrow_import(options: Option<&COptions>, path: Text, error: ErrorOut<'_>) -> *mut c_char {
    guarded_text(error, || {
        let loan = read(options)?.borrowing()?.import_file(path.read("path")?)?;
        Ok(Some(described(&loan).to_string()))
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_borrow_current(options: Option<&COptions>, error: ErrorOut<'_>) -> *mut c_char {
    guarded_text(error, || {
        let loan = read(options)?.borrowing()?.current()?;
        Ok(loan.map(|loan| described(&loan).to_string()))
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_borrow_return(options: Option<&COptions>, error: ErrorOut<'_>) -> *mut c_char {
    guarded_text(error, || {
        Ok(Some(
            read(options)?
                .borrowing()?
                .give_back()?
                .into_iter()
                .map(|code| code + "\n")
                .collect(),
        ))
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_borrow_send(options: Option<&COptions>, code: Text, error: ErrorOut<'_>) -> c_int {
    guarded(error, -1, || {
        read(options)?.send_return_code(code.read("code")?).map(c_int::from)
    })
}
