//! A vendor's ledger, and the ledger of a site that has installed its grant.

use std::sync::Arc;

use ledger::Ledger;
use ledger::activation::ActivationTerms;
use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, Entitlement, Entitlements, ExtraSeats, HolderPolicy,
    OfflineMode, PlanSettings, PlanTerms, PutPlan,
};
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{CustomerId, FingerprintHash, HolderKey, PlanId, ProductId, SecretHash, SessionHash, SessionNo};
use ledger::invariants::check_ledger;
use ledger::meter::{Meter, Period};
use ledger::outcome::{Outcome, Rejection};
use ledger::people::User;
use ledger::sale::{Reduction, Sale, Seller, StateLicense, Statement};
use ledger::seat::{Acquire, AcquireByAddress, AcquireByUser, Acquirer, Detail, SystemUser};
use ledger::sharing::{
    ChangeUnits, CountedFeature, Counter, Counting, Effect, Facts, Rule, Rules, Subject, Unit, UnitChange, UnitTerms,
};
use ledger::site::PutGrant;
use ledger::time::Span;
use ledger::write::Write;
use proptest::prelude::*;
use trust::{AuditHash, SigningKey, SiteState};
use usher_node::signer::point;

use super::*;

const START: At = At::from_ms(1_800_000_000_000);
const PRODUCT: ProductId = ProductId::from_bytes([1; 16]);
const CUSTOMER: CustomerId = CustomerId::from_bytes([2; 16]);

fn day(days: u64) -> At {
    START.after(Span::from_secs(days * 86_400))
}

const fn id(number: u8) -> LicenseId {
    LicenseId::from_bytes([number; 16])
}

struct Cluster {
    ledger: Ledger,
    now: At,
    sessions: Vec<SessionNo>,
    asked: Vec<Command>,
}

impl Cluster {
    fn new() -> Self {
        let mut cluster = Self {
            ledger: Ledger::new(),
            now: START,
            sessions: Vec::new(),
            asked: Vec::new(),
        };
        cluster.change(Command::RaiseClusterVersion {
            version: ClusterVersion::NEWEST,
        });
        cluster.change(Command::CreateCustomer(CreateCustomer {
            id: CUSTOMER,
            name: "Acme".into(),
            email: None,
            reference: None,
        }));
        cluster
    }

    fn vendor() -> Self {
        let mut vendor = Self::new();
        vendor.change(Command::CreateProduct(CreateProduct {
            id: PRODUCT,
            code: "cad".into(),
            name: "CAD".into(),
            key_prefix: "CAD".into(),
            renewal_url: None,
        }));
        vendor
    }

    fn apply(&mut self, command: Command) -> Outcome {
        let entry = Entry::at(self.now, vec![Proposal::by_system(command)]);
        self.ledger.apply(&entry).remove(0).outcome
    }

    fn change(&mut self, command: Command) {
        let outcome = self.apply(command);
        assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
    }

    fn plan(&mut self, number: u8, terms: PlanTerms, settings: &PlanSettings) -> PlanId {
        let (id, code) = (PlanId::from_bytes([number; 16]), format!("p{number}"));
        let plan = Write::Create(CreatePlan {
            id,
            product: PRODUCT,
            code: code.into(),
            name: "Plan".into(),
            terms,
        });
        self.change(
            PutPlan {
                plan,
                settings: settings.to_list(),
            }
            .into(),
        );
        id
    }

    fn license(&mut self, number: u8, plan: PlanId, seats: u32, expires_at: Option<At>, entitlements: Entitlements) {
        self.change(Command::CreateLicense(CreateLicense {
            id: id(number),
            plan,
            customer: CUSTOMER,
            key: SecretHash::from_bytes([number; 32]),
            key_hint: "HINT".into(),
            seats: Some(seats),
            starts_at: None,
            expires_at,
            entitlements,
        }));
    }

