//! `usher login`: obtains a user token for the applications on this machine, through the console.
//!
//! The command listens on loopback and opens a page of the console, where the user signs in and allows the request. The
//! page sends back a code, which is useless without the secret that never leaves this process (RFC 8252, RFC 7636). The
//! browser is opened with a one-time address of the listener, which redirects to the page. Other users of the machine
//! can see the arguments of programs, and must not see the page's address.

use std::path::PathBuf;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, anyhow};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use clap::Args;
use ledger::id::encode_base32;
use raft::platform::{Entropy, SystemEntropy};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};
use usher_node::config::ApiUrl;
use zeroize::Zeroizing;

use super::output::{Output, remark};
use super::{Answered, parse};
use crate::client::api::{self, MadeUserToken};
use crate::client::{CallError, Client, Target};

/// How long the user may take in the browser.
const WITHIN: Duration = Duration::from_secs(300);

/// The time limit and the maximum size of a browser's request.
const REQUEST_WITHIN: Duration = Duration::from_secs(5);
const REQUEST_BYTES_MAX: usize = 8 * 1_024;

/// The lifetime of a login code, and the longest time to wait when the server limits requests.
const CODE_WITHIN: Duration = Duration::from_secs(120);

/// Browsers open spare connections, so one may be idle while another one delivers the code.
const CONNECTIONS_MAX: usize = 16;

