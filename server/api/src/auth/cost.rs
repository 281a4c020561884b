//! What each call that a customer or a stranger can make costs a node, and so which limit keeps it from harming others.
//!
//! A call of a customer's people names its cost in the [permission table](super::access). The other calls are listed here, and a
//! test fails until a new one is.

/// The cost of a call by a customer's person or token. [`Caller`](super::caller::Caller) applies its limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cost {
    /// It stores nothing, and reads a bounded number of rows each time it locks the ledger.
    Page,
    /// It stores nothing, but one page may look at all of the customer's sessions or refusals. A customer makes one at a time.
    List,
    /// It is charged to the customer's budget for changes, by the weight of its commands.
    Change,
    /// The same, but its body can take many megabytes once it is parsed. A customer sends one at a time.
    LargeChange,
    /// It reads a whole history, or all rows of a license. It waits for its turn, and may use only spare memory.
    History,
    /// It stays open, and takes one of the customer's places for streams.
    Stream,
    /// It only removes what a charged call has stored.
    Undo,
}

/// What limits a call that needs neither a login nor an API token. Its handler applies this.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PublicCost {
    /// It stores nothing, and reads a bounded number of rows. A wrong secret is counted for its address.
    Lookup,
    /// The budgets and the room of its license.
    License,
    /// The budget of its activation.
    Activation,
    /// It is counted for its address.
    Address,
    /// It keeps, ends or uses up a row that a limited call has made, and stores nothing otherwise.
    OwnRow,
    /// Only Stripe or a site can sign it, and a repetition stores nothing.
    Signed,
}

/// The method and path of each such call, relative to the API's base.
pub const PUBLIC_CALLS: &[(&str, &str, PublicCost)] = {
    use PublicCost::{Activation, Address, License, Lookup, OwnRow, Signed};
    &[
        ("POST", "/licenses/acquire", License),
        ("PUT", "/licenses/heartbeat", OwnRow),
        ("DELETE", "/licenses/release", OwnRow),
        ("POST", "/licenses/release", OwnRow),
        ("POST", "/licenses/wait", OwnRow),
        ("POST", "/licenses/return", OwnRow),
        ("POST", "/licenses/check", Lookup),
        ("POST", "/licenses/free", Lookup),
        ("POST", "/activations/check", Activation),
        ("POST", "/activations/deactivate", OwnRow),
        ("POST", "/activations/list", Lookup),
        ("POST", "/refusals/explain", Address),
        ("GET", "/offers", Lookup),
        ("GET", "/branding", Lookup),
        ("GET", "/branding/logo", Lookup),
        ("GET", "/openapi.json", Lookup),
        ("POST", "/logins", Address),
        ("POST", "/user-tokens", Address),
        ("POST", "/setup", OwnRow),
        ("POST", "/setup/preview", Lookup),
        ("GET", "/password-reset", Lookup),
        ("POST", "/password-reset", Address),
        ("POST", "/password-reset/preview", Lookup),
        ("POST", "/password-reset/finish", OwnRow),
        ("GET", "/sign-up", Lookup),
        ("POST", "/sign-up", Address),
        ("POST", "/sign-up/preview", Lookup),
        ("POST", "/sign-up/finish", OwnRow),
        ("GET", "/sign-in/link", Lookup),
        ("POST", "/sign-in/link", Address),
        ("POST", "/sign-in/link/preview", Lookup),
        ("POST", "/sign-in/link/finish", OwnRow),
        ("POST", "/sign-in/link/claim", OwnRow),
        ("POST", "/shop/purchases", Address),
        ("POST", "/shop/purchases/{id}/complete", Address),
        ("GET", "/sign-in/providers", Lookup),
        ("GET", "/sign-in/start", Lookup),
        ("GET", "/sign-in/callback", Address),
        ("POST", "/billing/webhook", Signed),
        ("POST", "/sites/renewals", Signed),
    ]
};