    fn change_units(&mut self, change: UnitChange) {
        self.change(Command::ChangeUnits(Box::new(ChangeUnits {
            license: id(1),
            if_version: None,
            change,
        })));
    }

    fn sold(&self) -> Vec<Sold> {
        let licenses = self.ledger.licenses(None);
        licenses.filter_map(|license| Sold::of(&self.ledger, license)).collect()
    }

    /// What a client sees of a step.
    fn answer(&mut self, number: usize, step: Step) -> String {
        self.now = self.now.after(Span::from_ms(step.pause_ms));
        self.apply(Command::Tick);
        // At the vendor, a queue notices the end of an addition only with a command for its license.
        let first = self.ledger.tickets_of(id(1)).next().map(|ticket| ticket.no);
        self.apply(first.map_or(Command::Tick, |ticket| Command::KeepTicket { ticket }));
        let name = ["u0", "solver", "memory", "kit"]
            .get(step.name)
            .filter(|_| self.ledger.unit_terms_of(id(1)).is_some());
        self.asked.push(acquire(
            u8::try_from(number).unwrap(),
            step,
            name.map(|name| (*name, step.count)),
        ));
        let command = match self.sessions.iter().rev().nth(step.back).copied() {
            Some(session) if step.kind == 0 => Command::Release { session },
            Some(session) if step.kind == 1 => Command::Heartbeat {
                sessions: [session].into(),
            },
            _ => match self.ledger.tickets_of(id(1)).find(|it| it.is_ready() && step.kind == 2) {
                Some(ticket) => self.asked[usize::from(ticket.hash.as_bytes()[0])].clone(),
                None => self.asked[number].clone(),
            },
        };
        match self.apply(command) {
            Outcome::Granted(it) => {
                self.sessions.push(it.session);
                format!(
                    "{} in use, {:?}, {:?}",
                    it.in_use,
                    it.entitlements,
                    self.ledger.levels(id(1))
                )
            }
            Outcome::Queued(place) => format!("at {}, {}", place.position, place.is_ready),
            Outcome::Beats(beats) => format!("{:?}", beats[0].as_ref().map(|_| ()).map_err(Rejection::code)),
            Outcome::Rejected(rejection) => rejection.code().to_owned(),
            other => format!("{other:?}"),
        }
    }
}

fn terms() -> PlanTerms {
    PlanTerms {
        seats: 1,
        overage_max: 0,
        ttl: Span::from_secs(12),
        heartbeat: Span::from_secs(3),
        offline: OfflineMode::Strict,
        grace: Span::from_secs(20),
        ghosts_max: None,
        sessions_per_holder_max: 3,
        holder: HolderPolicy::Fingerprint,
        entitlements: Entitlements::new(),
    }
}

fn flags(count: usize) -> Entitlements {
    (0..count)
        .map(|it| (format!("feature_{it}").into(), Entitlement::Granted))
        .collect()
}

fn with_units(count: usize) -> PlanSettings {
    let unit = Unit {
        amount: 4,
        counting: Counting::Sum,
    };
    let units = (0..count).map(|it| (format!("u{it}").into(), unit)).collect();
    PlanSettings {
        units: Some(UnitTerms {
            units,
            ..UnitTerms::default()
        }),
        ..PlanSettings::default()
    }
}

fn fit(vendor: &Cluster, last: Option<&GrantClaims>) -> Vec<Fitted> {
    fitting(last).fit(&vendor.sold())
}

fn fitting(last: Option<&GrantClaims>) -> Fitting<'_> {
    Fitting {
        last,
        version: ClusterVersion::NEWEST,
        until: day(90),
        now: START,
        reserved_bytes: 0,
    }
}

