//! The vendor's branding.

use std::sync::Arc;

use crate::catalogue::{Branding, SetBranding};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::check_version;
use crate::validate;

impl Ledger {
    pub(crate) fn set_branding(&mut self, set: &SetBranding) -> Result<Outcome, Rejection> {
        let SetBranding {
            if_version,
            name,
            colour,
            support,
        } = set;
        validate::optional(name.as_deref(), |name| validate::text("name", name))?;
        validate::optional(colour.as_deref(), validate::colour)?;
        validate::optional(support.as_deref(), validate::support)?;
        let before = self.branding().version;
        check_version(Kind::Branding, *if_version, before)?;
        let version = before.saturating_add(1);
        self.branding.put(Branding {
            name: name.as_ref().map(Arc::clone),
            colour: colour.as_ref().map(Arc::clone),
            support: support.as_ref().map(Arc::clone),
            version,
        });
        Ok(Outcome::Changed { version })
    }
}
