//! Lost and copied data directories, with real servers and TLS. The simulation tries many more orders of these events.

use std::fs;

use serde_json::Value;

use crate::node::{Node, token_of};
use crate::usher::{Ended, usher, wait_for};

/// Frequent snapshots, so that a node that joins does not get the history through the log.
const SHORT_LOG: &str = "--set raft.snapshot_entries=100 --set raft.log_entries_kept=10";

/// Three nodes with a license.
struct Three {
    nodes: [Node; 3],
    token: String,
    id: String,
    key: String,
    license: String,
}

fn server(node: &Node) -> String {
    format!("server {} {SHORT_LOG}", node.listening())
}

fn kill(node: &mut Node) {
    node.process.take().unwrap().0.kill().unwrap();
}

#[track_caller]
fn refused(line: &str, code: i32, words: &str) {
    let ended = usher(line).expect_code(code);
    assert!(ended.err.contains(words), "{ended:?}");
}

impl Three {
    fn start() -> Self {
        let nodes = [Node::new(), Node::new(), Node::new()];
        let token = token_of(&usher(&format!("init {}", nodes[0].listening())).expect_code(0));
        let mut three = Self {
            nodes,
            token,
            id: String::new(),
            key: String::new(),
            license: String::new(),
        };
        three.serve(0, "");
        three.join(1, 0, "");
        three.join(2, 0, "");
        three.whole()["id"].as_str().unwrap().clone_into(&mut three.id);
        for line in [
            "product create app --name App",
            "plan create app pro --name Pro --seats 5",
            "customer create Acme --reference A",
        ] {
            three.ask(0, line).expect_code(0);
        }
        let license = three.ask(0, "license create --plan app:pro --customer A").json();
        license["license_key"].as_str().unwrap().clone_into(&mut three.key);
        license["id"].as_str().unwrap().clone_into(&mut three.license);
        three
    }

    fn ask(&self, node: usize, line: &str) -> Ended {
        self.nodes[node].ask(&format!("{line} -o json"), &self.token)
    }

    fn serve(&mut self, node: usize, more: &str) {
        let line = format!("{} {more}", server(&self.nodes[node]));
        self.nodes[node].serve(&line);
        wait_for("an answer", || (self.ask(node, "product list").code == 0).then_some(()));
    }

    /// Deletes the data of a node, and lets it join through another.
    fn join(&mut self, node: usize, through: usize, more: &str) {
        let _ = fs::remove_dir_all(self.nodes[node].data());
        let token = self.ask(through, "cluster join-token").json();
        let (peer, own) = (self.nodes[through].peer(), self.nodes[node].listening());
        usher(&format!(
            "join {peer} --token {} {own} {more}",
            token["token"].as_str().unwrap()
        ))
        .expect_code(0);
        self.serve(node, "");
    }

    /// The cluster, once it has three voters with the whole history.
    fn whole(&self) -> Value {
        wait_for("three complete nodes", || {
            let status = Some(self.ask(0, "status")).filter(|ended| ended.code == 0)?.json();
            let nodes = status["cluster"]["nodes"].as_array()?;
            (nodes.len() == 3 && nodes.iter().all(|node| node["audit_missing"] == 0)).then(|| status["cluster"].clone())
        })
    }

    fn number(&self, node: usize) -> Value {
        let keys = fs::read(format!("{}/keys.json", self.nodes[node].data())).unwrap();
        serde_json::from_slice::<Value>(&keys).unwrap()["node"].clone()
    }
}

