//! The calls that a binding can make. Times are in seconds.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde::Deserialize;
use serde_json::{Value, json};
use usher_client::testing::FakeUsher;
use usher_client::{Error, Options, PendingLogin, Seat};

use super::backend::Verification;
use super::fake::{self, Control};
use super::meter::{self, Spending};
use super::objects::{Caller, EXIT_WITHIN, Handle, Held, Objects};
use crate::boundary::locked;
use crate::error::described;
use crate::machines::listed;
use crate::unix_time::seconds;
use crate::{borrow, journal, seat};

/// How often a job checks whether it was cancelled.
const SLICE: Duration = Duration::from_millis(50);

/// The options of `usher.h` by name, and the handle of the fake server if the options are for a fake server.
#[derive(Deserialize)]
pub(super) struct Settings {
    named: BTreeMap<String, String>,
    /// The option `use`. Its names and counts are not checked yet.
    #[serde(default)]
    counts: BTreeMap<String, Value>,
    /// The environment variables, from a runtime that lets the application change its own copy of them.
    environment: Option<Vec<(String, String)>>,
    fake: Option<Handle>,
    #[serde(default)]
    outlives_exit: bool,
}

#[derive(Deserialize, Clone, Copy)]
pub(super) struct Seconds(f64);

impl From<Seconds> for Duration {
    fn from(Seconds(seconds): Seconds) -> Self {
        Self::try_from_secs_f64(seconds.max(0.0)).unwrap_or(Self::MAX)
    }
}

/// A call that creates an object answers with its `handle`.
#[derive(Deserialize)]
#[serde(tag = "call", rename_all = "snake_case")]
pub(super) enum Call {
    Acquire {
        options: Settings,
    },
    /// Reads one member of `usher_seat_json`. Answers null after the release.
    Read {
        handle: Handle,
        member: String,
    },
    Check {
        handle: Handle,
    },
    Refresh {
        handle: Handle,
    },
    /// Opens a block of work, which `free` ends.
    Work {
        handle: Handle,
    },
    /// Like `work`, but answers null instead of waiting or failing.
    WorkAtOnce {
        handle: Handle,
    },
    Borrow {
        handle: Handle,
        days: Value,
    },
    /// If the result is true, the seat is freed.
    DeactivateSeat {
        handle: Handle,
    },
    Log,
    Allows {
        handle: Handle,
        name: String,
    },
    Covers {
        handle: Handle,
        released: String,
    },
    SetUserToken {
        handle: Handle,
        token: String,
    },
    /// Creates a handle for a seat's events, which stays valid after the release. Answers null if the seat is already
    /// released.
    Watch {
        handle: Handle,
    },
    /// Answers with a state change, or null after the timeout. When no more changes can come, answers `false` and frees
    /// the handle.
    NextEvent {
        handle: Handle,
        within: Seconds,
    },
    Spend(Spending),
    Reserve(Spending),
    SoFar {
        handle: Handle,
        total: Value,
    },
    /// Counts a reservation's cost, and frees the handle.
    Used {
        handle: Handle,
        cost: Value,
    },
    Meter {
        handle: Handle,
        name: String,
    },
    Doctor {
        options: Settings,
    },
    Machines {
        options: Settings,
    },
    Deactivate {
        options: Settings,
    },
    ForgetKey {
        options: Settings,
    },
    BorrowRequest {
        options: Settings,
    },
    BorrowImport {
        options: Settings,
        path: String,
    },
    BorrowCurrent {
        options: Settings,
    },
    BorrowReturn {
        options: Settings,
    },
    BorrowSend {
        options: Settings,
        code: String,
    },
    Login {
        options: Settings,
    },
    LoginAccept {
        handle: Handle,
        address: String,
    },
    LoginWait {
        handle: Handle,
        within: Seconds,
    },
    VerifyToken(Verification),
    StartFake,
    Fake {
        handle: Handle,
        #[serde(flatten)]
        control: Control,
    },
    Result {
        handle: Handle,
        within: Seconds,
    },
    /// Releases a seat, cancels a job, or closes any other object.
    Free {
        handle: Handle,
        within: Option<Seconds>,
    },
    Exit {
        within: Option<Seconds>,
    },
    /// A tab-separated command of the conformance driver that sets the clock or the hardware.
    #[cfg(feature = "testing")]
    Simulate {
        line: String,
    },
    /// How many objects exist.
    #[cfg(feature = "testing")]
    Count,
}

