//! A vendor's ledger and its site's, with the files that pass between them.

mod scenarios;
mod simulation;

use ledger::actor::Actor;
use ledger::command::Command;
use ledger::id::{LicenseId, SessionHash};
use ledger::meter::{Balance, Meter, Spend, Spender};
use ledger::outcome::Outcome;
use ledger::seat::{Acquire, Acquirer};
use ledger::site::{CarriedMeters, GrantPart, PutGrant, PutGrantPart, SiteUse};
use ledger::time::Span;

use super::days;
use crate::random::site_meters::move_meters;
use crate::random::{license_id, licenses, plan_id};
use crate::world::{LICENSE, World, ask, bytes};

/// Both ledgers begin with the same licenses, so the vendor's has another id in the files.
const GRANTED: LicenseId = license_id(100);
const POOLS: [LicenseId; 2] = [LICENSE, license_id(2)];

struct Pair {
    vendor: World,
    site: World,
    serial: u8,
}

impl Pair {
    /// Nothing is granted yet.
    fn new(meter: Meter) -> Self {
        Self {
            vendor: World::metered(meter),
            site: World::metered(meter),
            serial: 0,
        }
    }

    fn granted(meter: Meter) -> Self {
        let mut pair = Self::new(meter);
        pair.renew();
        pair
    }

    fn pass(&mut self, span: Span) {
        for world in [&mut self.vendor, &mut self.site] {
            world.pass(span);
            world.catch_up();
        }
    }

    fn issue(&mut self) -> PutGrantPart {
        let vendor = &self.vendor.ledger;
        self.serial += 1;
        let terms = [(0, vendor.plan(plan_id(0)).unwrap().terms.clone())];
        let Command::InstallGrant(grant) = licenses::grant(self.serial, terms, vendor.at().after(days(3_000))) else {
            unreachable!()
        };
        let mut grant = PutGrant::from(&grant);
        grant.licenses[0].settings = vendor.plan_settings(plan_id(0)).clone();
        let carried = CarriedMeters {
            license: GRANTED,
            ..vendor.carried_meters(LICENSE).unwrap()
        };
        self.move_meters(true);
        PutGrantPart {
            grant,
            part: GrantPart::default(),
            successions: Vec::new(),
            meters: vec![carried],
        }
    }

    fn move_meters(&mut self, to_site: bool) {
        let command = move_meters(&self.vendor.ledger, LICENSE, to_site);
        assert_eq!(self.vendor.apply_as(Actor::System, command), Outcome::Done);
    }

    fn install(&mut self, grant: &PutGrantPart) -> bool {
        let command = Command::PutGrantPart(Box::new(grant.clone()));
        matches!(self.site.apply_as(Actor::System, command), Outcome::Changed { .. })
    }

    /// What a request or a report has.
    fn file(&self) -> Vec<SiteUse> {
        self.site
            .ledger
            .site_use(usize::MAX)
            .into_iter()
            .filter(|it| it.license == GRANTED)
            .collect()
    }

    fn import(&mut self, file: &[SiteUse]) {
        for part in file.iter().flat_map(|it| it.in_parts(SiteUse::CLOSED_MAX)) {
            let command = Command::ImportUse(Box::new(SiteUse {
                license: LICENSE,
                ..part
            }));
            assert_eq!(self.vendor.apply_as(Actor::System, command), Outcome::Done);
        }
    }

    fn renew(&mut self) {
        self.import(&self.file());
        let grant = self.issue();
        assert!(self.install(&grant));
    }

    fn seat(&mut self, pool: usize) -> Spender {
        let ask = Acquire {
            license: POOLS[pool],
            session: SessionHash::from_bytes(bytes(self.site.ledger.seq().get())),
            ..ask(1, 1)
        };
        Spender::Session(self.site.session(Acquirer::Machine(ask).with(Vec::new())))
    }

    fn spend(&mut self, pool: usize, amount: u64) -> Result<(), &'static str> {
        let spend = Spend {
            license: POOLS[pool],
            spender: self.seat(pool),
            meter: "pages".into(),
            amount,
        };
        self.site.receipt(Command::Spend(Box::new(spend))).map(drop)
    }

    /// The periods that the vendor has closed since the last call.
    fn closed(&mut self) -> Vec<Balance> {
        let events = self.vendor.events().into_iter();
        events.filter(|it| it.0.closes_period()).map(|it| it.1).collect()
    }

    fn closed_use(&mut self) -> Vec<(u64, u64)> {
        self.closed().iter().map(|it| (it.used, it.overage)).collect()
    }
}
