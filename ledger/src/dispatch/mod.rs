//! Turns a proposal into its result: detects repeated requests, runs the command's rule, and writes the audit record.

mod cost;
mod due;
mod rules;

use std::sync::Arc;

use crate::actor::Actor;
use crate::answer::Answer;
use crate::audit::AuditEvent;
use crate::command::{Audit, Command, Proposal, Request};
use crate::history::Refusal;
use crate::history::state::Counted;
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::people::{CreateIdentityProvider, ProviderKind};
use crate::reject::not_allowed;
use crate::time::REMEMBERED_FOR;
use crate::validate;
use crate::version::Feature;

impl Ledger {
    /// Returns the result of a proposal: the stored one if the request is a repetition, otherwise by applying its
    /// command.
    pub(crate) fn decide(&mut self, proposal: &Proposal) -> Outcome {
        match self.stored_result(proposal) {
            Some(Ok(outcome)) => return outcome,
            Some(Err(rejection)) => return self.refuse(proposal, rejection),
            None => {}
        }
        // A late request still gets its stored result, above. It must not run, because its client has given up and
        // expects no change.
        if proposal.not_after.is_some_and(|limit| limit < self.meta.at) {
            return self.refuse(proposal, Rejection::RequestTooLate);
        }
        let result = self.run(proposal.actor, &proposal.command);
        let outcome = result.unwrap_or_else(|rejection| self.refuse(proposal, rejection));
        self.serve_queues();
        if let Some(request) = proposal.request {
            self.remember(request, &outcome);
        }
        outcome
    }

    /// The stored result for the proposal's request id, or a rejection if it belongs to a different request.
    pub(crate) fn stored_result(&self, proposal: &Proposal) -> Option<Result<Outcome, Rejection>> {
        let request = proposal.request?;
        let answer = self.answers.get(request.id, self.meta.session_time)?;
        let is_same = answer.request == request;
        Some(
            is_same
                .then(|| self.answers.outcome(answer))
                .ok_or(Rejection::RequestIdReused),
        )
    }

    /// The stored result of this very request.
    pub fn stored_outcome(&self, request: Request) -> Option<Outcome> {
        let answer = self.answers.get(request.id, self.meta.session_time)?;
        (answer.request == request).then(|| self.answers.outcome(answer))
    }

    /// Applies a command and writes its audit record. Rules also call this to run a nested command.
    pub(crate) fn run(&mut self, actor: Actor, command: &Command) -> Result<Outcome, Rejection> {
        self.run_with(actor, command, |ledger| ledger.apply_rule(actor, command))
    }

    /// Like [`Self::run`], with another rule than the command's own.
    pub(crate) fn run_with(
        &mut self,
        actor: Actor,
        command: &Command,
        rule: impl FnOnce(&mut Self) -> Result<Outcome, Rejection>,
    ) -> Result<Outcome, Rejection> {
        self.check_upgraded(command)?;
        self.check_grant(command)?;
        let outcome = rule(self)?;
        let records = match command.audit() {
            Audit::Whole => vec![command.clone()],
            Audit::Parts => command.audit_records(),
            Audit::Effects | Audit::Quiet => return Ok(outcome),
        };
        for command in records {
            self.record(actor, AuditEvent::Changed { command });
        }
        Ok(outcome)
    }

    /// Rejects a command that is newer than the cluster version.
    pub(crate) fn check_upgraded(&self, command: &Command) -> Result<(), Rejection> {
        // Release 0.2.0 accepts these commands even at cluster version 1, and replaying its log must give the same
        // results.
        let is_exempt = || {
            matches!(
                command,
                Command::EndExtraSeats { .. }
                    | Command::EndPreviousKey { .. }
                    | Command::EndLoan { .. }
                    | Command::CreateIdentityProvider(CreateIdentityProvider {
                        kind: ProviderKind::OidcWithTrustedEmail,
                        ..
                    })
            )
        };
        if self.supports(command.needs()) || is_exempt() {
            return Ok(());
        }
        Err(not_allowed("the command is available after the upgrade is finished"))
    }

    /// Counts a rejection and records it in the audit log.
    fn refuse(&mut self, proposal: &Proposal, rejection: Rejection) -> Outcome {
        let request = proposal.command.acquire();
        let license = request.map(|request| request.license);
        let holder = self.asker(&proposal.command);
        if let Some(license) = license.filter(|license| self.catalogue.licenses.contains(*license)) {
            self.count(license, Counted::Refusal(Refusal::of(&rejection)));
        }
        // A document write that lost a race is retried by its sender, so it is not audited as a refusal.
        if proposal.command.audit() != Audit::Quiet && rejection != Rejection::DocumentChanged {
            let narrowest = self.narrowest_shape(&proposal.command);
            let command = Arc::from(narrowest.as_ref().unwrap_or(&proposal.command).name());
            let client = request.and_then(|request| request.client);
            let client = client.filter(|client| validate::client(Some(client)).is_ok());
            self.record_with_host(
                proposal.actor,
                client.and_then(|client| client.hostname.clone()),
                AuditEvent::Refused {
                    command,
                    license,
                    holder,
                    rejection: self.hashed_part(&rejection).0,
                },
            );
        }
        Outcome::Rejected(rejection)
    }

    /// Splits a rejection into the part that is hashed, and the `problem` that only its caller gets.
    fn hashed_part(&self, rejection: &Rejection) -> (Rejection, Option<Arc<str>>) {
        match rejection.problem().filter(|_| self.supports(Feature::Commands)) {
            Some(problem) => (
                rejection.clone().with_problem(Arc::default()),
                Some(Arc::clone(problem)),
            ),
            None => (rejection.clone(), None),
        }
    }

    /// Stores a result, so that a repeated request changes nothing. Grants are not stored, because a repeated request
    /// finds their session, activation or ticket. Requests that were too late or reused an id are not stored either.
    fn remember(&mut self, request: Request, outcome: &Outcome) {
        let (outcome, problem) = match outcome {
            Outcome::Granted(_)
            | Outcome::Permitted(_)
            | Outcome::Queued(_)
            | Outcome::Beats(_)
            | Outcome::Rejected(Rejection::RequestTooLate | Rejection::RequestIdReused) => return,
            Outcome::Rejected(rejection) => {
                let (rejection, problem) = self.hashed_part(rejection);
                (Outcome::Rejected(rejection), problem)
            }
            Outcome::Done
            | Outcome::Released { .. }
            | Outcome::Changed { .. }
            | Outcome::Admitted { .. }
            | Outcome::Metered(_) => (outcome.clone(), None),
        };
        let forget_at = self.meta.session_time.after(REMEMBERED_FOR);
        let answer = Answer {
            request,
            outcome,
            forget_at,
        };
        self.answers.remember(answer, problem);
    }
}
