//! Joining: a new node presents a one-time token, and the cluster answers with a number, a certificate and its secrets.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::cluster::NewNode;
use ledger::command::{Command, Proposal};
use ledger::id::{ClusterId, JoinTokenId, NodeId, SecretHash, decode_base32, encode_base32};
use ledger::outcome::Outcome;
use sha2::{Digest, Sha256};
use tokio::time::{Instant, sleep, timeout_at};

use crate::batches::Proposer;
use crate::error::ProposeError;
use crate::frame;
use crate::identity::{Authority, Identity, IdentityError, NodeKey, spki_hash, spki_of};
use crate::machine::Machine;
use crate::platform::Net;
use crate::reads::Reads;
use crate::supported_version::SupportedVersion;
use crate::tls::connect_to_join;
use crate::wire::{JOIN_BYTES_MAX, JoinReply, JoinRequest, PROTOCOL};

/// The maximum duration of a join.
const JOIN_WITHIN: Duration = Duration::from_secs(30);

/// How long a joining node waits before it tries again.
const ASK_AGAIN_AFTER: Duration = Duration::from_millis(500);

/// A join token. A new node presents it once to obtain all secrets of the cluster. Afterwards the token works only with
/// the key of the node that it admitted.
#[derive(Clone, PartialEq, Eq)]
pub struct JoinToken {
    pub cluster: ClusterId,
    pub id: JoinTokenId,
    pub secret: [u8; 16],
    /// SHA-256 of the cluster's CA certificate, by which the joining node recognises the cluster.
    pub ca_hash: [u8; 32],
}

/// The prefix of a join token.
const TOKEN_PREFIX: &str = "usher-join-1";

/// A text that is not a join token.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("this is not a join token; `usher cluster join-token` on a node of the cluster prints one")]
pub struct ParseJoinTokenError;

impl fmt::Debug for JoinToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "JoinToken({})", self.id)
    }
}

impl fmt::Display for JoinToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{TOKEN_PREFIX}.{}.{}.{}.{}",
            encode_base32(self.cluster.as_bytes()),
            encode_base32(self.id.as_bytes()),
            encode_base32(&self.secret),
            encode_base32(&self.ca_hash)
        )
    }
}

impl FromStr for JoinToken {
    type Err = ParseJoinTokenError;

    fn from_str(text: &str) -> Result<Self, ParseJoinTokenError> {
        let parts: Vec<&str> = text.trim().split('.').collect();
        let [TOKEN_PREFIX, cluster, id, secret, ca_hash] = parts[..] else {
            return Err(ParseJoinTokenError);
        };
        Ok(Self {
            cluster: ClusterId::from_bytes(decode_base32(cluster).ok_or(ParseJoinTokenError)?),
            id: JoinTokenId::from_bytes(decode_base32(id).ok_or(ParseJoinTokenError)?),
            secret: decode_base32(secret).ok_or(ParseJoinTokenError)?,
            ca_hash: decode_base32(ca_hash).ok_or(ParseJoinTokenError)?,
        })
    }
}

/// The hash of a join token's secret, as in the ledger.
pub fn join_secret_hash(secret: &[u8; 16]) -> SecretHash {
    SecretHash::from_bytes(
        Sha256::new()
            .chain_update(b"usher join token")
            .chain_update(secret)
            .finalize()
            .into(),
    )
}

/// Stands for a node's name in [`Joiner::replaces`], because a new node cannot look up numbers. No node has such a number,
/// so a release that does not know these refuses the join, instead of admitting a node that replaces none.
pub fn number_for_name(name: &str) -> NodeId {
    let hash = Sha256::digest(name);
    NodeId::new(u64::from_be_bytes(std::array::from_fn(|at| hash[at])) | (1 << 63))
}