fn grant(fitted: Vec<Fitted>) -> GrantClaims {
    let at = seconds(START);
    GrantClaims {
        cluster: "clu_site".parse().unwrap(),
        site_key: SigningKey::from_seed([1; 32].into()).kid(),
        serial: 1,
        issued_at: at,
        expires_at: seconds(day(90)),
        customer: "Acme".to_owned(),
        seen: SiteState {
            at,
            epoch: 0,
            size: 1,
            root: AuditHash([0; 32]),
        },
        licenses: fitted.into_iter().flat_map(|it| it.claims).collect(),
        version: None,
        later: Vec::new(),
        counts: Vec::new(),
    }
}

#[test]
fn purchases_of_one_plan_add_up_with_their_own_ends() {
    let mut vendor = Cluster::vendor();
    let plan = vendor.plan(1, terms(), &with_units(1));
    for (number, seats, end) in [(1, 5, Some(day(30))), (2, 10, Some(day(200))), (3, 1, None)] {
        vendor.license(number, plan, seats, end, flags(1));
    }
    vendor.change_units(UnitChange::Add {
        unit: "u0".into(),
        count: 7,
        until: day(60),
    });
    let [claims] = &grant(fit(&vendor, None)).licenses[..] else {
        panic!("one license")
    };
    assert_eq!(
        (claims.seats, claims.units.as_ref().unwrap().amounts["u0"].amount),
        (11, 8)
    );
    let additions: Vec<_> = claims
        .additions
        .iter()
        .map(|it| (it.expires_at, it.seats, it.units["u0"]))
        .collect();
    assert_eq!(additions, [(seconds(day(30)), 5, 11)]);

    vendor.license(4, plan, 1, None, flags(2));
    let [fitted] = &fit(&vendor, None)[..] else {
        panic!("one plan")
    };
    assert!(fitted.claims.is_empty() && format!("{:?}", fitted.obstacle).contains("different entitlements"));
}

#[test]
fn a_license_that_the_site_cannot_take_keeps_its_last_terms_within_its_present_amounts() {
    let sell = |flags: Entitlements, seats, end| {
        let mut vendor = Cluster::vendor();
        let plans = [1, 2].map(|number| vendor.plan(number, terms(), &with_units(1)));
        vendor.license(1, plans[0], seats, end, flags);
        vendor.license(2, plans[1], seats, None, Entitlements::new());
        vendor
    };
    let last = grant(fit(&sell(flags(1), 5, None), None));
    for (seats, kept) in [(3, 4), (9, 5)] {
        let mut vendor = sell(flags(2), seats, Some(day(40)));
        // A further license of the same plan with other entitlements cannot be added to the first.
        let plan = vendor.ledger.license(id(1)).unwrap().plan;
        vendor.license(3, plan, 1, Some(day(40)), flags(3));
        let fitted = fit(&vendor, Some(&last));
        assert!(fitted[0].obstacle.is_some() && fitted[1].obstacle.is_none());
        let granted = grant(fitted).licenses;
        let seen: Vec<_> = granted
            .iter()
            .map(|it| (it.seats, it.entitlements.len(), it.expires_at))
            .collect();
        assert_eq!(seen, [(kept, 1, seconds(day(40))), (seats, 0, seconds(day(90)))]);
    }
}

/// A vendor with licenses of one plan. Each tuple has a license's seats, the day of its end, and its number of
/// entitlements.
fn with_purchases(purchases: &[(u32, u64, usize)]) -> Cluster {
    let mut vendor = Cluster::vendor();
    let plan = vendor.plan(1, terms(), &with_units(1));
    for (number, (seats, end, count)) in (1..).zip(purchases) {
        vendor.license(number, plan, *seats, Some(day(*end)), flags(*count));
    }
    vendor
}

#[test]
fn a_further_purchase_takes_no_seats_from_a_site() {
    let last = grant(fit(&with_purchases(&[(5, 30, 1), (10, 200, 1)]), None));
    let unlike = with_purchases(&[(5, 200, 2), (20, 200, 1)]);
    assert_eq!(grant(fit(&unlike, Some(&last))).licenses[0].seats, 15);
}

