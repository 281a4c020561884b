//! `usher token recover`: regaining access after all tokens are lost.

use std::fs;

use serde_json::Value;

use crate::node::Node;
use crate::recovery::{Three, kill, refused};
use crate::usher::{shown, usher, wait_for};

fn recover(node: &Node) -> Value {
    let line = format!("token recover --data {} -o json", node.data());
    wait_for("a token", || Some(usher(&line)).filter(|ended| ended.code == 0)).json()
}

#[test]
fn token_recover_on_a_follower_creates_an_audited_admin_token_if_there_is_a_majority() {
    let mut three = Three::start();
    let without = three.nodes[1].ask("token create x --scope admin", "").expect_code(1);
    assert!(without.err.contains("usher token recover"), "{without:?}");

    let recovered = recover(&three.nodes[1]);
    let name = format!(
        "recovered on node {} by uid {}",
        three.number(1),
        rustix::process::geteuid().as_raw()
    );
    assert_eq!(recovered["name"], name);
    recovered["token"].as_str().unwrap().clone_into(&mut three.token);
    three
        .ask(2, "person create olga@example.com Olga --role owner")
        .expect_code(0);
    let id = recovered["id"].as_str().unwrap();
    let stored = three.ask(0, &format!("token show {id}")).expect_code(0).json();
    assert!(stored["expires_at"].is_string() && stored["expires_at"] == recovered["expires_at"]);
    wait_for("the audit record", || {
        three
            .ask(0, &format!("audit list --about {id}"))
            .out
            .contains(&name)
            .then_some(())
    });

    refused(
        &format!("seal rotate --data {}", three.nodes[1].data()),
        1,
        "no server with sealing",
    );
    kill(&mut three.nodes[0]);
    kill(&mut three.nodes[2]);
    refused(
        &format!("token recover --data {}", three.nodes[0].data()),
        1,
        "no server runs",
    );
    refused(
        &format!("token recover --data {}", three.nodes[1].data()),
        1,
        "needs a majority",
    );
}

#[test]
fn token_recover_on_a_sealed_node_works_once_it_is_unsealed() {
    let (mut node, folder) = (Node::new(), crate::usher::directory());
    let (key, away) = (folder.path().join("seal.key"), folder.path().join("away"));
    fs::write(&key, "0123456789abcdef".repeat(4)).unwrap();
    let settings = format!("{} --set seal.key=file:{}", node.listening(), shown(&key));
    usher(&format!("init {settings} --root-out {}", shown(folder.path()))).expect_code(0);
    fs::rename(&key, &away).unwrap();
    node.serve(&format!("server {settings}"));
    wait_for("the refusal of a sealed node", || {
        let ended = usher(&format!("token recover --data {}", node.data())).expect_code(1);
        ended.err.contains("this node is sealed").then_some(())
    });
    fs::rename(&away, &key).unwrap();
    node.ask("token list", recover(&node)["token"].as_str().unwrap())
        .expect_code(0);
}

#[test]
fn token_recover_works_on_data_of_the_first_release() {
    let mut node = Node::new();
    crate::upgrade::unpack_released_data(std::path::Path::new(&node.data()).parent().unwrap());
    node.serve(&format!("server {} --set upgrade.finish=manual", node.listening()));
    let token = recover(&node);
    let ca = usher(&format!("key ca --data {}", node.data())).expect_code(0).out;
    fs::write(format!("{}/cluster-ca.pem", node.data()), ca).unwrap();
    let status = node.ask("status -o json", token["token"].as_str().unwrap()).json();
    assert_eq!(status["cluster"]["cluster_version"], 5, "{status}");
}