/// Resolves the node that a request wants to replace. `joining` is the key of the new node, which can have the same name,
/// and is a member already if the request is repeated.
fn replaced(ledger: &Ledger, wanted: NodeId, joining: &SecretHash) -> Result<NodeId, String> {
    let members = ledger
        .nodes()
        .filter(|it| it.removed_at.is_none() && it.spki != *joining);
    let mut named = members.filter(|it| number_for_name(&it.name) == wanted);
    match (named.next(), named.next()) {
        (Some(one), Some(other)) => Err(format!(
            "the nodes {} and {} are both named {}; give the number of the one to replace",
            one.id, other.id, one.name
        )),
        (found, _) => Ok(found.map_or(wanted, |node| node.id)),
    }
}

/// The cluster's side: admits new nodes.
pub(crate) struct Admissions {
    pub(crate) cluster: ClusterId,
    pub(crate) authority: tokio::sync::watch::Receiver<Authority>,
    /// The secrets that an admitted node receives in addition to its identity.
    pub(crate) secrets: tokio::sync::watch::Receiver<Arc<[u8]>>,
    pub(crate) proposer: Proposer,
    pub(crate) machine: Machine,
    pub(crate) reads: Reads,
}

impl Admissions {
    /// Admits a joining node that has proved its key, or returns the reason why not.
    pub(crate) async fn admit(&self, request: JoinRequest) -> JoinReply {
        match self.try_admit(request).await {
            Ok(reply) | Err(reply) => reply,
        }
    }

    async fn try_admit(&self, request: JoinRequest) -> Result<JoinReply, JoinReply> {
        let refused = |why: String| JoinReply::Refused(why);
        if request.protocol != PROTOCOL {
            return Err(refused(format!(
                "this cluster speaks peer protocol {PROTOCOL}, the new node {}: install the same version of usher",
                request.protocol
            )));
        }
        if request.public_key.len() != 65 || request.public_key[0] != 4 {
            return Err(refused("public_key: not an uncompressed P-256 point".to_owned()));
        }
        let spki = spki_hash(&spki_of(&request.public_key));
        let secret = join_secret_hash(&request.secret);
        self.check_token(request.token, secret, &spki).await?;
        self.check_version(request.supports).await?;
        let authority = self.authority.borrow().clone();
        if authority.key.is_empty() {
            let why = "that node is sealed; unseal it, or join through another node";
            return Err(JoinReply::NotNow(why.to_owned()));
        }
        let resolve = |wanted| self.machine.ledger(|ledger| replaced(ledger, wanted, &spki));
        let replaces = request.replaces.map(resolve).transpose().map_err(refused)?;
        let node = NewNode {
            name: request.name.as_str().into(),
            peer_address: request.peer_address.as_str().into(),
            api_url: request.api_url.as_str().into(),
            spki,
        };
        let command = Command::AdmitNode {
            token: request.token,
            secret,
            node,
            replaces,
        };
        // No request id is needed: the token's row stores which node it admitted, and a repeated request must present
        // the secret again.
        let proposal = Proposal::by_system(command);
        let applied = self.proposer.propose(proposal).await;
        let node = match applied.map_err(not_now)?.outcome {
            Outcome::Admitted { node } => node,
            Outcome::Rejected(rejection) => return Err(refused(rejection.to_string())),
            other => return Err(refused(format!("the cluster answered {other:?}"))),
        };
        let certificate = authority
            .certify(self.cluster, node, &request.public_key)
            .map_err(|error| refused(error.to_string()))?;
        tracing::info!(%node, name = request.name, address = request.peer_address, "a node was admitted");
        Ok(JoinReply::Admitted {
            node,
            cluster: self.cluster,
            authority,
            certificate,
            secrets: self.secrets.borrow().to_vec(),
        })
    }
}

impl Admissions {
    /// Checks a token against this node's ledger before anything is proposed, so that unknown clients cannot fill the
    /// log.
    async fn check_token(&self, token: JoinTokenId, secret: SecretHash, spki: &SecretHash) -> Result<(), JoinReply> {
        let check = || {
            self.machine
                .ledger(|ledger| ledger.check_join_token(token, secret, spki))
        };
        if check().is_ok() {
            return Ok(());
        }
        // The token may have been created on another node a moment ago.
        self.reads.barrier().await.map_err(not_now)?;
        check().map_err(|rejection| JoinReply::Refused(rejection.to_string()))
    }
}