#[test]
fn a_license_lasts_into_the_one_that_continues_it_with_the_seats_that_both_have() {
    let second = Span::from_secs(1);
    for (seats, gap, expected) in [
        (15, Span::from_ms(1), (10, day(90), vec![])),
        (8, second, (8, day(90), vec![(seconds(day(30)), 2)])),
        (15, Span::from_secs(2), (10, day(30), vec![])),
    ] {
        let mut sold = with_purchases(&[(10, 30, 1), (seats, 400, 2)]).sold();
        sold[1].starts_at = day(30).after(gap);
        let claims = grant(fitting(None).fit(&sold)).licenses.remove(0);
        let added = claims.additions.iter().map(|it| (it.expires_at, it.seats)).collect();
        assert_eq!((claims.seats, point(claims.expires_at), added), expected);
        assert_eq!(claims.entitlements.len(), 1);
    }
}

#[test]
fn purchases_with_other_ends_of_updates_add_up_and_those_with_a_limited_meter_do_not() {
    let mut sold = with_purchases(&[(10, 400, 1), (5, 400, 1)]).sold();
    for (it, end) in sold.iter_mut().zip([365, 368]) {
        it.license.settings.updates_until = Some(day(end));
    }
    let sum = fitting(None).fit(&sold).remove(0);
    assert_eq!(
        (sum.claims[0].seats, sum.claims[0].updates_until),
        (15, Some(seconds(day(368))))
    );
    assert!(sum.gifts.len() == 1 && sum.gifts[0].starts_with(&format!("The updates of {}", id(1))));

    let limited = Meter {
        allowance: Some(5),
        ..Meter::unlimited(Period::Month)
    };
    for it in &mut sold {
        (it.license.settings.meters, it.license.settings.updates_until) = ([("pages".into(), limited)].into(), None);
    }
    assert!(format!("{:?}", fitting(None).fit(&sold)[0].obstacle).contains("does not add up"));
    let older = Fitting {
        version: ClusterVersion::V5,
        ..fitting(None)
    };
    let claims = older.fit(&sold).remove(0).claims.remove(0);
    assert_eq!((claims.seats, claims.meters.len(), claims.limits.len()), (15, 0, 0));
}

#[test]
fn a_license_that_makes_the_grant_too_long_does_not_block_the_others() {
    let sell = |units| {
        let mut vendor = Cluster::vendor();
        for number in 1..=8 {
            let plan = vendor.plan(number, terms(), &with_units(units));
            vendor.license(number, plan, 1, None, Entitlements::new());
        }
        vendor
    };
    let last = grant(fit(&sell(1), None));
    let renewed = grant(fit(&sell(512), Some(&last))).licenses;
    let large = renewed
        .iter()
        .filter(|it| it.units.as_ref().unwrap().amounts.len() == 512);
    assert_eq!((renewed.len(), large.count()), (8, 5));
    assert!(bytes(&renewed) <= BYTES_MAX);
}

#[derive(Debug, Clone, Copy)]
struct Step {
    kind: u8,
    back: usize,
    machine: u8,
    user: u8,
    name: usize,
    count: u32,
    may_wait: bool,
    pause_ms: u64,
}

fn step() -> impl Strategy<Value = Step> {
    let asked = (0_u8..4, 0_u8..3, 0_usize..5, 1_u32..5, any::<bool>());
    (0_u8..6, 0_usize..3, asked, 0_u64..2_000).prop_map(
        |(kind, back, (machine, user, name, count, may_wait), pause_ms)| Step {
            kind,
            back,
            machine,
            user,
            name,
            count,
            may_wait,
            pause_ms,
        },
    )
}

fn key(kind: u8, one: u8, other: u8) -> HolderKey {
    HolderKey::from_bytes([kind, one, other, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1])
}

fn address(user: u8) -> Arc<str> {
    format!("u{user}@example.com").into()
}

