//! Gets a user's token through the browser, and stores it for later seats.
//!
//! The client listens on the loopback address. The user opens a page of the license server, signs in and allows the
//! request. The page sends a code back, which is useless without the secret that this process keeps (RFC 8252, RFC 7636).

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::time::{Duration, Instant, SystemTime};

use serde_json::{Value, json};
use ureq_proto::http::Method;

use crate::clock::{moment, parse_time};
use crate::digest::{base32, base64url, random, sha256};
use crate::error::{Error, ErrorKind};
use crate::files::logins;
use crate::net::{Sending, Transport, attempt_timeout};
use crate::options::Options;
use crate::settings::Settings;

const CALL_WITHIN: Duration = Duration::from_secs(10);
/// The server accepts a code for this long.
const CODE_VALID_FOR: Duration = Duration::from_secs(120);
/// The timeout for a browser's request. It is short, because browsers open connections that they never use.
const REQUEST_WITHIN: Duration = Duration::from_secs(1);
const REQUEST_BYTES_MAX: u64 = 16 * 1024;
const POLL: Duration = Duration::from_millis(50);

/// A successful login.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Login {
    /// The user's e-mail address.
    pub email: String,
    /// Until when the stored token is valid.
    pub expires_at: Option<SystemTime>,
}

/// A login that waits for the user. Show [`url`](Self::url) and [`code`](Self::code), then [`wait`](Self::wait).
pub struct PendingLogin {
    transport: Transport,
    directory: PathBuf,
    /// The addresses as they were configured, under which seats look for the token.
    urls: Vec<String>,
    listener: TcpListener,
    url: String,
    verifier: String,
    state: String,
    /// The browser's answer: the code, or that the user refused.
    answer: Option<Result<String, Error>>,
}

impl Options {
    /// Starts to sign the user in through the browser. Later seats send the token when their plan asks for a user.
    pub fn login(&self) -> Result<PendingLogin, Error> {
        self.with_settings(PendingLogin::start)
    }
}

impl PendingLogin {
    fn start(settings: &Settings) -> Result<Self, Error> {
        let mut transport = settings.transport()?;
        if let Some(server) = transport.servers.iter().find(|server| server.is_readable()) {
            return Err(Error::configuration(format!(
                "{server} is not encrypted, and its page asks for a password. Use https."
            )));
        }
        let directory = settings.state_dir().ok_or_else(|| {
            Error::configuration("This user has no directory to store the token in. Set USHER_STATE_DIR.")
        })?;
        let urls = transport.servers.iter().map(ToString::to_string).collect();
        // Find a working server first, so that the user is not sent to a server that is down.
        let index = transport.round(|transport, index, has_others| {
            let timeout = attempt_timeout(CALL_WITHIN, has_others);
            let sending = Sending::new(Method::GET, "/api/v1/branding", None, timeout);
            transport.ask(index, &sending).map(|_| index)
        })?;
        let (listener, port) =
            listen().map_err(|error| Error::configuration(format!("Cannot listen on 127.0.0.1: {error}.")))?;
        let (verifier, state) = (base64url(random::<32>()), base32(&random::<20>()));
        let url = format!(
            "{}/allow?port={port}&state={state}&challenge={}",
            transport.servers[index],
            challenge(&verifier)
        );
        Ok(PendingLogin {
            transport,
            directory,
            urls,
            listener,
            url,
            verifier,
            state,
            answer: None,
        })
    }
}

impl PendingLogin {
    /// The page that the user opens.
    pub fn url(&self) -> &str {
        &self.url
    }

    /// The short code that the page shows too, so that the user can compare.
    pub fn code(&self) -> String {
        let code = base32(&sha256(challenge(&self.verifier))[..5]).to_uppercase();
        format!("{}-{}", &code[..4], &code[4..])
    }

