//! The stored results of requests, by request id.

use std::collections::BTreeSet;

use crate::answer::Answer;
use crate::bulk::bulk;
use crate::id::RequestId;
use crate::row::rows::Rows;
use crate::time::SessionTime;

/// Stored results.
#[derive(Debug, Default)]
pub(crate) struct Answers {
    pub(crate) rows: Rows<Answer>,
    /// The ids of the stored results, ordered by their deletion time.
    forget: BTreeSet<(SessionTime, RequestId)>,
}

impl Answers {
    /// The stored result of a request.
    pub(crate) fn get(&self, request: RequestId, now: SessionTime) -> Option<&Answer> {
        self.rows.get(request).filter(|answer| answer.forget_at > now)
    }

    /// Stores a result. It replaces an outdated one.
    pub(crate) fn remember(&mut self, answer: Answer) {
        self.forget(answer.request.id);
        self.forget.insert((answer.forget_at, answer.request.id));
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
        let gone = self.rows.remove(request);
        gone.inspect(|answer| _ = self.forget.remove(&(answer.forget_at, request)))
            .is_some()
    }

    pub(crate) fn build_index(&mut self) {
        self.forget = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.forget == self.index_of_rows()
    }

    fn index_of_rows(&self) -> BTreeSet<(SessionTime, RequestId)> {
        bulk(self.rows.iter().map(|answer| (answer.forget_at, answer.request.id)))
    }
}
