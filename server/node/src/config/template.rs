//! The commented configuration file that `usher config init` writes.

use std::fmt::Write as _;

use super::settings::{SECTIONS, Setting};
use super::values::Spelling;

const HEAD: &str = "\
# Configuration of an usher node. Lines such as `#name = value` show defaults; remove the #
# to change one. `usher config validate` checks this file, and `usher config show --origin`
# shows the source of each value. Environment variables named USHER_SECTION__KEY override
# this file (USHER_API__LISTEN for api.listen), and flags override both.
";

/// The template: every setting with its meaning and its default.
pub fn template() -> String {
    let mut text = HEAD.to_owned();
    for section in SECTIONS {
        text.push('\n');
        comment(&mut text, section.doc);
        line(&mut text, format_args!("[{}]", section.name));
        for setting in section.settings {
            text.push('\n');
            comment(&mut text, setting.doc);
            wrapped(&mut text, &format!("Expected: {}.", (setting.allowed)()));
            line(&mut text, format_args!("#{} = {}", setting.name, shown(setting)));
        }
    }
    text
}

fn comment(text: &mut String, doc: &[&str]) {
    for sentence in doc {
        line(text, format_args!("#{sentence}"));
    }
}

fn wrapped(text: &mut String, sentence: &str) {
    let mut current = "#".to_owned();
    for word in sentence.split(' ') {
        if current.len() + word.len() >= 120 {
            line(text, format_args!("{current}"));
            current.truncate(1);
        }
        current.extend([" ", word]);
    }
    line(text, format_args!("{current}"));
}

fn line(text: &mut String, content: std::fmt::Arguments<'_>) {
    writeln!(text, "{content}").expect("writing to a string cannot fail");
}

fn shown(setting: &Setting) -> String {
    let default = (setting.default)();
    let value = if default.is_empty() {
        setting.example.to_owned()
    } else {
        default
    };
    match setting.spelling {
        Spelling::Text | Spelling::List => format!("{value:?}"),
        Spelling::Number | Spelling::Boolean => value,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{FileSource, Sources};

    fn resolve(text: &str) -> Result<Vec<(String, String)>, String> {
        let directory = tempfile::tempdir().expect("a temporary directory");
        let path = directory.path().join("usher.toml");
        std::fs::write(&path, text).expect("the directory can be written");
        let sources = Sources {
            file: FileSource::Named(path),
            environment: Vec::new(),
            flags: Vec::new(),
        };
        let resolved = sources.resolve().map_err(|errors| errors.to_string())?;
        Ok(resolved
            .shown
            .into_iter()
            .map(|shown| (shown.key, shown.value))
            .collect())
    }

    #[test]
    fn unedited_template_gives_the_default_configuration() {
        assert_eq!(resolve(&template()), resolve(""));
    }

    #[test]
    fn the_template_with_every_comment_sign_removed_is_valid() {
        let is_setting = |line: &str| line.starts_with('#') && !line.starts_with("# ");
        let template = template();
        let bare = |line| if is_setting(line) { &line[1..] } else { line };
        let text: Vec<&str> = template.lines().map(bare).collect();
        let settings = resolve(&text.join("\n")).expect("defaults and examples are allowed");
        assert!(settings.iter().all(|(_, value)| !value.is_empty()), "{settings:?}");
    }

    #[test]
    fn template_lines_have_at_most_120_characters() {
        for line in template().lines() {
            assert!(line.chars().count() <= 120, "{line}");
        }
    }
}
