//! An activated machine, as the holder of the license key sees it, and the id of an activation.

use ledger::activation::Activation;
use ledger::id::ActivationNo;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use utoipa::ToSchema;

use super::time::Timestamp;

/// The id of an activation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ToSchema)]
#[schema(value_type = String, pattern = "^act_[0-9a-f]{16}$", example = "act_00000000000004d2")]
pub struct ActivationId(pub ActivationNo);

impl ActivationId {
    /// The format of an id, for errors.
    pub const EXPECTED: &str = "expected act_ and 16 hexadecimal digits, as in the list of machines";
}

impl Serialize for ActivationId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0.name())
    }
}

impl<'de> Deserialize<'de> for ActivationId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let no = ActivationNo::from_name(pasted::name(&String::deserialize(deserializer)?));
        no.map(Self).ok_or_else(|| D::Error::custom(Self::EXPECTED))
    }
}

/// Why an activation has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum EndReason {
    /// A person deactivated the machine. The application must not activate again without asking the user.
    Deactivated,
    /// Too many of the machine's parts were replaced.
    HardwareChanged,
    /// The activation was freed automatically, or was a trial that was deleted. The application may activate again.
    Freed,
    /// The license has changed to floating seats. The application may acquire a floating seat.
    Floating,
}

/// An activated machine.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Machine {
    id: ActivationId,
    /// The host name that the machine reported. It is not verified.
    name: Option<String>,
    /// The operating system that the machine reported.
    os: Option<String>,
    activated_at: Timestamp,
    /// When the machine last contacted the server. The value may be up to a day old.
    last_seen_at: Timestamp,
    /// `true` if this machine shares a hardware component with the requesting machine. Omitted otherwise.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    #[schema(required = false)]
    pub probably_this: bool,
}

impl Machine {
    pub fn of(activation: &Activation) -> Self {
        let client = activation.client.as_deref();
        Self {
            id: ActivationId(activation.no),
            name: client.and_then(|client| client.hostname.as_deref()).map(str::to_owned),
            os: client.and_then(|client| client.os.as_deref()).map(str::to_owned),
            activated_at: Timestamp(activation.activated_at),
            last_seen_at: Timestamp(activation.seen_at),
            probably_this: false,
        }
    }
}
