//! The metrics of a site's pools. A vendor has too many licenses for a series of each.

use std::fmt;

use ledger::Ledger;
use ledger::catalogue::License;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::metrics::MetricType;
use usher_licenses::licenses::pools;
use usher_node::metrics::encode::whole;

/// The name and the help text of each value of a pool.
const METRICS: [(&str, &str); 3] = [
    (
        "pool_seats_limit",
        "At a site, the seats of each pool that is not revoked",
    ),
    ("pool_seats_in_use", "At a site, the seats in use of each pool"),
    (
        "pool_tickets_waiting",
        "At a site, the requests that wait in each pool's queue",
    ),
];

/// The pools that are not revoked.
#[derive(Debug)]
pub(super) struct Pools(Vec<Pool>);

#[derive(Debug)]
struct Pool {
    /// The id keeps the series of two pools apart, even if they have the same name and plan.
    labels: [(&'static str, String); 3],
    values: [u32; METRICS.len()],
}

impl Pools {
    pub(super) fn count(ledger: &Ledger) -> Self {
        let of = |pool: &License| Pool {
            labels: [
                ("pool", pools::name(ledger, pool).to_owned()),
                ("plan", pools::plan_code(ledger, pool.plan)),
                ("license", pool.id.to_string()),
            ],
            values: [
                ledger.pooled_seats(pool.id),
                ledger.seats_in_use(pool.id),
                ledger.asking(pool.id),
            ],
        };
        Self(pools::standing(ledger).map(of).collect())
    }

    pub(super) fn encode(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        for (place, (name, help)) in METRICS.into_iter().enumerate() {
            let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
            for Pool { labels, values } in &self.0 {
                family
                    .encode_family(labels)?
                    .encode_gauge(&whole(values[place].into()))?;
            }
        }
        Ok(())
    }
}
