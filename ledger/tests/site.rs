//! No sequence of commands takes a site beyond its grant.

use ledger::Ledger;
use ledger::catalogue::{Entitlements, HolderPolicy, LicenseStatus, OfflineMode, PlanTerms};
use ledger::command::{Command, Proposal};
use ledger::document::{DocumentKey, DocumentWrite, WriteDocuments};
use ledger::id::DocumentId;
use ledger::invariants::check_ledger;
use ledger::outcome::{Kind, Outcome, Rejection};
use ledger::site::{AT_SITE, InstallGrant};
use ledger::time::{At, Span};
use proptest::prelude::*;

use crate::random;
use crate::random::licenses::{CATALOGUE, DOCUMENTS, GRANTS, LOANS, TEMPORARY};
use crate::random::{Caller, Change, Event, START, Vouched, apply_checked, commands, license_id, plan_id};

const DAY: Span = Span::from_secs(86_400);

struct World {
    ledger: Ledger,
    caller: Caller,
    /// The last accepted grant. The checks compare with this copy, so that they do not rely on how the ledger stored
    /// it.
    grant: Option<InstallGrant>,
}

impl World {
    /// A cluster that already has licenses: 0 and 2 of plan 0, and 1 of plan 1.
    fn new(terms: [PlanTerms; 2]) -> Self {
        let mut world = Self {
            ledger: Ledger::new(),
            caller: Caller::new(),
            grant: None,
        };
        for command in random::catalogue(terms) {
            world.command(command);
        }
        world.command(random::cluster::raise(2));
        world.event(Event::TimePasses { ms: 5_000 });
        world
    }

    fn command(&mut self, command: Command) -> Outcome {
        self.apply(self.caller.now, &Proposal::by_system(command))
    }

    fn event(&mut self, event: Event) -> Option<Outcome> {
        let proposals = self.caller.proposals(event, &self.ledger);
        proposals
            .iter()
            .take(30)
            .fold(None, |_, (at, proposal)| Some(self.apply(*at, proposal)))
    }

    fn acquire(&mut self, license: u8, holder: u8) -> Option<Rejection> {
        let (instance, request, replaces, vouched) = (None, None, None, Vouched::Nothing);
        match self.event(Event::Acquire {
            license,
            holder,
            instance,
            request,
            replaces,
            in_time: true,
            vouched,
        }) {
            Some(Outcome::Rejected(rejection)) => Some(rejection),
            _ => None,
        }
    }

    fn resize(&mut self, license: u8, seats: u32) -> bool {
        let event = Event::ChangeLicense {
            license,
            seats: Change::Becomes(seats),
            plan: None,
        };
        matches!(self.event(event), Some(Outcome::Changed { .. }))
    }

    /// The seats of the first three licenses, and those in use.
    fn seats(&self) -> [(u32, u32); 3] {
        [0, 1, 2]
            .map(|number| self.ledger.seats(license_id(number)).unwrap())
            .map(|seats| (seats.limit, seats.in_use))
    }

    fn apply(&mut self, at: At, proposal: &Proposal) -> Outcome {
        let applied = apply_checked(&mut self.ledger, at, proposal);
        check_ledger(&self.ledger).unwrap();
        self.caller.hear(&applied);
        if let Command::InstallGrant(grant) = &proposal.command {
            let is_newer = self.grant.as_ref().is_none_or(|old| old.serial < grant.serial);
            assert_eq!(matches!(applied.outcome, Outcome::Changed { .. }), is_newer);
            self.grant = is_newer.then(|| grant.clone()).or(self.grant.take());
        }
        self.check_allotments();
        applied.outcome
    }

    fn check_allotments(&self) {
        let Some(grant) = &self.grant else { return };
        let allotments = &self.ledger.site().unwrap().allotments;
        assert_eq!(allotments.len(), grant.licenses.len());
        for (allotment, granted) in allotments.iter().zip(&grant.licenses) {
            let (plan, terms) = (self.ledger.plan(allotment.plan).unwrap(), granted.terms.clone());
            assert_eq!(
                (allotment.limit, allotment.ends_at),
                (terms.seats + terms.overage_max, granted.ends_at)
            );
            assert_eq!(
                (&plan.code, &plan.terms),
                (
                    &granted.plan.code,
                    &PlanTerms {
                        overage_max: 0,
                        ..terms
                    }
                )
            );
        }
    }
}

