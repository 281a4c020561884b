//! Where customers get a product, and what they do with its key.

use ledger::Ledger;
use ledger::catalogue::Product;
use ledger::document::Collection;
use ledger::id::{DocumentId, ProductId};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::http::link::Link;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Edit;
use usher_api::http::text::ActivationText;
use usher_node::documents::{self, Document, Transaction};

/// The only variable of an activation text.
pub const KEY: &str = "{key}";

/// The download link and activation text that the vendor has entered for a product.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Activation {
    /// Where customers download the product.
    pub download_url: Option<String>,
    /// Instructions for using the key; `None` for the default text.
    pub(super) text: Option<String>,
}

impl Document for Activation {
    const COLLECTION: Collection = Collection::named("activations");
}

impl Activation {
    const fn id(product: ProductId) -> DocumentId {
        DocumentId::from_bytes(*product.as_bytes())
    }

    pub fn of(ledger: &Ledger, product: ProductId) -> Self {
        documents::get(ledger, Self::id(product)).map_or_else(Self::default, |stored| stored.value)
    }

    /// The text for customers, in which [`KEY`] is not yet replaced.
    pub fn text_for(&self, product: &Product) -> String {
        let default = || format!("Enter this key in {}.", product.name.trim_end_matches('.'));
        self.text.clone().unwrap_or_else(default)
    }

    /// The transaction that applies a request. It is empty if nothing changes.
    pub(super) fn edit(
        api: &Api,
        product: ProductId,
        download_url: Edit<Link>,
        text: Edit<ActivationText>,
    ) -> Result<Transaction, ApiError> {
        let stored = api
            .cluster()
            .ledger(|ledger| documents::get::<Self>(ledger, Self::id(product)));
        let (before, revision) = stored.map_or_default(|stored| (stored.value, Some(stored.revision)));
        let mut after = before.clone();
        download_url.store(&mut after.download_url);
        match text {
            Edit::Keep => {}
            Edit::Clear => after.text = None,
            Edit::Set(text) => {
                check(&text).map_err(|problem| ApiError::field("activation_text", problem))?;
                after.text = Some(text.replace("\r\n", "\n"));
            }
        }
        let mut transaction = Transaction::default();
        if after != before {
            transaction.put(Self::id(product), revision, &after);
            transaction.audit("set_activation", Some(&product.to_string()));
        }
        Ok(transaction)
    }
}

/// Finds a misspelled variable. Other braces are text, as in JSON or in the shell's `${HOME}`.
fn check(text: &str) -> Result<(), String> {
    if text.trim().is_empty() {
        return Err("empty; write a text, or send null for the default".to_owned());
    }
    let is_word = |name: &str| !name.is_empty() && name.chars().all(|char| char.is_ascii_alphabetic() || char == '_');
    let unknown = text
        .match_indices('{')
        .filter(|(at, _)| !text[..*at].ends_with('$'))
        .filter_map(|(at, _)| Some(text[at + 1..].split_once('}')?.0))
        .find(|name| is_word(name) && *name != "key");
    unknown.map_or(Ok(()), |name| {
        Err(format!("unknown variable {{{name}}}; the only one is {KEY}"))
    })
}
