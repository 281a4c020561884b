//! The command line.

use std::ffi::OsString;
use std::time::Duration;

use clap::{Args, ValueEnum};
use usher_client::{Error, ErrorKind, Options};

use crate::failure::Failure;

const DEFAULT_URL: &str = "http://127.0.0.1:4600";

/// Run a command while holding a seat of a license
///
/// The command starts when the seat is granted, and the seat is released when the command ends. With --root or
/// --product-file, every answer must be signed by the vendor, and the offline grace, borrowed seats and the permits of activations work.
///
/// The exit code is that of the command, or 75 if it was stopped because the seat was lost. With --use or --wait, it is
/// also 75 if the license is full, and with --wait if no server answers. Signals are forwarded. The command finds the signed token in
/// USHER_SESSION_TOKEN, its certificates in USHER_SESSION_CHAIN,
/// and the machine's fingerprint in USHER_FINGERPRINT, so that an application with an SDK shares
/// the seat. On an activated machine, it finds the permit, and USHER_FINGERPRINT only with --hardware-id.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher run --product-file studio.usher.json --license-key-file key -- ./render
  usher run --root vendor-root.json --license-key-file key -- ./render --frames 1-100
  usher run --root vendor-root.json --on-lost stop --stop-after 5m -- ./solver
  usher run --root vendor-root.json --use cores=16 --wait 10m -- ./solver
  usher run --root vendor-root.json --borrow 7 -- ./studio
  usher run --root vendor-root.json --released 2027-01-31 -- ./studio
  usher run --root vendor-root.json --wait-children -- ./start-studio.sh")]
pub struct Run {
    /// The file of `usher product file`, with addresses, root and product. Variables then have the product's prefix
    #[arg(long, value_name = "FILE", value_parser = not_empty, conflicts_with_all = ["root", "product"])]
    product_file: Option<String>,

    /// The addresses of the license server, separated by commas [default: http://127.0.0.1:4600] [env: USHER_URL]
    #[arg(long, value_name = "URL,…", value_parser = urls)]
    url: Vec<String>,

    /// The vendor's root file, against which every answer is verified [default: nothing is verified]
    #[arg(long, value_name = "FILE", value_parser = not_empty)]
    root: Option<String>,

    /// A file with the CA certificate to trust, in PEM format [default: the system's certificates] [env: USHER_CACERT]
    #[arg(long, value_name = "FILE")]
    cacert: Option<String>,

    /// The license key to acquire a seat with [env: USHER_LICENSE_KEY]
    #[arg(long, value_name = "KEY", conflicts_with = "license_key_file", value_parser = not_empty)]
    license_key: Option<String>,

    /// A file that contains the license key [env: USHER_LICENSE_KEY_FILE]
    #[arg(long, value_name = "FILE")]
    license_key_file: Option<String>,

    /// The product's code; a license of another product is refused [default: any product]
    #[arg(long, value_name = "CODE")]
    product: Option<String>,

    /// The day on which the command was released; it starts only if the license's updates cover it [default: not checked]
    #[arg(long, value_name = "YYYY-MM-DD", value_parser = not_empty)]
    released: Option<String>,

    /// Activate this computer for all of its accounts, as an installer does; it needs an administrator
    #[arg(long)]
    all_accounts: bool,

    /// The user's token, if the plan counts seats by user [env: USHER_JWT_TOKEN]
    #[arg(long, value_name = "TOKEN", conflicts_with = "jwt_token_file", value_parser = not_empty)]
    jwt_token: Option<String>,

    /// A file that contains the user's token [env: USHER_JWT_TOKEN_FILE]
    #[arg(long, value_name = "FILE")]
    jwt_token_file: Option<String>,

    /// The fingerprint by which this machine's seat is counted [default: derived from the machine's ids] [env:
    /// USHER_FINGERPRINT, USHER_HARDWARE_ID]
    #[arg(long, visible_alias = "fingerprint", value_name = "ID", value_parser = not_empty)]
    pub(crate) hardware_id: Option<String>,

    /// A unit or counted feature that the command needs, such as cores=16; repeat it for others [default: the plan's
    /// default use]
    #[arg(long = "use", value_name = "NAME=COUNT", value_parser = not_empty)]
    units: Vec<String>,

    /// How long to wait if the license is full or no server answers [default: no waiting]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) wait: Option<Duration>,

    /// Borrow the seat for this many days, so that later runs need no network; the license's rules must allow it
    #[arg(long, value_name = "DAYS", value_parser = clap::value_parser!(u32).range(1..=365))]
    pub(crate) borrow: Option<u32>,

    /// The project that the use is charged to [env: USHER_PROJECT]
    #[arg(long, value_name = "NAME", value_parser = not_empty)]
    project: Option<String>,

    /// How long to try to reach a server at the start
    #[arg(long, value_name = "TIME", value_parser = duration, default_value = "30s")]
    timeout: Duration,

