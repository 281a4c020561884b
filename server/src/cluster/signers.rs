//! Determines which nodes can sign a token that applications will accept.

use std::sync::Arc;

use ledger::id::NodeId;
use ledger::time::At;
use raft::{Cluster, ClusterStatus, STEP_UNPROVEN_MAX};
use usher_api::{Api, Timestamp, clocks};
use usher_node::signer::{Signer, is_dated_after, is_of_site};
use usher_node::tls::ApiTls;

use super::about::{self, About};

/// The certificates of an unsealed node.
#[derive(Debug, Clone)]
pub(crate) struct Certificates {
    pub(super) node: NodeId,
    pub(super) name: Arc<str>,
    /// The certificate chain; `None` for a sealed node.
    pub(super) chain: Option<Vec<String>>,
    /// Whether the chain depends on a root key that an owner has removed or withdrawn.
    is_disowned: bool,
    from: At,
    /// When the cluster certificate expires; time 0 if the node has none.
    pub(super) until: At,
    /// When the operator's own TLS certificate for the API expires.
    pub(super) api_until: Option<At>,
}

impl Certificates {
    pub(crate) fn own(cluster: &Cluster, signer: &Signer, api_tls: Option<&ApiTls>) -> Self {
        Self {
            node: cluster.me(),
            name: name(cluster, cluster.me()),
            chain: Some(signer.chain().to_vec()),
            is_disowned: is_disowned(cluster, &signer.chain()),
            from: signer.certified_from(),
            until: signer.certified_until(),
            api_until: api_tls.and_then(ApiTls::own_until),
        }
    }

    pub(super) fn of_api(api: &Api) -> Self {
        api.follow_grant();
        Self::own(api.cluster(), api.signer(), api.config().api_tls.as_deref())
    }

    /// Returns another node's certificates from its report; `None` if it is sealed. At a site, this node's chain is
    /// used instead, because every node takes the chain from the grant in the ledger before it signs.
    pub(super) fn of_other(&self, cluster: &Cluster, node: NodeId, about: &About) -> Option<Self> {
        let reported = Self {
            node,
            name: name(cluster, node),
            chain: about.chain.clone(),
            is_disowned: about.chain.as_ref().is_some_and(|chain| is_disowned(cluster, chain)),
            from: about.certified_from.unwrap_or_default(),
            until: At::from_ms(about.certified_until_ms),
            api_until: about.api_certified_until,
        };
        let is_site = self.chain.as_deref().is_some_and(is_of_site);
        let granted = |it: Self| Self {
            chain: self.chain.clone(),
            is_disowned: self.is_disowned,
            from: self.from,
            until: self.until,
            ..it
        };
        let unsealed = about.sealed.is_none().then_some(reported);
        unsealed.map(|it| if is_site { granted(it) } else { it })
    }

    /// Returns the certificates of every node that responds and is not sealed.
    pub(super) async fn of_all(api: &Api) -> Vec<Self> {
        let (own, asked) = (Self::of_api(api), about::ask_all(api.cluster()).await);
        let of = |it: &about::Asked| own.of_other(api.cluster(), NodeId::new(it.id), it.about.as_ref()?);
        asked.iter().filter_map(of).collect()
    }

    /// Why applications cannot get or accept the node's tokens. The text completes the sentence "Node 1 has …".
    fn fault(&self, status: &ClusterStatus) -> Option<&'static str> {
        let now = status.latest_time();
        let faults = [
            (self.until == At::default(), "no certificate"),
            (self.until <= now, "an expired certificate"),
            (self.is_disowned, "a certificate under a removed root key"),
            (
                is_dated_after(self.from, status.at),
                "a certificate that is not valid yet",
            ),
            (
                self.api_until.is_some_and(|end| end <= now),
                "an expired TLS certificate",
            ),
        ];
        faults.into_iter().find_map(|(is_so, fault)| is_so.then_some(fault))
    }
}

fn is_disowned(cluster: &Cluster, chain: &[String]) -> bool {
    let chosen = cluster.ledger(usher_node::roots::chosen).filter(|_| !chain.is_empty());
    chosen.is_some_and(|roots| trust::verify_chain_undated(chain, &roots).is_err())
}

