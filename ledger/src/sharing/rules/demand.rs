//! Turns a request into a demand: what it costs under the plan, and the rules that it matches.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::catalogue::ResolvedLicense;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::seat::SeatRequest;
use crate::sharing::types::facts::Matching;
use crate::sharing::{
    COUNT_MAX, Charge, Counter, Counting, Counts, Demand, Effect, Facts, GROUPS_MAX, NAME_FORM, NAMES_MAX, Per,
    REMOVED_USERS, Requester, Rules, Ruling, UnitLimits, UnitTerms, is_simple_name, is_unit_name, without_domain,
};
use crate::time::Span;
use crate::validate::{self, invalid};
use crate::version::Feature;

/// The maximum length of a fact or a subject. It is the length that an account id at an identity provider can have.
pub(crate) const FACT_CHARS_MAX: usize = 255;

impl Ledger {
    /// The demand of a request; `None` for a plain seat of a license without units, rules and tickets.
    pub(crate) fn demand(
        &self,
        terms: ResolvedLicense<'_>,
        request: &SeatRequest<'_>,
    ) -> Result<Option<Demand>, Rejection> {
        let (license, units) = (terms.license.id, terms.settings.units.as_ref());
        let rules = self.rules(license).map(|row| &*row.rules);
        let is_plain = units.is_none()
            && rules.is_none()
            && self.sharing.queues.len(license) == 0
            && !request.may_wait
            && request.named.is_none()
            && request.facts.is_none_or(|facts| {
                let is_recorded = || self.keeps_system_users(license) || self.records_borrower(request);
                facts.project.is_none() && (facts.system_user.is_none() || !is_recorded())
            });
        if is_plain {
            return Ok(None);
        }
        let unknown = Facts::default();
        let facts = request.facts.unwrap_or(&unknown);
        let charges = self.charges(terms, request.named)?;
        let ruling = ruling(self, license, rules, facts, &charges);
        let named = request.named.cloned().unwrap_or_default();
        let loan = request.loan.map(|until| until.since(self.meta.at));
        ruled(named, charges, facts, &ruling, loan).map(Some)
    }

    fn records_borrower(&self, request: &SeatRequest<'_>) -> bool {
        request.loan.is_some() && self.supports(Feature::ReturningSeats)
    }

    /// Whether a license stores the system user even for plain seats. It does at a site, and if its plan counts seats
    /// by system user.
    pub fn keeps_system_users(&self, license: LicenseId) -> bool {
        let keeps = |terms: ResolvedLicense<'_>| {
            terms.activation.is_none() && (self.site().is_some() || terms.plan.terms.holder.counts_system_users())
        };
        self.supports(Feature::SystemUsers) && self.catalogue.terms(license).is_some_and(keeps)
    }

    /// The charges of a request before any rule is applied. A cost of `u32::MAX` is rejected: costs and amounts both
    /// saturate at that value, so a cost that overflowed would seem to fit.
    pub(crate) fn charges(&self, terms: ResolvedLicense<'_>, named: Option<&Counts>) -> Result<Vec<Charge>, Rejection> {
        let units = terms.settings.units.as_ref();
        let mut charges = charges(units, named)?;
        if self.supports(Feature::RuleSettings) {
            charges.extend(units.into_iter().flat_map(|units| charges_of_features(units, named)));
        }
        match charges.iter().find(|charge| charge.count == u32::MAX) {
            Some(Charge { counter, .. }) if self.supports(Feature::ExactCosts) => Err(invalid(
                "use",
                format!("it costs more than {} {counter}; ask for less", u32::MAX - 1),
            )),
            _ => Ok(charges),
        }
    }
}

/// The charges of a request before any rule: a seat, and its units.
fn charges(units: Option<&UnitTerms>, named: Option<&Counts>) -> Result<Vec<Charge>, Rejection> {
    let mut charges = vec![Charge::new(Counter::Seats, 1, Counting::Largest)];
    let Some(terms) = units else {
        return check_no_use(named).map(|()| charges);
    };
    let named = named.or(terms.default_use.as_ref()).ok_or(Rejection::UseRequired)?;
    let cost = terms.cost(named).map_err(|name| {
        let problem = format!(
            "the license has no unit or counted feature `{name}`; it has {}",
            listed_near(name, terms.names())
        );
        invalid("use", problem)
    })?;
    for (name, count) in cost {
        let counting = terms.units[&name].counting;
        charges.push(Charge::new(Counter::Unit(name), count, counting));
    }
    Ok(charges)
}

