//! Strict parsing of requests: nothing is guessed or ignored, and every error names its field.

use axum::body::Bytes;
use axum::extract::{FromRequest, FromRequestParts, Path, Request};
use axum::http::header::{CONTENT_ENCODING, CONTENT_TYPE};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, Uri};
use percent_encoding::percent_decode_str;
use serde::de::value::MapAccessDeserializer;
use serde::de::{DeserializeOwned, IgnoredAny, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use zeroize::Zeroizing;

use super::buffered::read_body;
use super::code::Code;
use super::problem::ApiError;
use crate::{Api, ApiState};

/// The maximum body size of most calls.
pub(crate) const BODY_BYTES_MAX: usize = 64 * 1024;

/// How many characters of the client's text an error message repeats.
const ECHO_MAX: usize = 64;

/// A JSON body: an object without unknown members. `bytes` is the raw body, used to recognise repeated requests.
#[derive(Debug)]
pub struct Json<T, const BYTES_MAX: usize = BODY_BYTES_MAX, const IS_FREQUENT: bool = false> {
    pub value: T,
    pub bytes: Bytes,
}

/// The body of a frequent call, such as a heartbeat. It is first parsed without tracking field paths for errors, which
/// is faster. Other calls do not use this fast path, because a second parser doubles the generated code of each type.
pub type FrequentJson<T, const BYTES_MAX: usize = BODY_BYTES_MAX> = Json<T, BYTES_MAX, true>;

/// A JSON body whose members are all optional. The body itself can be left out.
#[derive(Debug)]
pub struct MaybeJson<T> {
    pub value: T,
    pub bytes: Bytes,
}

/// A query string without unknown parameters.
#[derive(Debug)]
pub struct Query<T>(pub T);

/// The variable part of a path, decoded. A malformed id gets the same response as an unknown one. `QUERY` is true if
/// the call also reads a [`Query`]; otherwise a query string is rejected.
#[derive(Debug)]
pub struct InPath<const QUERY: bool = false>(pub String);

/// Rejects a query string, for calls without another extractor that does so.
#[derive(Debug)]
pub struct NoQuery;

impl<S, T, const BYTES_MAX: usize, const IS_FREQUENT: bool> FromRequest<S> for Json<T, BYTES_MAX, IS_FREQUENT>
where
    S: ApiState,
    T: DeserializeOwned,
{
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> Result<Self, ApiError> {
        let bytes = required_body(request, BYTES_MAX, state.api()).await?;
        if IS_FREQUENT && let Ok(Object(value)) = serde_json::from_slice(&bytes) {
            return Ok(Self { value, bytes });
        }
        parse_json(&bytes).map(|value| Self { value, bytes })
    }
}

impl<S: ApiState, T: DeserializeOwned + Default> FromRequest<S> for MaybeJson<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> Result<Self, ApiError> {
        let bytes = optional_body(request, state.api()).await?;
        let value = if bytes.is_empty() {
            T::default()
        } else {
            parse_json(&bytes)?
        };
        Ok(Self { value, bytes })
    }
}

async fn required_body(request: Request, bytes_max: usize, api: &Api) -> Result<Bytes, ApiError> {
    refuse_query(request.uri())?;
    require_json(request.headers())?;
    read_body(request, bytes_max, api).await
}

async fn optional_body(request: Request, api: &Api) -> Result<Bytes, ApiError> {
    refuse_query(request.uri())?;
    let typed = require_json(request.headers());
    let bytes = read_body(request, BODY_BYTES_MAX, api).await?;
    if !bytes.is_empty() {
        typed?;
    }
    Ok(bytes)
}

impl<S: ApiState, T: DeserializeOwned> FromRequestParts<S> for Query<T> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
        let query = parts.uri.query().unwrap_or_default();
        // The parser would replace invalid bytes with other characters.
        if percent_decode_str(query).decode_utf8().is_err() {
            return Err(ApiError::field("query", "not valid UTF-8"));
        }
        let pairs = serde_urlencoded::Deserializer::new(form_urlencoded::parse(query.as_bytes()));
        serde_path_to_error::deserialize(pairs).map(Self).map_err(|error| {
            let path = error.path().to_string();
            field_error(&path, &error.into_inner().to_string())
        })
    }
}