#[test]
fn a_cluster_continues_from_one_survivor_and_the_others_stay_out() {
    let mut three = Three::start();
    let recover = format!("cluster recover --data {}", three.nodes[0].data());
    let confirmed = format!("{recover} --confirm {}", three.id);
    three.ask(0, "cluster can-stop 1").expect_code(0);
    kill(&mut three.nodes[2]);
    three.ask(0, "cluster can-stop 1").expect_code(2);
    // Acknowledged just before the end, so it is in the log and hardly in a checkpoint.
    three
        .ask(0, &format!("license suspend {} --reason unpaid", three.license))
        .expect_code(0);
    kill(&mut three.nodes[0]);
    refused(&confirmed, 1, &format!("answers at {}", three.nodes[1].peer()));
    kill(&mut three.nodes[1]);
    refused(&recover, 64, "add --confirm");
    refused(&format!("{recover} --confirm yes"), 1, "nothing was changed");
    refused(&format!("{confirmed} --today 2001-01-01"), 1, "--today");
    let plan = usher(&format!("{recover} --dry-run")).expect_code(0).out;
    assert!(
        plan.contains("epoch 1") && plan.contains(&three.nodes[2].peer()),
        "{plan}"
    );
    usher(&confirmed).expect_code(0);

    three.serve(0, "");
    let problem = three.nodes[0].ask_for_seat(&three.key).unwrap();
    assert_eq!(
        (&problem["code"], &problem["status"]),
        (&"RECENTLY_RESTORED".into(), &503.into())
    );
    three
        .ask(0, &format!("license reinstate {}", three.license))
        .expect_code(0);
    for lost in [1, 2] {
        refused(&server(&three.nodes[lost]), 1, "recovered without this node");
        three.join(lost, 0, "");
        three.nodes[lost].acquire(&three.key).unwrap();
    }
    assert_eq!(three.whole()["epoch"], 1);

    // The setting does the same, once.
    three.nodes.iter_mut().for_each(kill);
    for _ in 0..2 {
        three.serve(1, "--name two --set recover.node=two --set recover.epoch=2");
        assert_eq!(three.ask(1, "status").json()["cluster"]["epoch"], 2);
    }
}

#[test]
fn a_copy_of_a_node_starts_neither_beside_it_nor_in_its_place() {
    let mut three = Three::start();
    let copy = Node::new();
    // Stopped in order, so that its checkpoint names the members.
    three.nodes[2].process = None;
    fs::create_dir(copy.data()).unwrap();
    for file in fs::read_dir(three.nodes[2].data()).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), std::path::Path::new(&copy.data()).join(file.file_name())).unwrap();
    }
    three.serve(2, "");
    refused(&server(&copy), 1, "runs twice");
    let twice = format!("Node {} runs twice", three.number(2));
    wait_for("the report", || {
        three.ask(0, "status").out.contains(&twice).then_some(())
    });
    three.nodes[2].acquire(&three.key).unwrap();
    three.whole();
    kill(&mut three.nodes[2]);
    refused(&server(&copy), 1, "the disk was set back");
}

#[test]
fn the_history_survives_the_replacement_of_every_node() {
    let mut three = Three::start();
    for _ in 0..150 {
        wait_for("a seat", || three.nodes[0].acquire(&three.key));
    }
    let history = |three: &Three, node| {
        three
            .ask(node, &format!("audit list --about {} --all", three.license))
            .expect_code(0)
            .json()
    };
    let peak = |three: &Three, node| {
        let usage = three
            .ask(node, &format!("license usage {}", three.license))
            .expect_code(0)
            .json();
        assert_eq!(usage["idle"]["complete"], true, "{usage}");
        usage["idle"]["max"].as_u64().unwrap()
    };
    // Records are listed about a second after their commands, in order.
    three
        .ask(0, &format!("license extend {} --until 30d", three.license))
        .expect_code(0);
    let has_last = |list: &Value| list.to_string().contains("extend_license");
    let before = wait_for("the last record", || Some(history(&three, 0)).filter(has_last));
    assert!(before["items"].as_array().unwrap().len() > 150);
    for node in 0..3 {
        let old = three.number(node);
        kill(&mut three.nodes[node]);
        three.join(node, (node + 1) % 3, &format!("--replace {old}"));
        three.whole();
    }
    for node in 0..3 {
        assert_eq!(history(&three, node), before);
        assert_eq!(peak(&three, node), 1);
    }
}
