//! Sets the rules of a license. New rules apply only to new requests: a running session stays counted under the rules
//! that it matched.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::catalogue::LicenseSetting;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::loan::DAYS_MAX;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{check_version, not_allowed};
use crate::sharing::rules::demand::FACT_CHARS_MAX;
use crate::sharing::state::tallies::Bucket;
use crate::sharing::{
    COUNT_MAX, Counter, Effect, GROUPS_MAX, IDLE_MAX, LicenseRules, PRIORITY_MAX, PutRules, PutSeatRules, RULES_MAX,
    Rule, Rules, SELF_BORROW_MAX, SUBJECTS_MAX, SeatRules, Subject, TEXT_BYTES_MAX, Ticket, Turn, UnitTerms,
};
use crate::time::Span;
use crate::validate::{self, invalid};
use crate::version::Feature;

const PATIENCE_MAX: Span = Span::from_secs(7 * 86_400);

type Checked = Result<(), Rejection>;

impl SeatRules {
    /// Rejects a value beyond its limit.
    pub fn validate(self) -> Checked {
        validate::span("idle_seconds", self.idle, Span::default(), IDLE_MAX)?;
        validate::count("self_borrow", self.self_borrow, 0..=SELF_BORROW_MAX)
    }
}

impl Ledger {
    pub(crate) fn set_rules(
        &mut self,
        license: LicenseId,
        if_version: Option<u32>,
        rules: &Arc<Rules>,
    ) -> Result<Outcome, Rejection> {
        self.validate_rules(license, rules, self.combines_rules(license))?;
        self.replace_rules(license, if_version, rules, false)
    }

    pub(crate) fn put_rules(&mut self, put: &PutRules) -> Result<Outcome, Rejection> {
        self.validate_rules(put.license, &put.rules, put.combine)?;
        let is_same = |old: &Rules| (&old.rules, &old.groups) == (&put.rules.rules, &put.rules.groups);
        let decides_the_same = self.rules(put.license).map_or(put.rules.rules.is_empty(), |row| {
            is_same(&row.rules) && self.combines_rules(put.license) == put.combine
        });
        let outcome = self.replace_rules(put.license, put.if_version, &put.rules, !decides_the_same)?;
        let settings = [
            LicenseSetting::CombinesRules(put.combine),
            LicenseSetting::ShowsNames(put.shows_names),
        ];
        self.change_license_settings(put.license, &settings);
        Ok(outcome)
    }

    pub(crate) fn put_seat_rules(
        &mut self,
        PutSeatRules { rules, seats }: &PutSeatRules,
    ) -> Result<Outcome, Rejection> {
        seats.validate()?;
        let outcome = self.put_rules(rules)?;
        self.change_license_settings(rules.license, &[LicenseSetting::SeatRules(*seats)]);
        Ok(outcome)
    }

    fn replace_rules(
        &mut self,
        license: LicenseId,
        if_version: Option<u32>,
        rules: &Arc<Rules>,
        matches_again: bool,
    ) -> Result<Outcome, Rejection> {
        let version = self.rules(license).map_or(0, |row| row.version);
        check_version(Kind::Rules, if_version, version)?;
        let version = version + 1;
        self.sharing.rulebooks.put(LicenseRules {
            license,
            rules: Arc::clone(rules),
            version,
        });
        self.pass_over_outdated_tickets(license, matches_again);
        self.touch_queue(license);
        Ok(Outcome::Changed { version })
    }

    /// Skips the tickets that matched a rule which no longer exists, until their clients repeat the acquire. Tickets do
    /// not store their facts, so the ledger cannot match them again.
    /// With `matches_again`, every ticket that is neither ready nor blocking is skipped too, so that it is matched
    /// against the new rules.
    fn pass_over_outdated_tickets(&mut self, license: LicenseId, matches_again: bool) {
        let limits = &self.sharing.rulebooks.of(license).limits;
        let is_outdated = |ticket: &&Ticket| {
            let mut buckets = ticket.demand.charges.iter().flat_map(Bucket::of);
            (matches_again && ticket.turn == Turn::Waiting)
                || buckets.any(|bucket| bucket.rule().is_some_and(|rule| !limits.contains_key(&rule)))
        };
        let outdated: Vec<_> = self
            .sharing
            .queues
            .of(license)
            .filter(is_outdated)
            .map(|it| it.no)
            .collect();
        for no in outdated {
            self.sharing.queues.edit(no, |ticket| ticket.turn = Turn::Missed);
        }
    }

