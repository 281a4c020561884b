//! Sets the cluster clock back at the start of an epoch.
//!
//! Deadlines that the ledger calculated keep their remaining time. Past events are dated no later than the new time.
//! Dates that people chose, such as the end of a license, do not change. Neither do terms, trials, loans and permits
//! that began before the new time, because the clock was still right then.

use crate::history::{DROPS_AFTER, History, days_before};
use crate::ledger::Ledger;
use crate::sharing::Tenure;
use crate::time::{At, Hour, SessionTime};
use crate::version::Feature;

/// The time step of second factors (RFC 6238).
const TOTP_STEP_MS: u64 = 30_000;

#[derive(Clone, Copy)]
struct SetBack {
    from: At,
    to: At,
    keeps_earlier: bool,
}

impl SetBack {
    /// Whether a term, trial, loan or permit that began at `start` keeps its dates.
    fn keeps(self, start: At) -> bool {
        self.keeps_earlier && start <= self.to
    }

    /// Moves a deadline so that it keeps its remaining time. A deadline that has passed stays in the past.
    fn deadline(self, deadline: At) -> At {
        deadline.min(self.to.after(deadline.since(self.from)))
    }
}

/// Copies rows, so that their table can be changed.
fn copies<'a, R: Clone + 'a>(rows: impl Iterator<Item = &'a R>) -> Vec<R> {
    rows.cloned().collect()
}

impl Ledger {
    /// Sets the clock back. A time that is not earlier changes nothing.
    pub(crate) fn set_clock_back(&mut self, to: At) {
        let back = SetBack {
            from: self.meta.at,
            to,
            keeps_earlier: self.supports(Feature::ClockCorrections),
        };
        if to >= back.from {
            return;
        }
        self.collect_lapsed();
        self.meta.at = to;
        self.set_seats_back(back);
        self.set_sharing_back(back);
        self.set_activations_back(back);
        self.set_access_back(back);
        self.set_history_back(to);
        self.sales.set_back(back.from, to);
        self.set_meters_back(to);
        self.clock_lag.remove(());
        self.return_granted_additions();
        self.return_lapsed();
        self.return_paid_plans();
    }

    /// The earliest date on which session time can reach a deadline. No token is valid beyond the deadline of its seat,
    /// so this date also bounds the token.
    fn date_of(&self, deadline: SessionTime) -> At {
        self.meta.at.after(deadline.since(self.meta.session_time))
    }

    fn set_seats_back(&mut self, back: SetBack) {
        for mut session in copies(self.sessions.live.iter()) {
            session.grace_until = if self.loan(session.no).is_some() && back.keeps(session.granted_at) {
                session.grace_until.min(self.date_of(session.deadline))
            } else {
                back.deadline(session.grace_until)
            };
            session.granted_at = session.granted_at.min(back.to);
            session.beat_at = session.beat_at.min(back.to);
            self.sessions.live.put(session);
        }
        for mut offline_app in copies(self.offline_apps.rows.iter()) {
            offline_app.grace_until = back.deadline(offline_app.grace_until);
            self.offline_apps.add(offline_app);
        }
    }

    fn set_sharing_back(&mut self, back: SetBack) {
        for mut holding in copies(self.sharing.holdings.rows.iter()) {
            holding.since = holding.since.min(back.to);
            if let Tenure::OfflineApp { until } = &mut holding.tenure {
                *until = back.deadline(*until);
            }
            self.sharing.holdings.put(holding);
        }
        for mut ticket in copies(self.sharing.queues.rows.iter()) {
            ticket.joined_at = ticket.joined_at.min(back.to);
            self.sharing.queues.put(ticket);
        }
        self.touch_queues(None);
    }

    fn set_activations_back(&mut self, back: SetBack) {
        for mut row in copies(self.activations.rows.iter()) {
            if !back.keeps(row.activated_at) {
                row.trial_ends_at = row.trial_ends_at.map(|end| back.deadline(end));
            }
            row.activated_at = row.activated_at.min(back.to);
            row.permit_until = match row.permit_until {
                At::MAX => At::MAX,
                until if back.keeps(row.seen_at) => until.min(self.date_of(row.frees_at)),
                until => back.deadline(until),
            };
            row.seen_at = row.seen_at.min(back.to);
            self.activations.put(row);
        }
        for (license, started_at) in self.started_terms() {
            // The end of the late period is moved, not the end of the term, so that a late period that has begun does
            // not start again.
            let late = self.catalogue.own_dates(license).late;
            let moved = |end: At| At::from_ms(back.deadline(end.after(late)).ms().saturating_sub(late.ms()));
            if !back.keeps(started_at) {
                self.move_term(license, started_at.min(back.to), moved);
            }
        }
    }

    fn set_access_back(&mut self, back: SetBack) {
        for mut login in copies(self.people.logins.iter()) {
            self.people.end_login(login.id);
            login.created_at = login.created_at.min(back.to);
            login.used_at = login.used_at.min(back.to);
            login.expires_at = back.deadline(login.expires_at);
            self.people.add_login(login);
        }
        for mut invitation in copies(self.people.invitations.iter()) {
            self.people.take_invitation(invitation.secret);
            invitation.expires_at = back.deadline(invitation.expires_at);
            self.people.add_invitation(invitation);
        }
        for mut token in copies(self.members.join_tokens.iter()) {
            token.expires_at = back.deadline(token.expires_at);
            self.members.join_tokens.put(token);
        }
        for mut key in copies(self.catalogue.temporary.keys.iter()) {
            key.until = back.deadline(key.until);
            self.catalogue.temporary.put_key(key);
        }
        // Reset the last accepted TOTP step. Otherwise every code would count as used until the clock reaches the wrong
        // date again.
        for mut person in copies(self.people.rows.iter()) {
            let Some(totp) = &mut person.totp else { continue };
            totp.last_step = totp.last_step.min(back.to.ms() / TOTP_STEP_MS);
            self.people.put(person);
        }
    }

    fn set_history_back(&mut self, to: At) {
        self.hours.set_back(Hour::of(to));
        // Move the creation time of licenses back, because their statistics start there. The start date moves with it,
        // unless a person chose a later one.
        for mut license in copies(self.catalogue.licenses.iter().filter(|license| license.created_at > to)) {
            let has_started = to < license.starts_at && license.starts_at <= license.created_at;
            if license.starts_at == license.created_at || (has_started && self.supports(Feature::ClockCorrections)) {
                license.starts_at = to;
            }
            license.created_at = to;
            self.catalogue.licenses.put(license);
        }
        if let Some(mut retention) = self.retention.get(()).cloned() {
            retention.drops_from = to.after(DROPS_AFTER);
            // Move the start of the retained history back. Otherwise new history would be deleted as soon as it is
            // written.
            for history in History::ALL {
                let from = retention.kept_from.of(history).min(days_before(to, 0));
                retention.kept_from.set(history, from);
            }
            self.retention.put(retention);
        }
    }
}
