//! The product file, which a vendor embeds. It replaces the variables that all vendors share with the product's own.

use std::path::Path;

use serde_json::Value;

use crate::error::Error;
use crate::files::{self, all_accounts};
use crate::variables::{self, Variables};
use crate::warnings::warning;

const MAKE_IT: &str = "Pass the text that `usher product file CODE` prints.";

pub(crate) struct ProductFile {
    pub(crate) product: String,
    urls: String,
    pub(crate) prefix: Prefix,
    pub(crate) root: String,
    /// In PEM. The file has it on one line.
    pub(crate) ca: Option<String>,
    pub(crate) trial_key: Option<String>,
}

/// What precedes the name of each variable. It is empty without a product file.
#[derive(Clone, Default)]
pub(crate) struct Prefix(String);

impl ProductFile {
    pub(crate) fn parse(text: &str) -> Result<Self, Error> {
        let file = serde_json::from_str(&pasted::document(text))
            .ok()
            .filter(Value::is_object);
        let file = file.ok_or_else(|| {
            Error::configuration(format!("product_file is not the text of a product file. {MAKE_IT}"))
        })?;
        let member = |name: &str, read: &dyn Fn(&Value) -> Option<String>| {
            read(&file[name]).filter(|text| !text.is_empty()).ok_or_else(|| {
                Error::configuration(format!(
                    "The member {name} of product_file is missing or not valid. {MAKE_IT}"
                ))
            })
        };
        let text = |value: &Value| value.as_str().map(str::to_owned);
        let optional = |name: &str| (!file[name].is_null()).then(|| member(name, &text)).transpose();
        let is_plain = |byte: u8| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_';
        Ok(Self {
            product: member("product", &text)?,
            urls: member("urls", &|urls| {
                Some(urls.as_array()?.iter().map(text).collect::<Option<Vec<_>>>()?.join(","))
            })?,
            prefix: Prefix(member("variable_prefix", &|value| {
                text(value).filter(|prefix| prefix.len() <= 32 && prefix.bytes().all(is_plain))
            })?),
            root: member("root", &|root| root.is_object().then(|| root.to_string()))?,
            ca: optional("ca")?.map(|pem| {
                pem.replace("CERTIFICATE-----", "CERTIFICATE-----\n")
                    .replace("-----END", "\n-----END")
            }),
            trial_key: optional("trial_key")?,
        })
    }

    /// What the application reads: its own variables, then the file for all accounts, then this file's addresses.
    pub(crate) fn variables(&self, shared: &Variables) -> Variables {
        let Prefix(prefix) = &self.prefix;
        let mut own = shared.of_product(prefix);
        for line in settings_for_all(&all_accounts::directory(&own).join(format!("{prefix}.conf"))).lines() {
            let line = line.trim();
            let line = line.strip_prefix(&format!("{prefix}_")).unwrap_or(line);
            if let Some((name, text)) = line.split_once('=').filter(|(name, _)| name.starts_with("USHER_")) {
                own.or_set(name.trim(), text.trim());
            }
        }
        if own.find(variables::URL).is_none() {
            own.or_set(variables::URL[0], &self.urls);
        }
        let best = |directory: &Path| files::has_paid_permit(directory, &self.product);
        let is_better = |directory: &&str| best(&pasted::path(directory)) > own.state_dir().and_then(|own| best(&own));
        if let Some(directory) = shared.get(variables::STATE[0]).filter(is_better) {
            own.or_set(variables::STATE[0], directory);
        }
        own
    }
}

/// The text of the file in which an administrator sets variables; empty if there is none.
fn settings_for_all(path: &Path) -> String {
    if !path.exists() {
        return String::new();
    }
    if !crate::system::is_of_administrator(path) {
        warning!(
            "{} is ignored: an administrator must own it, and no other account may write it",
            path.display()
        );
        return String::new();
    }
    let text = pasted::read_file(path).inspect_err(|error| warning!("The settings for all accounts: {error}"));
    text.map(|text| text.to_string()).unwrap_or_default()
}

impl Prefix {
    /// A message with the names of the variables that the application reads.
    pub(crate) fn renamed(&self, text: &str) -> String {
        let mut renamed = text.to_owned();
        for (at, _) in text.rmatch_indices("USHER_").filter(|_| !self.0.is_empty()) {
            if !text[..at].ends_with('_') && !variables::is_of_pod(&text[at..]) {
                renamed.insert_str(at, &format!("{}_", self.0));
            }
        }
        renamed
    }

    pub(crate) fn in_error(&self, error: Error) -> Error {
        error.renamed(|text| self.renamed(text))
    }
}
