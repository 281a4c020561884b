//! From a proposal to its result: repetitions, the rule of its command, and its audit record.

mod due;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::actor::Actor;
use crate::answer::Answer;
use crate::audit::AuditEvent;
use crate::command::{Command, Proposal, Request};
use crate::history::Refusal;
use crate::history::state::Counted;
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::seat::Wants;
use crate::time::REMEMBERED_FOR;
use crate::validate;

impl Ledger {
    /// Returns the result of a proposal: the stored one if the request is a repetition, otherwise by applying its
    /// command.
    pub(crate) fn decide(&mut self, proposal: &Proposal) -> Outcome {
        match self.stored_result(proposal) {
            Some(Ok(outcome)) => return outcome.clone(),
            Some(Err(rejection)) => return self.refuse(proposal, rejection),
            None => {}
        }
        // Only a stored result is returned before this check. Everything else would change the ledger, which a request
        // that its client gave up on must not do.
        if proposal.not_after.is_some_and(|limit| limit < self.meta.at) {
            return self.refuse(proposal, Rejection::RequestTooLate);
        }
        let outcome = match self.run(proposal.actor, &proposal.command) {
            Ok(outcome) => self.accept(proposal, outcome),
            Err(rejection) => self.refuse(proposal, rejection),
        };
        self.serve_queues();
        if let Some(request) = proposal.request {
            self.remember(request, &outcome);
        }
        outcome
    }

    /// The stored result for the proposal's request id, or a rejection if it belongs to a different request.
    pub(crate) fn stored_result(&self, proposal: &Proposal) -> Option<Result<&Outcome, Rejection>> {
        let request = proposal.request?;
        let answer = self.answers.get(request.id, self.meta.session_time)?;
        let is_same = answer.request == request;
        Some(is_same.then_some(&answer.outcome).ok_or(Rejection::RequestIdReused))
    }

