//! Lost and copied data directories, with real servers and TLS. The simulation tries many more orders of these events.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use reqwest::Method;
use serde_json::{Value, json};

use crate::node::{Node, token_of};
use crate::usher::{Ended, Process, command, directory, shown, usher, wait_for};

/// Settings for frequent snapshots and a short log, so that a node that joins cannot get the history through the log.
const SHORT_LOG: &str = "--set raft.snapshot_entries=100 --set raft.log_entries_kept=10";

/// Three nodes with a license.
pub(crate) struct Three {
    pub(crate) nodes: [Node; 3],
    pub(crate) token: String,
    pub(crate) id: String,
    key: String,
    license: String,
}

pub(crate) fn server(node: &Node) -> String {
    format!("server {} {SHORT_LOG}", node.listening())
}

pub(crate) fn kill(node: &mut Node) {
    node.process.take().unwrap().0.kill().unwrap();
}

#[track_caller]
pub(crate) fn refused(line: &str, code: i32, words: &str) {
    let ended = usher(line).expect_code(code);
    assert!(ended.err.contains(words), "{ended:?}");
}

impl Three {
    pub(crate) fn start() -> Self {
        let mut three = Self::start_first("");
        three.join(1, 0, "");
        three.join(2, 0, "");
        three.whole()["id"].as_str().unwrap().clone_into(&mut three.id);
        three
    }

