//! Clusters that form without a command, with real servers. The simulation tries many more orders of these events.

use std::fs;
use std::process::Command;

use serde_json::Value;

use crate::ports::reserve_ports;
use crate::usher::{Ended, Process, command, directory, shown, usher, wait_for};

/// The machines of a cluster, each with a configuration file.
struct Site {
    servers: Vec<Option<Process>>,
    directory: tempfile::TempDir,
    /// Each machine's API port. Its two other ports are the next two numbers.
    ports: Vec<u16>,
}

const WITH_ROOT_KEY: &str = "bootstrap.root_key_file = 'root/vendor-root.key.json'";

impl Site {
    fn new(nodes: u16) -> Self {
        let first = reserve_ports();
        let site = Self {
            servers: (0..nodes).map(|_| None).collect(),
            directory: directory(),
            ports: (0..nodes).map(|node| first + 3 * node).collect(),
        };
        usher(&format!("key root create --out {}", site.at("root"))).expect_code(0);
        site.write("secret", &"s".repeat(32));
        site
    }

    fn at(&self, name: &str) -> String {
        shown(&self.directory.path().join(name))
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.at(name), text).unwrap();
    }

    fn command(&self, node: usize, line: &str) -> Command {
        let mut command = command(line);
        command
            .current_dir(self.directory.path())
            .env("USHER_CONFIG", self.at(&format!("{node}.toml")));
        command
    }

    /// Runs a command on a node, without a URL or a token.
    fn on(&self, node: usize, line: &str) -> Ended {
        self.command(node, line).output().unwrap().into()
    }

    fn start(&mut self, node: usize, more: &str) {
        let peers: Vec<_> = self
            .ports
            .iter()
            .map(|port| format!("127.0.0.1:{}", port + 1))
            .collect();
        let port = self.ports[node];
        let settings = [
            format!("node = {{ name = 'n{node}', data_dir = 'data-{node}' }}"),
            format!("api.listen = '127.0.0.1:{port}'"),
            format!("peer.listen = '{}'", peers[node]),
            format!("ops.listen = '127.0.0.1:{}'", port + 2),
            format!("bootstrap.peers = '{}'", peers.join(",")),
            format!("bootstrap.expect = {}", peers.len()),
            format!("bootstrap.secret_file = 'secret'\n{more}"),
        ];
        self.write(&format!("{node}.toml"), &settings.join("\n"));
        self.servers[node] = Some(Process(self.command(node, "server").spawn().unwrap()));
    }

    fn start_all(&mut self, more: &str) {
        (0..self.ports.len()).for_each(|node| self.start(node, more));
    }

    fn kill(&mut self, node: usize) {
        self.servers[node].take().unwrap().0.kill().unwrap();
    }

    fn wipe(&mut self, node: usize) {
        self.kill(node);
        fs::remove_dir_all(self.at(&format!("data-{node}"))).unwrap();
    }

    /// Waits until the output of `usher health --ready` on a node contains these words.
    fn says(&self, node: usize, words: &str) -> String {
        wait_for(words, || {
            Some(self.on(node, "health --ready").out).filter(|text| text.contains(words))
        })
    }

    /// Waits until the cluster is healthy and has the configured addresses, and returns its status.
    fn whole(&self) -> Value {
        wait_for("a healthy cluster", || {
            let status = Some(self.on(0, "status -o json"))
                .filter(|ended| ended.code == 0)?
                .json();
            let nodes = status["cluster"]["nodes"].as_array()?;
            let is_known = |port: &u16| {
                nodes
                    .iter()
                    .any(|node| node["peer_address"] == format!("127.0.0.1:{}", port + 1))
            };
            (nodes.len() == 3 && self.ports.iter().all(is_known)).then(|| status["cluster"].clone())
        })
    }

    fn sell(&self) -> String {
        wait_for("an answer", || (self.on(0, "product list").code == 0).then_some(()));
        self.on(0, "product create app").expect_code(0);
        self.on(0, "plan create app pro --seats 5").expect_code(0);
        let license = self.on(0, "license create --plan app:pro --new-customer 'Acme Inc' -o json");
        license.expect_code(0).json()["license_key"]
            .as_str()
            .unwrap()
            .to_owned()
    }

    /// The answer to an acquire from a client that trusts `ca` and expects the name `host`.
    fn acquire_as(&self, node: usize, key: &str, host: &str, ca: &str) -> Option<Value> {
        let client = reqwest::Client::builder()
            .no_proxy()
            .tls_certs_only(reqwest::Certificate::from_pem_bundle(ca.as_bytes()).unwrap())
            .resolve(host, ([127, 0, 0, 1], 0).into());
        let url = format!("https://{host}:{}/api/v1/licenses/acquire", self.ports[node]);
        let request = client
            .build()
            .unwrap()
            .post(url)
            .json(&serde_json::json!({"license_key": key, "hardware_id": "one-laptop"}));
        crate::node::now(async { request.send().await?.json().await }).ok()
    }

    fn acquire(&self, node: usize, key: &str) -> Value {
        self.acquire_as(node, key, "localhost", &self.on(node, "key ca").out)
            .unwrap()
    }
}

