//! Retention settings, and the ticks that delete older history.

use ledger::command::Command;
use ledger::history::SetRetention;
use ledger::time::Span;

use crate::format::Log;
use crate::log::Recording;
use crate::values::DAY;

pub(crate) fn record() -> Log {
    let mut log = Recording::start("history");
    let valid = SetRetention {
        if_version: Some(0),
        session_days: Some(7),
        usage_days: Some(31),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.session_days = Some(6),
            |asked| asked.session_days = Some(36_501),
            |asked| asked.usage_days = Some(30),
            |asked| asked.usage_days = Some(36_501),
            |asked| asked.if_version = Some(1),
        ],
        Command::SetRetention,
    );
    log.accept(Command::SetRetention(valid));
    days(&mut log, 2);
    // Nothing is deleted for a day after a change. Setting the same values again does not count as a change.
    let later = |session_days, usage_days| {
        Command::SetRetention(SetRetention {
            if_version: None,
            session_days,
            usage_days,
        })
    };
    log.accept(later(Some(7), Some(31)));
    days(&mut log, 2);
    log.accept(later(Some(36_500), None));
    days(&mut log, 2);
    log.accept(later(None, Some(36_500)));
    log.accept(later(Some(8), Some(40)));
    // Nothing is deleted for a day after the clock has stepped by more than two days.
    for ms in [2 * DAY.ms(), 2 * DAY.ms() + 1] {
        log.skip(Span::from_ms(ms));
        log.accept(Command::Tick);
        days(&mut log, 2);
    }
    log.finish()
}

/// Lets days pass, with a tick after each quarter of a day and one more just before the day ends.
fn days(log: &mut Recording, days: u64) {
    for _ in 0..days {
        for ms in [DAY.ms() / 4, DAY.ms() / 4, DAY.ms() / 4, DAY.ms() / 4 - 1, 1] {
            log.skip(Span::from_ms(ms));
            log.accept(Command::Tick);
        }
    }
}
