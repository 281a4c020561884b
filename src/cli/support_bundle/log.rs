//! The last lines of the server's log. Lines of other programs are left out, because the same file may contain the
//! secrets that `usher init` printed.

use std::collections::VecDeque;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::process::Command;

use jiff::Timestamp;

const LINES_MAX: usize = 5_000;

/// The text that replaces the log if no line of the server was found.
pub(super) const NOT_FOUND: &str = "(no log was found; name its file with --log)";

/// Reads a file, standard input for `-`, or else the journal.
pub(super) fn read(file: Option<&Path>) -> io::Result<String> {
    match file {
        Some(file) if file == Path::new("-") => last_lines(io::stdin().lock()),
        Some(file) => last_lines(BufReader::new(File::open(file)?)),
        None => {
            let lines = format!("--lines={LINES_MAX}");
            let journal = Command::new("journalctl")
                .args(["--unit=usher", "--output=cat", &lines])
                .output();
            last_lines(&journal.map_or_default(|journal| journal.stdout)[..])
        }
    }
}

/// Reads the next line. Of a very long line, only the beginning is returned.
fn next_line(log: &mut impl BufRead) -> io::Result<Option<String>> {
    const LINE_BYTES_MAX: u64 = 64 << 10;
    let mut line = Vec::new();
    if io::Read::take(&mut *log, LINE_BYTES_MAX).read_until(b'\n', &mut line)? == 0 {
        return Ok(None);
    }
    if line.pop_if(|last| *last == b'\n').is_none() {
        log.skip_until(b'\n')?;
    }
    Ok(Some(String::from_utf8_lossy(&line).into_owned()))
}

fn last_lines(mut log: impl BufRead) -> io::Result<String> {
    let (mut kept, mut others, mut follows_panic) = (VecDeque::new(), 0_u64, false);
    while let Some(line) = next_line(&mut log)? {
        let is_panic = line.starts_with("thread '") && line.contains(" panicked at ");
        if is_panic || follows_panic || is_of_server(&line) {
            kept.push_back(line);
        } else {
            others += 1;
        }
        follows_panic = is_panic;
        if kept.len() > LINES_MAX {
            kept.pop_front();
        }
    }
    if kept.is_empty() {
        kept.push_back(NOT_FOUND.to_owned());
    }
    if others > 0 {
        kept.push_back(format!("({others} lines in other formats were left out)"));
    }
    Ok(Vec::from(kept).join("\n"))
}

/// Whether a line is from the server: a log line in either format, or the error with which the server ended. Log
/// collectors may add a prefix.
fn is_of_server(line: &str) -> bool {
    let words: Vec<&str> = line.split_whitespace().take(8).collect();
    let is_start = |pair: &[&str]| {
        ["ERROR", "WARN", "INFO", "DEBUG", "TRACE"].contains(&pair[1]) && pair[0].parse::<Timestamp>().is_ok()
    };
    words.windows(2).any(is_start) || line.contains("{\"timestamp\":") || line.starts_with("error: ")
}
