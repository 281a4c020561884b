//! The parameters that change a subscription's item. The self-test sends the same ones as a buyer's change.

use super::client::Form;

/// What Stripe charges and credits for a change.
#[derive(Clone, Copy)]
pub(crate) enum Proration {
    /// The difference for the rest of the period, from this time in seconds, or else from now.
    From(Option<u64>),
    /// A new period that begins now, without the unused time of the present one.
    Restart,
    /// Nothing. The next renewal is for the new item.
    Nothing,
}

pub(crate) struct ItemChange<'a> {
    pub(crate) item: &'a str,
    /// The price, if it changes.
    pub(crate) price: Option<&'a str>,
    pub(crate) seats: u32,
    pub(crate) proration: Proration,
}

impl ItemChange<'_> {
    /// Builds the parameters that the preview and the change share. `name` maps a parameter to its name in the call.
    pub(crate) fn form(&self, name: fn(&str) -> String) -> Form {
        let form = Form::of(&(name("items") + "[0][id]"), self.item)
            .maybe(&(name("items") + "[0][price]"), self.price)
            .with(&(name("items") + "[0][quantity]"), self.seats);
        let behavior = name("proration_behavior");
        match self.proration {
            Proration::From(date) => form
                .with(&behavior, "always_invoice")
                .maybe(&name("proration_date"), date),
            Proration::Restart => form
                .with(&behavior, "always_invoice")
                .with(&(name("billing_cycle_anchor") + "[type]"), "now"),
            Proration::Nothing => form.with(&behavior, "none"),
        }
    }
}
