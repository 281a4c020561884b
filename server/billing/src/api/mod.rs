//! Selling: the vendor's settings and offers, Stripe's webhook, purchases and self-service.

mod account;
mod activation;
mod change;
mod connection;
mod credit;
mod figures;
mod license;
mod offers;
mod purchase_body;
mod purchases;
mod settings;
pub mod state;
mod subscriptions;
mod webhook;

use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::api::state::BillingApi;

/// The routes of this subject.
pub fn routes() -> OpenApiRouter<BillingApi> {
    OpenApiRouter::default()
        .routes(routes!(
            settings::get_billing_settings,
            settings::change_billing_settings,
            settings::disconnect_stripe
        ))
        .routes(routes!(settings::test_stripe))
        .routes(routes!(settings::sync_with_stripe))
        .routes(routes!(offers::list_prices))
        .routes(routes!(offers::list_offers))
        .routes(routes!(offers::get_offer, offers::set_offer))
        .routes(routes!(webhook::receive_stripe_event))
        .routes(routes!(purchases::start_purchase))
        .routes(routes!(purchases::complete_purchase))
        .routes(routes!(account::open_billing_portal))
        .routes(routes!(subscriptions::list_subscriptions))
        .routes(routes!(figures::get_sales_figures))
        .routes(routes!(license::get_license_billing))
        .routes(routes!(activation::get_license_activation))
        .routes(routes!(activation::show_license_key))
        .routes(routes!(activation::share_license_key))
        .routes(routes!(license::list_invoices))
        .routes(routes!(license::cancel_subscription))
        .routes(routes!(license::resume_subscription))
        .routes(routes!(license::pay_open_invoices))
        .routes(routes!(change::preview_subscription_change))
        .routes(routes!(change::change_subscription))
}
