//! Products, plans, customers and licenses.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{CustomerId, LicenseId, PlanId, ProductId, SecretHash};
use crate::time::{At, Span};
use crate::version::Feature;

/// A product.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Product {
    pub id: ProductId,
    /// The product's code in tokens and commands, such as `coditect`; unique in the cluster.
    pub code: Arc<str>,
    /// The product's display name.
    pub name: Arc<str>,
    /// The prefix of the product's license keys, such as `CODITECT`.
    pub key_prefix: Arc<str>,
    /// The URL where customers renew; part of refusals.
    pub renewal_url: Option<Arc<str>>,
    /// When the product was created.
    pub created_at: At,
    /// Starts at 1 and increases with each change.
    pub version: u32,
}

/// What happens to a seat while its client has no contact to the server, and whether the client may continue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum OfflineMode {
    /// No grace period. Guarantee: the number of running unmodified clients never exceeds the seats.
    Strict,
    /// The client has a grace period, but its seat is freed when its ttl ends. Guarantee: live sessions never exceed
    /// the seats. Clients in their grace period are counted as offline apps.
    Lenient,
    /// The client has a grace period, and its seat is held until that ends. Guarantee: the number of running unmodified
    /// clients never exceeds the seats.
    Reserved,
}

/// How a plan counts seats.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum HolderPolicy {
    /// One seat per fingerprint, for any number of processes.
    Fingerprint,
    /// One seat per fingerprint and instance; an acquire without an instance counts by its fingerprint.
    FingerprintAndInstance,
    /// One seat per verified user, on any number of machines; an acquire without a verified token is rejected.
    User,
    /// One seat per verified user and fingerprint; an acquire without a verified token is rejected.
    UserAndFingerprint,
    /// One seat per e-mail address that has a named seat, on any number of machines; an acquire without a verified
    /// token for such an address is rejected.
    NamedUser,
    /// One seat per account name of the operating system, on a few machines; an acquire without one counts by its
    /// fingerprint.
    SystemUser,
    /// One seat per account name and fingerprint; an acquire without a name counts by its fingerprint.
    SystemUserAndFingerprint,
}

impl HolderPolicy {
    /// Whether the account name is a part of the holder.
    pub const fn counts_system_users(self) -> bool {
        matches!(self, Self::SystemUser | Self::SystemUserAndFingerprint)
    }
}

/// The value of an entitlement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Entitlement {
    /// The feature is enabled.
    Granted,
    /// A limit or a quantity.
    Number(i64),
    /// A text, such as an edition.
    Text(Arc<str>),
}

impl Entitlement {
    /// The maximum length of a name in characters.
    pub const NAME_CHARS_MAX: usize = 64;
    /// The maximum length of a text in characters.
    pub const TEXT_CHARS_MAX: usize = 200;

    /// Whether a text is a valid entitlement name.
    pub fn is_name(name: &str) -> bool {
        let is_name_byte = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-');
        (1..=Self::NAME_CHARS_MAX).contains(&name.len()) && name.bytes().all(is_name_byte)
    }

    /// Whether a text is a valid entitlement value.
    pub fn is_text(text: &str) -> bool {
        text.chars().count() <= Self::TEXT_CHARS_MAX && !text.chars().any(char::is_control)
    }
}

/// Entitlements by name, in name order.
pub type Entitlements = BTreeMap<Arc<str>, Entitlement>;

/// The terms of a plan that can be edited together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanTerms {
    /// The number of seats of a license that does not set its own.
    pub seats: u32,
    /// The number of seats that can be granted beyond a license's own.
    pub overage_max: u32,
    /// How long a session lasts without a heartbeat.
    pub ttl: Span,
    /// The interval between heartbeats.
    pub heartbeat: Span,
    /// What happens while a client has no contact to the server.
    pub offline: OfflineMode,
    /// How long a disconnected client may continue; unused in `Strict`.
    pub grace: Span,
    /// The maximum number of offline apps beyond the seats. A new holder is rejected when `seats in use + offline apps`
    /// reaches `seats + ghosts_max`.
    pub ghosts_max: Option<u32>,
    /// The maximum number of live sessions per holder.
    pub sessions_per_holder_max: u32,
    /// How seats are counted.
    pub holder: HolderPolicy,
    /// The entitlements of a license of this plan, unless the license overrides them by name.
    pub entitlements: Entitlements,
}

impl PlanTerms {
    /// The newest feature that these terms require.
    pub const fn needs(&self) -> Feature {
        if self.holder.counts_system_users() {
            Feature::SystemUsers
        } else {
            Feature::First
        }
    }
}

/// A plan: a variant of a product.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    pub id: PlanId,
    pub product: ProductId,
    /// The plan's code, such as `pro`; unique within the product.
    pub code: Arc<str>,
    /// The plan's display name.
    pub name: Arc<str>,
    pub terms: PlanTerms,
    /// When the plan was created.
    pub created_at: At,
    /// Starts at 1 and increases with each change.
    pub version: u32,
}

/// A customer: the organisation or person that holds licenses.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Customer {
    pub id: CustomerId,
    /// The customer's display name.
    pub name: Arc<str>,
    /// The e-mail address.
    pub email: Option<Arc<str>>,
    /// The vendor's reference for the customer, such as a CRM id; unique if set.
    pub reference: Option<Arc<str>>,
    /// When the customer was created.
    pub created_at: At,
    /// Starts at 1 and increases with each change.
    pub version: u32,
}

/// Whether a license is usable, apart from its dates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum LicenseStatus {
    /// Usable within its dates.
    Active,
    /// Suspended; can be reinstated.
    Suspended {
        /// The operator's reason.
        reason: Arc<str>,
    },
    /// Revoked permanently.
    Revoked {
        /// The operator's reason.
        reason: Arc<str>,
    },
}

/// A license: the right to use N seats of a plan until a date.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct License {
    pub id: LicenseId,
    pub plan: PlanId,
    pub customer: CustomerId,
    /// The keyed hash of the license key; unique.
    pub key: SecretHash,
    /// The last characters of the key, for recognising it in lists.
    pub key_hint: Arc<str>,
    /// The license's number of seats, if it differs from the plan's.
    pub seats: Option<u32>,
    /// When the license starts.
    pub starts_at: At,
    /// When the license expires; `None`: never.
    pub expires_at: Option<At>,
    pub status: LicenseStatus,
    /// Entitlements that override or extend those of the plan, by name.
    pub entitlements: Entitlements,
    /// When the license was created.
    pub created_at: At,
    /// Starts at 1 and increases with each change.
    pub version: u32,
}

impl License {
    pub const fn is_revoked(&self) -> bool {
        matches!(self.status, LicenseStatus::Revoked { .. })
    }
}

/// What a license keeps of its moves to other customers. A redemption is no such move.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Move {
    pub license: LicenseId,
    /// When the present customer got the license.
    pub at: At,
    /// The customer before the first move. The closed periods that do not name a customer belong to it.
    pub first_customer: CustomerId,
}
