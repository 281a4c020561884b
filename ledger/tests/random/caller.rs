//! Turns events into proposals.

use std::sync::Arc;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{UpdateLicense, UpdatePlan};
use ledger::command::{Command, Proposal, Request};
use ledger::id::{ApiTokenId, FingerprintHash, HolderKey, RequestId, SessionHash, SessionNo};
use ledger::outcome::{Applied, Outcome};
use ledger::people::User;
use ledger::seat::{Acquire, AcquireByAddress, AcquireByUser, Acquirer, Detail, HardwareHash};
use ledger::time::{At, Span};

use super::dice::Dice;
use super::lists::listed;
use super::{ADDRESSES, Change, Event, START, Vouched, email, license_id, plan_id, proposal};

/// Turns events into proposals, with what clients remember of earlier answers.
pub(crate) struct Caller {
    pub(crate) now: At,
    granted: Vec<SessionNo>,
    last: Option<Proposal>,
    calls: u64,
}

impl Caller {
    pub(crate) fn new() -> Self {
        Self {
            now: START,
            granted: Vec::new(),
            last: None,
            calls: 0,
        }
    }

    /// The proposals for an event, each with its time.
    pub(crate) fn proposals(&mut self, event: Event, ledger: &Ledger) -> Vec<(At, Proposal)> {
        match event {
            Event::TimePasses { ms } => {
                self.now = self.now.after(Span::from_ms(ms));
                Vec::new()
            }
            Event::Ticks { count, ms } => {
                let tick = |_| {
                    self.now = self.now.after(Span::from_ms(ms));
                    (self.now, proposal(Actor::System, Command::Tick))
                };
                (0..count).map(tick).collect()
            }
            Event::Listed(key, event) => {
                let mut proposals = self.proposals(*event, ledger);
                for (_, proposal) in &mut proposals {
                    proposal.command = listed(proposal.command.clone(), key, ledger);
                }
                proposals
            }
            Event::Again { with_other_content } => {
                let mut last = self.last.clone();
                if let Some(last) = &mut last {
                    let content = [u8::from(with_other_content); 8];
                    last.request = last.request.map(|request| Request { content, ..request });
                }
                last.map(|last| (self.now, last)).into_iter().collect()
            }
            event => {
                let proposal = self.proposal(event, None, ledger);
                self.last = Some(proposal.clone());
                vec![(self.now, proposal)]
            }
        }
    }

    /// Remembers an answer.
    pub(crate) fn hear(&mut self, applied: &Applied) {
        self.record(&applied.outcome);
    }

    pub(crate) fn record(&mut self, outcome: &Outcome) {
        if let Outcome::Granted(allowance) = outcome
            && !self.granted.contains(&allowance.session)
        {
            self.granted.push(allowance.session);
        }
    }

