//! The body of an acquire.

use std::sync::Arc;

use ledger::seat::ClientInfo;
use serde::Deserialize;
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::maybe_object;
use usher_api::http::seat_text::{ClientText, KeyText, SessionSecret, UserToken};
use usher_api::http::text::{HardwareId, Instance, RequestName};
use utoipa::ToSchema;

/// A request for a seat.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AcquireRequest {
    /// The license key.
    pub(crate) license_key: KeyText,
    /// The machine's fingerprint.
    pub(crate) hardware_id: HardwareId,
    /// The user's token: a user token of this server, or a token of an identity provider that is accepted for acquiring
    /// seats. An empty string means none. If no provider is accepted, providers' tokens are ignored.
    pub(crate) jwt_token: Option<UserToken>,
    /// Identifies the request. Repeating it with the same `request_id`, license and hardware returns the same session.
    /// Without it, every call is a new request.
    pub(crate) request_id: Option<RequestName>,
    /// The `session_id` of a session of the same holder. The new session replaces it.
    pub(crate) replaces: Option<SessionSecret>,
    /// The units and counted features that the session uses; it gets all or nothing. Default: the plan's default use.
    #[serde(rename = "use")]
    pub(crate) named: Option<CountsBody>,
    /// Information about the client.
    #[serde(default, deserialize_with = "maybe_object")]
    pub(crate) client: Option<ClientBody>,
}

/// Information about the client, shown to operators. It is not verified. With some plans, `instance` also distinguishes
/// holders.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ClientBody {
    /// Identifies this instance if several run on the machine.
    instance: Option<Instance>,
    /// The host name.
    hostname: Option<ClientText>,
    /// The application's name.
    app: Option<ClientText>,
    /// The application's version.
    version: Option<ClientText>,
    /// The operating system.
    os: Option<ClientText>,
    /// The SDK and its version.
    sdk: Option<ClientText>,
}

impl From<ClientBody> for ClientInfo {
    fn from(client: ClientBody) -> Self {
        let said = |text: Option<ClientText>| text.filter(|text| !text.is_empty()).map(Arc::from);
        Self {
            instance: client.instance.filter(|text| !text.is_empty()).map(Arc::from),
            hostname: said(client.hostname),
            app: said(client.app),
            version: said(client.version),
            os: said(client.os),
            sdk: said(client.sdk),
        }
    }
}
