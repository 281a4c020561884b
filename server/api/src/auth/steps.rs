//! Runs a call that takes several commands. Each step has a separate request id, so a repeated call gets the stored
//! outcomes of the finished steps, and continues with the next step.

use ledger::command::{Command, Proposal, Request};
use ledger::outcome::{Outcome, Rejection};
use usher_node::documents::Transaction;

use super::caller::Caller;
use crate::Api;
use crate::http::problem::ApiError;

/// The steps of one call.
pub struct Steps<'a> {
    pub api: &'a Api,
    pub caller: &'a Caller,
    /// The body of the call.
    pub content: &'a [u8],
}

impl<'a> Steps<'a> {
    pub const fn of(api: &'a Api, caller: &'a Caller, content: &'a [u8]) -> Self {
        Self { api, caller, content }
    }

    /// Whether an earlier attempt of this call has already run `step`.
    pub fn has_run(&self, step: &str) -> bool {
        let id = self.request(step).id;
        self.api.cluster().ledger(|ledger| ledger.has_answered(id))
    }

    /// Whether this single-step call has already run, with the same idempotency key, path and body.
    pub fn is_repetition(&self) -> bool {
        let request = self.request("");
        self.api.cluster().ledger(|ledger| ledger.is_repetition(request))
    }

    /// Runs the first step, if the caller is still signed in.
    pub async fn begin(&self, step: &str, command: Command) -> Result<Outcome, ApiError> {
        self.caller.check_still_in(self.api)?;
        Ok(self.run(step, command).await??)
    }

    /// Runs a later step, even if an earlier step has signed the caller out.
    pub async fn run(&self, step: &str, command: Command) -> Result<Result<Outcome, Rejection>, ApiError> {
        let proposal = Proposal {
            request: Some(self.request(step)),
            ..self.caller.one_of_many(self.api, command)
        };
        super::caller::settle(self.api, proposal).await
    }

    /// Changes a row, and then the documents that extend it, if there are any.
    pub async fn extended(&self, row: Command, documents: Transaction) -> Result<(), ApiError> {
        self.begin("", row).await?;
        if !documents.is_empty() {
            self.run("documents", documents.command()).await??;
        }
        Ok(())
    }

    fn request(&self, step: &str) -> Request {
        self.caller.request_of_step(self.api, step, self.content)
    }
}
