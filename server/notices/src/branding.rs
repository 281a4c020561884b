//! The parts of the vendor's branding that are documents: its links and its logo.

use ledger::Ledger;
use ledger::document::Collection;
use serde::{Deserialize, Serialize};
use usher_api::BASE;
use usher_node::documents::{self, Document, ONLY};

/// The vendor's own pages.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Links {
    /// The vendor's website.
    pub website_url: Option<String>,
    /// The vendor's terms of service.
    pub terms_url: Option<String>,
    /// The vendor's privacy policy.
    pub privacy_url: Option<String>,
}

impl Document for Links {
    const COLLECTION: Collection = Collection::named("branding_links");
}

impl Links {
    pub fn of(ledger: &Ledger) -> Self {
        documents::get(ledger, ONLY).map_or_else(Self::default, |stored| stored.value)
    }

    /// The links that are set, with their labels.
    pub(crate) fn labelled(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [
            ("Website", &self.website_url),
            ("Terms", &self.terms_url),
            ("Privacy", &self.privacy_url),
        ];
        all.into_iter()
            .filter_map(|(label, url)| Some((label, url.as_deref()?)))
    }
}

/// What pages and mails need to show the logo. The image is a separate document, because it is large.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Logo {
    /// A hash of the image. It is part of the logo's URL, so that browsers do not show a cached old logo.
    pub tag: String,
    /// The logo's width in pixels.
    pub width: u32,
    /// The logo's height in pixels.
    pub height: u32,
}

impl Document for Logo {
    const COLLECTION: Collection = Collection::named("logo");
}

impl Logo {
    pub fn of(ledger: &Ledger) -> Option<Self> {
        documents::get(ledger, ONLY).map(|stored| stored.value)
    }

    /// Returns the logo's URL path on this server.
    pub fn path(&self) -> String {
        format!("{BASE}/branding/logo?v={}", self.tag)
    }

    /// Returns the logo's width and height, scaled down to fit into a box of this size. The logo is never enlarged.
    pub(crate) fn fitted(&self, width_max: u32, height_max: u32) -> (u32, u32) {
        let width = (self.width * height_max / self.height)
            .min(self.width)
            .clamp(1, width_max);
        (width, (self.height * width / self.width).clamp(1, height_max))
    }
}