/// Sign in with the browser, and print a user token for applications
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher login --url https://license.example
  export USHER_JWT_TOKEN=$(usher login --url https://license.example)

The token identifies the user if a plan counts seats by user. Its expiry is printed to standard error.")]
pub(super) struct Login {
    /// The API URLs of the nodes, separated by commas; the browser opens the first one
    #[arg(long, env = "USHER_URL", value_name = "URL,…")]
    #[arg(value_parser = parse::api_urls, default_value = "http://127.0.0.1:4600")]
    url: Vec<parse::Urls>,

    /// A file with the CA certificate to trust, in PEM format [default: the system's certificates]
    #[arg(long, env = "USHER_CACERT", value_name = "FILE", value_parser = parse::path())]
    cacert: Option<PathBuf>,

    /// Only print the page's address, without opening a browser
    #[arg(long)]
    no_browser: bool,
}

/// The secrets of one sign-in.
struct Secrets {
    /// The PKCE code verifier, which is required to redeem the code. It is sent only to the server, together with the
    /// code.
    verifier: Zeroizing<String>,
    /// Proves that a request to the listener belongs to this sign-in.
    state: String,
    /// The path of the one-time address that redirects the browser to the page. Other users of this machine can see the
    /// arguments of the browser's process, so these must not contain the address of the page itself.
    start: String,
}

impl Secrets {
    fn draw() -> Self {
        let (mut verifier, mut state, mut start) = (Zeroizing::new([0; 32]), [0; 20], [0; 20]);
        SystemEntropy.fill(&mut verifier[..]);
        SystemEntropy.fill(&mut state);
        SystemEntropy.fill(&mut start);
        Self {
            verifier: Zeroizing::new(URL_SAFE_NO_PAD.encode(&verifier[..])),
            state: encode_base32(&state),
            start: format!("/{}", encode_base32(&start)),
        }
    }

    fn challenge(&self) -> String {
        URL_SAFE_NO_PAD.encode(Sha256::digest(self.verifier.as_bytes()))
    }
}

/// A code that the page shows as well, so that the user can see that the page belongs to this command.
fn short_code(challenge: &str) -> String {
    let code = encode_base32(&Sha256::digest(challenge)[..5]).to_uppercase();
    format!("{}-{}", &code[..4], &code[4..])
}

/// Whether data to this URL would be sent unencrypted over a network.
fn is_unencrypted(url: &str) -> bool {
    ApiUrl::origin(url).is_some_and(|url| url.as_str().starts_with("http:") && !url.is_loopback())
}

/// The user's decision, as sent back by the page.
#[derive(Debug, PartialEq, Eq)]
enum Decision {
    Allowed(String),
    Refused,
}

impl Login {
    pub(super) async fn run(self, output: Output) -> Answered {
        let urls = parse::Urls::all(&self.url);
        if let Some(url) = urls.iter().find(|url| is_unencrypted(url)) {
            return Err(anyhow!("{url} is not encrypted, and the page asks for a password: use https").into());
        }
        let client = Client::new(Target::public(urls.clone(), self.cacert.clone()))?;
        // This call checks that the server answers before the user is sent to one of its pages.
        client.call(api::get_branding()).await?;
        let listener = TcpListener::bind("127.0.0.1:0").await;
        let listener = listener.context("cannot listen on 127.0.0.1")?;
        let port = listener.local_addr().context("the listener has no address")?.port();
        let secrets = Secrets::draw();
        let challenge = secrets.challenge();
        let node = urls.first().context("--url is empty")?;
        let page = format!("{node}/allow?port={port}&state={}&challenge={challenge}", secrets.state);
        remark(&format!(
            "Open this page, and allow the request if the page shows {}:\n\n  {page}\n",
            short_code(&challenge)
        ));
        let replies = Arc::new(Replies::new(&secrets, &page));
        if !self.no_browser {
            open(&format!("http://127.0.0.1:{port}{}", secrets.start));
        }
        let decision = timeout(WITHIN, decision(&listener, &replies)).await;
        let decision =
            decision.map_err(|_| anyhow!("the request was not allowed within 5 minutes; run the command again"))??;
        let Decision::Allowed(code) = decision else {
            return Err(anyhow!("the request was denied on the page, so there is no token").into());
        };
        let body = json!({"code": code, "verifier": *secrets.verifier});
        let made = redeemed(&client, &body).await?;
        let (email, end) = (made.email(), made.expires_at());
        remark(&format!("Signed in as {email}. The token is valid until {end}."));
        Ok(output.answer(&made, |_| made.token() + "\n")?)
    }
}

/// Exchanges the code for the token. Waits if the server limits requests.
async fn redeemed(client: &Client, body: &Value) -> Result<MadeUserToken, CallError> {
    let give_up = Instant::now() + CODE_WITHIN;
    loop {
        let error = match client.call(api::redeem_login_code(body)).await {
            Err(error) if error.code() == Some("RATE_LIMITED") => error,
            answered => return answered,
        };
        let wait = error.retry_after().unwrap_or(Duration::from_secs(1));
        if Instant::now() + wait > give_up {
            return Err(error);
        }
        remark(&format!("Too many requests; trying again in {} s.", wait.as_secs()));
        sleep(wait).await;
    }
}

/// What the listener answers.
struct Replies {
    state: String,
    start: String,
    page: String,
    /// Whether the browser was already redirected to the page.
    is_used: AtomicBool,
}

impl Replies {
    fn new(secrets: &Secrets, page: &str) -> Self {
        Self {
            state: secrets.state.clone(),
            start: secrets.start.clone(),
            page: page.to_owned(),
            is_used: AtomicBool::new(false),
        }
    }

    /// The page, for a request to the one-time address. Only the first request receives it; a later one learns that the
    /// address was already used.
    fn page_for(&self, target: &str) -> Option<Result<&str, ()>> {
        let is_first = || !self.is_used.swap(true, Ordering::Relaxed);
        (target == self.start).then(|| if is_first() { Ok(&*self.page) } else { Err(()) })
    }
}

/// Opens an address in the desktop's browser, if there is a desktop.
fn open(page: &str) {
    let opener = if cfg!(target_os = "macos") { "open" } else { "xdg-open" };
    let mut command = tokio::process::Command::new(opener);
    command.arg(page).stdin(Stdio::null());
    command.stdout(Stdio::null()).stderr(Stdio::null());
    // Without a desktop, the user can open the printed address.
    drop(command.spawn());
}

/// Waits for a request that carries a decision and this sign-in's `state`. All other requests receive an error.
async fn decision(listener: &TcpListener, replies: &Arc<Replies>) -> anyhow::Result<Decision> {
    let mut asking = JoinSet::new();
    loop {
        tokio::select! {
            accepted = listener.accept(), if asking.len() < CONNECTIONS_MAX => {
                // A connection that was closed before it was accepted is not an error.
                match accepted {
                    Ok((stream, _)) => drop(asking.spawn(handle_request(stream, Arc::clone(replies)))),
                    Err(error) if error.kind() == std::io::ErrorKind::ConnectionAborted => {}
                    Err(error) => return Err(error).context("cannot accept the browser's connection"),
                }
            }
            Some(finished) = asking.join_next() => if let Ok(Some(decision)) = finished {
                return Ok(decision);
            }
        }
    }
}

/// Reads a request and answers it.
async fn handle_request(mut stream: TcpStream, replies: Arc<Replies>) -> Option<Decision> {
    let target = timeout(REQUEST_WITHIN, target(&mut stream)).await.ok()??;
    let (decision, page) = (decision_in(&target, &replies.state), replies.page_for(&target));
    let (status, words) = match (&decision, page) {
        (Some(Decision::Allowed(_)), _) => ("200 OK", "You can close this page and go back to the terminal."),
        (Some(Decision::Refused), _) => ("200 OK", "The request was denied. You can close this page."),
        (None, Some(Ok(_))) => ("303 See Other", "Redirecting to the console."),
        (None, Some(Err(()))) => (
            "410 Gone",
            "This address was already opened. If that was not you, stop the command and run it again.",
        ),
        (None, None) => (
            "404 Not Found",
            "This address does not belong to a sign-in that is in progress.",
        ),
    };
    let location = match page {
        Some(Ok(page)) => format!("Location: {page}\r\n"),
        _ => String::new(),
    };
    let answer = format!(
        "HTTP/1.1 {status}\r\n{location}Content-Type: text/plain; charset=utf-8\r\nContent-Length: {}\r\nConnection: close\r\n\
         Cache-Control: no-store\r\nReferrer-Policy: no-referrer\r\nX-Content-Type-Options: nosniff\r\n\r\n{words}",
        words.len()
    );
    // The code is valid even if the browser does not read the answer.
    let written = async {
        stream.write_all(answer.as_bytes()).await?;
        stream.shutdown().await
    };
    drop(timeout(REQUEST_WITHIN, written).await);
    decision
}

/// The target of a GET request: the second word of its first line.
async fn target(stream: &mut TcpStream) -> Option<String> {
    let mut read = Vec::new();
    while !read.windows(4).any(|end| end == b"\r\n\r\n") {
        if read.len() > REQUEST_BYTES_MAX || stream.read_buf(&mut read).await.ok()? == 0 {
            return None;
        }
    }
    let text = String::from_utf8(read).ok()?;
    let mut words = text.lines().next()?.split(' ');
    let is_get = words.next() == Some("GET");
    words.next().filter(|_| is_get).map(str::to_owned)
}

/// Reads the decision from a request's target. Returns `None` unless the target has the expected `state`.
fn decision_in(target: &str, state: &str) -> Option<Decision> {
    let (path, query) = target.split_once('?')?;
    let value = |name: &str| {
        let mut pairs = form_urlencoded::parse(query.as_bytes());
        pairs
            .find(|(known, _)| known == name)
            .map(|(_, value)| value.into_owned())
    };
    if path != "/" || value("state")? != state {
        return None;
    }
    match (value("code"), value("error")) {
        (Some(code), None) => Some(Decision::Allowed(code)),
        (None, Some(_)) => Some(Decision::Refused),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oauth_callback_needs_the_matching_state_parameter() {
        assert_eq!(
            decision_in("/?code=a-b&state=s", "s"),
            Some(Decision::Allowed("a-b".to_owned()))
        );
        assert_eq!(
            decision_in("/?error=access_denied&state=s", "s"),
            Some(Decision::Refused)
        );
        for target in [
            "/",
            "/?code=a",
            "/?code=a&state=t",
            "/?state=s",
            "/?code=a&error=b&state=s",
            "/other?code=a&state=s",
        ] {
            assert_eq!(decision_in(target, "s"), None, "{target}");
        }
    }

    #[test]
    fn only_loopback_may_be_unencrypted() {
        assert!(is_unencrypted("http://license.example"));
        for url in [
            "https://license.example",
            "http://127.0.0.1:4600",
            "http://localhost:4600",
        ] {
            assert!(!is_unencrypted(url), "{url}");
        }
    }

    /// The same example is in web-ui/src/format/shortCode.test.ts.
    #[test]
    fn terminal_and_page_make_the_same_short_code() {
        let code = short_code("E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
        assert_eq!(code, "1MMS-P7NN");
    }

    fn replies() -> Arc<Replies> {
        Arc::new(Replies {
            state: "s".to_owned(),
            start: "/start".to_owned(),
            page: "https://license.example/allow?state=s".to_owned(),
            is_used: AtomicBool::new(false),
        })
    }

    #[tokio::test]
    async fn an_idle_connection_does_not_block_the_others() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let _silent = TcpStream::connect(address).await.unwrap();
        let get = async |target: &str| {
            let mut stream = TcpStream::connect(address).await.unwrap();
            let request = format!("GET {target} HTTP/1.1\r\nHost: {address}\r\n\r\n");
            stream.write_all(request.as_bytes()).await.unwrap();
            let mut answer = String::new();
            stream.read_to_string(&mut answer).await.unwrap();
            answer
        };
        let browser = async {
            assert!(get("/?code=c&state=other").await.starts_with("HTTP/1.1 404"));
            let sent = get("/start").await;
            assert!(
                sent.contains("\r\nLocation: https://license.example/allow?state=s\r\n"),
                "{sent}"
            );
            // A second request learns that the address was used, but not the page's address.
            let second = get("/start").await;
            assert!(
                second.starts_with("HTTP/1.1 410") && !second.contains("allow?"),
                "{second}"
            );
            get("/?code=c&state=s").await
        };
        let replies = replies();
        let (decision, answer) = tokio::join!(timeout(REQUEST_WITHIN, decision(&listener, &replies)), browser);
        assert_eq!(decision.unwrap().unwrap(), Decision::Allowed("c".to_owned()));
        assert!(answer.starts_with("HTTP/1.1 200"), "{answer}");
    }
}
