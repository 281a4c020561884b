//! Tables and keys of rows.

use std::fmt;

use crate::document::{Collection, DocumentKey};
use crate::id::{
    ApiTokenId, CustomerId, DocumentId, HolderKey, JoinTokenId, LicenseId, LoginId, NodeId, PersonId, PlanId,
    ProductId, ProviderId, RequestId, SecretHash, SessionNo, SubjectHash,
};
use crate::meta::Meta;
use crate::row::error::RowError;
use crate::time::Hour;

/// The length of the longest key: a license and a holder.
const KEY_BYTES_MAX: usize = 32;

/// A table for one kind of row. The numbers are stored and must never change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Table {
    /// The one [`Meta`](super::Row::Meta) row.
    Meta = 0,
    /// [`Product`](super::Row::Product)s by id.
    Products = 1,
    /// [`Plan`](super::Row::Plan)s by id.
    Plans = 2,
    /// [`Customer`](super::Row::Customer)s by id.
    Customers = 3,
    /// [`License`](super::Row::License)s by id.
    Licenses = 4,
    /// Live [`Session`](super::Row::Session)s by number.
    Sessions = 5,
    /// [`EndedSession`](super::Row::EndedSession)s by number.
    EndedSessions = 6,
    /// [`Ghost`](super::Row::Ghost)s by license and holder.
    Ghosts = 7,
    /// Remembered [`Answer`](super::Row::Answer)s by request.
    Answers = 8,
    /// Open [`UsageHour`](super::Row::UsageHour)s by license and hour.
    UsageHours = 9,
    /// [`Node`](super::Row::Node)s by number.
    Nodes = 10,
    /// [`JoinToken`](super::Row::JoinToken)s by id.
    JoinTokens = 11,
    /// [`ApiToken`](super::Row::ApiToken)s by id.
    ApiTokens = 12,
    /// [`Person`](super::Row::Person)s by id.
    People = 13,
    /// [`Login`](super::Row::Login)s by id.
    Logins = 14,
    /// [`Invitation`](super::Row::Invitation)s by the hash of their secret.
    Invitations = 15,
    /// [`TokenUse`](super::Row::TokenUse)s by API token.
    TokenUses = 16,
    /// The one [`Branding`](super::Row::Branding) row.
    Branding = 17,
    /// [`IdentityProvider`](super::Row::IdentityProvider)s by id.
    IdentityProviders = 18,
    /// [`Identity`](super::Row::Identity) rows by the hash of provider and account.
    Identities = 19,
    /// [`SessionUser`](super::Row::SessionUser)s by session.
    SessionUsers = 20,
    /// [`Assignment`](super::Row::Assignment)s by license and holder.
    Assignments = 21,
    /// The one [`Retention`](super::Row::Retention) row.
    Retention = 22,
    /// [`Epoch`](super::Row::Epoch)s by number.
    Epochs = 23,
    /// [`ExtraSeats`](super::Row::ExtraSeats) rows by license.
    ExtraSeats = 24,
    /// [`PreviousKey`](super::Row::PreviousKey) rows by license.
    PreviousKeys = 25,
    /// [`Document`](super::Row::Document)s by collection and id.
    Documents = 26,
    /// The one [`Site`](super::Row::Site) row.
    Site = 27,
    /// [`Loan`](super::Row::Loan)s by session.
    Loans = 28,
}

impl Table {
    /// Every table, in the order of its numbers. Checkpoints and snapshots use this list, so that they always include a
    /// new table.
    pub const ALL: [Self; 29] = [
        Self::Meta,
        Self::Products,
        Self::Plans,
        Self::Customers,
        Self::Licenses,
        Self::Sessions,
        Self::EndedSessions,
        Self::Ghosts,
        Self::Answers,
        Self::UsageHours,
        Self::Nodes,
        Self::JoinTokens,
        Self::ApiTokens,
        Self::People,
        Self::Logins,
        Self::Invitations,
        Self::TokenUses,
        Self::Branding,
        Self::IdentityProviders,
        Self::Identities,
        Self::SessionUsers,
        Self::Assignments,
        Self::Retention,
        Self::Epochs,
        Self::ExtraSeats,
        Self::PreviousKeys,
        Self::Documents,
        Self::Site,
        Self::Loans,
    ];

