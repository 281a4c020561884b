//! One meter in this process: its holds with their files, and the calls of the application that wait for a server.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::mpsc::Sender;

use super::balance::{Answer, Balance};
use super::errors;
use super::hold::{AMOUNT_MAX, Call, Fate, Hold, QUIET_SECONDS, Verdict};
use crate::digest::{chance, random};
use crate::error::Error;
use crate::files::{HoldFile, HoldFiles};
use crate::protocol::{SignedTerms, backoff};

/// A hold that holds something is reported at least this often, so that it does not reach its deadline.
const RENEW_SECONDS: f64 = 86_400.0;

pub(super) type SlotId = [u8; 8];

#[derive(Clone, Copy)]
pub(super) enum Take {
    Spend(u64),
    Reserve(u64),
}

/// A spend or a reservation that has succeeded.
pub(super) struct Taken {
    pub(super) slot: SlotId,
    /// Whether the file cannot be written, so that a spend must be reported before the call returns.
    pub(super) needs_report: bool,
}

pub(super) struct Waiter<T> {
    pub(super) since: f64,
    pub(super) reply: Sender<Result<T, Error>>,
}

pub(super) struct Slot {
    id: SlotId,
    pub(super) hold: Hold,
    file: HoldFile,
    boot_id: Arc<str>,
}

pub(super) struct Account {
    name: String,
    files: HoldFiles,
    /// This process's own hold, and then those that it has taken over to close them.
    slots: Vec<Slot>,
    pub(super) takers: VecDeque<(Take, Waiter<Taken>)>,
    pub(super) readers: Vec<Waiter<Balance>>,
    is_unlimited: bool,
    /// The `seq` and `iat` of the token or permit that was last read, and whether it calls the meter unlimited.
    claim: Option<((u64, u64), bool)>,
    last: Option<Balance>,
    /// Whether the last call was answered.
    is_online: bool,
    /// Whether this process asks for the offline amount, and keeps it for the next start.
    pub(super) takes_offline: bool,
    /// How many holds have ended in a row without a booked report, and how many rounds have failed in a row.
    reopened: u32,
    failed: u32,
    retry_at: f64,
    /// When a server last answered, or else when the meter was first used.
    answered_at: f64,
}

impl Slot {
    pub(super) fn new(file: HoldFile, boot_id: &Arc<str>, now: f64) -> Self {
        let record = file.read();
        let mut slot = Self {
            id: random(),
            hold: Hold::taken_over(record, boot_id, now),
            file,
            boot_id: boot_id.clone(),
        };
        if slot.hold.record.unsynced.is_some() {
            slot.save(now);
        }
        slot
    }

    pub(super) fn save(&mut self, now: f64) {
        let is_quiet = now >= self.hold.quiet_at();
        // The file of a hold that must be abandoned keeps its foreign boot id.
        if self.hold.fate != Fate::Abandon {
            self.hold.record.unsynced = (!is_quiet).then(|| self.boot_id.to_string());
        }
        self.file.write(&mut self.hold.record, is_quiet);
    }
}

impl Account {
    pub(super) fn new(name: &str, files: HoldFiles, boot_id: &Arc<str>, now: f64) -> Self {
        Self {
            name: name.to_owned(),
            slots: vec![Slot::new(files.first_free(), boot_id, now)],
            files,
            takers: VecDeque::new(),
            readers: Vec::new(),
            is_unlimited: false,
            claim: None,
            last: None,
            is_online: false,
            takes_offline: true,
            reopened: 0,
            failed: 0,
            retry_at: f64::NEG_INFINITY,
            answered_at: now,
        }
    }

    /// Reads the claim `unl`. A balance, also a stored one, overrules all but a later token or permit.
    pub(super) fn read_claim(&mut self, terms: &SignedTerms<'_>) {
        let token = (terms.seq, terms.issued_at);
        if self.claim.is_none_or(|(last, _)| last != token) {
            let (is_claimed, record) = (terms.unlimited_meters.contains(&self.name), &self.slots[0].hold.record);
            self.is_unlimited = if record.token >= Some(token) {
                record.unlimited
            } else {
                is_claimed
            };
            self.claim = Some((token, is_claimed));
        }
    }

