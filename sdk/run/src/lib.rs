//! `usher run -- CMD`: holds a seat while a command runs, for applications without an SDK.
//!
//! `arguments` is the command line, `command` starts and stops processes, and `attend` watches the command and the seat.

mod arguments;
mod attend;
mod command;
mod failure;
mod loan;
mod notice;

use std::io::IsTerminal;
use std::process::Command;
use std::time::{Duration, Instant};

pub use arguments::Run;
pub use failure::Failure;
pub use notice::remark;
pub use usher_client::ErrorKind;
use usher_client::{Error, Seat};

use crate::arguments::OnLost;
use crate::command::Supervisor;

/// The exit code for a temporary failure, from sysexits.h: the license is full, or the seat was lost.
pub const EXIT_TEMPORARY: u8 = 75;

/// The position in the queue is printed at most once in this time.
const POSITION_EVERY: Duration = Duration::from_secs(1);
const NOTICE_AFTER: Duration = Duration::from_secs(3);
const STOP_AFTER: Duration = Duration::from_secs(60);

/// After a signal: how long to wait for the pending acquire, so that its seat can be released.
const RELEASE_WITHIN: Duration = Duration::from_secs(2);

impl Run {
    /// Runs the command, and returns its exit code. What happens to the seat meanwhile is written to standard error.
    pub fn run(&self) -> Result<i32, Failure> {
        if self.stop_after.is_some() && self.on_lost != OnLost::Stop {
            return Err(Failure::Usage("--stop-after needs --on-lost stop".to_owned()));
        }
        if self.borrow.is_some() && !self.verifies() {
            return Err(Failure::Usage("--borrow needs --root or --product-file".to_owned()));
        }
        notice::show_warnings();
        let options = self.options()?;
        // From here on, a signal does not end this process immediately: the seat must be released first.
        let mut supervisor = Supervisor::new(self.wait_children, self.on_lost == OnLost::Stop)
            .map_err(|error| Failure::Here(error.to_string()))?;
        let seat = options.start().map_err(|error| Failure::Usage(error.advice()))?;
        if let Some(code) = wait_for_seat(&seat, &mut supervisor, self.wait.is_some()).map_err(no_seat)? {
            return Ok(supervisor.finish(code));
        }
        if let Some(days) = self.borrow {
            notice::tell_of_loan(&loan::borrow(&options, &seat, days).map_err(no_seat)?);
        }
        let (token, chain) = seat.token().unwrap_or_default();
        if !self.verifies() {
            notice::warn_of_missing_root(&token, &chain);
        }
        notice::tell_of_trial(&seat);
        let mut command = Command::new(&self.command[0]);
        command.args(&self.command[1..]).env("USHER_SESSION_TOKEN", token);
        command.env("USHER_SESSION_CHAIN", chain.join(","));
        // Do not set the variable on an activated machine. An SDK would treat it as a chosen fingerprint, which does
        // not match a permit for measured hardware.
        if seat.activation().is_none() || self.hardware_id.is_some() {
            command.env("USHER_FINGERPRINT", seat.hardware_id());
            command.env(seat.variable("USHER_FINGERPRINT"), seat.hardware_id());
        }
        let started = supervisor.start(&mut command);
        started.map_err(|error| Failure::Here(format!("{} cannot be run: {error}", self.command[0].display())))?;
        let stop_after = (self.on_lost == OnLost::Stop).then(|| self.stop_after.unwrap_or(STOP_AFTER));
        let code = attend::attend(&mut supervisor, &seat, stop_after);
        if !seat.release_within(Duration::from_secs(5)) {
            remark("The seat could not be released; it expires automatically.");
        }
        Ok(supervisor.finish(code))
    }
}

/// Wraps a failed acquire. For `USE_REQUIRED`, also prints a hint about `--use`, because the server's advice is written
/// for the users of an application.
fn no_seat(error: Error) -> Failure {
    if error.code() == "USE_REQUIRED" {
        remark("Name the units that the command needs with --use, as in --use cores=16.");
    }
    Failure::NoSeat(error)
}

/// Waits for the seat. Returns the exit code if a signal arrives first.
fn wait_for_seat(seat: &Seat, supervisor: &mut Supervisor, may_wait: bool) -> Result<Option<i32>, Error> {
    let mut begun = Some(Instant::now());
    let mut told_at: Option<Instant> = None;
    loop {
        if may_wait
            && told_at.is_none_or(|at| at.elapsed() >= POSITION_EVERY)
            && let Some(news) = news_of_wait(seat, told_at.is_none())
        {
            remark(&news);
            (begun, told_at) = (None, Some(Instant::now()));
        }
        if begun.take_if(|begun| begun.elapsed() >= NOTICE_AFTER).is_some() && std::io::stderr().is_terminal() {
            remark("Waiting for the license server…");
        }
        let is_granted = seat.wait(Duration::from_millis(50))?;
        if let Some(code) = supervisor.interruption() {
            seat.release_within(RELEASE_WITHIN);
            return Ok(Some(code));
        }
        if is_granted {
            return Ok(None);
        }
    }
}

/// Returns a message about a new position in the queue. A server without a queue reports no position, so its refusal is
/// shown once instead.
fn news_of_wait(seat: &Seat, is_first: bool) -> Option<String> {
    if let Some(position) = seat.next_position(Duration::ZERO) {
        return Some(format!("Waiting for the license, at position {position} in the queue."));
    }
    let is_waiting = is_first && seat.wait(Duration::ZERO) == Ok(false);
    let refusal = seat
        .reason()
        .filter(|reason| is_waiting && reason.kind() == ErrorKind::LimitReached)?;
    Some(format!("Waiting for the license. {}", refusal.message()))
}