    /// What happens to the command when the seat is lost
    #[arg(long, value_enum, value_name = "ACTION", default_value_t)]
    pub(crate) on_lost: OnLost,

    /// With --on-lost stop: how long the command may still run without a seat [default: 1m]
    #[arg(long, value_name = "TIME", value_parser = duration)]
    pub(crate) stop_after: Option<Duration>,

    /// Keep the seat until the programs that the command has started have ended too, as for a launcher script
    #[arg(long)]
    pub(crate) wait_children: bool,

    /// The command and its arguments
    #[arg(required = true, trailing_var_arg = true, value_name = "CMD")]
    pub(crate) command: Vec<OsString>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum OnLost {
    /// The command continues
    #[default]
    Continue,
    /// The command is stopped, unless the seat comes back in time
    Stop,
}

impl Run {
    /// Whether the command failed to start only because the license is full, or because no server answered during
    /// `--wait`. The exit code is then [`EXIT_TEMPORARY`](crate::EXIT_TEMPORARY). Without units and without `--wait`, a
    /// full license exits with 1.
    pub fn is_temporary(&self, error: &Error) -> bool {
        let is_of_pool = matches!(error.code(), "UNIT_LIMIT_REACHED" | "RULE_LIMIT_REACHED");
        match error.kind() {
            ErrorKind::LimitReached => is_of_pool || self.wait.is_some() || !self.units.is_empty(),
            ErrorKind::Connection => self.wait.is_some() && error.is_retryable(),
            _ => false,
        }
    }

    pub(crate) const fn verifies(&self) -> bool {
        self.root.is_some() || self.product_file.is_some()
    }

    pub(crate) fn options(&self) -> Result<Options, Failure> {
        let mut options = self.options_without_use().map_err(Failure::Here)?;
        let named = options.set("use", &self.units.join(","));
        named.map_err(|error| Failure::Usage(error.advice()))?;
        Ok(options)
    }

    /// The client's options, or why a file cannot be read.
    fn options_without_use(&self) -> Result<Options, String> {
        let secret = |flag: &str, given: Option<&String>, file: Option<&String>| match file {
            Some(file) => match pasted::read_file(&pasted::path(file)) {
                Ok(text) if pasted::name(&text).is_empty() => Err(format!("{flag}: {file} is empty")),
                Ok(text) => Ok(Some(text.to_string())),
                Err(error) => Err(format!("{flag}: {error}")),
            },
            None => Ok(given.cloned()),
        };
        let has_url =
            self.product_file.is_some() || std::env::var("USHER_URL").is_ok_and(|url| not_empty(&url).is_ok());
        let options = Options::new()
            .url(if self.url.is_empty() && !has_url {
                DEFAULT_URL.to_owned()
            } else {
                self.url.join(",")
            })
            .all_accounts(self.all_accounts)
            .for_wrapper()
            .app("usher run", usher_client::VERSION);
        let mut options = options
            .acquire_timeout(self.timeout.max(self.wait.unwrap_or_default()))
            .wait(self.wait.unwrap_or_default());
        for (name, value) in [
            (
                "license_key",
                secret(
                    "--license-key-file",
                    self.license_key.as_ref(),
                    self.license_key_file.as_ref(),
                )?,
            ),
            ("jwt_token", self.jwt_token.clone()),
            (
                "product_file",
                secret("--product-file", None, self.product_file.as_ref())?,
            ),
            ("root", self.root.clone()),
            ("ca_file", self.cacert.clone()),
            ("product", self.product.clone()),
            ("released", self.released.clone()),
            ("project", self.project.clone()),
            ("hardware_id", self.hardware_id.clone()),
        ] {
            value
                .map_or(Ok(()), |value| options.set(name, &value))
                .map_err(|error| error.advice())?;
        }
        if let Some(file) = self.jwt_token_file.clone() {
            // The token can expire while the command waits or runs, and another program may then replace it.
            let first = secret("--jwt-token-file", None, Some(&file))?;
            options =
                options.jwt_token_with(move || secret("", None, Some(&file)).ok().flatten().or_else(|| first.clone()));
        }
        Ok(if self.verifies() { options } else { options.unverified() })
    }
}

/// Refuses an empty value, such as an unset shell variable. It would otherwise fall back to the environment.
fn not_empty(text: &str) -> Result<String, &'static str> {
    if pasted::name(text).is_empty() {
        Err("it is empty")
    } else {
        Ok(text.to_owned())
    }
}

fn urls(text: &str) -> Result<String, String> {
    pasted::addresses(text)
        .map(|urls| urls.join(","))
        .map_err(|fault| format!("the address {fault}"))
}

fn duration(text: &str) -> Result<Duration, &'static str> {
    let fixed = pasted::span(text).and_then(|span| span.to_duration(jiff::SpanRelativeTo::days_are_24_hours()).ok());
    fixed
        .map(jiff::SignedDuration::unsigned_abs)
        .ok_or("expected a duration such as 30s, 5m or 2h")
}
