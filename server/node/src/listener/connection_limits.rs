//! Limits on the number of connections, in total and for each address. At a limit, a new connection evicts an idle
//! connection. If none is idle, it evicts an unused one of an address that has more of them, or else is refused.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::oneshot;
use tokio::time::Instant;

use super::ServeLimits;
use crate::metrics::connections::ConnectionMetrics;
use crate::metrics::encode::count;
use crate::networks::Networks;

/// The address under which connections are counted: an IPv4 address, or the /64 network of an IPv6 address, because one
/// host can use a whole /64.
pub fn source_of(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => {
            let [a, b, c, d, ..] = address.segments();
            IpAddr::V6(Ipv6Addr::new(a, b, c, d, 0, 0, 0, 0))
        }
        address @ IpAddr::V4(_) => address,
    }
}

/// The /48 network of an IPv6 address. Internet providers often assign a whole /48 to one customer. The result never
/// equals a result of [`source_of`].
pub fn network_of(address: IpAddr) -> Option<IpAddr> {
    let IpAddr::V6(address) = address.to_canonical() else {
        return None;
    };
    let [a, b, c, ..] = address.segments();
    Some(Ipv6Addr::new(a, b, c, 0, 0, 0, 0, 48).into())
}

/// Why a connection is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum NoPlace {
    /// The total limit is reached.
    Full,
    /// The limit for this address is reached.
    FullForSource,
}

/// The open connections of a server.
pub(super) struct Connections {
    limits: ServeLimits,
    proxies: Networks,
    table: Mutex<Table>,
}

/// A connection that was admitted.
pub(super) struct Admitted {
    pub(super) place: Place,
    /// Completes when this connection is evicted for a new one. It must then be dropped.
    pub(super) evicted: oneshot::Receiver<()>,
    /// Whether another connection was evicted to admit this one.
    pub(super) has_evicted: bool,
}

/// A connection's slot. Dropping it frees the slot.
pub(super) struct Place {
    connections: Arc<Connections>,
    source: Source,
    number: u64,
    idle_since: Option<Instant>,
    is_used: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Source {
    address: IpAddr,
    is_proxy: bool,
}

struct Table {
    open: usize,
    next_number: u64,
    by_source: BTreeMap<Source, OfSource>,
    /// The sources that have an idle connection. At the total limit, a connection of the first source is evicted.
    ranking: BTreeSet<Rank>,
    /// The sources that have unused connections, by their number.
    by_unused: BTreeSet<(usize, Source)>,
    metrics: ConnectionMetrics,
}

/// The order in which sources lose an idle connection. Proxies come last, because each carries the calls of many
/// clients.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_proxy: bool,
    open: Reverse<usize>,
    idle_since: Instant,
    source: Source,
}

/// The connections of one source, keyed by connection number.
#[derive(Default)]
struct OfSource {
    /// The open connections. Dropping a sender evicts its connection.
    open: BTreeMap<u64, oneshot::Sender<()>>,
    idle: BTreeSet<(Instant, u64)>,
    /// The connections that have had no whole request yet. Those of a proxy are left out.
    unused: BTreeSet<u64>,
}

impl Connections {
    pub(super) fn new(limits: ServeLimits, proxies: Networks, metrics: &ConnectionMetrics) -> Arc<Self> {
        let table = Table {
            open: 0,
            next_number: 0,
            by_source: BTreeMap::new(),
            ranking: BTreeSet::new(),
            by_unused: BTreeSet::new(),
            metrics: metrics.clone(),
        };
        Arc::new(Self {
            limits,
            proxies,
            table: Mutex::new(table),
        })
    }

