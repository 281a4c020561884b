//! Plans: the editions of a product.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::activation::ActivationTerms;
use ledger::catalogue::{
    CreatePlan, Entitlements, Plan as Row, PlanSetting, PlanSettings, PutPlan, TokenLimits, UpdatePlan,
};
use ledger::command::Command;
use ledger::id::{PlanId, ProductId};
use ledger::loan::{DAYS_MAX, days_max};
use ledger::outcome::Kind;
use ledger::write::Write;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::auth::steps::Steps;
use usher_api::counting::LicenseKind;
use usher_api::http::code::Code;
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::{InPath, Json, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page, contains, list};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Edit, Resource, SeenVersion};
use usher_api::http::text::{EntitlementName, Handle, Name, Search, ShortName};
use usher_api::http::time::Timestamp;
use usher_api::site_notices::Granted;
use usher_api::{Api, FieldError};
use utoipa::{IntoParams, ToSchema};

use super::archive::{self, is_archived};
use super::entitlement_edits::{Edits, check_confirmed, keeping_borrow_days, merged, with_borrow_days};
use super::entitlements::{EntitlementsBody, check_field};
use super::plan_conflicts::Given;
use super::plan_fields::{PlanFields, ShownSettings};
use super::plan_lookup::{free_plan_of_request, named};
use super::plan_terms::{Holder, OfflineModeName, PlanTermsView};
use super::plan_units::{ByName, NewCountedFeature, PlanUnit, UnitsChange};
use super::products::product_id;
use super::seat_kind::SeatKind;
use super::trial_key;
use crate::{plan_fields, plan_request};

/// The maximum number of attempts for a change without a version, when a plan or license is changed concurrently.
pub(crate) const TRIES_MAX: usize = 4;

/// A plan: an edition of a product.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Plan {
    id: id::PlanId,
    /// The plan's product.
    product: id::ProductId,
    /// The product's code.
    product_code: String,
    /// A short name, unique within the product.
    code: String,
    /// The display name.
    name: String,
    kind: LicenseKind,
    /// Whether the plan is archived and gets no new licenses.
    archived: bool,
    /// For a trial: the license whose key ships in the application.
    #[serde(skip_serializing_if = "Option::is_none")]
    trial_license: Option<id::LicenseId>,
    /// The key of `trial_license`. Omitted if a release before 0.4.0 or an import created the key.
    #[serde(skip_serializing_if = "Option::is_none")]
    trial_key: Option<String>,
    /// After a creation or a change: warnings about settings in the request that have no effect on this plan, or a
    /// surprising effect. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<FieldError>,
    /// After a change: its consequences for the sites that have licenses of this plan. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    site_notices: Vec<String>,
    #[serde(flatten)]
    terms: PlanTermsView,
    #[serde(flatten)]
    settings: ShownSettings,
    /// The longest loan in days, from the entitlement `usher.borrow_days`; 0 if seats cannot be borrowed.
    borrow_days: u64,
    created_at: Timestamp,
    /// Starts at 1 and increases with every change. Also sent as `ETag`.
    version: u32,
}

impl Plan {
    fn of(api: &Api, ledger: &Ledger, plan: &Row) -> Self {
        let trial = trial_key::license_of(api.lookup(), ledger, plan.id).map(|license| license.id);
        let key = trial.and_then(|license| trial_key::current(api.lookup(), ledger, license));
        Self {
            kind: LicenseKind::of(ledger, plan.id),
            archived: is_archived(ledger, plan.id),
            trial_license: trial.map(Id),
            trial_key: key.map(|key| key.reveal().to_owned()),
            warnings: Vec::new(),
            site_notices: Vec::new(),
            id: Id(plan.id),
            product: Id(plan.product),
            product_code: ledger
                .product(plan.product)
                .map_or_default(|product| product.code.to_string()),
            code: plan.code.to_string(),
            name: plan.name.to_string(),
            terms: PlanTermsView::of(&plan.terms),
            settings: ShownSettings::of(ledger.plan_settings(plan.id)),
            borrow_days: days_max(&plan.terms.entitlements),
            created_at: Timestamp(plan.created_at),
            version: plan.version,
        }
    }
}

