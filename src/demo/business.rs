//! The history of a small vendor, so that the demo's console has charts: subscriptions, purchases, trials, and the
//! working days of its customers.

use anyhow::{Context, Result};
use futures::future::try_join_all;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan};
use ledger::time::At;
use raft::platform::SystemClock;
use serde_json::{Value, json};
use usher_api::counting::UNLIMITED;
use usher_bench::splitmix::Chance;
use usher_billing::sample::{PERIOD_DAYS, SampleSale};

use super::history::{FIRST, SECOND, TTL_SECONDS, acquire, busy, release, send};
use super::past_clock::{Past, time_of};
use crate::client::api;

/// The hours in UTC at which people start and quit.
const HOURS: [i8; 4] = [9, 13, 16, 20];

/// For each subscription: its plan, its seats, and how many days before the present it was bought.
const SUBSCRIPTIONS: [(&str, u32, u32); 10] = [
    ("team", 12, 332),
    ("people", 6, 284),
    ("team", 8, 241),
    ("farm", 1, 199),
    ("people", 4, 152),
    ("team", 6, FAILED),
    ("team", 5, 85),
    ("people", 8, 61),
    ("farm", 1, 38),
    ("team", 4, 12),
];

/// The age of the subscription whose last payment has failed.
const FAILED: u32 = 4 * PERIOD_DAYS + 3;

/// How many days before the present the one-time purchases were made. They become more frequent.
const PURCHASES: [u32; 20] = [
    310, 262, 220, 185, 160, 136, 115, 98, 82, 68, 56, 45, 36, 28, 21, 15, 10, 6, 3, 1,
];

const BUYERS: [&str; 5] = ["Ada", "Ben", "Chloe", "Dev", "Elif"];

/// A license whose users work at the same time, with their sessions.
struct Team {
    key: String,
    /// The sessions in the busiest hour.
    users: u32,
    sessions: Vec<String>,
}

struct Business<'a> {
    past: &'a Past,
    present: Timestamp,
    /// The subscriptions that exist, with their ages at the present.
    sales: Vec<(SampleSale, u32)>,
    teams: Vec<Team>,
    customers: usize,
    chance: Chance,
}

/// Simulates the days until now, for the product of `kinds`. Sales from before the first day are recorded on it.
pub(super) async fn simulate(past: &Past, days: u32, trial_key: &str) -> Result<()> {
    let client = past.client();
    send(
        client,
        api::set_branding(&json!({"name": "Example Software (sample data)"})),
    )
    .await?;
    let (pro, free) = (
        format!("{}:pro", super::sample::PRODUCT),
        json!({"falls_back_to": "free"}),
    );
    send(client, api::change_plan(&pro, &free)).await?;
    let cores = json!({"seats": UNLIMITED, "units": {"cores": {"amount": 8}}, "default_use": {"cores": 2}});
    for (code, name, mut plan) in [("team", "Team", json!({"seats": 5})), ("farm", "Farm", cores)] {
        (plan["product"], plan["code"], plan["name"]) = ("sketch".into(), code.into(), name.into());
        (plan["ttl_seconds"], plan["heartbeat_seconds"]) = ((2 * TTL_SECONDS).into(), TTL_SECONDS.into());
        send(client, api::create_plan(&plan)).await?;
    }
    let mut business = Business {
        past,
        present: time_of(&SystemClock),
        sales: Vec::new(),
        teams: Vec::new(),
        customers: 0,
        chance: Chance(3),
    };
    for ago in (0..=days).rev() {
        business
            .sell(|age| age == ago || (ago == days && age > days), ago)
            .await?;
        if ago % 2 == 0 {
            business.activate(trial_key, &format!("visitor-{ago}")).await?;
        }
        business.work_until(ago.saturating_sub(1)).await?;
    }
    // The visitor sees seats in use, and a refusal, at any time of day.
    business.work(1.0).await?;
    let full = business.teams.last().context("the demo has sold nothing")?;
    for late in 0..2 {
        acquire(client, &full.key, &format!("late-desk-{late}"), "2.4.0").await?;
    }
    Ok(())
}

