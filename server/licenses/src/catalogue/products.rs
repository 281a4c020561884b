//! Products.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::{CreateProduct, UpdateProduct};
use ledger::command::Command;
use ledger::id::ProductId;
use ledger::outcome::Kind;
use pasted::name;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::auth::steps::Steps;
use usher_api::http::extract::{InPath, Json, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::link::Link;
use usher_api::http::page::{Limit, Page, contains, list};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Edit, Resource, SeenVersion};
use usher_api::http::text::{ActivationText, KeyPrefix, Name, Search, ShortName, WebAddress};
use usher_api::http::time::Timestamp;
use utoipa::{IntoParams, ToSchema};

use super::activation::Activation;

/// A licensed product.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Product {
    id: id::ProductId,
    /// A unique short name for tokens, commands and URLs.
    code: String,
    /// The display name.
    name: String,
    /// The prefix of the product's license keys.
    key_prefix: String,
    /// The page where customers renew licenses. Shown when an expired license is used. The default is the portal.
    renewal_url: Option<String>,
    /// Where customers download the product.
    download_url: Option<String>,
    /// Instructions for using the key, with `{key}` as a placeholder. `null` means "Enter this key in", followed by the
    /// product's name.
    activation_text: Option<String>,
    created_at: Timestamp,
    /// Starts at 1 and increases with every change. Also sent as `ETag`.
    version: u32,
}

impl Product {
    fn of(ledger: &Ledger, product: &ledger::catalogue::Product) -> Self {
        let activation = Activation::of(ledger, product.id);
        Self {
            id: Id(product.id),
            code: product.code.to_string(),
            name: product.name.to_string(),
            key_prefix: product.key_prefix.to_string(),
            renewal_url: product.renewal_url.as_deref().map(str::to_owned),
            download_url: activation.download_url,
            activation_text: activation.text,
            created_at: Timestamp(product.created_at),
            version: product.version,
        }
    }
}

/// A product to create.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewProduct {
    code: ShortName,
    name: Name,
    key_prefix: KeyPrefix,
    renewal_url: Option<WebAddress>,
    /// Where customers download the product.
    #[serde(default)]
    #[schema(value_type = Option<WebAddress>)]
    download_url: Edit<Link>,
    #[serde(default)]
    #[schema(value_type = Option<ActivationText>)]
    activation_text: Edit<ActivationText>,
}

/// Changes to a product. Omitted fields are not changed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ProductChange {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    name: Option<Name>,
    /// The page where customers renew licenses; `null` removes it.
    #[serde(default)]
    #[schema(value_type = Option<WebAddress>)]
    renewal_url: Edit<WebAddress>,
    /// Where customers download the product; `null` removes the link.
    #[serde(default)]
    #[schema(value_type = Option<WebAddress>)]
    download_url: Edit<Link>,
    /// Instructions for using the key; `null` restores the default text.
    #[serde(default)]
    #[schema(value_type = Option<ActivationText>)]
    activation_text: Edit<ActivationText>,
}

/// Filters for the list of products.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ProductQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(value_type = Option<id::ProductId>)]
    cursor: Option<id::ProductId>,
    /// Only products whose code or name contains this text.
    search: Option<Search>,
}

/// Finds a product by its id or code.
pub(crate) fn product_id(ledger: &Ledger, text: &str) -> Option<ProductId> {
    let text = name(text);
    let by_id = text.parse().ok().and_then(|id| ledger.product(id));
    by_id.or_else(|| ledger.product_by_code(text)).map(|product| product.id)
}

fn shown(api: &Api, id: ProductId) -> Result<Resource<Product>, ApiError> {
    let product = api
        .cluster()
        .ledger(|ledger| ledger.product(id).map(|product| Product::of(ledger, product)));
    let product = product.ok_or_else(|| not_found(Kind::Product))?;
    let version = product.version;
    Ok(Resource::at_version(product, version))
}

pub async fn named(api: &Api, text: &str) -> Result<ProductId, ApiError> {
    api.cluster().barrier().await?;
    api.cluster()
        .ledger(|ledger| product_id(ledger, text))
        .ok_or_else(|| not_found(Kind::Product))
}

/// List products, in id order.
#[utoipa::path(
    get, path = "/products", tag = "catalogue", params(ProductQuery),
    responses((status = 200, description = "A page of products.", body = Page<Product>)),
)]
pub(crate) async fn list_products(
    State(api): State<Api>,
    _: Caller,
    Query(query): Query<ProductQuery>,
) -> Result<Answer<Page<Product>>, ApiError> {
    let search = query.search.as_deref().unwrap_or_default();
    let matches =
        |product: &ledger::catalogue::Product| contains(&product.code, search) || contains(&product.name, search);
    list(&api, query.limit, query.cursor, |ledger, product| {
        matches(product).then(|| Product::of(ledger, product))
    })
    .await
}

/// Create a product.
#[utoipa::path(
    post, path = "/products", tag = "catalogue", request_body = NewProduct,
    responses((status = 201, description = "The product.", body = Product)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_product(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewProduct>,
) -> Result<Resource<Product>, ApiError> {
    let id = ProductId::from_bytes(caller.derive(&api, "id"));
    let new = request.value;
    let activation = Activation::edit(&api, id, new.download_url, new.activation_text)?;
    let command = Command::CreateProduct(CreateProduct {
        id,
        code: new.code.into(),
        name: new.name.into(),
        key_prefix: new.key_prefix.into(),
        renewal_url: new.renewal_url.map(Into::into),
    });
    Steps::of(&api, &caller, &request.bytes)
        .extended(command, activation)
        .await?;
    Ok(shown(&api, id)?.created(&format!("/products/{id}")))
}

/// Get a product.
#[utoipa::path(
    get, path = "/products/{id}", tag = "catalogue",
    params(("id" = String, Path, description = "The product's id or code.")),
    responses((status = 200, description = "The product.", body = Product)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_product(
    State(api): State<Api>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Resource<Product>, ApiError> {
    let id = named(&api, &text).await?;
    shown(&api, id)
}

/// Change a product.
#[utoipa::path(
    patch, path = "/products/{id}", tag = "catalogue", request_body = ProductChange,
    params(("id" = String, Path, description = "The product's id or code.")),
    responses((status = 200, description = "The updated product.", body = Product)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn change_product(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<ProductChange>,
) -> Result<Resource<Product>, ApiError> {
    let id = named(&api, &text).await?;
    let change = request.value;
    let activation = Activation::edit(&api, id, change.download_url, change.activation_text)?;
    let command = Command::UpdateProduct(UpdateProduct {
        id,
        if_version: seen.or(change.if_version),
        name: change.name.map(Into::into),
        renewal_url: change.renewal_url.into_command(),
    });
    Steps::of(&api, &caller, &request.bytes)
        .extended(command, activation)
        .await?;
    shown(&api, id)
}
