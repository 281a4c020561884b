//! `usher completions` and `usher man`: files that are generated from the command line's definition.

use std::path::PathBuf;

use anyhow::Context;
use clap::{Args, Command};
use clap_complete::Shell;

use super::output::write_out;
use super::{Answered, parse};

/// Print a script that completes commands and flags in a shell
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  usher completions bash > ~/.local/share/bash-completion/completions/usher")]
pub(super) struct Completions {
    /// The shell
    shell: Shell,
}

impl Completions {
    pub(super) fn run(self, mut usher: Command) -> Answered {
        let mut script = Vec::new();
        clap_complete::generate(self.shell, &mut usher, "usher", &mut script);
        Ok(write_out(&String::from_utf8_lossy(&script))?)
    }
}

/// Write a manual page for each command
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  usher man --out ~/.local/share/man/man1")]
pub(super) struct Man {
    /// The output directory; it is created if it does not exist
    #[arg(long, value_name = "DIR", value_parser = parse::new_path())]
    out: PathBuf,
}

impl Man {
    pub(super) fn run(self, usher: Command) -> Answered {
        let written = std::fs::create_dir_all(&self.out).and_then(|()| clap_mangen::generate_to(usher, &self.out));
        Ok(written.with_context(|| format!("--out: {} cannot be written", self.out.display()))?)
    }
}
