//! Messages for the user on standard error.

use std::collections::BTreeSet;
use std::io::Write;
use std::sync::Mutex;

use log::{Level, LevelFilter, Log, Metadata, Record};
use trust::{Expectations, RootSet, UnixSeconds};
use usher_client::{Loan, Seat};

/// Writes a line to standard error. Control characters are replaced, so that a server's text cannot control the
/// terminal.
pub fn remark(text: &str) {
    let is_harmful =
        |character: char| character != '\n' && (character.is_control() || pasted::changes_layout(character));
    let _ = writeln!(std::io::stderr().lock(), "{}", text.replace(is_harmful, "\u{fffd}"));
}

/// Writes the client's warnings to standard error from now on, unless the program has its own logger.
pub(crate) fn show_warnings() {
    static WARNINGS: Warnings = Warnings(Mutex::new(BTreeSet::new()));
    if log::set_logger(&WARNINGS).is_ok() {
        log::set_max_level(LevelFilter::Warn);
    }
}

/// The warnings that were shown. Each is shown once, and those of other libraries are left out.
struct Warnings(Mutex<BTreeSet<String>>);

impl Log for Warnings {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.level() <= Level::Warn && metadata.target().starts_with("usher_client")
    }

    fn log(&self, record: &Record<'_>) {
        if self.enabled(record.metadata()) {
            let line = format!("warning: {}.", record.args().to_string().trim_end_matches('.'));
            if self.0.lock().is_ok_and(|mut shown| shown.insert(line.clone())) {
                remark(&line);
            }
        }
    }

    fn flush(&self) {}
}

/// Says that the command starts on a trial, so that a buyer whose key is not found notices it before the trial ends.
pub(crate) fn tell_of_trial(seat: &Seat) {
    if !seat.is_trial() {
        return;
    }
    let left = match seat.days_left() {
        Some(1) => ", with 1 day left".to_owned(),
        Some(days) => format!(", with {days} days left"),
        None => String::new(),
    };
    let variable = seat.variable("USHER_LICENSE_KEY");
    let shop = seat.renewal_url().map(|page| format!(" Get a license at {page}."));
    remark(&format!(
        "The command runs on a trial{left}. To use a license, set {variable} to its key.{}",
        shop.unwrap_or_default()
    ));
}

/// Says how long the seat is borrowed, and what does not work during that time.
pub(crate) fn tell_of_loan(loan: &Loan) {
    if let Ok(end) = jiff::Timestamp::try_from(loan.until) {
        remark(&format!(
            "The seat is borrowed until {}.",
            end.strftime("%Y-%m-%d %H:%M UTC")
        ));
    }
    if !loan.unavailable_meters.is_empty() {
        let names = loan.unavailable_meters.join(", ");
        remark(&format!("warning: these meters do not work during the loan: {names}."));
    }
}

/// Warns that answers are not verified. This is only a warning, so that scripts written before `--root` existed keep
/// running, even if another application's `USHER_ROOT` is set.
pub(crate) fn warn_of_missing_root(token: &str, chain: &[String]) {
    let variable = std::env::var("USHER_ROOT")
        .ok()
        .filter(|text| !pasted::name(text).is_empty());
    if variable.is_some_and(|root| !is_signed_under(&root, token, chain)) {
        remark(
            "warning: the server's answer is not signed under USHER_ROOT. With --root, the command would not start.",
        );
    } else {
        remark("warning: without --root, answers are not verified, and the command cannot start offline.");
    }
}

fn is_signed_under(root: &str, token: &str, chain: &[String]) -> bool {
    let parse = |text: &str| RootSet::parse(&pasted::document(text)).ok();
    let roots = parse(root).or_else(|| parse(&pasted::read_file(&pasted::path(root)).ok()?));
    roots.is_some_and(|roots| {
        trust::verify_session(token, chain, &roots, &Expectations::at(UnixSeconds::new(0))).is_ok()
    })
}
