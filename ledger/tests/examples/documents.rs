//! Examples of documents and of the command that writes them.

use ledger::command::Command;
use ledger::document::{
    AuditNote, Collection, Document, DocumentKey, DocumentWrite, LicenseAction, LicenseChange, WriteDocuments,
};
use ledger::id::{DocumentId, Seq};
use ledger::row::Row;

use super::{LATER, LICENSE, commands, text};

const KEY: DocumentKey = DocumentKey {
    collection: Collection::named("offers"),
    id: DocumentId::from_bytes([0x31; 16]),
};

const REINSTATE: LicenseChange = LicenseChange::Act {
    license: LICENSE,
    if_version: 3,
    action: LicenseAction::Reinstate,
};

pub(super) fn command() -> Command {
    Command::WriteDocuments(Box::new(WriteDocuments {
        writes: vec![DocumentWrite {
            key: KEY,
            if_revision: Some(Seq::new(7)),
            body: Some(text("{}")),
        }],
        license: Some(REINSTATE),
        note: Some(AuditNote {
            action: text("set_offer"),
            subject: Some(text("pro")),
        }),
    }))
}

pub(super) fn row() -> Row {
    Row::Document(Document {
        key: KEY,
        revision: Seq::new(7),
        body: text("{}"),
    })
}

pub(crate) fn license_changes() -> Vec<LicenseChange> {
    let of_commands = commands().into_iter().filter_map(|(_, command)| match command {
        Command::CreateLicense(create) => Some(LicenseChange::Create(create)),
        Command::UpdateLicense(update) => Some(LicenseChange::Update(update)),
        _ => None,
    });
    let set = LicenseChange::Set(super::activations::set_license());
    of_commands
        .chain([REINSTATE, set, LicenseChange::Put(super::lists::put_license())])
        .chain([super::sales::state().into()])
        .collect()
}

pub(crate) fn license_actions() -> Vec<LicenseAction> {
    vec![
        LicenseAction::Suspend(text("paused")),
        LicenseAction::Reinstate,
        LicenseAction::Revoke(text("refunded")),
        LicenseAction::Extend(Some(LATER)),
    ]
}