    /// Admits a connection from `address`. At a limit, evicts an idle or unused connection.
    pub(super) fn admit(self: &Arc<Self>, address: IpAddr) -> Result<Admitted, NoPlace> {
        let source = Source {
            address: source_of(address),
            is_proxy: self.proxies.contains(address),
        };
        let mut table = self.table();
        // A proxy is exempt from the limit per address, because it carries the calls of many addresses.
        let own = table.by_source.get(&source).filter(|_| !source.is_proxy);
        let loser = if let Some(own) = own.filter(|own| own.open.len() >= self.limits.connections_per_source_max) {
            Some(own.rank(source).ok_or(NoPlace::FullForSource)?.source)
        } else if table.open >= self.limits.connections_max {
            let idle = table.ranking.first().map(|rank| rank.source);
            Some(idle.or_else(|| table.most_unused(source)).ok_or(NoPlace::Full)?)
        } else {
            None
        };
        if let Some(loser) = loser {
            table.change(loser, OfSource::close_one);
            table.metrics.evicted.inc();
        }
        let (number, (sender, evicted)) = (table.next_number, oneshot::channel());
        table.next_number += 1;
        table.change(source, |own| {
            own.open.insert(number, sender);
            own.unused.extend((!source.is_proxy).then_some(number));
        });
        let place = Place {
            connections: Arc::clone(self),
            source,
            number,
            idle_since: None,
            is_used: false,
        };
        Ok(Admitted {
            place,
            evicted,
            has_evicted: loser.is_some(),
        })
    }

    fn table(&self) -> MutexGuard<'_, Table> {
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Table {
    /// The source with the most unused connections, if it would still have as many as `new` after losing one to it.
    /// Equal sources never evict each other, or no handshake would finish when all applications return at once.
    fn most_unused(&self, new: Source) -> Option<Source> {
        let own = self.by_source.get(&new).map_or(0, |own| own.unused.len());
        let (most, source) = self.by_unused.last()?;
        (*most > own + 1).then_some(*source)
    }

    /// Applies `change` to a source's connections, and updates the totals, the ranking and the metrics.
    fn change(&mut self, source: Source, change: impl FnOnce(&mut OfSource)) {
        let own = self.by_source.entry(source).or_default();
        let (open, idle) = (own.open.len(), own.idle.len());
        if let Some(rank) = own.rank(source) {
            self.ranking.remove(&rank);
        }
        self.by_unused.remove(&(own.unused.len(), source));
        change(own);
        self.by_unused
            .extend((!own.unused.is_empty()).then_some((own.unused.len(), source)));
        self.ranking.extend(own.rank(source));
        self.open = self.open + own.open.len() - open;
        self.metrics.open.inc_by(count(own.open.len()) - count(open));
        self.metrics.idle.inc_by(count(own.idle.len()) - count(idle));
        if own.open.is_empty() {
            self.by_source.remove(&source);
        }
    }
}

impl OfSource {
    /// The source's position in the eviction order; `None` if it has no idle connection.
    fn rank(&self, source: Source) -> Option<Rank> {
        Some(Rank {
            is_proxy: source.is_proxy,
            open: Reverse(self.open.len()),
            idle_since: self.idle.first()?.0,
            source,
        })
    }

    /// Closes the longest idle connection, or else the oldest unused one.
    fn close_one(&mut self) {
        let idle = self.idle.pop_first().map(|(_, number)| number);
        if let Some(number) = idle.or_else(|| self.unused.first().copied()) {
            self.open.remove(&number);
            self.unused.remove(&number);
        }
    }
}

impl Place {
    pub(super) const fn is_of_proxy(&self) -> bool {
        self.source.is_proxy
    }

    /// Records that the connection has had a whole request.
    pub(super) fn set_used(&mut self) {
        if !std::mem::replace(&mut self.is_used, true) {
            self.connections.table().change(self.source, |own| {
                own.unused.remove(&self.number);
            });
        }
    }

