//! Starts a purchase: free, on Stripe's payment page, or by invoice.

use std::sync::Arc;

use axum::extract::State;
use ledger::Ledger;
use ledger::id;
use usher_api::auth::caller::Caller;
use usher_api::clocks::today_is_unknown;
use usher_api::free_plan::as_sold;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::id::Id;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_licenses::catalogue::archive::require_current;
use usher_node::documents::{Stored, Transaction};
use usher_people::sign_up;

use super::account::{Account, Order, audit_request, buyer, member, record_step};
use super::checkout::Checkout;
use super::connection::conflict;
use super::early_renewal::RunningTerm;
use super::license::check_kept;
use super::order::{choice, chosen_price, quantity, with_order_number};
use super::prices::require_sellable;
use super::purchase_body::{NewPurchase, Purchase};
use super::state::BillingApi;
use super::subscriptions::has_subscription;
use super::{credit, one_time, payments, top_ups};
use crate::free;
use crate::offer::{Offer, OfferKind, SEATS_MAX};
use crate::one_time::order::Buys;
use crate::price::Price;
use crate::record::{DEBIT_MAX, Record};
use crate::settings::Settings;
use crate::stripe::client::{Form, Stripe, StripeError};
use crate::stripe::objects::{CLUSTER, CUSTOMER, Created, Customer, LICENSE, REPLACES, TERM_END, TERMS_ACCEPTED};
use crate::wanted::State as SubscriptionState;

