//! Makes one signed call to an endpoint. The call follows no redirects, uses only the configured proxy, and is limited
//! in time and size.

use std::time::Duration;

use anyhow::{Error, Result};
use ledger::time::Span;
use reqwest::header::{CONTENT_TYPE, RETRY_AFTER};
use reqwest::redirect::Policy;
use reqwest::{Client, ClientBuilder, Proxy, Response};
use tokio::sync::OnceCell;
use usher_node::http_client::{builder_for, explained, redirect_target, shortened};
use usher_node::networks::Networks;
use usher_node::outbox::Worker;

use super::delivery::{Attempt, Delivery};
use super::destination::{self, Guard};
use super::endpoint::Endpoint;

/// The time limit for a call.
const WITHIN: Duration = Duration::from_secs(15);

/// Reading an answer stops after this many bytes.
const ANSWER_BYTES_MAX: usize = 1_024;

/// The HTTP clients. They are built at the first call, because most servers have no endpoint.
pub(super) struct Clients {
    allowed: Networks,
    proxy: Option<String>,
    proxied: OnceCell<Client>,
    https: OnceCell<Client>,
    http: OnceCell<Client>,
}

impl Clients {
    pub(super) fn new(allowed: Networks, proxy: Option<String>) -> Self {
        Self {
            allowed,
            proxy,
            proxied: OnceCell::new(),
            https: OnceCell::new(),
            http: OnceCell::new(),
        }
    }

    pub(super) async fn attempt(&self, worker: &Worker, endpoint: &Endpoint, delivery: &Delivery) -> Attempt {
        let (status, retry_after, detail) = match self.post(worker, endpoint, delivery).await {
            Ok(answer) => (
                Some(answer.status().as_u16()),
                retry_after(&answer),
                match moved_to(&answer) {
                    Some(target) => format!("redirects to {target}; use that URL"),
                    None => start_of(answer).await,
                },
            ),
            // Only the root cause is kept, because the outer errors contain the URL, which can be secret.
            Err(error) => (None, None, explained(error.root_cause())),
        };
        Attempt {
            at: worker.now(),
            status,
            detail: shortened(&detail),
            retry_after,
        }
    }

    async fn post(&self, worker: &Worker, endpoint: &Endpoint, delivery: &Delivery) -> Result<Response> {
        let url = endpoint.url.decrypt(&worker.lookup).unwrap_or_default();
        let url = destination::parse(&url).map_err(Error::msg)?;
        let guard = Guard {
            allowed: self.allowed.clone(),
            is_https: url.scheme() == "https",
        };
        guard.check_literal(&url).map_err(Error::msg)?;
        let client = match &self.proxy {
            Some(proxy) if guard.is_for_proxy(&url).await.map_err(Error::msg)? => {
                let builder = builder_for(true).proxy(Proxy::all(proxy)?);
                self.proxied.get_or_try_init(|| build(builder)).await?
            }
            _ => {
                let client = if guard.is_https { &self.https } else { &self.http };
                let builder = || builder_for(guard.is_https).no_proxy().dns_resolver(guard);
                client.get_or_try_init(|| build(builder())).await?
            }
        };
        let timestamp = worker.platform.clock.unix_ms() / 1_000;
        let content = format!("{}.{timestamp}.{}", delivery.event_id, delivery.payload);
        let request = client
            .post(url)
            .header(CONTENT_TYPE, "application/json")
            .header("webhook-id", &delivery.event_id)
            .header("webhook-timestamp", timestamp)
            .header(
                "webhook-signature",
                endpoint.sign(&worker.lookup, &content, worker.now()),
            );
        Ok(request.body(delivery.payload.clone()).send().await?)
    }
}

async fn build(builder: ClientBuilder) -> Result<Client> {
    let builder = builder
        .user_agent(concat!("usher/", env!("CARGO_PKG_VERSION")))
        .redirect(Policy::none())
        .timeout(WITHIN);
    // This can block, because the system's certificates are read from disk.
    Ok(tokio::task::spawn_blocking(|| builder.build()).await??)
}

fn retry_after(answer: &Response) -> Option<Span> {
    let seconds: u32 = answer.headers().get(RETRY_AFTER)?.to_str().ok()?.parse().ok()?;
    Some(Span::from_secs(seconds.into()))
}

/// Returns the target of a redirect, with secrets removed. An endpoint's path and query can be secret, and the target
/// usually repeats them. So the result has no query, and `...` replaces the segments of the endpoint's path.
fn moved_to(answer: &Response) -> Option<String> {
    let target = redirect_target(answer)?;
    let is_secret = |part: &str| !part.is_empty() && answer.url().path().split('/').any(|own| own == part);
    let parts = target.path().split('/');
    let parts: Vec<&str> = parts.map(|part| if is_secret(part) { "..." } else { part }).collect();
    Some(format!("{}{}", target.origin().ascii_serialization(), parts.join("/")))
}

async fn start_of(mut answer: Response) -> String {
    let mut bytes = Vec::new();
    while bytes.len() < ANSWER_BYTES_MAX
        && let Ok(Some(chunk)) = answer.chunk().await
    {
        bytes.extend_from_slice(&chunk);
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