    pub(crate) fn run(&mut self, actor: Actor, command: &Command) -> Result<Outcome, Rejection> {
        self.check_upgraded(command)?;
        self.check_grant(command)?;
        match command {
            Command::Tick => Ok(self.tick()),
            Command::Acquire(ask) => self.acquire(actor, ask.into()),
            Command::Heartbeat { sessions } => Ok(self.heartbeat(actor, sessions)),
            Command::Release { session } => self.release(actor, *session),
            Command::RevokeSession { session, reason } => self.revoke_session(actor, *session, reason),
            Command::CreateProduct(create) => self.create_product(create),
            Command::UpdateProduct(update) => self.update_product(update),
            Command::CreatePlan(create) => self.create_plan(create),
            Command::UpdatePlan(update) => self.update_plan(update),
            Command::CreateCustomer(create) => self.create_customer(create),
            Command::UpdateCustomer(update) => self.update_customer(update),
            Command::CreateLicense(create) => self.create_license(create),
            Command::UpdateLicense(update) => self.update_license(actor, update),
            Command::SuspendLicense { license, reason } => self.suspend_license(*license, reason),
            Command::ReinstateLicense { license } => self.reinstate_license(*license),
            Command::RevokeLicense { license, reason } => self.revoke_license(*license, reason),
            Command::ExtendLicense { license, expires_at } => self.extend_license(*license, *expires_at),
            Command::RenewLicense {
                license,
                if_version,
                expires_at,
            } => self.renew_license(*license, *if_version, *expires_at),
            Command::MoveLicense {
                license,
                if_version,
                customer,
            } => self.move_license(*license, *if_version, *customer),
            Command::FoundCluster { cluster, node } => self.found_cluster(*cluster, node),
            Command::CreateJoinToken { id, secret, expires_at } => self.create_join_token(*id, *secret, *expires_at),
            Command::AdmitNode {
                token,
                secret,
                node,
                replaces,
            } => self.admit_node(*token, *secret, node, *replaces),
            Command::UpdateNode {
                node,
                peer_address,
                api_url,
            } => self.update_node(*node, peer_address, api_url),
            Command::RemoveNode { node } => self.remove_node(*node),
            Command::CreateApiToken {
                id,
                name,
                secret,
                scope,
                expires_at,
            } => self.create_api_token(*id, name, *secret, *scope, *expires_at),
            Command::RevokeApiToken { id } => self.revoke_api_token(*id),
            // The clock was already changed by the entry's time. This command only records in the audit log that a
            // majority agreed.
            Command::StepClock { .. } => Ok(Outcome::Done),
            Command::RaiseClusterVersion { version } => self.raise_cluster_version(*version),
            Command::BeginEpoch { epoch } => self.begin_epoch(*epoch),
            Command::CreatePerson(create) => self.create_person(create),
            Command::UpdatePerson(update) => self.update_person(update),
            Command::RemovePerson { id, if_version } => self.remove_person(*id, *if_version),
            Command::CreateInvitation {
                person,
                if_version,
                invitation,
            } => self.create_invitation(*person, *if_version, *invitation),
            Command::AcceptInvitation(accept) => self.accept_invitation(accept),
            Command::SetPassword {
                person,
                if_version,
                password,
                keep,
            } => self.set_password(*person, *if_version, password, *keep),
            Command::SetTotp {
                person,
                if_version,
                totp,
            } => self.set_totp(*person, *if_version, totp.as_ref()),
            Command::SignIn(sign_in) => self.sign_in(sign_in),
            Command::SignOut { login } => self.sign_out(*login),
            Command::SignOutEverywhere { person } => self.sign_out_everywhere(*person),
            Command::NoteUse { logins, tokens } => Ok(self.note_use(logins, tokens)),
            Command::IssueApiToken {
                id,
                name,
                secret,
                scope,
                expires_at,
            } => self.issue_api_token(actor, *id, name, *secret, *scope, *expires_at),
            Command::SetBranding(set) => self.set_branding(set),
            Command::CreateIdentityProvider(create) => self.create_identity_provider(create),
            Command::UpdateIdentityProvider(update) => self.update_identity_provider(update),
            Command::UpdateProviderTrust { update, trust_email } => self.update_provider_trust(update, *trust_email),
            Command::RemoveIdentityProvider { id, if_version } => self.remove_identity_provider(*id, *if_version),
            Command::SignInByProvider(sign_in) => self.sign_in_by_provider(actor, sign_in),
            Command::UnlinkIdentities { person, if_version } => self.unlink_identities(*person, *if_version),
            Command::AcquireByUser(by_user) => self.acquire(actor, by_user.into()),
            Command::AcquireByAddress(by_address) => self.acquire(actor, by_address.into()),
            Command::AcquireWith(with) => self.acquire(actor, with.as_ref().into()),
            Command::AssignSeat { license, holder, email } => self.assign_seat(actor, *license, *holder, email),
            Command::UnassignSeat { license, holder, .. } => self.unassign_seat(actor, *license, *holder),
            Command::SetRetention(set) => self.set_retention(set),
            Command::AllowUserToken(allow) => self.allow_user_token(allow),
            Command::BeginEpochFrom(begin) => self.begin_epoch_from(begin),
            Command::SetExtraSeats { extra, if_version } => self.set_extra_seats(*extra, *if_version),
            Command::EndExtraSeats { license } => self.end_extra_seats(*license),
            Command::ReplaceKey(replace) => self.replace_key(actor, replace),
            Command::EndPreviousKey { license } => self.end_previous_key(*license),
            Command::WriteDocuments(write) => self.write_documents(actor, write),
            Command::InstallGrant(grant) => self.install_grant(grant, &[], &BTreeMap::new()),
            Command::InstallGrantWith(with) => self.install_grant(&with.grant, &with.extras, &BTreeMap::new()),
            Command::InstallGrantWithUnits(with) => {
                self.install_grant(&with.grant.grant, &with.grant.extras, &with.units)
            }
            Command::SetPlan(set) => self.set_plan(actor, set),
            Command::SetLicense(set) => self.set_license(actor, set),
            Command::CheckPermit(check) => self.check_permit(actor, check),
            Command::EndActivation(end) => self.end_activation(actor, *end),
            Command::ExtendTrial {
                license,
                activation,
                ends_at,
            } => self.extend_trial(*license, *activation, *ends_at),
            Command::Borrow(borrow) => self.borrow_seat(actor, borrow, Wants::default()),
            Command::BorrowWith(with) => self.borrow_seat(actor, &with.borrow, with.as_ref().into()),
            Command::SetPlanUnits(set) => self.set_plan_units(actor, set),
            Command::ChangeUnits(change) => self.change_units(change),
            Command::SetRules {
                license,
                if_version,
                rules,
            } => self.set_rules(*license, *if_version, rules),
            Command::KeepTicket { ticket } => self.keep_ticket(*ticket),
            Command::LeaveQueue { ticket } => Ok(self.leave_queue(actor, *ticket)),
            Command::RestartTurns => Ok(self.restart_turns()),
            Command::SetProvider(set) => self.set_provider(set),
            Command::EndLoan { session, written_off } => self.end_loan(actor, *session, written_off.as_ref()),
        }
    }