    /// For a browser on another device: takes the URL at which the browser ended. Returns whether the URL belongs to
    /// this login.
    pub fn accept(&mut self, address: &str) -> bool {
        let address: String = address.split_whitespace().collect();
        let query = address.split_once('?').map_or("", |(_, query)| query);
        let value = |name: &str| {
            url::form_urlencoded::parse(query.as_bytes())
                .find(|(key, _)| key == name)
                .map(|(_, text)| text.into_owned())
        };
        // Compare hashes, so that the comparison's timing reveals nothing about `state`.
        if value("state").map(sha256) != Some(sha256(&self.state))
            || value("code").is_some() == value("error").is_some()
        {
            return false;
        }
        let refused = || {
            Error::new(
                ErrorKind::UserRequired,
                "LOGIN_REFUSED",
                "The login was not allowed on the page.",
                "",
            )
        };
        self.answer = Some(value("code").ok_or_else(refused));
        true
    }

    /// Waits for the user, and stores their token. After the error `LOGIN_TIMED_OUT` it may be called again.
    pub fn wait(&mut self, timeout: Duration) -> Result<Login, Error> {
        let begun = Instant::now();
        let code = loop {
            if let Some(answer) = self.answer.take() {
                break answer?;
            }
            let has_ended = begun.elapsed() >= timeout;
            match self.listener.accept() {
                Ok((stream, _)) => drop(self.respond(&stream)),
                Err(_) if has_ended => {}
                Err(_) => std::thread::sleep(POLL),
            }
            if has_ended && self.answer.is_none() {
                return Err(Error::new(
                    ErrorKind::UserRequired,
                    "LOGIN_TIMED_OUT",
                    "The login was not allowed in time.",
                    "Start it again.",
                ));
            }
        };
        let made = self.redeem(&code)?;
        let token = made["token"]
            .as_str()
            .ok_or_else(|| Error::connection("The answer to the login has no token."))?;

        logins::store(&self.directory, &self.urls, token).map_err(|error| {
            Error::configuration(format!(
                "The token cannot be stored in {}: {error}.",
                self.directory.display()
            ))
            .unsaved()
        })?;
        Ok(Login {
            email: made["email"].as_str().unwrap_or_default().to_owned(),
            expires_at: made["expires_at"].as_str().and_then(parse_time).map(moment),
        })
    }

    fn respond(&mut self, mut stream: &TcpStream) -> io::Result<()> {
        stream.set_nonblocking(false)?;
        stream.set_read_timeout(Some(REQUEST_WITHIN))?;
        let lines = BufReader::new(stream.take(REQUEST_BYTES_MAX))
            .lines()
            .map_while(Result::ok);
        let head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
        let target = head
            .first()
            .and_then(|line| line.strip_prefix("GET ")?.split(' ').next());
        let (status, text) = if target.is_some_and(|target| target.starts_with("/?") && self.accept(target)) {
            ("200 OK", "You can close this page and return to the application.")
        } else {
            ("404 Not Found", "This address does not belong to a login in progress.")
        };
        let headers =
            "Content-Type: text/plain\r\nCache-Control: no-store\r\nReferrer-Policy: no-referrer\r\nConnection: close";
        stream.write_all(
            format!(
                "HTTP/1.1 {status}\r\n{headers}\r\nContent-Length: {}\r\n\r\n{text}",
                text.len()
            )
            .as_bytes(),
        )
    }

    /// Exchanges the code for a token. If the servers are busy, it waits as long as the code is valid.
    fn redeem(&mut self, code: &str) -> Result<Value, Error> {
        let (begun, body) = (Instant::now(), json!({"code": code, "verifier": self.verifier}));
        let sending = Sending::new(Method::POST, "/api/v1/user-tokens", Some(&body), CALL_WITHIN);
        loop {
            let error = match self
                .transport
                .round(|transport, index, _| transport.ask(index, &sending))
            {
                Ok(made) => return Ok(made),
                Err(error) => error,
            };
            let wait = error.retry_after().unwrap_or_default().max(Duration::from_secs(1));
            if !error.is_retryable() || begun.elapsed() + wait > CODE_VALID_FOR {
                return Err(error);
            }
            std::thread::sleep(wait);
        }
    }
}

fn challenge(verifier: &str) -> String {
    base64url(sha256(verifier))
}

fn listen() -> io::Result<(TcpListener, u16)> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    listener.set_nonblocking(true)?;
    let port = listener.local_addr()?.port();
    Ok((listener, port))
}