    /// The table's number in stored data.
    pub const fn number(self) -> u8 {
        self as u8
    }

    /// The table with a stored number.
    pub fn from_number(number: u8) -> Option<Self> {
        Self::ALL.get(usize::from(number)).copied()
    }

    /// The table's name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Meta => "meta",
            Self::Products => "products",
            Self::Plans => "plans",
            Self::Customers => "customers",
            Self::Licenses => "licenses",
            Self::Sessions => "sessions",
            Self::EndedSessions => "ended_sessions",
            Self::Ghosts => "ghosts",
            Self::Answers => "answers",
            Self::UsageHours => "usage_hours",
            Self::Nodes => "nodes",
            Self::JoinTokens => "join_tokens",
            Self::ApiTokens => "api_tokens",
            Self::People => "people",
            Self::Logins => "logins",
            Self::Invitations => "invitations",
            Self::TokenUses => "token_uses",
            Self::Branding => "branding",
            Self::IdentityProviders => "identity_providers",
            Self::Identities => "identities",
            Self::SessionUsers => "session_users",
            Self::Assignments => "assignments",
            Self::Retention => "retention",
            Self::Epochs => "epochs",
            Self::ExtraSeats => "extra_seats",
            Self::PreviousKeys => "previous_keys",
            Self::Documents => "documents",
            Self::Site => "site",
            Self::Loans => "loans",
        }
    }

    /// The cluster version that introduced the table. Before it is reached, the table is empty and does not exist on disk, so
    /// that earlier releases can open the data.
    pub const fn since(self) -> u32 {
        match self {
            Self::Epochs | Self::ExtraSeats | Self::PreviousKeys | Self::Documents | Self::Site | Self::Loans => 2,
            _ => Meta::CLUSTER_VERSION_FIRST,
        }
    }
}

impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The key of a row. Keys are ordered by table, then by their bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RowKey {
    /// The single row about the ledger itself.
    Meta,
    /// A product.
    Product(ProductId),
    /// A plan.
    Plan(PlanId),
    /// A customer.
    Customer(CustomerId),
    /// A license.
    License(LicenseId),
    /// A live session.
    Session(SessionNo),
    /// An ended session.
    EndedSession(SessionNo),
    /// A ghost.
    Ghost(LicenseId, HolderKey),
    /// A stored result.
    Answer(RequestId),
    /// An open usage hour.
    UsageHour(LicenseId, Hour),
    /// A node.
    Node(NodeId),
    /// A join token.
    JoinToken(JoinTokenId),
    /// An API token.
    ApiToken(ApiTokenId),
    /// A person.
    Person(PersonId),
    /// A login.
    Login(LoginId),
    /// An invitation.
    Invitation(SecretHash),
    /// Additional data of an API token.
    TokenUse(ApiTokenId),
    /// The single row with the vendor's branding.
    Branding,
    /// An identity provider.
    IdentityProvider(ProviderId),
    /// An account at a provider that is linked to a person.
    Identity(SubjectHash),
    /// The verified user of a live session.
    SessionUser(SessionNo),
    /// A named seat.
    Assignment(LicenseId, HolderKey),
    /// The single row with the retention settings.
    Retention,
    /// An epoch.
    Epoch(u16),
    /// The extra seats of a license.
    ExtraSeats(LicenseId),
    /// The previous key of a license.
    PreviousKey(LicenseId),
    /// A document.
    Document(DocumentKey),
    /// The installed grant.
    Site,
    /// The loan of a session.
    Loan(SessionNo),
}