    /// Creates the cluster and starts only its first node, with the settings in `more`.
    pub(crate) fn start_first(more: &str) -> Self {
        let nodes = [Node::new(), Node::new(), Node::new()];
        let token = token_of(&usher(&format!("init {} {more}", nodes[0].listening())).expect_code(0));
        let mut three = Self {
            nodes,
            token,
            id: String::new(),
            key: String::new(),
            license: String::new(),
        };
        three.serve(0, more);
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

    pub(crate) fn ask(&self, node: usize, line: &str) -> Ended {
        self.nodes[node].ask(&format!("{line} -o json"), &self.token)
    }

    pub(crate) fn serve(&mut self, node: usize, more: &str) {
        let line = format!("{} {more}", server(&self.nodes[node]));
        self.nodes[node].serve(&line);
        wait_for("an answer", || (self.ask(node, "product list").code == 0).then_some(()));
    }

    /// Deletes the data of a node, and lets it join through another.
    pub(crate) fn join(&mut self, node: usize, through: usize, more: &str) {
        self.admit(node, through, more);
        self.serve(node, "");
    }

    fn admit(&self, node: usize, through: usize, more: &str) {
        let _ = fs::remove_dir_all(self.nodes[node].data());
        let token = self.ask(through, "cluster join-token").json();
        let (peer, own) = (self.nodes[through].peer(), self.nodes[node].listening());
        usher(&format!(
            "join {peer} --token {} {own} {more}",
            token["token"].as_str().unwrap()
        ))
        .expect_code(0);
    }

    /// Groups of one to seven applications hold seats together. The sixth is refused, and the seventh runs on the machine
    /// of the first.
    pub(crate) fn use_seats(&self) {
        let call = |method: &Method, name: &str, body: Value| {
            let is_final = |answer: &Value| answer["status"].as_u64().is_none_or(|status| status < 500);
            wait_for(name, || {
                self.nodes[0].seat_call(method.clone(), name, &body).filter(is_final)
            })
        };
        for (round, size) in (1..=7).cycle().take(21).enumerate() {
            let acquire = |application: usize| {
                let machine = format!("laptop-{}", round + application % 6);
                call(
                    &Method::POST,
                    "acquire",
                    json!({"license_key": self.key, "hardware_id": machine}),
                )
            };
            let answers: Vec<Value> = (0..size).map(acquire).collect();
            for session in answers.iter().filter_map(|answer| answer.get("session_id")) {
                call(&Method::DELETE, "release", json!({"session_id": session}));
            }
        }
    }

    /// Waits until the cluster has three voters with the whole history, and returns its status.
    pub(crate) fn whole(&self) -> Value {
        wait_for("three complete nodes", || {
            let works = |ended: &Ended| ended.code == 0 || ended.out.contains("all nodes work");
            let status = Some(self.ask(0, "status")).filter(works)?.json();
            let nodes = status["cluster"]["nodes"].as_array()?;
            (nodes.len() == 3 && nodes.iter().all(|node| node["audit_missing"] == 0)).then(|| status["cluster"].clone())
        })
    }

    pub(crate) fn number(&self, node: usize) -> Value {
        let keys = fs::read(format!("{}/keys.json", self.nodes[node].data())).unwrap();
        serde_json::from_slice::<Value>(&keys).unwrap()["node"].clone()
    }
}

#[test]
fn cluster_is_recovered_from_one_survivor_and_the_old_nodes_cannot_rejoin() {
    let mut three = Three::start();
    let recover = format!("cluster recover --data {}", three.nodes[0].data());
    let confirmed = format!("{recover} --confirm {}", three.id);
    three.ask(0, "cluster can-stop 1").expect_code(0);
    kill(&mut three.nodes[2]);
    three.ask(0, "cluster can-stop 1").expect_code(2);
    // This change is acknowledged just before the nodes are killed, so it is in the log but probably not in a
    // checkpoint.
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
    let without_updates = format!("license update {} --updates-until 2020-01-01", three.license);
    three.ask(0, &without_updates).expect_code(0);
    let problem = three.nodes[0].ask_for_seat_of_build(&three.key, "2025-01-01");
    assert_eq!(problem["code"], "RECENTLY_RESTORED");
    for lost in [1, 2] {
        refused(&server(&three.nodes[lost]), 1, "recovered without this node");
        three.join(lost, 0, "");
        three.nodes[lost].acquire(&three.key).unwrap();
    }
    assert_eq!(three.whole()["epoch"], 1);

    // The `[recover]` settings recover the cluster too, but only at the first start.
    three.nodes.iter_mut().for_each(kill);
    for _ in 0..2 {
        three.serve(1, "--name two --set recover.node=two --set recover.epoch=2");
        assert_eq!(three.ask(1, "status").json()["cluster"]["epoch"], 2);
    }
}

#[test]
fn a_cloned_data_directory_refuses_to_start_whether_or_not_the_original_runs() {
    let mut three = Three::start();
    let copy = Node::new();
    // The node is stopped gracefully, so that its checkpoint names the members.
    three.nodes[2].process = None;
    fs::create_dir(copy.data()).unwrap();
    let files = fs::read_dir(three.nodes[2].data()).unwrap().map(Result::unwrap);
    for file in files.filter(|file| file.path().is_file()) {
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
fn audit_history_survives_the_replacement_of_every_node() {
    let mut three = Three::start();
    three.use_seats();
    let history = |three: &Three, node| {
        three
            .ask(node, &format!("audit list --about {} --all", three.license))
            .expect_code(0)
            .json()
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
        let usage = three.ask(node, &format!("license usage {}", three.license));
        check_usage(&usage.expect_code(0).json(), before["items"].as_array().unwrap());
    }
}

/// Compares the usage statistics with a recount from the audit records.
fn check_usage(usage: &Value, records: &[Value]) {
    let time = |text: &Value| text.as_str().unwrap().parse::<jiff::Timestamp>().unwrap();
    let mut records: Vec<&Value> = records.iter().collect();
    records.sort_by_key(|record| record["index"].as_u64());
    let (mut sessions, mut peak, mut seat_seconds) = (BTreeMap::new(), 0, 0.0);
    for (record, next) in records.iter().zip(&records[1..]) {
        match record["event"].as_str().unwrap() {
            "granted" => sessions.insert(record["subject"].as_str(), record["holder"].as_str()),
            "ended" => sessions.remove(&record["subject"].as_str()),
            _ => None,
        };
        let in_use = u32::try_from(sessions.values().collect::<BTreeSet<_>>().len()).unwrap();
        peak = peak.max(in_use);
        seat_seconds += f64::from(in_use) * time(&next["at"]).duration_since(time(&record["at"])).as_secs_f64();
    }
    let refused = records.iter().filter(|record| record["event"] == "refused").count();
    assert!(sessions.is_empty() && peak == 5 && refused >= 6, "{records:?}");

    let idle = &usage["idle"];
    assert_eq!(
        (&idle["complete"], &idle["max"]),
        (&true.into(), &peak.into()),
        "{idle}"
    );
    // The server rounds the mean to three decimals.
    let mean = seat_seconds / time(&idle["to"]).duration_since(time(&idle["from"])).as_secs_f64();
    assert!((idle["mean"].as_f64().unwrap() - mean).abs() < 0.001, "{mean} {idle}");
    let hours = usage["peaks"]["items"].as_array().unwrap().iter();
    let counted: u64 = hours.map(|hour| hour["refused"].as_u64().unwrap()).sum();
    assert_eq!(counted, refused as u64);
}

#[test]
fn nodes_and_backups_report_missing_audit_history_until_it_has_been_copied() {
    // The first node reaches the others, but they cannot connect to it, so they get a snapshot and no history.
    let mut three = Three::start_first(&format!("--set peer.advertise={}", Node::new().peer()));
    three.use_seats();
    wait_for("a snapshot", || {
        (three.ask(0, "status").json()["cluster"]["snapshot"] != 0).then_some(())
    });
    for node in [1, 2] {
        three.admit(node, 0, "");
        let no_election = "--set raft.election_min_ms=59000 --set raft.election_max_ms=60000";
        let line = format!("{} {no_election}", server(&three.nodes[node]));
        three.nodes[node].serve(&line);
    }
    let [second, third] = [1, 2].map(|node| three.number(node));
    wait_for("three voters, of which two are incomplete", || {
        let status = three.nodes[0].ask("status", &three.token).out;
        let is_named = |node| status.contains(&format!("The history of node {node} is incomplete"));
        (status.contains("all nodes work") && is_named(&second) && is_named(&third)).then_some(())
    });
    wait_for("the refusal to stop the first", || {
        let ended = three.ask(0, "cluster can-stop 1").expect_code(2);
        ended.out.contains("no other running node has").then_some(())
    });
    wait_for("the permission to stop another", || {
        (three.ask(0, &format!("cluster can-stop {second}")).code == 0).then_some(())
    });

    let folder = directory();
    let [key, backups, unused] = ["key", "backups", "unused"].map(|name| shown(&folder.path().join(name)));
    let made = usher(&format!("backup key --out {key} -o json")).expect_code(0).json();
    let public = made["recovery_key"].as_str().unwrap();
    let settings = format!("--set backup.destination={backups} --set backup.recovery_key={public}");
    kill(&mut three.nodes[0]);
    for node in [1, 2] {
        let line = format!("{} {settings}", server(&three.nodes[node]));
        three.nodes[node].serve(&line);
    }
    let missing = || {
        let newest = Some(usher(&format!("backup inspect {backups} -o json"))).filter(|ended| ended.code == 0)?;
        newest.json()["audit_missing"].as_u64()
    };
    let lacks = format!("lacks {} audit records", wait_for("a backup", missing));
    let restore = format!("backup restore {backups} --key-file {key} --data {unused}");
    let printed = [
        usher(&restore).err,
        usher(&format!("{restore} --copy")).expect_code(0).err,
    ];
    assert!(printed.iter().all(|text| text.contains(&lacks)), "{printed:?}");

    let reachable = format!("--set peer.advertise={}", three.nodes[0].peer());
    three.serve(0, &format!("{settings} {reachable}"));
    three.whole();
    wait_for("the permission to stop the first", || {
        (three.ask(0, "cluster can-stop 1").code == 0).then_some(())
    });
    wait_for("a complete backup", || missing().filter(|missing| *missing == 0));
}

#[test]
fn a_joining_node_logs_each_step_of_receiving_a_snapshot() {
    let (three, folder) = (Three::start_first(""), directory());
    three.use_seats();
    wait_for("a snapshot", || {
        (three.ask(0, "status").json()["cluster"]["snapshot"] != 0).then_some(())
    });
    three.admit(1, 0, "");
    let path = folder.path().join("log");
    let mut second = command(&server(&three.nodes[1]));
    let _second = Process(second.stderr(fs::File::create(&path).unwrap()).spawn().unwrap());
    let log = wait_for("the installation", || {
        Some(fs::read_to_string(&path).unwrap()).filter(|log| log.contains("installed the snapshot"))
    });
    let steps = [
        "receiving a snapshot",
        "the snapshot has arrived",
        "installing a snapshot",
    ]
    .map(|step| log.find(step));
    assert!(steps[0].is_some() && steps.is_sorted(), "{log}");
}
