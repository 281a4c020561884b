//! A node without data waits until it is invited, or until it is certain that no peer has a cluster.

use std::collections::BTreeSet;
use std::io;
use std::time::Duration;

use ledger::id::ClusterId;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::channel::{ANSWER_WITHIN, Answers, Asked, ask_all};
use super::message::{Answer, Emptiness, Invitation, Question};
use crate::discovery::Discovery;
use crate::pending_connections;
use crate::platform::{Net, Platform};
use crate::tls::UnprovenTls;

/// The pause between two rounds of questions.
const ASK_EVERY: Duration = Duration::from_millis(500);

/// A node without data.
pub struct EmptyNode<'a> {
    /// The node's environment.
    pub platform: &'a Platform,
    pub name: &'a str,
    /// The address of the node's peer port.
    pub listen: &'a str,
    /// The node's peers.
    pub discovery: &'a Discovery,
    /// A reason why this node must not create a new cluster, if there is one. It may still join an existing cluster.
    pub objection: watch::Receiver<Option<String>>,
}

impl EmptyNode<'_> {
    /// Returns an invitation with the address of its sender, or `None` if this node must create the cluster. While it
    /// waits, it passes the reason to `report`.
    ///
    /// # Errors
    ///
    /// The peer port cannot be opened.
    pub async fn wait(&self, report: impl Fn(String)) -> io::Result<Option<(String, Invitation)>> {
        let (tls, run) = (UnprovenTls::new()?, self.platform.entropy.next_u64());
        let own = || Emptiness {
            run,
            name: self.name.to_owned(),
            address: self.discovery.address.clone().unwrap_or_default(),
            peers: self.discovery.peers.clone(),
            objection: self.objection.borrow().clone(),
        };
        let listener = self.platform.net.listen(self.listen).await?;
        // This server stops before the function returns, so the node never reports that it is empty while it is
        // joining.
        let answering = pending_connections::serve(listener, |stream, slot| {
            let (tls, secret, answer) = (tls.clone(), self.discovery.secret.clone(), Answer::Empty(own()));
            async move {
                let _slot = slot;
                let answered = async {
                    Asked::read(tls.accept(stream).await?, secret.as_ref())
                        .await?
                        .answer(&answer)
                        .await
                };
                timeout(ANSWER_WITHIN, answered).await?
            }
        });
        tokio::select! {
            biased;
            never = answering => match never {},
            invitation = self.apply(&tls, own, report) => Ok(invitation),
        }
    }

    async fn apply(
        &self,
        tls: &UnprovenTls,
        own: impl Fn() -> Emptiness,
        report: impl Fn(String),
    ) -> Option<(String, Invitation)> {
        let Emptiness { name, address, .. } = own();
        let question = Question::Apply { name, address };
        let mut before = None;
        loop {
            let mut answers = ask_all(&*self.platform.net, tls, self.discovery, &Question::Look).await;
            if let Some(cluster) = only_cluster(&answers) {
                // Apply only to the peers that have just answered as members of this cluster. Another peer may have
                // come back with a different cluster in the meantime.
                let is_in_it =
                    |answer: &_| matches!(answer, Ok(Answer::Member { cluster: its, .. }) if *its == cluster);
                let (members, others): (Answers, _) = answers.into_iter().partition(|(_, answer)| is_in_it(answer));
                let members = Discovery {
                    peers: members.into_iter().map(|(address, _)| address).collect(),
                    ..self.discovery.clone()
                };
                answers = [ask_all(&*self.platform.net, tls, &members, &question).await, others].concat();
            }
            for (address, answer) in &answers {
                if let Ok(Answer::Invited(invitation)) = answer {
                    return Some((address.clone(), invitation.clone()));
                }
            }
            match obstacle(&own(), &answers) {
                Some(why) => report(why),
                // Two equal rounds prove that all peers were empty at the same moment.
                None if before.as_ref() == Some(&answers) => return None,
                None => {}
            }
            before = Some(answers);
            sleep(ASK_EVERY).await;
        }
    }
}

/// Whether another configured peer answers that it has data.
///
/// # Errors
///
/// No key for TLS can be created.
pub async fn has_cluster(net: &dyn Net, discovery: &Discovery) -> io::Result<bool> {
    let answers = ask_all(net, &UnprovenTls::new()?, discovery, &Question::Look).await;
    Ok(clusters(&answers).next().is_some())
}

/// For each peer whose data is not provisional: its cluster, and whether that cluster is still forming.
fn clusters(answers: &Answers) -> impl Iterator<Item = (ClusterId, bool)> {
    answers.iter().filter_map(|(_, answer)| match answer {
        Ok(Answer::Member {
            cluster,
            is_forming,
            is_provisional: false,
            ..
        }) => Some((*cluster, *is_forming)),
        _ => None,
    })
}

