//! `usher billing`: the connection to Stripe, subscriptions and sales figures.

mod adopt;
mod prices;
mod self_test;
mod test_licenses;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::anyhow;
use clap::{Args, Subcommand};
use jiff::Timestamp;
use serde_json::{Value, json};
use zeroize::Zeroizing;

use super::cells::{cell, joined, minute, number, text};
use super::connection::Connection;
use super::consequence::{Consent, Consequence};
use super::listing::Paging;
use super::output::{Cell, Output};
use super::request_body::{require_change, set};
use super::resource::{Column, Kind, table};
use super::seat_kind::seats_text;
use super::secret::{Secret, as_given};
use super::{Answered, Failure, parse};
use crate::client::Client;
use crate::client::api::{
    self, BillingSettings, Money, Payment, SalesFigures, StripeCheck, Subscription, SubscriptionCount,
};

/// The timeout of a call for which the server calls Stripe many times.
const MANY_CALLS: Duration = Duration::from_secs(180);

/// Sell licenses with Stripe: settings, prices, subscriptions and statistics
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher billing set --api-key-file stripe.key
  usher billing create-webhook
  usher billing test
  usher billing subscriptions --state payment_failed

`usher plan offer` puts a plan on sale.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Show the settings and the state of the connection
    #[command(after_help = "Example:\n  usher billing show")]
    Show,
    /// Change the settings; options that are not given stay unchanged
    #[command(after_help = "Example:\n  usher billing set --api-key-file stripe.key --grace-days 20")]
    Set(Changes),
    /// Delete the key and the secrets; Stripe continues to charge, but licenses are no longer extended
    #[command(after_help = "Example:\n  usher billing disconnect")]
    Disconnect(Consent),
    /// Create the webhook endpoint at Stripe, or repair it
    #[command(after_help = "Example:\n  usher billing create-webhook")]
    CreateWebhook,
    /// Test the connection and the payment page of each offer; exits with 1 if a check fails
    #[command(after_help = "Example:\n  usher billing test")]
    Test,
    SelfTest(self_test::SelfTest),
    /// List the prices at Stripe and their plans
    #[command(after_help = "Example:\n  usher billing prices")]
    Prices,
    CreatePrice(prices::NewPrice),
    Adopt(adopt::Adopt),
    /// Start looking for missed events now
    #[command(after_help = "Example:\n  usher billing sync --full")]
    Sync {
        /// Also compare all subscriptions and one-time payments
        #[arg(long)]
        full: bool,
    },
    /// List subscriptions
    #[command(after_help = "Example:\n  usher billing subscriptions --state payment_failed")]
    Subscriptions {
        /// Only subscriptions in this state
        #[arg(long)]
        state: Option<String>,

        #[command(flatten)]
        paging: Paging,
    },
    /// List one-time payments
    #[command(after_help = "Example:\n  usher billing payments")]
    Payments {
        #[command(flatten)]
        paging: Paging,
    },
    /// Revoke the licenses that were bought in Stripe's test mode
    #[command(
        after_help = "Examples:\n  usher billing revoke-test-licenses\n  usher billing revoke-test-licenses --yes"
    )]
    RevokeTestLicenses {
        /// Revoke them; without this, the command only lists them
        #[arg(long)]
        yes: bool,
    },
    /// Show what was sold and what is at risk
    #[command(after_help = "Examples:\n  usher billing figures\n  usher billing figures --at 30d")]
    Figures {
        /// The statistics at this time in the last 400 days: a date, a time, or an age such as 30d
        #[arg(long, value_name = "TIME", value_parser = parse::past_end)]
        at: Option<Timestamp>,
    },
}

#[derive(Debug, Args)]
struct Changes {
    /// A file with a restricted or secret key of Stripe
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    api_key_file: Option<PathBuf>,

    /// A file with the signing secret of a webhook endpoint; can be repeated. Replaces all secrets
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    webhook_secret_file: Vec<PathBuf>,

    /// The address at which buyers reach usher [default: the one in the links of mails]
    #[arg(long, value_name = "URL")]
    return_url: Option<String>,

    /// How long a license works after the paid period, while a payment is expected [default: 15]
    #[arg(long, value_name = "N")]
    grace_days: Option<u32>,

    /// What a full refund or a lost dispute does to the license; with keep, only a lost dispute ends it [default: end]
    #[arg(long, value_name = "ACTION", value_parser = ["end", "revoke", "keep"])]
    on_refund: Option<String>,

    /// What an open dispute does to the license [default: flag]
    #[arg(long, value_name = "ACTION", value_parser = ["flag", "suspend"])]
    on_dispute: Option<String>,

    /// Whether Stripe Tax calculates taxes [default: false]
    #[arg(long, value_name = "BOOL")]
    automatic_tax: Option<bool>,

    /// Whether buyers can enter promotion codes [default: false]
    #[arg(long, value_name = "BOOL")]
    promotion_codes: Option<bool>,

