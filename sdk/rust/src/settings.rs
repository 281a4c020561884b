//! Checks the options and the environment before anything is sent.

use std::path::PathBuf;
use std::time::Duration;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Map, Value};
use trust::{ActivationName, RootSet};
use zeroize::Zeroizing;

use crate::allowance::{Signers, Verifier};
use crate::clock::Clock;
use crate::error::{Error, ErrorAction, ErrorKind};
use crate::files::{KeptKey, PermitFiles, all_accounts};
use crate::machine::{License, Machine, Parts};
use crate::net::{Server, ServerChoice, Transport};
use crate::options::Options;
use crate::product_file::{Prefix, ProductFile};
use crate::protocol::Pace;
use crate::release_date::ReleaseDate;
use crate::start_context::SPARE_AFTER_SECONDS;
use crate::system;
use crate::variables::{self, Given, Variables};

const FACT_CHARS_MAX: usize = 128;
const SECONDS_MAX: u64 = 86_400;
/// An acquire with this timeout asks each server once.
const ONE_ROUND_SECONDS: f64 = 0.001;
const WAIT_MAX: Duration = Duration::from_hours(30 * 24);
/// The characters that are percent-encoded in a header.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');

/// Where the license key comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum KeySource {
    /// An option, a variable or the system-wide file.
    Given,
    Kept,
    Trial,
    /// There is no key. A permit works without one.
    Missing,
}

/// Which key an attempt to start uses.
#[derive(Clone, PartialEq, Eq)]
pub(crate) enum KeyChoice {
    Usual,
    /// The key of an option or a variable is ignored.
    NotExplicit,
    /// This next key takes the place of the kept key.
    Next(Zeroizing<String>),
}

/// The options together with the environment. Each method reads one setting, or returns an error that names the
/// mistake.
#[derive(Clone)]
pub(crate) struct Settings {
    /// The options, completed with the values of the product file.
    pub(crate) options: Options,
    pub(crate) env: Variables,
    pub(crate) prefix: Prefix,
    /// The system-wide file, if it has a key and no variable does.
    key_file: Option<PathBuf>,
    /// Whether a key is in the variable without the prefix.
    pub(crate) has_ignored_key: bool,
    pub(crate) key_choice: KeyChoice,
    /// The seconds that an earlier attempt of this start has taken.
    pub(crate) spent: f64,
    /// Whether another attempt follows this one, which therefore ends early and joins no queue.
    pub(crate) is_brief: bool,
    pub(crate) server_choice: ServerChoice,
    /// The CA of the product file.
    ca: Option<String>,
}

impl Options {
    /// Runs `work` with the settings of these options. In its error, variable names get the product's prefix.
    pub(crate) fn with_settings<T>(&self, work: impl FnOnce(&Settings) -> Result<T, Error>) -> Result<T, Error> {
        let settings = Settings::new(self)?;
        work(&settings).map_err(|error| settings.prefix.in_error(error))
    }
}

impl Settings {
    pub(crate) fn new(options: &Options) -> Result<Self, Error> {
        let mut settings = Self {
            options: options.clone(),
            env: options.environment.clone().unwrap_or_else(Variables::of_process),
            prefix: Prefix::default(),
            key_file: None,
            has_ignored_key: false,
            key_choice: KeyChoice::Usual,
            spent: 0.0,
            is_brief: false,
            server_choice: options.server_choice.clone().unwrap_or_default(),
            ca: None,
        };
        let Some(file) = options.product_file.as_deref().map(ProductFile::parse).transpose()? else {
            return Ok(settings);
        };
        if settings.product().is_some_and(|product| product != file.product) {
            let message = format!(
                "product differs from that of product_file, which is {}. Leave it out.",
                file.product
            );
            return Err(Error::configuration(message));
        }
        let kids = |roots: RootSet| roots.keys().map(trust::PublicKey::kid).collect::<Vec<_>>();
        let given = Given::option("root", options.root.as_deref())
            .map(|_| settings.roots().map(kids))
            .transpose()?;
        settings.has_ignored_key = settings.env.has_secret(&variables::KEY[..1]);
        (settings.env, settings.key_file) = file.variables(&settings.env);
        (settings.options.product, settings.options.root) = (Some(file.product), Some(file.root));
        if Given::option("trial_key", options.trial_key.as_deref()).is_none() {
            settings.options.trial_key = file.trial_key;
        }
        (settings.prefix, settings.ca) = (file.prefix, file.ca);
        match given {
            Some(given) if given != kids(settings.roots()?) => Err(Error::configuration(
                "root differs from that of product_file. Leave it out.",
            )),
            _ => Ok(settings),
        }
    }

    pub(crate) fn clock(&self) -> Clock {
        self.options.clock.clone().unwrap_or_else(Clock::system)
    }

