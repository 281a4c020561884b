//! Clusters as operators create them: `init`, `join`, `server`, `demo`.

use std::process::Stdio;

use serde_json::Value;

use crate::ports::reserve_ports;
use crate::usher::{Ended, Process, command, directory, shown, usher, wait_for};

/// A demo that is stopped at the end of the test.
struct Demo {
    facts: Value,
    directory: tempfile::TempDir,
}

impl Demo {
    fn start() -> Self {
        Self::start_with("--days 0")
    }

    fn start_with(more: &str) -> Self {
        let directory = directory();
        let line = format!(
            "demo --detach -o json --base-port {} --data {} {more}",
            reserve_ports(),
            shown(directory.path())
        );
        let facts = usher(&line).expect_code(0).json();
        Self { facts, directory }
    }

    fn usher(&self, line: &str) -> Ended {
        let nodes = self.facts["nodes"].as_array().unwrap();
        let urls: Vec<&str> = nodes.iter().map(|node| node["api"].as_str().unwrap()).collect();
        let token = self.facts["admin_token"].as_str().unwrap();
        command(line)
            .env("USHER_URL", urls.join(","))
            .env("USHER_TOKEN", token)
            .output()
            .unwrap()
            .into()
    }

    fn kill(&self, node: &Value) {
        let node = self.facts["nodes"]
            .as_array()
            .unwrap()
            .iter()
            .find(|known| known["node_id"] == *node)
            .unwrap();
        let pid = i32::try_from(node["pid"].as_i64().unwrap()).unwrap();
        let pid = rustix::process::Pid::from_raw(pid).unwrap();
        rustix::process::kill_process(pid, rustix::process::Signal::KILL).unwrap();
    }

    fn stop(&self) -> Ended {
        usher(&format!("demo --stop -o json --data {}", shown(self.directory.path())))
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        self.stop();
    }
}

#[test]
fn the_exit_code_of_status_shows_how_many_nodes_may_fail() {
    let demo = Demo::start();
    let status = |code: i32| {
        wait_for(&format!("exit code {code} of status"), || {
            let ended = demo.usher("status -o json");
            (ended.code == code).then(|| ended.json())
        })
    };
    let healthy = status(0);
    assert_eq!(
        (&healthy["state"], &healthy["cluster"]["voters"]),
        (&"healthy".into(), &3.into())
    );
    let mut nodes = healthy["cluster"]["nodes"].as_array().unwrap().iter();
    demo.kill(&nodes.find(|node| node["role"] == "voter").unwrap()["id"]);
    let degraded = demo.usher("status -o json").expect_code(2).json();
    assert_eq!(degraded["state"], "degraded");
    demo.usher("license list").expect_code(0);
    demo.kill(&degraded["cluster"]["leader"]);
    let lost = status(3);
    assert_eq!(lost["state"], "no_quorum");
    let refused = demo.usher("license list --timeout 8s -o json").expect_code(1);
    assert_eq!(refused.json()["code"], "NO_LEADER");
    assert_eq!(demo.stop().expect_code(0).json()["stopped"], 1);
    demo.usher("status").expect_code(1);
}

#[test]
fn leadership_can_be_transferred_from_any_node() {
    let demo = Demo::start();
    let before = wait_for("a healthy cluster", || {
        let status = demo.usher("status -o json");
        (status.code == 0).then(|| status.json()["cluster"]["leader"].clone())
    });
    let nodes = demo.facts["nodes"].as_array().unwrap();
    let heir = nodes
        .iter()
        .map(|node| &node["node_id"])
        .find(|node| **node != before)
        .unwrap();
    let shown = demo.usher(&format!("cluster transfer {heir}")).expect_code(0);
    assert!(!shown.out.contains("degraded"), "{shown:?}");
    let after = wait_for("the new leader", || {
        let status = demo.usher("status -o json");
        (status.code == 0).then(|| status.json()["cluster"]["leader"].clone())
    });
    assert_eq!(after, *heir);
}

#[test]
fn removing_the_leader_prints_the_new_leader_and_voter_count() {
    let demo = Demo::start();
    let before = wait_for("three voters", || {
        let status = demo.usher("status -o json");
        (status.code == 0).then(|| status.json()["cluster"]["leader"].clone())
    });
    let removed = demo
        .usher(&format!("cluster remove {before} -o json"))
        .expect_code(0)
        .json();
    let leader = &removed["leader"];
    let nodes = removed["nodes"].as_array().unwrap();
    assert!(
        *leader != before && nodes.iter().any(|node| node["id"] == *leader),
        "{removed}"
    );
    assert_eq!(
        (&removed["voters"], &removed["tolerance"]),
        (&2.into(), &0.into()),
        "{removed}"
    );
}