impl RowKey {
    /// The table it belongs to.
    pub const fn table(&self) -> Table {
        match self {
            Self::Meta => Table::Meta,
            Self::Product(_) => Table::Products,
            Self::Plan(_) => Table::Plans,
            Self::Customer(_) => Table::Customers,
            Self::License(_) => Table::Licenses,
            Self::Session(_) => Table::Sessions,
            Self::EndedSession(_) => Table::EndedSessions,
            Self::Ghost(..) => Table::Ghosts,
            Self::Answer(_) => Table::Answers,
            Self::UsageHour(..) => Table::UsageHours,
            Self::Node(_) => Table::Nodes,
            Self::JoinToken(_) => Table::JoinTokens,
            Self::ApiToken(_) => Table::ApiTokens,
            Self::Person(_) => Table::People,
            Self::Login(_) => Table::Logins,
            Self::Invitation(_) => Table::Invitations,
            Self::TokenUse(_) => Table::TokenUses,
            Self::Branding => Table::Branding,
            Self::IdentityProvider(_) => Table::IdentityProviders,
            Self::Identity(_) => Table::Identities,
            Self::SessionUser(_) => Table::SessionUsers,
            Self::Assignment(..) => Table::Assignments,
            Self::Retention => Table::Retention,
            Self::Epoch(_) => Table::Epochs,
            Self::ExtraSeats(_) => Table::ExtraSeats,
            Self::PreviousKey(_) => Table::PreviousKeys,
            Self::Document(_) => Table::Documents,
            Self::Site => Table::Site,
            Self::Loan(_) => Table::Loans,
        }
    }

    /// The key within its table. The bytes sort like the keys, because numbers are big-endian.
    pub fn to_bytes(&self) -> KeyBytes {
        match self {
            Self::Meta | Self::Branding | Self::Retention | Self::Site => KeyBytes::of(&[]),
            Self::Product(id) => KeyBytes::of(id.as_bytes()),
            Self::Plan(id) => KeyBytes::of(id.as_bytes()),
            Self::Customer(id) => KeyBytes::of(id.as_bytes()),
            Self::License(id) | Self::ExtraSeats(id) | Self::PreviousKey(id) => KeyBytes::of(id.as_bytes()),
            Self::Session(no) | Self::EndedSession(no) | Self::SessionUser(no) | Self::Loan(no) => {
                KeyBytes::of(&no.get().to_be_bytes())
            }
            Self::Ghost(license, holder) | Self::Assignment(license, holder) => {
                KeyBytes::of_two(license.as_bytes(), holder.as_bytes())
            }
            Self::Answer(id) => KeyBytes::of(id.as_bytes()),
            Self::UsageHour(license, hour) => KeyBytes::of_two(license.as_bytes(), &hour.get().to_be_bytes()),
            Self::Node(id) => KeyBytes::of(&id.get().to_be_bytes()),
            Self::JoinToken(id) => KeyBytes::of(id.as_bytes()),
            Self::ApiToken(id) | Self::TokenUse(id) => KeyBytes::of(id.as_bytes()),
            Self::Person(id) => KeyBytes::of(id.as_bytes()),
            Self::Login(id) => KeyBytes::of(id.as_bytes()),
            Self::Invitation(secret) => KeyBytes::of(secret.as_bytes()),
            Self::IdentityProvider(id) => KeyBytes::of(id.as_bytes()),
            Self::Identity(subject) => KeyBytes::of(subject.as_bytes()),
            Self::Epoch(number) => KeyBytes::of(&number.to_be_bytes()),
            Self::Document(key) => KeyBytes::of_two(&key.collection.0, key.id.as_bytes()),
        }
    }

    /// Decodes the result of [`RowKey::to_bytes`] for a key of `table`.
    pub fn from_bytes(table: Table, bytes: &[u8]) -> Result<Self, RowError> {
        Self::read(table, bytes).ok_or(RowError::Key { table })
    }

