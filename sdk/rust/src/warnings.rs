//! The warnings of a seat. Each goes to the log, and to the seat for which the thread works.

use std::cell::Cell;
use std::mem::ManuallyDrop;
use std::sync::{Arc, Mutex, PoisonError};

const WARNINGS_MAX: usize = 16;

macro_rules! warning {
    ($($argument:tt)*) => {
        $crate::warnings::add(&format!($($argument)*))
    };
}
pub(crate) use warning;

thread_local! {
    // Without a destructor, which could run after a plug-in is unloaded.
    static CURRENT: Cell<Option<ManuallyDrop<Warnings>>> = const { Cell::new(None) };
}

#[derive(Clone, Default)]
pub(crate) struct Warnings(Arc<Mutex<Vec<String>>>);

impl Warnings {
    /// Does the work, and keeps its warnings.
    pub(crate) fn collect<T>(&self, work: impl FnOnce() -> T) -> T {
        let before = CURRENT.replace(Some(ManuallyDrop::new(self.clone())));
        let result = work();
        drop(CURRENT.replace(before).map(ManuallyDrop::into_inner));
        result
    }

    pub(crate) fn all(&self) -> Vec<String> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

pub(crate) fn add(text: &str) {
    log::warn!("{text}");
    let current = CURRENT.take();
    if let Some(warnings) = &current {
        let sentence = format!("{}.", text.trim_end_matches('.'));
        let mut all = warnings.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.len() < WARNINGS_MAX && !all.contains(&sentence) {
            all.push(sentence);
        }
    }
    CURRENT.set(current);
}
