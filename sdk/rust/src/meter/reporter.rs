//! The thread that makes all calls of a seat's meters, one at a time. It starts when the first meter is used.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, PoisonError};
use std::thread::{self, Builder, JoinHandle};

use serde_json::{Value, json};

use super::calls::attempt;
use super::hold::Call;
use super::{Meters, Stage, State, errors};
use crate::allowance::BORROWED;
use crate::error::Error;
use crate::net::Transport;
use crate::protocol::Phase;
use crate::system;

/// A call of the application that began during a missed round gets its own round, unless it has waited this long.
const PATIENCE_SECONDS: f64 = 1.0;

impl State {
    /// Whether this thread still makes the calls. After `pass_over`, the old thread must change nothing.
    fn is_reporter(&self) -> bool {
        (self.thread.as_ref()).is_some_and(|it| it.thread().id() == thread::current().id())
    }
}

impl Meters {
    /// Starts the thread. The caller stores the handle before it unlocks the state.
    pub(super) fn spawn(self: &Arc<Self>, transport: Transport) -> Result<JoinHandle<()>, Error> {
        let meters = self.clone();
        let thread = system::spawn(Builder::new().name("usher-meters".to_owned()), move || {
            meters.run(transport);
        });
        thread.map_err(|error| Error::configuration(format!("No thread can be started: {error}.")))
    }

    /// Halfway through a release: if the server is silent, continues at the next one. A new thread does that, because a
    /// lookup or a handshake cannot be interrupted.
    pub(super) fn pass_over(self: &Arc<Self>, state: &mut State) {
        if std::mem::take(&mut state.is_stalled)
            && state.stage == Stage::Releasing
            && let Some(index) = state.calling
            && let Ok(transport) = self.settings.transport()
            && transport.servers.len() > 1
        {
            transport.choice.missed(index, transport.servers.len());
            state.thread = self.spawn(transport).ok().or(state.thread.take());
        }
    }

    /// The body of the thread. After a panic, no call waits and nothing more is spent.
    fn run(&self, mut transport: Transport) {
        let work = || {
            while let Some(name) = self.next_due(&mut transport) {
                self.round(&name, &mut transport);
            }
        };
        let _ = catch_unwind(AssertUnwindSafe(|| self.warnings.collect(work)));
        drop(transport);
        let mut state = self.state();
        if state.is_reporter() {
            state.end();
        }
        self.changed.notify_all();
    }

    /// Waits until a meter needs a call. Returns `None` when a release has nothing more to report.
    fn next_due(&self, transport: &mut Transport) -> Option<String> {
        let (mut state, idle_since) = (self.state(), self.now());
        while state.is_reporter() {
            let (now, is_releasing) = (self.now(), state.stage != Stage::Open);
            let syncs = state.accounts.values_mut().map(|account| account.sync(now));
            let sync_at = syncs.fold(f64::INFINITY, f64::min);
            // Begin after the meter that was served last, so that a busy meter cannot keep the others waiting.
            let dues = state
                .accounts
                .iter()
                .map(|(name, account)| (account.due(is_releasing).max(now), name));
            let order = |name: &String| *name <= state.served;
            let first = dues.min_by(|a, b| a.0.total_cmp(&b.0).then(order(a.1).cmp(&order(b.1))));
            let due = match first.map(|(due, name)| (due, name.clone())) {
                Some((due, name)) if due <= now => {
                    state.served.clone_from(&name);
                    return Some(name);
                }
                _ if is_releasing => return None,
                first => first.map_or(f64::INFINITY, |(due, _)| due),
            };
            transport.pause(now - idle_since);
            state.wakes_at = due.min(sync_at);
            let slice = self.shared.clock.slice(state.wakes_at - now);
            state = (self.changed.wait_timeout(state, slice))
                .unwrap_or_else(PoisonError::into_inner)
                .0;
            state.wakes_at = f64::NEG_INFINITY;
        }
        None
    }

    /// Asks each server once, until one answers.
    fn round(&self, name: &str, transport: &mut Transport) {
        let (begun, mut last) = (self.now(), None);
        let answer = transport.round(|transport, index, has_others| {
            let (slot, call, sent) = {
                let mut state = self.state();
                let (now, is_releasing) = (self.now(), state.stage != Stage::Open);
                if !state.is_reporter() {
                    return Err(Error::released());
                }
                // An earlier attempt of this round has ended.
                state.is_stalled &= last.is_none();
                state.calling = Some(index);
                let account = state.accounts.get_mut(name).ok_or_else(Error::released)?;
                let (slot, call) = account.call(is_releasing, now);
                (slot, call, now)
            };
            let body = self.request(name, &call)?;
            let (_, call, _) = last.insert((slot, call, sent));
            attempt(transport, index, has_others, call, &body, self.timeout)
        });
        let mut state = self.state();
        if !state.is_reporter() {
            return;
        }
        (state.calling, state.is_stalled) = (None, false);
        let now = self.now();
        match (answer, last, state.accounts.get_mut(name)) {
            (Err(error), ..) if !error.is_refusal() => {
                log::info!("The meter {name} was not reported: {error}");
                let until = begun.max(now - PATIENCE_SECONDS);
                state
                    .accounts
                    .values_mut()
                    .for_each(|account| account.fail(&error, until, now));
            }
            (answer, Some((slot, call, sent)), Some(account)) => {
                account.answered(
                    slot,
                    &call,
                    answer.map_err(|error| errors::explained(error, name)),
                    sent,
                    now,
                );
                if !account.contradicts_claim() {
                    state.contradicted.remove(name);
                } else if state.contradicted.insert(name.to_owned()) {
                    self.shared.change(|progress| state.refresh = progress.refreshes.ask());
                }
            }
            _ => {}
        }
    }

    fn request(&self, name: &str, call: &Call) -> Result<Value, Error> {
        let is_open = self.state().stage == Stage::Open;
        let loan_code = self.state().loan_code.clone();
        let (mut body, standing) = (json!(call), &self.shared.progress().standing);
        if is_open && standing.phase == Phase::Paused && !matches!(call, Call::Report(_)) {
            return Err(errors::paused());
        }
        let signed = standing.token.as_ref().map(|token| &token.allowance.signed);
        if signed.is_some_and(|signed| signed.session_id == BORROWED) && loan_code.is_none() {
            return Err(errors::borrowed());
        }
        if matches!(call, Call::Report(_)) {
            return Ok(body);
        }
        match (&standing.permit, loan_code) {
            (Some(held), _) => body["permit"] = held.permit.text.as_str().into(),
            (None, Some(code)) => body["loan"] = code.into(),
            (None, None) => body["session_id"] = signed.ok_or_else(Error::released)?.session_id.as_str().into(),
        }
        body["meter"] = name.into();
        Ok(body)
    }
}
