//! A real ledger with two plans on sale and one customer.

use ledger::Ledger;
use ledger::catalogue::{
    CreateCustomer, CreatePlan, CreateProduct, Entitlements, HolderPolicy, OfflineMode, PlanTerms,
};
use ledger::cluster::NewNode;
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{
    ClusterId, CustomerId, FingerprintHash, HolderKey, LicenseId, PlanId, ProductId, SecretHash, SessionHash,
};
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::Acquire;
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use usher_billing::offer::Mapping;
use usher_billing::record::Record;
use usher_billing::{days, released};
use usher_node::documents::{Transaction, id_of};
use usher_node::keyed_hash::LookupKey;

pub(crate) const CLUSTER: ClusterId = ClusterId::from_bytes([5; ClusterId::BYTES]);
pub(crate) const CUSTOMER: CustomerId = CustomerId::from_bytes([1; 16]);

/// The name of the sale of another shop.
pub(crate) const SHOPS_SALE: &str = "shop/1";

/// Each plan's price and id.
pub(crate) const PLANS: [(&str, PlanId); 2] = [
    ("pro", PlanId::from_bytes([2; 16])),
    ("team", PlanId::from_bytes([3; 16])),
];

const TERMS: PlanTerms = PlanTerms {
    seats: 3,
    overage_max: 0,
    ttl: Span::from_secs(3_600),
    heartbeat: Span::from_secs(60),
    offline: OfflineMode::Strict,
    grace: Span::from_secs(0),
    ghosts_max: None,
    sessions_per_holder_max: 1,
    holder: HolderPolicy::Fingerprint,
    entitlements: Entitlements::new(),
};

pub(crate) struct Vendor {
    pub(crate) ledger: Ledger,
    pub(crate) lookup: LookupKey,
    pub(crate) now: At,
    holders: u8,
}

impl Vendor {
    pub(crate) fn new() -> Self {
        Self::at(ClusterVersion::NEWEST)
    }

    /// Every third history begins with the writers of the last release.
    pub(crate) fn for_seed(seed: u64) -> Self {
        Self::at(
            [
                ClusterVersion::NEWEST,
                ClusterVersion::NEWEST,
                ClusterVersion::OLDEST_SERVED,
            ][(seed % 3) as usize],
        )
    }

    fn at(version: ClusterVersion) -> Self {
        let mut vendor = Self {
            ledger: Ledger::new(),
            lookup: LookupKey::from_bytes([7; 32]),
            now: At::default().after(days(20_000)),
            holders: 0,
        };
        let (product, mut prices) = (ProductId::from_bytes([4; 16]), Transaction::default());
        let mut commands = vec![
            Command::FoundCluster {
                cluster: CLUSTER,
                node: NewNode {
                    name: "one".into(),
                    peer_address: "10.0.0.1:7443".into(),
                    api_url: "https://one.example".into(),
                    spki: SecretHash::from_bytes([6; 32]),
                },
            },
            Command::RaiseClusterVersion { version },
            Command::CreateCustomer(CreateCustomer {
                id: CUSTOMER,
                name: "Acme".into(),
                email: Some("it@acme.example".into()),
                reference: None,
            }),
            Command::CreateProduct(CreateProduct {
                id: product,
                code: "app".into(),
                name: "App".into(),
                key_prefix: "APP".into(),
                renewal_url: None,
            }),
        ];
        for (price, id) in PLANS {
            commands.push(Command::CreatePlan(CreatePlan {
                id,
                product,
                code: price.into(),
                name: price.into(),
                terms: TERMS,
            }));
            prices.put(
                id_of(&[price]),
                None,
                &Mapping {
                    plan: id,
                    whole_plan: false,
                },
            );
        }
        for command in commands {
            vendor.apply(command).unwrap();
        }
        vendor.commit(prices).unwrap();
        vendor
    }

    pub(crate) fn apply(&mut self, command: Command) -> Result<(), Rejection> {
        match self
            .ledger
            .apply(&Entry::at(self.now, vec![Proposal::by_system(command)]))
            .remove(0)
            .outcome
        {
            Outcome::Rejected(rejection) => Err(rejection),
            _ => Ok(()),
        }
    }

    pub(crate) fn commit(&mut self, transaction: Transaction) -> Result<(), Rejection> {
        self.apply(transaction.command())
    }

    /// Finishes the upgrade, and adopts the licenses as the worker does, or leaves that to their writers.
    pub(crate) fn upgrade(&mut self, adopts: bool) {
        let read = |ledger: &Ledger| Vec::from_iter(ledger.licenses(None).map(|it| (it.clone(), ledger.dates(it.id))));
        let (before, version) = (read(&self.ledger), ClusterVersion::NEWEST);
        _ = self.apply(Command::RaiseClusterVersion { version });
        for (license, _) in before.iter().filter(|_| adopts) {
            let next = |it: &Self| {
                released::transaction(&it.ledger, license.id)
                    .or_else(|| released::of_shop(&it.ledger, &it.lookup, SHOPS_SALE))
            };
            while let Some(adoption) = next(self) {
                self.commit(adoption).unwrap();
            }
        }
        assert_eq!(read(&self.ledger), before, "the upgrade has changed a license");
    }

    pub(crate) fn wait(&mut self, span: Span) {
        self.now = self.now.after(span);
        self.apply(Command::Tick).unwrap();
    }

    /// A new machine asks for a seat.
    pub(crate) fn acquire(&mut self, license: LicenseId) -> Result<(), Rejection> {
        self.holders += 1;
        self.apply(Command::Acquire(Acquire {
            license,
            session: SessionHash::from_bytes([self.holders; 32]),
            by_fingerprint: HolderKey::from_bytes([self.holders; 16]),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes([self.holders; 32]),
            replaces: None,
            client: None,
        }))
    }

    pub(crate) fn license_of(&self, subscription: &str) -> Option<LicenseId> {
        Record::of(&self.ledger, subscription)?.value.license
    }
}
