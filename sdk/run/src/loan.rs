//! `--borrow`, which users leave in the command that starts their application.

use std::time::{Duration, SystemTime};

use usher_client::{Error, Loan, Options, Seat};

use crate::notice::remark;

/// Most starts on a loan make no call: it is extended only after this part of a day for each of its days.
const EXTENDED_AFTER: Duration = Duration::from_hours(3);

/// Borrows the seat, or extends its loan. A loan that cannot be extended, as on the trip itself, is used as it is.
pub(crate) fn borrow(options: &Options, seat: &Seat, days: u32) -> Result<Loan, Error> {
    let current = options.borrowing()?.current()?;
    let Some(current) = current.filter(|loan| seat.session().as_ref() == Some(&loan.session)) else {
        return seat.borrow(days);
    };
    let is_recent = current.until + EXTENDED_AFTER * days >= SystemTime::now() + Duration::from_hours(24) * days;
    if is_recent {
        return Ok(current);
    }
    Ok(seat.borrow(days).unwrap_or_else(|error| {
        remark(&format!("warning: the loan was not extended. {}", error.user_message()));
        current
    }))
}
