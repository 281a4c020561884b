//! The audit log: every change, grant, refusal and end, in the order of its hash tree.

mod changes;
mod export;
mod meters;
mod names;
pub(crate) mod record;
mod sharing;
mod statements;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Range;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf, AuditRecord};
use serde::{Deserialize, Deserializer, Serialize};
use storage::checkpoint::{Gone, StateFile};
use usher_api::Api;
use usher_api::auth::access::Vendor::Auditor;
use usher_api::auth::access::staff;
use usher_api::auth::caller::{Caller, actor_text};
use usher_api::http::extract::Query;
use usher_api::http::page::Limit;
use usher_api::http::problem::ApiError;
use usher_api::http::sort_key::Order;
use usher_api::http::text::{Handle, digits, read_text};
use usher_api::http::time::{Timestamp, end, since};
use usher_api::routes::{Routes, routes};
use utoipa::openapi::{KnownFormat, ObjectBuilder, RefOr, Schema, SchemaFormat, Type};
use utoipa::{IntoParams, PartialSchema, ToSchema};

use record::Record;

pub(crate) use record::EventKind;

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(list_audit), staff(Auditor))
        .protected(routes!(export::create_audit_checkpoint), staff(Auditor))
        .protected(routes!(export::export_audit), staff(Auditor))
}

/// A record as an export of the audit log shows it.
pub fn exported(record: &AuditRecord) -> Result<serde_json::Value, ApiError> {
    serde_json::to_value(Record::decode(record).map_err(ApiError::internal)?).map_err(ApiError::internal)
}

/// Records of the audit log.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AuditPage {
    /// The records, in order.
    items: Vec<Record>,
    /// The value of `after` for the next page, if the oldest records come first; `null` at the end.
    next_after: Option<u64>,
    /// The value of `before` for the next page, if the newest records come first; `null` at the beginning.
    next_before: Option<u64>,
    /// The hashes of deleted records between and before the items, to verify the tree offline. Only present if all
    /// records are listed, the oldest first.
    hashes: Vec<Subtree>,
    /// Ended sessions, refusals and sign-ins before this time were deleted. `null` if none were.
    kept_from: Option<Timestamp>,
    /// The number of records, including deleted ones.
    size: u64,
    /// The root of the RFC 6962 tree, in hexadecimal.
    root: String,
}

/// The hash of a complete subtree of the RFC 6962 tree whose records were deleted.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Subtree {
    /// The index of the subtree's first record.
    index: u64,
    /// The number of records in the subtree: a power of two.
    leaves: u64,
    /// The hash, in hexadecimal.
    hash: String,
}

impl Subtree {
    fn of(gone: &Gone) -> Self {
        Self {
            index: gone.first,
            leaves: gone.end() - gone.first,
            hash: gone.hash.to_string(),
        }
    }
}

/// Filters for the audit log.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct AuditQuery {
    /// The maximum number of records per page.
    #[serde(default)]
    limit: Limit,
    /// Only records after this `index`. Default: from the beginning.
    #[param(value_type = Option<After>)]
    after: Option<After>,
    /// Only records before this `index`. Default: up to the end.
    #[param(value_type = Option<After>)]
    before: Option<After>,
    /// Whether the oldest or the newest records come first.
    #[serde(default)]
    order: Order,
    /// Only this type of event.
    event: Option<EventKind>,
    /// Only records of this command, such as `create_license`.
    command: Option<Handle>,
    /// Only actions of this actor: the id of a person or an API token, `client` or `system`.
    actor: Option<Handle>,
    /// Only records about the object with this id: a license, session, holder, or a changed object. The id of a
    /// customer includes the customer's licenses.
    about: Option<Handle>,
    /// Only records at or after this time.
    #[param(value_type = Option<Timestamp>)]
    from: Option<Timestamp>,
    /// Only records before this time.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    to: Option<Timestamp>,
    /// Whether sign-ins and sign-outs are included.
    #[serde(default = "included")]
    sign_ins: bool,
    /// The licenses of the customer in `about`.
    #[serde(skip)]
    #[param(ignore)]
    licenses: BTreeSet<String>,
}

fn included() -> bool {
    true
}