#[test]
fn three_empty_nodes_form_a_cluster_that_survives_the_loss_of_the_first_nodes_disk() {
    let mut site = Site::new(3);
    let settings = "bootstrap.root_file = 'root/vendor-root.json'\nsigning.certificate_file = 'certificate'";
    site.start(0, settings);
    site.start(1, settings);
    site.says(0, "does not answer");
    site.says(1, "does not answer");
    site.on(0, "health").expect_code(0);
    site.write("secret", &"t".repeat(32));
    site.start(2, "");
    assert!(site.says(0, "another bootstrap secret").contains("restart"));
    site.kill(2);
    site.write("secret", &"s".repeat(32));
    site.start(2, "");

    let key = site.sell();
    assert_eq!(site.acquire(0, &key)["code"], "CERTIFICATE_EXPIRED");
    let remedy = site.says(0, "usher key certify");
    let certify = remedy
        .split('`')
        .find(|command| command.starts_with("usher key certify"))
        .unwrap()
        .replace("usher key certify --root-key ", "key certify --root-key root/");
    site.on(0, &format!("{certify} --out certificate")).expect_code(0);
    // This node has no certificate file, and gets the certificate from the other nodes.
    site.says(2, "ok\n");
    assert!(site.acquire(2, &key)["session_id"].is_string());

    let before = site.whole();
    site.wipe(0);
    // Leftover `[restore]` settings must not keep the node from joining.
    site.start(
        0,
        &format!("{WITH_ROOT_KEY}\nrestore = {{ from = '/missing', node = 'n0' }}"),
    );
    site.says(0, "replaced after 10 s");
    assert_eq!(site.whole()["id"], before["id"]);
    assert!(site.acquire(0, &key)["session_id"].is_string());
}

#[test]
fn after_the_first_admin_token_is_revoked_commands_on_a_node_name_its_file() {
    let mut site = Site::new(3);
    site.start_all(WITH_ROOT_KEY);
    site.whole();
    let first = site.on(0, "token list -o json").json()["items"][0]["id"].clone();
    site.on(0, "token create heir --scope admin").expect_code(0);
    site.on(0, &format!("token revoke {}", first.as_str().unwrap()))
        .expect_code(0);
    let refused = site.on(0, "token list").expect_code(1);
    assert!(refused.err.contains("into the file `admin-token`"), "{refused:?}");
}

#[test]
fn nodes_find_each_other_after_all_their_addresses_have_changed() {
    let mut site = Site::new(3);
    site.start_all(WITH_ROOT_KEY);
    let before = site.whole();
    for node in 0..3 {
        site.kill(node);
        site.ports[node] += 10;
    }
    site.start(0, "");
    site.start(1, "");
    site.says(0, "ok\n");
    let peers = format!(
        "--set bootstrap.secret_file= --set bootstrap.peers=127.0.0.1:{}",
        site.ports[0] + 1
    );
    let refused = site.on(
        2,
        &format!("cluster recover {peers} --confirm {}", before["id"].as_str().unwrap()),
    );
    assert!(refused.err.contains("a node with data answers"), "{refused:?}");
    site.start(2, "");
    let after = site.whole();
    assert_eq!(after["id"], before["id"]);

    site.kill(2);
    let removed = wait_for("the removal", || {
        Some(site.on(0, "cluster remove n2")).filter(|ended| ended.code == 0)
    });
    assert!(removed.err.contains("bootstrap.secret_file"), "{removed:?}");
    site.start(2, "");
    site.says(2, "was removed");
    // After this kill, the last node still remembers a leader, which may be itself, but must report that it has no
    // majority.
    site.kill(1);
    site.says(0, "no majority");
}

