//! The meters of a license: balances, own allowances, top-ups, corrections and holds.

use clap::Subcommand;
use serde_json::{Value, json};

use super::{Which, time_zone};
use crate::cli::cells::{cell, end, minute, number, or_unlimited, text};
use crate::cli::consequence::{Consent, Consequence};
use crate::cli::listing::{Paging, all_items};
use crate::cli::meter_flags::{amount, named};
use crate::cli::output::{Cell, Output, remark};
use crate::cli::progress;
use crate::cli::request_body::set;
use crate::cli::resource::Kind;
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, Hold, LicenseMeter, Time, TopUp};

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// Show what is used and left of each meter, or give the license its own allowance
    #[command(after_help = "\
Examples:
  usher license meters lic_…
  usher license meters lic_… --set pages=2000
  usher license meters lic_… --set pages=plan")]
    Meters {
        #[command(flatten)]
        which: Which,

        /// The license's own allowance for each period, or `plan` for that of its plan
        #[arg(long, value_name = "METER=N|unlimited|plan", value_parser = own_allowance)]
        set: Option<Value>,
    },
    /// Add an amount to a meter; it lasts beyond the period, and the same reference never adds twice
    #[command(after_help = "\
Example:
  usher license top-up lic_… pages=2000 --reference order-17")]
    TopUp {
        #[command(flatten)]
        which: Which,

        /// The meter and how much to add
        #[arg(value_name = "METER=N", value_parser = of_meter)]
        addition: (String, u64),

        /// Your name for this top-up, such as an order number
        #[arg(long, value_name = "TEXT")]
        reference: String,

        /// When the rest lapses: a date, a time, or a duration from now [default: never]
        #[arg(long, value_name = "TIME", value_parser = parse::license_until)]
        until: Option<parse::LicenseDate>,
    },
    /// List the top-ups of a license
    #[command(after_help = "\
Example:
  usher license top-ups lic_…")]
    TopUps {
        #[command(flatten)]
        which: Which,

        #[command(flatten)]
        paging: Paging,
    },
    /// Remove what is left of a top-up
    #[command(after_help = "\
Example:
  usher license remove-top-up lic_… top_…")]
    RemoveTopUp {
        #[command(flatten)]
        which: Which,

        /// The top-up's id, as `usher license top-ups` shows it
        top_up: String,

        #[command(flatten)]
        consent: Consent,
    },
    /// Correct a meter's count in the open period
    #[command(after_help = "\
Example:
  usher license lower-use lic_… pages=300 --reason 'a script printed in a loop'")]
    LowerUse {
        #[command(flatten)]
        which: Which,

        /// The meter and how much to take off
        #[arg(value_name = "METER=N", value_parser = of_meter)]
        by: (String, u64),

        /// Why, for the audit log
        #[arg(long, value_name = "TEXT")]
        reason: String,
    },
    /// List what running applications and offline computers hold of the meters
    #[command(after_help = "\
Example:
  usher license holds lic_…")]
    Holds {
        #[command(flatten)]
        which: Which,

        #[command(flatten)]
        paging: Paging,
    },
    /// Release what a lost computer holds; what it has spent and not reported is not counted
    #[command(after_help = "\
Example:
  usher license release-hold lic_… hol_…
  usher license release-hold lic_… --all")]
    ReleaseHold {
        #[command(flatten)]
        which: Which,

        /// The hold's id, as `usher license holds` shows it
        #[arg(required_unless_present = "all")]
        hold: Option<String>,

        /// Release every hold of the license
        #[arg(long, conflicts_with = "hold")]
        all: bool,

        #[command(flatten)]
        consent: Consent,
    },
}

fn of_meter(text: &str) -> Result<(String, u64), String> {
    let (meter, value) = named(text, "pages=2000")?;
    Ok((meter, amount(value)?))
}

fn own_allowance(text: &str) -> Result<Value, String> {
    Ok(match named(text, "pages=2000")? {
        (meter, "plan") => json!({"meter": meter}),
        (meter, "unlimited") => json!({"meter": meter, "unlimited": true}),
        (meter, value) => json!({"meter": meter, "allowance": amount(value)?}),
    })
}

fn resets(item: &LicenseMeter) -> Cell {
    match item.resets_at() {
        Time::Null if item.awaits_renewal() == Some(true) => Cell::new("with the renewal"),
        time => end(time),
    }
}

const METERS: Kind<LicenseMeter> = Kind {
    columns: &[
        ("METER", |item| cell(item.name())),
        ("ALLOWANCE", |item| or_unlimited(item.allowance())),
        ("USED", |item| number(item.used())),
        ("HELD", |item| number(item.held())),
        ("LEFT", |item| or_unlimited(item.left())),
        ("OVERAGE", |item| number(item.overage())),
        ("CHARGED", |item| number(item.charged())),
        ("NOT COUNTED", |item| number(item.not_counted())),
        ("RESETS", resets),
    ],
    none: "This license has no meters; `usher plan update PLAN --meter pages=500/month` adds one.",
    ..Kind::DEFAULT
};

const TOP_UPS: Kind<TopUp> = Kind {
    columns: &[
        ("TOP-UP", |item| cell(item.id())),
        ("METER", |item| cell(item.meter())),
        ("REFERENCE", |item| cell(item.reference())),
        ("AMOUNT", |item| number(item.amount())),
        ("USED", |item| number(item.used())),
        ("LEFT", left),
        ("ENDS", |item| end(item.until())),
    ],
    lines: &[
        ("top-up", |item| cell(item.id())),
        ("meter", |item| cell(item.meter())),
        ("reference", |item| cell(item.reference())),
        ("amount", |item| cell(item.amount())),
        ("left", left),
        ("added", |item| minute(item.added_at())),
        ("ends", |item| end(item.until())),
    ],
    order: |item| item.added_at().to_string(),
    none: "This license has no top-ups.",
    ..Kind::DEFAULT
};

