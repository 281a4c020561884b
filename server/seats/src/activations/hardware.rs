//! The hashes of a machine's hardware parts, as its client reports them. A machine sends the same hashes to every
//! vendor, so they are never stored or logged.

use ledger::Ledger;
use ledger::activation::{ForPermit, Hardware, Part};
use ledger::id::{ActivationNo, LicenseId};
use usher_api::Api;
use usher_api::http::problem::ApiError;

/// The content of the header `Usher-Hardware`.
pub(crate) enum Reported {
    Measured([Option<u128>; 3]),
    /// The client has set its fingerprint itself, or could not measure any part.
    Chosen,
}

impl Reported {
    /// The expected format, for error messages.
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
                *part = Some(u128::from_str_radix(text, 16).ok().filter(|_| is_part(text))?);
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

fn is_part(text: &str) -> bool {
    text.len() == 32 && text.bytes().all(|digit| matches!(digit, b'0'..=b'9' | b'a'..=b'f'))
}

/// The content of the header `Usher-Hardware-Candidates`: for each part, other ids under which the machine may already
/// be activated.
#[derive(Default, Clone)]
pub(crate) struct Candidates([Vec<String>; 3]);

impl Candidates {
    /// The expected format, for error messages.
    pub(crate) const EXPECTED: &str =
        "expected three lists with commas between them; each has up to four parts with dots between them";

    const EACH_MAX: usize = 4;

    pub(crate) fn parse(text: &str) -> Option<Self> {
        let list = |text: &str| {
            let parts: Vec<String> = text.split_terminator('.').map(str::to_owned).collect();
            (parts.len() <= Self::EACH_MAX && parts.iter().all(|part| is_part(part))).then_some(parts)
        };
        let lists: Option<Vec<_>> = text.split(',').map(list).collect();
        lists?.try_into().ok().map(Self)
    }

    /// Combines the candidates with the `reported` parts, and pairs each id with the keyed hash that the ledger stores.
    pub(crate) fn hashed(&self, api: &Api, license: LicenseId, reported: Option<&Parts>) -> Known {
        let reported = reported.filter(|parts| !parts.is_chosen).map(Parts::texts);
        Known(std::array::from_fn(|n| {
            let texts = (reported.and_then(|texts| texts[n]).into_iter()).chain(self.0[n].iter().map(String::as_str));
            let hashed = |text: &str| (text.to_owned(), api.lookup().part(license, text.as_bytes()));
            texts.map(hashed).collect()
        }))
    }
}

/// All hardware ids of a machine, by part, each with its keyed hash for one license.
#[derive(Default)]
pub(crate) struct Known([Vec<(String, Part)>; 3]);

impl Known {
    /// Whether an activation has any of these ids.
    pub(crate) fn shares_a_part(&self, hardware: Hardware) -> bool {
        (0..3).any(|n| self.matching(n, hardware).is_some())
    }

    /// Finds the machine's existing activation, and returns the parts to put into its permit. These are the
    /// activation's original parts where the machine still has them, and otherwise the reported ones.
    fn of_activation(
        &self,
        ledger: &Ledger,
        license: LicenseId,
        (reported, hashed): (&Parts, Hardware),
    ) -> Option<Parts> {
        let find = |hardware| ledger.activation_for(license, ActivationNo::new(0), hardware);
        let choices = |n: usize| self.0[n].iter().map(|(_, part)| Some(*part)).chain([None]);
        let all = choices(0).flat_map(|a| choices(1).flat_map(move |b| choices(2).map(move |c| Hardware([a, b, c]))));
        // If the machine has a system id, ignore activations that consist of only a disk or only an adapter. Those were
        // made in a container or on a board, and many installed systems can share such an id.
        let all = all
            .filter(|Hardware(parts)| parts[0].is_some() || parts.iter().flatten().count() > 1 || self.0[0].is_empty());
        let stored = find(hashed)
            .or_else(|| all.filter_map(find).min_by_key(|row| row.no))?
            .hardware;
        // An activation with a single part matches only hardware with a single part, so add no reported parts to it.
        let has_several = stored.0.iter().flatten().count() > 1;
        let text = |n: usize| {
            let original = self.matching(n, stored).map(|(text, _)| text.clone());
            original.or_else(|| reported.texts[n].clone().filter(|_| has_several))
        };
        Some(Parts {
            texts: std::array::from_fn(text),
            is_chosen: false,
        })
    }

    fn matching(&self, n: usize, hardware: Hardware) -> Option<&(String, Part)> {
        self.0[n].iter().find(|(_, part)| hardware.0[n] == Some(*part))
    }
}

/// The hardware parts to which a permit is bound.
pub(crate) struct Parts {
    texts: [Option<String>; 3],
    is_chosen: bool,
}

impl Parts {
    /// Returns the parts to use for a permit, and all ids of the machine. If the machine is already activated under
    /// some of the `candidates`, these replace the reported parts.
    pub(crate) async fn or_known(
        self,
        api: &Api,
        license: LicenseId,
        candidates: &Candidates,
    ) -> Result<(Self, Known), ApiError> {
        if candidates.0.iter().any(|ids| !ids.is_empty()) {
            api.cluster().barrier().await?;
        }
        Ok(self.or_known_here(api, license, candidates))
    }

    /// Like [`or_known`](Self::or_known), but reads this node's ledger without catching up first.
    pub(crate) fn or_known_here(self, api: &Api, license: LicenseId, candidates: &Candidates) -> (Self, Known) {
        let (known, reported) = (candidates.hashed(api, license, Some(&self)), self.hashed(api, license));
        if self.is_chosen || candidates.0.iter().all(Vec::is_empty) {
            return (self, known);
        }
        let found = api
            .cluster()
            .ledger(|ledger| known.of_activation(ledger, license, (&self, reported)));
        (found.unwrap_or(self), known)
    }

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
