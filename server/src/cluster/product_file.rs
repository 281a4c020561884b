//! The file that a vendor embeds in an application.

use axum::extract::State;
use ledger::Ledger;
use ledger::outcome::Kind;
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::InPath;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::Resource;
use usher_licenses::catalogue::products::named;
use usher_licenses::catalogue::trial_key;
use usher_node::pem;
use usher_notices::mail::public_url;
use utoipa::ToSchema;

use super::root_keys::RootKeys;

/// What an application needs to get a seat. Nothing in it is secret.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ProductFile {
    /// The product's code.
    product: String,
    /// The addresses of the server.
    urls: Vec<String>,
    /// The prefix of the application's environment variables: it reads `PREFIX_USHER_URL` instead of `USHER_URL`, and
    /// so on.
    variable_prefix: String,
    /// The key of the product's newest trial that is not archived.
    #[serde(skip_serializing_if = "Option::is_none")]
    trial_key: Option<String>,
    root: RootKeys,
    /// The cluster's CA certificate in PEM, if the API uses TLS. Applications trust it in addition to the system's CAs.
    /// It has no line breaks, so that the product file contains no backslash and can be pasted into source code.
    #[serde(skip_serializing_if = "Option::is_none")]
    ca: Option<String>,
}

/// Get a product's file, which every SDK takes as the option `product_file`.
#[utoipa::path(
    get, path = "/products/{id}/file", tag = "catalogue",
    params(("id" = String, Path, description = "The product's id or code.")),
    responses((status = 200, description = "The file's content.", body = ProductFile)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_product_file(
    State(api): State<Api>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Resource<ProductFile>, ApiError> {
    let id = named(&api, &text).await?;
    let read = |ledger: &Ledger| Some((ledger.product(id)?.clone(), urls(ledger)));
    let (product, urls) = api.cluster().ledger(read).ok_or_else(|| not_found(Kind::Product))?;
    let trial = api
        .cluster()
        .ledger(|ledger| trial_key::of_product(api.lookup(), ledger, id));
    let config = api.config();
    Ok(Resource::plain(ProductFile {
        product: product.code.to_string(),
        urls,
        variable_prefix: product.key_prefix.to_string(),
        trial_key: trial.map(|key| key.reveal().to_owned()),
        root: RootKeys::of(&api)?,
        ca: config
            .tls
            .then(|| pem::certificate(&config.authority.certificate).replace('\n', "")),
    }))
}

/// Returns the URLs for the product file: the cluster's public URL, or the URLs of all nodes if the public URL is just
/// one node's own.
fn urls(ledger: &Ledger) -> Vec<String> {
    let members = ledger.nodes().filter(|node| node.removed_at.is_none());
    let mut nodes: Vec<String> = members
        .map(|node| node.api_url.trim_end_matches('/').to_owned())
        .collect();
    nodes.dedup();
    let public = public_url(ledger);
    if nodes.contains(&public) { nodes } else { vec![public] }
}