impl Call {
    pub(super) fn run(self, objects: &Objects, caller: Caller) -> Result<Value, Error> {
        let seat = |handle| objects.find::<Held>(handle).map(|held| held.seat.clone());
        let login = |handle| objects.get::<Mutex<PendingLogin>>(handle, "login");
        Ok(match self {
            Self::Acquire { options } => acquire(objects, &options, caller)?,
            Self::Read { handle, member } => match seat(handle) {
                None if member == "warnings" => objects.last_warnings(handle).into(),
                seat => seat.map(|seat| seat::member(&seat, &member)).into(),
            },
            Self::Check { handle } => seat(handle).ok_or_else(Error::released)?.check()?.into(),
            Self::Refresh { handle } => seat(handle).ok_or_else(Error::released)?.refresh()?.into(),
            Self::Work { handle } => {
                json!({"handle": objects.add(seat(handle).ok_or_else(Error::no_seat)?.working()?)})
            }
            Self::WorkAtOnce { handle } => {
                let working = seat(handle).and_then(|seat| seat.working_at_once());
                working.map(|working| json!({"handle": objects.add(working)})).into()
            }
            Self::Borrow { handle, days } => {
                borrow::described(&seat(handle).ok_or_else(Error::no_seat)?.borrow(whole_or_zero(&days))?)
            }
            Self::DeactivateSeat { handle } => objects.deactivate(handle)?.into(),
            Self::Log => journal::text().into(),
            Self::Allows { handle, name } => seat(handle).is_some_and(|seat| seat.allows(&name)).into(),
            Self::Covers { handle, released } => seat(handle).map_or(Ok(false), |seat| seat.covers(&released))?.into(),
            Self::SetUserToken { handle, token } => set_user_token(objects, handle, token)?.into(),
            Self::Watch { handle } => seat(handle).map(|seat| objects.add(seat)).into(),
            Self::NextEvent { handle, within } => next_event(objects, handle, within.into()),
            Self::Spend(amount) => amount.spend(objects)?.into(),
            Self::Reserve(amount) => amount.reserve(objects)?,
            Self::SoFar { handle, total } => meter::so_far(objects, handle, &total)?.into(),
            Self::Used { handle, cost } => meter::used(objects, handle, &cost)?.into(),
            Self::Meter { handle, name } => meter::balance(objects, handle, &name)?,
            Self::Doctor { options } => {
                let diagnosis = options.read(objects)?.doctor();
                json!({"ok": diagnosis.is_ok(), "findings": diagnosis.findings, "report": diagnosis.to_string()})
            }
            Self::Machines { options } => listed(&options.read(objects)?.machines()?),
            Self::Deactivate { options } => options.read(objects)?.deactivate()?.into(),
            Self::ForgetKey { options } => options.read(objects)?.forget_key()?.into(),
            Self::BorrowRequest { options } => options.read(objects)?.borrowing()?.request()?.into(),
            Self::BorrowImport { options, path } => {
                borrow::described(&options.read(objects)?.borrowing()?.import_file(path)?)
            }
            Self::BorrowCurrent { options } => {
                let loan = options.read(objects)?.borrowing()?.current()?;
                loan.as_ref().map(borrow::described).into()
            }
            Self::BorrowReturn { options } => options.read(objects)?.borrowing()?.give_back()?.into(),
            Self::BorrowSend { options, code } => options.read(objects)?.send_return_code(&code)?.into(),
            Self::Login { options } => {
                let login = options.read(objects)?.login()?;
                json!({"url": login.url(), "code": login.code(), "handle": objects.add(Mutex::new(login))})
            }
            Self::LoginAccept { handle, address } => locked(&*login(handle)?).accept(&address).into(),
            Self::LoginWait { handle, within } => {
                let begun = Instant::now();
                let continues =
                    || objects.is_wanted(caller) && login(handle).is_ok() && begun.elapsed() < within.into();
                let user = crate::login::wait(&*login(handle)?, continues)?;
                json!({"email": user.email, "expires_at": user.expires_at.map(seconds)})
            }
            Self::VerifyToken(verification) => verification.run()?,
            Self::StartFake => fake::start(objects)?,
            Self::Fake { handle, control } => control.apply(&*objects.get(handle, "fake server")?),
            Self::Result { handle, within } => objects.result(handle, within.into())?,
            Self::Free { handle, within } => objects.free(handle, within.map_or(Duration::ZERO, Into::into)).into(),
            Self::Exit { within } => {
                objects.exit(within.map_or(EXIT_WITHIN, Into::into));
                Value::Null
            }
            #[cfg(feature = "testing")]
            Self::Simulate { line } => crate::testing::simulate(&line).into(),
            #[cfg(feature = "testing")]
            Self::Count => objects.handles().len().into(),
        })
    }
}

