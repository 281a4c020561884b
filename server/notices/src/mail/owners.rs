//! Mails to the owners when a problem of the cluster begins or ends.
//!
//! What was reported is stored, so a new leader neither repeats a mail nor forgets to report the end.

use std::collections::{BTreeMap, BTreeSet};

use ledger::Ledger;
use ledger::document::Collection;
use ledger::people::Role;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, ONLY, Transaction};

use super::kind::Kind;
use super::message::Message;

/// How long a problem must last, or be gone, before a mail is sent. A node's restart takes less time, and so causes no
/// mail.
const SETTLED_AFTER: Span = Span::from_secs(300);

/// A problem that persists is mailed again after this time.
const REMINDED_AFTER: Span = Span::from_secs(7 * 86_400);

/// With these limits, all mails fit into one transaction.
const OWNERS_MAX: usize = 20;
const TEXT_CHARS_MAX: usize = 2_000;

/// The maximum number of remembered causes per subject. Further causes appear only in the weekly reminder.
const CAUSES_MAX: usize = 50;

/// What a problem is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Subject {
    Nodes,
    Replication,
    Certificate,
    PublicCertificates,
    Backups,
    Resources,
    Room,
    Clocks,
    Sites,
    Payments,
    Stripe,
    ApiTokens,
}

impl Subject {
    const fn in_words(self) -> &'static str {
        match self {
            Self::Nodes => "the nodes",
            Self::Replication => "replication",
            Self::Certificate => "the cluster's certificate",
            Self::PublicCertificates => "the public certificate",
            Self::Backups => "backups",
            Self::Resources => "resources or settings",
            Self::Room => "the room for sessions",
            Self::Clocks => "the clocks",
            Self::Sites => "sites",
            Self::Payments => "payments",
            Self::Stripe => "Stripe",
            Self::ApiTokens => "API tokens",
        }
    }
}

/// A problem of the cluster.
#[derive(Debug)]
pub struct Problem {
    subject: Subject,
    cause: Cause,
    text: String,
    /// The page of the console that shows the problem, if the cluster's page does not.
    pub path: Option<String>,
}

/// Distinguishes the problems of a subject: a hash of a warning's first words, without numbers and dates.
type Cause = [u8; 4];

impl Problem {
    /// Creates a problem from a warning. If `text` is given, the mail shows it instead of the warning.
    pub fn new(subject: Subject, warning: &str, text: Option<&str>) -> Self {
        let is_number = |word: &&str| {
            word.trim_start_matches('(')
                .starts_with(|first: char| first.is_ascii_digit())
        };
        let words: Vec<_> = warning
            .split_whitespace()
            .filter(|word| !is_number(word))
            .take(12)
            .collect();
        Self {
            subject,
            cause: std::array::from_fn(|at| documents::id_of(&words).as_bytes()[at]),
            text: text.unwrap_or(warning).to_owned(),
            path: None,
        }
    }
}

/// What was mailed to the owners about each subject.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Reported(BTreeMap<Subject, Known>);

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Known {
    mailed_at: At,
    /// The causes that were mailed since the subject last had no problem.
    causes: BTreeSet<Cause>,
}

impl Document for Reported {
    const COLLECTION: Collection = Collection::named("owner_mails");
}

/// The changes that this leader has seen but not mailed yet, with the time when it first saw each. A change is a
/// subject's new cause, or `None` if the subject's problems are gone.
#[derive(Debug, Default)]
pub struct Watch(BTreeMap<(Subject, Option<Cause>), At>);

impl Watch {
    /// Takes the current problems, and returns a transaction with the mails that are due.
    pub fn see(&mut self, ledger: &Ledger, problems: &[Problem]) -> Transaction {
        let stored = documents::get::<Reported>(ledger, ONLY);
        let (revision, reported) = stored.map(|it| (it.revision, it.value)).unzip();
        let (mut reported, mut transaction) = (reported.unwrap_or_default(), Transaction::default());
        let (begun, ended) = self.follow(&mut reported, problems, ledger.at());
        if begun.is_empty() && ended.is_empty() {
            return transaction;
        }
        let people = ledger.people(None);
        let owners = people.filter(|it| it.role == Role::Owner && it.disabled_at.is_none());
        let owners: Vec<&str> = owners.take(OWNERS_MAX).map(|it| &*it.email).collect();
        if owners.is_empty() {
            return transaction;
        }
        let new = problems.iter().filter(|it| begun.contains(&it.subject));
        let path = new.clone().find_map(|it| it.path.as_deref());
        let mut texts: Vec<&str> = new.map(|it| it.text.as_str()).collect();
        texts.dedup();
        let rest = match reported.0.keys().copied().collect::<Vec<_>>() {
            open if open.is_empty() => "No other problem is known.".to_owned(),
            open => format!("There is still a problem with {}.", listed(&open)),
        };
        let mails = [
            (Kind::Problem, begun, texts.join("\n\n"), path),
            (Kind::ProblemGone, ended, rest, None),
        ];
        for (kind, subjects, text, path) in mails.into_iter().filter(|mail| !mail.1.is_empty()) {
            for owner in &owners {
                let message = Message {
                    report: Some((listed(&subjects), text.chars().take(TEXT_CHARS_MAX).collect())),
                    ..Message::new(kind, Some(owner), path.unwrap_or("/cluster"), ledger.at())
                };
                message.queue(ledger, &mut transaction, Message::id(kind, owner, ledger.seq().get()));
            }
        }
        transaction.put(ONLY, revision, &reported);
        transaction
    }

