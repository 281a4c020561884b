//! Translates an options file of FlexNet or RLM into rules that combine.
//!
//! `lines` splits the text into words, `subjects` reads whom a line names, `reader` what it says, and `lists` puts the rules
//! into their order.

mod lines;
mod lists;
mod reader;
mod subjects;
#[cfg(test)]
mod tests;

use licensing::sharing::Rules;

pub use lines::{LineNote, LineResult};
pub use reader::Target;

/// The rules for a file, and the notes: first those for lines that are left out.
///
/// # Errors
///
/// Why the text is no options file, or which limit it exceeds.
pub fn translate(text: &str, target: &Target) -> Result<(Rules, Vec<LineNote>), String> {
    let lines = lines::read(text)?;
    let (rules, mut notes) = reader::read(&lines, target)?;
    notes.sort_by_key(|note| (note.result, note.line));
    Ok((rules, notes))
}
