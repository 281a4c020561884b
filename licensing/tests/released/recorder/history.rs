//! For how long history is kept, and ticks that drop what is older.

use licensing::command::Command;
use licensing::history::SetRetention;
use licensing::time::Span;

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
    // Nothing is dropped for a day after a change; saying the same again is none.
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
    // Nor for a day after a step of the clock by more than two.
    for ms in [2 * DAY.ms(), 2 * DAY.ms() + 1] {
        log.skip(Span::from_ms(ms));
        log.accept(Command::Tick);
        days(&mut log, 2);
    }
    log.finish()
}

/// Days with a tick at each quarter, and one just before and at the end of each.
fn days(log: &mut Recording, days: u64) {
    for _ in 0..days {
        for ms in [DAY.ms() / 4, DAY.ms() / 4, DAY.ms() / 4, DAY.ms() / 4 - 1, 1] {
            log.skip(Span::from_ms(ms));
            log.accept(Command::Tick);
        }
    }
}