/// The cluster to join. A forming cluster is chosen only if every peer confirms that it has no other one, because it
/// may be a leftover on a volume that was detached while another cluster formed.
fn only_cluster(answers: &Answers) -> Option<ClusterId> {
    let (first, _) = clusters(answers).next()?;
    let have_all_answered = answers.iter().all(|(_, answer)| answer.is_ok());
    clusters(answers)
        .all(|(cluster, is_forming)| cluster == first && (have_all_answered || !is_forming))
        .then_some(first)
}

/// Why this node must not create a cluster after these answers.
fn obstacle(own: &Emptiness, answers: &Answers) -> Option<String> {
    let (mut obstacles, mut objection) = (Vec::new(), own.objection.clone());
    let (mut names, mut has_cluster) = (BTreeSet::from([&own.name]), false);
    for (address, answer) in answers {
        let why = match answer {
            Err(why) => why.clone(),
            Ok(Answer::Invited(_)) => "leads a cluster".to_owned(),
            Ok(Answer::Member { cluster, remark, .. }) => {
                has_cluster = true;
                format!("is in {cluster}: {remark}")
            }
            Ok(Answer::Empty(peer)) if peer.address != *address => {
                format!(
                    "leads to the node {}; each peer needs a separate machine or port",
                    peer.address
                )
            }
            Ok(Answer::Empty(peer)) if peer.peers != own.peers => {
                let difference: Vec<&str> = peer
                    .peers
                    .symmetric_difference(&own.peers)
                    .map(String::as_str)
                    .collect();
                format!(
                    "has other bootstrap.peers: only one of the two lists has {}",
                    difference.join(", ")
                )
            }
            Ok(Answer::Empty(peer)) if !names.insert(&peer.name) => {
                format!("is named {} like another node; set node.name", peer.name)
            }
            Ok(Answer::Empty(peer)) => {
                objection = objection.or_else(|| peer.objection.as_ref().map(|why| format!("{address} says: {why}")));
                continue;
            }
        };
        obstacles.push(format!("{address} {why}"));
    }
    obstacles.extend(objection.filter(|_| !has_cluster));
    if clusters(answers)
        .map(|(cluster, _)| cluster)
        .collect::<BTreeSet<_>>()
        .len()
        > 1
    {
        obstacles.push("These are different clusters; empty the data directory of the wrong one".to_owned());
    }
    if !obstacles.is_empty() {
        return Some(obstacles.join(". "));
    }
    let founder = own.peers.first().filter(|first| **first != own.address);
    founder.map(|founder| format!("{founder} will create the cluster"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn empty(name: &str) -> Emptiness {
        Emptiness {
            run: 1,
            name: name.to_owned(),
            address: format!("{name}:1"),
            peers: ["a:1", "b:1", "c:1"].map(str::to_owned).into(),
            objection: None,
        }
    }

    fn seen(own: &str, second: &str, third: Result<Emptiness, String>) -> Option<String> {
        let answers = vec![
            (format!("{second}:1"), Ok(Answer::Empty(empty(second)))),
            ("c:1".to_owned(), third.map(Answer::Empty)),
        ];
        obstacle(&empty(own), &answers)
    }

    #[test]
    fn only_the_first_of_three_empty_nodes_creates_the_cluster() {
        assert_eq!(seen("a", "b", Ok(empty("c"))), None);
        assert_eq!(seen("b", "a", Ok(empty("c"))).unwrap(), "a:1 will create the cluster");
    }

    #[test]
    fn a_forming_cluster_is_joined_only_if_no_peer_can_have_another() {
        let member = |id: u8, is_forming| {
            Ok(Answer::Member {
                cluster: ClusterId::from_bytes([id; 16]),
                is_forming,
                is_provisional: false,
                remark: String::new(),
            })
        };
        let joins = |first, second| only_cluster(&vec![(String::new(), first), (String::new(), second)]).is_some();
        assert!(joins(member(1, true), Ok(Answer::Empty(empty("b")))));
        assert!(!joins(member(1, true), member(2, false)));
        assert!(!joins(member(1, true), Err(String::new())));
        assert!(joins(member(1, false), Err(String::new())));
    }

    #[test]
    fn a_peer_that_may_have_data_or_objects_prevents_a_new_cluster() {
        let changed = |change: fn(&mut Emptiness)| {
            let mut peer = empty("c");
            change(&mut peer);
            Ok(peer)
        };
        for (third, words) in [
            (Err("does not answer".to_owned()), "c:1 does not answer"),
            (Ok(empty("b")), "c:1 leads to the node b:1"),
            (changed(|peer| peer.peers.extend(["d:1".to_owned()])), "lists has d:1"),
            (changed(|peer| peer.name = "a".to_owned()), "set node.name"),
            (
                changed(|peer| peer.objection = Some("a backup".to_owned())),
                "c:1 says: a backup",
            ),
        ] {
            let why = seen("a", "b", third).unwrap();
            assert!(why.contains(words), "{why}");
        }
    }
}