plan_fields!(plan_request {
    /// A plan to create. Product, code and name are required; everything else has a default.
    pub(crate) struct NewPlan {
        /// The product's id or code.
        product: Handle,
        code: ShortName,
        name: Name,
        /// The longest loan in days. It sets the entitlement `usher.borrow_days`. Default: no borrowing.
        #[schema(maximum = 365)]
        borrow_days: Option<u64>,
    }
});

plan_fields!(plan_request {
    /// Changes to a plan. Omitted fields are not changed. New terms apply to live sessions from their next heartbeat.
    #[derive(Default)]
    pub(crate) struct PlanChange {
        /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
        if_version: Option<u32>,
        name: Option<Name>,
        /// An archived plan is not for sale and gets no new licenses. Its licenses work as before, and can be renewed.
        #[serde(default, deserialize_with = "usher_api::http::resource::given")]
        #[schema(nullable = false)]
        archived: Option<bool>,
        /// The longest loan in days; 0 ends borrowing. It sets the entitlement `usher.borrow_days`, which stays if
        /// `entitlements` omits it.
        #[schema(maximum = 365)]
        borrow_days: Option<u64>,
        /// Entitlements to add or to change. The others stay.
        set_entitlements: Option<EntitlementsBody>,
        /// The names of entitlements to remove.
        #[serde(default)]
        #[schema(max_items = 256)]
        remove_entitlements: Vec<EntitlementName>,
        /// Confirms a change that makes the entitlements of a license exceed 256 bytes. Clients that accept only small
        /// tokens are then refused.
        #[serde(default)]
        confirm_large_entitlements: bool,
    }
});

/// Filters for the list of plans.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PlanQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(value_type = Option<id::PlanId>)]
    cursor: Option<id::PlanId>,
    /// Only plans of the product with this id or code.
    product: Option<Handle>,
    /// Only plans whose code or name contains this text.
    search: Option<Search>,
}

/// The plan, with the warnings about the settings of a request.
fn shown(api: &Api, id: PlanId, given: Option<(&Caller, &Given)>) -> Result<Resource<Plan>, ApiError> {
    let plan = api.cluster().ledger(|ledger| {
        let row = ledger.plan(id)?;
        let warnings = given.map(|(_, given)| given.warnings(ledger, row));
        Some(Plan {
            warnings: warnings.unwrap_or_default(),
            ..Plan::of(api, ledger, row)
        })
    });
    let mut plan = plan.ok_or_else(|| not_found(Kind::Plan))?;
    plan.site_notices.extend(
        given
            .into_iter()
            .flat_map(|(caller, _)| api.site_notices(caller, Granted::Plan(id))),
    );
    let version = plan.version;
    Ok(Resource::at_version(plan, version))
}

/// List plans, in id order.
#[utoipa::path(
    get, path = "/plans", tag = "catalogue", params(PlanQuery),
    responses((status = 200, description = "A page of plans.", body = Page<Plan>)),
)]
pub(crate) async fn list_plans(
    State(api): State<Api>,
    _: Caller,
    Query(query): Query<PlanQuery>,
) -> Result<Answer<Page<Plan>>, ApiError> {
    let search = query.search.as_deref().unwrap_or_default();
    let product = query.product.as_deref();
    list(
        &api,
        query.limit,
        query.cursor,
        |ledger, plan: &ledger::catalogue::Plan| {
            let of_product = product.is_none_or(|text| product_id(ledger, text) == Some(plan.product));
            let matches = of_product && (contains(&plan.code, search) || contains(&plan.name, search));
            matches.then(|| Plan::of(&api, ledger, plan))
        },
    )
    .await
}

