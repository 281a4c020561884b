//! Linearizability by search, independent of the checkers that use the numbers in the answers. It searches for an order
//! of the calls, each between its start and its answer, in which a license with these limits gives exactly these
//! answers. It does not use `seq`, nodes or Raft.
//!
//! Time is only bounded: a session may have expired as soon as its ttl can have passed since its last renewal, and it
//! never has to have expired, because session time may stand still.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use super::standing::Standing;
use super::terms::Guarantees;
use crate::history::{Asked, History, Told, Us};

/// Only the first `CALLS_MAX` calls of a history are checked.
const CALLS_MAX: usize = 160;

/// After this many steps the search gives up without a result.
const STEPS_MAX: usize = 200_000;

/// The error codes that are correct only if a limit of the license was reached.
const LIMIT_CODES: [&str; 3] = ["SEAT_LIMIT_REACHED", "UNIT_LIMIT_REACHED", "RULE_LIMIT_REACHED"];

/// A call, as the search uses it.
#[derive(Debug)]
struct Op {
    begun: Us,
    /// The latest time at which the call can have taken effect.
    by: Us,
    what: What,
    /// The answer, if it is known and must be explained.
    told: Option<Reply>,
}

/// Holders, requests and sessions as numbers. A session has the number of its request.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum What {
    Acquire { holder: usize, request: usize },
    Heartbeat { request: usize },
    Release { request: usize },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Reply {
    Held,
    NoSeat,
    /// The session has ended, with any code.
    Over,
    ReleasedByThis,
    ReleasedBefore,
}

/// The state of the license between two calls.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
struct State {
    /// Live sessions: the holder, and the earliest time at which it can have expired.
    live: BTreeMap<usize, (usize, Us)>,
    /// Requests whose session has ended.
    over: BTreeSet<usize>,
    /// Requests that were refused; refusals are stored.
    refused: BTreeSet<usize>,
}

/// Searches for an order that explains the beginning of a history.
pub fn linearizable(history: &History, terms: &Guarantees) -> Vec<String> {
    linearizable_within(history, terms, &|holders| holders.len() <= terms.seats)
}

/// Like [`linearizable`], for any limits. `fit` says whether these holders may have sessions together.
pub(super) fn linearizable_within(history: &History, terms: &Guarantees, fit: &dyn Fn(&[&str]) -> bool) -> Vec<String> {
    let (ops, holders) = operations(history, terms.lives());
    let mut search = Search {
        ops: &ops,
        holders,
        fit,
        ttl: terms.lives(),
        seen: HashSet::new(),
        steps: 0,
        furthest: 0,
        stuck: String::new(),
    };
    let mut done = vec![false; ops.len()];
    if search.explains(&mut done, 0, &State::default()) || search.steps >= STEPS_MAX {
        return Vec::new();
    }
    vec![format!(
        "Linearizable: no order of the calls explains their answers; {} of {} could be ordered: {}",
        search.furthest,
        ops.len(),
        search.stuck
    )]
}

struct Search<'a> {
    ops: &'a [Op],
    /// The names of the holders, by their number.
    holders: Vec<&'a str>,
    fit: &'a dyn Fn(&[&str]) -> bool,
    ttl: Us,
    /// States from which no order was found.
    seen: HashSet<(Vec<bool>, usize, State)>,
    steps: usize,
    furthest: usize,
    /// A description of where the search got furthest, for the error message.
    stuck: String,
}