/// The counted features of a request, so that rules can name them.
fn charges_of_features<'a>(terms: &'a UnitTerms, named: Option<&'a Counts>) -> impl Iterator<Item = Charge> + 'a {
    let named = named.or(terms.default_use.as_ref()).into_iter().flatten();
    named.filter_map(|(name, count)| {
        let unit = terms.units.get(&terms.features.get(name)?.unit)?;
        Some(Charge::new(Counter::Limit(Arc::clone(name)), *count, unit.counting))
    })
}

/// Joins names for a message. The list is shortened if it has more names than a plan of release 0.3.0 can have.
pub fn listed<'a>(names: impl Iterator<Item = &'a str>) -> String {
    listed_near("", names)
}

/// Like [`listed`], for a message about an unknown name. A shortened list keeps the names whose beginning and end are
/// most similar to `unknown`.
pub fn listed_near<'a>(unknown: &str, names: impl Iterator<Item = &'a str>) -> String {
    let mut names: Vec<_> = names.collect();
    let likeness = |name: &str| {
        let is_same = |(one, other): &(u8, u8)| one == other;
        let start = name.bytes().zip(unknown.bytes()).take_while(is_same).count();
        start
            + name
                .bytes()
                .rev()
                .zip(unknown.bytes().rev())
                .take_while(is_same)
                .count()
    };
    match names.len() {
        0 => "none".to_owned(),
        1..=80 => names.join(", "),
        count => {
            names.sort_by_key(|name| Reverse(likeness(name)));
            format!("{}, and {} more", names[..10].join(", "), count - 10)
        }
    }
}

/// Rejects a request that names units on a license that has none.
pub(crate) fn check_no_use(named: Option<&Counts>) -> Result<(), Rejection> {
    match named.and_then(|named| named.keys().next()) {
        Some(name) => Err(invalid(
            "use",
            format!("the license counts only seats, so it has no `{name}`"),
        )),
        None => Ok(()),
    }
}

pub(crate) fn ruling<'a>(
    ledger: &Ledger,
    license: LicenseId,
    rules: Option<&'a Rules>,
    facts: &Facts,
    charges: &[Charge],
) -> Ruling<'a> {
    let uses = |counter: &Counter| charges.iter().any(|charge| charge.counter.name() == counter.name());
    let certain = ledger.supports(Feature::RuleSettings).then_some(REMOVED_USERS);
    let matching = Matching {
        combine: ledger.combines_rules(license),
        ignores_domains: ledger.supports(Feature::ReturningSeats),
    };
    rules.map_or_default(|rules| rules.ruling(facts, matching, certain, uses))
}

/// Builds a request's demand by applying the rules that it matches. If several rules set a priority, the highest wins.
pub(crate) fn ruled(
    named: Counts,
    mut charges: Vec<Charge>,
    facts: &Facts,
    ruling: &Ruling<'_>,
    loan: Option<Span>,
) -> Result<Demand, Rejection> {
    let (mut priority, mut further) = (None, Vec::new());
    for met in &ruling.met {
        let (rule, position) = (met.rule, met.position);
        let Some(charge) = charges.iter_mut().find(|it| it.counter.name() == rule.counter.name()) else {
            continue;
        };
        match rule.effect {
            Effect::Deny => {
                return Err(Rejection::DeniedByRule {
                    rule: position,
                    counter: rule.counter.clone(),
                });
            }
            Effect::Reserve(_) if charge.takes_amount() => {
                let part = Charge {
                    reserve: Some(rule.key()),
                    ..limit_of(charge, 0)
                };
                further.push(part);
            }
            Effect::Maximum(_) => {
                let earlier = charge.maximum.replace(rule.key());
                further.extend(earlier.map(|_| Charge {
                    maximum: earlier,
                    ..limit_of(charge, charge.count)
                }));
            }
            Effect::MaximumEach(_, per) => {
                let key = match per.of(facts) {
                    Some(name) if per == Per::SystemUser && ruling.ignores_domains => without_domain(name).into(),
                    key => key.cloned().unwrap_or_default(),
                };
                let earlier = charge.each.replace((rule.key(), key));
                further.extend(earlier.map(|earlier| Charge {
                    each: Some(earlier),
                    ..limit_of(charge, charge.count)
                }));
            }
            Effect::Priority(own) => priority = priority.max(Some(own)),
            Effect::Borrow(days) if loan > Some(Span::from_secs(u64::from(days) * 86_400)) => {
                return Err(loan_too_long(position, days));
            }
            Effect::Allow | Effect::Borrow(_) | Effect::Reserve(_) => {}
        }
    }
    Ok(Demand {
        named,
        charges: joined(charges, further)?,
        priority: priority.unwrap_or(0),
        requester: Requester {
            user: facts.user.clone(),
            system_user: facts.system_user.clone(),
            host: facts.host.clone(),
            project: facts.project.clone(),
            group: ruling.group.map(Arc::clone),
        },
    })
}

