//! The rows of the ledger, as in checkpoints and snapshots.
//!
//! A row is encoded as a version byte and postcard. A layout must never change: a new one gets the next version byte.

mod error;
mod key;

pub use error::RowError;
pub use key::{KeyBytes, RowKey, Table};

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::answer::Answer;
use crate::assignment::Assignment;
use crate::branding::Branding;
use crate::catalogue::{Customer, License, Plan, Product};
use crate::cluster::{ApiToken, JoinToken, Node};
use crate::document::Document;
use crate::epoch::Epoch;
use crate::identity::{Identity, IdentityProvider, SessionUser};
use crate::loan::Loan;
use crate::meta::Meta;
use crate::person::{Invitation, Login, Person, TokenUse};
use crate::retention::Retention;
use crate::session::{EndedSession, Ghost, Session};
use crate::site::Site;
use crate::temporary::{ExtraSeats, PreviousKey};
use crate::usage::UsageHour;
use error::ROW_VERSION;

/// A row with its content.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Row {
    /// The single row about the ledger itself.
    Meta(Meta),
    /// A product.
    Product(Product),
    /// A plan.
    Plan(Plan),
    /// A customer.
    Customer(Customer),
    /// A license.
    License(License),
    /// A live session.
    Session(Session),
    /// An ended session.
    EndedSession(EndedSession),
    /// A ghost.
    Ghost(Ghost),
    /// A stored result.
    Answer(Answer),
    /// An open usage hour.
    UsageHour(UsageHour),
    /// A node.
    Node(Node),
    /// A join token.
    JoinToken(JoinToken),
    /// An API token.
    ApiToken(ApiToken),
    /// A person.
    Person(Person),
    /// A login.
    Login(Login),
    /// An invitation.
    Invitation(Invitation),
    /// Additional data of an API token.
    TokenUse(TokenUse),
    /// The single row with the vendor's branding.
    Branding(Branding),
    /// An identity provider.
    IdentityProvider(IdentityProvider),
    /// An account at a provider that is linked to a person.
    Identity(Identity),
    /// The verified user of a live session.
    SessionUser(SessionUser),
    /// A named seat.
    Assignment(Assignment),
    /// The single row with the retention settings.
    Retention(Retention),
    /// An epoch that began from a copy of the ledger.
    Epoch(Epoch),
    /// The extra seats of a license.
    ExtraSeats(ExtraSeats),
    /// The previous key of a license.
    PreviousKey(PreviousKey),
    /// A document.
    Document(Document),
    /// The installed grant.
    Site(Site),
    /// The loan of a session.
    Loan(Loan),
}

impl Row {
    /// The row's key.
    pub const fn key(&self) -> RowKey {
        match self {
            Self::Meta(_) => RowKey::Meta,
            Self::Product(row) => RowKey::Product(row.id),
            Self::Plan(row) => RowKey::Plan(row.id),
            Self::Customer(row) => RowKey::Customer(row.id),
            Self::License(row) => RowKey::License(row.id),
            Self::Session(row) => RowKey::Session(row.no),
            Self::EndedSession(row) => RowKey::EndedSession(row.no),
            Self::Ghost(row) => RowKey::Ghost(row.license, row.holder),
            Self::Answer(row) => RowKey::Answer(row.request.id),
            Self::UsageHour(row) => RowKey::UsageHour(row.license, row.hour),
            Self::Node(row) => RowKey::Node(row.id),
            Self::JoinToken(row) => RowKey::JoinToken(row.id),
            Self::ApiToken(row) => RowKey::ApiToken(row.id),
            Self::Person(row) => RowKey::Person(row.id),
            Self::Login(row) => RowKey::Login(row.id),
            Self::Invitation(row) => RowKey::Invitation(row.secret),
            Self::TokenUse(row) => RowKey::TokenUse(row.token),
            Self::Branding(_) => RowKey::Branding,
            Self::IdentityProvider(row) => RowKey::IdentityProvider(row.id),
            Self::Identity(row) => RowKey::Identity(row.subject),
            Self::SessionUser(row) => RowKey::SessionUser(row.session),
            Self::Assignment(row) => RowKey::Assignment(row.license, row.holder),
            Self::Retention(_) => RowKey::Retention,
            Self::Epoch(row) => RowKey::Epoch(row.number),
            Self::ExtraSeats(row) => RowKey::ExtraSeats(row.license),
            Self::PreviousKey(row) => RowKey::PreviousKey(row.license),
            Self::Document(row) => RowKey::Document(row.key),
            Self::Site(_) => RowKey::Site,
            Self::Loan(row) => RowKey::Loan(row.session),
        }
    }