    /// Rejects rules that exceed a size limit or the license's amounts, or that include a rule which can never match.
    pub fn validate_rules(&self, license: LicenseId, rules: &Rules, combine: bool) -> Checked {
        let plan = self.standing_license(license)?.plan;
        if self.activation_terms(plan).is_some() {
            return Err(not_allowed(
                "the seats of this license are activations; rules apply only to floating seats",
            ));
        }
        validate::span("patience_seconds", rules.patience, Span::default(), PATIENCE_MAX)?;
        validate_size(rules)?;
        let groups = validate_groups(rules)?;
        let none = UnitTerms::default();
        let units = self.unit_terms_of(license).unwrap_or(&none);
        let (mut decided, mut reserved, mut keys) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        let accepted = self.accepted_reservations(license);
        // Rules that are already stored are accepted again, so that a rule whose unit was removed does not block other
        // changes.
        let stored: BTreeSet<_> = self.accepted_rules(license).map(Rule::key).collect();
        for (place, rule) in rules.rules.iter().enumerate() {
            let field = format!("rules[{place}]");
            if !stored.contains(&rule.key()) || units.features.contains_key(rule.counter.name()) {
                self.check_counter(&field, rule, units)?;
            }
            validate_effect(&field, rule.effect)?;
            validate::optional(rule.subjects.as_deref(), |subjects| {
                validate_subjects(&format!("{field}.match"), subjects, Some(&groups))
            })?;
            if !(combine && rule.effect.combines()) {
                check_reachable(
                    &field,
                    place + 1,
                    rule,
                    decided.entry(rule.question(combine)).or_default(),
                )?;
            } else if let Some(earlier) = keys.insert(rule.key(), place + 1) {
                let problem = format!("rule {earlier} is for the same requests; change its number instead");
                return Err(invalid(&field, problem));
            }
            if let Effect::Reserve(count) = rule.effect {
                let (total, amount) = (
                    reserved.entry(&rule.counter).or_insert(0),
                    self.amount(license, &rule.counter),
                );
                *total += u64::from(count);
                if *total > accepted.get(&rule.counter).copied().unwrap_or(0).max(amount.into()) {
                    let problem = format!(
                        "the rules reserve {total} {}, but the license has {amount}",
                        rule.counter
                    );
                    return Err(invalid(&format!("{field}.count"), problem));
                }
            }
        }
        Ok(())
    }

    /// The counters of which the rules reserve more than the license has, each with the reserved total and the
    /// license's amount.
    pub fn overbooked(&self, license: LicenseId) -> impl Iterator<Item = (&Counter, u64, u32)> {
        let totals = self.accepted_reservations(license).into_iter();
        let totals = totals.map(move |(counter, total)| (counter, total, self.amount(license, counter)));
        totals.filter(|(_, total, amount)| *total > (*amount).into())
    }

    /// The total that the stored rules reserve of each counter. New rules may keep these totals, so that they can still
    /// be edited after an amount was lowered.
    fn accepted_reservations(&self, license: LicenseId) -> BTreeMap<&Counter, u64> {
        let mut totals = BTreeMap::new();
        for rule in self.accepted_rules(license) {
            if let Effect::Reserve(count) = rule.effect {
                *totals.entry(&rule.counter).or_default() += u64::from(count);
            }
        }
        totals
    }

    /// The stored rules, which a change may keep without validating them again. Empty before cluster version 4, where
    /// every change validates all rules.
    fn accepted_rules(&self, license: LicenseId) -> impl Iterator<Item = &Rule> {
        let present = self.rules(license).filter(|_| self.supports(Feature::RuleSettings));
        present.into_iter().flat_map(|row| &row.rules.rules)
    }

