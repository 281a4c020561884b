//! Compares whom two sets of rules admit.
//!
//! The ledger decides about a request, which has many facts. A person asks about one name. So each name in the rules is
//! looked at alone, as a request whose other facts are present and are named by no rule.

use std::collections::{BTreeMap, BTreeSet};

use ledger::sharing::{Counter, Effect, REMOVED_USERS, Rules, Subject, is_same_account};

use super::names::{Names, name_of, spoken};

/// How many names are compared. Each is held against all values of both sets of rules.
const COMPARED_MAX: usize = 2_000;
const SENTENCES_MAX: usize = 20;

/// Some requests.
#[derive(Clone, Copy)]
enum Who<'a> {
    Named(&'a Subject),
    /// Those that lack the fact for this list of a match, such as `projects`.
    Without(&'static str),
    Others,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Denied,
    /// Denied, unless an earlier rule allows another fact of the request.
    Depends,
    Admitted,
}

/// The rules of a license that allow or deny.
pub(super) struct Admission<'a> {
    rules: &'a Rules,
    combine: bool,
}

impl<'a> Admission<'a> {
    pub(super) const fn of(rules: &'a Rules, combine: bool) -> Self {
        Self { rules, combine }
    }

    /// The names in the rules and groups. A group is a name only if an identity provider has its members.
    fn names(&self) -> impl Iterator<Item = Subject> {
        let (rules, groups) = (&self.rules.rules, &self.rules.groups);
        let lists = (rules.iter().map(|it| &it.subjects)).chain(groups.iter().map(|it| &it.members));
        let listed = lists.flatten().flat_map(|list| spoken(list));
        let of_provider = groups.iter().filter(|it| it.members.is_none());
        (listed.filter(|it| !matches!(it, Subject::Group(_))).cloned())
            .chain(of_provider.map(|it| Subject::Group(it.name.clone())))
    }

    /// Whether `subject` matches `who`, and whether it could match by another fact of the request.
    fn meets(&self, subject: &Subject, who: Who<'_>) -> (bool, bool) {
        match who {
            Who::Named(name) => (
                subject.covers(name)
                    || (self.combine && is_same_host(subject, name))
                    || matches!((subject, name), (Subject::SystemUser(pattern), Subject::SystemUser(account)) if is_same_account(account, pattern)),
                subject.field() != name.field() || matches!(name, Subject::Group(_)),
            ),
            Who::Without(list) => (subject.field() == list, subject.field() != list),
            Who::Others => (false, false),
        }
    }

