//! Refused acquires: the list, and the explanation of each.
//!
//! A refused application tries again. Attempts of one holder within ten minutes of each other are therefore one row.

mod advice;
pub(crate) mod cause;
mod explain;
mod help;
mod link_text;
mod list;
mod sharing;
pub(crate) mod tally;
mod view;
mod walk;

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf, AuditRecord};
use ledger::history::Refusal as Reason;
use ledger::id::{HolderKey, LicenseId, decode_base32, encode_base32};
use ledger::outcome::Rejection;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::access::Vendor::Auditor;
use usher_api::auth::access::staff;
use usher_api::auth::cost::Cost::{History, List, Page};
use usher_api::auth::cost::PublicCost;
use usher_api::counting::{Count, LicenseKind};
use usher_api::http::id::{self, Documented, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_api::routes::{Routes, routes};
use usher_licenses::catalogue::license_status::Status;
use utoipa::ToSchema;

use advice::Now;
use cause::{Cause, kind_of};
use sharing::{Lack, UnitNow};
use walk::Row;

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(list::list_refusals), staff(Auditor).members(List))
        .public(routes!(explain::explain_refusal), PublicCost::Address)
        .protected(routes!(help::list_refusal_help), staff(Auditor).members(Page))
        .protected(routes!(view::get_refusal), staff(Auditor).members(History))
}

/// The position of a refusal in the audit log, as an id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RefusalNo(u64);

/// The id of a refusal.
pub(crate) type RefusalId = Id<RefusalNo>;

impl Documented for RefusalNo {
    const NAME: &'static str = "RefusalId";
    const PREFIX: &'static str = "ref";
    const BYTES: usize = 8;
}

impl fmt::Display for RefusalNo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}_{}", Self::PREFIX, encode_base32(&self.0.to_be_bytes()))
    }
}

impl FromStr for RefusalNo {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let bytes = text.strip_prefix("ref_").and_then(decode_base32);
        bytes
            .map(|bytes| Self(u64::from_be_bytes(bytes)))
            .ok_or("expected ref_ followed by 13 characters of 0-9 a-z without i, l, o, u")
    }
}

/// Why an acquire was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RefusalReason {
    /// All seats were in use.
    SeatLimitReached,
    /// Too many offline clients may still have been running.
    GhostLimitReached,
    /// The holder had the maximum number of sessions.
    HolderLimitReached,
    /// The license had expired.
    LicenseExpired,
    /// The license had not started yet.
    LicenseNotStarted,
    /// The license was suspended.
    LicenseSuspended,
    /// The license was revoked.
    LicenseRevoked,
    /// The license has named seats, and none was assigned to this user.
    SeatNotAssigned,
    /// Not enough of a unit was free.
    UnitLimitReached,
    /// A maximum of the license's rules was reached.
    RuleLimitReached,
    /// A rule of the license denied the request.
    DeniedByRule,
    /// Any other reason, such as a late request or a repeated request of an ended session.
    Other,
}

impl From<Reason> for RefusalReason {
    fn from(reason: Reason) -> Self {
        match reason {
            Reason::SeatLimit => Self::SeatLimitReached,
            Reason::GhostLimit => Self::GhostLimitReached,
            Reason::HolderLimit => Self::HolderLimitReached,
            Reason::LicenseExpired => Self::LicenseExpired,
            Reason::LicenseNotStarted => Self::LicenseNotStarted,
            Reason::LicenseSuspended => Self::LicenseSuspended,
            Reason::LicenseRevoked => Self::LicenseRevoked,
            Reason::NotAssigned => Self::SeatNotAssigned,
            Reason::UnitLimit => Self::UnitLimitReached,
            Reason::RuleLimit => Self::RuleLimitReached,
            Reason::DeniedByRule => Self::DeniedByRule,
            Reason::Other => Self::Other,
        }
    }
}