fn acquire(
    number: u8,
    Step {
        machine,
        user,
        may_wait,
        ..
    }: Step,
    named: Option<(&str, u32)>,
) -> Command {
    let ask = Acquire {
        license: id(1),
        session: SessionHash::from_bytes([number; 32]),
        by_fingerprint: key(1, machine, 0),
        by_instance: Some(key(2, machine, user)),
        fingerprint: FingerprintHash::from_bytes([machine; 32]),
        replaces: None,
        client: None,
    };
    let by_user = AcquireByUser {
        ask,
        by_user: key(3, user, 0),
        by_user_and_fingerprint: key(4, user, machine),
        user: Arc::new(User {
            issuer: "https://id.example".into(),
            account: "a".into(),
            email: Some(address(user)),
            person: None,
        }),
    };
    let details = [
        Some(Detail::SystemUser(SystemUser {
            by_name: key(6, user, 0),
            by_name_and_fingerprint: key(7, user, machine),
            by_name_and_machine: None,
        })),
        Some(Detail::Facts(Box::new(Facts {
            system_user: Some(format!("u{user}").into()),
            ..Facts::default()
        }))),
        named.map(|(name, count)| Detail::Use([(name.into(), count)].into())),
        may_wait.then_some(Detail::MayWait),
    ];
    Acquirer::Address(AcquireByAddress {
        by_user,
        by_address: key(5, user, 0),
    })
    .with(details.into_iter().flatten().collect())
}

/// A plan of any kind that can be granted.
fn plan() -> impl Strategy<Value = (PlanTerms, PlanSettings)> {
    use HolderPolicy as H;
    let holders = [
        H::Fingerprint,
        H::FingerprintAndInstance,
        H::User,
        H::UserAndFingerprint,
        H::NamedUser,
        H::SystemUser,
        H::SystemUserAndFingerprint,
    ];
    let modes = [OfflineMode::Strict, OfflineMode::Lenient, OfflineMode::Reserved];
    let choices = (
        0_u8..5,
        0_usize..7,
        0_usize..3,
        prop::option::of(0_u32..2),
        0_u32..2,
        prop::option::of(1_u32..3),
    );
    choices.prop_map(move |(kind, holder, mode, ghosts_max, overage, computers_per_user)| {
        let holder = if kind == 0 { H::Fingerprint } else { holders[holder] };
        let mut settings = PlanSettings {
            computers_per_user,
            ..with_units(if kind > 1 { 40 } else { 0 })
        };
        settings.units.take_if(|it| it.units.is_empty());
        if let Some(UnitTerms {
            units,
            features,
            default_use,
        }) = &mut settings.units
        {
            units.insert(
                "memory".into(),
                Unit {
                    amount: 6,
                    counting: Counting::Largest,
                },
            );
            features.insert(
                "solver".into(),
                CountedFeature {
                    unit: "u0".into(),
                    cost: 2,
                },
            );
            *default_use = (kind == 4).then(|| [("u0".into(), 1)].into());
        }
        settings.activation = (kind == 0).then_some(ActivationTerms {
            offline_for: Some(Span::from_secs(10)),
            check_every: Span::from_secs(2),
            free_after: Some(Span::from_secs(15)),
            moves: None,
            moves_period: Span::from_secs(100),
            allows_chosen_fingerprints: true,
            lists_machines: None,
            trial: None,
        });
        // Named seats get no overage here, because the vendor cannot assign overage seats, and a pool has no overage.
        let overage_max = if holder == H::NamedUser { 0 } else { overage };
        (
            PlanTerms {
                holder,
                offline: modes[mode],
                ghosts_max,
                overage_max,
                entitlements: flags(30),
                ..terms()
            },
            settings,
        )
    })
}

