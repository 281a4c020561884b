//! A rate limit for failures: each source may have a number of failures in a burst, and then a number per minute.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::{Mutex, MutexGuard, PoisonError};

use ledger::time::Span;
use usher_node::listener::network_of;

/// The maximum number of sources with a separate counter. Further sources share one counter.
const SOURCES_MAX: usize = 10_000;

/// The minimum time between two searches for expired counters.
const TIDY_EVERY_MS: u64 = 1_000;

/// A network may fail this many times as often as one of its sources.
const NETWORK_TIMES: u64 = 4;

/// Counts failures with the generic cell rate algorithm (GCRA). It stores one number per source: the time when all of
/// the source's failures have expired.
#[derive(Debug)]
pub struct Failures<K> {
    /// How long one failure counts against its source.
    cost_ms: u64,
    /// The burst limit, as a time: `cost_ms` times the number of failures that are allowed at once.
    memory_ms: u64,
    /// The key of the counter that sources share when `SOURCES_MAX` is reached.
    others: K,
    /// Returns the network of a source, if networks are also limited.
    network_of: fn(K) -> Option<K>,
    memory: Mutex<Memory<K>>,
}

#[derive(Debug)]
struct Memory<K> {
    forgotten_at: BTreeMap<K, u64>,
    tidied_at: u64,
}

impl<K: Ord + Copy> Memory<K> {
    /// Returns the key of a source's counter. When all counters are in use, expired counters are deleted. That scan is
    /// throttled, so that many sources cannot force a scan with each call.
    fn account(&mut self, source: K, others: K, now_ms: u64) -> K {
        if self.forgotten_at.contains_key(&source) {
            return source;
        }
        if self.forgotten_at.len() >= SOURCES_MAX && now_ms >= self.tidied_at + TIDY_EVERY_MS {
            self.forgotten_at.retain(|_, at| *at > now_ms);
            self.tidied_at = now_ms;
        }
        if self.forgotten_at.len() < SOURCES_MAX {
            source
        } else {
            others
        }
    }
}

impl Failures<IpAddr> {
    /// Counts failures for each IPv4 address, each IPv6 /64, and each IPv6 /48.
    pub fn by_address(burst: u32, per_minute: u32) -> Self {
        Self::new(burst, per_minute, Ipv4Addr::UNSPECIFIED.into()).and_by_network()
    }

    #[must_use]
    pub(crate) fn and_by_network(self) -> Self {
        Self { network_of, ..self }
    }
}

impl<K: Ord + Copy> Failures<K> {
    /// Allows `burst` failures at once, and then `per_minute` failures per minute.
    pub fn new(burst: u32, per_minute: u32, others: K) -> Self {
        Self::one_every(burst, Span::from_ms(60_000 / u64::from(per_minute.max(1))), others)
    }

    /// Allows `burst` failures at once, and then one failure per `pause`.
    pub fn one_every(burst: u32, pause: Span, others: K) -> Self {
        let cost_ms = pause.ms();
        let memory_ms = cost_ms.saturating_mul(u64::from(burst));
        Self {
            cost_ms,
            memory_ms,
            others,
            network_of: |_| None,
            memory: Mutex::new(Memory {
                forgotten_at: BTreeMap::new(),
                tidied_at: 0,
            }),
        }
    }

    /// Checks whether `source` may fail once more. If not, returns how long it must wait.
    pub fn check(&self, source: K, now_ms: u64) -> Result<(), Span> {
        self.check_in(&mut self.memory(), source, now_ms)
    }

    /// Counts a failure of `source`. Failures are counted after the lookup, so concurrent calls can exceed the limit;
    /// the wait is then longer.
    pub fn count(&self, source: K, now_ms: u64) {
        self.count_in(&mut self.memory(), source, now_ms);
    }

    /// Counts a failure in advance, so that concurrent attempts have the same limit as consecutive ones. If the attempt
    /// succeeds, [`give_back`](Self::give_back) removes it again.
    pub fn take(&self, source: K, now_ms: u64) -> Result<(), Span> {
        let mut memory = self.memory();
        self.check_in(&mut memory, source, now_ms)?;
        self.count_in(&mut memory, source, now_ms);
        Ok(())
    }

    /// Removes a failure that was counted in advance.
    pub fn give_back(&self, source: K) {
        let mut memory = self.memory();
        for (key, cost_ms) in self.counters(source) {
            if let Some(at) = memory.forgotten_at.get_mut(&key) {
                *at = at.saturating_sub(cost_ms);
            }
        }
    }

    fn check_in(&self, memory: &mut Memory<K>, source: K, now_ms: u64) -> Result<(), Span> {
        let ends = self
            .counters(source)
            .map(|counter| self.after_one_more(memory, counter, now_ms).1);
        match (ends.max().unwrap_or(now_ms) - now_ms).saturating_sub(self.memory_ms) {
            0 => Ok(()),
            over => Err(Span::from_ms(over)),
        }
    }

