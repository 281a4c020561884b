//! Reads a user's file that can contain names, in the encoding that the user chooses.

use std::fmt::Display;
use std::path::Path;

use anyhow::{Context, anyhow};
use clap::Args;
use pasted::{Encoding, Fault};

use super::Failure;
use super::consequence::choose;
use super::output::remark;

/// The encodings that a person can choose at a terminal. The console offers the same ones.
const OFFERED: [(&str, &str); 10] = [
    ("windows-1252", "Western European"),
    ("windows-1250", "Central European"),
    ("windows-1251", "Cyrillic"),
    ("windows-1253", "Greek"),
    ("windows-1254", "Turkish"),
    ("macintosh", "Older Mac"),
    ("shift_jis", "Japanese"),
    ("gbk", "Simplified Chinese"),
    ("big5", "Traditional Chinese"),
    ("euc-kr", "Korean"),
];

#[derive(Debug, Clone, Copy, Args)]
pub(super) struct TextFile {
    /// The file's encoding, such as windows-1252, if it is not UTF-8 and has no byte order mark [default: asked at a
    /// terminal]
    #[arg(long, value_name = "NAME")]
    encoding: Option<Encoding>,
}

impl TextFile {
    /// Reads the file at `path`, which the user gave with `flag`.
    pub(super) fn read(self, flag: &'static str, path: &Path) -> Result<String, Failure> {
        let (bytes, name) = (pasted::read_bytes(path).context(flag)?, path.display());
        let text = pasted::decode(&bytes, self.encoding(&name, &bytes)?);
        Ok(text.map_err(|fault| anyhow!("{flag}: {name} {fault}"))?.to_string())
    }

    /// The encoding that the user names. If the file needs one and the flag is missing, a person is asked.
    pub(super) fn encoding(self, name: &impl Display, bytes: &[u8]) -> Result<Option<Encoding>, Failure> {
        if self.encoding.is_some() || pasted::decode(bytes, None) != Err(Fault::NotUtf8) {
            return Ok(self.encoding);
        }
        let readable = |(label, region): (&'static str, &str)| {
            let text = pasted::decode(bytes, label.parse().ok()).ok()?;
            Some((label, format!("{region} ({label}): {}", sample(&text))))
        };
        let (labels, options): (Vec<_>, Vec<_>) = OFFERED.into_iter().filter_map(readable).unzip();
        let question = format!("{name} is not saved as UTF-8. In which encoding are its words correct?");
        let place = choose(&question, &options)?.with_context(|| {
            format!(
                "{name} is not saved as UTF-8. Save it as UTF-8, or name its encoding, such as \
                 --encoding windows-1252 for Western Europe."
            )
        })?;
        remark(&format!("Next time, --encoding {} gives this answer.", labels[place]));
        Ok(labels[place].parse().ok())
    }
}

/// The first words that have a character outside ASCII.
fn sample(text: &str) -> String {
    let words = text.split(|it: char| it.is_ascii() && !it.is_ascii_alphanumeric());
    let words: Vec<_> = words.filter(|word| !word.is_ascii()).take(8).collect();
    pasted::excerpt(&words.join(" ")).replace(|it| !pasted::is_readable(it), "\u{fffd}")
}
