//! The license of a seat: the entitlements, the dates, and the token or permit that states them.

use std::collections::BTreeMap;
use std::time::SystemTime;

use crate::clock::{day, moment, parse_time, seconds};
use crate::entitlements::is_on;
use crate::error::{Error, is_web_address};
use crate::protocol::SignedTerms;
use crate::release_date::ReleaseDate;
use crate::seat::{Entitlement, Seat};

const DAY_SECONDS: u64 = 86_400;

/// The license of a seat. The fields from `plan_name` to `key_hint` are not signed, so use them only for display.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct LicenseInfo {
    /// The license's id.
    pub id: String,
    /// The customer's id.
    pub customer: String,
    /// The product's code.
    pub product: String,
    /// The plan's code.
    pub plan: String,
    /// The plan's name.
    pub plan_name: Option<String>,
    /// The end of the license, if it has one.
    pub expires_at: Option<SystemTime>,
    /// The customer's name. A trial has none.
    pub licensee: Option<String>,
    /// The license's number of seats at the server's last answer, for a text such as "2 of 3 computers".
    pub seats: Option<u32>,
    /// How many seats were in use at the server's last answer.
    pub seats_in_use: Option<u32>,
    /// The last characters of the license key.
    pub key_hint: Option<String>,
    /// The last release date that the license covers, such as `2027-01-31`.
    pub updates_until: Option<String>,
}

impl Seat {
    /// The license's features and limits; empty while no seat is held.
    pub fn entitlements(&self) -> BTreeMap<String, Entitlement> {
        self.while_entitled(|terms| Some(terms.entitlements.clone()))
            .unwrap_or_default()
    }

    /// One feature or limit, if the license has it and a seat is held.
    pub fn entitlement(&self, name: &str) -> Option<Entitlement> {
        self.while_entitled(|terms| terms.entitlements.get(name).cloned())
    }

    /// Whether a seat is held, and this entitlement is present and not 0, false, no or off.
    pub fn allows(&self, name: &str) -> bool {
        self.entitlement(name).as_ref().is_some_and(is_on)
    }

    /// Whether a seat is held and this entitlement is present, even as 0. For a feature, use [`Self::allows`].
    pub fn has(&self, name: &str) -> bool {
        self.entitlement(name).is_some()
    }

    /// The entitlement, if it is a number.
    pub fn integer(&self, name: &str) -> Option<i64> {
        match self.entitlement(name)? {
            Entitlement::Integer(number) => Some(number),
            _ => None,
        }
    }

    /// The entitlement, if it is a text.
    pub fn text(&self, name: &str) -> Option<String> {
        match self.entitlement(name)? {
            Entitlement::Text(text) => Some(text),
            _ => None,
        }
    }

    /// The units that the seat holds, with counted features at their cost; empty while no seat is held.
    pub fn units(&self) -> BTreeMap<String, u64> {
        let standing = self.standing();
        let Some(token) = standing
            .token
            .as_ref()
            .filter(|_| self.state_of(&standing).is_entitled())
        else {
            return BTreeMap::new();
        };
        let (shown, named) = (&token.allowance.signed.display.units, &token.allowance.usage.named);
        if shown.is_empty() {
            return named
                .iter()
                .map(|(name, count)| (name.clone(), (*count).into()))
                .collect();
        }
        shown.clone()
    }

    /// The seat's license.
    pub fn license(&self) -> Option<LicenseInfo> {
        self.read(
            |SignedTerms {
                 names, display, dates, ..
             }| {
                let count = |number: Option<i64>| number?.try_into().ok();
                let [id, customer, product, plan] = names.map(str::to_owned);
                Some(LicenseInfo {
                    id,
                    customer,
                    product,
                    plan,
                    plan_name: display.plan_name.clone(),
                    expires_at: display.license_expires_at.as_deref().and_then(parse_time).map(moment),
                    licensee: display.licensee.clone(),
                    seats: count(display.seat_limit),
                    seats_in_use: count(display.seats_in_use),
                    key_hint: display.key_hint.clone(),
                    updates_until: dates.updates_until.map(|end| day(seconds(end.get()))),
                })
            },
        )
    }

