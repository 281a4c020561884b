//! Names the subjects of rules in sentences.

use std::fmt;

use ledger::sharing::Subject;

use super::rules_body::{is_second_form, network_text};

/// How many names a sentence lists.
const LISTED_MAX: usize = 10;

/// The first names of a list, and its length.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Names {
    first: Vec<String>,
    count: usize,
}

impl Names {
    pub(super) fn push(&mut self, name: &str) {
        self.count += 1;
        if self.count <= LISTED_MAX {
            self.first.push(name.to_owned());
        }
    }

    /// Such as `2 groups: a, b`; `None` if there is no name.
    pub(super) fn counted(&self, noun: &str) -> Option<String> {
        let plural = if self.count == 1 { "" } else { "s" };
        (self.count > 0).then(|| format!("{} {noun}{plural}: {self}", self.count))
    }

    pub(super) const fn count(&self) -> usize {
        self.count
    }
}

impl FromIterator<String> for Names {
    fn from_iter<I: IntoIterator<Item = String>>(all: I) -> Self {
        let mut names = Self::default();
        all.into_iter().for_each(|name| names.push(&name));
        names
    }
}

impl fmt::Display for Names {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.first.join(", "))?;
        match self.count - self.first.len() {
            0 => Ok(()),
            more => write!(f, " and {more} more"),
        }
    }
}

/// The subjects as a person has entered them: without the second Unicode form of a name.
pub(super) fn spoken(subjects: &[Subject]) -> impl Iterator<Item = &Subject> {
    subjects
        .iter()
        .filter(move |subject| !is_second_form(subject, subjects))
}

pub(super) fn name_of(subject: &Subject) -> String {
    match subject {
        Subject::User(name) => format!("user {name}"),
        Subject::Group(name) => format!("group {name}"),
        Subject::Network(network) => format!("network {}", network_text(*network)),
        Subject::SystemUser(name) => format!("system user {name}"),
        Subject::Host(name) => format!("host {name}"),
        Subject::Project(name) => format!("project {name}"),
    }
}
