//! `usher billing self-test`.

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::anyhow;
use clap::Args;
use ledger::time::At;
use raft::platform::{Clock, SystemClock, SystemEntropy};
use serde_json::json;
use tokio::signal::unix::{SignalKind, signal};
use usher_billing::self_test::{Report, Sandbox, Step};
use usher_billing::stripe::client::{Stripe, is_live_key};

use super::secret_in;
use crate::cli::output::{Cell, Output, Page, remark};
use crate::cli::{Answered, Failure, parse};

/// Compare a Stripe sandbox with what usher assumes; exits with 1 if something differs
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  usher billing self-test --api-key-file sandbox.key

With a test clock, it goes through a purchase, renewals, changes of seats and interval, failed and replaced cards, refunds
and a cancellation. It then deletes its customer, and archives its product and prices. It needs no usher server.")]
pub(super) struct SelfTest {
    /// A file with a secret key of Stripe in test mode; a live key is refused
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    api_key_file: PathBuf,

    /// The address of Stripe's API
    #[arg(long, value_name = "URL", default_value = "https://api.stripe.com")]
    stripe_url: String,
}

async fn steps(sandbox: &mut Sandbox, reports: &mut Vec<Report>) {
    for (at, step) in Step::ALL.into_iter().enumerate() {
        remark(&format!("[{}/{}] {}", at + 1, Step::ALL.len(), step.name()));
        let report = sandbox.run(step).await;
        let can_continue = report.error.is_none();
        reports.push(report);
        if !can_continue {
            return;
        }
    }
}

fn rows(report: &Report) -> Vec<Vec<Cell>> {
    let row = |result: &str, detail: String| vec![Cell::new(report.step), Cell::new(result), Cell::new(detail)];
    let differences = report.differences.iter().map(|each| {
        let detail = format!("{}: expected {}, found {}", each.assumption, each.expected, each.found);
        row("differs", detail)
    });
    let failure = report.error.iter().map(|error| row("failed", error.clone()));
    let passed = report.is_ok().then(|| match report.checked {
        0 => row("ok", String::new()),
        count => row("ok", format!("{count} assumptions hold")),
    });
    differences.chain(failure).chain(passed).collect()
}

impl SelfTest {
    pub(super) async fn run(self, output: Output) -> Answered {
        let key = secret_in("--api-key", &self.api_key_file)?;
        if is_live_key(&key) != Some(false) {
            let problem =
                "--api-key-file: expected a key for test mode (sk_test_…); the test makes and refunds payments";
            return Err(Failure::Usage(problem.to_owned()));
        }
        let stripe = Stripe::new(Arc::default(), self.stripe_url.trim_end_matches('/').to_owned(), key);
        let mut sandbox = Sandbox::new(stripe, Arc::new(SystemEntropy), At::from_ms(SystemClock.unix_ms()));
        let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
        let mut reports = Vec::new();
        let has_finished = tokio::select! {
            () = Box::pin(steps(&mut sandbox, &mut reports)) => true,
            _ = interrupt.recv() => false,
            _ = terminate.recv() => false,
        };
        reports.push(sandbox.clean_up().await);
        let ok = has_finished && reports.iter().all(Report::is_ok);
        let rows: Vec<_> = reports.iter().flat_map(rows).collect();
        let table = |page: &Page| page.table(&["STEP", "RESULT", "DETAIL"], &rows);
        output.answer(&json!({"ok": ok, "steps": reports}), table)?;
        match (ok, has_finished) {
            (true, _) => Ok(()),
            (_, false) => Err(anyhow!("interrupted").into()),
            _ if reports.iter().all(|report| report.differences.is_empty()) => {
                Err(anyhow!("a step failed; see its detail").into())
            }
            _ => Err(anyhow!("Stripe differs from what usher assumes; report this output before you sell").into()),
        }
    }
}
