//! The Raft messages whose bytes differ from those of openraft's types, and their conversions.

use openraft::raft::{AppendError, AppendResult, VoteRequest};
use serde::{Deserialize, Serialize};

use crate::types::{LogId, TypeConfig, Vote};

/// A candidate's request for a vote.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Candidacy {
    /// The candidate and its term.
    pub vote: Vote,
    /// The candidate's newest entry.
    pub last_log_id: Option<LogId>,
    /// Whether the leader of the term before asked the candidate to take over.
    pub is_transfer: bool,
}

impl From<VoteRequest<TypeConfig>> for Candidacy {
    fn from(request: VoteRequest<TypeConfig>) -> Self {
        Self {
            vote: request.vote,
            last_log_id: request.last_log_id,
            is_transfer: request.leadership_transfer_from.is_some(),
        }
    }
}

impl Candidacy {
    /// The request for a voter whose own vote is `own`. A transfer replaces only the leader that asked
    /// for it. A term has one leader, so that is the voter's leader if the candidate's term follows directly.
    pub(crate) fn for_voter(self, own: Vote) -> VoteRequest<TypeConfig> {
        let follows = own.leader_id.term.checked_add(1) == Some(self.vote.leader_id.term);
        VoteRequest {
            vote: self.vote,
            last_log_id: self.last_log_id,
            leadership_transfer_from: (self.is_transfer && follows).then_some(own),
        }
    }
}

/// A follower's answer to entries or to a heartbeat.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Appended {
    /// The follower has all entries of the request.
    All,
    /// The follower has the entries up to this one.
    UpTo(Option<LogId>),
    /// The follower does not have the entry before the request's first one.
    Conflict,
    /// The follower has a higher vote than the sender.
    HigherVote(Vote),
}

impl Appended {
    /// The answer to a request that ends with the entry `last`.
    pub(crate) fn of(result: &AppendResult<TypeConfig>, last: Option<LogId>) -> Self {
        match *result {
            Ok(matched) if matched == last => Self::All,
            Ok(matched) => Self::UpTo(matched),
            Err(AppendError::Conflict { .. }) => Self::Conflict,
            Err(AppendError::HigherVote(vote)) => Self::HigherVote(vote),
        }
    }

    /// The result of a request that follows the entry `previous` and ends with `last`. Returns `None` for a conflict
    /// at the start of the log, which no follower can have.
    pub(crate) fn result(self, previous: Option<LogId>, last: Option<LogId>) -> Option<AppendResult<TypeConfig>> {
        Some(match self {
            Self::All => Ok(last),
            Self::UpTo(matched) => Ok(matched),
            Self::Conflict => Err(AppendError::Conflict {
                log_id: previous?,
                hint: None,
            }),
            Self::HigherVote(vote) => Err(AppendError::HigherVote(vote)),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::{Answer, Request};

    fn entry(index: u64) -> LogId {
        LogId::new_term_index(4, index)
    }

    #[test]
    fn messages_have_the_bytes_of_release_0_5_0() {
        let transfer = VoteRequest {
            vote: Vote::new(5, 2),
            last_log_id: Some(entry(9)),
            leadership_transfer_from: Some(Vote::new_committed(4, 1)),
        };
        let request = postcard::to_vec(&Request::Vote(transfer.into())).unwrap();
        assert_eq!(request, [1, 5, 1, 2, 0, 1, 4, 9, 1]);
        for (answer, bytes) in [
            (Appended::All, &[0, 0][..]),
            (Appended::UpTo(Some(entry(9))), &[0, 1, 1, 4, 9]),
            (Appended::Conflict, &[0, 2]),
            (Appended::HigherVote(Vote::new_committed(5, 2)), &[0, 3, 5, 1, 2, 1]),
        ] {
            assert_eq!(postcard::to_vec(&Answer::Append(answer)).unwrap(), bytes);
        }
    }

    #[test]
    fn a_transfer_replaces_only_the_leader_that_asked_for_it() {
        let overrides = |is_transfer, own_term| {
            let (vote, last_log_id) = (Vote::new(5, 2), Some(entry(9)));
            let candidacy = Candidacy {
                vote,
                last_log_id,
                is_transfer,
            };
            let own = Vote::new_committed(own_term, 1);
            candidacy.for_voter(own).leadership_transfer_from == Some(own)
        };
        assert!(overrides(true, 4));
        assert!(!overrides(false, 4) && !overrides(true, 3) && !overrides(true, 5));
    }

    #[test]
    fn the_leader_gets_the_followers_result() {
        let (previous, last) = (Some(entry(7)), Some(entry(9)));
        let conflict = AppendError::Conflict {
            log_id: previous.unwrap(),
            hint: None,
        };
        let higher = AppendError::HigherVote(Vote::new(5, 2));
        for result in [Ok(last), Ok(Some(entry(8))), Err(conflict), Err(higher)] {
            assert_eq!(Appended::of(&result, last).result(previous, last), Some(result));
        }
        assert_eq!(Appended::Conflict.result(None, last), None);
    }
}
