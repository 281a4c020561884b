//! How fast the ledger is: `cargo run --profile dist -p ledger --example ledger_speed holds`.
//! With `holds`: the longest commands that one customer can cause.
//! With `replay`: the recovery of a million sessions with hardware hashes, from the log and from their rows.
//!
//! One thread, no disk and no network: what is measured is `apply` alone.

#![allow(
    clippy::print_stdout,
    clippy::unwrap_used,
    clippy::disallowed_methods,
    reason = "a measurement may print and panic"
)]

mod holds;
mod replay;

use std::sync::Arc;
use std::time::Instant;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{CreateCustomer, CreatePlan, CreateProduct, Entitlement, HolderPolicy, OfflineMode, PlanTerms};
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{CustomerId, FingerprintHash, HolderKey, LicenseId, PlanId, ProductId, SessionHash};
use ledger::outcome::Outcome;
use ledger::seat::{Acquire, ClientInfo};
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;

const START: u64 = 1_760_000_000_000;

/// The server uses the same allocator.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("holds") => holds::measure(),
        Some("replay") => replay::measure(),
        _ => println!("Give `holds` or `replay`."),
    }
}

struct World {
    ledger: Ledger,
    at: u64,
    client: Arc<ClientInfo>,
}

impl World {
    fn at(version: ClusterVersion) -> Self {
        let client = ClientInfo {
            instance: None,
            hostname: Some("build-7.example.com".into()),
            app: Some("coditect".into()),
            version: Some("1.2.3".into()),
            os: Some("Linux 6.1".into()),
            sdk: Some("usher-python 0.1.0".into()),
        };
        let mut world = Self {
            ledger: Ledger::new(),
            at: START,
            client: Arc::new(client),
        };
        let (product, plan) = (ProductId::from_bytes([1; 16]), PlanId::from_bytes([2; 16]));
        let customer = CustomerId::from_bytes([3; 16]);
        world.apply(Command::CreateProduct(CreateProduct {
            id: product,
            code: "coditect".into(),
            name: "Coditect".into(),
            key_prefix: "CODITECT".into(),
            renewal_url: None,
        }));
        let terms = PlanTerms {
            seats: 100,
            overage_max: 0,
            ttl: Span::from_secs(360),
            heartbeat: Span::from_secs(300),
            offline: OfflineMode::Lenient,
            grace: Span::from_secs(86_400),
            ghosts_max: None,
            sessions_per_holder_max: 4,
            holder: HolderPolicy::Fingerprint,
            entitlements: [
                ("gpu".into(), Entitlement::Granted),
                ("projects".into(), Entitlement::Number(20)),
            ]
            .into(),
        };
        world.apply(Command::CreatePlan(CreatePlan {
            id: plan,
            product,
            code: "pro".into(),
            name: "Pro".into(),
            terms,
        }));
        world.apply(Command::CreateCustomer(CreateCustomer {
            id: customer,
            name: "ACME".into(),
            email: None,
            reference: None,
        }));
        world.apply(Command::RaiseClusterVersion { version });
        world
    }

    fn apply(&mut self, command: Command) -> Outcome {
        let proposal = Proposal {
            actor: Actor::Client,
            request: None,
            not_after: None,
            command,
        };
        let entry = Entry::at(At::from_ms(self.at), vec![proposal]);
        self.ledger.apply(&entry).pop().unwrap().outcome
    }

    fn ask(&self, n: u64, round: u64, license: LicenseId) -> Acquire {
        Acquire {
            license,
            session: SessionHash::from_bytes(wide(n ^ (round << 40))),
            by_fingerprint: HolderKey::from_bytes(scattered(n ^ (1 << 50))),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes(wide(n ^ (1 << 51))),
            replaces: None,
            // Each client gets separately allocated strings, as it does when the command is decoded from the log.
            client: Some(Arc::new(ClientInfo {
                hostname: Some(format!("build-{n}.example.com").into()),
                ..(*self.client).clone()
            })),
        }
    }
}

fn report(what: &str, count: u64, clock: Instant) {
    let nanos = u64::try_from(clock.elapsed().as_nanos()).unwrap().max(1);
    println!(
        "{what:>34} {:>9} /s {:>8} ns each",
        count.saturating_mul(1_000_000_000) / nanos,
        nanos / count.max(1)
    );
}

/// Scrambles a number, so that consecutive numbers are not neighbours in the maps.
fn mix(n: u64) -> u64 {
    let mut n = n.wrapping_add(0x9e37_79b9_7f4a_7c15);
    n = (n ^ (n >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    n = (n ^ (n >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    n ^ (n >> 31)
}

fn scattered(n: u64) -> [u8; 16] {
    (u128::from(mix(n)) << 64 | u128::from(n)).to_be_bytes()
}

fn wide(n: u64) -> [u8; 32] {
    let mut bytes = [0; 32];
    bytes[..16].copy_from_slice(&scattered(n));
    bytes
}

/// Memory that the process holds, from the kernel's own count of pages.
fn resident_bytes() -> u64 {
    let pages = std::fs::read_to_string("/proc/self/statm").ok();
    pages
        .and_then(|text| text.split(' ').nth(1)?.parse::<u64>().ok())
        .unwrap_or(0)
        * 4_096
}
