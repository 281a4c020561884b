//! Shows and installs the endless certificate.

use axum::Json as Answer;
use axum::extract::State;
use serde::{Deserialize, Serialize};
use trust::verify_endless_certificate;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::text::Artefact;
use usher_api::http::time::Timestamp;
use usher_node::documents::Transaction;
use usher_node::endless::{Installed, Unusable};
use usher_node::signer::point;
use utoipa::ToSchema;

/// The certificate that allows the cluster to sign permits that never expire.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct EndlessCertificate {
    /// The codes of the products that the certificate covers. Empty if none is installed. A development server covers
    /// all products.
    products: Vec<String>,
    issued_at: Option<Timestamp>,
    /// Whether the cluster can sign under this certificate. If not, permits expire with the cluster's own certificate.
    is_usable: bool,
}

/// An endless certificate to install.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewEndlessCertificate {
    /// The result of `usher key certify --endless`.
    certificate: Artefact,
}

fn shown(api: &Api) -> EndlessCertificate {
    let roots = &api.roots();
    let installed = api
        .cluster()
        .ledger(Installed::of)
        .map(|stored| stored.value.certificate);
    let claims = installed
        .as_deref()
        .and_then(|text| verify_endless_certificate(text, roots).ok());
    let is_usable = installed.is_some_and(|text| api.signer().check_endless(text, roots).is_ok());
    if api.signer().has_root() && !is_usable {
        let products = api
            .cluster()
            .ledger(|ledger| ledger.products(None).map(|product| product.code.to_string()).collect());
        return EndlessCertificate {
            products,
            issued_at: None,
            is_usable: true,
        };
    }
    EndlessCertificate {
        products: claims
            .iter()
            .flat_map(|claims| &claims.products)
            .map(ToString::to_string)
            .collect(),
        issued_at: claims.map(|claims| Timestamp(point(claims.issued_at))),
        is_usable,
    }
}

/// Returns a warning with a remedy if applications cannot use permits under the installed certificate.
pub(super) fn warning(api: &Api) -> Option<String> {
    let installed = api.cluster().ledger(Installed::of)?.value.certificate;
    let roots = api.roots();
    let own = trust::verify_chain_undated(&api.signer().chain(), &roots).ok()?;
    let fault = match api.signer().check_endless(installed, &roots) {
        Ok(endless) if endless.claims.issuer == own.leaf().issuer => return None,
        Err(Unusable::AtSite) => return None,
        Ok(_) => {
            "is under another root key than the cluster's certificate, so builds without that key reject new permits"
        }
        Err(_) => "is not for this cluster and its root, so new permits end with the cluster's certificate",
    };
    Some(format!(
        "The endless certificate {fault}. Create a new one with `usher key certify --endless`, and install it with `usher key \
         install-endless`."
    ))
}

/// Get the products for which the cluster can issue endless permits.
#[utoipa::path(
    get, path = "/cluster/endless-certificate", tag = "cluster",
    responses((status = 200, description = "The certificate.", body = EndlessCertificate)),
)]
pub(crate) async fn get_endless_certificate(
    State(api): State<Api>,
    _: Caller,
    _: NoQuery,
) -> Answer<EndlessCertificate> {
    Answer(shown(&api))
}

/// Install an endless certificate. It replaces the previous one, and must cover every product with an endless plan.
#[utoipa::path(
    put, path = "/cluster/endless-certificate", tag = "cluster", request_body = NewEndlessCertificate,
    responses((status = 200, description = "The installed certificate.", body = EndlessCertificate)),
)]
pub(crate) async fn install_endless_certificate(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewEndlessCertificate>,
) -> Result<Answer<EndlessCertificate>, ApiError> {
    let refused = |problem: String| ApiError::field("certificate", problem);
    let checked = api
        .signer()
        .check_endless(request.value.certificate.to_string(), &api.roots());
    let endless = checked.map_err(|unusable| refused(unusable.to_string()))?;
    let (revision, left_out) = api.cluster().ledger(|ledger| {
        let is_endless = |plan| {
            ledger
                .activation_terms(plan)
                .is_some_and(|terms| terms.offline_for.is_none())
        };
        let plans = ledger.plans(None).filter(|plan| is_endless(plan.id));
        let mut codes = plans.filter_map(|plan| Some(ledger.product(plan.product)?.code.clone()));
        let left_out = codes.find(|code| {
            !endless
                .claims
                .products
                .iter()
                .any(|covered| covered.as_str() == &**code)
        });
        (Installed::of(ledger).map(|stored| stored.revision), left_out)
    });
    if let Some(product) = left_out {
        return Err(refused(format!(
            "it does not name {product}, which has a plan that runs offline forever"
        )));
    }
    let mut transaction = Transaction::default();
    let certificate = endless.certificate;
    transaction
        .put(Installed::ID, revision, &Installed { certificate })
        .audit("install_endless_certificate", None);
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(Answer(shown(&api)))
}
