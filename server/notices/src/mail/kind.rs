//! The kinds of mail, with their default wording.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The kind of a mail.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = MailKind)]
pub enum Kind {
    /// The key of a license.
    Key,
    /// A trial ends soon.
    TrialEnding,
    /// A subscription renews soon.
    Renewal,
    /// A payment failed.
    PaymentFailed,
    /// A subscription was cancelled.
    Cancelled,
    /// A license has ended.
    Ended,
    /// Users were refused often, because every seat was in use.
    LicenseFull,
    /// A link for choosing a password.
    Invitation,
    /// A link that completes a sign-up.
    SignUp,
    /// The answer to a sign-up with an address that has an account.
    AccountExists,
    /// The answer to a sign-up with an unconfirmed address that a customer has added to its team.
    AddressInUse,
    /// A link that confirms the address of an existing account.
    Confirmation,
    /// A link that replaces a forgotten password.
    PasswordReset,
    /// A license that was created by hand or imported ends soon.
    Ending,
    /// A link that signs in without a password.
    SignIn,
    /// The first payment of a purchase, such as a bank debit, failed after the order, so there is no license.
    PurchaseFailed,
    /// More seats were bought.
    SeatsAdded,
    /// The updates of a license end soon.
    UpdatesEnding,
    /// The updates of a license were renewed.
    UpdatesRenewed,
    /// A named seat was assigned to the recipient.
    SeatAssigned,
    /// A license got another plan for a one-time payment.
    Upgraded,
    /// A payment was refunded in full.
    Refunded,
    /// For owners: the cluster has a problem.
    Problem,
    /// For owners: a problem is gone.
    ProblemGone,
    /// A link that redeems a key.
    Redeem,
    /// A license has used 80 % of a meter.
    MeterLow,
    /// A license has used all of a meter's allowance and top-ups.
    MeterUsedUp,
    /// A top-up was bought.
    TopUpAdded,
}

/// The fixed data of a kind.
pub(crate) struct Definition {
    /// The name in the API. Ids are derived from it, so it must never change.
    pub(crate) name: &'static str,
    pub(crate) subject: &'static str,
    pub(crate) body: &'static str,
    /// The label of the link.
    pub(crate) action: &'static str,
}

impl Kind {
    pub const ALL: [Self; 28] = [
        Self::Key,
        Self::TrialEnding,
        Self::Renewal,
        Self::SeatsAdded,
        Self::UpdatesEnding,
        Self::UpdatesRenewed,
        Self::Upgraded,
        Self::TopUpAdded,
        Self::Refunded,
        Self::PurchaseFailed,
        Self::PaymentFailed,
        Self::Cancelled,
        Self::Ending,
        Self::Ended,
        Self::LicenseFull,
        Self::MeterLow,
        Self::MeterUsedUp,
        Self::SeatAssigned,
        Self::Problem,
        Self::ProblemGone,
        Self::Invitation,
        Self::SignUp,
        Self::AccountExists,
        Self::AddressInUse,
        Self::Confirmation,
        Self::PasswordReset,
        Self::SignIn,
        Self::Redeem,
    ];

