//! Creates licenses for subscriptions that were sold before the vendor used usher, or outside usher.
//!
//! Adopting a subscription writes the metadata that a purchase would have written. It never cancels anything: a
//! subscription that cannot get a license is skipped.

use std::collections::BTreeMap;

use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::{CreateCustomer, License, LicenseStatus};
use ledger::command::Command;
use ledger::id;
use ledger::outcome::Outcome;
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::free_plan::{as_sold, sold_end};
use usher_api::http::extract::Json;
use usher_api::http::id::{CustomerId, Id, LicenseId};
use usher_api::http::page::Page;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::text::Handle;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::plan_lookup::named;
use usher_node::documents::{CommitError, Transaction};
use usher_notices::mail;
use utoipa::ToSchema;

use super::prices::{fetch_price, map_price, require_sellable};
use super::state::BillingApi;
use crate::key;
use crate::offer::{Mapping, is_whole_plan, plan_of};
use crate::record::{Record, Sale};
use crate::settings::Settings;
use crate::stripe::client::{Form, Stripe, is_id};
use crate::stripe::objects::{CLUSTER, CUSTOMER, Created, Customer, LICENSE, Subscription};
use crate::terms::can_move;
use crate::wanted::{State as SubscriptionState, wanted};

/// The number of subscriptions per page. Each subscription costs up to ten calls to Stripe.
const PAGE_SUBSCRIPTIONS: usize = 5;

/// Selects the subscriptions to adopt.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AdoptionRequest {
    /// The id of a price at Stripe. The price may be archived. Adopting does not put it on sale.
    price: Handle,
    /// The plan that the price buys: its id, or PRODUCT:PLAN.
    plan: Handle,
    /// Unless this is `true`, the call is a preview and changes nothing.
    #[serde(default)]
    apply: bool,
    /// The `next_cursor` of the previous page.
    cursor: Option<Handle>,
}

/// What adopting does to a subscription.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum AdoptionAction {
    NewLicense,
    KeepKey,
    AlreadyLicensed,
    Skip,
}

/// A subscription, and the license that it gets.
#[derive(Serialize, ToSchema)]
pub(crate) struct Adoption {
    /// The subscription's id at Stripe.
    subscription: String,
    /// The subscriber's name at Stripe.
    name: String,
    email: Option<String>,
    action: AdoptionAction,
    /// Why the subscription is skipped.
    reason: Option<&'static str>,
    /// In a preview, `null` if the customer would be created.
    customer_id: Option<CustomerId>,
    /// In a preview, `null` if the license would be created.
    license_id: Option<LicenseId>,
    seats: u32,
    license_ends_at: Option<Timestamp>,
    /// With the action `keep_key`: the license's end date before the adoption.
    ended_before_at: Option<Timestamp>,
    /// Whether mails can reach the subscriber.
    can_mail: bool,
    /// Whether the customer has no member yet who can open the license in the portal. If so, invite `email` with the
    /// role `member-admin`.
    needs_admin: bool,
}

impl Adoption {
    /// Whether the subscriber should be invited as an admin. The e-mail address from Stripe must have no account yet.
    /// An existing customer must also have that address and no members.
    fn lacks_admin(&self, ledger: &Ledger) -> bool {
        let Some(email) = self.email.as_deref().filter(|_| self.action != AdoptionAction::Skip) else {
            return false;
        };
        let is_own = |id| {
            let own = ledger.customer(id).and_then(|customer| customer.email.as_deref());
            own.is_some_and(|own| own.eq_ignore_ascii_case(email)) && ledger.people_of(id).next().is_none()
        };
        self.customer_id.is_none_or(|Id(id)| is_own(id)) && ledger.person_by_email(email).is_none()
    }

    fn skip(self, reason: &'static str) -> Self {
        Self {
            action: AdoptionAction::Skip,
            reason: Some(reason),
            ..self
        }
    }
}