    /// The session's public name, which the operator sees too. An activated machine has no session.
    pub fn session(&self) -> Option<String> {
        Some(self.standing().token?.allowance.claims.session.to_string())
    }

    /// The id of this machine's activation, or `None` if the seat is not an activation.
    pub fn activation(&self) -> Option<String> {
        Some(self.standing().permit?.permit.claims.activation.to_string())
    }

    /// Whether the seat is this machine's trial.
    pub fn is_trial(&self) -> bool {
        self.standing().permit.is_some_and(|held| held.permit.claims.is_trial)
    }

    /// The days until the trial or the license ends, rounded up. `None` if the token or permit states no end.
    pub fn days_left(&self) -> Option<u64> {
        Some(self.seconds_left()?.div_ceil(DAY_SECONDS))
    }

    /// Whether the license has ended and runs in its late period. Ask the user to renew it.
    pub fn is_overdue(&self) -> bool {
        self.seconds_left() == Some(0) && !self.is_trial()
    }

    /// The end of the license's updates. Later builds do not start.
    pub fn updates_until(&self) -> Option<SystemTime> {
        self.read(|terms| Some(moment(seconds(terms.dates.updates_until?.get()))))
    }

    /// Whether the license covers a build that was released on this day, such as `2027-01-31`. An updater asks this
    /// before it installs. `false` without a seat.
    pub fn covers(&self, released: &str) -> Result<bool, Error> {
        let released = ReleaseDate::parse("released", released)?;
        Ok(self
            .read(|terms| released.check(terms.dates, terms.display).ok())
            .is_some())
    }

    /// The page where the user can buy or renew the license.
    pub fn renewal_url(&self) -> Option<String> {
        self.read(|terms| terms.display.renewal_url.clone().filter(|page| is_web_address(page)))
    }

    /// The signed token or permit, and its certificates from the root down, for a program that verifies them itself.
    pub fn token(&self) -> Option<(String, Vec<String>)> {
        self.read(|terms| Some((terms.text.to_owned(), terms.chain.to_vec())))
    }

    /// When the current token or permit ends, on the cluster's clock. Every heartbeat or check extends it. `None` for an
    /// endless permit.
    pub fn expires_at(&self) -> Option<SystemTime> {
        self.read(|terms| terms.expires_at.is_finite().then(|| moment(terms.expires_at)))
    }

    /// Until when this seat may be used without a connection, on the cluster clock. `None` for an endless permit.
    ///
    /// If this machine's clock was set back, the result for a session is earlier by the time that already counts as
    /// used.
    pub fn offline_until(&self) -> Option<SystemTime> {
        let standing = self.standing();
        let mut end = SignedTerms::of(&standing)?.offline_until;
        if let (Some(token), Some(now)) = (&standing.token, self.now())
            && standing.permit.is_none()
            && token.high_water_mark.is_set_back(&now)
        {
            end -= (token.high_water_mark.reached_by(&now) - now.wall).max(0.0).ceil();
        }
        end.is_finite().then(|| moment(end))
    }

    /// Whether this machine's clock was set back since the server last answered.
    pub fn is_clock_set_back(&self) -> bool {
        let standing = self.standing();
        let of_permit = standing.permit.as_ref().map(|held| &held.high_water_mark);
        let high_water_mark = of_permit.or(standing.token.as_ref().map(|token| &token.high_water_mark));
        high_water_mark
            .zip(self.now())
            .is_some_and(|(high_water_mark, now)| high_water_mark.is_set_back(&now))
    }

    fn seconds_left(&self) -> Option<u64> {
        self.read(|terms| {
            let reached = crate::allowance::whole(terms.high_water_mark.reached_by(&self.now()?));
            Some(terms.dates.ends_at?.since(reached).get())
        })
    }

    fn read<T>(&self, read: impl FnOnce(SignedTerms<'_>) -> Option<T>) -> Option<T> {
        SignedTerms::of(&self.standing()).and_then(read)
    }

    fn while_entitled<T>(&self, read: impl FnOnce(SignedTerms<'_>) -> Option<T>) -> Option<T> {
        let standing = self.standing();
        SignedTerms::of(&standing)
            .filter(|_| self.state_of(&standing).is_entitled())
            .and_then(read)
    }
}