fn limit_of(charge: &Charge, count: u32) -> Charge {
    Charge::new(Counter::Limit(charge.counter.name().into()), count, charge.counting)
}

/// Combines the charges with the `further` ones for additional rules, and drops those that count nowhere. If a counter
/// has only one reservation, that is stored in the counter's own charge.
fn joined(mut charges: Vec<Charge>, mut further: Vec<Charge>) -> Result<Vec<Charge>, Rejection> {
    for charge in &mut charges {
        if further.iter().filter(|it| it.is_part_of(&charge.counter)).count() == 1 {
            let place = further.iter().position(|it| it.is_part_of(&charge.counter));
            charge.reserve = place.and_then(|place| further.remove(place).reserve);
        }
    }
    charges.retain(|charge| charge.takes_amount() || charge.maximum.is_some() || charge.each.is_some());
    charges.append(&mut further);
    charges.shrink_to_fit();
    if charges.iter().filter(|charge| !charge.takes_amount()).count() > Demand::LIMITS_MAX {
        let problem = format!(
            "this request meets more than {} overlapping maxima and reservations; ask the license's administrator to \
             join some",
            Demand::LIMITS_MAX
        );
        return Err(invalid("use", problem));
    }
    Ok(charges)
}

fn loan_too_long(rule: u32, days: u32) -> Rejection {
    let problem = match days {
        0 => format!("rule {rule} of the license allows this request no loan"),
        1 => format!("rule {rule} of the license allows this request a loan of at most 1 day"),
        _ => format!("rule {rule} of the license allows this request a loan of at most {days} days"),
    };
    invalid("until", problem)
}

/// Rejects names or counts that no plan can have.
pub(crate) fn validate_counts(field: &str, counts: &Counts, limits: UnitLimits) -> Result<(), Rejection> {
    if counts.len() > NAMES_MAX {
        return Err(invalid(
            field,
            format!("name at most {NAMES_MAX}, not {}", counts.len()),
        ));
    }
    for (name, count) in counts {
        validate_name(field, name, limits)?;
        if !(1..=COUNT_MAX).contains(count) {
            return Err(invalid(field, format!("give 1 to {COUNT_MAX} of {name}, not {count}")));
        }
    }
    Ok(())
}

pub(crate) fn validate_name(field: &str, name: &str, limits: UnitLimits) -> Result<(), Rejection> {
    let problem = match limits {
        UnitLimits::Few if !is_simple_name(name) => {
            "a name has 1 to 32 of a-z 0-9 _ and -, begins with a letter and is not `seats`, such as cores"
        }
        UnitLimits::Many if !is_unit_name(name) => NAME_FORM,
        _ => return Ok(()),
    };
    Err(invalid(field, problem.to_owned()))
}

/// Rejects a request whose units or facts exceed the size limits.
pub(crate) fn validate_use(named: Option<&Counts>, facts: Option<&Facts>, limits: UnitLimits) -> Result<(), Rejection> {
    validate::optional(named, |named| validate_counts("use", named, limits))?;
    let Some(facts) = facts else { return Ok(()) };
    let groups = facts.groups.as_deref().unwrap_or_default();
    if groups.len() > GROUPS_MAX {
        return Err(invalid("groups", format!("give at most {GROUPS_MAX}")));
    }
    let texts = [
        ("user", facts.user.as_slice()),
        ("system_user", facts.system_user.as_slice()),
        ("host", facts.host.as_slice()),
        ("project", facts.project.as_slice()),
        ("groups", groups),
    ];
    for (field, texts) in texts {
        texts
            .iter()
            .try_for_each(|text| validate::bounded_text(field, text, FACT_CHARS_MAX))?;
    }
    Ok(())
}
