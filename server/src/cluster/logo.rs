//! The vendor's logo. Only PNG and JPEG are accepted: SVG can contain scripts, and mail programs do not show it.

use axum::extract::State;
use axum::http::HeaderName;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ledger::document::Collection;
use ledger::id::encode_base32;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{Json, MaybeJson, Query};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_api::http::text::Handle;
use usher_node::documents::{self, Document, ONLY, Stored, Transaction};
use usher_notices::branding::Logo;
use utoipa::{IntoParams, ToSchema};

use super::branding::{Branding, shown};
use super::image::Image;

/// The maximum size of a logo. Encoded in base64, the image must fit into one command.
const BYTES_MAX: usize = 128 << 10;

/// The maximum width and height. A small file can describe a huge image, which every visitor's browser would decode.
const PIXELS_MAX: u32 = 4_096;

/// The image of the [`Logo`].
#[derive(Serialize, Deserialize)]
struct LogoFile {
    /// The image's bytes in base64.
    base64: String,
}

impl Document for LogoFile {
    const COLLECTION: Collection = Collection::named("logo_file");
}

/// The logo and its image, which are always written together.
fn stored(api: &Api) -> Option<(Stored<Logo>, Stored<LogoFile>)> {
    let (logo, mut file) = api
        .cluster()
        .ledger(|ledger| (documents::get(ledger, ONLY), documents::all(ledger)));
    logo.zip(file.next())
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct LogoQuery {
    /// The version from the branding's `logo_url`. If it is given, the image may be cached.
    v: Option<Handle>,
}

/// Get the logo. Requires no authentication.
#[utoipa::path(
    get, path = "/branding/logo", tag = "meta", params(LogoQuery),
    responses((status = 200, description = "The image.", content(("image/png"), ("image/jpeg")))),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(super) async fn get_logo(State(api): State<Api>, Query(query): Query<LogoQuery>) -> Result<Response, ApiError> {
    let (logo, file) = stored(&api).ok_or_else(|| ApiError::new(Code::NotFound, "No logo is set."))?;
    let bytes = STANDARD.decode(file.value.base64).map_err(ApiError::internal)?;
    let image = Image::of(&bytes).ok_or_else(|| ApiError::internal("the stored logo is not an image"))?;
    let is_current = query.v.as_deref() == Some(&logo.value.tag);
    let cache = if is_current {
        "public, max-age=31536000, immutable"
    } else {
        "no-store"
    };
    let headers = [
        (CONTENT_TYPE, image.media_type),
        (CACHE_CONTROL, cache),
        // Allow other origins, because webmail pages embed the logo.
        (HeaderName::from_static("cross-origin-resource-policy"), "cross-origin"),
    ];
    Ok((headers, bytes).into_response())
}

/// A new logo.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewLogo {
    /// A PNG or JPEG file in base64: at most 128 KiB, and 4,096 pixels on each side.
    #[schema(pattern = "^[A-Za-z0-9+/]*={0,2}$")]
    file: String,
}

fn checked(base64: &str) -> Result<Logo, String> {
    let bytes = STANDARD.decode(base64).map_err(|_| "expected an image in base64")?;
    if bytes.len() > BYTES_MAX {
        return Err(format!(
            "the image is too large; expected at most {} KiB",
            BYTES_MAX >> 10
        ));
    }
    let Image { width, height, .. } = Image::of(&bytes).ok_or("expected a complete PNG or JPEG image")?;
    if [width, height].iter().any(|side| !(1..=PIXELS_MAX).contains(side)) {
        return Err(format!(
            "the image has {width} by {height} pixels; expected 1 to {PIXELS_MAX} on each side"
        ));
    }
    let tag = encode_base32(&Sha256::digest(&bytes)[..10]);
    Ok(Logo { tag, width, height })
}

/// Set the logo.
#[utoipa::path(
    put, path = "/branding/logo", tag = "meta", request_body = NewLogo,
    responses((status = 200, description = "The updated branding.", body = Branding)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn set_logo(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewLogo, { 2 * BYTES_MAX }>,
) -> Result<Resource<Branding>, ApiError> {
    let base64 = request.value.file;
    let logo = checked(&base64).map_err(|problem| ApiError::field("file", problem))?;
    let (logo_read, file_read) = stored(&api).map(|(logo, file)| (logo.revision, file.revision)).unzip();
    let mut transaction = Transaction::default();
    transaction.put(ONLY, logo_read, &logo);
    transaction.put(ONLY, file_read, &LogoFile { base64 });
    transaction.audit("set_logo", None);
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(shown(&api))
}

/// Remove the logo.
#[utoipa::path(
    delete, path = "/branding/logo", tag = "meta",
    responses((status = 200, description = "The updated branding.", body = Branding)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn remove_logo(
    State(api): State<Api>,
    caller: Caller,
    _: MaybeJson<Nothing>,
) -> Result<Resource<Branding>, ApiError> {
    if let Some((logo, file)) = stored(&api) {
        let mut transaction = Transaction::default();
        transaction.delete(&logo).delete(&file).audit("remove_logo", None);
        caller.commit(&api, b"", transaction).await?;
    }
    Ok(shown(&api))
}
