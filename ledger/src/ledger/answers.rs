//! The stored results of requests, by request id.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::answer::{Answer, Explanation};
use crate::bulk::bulk;
use crate::id::RequestId;
use crate::outcome::Outcome;
use crate::row::rows::Rows;
use crate::time::SessionTime;

/// Stored results.
#[derive(Debug, Default)]
pub(crate) struct Answers {
    pub(crate) rows: Rows<Answer>,
    pub(crate) explanations: Rows<Explanation>,
    /// The ids of the stored results, ordered by their deletion time.
    forget: BTreeSet<(SessionTime, RequestId)>,
}

impl Answers {
    /// The stored result of a request.
    pub(crate) fn get(&self, request: RequestId, now: SessionTime) -> Option<&Answer> {
        self.rows.get(request).filter(|answer| answer.forget_at > now)
    }

    /// The outcome of a stored result, as its caller gets it.
    pub(crate) fn outcome(&self, answer: &Answer) -> Outcome {
        match (answer.outcome.clone(), self.explanations.get(answer.request.id)) {
            (Outcome::Rejected(rejection), Some(it)) => Outcome::Rejected(rejection.with_problem(it.problem.clone())),
            (outcome, _) => outcome,
        }
    }

    /// Stores a result, and the `problem` that was taken out of it. It replaces an outdated result.
    pub(crate) fn remember(&mut self, answer: Answer, problem: Option<Arc<str>>) {
        let request = answer.request.id;
        self.forget(request);
        self.forget.insert((answer.forget_at, request));
        if let Some(problem) = problem {
            self.explanations.put(Explanation { request, problem });
        }
        self.rows.put(answer);
    }

    /// Deletes one outdated result. Returns whether there was one.
    pub(crate) fn forget_one(&mut self, now: SessionTime) -> bool {
        let due = self
            .forget
            .first()
            .filter(|(at, _)| *at <= now)
            .map(|(_, request)| *request);
        due.is_some_and(|request| self.forget(request))
    }

    fn forget(&mut self, request: RequestId) -> bool {
        self.explanations.remove(request);
        let gone = self.rows.remove(request);
        gone.inspect(|answer| _ = self.forget.remove(&(answer.forget_at, request)))
            .is_some()
    }

    pub(crate) fn build_index(&mut self) {
        self.forget = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.forget == self.index_of_rows() && self.explanations.iter().all(|it| self.rows.contains(it.request))
    }

    fn index_of_rows(&self) -> BTreeSet<(SessionTime, RequestId)> {
        bulk(self.rows.iter().map(|answer| (answer.forget_at, answer.request.id)))
    }
}