    pub(super) fn contradicts_claim(&self) -> bool {
        self.claim
            .is_some_and(|(_, is_claimed)| is_claimed != self.is_unlimited)
    }

    /// Asks for a report of a stored hold. To get an offline amount, a hold is opened if there is none.
    pub(super) fn request(&mut self, has_offline: bool, now: f64) {
        let Slot { hold, file, .. } = &mut self.slots[0];
        if !hold.is_blank() || (has_offline && self.takes_offline && file.is_writable()) {
            hold.request(now);
        }
    }

    pub(super) fn stop_holding_ahead(&mut self) {
        self.slots[0].hold.stop_holding_ahead();
    }

    /// Spends or reserves without a call, if a hold has room. Without a file, only a fresh grant is enough.
    pub(super) fn take(&mut self, take: Take, is_granted: bool, now: f64) -> Option<Taken> {
        let (Take::Spend(amount) | Take::Reserve(amount)) = take;
        let fits = |slot: &Slot| slot.hold.room() >= amount && (is_granted || slot.file.is_writable());
        // Even an amount of 0 needs a hold, because only the server knows whether the meter exists.
        let found = self
            .slots
            .iter()
            .position(|slot| fits(slot) && slot.hold.record.hold_id.is_some());
        let at = if self.is_unlimited { 0 } else { found? };
        let slot = &mut self.slots[at];
        match take {
            Take::Spend(_) => slot.hold.spend(amount, now),
            Take::Reserve(_) => slot.hold.reserve(amount, now),
        }
        Some(self.changed(at, now))
    }

    pub(super) fn settle(&mut self, id: SlotId, reserved: u64, cost: u64, now: f64) -> Option<Taken> {
        let at = self.slots.iter().position(|slot| slot.id == id)?;
        self.slots[at].hold.settle(reserved, cost, now);
        Some(self.changed(at, now))
    }

    fn changed(&mut self, at: usize, now: f64) -> Taken {
        self.slots[at].save(now);
        if at > 0 {
            // A report of the own hold finds out when a server answers again.
            self.slots[0].hold.request(now + QUIET_SECONDS);
        }
        // Only an answer shows that the meter has got a limit.
        if self.is_unlimited && (!self.is_online || now >= self.answered_at + QUIET_SECONDS) {
            self.slots[0].hold.due = Some(now);
        }
        Taken {
            slot: self.slots[at].id,
            needs_report: !self.is_unlimited && !self.slots[at].file.is_writable(),
        }
    }

    /// Syncs the files that are quiet, and returns when the next one will be.
    pub(super) fn sync(&mut self, now: f64) -> f64 {
        let mut next = f64::INFINITY;
        for slot in self.slots.iter_mut().filter(|slot| slot.file.is_unsynced) {
            match slot.hold.quiet_at() {
                at if at <= now => slot.save(now),
                at => next = next.min(at),
            }
        }
        next
    }

    /// Begins the release.
    pub(super) fn finish(&mut self, keeps_offline: bool, now: f64) {
        (self.takers, self.readers, self.failed) = (VecDeque::new(), Vec::new(), 0);
        self.takes_offline &= keeps_offline;
        for slot in &mut self.slots {
            slot.hold.finish();
            slot.hold.is_requested &= self.takes_offline;
            if slot.file.is_unsynced || !slot.hold.is_blank() {
                slot.save(now);
            }
        }
    }

    /// Closes the files without a write.
    pub(super) fn leave(&mut self) {
        self.slots.clear();
    }

    /// When the next call is due.
    pub(super) fn due(&self, is_releasing: bool) -> f64 {
        let own = &self.slots[0].hold;
        let is_waited_for = !self.takers.is_empty() || !self.readers.is_empty();
        let closes = own.record.hold_id.is_some() && (own.record.offline == 0 || !self.takes_offline);
        let has_work = is_waited_for || self.next_slot() > 0 || (is_releasing && (closes || own.has_news()));
        match own.due {
            _ if is_releasing && self.failed > 0 => f64::INFINITY,
            _ if has_work => f64::NEG_INFINITY,
            Some(due) if !is_releasing && own.has_news() => due.max(self.retry_at),
            _ if !is_releasing && own.record.ceiling > own.record.total => {
                (self.answered_at + RENEW_SECONDS).max(self.retry_at)
            }
            _ => f64::INFINITY,
        }
    }