impl Admissions {
    /// Refuses a node whose release does not support the cluster's version.
    async fn check_version(&self, supports: SupportedVersion) -> Result<(), JoinReply> {
        if supports < SupportedVersion::OURS {
            // The version may have been raised on another node a moment ago.
            self.reads.barrier().await.map_err(not_now)?;
        }
        let version = self.machine.ledger(Ledger::cluster_version);
        supports
            .refusal(version)
            .map_or(Ok(()), |why| Err(JoinReply::Refused(why)))
    }
}

fn not_now(error: ProposeError) -> JoinReply {
    JoinReply::NotNow(error.to_string())
}

/// Why a node could not join.
#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    /// The cluster was not reached, or is not the one in the token.
    #[error("the cluster at {address} cannot be reached: {source}")]
    Unreachable {
        address: String,
        /// The cause.
        #[source]
        source: std::io::Error,
    },
    /// The cluster refused.
    #[error("the cluster refused: {0}")]
    Refused(String),
    /// The cluster could not admit the node in time.
    #[error("the cluster could not admit this node within {JOIN_WITHIN:?}: {0}; see `usher status` there")]
    NotNow(String),
    /// The node's key could not be created.
    #[error(transparent)]
    Identity(#[from] IdentityError),
}

/// How a new node describes itself.
#[derive(Debug, Clone)]
pub struct Joiner {
    pub name: String,
    /// The address of the node's peer port, as other nodes reach it.
    pub peer_address: String,
    pub api_url: String,
    pub replaces: Option<NodeId>,
}

/// The joining node's side: requests admission from the node at `address`. Returns its identity and the cluster's
/// secrets.
pub async fn join(
    net: &dyn Net,
    address: &str,
    token: &JoinToken,
    joiner: Joiner,
) -> Result<(Identity, Vec<u8>), JoinError> {
    let key = NodeKey::generate()?;
    let request = JoinRequest {
        protocol: PROTOCOL,
        token: token.id,
        secret: token.secret,
        name: joiner.name,
        peer_address: joiner.peer_address,
        api_url: joiner.api_url,
        public_key: key.public(),
        replaces: joiner.replaces,
        supports: SupportedVersion::OURS,
    };
    let by = Instant::now() + JOIN_WITHIN;
    let mut asked = false;
    let reply = loop {
        let answer = timeout_at(by, ask(net, address, token, &key, &request, &mut asked)).await;
        let reply = answer.map_err(std::io::Error::from).and_then(|answer| answer);
        let may_pass = match &reply {
            Ok(reply) => matches!(reply, JoinReply::NotNow(_)),
            // Retry if the request was sent: the token may be used up, and only this attempt's key can get the answer
            // again.
            Err(_) => asked,
        };
        if !may_pass || Instant::now() + ASK_AGAIN_AFTER >= by {
            break reply;
        }
        sleep(ASK_AGAIN_AFTER).await;
    };
    let unreachable = |source| JoinError::Unreachable {
        address: address.to_owned(),
        source,
    };
    match reply.map_err(unreachable)? {
        JoinReply::Admitted {
            node,
            cluster,
            authority,
            certificate,
            secrets,
        } => Ok((
            Identity {
                cluster,
                node,
                authority,
                certificate,
                key: key.private(),
            },
            secrets,
        )),
        JoinReply::Refused(why) => Err(JoinError::Refused(why)),
        JoinReply::NotNow(why) => Err(JoinError::NotNow(why)),
    }
}

