//! The settings of plans and licenses.
//!
//! From cluster version 4, each plan or license has one row of settings. Earlier versions write the settings to three
//! older tables. An upgrade converts nothing: an older row stays until its plan or license is written again.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::catalogue::{
    Dates, LicenseDates, LicenseSettings, PlanExtras, PlanSettings, PlanUnits, SettingsOfLicense, SettingsOfPlan,
};
use crate::id::{LicenseId, PlanId};
use crate::row::rows::Rows;

/// The settings of plans and licenses.
#[derive(Debug, Default)]
pub(crate) struct Settings {
    pub(crate) plans: Rows<SettingsOfPlan>,
    pub(crate) licenses: Rows<SettingsOfLicense>,
    pub(crate) extras: Rows<PlanExtras>,
    pub(crate) units: Rows<PlanUnits>,
    pub(crate) dates: Rows<LicenseDates>,
    /// The settings of plans, whichever tables they are in.
    index: BTreeMap<PlanId, PlanSettings>,
    default: PlanSettings,
}

impl Settings {
    pub(crate) fn of_plan(&self, plan: PlanId) -> &PlanSettings {
        self.index.get(&plan).unwrap_or(&self.default)
    }

    pub(crate) fn of_license(&self, license: LicenseId) -> LicenseSettings {
        LicenseSettings {
            dates: self.dates_of(license),
            ..self.listed(license).clone()
        }
    }

    /// A license's settings without a copy. Only [`Self::dates_of`] has its dates, which an older row may store.
    pub(crate) fn listed(&self, license: LicenseId) -> &LicenseSettings {
        static NONE: LazyLock<LicenseSettings> = LazyLock::new(LicenseSettings::default);
        self.licenses.get(license).map_or(&NONE, |row| &row.settings)
    }

    pub(crate) fn dates_of(&self, license: LicenseId) -> Dates {
        let older = || self.dates.get(license).map(|row| row.dates);
        let listed = self.licenses.get(license).map(|row| row.settings.dates);
        listed.or_else(older).unwrap_or_default()
    }

    /// The plans with any setting.
    pub(crate) fn plan_ids(&self) -> impl Iterator<Item = PlanId> {
        self.index.keys().copied()
    }

    /// The licenses with any setting.
    pub(crate) fn license_ids(&self) -> impl Iterator<Item = LicenseId> {
        let older = self.dates.iter().map(|row| row.license);
        self.licenses.iter().map(|row| row.license).chain(older)
    }

    /// Replaces the settings of a plan. `in_list` says whether the cluster has the tables of version 4.
    pub(crate) fn put_plan(&mut self, plan: PlanId, mut settings: PlanSettings, in_list: bool) {
        settings.units.take_if(|terms| terms.units.is_empty());
        self.plans.remove(plan);
        self.extras.remove(plan);
        self.units.remove(plan);
        if settings == self.default {
            self.index.remove(&plan);
            return;
        }
        self.index.insert(plan, settings.clone());
        if in_list {
            return self.plans.put(SettingsOfPlan { plan, settings });
        }
        let (activation, updates_until) = (settings.activation, settings.updates_until);
        if activation.is_some() || updates_until.is_some() {
            self.extras.put(PlanExtras {
                plan,
                activation,
                updates_until,
            });
        }
        if let Some(terms) = settings.units {
            self.units.put(PlanUnits { plan, terms });
        }
    }

    /// Like [`Self::put_plan`], for a license.
    pub(crate) fn put_license(&mut self, license: LicenseId, settings: LicenseSettings, in_list: bool) {
        self.licenses.remove(license);
        self.dates.remove(license);
        if settings == LicenseSettings::default() {
            return;
        }
        if in_list {
            self.licenses.put(SettingsOfLicense { license, settings });
        } else {
            let dates = settings.dates;
            self.dates.put(LicenseDates { license, dates });
        }
    }

    pub(crate) fn build_index(&mut self) {
        self.index = self.index_of_rows();
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
    }

    fn index_of_rows(&self) -> BTreeMap<PlanId, PlanSettings> {
        let mut index: BTreeMap<PlanId, PlanSettings> = BTreeMap::new();
        for row in self.extras.iter() {
            let settings = index.entry(row.plan).or_default();
            (settings.activation, settings.updates_until) = (row.activation, row.updates_until);
        }
        for row in self.units.iter() {
            index.entry(row.plan).or_default().units = Some(row.terms.clone());
        }
        index.extend(self.plans.iter().map(|row| (row.plan, row.settings.clone())));
        index
    }
}