    fn check_counter(&self, field: &str, rule: &Rule, units: &UnitTerms) -> Checked {
        let (field, name) = (format!("{field}.unit"), rule.counter.name());
        let feature = units
            .features
            .get(name)
            .filter(|_| self.supports(Feature::RuleSettings));
        match (&rule.counter, feature, rule.effect) {
            (_, Some(feature), Effect::Reserve(_)) => Err(invalid(
                &field,
                format!(
                    "a counted feature has no amount to reserve; reserve {} {} for each {name}",
                    feature.cost, feature.unit
                ),
            )),
            (Counter::Seats, ..) | (_, Some(_), _) => Ok(()),
            _ => units.check_unit(&field, name, self.unit_limits()),
        }
    }
}

fn validate_size(rules: &Rules) -> Checked {
    let subjects = rules.subjects();
    let bytes = subjects.clone().filter_map(Subject::text).map(str::len).sum();
    for (field, what, count, most) in [
        ("rules", "rules", rules.rules.len(), RULES_MAX),
        ("groups", "groups", rules.groups.len(), GROUPS_MAX),
        (
            "rules",
            "values in all rules and groups",
            subjects.count(),
            SUBJECTS_MAX,
        ),
        (
            "rules",
            "bytes of values in all rules and groups",
            bytes,
            TEXT_BYTES_MAX,
        ),
    ] {
        if count > most {
            return Err(invalid(field, format!("give at most {most} {what}, not {count}")));
        }
    }
    Ok(())
}

/// Validates the groups, and returns their names.
fn validate_groups(rules: &Rules) -> Result<BTreeSet<&str>, Rejection> {
    let mut names = BTreeSet::new();
    for (place, group) in rules.groups.iter().enumerate() {
        let field = |member| format!("groups[{place}].{member}");
        validate::text(&field("name"), &group.name)?;
        if !names.insert(&*group.name) {
            return Err(invalid(
                &field("name"),
                format!("another group is named `{}`", group.name),
            ));
        }
        validate::optional(group.members.as_deref(), |members| {
            validate_subjects(&field("members"), members, None)
        })?;
    }
    Ok(names)
}

/// Validates a list of subjects. `groups` are the groups that the list may name. It is `None` for the members of a
/// group, because groups cannot be nested.
fn validate_subjects(field: &str, subjects: &[Subject], groups: Option<&BTreeSet<&str>>) -> Checked {
    if subjects.is_empty() {
        return Err(invalid(
            field,
            "it names nobody, so it can never match; name at least one".to_owned(),
        ));
    }
    for subject in subjects {
        let field = format!("{field}.{}", subject.field());
        validate::optional(subject.text(), |text| {
            validate::bounded_text(&field, text, FACT_CHARS_MAX)
        })?;
        let problem = match (subject, groups) {
            (Subject::Group(_), None) => "a group cannot contain groups".to_owned(),
            (Subject::Group(name), Some(groups)) if !groups.contains(&**name) => {
                format!("there is no group `{name}` for this rule; add or keep that group, or change the rule")
            }
            (Subject::Group(_), _) => continue,
            (Subject::Network(network), _) if network.prefix > 128 => "give a prefix of at most 128 bits".to_owned(),
            _ if subject.text().is_some_and(|text| text.matches('*').count() > 1) => {
                "a value can have only one *".to_owned()
            }
            _ => continue,
        };
        return Err(invalid(&field, problem));
    }
    Ok(())
}