    /// The row's bytes, without its key's table.
    pub fn encode(&self) -> Vec<u8> {
        match self {
            Self::Meta(row) => encode(row),
            Self::Product(row) => encode(row),
            Self::Plan(row) => encode(row),
            Self::Customer(row) => encode(row),
            Self::License(row) => encode(row),
            Self::Session(row) => encode(row),
            Self::EndedSession(row) => encode(row),
            Self::Ghost(row) => encode(row),
            Self::Answer(row) => encode(row),
            Self::UsageHour(row) => encode(row),
            Self::Node(row) => encode(row),
            Self::JoinToken(row) => encode(row),
            Self::ApiToken(row) => encode(row),
            Self::Person(row) => encode(row),
            Self::Login(row) => encode(row),
            Self::Invitation(row) => encode(row),
            Self::TokenUse(row) => encode(row),
            Self::Branding(row) => encode(row),
            Self::IdentityProvider(row) => encode(row),
            Self::Identity(row) => encode(row),
            Self::SessionUser(row) => encode(row),
            Self::Assignment(row) => encode(row),
            Self::Retention(row) => encode(row),
            Self::Epoch(row) => encode(row),
            Self::ExtraSeats(row) => encode(row),
            Self::PreviousKey(row) => encode(row),
            Self::Document(row) => encode(row),
            Self::Site(row) => encode(row),
            Self::Loan(row) => encode(row),
        }
    }

    /// Decodes a row of `table`.
    pub fn decode(table: Table, bytes: &[u8]) -> Result<Self, RowError> {
        Ok(match table {
            Table::Meta => Self::Meta(decode(table, bytes)?),
            Table::Products => Self::Product(decode(table, bytes)?),
            Table::Plans => Self::Plan(decode(table, bytes)?),
            Table::Customers => Self::Customer(decode(table, bytes)?),
            Table::Licenses => Self::License(decode(table, bytes)?),
            Table::Sessions => Self::Session(decode(table, bytes)?),
            Table::EndedSessions => Self::EndedSession(decode(table, bytes)?),
            Table::Ghosts => Self::Ghost(decode(table, bytes)?),
            Table::Answers => Self::Answer(decode(table, bytes)?),
            Table::UsageHours => Self::UsageHour(decode(table, bytes)?),
            Table::Nodes => Self::Node(decode(table, bytes)?),
            Table::JoinTokens => Self::JoinToken(decode(table, bytes)?),
            Table::ApiTokens => Self::ApiToken(decode(table, bytes)?),
            Table::People => Self::Person(decode(table, bytes)?),
            Table::Logins => Self::Login(decode(table, bytes)?),
            Table::Invitations => Self::Invitation(decode(table, bytes)?),
            Table::TokenUses => Self::TokenUse(decode(table, bytes)?),
            Table::Branding => Self::Branding(decode(table, bytes)?),
            Table::IdentityProviders => Self::IdentityProvider(decode(table, bytes)?),
            Table::Identities => Self::Identity(decode(table, bytes)?),
            Table::SessionUsers => Self::SessionUser(decode(table, bytes)?),
            Table::Assignments => Self::Assignment(decode(table, bytes)?),
            Table::Retention => Self::Retention(decode(table, bytes)?),
            Table::Epochs => Self::Epoch(decode(table, bytes)?),
            Table::ExtraSeats => Self::ExtraSeats(decode(table, bytes)?),
            Table::PreviousKeys => Self::PreviousKey(decode(table, bytes)?),
            Table::Documents => Self::Document(decode(table, bytes)?),
            Table::Site => Self::Site(decode(table, bytes)?),
            Table::Loans => Self::Loan(decode(table, bytes)?),
        })
    }
}

/// Encodes a stored value: version, then postcard.
pub(crate) fn encode<T: Serialize>(value: &T) -> Vec<u8> {
    // Enough for a session, so that the buffer need not grow: a start encodes each of them for the digest.
    let mut bytes = Vec::with_capacity(256);
    bytes.push(ROW_VERSION);
    postcard::to_extend(value, bytes).expect("rows are plain data of known lengths, which postcard takes")
}

fn decode<T: DeserializeOwned>(table: Table, bytes: &[u8]) -> Result<T, RowError> {
    let (version, body) = bytes.split_first().ok_or(RowError::Empty { table })?;
    if *version != ROW_VERSION {
        return Err(RowError::Version {
            table,
            version: *version,
        });
    }
    match postcard::take_from_bytes(body) {
        Ok((row, [])) => Ok(row),
        Ok((_, rest)) => Err(RowError::TrailingBytes {
            table,
            extra: rest.len(),
        }),
        Err(source) => Err(RowError::Malformed { table, source }),
    }
}