proptest! {
    /// Floating seats are also compared after additions end. Activations are not, because only the vendor gives those
    /// beyond the seats 14 more days.
    #[test]
    fn a_site_answers_like_its_vendor(
        (terms, settings) in plan(),
        (seats, extra, added, ends) in (1_u32..4, 1_u32..3, 1_u32..6, [2_u64..60, 2_u64..60]),
        steps in prop::collection::vec(step(), 20..70),
    ) {
        let (mut vendor, mut site, is_floating) = (Cluster::vendor(), Cluster::new(), settings.activation.is_none());
        let [seats_end, units_end] = ends.map(|end| if is_floating { START.after(Span::from_secs(end)) } else { day(9) });
        let plan = vendor.plan(1, terms.clone(), &settings);
        vendor.license(1, plan, seats, None, [("edition".into(), Entitlement::Number(2))].into());
        let extra = ExtraSeats { license: id(1), seats: extra, until: seats_end };
        vendor.change(Command::SetExtraSeats { extra, if_version: None });
        let mut rules = vec![(Effect::Reserve(1), Counter::Seats, "u0"), (Effect::Priority(1), Counter::Seats, "u1")];
        if settings.units.is_some() {
            vendor.change_units(UnitChange::Define([("kit".into(), Some(Unit { amount: 3, counting: Counting::Sum }))].into()));
            vendor.change_units(UnitChange::Own([("memory".into(), Some(5))].into()));
            vendor.change_units(UnitChange::Add { unit: "u0".into(), count: added, until: units_end });
            rules.extend([(Effect::Reserve(2), Counter::named("memory"), "u1"), (Effect::Maximum(3), Counter::named("u0"), "u2")]);
        }

        let granted = grant(fit(&vendor, None)).licenses;
        let licenses = granted.iter().filter_map(|it| from_claims(it, [9; 16])).collect();
        site.change(PutGrant { serial: 1, file: "file".into(), licenses }.into());
        let allotment = site.ledger.site().unwrap().allotments[0].clone();
        site.license(1, allotment.plan, allotment.limit, None, Entitlements::new());

        let rule = |(effect, counter, user): (_, _, &str)| Rule { effect, counter, subjects: Some(vec![Subject::SystemUser(user.into())]) };
        let rules = Arc::new(Rules { patience: Span::from_secs(3), rules: rules.into_iter().map(rule).collect(), ..Rules::default() });
        for cluster in [&mut vendor, &mut site].into_iter().filter(|_| is_floating) {
            cluster.change(Command::SetRules { license: id(1), if_version: None, rules: Arc::clone(&rules) });
            for user in (0..2).filter(|_| terms.holder == HolderPolicy::NamedUser) {
                cluster.change(Command::AssignSeat { license: id(1), holder: key(5, user, 0), email: address(user) });
            }
        }
        for (number, step) in steps.into_iter().enumerate() {
            prop_assert_eq!(site.answer(number, step), vendor.answer(number, step), "step {}", number);
        }
        check_ledger(&site.ledger).unwrap();
    }
}

#[test]
fn a_grant_has_the_seats_of_a_waiting_reduction_only_until_its_date() {
    let mut vendor = Cluster::vendor();
    let plan = vendor.plan(1, terms(), &PlanSettings::default());
    vendor.license(1, plan, 10, None, Entitlements::new());
    let sale = Sale {
        seller: Seller::Subscription,
        paid_until: day(30),
        grace_until: day(45),
        ..vendor.ledger.statements(vendor.ledger.license(id(1)).unwrap()).sale
    };
    let (at, seats) = (day(30), Some(4));
    let statements = vec![
        Statement::NewSale(sale),
        Statement::Reduction(Some(Reduction { at, plan, seats })),
    ];
    vendor.change(StateLicense::new(id(1), None, statements).into());
    let granted = vendor.sold().remove(0).license;
    let added: Vec<_> = granted
        .settings
        .additions
        .iter()
        .map(|it| (it.until, it.seats))
        .collect();
    assert_eq!((granted.terms.terms.seats, added), (4, vec![(at, 6)]));
}