    /// The entered key, or else the trial's key, or else none.
    pub(crate) fn license(&self) -> Result<(License, KeySource), Error> {
        self.license_with(if self.options.keeps_key {
            self.kept_key()
        } else {
            Ok(None)
        })
    }

    /// Like `license`, but ignores the kept key.
    pub(crate) fn license_without_kept_key(&self) -> Result<(License, KeySource), Error> {
        self.license_with(Ok(None))
    }

    /// The option `license_key`, or `None` if it is the trial key. The trial key must never hide a paid license.
    pub(crate) fn key_option(&self) -> Option<Given> {
        let normal = |text: &str| pasted::license_key(text).ok();
        let trial = self.options.trial_key.as_deref().and_then(normal);
        let trial = trial.filter(|_| !self.options.is_for_all_accounts);
        Given::option("license_key", self.options.license_key.as_deref().map(String::as_str))
            .filter(|given| trial.is_none() || normal(&given.text) != trial)
            .filter(|_| self.key_choice == KeyChoice::Usual)
    }

    /// The system-wide file, if it has a key and neither an option nor a variable does.
    pub(crate) fn key_file(&self) -> Option<&PathBuf> {
        self.key_file.as_ref().filter(|_| self.key_option().is_none())
    }

    /// The variables that name this machine or instance, as in "A and B". A plan can refuse them.
    pub(crate) fn naming_variables(&self) -> Option<String> {
        let options = [
            (&self.options.hardware_id, variables::FINGERPRINT),
            (&self.options.instance, variables::INSTANCE),
        ];
        options
            .into_iter()
            .filter(|(option, _)| Given::option("", option.as_deref()).is_none())
            .filter_map(|(_, names)| Some(self.env.find(names)?.source))
            .reduce(|first, second| format!("{first} and {second}"))
    }

    fn license_with(&self, kept: Result<Option<KeptKey>, Error>) -> Result<(License, KeySource), Error> {
        let normal = |Given { source, text }: Given| match pasted::license_key(&text) {
            Ok(key) => Ok((key, text)),
            Err(fault) => Err(Error::configuration(format!("The license key ({source}) {fault}.")).mistyped_key()),
        };
        let kept = kept.map(|kept| match (kept?, &self.key_choice) {
            (_, KeyChoice::Next(key)) => Some(key.clone()),
            (kept, _) => kept.read(),
        });
        let given = match self.key_option() {
            None if self.key_file.is_some() && matches!(kept, Ok(Some(_))) => None,
            None if self.key_file.is_none() && self.key_choice != KeyChoice::Usual => None,
            None => self.env.find_secret(variables::KEY)?.map(|given| match &self.key_file {
                Some(file) => Given {
                    source: file.display().to_string(),
                    ..given
                },
                None => given,
            }),
            given => given,
        };
        let trial = Given::option("trial_key", self.options.trial_key.as_deref())
            .map(normal)
            .transpose()?;
        let ((key, typed), source) = match (given, kept?, trial) {
            (Some(given), ..) => (normal(given)?, KeySource::Given),
            (_, Some(kept), _) => ((kept.clone(), kept), KeySource::Kept),
            (.., Some(trial)) => (trial, KeySource::Trial),
            _ => (Default::default(), KeySource::Missing),
        };
        let license = License {
            key,
            typed,
            former_prefix: String::new(),
            product: self.product(),
            instance: self.plain_name("instance", self.options.instance.as_deref(), variables::INSTANCE)?,
        };
        Ok((license, source))
    }

    pub(crate) fn missing_key(&self) -> Error {
        if self.options.keeps_key {
            return Error::new(
                ErrorKind::Configuration,
                "KEY_REQUIRED",
                "There is no license key.",
                "Enter your license key.",
            );
        }
        let missing = "There is no license key. Give it to the application, or set USHER_LICENSE_KEY.";
        let ask = "Enter the license key that you received with your purchase.";
        self.env
            .missing(missing, variables::KEY)
            .for_user(ask, ErrorAction::EnterKey)
    }

    fn product(&self) -> Option<String> {
        Given::option("product", self.options.product.as_deref()).map(|given| pasted::name(&given.text).to_owned())
    }

    /// The files of the kept key; `None` without a state directory.
    pub(crate) fn kept_key(&self) -> Result<Option<KeptKey>, Error> {
        let product = self
            .product()
            .ok_or_else(|| Error::configuration("keep_key needs the option product."))?;
        let roots = self.roots()?;
        Ok(self
            .state_dir()
            .map(|directory| KeptKey::new(&directory, &product, &roots)))
    }