    /// Records since when the connection is idle; `None` means that it is in use.
    pub(super) fn set_idle(&mut self, since: Option<Instant>) {
        let (before, number) = (std::mem::replace(&mut self.idle_since, since), self.number);
        if before != since {
            self.connections.table().change(self.source, |own| {
                if let Some(before) = before {
                    own.idle.remove(&(before, number));
                }
                if let Some(since) = since.filter(|_| own.open.contains_key(&number)) {
                    own.idle.insert((since, number));
                }
            });
        }
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        self.connections.table().change(self.source, |own| {
            own.open.remove(&self.number);
            own.unused.remove(&self.number);
            if let Some(since) = self.idle_since {
                own.idle.remove(&(since, self.number));
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use proptest::prelude::*;
    use tokio::sync::oneshot::error::TryRecvError;

    use super::*;

    const MAX: usize = 6;
    const PER_SOURCE_MAX: usize = 3;
    const PROXY: u8 = 0;

    fn address(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[derive(Debug, Clone)]
    enum Step {
        Open { from: u8 },
        Idle(usize),
        Busy(usize),
        Close(usize),
    }

    fn step() -> impl Strategy<Value = Step> {
        prop_oneof![
            4 => (0..4_u8).prop_map(|from| Step::Open { from }),
            3 => (0..MAX).prop_map(Step::Idle),
            1 => (0..MAX).prop_map(Step::Busy),
            1 => (0..MAX).prop_map(Step::Close),
        ]
    }

    /// A naive model of the eviction rule. Returns the index of the connection that a new one from `from` evicts.
    fn replaced(open: &[(u8, Admitted)], from: u8) -> Result<Option<usize>, NoPlace> {
        let of = |source: u8| open.iter().filter(|(other, _)| *other == source).count();
        let idle = (open.iter().enumerate()).filter_map(|(at, (source, it))| Some((at, *source, it.place.idle_since?)));
        if from != PROXY && of(from) >= PER_SOURCE_MAX {
            let own = idle.filter(|(_, source, _)| *source == from);
            let longest = own.min_by_key(|(.., since)| *since);
            return longest.map(|(at, ..)| Some(at)).ok_or(NoPlace::FullForSource);
        }
        if open.len() < MAX {
            return Ok(None);
        }
        let first = idle.min_by_key(|(_, source, since)| (*source == PROXY, Reverse(of(*source)), *since));
        let unused = |source: u8| {
            let is_unused = move |at: &usize| source != PROXY && open[*at].0 == source && !open[*at].1.place.is_used;
            (0..open.len()).filter(is_unused)
        };
        let most = (0..4).map(unused).max_by_key(|all| all.clone().count()).unwrap();
        let oldest_unused = most.clone().next().filter(|_| most.count() > unused(from).count() + 1);
        first
            .map(|(at, ..)| at)
            .or(oldest_unused)
            .map(Some)
            .ok_or(NoPlace::Full)
    }

    proptest! {
        #[test]
        fn a_new_connection_replaces_the_longest_idle_one_of_the_largest_source(
            steps in prop::collection::vec(step(), 0..80),
        ) {
            let limits = ServeLimits {
                connections_max: MAX,
                connections_per_source_max: PER_SOURCE_MAX,
                ..ServeLimits::default()
            };
            let metrics = ConnectionMetrics::default();
            let connections = Connections::new(limits, "10.0.0.0".parse().unwrap(), &metrics);
            let (mut open, mut now) = (Vec::<(u8, Admitted)>::new(), Instant::now());
            for step in steps {
                now += Duration::from_secs(1);
                match step {
                    Step::Open { from } => {
                        let (expected, admitted) = (replaced(&open, from), connections.admit([10, 0, 0, from].into()));
                        let is_evicted = |(_, it): &mut (u8, Admitted)| it.evicted.try_recv() == Err(TryRecvError::Closed);
                        let evicted = open.iter_mut().position(is_evicted);
                        prop_assert_eq!(admitted.as_ref().map(|_| evicted).map_err(|why| *why), expected);
                        if let Some(at) = evicted {
                            // An evicted connection's task may run once more before it ends.
                            open.remove(at).1.place.set_idle(Some(now));
                        }
                        open.extend(admitted.map(|admitted| (from, admitted)));
                    }
                    Step::Idle(at) if at < open.len() => open[at].1.place.set_idle(Some(now)),
                    Step::Busy(at) if at < open.len() => {
                        open[at].1.place.set_idle(None);
                        open[at].1.place.set_used();
                    }
                    Step::Close(at) if at < open.len() => drop(open.remove(at)),
                    _ => {}
                }
                let idle = open.iter().filter(|(_, it)| it.place.idle_since.is_some()).count();
                prop_assert_eq!((metrics.open.get(), metrics.idle.get()), (count(open.len()), count(idle)));
            }
            drop(open);
            let table = connections.table();
            prop_assert!(table.open == 0 && table.by_source.is_empty() && table.ranking.is_empty());
            prop_assert!(table.by_unused.is_empty());
        }
    }

    #[test]
    fn an_ipv6_network_counts_as_one_address() {
        assert_eq!(
            source_of(address("2001:db8::1")),
            source_of(address("2001:db8::ffff:1"))
        );
        assert_ne!(source_of(address("2001:db8::1")), source_of(address("2001:db8:0:1::1")));
        assert_eq!(source_of(address("::ffff:10.0.0.1")), address("10.0.0.1"));
    }
}
