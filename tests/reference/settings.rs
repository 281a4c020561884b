//! The page of settings, from the template of `usher config init`.

use usher_node::config::{FileSource, Sources};

use crate::table;

pub(crate) fn page() -> String {
    let template = usher_node::config::template();
    let parts: Vec<(String, &str)> = template.split("\n\n").skip(1).map(comment_and_line).collect();
    let sections = parts.chunk_by(|_, (_, line)| !line.starts_with('[')).map(|section| {
        let ((about, heading), settings) = section.split_first().unwrap();
        let heading = heading.trim_matches(['[', ']']);
        let rows = settings.iter().map(|(comment, line)| {
            let key = format!("{heading}.{}", line[1..].split_once(" = ").unwrap().0);
            [format!("`{key}`"), default(&key), comment.clone()]
        });
        format!(
            "## {heading}\n\n{about}\n\n{}",
            table(["setting", "default", "meaning"], rows)
        )
    });
    sections.collect::<Vec<_>>().join("\n\n")
}

fn comment_and_line(part: &str) -> (String, &str) {
    let (comment, line) = part.trim_end().rsplit_once('\n').unwrap();
    (comment["# ".len()..].replace("\n#", ""), line)
}

/// Returns a setting's real default. The template cannot be used, because it shows an example if there is no default.
fn default(key: &str) -> String {
    let empty = tempfile::NamedTempFile::new().unwrap();
    let sources = Sources {
        file: FileSource::Named(empty.path().to_owned()),
        environment: Vec::new(),
        flags: Vec::new(),
    };
    let mut all = sources.resolve().unwrap().shown.into_iter();
    let set = all.find(|shown| shown.key == key && !shown.value.is_empty());
    set.map_or_default(|shown| format!("`{}`", shown.value))
}
