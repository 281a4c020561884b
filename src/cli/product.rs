//! `usher product`: manages products.

use anyhow::anyhow;
use clap::{Args, Subcommand};
use serde_json::{Value, json};
use trust::RootSet;
use usher_node::config::ApiUrl;

use super::Answered;
use super::cells::{cell, minute};
use super::connection::Connection;
use super::listing::Paging;
use super::output::{Output, json_text, remark, write_out};
use super::request_body::{clear, require_change, set};
use super::resource::Kind;
use crate::client::Client;
use crate::client::api::{self, Object, Product};

/// Manage the products that you license
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher product create coditect --name CODITECT --key-prefix CODITECT
  usher product update coditect --renewal-url https://coditect.example/renew
  usher product list")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Create a product
    #[command(after_help = "\
Example:
  usher product create coditect --name CODITECT --key-prefix CODITECT")]
    Create(Create),
    /// List products
    #[command(after_help = "\
Example:
  usher product list")]
    List {
        /// Only products whose code or name contains this text
        #[arg(long, value_name = "TEXT")]
        search: Option<String>,

        #[command(flatten)]
        paging: Paging,
    },
    /// Show a product
    #[command(after_help = "\
Example:
  usher product show coditect")]
    Show {
        /// The product's id or code
        product: String,
    },
    /// Print the file that your application embeds: addresses, root, CA and product
    #[command(after_help = "\
Examples:
  usher product file studio > studio.usher.json
  usher product file studio --app-url https://license.example > studio.usher.json

Pass the file's text to an SDK as `product_file`. Nothing in it is secret.")]
    File(File),
    /// Change a product
    #[command(after_help = "\
Examples:
  usher product update coditect --renewal-url https://coditect.example/renew
  usher product update coditect --download-url https://coditect.example/download
  usher product update coditect --activation-text 'In a terminal, run: coditect activate {key}'")]
    Update(Update),
}

#[derive(Debug, Args)]
struct Create {
    /// The product's code, used in tokens and commands: 1 to 63 of a-z 0-9 and -
    code: String,

    /// The display name [default: the code]
    #[arg(long)]
    name: Option<String>,

    /// The prefix of its license keys: 2 to 16 of A-Z 0-9 [default: derived from the code]
    #[arg(long, value_name = "PREFIX")]
    key_prefix: Option<String>,

    /// The URL where customers can renew; shown with refusals. Without it, expired licenses lead to the portal
    #[arg(long, value_name = "URL")]
    renewal_url: Option<String>,

    #[command(flatten)]
    activation: Activation,
}

#[derive(Debug, Args)]
struct File {
    /// The product's id or code
    product: String,

    /// The key of the product's trial [default: that of its newest trial plan]
    #[arg(long, value_name = "KEY")]
    trial_key: Option<String>,

    /// The root file to embed, as after `usher key withdraw` [default: that of the server]
    #[arg(long, value_name = "FILE")]
    root: Option<String>,

    /// The addresses at which applications reach the server [default: its public address, or those of its nodes]
    #[arg(long, value_name = "URL,…")]
    app_url: Option<String>,

    /// The application reads PREFIX_USHER_URL and so on; 1 to 32 of A-Z 0-9 _ [default: the prefix of its keys]
    #[arg(long, value_name = "PREFIX", value_parser = variable_prefix)]
    variable_prefix: Option<String>,
}

pub(super) fn variable_prefix(text: &str) -> Result<String, &'static str> {
    let is_plain = |byte: u8| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_';
    let fits = (1..=32).contains(&text.len()) && text.bytes().all(is_plain);
    fits.then(|| text.to_owned())
        .ok_or("expected 1 to 32 of A-Z, 0-9 and _")
}