/// The commands that `sign_ins` excludes.
const SIGN_INS: [&str; 3] = ["sign_in", "sign_in_by_provider", "sign_out"];

impl AuditQuery {
    /// Whether all records are listed.
    fn is_all(&self) -> bool {
        self.event.is_none()
            && self.command.is_none()
            && self.actor.is_none()
            && self.about.is_none()
            && self.from.is_none()
            && self.to.is_none()
            && self.sign_ins
    }

    fn is_about(&self, record: &Record) -> bool {
        let mut ids = [&record.subject, &record.license, &record.holder].into_iter().flatten();
        self.about
            .as_deref()
            .is_none_or(|wanted| ids.any(|id| *id == *wanted || self.licenses.contains(id)))
    }
}

/// A query parameter that is the index of a record.
#[derive(Debug, Clone, Copy)]
pub struct After(u64);

/// The number of records that are read together.
const CHUNK: usize = 1_000;

/// The maximum number of hashes per page. Between two records there are at most about 60.
const HASHES_MAX: usize = 20_000;

/// The maximum number of records that one call reads.
const LOOKED_AT_MAX: usize = 10_000;

/// The maximum in the OpenAPI document: that of a signed 64-bit integer.
const AFTER_MAX: u64 = i64::MAX.unsigned_abs();

impl<'de> Deserialize<'de> for After {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            digits(text)
                .filter(|index| *index <= AFTER_MAX)
                .map(Self)
                .ok_or("expected the index of a record: a whole number")
        })
    }
}

impl PartialSchema for After {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::Integer)
            .format(Some(SchemaFormat::KnownFormat(KnownFormat::Int64)))
            .minimum(Some(0))
            .into()
    }
}

impl ToSchema for After {
    fn name() -> Cow<'static, str> {
        "RecordIndex".into()
    }
}

/// Show the audit log. A node that joined later lacks earlier records, and records older than the retention period are
/// deleted. With a selective filter, a page can be short or empty and still have a position for the next one. `size` and
/// `root` come from the ledger, and can include records that were added during the call.
#[utoipa::path(
    get, path = "/audit", tag = "audit", params(AuditQuery),
    responses((status = 200, description = "A page of records.", body = AuditPage)),
)]
pub(crate) async fn list_audit(
    State(api): State<Api>,
    _: Caller,
    Query(mut query): Query<AuditQuery>,
) -> Result<Answer<AuditPage>, ApiError> {
    let history = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    if let Some(about) = query.about.as_deref() {
        query.licenses = api
            .cluster()
            .ledger(|ledger: &Ledger| names::licenses_of(ledger, about));
    }
    let mut range = query.after.map_or(0, |After(index)| index.saturating_add(1))..u64::MAX;
    range.end = query.before.map_or(range.end, |After(index)| index);
    if let Some(Timestamp(from)) = query.from {
        range.start = range
            .start
            .max(history.audit_index_at(from).await.map_err(ApiError::internal)?);
    }
    if let Some(Timestamp(to)) = query.to {
        range.end = range
            .end
            .min(history.audit_index_at(to).await.map_err(ApiError::internal)?);
    }
    let first = range.start;
    let mut found = match query.order {
        Order::Asc => forward(history, range, &query).await?,
        Order::Desc => {
            range.end = range.end.min(api.cluster().ledger(Ledger::audit_size));
            back(history, range, &query).await?
        }
    };
    changes::compare(history, &mut found.items).await?;
    let timed = names::timed(history, &found.items).await?;
    let mut hashes = Vec::new();
    if query.order == Order::Asc && query.is_all() {
        let end = found.next.map_or(u64::MAX, |last| last + 1);
        let gone = history
            .audit_gone(first..end, HASHES_MAX)
            .await
            .map_err(ApiError::internal)?;
        hashes.extend(gone.iter().map(Subtree::of));
    }
    let (size, root, kept_from) = api.cluster().ledger(|ledger: &Ledger| {
        names::add(&api, ledger, &mut found.items, &timed);
        let kept_from = since(ledger.kept_from().sessions);
        (ledger.audit_size(), ledger.audit_root().to_string(), kept_from)
    });
    Ok(Answer(AuditPage {
        items: found.items,
        next_after: found.next.filter(|_| query.order == Order::Asc),
        next_before: found.next.filter(|_| query.order == Order::Desc),
        hashes,
        kept_from,
        size,
        root,
    }))
}