fn grant(serial: u8, plans: impl IntoIterator<Item = (u8, PlanTerms)>, life: Span) -> Command {
    random::licenses::grant(serial, plans, START.after(life))
}

proptest! {
    #![proptest_config(random::config(128))]

    #[test]
    fn no_command_exceeds_the_grant(
        terms in [random::terms(), random::terms()],
        steps in prop::collection::vec(
            (
                random::event(),
                prop::option::weighted(0.4, commands(&[CATALOGUE, DOCUMENTS, TEMPORARY, LOANS])),
                prop::option::weighted(0.06, commands(&[GRANTS])),
            ),
            40..120,
        ),
    ) {
        let mut world = World::new(terms);
        for (event, change, grant) in steps {
            for event in [event].into_iter().chain(change).chain(grant) {
                world.event(event);
            }
        }
    }
}

fn seats(seats: u32) -> PlanTerms {
    PlanTerms {
        seats,
        overage_max: 0,
        ttl: Span::from_secs(10),
        heartbeat: Span::from_secs(1),
        offline: OfflineMode::Lenient,
        grace: Span::from_secs(600),
        ghosts_max: Some(1),
        sessions_per_holder_max: 1,
        holder: HolderPolicy::Fingerprint,
        entitlements: Entitlements::new(),
    }
}

#[test]
fn a_grant_with_fewer_seats_shrinks_the_pools_and_ends_the_newest_sessions() {
    let mut world = World::new([seats(2), seats(2)]);
    assert!(world.resize(0, 4) && world.resize(2, 2));
    for (license, holder) in [(0, 0), (2, 0), (0, 1), (2, 1), (1, 0)] {
        assert_eq!(world.acquire(license, holder), None);
    }
    world.command(grant(1, [(0, seats(3))], DAY));
    assert_eq!(world.seats(), [(2, 2), (2, 0), (1, 1)]);
    assert!(matches!(world.acquire(1, 0), Some(Rejection::LicenseSuspended { .. })));
}

/// A site of the newest version with 10 seats and an overage of 2, whose pools 0 and 2 have these seats.
fn with_pools(shares: [u32; 2]) -> World {
    let mut world = World::new([seats(2), seats(2)]);
    world.command(random::cluster::raise(6));
    world.command(with_overage(1, 10));
    assert!(world.resize(2, 0) && world.resize(0, shares[0]) && world.resize(2, shares[1]));
    world
}

fn with_overage(serial: u8, count: u32) -> Command {
    let terms = PlanTerms {
        overage_max: 2,
        ..seats(count)
    };
    grant(serial, [(0, terms)], DAY)
}

#[test]
fn a_smaller_grant_keeps_only_the_overage_that_the_pools_had() {
    for (before, after) in [([6, 4], [5, 3]), ([6, 5], [5, 4])] {
        let mut world = with_pools(before);
        for (pool, holder) in (0..6).map(|it| (0, it)).chain((0..4).map(|it| (2, it))) {
            assert_eq!(world.acquire(pool, holder), None);
        }
        world.command(with_overage(2, 8));
        let [first, _, second] = world.seats();
        assert_eq!([first, second], after.map(|seats| (seats, seats)));
    }
}

#[test]
fn a_smaller_grant_ends_the_sessions_of_the_pool_that_is_above_its_share() {
    let mut world = with_pools([5, 5]);
    for (pool, holder) in (0..5).map(|it| (0, it)).chain((0..3).map(|it| (2, it))) {
        assert_eq!(world.acquire(pool, holder), None);
    }
    world.command(with_overage(2, 6));
    let [first, _, second] = world.seats();
    assert_eq!([first, second], [(3, 3); 2]);
}

#[test]
fn a_renewal_extends_the_pools_and_moves_them_to_the_new_plan() {
    let mut world = World::new([seats(2), seats(2)]);
    world.command(grant(1, [(0, seats(4))], Span::from_secs(60)));
    world.command(grant(2, [(1, seats(9))], DAY));
    for pool in world.ledger.licenses(None) {
        assert_eq!((pool.plan, pool.expires_at), (plan_id(1), Some(START.after(DAY))));
        assert_eq!(pool.status, LicenseStatus::Active);
    }
}