    /// Records an accepted command in the audit log, unless its effects on seats are already recorded.
    fn accept(&mut self, proposal: &Proposal, outcome: Outcome) -> Outcome {
        match &proposal.command {
            Command::Tick
            | Command::Acquire(_)
            | Command::AcquireByUser(_)
            | Command::AcquireByAddress(_)
            | Command::AcquireWith(_)
            | Command::Heartbeat { .. }
            | Command::Release { .. }
            | Command::RevokeSession { .. }
            | Command::Borrow(_)
            | Command::EndLoan { .. }
            | Command::CheckPermit(_)
            | Command::EndActivation(_)
            | Command::BorrowWith(_)
            | Command::KeepTicket { .. }
            | Command::LeaveQueue { .. }
            | Command::RestartTurns
            | Command::NoteUse { .. } => {}
            Command::WriteDocuments(write) if write.note.is_none() => {}
            command => self.record(
                proposal.actor,
                AuditEvent::Changed {
                    command: command.for_audit(),
                },
            ),
        }
        outcome
    }

    /// Records a rejection in the audit log. Those of heartbeats, of checks of permits and of kept tickets are not.
    fn refuse(&mut self, proposal: &Proposal, rejection: Rejection) -> Outcome {
        let license = proposal.command.acquire().map(|asked| asked.ask.license);
        let holder = self.asker(&proposal.command);
        if let Some(license) = license.filter(|license| self.catalogue.licenses.contains(*license)) {
            self.count(license, Counted::Refusal(Refusal::of(&rejection)));
        }
        // A write that lost a race is repeated by its sender, so it is no refusal of anybody.
        if !matches!(
            proposal.command,
            Command::Heartbeat { .. } | Command::CheckPermit(_) | Command::KeepTicket { .. }
        ) && rejection != Rejection::DocumentChanged
        {
            let command = Arc::from(proposal.command.name());
            let client = proposal.command.acquire().and_then(|asked| asked.ask.client.as_deref());
            self.record_of_client(
                proposal.actor,
                client.filter(|client| validate::client(Some(client)).is_ok()),
                AuditEvent::Refused {
                    command,
                    license,
                    holder,
                    rejection: rejection.clone(),
                },
            );
        }
        Outcome::Rejected(rejection)
    }

    /// Stores a result, so that a repeated request changes nothing. Grants are not stored, because a repeated request
    /// finds their session, activation or ticket. Requests that were too late or reused an id are not stored either.
    fn remember(&mut self, request: Request, outcome: &Outcome) {
        match outcome {
            Outcome::Granted(_)
            | Outcome::Permitted(_)
            | Outcome::Queued(_)
            | Outcome::Beats(_)
            | Outcome::Rejected(Rejection::RequestTooLate | Rejection::RequestIdReused) => {}
            Outcome::Done
            | Outcome::Released { .. }
            | Outcome::Changed { .. }
            | Outcome::Admitted { .. }
            | Outcome::Rejected(_) => {
                let forget_at = self.meta.session_time.after(REMEMBERED_FOR);
                self.answers.remember(Answer {
                    request,
                    outcome: outcome.clone(),
                    forget_at,
                });
            }
        }
    }
}