    fn proposal(&mut self, event: Event, hardware_hash: Option<u8>, ledger: &Ledger) -> Proposal {
        let admin = Actor::Token(ApiTokenId::from_bytes(Default::default()));
        let operator = |command| match command {
            Command::LeaveQueue { ticket } if ticket.get() % 4 > 0 => proposal(admin, command),
            // Only a change by staff can be undone.
            Command::StateLicense(_) | Command::UndoChange { .. } if !ledger.seq().get().is_multiple_of(4) => {
                proposal(admin, command)
            }
            _ => proposal(Actor::System, command),
        };
        match event {
            Event::Acquire {
                license,
                holder,
                instance,
                request,
                replaces,
                in_time,
                vouched,
            } => {
                self.calls += 1;
                let call = request.map_or(self.calls << 8, u64::from);
                let mut session = [0; 32];
                session[..11].copy_from_slice(&[license, holder, instance.unwrap_or(0xff), 0, 0, 0, 0, 0, 0, 0, 0]);
                session[3..11].copy_from_slice(&call.to_be_bytes());
                let mut name = [0; 16];
                name.copy_from_slice(&session[..16]);
                let not_after = if in_time {
                    Some(self.now.after(Span::from_secs(8)))
                } else {
                    Some(START)
                };
                let ask = Acquire {
                    license: license_id(license),
                    session: SessionHash::from_bytes(session),
                    by_fingerprint: HolderKey::from_bytes([holder; 16]),
                    by_instance: instance.map(|instance| HolderKey::from_bytes([0x10 + 2 * holder + instance; 16])),
                    fingerprint: FingerprintHash::from_bytes([holder; 32]),
                    replaces: replaces.map(|back| self.session(back)),
                    client: None,
                };
                let hardware_hashes =
                    hardware_hash.map(|hardware_hash| hardware_detail(hardware_hash, holder, instance));
                let command = by(ask, holder, vouched).with(hardware_hashes.into_iter().collect());
                let request = Some(Request {
                    id: RequestId::from_bytes(name),
                    content: [0; 8],
                });
                Proposal {
                    actor: Actor::Client,
                    request,
                    not_after,
                    command,
                }
            }
            Event::WithHardwareHash(hardware_hash, event) => self.proposal(*event, Some(hardware_hash), ledger),
            Event::Heartbeat(sessions) => {
                let sessions = sessions.into_iter().map(|back| self.session(back)).collect();
                proposal(Actor::Client, Command::Heartbeat { sessions })
            }
            Event::Release { session, request } => {
                let session = self.session(session);
                let id = |request| RequestId::from_bytes([0x80 + request; 16]);
                let request = request.map(|request| Request {
                    id: id(request),
                    content: [0; 8],
                });
                Proposal {
                    request,
                    ..proposal(Actor::Client, Command::Release { session })
                }
            }
            Event::Revoke { session } => operator(Command::RevokeSession {
                session: self.session(session),
                reason: "stolen".into(),
            }),
            Event::ChangePlan { plan, terms } => operator(Command::UpdatePlan(UpdatePlan {
                id: plan_id(plan),
                if_version: None,
                name: None,
                terms: Some(*terms),
            })),
            Event::ChangeLicense { license, seats, plan } => operator(Command::UpdateLicense(UpdateLicense {
                id: license_id(license),
                if_version: None,
                plan: plan.map(plan_id),
                seats: match seats {
                    Change::Stays => None,
                    Change::IsCleared => Some(None),
                    Change::Becomes(seats) => Some(Some(seats)),
                },
                entitlements: None,
                key: None,
            })),
            Event::Assign { license, address } => operator(Command::AssignSeat {
                license: license_id(license),
                holder: address_key(address),
                email: email(address),
            }),
            Event::Unassign { license, address } => operator(Command::UnassignSeat {
                license: license_id(license),
                holder: address_key(address),
                email: email(address),
            }),
            Event::Suspend(license) => operator(Command::SuspendLicense {
                license: license_id(license),
                reason: "unpaid".into(),
            }),
            Event::Reinstate(license) => operator(Command::ReinstateLicense {
                license: license_id(license),
            }),
            Event::RevokeLicense(license) => operator(Command::RevokeLicense {
                license: license_id(license),
                reason: "sold".into(),
            }),
            Event::Extend { license, seconds } => operator(Command::ExtendLicense {
                license: license_id(license),
                expires_at: seconds.map(|seconds| At::from_ms(self.now.ms() - 10_000).after(Span::from_secs(seconds))),
            }),
            Event::Other(maker, rolls) => {
                let (now, rolls) = (self.now, rolls.iter());
                operator(maker.1(&mut Dice { ledger, now, rolls }))
            }
            Event::TimePasses { .. } | Event::Ticks { .. } | Event::Again { .. } | Event::Listed(..) => {
                unreachable!("run sees to these")
            }
        }
    }

    fn session(&self, back: usize) -> SessionNo {
        let place = self.granted.len().checked_sub(back + 1);
        place.map_or(SessionNo::new(u64::MAX), |place| self.granted[place])
    }
}

/// Wraps an acquire with what a user token has verified: nothing, a user, or a user and their address.
pub(super) fn by(ask: Acquire, holder: u8, vouched: Vouched) -> Acquirer {
    let address = holder % ADDRESSES;
    let by_user = AcquireByUser {
        ask,
        by_user: HolderKey::from_bytes([0x40 + holder; 16]),
        by_user_and_fingerprint: HolderKey::from_bytes([0x50 + holder; 16]),
        user: Arc::new(User {
            issuer: "https://id.example".into(),
            account: "account".into(),
            email: Some(email(address)),
            person: None,
        }),
    };
    match vouched {
        Vouched::Nothing => Acquirer::Machine(by_user.ask),
        Vouched::User => Acquirer::User(by_user),
        Vouched::Address => Acquirer::Address(AcquireByAddress {
            by_user,
            by_address: address_key(address),
        }),
    }
}

pub(super) fn hardware_detail(hardware_hash: u8, user: u8, instance: Option<u8>) -> Detail {
    let key = |byte| HolderKey::from_bytes([byte; 16]);
    Detail::HardwareHash(HardwareHash {
        by_machine: key(0x70 + hardware_hash),
        by_instance: instance.map(|instance| key(0x80 + 2 * hardware_hash + instance)),
        by_user_and_machine: Some(key(0xa0 + 4 * user + hardware_hash)),
    })
}

fn address_key(address: u8) -> HolderKey {
    HolderKey::from_bytes([0x60 + address; 16])
}
