//! Orders the certificate for one name. Each step is committed before the next begins, so a new leader can continue.

use std::time::Duration;

use futures::future::join_all;
use instant_acme::{
    Account, AuthorizationStatus, CertificateIdentifier, ChallengeStatus, ChallengeType, Error, Identifier, NewOrder,
    Order, OrderStatus, RetryPolicy,
};
use ledger::id::Seq;
use ledger::outcome::Rejection;
use ledger::time::{At, Span};
use rcgen::{CertificateParams, DistinguishedName, KeyPair};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject;
use tokio::time::{sleep, timeout};
use zeroize::Zeroizing;

use super::authority::{Authority, Stop};
use super::failure::{Cause, Failed, kind};
use super::record::{Issued, OpenOrder, Record};
use super::{PublicCertificates, resolver};
use crate::documents::{CommitError, Transaction};
use crate::encrypted::Encrypted;
use crate::outbox::Worker;
use crate::x509;

/// How the authority is polled, first for the validation and then for the certificate. Each has the full timeout.
const POLLS: RetryPolicy = RetryPolicy::new().backoff(1.3).timeout(Duration::from_secs(90));

/// How long to wait until all nodes have applied a stored challenge.
const APPLIED_WITHIN: Duration = Duration::from_secs(10);

/// The interval between requests for renewal information, if the authority suggests none. A suggested interval is
/// clamped between `ASK_AFTER_MIN` and `ASK_AFTER_MAX`.
const ASK_AFTER: Span = Span::from_secs(6 * 3_600);
const ASK_AFTER_MIN: Span = Span::from_secs(60);
const ASK_AFTER_MAX: Span = Span::from_secs(86_400);

/// One attempt to order a certificate, or to get renewal information, for one name.
pub(super) struct Attempt<'a> {
    pub(super) public: &'a PublicCertificates,
    pub(super) worker: &'a Worker,
    pub(super) record: Record,
    pub(super) revision: Option<Seq>,
}