#[test]
fn seats_that_move_to_another_pool_are_not_used_twice() {
    let mut world = World::new([seats(2), seats(2)]);
    world.command(grant(1, [(0, seats(2))], DAY));
    assert!(!world.resize(0, 2) && world.resize(2, 0) && world.resize(0, 2));
    assert_eq!([world.acquire(0, 0), world.acquire(0, 1)], [None, None]);
    assert!(world.resize(0, 0) && world.resize(2, 2));
    assert!(matches!(
        world.acquire(2, 2),
        Some(Rejection::SeatLimitReached { in_use: 2, .. })
    ));

    world.event(Event::Ticks { count: 6, ms: 2_000 });
    assert_eq!(world.acquire(2, 2), None);
    assert!(matches!(
        world.acquire(2, 3),
        Some(Rejection::GhostLimitReached { offline_apps: 2, .. })
    ));
}

#[test]
fn a_renewal_does_not_free_the_seats_of_a_revoked_pool() {
    let mut world = World::new([seats(2), seats(2)]);
    world.command(grant(1, [(0, seats(2))], DAY));
    assert_eq!(world.acquire(2, 0), None);
    world.event(Event::RevokeLicense(2));
    assert!(world.resize(0, 2));
    world.command(grant(2, [(0, seats(2))], DAY));
    assert_eq!(world.acquire(0, 1), None);
    assert!(matches!(
        world.acquire(0, 2),
        Some(Rejection::SeatLimitReached { in_use: 2, .. })
    ));
}

#[test]
fn a_smaller_grant_ends_the_sessions_of_a_revoked_pool_first() {
    let mut world = World::new([seats(2), seats(2)]);
    world.command(random::cluster::raise(5));
    assert_eq!([world.acquire(2, 0), world.acquire(0, 1)], [None, None]);
    world.event(Event::RevokeLicense(2));
    world.command(grant(1, [(0, seats(1))], DAY));
    assert_eq!(world.seats().map(|(_, in_use)| in_use), [1, 0, 0]);
}

#[test]
fn a_manually_suspended_pool_gets_the_new_end_when_a_grant_covers_it_again() {
    let mut world = World::new([seats(2), seats(2)]);
    let (license, reason) = (license_id(1), "on leave".into());
    let both = || [(0, seats(4)), (1, seats(2))];
    world.command(grant(1, both(), Span::from_secs(60)));
    world.command(Command::SuspendLicense { license, reason });
    let suspended = world.ledger.license(license).unwrap().status.clone();
    world.command(grant(2, [(0, seats(4))], Span::from_secs(120)));
    world.command(grant(3, both(), DAY));
    let pool = world.ledger.license(license).unwrap();
    assert_eq!((&pool.status, pool.expires_at), (&suspended, Some(START.after(DAY))));
}

#[test]
fn a_pool_keeps_an_earlier_end_that_the_site_chose() {
    let mut world = World::new([seats(2), seats(2)]);
    let expires_at = Some(START.after(Span::from_secs(30)));
    for (serial, license) in [(1, license_id(0)), (2, license_id(2))] {
        world.command(Command::ExtendLicense { license, expires_at });
        world.command(grant(serial, [(0, seats(4))], DAY));
        assert_eq!(world.ledger.license(license).unwrap().expires_at, expires_at);
    }
}

#[test]
fn from_version_3_a_license_is_served_by_the_vendor_or_by_a_site_but_never_both() {
    let mut world = World::new([seats(2), seats(2)]);
    world.command(random::cluster::raise(3));
    let write_marker = || {
        let key = DocumentKey {
            collection: AT_SITE,
            id: DocumentId::from_bytes(*license_id(0).as_bytes()),
        };
        let (if_revision, body) = (None, Some("{}".into()));
        Command::WriteDocuments(Box::new(WriteDocuments {
            writes: vec![DocumentWrite { key, if_revision, body }],
            ..WriteDocuments::default()
        }))
    };
    assert_eq!(world.acquire(0, 0), None);
    assert!(
        matches!(world.command(write_marker()), Outcome::Rejected(_)),
        "a seat is in use"
    );
    world.event(Event::Ticks { count: 10, ms: 2_000 });
    assert!(
        matches!(world.command(write_marker()), Outcome::Rejected(_)),
        "a ghost may run"
    );
    world.event(Event::Ticks { count: 2, ms: 400_000 });
    assert_eq!(world.command(write_marker()), Outcome::Done);
    assert_eq!(world.acquire(0, 0), Some(Rejection::NotFound { kind: Kind::License }));
}