impl<S: ApiState> FromRequestParts<S> for NoQuery {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
        refuse_query(&parts.uri).map(|()| Self)
    }
}

impl<S: ApiState, const QUERY: bool> FromRequestParts<S> for InPath<QUERY> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        if !QUERY {
            refuse_query(&parts.uri)?;
        }
        let Path(text) = Path::<String>::from_request_parts(parts, state)
            .await
            .map_err(|_| ApiError::new(Code::NotFound, "Not found: the path is not valid UTF-8."))?;
        Ok(Self(text))
    }
}

/// Returns a header's value. A duplicate header is rejected, because a proxy might have used the other value.
pub fn only<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Result<Option<&'a HeaderValue>, ApiError> {
    let mut values = headers.get_all(name).into_iter();
    let first = values.next();
    if values.next().is_some() {
        return Err(ApiError::field(in_words(name), "given twice; send it once"));
    }
    Ok(first)
}

fn text(value: Option<&HeaderValue>) -> &str {
    value.and_then(|value| value.to_str().ok()).unwrap_or_default()
}

/// A header's name with the usual capitals, such as `Content-Type`.
fn in_words(name: &HeaderName) -> String {
    let capital = |word: &str| format!("{}{}", word[..1].to_ascii_uppercase(), &word[1..]);
    name.as_str().split('-').map(capital).collect::<Vec<_>>().join("-")
}

/// Rejects a query string on a call that has no parameters, instead of silently ignoring it.
fn refuse_query(uri: &Uri) -> Result<(), ApiError> {
    let first = form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes()).next();
    first.map_or(Ok(()), |(name, _)| {
        Err(ApiError::field(
            echo(&name),
            "unknown parameter; this call has no query parameters",
        ))
    })
}

fn require_json(headers: &HeaderMap) -> Result<(), ApiError> {
    let coding = text(only(headers, &CONTENT_ENCODING)?);
    if !coding.is_empty() && !coding.eq_ignore_ascii_case("identity") {
        let problem = format!("the body is compressed with {}; send it uncompressed", echo(coding));
        return Err(ApiError::field("Content-Encoding", problem).status(StatusCode::UNSUPPORTED_MEDIA_TYPE));
    }
    let kind = text(only(headers, &CONTENT_TYPE)?);
    let kind = kind.split(';').next().unwrap_or_default().trim();
    if kind.eq_ignore_ascii_case("application/json") {
        return Ok(());
    }
    let problem = match kind {
        "" => "missing; send `Content-Type: application/json`".to_owned(),
        other => format!("the body is {}; send `application/json`", echo(other)),
    };
    Err(ApiError::field("Content-Type", problem).status(StatusCode::UNSUPPORTED_MEDIA_TYPE))
}

/// A value that must be a JSON object. Serde's derived implementations also accept an array of values in field order,
/// which no client intends.
#[derive(Debug)]
pub struct Object<T>(pub T);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Object<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        object(deserializer).map(Self)
    }
}

/// Parses a nested value that must be an object.
pub(crate) fn object<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<T, D::Error> {
    struct ObjectVisitor<T>(std::marker::PhantomData<T>);

    impl<'de, T: Deserialize<'de>> Visitor<'de> for ObjectVisitor<T> {
        type Value = T;

        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("an object")
        }

        fn visit_map<A: MapAccess<'de>>(self, members: A) -> Result<T, A::Error> {
            T::deserialize(MapAccessDeserializer::new(members))
        }
    }

    deserializer.deserialize_map(ObjectVisitor(std::marker::PhantomData))
}

/// Parses an optional nested value that must be an object or `null`.
pub fn maybe_object<'de, D, T>(deserializer: D) -> Result<Option<T>, D::Error>
where
    D: Deserializer<'de>,
    T: Deserialize<'de>,
{
    Ok(Option::<Object<T>>::deserialize(deserializer)?.map(|Object(value)| value))
}

/// Parses a JSON object.
fn parse_json<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, ApiError> {
    parse_utf8(bytes).or_else(|error| parse_utf8(in_utf8(bytes, error)?.as_bytes()))
}

