//! People, their logins and links, and identity providers.

mod types {
    pub(super) mod commands;
    pub(super) mod identity;
    pub(super) mod person;
    pub(super) mod provider_commands;
}

pub(crate) mod state {
    pub(crate) mod identities;
    pub(crate) mod persons;
}

pub(crate) mod rules {
    pub(crate) mod identity;
    pub(crate) mod login;
    pub(crate) mod person;
    pub(crate) mod read;
}

pub(crate) mod invariants;

pub use types::commands::{
    AcceptInvitation, AllowUserToken, CreatePerson, NewInvitation, SignIn, UpdatePerson, UserTokenStep,
};
pub use types::identity::{
    Identity, IdentityProvider, PROVIDERS_MAX, PROVIDERS_PER_CUSTOMER_MAX, ProviderKind, ProviderScope, ProviderTerms,
    SessionUser, User,
};
pub use types::person::{
    EMAIL_CHARS_MAX, Invitation, LOGINS_PER_PERSON_MAX, Login, NO_PASSWORD, Person, Role, TokenUse, Totp,
    USE_RECORDED_EVERY, is_email,
};
pub use types::provider_commands::{CreateIdentityProvider, SetProvider, SignInByProvider, UpdateIdentityProvider};