/// Buy a plan. Free plans, trials and purchases by invoice are complete at once; otherwise send the buyer to Stripe.
#[utoipa::path(
    post, path = "/billing/purchases", tag = "billing", request_body = NewPurchase,
    responses((status = 200, description = "The purchase.", body = Purchase)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn start_purchase(
    State(api): State<BillingApi>,
    caller: Caller,
    request: Json<NewPurchase>,
) -> Result<Resource<Purchase>, ApiError> {
    let buying = Buying {
        customer: buyer(&api, &caller, request.value.customer_id)?,
        offer: api.cluster().ledger(|ledger| match request.value.buys {
            Buys::License | Buys::Upgrade | Buys::TopUp => Offer::of(ledger, request.value.plan_id.0),
            Buys::Seats | Buys::Updates => Offer::for_owners(ledger, request.value.plan_id.0),
        }),
        api,
        caller,
        request,
    };
    if buying.request.value.buys == Buys::TopUp {
        return buying.once().await.map(Resource::plain);
    }
    if buying.request.value.quantity.is_some() {
        return Err(ApiError::field("quantity", "only for top-ups; leave it out"));
    }
    let Offer { plan, kind, .. } = buying.offer;
    if kind != OfferKind::NotForSale {
        require_sellable(&buying.api, "plan_id", plan)?;
    }
    if buying.request.value.buys == Buys::License {
        buying.api.cluster().ledger(|ledger| {
            let continued = buying.request.value.license_id.and_then(|id| ledger.license(id.0));
            if continued.is_some_and(|license| as_sold(ledger, license).plan == plan) {
                return Ok(());
            }
            require_current(ledger, "plan_id", plan)
        })?;
    }
    if buying.request.value.code.is_some() && !matches!(kind, OfferKind::OneTime | OfferKind::Subscription) {
        return Err(ApiError::field(
            "code",
            "only for plans that are paid on Stripe's page; leave it out",
        ));
    }
    let purchase = match kind {
        OfferKind::NotForSale => {
            return Err(ApiError::field(
                "plan_id",
                "this plan is not for sale; choose one of the offers",
            ));
        }
        OfferKind::OneTime => buying.once().await?,
        _ if buying.request.value.buys != Buys::License => {
            return Err(ApiError::field(
                "buys",
                "only for plans that are paid once; leave it out",
            ));
        }
        OfferKind::Free | OfferKind::Trial => buying.for_free().await?,
        OfferKind::Subscription => buying.by_checkout().await?,
        OfferKind::Invoice => buying.by_invoice().await?,
    };
    Ok(Resource::plain(purchase))
}

struct Buying {
    api: BillingApi,
    caller: Caller,
    request: Json<NewPurchase>,
    customer: id::CustomerId,
    offer: Offer,
}

impl Buying {
    async fn for_free(&self) -> Result<Purchase, ApiError> {
        let Self {
            api, caller, request, ..
        } = self;
        let NewPurchase {
            price,
            seats,
            license_id,
            order_number,
            ..
        } = &request.value;
        let given = [
            ("price", price.is_some()),
            ("seats", seats.is_some()),
            ("license_id", license_id.is_some()),
            ("order_number", order_number.is_some()),
        ];
        if let Some((field, _)) = given.into_iter().find(|(_, is_given)| *is_given) {
            return Err(ApiError::field(field, "only for paid plans; leave it out"));
        }
        let email = self.confirmed_email()?;
        self.accept_terms().await?;
        let granted = api
            .cluster()
            .ledger(|ledger| free::grant(ledger, api.lookup(), &self.offer, self.customer, email.as_deref()));
        let detail = "You have already had a free or trial license for this product. Choose a paid plan.";
        let (license, transaction) = granted.ok_or_else(|| ApiError::new(Code::AlreadyExists, detail))?;
        let waits = |ledger: &Ledger| free::counts_days(ledger, &self.offer) && today_is_unknown(api, ledger).is_some();
        if !transaction.is_empty() && api.cluster().ledger(waits) {
            return Err(conflict(
                "This license cannot start while the server's date is wrong. Try again later, or contact the vendor.",
            ));
        }
        if transaction.is_empty() {
            audit_request(api, caller, "show_license_key", &license.to_string(), &request.bytes).await?;
        } else {
            caller.commit(api, &request.bytes, transaction).await?;
            api.billing().seat_buyer(license).await;
        }
        Ok(Purchase::complete(api, None, license))
    }

    /// Returns the buyer's confirmed e-mail address, which is required to get a license without paying first. Returns
    /// `None` for the vendor's staff.
    fn confirmed_email(&self) -> Result<Option<Arc<str>>, ApiError> {
        let confirmed = |person| {
            self.api
                .cluster()
                .ledger(|ledger| sign_up::confirmed_email(ledger, person))
        };
        match member(&self.caller).and_then(confirmed) {
            None if self.caller.customer().is_some() => {
                Err(ApiError::new(Code::Forbidden, "Confirm your e-mail address first."))
            }
            email => Ok(email),
        }
    }

    /// Records that the buyer accepts the terms, if that is required. Stripe's payment page asks for acceptance itself.
    async fn accept_terms(&self) -> Result<Option<id::PersonId>, ApiError> {
        let is_required = self.api.cluster().ledger(Settings::of).require_terms;
        let Some(person) = member(&self.caller).filter(|_| is_required) else {
            return Ok(None);
        };
        if !self.request.value.accept_terms {
            return Err(ApiError::field("accept_terms", "accept the terms to order"));
        }
        record_step(&self.api, &self.caller, "accept_terms", &self.customer.to_string()).await?;
        Ok(Some(person))
    }

    async fn by_checkout(&self) -> Result<Purchase, ApiError> {
        let api = &self.api;
        let (price, seats) = self.item().await?;
        let metadata = self.subscription(|name| format!("subscription_data[{name}]"), price, seats)?;
        let (stripe, account) = self.begin().await?;
        let now = api.cluster().ledger(Ledger::at);
        let is_debit = |record: &Record| {
            record.standing.state == SubscriptionState::Waiting
                && record.plan == Some(self.offer.plan)
                && now.since(record.created) < DEBIT_MAX
        };
        if has_subscription(api, self.customer, is_debit).await {
            return Err(conflict(
                "Your payment for this plan is on its way. You get the license when it arrives.",
            ));
        }
        self.open_page(stripe, account, metadata, price, seats).await
    }

    async fn once(&self) -> Result<Purchase, ApiError> {
        let (api, offer, request) = (&self.api, &self.offer, &self.request.value);
        let (order, quantity, prices) = api.cluster().ledger(|ledger| {
            let (order, quantity) = one_time::order(ledger, offer, self.customer, request)?;
            let prices = match order.buys {
                Buys::License | Buys::Seats => offer.prices.clone(),
                Buys::Updates => offer.renewal_prices.clone(),
                Buys::Upgrade => offer.upgrade_prices(order.plan_before()),
                Buys::TopUp => {
                    let offered = order.license.iter().flat_map(|id| top_ups::for_sale(ledger, *id));
                    offered.map(|it| it.price).collect()
                }
            };
            Ok::<_, ApiError>((order, quantity, prices))
        })?;
        let price = self.price(&prices).await?;
        let (stripe, account) = self.begin().await?;
        if payments::is_pending(api, &order).await {
            return Err(conflict(
                "Your payment for this is on its way. You get a mail when it arrives.",
            ));
        }
        let metadata = api.cluster().ledger(|ledger| order.form(ledger));
        self.open_page(stripe, account, metadata, price, quantity).await
    }

    async fn open_page(
        &self,
        stripe: Stripe,
        account: Stored<Account>,
        metadata: Form,
        price: &Price,
        quantity: u32,
    ) -> Result<Purchase, ApiError> {
        let (api, payer) = (&self.api, &account.value.payer);
        let request = &self.request.value;
        let code = request.code.as_deref();
        let back = match self.request.value.buys {
            Buys::License => {
                let query = api
                    .cluster()
                    .ledger(|ledger| choice(ledger, self.offer.plan, price, request.seats, code));
                format!("/buy?{}", query.maybe("license", request.license_id).encoded())
            }
            Buys::Seats | Buys::Updates | Buys::Upgrade | Buys::TopUp => {
                let license = self.request.value.license_id;
                license.map_or_else(|| "/portal".to_owned(), |id| format!("/portal/licenses/{id}"))
            }
        };
        api.close_pages_in_other_currencies(&stripe, payer, &price.currency)
            .await?;
        let form = metadata.with("client_reference_id", self.customer);
        let page = Checkout {
            payer: Some(payer),
            price,
            quantity,
            back: &back,
            order_number: request.order_number.as_deref(),
        };
        let key = api.stripe_key(&self.caller, "checkout");
        let session = api.open_checkout(&stripe, (form, page), code, &key).await?;
        if let Some(Id(license)) = self.request.value.license_id {
            self.replace_page(&stripe, account, license, &session.id).await?;
        }
        Ok(Purchase::unpaid(session))
    }

    /// Closes the previous payment page for a license, so that two browser tabs cannot both pay for it.
    async fn replace_page(
        &self,
        stripe: &Stripe,
        mut account: Stored<Account>,
        license: id::LicenseId,
        page: &str,
    ) -> Result<(), ApiError> {
        let previous = account.value.page.replace((license, page.to_owned()));
        if let Some((_, old)) = previous.filter(|(of, old)| *of == license && old != page) {
            self.api.close_page(stripe, &old).await?;
        }
        let order = account.value.order.take();
        self.store(account, order, Transaction::default()).await
    }

    async fn by_invoice(&self) -> Result<Purchase, ApiError> {
        let api = &self.api;
        let email = self.confirmed_email()?;
        let (stripe, account) = self.begin().await?;
        let call = api.stripe_key(&self.caller, "order");
        let repeated = account.value.order.as_ref().filter(|order| order.call == call);
        let subscription = match repeated.and_then(|order| order.subscription.clone()) {
            Some(subscription) => subscription,
            None => self.order(&stripe, account, call, email.as_deref()).await?,
        };
        // Stripe would leave the first invoice a draft for an hour.
        for invoice in stripe.invoices(&subscription).await? {
            if invoice.status == "draft" {
                stripe.finalize(&invoice.id, &api.draw_name()).await?;
            }
        }
        let record = api.billing().sync(&stripe, &subscription).await?;
        Ok(Purchase::of(api, subscription, &record))
    }

    /// Orders a subscription by invoice, and returns its id. `email` is `None` for the vendor's staff, who may have any
    /// number of unpaid orders.
    async fn order(
        &self,
        stripe: &Stripe,
        account: Stored<Account>,
        call: String,
        email: Option<&str>,
    ) -> Result<String, ApiError> {
        let Self { api, caller, .. } = self;
        let (price, seats) = self.item().await?;
        let settings = api.cluster().ledger(Settings::of);
        let form = self.subscription(str::to_owned, price, seats)?;
        if settings.require_address && email.is_some() {
            let payer: Customer = stripe.get("customers", &account.value.payer).await?;
            if !payer.address["country"].is_string() {
                return Err(StripeError::NeedsAddress.into());
            }
        }
        let form = with_order_number(form, "invoice_settings", self.request.value.order_number.as_deref())
            .maybe(&format!("metadata[{TERMS_ACCEPTED}]"), self.accept_terms().await?)
            .with("items[0][price]", &price.id)
            .with("items[0][quantity]", seats)
            .with("currency", &price.currency)
            .maybe("automatic_tax[enabled]", settings.automatic_tax.then_some(true))
            .with("customer", &account.value.payer)
            .with("collection_method", "send_invoice")
            .maybe("days_until_due", self.offer.days_until_due);
        let earlier = account.value.order.as_ref().filter(|order| order.call != call);
        let claim = match email {
            Some(email) => credit::claim(api, self.customer, earlier, email).await?,
            None => Transaction::default(),
        };
        let at = api.cluster().ledger(Ledger::at);
        let begun = Order {
            call: call.clone(),
            at,
            subscription: None,
        };
        self.store(account, Some(begun), claim).await?;
        let created = stripe
            .post::<Created>("subscriptions", form, &call)
            .await
            .map(|created| created.id);
        let was_refused = created.as_ref().is_err_and(|error| !error.is_uncertain());
        let order = (!was_refused).then(|| Order {
            call,
            at,
            subscription: created.as_ref().ok().cloned(),
        });
        let account = Account::open(api, caller, stripe, self.customer).await?;
        self.store(account, order, Transaction::default()).await?;
        Ok(created?)
    }

    async fn store(
        &self,
        mut account: Stored<Account>,
        order: Option<Order>,
        mut transaction: Transaction,
    ) -> Result<(), ApiError> {
        account.value.order = order;
        transaction.update(&account);
        Ok(self.api.billing().commit(transaction).await?)
    }

    async fn begin(&self) -> Result<(Stripe, Stored<Account>), ApiError> {
        let Self { api, caller, .. } = self;
        let stripe = api.stripe_for_sales(caller)?;
        api.count_payment(caller)?;
        audit_request(
            api,
            caller,
            "start_purchase",
            &self.customer.to_string(),
            &self.request.bytes,
        )
        .await?;
        let account = Account::open(api, caller, &stripe, self.customer).await?;
        Ok((stripe, account))
    }

    /// Returns the requested price after validating it.
    async fn price<'a>(&self, offered: &'a [Price]) -> Result<&'a Price, ApiError> {
        let price = chosen_price(offered, self.request.value.price.as_deref())?;
        let has_other_currency = |record: &Record| {
            !record.is_final() && record.price.as_ref().is_some_and(|own| own.currency != price.currency)
        };
        if has_subscription(&self.api, self.customer, has_other_currency).await {
            let problem = "you have a subscription in another currency; choose a price in that currency";
            return Err(ApiError::field("price", problem));
        }
        Ok(price)
    }

    /// Returns the validated price and seats of a subscription.
    async fn item(&self) -> Result<(&Price, u32), ApiError> {
        let (offer, request) = (&self.offer, &self.request.value);
        let price = self.price(&offer.prices).await?;
        // The vendor's staff may order more seats by invoice than the offer allows.
        let is_approved = offer.kind == OfferKind::Invoice && self.caller.customer().is_none();
        let most = if is_approved { SEATS_MAX } else { offer.seats_max };
        Ok((
            price,
            quantity(price, request.seats, offer.seats_min, offer.seats_min..=most)?,
        ))
    }

    /// Builds the metadata that links the subscription to usher, and defers the first payment of an early renewal.
    /// `parameter` gives the full name of a subscription's parameter.
    fn subscription(&self, parameter: fn(&str) -> String, price: &Price, seats: u32) -> Result<Form, ApiError> {
        let (cluster, license) = (self.api.cluster(), self.request.value.license_id);
        let replaces =
            license.map(|Id(id)| cluster.ledger(|ledger| check_kept(ledger, id, self.customer, self.offer.plan)));
        let replaces = replaces.transpose()?.flatten();
        let term = license.and_then(|Id(id)| cluster.ledger(|ledger| RunningTerm::of(ledger, id)));
        let due = term.map(|term| term.first_payment(price, seats)).transpose()?;
        let due = due.map(|at| at.ms() / 1_000);
        let name = parameter("metadata");
        Ok(Form::of(&format!("{name}[{CUSTOMER}]"), self.customer)
            .maybe(&format!("{name}[{CLUSTER}]"), cluster.ledger(Ledger::cluster_id))
            .maybe(&format!("{name}[{LICENSE}]"), license)
            .maybe(&format!("{name}[{REPLACES}]"), replaces)
            .maybe(&format!("{name}[{TERM_END}]"), due)
            .maybe(&parameter("billing_cycle_anchor"), due)
            .maybe(&parameter("proration_behavior"), due.map(|_| "none")))
    }
}