fn validate_effect(field: &str, effect: Effect) -> Checked {
    match effect {
        Effect::Reserve(count) | Effect::Maximum(count) | Effect::MaximumEach(count, _) => {
            validate::count(&format!("{field}.count"), count, 1..=COUNT_MAX)
        }
        Effect::Priority(priority) if !(-PRIORITY_MAX..=PRIORITY_MAX).contains(&priority) => Err(invalid(
            &format!("{field}.priority"),
            format!("give -{PRIORITY_MAX} to {PRIORITY_MAX}, not {priority}"),
        )),
        Effect::Borrow(days) if u64::from(days) > DAYS_MAX => Err(invalid(
            &format!("{field}.days"),
            format!("give 0 to {DAYS_MAX}, not {days}"),
        )),
        Effect::Allow | Effect::Deny | Effect::Priority(_) | Effect::Borrow(_) => Ok(()),
    }
}

/// The most wildcards and networks that a later subject is compared with when looking for unreachable rules. This
/// bounds the time of one command.
const RANGES_COMPARED_MAX: usize = 100;

/// The subjects that earlier rules already decide, for one kind of effect and one counter. Each comes with the position
/// of the first rule that decides it.
#[derive(Default)]
struct Decided<'a> {
    /// The key `None` stands for a rule that matches everyone.
    subjects: BTreeMap<Option<&'a Subject>, usize>,
    ranges: Vec<(&'a Subject, usize)>,
}

impl<'a> Decided<'a> {
    /// Records that the rule at `position` names `subject`. Returns the position of the first rule that covers this
    /// subject, which may be `position` itself.
    fn first(&mut self, subject: Option<&'a Subject>, position: usize) -> usize {
        let covers = |(range, _): &&(&Subject, usize)| subject.is_some_and(|subject| range.covers(subject));
        let by_range = self.ranges.iter().find(covers).map_or(position, |(_, first)| *first);
        if let Some(range) = subject.filter(|it| it.is_range() && self.ranges.len() < RANGES_COMPARED_MAX) {
            self.ranges.push((range, position));
        }
        by_range.min(*self.subjects.entry(subject).or_insert(position))
    }
}

/// The most values that [`hidden_by_groups`] compares. The limit is needed because each rule can name a group with
/// thousands of members.
const MEMBERS_COMPARED_MAX: usize = 20_000;

/// Finds the rules that can never match, because earlier rules cover all members of their groups. Returns the position
/// of each, with the position of the last earlier rule that hides it.
/// Such rules are still valid, because the members can change.
pub fn hidden_by_groups(rules: &Rules, combine: bool) -> Vec<(usize, usize)> {
    let members: BTreeMap<_, _> = (rules.groups.iter().map(|it| (&it.name, it.members.as_deref()))).collect();
    let (mut decided, mut hidden, mut compared) = (BTreeMap::<_, Decided>::new(), Vec::new(), 0);
    let deciding = (rules.rules.iter().zip(1..)).filter(|(rule, _)| !(combine && rule.effect.combines()));
    for (rule, position) in deciding {
        let (decided, mut latest) = (decided.entry(rule.question(combine)).or_default(), None);
        for subject in rule.subjects.iter().flatten() {
            let listed = match subject {
                Subject::Group(name) => members.get(name).copied().flatten(),
                _ => None,
            };
            for member in listed.unwrap_or(std::slice::from_ref(subject)) {
                compared += 1;
                if compared > MEMBERS_COMPARED_MAX {
                    return hidden;
                }
                latest = latest.max(Some(decided.first(Some(member), position)));
            }
        }
        hidden.extend(latest.filter(|it| *it < position).map(|earlier| (position, earlier)));
    }
    hidden
}

/// Rejects a rule that can never match, because earlier rules cover every subject that it names.
fn check_reachable<'a>(field: &str, position: usize, rule: &'a Rule, decided: &mut Decided<'a>) -> Checked {
    let everyone = decided.subjects.get(&None).copied();
    let subjects = rule
        .subjects
        .as_ref()
        .map_or(vec![None], |subjects| subjects.iter().map(Some).collect());
    let firsts = subjects.into_iter().map(|subject| decided.first(subject, position));
    match everyone.or(firsts.max().filter(|latest| *latest < position)) {
        Some(earlier) => Err(invalid(
            field,
            format!("rule {position} can never match, because rule {earlier} decides first; move it up or remove it"),
        )),
        None => Ok(()),
    }
}