impl Business<'_> {
    fn before(&self, days: u32) -> Timestamp {
        self.present - (i64::from(days) * 24).hours()
    }

    /// Records the renewals of the day `ago`, and the new sales whose age `is_due`.
    async fn sell(&mut self, is_due: impl Fn(u32) -> bool, ago: u32) -> Result<()> {
        let billing = self.past.billing();
        let is_paid = |age| age != FAILED || ago > FAILED % PERIOD_DAYS;
        for (sale, age) in self
            .sales
            .iter()
            .filter(|(_, age)| (age - ago).is_multiple_of(PERIOD_DAYS))
        {
            sale.subscribe(&billing, is_paid(*age)).await?;
        }
        for (plan, seats, age) in SUBSCRIPTIONS.into_iter().filter(|(.., age)| is_due(*age)) {
            let company = format!("{} {}", FIRST[self.sales.len()], SECOND[self.sales.len()]);
            let cents = if plan == "farm" { 19_000 } else { 2_900 };
            let sale = self.sale(&company, plan, seats, cents, age).await?;
            let key = sale.subscribe(&billing, is_paid(age)).await?;
            let key = key.context("a sample subscription has no license")?.reveal().to_owned();
            self.sales.push((sale, age));
            if plan == "people" {
                self.assign(sale).await?;
            } else {
                let (users, sessions) = (if plan == "farm" { 3 } else { seats }, Vec::new());
                self.teams.push(Team { key, users, sessions });
            }
        }
        for age in PURCHASES.into_iter().filter(|age| is_due(*age)) {
            let (first, last) = (
                BUYERS[self.customers % BUYERS.len()],
                FIRST[self.customers % FIRST.len()],
            );
            let sale = self.sale(&format!("{first} {last}"), "home", 3, 14_900, age).await?;
            let key = sale
                .pay_once(&billing)
                .await?
                .context("a sample purchase has no license")?;
            self.activate(key.reveal(), &format!("laptop-{age}")).await?;
        }
        Ok(())
    }

    /// Creates the customer of a sale.
    async fn sale(&mut self, name: &str, plan: &str, seats: u32, cents: i64, age: u32) -> Result<SampleSale> {
        self.customers += 1;
        let email = format!("{}@sample.example", name.to_lowercase().replace(' ', "."));
        let (client, customer) = (
            self.past.client(),
            json!({"name": format!("{name} (sample)"), "email": email}),
        );
        Ok(SampleSale {
            customer: send(client, api::create_customer(&customer)).await?.id().parse()?,
            plan: send(client, api::get_plan(&format!("sketch:{plan}")))
                .await?
                .id()
                .parse()?,
            seats,
            cents,
            // An hour earlier, so that each renewal is due when its day begins.
            bought_at: At::from_ms(u64::try_from((self.before(age) - 1.hour()).as_millisecond())?),
        })
    }

    /// Assigns all named seats but one.
    async fn assign(&self, sale: SampleSale) -> Result<()> {
        let license = (self.past.billing().cluster).ledger(|ledger| ledger.license_ids_of(sale.customer).next());
        let license = license.context("a sample subscription has no license")?.to_string();
        let users = (1..sale.seats).map(|user| json!({"email": format!("user{user}@sample.example")}));
        let assign = async |user: Value| send(self.past.client(), api::assign_seat(&license, &user)).await;
        try_join_all(users.map(assign)).await.map(drop)
    }

    async fn activate(&self, key: &str, computer: &str) -> Result<()> {
        let session = acquire(self.past.client(), key, computer, "2.4.0").await?;
        release(self.past.client(), &session.context("a sample computer got no seat")?).await
    }

    /// Lets the working hours pass until this many days before the present.
    async fn work_until(&mut self, ago: u32) -> Result<()> {
        let (today, end) = (
            self.past.now().to_zoned_datetime(TimeZone::UTC).date(),
            self.before(ago),
        );
        for date in [today, today.tomorrow()?] {
            for hour in HOURS {
                let at = date.at(hour, 0, 0, 0).to_zoned_datetime(TimeZone::UTC)?.timestamp();
                if at > self.past.now() + 2.minutes() && at < end - 2.minutes() {
                    self.past.reach(at).await?;
                    let noise = 0.75 + 0.3 * self.chance.open_unit();
                    self.work(busy(date.weekday().to_monday_zero_offset(), hour) * noise)
                        .await?;
                }
            }
        }
        self.past.reach(end).await
    }

    /// Starts or ends sessions until this share of each team works.
    async fn work(&mut self, share: f64) -> Result<()> {
        let client = self.past.client();
        let follow = async |(place, team): (usize, &mut Team)| {
            let wanted = (0..team.users).filter(|user| f64::from(*user) + 0.5 < share * f64::from(team.users));
            let wanted = wanted.count();
            let leaving = team.sessions.split_off(wanted.min(team.sessions.len()));
            try_join_all(leaving.iter().map(|session| release(client, session))).await?;
            let hosts: Vec<_> = (team.sessions.len()..wanted)
                .map(|user| format!("desk-{place}{user:02}"))
                .collect();
            let started = try_join_all(hosts.iter().map(|host| acquire(client, &team.key, host, "2.4.0"))).await?;
            team.sessions.extend(started.into_iter().flatten());
            anyhow::Ok(())
        };
        try_join_all(self.teams.iter_mut().enumerate().map(follow))
            .await
            .map(drop)
    }
}
