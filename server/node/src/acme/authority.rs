//! The connection to the certificate authority, and the cluster's account there.

use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};

use axum::body::{Body, Bytes, to_bytes};
use axum::http::header::{DATE, RETRY_AFTER};
use axum::http::{HeaderMap, Request, Response};
use instant_acme::{Account, BodyWrapper, BytesResponse, Error, HttpClient, NewAccount};
use ledger::document::Collection;
use ledger::time::Span;
use pasted::{Wanted, read_pem};
use reqwest::Certificate;
use serde::{Deserialize, Serialize};

use super::AcmeSettings;
use super::failure::{Cause, Failed};
use crate::documents::{self, CommitError, Document, Transaction};
use crate::encrypted::Encrypted;
use crate::http_client::{self, Address, CallFailed, no_answer, read_limited};
use crate::outbox::Worker;

/// The maximum size of a response. A certificate chain has about 5,000 bytes, and must fit into a document.
const ANSWER_BYTES_MAX: usize = 24 * 1_024;

/// Why an attempt has ended early.
pub(super) enum Stop {
    Failed(Failed),
    /// The progress could not be committed: another node has become the leader, or the cluster is unavailable.
    Uncommitted(CommitError),
}

impl<T: Into<Failed>> From<T> for Stop {
    fn from(failed: T) -> Self {
        Self::Failed(failed.into())
    }
}

/// An ACME account. Its document id is derived from the authority's URL.
#[derive(Serialize, Deserialize)]
struct StoredAccount {
    credentials: Encrypted,
}

impl Document for StoredAccount {
    const COLLECTION: Collection = Collection::named("acme_accounts");
}

/// The client for one attempt.
#[derive(Clone)]
pub(super) struct Authority {
    directory: Address,
    client: reqwest::Client,
    asked_pause: Arc<Mutex<Option<Span>>>,
}

impl Authority {
    pub(super) fn new(settings: &AcmeSettings) -> Result<Self, Failed> {
        let unusable = |why: &dyn std::fmt::Display| Failed::new(Cause::Authority, why);
        let directory = Address::parse(&settings.directory).map_err(|error| unusable(&error))?;
        // Always enable TLS: even a directory on plain HTTP may refer to HTTPS URLs.
        let mut builder = http_client::with_limits(http_client::builder_for(true), &directory);
        if let Some(file) = &settings.ca_file {
            let text =
                read_pem(file, Wanted::Certificate).map_err(|error| unusable(&format!("acme.ca_file: {error}")))?;
            builder = builder.tls_certs_only(Certificate::from_pem_bundle(text.as_bytes()).unwrap_or_default());
        }
        Ok(Self {
            client: builder
                .build()
                .map_err(|error| unusable(&no_answer(&directory, &error)))?,
            directory,
            asked_pause: Arc::default(),
        })
    }

    /// The `Retry-After` of the authority's last error response.
    pub(super) fn asked_pause(&self) -> Option<Span> {
        *self.asked_pause.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the stored account, or creates one. Creating it agrees to the authority's terms; the configuration is
    /// valid only if the operator has accepted them.
    pub(super) async fn account(&self, worker: &Worker) -> Result<Account, Stop> {
        let (id, builder) = (self.account_id(), Account::builder_with_http(Box::new(self.clone())));
        let stored = worker
            .cluster
            .ledger(|ledger| documents::get::<StoredAccount>(ledger, id));
        let text = stored
            .as_ref()
            .and_then(|it| it.value.credentials.decrypt(&worker.lookup));
        if let Some(credentials) = text.and_then(|text| serde_json::from_str(&text).ok()) {
            return Ok(builder.from_credentials(credentials).await?);
        }
        let new = NewAccount {
            contact: &[],
            terms_of_service_agreed: true,
            only_return_existing: false,
        };
        let (account, credentials) = builder.create(&new, self.directory.as_str().to_owned(), None).await?;
        let credentials = Encrypted::new(
            &worker.lookup,
            &serde_json::to_string(&credentials).map_err(Error::from)?,
        );
        let mut transaction = Transaction::default();
        transaction.put(id, stored.map(|it| it.revision), &StoredAccount { credentials });
        worker.commit(transaction).await.map_err(Stop::Uncommitted)?;
        Ok(account)
    }

    /// Removes an account that the authority does not accept, so that the next attempt creates one.
    pub(super) async fn forget_account(&self, worker: &Worker) -> Result<(), CommitError> {
        let (id, mut transaction) = (self.account_id(), Transaction::default());
        if let Some(stored) = worker
            .cluster
            .ledger(|ledger| documents::get::<StoredAccount>(ledger, id))
        {
            transaction.delete(&stored);
        }
        worker.commit(transaction).await
    }

    fn account_id(&self) -> ledger::id::DocumentId {
        documents::id_of(&[self.directory.as_str()])
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse, CallFailed> {
        let (parts, body) = request.into_parts();
        let address = Address::parse(&parts.uri.to_string())?.named_by(&self.directory)?;
        let body = to_bytes(Body::new(body), usize::MAX).await.unwrap_or_default();
        let request = self.client.request(parts.method, address.as_str());
        let sent = request.headers(parts.headers).body(body).send().await;
        let answer = sent.map_err(|error| no_answer(&address, &error))?;
        let mut response = Response::new(());
        (*response.status_mut(), *response.headers_mut()) = (answer.status(), answer.headers().clone());
        let pause = read_pause(answer.headers()).filter(|_| !answer.status().is_success());
        *self.asked_pause.lock().unwrap_or_else(PoisonError::into_inner) = pause;
        let bytes = read_limited(&address, answer, ANSWER_BYTES_MAX).await?;
        let unreadable = |why: String| CallFailed::Unreadable {
            url: address.as_str().to_owned(),
            why,
        };
        let bytes = bytes.ok_or_else(|| unreadable(format!("more than {ANSWER_BYTES_MAX} bytes")))?;
        if !response.status().is_success() && !bytes.trim_ascii_start().starts_with(b"{") {
            return Err(unreadable(format!("status {}", response.status())));
        }
        Ok(BytesResponse {
            parts: response.into_parts().0,
            body: Box::new(Bytes::from(bytes)),
        })
    }
}

/// Reads `Retry-After`: seconds, or a date by the authority's clock.
fn read_pause(headers: &HeaderMap) -> Option<Span> {
    let text = |name| headers.get(name)?.to_str().ok();
    let date = |name| Some(jiff::fmt::rfc2822::parse(text(name)?).ok()?.timestamp().as_second());
    let until = || u64::try_from(date(RETRY_AFTER)? - date(DATE)?).ok();
    let seconds = text(RETRY_AFTER)?.parse::<u32>().ok().map(u64::from).or_else(until);
    seconds.map(Span::from_secs)
}

impl HttpClient for Authority {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let sent = self.clone().send(request);
        Box::pin(async { sent.await.map_err(|error| Error::Other(error.into())) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_can_be_a_date() {
        let dates = [
            (RETRY_AFTER, "Fri, 01 Jan 2027 02:00:00 GMT"),
            (DATE, "Fri, 01 Jan 2027 00:00:00 GMT"),
        ];
        let headers = HeaderMap::from_iter(dates.map(|(name, text)| (name, text.parse().unwrap())));
        assert_eq!(read_pause(&headers), Some(Span::from_secs(7_200)));
    }
}
