//! Roles in requests and responses.

use ledger::id::CustomerId;
use ledger::people::Role;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::http::problem::ApiError;

/// A person's permissions. `owner`, `operator`, `support` and `auditor` are roles of the vendor's staff; `member-admin`
/// and `member` belong to one customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RoleName {
    /// Full access.
    Owner,
    /// Full access except for people, API tokens, settings and the cluster.
    Operator,
    /// Reads everything, ends sessions, manages license keys and activated computers, extends trials.
    Support,
    /// Reads everything.
    Auditor,
    /// Reads the customer's data, and manages its seats, computers, license keys, purchases and members.
    MemberAdmin,
    /// Reads the customer's data.
    Member,
}

impl From<Role> for RoleName {
    fn from(role: Role) -> Self {
        match role {
            Role::Owner => Self::Owner,
            Role::Operator => Self::Operator,
            Role::Support => Self::Support,
            Role::Auditor => Self::Auditor,
            Role::MemberAdmin(_) => Self::MemberAdmin,
            Role::Member(_) => Self::Member,
        }
    }
}

impl RoleName {
    /// Combines the role name with a customer. Fails if a customer role has no customer, or a staff role has one.
    pub fn at(self, customer: Option<CustomerId>) -> Result<Role, ApiError> {
        let own = |role| match customer {
            None => Ok(role),
            Some(_) => Err(ApiError::field(
                "customer",
                "only member-admin and member belong to a customer; leave it out for this role",
            )),
        };
        let needed = || ApiError::field("customer", "missing; member-admin and member belong to a customer");
        match self {
            Self::Owner => own(Role::Owner),
            Self::Operator => own(Role::Operator),
            Self::Support => own(Role::Support),
            Self::Auditor => own(Role::Auditor),
            Self::MemberAdmin => customer.map(Role::MemberAdmin).ok_or_else(needed),
            Self::Member => customer.map(Role::Member).ok_or_else(needed),
        }
    }
}
