//! Why a sign-in with an identity provider failed, for the console's sign-in page.

use ledger::outcome::Rejection;

use crate::identity::providers::NotVerified;

/// Why a sign-in failed, for the console.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Failed {
    /// The user cancelled, or the provider denied access.
    Denied,
    /// The sign-in was not started in this browser, has expired, or was already completed.
    Stale,
    /// The provider does not respond, or its response is invalid.
    Provider,
    /// The provider's token is invalid.
    Token,
    EmailNotVerified,
    AccountUnknown,
    AccountMoved,
    /// A buyer's address was added to a team that they may not know.
    AddressInTeam,
    /// The account is not allowed to sign in.
    Refused,
    TooMany,
    /// The account has created as many customers as it may.
    TooManyCustomers,
    /// The cluster is temporarily unavailable.
    TryAgain,
}

impl Failed {
    /// Returns what an owner can do about the failure, for the log.
    pub(super) const fn remedy(self) -> Option<&'static str> {
        match self {
            Self::EmailNotVerified => Some(
                "if this OpenID Connect provider never sends email_verified and its users cannot choose their address, run \
                 `usher identity-provider update NAME --trust-email yes`",
            ),
            Self::AccountUnknown => Some("add the person with `usher person create`, or turn on --self-registration"),
            Self::AccountMoved => Some("if both accounts are this person's, run `usher person forget-identities`"),
            _ => None,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Denied => "denied",
            Self::Stale => "stale",
            Self::Provider => "provider",
            Self::Token => "token",
            Self::EmailNotVerified => "email_not_verified",
            Self::AccountUnknown => "account_unknown",
            Self::AccountMoved => "account_moved",
            Self::AddressInTeam => "address_in_team",
            Self::Refused => "refused",
            Self::TooMany => "too_many",
            Self::TooManyCustomers => "too_many_customers",
            Self::TryAgain => "try_again",
        }
    }
}

impl From<NotVerified> for Failed {
    fn from(failed: NotVerified) -> Self {
        match failed {
            NotVerified::Refused(_) => Self::Token,
            NotVerified::Unknown(_) => Self::Provider,
        }
    }
}

impl From<Rejection> for Failed {
    fn from(rejection: Rejection) -> Self {
        match rejection {
            Rejection::EmailNotVerified => Self::EmailNotVerified,
            Rejection::AccountUnknown => Self::AccountUnknown,
            Rejection::AccountMoved => Self::AccountMoved,
            Rejection::RequestIdReused | Rejection::RequestTooLate | Rejection::AlreadyExists { .. } => Self::Stale,
            _ => Self::Refused,
        }
    }
}

/// The console page that explains a failed sign-in.
pub(super) fn error_page(failed: Failed) -> String {
    format!("/?sign_in_error={}", failed.name())
}
