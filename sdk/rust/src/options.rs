//! The options of a seat.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use zeroize::Zeroizing;

use crate::clock::Clock;
use crate::error::Error;
use crate::machine::PartIds;
use crate::net::ServerChoice;
use crate::usage::{self, Use};
use crate::variables::Variables;

pub(crate) type TokenFunction = Arc<dyn Fn() -> Option<String> + Send + Sync>;

/// The settings of a seat. What is not set here is read from the environment.
///
/// [`acquire`](Self::acquire) takes the seat. [`doctor`](Self::doctor), [`borrowing`](Self::borrowing) and
/// [`login`](Self::login) use the same settings.
#[derive(Clone, Default)]
#[must_use]
pub struct Options {
    pub(crate) license_key: Option<Zeroizing<String>>,
    pub(crate) product_file: Option<String>,
    pub(crate) url: Option<String>,
    pub(crate) root: Option<String>,
    pub(crate) product: Option<String>,
    pub(crate) hardware_id: Option<String>,
    pub(crate) instance: Option<String>,
    pub(crate) jwt_token: Option<Zeroizing<String>>,
    pub(crate) jwt_function: Option<TokenFunction>,
    pub(crate) state_dir: Option<PathBuf>,
    pub(crate) ca_file: Option<PathBuf>,
    pub(crate) timeout: Option<Duration>,
    pub(crate) acquire_timeout: Option<Duration>,
    pub(crate) app: Option<String>,
    pub(crate) app_version: Option<String>,
    pub(crate) released: Option<String>,
    pub(crate) trial_key: Option<String>,
    pub(crate) keeps_key: bool,
    pub(crate) is_for_all_accounts: bool,
    pub(crate) role: Role,
    pub(crate) replace: Option<String>,
    pub(crate) named: Use,
    pub(crate) wait: Duration,
    pub(crate) project: Option<String>,
    pub(crate) environment: Option<Variables>,
    pub(crate) clock: Option<Clock>,
    pub(crate) part_ids: Option<PartIds>,
    /// Set only in the copy that a seat keeps.
    pub(crate) server_choice: Option<ServerChoice>,
    #[cfg(feature = "unverified")]
    pub(crate) is_unverified: bool,
}

impl fmt::Debug for Options {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Options")
            .field("url", &self.url)
            .field("product", &self.product)
            .finish_non_exhaustive()
    }
}

/// What the process that holds the seat is.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Role {
    #[default]
    Application,
    Wrapper,
}

impl Options {
    /// Options that leave everything to the environment.
    pub fn new() -> Self {
        Self::default()
    }

    /// The license key; else `USHER_LICENSE_KEY`, or the file that `USHER_LICENSE_KEY_FILE` names.
    pub fn license_key(self, key: impl Into<String>) -> Self {
        Self {
            license_key: Some(key.into().into()),
            ..self
        }
    }

    /// The text that `usher product file CODE` prints; compile it in with `include_str!`. It has the addresses, the root, the
    /// product and the trial's key. With it, each variable is read with the product's prefix, as in `STUDIO_USHER_URL`.
    pub fn product_file(self, text: impl Into<String>) -> Self {
        Self {
            product_file: Some(text.into()),
            ..self
        }
    }

    /// The server's addresses, separated by commas; else `USHER_URL`. If one fails, the next is used.
    pub fn url(self, urls: impl Into<String>) -> Self {
        Self {
            url: Some(urls.into()),
            ..self
        }
    }

    /// The text or the path of the vendor's root file; else `USHER_ROOT`. Every answer is verified against it. Compile
    /// it in with `include_str!`: then no variable or file can replace it.
    pub fn root(self, text_or_path: impl Into<String>) -> Self {
        Self {
            root: Some(text_or_path.into()),
            ..self
        }
    }

    /// The product's code. Tokens for other products are then refused.
    pub fn product(self, code: impl Into<String>) -> Self {
        Self {
            product: Some(code.into()),
            ..self
        }
    }

    /// A name for this machine; else `USHER_FINGERPRINT`, else a hash of the machine's ids.
    pub fn hardware_id(self, name: impl Into<String>) -> Self {
        Self {
            hardware_id: Some(name.into()),
            ..self
        }
    }

    /// A name for this process, where a plan counts processes; else `USHER_INSTANCE`, else a random id.
    pub fn instance(self, name: impl Into<String>) -> Self {
        Self {
            instance: Some(name.into()),
            ..self
        }
    }

    /// The user's token, where a plan counts users; else `USHER_JWT_TOKEN`, or the file that `USHER_JWT_TOKEN_FILE`
    /// names, else the token that a [`login`](Self::login) has stored.
    pub fn jwt_token(self, token: impl Into<String>) -> Self {
        Self {
            jwt_token: Some(token.into().into()),
            ..self
        }
    }

    /// A function that returns the user's token. The seat's thread calls it again when the token has ended.
    pub fn jwt_token_with(self, function: impl Fn() -> Option<String> + Send + Sync + 'static) -> Self {
        Self {
            jwt_function: Some(Arc::new(function)),
            ..self
        }
    }

    /// The directory of the stored token; else `USHER_STATE_DIR`, else the platform's directory.
    pub fn state_dir(self, directory: impl Into<PathBuf>) -> Self {
        Self {
            state_dir: Some(directory.into()),
            ..self
        }
    }

    /// The only certificate authorities to trust; else `USHER_CACERT`, else the system's.
    pub fn ca_file(self, file: impl Into<PathBuf>) -> Self {
        Self {
            ca_file: Some(file.into()),
            ..self
        }
    }

    /// The time for one attempt at one server; 10 seconds by default.
    pub fn timeout(self, timeout: Duration) -> Self {
        Self {
            timeout: Some(timeout),
            ..self
        }
    }

