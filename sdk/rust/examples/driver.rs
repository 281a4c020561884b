//! The driver for the conformance cases. `sdk/spec/README.md` describes the commands.

use std::io::{self, BufRead, Write};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde_json::{Value, json};
use usher_client::testing::ManualClock;
use usher_client::{Activation, Balance, Error, Expected, Options, PendingLogin, Reservation, Seat, Working};

const LOGIN_WITHIN: Duration = Duration::from_secs(60);

struct Driver {
    options: Options,
    clock: ManualClock,
    seat: Option<Seat>,
    login: Option<PendingLogin>,
    reservation: Option<Reservation>,
    blocks: Vec<Working>,
}

impl Driver {
    /// Runs a command that has no result. Passes any other command to `ask`.
    fn run(&mut self, words: &[&str]) -> Result<Value, Error> {
        match *words {
            ["set", name, value] => self.options.set(name, value)?,
            ["clock", wall, boot, boot_id] => {
                self.clock = ManualClock::at(number(wall), number(boot), boot_id);
                self.options = self.options.clone().clock(&self.clock);
            }
            ["advance", time] => self.clock.advance(seconds(time)),
            ["wall", wall] => self.clock.set_wall(number(wall)),
            ["hardware", system, board, adapter] => {
                let ids = [system, board, adapter].map(|id| (id != "-").then_some(id));
                self.options = self.options.clone().hardware(ids);
            }
            ["forget-key"] => self.options.forget_key()?,
            ["acquire"] => {
                self.seat = None;
                self.seat = Some(self.options.acquire()?);
            }
            ["start"] => {
                self.seat = None;
                self.seat = Some(self.options.start()?);
            }
            ["refresh"] => self.seat().refresh()?,
            ["check"] => self.seat().check()?,
            ["work"] => self.blocks.push(self.seat().working()?),
            ["rest"] => drop(self.blocks.pop()),
            ["so-far", cost] => self
                .reservation
                .as_mut()
                .expect("`reserve` comes first")
                .so_far(amount(cost)?)?,
            ["spend", meter, count] => self.seat().spend(meter, amount(count)?)?,
            ["reserve", meter, count] => self.reservation = Some(self.seat().reserve(meter, amount(count)?)?),
            ["used", cost] => {
                let cost = amount(cost)?;
                self.reservation.take().expect("`reserve` comes first").used(cost)?;
            }
            ["unreserve"] => self.reservation = None,
            ["cancel"] => self.seat = None,
            ["release", time] => {
                self.seat().release_within(seconds(time));
            }
            _ => return self.ask(words),
        }
        Ok(json!({}))
    }

    fn ask(&mut self, words: &[&str]) -> Result<Value, Error> {
        Ok(match *words {
            ["wait", time] => json!({"started": self.seat().wait(seconds(time))?}),
            ["position", time] => match self.seat().next_position(seconds(time)) {
                Some(position) => json!({"position": position}),
                None => json!({}),
            },
            ["state"] => state(self.seat()),
            ["event", time] => match self.seat().next_event(seconds(time)) {
                Some(change) => json!({
                    "previous": change.previous.to_string(),
                    "state": change.state.to_string(),
                    "reason": change.reason.as_ref().map(described),
                }),
                None => json!({}),
            },
            ["allows", name] => json!({"allows": self.seat().allows(name)}),
            ["meter", name] => balance(&self.seat().meter(name)?),
            ["verify-token", arguments] => verified(&serde_json::from_str(arguments).expect("the argument is JSON"))?,
            ["covers", date] => json!({"covers": self.seat().covers(date)?}),
            ["machines"] => json!({"machines": listed(&self.options.machines()?)}),
            ["deactivate"] => match self.seat.as_ref().filter(|seat| seat.state().is_entitled()) {
                Some(seat) => json!({"deactivated": seat.deactivate()?}),
                None => json!({"deactivated": self.options.deactivate()?}),
            },
            ["borrow", days] => {
                let loan = self.seat().borrow(days.parse().expect("the argument is a number"))?;
                json!({"session": loan.session, "unavailable_meters": loan.unavailable_meters})
            }
            ["borrow-request"] => json!({"request": self.options.borrowing()?.request()?}),
            ["borrow-import", path] => json!({"session": self.options.borrowing()?.import_file(path)?.session}),
            ["borrow-current"] => json!({"session": self.options.borrowing()?.current()?.map(|loan| loan.session)}),
            ["borrow-return"] => json!({"codes": self.options.borrowing()?.give_back()?}),
            ["borrow-send", code] => json!({"returned": self.options.send_return_code(code)?}),
            ["doctor"] => {
                let diagnosis = self.options.doctor();
                json!({"ok": diagnosis.is_ok(), "findings": diagnosis.findings})
            }
            ["login"] => {
                let login = self.login.insert(self.options.login()?);
                json!({"url": login.url(), "code": login.code()})
            }
            ["login-finish", address] => {
                let mut login = self.login.take().expect("`login` comes first");
                login.accept(address);
                json!({"email": login.wait(LOGIN_WITHIN)?.email})
            }
            _ => panic!("unknown command or wrong number of arguments: {}", words[0]),
        })
    }

    fn seat(&self) -> &Seat {
        self.seat.as_ref().expect("`acquire` or `start` comes first")
    }
}

