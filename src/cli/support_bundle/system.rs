//! Describes the operating system and the data directory.

use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::{fs, io};

use ledger::time::At;
use raft::platform::{Clock, SystemClock};
use usher_api::Timestamp;

/// The system files to include, each with the prefix of the lines to take from it.
const SOURCES: [(&str, &str); 6] = [
    ("/etc/os-release", "PRETTY_NAME"),
    ("/proc/sys/kernel/osrelease", ""),
    ("/proc/meminfo", "Mem"),
    ("/proc/loadavg", ""),
    ("/sys/fs/cgroup/memory.max", ""),
    ("/sys/fs/cgroup/cpu.max", ""),
];

pub(super) fn describe() -> String {
    let mut lines = vec![
        format!("usher {} on {}", env!("CARGO_PKG_VERSION"), std::env::consts::ARCH),
        format!("time: {}", Timestamp(At::from_ms(SystemClock.unix_ms()))),
        format!("cores: {}", std::thread::available_parallelism().map_or(0, usize::from)),
    ];
    for (file, start) in SOURCES {
        let text = fs::read_to_string(file).unwrap_or_default();
        let wanted = text.lines().filter(|line| line.starts_with(start));
        lines.extend(wanted.map(|line| format!("{file}: {line}")));
    }
    lines.join("\n")
}

/// Lists a directory without opening its files.
pub(super) fn list(directory: &Path) -> io::Result<String> {
    let mut entries: Vec<fs::DirEntry> = fs::read_dir(directory)?.flatten().collect();
    entries.sort_by_key(fs::DirEntry::file_name);
    let line = |entry: &fs::DirEntry| {
        let (file, name) = (entry.metadata().ok()?, entry.file_name());
        let (mode, owner, bytes) = (file.mode() & 0o7777, file.uid(), file.len());
        Some(format!("{mode:04o} {owner:6} {bytes:12} {}\n", name.display()))
    };
    Ok(entries.iter().filter_map(line).collect())
}
