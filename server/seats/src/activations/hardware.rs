//! The parts of a machine as its client reports them. They are the same for all vendors, so they are never stored or
//! logged.

use licensing::activation::{ForPermit, Hardware, Part};
use licensing::id::{ActivationNo, LicenseId};
use usher_api::Api;

/// The content of the header `Usher-Hardware`.
pub(crate) enum Reported {
    Measured([Option<u128>; 3]),
    /// The client chose its fingerprint, or found no part.
    Chosen,
}

impl Reported {
    /// The format, for errors.
    pub(crate) const EXPECTED: &str = "expected `chosen`, or three parts of 32 lower-case hexadecimal digits with commas between them; missing parts are empty";

    pub(crate) fn parse(text: &str) -> Option<Self> {
        if text == "chosen" {
            return Some(Self::Chosen);
        }
        let mut texts = text.split(',');
        let mut parts = [None; 3];
        for part in &mut parts {
            let text = texts.next()?;
            if !text.is_empty() {
                let is_plain = text.len() == 32 && text.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'));
                *part = Some(u128::from_str_radix(text, 16).ok().filter(|_| is_plain)?);
            }
        }
        (texts.next().is_none() && parts != [None; 3]).then_some(Self::Measured(parts))
    }

    pub(crate) fn parts(&self, hardware_id: &str) -> Parts {
        Parts {
            texts: match self {
                Self::Measured(parts) => parts.map(|part| part.map(|part| format!("{part:032x}"))),
                Self::Chosen => [Some(trust::chosen_part(hardware_id)), None, None],
            },
            is_chosen: matches!(self, Self::Chosen),
        }
    }
}

/// The parts to which a permit is bound.
pub(crate) struct Parts {
    texts: [Option<String>; 3],
    is_chosen: bool,
}

impl Parts {
    pub(crate) fn texts(&self) -> [Option<&str>; 3] {
        self.texts.each_ref().map(Option::as_deref)
    }

    /// The keyed hashes that the ledger stores.
    pub(crate) fn hashed(&self, api: &Api, license: LicenseId) -> Hardware {
        Hardware(
            self.texts()
                .map(|part| Some(api.lookup().part(license, part?.as_bytes()))),
        )
    }

    pub(crate) fn for_permit(
        &self,
        api: &Api,
        license: LicenseId,
        replaces: Option<ActivationNo>,
        return_hash: Option<Part>,
    ) -> ForPermit {
        ForPermit {
            hardware: self.hashed(api, license),
            is_chosen: self.is_chosen,
            replaces,
            return_hash,
        }
    }
}