#[test]
fn demo_with_scale_creates_past_history_and_then_runs_in_real_time() {
    let demo = Demo::start_with("--scale --licenses 6 --sessions 30 --days 3");
    let list = |line: &str| {
        demo.usher(line).expect_code(0).json()["items"]
            .as_array()
            .unwrap()
            .clone()
    };
    let made = |license: &Value| {
        license["created_at"]
            .as_str()
            .unwrap()
            .parse::<jiff::Timestamp>()
            .unwrap()
    };
    let licenses = list("license list -o json");
    let ages: Vec<i64> = licenses.iter().map(|license| age_hours(made(license))).collect();
    assert_eq!(ages.iter().filter(|age| (71..73).contains(*age)).count(), 6, "{ages:?}");
    assert_eq!(
        ages.iter().filter(|age| **age == 0).count(),
        8,
        "those of any demo: {ages:?}"
    );
    assert_eq!(list("session list -o json").len(), 30);
    let records = demo.usher("status -o json").json()["cluster"]["audit"]["size"]
        .as_u64()
        .unwrap();
    // About 75 records come from the demo's set-up. The history adds the rest, which is only a few on a weekend.
    assert!(records > 100, "{records} records");
}

fn age_hours(of: jiff::Timestamp) -> i64 {
    jiff::Timestamp::now().duration_since(of).as_hours()
}

#[test]
fn starting_a_running_demo_and_stopping_a_stopped_demo_are_errors() {
    let demo = Demo::start();
    let data = shown(demo.directory.path());
    let second = usher(&format!("demo --detach --data {data}")).expect_code(1);
    assert!(
        second.err.contains("a demo is already running in") && second.err.contains("usher demo --stop"),
        "{}",
        second.err
    );
    for key in [
        "license_key",
        "bulk_license_key",
        "single_license_key",
        "quick_license_key",
    ] {
        assert!(demo.facts[key].as_str().unwrap().starts_with("CODITECT-"), "{key}");
    }
    assert_eq!(demo.stop().expect_code(0).json()["stopped"], 3);
    let gone = demo.stop().expect_code(1);
    assert!(gone.err.contains("there is no demo in"), "{}", gone.err);
}

#[test]
fn a_directory_that_others_can_write_is_not_trusted() {
    use std::os::unix::fs::PermissionsExt;
    let directory = directory();
    std::fs::set_permissions(directory.path(), std::fs::Permissions::from_mode(0o777)).unwrap();
    for verb in ["--stop", "--detach"] {
        let ended = usher(&format!("demo {verb} --data {}", shown(directory.path()))).expect_code(1);
        assert!(
            ended.err.contains("must not be writable by others"),
            "{verb}: {}",
            ended.err
        );
    }
}

#[test]
fn a_demo_rejects_a_directory_with_other_files() {
    for file in ["vendor-root.key.json", "demo-1/notes.txt", "anything"] {
        let directory = directory();
        let path = directory.path().join(file);
        std::fs::create_dir_all(path.parent().unwrap()).unwrap();
        std::fs::write(&path, "the user's own").unwrap();
        let ended = usher(&format!("demo --detach --data {}", shown(directory.path()))).expect_code(1);
        assert!(ended.err.contains("choose an empty directory"), "{}", ended.err);
        usher(&format!("demo --stop --data {}", shown(directory.path()))).expect_code(1);
        assert_eq!(std::fs::read(&path).unwrap(), b"the user's own");
    }
}

#[test]
fn demo_has_a_month_of_sales_and_usage() {
    let demo = Demo::start_with("");
    let sales = demo.usher("billing figures -o json").expect_code(0).json();
    let months = sales["received"][0]["months"].as_array().unwrap();
    assert!(
        months.iter().filter(|month| month["total"] != 0).count() >= 11,
        "{sales}"
    );
    assert_eq!(sales["at_risk"][0]["state"], "payment_failed");
    assert_ne!(sales["trials"]["running"], 0);
    assert!(
        demo.usher("session list -o json").json()["items"]
            .as_array()
            .unwrap()
            .len()
            > 20
    );
}

#[test]
fn demo_without_a_terminal_prints_the_cluster_and_exits() {
    let directory = directory();
    let line = format!(
        "demo --days 0 --base-port {} --data {}",
        reserve_ports(),
        shown(directory.path())
    );
    let ended = usher(&line).expect_code(0);
    assert!(ended.out.contains("healthy: one node may fail"), "{}", ended.out);
    assert!(ended.err.contains("Stopping the nodes"), "{}", ended.err);
    assert!(
        !ended.out.contains(['\r', '\x1b']),
        "what steers a terminal is not for files: {:?}",
        ended.out
    );
}

