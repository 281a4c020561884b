//! Records those golden scripts of the release that raise the cluster to the release's version.

use std::fs;

use crate::format::Log;
use crate::log::{Recording, VERSION};
use crate::script::run_with_log;

pub(crate) fn record() -> Vec<Log> {
    let folder = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/scripts"));
    let files = folder.expect("the release has scripts").flatten();
    let raise = format!("\nraise-version {VERSION}\n");
    let mut logs: Vec<_> = files
        .filter_map(|file| {
            let script = fs::read_to_string(file.path()).expect("a script is text");
            let (_, entries) = script.contains(&raise).then(|| run_with_log(&script))?;
            let mut log = Recording::at_first_version(&file.file_name().to_string_lossy());
            for entry in &entries {
                log.apply(entry);
            }
            Some(log.finish())
        })
        .collect();
    logs.sort_by(|one, other| one.name.cmp(&other.name));
    logs
}