fn parse_utf8<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, ApiError> {
    let mut parser = serde_json::Deserializer::from_slice(bytes);
    match serde_path_to_error::deserialize(&mut parser) {
        Ok(Object(value)) => parser.end().map(|()| value).map_err(not_json),
        Err(error) => Err(explain(bytes, error)),
    }
}

/// Converts a body with a byte order mark, as Windows editors save it, to plain UTF-8. Returns the
/// original `error` if the body needs no conversion.
fn in_utf8(bytes: &[u8], error: ApiError) -> Result<Zeroizing<String>, ApiError> {
    match pasted::decode(bytes, None) {
        Ok(text) if text.as_bytes() == bytes => Err(error),
        Ok(text) => Ok(text),
        Err(fault) => Err(not_json(format_args!("it {fault}"))),
    }
}

fn explain(bytes: &[u8], error: serde_path_to_error::Error<serde_json::Error>) -> ApiError {
    // Serde reports an enum value of the wrong type as a syntax error. Parse the text again without a type to find out
    // whether the syntax is really invalid.
    match serde_json::from_slice::<IgnoredAny>(bytes) {
        Err(syntax) => not_json(syntax),
        Ok(_) => field_error(&error.path().to_string(), &error.into_inner().to_string()),
    }
}

fn not_json(why: impl std::fmt::Display) -> ApiError {
    ApiError::field("body", format!("not valid JSON: {why}"))
}

/// Converts serde's `message` about the value at `path` into an error that names the field.
fn field_error(path: &str, message: &str) -> ApiError {
    let message = without_position(message);
    let within = |field: &str| match path {
        "." | "" => field.to_owned(),
        path => format!("{path}.{field}"),
    };
    if let Some((field, _)) = message
        .strip_prefix("missing field `")
        .and_then(|rest| rest.split_once('`'))
    {
        return ApiError::field(within(field), "missing; it is required");
    }
    if let Some((field, rest)) = message
        .strip_prefix("unknown field `")
        .and_then(|rest| rest.split_once('`'))
    {
        let known = rest.strip_prefix(", expected ").unwrap_or("none");
        // The path, if there is one, already includes the unknown field.
        let parent = path
            .strip_suffix(field)
            .map_or(path, |parent| parent.trim_end_matches('.'));
        let at = if matches!(parent, "" | ".") {
            field.to_owned()
        } else {
            format!("{parent}.{field}")
        };
        return ApiError::field(echo(&at), format!("unknown; expected {known}"));
    }
    if let Some((field, _)) = message
        .strip_prefix("duplicate field `")
        .and_then(|rest| rest.split_once('`'))
    {
        let at = if path.ends_with(field) {
            path.to_owned()
        } else {
            within(field)
        };
        return ApiError::field(at, "given twice; send it once");
    }
    let at = if matches!(path, "" | "." | "?") { "body" } else { path };
    let message = match message.rsplit_once(", expected ") {
        _ if message == "expected value" => "wrong type".to_owned(),
        Some((found, "u8")) => whole(found, u8::MAX),
        Some((found, "u16")) => whole(found, u16::MAX),
        Some((found, "u32")) => whole(found, u32::MAX),
        Some((found, "u64" | "usize")) => whole(found, u64::MAX),
        _ => message.to_owned(),
    };
    ApiError::field(echo(at), echo_long(&message))
}

/// Describes the range of an integer type.
fn whole(found: &str, max: impl std::fmt::Display) -> String {
    format!("{found}, expected a whole number from 0 to {max}")
}

/// Removes the line and column, which do not help users whose JSON is generated.
fn without_position(message: &str) -> &str {
    message.rsplit_once(" at line ").map_or(message, |(message, _)| message)
}

/// Shortens a client's text for use in an error message.
pub fn echo(text: &str) -> String {
    pasted::shortened(text, ECHO_MAX)
}

