//! The calls for batches. A call that changes licenses handles one page of them, so that it answers soon, and its
//! caller can show progress and continue after an interruption.

use axum::extract::State;
use futures::future::try_join_all;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id;
use ledger::outcome::{Outcome, Rejection};
use ledger::time::Span;
use ledger::version::Feature;
use raft::ProposeError;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::clocks::today_is_unknown;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, MaybeJson, NoQuery};
use usher_api::http::id::{CustomerId, Id, LicenseId, PlanId};
use usher_api::http::page::Page;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::text::{Handle, ShortName};
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::archive::require_current;
use usher_licenses::catalogue::customers::customer_id;
use usher_licenses::catalogue::plan_lookup::plan_of_request;
use usher_licenses::import::check_new_licenses;
use usher_licenses::licenses::dates::{TERM_SECONDS_MAX, TermFrom};
use usher_node::documents::{self, Transaction};
use utoipa::ToSchema;

use super::batch::{Batch, BatchTerms, Counts, KeyStatus, KeysFrom, Preview, counts_as_changed, is_personal};
use crate::api::state::BillingApi;
use crate::api::{require_sellable, within};
use crate::key;
use crate::offer::Offer;
use crate::terms::LICENSE_SEATS_MAX;

const COUNT_MAX: u32 = 100_000;
const UPDATES_DAYS_MAX: u32 = 3_650;

/// The licenses that one call handles.
const PAGE: u32 = 500;

/// The licenses that are read under one lock, and whose commands are proposed together. Seat calls pass in between.
const AT_ONCE: u32 = 125;

/// A batch to create.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewBatch {
    /// The batch's unique name, such as `spring-bundle`.
    name: ShortName,
    /// The plan's id, `product:plan` with both codes, or the plan's code if it is unique.
    plan: Handle,
    /// The id or reference of the customer that holds the licenses, such as a reseller.
    customer: Handle,
    /// The number of licenses.
    #[schema(minimum = 1, maximum = 100_000)]
    count: u32,
    /// The seats of each license. Default: the plan's number.
    #[schema(minimum = 1, maximum = 10_000_000)]
    seats: Option<u32>,
    /// How long each license lasts. Default: forever.
    #[schema(minimum = 1, maximum = 3_162_240_000_u64)]
    term_seconds: Option<u64>,
    /// The days of updates. Default: those of the plan or its offer; without these, all updates.
    #[schema(minimum = 1, maximum = 3_650)]
    updates_days: Option<u32>,
    /// When the term and the updates start. Default: `first_use`. With `start`, they start now.
    counted_from: Option<TermFrom>,
    /// Whether the holder of a key can move its license to their own account. Default: `true` for one seat or up to five
    /// computers. With more, an employee could take a company's license.
    redeemable: Option<bool>,
    /// Give `name` to get the keys of a batch again that release 0.5.0 had made, and that a restore has lost. Default:
    /// `name_and_customer`, once the upgrade is finished.
    keys_from: Option<KeysFrom>,
}

impl NewBatch {
    fn terms(&self, ledger: &Ledger) -> Result<BatchTerms, ApiError> {
        let plan = plan_of_request(ledger, &self.plan)?;
        let customer = customer_id(ledger, &self.customer);
        let check = |field, given: Option<u32>, max| given.map(|it| within(field, it, 1, max)).transpose();
        if self
            .term_seconds
            .is_some_and(|it| !(1..=TERM_SECONDS_MAX).contains(&it))
        {
            return Err(ApiError::field("term_seconds", "give 1 second to 100 years"));
        }
        let seats = check("seats", self.seats, LICENSE_SEATS_MAX)?;
        Ok(BatchTerms {
            plan,
            customer: customer.ok_or_else(|| ApiError::field("customer", "no customer has this id or reference"))?,
            count: within("count", self.count, 1, COUNT_MAX)?,
            seats,
            term: self.term_seconds.map(Span::from_secs),
            updates_days: check("updates_days", self.updates_days, UPDATES_DAYS_MAX)?
                .or(ledger.plan_settings(plan).updates_days)
                .or(Offer::of(ledger, plan).updates_days),
            counted_from: self.counted_from.unwrap_or(TermFrom::FirstUse),
            is_redeemable: self.redeemable.unwrap_or_else(|| is_personal(ledger, plan, seats)),
        })
    }
}