    pub(crate) fn released(&self) -> Result<Option<ReleaseDate>, Error> {
        let given = Given::option("released", self.options.released.as_deref());
        given
            .map(|given| ReleaseDate::parse(&given.source, &given.text))
            .transpose()
    }

    /// The headers by which an acquire states the options `released`, `replace`, `project` and `product`, the system user, and
    /// whether a variable names the machine or the instance.
    pub(crate) fn acquire_headers(&self, machine: &Machine) -> Result<Vec<(&'static str, String)>, Error> {
        let replaced = Given::option("replace", self.options.replace.as_deref());
        let replaced = replaced
            .map(|given| pasted::name(&given.text).parse::<ActivationName>())
            .transpose();
        let replaced =
            replaced.map_err(|error| Error::configuration(format!("replace is not the id of a machine: {error}.")))?;
        let released = self.released()?.map(|date| ("usher-released", date.to_string()));
        let project = self.plain_name("project", self.options.project.as_deref(), variables::PROJECT)?;
        let user = self
            .env
            .find(variables::SYSTEM_USER)
            .map(|given| given.text.to_string());
        let account = system::user_name().unwrap_or_default();
        let claimed = [
            ("usher-user", shown(user.as_ref().unwrap_or(&account))),
            ("usher-account", shown(&account)),
            ("usher-project", project),
            ("usher-product", shown(&self.product().unwrap_or_default())),
        ]
        .into_iter();
        let has_option = Given::option("instance", self.options.instance.as_deref()).is_some();
        let is_from_variables =
            machine.is_from_variables || (!has_option && self.env.find(variables::INSTANCE).is_some());
        let claimed = claimed.filter(|(_, text)| !text.is_empty());
        Ok(released
            .into_iter()
            .chain([("usher-from-variables", is_from_variables.to_string())])
            .chain(replaced.map(|id| ("usher-replace", id.to_string())))
            .chain(claimed.map(|(name, text)| (name, utf8_percent_encode(&text, RESERVED).to_string())))
            .collect())
    }

    /// Reads an instance or project name. Seats are counted by these, so an invalid name is refused, not cleaned.
    fn plain_name(&self, option: &str, text: Option<&str>, names: variables::Names) -> Result<String, Error> {
        let Some(Given { source, text }) = Given::option(option, text).or_else(|| self.env.find(names)) else {
            return Ok(String::new());
        };
        let name = pasted::name(&text);
        if name != shown(name) {
            return Err(Error::configuration(format!(
                "{source} must be a plain name of 1 to {FACT_CHARS_MAX} characters."
            )));
        }
        Ok(name.to_owned())
    }

    pub(crate) fn servers(&self) -> Result<Vec<Server>, Error> {
        let missing = || {
            self.env.missing(
                "There is no address of a license server. Set USHER_URL.",
                variables::URL,
            )
        };
        let given = Given::option("url", self.options.url.as_deref()).or_else(|| self.env.find(variables::URL));
        let Given { source, text } = given.ok_or_else(missing)?;
        let urls = pasted::addresses(&text)
            .map_err(|fault| Error::configuration(format!("The server's address ({source}) {fault}.")))?;
        let servers: Vec<Server> = urls.iter().filter_map(|url| Server::parse(url)).collect();
        if servers.is_empty() {
            Err(missing())
        } else {
            Ok(servers)
        }
    }

    /// Creates the transport. Proxies and certificates are read only when a call is made, because a borrowed seat must
    /// not depend on them.
    pub(crate) fn transport(&self) -> Result<Transport, Error> {
        let ca_file = self.options.ca_file.clone().filter(|path| !path.as_os_str().is_empty());
        let ca_file = ca_file.or_else(|| self.env.find(variables::CA).map(|given| pasted::path(&given.text)));
        let mut transport = Transport::new(self.servers()?, ca_file, self.ca.clone(), self.env.clone());
        transport.choice = self.server_choice.clone();
        Ok(transport)
    }

    pub(crate) fn pace(&self, urls: usize) -> Result<Pace, Error> {
        let seconds = |name: &str, given: Option<Duration>, default: f64| match given {
            Some(given) if given.is_zero() || given.as_secs() > SECONDS_MAX => Err(Error::configuration(format!(
                "{name} must be a positive number of seconds, at most {SECONDS_MAX}."
            ))),
            given => Ok(given.map_or(default, |given| given.as_secs_f64())),
        };
        if self.options.wait > WAIT_MAX {
            let most = WAIT_MAX.as_secs();
            return Err(Error::configuration(format!(
                "wait must be a number of seconds from 0 to {most}."
            )));
        }
        let mut limit = seconds("acquire_timeout", self.options.acquire_timeout, 30.0)?;
        let mut wait = self.options.wait.as_secs_f64();
        if self.is_brief {
            (limit, wait) = (limit.min(SPARE_AFTER_SECONDS), 0.0);
        }
        Ok(Pace {
            wait: (wait - self.spent).max(0.0),
            urls,
            timeout: seconds("timeout", self.options.timeout, 10.0)?,
            acquire_timeout: (limit - self.spent).max(ONE_ROUND_SECONDS),
        })
    }

