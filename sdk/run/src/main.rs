//! `usher-run`: the command `usher run` as a small separate program.

use std::process::exit;

use clap::Parser;
use usher_run::{EXIT_TEMPORARY, Failure, Run, remark};

const EXIT_USAGE: i32 = 64;

#[derive(Parser)]
#[command(name = "usher-run", version)]
struct Program {
    #[command(flatten)]
    run: Run,
}

fn main() {
    let program = Program::try_parse().unwrap_or_else(|error| {
        let _ = error.print();
        exit(if error.use_stderr() { EXIT_USAGE } else { 0 })
    });
    exit(program.run.run().unwrap_or_else(|failure| {
        remark(&format!("error: {failure}"));
        match failure {
            Failure::Usage(_) => EXIT_USAGE,
            Failure::NoSeat(error) if program.run.is_temporary(&error) => EXIT_TEMPORARY.into(),
            _ => 1,
        }
    }));
}
