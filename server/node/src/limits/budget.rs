//! Budgets that refill at a steady rate, like token buckets. Each has an owner, such as a license, and is shared by the
//! owner's users.
//!
//! When a budget is low, each user may take only a fraction of what is left. The heaviest users are therefore limited
//! first, and the rest remains for the others.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use ledger::time::Span;

use super::quota::Quota;

const HOUR_MS: u64 = 3_600_000;

/// The size of a full budget, in hours of refill.
const HOURS_SAVED: u64 = 4;

/// While a budget is low, a user is limited when their attempts reach 1/`USER_FRACTION` of what is left.
const USER_FRACTION: u64 = 16;

/// A user's count of attempts is halved after this time.
const HALF_LIFE_MS: u64 = 600_000;

/// The minimum time between two scans that remove full budgets from memory.
const TIDY_EVERY_MS: u64 = 60_000;

/// The shortest `Retry-After` for a limited caller.
const WAIT_MIN: Span = Span::from_secs(5);

/// One unit of a budget pays for a command of up to this [weight](ledger::Ledger::weigh).
const UNIT_BYTES: u64 = 4 << 10;

/// The units that a command of this weight costs.
pub const fn units(weight: u64) -> u64 {
    weight.div_ceil(UNIT_BYTES)
}

/// A request to take units from a budget.
#[derive(Debug, Clone, Copy)]
pub struct Charge {
    /// The cost. If anything is left in the budget, the whole cost is charged, even if that overdraws the budget.
    pub units: u64,
    /// The budget's refill rate, in units per hour.
    pub per_hour: u64,
    /// The owner's memory quota, which also caps what is left in the budget.
    pub quota: Quota,
}

/// Why a budget was not charged.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Exceeded {
    /// Whether only this user is limited, and not the owner's other users.
    pub by_user: bool,
    /// Whether the memory quota is the limit, and not the rate.
    pub by_quota: bool,
    /// When to try again.
    pub wait: Span,
}

/// The budgets of all owners. A full budget is not stored, and so takes no memory.
#[derive(Debug)]
pub struct Budgets<O, U>(Mutex<Accounts<O, U>>);

#[derive(Debug)]
struct Accounts<O, U> {
    by_owner: BTreeMap<O, Account<U>>,
    tidied_at_ms: u64,
}

#[derive(Debug)]
struct Account<U> {
    /// When the budget is full again, in microseconds on the caller's clock.
    full_at_us: u64,
    /// The attempts of each user while the budget was low. Failed attempts count too, so a user who keeps retrying
    /// stays limited.
    users: BTreeMap<U, u64>,
    halved_at_ms: u64,
}

impl<O, U> Default for Budgets<O, U> {
    fn default() -> Self {
        Self(Mutex::new(Accounts {
            by_owner: BTreeMap::new(),
            tidied_at_ms: 0,
        }))
    }
}

impl<O: Ord, U: Ord> Budgets<O, U> {
    /// Charges an owner's budget.
    pub fn take(&self, owner: O, user: U, charge: Charge, now_ms: u64) -> Result<(), Exceeded> {
        let mut accounts = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if now_ms >= accounts.tidied_at_ms + TIDY_EVERY_MS {
            accounts.by_owner.retain(|_, account| account.keep(now_ms));
            accounts.tidied_at_ms = now_ms;
        }
        let account = accounts.by_owner.entry(owner).or_insert_with(|| Account {
            full_at_us: 0,
            users: BTreeMap::new(),
            halved_at_ms: now_ms,
        });
        account.take(user, charge, now_ms)
    }
}

impl<U: Ord> Account<U> {
    fn take(&mut self, user: U, Charge { units, per_hour, quota }: Charge, now_ms: u64) -> Result<(), Exceeded> {
        let (start_us, saved_us) = (now_ms * 1_000, HOURS_SAVED * HOUR_MS * 1_000);
        let cost_us = (HOUR_MS * 1_000 / per_hour.max(1)).max(1);
        let used_us = self.full_at_us.saturating_sub(start_us);
        let unused = saved_us.saturating_sub(used_us) / cost_us;
        let left = unused.min(quota.left);
        let exceeded = |by_user| Exceeded {
            by_user,
            by_quota: quota.left < unused,
            wait: Span::from_ms((cost_us + used_us.saturating_sub(saved_us)) / 1_000).max(WAIT_MIN),
        };
        if left == 0 {
            return Err(exceeded(false));
        }
        if quota.is_short || unused <= saved_us / cost_us / 2 {
            let attempts = self.users.entry(user).or_insert(0);
            let is_heavy = *attempts * USER_FRACTION >= left;
            *attempts += units;
            if is_heavy {
                return Err(exceeded(true));
            }
        }
        self.full_at_us = start_us + used_us + units * cost_us;
        Ok(())
    }