fn verified(arguments: &Value) -> Result<Value, Error> {
    let text = |name: &str| arguments[name].as_str().unwrap_or_default();
    let expected = match text("product_file") {
        "" => Expected::new(text("cluster"), text("root"), text("product")),
        file => Expected::from_product_file(text("cluster"), file),
    };
    let chain: Vec<String> = serde_json::from_value(arguments["chain"].clone()).unwrap_or_default();
    let token = usher_client::verify_token(text("token"), &chain, &expected?.grace(arguments["grace"] == true))?;
    let names = token.entitlements.keys().map(String::as_str).chain(["missing"]);
    Ok(json!({
        "license": token.license,
        "customer": token.customer,
        "product": token.product,
        "plan": token.plan,
        "entitlements": token.entitlements,
        "allowed": names.filter(|name| token.allows(name)).collect::<Vec<_>>(),
        "units": token.units,
        "session": token.session,
        "activation": token.activation,
        "trial": token.is_trial,
        "issued_at": since_1970(Some(token.issued_at)),
        "expires_at": since_1970(token.expires_at),
    }))
}

fn state(seat: &Seat) -> Value {
    json!({
        "state": seat.state().to_string(),
        "reason": seat.reason().as_ref().map(described),
        "entitlements": seat.entitlements(),
        "units": seat.units(),
        "meters": seat.meter_names(),
        "warnings": seat.warnings(),
        "session": seat.session(),
        "hardware_id": seat.hardware_id(),
        "last_contact": since_1970(seat.last_contact()),
        "activation": seat.activation(),
        "trial": seat.is_trial(),
        "days_left": seat.days_left(),
        "overdue": seat.is_overdue(),
        "updates_until": since_1970(seat.updates_until()),
        "clock_set_back": seat.is_clock_set_back(),
        "offline_until": since_1970(seat.offline_until()),
        "renewal_url": seat.renewal_url(),
        "license": seat.license().map(|license| json!({
            "id": license.id,
            "product": license.product,
            "plan": license.plan,
            "plan_name": license.plan_name,
            "licensee": license.licensee,
            "seats": license.seats,
            "seats_in_use": license.seats_in_use,
            "key_hint": license.key_hint,
            "updates_until": license.updates_until,
        })),
    })
}

fn balance(balance: &Balance) -> Value {
    json!({
        "name": balance.name,
        "unlimited": balance.unlimited,
        "allowance": balance.allowance,
        "used": balance.used,
        "left": balance.left,
        "held": balance.held,
        "overage": balance.overage,
        "overage_left": balance.overage_left,
        "resets_at": since_1970(balance.resets_at),
        "confirmed": balance.confirmed,
    })
}

fn described(error: &Error) -> Value {
    json!({
        "code": error.code(),
        "message": error.message(),
        "action": error.action().to_string(),
        "user_message": error.user_message(),
        "date": error.date(),
        "retryable": error.is_retryable(),
        "limit": error.limit(),
        "in_use": error.in_use(),
        "unit": error.unit(),
        "wanted": error.wanted(),
        "rule": error.rule(),
        "position": error.position(),
        "retry_after": error.retry_after().map(|time| time.as_secs_f64()),
        "explanation_url": error.explanation_url(),
        "renewal_url": error.renewal_url(),
        "machines": listed(&error.machines()),
    })
}

fn listed(machines: &[Activation]) -> Value {
    let entry = |Activation {
                     id,
                     name,
                     os,
                     activated_at,
                     last_seen_at,
                     probably_this,
                     ..
                 }: &Activation| {
        let [activated_at, last_seen_at] = [*activated_at, *last_seen_at].map(since_1970);
        json!({"id": id, "name": name, "os": os, "activated_at": activated_at, "last_seen_at": last_seen_at, "probably_this": probably_this})
    };
    machines.iter().map(entry).collect()
}

fn since_1970(time: Option<SystemTime>) -> Option<f64> {
    Some(time?.duration_since(UNIX_EPOCH).ok()?.as_secs_f64())
}

fn number(word: &str) -> f64 {
    word.parse().expect("the argument is a number")
}

fn amount(word: &str) -> Result<u64, Error> {
    word.parse()
        .map_err(|_| Error::configuration("An amount must be a whole number, and not negative."))
}

fn seconds(word: &str) -> Duration {
    Duration::from_secs_f64(number(word))
}

/// Writes the client's warnings to standard error.
struct Warnings;

impl log::Log for Warnings {
    fn enabled(&self, _: &log::Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &log::Record<'_>) {
        let _ = writeln!(io::stderr(), "{}: {}", record.level(), record.args());
    }

    fn flush(&self) {}
}

fn main() -> io::Result<()> {
    log::set_logger(&Warnings).expect("there is no other logger");
    log::set_max_level(log::LevelFilter::Warn);
    let mut driver = Driver {
        options: Options::new(),
        clock: ManualClock::new(),
        seat: None,
        login: None,
        reservation: None,
        blocks: Vec::new(),
    };
    for line in io::stdin().lock().lines() {
        let answer = driver.run(&line?.split('\t').collect::<Vec<_>>());
        let answer = answer.unwrap_or_else(|error| json!({"error": described(&error)}));
        writeln!(io::stdout(), "{answer}")?;
    }
    Ok(())
}
