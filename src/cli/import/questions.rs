//! The values of a table that can mean two things, and who gains and loses by its import.

use anyhow::anyhow;
use serde_json::{Value, json};

use crate::cli::consequence::{Consequence, choose};
use crate::cli::output::remark;
use crate::cli::{Answered, Failure};
use crate::client::api::{ImportAnswer, ImportQuestion, ImportReport};

/// Asks a person each question of a report, and returns the answers as `values` of a request.
pub(super) fn ask(report: &ImportReport) -> Result<Vec<Value>, Failure> {
    let mut values = Vec::new();
    for question in report.questions() {
        let answers = question.answers();
        let effects: Vec<_> = answers.iter().map(ImportAnswer::effect).collect();
        if let Some(answer) = choose(&question.text(), &effects)?.map(|at| &answers[at]) {
            remark(&format!("Next time, {} gives this answer.", flag(&question, answer)));
            values.push(json!({"heading": question.heading(), "value": question.value(), "means": answer.means()}));
        }
    }
    Ok(values)
}

/// Fails if a report has an open question, because a guess would decide which keys work.
pub(super) fn require_none(report: &ImportReport) -> Answered {
    if report.questions().is_empty() {
        return Ok(());
    }
    write_flags(report);
    let advice = "add one of these flags for each value, or --yes for the first of each";
    Err(anyhow!("the table has values that can mean two things; nothing was imported\nnext: {advice}").into())
}

/// Names the flags that decide each open question.
pub(super) fn write_flags(report: &ImportReport) {
    for question in report.questions() {
        let with_effect = |answer: &ImportAnswer| format!("{} ({})", flag(&question, answer), answer.effect());
        let flags: Vec<_> = question.answers().iter().map(with_effect).collect();
        remark(&format!("To decide, add {}.", flags.join(" or ")));
    }
}

fn flag(question: &ImportQuestion, answer: &ImportAnswer) -> String {
    let means = answer.means().unwrap_or_else(|| "skip".to_owned());
    format!("--value \"{}:{}={means}\"", question.heading(), question.value())
}

/// The losses of a report, to which a person must agree.
pub(super) fn losses(report: &ImportReport) -> Consequence {
    let mut consequence = Consequence::default();
    for effect in report.effects().iter().filter(|effect| effect.is_loss() == Some(true)) {
        consequence.loss(effect.text());
    }
    consequence
}
