//! The suspensions of a license, in responses and in refusals.

use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::sale::{self, Cause};
use serde::Serialize;
use utoipa::ToSchema;

/// Who can lift a suspension.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum SuspensionSource {
    /// Staff, by reinstating the license.
    Staff,
    /// Billing, when the subscription or the payment changes.
    Billing,
    /// A site's next grant.
    Grant,
}

/// Why a license is suspended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum SuspensionCause {
    /// A person has suspended the license.
    Staff,
    /// An imported table shows the license as blocked.
    Import,
    /// The license's batch was suspended before the license's first use.
    Batch,
    /// The subscription is paused.
    Paused,
    /// A payment is disputed.
    Disputed,
    /// The site's grant does not cover the license.
    NotGranted,
}

/// One suspension of a license.
#[derive(Debug, Serialize, ToSchema)]
pub struct Suspension {
    source: SuspensionSource,
    cause: SuspensionCause,
    /// The reason that a person gave, if the cause is `staff`.
    note: Option<String>,
    /// Whether staff let the license work anyway.
    overridden: bool,
    /// The cause as a sentence.
    pub text: String,
}

impl Suspension {
    /// The suspensions that stop a license, those of staff first.
    pub fn active(ledger: &Ledger, license: &License) -> Vec<Self> {
        match license.status {
            LicenseStatus::Suspended { .. } => ledger.statements(license).active_suspensions().map(Self::of).collect(),
            LicenseStatus::Active | LicenseStatus::Revoked { .. } => Vec::new(),
        }
    }

    /// Like [`Self::active`], with those that staff have overridden.
    pub fn all(ledger: &Ledger, license: &License) -> Vec<Self> {
        match license.status {
            LicenseStatus::Revoked { .. } => Vec::new(),
            _ => ledger.statements(license).suspensions.iter().map(Self::of).collect(),
        }
    }

    #[rustfmt::skip]
    fn of(suspension: &sale::Suspension) -> Self {
        use {SuspensionCause as Shown, SuspensionSource as Source};
        let note = suspension.note.as_deref();
        let (source, cause, text) = match suspension.cause {
            Cause::Staff => (Source::Staff, Shown::Staff, &*format!("The license is suspended: {}", note.unwrap_or_default())),
            Cause::Import => (Source::Staff, Shown::Import, "The vendor has blocked this license"),
            Cause::Batch => (Source::Staff, Shown::Batch, "This key was withdrawn before its first use"),
            Cause::Paused => (Source::Billing, Shown::Paused, "The subscription is paused"),
            Cause::Disputed => (Source::Billing, Shown::Disputed, "A payment for this license is disputed"),
            Cause::NotGranted => (Source::Grant, Shown::NotGranted, "The vendor's grant does not cover this license"),
        };
        Self { source, cause, note: note.map(str::to_owned), overridden: suspension.is_overridden, text: format!("{text}.") }
    }

    /// The cause for an application's user, and what they can do. `portal` returns the page of their account.
    pub(super) fn for_user(&self, is_at_site: bool, portal: impl Fn() -> Option<String>) -> String {
        let remedy = match self.cause {
            SuspensionCause::Paused => {
                let page = portal().map_or_default(|url| format!(", or see {url} for details"));
                return format!("Your subscription is paused. To resume it, ask the vendor{page}.");
            }
            _ if is_at_site => "Ask your license administrator.",
            SuspensionCause::Staff | SuspensionCause::Import => "Ask the vendor to reinstate it.",
            SuspensionCause::Batch => "Ask the seller for another key.",
            SuspensionCause::Disputed | SuspensionCause::NotGranted => "Contact the vendor to resolve this.",
        };
        format!("{} {remedy}", self.text)
    }
}