    fn count_in(&self, memory: &mut Memory<K>, source: K, now_ms: u64) {
        for counter in self.counters(source) {
            let (account, forgotten_at) = self.after_one_more(memory, counter, now_ms);
            memory.forgotten_at.insert(account, forgotten_at);
        }
    }

    /// Returns the counters of a source and of its network, each with the time for which a failure counts.
    fn counters(&self, source: K) -> impl Iterator<Item = (K, u64)> + use<K> {
        let network = (self.network_of)(source).map(|network| (network, self.cost_ms / NETWORK_TIMES));
        std::iter::once((source, self.cost_ms)).chain(network)
    }

    /// Returns the key under which a counter is stored, and the counter's expiry after one more failure.
    fn after_one_more(&self, memory: &mut Memory<K>, (key, cost_ms): (K, u64), now_ms: u64) -> (K, u64) {
        let account = memory.account(key, self.others, now_ms);
        let known = memory.forgotten_at.get(&account);
        (account, known.map_or(now_ms, |at| (*at).max(now_ms)) + cost_ms)
    }

    fn memory(&self) -> MutexGuard<'_, Memory<K>> {
        self.memory.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ONE: IpAddr = IpAddr::V4(Ipv4Addr::new(10, 0, 0, 1));
    const OTHER: IpAddr = IpAddr::V4(Ipv4Addr::new(10, 0, 0, 2));

    fn strangers() -> Failures<IpAddr> {
        Failures::by_address(3, 60)
    }

    #[test]
    fn the_networks_of_one_ipv6_customer_share_a_limit() {
        let strangers = strangers();
        let network = |site, subnet| IpAddr::from([0x2001, 0xdb8, site, subnet, 0, 0, 0, 0]);
        let taken = (0..256).filter(|subnet| strangers.take(network(1, *subnet), 0).is_ok());
        assert_eq!(taken.count(), 12);
        assert_eq!(strangers.take(network(2, 0), 0), Ok(()));
        strangers.give_back(network(1, 0));
        assert_eq!(strangers.check(network(1, 300), 0), Ok(()));
    }

    /// One failed lookup.
    fn fails(strangers: &Failures<IpAddr>, source: IpAddr, now_ms: u64) -> Result<(), Span> {
        strangers.check(source, now_ms)?;
        strangers.count(source, now_ms);
        Ok(())
    }

    #[test]
    fn successful_lookups_are_not_counted() {
        let strangers = strangers();
        for _ in 0..1_000 {
            assert_eq!(strangers.check(ONE, 0), Ok(()));
        }
    }

    #[test]
    fn a_burst_is_allowed_and_then_a_steady_rate() {
        let strangers = strangers();
        for _ in 0..3 {
            assert_eq!(fails(&strangers, ONE, 0), Ok(()));
        }
        assert_eq!(fails(&strangers, ONE, 0), Err(Span::from_secs(1)));
        assert_eq!(fails(&strangers, ONE, 999), Err(Span::from_ms(1)));
        assert_eq!(fails(&strangers, ONE, 1_000), Ok(()));
        assert_eq!(fails(&strangers, ONE, 1_000), Err(Span::from_secs(1)));
    }

    #[test]
    fn refunded_failure_does_not_count() {
        let strangers = strangers();
        for _ in 0..10 {
            assert_eq!(strangers.take(ONE, 0), Ok(()));
            strangers.give_back(ONE);
        }
        for _ in 0..3 {
            assert_eq!(strangers.take(ONE, 0), Ok(()));
        }
        assert_eq!(strangers.take(ONE, 0), Err(Span::from_secs(1)));
        assert_eq!(
            strangers.take(ONE, 1_000),
            Ok(()),
            "the rejected attempt was not counted"
        );
    }

    #[test]
    fn sources_have_separate_limits() {
        let strangers = strangers();
        while fails(&strangers, ONE, 0).is_ok() {}
        assert_eq!(fails(&strangers, OTHER, 0), Ok(()));
    }

    #[test]
    fn memory_is_bounded_and_expired_sources_are_removed() {
        let strangers = strangers();
        let source = |n: usize| IpAddr::V4(Ipv4Addr::from_bits(u32::try_from(n).unwrap_or(0) + 1));
        for n in 0..2 * SOURCES_MAX {
            let _ = fails(&strangers, source(n), 0);
        }
        let known = || {
            strangers
                .memory
                .lock()
                .unwrap_or_else(PoisonError::into_inner)
                .forgotten_at
                .len()
        };
        assert!(known() <= SOURCES_MAX + 1, "{}", known());
        assert!(
            fails(&strangers, source(3 * SOURCES_MAX), 0).is_err(),
            "sources without their own counter share one"
        );
        assert_eq!(fails(&strangers, source(3 * SOURCES_MAX), 60_000), Ok(()));
        assert!(known() <= 2, "{}", known());
    }
}
