//! Warns about loans that still hold a seat after their end date, because of an outage or a restore.

use ledger::Ledger;
use ledger::time::Span;

/// Returns a warning if loans are overdue. The cluster does not free their seats, because its clock may be wrong.
pub(super) fn warning(ledger: &Ledger) -> Option<String> {
    let mut overdue = ledger.loans_ended_for(Span::from_secs(86_400));
    let license = overdue.next()?.license;
    let which = match overdue.count() {
        0 => format!("A loan of {license} has ended and still holds its seat"),
        more => format!(
            "{} loans have ended and still hold seats, one of them of {license}",
            more + 1
        ),
    };
    Some(format!(
        "{which}, because the time of an outage or since a backup does not count. `usher license loans` lists the \
         dates, and `usher license write-off` frees a seat."
    ))
}
