//! Adds up the charges of sessions and offline apps, without any index.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::id::HolderKey;
use crate::sharing::{Charge, Counter, Counting, RuleKey, Tenure};

/// A sum that a use is counted in.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Scope {
    Total(Counter),
    Reserved(RuleKey),
    /// The amount that one holder's sessions under different reservations have in common.
    Overlap(Counter),
    /// The use under a maximum. A per-user, per-host or per-project maximum also has that name.
    Limited(RuleKey, Option<Arc<str>>),
}

/// Uses, or changes of uses.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Sums(pub(crate) BTreeMap<Scope, i64>);

impl Sums {
    pub(crate) fn of<'a>(uses: impl IntoIterator<Item = &'a Use>) -> Self {
        let (mut sums, mut largest) = (Self::default(), BTreeMap::new());
        for one in uses {
            for charge in &one.charges {
                let scopes = [
                    charge.takes_amount().then(|| Scope::Total(charge.counter.clone())),
                    charge.reserve.map(Scope::Reserved),
                    charge.maximum.map(|rule| Scope::Limited(rule, None)),
                    charge.each.clone().map(|(rule, of)| Scope::Limited(rule, Some(of))),
                ];
                for scope in scopes.into_iter().flatten() {
                    let count = i64::from(charge.count);
                    match charge.counting {
                        Counting::Sum => *sums.0.entry(scope).or_default() += count,
                        Counting::Largest => {
                            let most = largest.entry((scope, one.holder)).or_insert(count);
                            *most = count.max(*most);
                        }
                    }
                }
            }
        }
        for ((scope, _), count) in largest {
            *sums.0.entry(scope).or_default() += count;
        }
        sums
    }

    pub(crate) fn get(&self, scope: &Scope) -> i64 {
        self.0.get(scope).copied().unwrap_or(0)
    }

    pub(crate) fn total(&self, counter: &Counter) -> i64 {
        self.get(&Scope::Total(counter.clone()))
    }

    /// Adds `other` to these sums, after mapping each of its values with `term`.
    pub(crate) fn with(mut self, other: &Self, term: impl Fn(i64) -> i64) -> Self {
        for (scope, count) in &other.0 {
            *self.0.entry(scope.clone()).or_default() += term(*count);
        }
        self
    }
}

/// A session or an offline app.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Use {
    pub(crate) holder: HolderKey,
    pub(crate) charges: Vec<Charge>,
    pub(crate) tenure: Tenure,
    pub(crate) has_holding: bool,
}