/// The matching records, and the index of the last one that was read if there may be more.
struct Found {
    items: Vec<Record>,
    next: Option<u64>,
}

/// Decodes a record if it matches the filters. The filters are checked first, because most records do not match.
fn asked_for(record: &AuditRecord, query: &AuditQuery) -> Result<Option<Record>, ApiError> {
    let (leaf, host) = AuditLeaf::decode(&record.leaf)
        .map_err(ApiError::internal)?
        .into_parts();
    let (event, command) = match &leaf.event {
        AuditEvent::Granted { .. } => (EventKind::Granted, None),
        AuditEvent::Ended { .. } => (EventKind::Ended, None),
        AuditEvent::Changed { command } => (EventKind::Changed, Some(record::action(command))),
        AuditEvent::Refused { command, .. } => (EventKind::Refused, Some(&**command)),
        AuditEvent::Identified { .. } => (EventKind::Identified, None),
        AuditEvent::Dropped { .. } => (EventKind::Dropped, None),
        AuditEvent::Linked { .. } => (EventKind::Linked, None),
        AuditEvent::Activated { .. } => (EventKind::Activated, None),
        AuditEvent::Deactivated { .. } => (EventKind::Deactivated, None),
        AuditEvent::Charged { .. } => (EventKind::Charged, None),
        AuditEvent::LeftQueue { .. } => (EventKind::LeftQueue, None),
        AuditEvent::Resumed { .. } => (EventKind::Resumed, None),
        AuditEvent::Unconfirmed { .. } => (EventKind::Unconfirmed, None),
        AuditEvent::Meter { event, .. } => (EventKind::of_meter(event), None),
    };
    let wanted = query.command.as_deref();
    if query.event.is_some_and(|wanted| wanted != event) || wanted.is_some_and(|wanted| command != Some(wanted)) {
        return Ok(None);
    }
    if !query.sign_ins && command.is_some_and(|command| SIGN_INS.contains(&command)) {
        return Ok(None);
    }
    if query
        .actor
        .as_deref()
        .is_some_and(|actor| actor_text(leaf.actor) != actor)
    {
        return Ok(None);
    }
    let record = Record::of(record, leaf, host.as_deref());
    Ok(query.is_about(&record).then_some(record))
}

/// Reads from the start of the range.
async fn forward(history: &StateFile, range: Range<u64>, query: &AuditQuery) -> Result<Found, ApiError> {
    let (mut items, mut start, mut looked_at) = (Vec::new(), range.start, 0);
    while looked_at < LOOKED_AT_MAX {
        let records = history.audit(start..range.end, CHUNK).await;
        let records = records.map_err(ApiError::internal)?;
        let ends = records.len() < CHUNK;
        for record in records {
            looked_at += 1;
            start = record.index + 1;
            if let Some(item) = asked_for(&record, query)? {
                items.push(item);
                if items.len() == query.limit.get() {
                    return Ok(Found {
                        items,
                        next: Some(start - 1),
                    });
                }
            }
        }
        if ends {
            return Ok(Found { items, next: None });
        }
    }
    let next = start.checked_sub(1);
    Ok(Found { items, next })
}

/// Reads backward from the end of the range.
async fn back(history: &StateFile, range: Range<u64>, query: &AuditQuery) -> Result<Found, ApiError> {
    let (mut items, mut end, mut looked_at) = (Vec::new(), range.end, 0);
    while looked_at < LOOKED_AT_MAX {
        let records = history.audit_back(range.start..end, CHUNK).await;
        let records = records.map_err(ApiError::internal)?;
        let ends = records.len() < CHUNK;
        for record in records {
            looked_at += 1;
            end = record.index;
            if let Some(item) = asked_for(&record, query)? {
                items.push(item);
                if items.len() == query.limit.get() {
                    let next = Some(end).filter(|end| *end > range.start);
                    return Ok(Found { items, next });
                }
            }
        }
        if ends {
            return Ok(Found { items, next: None });
        }
    }
    let next = Some(end).filter(|end| *end > range.start);
    Ok(Found { items, next })
}
