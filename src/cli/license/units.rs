//! The units and the queue of a license, and the free count for job schedulers.

use clap::Subcommand;
use serde_json::{Value, json};

use super::{Which, time_zone};
use crate::cli::failure::Failure;
use crate::cli::output::{Cell, Output, Page, remark};
use crate::cli::resource::{cell, minute, number, text};
use crate::cli::seat_kind::seats_text;
use crate::cli::unit_flags::{self, by_name, counts};
use crate::cli::{Answered, parse};
use crate::client::{Call, Client};

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// Show how much of its seats and units is used, reserved and free, or give the license its own amounts
    #[command(after_help = "\
Examples:
  usher license units lic_…
  usher license units lic_… --set cores=128 --set points=plan")]
    Units {
        #[command(flatten)]
        which: Which,

        /// The license's own amount of a unit, or `plan` for that of its plan; can be repeated
        #[arg(long, value_name = "UNIT=N|plan", value_parser = own_amount)]
        set: Vec<(String, Value)>,
    },
    /// Add to a unit until a date; additions add up and end by themselves
    #[command(after_help = "\
Example:
  usher license add-units lic_… cores=32 --until 30d")]
    AddUnits {
        #[command(flatten)]
        which: Which,

        /// The unit and how much to add
        #[arg(value_name = "UNIT=N", value_parser = unit_flags::count)]
        addition: (String, Value),

        /// When it ends: a date, a time, or a duration from now
        #[arg(long, value_name = "TIME", value_parser = parse::license_until)]
        until: parse::LicenseDate,
    },
    /// End an addition now; live sessions continue
    #[command(after_help = "\
Example:
  usher license end-addition lic_… 1042")]
    EndAddition {
        #[command(flatten)]
        which: Which,

        /// The addition's number, as `usher license units` shows it
        addition: u64,
    },
    /// Show who waits for a license, for how long, and for whom
    #[command(after_help = "\
Example:
  usher license queue lic_…")]
    Queue {
        #[command(flatten)]
        which: Which,

        /// Maximum number of tickets to show
        #[arg(long, value_name = "N", default_value_t = 50, value_parser = clap::value_parser!(u8).range(1..=200))]
        limit: u8,
    },
    /// Print how much of a unit is free, as one integer for a job scheduler
    #[command(after_help = "\
Example:
  usher license free cores --token-file /etc/slurm/usher.token

The token is the one that `usher license free-token` prints. It also selects the license.")]
    Free {
        /// A unit, a counted feature, or `seats`
        unit: String,
    },
    /// Print the token for `usher license free`; it can do nothing else, and ends with the license's key
    #[command(after_help = "\
Example:
  usher license free-token lic_… > usher.token")]
    FreeToken(Which),
}

fn own_amount(text: &str) -> Result<(String, Value), String> {
    match unit_flags::named(text, "cores=128")? {
        (name, "plan") => Ok((name, Value::Null)),
        (name, amount) => Ok((name, unit_flags::number(amount, "cores=128")?.into())),
    }
}

impl Verb {
    pub(super) const fn which(&mut self) -> Option<&mut Which> {
        match self {
            Self::Units { which, .. }
            | Self::AddUnits { which, .. }
            | Self::EndAddition { which, .. }
            | Self::Queue { which, .. }
            | Self::FreeToken(which) => Some(which),
            Self::Free { .. } => None,
        }
    }

    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let units = match self {
            Self::Units { which, set } if set.is_empty() => client.call(Call::get(&which.path("units"))).await?,
            Self::Units { which, set } => {
                let body = json!({"own": by_name("--set", set)?});
                client.call(Call::patch(&which.path("units"), &body)).await?
            }
            Self::AddUnits {
                which,
                addition: (unit, count),
                until,
            } => {
                let body =
                    json!({"unit": unit, "count": count, "until": time_zone::resolve(client, Some(until)).await?});
                client.call(Call::post(&which.path("add-units"), &body)).await?
            }
            Self::EndAddition { which, addition } => {
                let body = json!({"id": addition.to_string()});
                client.call(Call::post(&which.path("end-addition"), &body)).await?
            }
            Self::Queue { which, limit } => return queue(client, output, &which, limit).await,
            Self::Free { unit } => return free(client, output, &unit).await,
            Self::FreeToken(which) => {
                let answer = client.call(Call::post(&which.path("free-token"), &json!({}))).await?;
                return Ok(output.answer(&answer, |_| text(&answer, "/token") + "\n")?);
            }
        };
        Ok(output.answer(&units, |page| units_table(*page, &units))?)
    }
}