    /// Whether Stripe is the merchant of record for purchases on its payment page [default: false]
    #[arg(long, value_name = "BOOL")]
    managed_payments: Option<bool>,

    /// Whether buyers must accept your terms [default: false]
    #[arg(long, value_name = "BOOL")]
    require_terms: Option<bool>,

    /// Whether buyers must give a billing address, and are asked for a tax id [default: false]
    #[arg(long, value_name = "BOOL")]
    require_address: Option<bool>,
}

fn secret_in(flag: &str, file: &Path) -> Result<Zeroizing<String>, Failure> {
    let secret = Secret {
        flag,
        variable: "",
        given: None,
        file: Some(file),
        reader: as_given,
    };
    secret.required()
}

impl Changes {
    fn body(self) -> Result<Value, Failure> {
        let key = self
            .api_key_file
            .map(|file| secret_in("--api-key", &file).map(|key| key.to_string()))
            .transpose()?;
        let secrets = self
            .webhook_secret_file
            .iter()
            .map(|file| secret_in("--webhook-secret", file).map(|secret| secret.to_string()));
        let secrets = secrets.collect::<Result<Vec<_>, _>>()?;
        let mut body = json!({});
        set(&mut body, "api_key", key);
        set(&mut body, "webhook_secrets", (!secrets.is_empty()).then_some(secrets));
        set(&mut body, "return_url", self.return_url);
        set(&mut body, "grace_days", self.grace_days);
        set(&mut body, "on_refund", self.on_refund);
        set(&mut body, "on_dispute", self.on_dispute);
        set(&mut body, "automatic_tax", self.automatic_tax);
        set(&mut body, "promotion_codes", self.promotion_codes);
        set(&mut body, "managed_payments", self.managed_payments);
        set(&mut body, "require_terms", self.require_terms);
        set(&mut body, "require_address", self.require_address);
        require_change(&body)?;
        Ok(body)
    }
}

const SUBSCRIPTIONS: Kind<Subscription> = Kind {
    columns: &[
        ("SUBSCRIPTION", |item| cell(item.id())),
        ("CUSTOMER", |item| cell(item.customer_name())),
        ("STATE", |item| cell(item.state())),
        ("SEATS", |item| number(item.seats())),
        ("PAID UNTIL", |item| minute(item.paid_until())),
        ("LICENSE", |item| cell(item.license_id())),
    ],
    order: |item| text(item.customer_name()),
    none: "No subscriptions.",
    ..Kind::DEFAULT
};

const SETTINGS: Kind<BillingSettings> = Kind {
    lines: &[
        ("Stripe", |item| {
            Cell::new(
                item.mode()
                    .map_or_else(|| "not connected".to_owned(), |mode| format!("{mode} mode")),
            )
        }),
        ("API key ends with", |item| cell(item.api_key_hint())),
        ("secrets end with", |item| joined(item.webhook_secret_hints())),
        ("webhook URL", |item| cell(item.webhook_url())),
        ("grace days", |item| cell(item.grace_days())),
        ("on refund", |item| cell(item.on_refund())),
        ("on dispute", |item| cell(item.on_dispute())),
        ("automatic tax", |item| cell(item.automatic_tax())),
        ("promotion codes", |item| cell(item.promotion_codes())),
        ("managed payments", |item| cell(item.managed_payments())),
        ("require terms", |item| cell(item.require_terms())),
        ("require address", |item| cell(item.require_address())),
        ("events read", |item| minute(item.events_read_at())),
        ("compared", |item| minute(item.compared_at())),
        ("pending jobs", |item| cell(item.pending())),
        ("last error", |item| cell(item.last_error())),
        ("last refusal", |item| cell(item.last_refusal().reason())),
    ],
    ..Kind::DEFAULT
};

const PAYMENTS: Kind<Payment> = Kind {
    columns: &[
        ("PAID", |item| minute(item.paid_at())),
        ("CUSTOMER", |item| cell(item.customer_name())),
        ("LICENSE", |item| cell(item.license_id())),
        ("BUYS", |item| match item.top_up().amount() {
            Some(amount) => Cell::new(format!("top-up of {amount} {}", item.top_up().meter())),
            None => cell(item.buys()),
        }),
        ("AMOUNT", |item| Cell::number(money(item.amount(), &item.currency()))),
        ("STATE", |item| cell(item.state())),
        ("ALERT", |item| {
            Cell::new(if item.alert() == Some(true) {
                item.explanation()
            } else {
                String::new()
            })
        }),
    ],
    order: |item| item.paid_at().to_string(),
    none: "No one-time payments. `usher plan offer --kind one-time` puts a plan on sale.",
    ..Kind::DEFAULT
};

fn sums(sums: &[Money]) -> Cell {
    joined(sums.iter().map(|sum| money(sum.amount(), &sum.currency())))
}

