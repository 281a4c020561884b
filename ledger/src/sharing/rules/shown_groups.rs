//! Records which groups of an identity provider have appeared in a token. A misspelled group never appears, which shows
//! the administrator that its rules match nobody.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::catalogue::LicenseSetting;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::seat::SeatRequest;
use crate::version::Feature;

impl Ledger {
    /// Whether a group has appeared in a token since it was added to the license's rules. `None` if the cluster version
    /// does not record this.
    pub fn was_group_shown(&self, license: LicenseId, group: &str) -> Option<bool> {
        let shown = || self.catalogue.settings.of_license(license).shown_groups;
        self.supports(Feature::RuleSettings)
            .then(|| shown().is_some_and(|shown| shown.contains(group)))
    }

    /// Records the groups of a request that have not appeared before, even if the request is refused.
    pub(crate) fn record_groups(&mut self, request: &SeatRequest<'_>) {
        let (license, claimed) = (request.license, request.facts.and_then(|it| it.groups.as_deref()));
        let claimed = claimed.unwrap_or_default();
        if claimed
            .iter()
            .all(|name| self.was_group_shown(license, name) != Some(false))
        {
            return;
        }
        let defined = self.rules(license).into_iter().flat_map(|row| &row.rules.groups);
        let is_shown = |name: &&Arc<str>| claimed.contains(name) || self.was_group_shown(license, name) == Some(true);
        let shown: BTreeSet<_> = defined.map(|group| &group.name).filter(is_shown).cloned().collect();
        let shown = (!shown.is_empty()).then(|| Arc::new(shown));
        self.change_license_settings(license, &[LicenseSetting::ShownGroups(shown)]);
    }
}