impl Attempt<'_> {
    /// Orders a certificate and stores it. If that fails, stores the cause.
    pub(super) async fn order(&mut self) -> Result<(), CommitError> {
        let (failed, pause) = match Authority::new(&self.public.0.settings) {
            Err(failed) => (failed, None),
            Ok(authority) => match self.order_from(&authority).await {
                Ok(()) => return Ok(()),
                Err(Stop::Uncommitted(error)) => return Err(error),
                Err(Stop::Failed(failed)) => (failed, authority.asked_pause()),
            },
        };
        let (name, why) = (&self.record.name, failed.cause.in_words().0);
        tracing::warn!(name, detail = failed.detail, "no public certificate was issued: {why}");
        let directory = &self.public.0.settings.directory;
        self.record.fail(directory, failed, pause, self.public.now());
        self.save().await
    }

    async fn order_from(&mut self, authority: &Authority) -> Result<(), Stop> {
        let account = authority.account(self.worker).await?;
        let (mut order, key) = match self.open(&account).await {
            Err(Error::Api(problem)) if matches!(kind(&problem), "accountDoesNotExist" | "unauthorized") => {
                authority.forget_account(self.worker).await.map_err(Stop::Uncommitted)?;
                return Err(Error::Api(problem).into());
            }
            opened => opened?,
        };
        let mut open = OpenOrder {
            directory: self.public.0.settings.directory.clone(),
            url: order.url().to_owned(),
            key: Encrypted::new(&self.worker.lookup, &key),
            challenge: None,
        };
        if order.state().status == OrderStatus::Pending {
            self.validate(&mut order, &mut open).await?;
        }
        if order.state().status == OrderStatus::Ready {
            self.store(&open).await?;
            order.finalize_csr(&request(&self.record.name, &key)?).await?;
        }
        if order.state().status == OrderStatus::Invalid {
            return Err(why_invalid(&mut order).await.into());
        }
        let chain = order.poll_certificate(&POLLS).await?;
        let (name, now) = (&self.record.name, self.public.now());
        let expires_at = check(name, &chain, &key, now)?;
        tracing::info!(name, "received a public certificate");
        self.record.issued = Some(Issued::new(&open.directory, chain, open.key, now, expires_at));
        (self.record.order, self.record.failure) = (None, None);
        self.save().await.map_err(Stop::Uncommitted)
    }

    /// Resumes the stored order, or creates a new order. Returns the order and its private key.
    async fn open(&self, account: &Account) -> Result<(Order, Zeroizing<String>), Error> {
        let directory = &self.public.0.settings.directory;
        if let Some(open) = self.record.order.as_ref().filter(|it| it.directory == *directory)
            && let Some(key) = open.key.decrypt(&self.worker.lookup)
        {
            match account.order(open.url.clone()).await {
                // The stored order has expired, or belongs to an earlier account.
                Err(Error::Api(problem)) if matches!(problem.status, Some(400..=404)) => {}
                Err(error) => return Err(error),
                Ok(mut order) => {
                    if order.state().status != OrderStatus::Invalid {
                        return Ok((order, key));
                    }
                }
            }
        }
        let key = Zeroizing::new(KeyPair::generate().map_err(|_| Error::Crypto)?.serialize_pem());
        let names = [Identifier::Dns(self.record.name.clone())];
        let issued = self.record.issued.as_ref();
        let advised = issued.filter(|it| it.directory == *directory && it.ask_at.is_some());
        // An order is exempt from rate limits if it names the certificate that it replaces.
        if let Some(replaced) = advised.and_then(identifier) {
            match account.new_order(&NewOrder::new(&names).replaces(replaced)).await {
                Err(Error::Unsupported(_)) => {}
                // The authority answered with an open order for this name that replaces nothing. instant-acme has no
                // variant for that.
                Err(Error::Other(why)) if why.to_string().starts_with("replaces field mismatch") => {}
                Err(Error::Api(problem)) if matches!(problem.status, Some(400..=409)) => {}
                ordered => return Ok((ordered?, key)),
            }
        }
        Ok((account.new_order(&NewOrder::new(&names)).await?, key))
    }

    /// Lets the authority connect to a node, and waits for its verdict.
    async fn validate(&mut self, order: &mut Order, open: &mut OpenOrder) -> Result<(), Stop> {
        let mut authorizations = order.authorizations();
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = authorization?;
            if authorization.status != AuthorizationStatus::Pending {
                continue;
            }
            let challenge = authorization.challenge(ChallengeType::TlsAlpn01);
            let mut challenge =
                challenge.ok_or_else(|| Failed::new(Cause::Refused, "it does not offer TLS-ALPN-01"))?;
            open.challenge = challenge.key_authorization().digest().as_ref().try_into().ok();
            self.store(open).await?;
            if challenge.status == ChallengeStatus::Pending {
                self.wait_for_nodes().await;
                challenge.set_ready().await?;
            }
        }
        order.poll_ready(&POLLS).await?;
        open.challenge = None;
        Ok(())
    }

    /// Waits until every reachable node has applied all entries that this node has applied.
    async fn wait_for_nodes(&self) {
        let cluster = &self.worker.cluster;
        let status = cluster.status();
        let wait = async |node| {
            let is_behind = |facts: raft::NodeFacts| facts.applied < status.applied;
            while cluster.facts_of(node).await.is_some_and(is_behind) {
                sleep(Duration::from_millis(50)).await;
            }
        };
        let members = status.member_list.members.iter();
        let _elapsed = timeout(APPLIED_WITHIN, join_all(members.map(|member| wait(member.node)))).await;
    }

    /// Asks the authority when to renew (RFC 9773). If it does not answer, the planned renewal time stays.
    pub(super) async fn ask_for_advice(&mut self) -> Result<(), CommitError> {
        let Some(mut issued) = self.record.issued.clone() else {
            return Ok(());
        };
        let advice = async {
            let account = Authority::new(&self.public.0.settings).ok()?;
            let account = account.account(self.worker).await.ok()?;
            let advice = match identifier(&issued) {
                Some(certificate) => account.renewal_info(&certificate).await,
                None => Err(Error::Unsupported("the certificate does not name its issuer's key")),
            };
            Some(advice)
        };
        let pause = match advice.await {
            Some(Ok((advice, pause))) => {
                let window = advice.suggested_window;
                let [start, end] = [window.start, window.end].map(|it| x509::moment(it.unix_timestamp()));
                issued.follow(
                    (start.unwrap_or_default(), end.unwrap_or_default()),
                    self.worker.random(),
                );
                Some(Span::from_secs(pause.as_secs()).clamp(ASK_AFTER_MIN, ASK_AFTER_MAX))
            }
            Some(Err(Error::Unsupported(_))) => None,
            Some(Err(_)) | None => Some(ASK_AFTER),
        };
        issued.ask_at = pause.map(|pause| self.public.now().after(pause));
        self.record.issued = Some(issued);
        self.save().await
    }

    async fn store(&mut self, open: &OpenOrder) -> Result<(), Stop> {
        self.record.order = Some(open.clone());
        self.save().await.map_err(Stop::Uncommitted)
    }

    async fn save(&mut self) -> Result<(), CommitError> {
        let mut transaction = Transaction::default();
        transaction.put(Record::id(&self.record.name), self.revision, &self.record);
        self.worker.commit(transaction).await?;
        let stored = self
            .worker
            .cluster
            .ledger(|ledger| Record::read(ledger, &self.record.name));
        let own = stored.filter(|stored| stored.value == self.record);
        self.revision = Some(own.ok_or(Rejection::DocumentChanged)?.revision);
        Ok(())
    }
}

fn leaf(chain: &str) -> Option<CertificateDer<'static>> {
    CertificateDer::from_pem_slice(chain.as_bytes()).ok()
}

fn identifier(issued: &Issued) -> Option<CertificateIdentifier<'static>> {
    Some(
        CertificateIdentifier::try_from(&leaf(&issued.chain)?)
            .ok()?
            .into_owned(),
    )
}

/// The signing request, in DER.
fn request(name: &str, key: &str) -> Result<Vec<u8>, Failed> {
    let made = CertificateParams::new([name.to_owned()]).and_then(|mut parameters| {
        parameters.distinguished_name = DistinguishedName::new();
        parameters.serialize_request(&KeyPair::from_pem(key)?)
    });
    Ok(made.map_err(|error| Failed::new(Cause::Refused, error))?.der().to_vec())
}

/// Checks that a new certificate matches the name and the key and has not expired. Returns its expiry.
fn check(name: &str, chain: &str, key: &str, now: At) -> Result<At, Failed> {
    let usable = leaf(chain).filter(|leaf| x509::is_for(leaf, name) && resolver::pair(chain, key).is_some());
    match usable.as_ref().and_then(x509::expiry) {
        None => Err(Failed::new(Cause::Refused, "its certificate has another name or key")),
        Some(end) if end <= now => Err(Failed::new(
            Cause::Clock,
            "by that clock, a new certificate has expired",
        )),
        Some(end) => Ok(end),
    }
}

async fn why_invalid(order: &mut Order) -> Failed {
    let problem = match order.authorizations().next().await {
        Some(Ok(authorization)) => authorization.challenges.iter().find_map(|it| it.error.clone()),
        _ => None,
    };
    match problem.or_else(|| order.state().error.clone()) {
        Some(problem) => Error::Api(problem).into(),
        None => Failed::new(Cause::Refused, "the order has become invalid"),
    }
}
