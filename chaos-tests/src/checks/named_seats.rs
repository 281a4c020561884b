//! Named seats: never more assignments than seats, and every answer stays true.

use std::collections::BTreeSet;

use crate::history::{History, Us};

/// A request to assign a seat to an address, or to remove it, as its client saw it.
#[derive(Debug, Clone)]
pub struct Change {
    /// When the request was sent.
    pub begun: Us,
    /// When the request was answered; `None` if it was not.
    pub answered: Option<Us>,
    /// The e-mail address.
    pub address: String,
    /// Whether the request assigns a seat. Otherwise it removes one.
    pub assigns: bool,
    /// The answer.
    pub said: Reply,
}

/// The answer to a [`Change`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    Done,
    /// All seats are assigned to other addresses.
    AllAssigned,
    /// The address has no seat to remove.
    HasNone,
    /// No answer, or one that does not say whether it was done.
    Unknown,
    /// The change was not applied.
    NotDone,
    /// An unexpected error, with its code.
    Odd(String),
}

impl Change {
    fn is_done(&self) -> bool {
        self.said == Reply::Done
    }

    /// The latest time at which the change was applied, if it was applied at all.
    fn done_by(&self, history: &History) -> Us {
        self.answered.unwrap_or_else(|| history.arrives_by(self.begun))
    }

    fn may_be_done(&self) -> bool {
        matches!(self.said, Reply::Done | Reply::Unknown)
    }
}

/// The errors in the answers to these changes of a license with this many seats, and in the final assignments. Each
/// change was sent after the previous one was answered or given up. `history` determines how long a request may be
/// delayed.
pub fn named_seats(changes: &[Change], seats: usize, at_the_end: &BTreeSet<String>, history: &History) -> Vec<String> {
    let seen = Seen { changes, history };
    let mut broken = Vec::new();
    for change in changes {
        let Some(answered) = change.answered else { continue };
        let others = |address: &&str| *address != change.address;
        let (certain, possible) = (seen.certain(answered), seen.possible(change.begun, answered));
        if change.assigns && change.is_done() && certain.len() > seats {
            broken.push(format!(
                "NeverOversold: {seats} seats are assigned to {} addresses at {answered} µs",
                certain.len()
            ));
        }
        let is_certain = seen.is_certain(&change.address, change.begun, answered);
        let has_no_reason = match &change.said {
            Reply::AllAssigned => !change.assigns || is_certain || possible.into_iter().filter(others).count() < seats,
            Reply::HasNone => change.assigns || is_certain,
            Reply::Odd(_) => true,
            Reply::Done | Reply::Unknown | Reply::NotDone => false,
        };
        if has_no_reason {
            broken.push(format!("HonestDenial: there is no reason for {change:?}"));
        }
    }
    if at_the_end.len() > seats {
        broken.push(format!(
            "NeverOversold: {seats} seats are assigned to {} addresses at the end",
            at_the_end.len()
        ));
    }
    let (certain, possible) = (seen.certain(Us::MAX), seen.possible(Us::MAX, Us::MAX));
    for address in certain.iter().filter(|address| !at_the_end.contains(**address)) {
        broken.push(format!("AckedSurvives: the seat assigned to {address} is lost"));
    }
    for address in at_the_end.iter().filter(|address| !possible.contains(address.as_str())) {
        broken.push(format!(
            "AckedSurvives: {address} has a seat whose removal was confirmed"
        ));
    }
    broken
}

struct Seen<'a> {
    changes: &'a [Change],
    history: &'a History,
}