impl Settings {
    fn read(&self, objects: &Objects) -> Result<Options, Error> {
        let mut options = self.named_options(objects)?;
        for (name, count) in &self.counts {
            options = options.using(name, whole_or_zero(count));
        }
        Ok(match self.environment.clone() {
            Some(variables) => options.environment(variables),
            None => options,
        })
    }

    fn named_options(&self, objects: &Objects) -> Result<Options, Error> {
        if let Some(server) = self.fake {
            return fake::options(&*objects.get::<FakeUsher>(server, "fake server")?, &self.named);
        }
        let mut options = Options::new();
        for (name, value) in &self.named {
            options.set(name, value)?;
        }
        #[cfg(feature = "testing")]
        let options = crate::testing::simulated(options);
        Ok(options)
    }
}

/// Anything but a whole number becomes 0, which the client refuses as a count and as a number of days.
fn whole_or_zero(number: &Value) -> u32 {
    number.as_u64().and_then(|whole| whole.try_into().ok()).unwrap_or(0)
}

/// The seat gets its handle before the acquire finishes, so that an exit during the acquire still releases it.
fn acquire(objects: &Objects, settings: &Settings, caller: Caller) -> Result<Value, Error> {
    journal::start();
    let mut options = settings.read(objects)?;
    let given = settings.named.get("jwt_token").filter(|token| !token.trim().is_empty());
    let user_token = given.map(|token| Arc::new(Mutex::new(token.clone())));
    if let Some(token) = user_token.clone() {
        options = options.jwt_token_with(move || Some(locked(&token).clone()));
    }
    let seat = Arc::new(options.start()?);
    let handle = objects.add(Held {
        seat: seat.clone(),
        user_token,
        outlives_exit: settings.outlives_exit,
        is_delivered: false.into(),
    });
    loop {
        match seat.wait(SLICE) {
            Ok(false) if objects.is_wanted(caller) => {
                if let Some(position) = seat.next_position(Duration::ZERO) {
                    objects.report_position(caller, position);
                }
            }
            Ok(_) => return Ok(json!({"handle": handle, "hardware_id": seat.hardware_id()})),
            Err(error) => {
                objects.free(handle, Duration::from_secs(5));
                return Err(error);
            }
        }
    }
}

fn set_user_token(objects: &Objects, handle: Handle, token: String) -> Result<(), Error> {
    let Some(held) = objects.find::<Held>(handle) else {
        return Ok(());
    };
    let missing = || Error::configuration("Only a user's token that was passed as an option can be replaced.");
    *locked(held.user_token.as_ref().ok_or_else(missing)?) = token;
    Ok(())
}

fn next_event(objects: &Objects, handle: Handle, within: Duration) -> Value {
    let Some(seat) = objects.find::<Arc<Seat>>(handle) else {
        return false.into();
    };
    match seat::next_change(&seat, within) {
        (Some(change), _) => json!({
            "previous": change.previous.to_string(),
            "state": change.state.to_string(),
            "reason": change.reason.as_ref().map(described),
        }),
        (None, false) => Value::Null,
        (None, true) => {
            objects.free(handle, Duration::ZERO);
            false.into()
        }
    }
}