fn echo_long(text: &str) -> String {
    pasted::shortened(text, 4 * ECHO_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[allow(dead_code, reason = "the test only checks whether parsing succeeds")]
    struct Outer {
        name: String,
        #[serde(default)]
        ids: Vec<u32>,
        #[serde(default, deserialize_with = "maybe_object")]
        inner: Option<Inner>,
        kind: Option<Kind>,
    }

    #[derive(Debug, Deserialize)]
    #[serde(rename_all = "snake_case")]
    enum Kind {
        First,
        Second,
    }

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    #[allow(dead_code, reason = "the test only checks whether parsing succeeds")]
    struct Inner {
        count: u32,
    }

    fn error_of(body: &str) -> (String, String) {
        let error = parse_json::<Outer>(body.as_bytes()).unwrap_err();
        let [error] = &error.problem("r").errors[..] else {
            panic!("{body}: expected one field error")
        };
        (error.field.clone(), error.problem.clone())
    }

    #[test]
    fn every_error_names_its_field() {
        let names = |body: &str| error_of(body).0;
        assert_eq!(names("{}"), "name");
        assert_eq!(names(r#"{"name": 5}"#), "name");
        assert_eq!(names(r#"{"name": 1e999}"#), "name");
        assert_eq!(names(r#"{"name": "a", "kind": [1]}"#), "kind");
        assert_eq!(names(r#"{"name": "a", "kind": "third"}"#), "kind");
        assert_eq!(names(r#"{"name": "a", "name": "b"}"#), "name");
        assert_eq!(names(r#"{"name": "a", "nmae": "b"}"#), "nmae");
        assert_eq!(names(r#"{"name": "a", "ids": [1, -1]}"#), "ids[1]");
        assert_eq!(names(r#"{"name": "a", "inner": {}}"#), "inner.count");
        assert_eq!(names(r#"{"name": "a", "inner": {"count": 1.5}}"#), "inner.count");
        assert_eq!(
            names(r#"{"name": "a", "inner": {"count": 1, "more": 2}}"#),
            "inner.more"
        );
        assert_eq!(
            names(r#"{"name": "a", "inner": {"count": 1, "count": 2}}"#),
            "inner.count"
        );
    }

    #[test]
    fn an_out_of_range_number_reports_the_range() {
        for number in ["-1", "1.5", "4294967296"] {
            let (field, problem) = error_of(&format!(r#"{{"name": "a", "inner": {{"count": {number}}}}}"#));
            assert_eq!(field, "inner.count");
            assert!(
                problem.ends_with("expected a whole number from 0 to 4294967295"),
                "{problem}"
            );
        }
    }

    #[test]
    fn arrays_in_place_of_objects_are_rejected() {
        assert_eq!(error_of(r#"["a"]"#).0, "body");
        assert_eq!(error_of(r#"{"name": "a", "inner": [1]}"#).0, "inner");
    }

    #[test]
    fn a_body_may_have_a_byte_order_mark_or_be_utf_16() {
        let body = "\u{feff}{\"name\": \"Größe\"}";
        let utf16: Vec<u8> = body.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [body.as_bytes(), &utf16] {
            assert_eq!(parse_json::<Outer>(bytes).unwrap().name, "Größe");
        }
        let error = parse_json::<Outer>(b"{\"name\": \"Gr\xf6\xdfe\"}").unwrap_err();
        assert!(error.problem("r").detail.contains("is not saved as UTF-8"));
    }

    #[test]
    fn invalid_json_is_reported_as_such() {
        for body in [
            "",
            "{",
            "nul",
            "{\"name\": \"\u{1}\"}",
            "{} {}",
            "{\"name\": \"a\"} 1",
            "{\"name\": 1.}",
        ] {
            let (field, problem) = error_of(body);
            assert_eq!(field, "body", "{body}");
            assert!(problem.starts_with("not valid JSON: "), "{body}: {problem}");
        }
    }

    #[test]
    fn deep_nesting_is_rejected_without_a_stack_overflow() {
        let deep = format!(r#"{{"name": {}{}}}"#, "[".repeat(30_000), "]".repeat(30_000));
        // The JSON is valid, and the parser skips it without recursion.
        assert_eq!(error_of(&deep).0, "name");
    }

    #[test]
    fn a_long_field_name_is_shortened() {
        let (field, _) = error_of(&format!(r#"{{"name": "a", "{}": 1}}"#, "x".repeat(5_000)));
        assert_eq!(field.chars().count(), ECHO_MAX + 1);
    }
}