/// A number of licenses of one plan under one customer.
#[derive(Serialize, ToSchema)]
#[schema(as = Batch)]
pub(crate) struct BatchView {
    name: String,
    plan_id: PlanId,
    /// The names of the product and the plan.
    plan_name: String,
    customer_id: CustomerId,
    customer_name: String,
    count: u32,
    /// The seats of each license; `null` for the plan's number.
    seats: Option<u32>,
    term_seconds: Option<u64>,
    /// `null` for all updates.
    updates_days: Option<u32>,
    counted_from: TermFrom,
    redeemable: bool,
    keys_from: KeysFrom,
    created_at: Timestamp,
    /// Only in the answer for one batch.
    #[serde(skip_serializing_if = "Option::is_none")]
    counts: Option<Counts>,
    /// Only in the answer for one batch.
    #[serde(skip_serializing_if = "Option::is_none")]
    preview: Option<Preview>,
    /// `true` if the call to create the batch found that it exists. Its keys are then not new. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    existed: Option<bool>,
}

impl BatchView {
    fn of(ledger: &Ledger, batch: Batch) -> Option<Self> {
        let (terms, plan) = (&batch.terms, ledger.plan(batch.terms.plan)?);
        Some(Self {
            plan_id: Id(plan.id),
            plan_name: format!("{} {}", ledger.product(plan.product)?.name, plan.name),
            customer_id: Id(terms.customer),
            customer_name: ledger.customer(terms.customer)?.name.to_string(),
            count: terms.count,
            seats: terms.seats,
            term_seconds: terms.term.map(Span::secs_ceil),
            updates_days: terms.updates_days,
            counted_from: terms.counted_from,
            redeemable: terms.is_redeemable,
            keys_from: batch.keys_from(),
            created_at: Timestamp(batch.created_at),
            name: batch.name,
            counts: None,
            preview: None,
            existed: None,
        })
    }
}

/// A license of a batch has settings and more audit records, and takes up to twice the memory of an imported one.
fn check_memory(api: &BillingApi, licenses: u32) -> Result<(), ApiError> {
    check_new_licenses(api, 2 * licenses as usize)
}

fn missing() -> ApiError {
    ApiError::new(Code::NotFound, "No batch has this name. `usher batch list` shows all.")
}

fn named(api: &BillingApi, name: &str) -> Result<Batch, ApiError> {
    let stored = api.cluster().ledger(|ledger| documents::get(ledger, Batch::id(name)));
    stored.map(|stored| stored.value).ok_or_else(missing)
}

async fn shown(api: BillingApi, name: &str, existed: bool) -> Result<Resource<BatchView>, ApiError> {
    let batch = named(&api, name)?;
    let view = tokio::task::spawn_blocking(move || {
        let (mut counts, mut preview) = (Counts::default(), Preview::default());
        for first in (0..batch.terms.count).step_by(AT_ONCE as usize) {
            let ids = batch.licenses(api.lookup(), first..first + AT_ONCE);
            api.cluster().ledger(|ledger| {
                for id in ids {
                    batch.count(ledger, id, &mut counts);
                    batch.preview(ledger, api.lookup(), id, &mut preview);
                }
            });
        }
        let view = api.cluster().ledger(|ledger| BatchView::of(ledger, batch));
        view.map(|view| BatchView {
            counts: Some(counts),
            preview: Some(preview),
            existed: existed.then_some(true),
            ..view
        })
    });
    view.await
        .map_err(ApiError::internal)?
        .map(Resource::plain)
        .ok_or_else(missing)
}

/// List the batches, the newest first.
#[utoipa::path(
    get, path = "/batches", tag = "licenses",
    responses((status = 200, description = "All batches.", body = Page<BatchView>)),
)]
pub(crate) async fn list_batches(State(api): State<BillingApi>, _: Caller, _: NoQuery) -> Resource<Page<BatchView>> {
    let mut batches: Vec<Batch> = documents::each(api.cluster(), None)
        .map(|stored| stored.value)
        .collect();
    batches.sort_by_key(|batch| std::cmp::Reverse(batch.created_at));
    let view = |batch| api.cluster().ledger(|ledger| BatchView::of(ledger, batch));
    Resource::plain(Page::whole(batches.into_iter().filter_map(view).collect()))
}