fn name(cluster: &Cluster, node: NodeId) -> Arc<str> {
    cluster.ledger(|ledger| ledger.node(node).map_or_default(|it| it.name.clone()))
}

/// Formats nodes for a sentence, such as `nodes 1 (a), 2 (b)`.
pub(super) fn listed<'a>(nodes: impl IntoIterator<Item = &'a Certificates>) -> String {
    let each: Vec<_> = nodes
        .into_iter()
        .map(|it| format!("{} ({})", it.node, it.name))
        .collect();
    format!("node{} {}", if each.len() == 1 { "" } else { "s" }, each.join(", "))
}

/// Explains why applications may fail to get a token that they accept, although the cluster has its majority.
pub(super) fn impairment(nodes: &[Certificates], status: &ClusterStatus) -> Option<String> {
    let (failing, working): (Vec<_>, Vec<_>) = nodes.iter().partition(|it| it.fault(status).is_some());
    let Some(fault) = failing.first().and_then(|it| it.fault(status)) else {
        let is_in_doubt = clocks::behind(status).max(clocks::ahead(status)) > STEP_UNPROVEN_MAX;
        return is_in_doubt.then(|| "the cluster clock and the system clocks are more than 7 days apart".to_owned());
    };
    if working.is_empty() {
        return Some(if failing.iter().all(|it| it.until == At::default()) {
            "no certificate yet; no seat can be acquired".to_owned()
        } else if failing
            .iter()
            .all(|it| (status.at..=status.latest_time()).contains(&it.until))
            && clocks::needs_confirmation(status)
        {
            "the certificate has expired if the system clocks are right; applications then reject every token"
                .to_owned()
        } else if failing.iter().all(|it| it.until <= status.latest_time()) {
            "the certificate has expired; no seat can be acquired or renewed".to_owned()
        } else {
            format!("no node can serve applications; {} has {fault}", listed([failing[0]]))
        });
    }
    let (first, working) = (listed([failing[0]]), listed(working));
    Some(format!("only {working} can serve applications; {first} has {fault}"))
}

/// Fails if `node` is the last node that can serve applications, so that it is not stopped or removed.
pub(super) async fn check_spare(api: &Api, node: NodeId) -> Result<(), String> {
    let (nodes, status) = tokio::join!(Certificates::of_all(api), api.cluster().status_by_leader());
    let working: Vec<_> = nodes.iter().filter(|it| it.fault(&status).is_none()).collect();
    match (&nodes[..], &working[..]) {
        ([only], _) if only.node == node => Err("no other node is unsealed".to_owned()),
        (_, [only]) if only.node == node => Err("no other node has valid certificates; see `usher status`".to_owned()),
        _ => Ok(()),
    }
}

/// Warnings about certificates that are dated in the future, or that differ between the nodes.
pub(super) fn warnings(nodes: &[Certificates], status: &ClusterStatus) -> Vec<String> {
    let early = nodes.iter().filter(|it| is_dated_after(it.from, status.latest_time()));
    let early = early.map(|it| {
        format!(
            "The certificate of {} is dated {}, but the clocks show {}. If they are slow, correct them. Otherwise create \
             another with `usher key certify` on a machine whose clock is right, and install it there.",
            listed([it]),
            Timestamp(it.from),
            Timestamp(status.latest_time())
        )
    });
    let known = nodes.iter().filter(|it| it.chain.is_some());
    let newest = known.clone().max_by_key(|it| it.from);
    let others: Vec<_> = known
        .filter(|it| newest.is_some_and(|new| new.chain != it.chain))
        .collect();
    let differ = newest.filter(|_| !others.is_empty()).map(|newest| {
        format!(
            "The nodes have different certificates: that of {} is not on {}. Nodes copy only a plain extension, within 10 \
             seconds. Compare `usher key show`, and run `usher key install` with the right one on each node.",
            listed([newest]),
            listed(others)
        )
    });
    early.chain(differ).collect()
}
