//! `usher run -- CMD`: holds a seat while a command runs, for applications without license support.

mod machine;
mod seat;
mod signals;

use std::path::{Path, PathBuf};
use std::pin::pin;
use std::process::{ExitStatus, Stdio};
use std::time::Duration;

use anyhow::Context;
use clap::Args;
use tokio::process::Child;
use tokio::sync::watch;
use tokio::time::timeout;

use super::Answered;
use super::failure::Failure;
use super::output::remark;
use super::parse;
use super::secret::{Secret, as_given};
use crate::client::{Client, Target};
use machine::{License, Machine, Surroundings};
use seat::{Held, Wanted};
use signals::Signals;

/// After a signal: how long to wait for the pending acquire, so that its seat can be released.
const RELEASE_WITHIN: Duration = Duration::from_secs(2);

/// Run a command while holding a seat of a license
///
/// The command starts when the seat is granted, and the seat is released when the command ends. usher exits with the
/// command's exit code and forwards SIGTERM and SIGHUP to it. The command finds the signed token in USHER_SESSION_TOKEN
/// and the machine's fingerprint in USHER_FINGERPRINT, so that an application with the SDK shares the seat.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  usher run --license-key-file key -- ./render --frames 1-100")]
pub(super) struct Run {
    /// The API URLs of the nodes, separated by commas
    #[arg(long, env = "USHER_URL", value_name = "URL,…")]
    #[arg(value_parser = parse::api_urls, default_value = "http://127.0.0.1:4600")]
    url: Vec<parse::Urls>,

    /// A file with the CA certificate to trust, in PEM format [default: the system's certificates]
    #[arg(long, env = "USHER_CACERT", value_name = "FILE", value_parser = parse::path())]
    cacert: Option<PathBuf>,

    /// The license key to acquire a seat with [env: USHER_LICENSE_KEY]
    #[arg(long, value_name = "KEY", conflicts_with = "license_key_file")]
    license_key: Option<String>,

    /// A file that contains the license key [env: USHER_LICENSE_KEY_FILE]
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    license_key_file: Option<PathBuf>,

    /// The user's token, if the plan counts seats by user [env: USHER_JWT_TOKEN]
    #[arg(long, value_name = "TOKEN", conflicts_with = "jwt_token_file")]
    jwt_token: Option<String>,

    /// A file that contains the user's token [env: USHER_JWT_TOKEN_FILE]
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    jwt_token_file: Option<PathBuf>,

    /// The fingerprint by which this machine's seat is counted [default: derived from the machine's ids] [env:
    /// USHER_FINGERPRINT, USHER_HARDWARE_ID]
    #[arg(long, visible_alias = "fingerprint", value_name = "ID")]
    hardware_id: Option<String>,

    /// The command and its arguments
    #[arg(required = true, trailing_var_arg = true, value_name = "CMD")]
    command: Vec<String>,
}

impl Run {
    pub(super) async fn run(self) -> Answered {
        let license_key = Secret {
            flag: "--license-key",
            variable: "USHER_LICENSE_KEY",
            given: self.license_key.as_deref(),
            file: self.license_key_file.as_deref(),
            reader: as_given,
        };
        let jwt_token = Secret {
            flag: "--jwt-token",
            variable: "USHER_JWT_TOKEN",
            given: self.jwt_token.as_deref(),
            file: self.jwt_token_file.as_deref(),
            reader: pasted::token,
        };
        let typed = license_key.required()?;
        let key = pasted::license_key(&typed);
        let license = License {
            key: key.map_err(|fault| Failure::Usage(format!("the license key {fault}")))?,
            typed,
            product: None,
            instance: variable("USHER_INSTANCE").map_or_else(String::new, |name| pasted::name(&name).to_owned()),
        };
        let host_name = rustix::system::uname().nodename().to_string_lossy().into_owned();
        let surroundings = Surroundings {
            variable: &variable,
            state: state_directory(),
            root: Path::new("/"),
            host_name: host_name.clone(),
        };
        let machine = Machine::identify(&license, self.hardware_id.as_deref(), &surroundings)?;
        let wanted = Wanted {
            license_key: license.key,
            jwt_token: jwt_token.read()?,
            hardware_id: machine.fingerprint().to_owned(),
            host_name,
            instance: license.instance,
            client: Client::new(Target::public(parse::Urls::all(&self.url), self.cacert.clone()))?,
        };
        // From here on, a signal does not end this process immediately: the seat must be released first.
        let mut signals = Signals::catch()?;
        let held = take(wanted, &mut signals).await?;
        machine.remember();
        let started = self.start(held.token(), machine.fingerprint());
        let (held, ended) = match started {
            Ok(child) => attend(child, held, &mut signals).await,
            Err(error) => (held, Err(error)),
        };
        tokio::select! {
            released = held.release() => if let Err(why) = released {
                remark(&format!("The seat could not be released; it expires automatically: {why}"));
            },
            _ = signals.next() => remark("The seat was not released; it expires automatically."),
        }
        match exit_code(ended?) {
            0 => Ok(()),
            code => Err(Failure::Code(code)),
        }
    }