impl From<RefusalReason> for Reason {
    fn from(reason: RefusalReason) -> Self {
        match reason {
            RefusalReason::SeatLimitReached => Self::SeatLimit,
            RefusalReason::GhostLimitReached => Self::GhostLimit,
            RefusalReason::HolderLimitReached => Self::HolderLimit,
            RefusalReason::LicenseExpired => Self::LicenseExpired,
            RefusalReason::LicenseNotStarted => Self::LicenseNotStarted,
            RefusalReason::LicenseSuspended => Self::LicenseSuspended,
            RefusalReason::LicenseRevoked => Self::LicenseRevoked,
            RefusalReason::SeatNotAssigned => Self::NotAssigned,
            RefusalReason::UnitLimitReached => Self::UnitLimit,
            RefusalReason::RuleLimitReached => Self::RuleLimit,
            RefusalReason::DeniedByRule => Self::DeniedByRule,
            RefusalReason::Other => Self::Other,
        }
    }
}

/// A refusal as recorded in the audit log.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Refused {
    index: u64,
    at: At,
    license: LicenseId,
    /// The holder according to the plan. Records of early builds have the machine instead.
    holder: HolderKey,
    host: Option<Arc<str>>,
    rejection: Rejection,
}

/// The key that the attempts of one refusal share. The e-mail address distinguishes users of one machine in records
/// that contain only the machine. The last two elements are the unit and the rule.
type Who = (
    LicenseId,
    HolderKey,
    Option<Arc<str>>,
    Reason,
    Option<String>,
    Option<u32>,
);

impl Refused {
    /// `None` if the record is not a refused acquire.
    fn of(record: &AuditRecord) -> Result<Option<Self>, ApiError> {
        let (leaf, host) = AuditLeaf::decode(&record.leaf)
            .map_err(ApiError::internal)?
            .into_parts();
        Ok(match leaf.event {
            AuditEvent::Refused {
                license: Some(license),
                holder: Some(holder),
                rejection,
                ..
            } => Some(Self {
                index: record.index,
                at: leaf.at,
                license,
                holder,
                host,
                rejection,
            }),
            _ => None,
        })
    }

    fn who(&self) -> Who {
        let email = self.email().cloned();
        let Lack { unit, rule, .. } = Lack::of(&self.rejection);
        (
            self.license,
            self.holder,
            email,
            Reason::of(&self.rejection),
            unit,
            rule,
        )
    }

    /// The address that has no named seat.
    fn email(&self) -> Option<&Arc<str>> {
        match &self.rejection {
            Rejection::SeatNotAssigned { email, .. } => email.as_ref(),
            _ => None,
        }
    }

    /// Returns the latest time at which the next seat would have become free. There is none for activations, because a
    /// computer keeps its seat.
    fn free_by(&self, kind: LicenseKind) -> Option<At> {
        match self.rejection {
            Rejection::SeatLimitReached { .. } if !kind.has_sessions() => None,
            _ => self.rejection.seat_free_in().map(|span| self.at.after(span)),
        }
    }
}

/// Refused acquires of one holder for the same reason, each within ten minutes of the previous one.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Refusal {
    /// The id of the latest attempt.
    id: RefusalId,
    reason: RefusalReason,
    /// What happened, worded for the kind of license.
    title: String,
    /// The kind of the license's seats.
    kind: LicenseKind,
    /// The code in the answer to the client.
    code: &'static str,
    license: id::LicenseId,
    /// The last characters of the license key.
    key_hint: String,
    customer: id::CustomerId,
    customer_name: String,
    /// The product's name.
    product: String,
    /// The plan's name.
    plan: String,
    /// The holder according to the plan, as in a session's `holder`. If the acquire had no holder: the user or the
    /// machine.
    holder: id::HolderKey,
    /// The address that has no named seat; `null` for other reasons, and if the user's token contained no verified
    /// address.
    email: Option<String>,
    /// The host name that the client reported. If the record has none, the name comes from one of the holder's live
    /// sessions.
    host: Option<String>,
    /// The time of the first attempt.
    first_at: Timestamp,
    /// The time of the latest attempt.
    at: Timestamp,
    /// The number of attempts.
    tries: u64,
    /// The limit that was reached, as of the latest attempt. If no seat was assigned to the user, this is the number of
    /// seats, and `in_use` is the number of assigned seats.
    limit: Option<u32>,
    /// How much of the limit was in use.
    in_use: Option<u32>,
    #[serde(flatten)]
    lack: Lack,
}