#[test]
fn an_empty_node_that_finds_a_backup_creates_no_cluster() {
    let mut site = Site::new(1);
    let printed = usher(&format!("backup key --out {}", site.at("recovery.key")))
        .expect_code(0)
        .out;
    let public = printed
        .split([' ', '"', '\n'])
        .find(|word| word.starts_with("usher-recovery-public"))
        .unwrap();
    let settings = format!(
        "{WITH_ROOT_KEY}\nbackup = {{ destination = '{}', recovery_key = '{public}' }}",
        site.at("backups")
    );
    site.start(0, &settings);
    let key = site.sell();
    site.on(0, "backup create").expect_code(0);
    site.wipe(0);
    site.start(0, &settings);
    site.says(0, "has backups. To restore");

    site.kill(0);
    let restore = format!(
        "backup restore --key-file recovery.key --now {}",
        jiff::Timestamp::now()
    );
    site.on(0, &restore).expect_code(0);
    site.start(0, &settings);
    site.says(0, "ok\n");
    assert!(site.acquire(0, &key)["session_id"].is_string());

    // Without backups, the wiped node cannot know of the old cluster and creates a new one. Applications keep their
    // offline tokens.
    site.wipe(0);
    site.start(0, WITH_ROOT_KEY);
    site.says(0, "ok\n");
    assert_eq!(site.acquire(0, &key)["code"], "NO_LICENSES_YET");
}

#[test]
fn api_certificate_covers_api_names_and_changed_certificate_files_are_reloaded() {
    let mut site = Site::new(1);
    site.start(0, &format!("{WITH_ROOT_KEY}\napi.names = 'usher.example, ::2'"));
    let (key, ca) = (site.sell(), site.on(0, "key ca").out);
    assert!(site.acquire_as(0, &key, "usher.example", &ca).is_some());
    assert!(site.acquire_as(0, &key, "other.example", &ca).is_none());

    let renew = |site: &Site| {
        let made = rcgen::generate_simple_self_signed(["own.example".to_owned()]).unwrap();
        site.write("tls.key", &made.signing_key.serialize_pem());
        site.write("tls.crt", &made.cert.pem());
        made.cert.pem()
    };
    site.kill(0);
    let first = renew(&site);
    site.start(0, "api.tls_cert = 'tls.crt'\napi.tls_key = 'tls.key'");
    wait_for("the first certificate", || {
        site.acquire_as(0, &key, "own.example", &first)
    });
    let second = renew(&site);
    wait_for("the second certificate", || {
        site.acquire_as(0, &key, "own.example", &second)
    });
    site.on(0, "license list").expect_code(0);
}

#[test]
fn wrong_settings_are_refused_and_a_ledger_without_keys_is_kept() {
    let mut site = Site::new(1);
    site.start(0, WITH_ROOT_KEY);
    site.sell();
    site.kill(0);
    site.write("short", "password");
    fs::remove_file(site.at("data-0/keys.json")).unwrap();
    for (flags, words) in [
        ("--set bootstrap.expect=3", "3 peers are expected"),
        ("--set bootstrap.peers=127.0.0.1:1", "own address"),
        ("--set bootstrap.secret_file=short", "fewer than 32"),
        ("", "a ledger but no keys.json"),
    ] {
        let ended = site.on(0, &format!("server {flags}"));
        assert!(ended.code != 0 && ended.err.contains(words), "{ended:?}");
    }
    assert!(fs::exists(site.at("data-0/state.redb")).unwrap());
}