impl File {
    async fn print(self, client: &Client) -> Answered {
        let mut file = client.call(api::get_product_file(&self.product)).await?;
        if let Some(text) = &self.app_url {
            let urls = pasted::addresses(text).map_err(|fault| anyhow!("--app-url: the address {fault}"))?;
            file.json_mut()["urls"] = urls.into();
        }
        if let Some(path) = &self.root {
            let text = pasted::read_file(&pasted::path(path)).map_err(|error| anyhow!("--root: {error}"))?;
            let roots = RootSet::parse(&pasted::document(&text)).map_err(|error| anyhow!("--root: {error}"))?;
            file.json_mut()["root"] = serde_json::from_str(&roots.to_json()).map_err(anyhow::Error::from)?;
        }
        set(file.json_mut(), "variable_prefix", self.variable_prefix);
        if let Some(text) = &self.trial_key {
            let key = pasted::license_key(text).map_err(|fault| anyhow!("--trial-key: the key {fault}"))?;
            let body = json!({"license_key": *key});
            let found = client.call(api::check_license_key(&body).reading()).await?;
            // The file is public, so a paid license's key in it would let everybody use that license.
            if found.trial() != Some(true) || found.product() != file.product() {
                return Err(anyhow!("--trial-key: this is not the key of a trial of {}", self.product).into());
            }
            file.json_mut()["trial_key"] = key.as_str().into();
        }
        let is_local = |url: &String| ApiUrl::origin(url).is_some_and(|url| url.is_loopback());
        if file.urls().iter().any(is_local) {
            remark("warning: the file names this machine's own address. For a build that you ship, pass --app-url.");
        }
        Ok(write_out(&json_text(file.json()))?)
    }
}

/// What customers see next to their key.
#[derive(Debug, Args)]
struct Activation {
    /// The URL where customers download the product
    #[arg(long, value_name = "URL")]
    download_url: Option<String>,

    /// What customers do with their key, which `{key}` stands for [default: Enter this key in NAME.]
    #[arg(long, value_name = "TEXT")]
    activation_text: Option<String>,
}

impl Activation {
    fn add_to(self, body: &mut Value) {
        set(body, "download_url", self.download_url);
        set(body, "activation_text", self.activation_text);
    }
}

#[derive(Debug, Args)]
struct Update {
    /// The product's id or code
    product: String,

    /// The new display name
    #[arg(long)]
    name: Option<String>,

    /// The new URL where customers can renew
    #[arg(long, value_name = "URL", conflicts_with = "no_renewal_url")]
    renewal_url: Option<String>,

    /// Remove the renewal URL
    #[arg(long)]
    no_renewal_url: bool,

    #[command(flatten)]
    activation: Activation,

    /// Remove the download URL
    #[arg(long, conflicts_with = "download_url")]
    no_download_url: bool,

    /// Restore the default activation text
    #[arg(long, conflicts_with = "activation_text")]
    no_activation_text: bool,
}

/// How products are shown.
pub(super) const KIND: Kind<Product> = Kind {
    columns: &[
        ("CODE", |item| cell(item.code())),
        ("NAME", |item| cell(item.name())),
        ("KEY PREFIX", |item| cell(item.key_prefix())),
        ("ID", |item| cell(item.id())),
    ],
    lines: &[
        ("product", |item| cell(item.code())),
        ("name", |item| cell(item.name())),
        ("id", |item| cell(item.id())),
        ("key prefix", |item| cell(item.key_prefix())),
        ("renewal", |item| cell(item.renewal_url())),
        ("download", |item| cell(item.download_url())),
        ("activation", |item| cell(item.activation_text())),
        ("created", |item| minute(item.created_at())),
        ("version", |item| cell(item.version())),
    ],
    order: Product::code,
    none: "No products found; `usher product create CODE` creates one.",
    ..Kind::DEFAULT
};

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        let item = match self.verb {
            Verb::List { search, paging } => {
                return KIND
                    .list(&client, output, &paging, api::list_products().with("search", search))
                    .await;
            }
            Verb::File(file) => return file.print(&client).await,
            Verb::Show { product } => client.call(api::get_product(&product)).await?,
            Verb::Create(create) => {
                let prefix: String = create
                    .code
                    .chars()
                    .filter(char::is_ascii_alphanumeric)
                    .take(16)
                    .collect();
                let mut body = json!({
                    "code": create.code,
                    "name": create.name.as_ref().unwrap_or(&create.code),
                    "key_prefix": create.key_prefix.unwrap_or(prefix.to_ascii_uppercase()),
                });
                set(&mut body, "renewal_url", create.renewal_url);
                create.activation.add_to(&mut body);
                client.call(api::create_product(&body)).await?
            }
            Verb::Update(update) => {
                let mut body = json!({});
                set(&mut body, "name", update.name);
                set(&mut body, "renewal_url", update.renewal_url);
                clear(&mut body, "renewal_url", update.no_renewal_url);
                update.activation.add_to(&mut body);
                clear(&mut body, "download_url", update.no_download_url);
                clear(&mut body, "activation_text", update.no_activation_text);
                client
                    .call(api::change_product(&update.product, require_change(&body)?))
                    .await?
            }
        };
        KIND.show(output, &item)
    }
}
