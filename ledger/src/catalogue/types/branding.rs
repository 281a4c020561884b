//! The vendor's branding, which its customers see.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// What sign-in pages and the portal show about the vendor. There is one row.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Branding {
    /// The vendor's display name.
    pub name: Option<Arc<str>>,
    /// The colour of buttons and highlights, `#` and six digits of 0-9 a-f.
    pub colour: Option<Arc<str>>,
    /// The support contact: an e-mail address or an https:// address.
    pub support: Option<Arc<str>>,
    /// Increases with each change; 0 if it was never set.
    pub version: u32,
}

/// Change the vendor's branding.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetBranding {
    /// The version that the caller read; the command is rejected if it has changed.
    pub if_version: Option<u32>,
    /// The vendor's display name.
    pub name: Option<Arc<str>>,
    /// The colour of buttons and highlights.
    pub colour: Option<Arc<str>>,
    /// The support contact.
    pub support: Option<Arc<str>>,
}