/// Create a batch. Fetching its keys creates its licenses. Repeating the call changes nothing, and sets `existed`.
#[utoipa::path(
    post, path = "/batches", tag = "licenses", request_body = NewBatch,
    responses((status = 200, description = "The batch.", body = BatchView)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_batch(
    State(api): State<BillingApi>,
    caller: Caller,
    request: Json<NewBatch>,
) -> Result<Resource<BatchView>, ApiError> {
    let name = request.value.name.to_string();
    let terms = api.cluster().ledger(|ledger| request.value.terms(ledger))?;
    if let Ok(known) = named(&api, &name) {
        if known.terms != terms || request.value.keys_from.is_some_and(|it| it != known.keys_from()) {
            let detail = format!("A batch with the name {name} has other terms. Choose another name.");
            return Err(ApiError::new(Code::AlreadyExists, detail));
        }
        let is_retry = caller.stored_outcome(&api, &request.bytes).is_some();
        return shown(api, &name, !is_retry).await;
    }
    require_sellable(&api, "plan", terms.plan)?;
    check_memory(&api, terms.count)?;
    let created_at = api.cluster().ledger(|ledger| {
        if ledger.site().is_some() {
            return Err(ApiError::field("plan", "a site has only the pools of its grant"));
        }
        if let Some(problem) = today_is_unknown(&api, ledger).filter(|_| terms.counted_from == TermFrom::Start) {
            return Err(ApiError::field("counted_from", problem));
        }
        require_current(ledger, "plan", terms.plan).map(|()| ledger.at())
    })?;
    if request.value.keys_from == Some(KeysFrom::NameAndCustomer) {
        api.cluster().require(Feature::Past).await?;
    }
    let holder = api.cluster().ledger(|ledger| {
        let has_holder = request.value.keys_from != Some(KeysFrom::Name) && ledger.supports(Feature::Past);
        Some(Batch::holder(
            api.lookup(),
            ledger.customer(terms.customer).filter(|_| has_holder)?,
        ))
    });
    let (mut transaction, id) = (Transaction::default(), Batch::id(&name));
    let batch = Batch {
        name,
        terms,
        created_at,
        is_suspended: false,
        holder,
    };
    transaction
        .put(id, None, &batch)
        .audit("create_batch", Some(&batch.name));
    caller.commit(&api, &request.bytes, transaction).await?;
    shown(api, &batch.name, false).await
}

/// Get a batch, and count its unused, used and redeemed licenses.
#[utoipa::path(
    get, path = "/batches/{id}", tag = "licenses",
    params(("id" = String, Path, description = "The batch's name.")),
    responses((status = 200, description = "The batch.", body = BatchView)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_batch(
    State(api): State<BillingApi>,
    _: Caller,
    InPath(name): InPath,
) -> Result<Resource<BatchView>, ApiError> {
    shown(api, &name, false).await
}

/// Which 500 licenses of a batch a call handles.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BatchPosition {
    /// The position of the first license: 0, or the `next` of the previous answer.
    #[serde(default)]
    #[schema(maximum = 99_999)]
    from: u32,
}

/// The result of a call for up to 500 licenses of a batch.
#[derive(Serialize, ToSchema)]
pub(crate) struct BatchProgress {
    /// How many licenses this call has created or changed.
    changed: u32,
    /// The `from` of the next call; `null` after the last license.
    next: Option<u32>,
    /// Only for the call for keys.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    keys: Vec<BatchKey>,
}

/// A license of a batch.
#[derive(Serialize, ToSchema)]
pub(crate) struct BatchKey {
    license_id: LicenseId,
    /// `null` if the key was replaced.
    license_key: Option<String>,
    status: KeyStatus,
}

/// Proposes the command that `change` returns for each license of a page.
async fn advance(
    api: &BillingApi,
    caller: &Caller,
    batch: &Batch,
    from: u32,
    change: impl Fn(&Ledger, id::LicenseId) -> Option<Command>,
) -> Result<BatchProgress, ApiError> {
    let end = within("from", from, 0, batch.terms.count - 1)? + PAGE;
    let propose =
        async |(command, counts): (Command, bool)| match api.propose(caller.one_of_many(api, command)).await?.outcome {
            // Another call has made this change, or an application has just used the license.
            Outcome::Rejected(Rejection::AlreadyExists { .. } | Rejection::VersionConflict { .. }) => Ok(0),
            Outcome::Rejected(why) => Err(ApiError::from(why)),
            _ => Ok(u32::from(counts)),
        };
    let mut changed = 0;
    for first in (from..end).step_by(AT_ONCE as usize) {
        let ids = batch.licenses(api.lookup(), first..first + AT_ONCE);
        let commands = |ledger: &Ledger| {
            Vec::from_iter(
                ids.iter()
                    .filter_map(|id| Some((change(ledger, *id)?, counts_as_changed(ledger, *id)))),
            )
        };
        let results = try_join_all(api.cluster().ledger(commands).into_iter().map(propose)).await?;
        changed += results.into_iter().sum::<u32>();
    }
    api.cluster()
        .barrier()
        .await
        .map_err(|_| ProposeError::OutcomeUnknown)?;
    Ok(BatchProgress {
        changed,
        next: Some(end).filter(|end| *end < batch.terms.count),
        keys: Vec::new(),
    })
}

/// Get 500 keys of a batch, and create their licenses if they are missing. Repeating the call gives the same keys.
#[utoipa::path(
    post, path = "/batches/{id}/keys", tag = "licenses", request_body = BatchPosition,
    params(("id" = String, Path, description = "The batch's name.")),
    responses((status = 200, description = "The keys.", body = BatchProgress)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn get_batch_keys(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(name): InPath,
    request: MaybeJson<BatchPosition>,
) -> Result<Resource<BatchProgress>, ApiError> {
    let (batch, from) = (named(&api, &name)?, request.value.from);
    let ids = batch.licenses(api.lookup(), from..from.saturating_add(PAGE));
    if api
        .cluster()
        .ledger(|ledger| ids.iter().any(|id| ledger.license(*id).is_none()))
    {
        if batch.is_suspended {
            let detail = "This batch is suspended, and not all of its keys exist yet. Reinstate it to create them.";
            return Err(ApiError::new(Code::Conflict, detail));
        }
        // Other batches may have taken the memory since. Seat calls must keep theirs.
        check_memory(&api, PAGE.min(batch.terms.count - from))?;
    }
    let create = |ledger: &Ledger, id| batch.creation(ledger, api.lookup(), id);
    let mut progress = advance(&api, &caller, &batch, from, create).await?;
    let mut transaction = Transaction::default();
    transaction.audit("show_batch_keys", Some(&name));
    caller.commit(&api, &request.bytes, transaction).await?;
    let shown = |id| {
        api.cluster().ledger(|ledger| BatchKey {
            license_id: Id(id),
            license_key: key::current(api.lookup(), ledger, id).map(|key| key.reveal().to_owned()),
            status: batch.key_status(ledger, api.lookup(), id),
        })
    };
    progress.keys = ids.into_iter().map(shown).collect();
    Ok(Resource::plain(progress))
}

/// Returns a batch. The call for its first page also records whether it is suspended.
async fn marked(
    api: &BillingApi,
    caller: &Caller,
    name: &str,
    from: u32,
    is_suspended: bool,
) -> Result<Batch, ApiError> {
    let stored = api
        .cluster()
        .ledger(|ledger| documents::get::<Batch>(ledger, Batch::id(name)));
    let mut stored = stored.ok_or_else(missing)?;
    if from == 0 && stored.value.is_suspended != is_suspended {
        stored.value.is_suspended = is_suspended;
        let mut transaction = Transaction::default();
        transaction.update(&stored);
        if let Outcome::Rejected(why) = api
            .propose(caller.one_of_many(api, transaction.command()))
            .await?
            .outcome
        {
            return Err(why.into());
        }
    }
    Ok(stored.value)
}

/// Suspend those of 500 licenses of a batch that are neither used nor redeemed. Some of them may be sold already.
#[utoipa::path(
    post, path = "/batches/{id}/suspend", tag = "licenses", request_body = BatchPosition,
    params(("id" = String, Path, description = "The batch's name.")),
    responses((status = 200, description = "How many were suspended.", body = BatchProgress)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn suspend_batch(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(name): InPath,
    request: MaybeJson<BatchPosition>,
) -> Result<Resource<BatchProgress>, ApiError> {
    let batch = marked(&api, &caller, &name, request.value.from, true).await?;
    let suspend = |ledger: &Ledger, id| batch.suspension(ledger, id);
    let progress = advance(&api, &caller, &batch, request.value.from, suspend).await;
    progress.map(Resource::plain)
}

/// Reinstate those of 500 licenses of a batch that were suspended with the batch. Other suspensions stay.
#[utoipa::path(
    post, path = "/batches/{id}/reinstate", tag = "licenses", request_body = BatchPosition,
    params(("id" = String, Path, description = "The batch's name.")),
    responses((status = 200, description = "How many were reinstated.", body = BatchProgress)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn reinstate_batch(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(name): InPath,
    request: MaybeJson<BatchPosition>,
) -> Result<Resource<BatchProgress>, ApiError> {
    let batch = marked(&api, &caller, &name, request.value.from, false).await?;
    let progress = advance(&api, &caller, &batch, request.value.from, Batch::reinstatement).await;
    progress.map(Resource::plain)
}