    /// The verdict of each counter that has one. The other counters admit.
    fn verdicts(&self, who: Who<'_>) -> BTreeMap<&'a Counter, Verdict> {
        let either = |one: (bool, bool), other: (bool, bool)| (one.0 || other.0, one.1 || other.1);
        let lacks_fact = matches!(who, Who::Without(_));
        let mut groups = BTreeMap::new();
        for group in &self.rules.groups {
            let answer = match &group.members {
                _ if lacks_fact && &*group.name == REMOVED_USERS => (false, false),
                Some(members) => (members.iter().map(|it| self.meets(it, who))).fold((false, false), either),
                None if matches!(who, Who::Without("users")) => (true, false),
                None => self.meets(&Subject::Group(group.name.clone()), who),
            };
            groups.insert(&group.name, answer);
        }
        let meets = |subject: &Subject| match subject {
            Subject::Group(name) => groups.get(name).copied().unwrap_or_default(),
            _ => self.meets(subject, who),
        };
        let (mut verdicts, mut excepted) = (BTreeMap::new(), BTreeSet::new());
        for rule in &self.rules.rules {
            if !matches!(rule.effect, Effect::Allow | Effect::Deny) || verdicts.contains_key(&rule.counter) {
                continue;
            }
            let (matches, may_match) = match &rule.subjects {
                Some(subjects) => subjects.iter().map(meets).fold((false, false), either),
                None => (true, false),
            };
            let verdict = match rule.effect {
                Effect::Deny if matches && excepted.contains(&rule.counter) => Verdict::Depends,
                Effect::Deny if matches => Verdict::Denied,
                // A missing fact matches only the rules that deny.
                Effect::Allow if matches && (!lacks_fact || rule.subjects.is_none()) => Verdict::Admitted,
                _ => {
                    excepted.extend((rule.effect == Effect::Allow && may_match).then_some(&rule.counter));
                    continue;
                }
            };
            verdicts.insert(&rule.counter, verdict);
        }
        verdicts
    }
}

/// Whether two host names differ only in that one lacks the domain.
fn is_same_host(pattern: &Subject, host: &Subject) -> bool {
    let (Subject::Host(wide), Subject::Host(narrow)) = (pattern, host) else {
        return false;
    };
    match (narrow.split_once('.'), wide.split_once('.')) {
        (Some((short, _)), None) => pattern.covers(&Subject::Host(short.into())),
        (None, Some((short, _))) => short == &**narrow && !pattern.is_range(),
        _ => false,
    }
}

/// Returns sentences about who is newly denied, and about who is newly admitted.
pub(super) fn compare(old: &Admission<'_>, new: &Admission<'_>) -> (Vec<String>, Vec<String>) {
    let names: BTreeSet<_> = old.names().chain(new.names()).collect();
    let lacking = [
        ("projects", "every request without a project"),
        ("users", "every request without a user's token"),
    ];
    let lacking = lacking.into_iter().filter(|(list, _)| {
        let is_asked =
            |name: &Subject| name.field() == *list || (*list == "users" && matches!(name, Subject::Group(_)));
        names.iter().any(is_asked)
    });
    // The largest sets come first, so that a shortened list has them.
    let all = [(Who::Others, "everyone whom no rule names".to_owned())]
        .into_iter()
        .chain(lacking.map(|(list, text)| (Who::Without(list), text.to_owned())))
        .chain(names.iter().take(COMPARED_MAX).map(|it| (Who::Named(it), name_of(it))));
    let mut changes = BTreeMap::<_, Names>::new();
    for (who, name) in all {
        let (before, after) = (old.verdicts(who), new.verdicts(who));
        let of = |counter: &Counter| [&before, &after].map(|it| it.get(counter).copied().unwrap_or(Verdict::Admitted));
        let seats = of(&Counter::Seats);
        for counter in before.keys().chain(after.keys()).copied().collect::<BTreeSet<_>>() {
            // Every request needs a seat, so a unit is named only where it fares differently.
            let [from, to] = of(counter);
            let (from, to) = (from.min(seats[0]), to.min(seats[1]));
            if from != to && (*counter == Counter::Seats || [from, to] != seats) {
                let change = (from < to, to == Verdict::Depends, counter.clone());
                changes.entry(change).or_default().push(&name);
            }
        }
    }
    let (mut denied, admitted) = (sentences(&changes, false), sentences(&changes, true));
    if names.len() > COMPARED_MAX {
        let count = names.len();
        denied.push(format!(
            "Only {COMPARED_MAX} of {count} names were compared, so others may be denied too."
        ));
    }
    (denied, admitted)
}

/// One sentence for all counters on which the same names gain, or lose. A key of `changes` says whether the names gain,
/// and whether the result depends on another fact.
fn sentences(changes: &BTreeMap<(bool, bool, Counter), Names>, of_gains: bool) -> Vec<String> {
    let mut units = BTreeMap::<_, Names>::new();
    for ((_, depends, counter), names) in changes.iter().filter(|((gains, ..), _)| *gains == of_gains) {
        let key = (*counter != Counter::Seats, *depends, names);
        units.entry(key).or_default().push(counter.name());
    }
    let sentence = |((is_unit, depends, names), units): (&(bool, bool, &Names), &Names)| {
        let (verb, word) = if of_gains {
            ("admitted to", "if")
        } else {
            ("denied", "unless")
        };
        let what = if *is_unit {
            units.to_string()
        } else {
            "the license".to_owned()
        };
        let condition = depends.then(|| format!(", {word} a rule allows another fact of the request"));
        format!(
            "Newly {verb} {what}{} ({}): {names}.",
            condition.unwrap_or_default(),
            names.count()
        )
    };
    let mut all: Vec<_> = units.iter().take(SENTENCES_MAX).map(sentence).collect();
    let more = units.values().skip(SENTENCES_MAX).map(Names::count).sum::<usize>();
    all.extend((more > 0).then(|| format!("There are such changes for {more} more units.")));
    all
}
