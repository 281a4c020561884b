//! The commands of scripts about activations. A machine is known by its name, and keeps its last permit.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::activation::{ActivationTerms, CheckPermit, EndActivation, ForPermit, Hardware, Mover, Part, Presented};
use ledger::actor::Actor;
use ledger::catalogue::{Dates, SetLicense, SetPlan, Term};
use ledger::command::Command;
use ledger::id::{FingerprintHash, HolderKey, LicenseId, PlanId, ProductId, SessionHash};
use ledger::outcome::Outcome;
use ledger::row::Row;
use ledger::seat::{Acquire, Acquirer, Detail};
use ledger::site::{
    GrantedAddition, GrantedExtras, GrantedTerms, InstallGrant, InstallGrantWith, InstallGrantWithUnits, Named,
    PutGrant,
};
use ledger::write::Write;

use super::{World, bytes, change_terms, default_terms, hash, named};
use crate::script::words::{Words, date, span};

/// The state that a script keeps outside the ledger.
#[derive(Default)]
pub(super) struct Kept {
    permits: BTreeMap<String, Presented>,
    backup: Vec<Row>,
    entries_in_backup: usize,
}

impl World {
    /// `activate MACHINE [replaces=MACHINE]`
    pub(super) fn activate(&mut self, words: &Words) -> Vec<String> {
        let machine = words.plain(1);
        let ask = Acquire {
            license: self.latest(),
            session: SessionHash::from_bytes(hash(machine)),
            by_fingerprint: HolderKey::from_bytes(bytes(machine)),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes(hash(machine)),
            replaces: None,
            client: None,
        };
        let permit = ForPermit {
            hardware: hardware(machine),
            is_chosen: false,
            replaces: words.value("replaces").map(|name| self.kept.permits[name].activation),
            return_hash: None,
        };
        self.ask_for_permit(words, Acquirer::Machine(ask).with(vec![Detail::Permit(permit)]))
    }

    /// `check MACHINE [of LICENSE]`
    pub(super) fn check(&mut self, words: &Words) -> Vec<String> {
        let machine = words.plain(1);
        let check = CheckPermit {
            license: words
                .after("of")
                .map_or_else(|| self.latest(), |name| LicenseId::from_bytes(bytes(name))),
            presented: self.kept.permits[machine],
            hardware: hardware(machine),
            fingerprint: Part::of(HolderKey::from_bytes(bytes(machine))),
            client: None,
        };
        self.ask_for_permit(words, Command::CheckPermit(check.into()))
    }

    /// `deactivate MACHINE`, in the portal.
    pub(super) fn deactivate(&mut self, words: &Words) -> Vec<String> {
        let end = EndActivation {
            license: self.latest(),
            activation: self.kept.permits[words.plain(1)].activation,
            by: Mover::Portal,
            is_returned: false,
        };
        let outcome = self.propose(Actor::Client, words, Command::EndActivation(end));
        self.outcome(&outcome)
    }

    /// `extend-trial MACHINE DATE`
    pub(super) fn extend_trial(&mut self, words: &Words) -> Vec<String> {
        let extend = Command::ExtendTrial {
            license: self.latest(),
            activation: self.kept.permits[words.plain(1)].activation,
            ends_at: date(words.plain(2), self.now).unwrap(),
        };
        let outcome = self.propose(Actor::System, words, extend);
        self.outcome(&outcome)
    }