    /// Decides which mails are due, and records them in `reported`. Returns the subjects with a problem to mail, and
    /// the subjects whose problems are gone.
    fn follow(
        &mut self,
        Reported(reported): &mut Reported,
        problems: &[Problem],
        now: At,
    ) -> (Vec<Subject>, Vec<Subject>) {
        let of = |subject: Subject| problems.iter().filter(move |it| it.subject == subject);
        let is_new = |it: &&Problem| {
            let causes = reported.get(&it.subject).map(|known| &known.causes);
            causes.is_none_or(|causes| !causes.contains(&it.cause) && causes.len() < CAUSES_MAX)
        };
        let new = problems.iter().filter(is_new).map(|it| (it.subject, Some(it.cause)));
        let gone = reported.keys().filter(|it| of(**it).next().is_none());
        let since = |change| (change, self.0.get(&change).map_or(now, |since| now.min(*since)));
        self.0 = new.chain(gone.map(|subject| (*subject, None))).map(since).collect();
        let settled = self.0.iter().filter(|(_, since)| now.since(**since) >= SETTLED_AFTER);
        let old = reported
            .iter()
            .filter(|(_, it)| now.since(it.mailed_at) >= REMINDED_AFTER);
        let old = old.map(|(subject, _)| *subject).filter(|it| of(*it).next().is_some());
        let due: BTreeSet<Subject> = settled.map(|((subject, _), _)| *subject).chain(old).collect();
        let (begun, ended): (Vec<_>, Vec<_>) = due.into_iter().partition(|it| of(*it).next().is_some());
        reported.retain(|subject, _| !ended.contains(subject));
        for subject in &begun {
            let known = reported.entry(*subject).or_default();
            known.mailed_at = now;
            let free = CAUSES_MAX.saturating_sub(known.causes.len());
            known.causes.extend(of(*subject).map(|it| it.cause).take(free));
        }
        (begun, ended)
    }
}

fn listed(subjects: &[Subject]) -> String {
    let words: Vec<_> = subjects.iter().map(|it| it.in_words()).collect();
    match words.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => words.concat(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulates `minutes` minutes, each with the given `warnings`. Returns the minutes in which a mail is due.
    fn mailed(minutes: u64, warnings: impl Fn(u64) -> Vec<String>) -> Vec<u64> {
        let (mut watch, mut reported) = (Watch::default(), Reported::default());
        let is_mailed = |minute: &u64| {
            let problem = |warning: String| Problem::new(Subject::Resources, &warning, None);
            let problems: Vec<_> = warnings(*minute).into_iter().map(problem).collect();
            watch.follow(&mut reported, &problems, At::from_ms(minute * 60_000)) != Default::default()
        };
        (0..minutes).filter(is_mailed).collect()
    }

    fn disk(minute: u64, is_short: bool) -> Vec<String> {
        Vec::from_iter(is_short.then(|| format!("Node 1 (a) has {minute} MiB of disk left.")))
    }

    #[test]
    fn only_a_change_that_lasts_is_mailed() {
        assert_eq!(mailed(60, |minute| disk(minute, minute % 5 != 0)), [0; 0]);
        let is_short = |minute| (10..30).contains(&minute) && minute != 20;
        assert_eq!(mailed(60, |minute| disk(minute, is_short(minute))), [15, 35]);
    }

    #[test]
    fn a_problem_that_stays_is_mailed_once_a_week() {
        assert_eq!(mailed(21_000, |minute| disk(minute, true)), [5, 10_085, 20_165]);
    }

    #[test]
    fn new_problem_is_mailed_while_another_persists() {
        let both = |minute| {
            [
                disk(minute, minute >= 20),
                vec!["Node 1 (a) is short of memory.".to_owned()],
            ]
            .concat()
        };
        assert_eq!(mailed(60, both), [5, 25]);
    }
}