/// The money received in the last `months` calendar months, for each currency.
fn received(figures: &SalesFigures, months: usize) -> Cell {
    joined(figures.received().iter().map(|of| {
        let totals = of.months().into_iter().rev().take(months).map(|month| month.total());
        money(totals.sum(), &of.currency())
    }))
}

const FIGURES: Kind<SalesFigures> = Kind {
    lines: &[
        ("at", |item| minute(item.at())),
        ("received this month", |item| received(item, 1)),
        ("in 12 months", |item| received(item, 12)),
        ("subscriptions", |item| {
            let count = |row: &SubscriptionCount| format!("{} {}", text(row.subscriptions()), row.state());
            joined(item.by_state().iter().map(count))
        }),
        ("seats sold", |item| cell(item.seats_sold())),
        ("per month", |item| sums(&item.monthly_revenue())),
        ("at risk", |item| cell(item.at_risk_total())),
        ("one-time licenses", |item| cell(item.one_time().licenses())),
        ("one-time seats", |item| Cell::new(seats_text(item.one_time().seats()))),
        ("one-time revenue", |item| sums(&item.one_time().revenue())),
        ("in 30 days", |item| sums(&item.one_time().revenue_30_days())),
        ("payment alerts", |item| {
            Cell::new(item.payment_alerts().len().to_string())
        }),
        ("free licenses", |item| cell(item.free_licenses())),
        ("trials started", |item| cell(item.trials().started())),
        ("trials running", |item| cell(item.trials().running())),
        ("trials converted", |item| cell(item.trials().converted())),
    ],
    ..Kind::DEFAULT
};

const CHECKS: &[Column<StripeCheck>] = &[
    ("CHECK", |item| cell(item.name())),
    ("RESULT", |item| {
        Cell::new(if item.ok() == Some(true) { "ok" } else { "failed" })
    }),
    ("DETAIL", |item| cell(item.detail())),
];

async fn test(client: &Client, output: Output) -> Answered {
    let result = client.call(api::test_stripe().within(MANY_CALLS)).await?;
    output.answer(&result, |page| table(*page, CHECKS, &result.checks()))?;
    if result.ok() != Some(true) {
        return Err(anyhow!("a check failed; see its detail").into());
    }
    Ok(())
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        if let Verb::SelfTest(test) = self.verb {
            return test.run(output).await;
        }
        let client = self.connection.client()?;
        let settings = match self.verb {
            Verb::SelfTest(_) => unreachable!("it needs no server, and has run above"),
            Verb::Show => client.call(api::get_billing_settings()).await?,
            Verb::Set(changes) => {
                let body = changes.body()?;
                let settings = client.call(api::change_billing_settings(&body)).await?;
                let mut advice = "\n`usher billing test` tries these settings at Stripe.\n".to_owned();
                if body["api_key"].is_string()
                    && settings.mode().as_deref() == Some("live")
                    && test_licenses::exist(&client).await
                {
                    advice += "Going live suspends test licenses. `usher billing revoke-test-licenses` lists them.\n";
                }
                return SETTINGS.show_with(output, &settings, &advice);
            }
            Verb::CreateWebhook => {
                let settings = client.call(api::set_up_webhook_endpoint()).await?;
                return SETTINGS.show_with(output, &settings, "\nThe webhook endpoint is set up.\n");
            }
            Verb::CreatePrice(price) => return price.run(&client, output).await,
            Verb::Adopt(adopt) => return adopt.run(&client.for_many_changes(), output).await,
            Verb::Disconnect(consent) => {
                let loss = "Nobody can buy. Stripe continues to charge subscriptions, but their licenses are no longer extended.";
                Consequence::of_loss(loss).confirm(consent)?;
                client.call(api::disconnect_stripe()).await?;
                client.call(api::get_billing_settings()).await?
            }
            Verb::Sync { full } => client.call(api::sync_with_stripe(&json!({"full": full}))).await?,
            Verb::RevokeTestLicenses { yes } => return test_licenses::run(&client, output, yes).await,
            Verb::Test => return test(&client, output).await,
            Verb::Prices => return prices::list(&client, output).await,
            Verb::Subscriptions { state, paging } => {
                return SUBSCRIPTIONS
                    .list(&client, output, &paging, api::list_subscriptions().with("state", state))
                    .await;
            }
            Verb::Payments { paging } => return PAYMENTS.list(&client, output, &paging, api::list_payments()).await,
            Verb::Figures { at } => {
                return FIGURES.show(output, &client.call(api::get_sales_figures().with("at", at)).await?);
            }
        };
        SETTINGS.show(output, &settings)
    }
}

/// Formats an amount that is given in the currency's smallest unit.
fn money(amount: Option<i64>, currency: &str) -> String {
    let amount = amount.and_then(|amount| u64::try_from(amount).ok());
    usher_billing::money::money(amount.unwrap_or_default(), currency)
}
