//! Creates the history of a large cluster through its API while days pass: customers and licenses, acquires, releases,
//! refusals, and the sessions that are live now.

use std::collections::VecDeque;
use std::time::Duration;

use anyhow::Result;
use futures::stream::{self, StreamExt, TryStreamExt};
use jiff::tz::TimeZone;
use jiff::{ToSpan, civil};
use raft::platform::SystemClock;
use serde_json::{Value, json};
use tokio::time::Instant;
use usher_bench::splitmix::Chance;

use super::past_clock::{Past, time_of};
use crate::client::{Call, Client, api};

/// The size of the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Scale {
    /// The number of licenses. There are a quarter as many customers.
    pub licenses: u32,
    /// The number of live sessions at the end.
    pub sessions: u32,
}

/// The number of concurrent calls.
const AT_ONCE: usize = 48;

/// The interval between progress messages.
const PROGRESS_EVERY: Duration = Duration::from_secs(5);

/// The number of licenses with a history. The first one has the most records.
const BUSY: usize = 120;

const SEATS: u16 = 25;
/// A ttl longer than the pauses between two active hours of a working day.
pub(super) const TTL_SECONDS: u32 = 12 * 3600;

/// The active hours of working days and of other days.
const WORKING: &[i8] = &[7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 19];
const FREE: &[i8] = &[9, 15, 20];

const PRODUCTS: [(&str, &str); 3] = [("atlas", "Atlas"), ("boreas", "Boreas"), ("corona", "Corona")];
const PLANS: [(&str, &str, &str); 2] = [("team", "Team", "lenient"), ("company", "Company", "reserved")];
/// The choices for the days until a license ends; `None` is never.
const ENDS: [Option<i64>; 6] = [None, Some(20), Some(45), Some(80), Some(200), Some(400)];

pub(super) const FIRST: [&str; 12] = [
    "Aster", "Birch", "Cedar", "Dune", "Ember", "Fjord", "Grove", "Heath", "Iris", "Juniper", "Kelp", "Larch",
];
pub(super) const SECOND: [&str; 11] = [
    "Works", "Optics", "Foundry", "Design", "Labs", "Systems", "Studio", "Aero", "Marine", "Bridge", "Print",
];
const THIRD: [&str; 8] = ["Ltd", "GmbH", "SA", "Inc", "AB", "BV", "KK", "Oy"];

/// Creates products, plans, customers and licenses. Returns the license keys, starting with that of the longest
/// history.
pub(super) async fn catalogue(client: &Client, scale: Scale, progress: &impl Fn(&str)) -> Result<Vec<String>> {
    for (code, name) in PRODUCTS {
        let product = json!({"code": code, "name": name, "key_prefix": code.to_uppercase()});
        send(client, api::create_product(&product)).await?;
        for (plan, name, offline) in PLANS {
            let plan = json!({
                "product": code, "code": plan, "name": name, "seats": SEATS, "offline": offline,
                "ttl_seconds": TTL_SECONDS, "heartbeat_seconds": 3600,
            });
            send(client, api::create_plan(&plan)).await?;
        }
    }
    let customers = scale.licenses.div_ceil(4);
    let ids = each((0..customers).map(customer), "customers", progress, async |body| {
        Ok(send(client, api::create_customer(&body)).await?.id())
    })
    .await?;
    let mut chance = Chance(1);
    let now = time_of(&SystemClock);
    let mut licenses = (0..scale.licenses as usize).map(|place| {
        let (product, _) = PRODUCTS[place / PLANS.len() % PRODUCTS.len()];
        let (plan, ..) = PLANS[place % PLANS.len()];
        let ends = ENDS[chance.below(ENDS.len())].filter(|_| place >= BUSY);
        let expires_at = ends.map(|days| (now + (days * 24).hours()).to_string());
        json!({"plan": format!("{product}:{plan}"), "customer": ids[place % ids.len()], "expires_at": expires_at})
    });
    let make = async |body: Value| Ok(send(client, api::create_license(&body)).await?.license_key());
    // The first license is created before the others, so that the license with the longest history is also the oldest.
    let mut keys = each(licenses.by_ref().take(1), "licenses", progress, &make).await?;
    keys.extend(each(licenses, "licenses", progress, &make).await?);
    Ok(keys)
}

