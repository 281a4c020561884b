//! The results of checks. A problem cannot be reported without a remedy.

use serde::Serialize;

use crate::cli::output::{Cell, Page, Style};

/// How serious a finding is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Level {
    Ok,
    Warn,
    Fail,
}

/// What a check found.
#[derive(Debug, Serialize)]
pub(super) struct Finding {
    result: Level,
    detail: String,
    remedy: Option<String>,
}

impl Finding {
    pub(super) fn ok(detail: impl Into<String>) -> Self {
        Self {
            result: Level::Ok,
            detail: detail.into(),
            remedy: None,
        }
    }

    pub(super) fn warn(detail: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            result: Level::Warn,
            detail: detail.into(),
            remedy: Some(remedy.into()),
        }
    }

    pub(super) fn fail(detail: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            result: Level::Fail,
            ..Self::warn(detail, remedy)
        }
    }
}

/// A finding with the name of its check.
#[derive(Debug, Serialize)]
pub(super) struct Checked {
    check: &'static str,
    #[serde(flatten)]
    finding: Finding,
}

/// The findings of all checks.
#[derive(Debug, Default)]
pub(in crate::cli) struct Report(pub(super) Vec<Checked>);

impl Report {
    pub(super) fn add(&mut self, check: &'static str, findings: impl IntoIterator<Item = Finding>) {
        let named = findings.into_iter().map(|finding| Checked { check, finding });
        self.0.extend(named);
    }

    /// The level of the most serious finding.
    pub(super) fn level(&self) -> Level {
        let levels = self.0.iter().map(|checked| checked.finding.result);
        levels.max().unwrap_or(Level::Ok)
    }

    /// A table, with each remedy below its problem.
    pub(in crate::cli) fn in_words(&self, page: Page) -> String {
        let mut rows = Vec::new();
        for Checked { check, finding } in &self.0 {
            let result = match finding.result {
                Level::Ok => Cell::new("ok").styled(Style::Good),
                Level::Warn => Cell::new("warn").styled(Style::Warning),
                Level::Fail => Cell::new("fail").styled(Style::Bad),
            };
            let mut lines = finding.detail.lines().chain(finding.remedy.as_deref());
            let first = lines.next().unwrap_or_default();
            rows.push(vec![result, Cell::new(*check), Cell::new(first)]);
            rows.extend(lines.map(|line| ["", "", line].map(Cell::new).into()));
        }
        page.table(&["RESULT", "CHECK", "DETAIL"], &rows)
    }
}