    pub const fn name(self) -> &'static str {
        self.definition().name
    }

    /// Whether the recipient has asked for the mail and waits for it. Such kinds cannot be switched off.
    pub(crate) const fn is_requested(self) -> bool {
        matches!(
            self,
            Self::SignUp
                | Self::AccountExists
                | Self::AddressInUse
                | Self::Confirmation
                | Self::PasswordReset
                | Self::SignIn
                | Self::Redeem
        )
    }

    /// Whether a mail about a license or an order also goes to the customer's admins. A key or a receipt does not.
    pub(crate) const fn concerns_admins(self) -> bool {
        !matches!(
            self,
            Self::Key | Self::SeatsAdded | Self::UpdatesRenewed | Self::Upgraded | Self::TopUpAdded
        )
    }

    /// Whether the mail's link contains a secret.
    pub const fn has_secret_link(self) -> bool {
        matches!(
            self,
            Self::Invitation
                | Self::SignUp
                | Self::AddressInUse
                | Self::Confirmation
                | Self::PasswordReset
                | Self::SignIn
                | Self::Redeem
        )
    }

    /// The variables that this kind's wording can use.
    pub(crate) const fn variables(self) -> &'static [&'static str] {
        match self {
            Self::Key => &[
                "vendor", "customer", "product", "plan", "seats", "includes", "counted", "advice",
            ],
            Self::PaymentFailed => &[
                "vendor", "customer", "product", "plan", "seats", "date", "includes", "counted", "cause", "status",
            ],
            Self::Cancelled => &[
                "vendor", "customer", "product", "plan", "seats", "date", "includes", "counted", "cause",
            ],
            Self::Ended => &[
                "vendor", "customer", "product", "plan", "seats", "includes", "counted", "cause",
            ],
            Self::LicenseFull | Self::SeatsAdded | Self::SeatAssigned | Self::Upgraded => {
                &["vendor", "customer", "product", "plan", "seats", "includes", "counted"]
            }
            Self::TrialEnding | Self::Renewal | Self::Ending | Self::UpdatesEnding | Self::UpdatesRenewed => &[
                "vendor", "customer", "product", "plan", "seats", "date", "includes", "counted",
            ],
            Self::MeterLow | Self::MeterUsedUp | Self::TopUpAdded => {
                &["vendor", "customer", "product", "plan", "meter", "details"]
            }
            Self::Redeem => &["vendor", "product", "plan"],
            Self::Refunded => &["vendor", "customer", "product", "payment", "outcome"],
            Self::Problem | Self::ProblemGone => &["vendor", "server", "topic", "details"],
            Self::Invitation => &["vendor", "customer", "date"],
            Self::AddressInUse | Self::PasswordReset | Self::SignIn | Self::PurchaseFailed => &["vendor", "customer"],
            Self::SignUp | Self::AccountExists | Self::Confirmation => &["vendor"],
        }
    }

    /// The default subject and text for a license that a free plan follows. `None` if the kind says nothing about an end.
    pub(crate) const fn wording_with_free_plan(self) -> Option<(&'static str, &'static str)> {
        let usual = self.definition().subject;
        Some(match self {
            Self::TrialEnding => (
                usual,
                "Your trial of {product} ends on {date}.\n\nIf you have subscribed, your plan continues after that day.",
            ),
            Self::PaymentFailed => (
                usual,
                "{cause}\n\nYou have {plan} until {date}. To keep it, update your payment method or pay the open invoice.",
            ),
            Self::Cancelled => (
                usual,
                "Your subscription to {product} is cancelled and will not renew.\n\n{cause}\n\nYou have {plan} until {date}.",
            ),
            Self::Ending => (
                "{product} {plan} ends on {date}",
                "Your plan {plan} for {product} ends on {date}.\n\nTo keep it after that day, contact us about a renewal.",
            ),
            Self::Ended => (
                "Your license for {product} is now on {free_plan}",
                "Your plan {plan} for {product} has ended.",
            ),
            _ => return None,
        })
    }

    pub(crate) const fn definition(self) -> Definition {
        match self {
            Self::Key => Definition {
                name: "key",
                subject: "Your license key for {product}",
                body: "Your license for {product} is ready.\n\nPlan: {plan}\nIncludes: {includes}\n\n{advice}",
                action: "Open your license",
            },
            Self::TrialEnding => Definition {
                name: "trial_ending",
                subject: "Your trial of {product} ends on {date}",
                body: "Your trial of {product} ends on {date}.\n\nWith a paid plan, your license key keeps working after \
                       that day.",
                action: "Review your plan",
            },
            Self::Renewal => Definition {
                name: "renewal",
                subject: "{product} renews on {date}",
                body: "Your subscription to {product} renews on {date}.\n\nPlan: {plan}\nIncludes: {includes}\n\nYou can change \
                       or cancel it before that day.",
                action: "Manage your subscription",
            },
            Self::PaymentFailed => Definition {
                name: "payment_failed",
                subject: "Your payment for {product} {status}",
                body: "{cause}\n\nYour license works until {date}. To keep using it, update your payment method or \
                       pay the open invoice.",
                action: "Review your payment",
            },
            Self::Cancelled => Definition {
                name: "cancelled",
                subject: "Your subscription to {product} is cancelled",
                body: "Your subscription to {product} is cancelled and will not renew.\n\n{cause}\n\nYour license works \
                       until {date}.",
                action: "Manage your subscription",
            },
            Self::Ended => Definition {
                name: "ended",
                subject: "Your license for {product} has ended",
                body: "Your license for {product} has ended.\n\n{cause}\n\nThe customer portal shows how to continue.",
                action: "Open the portal",
            },
            Self::LicenseFull => Definition {
                name: "license_full",
                subject: "Your license for {product} is running out of {counted}",
                body: "Several times this week, people at {customer} could not start {product}, because all {counted} of \
                       the license were in use.\n\nPlan: {plan}\nIncludes: {includes}",
                action: "See the usage",
            },
            Self::MeterLow => Definition {
                name: "meter_low",
                subject: "Your license for {product} is running low on {meter}",
                body: "{customer} has used at least 80 % of its {meter} for {product}.\n\n{details}",
                action: "Open your license",
            },
            Self::MeterUsedUp => Definition {
                name: "meter_used_up",
                subject: "Your license for {product} has used up its {meter}",
                body: "{customer} has used all {meter} that its license for {product} includes.\n\n{details}",
                action: "Open your license",
            },
            Self::Invitation => Definition {
                name: "invitation",
                subject: "Choose your password for {vendor}",
                body: "You are invited to the license account of {customer}.\n\nThe link works once and expires on {date}. \
                       If you did not expect this message, ignore it.",
                action: "Choose a password",
            },
            Self::SignUp => Definition {
                name: "sign_up",
                subject: "Confirm your address for {vendor}",
                body: "Confirm your address to create your account.\n\nThe link expires in 24 hours. If you did not sign \
                       up, ignore this message: no account is created.",
                action: "Create your account",
            },
            Self::AccountExists => Definition {
                name: "account_exists",
                subject: "You already have an account with {vendor}",
                body: "We received a sign-up for this address, which already has an account. Sign in to continue.\n\nIf \
                       you forgot your password, the sign-in page helps you to get a new one.",
                action: "Sign in",
            },
            Self::AddressInUse => Definition {
                name: "address_in_use",
                subject: "Your address belongs to a team at {vendor}",
                body: "We received a sign-up for this address, which was added to the team \"{customer}\". If that is your \
                       team, sign in as usual and do not use this link.\n\nOtherwise, you can leave that team and create \
                       your own account. The link expires in 24 hours.",
                action: "Leave the team and create an account",
            },
            Self::Confirmation => Definition {
                name: "confirmation",
                subject: "Confirm your address for {vendor}",
                body: "Confirm that this address belongs to your account.\n\nThe link expires in 24 hours. If you did not \
                       ask for it, ignore this message.",
                action: "Confirm your address",
            },
            Self::PasswordReset => Definition {
                name: "password_reset",
                subject: "Reset your password for {vendor}",
                body: "We received a request to reset your password in the team \"{customer}\".\n\nThe link works once and \
                       expires in one hour. If you did not ask for it, or do not know this team, ignore this message.",
                action: "Choose a new password",
            },
            Self::Ending => Definition {
                name: "ending",
                subject: "Your license for {product} ends on {date}",
                body: "Your license for {product} ends on {date}.\n\nPlan: {plan}\nIncludes: {includes}\n\nTo keep using it \
                       after that day, contact us about a renewal.",
                action: "Open your license",
            },
            Self::PurchaseFailed => Definition {
                name: "purchase_failed",
                subject: "Your payment to {vendor} failed",
                body: "Your bank did not make the first payment for the order of {customer}.\n\nWe have cancelled the \
                       order, and will not charge it again. You can order again with another way of paying.",
                action: "Order again",
            },
            Self::SeatsAdded => Definition {
                name: "seats_added",
                subject: "Your license for {product} has more {counted}",
                body: "We received your payment for more {counted}.\n\nPlan: {plan}\nIncludes: {includes}\n\nYour license key stays \
                       the same.",
                action: "Open your license",
            },
            Self::UpdatesEnding => Definition {
                name: "updates_ending",
                subject: "Your updates of {product} end on {date}",
                body: "Your license includes the versions of {product} that are released until {date}. They keep working \
                       after that day.\n\nTo get later versions, renew your updates. If you renew early, you lose no time.",
                action: "Renew your updates",
            },
            Self::UpdatesRenewed => Definition {
                name: "updates_renewed",
                subject: "Your updates of {product} are renewed",
                body: "We received your payment. Your license includes the versions of {product} that are released until \
                       {date}.\n\nYour license key stays the same.",
                action: "Open your license",
            },
            Self::Upgraded => Definition {
                name: "upgraded",
                subject: "You now have {product} {plan}",
                body: "We received your payment for the upgrade.\n\nPlan: {plan}\nIncludes: {includes}\n\nYour license key \
                       stays the same. {product} gets the new plan at its next check.",
                action: "Open your license",
            },
            Self::TopUpAdded => Definition {
                name: "top_up_added",
                subject: "Your license for {product} has more {meter}",
                body: "We received your payment, and added a top-up of {details}.\n\nIt is used after your allowance. Your \
                       license key stays the same.",
                action: "Open your license",
            },
            Self::Refunded => Definition {
                name: "refunded",
                subject: "Your payment for {product} was refunded",
                body: "We have refunded your {payment} for {product}. Your bank can take some days to show it.\n\n{outcome}",
                action: "Open the portal",
            },
            Self::SeatAssigned => Definition {
                name: "seat_assigned",
                subject: "You have a seat for {product}",
                body: "{customer} has assigned a seat for {product} to you.\n\nSign in to {product} with this e-mail \
                       address. If it asks for a license key, get that from your license administrator.",
                action: "Open the license",
            },
            Self::Problem => Definition {
                name: "problem",
                subject: "{server} has a problem with {topic}",
                body: "{details}\n\nYou get this mail as an owner of {server}. Another one follows when the problem is gone.",
                action: "Open the console",
            },
            Self::ProblemGone => Definition {
                name: "problem_gone",
                subject: "{server}: the problem with {topic} is gone",
                body: "The problem with {topic} is gone.\n\n{details}",
                action: "Open the console",
            },
            Self::SignIn => Definition {
                name: "sign_in",
                subject: "Sign in to {vendor}",
                body: "Use this link to sign in to the account of {customer}.\n\nThe link works once and expires in 15 \
                       minutes. Do not forward it. If you did not ask for it, ignore this message.",
                action: "Sign in",
            },
            Self::Redeem => Definition {
                name: "redeem",
                subject: "Redeem your key for {product}",
                body: "Use this link to make {product} {plan} yours. Your key and your computers stay the same.\n\nThe link \
                       expires in 15 minutes. Do not forward it. If you did not ask for it, ignore this message.",
                action: "Redeem the key",
            },
        }
    }
}