impl Refusal {
    /// The row with the current names of its license, product and plan, if the license still exists.
    fn of(ledger: &Ledger, row: &Row) -> Option<Self> {
        let refused = &row.last;
        let license = ledger.license(refused.license)?;
        let plan = ledger.plan(license.plan)?;
        let product = ledger.product(plan.product)?;
        let customer = ledger.customer(license.customer)?;
        let (usage, kind) = (refused.rejection.usage(), kind_of(ledger, license.id));
        Some(Self {
            id: Id(RefusalNo(refused.index)),
            reason: Reason::of(&refused.rejection).into(),
            title: Cause::of(kind, &refused.rejection).title(),
            kind,
            code: refused.rejection.code(),
            license: Id(license.id),
            key_hint: license.key_hint.to_string(),
            customer: Id(customer.id),
            customer_name: customer.name.to_string(),
            product: product.name.to_string(),
            plan: plan.name.to_string(),
            holder: Id(refused.holder),
            email: refused.email().map(ToString::to_string),
            host: refused
                .host
                .as_deref()
                .map(str::to_owned)
                .or_else(|| host(ledger, license.id, refused.holder)),
            first_at: Timestamp(row.first_at),
            at: Timestamp(refused.at),
            tries: row.tries,
            limit: usage.map(|(limit, _)| limit),
            in_use: usage.map(|(_, in_use)| in_use),
            lack: Lack::of(&refused.rejection),
        })
    }
}

/// Returns the current state of a refusal's license. `unit` is the unit that was lacking, with the amount that the
/// request wanted.
fn now(ledger: &Ledger, license: LicenseId, cause: Cause<'_>, unit: Option<(UnitNow, u32)>) -> Option<Now> {
    let row = ledger.license(license)?;
    let is_available = match (unit, cause) {
        (Some((unit, wanted)), _) => unit.free >= wanted,
        (None, Cause::NotAssigned) => !Count::of_seats(ledger, row).is_full(),
        (None, Cause::SeatsKept | Cause::UnitsInUse(_)) => false,
        (None, _) => SeatsNow::of(ledger, license)?.free() > 0,
    };
    Some(Now {
        status: Status::of(ledger, row),
        is_available,
        holder: ledger.plan(row.plan)?.terms.holder,
    })
}

/// The host name of a holder, if one of its live sessions reports it.
fn host(ledger: &Ledger, license: LicenseId, holder: HolderKey) -> Option<String> {
    let none = ledger::id::SessionNo::default();
    let own = ledger
        .sessions_of(license, Some((holder, none)))
        .take_while(|session| session.holder == holder);
    let mut hosts = own.filter_map(|session| session.client.as_ref()?.hostname());
    hosts.next().map(ToString::to_string)
}

/// How many seats a license has, and how many are in use.
#[derive(Debug, Clone, Copy, Serialize, ToSchema)]
pub(crate) struct SeatsNow {
    /// The seats that can be in use at the same time.
    limit: u32,
    /// Seats in use.
    in_use: u32,
}

impl SeatsNow {
    fn of(ledger: &Ledger, license: LicenseId) -> Option<Self> {
        let seats = ledger.seats(license)?;
        Some(Self {
            limit: seats.limit,
            in_use: seats.in_use,
        })
    }

    fn free(self) -> u32 {
        self.limit.saturating_sub(self.in_use)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusal_id_round_trips() {
        for index in [0, 1, 77_123, u64::MAX] {
            let text = RefusalNo(index).to_string();
            assert_eq!(text.parse::<RefusalNo>().unwrap(), RefusalNo(index));
            assert_eq!(text.len(), 17);
        }
        assert!("ref_0".parse::<RefusalNo>().is_err() && "000000000000a".parse::<RefusalNo>().is_err());
    }

    #[test]
    fn reason_names_match_those_in_usage_reports() {
        for reason in [
            Reason::SeatLimit,
            Reason::GhostLimit,
            Reason::HolderLimit,
            Reason::LicenseExpired,
            Reason::LicenseNotStarted,
            Reason::LicenseSuspended,
            Reason::LicenseRevoked,
            Reason::NotAssigned,
            Reason::UnitLimit,
            Reason::RuleLimit,
            Reason::DeniedByRule,
            Reason::Other,
        ] {
            let shown = RefusalReason::from(reason);
            assert_eq!(serde_json::to_value(shown).unwrap(), reason.name());
            assert_eq!(Reason::from(shown), reason);
        }
    }
}
