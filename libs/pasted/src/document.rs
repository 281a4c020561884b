//! JSON documents.

use std::borrow::Cow;

use super::characters::{QUOTES, is_invisible, is_space};

/// A JSON document without the additions of editors, shells and chats: surrounding quotes, curly quotes, unusual
/// spaces, a code block.
pub fn document(text: &str) -> Cow<'_, str> {
    let is_odd = |character: char| straight(character) != Some(character);
    let text: Cow<'_, str> = if text.contains(is_odd) {
        straightened(text).into()
    } else {
        text.into()
    };
    match text {
        Cow::Borrowed(text) => inner(text),
        Cow::Owned(text) => inner(&text).into_owned().into(),
    }
}

/// A text with straight quotes and normal spaces in place of those that an editor substituted.
pub fn straightened(text: &str) -> String {
    text.chars().filter_map(straight).collect()
}

/// The straight character for one that an editor substituted.
fn straight(character: char) -> Option<char> {
    match character {
        '\u{201c}'..='\u{201f}' | '\u{ab}' | '\u{bb}' => Some('"'),
        _ if is_invisible(character) => None,
        _ if is_space(character) => Some(' '),
        _ => Some(character),
    }
}

fn inner(text: &str) -> Cow<'_, str> {
    let text = text.trim();
    let text = in_code_block(text).unwrap_or(text);
    let quoted = QUOTES
        .iter()
        .find_map(|quote| text.strip_prefix(*quote)?.strip_suffix(*quote));
    let text = quoted.map_or(text, str::trim);
    if text.starts_with("{\\\"") {
        text.replace("\\\"", "\"").into()
    } else {
        text.into()
    }
}

/// The text within a code block, after the name of its language.
fn in_code_block(text: &str) -> Option<&str> {
    let inside = text.strip_prefix("```")?.strip_suffix("```")?;
    let is_language = |character: char| character.is_alphanumeric() || character == '_';
    Some(inside.trim_start_matches(is_language).trim())
}