/// Simulates the days until now. Usage is higher on working days and around noon, and grows each week.
pub(super) async fn days(past: &Past, keys: &[String], days: u32, progress: &impl Fn(&str)) -> Result<()> {
    let client = past.client();
    let mut held: Vec<VecDeque<String>> = vec![VecDeque::new(); BUSY.min(keys.len())];
    let (mut chance, mut calls, mut reported_at) = (Chance(2), 0, Instant::now());
    let begin = past.now().to_zoned_datetime(TimeZone::UTC).date();
    for day in 0..=days {
        let date = begin + i64::from(day).days();
        let weekday = date.weekday().to_monday_zero_offset();
        for hour in if weekday < 5 { WORKING } else { FREE } {
            let at = date.at(*hour, 0, 0, 0).to_zoned_datetime(TimeZone::UTC)?.timestamp();
            if at < past.now() + 2.minutes() || at > time_of(&SystemClock) - 1.hour() {
                continue;
            }
            past.reach(at).await?;
            let growth = 0.7 + 0.5 * f64::from(day) / f64::from(days.max(1));
            let wanted = |noise: f64| busy(weekday, *hour) * growth + noise * 0.15;
            let work = movements(&mut held, keys, date, &mut chance, wanted);
            calls += work.len();
            let done: Vec<_> = stream::iter(work.into_iter().map(|work| work.done(client)))
                .buffer_unordered(AT_ONCE)
                .try_collect()
                .await?;
            for (place, session) in done.into_iter().flatten() {
                held[place].push_back(session);
            }
        }
        if reported_at.elapsed() > PROGRESS_EVERY {
            reported_at = Instant::now();
            progress(&format!("                 day {day} of {days}, {calls} calls"));
        }
    }
    each(
        held.into_iter().flatten(),
        "sessions to end",
        progress,
        async |session| release(client, &session).await,
    )
    .await?;
    past.reach(time_of(&SystemClock)).await
}

/// Acquires the sessions that are live now.
pub(super) async fn sessions(client: &Client, keys: &[String], scale: Scale, progress: &impl Fn(&str)) -> Result<()> {
    let places = 0..scale.sessions as usize;
    each(places, "sessions", progress, async |place| {
        let host = format!("host-{place:06}.{}", FIRST[place % FIRST.len()].to_lowercase());
        let version = format!("2.{}.{}", place % 7, place % 3);
        acquire(client, &keys[place % keys.len()], &host, &version).await
    })
    .await
    .map(drop)
}

/// An action of an application: it acquires a seat of the license at this position, or releases a session.
enum Movement<'a> {
    Acquire {
        place: usize,
        key: &'a str,
        host: String,
        version: String,
    },
    Release(String),
}

impl Movement<'_> {
    /// Performs the action. After an acquire, returns the position of the license and the session.
    async fn done(self, client: &Client) -> Result<Option<(usize, String)>> {
        match self {
            Self::Acquire {
                place,
                key,
                host,
                version,
            } => {
                let session = acquire(client, key, &host, &version).await?;
                Ok(session.map(|session| (place, session)))
            }
            Self::Release(session) => {
                release(client, &session).await?;
                Ok(None)
            }
        }
    }
}

