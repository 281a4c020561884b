//! The cells that can mean two things. The import takes the first meaning, and reports the other, so that the command
//! line and the console can ask.

use std::collections::{BTreeMap, BTreeSet};

use spreadsheet::letters;

use super::lists::named_rows;
use super::report::{ImportAnswer, ImportQuestion, ImportReport, LISTED_MAX};
use super::request::{VALUE_CHARS_MAX, ValueChoice, canonical};

/// A text that the request's `values` can put into a cell, and its effect. Without a text, the row is left out.
pub(super) type Answer = (Option<&'static str>, &'static str);

pub(super) const WORKS: Answer = (Some("active"), "the keys work");
pub(super) const BLOCKED: Answer = (Some("suspended"), "the keys do not work");
pub(super) const RUNS_OUT: Answer = (Some("cancelled"), "the keys work until their end");
pub(super) const YES_WORKS: Answer = (Some("yes"), WORKS.1);
pub(super) const NO_BLOCKS: Answer = (Some("no"), BLOCKED.1);
pub(super) const LEFT_OUT: Answer = (None, "the rows are left out as unpaid");
pub(super) const NEW_KEY: Answer = (Some("-"), "these are separate memberships, and get new keys");
pub(super) const NO_KEY_LEFT_OUT: Answer = (None, "all rows without a key are left out");
pub(super) const NO_LIMIT: Answer = (Some("unlimited"), "the licenses have unlimited seats");
pub(super) const NO_SEATS: Answer = (Some("no-seats"), "the licenses have 0 seats and refuse everybody");
pub(super) const PLAN_SEATS: Answer = (Some("-"), "new licenses have the seats of their plan");
pub(super) const KEEPS_END: Answer = (Some("-"), "existing licenses keep their end");
pub(super) const NO_END: Answer = (Some("never"), "the licenses never end");

/// A heading, and a value under it.
type Cell = (String, String);

/// The answers and the rows for each cell.
#[derive(Default)]
pub(super) struct Questions(BTreeMap<Cell, ([Answer; 2], BTreeSet<u64>)>);

impl Questions {
    pub(super) fn add(&mut self, row: u64, heading: &str, value: &str, answers: [Answer; 2]) {
        if value.len() <= VALUE_CHARS_MAX {
            let question = self.0.entry((heading.to_owned(), canonical(value)));
            question.or_insert((answers, BTreeSet::new())).1.insert(row);
        }
    }

    /// Adds the questions about the report's licenses to the report, each with a note, unless `choices` answer them.
    pub(super) fn report(self, choices: &[ValueChoice], report: &mut ImportReport) {
        let imported: BTreeSet<_> = report.licenses.iter().map(|license| license.row).collect();
        for ((heading, value), (answers, mut rows)) in self.0.into_iter().take(LISTED_MAX) {
            let is_answer = |choice: &ValueChoice| {
                let mut texts = choice.means.iter().chain([&choice.value]);
                letters(&choice.heading) == letters(&heading) && texts.any(|text| canonical(text) == value)
            };
            rows.retain(|row| imported.contains(row));
            if rows.is_empty() || choices.iter().any(is_answer) {
                continue;
            }
            let cell = match &*value {
                "" => "An empty cell".to_owned(),
                value => format!("`{value}`"),
            };
            let text = format!("{cell} in {heading} can mean two things: {}.", named_rows(&rows));
            report
                .notes
                .push(format!("{text} Unless you decide otherwise, {}.", answers[0].1));
            let answers = answers.map(|(means, effect)| ImportAnswer { means, effect }).into();
            report.questions.push(ImportQuestion {
                heading,
                value,
                text,
                answers,
            });
        }
    }
}