impl Search<'_> {
    /// Whether the remaining calls can follow `state`. Those before `first` are all done.
    fn explains(&mut self, done: &mut [bool], first: usize, state: &State) -> bool {
        let first = (first..self.ops.len()).find(|at| !done[*at]).unwrap_or(self.ops.len());
        let placed = done.iter().filter(|done| **done).count();
        if placed > self.furthest {
            self.furthest = placed;
            self.stuck = format!("{:?} on {state:?}", self.ops.get(first));
        }
        self.steps += 1;
        if first == self.ops.len() {
            return true;
        }
        // Only calls near `first` can differ between search states. Calls are sorted by their start, so much later ones
        // are never done yet.
        let by = (first..self.ops.len())
            .filter(|at| !done[*at])
            .map(|at| self.ops[at].by)
            .min()
            .unwrap_or(Us::MAX);
        let end = (first..self.ops.len())
            .find(|at| self.ops[*at].begun > by)
            .unwrap_or(self.ops.len());
        if self.steps >= STEPS_MAX || !self.seen.insert((done[first..end].to_vec(), first, state.clone())) {
            return false;
        }
        for at in first..end {
            if done[at] {
                continue;
            }
            done[at] = true;
            for next in self.after(&self.ops[at], by, state) {
                if self.explains(done, first, &next) {
                    return true;
                }
            }
            done[at] = false;
        }
        false
    }

    /// The states that a call can lead to, if it takes effect no later than `by`.
    fn after(&self, op: &Op, by: Us, state: &State) -> Vec<State> {
        let mut states = match op.what {
            What::Acquire { holder, request } => self.acquired(op, holder, request, by, state),
            What::Heartbeat { request } => self.beaten(op, request, by, state),
            What::Release { request } => given_back(op, request, by, state),
        };
        if op.told.is_none() {
            // The call may never have arrived.
            states.push(state.clone());
        }
        states
    }

    fn acquired(&self, op: &Op, holder: usize, request: usize, by: Us, state: &State) -> Vec<State> {
        let may = |said| op.told.is_none_or(|told| told == said);
        let mut states = Vec::new();
        if state.refused.contains(&request) {
            if may(Reply::NoSeat) {
                states.push(state.clone());
            }
            return states;
        }
        if state.live.contains_key(&request) && may(Reply::Held) {
            states.push(self.kept(op, holder, request, state));
        }
        if over_by(state, request, by) {
            if may(Reply::Over) {
                states.push(ended(state, request));
            }
            return states;
        }
        if state.live.contains_key(&request) {
            return states;
        }
        for without in Self::with_some_expired(by, state) {
            let holders: BTreeSet<usize> = without
                .live
                .values()
                .map(|(holder, _)| *holder)
                .chain([holder])
                .collect();
            let names: Vec<&str> = holders.into_iter().map(|holder| self.holders[holder]).collect();
            if (self.fit)(&names) {
                if may(Reply::Held) {
                    states.push(self.kept(op, holder, request, &without));
                }
            } else if may(Reply::NoSeat) {
                let mut next = without;
                next.refused.insert(request);
                states.push(next);
            }
        }
        states
    }

    fn beaten(&self, op: &Op, request: usize, by: Us, state: &State) -> Vec<State> {
        let may = |said| op.told.is_none_or(|told| told == said);
        let mut states = Vec::new();
        if let Some((holder, _)) = state.live.get(&request)
            && may(Reply::Held)
        {
            states.push(self.kept(op, *holder, request, state));
        }
        if over_by(state, request, by) && may(Reply::Over) {
            states.push(ended(state, request));
        }
        states
    }

    fn kept(&self, op: &Op, holder: usize, request: usize, state: &State) -> State {
        let mut next = state.clone();
        let until = op.begun + self.ttl;
        let (_, lives_until) = next.live.entry(request).or_insert((holder, until));
        *lives_until = (*lives_until).max(until);
        next
    }

    /// Returns `state`, and each variant of it in which some of the sessions that may have expired by `by` are gone.
    fn with_some_expired(by: Us, state: &State) -> Vec<State> {
        let mut states = vec![state.clone()];
        let expirable = state.live.iter().filter(|(_, (_, until))| *until <= by);
        for request in expirable.map(|(request, _)| *request) {
            let without: Vec<State> = states.iter().map(|state| ended(state, request)).collect();
            states.extend(without);
        }
        states
    }
}

fn given_back(op: &Op, request: usize, by: Us, state: &State) -> Vec<State> {
    let may = |said| op.told.is_none_or(|told| told == said);
    let mut states = Vec::new();
    // A node that repeated the request may find the result of its first attempt.
    if state.live.contains_key(&request) && (may(Reply::ReleasedByThis) || may(Reply::ReleasedBefore)) {
        states.push(ended(state, request));
    }
    if over_by(state, request, by) && (may(Reply::ReleasedBefore) || may(Reply::Over)) {
        states.push(ended(state, request));
    }
    states
}

/// Whether the session of a request has ended or may have expired by then.
fn over_by(state: &State, request: usize, by: Us) -> bool {
    state.over.contains(&request) || state.live.get(&request).is_some_and(|(_, until)| *until <= by)
}

fn ended(state: &State, request: usize) -> State {
    let mut next = state.clone();
    next.live.remove(&request);
    next.over.insert(request);
    next
}