fn left(item: &TopUp) -> Cell {
    if item.removed() == Some(true) {
        Cell::number("removed")
    } else {
        number(item.left())
    }
}

const HOLDS: Kind<Hold> = Kind {
    columns: &[
        ("HOLD", |item| cell(item.id())),
        ("METER", |item| cell(item.meter())),
        ("HELD", |item| number(item.held())),
        ("HOST", |item| cell(item.host())),
        ("REPORTED", |item| minute(item.reported_at())),
        ("CHARGED IF SILENT UNTIL", |item| minute(item.charged_at())),
    ],
    order: |item| item.reported_at().to_string(),
    none: "Nothing is held of this license's meters.",
    ..Kind::DEFAULT
};

/// What is left of a license that does not work cannot be spent.
async fn remark_on_status(client: &Client, id: &str) {
    let why = match client.call(api::get_license(id)).await.map(|it| it.status()).as_deref() {
        Ok("expired") => "has expired",
        Ok("not_started") => "has not started",
        Ok("suspended") => "is suspended",
        Ok("revoked") => "is revoked",
        _ => return,
    };
    remark(&format!("Nothing can be spent, because the license {why}."));
}

impl Verb {
    pub(super) const fn which(&mut self) -> &mut Which {
        match self {
            Self::Meters { which, .. }
            | Self::TopUp { which, .. }
            | Self::TopUps { which, .. }
            | Self::RemoveTopUp { which, .. }
            | Self::LowerUse { which, .. }
            | Self::Holds { which, .. }
            | Self::ReleaseHold { which, .. } => which,
        }
    }

    pub(super) async fn run(mut self, client: &Client, output: Output) -> Answered {
        let id = &self.which().license.clone();
        match self {
            Self::Meters { set: None, .. } => remark_on_status(client, id).await,
            Self::Meters { set: Some(body), .. } => drop(client.call(api::set_allowance(id, &body)).await?),
            Self::LowerUse {
                by: (meter, by),
                reason,
                ..
            } => {
                let body = json!({"meter": meter, "by": by, "reason": reason});
                client.call(api::lower_use(id, &body)).await?;
            }
            Self::ReleaseHold { hold: Some(hold), .. } => {
                client.call(api::release_hold(id, &json!({"hold": hold}))).await?;
            }
            Self::ReleaseHold { consent, .. } => release_all(client, id, consent).await?,
            Self::TopUp {
                addition: (meter, amount),
                reference,
                until,
                ..
            } => {
                let mut body = json!({"meter": meter, "amount": amount, "reference": reference});
                set(&mut body, "until", time_zone::resolve(client, until).await?);
                let top_up = client.call(api::add_top_up(id, &body)).await?;
                if super::is_at_site(client, id).await {
                    remark("The site gets this top-up with its next grant.");
                }
                return TOP_UPS.show(output, &top_up);
            }
            Self::RemoveTopUp { top_up, consent, .. } => {
                let all = all_items(client, api::list_top_ups(id)).await?;
                if let Some(it) = all.iter().find(|it| it.id() == top_up && it.left() != Some(0)) {
                    let loss = format!("The license permanently loses {} {}.", text(it.left()), it.meter());
                    Consequence::of_loss(loss).confirm(consent)?;
                }
                let body = json!({"top_up": top_up});
                return TOP_UPS.show(output, &client.call(api::remove_top_up(id, &body)).await?);
            }
            Self::TopUps { paging, .. } => return TOP_UPS.list(client, output, &paging, api::list_top_ups(id)).await,
            Self::Holds { paging, .. } => return HOLDS.list(client, output, &paging, api::list_holds(id)).await,
        }
        remark_on_site(client, id).await;
        METERS.list_whole(client, output, api::list_meters(id)).await
    }
}

/// Says whose figures a list has, if the license is at a site or is a pool.
async fn remark_on_site(client: &Client, id: &str) {
    let page = client.call(api::list_meters(id)).await;
    for meter in page.map_or_default(|it| it.items()) {
        let name = meter.name();
        if let Some(at) = meter.counted_at().timestamp() {
            remark(&format!("The site counts {name}, and has reported until {at}."));
        } else if let Some(used) = meter.used_by_pool() {
            remark(&format!("All pools share {name}. This one has used {used}."));
        }
    }
}

async fn release_all(client: &Client, license: &str, consent: Consent) -> Answered {
    let holds = all_items(client, api::list_holds(license)).await?;
    let loss = format!(
        "Holds to release: {}. What their applications spend of them is not counted.",
        holds.len()
    );
    if !holds.is_empty() {
        Consequence::of_loss(loss).confirm(consent)?;
    }
    let mut progress = progress::lines(remark);
    for (done, hold) in holds.iter().enumerate() {
        match client
            .call(api::release_hold(license, &json!({"hold": hold.id()})))
            .await
        {
            // Its application has closed it meanwhile.
            Err(error) if error.code() == Some("HOLD_NOT_FOUND") => {}
            other => drop(other?),
        }
        progress("Releasing", (done * 100 / holds.len()) as u64);
    }
    Ok(())
}