impl<'a> Seen<'a> {
    fn addresses(&self) -> BTreeSet<&'a str> {
        self.changes.iter().map(|change| change.address.as_str()).collect()
    }

    fn of(&self, address: &str, assigns: bool) -> impl Iterator<Item = &'a Change> {
        self.changes
            .iter()
            .filter(move |change| change.address == address && change.assigns == assigns)
    }

    /// Addresses that certainly have a seat at a time.
    fn certain(&self, at: Us) -> BTreeSet<&'a str> {
        let mut addresses = self.addresses();
        addresses.retain(|address| self.is_certain(address, at, at));
        addresses
    }

    /// Whether an address certainly has a seat during this whole period.
    fn is_certain(&self, address: &str, from: Us, to: Us) -> bool {
        let answered =
            |assigned: &Change| assigned.is_done() && assigned.answered.is_some_and(|answered| answered <= from);
        let Some(assigned) = self.of(address, true).filter(|change| answered(change)).last() else {
            return false;
        };
        // The assignment is certain if every removal either ended before it or began after the period.
        let mut takes = self.of(address, false).filter(|change| change.may_be_done());
        takes.all(|taken| taken.done_by(self.history) <= assigned.begun || taken.begun > to)
    }

    /// Addresses that may have had a seat at some time in this period.
    fn possible(&self, from: Us, to: Us) -> BTreeSet<&'a str> {
        let mut addresses = self.addresses();
        addresses.retain(|address| {
            let mut assigned = self
                .of(address, true)
                .filter(|change| change.may_be_done() && change.begun <= to);
            assigned.any(|assigned| !self.is_taken_away(assigned, from))
        });
        addresses
    }

    /// Whether an assignment was certainly removed before a time.
    fn is_taken_away(&self, assigned: &Change, before: Us) -> bool {
        let by = assigned.done_by(self.history);
        self.of(&assigned.address, false).any(|taken| {
            let is_gone = matches!(taken.said, Reply::Done | Reply::HasNone);
            is_gone && taken.begun >= by && taken.answered.is_some_and(|answered| answered <= before)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(times: (Us, Us), address: &str, assigns: bool, said: Reply) -> Change {
        Change {
            begun: times.0,
            answered: (said != Reply::Unknown).then_some(times.1),
            address: address.to_owned(),
            assigns,
            said,
        }
    }

    fn broken(changes: &[Change], at_the_end: &[&str]) -> Vec<String> {
        let at_the_end = at_the_end.iter().map(|&address| address.to_owned()).collect();
        named_seats(changes, 1, &at_the_end, &History::default())
    }

    #[test]
    fn checker_detects_more_assignments_than_seats() {
        let both = [
            change((0, 10), "ann", true, Reply::Done),
            change((20, 30), "bob", true, Reply::Done),
        ];
        // The violation is reported twice: at the answer, and in the final assignments.
        let broken_by_both = broken(&both, &["ann", "bob"]);
        assert!(
            broken_by_both
                .iter()
                .all(|invariant| invariant.starts_with("NeverOversold"))
                && broken_by_both.len() == 2
        );
        let one_after_the_other = [
            change((0, 10), "ann", true, Reply::Done),
            change((12, 18), "ann", false, Reply::Done),
            change((20, 30), "bob", true, Reply::Done),
        ];
        assert_eq!(broken(&one_after_the_other, &["bob"]), [""; 0]);
    }

    #[test]
    fn checker_detects_an_unanswered_assignment_that_exceeds_the_seats() {
        let late = [
            change((0, 10), "ann", true, Reply::Done),
            change((20, 0), "bob", true, Reply::Unknown),
        ];
        assert_eq!(broken(&late, &["ann", "bob"]).len(), 1);
        assert_eq!(broken(&late, &["ann"]), [""; 0]);
    }

    #[test]
    fn checker_detects_an_answer_that_does_not_match_its_request() {
        let known = change((0, 10), "ann", true, Reply::Done);
        for (assigns, said) in [
            (true, Reply::HasNone),
            (false, Reply::AllAssigned),
            (true, Reply::Odd("LICENSE_NOT_FOUND".to_owned())),
        ] {
            let odd = change((20, 30), "bob", assigns, said);
            assert_eq!(broken(&[known.clone(), odd], &["ann"]).len(), 1);
        }
    }

    #[test]
    fn checker_detects_an_unjustified_refusal() {
        let free = [change((0, 10), "ann", true, Reply::AllAssigned)];
        assert_eq!(broken(&free, &[]).len(), 1);
        let held = [
            change((0, 10), "ann", true, Reply::Done),
            change((20, 30), "bob", true, Reply::AllAssigned),
        ];
        assert_eq!(broken(&held, &["ann"]), [""; 0]);
        let had = [
            change((0, 10), "ann", true, Reply::Done),
            change((20, 30), "ann", false, Reply::HasNone),
        ];
        assert!(broken(&had, &["ann"])[0].starts_with("HonestDenial"));
    }

    #[test]
    fn confirmed_changes_must_show_in_the_final_assignments() {
        let assigned = [change((0, 10), "ann", true, Reply::Done)];
        assert_eq!(broken(&assigned, &[]).len(), 1);
        assert_eq!(broken(&assigned, &["ann"]), [""; 0]);
        let taken = [
            change((0, 10), "ann", true, Reply::Done),
            change((20, 30), "ann", false, Reply::Done),
        ];
        assert_eq!(broken(&taken, &["ann"]).len(), 1);
    }

    #[test]
    fn unanswered_change_may_be_applied_later() {
        let late = [
            change((0, 10), "ann", true, Reply::Done),
            change((20, 0), "ann", false, Reply::Unknown),
            change((30, 40), "ann", false, Reply::Done),
            change((50, 60), "ann", true, Reply::Done),
        ];
        assert_eq!(broken(&late, &[]), [""; 0]);
        assert_eq!(broken(&late, &["ann"]), [""; 0]);
    }
}