    /// `grant PLAN serial=N`, with the words of a plan.
    pub(super) fn grant(&mut self, words: &Words) -> Vec<String> {
        let (id, mut terms) = (LicenseId::from_bytes(bytes("vendor")), default_terms());
        change_terms(&mut terms, words);
        let (product, plan) = ("coditect", words.plain(1));
        let granted = GrantedTerms {
            id,
            product: Named {
                new_id: ProductId::from_bytes([9; 16]),
                code: product.into(),
                name: product.into(),
            },
            key_prefix: "KEY".into(),
            plan: Named {
                new_id: PlanId::from_bytes(bytes(&format!("new {plan}"))),
                code: plan.into(),
                name: plan.into(),
            },
            terms,
            ends_at: date("+365d", self.now).unwrap(),
        };
        let with = InstallGrantWith {
            grant: InstallGrant {
                serial: words.number("serial").unwrap(),
                file: "file".into(),
                licenses: vec![granted],
            },
            extras: vec![GrantedExtras {
                id,
                activation: kind(words),
                updates_until: None,
            }],
        };
        let command = match super::sharing::unit_terms(words) {
            units if words.value("more-until").is_some() => {
                let mut put = PutGrant::from(&with);
                put.licenses[0].settings.units = units;
                put.licenses[0].settings.additions = vec![GrantedAddition {
                    until: date(words.value("more-until").unwrap(), self.now).unwrap(),
                    seats: words.number("more-seats").unwrap_or(0),
                    units: super::sharing::counts(words.value("more")),
                    is_purchase: words.value("more-is") == Some("purchase"),
                    has_ended: false,
                }];
                put.into()
            }
            Some(units) => Command::InstallGrantWithUnits(Box::new(InstallGrantWithUnits {
                grant: with,
                units: [(id, units)].into(),
            })),
            None => Command::InstallGrantWith(with.into()),
        };
        let outcome = self.propose(Actor::System, words, command);
        self.outcome(&outcome)
    }

    /// `back-up`, and `restore`, which begins the next epoch.
    pub(super) fn copy(&mut self, words: &Words) -> Vec<String> {
        if words.command() == "back-up" {
            self.kept.backup = self.ledger.rows().collect();
            self.kept.entries_in_backup = self.log.len();
        } else {
            self.ledger = Ledger::from_rows(self.kept.backup.clone()).unwrap();
            self.log.truncate(self.kept.entries_in_backup);
            let epoch = self.ledger.seq().epoch() + 1;
            self.run(&Words::of(&format!(
                "continue {epoch} with restored{}",
                self.leaves.len()
            )));
        }
        Vec::new()
    }

    pub(super) fn latest(&self) -> LicenseId {
        LicenseId::from_bytes(bytes(&self.license))
    }

    fn ask_for_permit(&mut self, words: &Words, command: Command) -> Vec<String> {
        let outcome = self.propose(Actor::Client, words, command);
        if let Outcome::Permitted(permit) = &outcome {
            let presented = Presented {
                activation: permit.activation,
                seq: self.ledger.seq(),
                activated_at: permit.activated_at,
                until: permit.until,
                ends_at: permit.ends_at,
            };
            self.kept.permits.insert(words.plain(1).to_owned(), presented);
        }
        self.outcome(&outcome)
    }
}

fn hardware(machine: &str) -> Hardware {
    Hardware(["system", "board", "network"].map(|part| Some(Part::of(named(&format!("{part} of {machine}"))))))
}

/// Reads a plan's activation terms from the words `activation`, `trial=` and `moves=`.
fn kind(words: &Words) -> Option<ActivationTerms> {
    let (usual, offline_for) = (ActivationTerms::default(), words.value("offline-for").map(span));
    words.has("activation").then(|| ActivationTerms {
        offline_for: offline_for.or(usual.offline_for),
        check_every: offline_for.map_or(usual.check_every, |_| span("1s")),
        trial: words.value("trial").map(span),
        moves: words.number("moves"),
        ..usual
    })
}

pub(super) fn with_kind(command: Command, words: &Words) -> Command {
    let activation = kind(words);
    let plan = match command {
        Command::CreatePlan(create) if activation.is_some() => Write::Create(create),
        Command::UpdatePlan(update) if activation.is_some() => Write::Update(update),
        other => return other,
    };
    Command::SetPlan(SetPlan { plan, activation }.into())
}

/// Adds the dates to a new license: `term=` for a term from first use, and `late=` for the late period.
pub(super) fn with_dates(command: Command, words: &Words) -> Command {
    let dates = Dates {
        updates_until: None,
        late: words.value("late").map_or_default(span),
        term: words.value("term").map(|length| Term {
            length: span(length),
            started_at: None,
        }),
    };
    match command {
        Command::CreateLicense(create) if dates != Dates::default() => {
            let license = Write::Create(create);
            Command::SetLicense(SetLicense { license, dates }.into())
        }
        other => other,
    }
}