pub(super) fn items<'a>(answer: &'a Value, member: &str) -> impl Iterator<Item = &'a Value> {
    answer[member].as_array().into_iter().flatten()
}

fn units_table(page: Page, answer: &Value) -> String {
    let row = |unit: &Value| {
        let is_unlimited = unit["unit"] == "seats" && seats_text(unit, "/amount") == "unlimited";
        let limited = |member| {
            if is_unlimited {
                Cell::number("unlimited")
            } else {
                number(unit, member)
            }
        };
        let counts = ["/in_use", "/reserved", "/set_aside"].map(|member| number(unit, member));
        [cell(unit, "/unit"), limited("/amount")]
            .into_iter()
            .chain(counts)
            .chain([limited("/free")])
            .collect()
    };
    let rows: Vec<_> = items(answer, "units").map(row).collect();
    let table = page.table(&["UNIT", "AMOUNT", "IN USE", "RESERVED", "SET ASIDE", "FREE"], &rows);
    let additions = items(answer, "units").flat_map(|unit| {
        items(unit, "additions").map(|it| {
            vec![
                cell(it, "/id"),
                cell(unit, "/unit"),
                number(it, "/count"),
                minute(it, "/until"),
            ]
        })
    });
    match additions.collect::<Vec<_>>().as_slice() {
        [] => table,
        additions => table + "\n" + &page.table(&["ADDITION", "UNIT", "COUNT", "UNTIL"], additions),
    }
}

async fn queue(client: &Client, output: Output, which: &Which, limit: u8) -> Answered {
    let queue = client
        .call(Call::get(&which.path("queue")).with("limit", Some(limit)))
        .await?;
    output.answer(&queue, |page| queue_tables(*page, &queue))?;
    match queue["total"].as_u64().unwrap_or_default() {
        0 => remark("Nobody is waiting."),
        total if total > limit.into() => remark(&format!("These are the first {limit} of {total} tickets.")),
        _ => {}
    }
    Ok(())
}

fn queue_tables(page: Page, queue: &Value) -> String {
    let who = |item: &Value| {
        let user = if item["user"].is_null() {
            "/system_user"
        } else {
            "/user"
        };
        [
            cell(item, user),
            cell(item, "/hostname"),
            cell(item, "/project"),
            counts(&item["units"]),
            minute(item, "/since"),
        ]
    };
    let ticket = |item: &Value| {
        let waits_for = match item["waits_for"]["rule"].as_u64() {
            Some(rule) => Cell::new(format!("{} under rule {rule}", text(item, "/waits_for/unit"))),
            None => cell(item, "/waits_for/unit"),
        };
        let rest = [number(item, "/priority"), cell(item, "/state"), waits_for];
        [number(item, "/position")]
            .into_iter()
            .chain(who(item))
            .chain(rest)
            .collect()
    };
    let holder = |item: &Value| {
        [cell(item, "/session")]
            .into_iter()
            .chain(who(item))
            .chain([cell(item, "/kind")])
            .collect()
    };
    let tickets: Vec<_> = items(queue, "tickets").map(ticket).collect();
    let table = page.table(
        &[
            "POSITION",
            "USER",
            "HOST",
            "PROJECT",
            "UNITS",
            "SINCE",
            "PRIORITY",
            "STATE",
            "WAITS FOR",
        ],
        &tickets,
    );
    match items(queue, "holders").map(holder).collect::<Vec<_>>().as_slice() {
        [] => table,
        holders => {
            table
                + "\n"
                + &page.table(
                    &["HELD BY", "USER", "HOST", "PROJECT", "UNITS", "SINCE", "KIND"],
                    holders,
                )
        }
    }
}

async fn free(client: &Client, output: Output, unit: &str) -> Answered {
    let Some(token) = client.token().filter(|token| token.starts_with("free_")) else {
        let problem = "this command needs the token that `usher license free-token LICENSE` prints; give it with \
                       --token-file or USHER_TOKEN. With an API token, use `usher license units LICENSE`";
        return Err(Failure::Usage(problem.to_owned()));
    };
    let answer = client
        .call(Call::post("/licenses/free", &json!({"token": token, "unit": unit})).reading())
        .await?;
    Ok(output.answer(&answer, |_| text(&answer, "/free") + "\n")?)
}