async fn ask(
    net: &dyn Net,
    address: &str,
    token: &JoinToken,
    key: &NodeKey,
    request: &JoinRequest,
    asked: &mut bool,
) -> std::io::Result<JoinReply> {
    let stream = net.connect(address).await?;
    let mut stream = connect_to_join(token.cluster, token.ca_hash, key, stream).await?;
    *asked = true;
    frame::write(&mut stream, request).await?;
    frame::read(&mut stream, JOIN_BYTES_MAX).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::platform::{Platform, Tcp};
    use crate::{Node, NodeConfig, Tuning};
    use storage::MemoryDisk;

    /// A single node, and a token that it created.
    async fn founded() -> (Node, JoinToken) {
        let cluster = ClusterId::from_bytes([7; 16]);
        let identity = Identity::found(cluster).unwrap();
        let config = NodeConfig {
            identity: identity.clone(),
            listen: "127.0.0.1:0".to_owned(),
            tuning: Tuning::default(),
            secrets: Arc::from(&b"secrets"[..]),
            tls: true,
            discovery: crate::Discovery::default(),
        };
        let platform = Platform::system(Arc::new(MemoryDisk::new().unwrap()));
        let node = Node::start(config, platform).await.unwrap();
        let first = NewNode {
            name: "one".into(),
            peer_address: node.peer_address().to_string().as_str().into(),
            api_url: "https://one".into(),
            spki: identity.spki().unwrap(),
        };
        node.found(first).await.unwrap();
        let token = JoinToken {
            cluster,
            id: JoinTokenId::from_bytes([1; 10]),
            secret: [2; 16],
            ca_hash: identity.authority.hash(),
        };
        let command = Command::CreateJoinToken {
            id: token.id,
            secret: join_secret_hash(&token.secret),
            expires_at: node
                .cluster()
                .ledger(|ledger| ledger.at().after(ledger::time::Span::from_secs(60))),
        };
        let proposal = Proposal::by_system(command);
        node.cluster().propose(proposal).await.unwrap();
        (node, token)
    }

    fn request(token: &JoinToken, key: &NodeKey) -> JoinRequest {
        JoinRequest {
            protocol: PROTOCOL,
            token: token.id,
            secret: token.secret,
            name: "two".to_owned(),
            peer_address: "127.0.0.1:1".to_owned(),
            api_url: "https://two".to_owned(),
            public_key: key.public(),
            replaces: None,
            supports: SupportedVersion::OURS,
        }
    }

    #[tokio::test]
    async fn a_used_token_works_only_with_the_key_that_it_admitted() {
        let (node, token) = founded().await;
        let address = node.peer_address().to_string();
        let (key, stranger) = (NodeKey::generate().unwrap(), NodeKey::generate().unwrap());
        let ask_with = async |shown: &NodeKey, named: &NodeKey| {
            let request = request(&token, named);
            ask(&Tcp, &address, &token, shown, &request, &mut false).await
        };
        let Ok(JoinReply::Admitted { node: number, .. }) = ask_with(&key, &key).await else {
            panic!("the first is admitted");
        };
        // The answer was lost: the node asks again and gets the same number.
        assert!(matches!(ask_with(&key, &key).await, Ok(JoinReply::Admitted { node, .. }) if node == number));
        // Anyone can see the admitted public key, but only its owner can prove that it has the private key.
        assert!(ask_with(&stranger, &key).await.is_err());
        assert!(matches!(
            ask_with(&stranger, &stranger).await,
            Ok(JoinReply::Refused(_))
        ));
    }

    #[tokio::test]
    async fn a_node_of_the_first_release_is_told_why_it_cannot_join() {
        let (node, token) = founded().await;
        let address = node.peer_address().to_string();
        let key = NodeKey::generate().unwrap();
        // Release 0.1.0 does not send this field, so it is decoded from no bytes.
        let supports: SupportedVersion = postcard::from_bytes(&[]).unwrap();
        let request = JoinRequest {
            supports,
            ..request(&token, &key)
        };
        let answer = ask(&Tcp, &address, &token, &key, &request, &mut false).await;
        let Ok(JoinReply::Refused(why)) = answer else {
            panic!("it is refused");
        };
        assert_eq!(Some(why), supports.refusal(ledger::version::ClusterVersion::NEWEST));
    }
}