/// The acquires and releases that bring each license to the wanted number of sessions. The first license follows the
/// hour of the day; the others are used now and then. Sessions to release are removed from `held`.
fn movements<'a>(
    held: &mut [VecDeque<String>],
    keys: &'a [String],
    date: civil::Date,
    chance: &mut Chance,
    wanted: impl Fn(f64) -> f64,
) -> Vec<Movement<'a>> {
    let mut work = Vec::new();
    for (place, sessions) in held.iter_mut().enumerate() {
        if place > 0 && chance.open_unit() > 0.25 {
            continue;
        }
        let share = if place == 0 { 1.0 } else { 0.4 };
        let seats = wanted(chance.open_unit()) * share * f64::from(SEATS);
        #[allow(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "there are few seats"
        )]
        let seats = seats.round() as usize;
        let too_many = sessions.len().saturating_sub(seats);
        for _ in 0..too_many {
            let leaves = chance.below(sessions.len());
            work.extend(sessions.swap_remove_back(leaves).map(Movement::Release));
        }
        let too_few = seats.saturating_sub(sessions.len());
        work.extend((0..too_few).map(|_| Movement::Acquire {
            place,
            key: &keys[place],
            host: format!("desk-{place:03}-{:02}.{}", chance.below(60), date.month()),
            version: format!("2.{}.{}", date.month() - 1, date.day() % 4),
        }));
    }
    work
}

/// How busy an hour is, from 0 to 1.
pub(super) fn busy(weekday: i8, hour: i8) -> f64 {
    let of_the_day = (1.0 - f64::from((hour - 13).abs()) / 6.5).max(0.0);
    of_the_day * if weekday < 5 { 1.0 } else { 0.2 }
}

fn customer(place: u32) -> Value {
    let names = FIRST.len() * SECOND.len() * THIRD.len();
    let at = place as usize;
    let (first, second, third) = (
        FIRST[at / (SECOND.len() * THIRD.len()) % FIRST.len()],
        SECOND[at / THIRD.len() % SECOND.len()],
        THIRD[at % THIRD.len()],
    );
    json!({
        "name": format!("{first} {second} {third} {}", at / names + 1),
        "reference": format!("CRM-{place:05}"),
        "email": format!("licenses@{place:05}.example"),
    })
}

/// Acquires a session of a license; `None` if no seat is free.
pub(super) async fn acquire(client: &Client, key: &str, host: &str, version: &str) -> Result<Option<String>> {
    let body = json!({
        "license_key": key,
        "hardware_id": format!("machine-of-{host}"),
        "client": {"hostname": host, "version": version, "os": "linux", "sdk": "python 0.1.0"},
    });
    match client.call(api::acquire_seat(&body)).await {
        Ok(made) => Ok(Some(made.session_id().unwrap_or_default())),
        Err(error) if error.code() == Some("SEAT_LIMIT_REACHED") => Ok(None),
        Err(error) => Err(error.to_anyhow()),
    }
}

pub(super) async fn release(client: &Client, session: &str) -> Result<()> {
    let body = json!({"session_id": session});
    send(client, api::release_seat_by_post(&body)).await.map(drop)
}

pub(super) async fn send<T: From<Value>>(client: &Client, call: Call<'_, T>) -> Result<T> {
    client.call(call).await.map_err(|error| error.to_anyhow())
}

/// Calls `work` for each item, some at a time, reports the progress, and returns the results in order.
async fn each<T, R>(
    items: impl Iterator<Item = T>,
    what: &str,
    progress: &impl Fn(&str),
    work: impl AsyncFn(T) -> Result<R>,
) -> Result<Vec<R>> {
    let items: Vec<T> = items.collect();
    let (all, mut reported_at) = (items.len(), Instant::now());
    let mut done = Vec::with_capacity(all);
    let mut results = stream::iter(items.into_iter().map(|item| work(item))).buffered(AT_ONCE);
    while let Some(result) = results.try_next().await? {
        done.push(result);
        if reported_at.elapsed() > PROGRESS_EVERY {
            reported_at = Instant::now();
            progress(&format!("                 {} of {all} {what}", done.len()));
        }
    }
    Ok(done)
}