/// Create a plan. A trial also gets its license, whose key is in the response and in the product file.
#[utoipa::path(
    post, path = "/plans", tag = "catalogue", request_body = NewPlan,
    responses((status = 201, description = "The plan.", body = Plan)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_plan(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewPlan>,
) -> Result<Resource<Plan>, ApiError> {
    let id = PlanId::from_bytes(caller.derive(&api, "id"));
    let (fields, none) = (request.value.fields(), PlanSettings::default());
    let given = Given::of(&request.bytes);
    let settings = fields.settings(&request.value.units(), &none);
    let settings = settings.map_err(|rejection| given.refusal(rejection))?;
    let mut terms = fields.new_terms(&settings);
    check_field(&terms.entitlements, &Entitlements::new())?;
    let days = checked_days(request.value.borrow_days, settings.activation)?;
    terms.entitlements = with_borrow_days(terms.entitlements, days);
    let new = request.value;
    api.cluster().barrier().await?;
    let product = api.cluster().ledger(|ledger| product_id(ledger, &new.product));
    let product = product.ok_or_else(|| ApiError::field("product", "no product has this id or code"))?;
    let settings = checked_changes(&api, product, &none, &with_free_plan(&api, product, &fields, settings)?)?;
    let create = CreatePlan {
        id,
        product,
        code: new.code.into(),
        name: new.name.into(),
        terms,
    };
    let plan = Write::Create(create);
    let made = caller
        .decide(&api, &request.bytes, PutPlan { plan, settings }.into())
        .await?;
    made.map_err(|rejection| given.refusal(rejection))?;
    trial_key::make(&Steps::of(&api, &caller, &request.bytes), id).await?;
    Ok(shown(&api, id, Some((&caller, &given)))?.created(&format!("/plans/{id}")))
}

/// Get a plan.
#[utoipa::path(
    get, path = "/plans/{id}", tag = "catalogue",
    params(("id" = String, Path, description = "The plan's id, `product:plan`, or a unique code.")),
    responses((status = 200, description = "The plan.", body = Plan)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_plan(
    State(api): State<Api>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Resource<Plan>, ApiError> {
    let id = named(&api, &text).await?;
    shown(&api, id, None)
}

/// Change a plan.
#[utoipa::path(
    patch, path = "/plans/{id}", tag = "catalogue", request_body = PlanChange,
    params(("id" = String, Path, description = "The plan's id, `product:plan`, or a unique code.")),
    responses((status = 200, description = "The updated plan.", body = Plan)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn change_plan(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<PlanChange>,
) -> Result<Resource<Plan>, ApiError> {
    let id = named(&api, &text).await?;
    let if_version = seen.or(request.value.if_version);
    let (given, archiving) = (
        Given::of(&request.bytes),
        archive::edit(&api, id, request.value.archived),
    );
    let (mut caller, mut tries) = (caller, 1);
    loop {
        let command = update_of(&api, id, (&request.value, &given), if_version)?;
        let result = caller.decide(&api, &request.bytes, command).await?;
        let result = result.map_err(|rejection| given.refusal(rejection));
        // Without a version from the caller, the command contains the version that was read, so that concurrent changes
        // of other terms are not lost.
        let overtaken = result.as_ref().is_err_and(|error| error.code() == Code::Conflict);
        if !overtaken || if_version.is_some() || tries == TRIES_MAX {
            result?;
            break;
        }
        api.cluster().barrier().await?;
        caller = caller.again();
        tries += 1;
    }
    let steps = Steps::of(&api, &caller, &request.bytes);
    if !archiving.is_empty() {
        steps.run("archive", archiving.command()).await??;
    }
    trial_key::make(&steps, id).await?;
    shown(&api, id, Some((&caller, &given)))
}

/// The command with the complete new terms. Without a version from the caller, it applies only to the version that was
/// read.
pub(crate) fn update_of(
    api: &Api,
    id: PlanId,
    (request, given): (&PlanChange, &Given),
    if_version: Option<u32>,
) -> Result<Command, ApiError> {
    let read = |ledger: &Ledger| Some((ledger.plan(id)?.clone(), ledger.plan_settings(id).clone()));
    let (plan, before) = api.cluster().ledger(read).ok_or_else(|| not_found(Kind::Plan))?;
    let fields = request.fields();
    let after = fields.settings(&request.units(), &before);
    let after = after.map_err(|rejection| given.refusal(rejection))?;
    let after = with_free_plan(api, plan.product, &fields, after)?;
    let settings = checked_changes(api, plan.product, &before, &after)?;
    let all = (fields.entitlements.as_ref()).map(|new| keeping_borrow_days(new, &plan.terms.entitlements));
    let edits = Edits {
        all: all.as_ref(),
        set: request.set_entitlements.as_ref(),
        remove: &request.remove_entitlements,
    };
    let mut terms = fields.terms(plan.terms.clone());
    let days = checked_days(request.borrow_days, after.activation)?;
    terms.entitlements = with_borrow_days(edits.apply(&plan.terms.entitlements)?, days);
    let outgrowing = api
        .cluster()
        .ledger(|ledger| outgrowing(ledger, &plan, &terms.entitlements));
    check_confirmed(outgrowing, request.confirm_large_entitlements)?;
    let changes_terms = fields.has_terms() || terms != plan.terms;
    let update = UpdatePlan {
        id,
        if_version: (request.if_version.or(if_version))
            .or((changes_terms || !settings.is_empty()).then_some(plan.version)),
        name: request.name.clone().map(Into::into),
        terms: changes_terms.then_some(terms),
    };
    let plan = Write::Update(update);
    Ok(PutPlan { plan, settings }.into())
}

fn with_free_plan(
    api: &Api,
    product: ProductId,
    fields: &PlanFields,
    mut settings: PlanSettings,
) -> Result<PlanSettings, ApiError> {
    match &fields.falls_back_to {
        Edit::Keep => {}
        Edit::Clear => settings.falls_back_to = None,
        Edit::Set(text) => {
            let free = api
                .cluster()
                .ledger(|ledger| free_plan_of_request(ledger, product, text))?;
            settings.falls_back_to = Some(free);
        }
    }
    Ok(settings)
}

/// Counts the plan's licenses whose entitlements fit into the small token now, but would not with the entitlements
/// `after`.
fn outgrowing(ledger: &Ledger, plan: &Row, after: &Entitlements) -> usize {
    let Some(product) = ledger
        .product(plan.product)
        .filter(|_| *after != plan.terms.entitlements)
    else {
        return 0;
    };
    let fits = |own| TokenLimits::SMALL.holds(&product.code, &plan.code, &merged(after, own));
    let none = Entitlements::new();
    let plain_fits = fits(&none);
    let licenses = ledger.licenses(None).filter(|license| license.plan == plan.id);
    licenses
        .filter(|license| {
            if license.entitlements.is_empty() {
                !plain_fits
            } else {
                !fits(&license.entitlements)
            }
        })
        .filter(|license| ledger.fits_small_token(license.id))
        .count()
}

fn checked_days(days: Option<u64>, activation: Option<ActivationTerms>) -> Result<Option<u64>, ApiError> {
    match days {
        Some(1..) if activation.is_some() => Err(ApiError::field(
            "borrow_days",
            "activations work offline and are not borrowed; leave this out",
        )),
        Some(days) if days > DAYS_MAX => Err(ApiError::field(
            "borrow_days",
            format!("give 0 to {DAYS_MAX}, not {days}"),
        )),
        days => Ok(days),
    }
}

/// Returns the settings that change. Rejects settings that need a newer cluster version, and newly enabled endless
/// permits if their certificate is missing.
fn checked_changes(
    api: &Api,
    product: ProductId,
    before: &PlanSettings,
    after: &PlanSettings,
) -> Result<Vec<PlanSetting>, ApiError> {
    let changes = after.changes_from(before);
    for setting in &changes {
        api.require(setting.needs(), setting.name())?;
    }
    let is_endless = |settings: &PlanSettings| settings.activation.is_some_and(|terms| terms.offline_for.is_none());
    let code = api
        .cluster()
        .ledger(|ledger| Some(ledger.product(product)?.code.clone()));
    match code.filter(|code| is_endless(after) && !is_endless(before) && api.endless_for(code).is_none()) {
        Some(code) => Err(ApiError::field(
            "offline_for_seconds",
            format!(
                "a computer can work offline forever only with an endless certificate for {code}; install one with `usher key install-endless`, or give a duration"
            ),
        )),
        None => Ok(changes),
    }
}
