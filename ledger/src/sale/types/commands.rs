//! The command with which a writer states its facts.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::catalogue::{PutLicense, UpdateLicense};
use crate::id::{LicenseId, PlanId};
use crate::sale::{Cause, PaidFor, Payment, Purchases, Reduction, Sale};
use crate::time::{At, Span};
use crate::write::Write;

/// The most statements in one command.
pub const STATEMENTS_MAX: usize = 64;

/// State facts about a license, which is then computed again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateLicense {
    /// Creates or changes the license first. A plan, seats and dates in a change are those of staff.
    pub license: PutLicense,
    /// They apply in order, and all or none of them.
    pub statements: Vec<Statement>,
}

impl StateLicense {
    /// The command for an existing license.
    pub fn new(id: LicenseId, if_version: Option<u32>, statements: Vec<Statement>) -> Self {
        let license = Write::Update(UpdateLicense::unchanged(id, if_version)).into();
        Self { license, statements }
    }
}

/// One fact about a license.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Statement {
    /// A purchase has made or continued the license. It replaces the earlier sale, the further purchases and what
    /// staff have given, except given days.
    NewSale(Sale),
    /// The base sale as its seller has it now.
    Sale(Sale),
    /// A payment for the base sale. It must come before the sale that includes its time. One that is older than the
    /// last changes nothing.
    Payment(Payment),
    /// All further purchases.
    Purchases(Purchases),
    /// The buyer has paid for an upgrade from this plan. If staff gave that plan, the upgrade replaces it. It must come
    /// after the purchases.
    UpgradedFrom(PlanId),
    /// What a writer had sold before cluster version 6. The license stays as it is.
    Adopt(Box<Adoption>),
    /// Whether the license is suspended for a cause other than [`Cause::Staff`].
    Suspended(Cause, bool),

    /// Staff suspend the license, with a note.
    Suspend(Arc<str>),
    /// Staff lift their own suspensions. With `all`, they also override the others.
    Reinstate { all: bool },
    /// Staff set the plan.
    Plan(PlanId),
    /// Staff set the seats; `None` for those of the plan.
    Seats(Option<u32>),
    /// Staff set the end of updates; `None` for all updates.
    UpdatesUntil(Option<At>),
    /// Staff set the late period.
    Late(Span),
    /// Staff set the end; `None`: never.
    End(Option<At>),
    /// Staff add the time from the license's end, or from now if that has passed.
    Extend { until: At, by: PaidFor },
    /// Staff begin a new day, month and year of the meters now.
    NewPeriod,

    /// The subscription's reduction that waits, if it has one. It must come after the sale.
    Reduction(Option<Reduction>),
    /// Whether a payment is disputed, was charged back, or was refunded and revokes the license.
    Contested(bool),
    /// In the audit log: the license has got the free plan. As a statement it changes nothing, because that follows
    /// from the time.
    FallBack,
}

impl Statement {
    /// Whether billing or another shop states this about its sale.
    pub(crate) const fn is_sellers(&self) -> bool {
        matches!(
            self,
            Self::NewSale(_)
                | Self::Sale(_)
                | Self::Payment(_)
                | Self::Purchases(_)
                | Self::UpgradedFrom(_)
                | Self::Adopt(_)
                | Self::Reduction(_)
                | Self::Contested(_)
        )
    }

    /// Whether a person has decided this.
    pub(crate) const fn is_staffs(&self) -> bool {
        !self.is_sellers() && !matches!(self, Self::Suspended(..) | Self::FallBack)
    }

    pub(crate) const fn sets_end(&self) -> bool {
        matches!(self, Self::End(_) | Self::Extend { .. })
    }
}

/// A writer's own record of a sale from before cluster version 6. What the license has beyond it, staff have set.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Adoption {
    pub sale: Sale,
    /// `None` keeps those that were adopted before.
    pub purchases: Option<Purchases>,
    /// The last payment.
    pub payment: Option<Payment>,
    /// When the first paid purchase was made, if there was one.
    pub bought_at: Option<At>,
    /// The end of updates that staff had set before a later purchase.
    pub updates_given: Option<At>,
    /// The suspension that the writer has made. If the license does not have it, staff have overridden it.
    pub suspended: Option<Cause>,
}