    fn read(table: Table, bytes: &[u8]) -> Option<Self> {
        let number = || bytes.try_into().ok().map(u64::from_be_bytes);
        Some(match table {
            Table::Meta => bytes.is_empty().then_some(Self::Meta)?,
            Table::Products => Self::Product(ProductId::from_bytes(bytes.try_into().ok()?)),
            Table::Plans => Self::Plan(PlanId::from_bytes(bytes.try_into().ok()?)),
            Table::Customers => Self::Customer(CustomerId::from_bytes(bytes.try_into().ok()?)),
            Table::Licenses => Self::License(LicenseId::from_bytes(bytes.try_into().ok()?)),
            Table::Sessions => Self::Session(SessionNo::new(number()?)),
            Table::EndedSessions => Self::EndedSession(SessionNo::new(number()?)),
            Table::Ghosts => {
                let (license, holder) = holder_of_license(bytes)?;
                Self::Ghost(license, holder)
            }
            Table::Answers => Self::Answer(RequestId::from_bytes(bytes.try_into().ok()?)),
            Table::UsageHours => {
                let (license, hour) = bytes.split_first_chunk()?;
                let hour = Hour::new(u32::from_be_bytes(hour.try_into().ok()?));
                Self::UsageHour(LicenseId::from_bytes(*license), hour)
            }
            Table::Nodes => Self::Node(NodeId::new(number()?)),
            Table::JoinTokens => Self::JoinToken(JoinTokenId::from_bytes(bytes.try_into().ok()?)),
            Table::ApiTokens => Self::ApiToken(ApiTokenId::from_bytes(bytes.try_into().ok()?)),
            Table::People => Self::Person(PersonId::from_bytes(bytes.try_into().ok()?)),
            Table::Logins => Self::Login(LoginId::from_bytes(bytes.try_into().ok()?)),
            Table::Invitations => Self::Invitation(SecretHash::from_bytes(bytes.try_into().ok()?)),
            Table::TokenUses => Self::TokenUse(ApiTokenId::from_bytes(bytes.try_into().ok()?)),
            Table::Branding => bytes.is_empty().then_some(Self::Branding)?,
            Table::IdentityProviders => Self::IdentityProvider(ProviderId::from_bytes(bytes.try_into().ok()?)),
            Table::Identities => Self::Identity(SubjectHash::from_bytes(bytes.try_into().ok()?)),
            Table::SessionUsers => Self::SessionUser(SessionNo::new(number()?)),
            Table::Assignments => {
                let (license, holder) = holder_of_license(bytes)?;
                Self::Assignment(license, holder)
            }
            Table::Retention => bytes.is_empty().then_some(Self::Retention)?,
            Table::Site => bytes.is_empty().then_some(Self::Site)?,
            Table::Loans => Self::Loan(SessionNo::new(number()?)),
            Table::Epochs => Self::Epoch(u16::from_be_bytes(bytes.try_into().ok()?)),
            Table::ExtraSeats => Self::ExtraSeats(LicenseId::from_bytes(bytes.try_into().ok()?)),
            Table::PreviousKeys => Self::PreviousKey(LicenseId::from_bytes(bytes.try_into().ok()?)),
            Table::Documents => {
                let (collection, id) = bytes.split_first_chunk()?;
                Self::Document(DocumentKey {
                    collection: Collection(*collection),
                    id: DocumentId::from_bytes(id.try_into().ok()?),
                })
            }
        })
    }
}

fn holder_of_license(bytes: &[u8]) -> Option<(LicenseId, HolderKey)> {
    let (license, holder) = bytes.split_first_chunk()?;
    let holder = HolderKey::from_bytes(holder.try_into().ok()?);
    Some((LicenseId::from_bytes(*license), holder))
}

/// A key's bytes, on the stack.
#[derive(Clone, Copy)]
pub struct KeyBytes {
    bytes: [u8; KEY_BYTES_MAX],
    len: usize,
}

impl KeyBytes {
    fn of(key: &[u8]) -> Self {
        Self::of_two(key, &[])
    }

    fn of_two(first: &[u8], second: &[u8]) -> Self {
        let len = first.len() + second.len();
        let mut bytes = [0; KEY_BYTES_MAX];
        bytes[..first.len()].copy_from_slice(first);
        bytes[first.len()..len].copy_from_slice(second);
        Self { bytes, len }
    }
}

impl std::ops::Deref for KeyBytes {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes[..self.len]
    }
}

impl AsRef<[u8]> for KeyBytes {
    fn as_ref(&self) -> &[u8] {
        self
    }
}
