//! `usher key root`: creates the vendor's root key, and changes which root keys a cluster trusts.

use std::path::{Path, PathBuf};

use anyhow::Context;
use clap::{Args, Subcommand};
use serde_json::json;
use trust::KeyId;
use usher_node::keys::KeyFile;
use usher_node::sealing::control::{self, Request};
use usher_node::vendor_root;

use super::cells::cell;
use super::connection::Connection;
use super::consequence::{Consent, Consequence, listed};
use super::node::Settings;
use super::output::{Cell, Output, remark, write_out};
use super::{Answered, parse};
use crate::client::api::{self, Object, RootKeys};

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// Create a root key: a private file to store safely, and a public file to ship with applications
    #[command(after_help = "\
Examples:
  usher key root create --out ~/vendor-root
  usher init --root-key ~/vendor-root/vendor-root.key.json
  usher key root create --out ~/new-root --after ~/vendor-root/vendor-root.json      a successor")]
    Create {
        /// The output directory; it is created if it does not exist
        #[arg(long, value_name = "DIR", value_parser = parse::new_path())]
        out: PathBuf,

        /// Your present root file; the new public file then has its keys too
        #[arg(long, value_name = "FILE", value_parser = parse::path())]
        after: Option<PathBuf>,
    },
    /// Print the public root file of a node's cluster
    #[command(after_help = "\
Example:
  usher key root show > vendor-root.json")]
    Show(Data),
    /// Let the cluster accept certificates and grants under the keys of a root file too
    #[command(after_help = "\
Example:
  usher key root add new-root/vendor-root.json")]
    Add {
        /// The vendor's public root file
        #[arg(value_name = "FILE", value_parser = parse::path())]
        file: PathBuf,

        /// Also add keys that were removed from this cluster
        #[arg(long)]
        again: bool,

        #[command(flatten)]
        consent: Consent,

        #[command(flatten)]
        connection: Connection,
    },
    /// Remove a root key that no certificate and no grant of the cluster needs
    #[command(after_help = "\
Example:
  usher key root remove kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k")]
    Remove {
        /// The key's name, which is its `kid` in the root file
        #[arg(value_name = "NAME", allow_hyphen_values = true)]
        kid: KeyId,

        #[command(flatten)]
        consent: Consent,

        #[command(flatten)]
        connection: Connection,
    },
}

#[derive(Debug, Args)]
pub(super) struct Data {
    /// The node's data directory [default: node.data_dir of the configuration]
    #[arg(long, value_name = "DIR", value_parser = parse::path())]
    data: Option<PathBuf>,
}

impl Data {
    pub(super) fn path(self) -> anyhow::Result<PathBuf> {
        self.data
            .map_or_else(|| Ok(Settings::default().resolve()?.config.data_dir()), Ok)
    }
}

impl Verb {
    pub(super) async fn run(self, output: Output) -> Answered {
        match self {
            Self::Create { out, after } => create(&out, after.as_deref(), output),
            Self::Show(data) => {
                let data = data.path()?;
                let of_file = KeyFile::load(&data)?.roots.to_json();
                // If the server does not answer, the roots in the key file are printed.
                let chosen = control::ask(&data, &Request::Roots).unwrap_or_default();
                Ok(write_out(&chosen.unwrap_or(of_file))?)
            }
            Self::Add {
                file,
                again,
                consent,
                connection,
            } => {
                // Only the public keys are read and sent, because a private key must not leave this machine.
                let roots = vendor_root::read_public(&file)?;
                let (body, client) = (json!({"file": roots.to_json(), "again": again}), connection.client()?);
                addition(&client.call(api::get_root_keys()).await?, &roots).confirm(consent)?;
                let trusted = client.call(api::add_root_keys(&body)).await?;
                let mut left_out = roots.keys().map(|key| key.kid().to_string());
                if let Some(kid) = left_out.find(|kid| !trusted.json().to_string().contains(kid)) {
                    remark(&format!(
                        "warning: {kid} was removed earlier, and is left out. To trust it again, add --again."
                    ));
                }
                let withdrawn = trusted.withdrawn();
                for kid in roots.withdrawn().filter(|kid| !withdrawn.contains(&kid.to_string())) {
                    remark(&format!(
                        "warning: the file withdraws {kid}, which the cluster may still depend on. Repeat this command after \
                         you have installed the new grant or certificate."
                    ));
                }
                show(&trusted, output)
            }
            Self::Remove {
                kid,
                consent,
                connection,
            } => {
                let (client, kid, mut consequence) = (connection.client()?, kid.to_string(), Consequence::default());
                let present = kids(&client.call(api::get_root_keys()).await?);
                if present.len() > 1 && present.contains(&kid) {
                    consequence.loss(format!(
                        "Without {kid}, the cluster refuses grants and certificates under that key. Builds with a new \
                         product file reject the permits and loans that were signed under it. Shipped builds keep working."
                    ));
                }
                consequence.confirm(consent)?;
                show(&client.call(api::remove_root_key(&kid)).await?, output)
            }
        }
    }
}

/// What adding a root file means for applications.
fn addition(present: &RootKeys, file: &trust::RootSet) -> Consequence {
    let (mut consequence, trusted) = (Consequence::default(), kids(present));
    for kid in file
        .keys()
        .map(|key| key.kid().to_string())
        .filter(|kid| !trusted.contains(kid))
    {
        consequence.gain(format!(
            "{kid} is new here. Adding it changes no token. Once you install a grant or certificate under it, application \
             builds that have only {} get SIGNATURE_INVALID, so update them first.",
            listed(&trusted)
        ));
    }
    for kid in file
        .withdrawn()
        .map(|kid| kid.to_string())
        .filter(|kid| !present.withdrawn().contains(kid))
    {
        consequence.loss(format!(
            "The file withdraws {kid} permanently. The cluster then refuses grants and certificates under that key, and \
             builds with a new product file reject its tokens, permits and loans."
        ));
    }
    consequence
}

/// The names of the keys. The API document does not describe the members of a key, which is a JWK.
fn kids(roots: &RootKeys) -> Vec<String> {
    let keys = roots.keys().into_iter();
    keys.filter_map(|key| key["kid"].as_str().map(str::to_owned)).collect()
}

fn show(trusted: &RootKeys, output: Output) -> Answered {
    let keys = kids(trusted).into_iter().map(|kid| ("trusted", cell(kid)));
    let withdrawn = trusted.withdrawn().into_iter().map(|kid| ("withdrawn", cell(kid)));
    let lines: Vec<_> = keys.chain(withdrawn).collect();
    Ok(output.answer(trusted, |page| page.details(&lines))?)
}

fn create(directory: &Path, after: Option<&Path>, output: Output) -> Answered {
    let earlier = after.map(vendor_root::read_public).transpose().context("--after")?;
    let (root, written) = vendor_root::create_beside(directory, earlier.as_ref()).context("--out")?;
    let kid = root.key().kid();
    let (private, public) = (written.private.unwrap_or_default(), written.public);
    let answer = json!({"kid": kid, "private_key": private, "root_file": public});
    let file = |path: &Path, what: &str| Cell::new(format!("{}  ({what})", path.display()));
    let mut lines = vec![
        (
            "root key",
            file(&private, "private: store it safely, and keep a copy offline"),
        ),
        ("root file", file(&public, "public: ship it with your applications")),
        ("name", Cell::new(kid.to_string())),
    ];
    let earlier = earlier.iter().flat_map(trust::RootSet::keys);
    lines.extend(earlier.map(|key| ("earlier key", Cell::new(key.kid().to_string()))));
    Ok(output.answer(&answer, |page| page.details(&lines))?)
}
