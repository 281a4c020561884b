//! Examples of hardware hashes.

use ledger::command::Command;
use ledger::id::HolderKey;
use ledger::row::Row;
use ledger::seat::{AcquireByAddress, Acquirer, Detail, HardwareHash, SessionMachine};

use super::activations::FOR_PERMIT;
use super::{ADDRESS, AT, HOLDER, INSTANCE, KEY, LICENSE, SESSION, acquire, by_user, sharing};

const HARDWARE_HASH: HolderKey = HolderKey::from_bytes([0x31; 16]);

pub(crate) fn acquirers() -> Vec<Acquirer> {
    let by_address = AcquireByAddress {
        by_user: by_user(),
        by_address: ADDRESS,
    };
    vec![
        Acquirer::Machine(acquire()),
        Acquirer::User(by_user()),
        Acquirer::Address(by_address),
    ]
}

pub(crate) fn details() -> Vec<Detail> {
    let details = [
        Detail::HardwareHash(HardwareHash {
            by_machine: HARDWARE_HASH,
            by_instance: Some(HolderKey::from_bytes([0x32; 16])),
            by_user_and_machine: Some(HolderKey::from_bytes([0x33; 16])),
        }),
        Detail::Permit(FOR_PERMIT),
        Detail::Released(AT),
    ];
    details
        .into_iter()
        .chain(sharing::details())
        .chain([
            Detail::Key(KEY),
            Detail::SystemUser(ledger::seat::SystemUser {
                by_name: HARDWARE_HASH,
                by_name_and_fingerprint: HolderKey::from_bytes([0x34; 16]),
                by_name_and_machine: Some(HARDWARE_HASH),
            }),
            Detail::Loan(AT),
            Detail::Resumes,
        ])
        .collect()
}

pub(super) fn command() -> Command {
    Acquirer::Machine(acquire()).with(details()[..1].to_vec())
}

pub(super) fn row() -> Row {
    Row::SessionMachine(SessionMachine {
        session: SESSION,
        license: LICENSE,
        holder: HOLDER,
        hardware: INSTANCE,
        hardware_hash: HARDWARE_HASH,
    })
}
