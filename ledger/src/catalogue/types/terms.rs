//! A license together with its plan and its product.

use std::sync::Arc;

use crate::activation::{Activation, ActivationTerms};
use crate::catalogue::{Dates, Entitlements, License, Plan, PlanSettings, Product, SeatLimit};
use crate::time::{At, Span};

/// How long a token or a permit outlasts a license that a free plan may follow. The application calls in that time,
/// and continues with the free plan instead of losing its seat.
pub const FALLS_BACK_WITHIN: Span = Span::from_secs(60);

/// A license with everything that is needed to grant its seats.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ResolvedLicense<'a> {
    pub(crate) license: &'a License,
    pub(crate) plan: &'a Plan,
    pub(crate) product: &'a Product,
    pub(crate) entitlements: &'a Arc<Entitlements>,
    pub(crate) seat_limit: SeatLimit,
    /// The settings of the license's plan.
    pub(crate) settings: &'a PlanSettings,
    /// `None` if the license's seats are floating.
    pub(crate) activation: Option<&'a ActivationTerms>,
    pub(crate) dates: Dates,
}

impl ResolvedLicense<'_> {
    /// The license's seats, including extra seats.
    pub(crate) const fn seats(&self) -> u32 {
        self.seat_limit.seats()
    }

    /// The seat limit, including overage.
    pub(crate) const fn limit(&self) -> u32 {
        self.seat_limit.total()
    }

    /// The license's end with its late period.
    pub(crate) fn usable_until(&self) -> Option<At> {
        self.license.expires_at.map(|end| end.after(self.dates.late))
    }

    /// The latest end of the license's tokens and permits.
    pub(crate) fn signed_until(&self) -> Option<At> {
        let end = self.usable_until()?;
        Some(
            self.settings
                .falls_back_to
                .map_or(end, |_| end.after(FALLS_BACK_WITHIN)),
        )
    }

    /// The term of each machine, if the license is a trial.
    pub(crate) fn trial(&self) -> Option<Span> {
        self.activation?.trial
    }

    pub(crate) const fn activation_terms(&self) -> &ActivationTerms {
        self.activation.expect("only licenses of such a plan have activations")
    }

    /// When a machine that calls at `at` must stop unless it calls again; `None`: never.
    pub(crate) fn runs_until(&self, row: &Activation, at: At) -> Option<At> {
        let offline = self.activation_terms().offline_for.map(|span| at.after(span));
        [offline, self.signed_until(), row.trial_ends_at]
            .into_iter()
            .flatten()
            .min()
    }

    /// The end of the license, or of the machine's trial if that is earlier.
    pub(crate) fn ends_for(&self, row: &Activation) -> Option<At> {
        [self.license.expires_at, row.trial_ends_at].into_iter().flatten().min()
    }
}