    /// Other holds are closed first, so that what they hold is free. Until a server answers, they can be spent from.
    fn next_slot(&self) -> usize {
        let is_closable = |at: &usize| self.is_online && self.slots[*at].hold.record.reserved == 0;
        (1..self.slots.len()).find(is_closable).unwrap_or(0)
    }

    /// Prepares one attempt, and saves what must be in the file before it is sent.
    pub(super) fn call(&mut self, is_releasing: bool, now: f64) -> (SlotId, Call) {
        let at = self.next_slot();
        if at > 0 && self.slots[at].hold.record.offline > 0 {
            self.request(true, now);
        }
        let wanted = self.takers.front().filter(|_| at == 0);
        let wanted = wanted.map(|&(Take::Spend(amount) | Take::Reserve(amount), _)| amount);
        let slot = &mut self.slots[at];
        let hold = &mut slot.hold;
        if hold.is_blank() && !hold.is_requested && wanted.is_none() {
            return (slot.id, Call::Read {});
        }
        let is_kept = self.takes_offline && (hold.record.offline > 0 || hold.is_requested);
        let is_done = at > 0 || (is_releasing && !is_kept);
        if is_done && hold.fate == Fate::Keep {
            hold.fate = Fate::Close;
        }
        let mut call = hold.call(wanted, slot.file.is_writable() && !self.is_unlimited, now);
        if let Call::Report(report) = &mut call {
            report.offline &= self.takes_offline;
            slot.save(now);
        }
        (slot.id, call)
    }

    /// Handles a server's answer or refusal of a call that was prepared at `sent`.
    pub(super) fn answered(&mut self, id: SlotId, call: &Call, answer: Result<Answer, Error>, sent: f64, now: f64) {
        let Some(at) = self.slots.iter().position(|slot| slot.id == id) else {
            return;
        };
        let hold = &mut self.slots[at].hold;
        let verdict = match (call, &answer) {
            (Call::Report(report), _) => hold.answered(report, answer.as_ref().map(|answer| answer.grant), now),
            (_, Ok(answer)) => {
                answer.hold_id.iter().for_each(|id| hold.opened(id.clone()));
                Verdict::Ended
            }
            (_, Err(error)) => {
                hold.is_requested = false;
                return self.fail(error, sent, now);
            }
        };
        let balance = answer
            .as_ref()
            .ok()
            .and_then(|answer| answer.balance(call, &hold.record));
        let refused = answer.as_ref().err().and_then(Balance::in_problem);
        if let Some(balance) = balance.as_ref().or(refused.as_ref()) {
            balance.store(&mut hold.record);
            hold.record.token = self.claim.map(|(token, _)| token);
            (self.is_unlimited, self.last) = (balance.unlimited, Some(balance.clone()));
        }
        self.slots[at].save(now);
        self.reopened += u32::from(verdict == Verdict::Reopen);
        self.tidy(at, now);
        if let Err(error) = &answer
            && (verdict == Verdict::Unknown || (verdict == Verdict::Reopen && self.reopened > 1))
        {
            return self.fail(error, sent, now);
        }
        if !std::mem::replace(&mut self.is_online, true) || answer.is_err() {
            self.adopt(now);
        }
        self.failed = 0;
        (self.retry_at, self.answered_at) = (now, now);
        if verdict == Verdict::Booked {
            self.reopened = 0;
        }
        if let Some(balance) = refused {
            let read = self.readers.extract_if(.., |reader| reader.since <= sent);
            read.for_each(|reader| drop(reader.reply.send(Ok(balance.clone()))));
        }
        match (
            balance.filter(|_| at == 0 && !matches!(call, Call::Report(it) if it.end.is_some())),
            answer,
        ) {
            (Some(balance), _) => {
                let read = self.readers.extract_if(.., |reader| reader.since <= sent);
                read.for_each(|reader| drop(reader.reply.send(Ok(balance.clone()))));
                self.serve(now);
                // A hold cannot count further than the largest amount.
                if self.slots[0].hold.record.ceiling == AMOUNT_MAX {
                    self.refuse(&errors::too_large(), sent, now);
                }
            }
            (_, Err(error)) if verdict == Verdict::Booked && self.next_slot() == 0 => self.refuse(&error, sent, now),
            _ => {}
        }
    }

