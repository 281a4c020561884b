//! `usher license rules import`: shows the rules for an options file, and applies them on request.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use super::Which;
use super::rules::preview::{consequence, preview};
use super::rules_view::{rules_text, warning};
use crate::cli::cells::{cell, number};
use crate::cli::consequence::{Consent, choose, listed};
use crate::cli::failure::Failure;
use crate::cli::output::{Cell, Output, Page, remark};
use crate::cli::request_body::set;
use crate::cli::text_file::TextFile;
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, LicenseRules, LineNote, Object, TranslatedRules};

#[derive(Debug, Args)]
pub(super) struct Import {
    #[command(flatten)]
    pub(super) which: Which,

    /// The options file
    #[arg(value_parser = parse::path())]
    file: PathBuf,

    #[command(flatten)]
    text: TextFile,

    /// For a license without units: the feature whose lines apply to the seats, and so to the whole product; '' for
    /// none [default: asked at a terminal, otherwise the first in the file]
    #[arg(long, value_name = "NAME")]
    seats_feature: Option<String>,

    /// Replace the license's rules and groups; without it, nothing is changed
    #[arg(long)]
    yes: bool,

    /// Apply the rules even if some lines cannot be translated
    #[arg(long, requires = "yes")]
    partial: bool,
}

impl Import {
    /// Translates the file and, with `--yes`, saves the result. `present` are the license's current rules.
    pub(super) async fn run(self, client: &Client, output: Output, present: &LicenseRules) -> Answered {
        let mut made = self.translate(client).await?;
        let left_out = made.left_out().unwrap_or_default();
        let applies = self.yes && (left_out == 0 || self.partial);
        let mut rules = json!({
            "if_version": present.version(), "patience_seconds": present.patience_seconds(), "combine": true,
            "groups": made.groups(), "rules": made.rules(),
        });
        set(&mut rules, "idle_seconds", made.idle_seconds());
        set(&mut rules, "never_pause", made.never_pause());
        set(&mut rules, "self_borrow", made.self_borrow());
        let preview = preview(client, &self.which.license, &rules).await?;
        let mut warnings = preview.warnings();
        if applies {
            warnings = client
                .call(api::set_rules(&self.which.license, &rules))
                .await?
                .warnings();
        }
        let shown = made.json_mut();
        shown["combine"] = true.into();
        shown["patience_seconds"] = present.patience_seconds().into();
        shown["show_names"] = present.show_names().unwrap_or(false).into();
        shown["applied"] = applies.into();
        shown["warnings"] = json!(warnings);
        output.answer(&made, |page| {
            rules_text(*page, &made.read_as()) + &notes_table(*page, &made)
        })?;
        if let Some(warning) = warning(&made.read_as()) {
            remark(&warning);
        }
        let mut consequence = consequence(&preview, false);
        if let Some(name) = made.seats_feature() {
            consequence.gain(format!(
                "The lines about {name} apply to the seats, and so to the whole product. The file names {}; \
                 --seats-feature chooses another, or with '' none.",
                listed(&made.features())
            ));
        }
        // The call without --yes is the question.
        consequence.confirm(Consent { yes: true })?;
        let replaced = present.rules().len();
        match (self.yes, left_out) {
            _ if applies => remark("The rules were saved. They apply to new requests."),
            (true, _) => {
                remark(&format!(
                    "error: nothing was changed, because lines are left out: {left_out}. Correct them, or add --partial."
                ));
                return Err(Failure::Code(1));
            }
            (false, 0) => remark(&format!(
                "Nothing was changed. --yes replaces the license's rules; it has {replaced}."
            )),
            (false, _) => remark(&format!(
                "Nothing was changed. Lines left out: {left_out}. --yes --partial replaces the license's rules; it has {replaced}."
            )),
        }
        Ok(())
    }

    /// Translates the file. If the server has guessed the feature for the seats, a person chooses it.
    async fn translate(&self, client: &Client) -> Result<TranslatedRules, Failure> {
        let (license, mut body) = (
            &self.which.license,
            json!({"file": self.text.read("FILE", &self.file)?}),
        );
        set(&mut body, "seats_feature", self.seats_feature.clone());
        let made = client.call(api::translate_options(license, &body).reading()).await?;
        let features = made.features();
        if self.seats_feature.is_some() || features.is_empty() {
            return Ok(made);
        }
        let question =
            "The license counts only seats. Which feature is the whole product? Lines about the others are left out.";
        let Some(place) = choose(question, &[&features[..], &["none of them".to_owned()]].concat())? else {
            return Ok(made);
        };
        body["seats_feature"] = features.get(place).map_or("", String::as_str).into();
        Ok(client.call(api::translate_options(license, &body).reading()).await?)
    }
}

fn notes_table(page: Page, made: &TranslatedRules) -> String {
    let row = |note: &LineNote| {
        let result = Cell::new(note.result().replace('_', " "));
        vec![number(note.line()), result, cell(note.text()), cell(note.reason())]
    };
    match made.notes().iter().map(row).collect::<Vec<_>>().as_slice() {
        [] => String::new(),
        notes => "\n".to_owned() + &page.table(&["LINE", "RESULT", "TEXT", "REASON"], notes),
    }
}