    /// Halves old attempt counts, and returns whether the account still has state that must be kept.
    fn keep(&mut self, now_ms: u64) -> bool {
        let halvings = now_ms.saturating_sub(self.halved_at_ms) / HALF_LIFE_MS;
        if halvings > 0 {
            self.users.retain(|_, attempts| {
                *attempts >>= halvings.min(63);
                *attempts > 0
            });
            self.halved_at_ms = now_ms;
        }
        self.full_at_us > now_ms * 1_000 || !self.users.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PER_HOUR: u64 = 600;
    const FULL: u64 = HOURS_SAVED * PER_HOUR;

    type Tested = Budgets<&'static str, u64>;

    const fn one(quota: Quota) -> Charge {
        Charge {
            units: 1,
            per_hour: PER_HOUR,
            quota,
        }
    }

    /// Charges one unit for each of `users` until a charge is refused. Returns how many charges succeeded.
    fn flood(budgets: &Tested, users: impl IntoIterator<Item = u64>, quota: Quota, now_ms: u64) -> u64 {
        let takes = |user: &u64| budgets.take("flooded", *user, one(quota), now_ms).is_ok();
        users.into_iter().take_while(takes).count() as u64
    }

    #[test]
    fn a_budget_allows_a_burst_and_then_its_rate() {
        let budgets = Tested::default();
        assert_eq!(flood(&budgets, 0.., Quota::AMPLE, 0), FULL);
        let wait = Span::from_secs(6);
        let limited = budgets.take("flooded", FULL + 1, one(Quota::AMPLE), 0);
        assert_eq!(
            limited,
            Err(Exceeded {
                wait,
                ..Exceeded::default()
            })
        );
        assert_eq!(budgets.take("other", 0, one(Quota::AMPLE), 0), Ok(()));
        assert_eq!(flood(&budgets, FULL.., Quota::AMPLE, HOUR_MS), PER_HOUR);
    }

    #[test]
    fn a_heavy_command_costs_by_its_bytes_and_may_overdraw_the_budget_once() {
        let budgets = Tested::default();
        let heavy = Charge {
            units: units(4 << 20),
            ..one(Quota::AMPLE)
        };
        let taken = (0..).take_while(|user| budgets.take("flooded", *user, heavy, 0).is_ok());
        assert_eq!(taken.count(), 3);
        let wait = budgets.take("flooded", 9, one(Quota::AMPLE), 0).unwrap_err().wait;
        assert!(budgets.take("flooded", 9, one(Quota::AMPLE), wait.ms() - 1).is_err());
        assert_eq!(budgets.take("flooded", 9, one(Quota::AMPLE), wait.ms()), Ok(()));
    }

    #[test]
    fn a_day_of_heavy_users_never_locks_out_a_light_one() {
        for heavy in [1, 8, 64] {
            let (budgets, mut taken) = (Tested::default(), 0);
            for now_ms in (0..24 * HOUR_MS).step_by(60_000) {
                for user in 0..heavy {
                    taken += flood(&budgets, std::iter::repeat(user), Quota::AMPLE, now_ms);
                }
                if now_ms % 600_000 == 0 {
                    let light = budgets.take("flooded", heavy, one(Quota::AMPLE), now_ms);
                    assert_eq!(light, Ok(()), "beside {heavy} heavy users, after {now_ms} ms");
                }
            }
            assert!((22 * PER_HOUR..=FULL + 24 * PER_HOUR).contains(&taken), "{taken}");
        }
    }

    #[test]
    fn low_quota_limits_the_heaviest_user_first() {
        let budgets = Tested::default();
        let short = |left| Quota {
            left,
            is_short: true,
            ..Quota::AMPLE
        };
        assert_eq!(flood(&budgets, std::iter::repeat(0), short(160), 0), 10);
        let take = |user, left| budgets.take("flooded", user, one(short(left)), 0);
        assert!(take(0, 160).is_err_and(|exceeded| exceeded.by_user));
        assert_eq!(take(1, 160), Ok(()));
        assert!(take(2, 0).is_err_and(|exceeded| !exceeded.by_user));
    }

    #[test]
    fn a_budget_that_is_full_again_takes_no_memory() {
        let budgets = Tested::default();
        flood(&budgets, 0.., Quota::AMPLE, 0);
        let later = HOURS_SAVED * HOUR_MS;
        assert_eq!(budgets.take("other", 0, one(Quota::AMPLE), later), Ok(()));
        let accounts = budgets.0.lock().unwrap_or_else(PoisonError::into_inner);
        assert!(accounts.by_owner.keys().eq(&["other"]));
    }
}