    /// Reads the pinned roots. If the option `root` is set, even to an empty text, the environment is never used.
    pub(crate) fn roots(&self) -> Result<RootSet, Error> {
        let given = self.options.root.clone().map(|text| Given {
            source: "root".to_owned(),
            text: text.into(),
        });
        let missing = "There is no vendor root, so no answer could be verified. It comes with the application: ask its \
                       vendor for vendor-root.json, and name it in USHER_ROOT.";
        let Given { source, text } = given
            .or_else(|| self.env.find(variables::ROOT))
            .ok_or_else(|| self.env.missing(missing, variables::ROOT))?;
        read_roots(&source, &text)
    }

    pub(crate) fn machine(&self, license: &License) -> Result<Machine, Error> {
        Machine::identify(
            license,
            self.options.hardware_id.as_deref(),
            self.options.part_ids.as_ref(),
            &self.env,
            self.state_dir().as_deref(),
        )
    }

    pub(crate) fn verifier(&self, license: &License, machine: &Machine) -> Result<Verifier, Error> {
        let product = license.product.as_deref().map(str::parse).transpose();
        Ok(Verifier {
            signers: self.signers()?,
            hardware_id: machine.fingerprint.value.clone(),
            parts: Parts::new(
                self.options.part_ids.as_ref().unwrap_or(&machine.part_ids),
                &machine.fingerprint.value,
            ),
            product: product.map_err(|error| Error::configuration(format!("product is not valid: {error}.")))?,
        })
    }

    pub(crate) fn signers(&self) -> Result<Signers, Error> {
        #[cfg(feature = "unverified")]
        if self.options.is_unverified {
            return Ok(Signers::Anybody);
        }
        self.roots().map(Signers::Roots)
    }

    /// This machine's permits; `None` without a state directory or without a root.
    pub(crate) fn permit_files(&self, verifier: &Verifier) -> Option<PermitFiles> {
        let directory = self.state_dir().filter(|_| verifier.roots().is_some())?;
        Some(PermitFiles::new(
            &directory,
            all_accounts::directory(&self.env),
            verifier,
        ))
    }

    pub(crate) fn state_dir(&self) -> Option<PathBuf> {
        let given = self
            .options
            .state_dir
            .clone()
            .filter(|path| !path.as_os_str().is_empty());
        // The application may change its working directory later.
        std::path::absolute(given.or_else(|| self.default_state_dir())?).ok()
    }

    /// The platform's directory for such files, if this user has one.
    pub(crate) fn default_state_dir(&self) -> Option<PathBuf> {
        self.env.state_dir()
    }

    /// What an acquire says about this process, for the operator's list of sessions.
    pub(crate) fn facts(&self, instance: &str) -> Map<String, Value> {
        let program = || {
            Some(
                std::env::current_exe()
                    .ok()?
                    .file_name()?
                    .to_string_lossy()
                    .into_owned(),
            )
        };
        let facts = [
            ("instance", Some(instance.to_owned())),
            ("hostname", Some(system::host_name())),
            ("app", self.options.app.clone().or_else(program)),
            ("version", self.options.app_version.clone()),
            ("os", Some(system::name())),
            ("sdk", Some(crate::net::USER_AGENT.to_owned())),
        ];
        let fact = |(name, text): (&str, Option<String>)| {
            Some((name.to_owned(), shown(&text.filter(|text| !text.is_empty())?).into()))
        };
        facts.into_iter().filter_map(fact).collect()
    }
}

/// Truncates and cleans a text for the server, so that an unusual file name or host name cannot fail the acquire.
pub(crate) fn shown(fact: &str) -> String {
    fact.chars()
        .take(FACT_CHARS_MAX)
        .map(|character| if character.is_control() { '\u{fffd}' } else { character })
        .collect()
}

/// Reads the pinned roots from their text or their path. `source` names the option or the variable in errors.
pub(crate) fn read_roots(source: &str, given: &str) -> Result<RootSet, Error> {
    let unusable = |why: &dyn std::fmt::Display| {
        Error::configuration(format!("The vendor root ({source}) cannot be used: {why}."))
    };
    let text = match pasted::document(given) {
        document if document.starts_with('{') => given.to_owned().into(),
        _ => pasted::read_file(&pasted::path(given)).map_err(|error| unusable(&error))?,
    };
    RootSet::parse(&pasted::document(&text)).map_err(|error| unusable(&error))
}