#[test]
fn a_node_created_with_init_uses_tls() {
    let directory = directory();
    let data = shown(&directory.path().join("data"));
    let port = reserve_ports();
    let listen = format!(
        "--api-listen 127.0.0.1:{port} --peer-listen 127.0.0.1:{} --ops-listen 127.0.0.1:{}",
        port + 1,
        port + 2
    );
    let founded = usher(&format!("init --data {data} --name one {listen} -o json"))
        .expect_code(0)
        .json();
    let again = usher(&format!("init --data {data}")).expect_code(1);
    assert!(again.err.contains("already contains a node"), "{}", again.err);
    let mut server = command(&format!("server --data {data} {listen} --log-level warn"));
    let _server = Process(server.stdout(Stdio::null()).spawn().unwrap());
    let ask = |line: &str, cacert: bool| -> Ended {
        let mut command = command(line);
        command.env("USHER_URL", format!("https://127.0.0.1:{port}"));
        command.env("USHER_TOKEN", founded["admin_token"].as_str().unwrap());
        if cacert {
            command.env("USHER_CACERT", founded["ca_file"].as_str().unwrap());
        }
        command.output().unwrap().into()
    };
    wait_for("the node", || (ask("status", true).code == 2).then_some(()));
    let stranger = ask("status", false).expect_code(1);
    assert!(stranger.err.contains("--cacert"), "{}", stranger.err);
    let plain = ask(&format!("status --url http://127.0.0.1:{port}"), true).expect_code(1);
    assert!(plain.err.contains("no connection to any server"), "{}", plain.err);
}

#[test]
fn a_node_without_its_log_or_state_does_not_start_with_its_old_identity() {
    for file in ["raft-log.redb", "state.redb"] {
        let directory = directory();
        let data = shown(&directory.path().join("data"));
        usher(&format!("init --data {data}")).expect_code(0);
        std::fs::remove_file(format!("{data}/{file}")).unwrap();
        let refused = usher(&format!("server --data {data}")).expect_code(1);
        assert!(refused.err.contains(&format!("{file} is missing")), "{}", refused.err);
        assert!(refused.err.contains("usher join --replace 1"), "{}", refused.err);
    }
}

#[test]
fn error_for_a_damaged_data_file_names_the_directory_and_the_commands_to_run() {
    let directory = directory();
    let data = shown(&directory.path().join("data"));
    usher(&format!("init --data {data}")).expect_code(0);
    // The peer port is taken, so that a node that misses the damage still exits and the test does not hang.
    let taken = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let (port, peer) = (reserve_ports(), taken.local_addr().unwrap());
    let server = format!("server --api-listen 127.0.0.1:{port} --peer-listen {peer}");
    let (server, recover) = (server.as_str(), "cluster recover --dry-run");
    for (line, file, content, why) in [
        (server, "SEEN-EPOCH", "", "it has 0 bytes"),
        (server, "REFUSED-EPOCHS", "text", "it has an invalid line"),
        (server, "LOG-END", "text", "it has an invalid line"),
        (server, "FORMING", "", "it has 0 bytes"),
        (server, "raft-log.redb", "", "it has 0 bytes"),
        (server, "state.redb", "", "it has 0 bytes"),
        (server, "state.redb", "text", "it has failed an integrity check"),
        (recover, "state.redb", "", "it has 0 bytes"),
    ] {
        let path = format!("{data}/{file}");
        let sound = std::fs::read(&path);
        std::fs::write(&path, content).unwrap();
        let err = usher(&format!("{line} --data {data}")).expect_code(1).err;
        for said in [
            format!("{file} in {data} is damaged: {why}"),
            format!("usher join --replace 1 --data {data}"),
            format!("usher backup restore --data {data}"),
        ] {
            assert!(err.contains(&said), "{said}: {err}");
        }
        match sound {
            Ok(bytes) => std::fs::write(&path, bytes).unwrap(),
            Err(_) => std::fs::remove_file(&path).unwrap(),
        }
    }
}

#[test]
fn an_interrupted_init_leaves_no_usable_cluster() {
    let directory = directory();
    let data = shown(&directory.path().join("data"));
    usher(&format!("init --data {data}")).expect_code(0);
    std::fs::remove_file(format!("{data}/keys.json")).unwrap();
    let again = usher(&format!("init --data {data}")).expect_code(1);
    assert!(again.err.contains("contains a ledger but no keys"), "{}", again.err);
}

#[test]
fn bench_clients_follow_the_leader_unless_spread_is_set() {
    let demo = Demo::start();
    let key = demo.facts["bulk_license_key"].as_str().unwrap();
    // A client that moves to the leader leaves its first node after one answer.
    let busy_nodes = |more: &str| {
        let line =
            format!("bench --license-key {key} --clients 3 --warmup 0s --duration 60s --count 90 -o json {more}");
        let report = demo.usher(&line).expect_code(0).json();
        let nodes = report["runs"][0]["nodes"].as_array().unwrap().iter();
        nodes.filter(|node| node["answers"].as_u64() > Some(1)).count()
    };
    // The runs are retried, because an election also makes clients move.
    wait_for("a run on one node", || (busy_nodes("") == 1).then_some(()));
    wait_for("a run on all nodes", || (busy_nodes("--spread") == 3).then_some(()));
}