    /// Removes another hold that has ended. An own hold that must be closed waits for its reservations among the others.
    fn tidy(&mut self, at: usize, now: f64) {
        let Slot { hold, boot_id, .. } = &mut self.slots[at];
        if at > 0 && hold.is_blank() {
            self.slots.remove(at);
        } else if at == 0 && hold.fate == Fate::Close && hold.record.reserved > 0 {
            let own = Slot::new(self.files.first_free(), boot_id, now);
            self.slots.insert(0, own);
        }
    }

    /// Takes over the holds of processes that have ended.
    fn adopt(&mut self, now: f64) {
        let boot_id = self.slots[0].boot_id.clone();
        let found = self.files.unlocked().map(|file| Slot::new(file, &boot_id, now));
        self.slots.extend(found.filter(|slot| !slot.hold.is_blank()));
    }

    /// Serves the waiting spends and reservations that fit.
    fn serve(&mut self, now: f64) {
        for (take, waiter) in std::mem::take(&mut self.takers) {
            match self.take(take, self.is_online, now) {
                Some(taken) => drop(waiter.reply.send(Ok(taken))),
                None => self.takers.push_back((take, waiter)),
            }
        }
    }

    /// Refuses the spend or reservation that the call was made for, or else the readers.
    fn refuse(&mut self, error: &Error, sent: f64, now: f64) {
        let was_asked = self.takers.front().is_some_and(|(_, waiter)| waiter.since <= sent);
        if was_asked && let Some((_, waiter)) = self.takers.pop_front() {
            let _ = waiter.reply.send(Err(error.clone()));
        } else {
            self.fail_waiters(error, sent, now);
        }
    }

    /// Handles a round that was missed, or refused as a whole. Those who have waited since `until` get its error.
    pub(super) fn fail(&mut self, error: &Error, until: f64, now: f64) {
        (self.is_online, self.reopened, self.failed) = (false, 0, self.failed.saturating_add(1));
        self.retry_at = now + backoff::after_failure(self.failed, error.requested_wait(), chance());
        self.fail_waiters(error, until, now);
    }

    fn fail_waiters(&mut self, error: &Error, until: f64, now: f64) {
        let is_missed = !error.is_refusal();
        if is_missed && (!self.takers.is_empty() || !self.readers.is_empty()) {
            self.adopt(now);
            self.serve(now);
        }
        let rooms = || self.slots.iter().map(|slot| slot.hold.room());
        let (most, all) = (rooms().max().unwrap_or(0), rooms().fold(0, u64::saturating_add));
        let failure = if is_missed {
            errors::missed(error, &self.name, most)
        } else {
            error.clone()
        };
        self.takers.retain(|(_, waiter)| {
            let has_waited = waiter.since <= until;
            has_waited.then(|| waiter.reply.send(Err(failure.clone())));
            !has_waited
        });
        let record = &self.slots[0].hold.record;
        let stored = Balance::stored(&self.name, self.is_unlimited, record, self.last.as_ref(), all);
        let result = stored.filter(|_| is_missed).ok_or_else(|| error.clone());
        let read = self.readers.extract_if(.., |reader| reader.since <= until);
        read.for_each(|reader| drop(reader.reply.send(result.clone())));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unlimited_meter_reports_at_once_unless_a_server_has_just_answered() {
        let due_after_a_spend = |is_unlimited, is_online, now| {
            let files = HoldFiles::new(None, "license", "hardware", "pages");
            let mut account = Account::new("pages", files, &Arc::from("boot"), 0.0);
            (account.is_unlimited, account.is_online) = (is_unlimited, is_online);
            account.slots[0].hold.spend(1, now);
            account.changed(0, now);
            account.due(false) <= now
        };
        assert!(due_after_a_spend(true, false, 1.0) && due_after_a_spend(true, true, 3.0));
        assert!(!due_after_a_spend(true, true, 1.0) && !due_after_a_spend(false, true, 3.0));
    }
}
