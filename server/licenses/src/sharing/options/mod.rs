//! Translates an options file of FlexNet or RLM into rules, to be saved with `combine`.
//!
//! `lines` splits the text into words, `features` and `subjects` read what a line is about and whom it names, `reader`
//! interprets the line, `differences` says where its rule decides differently, and `lists` puts the rules in order.

mod differences;
mod features;
mod lines;
mod lists;
mod reader;
mod subjects;
#[cfg(test)]
mod tests;

use ledger::sharing::Rules;

pub use lines::{LineNote, LineResult};
pub use reader::Target;

/// The rules for a file.
#[derive(Debug, PartialEq, Eq)]
pub struct Translation {
    pub rules: Rules,
    /// Notes about lines that were left out come first.
    pub notes: Vec<LineNote>,
    /// The idle time, if the file sets one. With 0, applications never pause.
    pub idle_seconds: Option<u32>,
    /// How many seats users may borrow themselves, if the file says so.
    pub self_borrow: Option<u32>,
    /// On a license without units, the file's features. One of them can stand for the seats.
    pub features: Vec<String>,
    /// The feature that stands for the seats.
    pub seats_feature: Option<String>,
}

/// Translates a file.
///
/// # Errors
///
/// The text is not an options file, or exceeds a limit.
pub fn translate(text: &str, target: &Target) -> Result<Translation, String> {
    let lines = lines::read(text)?;
    let mut made = reader::read(&lines, target)?;
    made.notes.sort_by_key(|note| (note.result, note.line));
    Ok(made)
}
