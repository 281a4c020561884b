//! One license at the newest cluster version, with its customer's admin, for tests that need many rows.

use ledger::Ledger;
use ledger::activation::{ActivationTerms, CheckPermit, ForPermit, Hardware, Part, Permit, Presented};
use ledger::actor::Actor;
use ledger::catalogue::{Entitlements, HolderPolicy, OfflineMode, OldKey, PlanSetting, PlanTerms, PutPlan, ReplaceKey};
use ledger::cluster::Scope;
use ledger::command::{Command, Entry};
use ledger::id::{ApiTokenId, FingerprintHash, HolderKey, LicenseId, SecretHash, SessionHash, SessionNo};
use ledger::outcome::Outcome;
use ledger::people::Role;
use ledger::seat::{Acquire, Acquirer, Detail};
use ledger::sharing::{Counting, Unit, UnitTerms};
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use ledger::write::Write;

use crate::random::{START, apply_checked, catalogue, cluster, customer_id, license_id, plan_id, proposal};

pub(crate) const LICENSE: LicenseId = license_id(0);

/// An API token with the role of the customer's admin.
pub(crate) const ADMIN: Actor = Actor::Token(ADMIN_TOKEN);
const ADMIN_TOKEN: ApiTokenId = ApiTokenId::from_bytes([9; ApiTokenId::BYTES]);

pub(crate) struct World {
    pub(crate) ledger: Ledger,
    pub(crate) at: At,
    /// Whether each step is checked against the invariants, which reads every row.
    pub(crate) is_checked: bool,
}

pub(crate) fn terms(seats: u32) -> PlanTerms {
    PlanTerms {
        seats,
        overage_max: 0,
        ttl: Span::from_secs(60),
        heartbeat: Span::from_secs(30),
        offline: OfflineMode::Lenient,
        grace: Span::from_secs(120),
        ghosts_max: None,
        sessions_per_holder_max: 10_000,
        holder: HolderPolicy::Fingerprint,
        entitlements: Entitlements::new(),
    }
}

pub(crate) fn activations(terms: ActivationTerms) -> Vec<PlanSetting> {
    vec![PlanSetting::Activation(Some(terms))]
}

pub(crate) fn units(names: &[String], amount: u32) -> Vec<PlanSetting> {
    let counting = Counting::Sum;
    let units = names
        .iter()
        .map(|name| (name.as_str().into(), Unit { amount, counting }));
    vec![PlanSetting::Units(Some(UnitTerms {
        units: units.collect(),
        ..UnitTerms::default()
    }))]
}

impl World {
    pub(crate) fn new(terms: PlanTerms, settings: &[PlanSetting]) -> Self {
        Self::at_version(ClusterVersion::NEWEST, terms, settings)
    }

    pub(crate) fn at_version(version: ClusterVersion, terms: PlanTerms, settings: &[PlanSetting]) -> Self {
        let mut world = Self {
            ledger: Ledger::new(),
            at: START,
            is_checked: false,
        };
        let start = [cluster::found(), cluster::raise(version.get())];
        let token = Command::IssueApiToken {
            id: ADMIN_TOKEN,
            name: "admin".into(),
            scope: Scope::As(Role::MemberAdmin(customer_id())),
            secret: SecretHash::from_bytes([99; 32]),
            expires_at: None,
        };
        for command in start
            .into_iter()
            .chain(catalogue([terms.clone(), terms]))
            .chain([token])
        {
            let command = match command {
                Command::CreatePlan(create) if create.id == plan_id(0) => PutPlan {
                    plan: Write::Create(create),
                    settings: settings.to_vec(),
                }
                .into(),
                other => other,
            };
            let outcome = world.apply_as(Actor::System, command);
            assert!(!matches!(outcome, Outcome::Rejected(_)), "{outcome:?}");
        }
        world.at = world.at.after(Span::from_secs(2));
        world
    }

    pub(crate) fn apply_as(&mut self, actor: Actor, command: Command) -> Outcome {
        let proposal = proposal(actor, command);
        if self.is_checked {
            return apply_checked(&mut self.ledger, self.at, &proposal).outcome;
        }
        self.ledger.apply(&Entry::at(self.at, vec![proposal])).remove(0).outcome
    }

    pub(crate) fn apply(&mut self, command: Command) -> Outcome {
        self.apply_as(Actor::Client, command)
    }

    pub(crate) fn session(&mut self, command: Command) -> SessionNo {
        match self.apply(command) {
            Outcome::Granted(allowance) => allowance.session,
            other => panic!("{other:?}"),
        }
    }

    /// Advances the cluster clock and session time without a tick.
    pub(crate) fn wait(&mut self, span: Span) {
        let end = self.at.after(span);
        while self.at < end {
            self.at = self.at.after(Span::from_secs(2)).min(end);
            self.ledger.apply(&Entry::at(self.at, Vec::new()));
        }
    }

    /// Ticks until nothing is due.
    pub(crate) fn catch_up(&mut self) {
        while self.ledger.is_behind() {
            self.apply_as(Actor::System, Command::Tick);
        }
    }

    pub(crate) fn new_key(&self, old: OldKey) -> Command {
        Command::ReplaceKey(ReplaceKey {
            license: LICENSE,
            if_version: None,
            key: SecretHash::from_bytes(bytes(1_000_000 + self.ledger.seq().get())),
            key_hint: "HINT".into(),
            old,
        })
    }

    /// The check of a machine's permit.
    pub(crate) fn check(permit: &Permit, machine: u64) -> Command {
        Command::CheckPermit(Box::new(CheckPermit {
            license: LICENSE,
            presented: Presented {
                activation: permit.activation,
                seq: ledger::id::Seq::new(permit.activation.get()),
                activated_at: permit.activated_at,
                until: permit.until,
                ends_at: permit.ends_at,
            },
            hardware: hardware(machine),
            fingerprint: Part::of(holder(machine)),
            client: None,
        }))
    }
}

pub(crate) fn bytes<const N: usize>(number: u64) -> [u8; N] {
    let spread = (number + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15).to_be_bytes();
    std::array::from_fn(|place| spread[place % 8])
}

pub(crate) fn holder(machine: u64) -> HolderKey {
    HolderKey::from_bytes(bytes(machine))
}

fn hardware(machine: u64) -> Hardware {
    Hardware([0, 1, 2].map(|part| Some(Part::of(holder(u64::MAX / 4 * (part + 1) + machine)))))
}

pub(crate) fn ask(machine: u64, request: u64) -> Acquire {
    Acquire {
        license: LICENSE,
        session: SessionHash::from_bytes(bytes(request)),
        by_fingerprint: holder(machine),
        by_instance: None,
        fingerprint: FingerprintHash::from_bytes(bytes(machine)),
        replaces: None,
        client: None,
    }
}

pub(crate) fn acquire(machine: u64, request: u64, details: Vec<Detail>) -> Command {
    Acquirer::Machine(ask(machine, request)).with(details)
}

pub(crate) fn for_permit(machine: u64) -> ForPermit {
    ForPermit {
        hardware: hardware(machine),
        is_chosen: false,
        replaces: None,
        return_hash: None,
    }
}
