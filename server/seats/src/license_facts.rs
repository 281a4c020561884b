//! What an acquire must know about its license before it is proposed. All of it comes from one read of the ledger.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::LicenseId;
use ledger::time::At;
use usher_api::Api;
use usher_api::http::activation_refusals::{client_too_old, variables_not_allowed, wrong_product};
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;

use crate::activations::hardware::Reported;
use crate::headers::{ClientHeaders, Protocol};
use crate::refusal::lists_machines;
use crate::{Owner, signing_time};

#[allow(clippy::struct_excessive_bools, reason = "independent facts about one license")]
pub(crate) struct LicenseFacts {
    pub(crate) id: LicenseId,
    /// The cluster clock at the time of the read.
    pub(crate) at: At,
    pub(crate) owner: Owner,
    /// The product's code and name.
    product: Option<(Arc<str>, Arc<str>)>,
    has_activations: bool,
    is_trial: bool,
    lists_machines: bool,
    refuses_variables: bool,
    /// Whether the client takes only small tokens, and the license needs a large one.
    is_client_too_old: bool,
}

impl LicenseFacts {
    pub(crate) fn read(api: &Api, ledger: &Ledger, license: &License, protocol: Protocol) -> Self {
        let product = ledger.plan(license.plan).and_then(|plan| ledger.product(plan.product));
        let activations = ledger.activation_terms(license.plan);
        Self {
            id: license.id,
            at: signing_time(api, ledger),
            owner: Owner::of(ledger, license),
            product: product.map(|product| (Arc::clone(&product.code), Arc::clone(&product.name))),
            has_activations: activations.is_some(),
            is_trial: activations.is_some_and(|terms| terms.trial.is_some()),
            lists_machines: activations.is_some() && lists_machines(ledger, license.id),
            refuses_variables: ledger.plan_settings(license.plan).refuses_chosen_fingerprints,
            is_client_too_old: protocol == Protocol::First && !ledger.fits_small_token(license.id),
        }
    }

    /// Whether this client gets a permit instead of a session, if it reports its hardware.
    pub(crate) fn gives_permit(&self, headers: &ClientHeaders) -> bool {
        self.has_activations && headers.protocol == Protocol::Second
    }

    /// Rejects a key for another product, and requests that the license does not allow for this client.
    pub(crate) fn check_client(&self, headers: &ClientHeaders) -> Result<(), ApiError> {
        if let Some((wanted, (code, name))) = headers.product.as_deref().zip(self.product.as_ref())
            && wanted != &**code
        {
            return Err(wrong_product(name));
        }
        if headers.needs_all_accounts && (self.is_trial || !self.has_activations) {
            let detail = "This license is a trial or has floating seats, so it cannot be activated for all accounts.";
            return Err(ApiError::new(Code::Forbidden, detail));
        }
        // Plain clients do not send `Usher-From-Variables`. Assume that they use a variable, unless they send measured
        // parts.
        let is_measured = matches!(headers.hardware, Some(Reported::Measured(_)));
        if self.refuses_variables && headers.is_from_variables.unwrap_or(!is_measured) {
            return Err(variables_not_allowed());
        }
        if self.is_client_too_old {
            return Err(client_too_old());
        }
        if self.gives_permit(headers) && headers.replace.is_some() && !self.lists_machines {
            let detail =
                "Computers of this license cannot be replaced from the application. Ask the license's administrator.";
            return Err(ApiError::new(Code::Forbidden, detail));
        }
        Ok(())
    }
}
