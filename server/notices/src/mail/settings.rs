//! The vendor's SMTP server.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::ClusterId;
use ledger::id::LicenseId;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, ONLY, Stored};
use usher_node::encrypted::Encrypted;
use utoipa::ToSchema;

use super::oauth::Application;

/// How the connection to the SMTP server is encrypted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SmtpTls {
    /// The server must offer STARTTLS.
    #[default]
    Starttls,
    /// TLS from the first byte.
    Tls,
    /// No encryption. Allowed only on loopback, or with `allow_unencrypted`.
    None,
}

impl SmtpTls {
    pub(crate) const fn default_port(self) -> u16 {
        match self {
            Self::Starttls => 587,
            Self::Tls => 465,
            Self::None => 25,
        }
    }
}

/// The stored settings.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Settings {
    /// The cluster in which the settings were saved. A copy of that cluster sends nothing.
    pub(crate) cluster: Option<ClusterId>,
    /// The server's host name or IP address.
    pub(crate) host: String,
    /// The server's port.
    pub(crate) port: u16,
    /// The encryption.
    pub(crate) tls: SmtpTls,
    /// The user name and the password.
    pub(crate) login: Option<(String, Encrypted)>,
    /// The OAuth application that signs in instead of a password. From cluster version 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) oauth: Option<Application>,
    /// The certificate authorities to trust instead of the system's, or the server's own certificate, in PEM format.
    pub(crate) ca_certificate: Option<String>,
    /// The sender's address.
    pub(crate) from: String,
    /// The address for replies.
    pub(crate) reply_to: Option<String>,
    /// The base URL of links in mails.
    pub(crate) public_url: Option<String>,
    /// Increases with each change.
    pub(crate) version: u32,
}

impl Document for Settings {
    const COLLECTION: Collection = Collection::named("mail_settings");
}

impl Settings {
    /// The settings, if they were saved in this cluster.
    pub(crate) fn active(ledger: &Ledger) -> Option<Stored<Self>> {
        documents::get::<Self>(ledger, ONLY).filter(|settings| settings.value.cluster == ledger.cluster_id())
    }
}

/// Whether this cluster has an SMTP server.
pub fn can_send(ledger: &Ledger) -> bool {
    Settings::active(ledger).is_some()
}

/// Returns the base URL of links in mails, without a final slash. It never comes from a request, because a `Host`
/// header can be forged.
pub fn public_url(ledger: &Ledger) -> String {
    let configured = Settings::active(ledger).and_then(|settings| settings.value.public_url);
    let configured = configured.or_else(|| super::public_address::of(ledger));
    let first = ledger.nodes().find(|node| node.removed_at.is_none());
    let url = configured.or_else(|| first.map(|node| node.api_url.to_string()));
    url.unwrap_or_default().trim_end_matches('/').to_owned()
}

/// Returns the URL where a license is renewed if its product has no renewal page: the portal, the shop for a trial,
/// or the page that redeems it. Returns `None` at a site, because a site's licenses come from its vendor.
pub fn portal_url(ledger: &Ledger, license: LicenseId) -> Option<String> {
    let base = Some(public_url(ledger)).filter(|base| ledger.site().is_none() && !base.is_empty())?;
    Some(if ledger.is_trial(license) {
        format!("{base}/buy")
    } else if ledger.is_redeemable(license) {
        format!("{base}/redeem")
    } else {
        format!("{base}/portal/licenses/{license}")
    })
}