/// The first calls of a history, sorted by their start. Answers that came after the last of them started are ignored,
/// because later calls may explain them. Also returns the names of their holders.
fn operations(history: &History, ttl: Us) -> (Vec<Op>, Vec<&str>) {
    let mut calls: Vec<_> = history.calls.iter().filter(|call| call.told != Told::NotDone).collect();
    calls.sort_by_key(|call| call.begun);
    let standing = Standing::of(history);
    let cut = calls.get(CALLS_MAX).map_or(Us::MAX, |call| call.begun);
    let mut holders: BTreeMap<&str, usize> = BTreeMap::new();
    let mut requests: BTreeMap<&str, usize> = BTreeMap::new();
    let mut sessions: BTreeMap<&str, usize> = BTreeMap::new();
    for call in &calls {
        if let Asked::Acquire { request, .. } = &call.asked {
            let number = requests.len();
            let number = *requests.entry(request).or_insert(number);
            if let Told::Held { session, .. } = &call.told {
                sessions.insert(session, number);
            }
        }
    }
    let mut ops = Vec::new();
    for call in calls.into_iter().take(CALLS_MAX) {
        let what = match &call.asked {
            Asked::Acquire { holder, request } => {
                let number = holders.len();
                What::Acquire {
                    holder: *holders.entry(holder).or_insert(number),
                    request: requests[request.as_str()],
                }
            }
            Asked::Heartbeat { session } => What::Heartbeat {
                request: sessions[session.as_str()],
            },
            Asked::Release { session } => What::Release {
                request: sessions[session.as_str()],
            },
        };
        let answered = call.answered.filter(|answered| *answered < cut);
        let told = answered.and_then(|_| match &call.told {
            Told::Held { .. } => Some(Reply::Held),
            Told::Released { by_this: true } => Some(Reply::ReleasedByThis),
            Told::Released { by_this: false } => Some(Reply::ReleasedBefore),
            Told::Refused { code } if LIMIT_CODES.contains(&code.as_str()) => Some(Reply::NoSeat),
            Told::Refused { .. } => Some(Reply::Over),
            Told::Unknown | Told::NotDone => None,
        });
        // While the cluster is unavailable, its requests may wait.
        let arrives_by = standing
            .after(history.arrives_by(call.begun), 0)
            .max(call.answered.unwrap_or_default());
        let by = told.and(answered).unwrap_or(arrives_by);
        let mut happened = |told| {
            ops.push(Op {
                begun: call.begun,
                by,
                what,
                told,
            });
        };
        // A node that repeated the request may find that the session of its first attempt has ended.
        if matches!(what, What::Acquire { .. }) && told == Some(Reply::Over) && by - call.begun >= ttl {
            happened(None);
        }
        happened(told);
    }
    let mut names: Vec<&str> = holders.keys().copied().collect();
    names.sort_by_key(|name| holders[name]);
    (ops, names)
}

#[cfg(test)]
mod tests {
    use super::super::examples::*;
    use super::*;

    #[test]
    fn two_holders_of_one_seat_are_not_linearizable() {
        let calls = [acquired(0, 10, "a", 1), acquired(20, 30, "b", 2)];
        assert_eq!(linearizable(&history(&calls), &TERMS).len(), 1);
        let later = [acquired(0, 10, "a", 1), acquired(20, 1_010, "b", 2)];
        assert_eq!(linearizable(&history(&later), &TERMS), [""; 0]);
    }

    #[test]
    fn refusal_is_linearizable_only_if_another_holder_has_the_seat() {
        assert_eq!(linearizable(&history(&[refused(0, 10, "a")]), &TERMS).len(), 1);
        let held = [acquired(0, 10, "b", 1), refused(5, 30, "a")];
        assert_eq!(linearizable(&history(&held), &TERMS), [""; 0]);
        let beside = [acquired(0, 30, "b", 1), refused(5, 10, "a")];
        assert_eq!(linearizable(&history(&beside), &TERMS), [""; 0]);
    }

    #[test]
    fn unanswered_call_may_or_may_not_have_been_applied() {
        let mut lost = acquired(0, 10, "b", 1);
        (lost.answered, lost.told) = (None, Told::Unknown);
        for then in [refused(20, 30, "a"), acquired(20, 30, "a", 2)] {
            assert_eq!(linearizable(&history(&[lost.clone(), then]), &TERMS), [""; 0]);
        }
    }

    #[test]
    fn acquire_slower_than_the_ttl_may_find_its_own_session_expired() {
        let over = Told::Refused {
            code: "SESSION_EXPIRED".to_owned(),
        };
        let lives = TERMS.lives();
        for (lasts, alarms) in [(lives, 0), (lives - 1, 1)] {
            let mut long = acquired(0, lasts, "a", 1);
            long.told = over.clone();
            let calls = [long, refused(5, 10, "b")];
            assert_eq!(linearizable(&history(&calls), &TERMS).len(), alarms);
        }
    }

    #[test]
    fn heartbeat_that_succeeds_after_a_release_is_not_linearizable() {
        let first = acquired(0, 10, "a", 1);
        let Told::Held { session, .. } = first.told.clone() else {
            panic!("it holds")
        };
        let gone = call(20, 30, released(&session), Told::Released { by_this: true });
        let kept = call(40, 50, Asked::Heartbeat { session }, first.told.clone());
        assert_eq!(linearizable(&history(&[first, gone, kept]), &TERMS).len(), 1);
    }
}
