//! The metrics of each product's seats.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use ledger::id::ProductId;
use prometheus_client::encoding::DescriptorEncoder;
use prometheus_client::metrics::MetricType;
use usher_api::Api;
use usher_licenses::licenses::census::{Census, Tally, waiting};
use usher_licenses::licenses::statistics::LicenseStatistics;
use usher_node::metrics::encode::whole;

use super::units::{self, ProductUnits};

/// Every product, with its code.
#[derive(Debug)]
pub(super) struct Seats(Vec<(Arc<str>, ProductSeats)>);

#[derive(Debug, Default)]
struct ProductSeats {
    limit: u64,
    in_use: u64,
    sessions: u64,
    offline_apps: u64,
    ending: u64,
    trials: u64,
    full_trials: u64,
    tickets: u64,
    units: ProductUnits,
}

#[derive(Default)]
struct ByProduct(BTreeMap<ProductId, ProductSeats>);

impl Tally for ByProduct {
    fn add(&mut self, license: &LicenseStatistics, count: u64) {
        let product = self.0.entry(license.product).or_default();
        let of_all = |number: u32| u64::from(number) * count;
        // An inactive license's unused seats are not available, so its limit counts as only what it has in use.
        let usable = |limit, in_use| if license.is_active { limit } else { in_use };
        // A trial's seat limit only caps the number of stored trials, so trials are counted separately from seats.
        if license.is_trial {
            product.trials += of_all(license.in_use);
            product.full_trials += of_all(license.is_full.into());
        } else {
            product.limit += of_all(usable(license.limit, license.in_use));
            product.in_use += of_all(license.in_use);
        }
        product.sessions += of_all(license.sessions);
        product.offline_apps += of_all(license.offline_apps);
        product.ending += of_all(license.expires_soon.into());
        for (name, amount, in_use) in &license.units {
            product.units.add(name, [usable(*amount, *in_use), *in_use].map(of_all));
        }
    }
}

impl Seats {
    pub(super) async fn count(api: &Api) -> Self {
        let ByProduct(mut sums) = Census::take(api, 0).await.tally;
        Self(api.cluster().ledger(|ledger| {
            for (product, tickets) in waiting(ledger) {
                sums.entry(product).or_default().tickets += u64::from(tickets);
            }
            let products = ledger.products(None);
            products
                .map(|product| (Arc::clone(&product.code), sums.remove(&product.id).unwrap_or_default()))
                .collect()
        }))
    }

    pub(super) fn encode(&self, encoder: &mut DescriptorEncoder) -> fmt::Result {
        type ValueOf = fn(&ProductSeats) -> u64;
        let statistics: [(&str, &str, ValueOf); 8] = [
            ("trial_machines", "Machines that trials remember, by product", |seats| {
                seats.trials
            }),
            (
                "trials_full",
                "Trial licenses that have reached their limit of remembered machines, by product",
                |seats| seats.full_trials,
            ),
            (
                "seats_limit",
                "Seat limit, by product; a license that is not active adds only its seats in use",
                |seats| seats.limit,
            ),
            (
                "seats_in_use",
                "Seats in use, by product; activations count, and trials do not",
                |seats| seats.in_use,
            ),
            ("sessions_live", "Live sessions, by product", |seats| seats.sessions),
            (
                "tickets_waiting",
                "Requests that wait in a queue, by product",
                |seats| seats.tickets,
            ),
            (
                "ghosts",
                "Holders in offline grace without a session, by product",
                |seats| seats.offline_apps,
            ),
            (
                "licenses_ending",
                "Licenses that expire within 30 days and that no subscription renews, by product",
                |seats| seats.ending,
            ),
        ];
        for (name, help, value_of) in statistics {
            let mut family = encoder.encode_descriptor(name, help, None, MetricType::Gauge)?;
            for (code, product) in &self.0 {
                let labels = [("product", &**code)];
                family.encode_family(&labels)?.encode_gauge(&whole(value_of(product)))?;
            }
        }
        let products: Vec<_> = self.0.iter().map(|(code, product)| (&**code, &product.units)).collect();
        units::encode(encoder, &products)
    }
}