/// Preview or adopt the running subscriptions of a price, a few with each call. Repeating a call is safe.
#[utoipa::path(
    post, path = "/billing/adoptions", tag = "billing", request_body = AdoptionRequest,
    responses((status = 200, description = "A page of subscriptions.", body = Page<Adoption>)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn adopt_subscriptions(
    State(api): State<BillingApi>,
    caller: Caller,
    request: Json<AdoptionRequest>,
) -> Result<Resource<Page<Adoption>>, ApiError> {
    let AdoptionRequest {
        price, apply, cursor, ..
    } = &request.value;
    if cursor.as_deref().is_some_and(|cursor| !is_id(cursor)) {
        return Err(ApiError::field(
            "cursor",
            "expected the next_cursor of the previous page",
        ));
    }
    let (plan, stripe) = (named(&api, &request.value.plan).await?, api.stripe(&caller)?);
    require_sellable(&api, "plan", plan)?;
    if fetch_price(&stripe, "price", price).await?.0.is_once() {
        return Err(ApiError::field("price", "expected a recurring price"));
    }
    let mut transaction = Transaction::default();
    let whole_plan = api.cluster().ledger(|ledger| is_whole_plan(ledger, price));
    map_price(&api, &mut transaction, "price", price, &Mapping { plan, whole_plan })?;
    if *apply {
        transaction.audit("adopt_subscriptions", Some(&plan.to_string()));
        caller.commit(&api, &request.bytes, transaction).await?;
    }
    let filter = Form::of("price", &**price);
    let (listed, next_cursor) = stripe
        .page_of(PAGE_SUBSCRIPTIONS, "subscriptions", filter, cursor.as_deref())
        .await?;
    let adopter = Adopter {
        customers: customers_by_email(&api).await,
        api: &api,
        caller: &caller,
        stripe,
        price,
        plan,
    };
    let mut items = Vec::new();
    for object in &listed {
        let subscription = adopter
            .stripe
            .subscription(object["id"].as_str().unwrap_or_default())
            .await?;
        let adoption = adopter.preview(&subscription).await?;
        let is_due = *apply && matches!(adoption.action, AdoptionAction::NewLicense | AdoptionAction::KeepKey);
        items.push(if is_due {
            adopter.apply(&subscription, adoption).await?
        } else {
            adoption
        });
    }
    for item in &mut items {
        item.needs_admin = api.cluster().ledger(|ledger| item.lacks_admin(ledger));
    }
    let mut page = Page::whole(items);
    page.next_cursor = next_cursor;
    Ok(Resource::plain(page))
}

async fn customers_by_email(api: &BillingApi) -> BTreeMap<String, Vec<id::CustomerId>> {
    let (mut found, mut after) = (BTreeMap::<_, Vec<_>>::new(), None);
    while let Some(customer) = api.cluster().ledger(|ledger| ledger.customers(after).next().cloned()) {
        after = Some(customer.id);
        if let Some(email) = customer.email {
            found.entry(email.to_lowercase()).or_default().push(customer.id);
        }
        tokio::task::coop::consume_budget().await;
    }
    found
}

struct Adopter<'a> {
    api: &'a BillingApi,
    caller: &'a Caller,
    stripe: Stripe,
    price: &'a str,
    plan: id::PlanId,
    customers: BTreeMap<String, Vec<id::CustomerId>>,
}

