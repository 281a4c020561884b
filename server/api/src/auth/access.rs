//! Who may make a call that is not public. For example, `staff(Support).admins(Change)` admits the vendor's support,
//! operators and owners, and the admins of a customer, whose budget for changes is charged.
//!
//! The vendor's roles are ordered: each includes the permissions of the one before. The same applies to the customer's
//! roles. Members only see their own customer's data; handlers filter by [`Caller::customer`].
//!
//! [`Caller::customer`]: super::caller::Caller::customer

use ledger::cluster::Scope;
use ledger::id::CustomerId;
use ledger::people::Role;

use super::cost::Cost;
use Team::{Admin, Member, Nobody};
use Vendor::{Auditor, Operator, Support};

/// The lowest vendor role that may make a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Vendor {
    /// Can read everything.
    Auditor,
    /// Can also revoke sessions and rotate license keys.
    Support,
    /// Can also manage products, plans, customers and licenses.
    Operator,
    /// Can also manage people, tokens and the cluster.
    Owner,
}

/// The lowest customer role that may make a call, and what the call costs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Team {
    Member(Cost),
    /// Members who manage the customer's members and seats.
    Admin(Cost),
    /// No customer role may make the call.
    Nobody,
}

/// The kinds of callers that a call accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum By {
    /// People who are signed in, and API tokens.
    All,
    /// Only people, because the call concerns their own account.
    People,
    /// Like `All`, and also accepts tokens with the scope `heartbeats`.
    Gateways,
    /// Like `All`, and also accepts tokens with the scope `sales`.
    Shops,
    /// Like `All`, and also accepts tokens with the scope `meters`.
    Backends,
}

/// The permissions for one call.
#[derive(Debug, Clone, Copy)]
pub struct Rule {
    vendor: Vendor,
    team: Team,
    pub by: By,
    /// Whether the call is authenticated from this node's local state.
    pub(crate) is_local: bool,
}

/// Admits the vendor's staff from this role upwards.
pub const fn staff(vendor: Vendor) -> Rule {
    Rule {
        vendor,
        team: Nobody,
        by: By::All,
        is_local: false,
    }
}

/// Admits every person, but no API token: the call concerns the caller's own account.
pub const fn own_account(cost: Cost) -> Rule {
    Rule {
        by: By::People,
        ..staff(Auditor).members(cost)
    }
}

impl Rule {
    /// Also admits all members of a customer.
    #[must_use]
    pub const fn members(mut self, cost: Cost) -> Self {
        self.team = Member(cost);
        self
    }

    /// Also admits the admins of a customer.
    #[must_use]
    pub const fn admins(mut self, cost: Cost) -> Self {
        self.team = Admin(cost);
        self
    }

    /// Also admits API tokens with the scope `heartbeats`.
    #[must_use]
    pub const fn gateways(mut self) -> Self {
        self.by = By::Gateways;
        self
    }

    /// Also admits API tokens with the scope `sales`. The handler must compare their shop.
    #[must_use]
    pub const fn shops(mut self) -> Self {
        self.by = By::Shops;
        self
    }

    /// Also admits API tokens with the scope `meters`.
    #[must_use]
    pub const fn backends(mut self) -> Self {
        self.by = By::Backends;
        self
    }

    /// Authenticates the call from this node's local state, so that it works without a quorum. This is for the calls that
    /// the console needs during an outage, and for heartbeat batches, which the leader decides anyway.
    #[must_use]
    pub const fn without_quorum(mut self) -> Self {
        self.is_local = true;
        self
    }

    /// Returns the cost of the call for a customer; `None` if no customer may make the call.
    pub const fn cost(&self) -> Option<Cost> {
        match self.team {
            Member(cost) | Admin(cost) => Some(cost),
            Nobody => None,
        }
    }

    /// Whether a caller with this role may make the call.
    pub const fn allows(&self, role: Role) -> bool {
        match role {
            Role::Owner => true,
            Role::Operator => matches!(self.vendor, Auditor | Support | Operator),
            Role::Support => matches!(self.vendor, Auditor | Support),
            Role::Auditor => matches!(self.vendor, Auditor),
            Role::MemberAdmin(_) => matches!(self.team, Admin(_) | Member(_)),
            Role::Member(_) => matches!(self.team, Member(_)),
        }
    }

    /// The role that a token with this scope has for this call; `None` if the call is denied.
    pub(crate) fn allows_token(self, scope: Scope) -> Option<Role> {
        let role = match scope {
            Scope::Admin => Role::Owner,
            Scope::As(role) => role,
            // This scope only permits heartbeat batches, which do not depend on the role.
            Scope::Heartbeats if self.by == By::Gateways => return Some(Role::Auditor),
            Scope::Sales(_) if self.by == By::Shops => Role::Operator,
            Scope::Meters if self.by == By::Backends => Role::Operator,
            Scope::Heartbeats | Scope::Sales(_) | Scope::Meters => return None,
        };
        (self.by != By::People && self.allows(role)).then_some(role)
    }
}

/// `owner`, `operator`, `support`, `auditor`, `member-admin` and `member`, in the order of the API reference.
pub const ALL_ROLES: [Role; 6] = {
    let customer = CustomerId::from_bytes([0; 16]);
    [
        Role::Owner,
        Role::Operator,
        Role::Support,
        Role::Auditor,
        Role::MemberAdmin(customer),
        Role::Member(customer),
    ]
};