    /// The time for all attempts of an acquire; 30 seconds by default.
    pub fn acquire_timeout(self, timeout: Duration) -> Self {
        Self {
            acquire_timeout: Some(timeout),
            ..self
        }
    }

    /// The application's name and version, for the operator's list of sessions.
    pub fn app(self, name: impl Into<String>, version: impl Into<String>) -> Self {
        Self {
            app: Some(name.into()),
            app_version: Some(version.into()),
            ..self
        }
    }

    /// The day on which this build was released, such as `2027-01-31`. The build starts only if the license's updates
    /// cover that day. Without it, updates are not checked.
    pub fn released(self, date: impl Into<String>) -> Self {
        Self {
            released: Some(date.into()),
            ..self
        }
    }

    /// The key of the product's trial. It is used while there is no license key and the machine is not activated.
    pub fn trial_key(self, key: impl Into<String>) -> Self {
        Self {
            trial_key: Some(key.into()),
            ..self
        }
    }

    /// Stores the license key after a successful start, so that the user enters it once. It needs
    /// [`product`](Self::product). Without any key, an acquire then fails with `KEY_REQUIRED`.
    pub fn keep_key(self, keeps_key: bool) -> Self {
        Self { keeps_key, ..self }
    }

    /// Activates this machine for all of its accounts, as an installer does. It needs the key and an administrator.
    pub fn all_accounts(self, is_for_all_accounts: bool) -> Self {
        Self {
            is_for_all_accounts,
            ..self
        }
    }

    /// Deactivates the machine with this activation id, to free a seat for this machine. The id comes from
    /// [`Error::machines`] or [`machines`](Self::machines).
    pub fn replace(self, activation: impl Into<String>) -> Self {
        Self {
            replace: Some(activation.into()),
            ..self
        }
    }

    /// Adds a unit or a counted feature that this job needs, as in `using("cores", 16)`. The job gets all of them or
    /// none. If none is added, the plan's default use is charged.
    pub fn using(mut self, name: impl Into<String>, count: u32) -> Self {
        self.named.insert(name.into().to_ascii_lowercase(), count);
        self
    }

    /// How long to wait in the queue if the license is full; at most 30 days. After that, the acquire fails with
    /// `WAIT_TIMED_OUT`. [`Seat::next_position`](crate::Seat::next_position) reports the position.
    pub fn wait(self, wait: Duration) -> Self {
        Self { wait, ..self }
    }

    /// The project that the use is charged to; else `USHER_PROJECT`.
    pub fn project(self, name: impl Into<String>) -> Self {
        Self {
            project: Some(name.into()),
            ..self
        }
    }

    /// Simulates another machine in a test, with these ids of the installed system, the board and the network adapter.
    /// Several disks or adapters are separated by commas.
    #[cfg(feature = "testing")]
    pub fn hardware(self, ids: [Option<&str>; 3]) -> Self {
        let sorted = |ids: Option<&str>| {
            let mut ids: Vec<_> = ids.iter().flat_map(|ids| ids.split(',')).map(str::to_owned).collect();
            ids.sort();
            ids
        };
        Self {
            part_ids: Some(PartIds {
                present: ids.map(sorted),
                are_borrowed: false,
            }),
            ..self
        }
    }

    /// The names and values of the variables to read instead of the process's environment.
    pub fn environment(self, variables: impl IntoIterator<Item = (String, String)>) -> Self {
        Self {
            environment: Some(variables.into_iter().collect()),
            ..self
        }
    }

    /// Uses a clock that a test controls.
    #[cfg(feature = "testing")]
    pub fn clock(self, clock: &crate::testing::ManualClock) -> Self {
        Self {
            clock: Some(clock.as_clock()),
            ..self
        }
    }

    /// Accepts tokens without verifying their signature. Nothing is stored, so there is no offline start, loan or
    /// permit.
    #[cfg(feature = "unverified")]
    pub fn unverified(self) -> Self {
        Self {
            is_unverified: true,
            ..self
        }
    }

    /// Sets an option by its name, for bindings and configuration files. The names are those of the methods, and
    /// `app_version` and `use`. Times are in seconds, `keep_key` and `all_accounts` are `true` or `false`, and `use` is a text such as
    /// `cores=16,solver=1`.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), Error> {
        let text = Some(value.to_owned());
        let seconds = || {
            let duration = value
                .parse()
                .ok()
                .and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
            duration.ok_or_else(|| Error::configuration(format!("{name} must be a positive number of seconds.")))
        };
        let flag = || {
            value
                .parse()
                .map_err(|_| Error::configuration(format!("{name} must be true or false.")))
        };
        match name {
            "product_file" => self.product_file = text,
            "license_key" => self.license_key = text.map(Into::into),
            "url" => self.url = text,
            "root" => self.root = text,
            "product" => self.product = text,
            "hardware_id" => self.hardware_id = text,
            "instance" => self.instance = text,
            "jwt_token" => self.jwt_token = text.map(Into::into),
            "state_dir" => self.state_dir = Some(pasted::path(value)),
            "ca_file" => self.ca_file = Some(pasted::path(value)),
            "timeout" => self.timeout = Some(seconds()?),
            "acquire_timeout" => self.acquire_timeout = Some(seconds()?),
            "app" => self.app = text,
            "app_version" => self.app_version = text,
            "released" => self.released = text,
            "trial_key" => self.trial_key = text,
            "replace" => self.replace = text,
            "use" => self.named = usage::parse(value)?,
            "wait" => self.wait = seconds()?,
            "project" => self.project = text,
            "keep_key" => self.keeps_key = flag()?,
            "all_accounts" => self.is_for_all_accounts = flag()?,
            _ => return Err(Error::configuration(format!("There is no option {name:?}."))),
        }
        Ok(())
    }
}