impl Adopter<'_> {
    fn ledger<T>(&self, read: impl FnOnce(&Ledger) -> T) -> T {
        self.api.cluster().ledger(read)
    }

    /// The id of the customer that is created for a customer at Stripe.
    fn derived_customer(&self, payer: &str) -> id::CustomerId {
        id::CustomerId::from_bytes(key::derive(self.api.lookup(), "adopted customer", payer))
    }

    async fn preview(&self, subscription: &Subscription) -> Result<Adoption, ApiError> {
        let payer: Customer = self.stripe.get("customers", &subscription.customer).await?;
        let mut adoption = Adoption {
            subscription: subscription.id.clone(),
            name: payer.display_name(),
            email: payer.email.clone().filter(|_| payer.valid_email().is_some()),
            action: AdoptionAction::NewLicense,
            reason: None,
            customer_id: None,
            license_id: None,
            seats: 0,
            license_ends_at: None,
            ended_before_at: None,
            can_mail: payer.email.is_some() && self.ledger(mail::can_send),
            needs_admin: false,
        };
        let record = self.ledger(|ledger| Record::of(ledger, &subscription.id));
        if let Some(record) = record
            .map(|record| record.value)
            .filter(|record| record.license.is_some())
        {
            adoption.action = AdoptionAction::AlreadyLicensed;
            return Ok(with_record(adoption, &record));
        }
        let (seats, end) = match self.terms(subscription).await? {
            Ok(terms) => terms,
            Err(reason) => return Ok(adoption.skip(reason)),
        };
        (adoption.seats, adoption.license_ends_at) = (seats, Some(Timestamp(end)));
        let customer = match self.customer(subscription, &payer) {
            Ok(customer) => customer,
            Err(reason) => return Ok(adoption.skip(reason)),
        };
        adoption.customer_id = customer.map(Id);
        let Some(kept) = self.ledger(|ledger| self.kept_license(ledger, subscription, customer?)) else {
            return Ok(adoption);
        };
        let had_seats = kept
            .seats
            .or_else(|| self.ledger(|ledger| Some(ledger.plan(kept.plan)?.terms.seats)));
        let loses = kept.plan != self.plan || had_seats > Some(seats) || kept.expires_at > Some(end);
        if !loses || subscription.metadata.contains_key(LICENSE) {
            (adoption.action, adoption.license_id) = (AdoptionAction::KeepKey, Some(Id(kept.id)));
            adoption.ended_before_at = kept.expires_at.map(Timestamp);
        } else if !subscription.metadata.contains_key(CUSTOMER) {
            // Stripe does not verify e-mail addresses, so a stranger could take over the license.
            return Ok(adoption.skip(
                "The subscription's customer already has a license with more seats, a later end or another plan. At \
                 Stripe, set the metadata `usher_license` to continue that license, or `usher_customer` to get a \
                 separate license.",
            ));
        }
        Ok(adoption)
    }

    /// Returns the seats and the end date that a subscription pays for, or the reason why it gets no license.
    async fn terms(&self, subscription: &Subscription) -> Result<Result<(u32, At), &'static str>, ApiError> {
        let cluster = subscription.metadata.get(CLUSTER);
        if cluster.is_some() && subscription.named(CLUSTER) != self.ledger(Ledger::cluster_id) {
            return Ok(Err("Another usher cluster has sold this subscription."));
        }
        let is_mapped = |price: &str| price == self.price || self.ledger(|ledger| plan_of(ledger, price)).is_some();
        let items: Vec<_> = subscription
            .items
            .data
            .iter()
            .filter(|item| is_mapped(&item.price.id))
            .collect();
        let [item] = items[..] else {
            return Ok(Err("The subscription has several prices that each buy a plan."));
        };
        let statement = self
            .stripe
            .books(subscription)
            .await?
            .statement(subscription, item, is_mapped);
        let (policy, waived_until) = (
            self.ledger(Settings::of).policy,
            statement.waived_until(subscription, item),
        );
        let Some((wanted, seats)) = wanted(subscription, item, &statement, waived_until, policy).zip(item.quantity)
        else {
            return Ok(Err("The subscription has an unknown status, or no quantity."));
        };
        let of_plan = |ledger: &Ledger| {
            Some(
                ledger
                    .plan(self.plan)
                    .filter(|_| is_whole_plan(ledger, self.price))?
                    .terms
                    .seats,
            )
        };
        let seats = self.ledger(of_plan).unwrap_or(seats);
        Ok(match wanted.usable_until.filter(|end| *end > self.ledger(Ledger::at)) {
            _ if wanted.state == SubscriptionState::Refunded => {
                Err("A payment was refunded or lost in a dispute. usher would cancel the adopted subscription.")
            }
            _ if wanted.block.is_some() => Err("The subscription is paused or disputed."),
            Some(end) => Ok((seats, end)),
            None => Err("The present period is not paid."),
        })
    }

    /// Finds the existing customer of a subscription. Looks in the metadata, then at earlier adoptions, then for a
    /// customer with the payer's e-mail address.
    fn customer(&self, subscription: &Subscription, payer: &Customer) -> Result<Option<id::CustomerId>, &'static str> {
        let known = [subscription.named(CUSTOMER), Some(self.derived_customer(&payer.id))];
        let mut known = known.into_iter().flatten();
        if let Some(id) = known.find(|id| self.ledger(|ledger| ledger.customer(*id).is_some())) {
            return Ok(Some(id));
        }
        let with_address = payer
            .email
            .as_ref()
            .and_then(|email| self.customers.get(&email.to_lowercase()));
        match with_address.map(Vec::as_slice) {
            None => Ok(None),
            Some([only]) => Ok(Some(*only)),
            Some(_) => Err(
                "Several customers have the subscriber's e-mail address. At Stripe, set the subscription's \
                metadata `usher_customer` to one of these customers.",
            ),
        }
    }

    /// Finds the license that a subscription continues: the one named in the metadata, or else the customer's only
    /// license of this product that has an end date and was not sold through usher.
    fn kept_license(&self, ledger: &Ledger, subscription: &Subscription, customer: id::CustomerId) -> Option<License> {
        let named: Option<id::LicenseId> = subscription.named(LICENSE);
        let mut candidates = ledger.licenses_of(customer).filter(|license| {
            let is_candidate = match named {
                Some(named) => named == license.id,
                None => sold_end(ledger, license).is_some() && Sale::of(ledger, license.id).is_none(),
            };
            is_candidate && license.status == LicenseStatus::Active && can_move(ledger, license.plan, self.plan)
        });
        let only = candidates.next().filter(|_| candidates.next().is_none())?;
        Some(as_sold(ledger, only).into_owned())
    }

    async fn apply(&self, subscription: &Subscription, adoption: Adoption) -> Result<Adoption, ApiError> {
        let customer = match adoption.customer_id {
            Some(Id(id)) => id,
            None => self.create_customer(&subscription.customer, &adoption).await?,
        };
        let form = Form::of(&format!("metadata[{CUSTOMER}]"), customer)
            .maybe(&format!("metadata[{CLUSTER}]"), self.ledger(Ledger::cluster_id))
            .maybe(&format!("metadata[{LICENSE}]"), adoption.license_id);
        let path = format!("subscriptions/{}", subscription.id);
        self.stripe.post::<Created>(&path, form, &self.api.draw_name()).await?;
        let record = self.api.billing().sync(&self.stripe, &subscription.id).await?;
        Ok(with_record(adoption, &record))
    }

    async fn create_customer(&self, payer: &str, adoption: &Adoption) -> Result<id::CustomerId, ApiError> {
        let id = self.derived_customer(payer);
        let command = Command::CreateCustomer(CreateCustomer {
            id,
            name: adoption.name.as_str().into(),
            email: adoption.email.as_deref().map(Into::into),
            reference: None,
        });
        let applied = self.api.propose(self.caller.one_of_many(self.api, command)).await?;
        self.api.cluster().barrier().await?;
        match applied.outcome {
            Outcome::Rejected(why) if self.ledger(|ledger| ledger.customer(id).is_none()) => {
                Err(CommitError::from(why).into())
            }
            _ => Ok(id),
        }
    }
}

fn with_record(adoption: Adoption, record: &Record) -> Adoption {
    Adoption {
        customer_id: record.customer.map(Id),
        license_id: record.license.map(Id),
        seats: record.standing.seats,
        license_ends_at: record.standing.usable_until.map(Timestamp),
        ..adoption
    }
}