    fn start(&self, token: &str, fingerprint: &str) -> anyhow::Result<Child> {
        let (program, arguments) = self.command.split_first().context("CMD is missing")?;
        let mut command = tokio::process::Command::new(program);
        command.args(arguments).stdin(Stdio::inherit());
        command.env("USHER_SESSION_TOKEN", token);
        command.env("USHER_FINGERPRINT", fingerprint);
        command.spawn().with_context(|| format!("{program} cannot be run"))
    }
}

/// Acquires the seat, unless a signal arrives first.
async fn take(wanted: Wanted, signals: &mut Signals) -> Result<Held, Failure> {
    let mut taking = pin!(wanted.take());
    tokio::select! {
        taken = &mut taking => taken,
        signal = signals.next() => {
            if let Ok(Ok(held)) = timeout(RELEASE_WITHIN, taking).await {
                // The process ends anyway. If this fails, the seat expires.
                let _ = held.release().await;
            }
            Err(Failure::Code(of_signal(signal.as_raw())))
        }
    }
}

/// Waits for the command to end and keeps the seat in the meantime. The seat has its own task, so that nothing here
/// delays a heartbeat.
async fn attend(mut child: Child, held: Held, signals: &mut Signals) -> (Held, anyhow::Result<ExitStatus>) {
    let (stop, stopped) = watch::channel(false);
    let keeping = tokio::spawn(held.keep(stopped));
    let ended = loop {
        tokio::select! {
            ended = child.wait() => break ended.context("cannot wait for the command to end"),
            signal = signals.next() => signals::pass_on(signal, &child),
        }
    };
    stop.send_replace(true);
    let held = keeping
        .await
        .expect("keeping a seat does not panic, and nobody aborts it");
    (held, ended)
}

fn variable(name: &str) -> Option<String> {
    let value = std::env::var_os(name)?;
    Some(value.to_string_lossy().into_owned())
}

/// The directory where the SDKs keep their state, if this user has one.
fn state_directory() -> Option<PathBuf> {
    let set = |name: &str| variable(name).filter(|value| !pasted::name(value).is_empty());
    let in_home = || Some(std::env::home_dir()?.join(".local/state/usher"));
    let chosen = set("USHER_STATE_DIR").map(|path| pasted::path(&path));
    let of_user = || set("XDG_STATE_HOME").map(|path| Path::new(&path).join("usher"));
    chosen.or_else(of_user).or_else(in_home)
}

/// The command's exit code. After a signal, it is the one that shells use.
fn exit_code(status: ExitStatus) -> u8 {
    use std::os::unix::process::ExitStatusExt;
    let code = status.code().and_then(|code| u8::try_from(code).ok());
    code.unwrap_or_else(|| status.signal().map_or(1, of_signal))
}

/// 128 plus the signal's number.
fn of_signal(signal: i32) -> u8 {
    u8::try_from(128 + signal).unwrap_or(1)
}
