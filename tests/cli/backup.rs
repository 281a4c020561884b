//! Backups of one node. The drill in tests/backup has three nodes and applications.

use std::fs;
use std::path::PathBuf;

use raft::platform::{Clock, SystemClock};
use serde_json::{Value, json};

use crate::node::{Node, token_of};
use crate::ports::reserve_ports;
use crate::usher::{Dev, Ended, Process, command, directory, post, post_with, shown, wait_for};

/// A directory with the recovery key `key`, in which the commands run.
struct Place {
    directory: tempfile::TempDir,
    public_key: String,
}

impl Place {
    fn new() -> Self {
        let mut place = Self {
            directory: directory(),
            public_key: String::new(),
        };
        let made = place.usher("backup key --out key -o json").expect_code(0).json();
        made["recovery_key"].as_str().unwrap().clone_into(&mut place.public_key);
        place
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn usher(&self, line: &str) -> Ended {
        command(line).current_dir(&self.directory).output().unwrap().into()
    }

    #[track_caller]
    fn refuses(&self, line: &str, words: &str) {
        let ended = self.usher(line);
        assert!(ended.code != 0 && ended.err.contains(words), "{ended:?}");
    }

    /// A server with the directory `data` that makes backups in `backups`.
    fn server(&self, more: &str) -> Dev {
        self.server_in("data", more)
    }

    fn server_in(&self, data: &str, more: &str) -> Dev {
        let (place, key) = (shown(self.directory.path()), &self.public_key);
        Dev::start_with(&format!(
            "--data {place}/{data} --set backup.destination={place}/backups --set backup.recovery_key={key} {more}"
        ))
    }

    fn listed(&self) -> Vec<Value> {
        let list = self.usher("backup list backups -o json").expect_code(0).json();
        list["items"]
            .as_array()
            .unwrap()
            .iter()
            .map(|item| item["at"].clone())
            .collect()
    }
}

fn create(dev: &Dev) -> Value {
    dev.usher("backup create -o json").expect_code(0).json()
}

fn status_shows(dev: &Dev, words: &str) -> String {
    wait_for(words, || {
        Some(dev.usher("status").out).filter(|out| out.contains(words))
    })
}

fn metric(dev: &Dev, name: &str) -> f64 {
    let get = async {
        let client = reqwest::Client::builder().no_proxy().build()?;
        client
            .get(format!("{}/metrics", dev.fact("ops_url")))
            .send()
            .await?
            .text()
            .await
    };
    let text = tokio::runtime::Runtime::new().unwrap().block_on(get).unwrap();
    let value = text.lines().find_map(|line| line.strip_prefix(name));
    value.unwrap().trim().parse().unwrap()
}

fn now() -> jiff::Timestamp {
    jiff::Timestamp::from_millisecond(SystemClock.unix_ms().try_into().unwrap()).unwrap()
}

#[test]
fn a_failed_backup_is_reported_and_retried_and_a_restart_makes_no_extra_backup() {
    const TIME: &str = "usher_backup_last_good_timestamp_seconds";
    let place = Place::new();
    fs::write(place.path("backups"), "not a directory").unwrap();
    let dev = place.server("");
    status_shows(&dev, "could not make a backup: cannot create");
    assert!(metric(&dev, TIME) < 1.0 && metric(&dev, "usher_backup_failures_total") >= 1.0);
    fs::remove_file(place.path("backups")).unwrap();
    status_shows(&dev, "last good backup");
    assert!(metric(&dev, TIME) > 1e9);
    let first = place.listed().remove(0);

    drop(dev);
    let dev = place.server("--set backup.keep_last=2 --set backup.keep_days=0");
    assert!(!status_shows(&dev, "last good backup").contains("warning"));
    create(&dev);
    assert_eq!(place.listed()[1..], *std::slice::from_ref(&first));
    create(&dev);
    assert!(!place.listed().contains(&first));
    assert_eq!(fs::read_dir(place.path("backups")).unwrap().count(), 4);
}

#[test]
fn a_backup_with_changes_that_reverted_nodes_have_lost_is_kept_and_named() {
    const KEEP_ONE: &str = "--set backup.keep_last=1 --set backup.keep_days=0";
    let place = Place::new();
    let sell = |dev: &Dev, count| {
        for _ in 0..count {
            dev.usher("license create --plan coditect:pro --customer EXAMPLE-1")
                .expect_code(0);
        }
    };
    drop(place.server(KEEP_ONE));
    let mut snapshot = std::process::Command::new("cp");
    assert!(
        snapshot
            .args(["-a", "data", "snapshot"])
            .current_dir(&place.directory)
            .status()
            .unwrap()
            .success()
    );
    let dev = place.server(KEEP_ONE);
    sell(&dev, 2);
    let only_copy = create(&dev);
    drop(dev);

    // Before it sees the backups, the reverted node gets more records than the backup has.
    fs::remove_dir_all(place.path("data")).unwrap();
    fs::rename(place.path("snapshot"), place.path("data")).unwrap();
    sell(&Dev::start_with(&format!("--data {}", shown(&place.path("data")))), 20);
    let dev = place.server(KEEP_ONE);
    let location = only_copy["location"].as_str().unwrap();
    status_shows(&dev, &format!("{location} has changes that the cluster has lost"));
    let ordinary = create(&dev);
    create(&dev);
    assert!(!fs::exists(ordinary["location"].as_str().unwrap()).unwrap());
    assert!(fs::exists(location).unwrap() && metric(&dev, "usher_backup_ahead") > 0.0);
    dev.usher("status").expect_code(2);
    assert!(dev.usher("customer erase EXAMPLE-1").out.contains(location));

    fs::remove_file(location).unwrap();
    create(&dev);
    assert!(!dev.usher("status").out.contains("has lost"));
}

#[test]
fn backup_of_an_old_cluster_version_restored_as_a_copy_gets_its_own_id_and_signing_key() {
    let place = Place::new();
    crate::upgrade::unpack_released_data(place.directory.path());
    let dev = place.server("");
    let sold = dev
        .usher("license create --plan coditect:pro --customer EXAMPLE-1 -o json")
        .expect_code(0)
        .json();
    create(&dev);
    let port = reserve_ports();
    let flags = format!(
        "--data copy --set api.tls=off --api-listen 127.0.0.1:{port} --peer-listen 127.0.0.1:{} --ops-listen 127.0.0.1:0",
        port + 1
    );
    let copy = place
        .usher(&format!("backup restore backups --key-file key --copy -o json {flags}"))
        .expect_code(0)
        .json();
    assert_eq!(copy["backup"]["cluster_version"], 5);
    assert_ne!(copy["cluster"], copy["backup"]["cluster"]);
    let _server = Process(
        command(&format!("server {flags}"))
            .current_dir(&place.directory)
            .spawn()
            .unwrap(),
    );
    let url = format!("http://127.0.0.1:{port}");
    wait_for("the copy", || {
        (dev.usher(&format!("product list --url {url}")).code == 0).then_some(())
    });
    let request = json!({"license_key": sold["license_key"], "hardware_id": "machine-1"});
    fs::write(place.path("grant"), post(&url, "/api/v1/licenses/acquire", &request)).unwrap();
    place.usher("verify grant --root copy/vendor-root.json").expect_code(0);
    place.usher("verify grant --root data/vendor-root.json").expect_code(1);
}

#[test]
fn restore_requires_the_recovery_key_a_confirmed_time_a_complete_backup_and_an_empty_directory() {
    let place = Place::new();
    let made = create(&place.server(""));
    let whole = fs::read(made["location"].as_str().unwrap()).unwrap();
    fs::write(place.path("cut [1]"), &whole[..whole.len() - 20]).unwrap();
    place.usher("backup key --out other").expect_code(0);
    place.refuses("backup key --out key", "choose a new file");
    place.refuses("backup inspect key", "not a backup of usher");
    place.refuses("backup inspect data", "contains no good backup");
    place.refuses("backup verify backups --key-file other", &place.public_key);
    place.refuses(
        "backup verify 'cut [1]' --key-file key --scratch scratch",
        "its end is missing",
    );
    assert_eq!(fs::read_dir(place.path("scratch")).unwrap().count(), 0);

    let unconfirmed = "backup restore backups --key-file key --data new";
    place.refuses(unconfirmed, "revoked since then work again");
    place.refuses(
        &format!("{unconfirmed} --now 2020-01-01T10:00Z"),
        "differs from this machine's clock",
    );
    let server = "server --data new --name a --set restore.from=backups --set restore.key_file=key";
    place.refuses(
        &format!("{server} --set restore.node=a --set restore.now=2020-01-01T10:00Z"),
        "left from an earlier restore",
    );
    place.refuses(
        &format!("{server} --set restore.node=b --set restore.now={}", now()),
        "restore.node is b",
    );
    assert!(!place.path("new").exists());

    let restore = format!("backup restore --key-file key --now {}", now());
    place.refuses(&format!("{restore} 'cut [1]' --data new"), "its end is missing");
    let restore = format!("{restore} backups --data new");
    place.usher(&restore).expect_code(0);
    place.refuses(&restore, "never overwritten");
    fs::remove_file(place.path("new/keys.json")).unwrap();
    place.refuses(&restore, "never overwritten");
    // This is what a restore leaves if it is killed before its last step.
    fs::write(place.path("new/RESTORING"), "").unwrap();
    place.usher(&restore).expect_code(0);
}

#[test]
fn refused_restore_setting_is_not_retried_at_a_later_start() {
    let (place, mut node) = (Place::new(), Node::new());
    let token = token_of(&place.usher(&format!("init {}", node.listening())).expect_code(0));
    let (backups, key) = (shown(&place.path("backups")), &place.public_key);
    let settings = format!("--set backup.destination={backups} --set backup.recovery_key={key}");
    node.serve(&format!("server {} {settings}", node.listening()));
    wait_for("a backup", || {
        (node.ask("backup create", &token).code == 0).then_some(())
    });

    let new = Node::new();
    let server = |now: jiff::Timestamp| {
        let (backups, key) = (shown(&place.path("backups")), shown(&place.path("key")));
        let settings = format!("--set restore.from={backups} --set restore.key_file={key} --set restore.now={now}");
        format!("server {} --name a --set restore.node=a {settings}", new.listening())
    };
    let (tomorrow, today) = (server(now() + jiff::SignedDuration::from_hours(24)), server(now()));
    place.refuses(&tomorrow, "differs from this machine's clock");
    place.refuses(&tomorrow, "at an earlier start: restore.now was in the future");
    place.refuses(&today, "the cluster still runs");
    node.process = None;
    place.refuses(&today, "at an earlier start: the cluster was still running");

    let _server = Process(command(&server(now())).spawn().unwrap());
    wait_for("the restore", || {
        (new.ask("product list", &token).code == 0).then_some(())
    });
}

#[test]
fn permit_stays_valid_after_restoring_a_backup_from_before_its_plan_change() {
    let place = Place::new();
    let dev = place.server("");
    dev.usher("plan create coditect desk --seat activation").expect_code(0);
    let backup = create(&dev);
    let licenses = dev.usher("license list -o json").expect_code(0).json();
    let change = format!(
        "license update {} --plan desk",
        licenses["items"][0]["id"].as_str().unwrap()
    );
    dev.usher(&change).expect_code(0);
    let hardware = [1, 2, 3].map(|part| format!("{part:032x}")).join(",");
    let call = |dev: &Dev, path: &str, body: Value| {
        let headers = format!("Usher-Protocol: 2\r\nUsher-Hardware: {hardware}\r\n");
        let (_, answer) = post_with(dev.fact("url"), path, &headers, &body);
        serde_json::from_str::<Value>(&answer).unwrap()
    };
    let acquire = json!({"license_key": dev.fact("license_key"), "hardware_id": "one-laptop"});
    let permit = call(&dev, "/api/v1/licenses/acquire", acquire)["permit"].clone();
    let moved_back = dev.usher(&change.replace("desk", "pro")).expect_code(0).err;
    assert!(moved_back.contains("loses its activations: 1."), "{moved_back}");
    drop(dev);

    fs::rename(place.path("data"), place.path("lost")).unwrap();
    let restore = format!(
        "backup restore {} --key-file key --data data --now {} --api-listen 127.0.0.1:1 --peer-listen 127.0.0.1:2",
        backup["location"].as_str().unwrap(),
        now()
    );
    place.usher(&restore).expect_code(0);
    for name in ["dev.json", "dev-root.key.json"] {
        fs::copy(place.path("lost").join(name), place.path("data").join(name)).unwrap();
    }
    let dev = place.server("");
    let check = || {
        call(
            &dev,
            "/api/v1/activations/check",
            json!({"permit": permit, "hardware_id": "one-laptop"}),
        )
    };
    assert_eq!(check()["code"], "RECENTLY_RESTORED");
    dev.usher(&change).expect_code(0);
    assert!(check()["permit"].is_string());
}

#[test]
fn restoring_an_old_backup_begins_an_epoch_above_that_of_the_newest_backup() {
    let place = Place::new();
    let old = create(&place.server(""));
    let restore = || {
        fs::remove_dir_all(place.path("data")).unwrap();
        let line = format!(
            "backup restore {} --key-file key --data data -o json --now {}",
            old["location"].as_str().unwrap(),
            now()
        );
        let addresses = "--api-listen 127.0.0.1:1 --peer-listen 127.0.0.1:2";
        place.usher(&format!("{line} {addresses}")).expect_code(0).json()["epoch"].clone()
    };
    assert_eq!(restore(), 1);
    let line = format!(
        "server --data data --api-listen 127.0.0.1:0 --peer-listen 127.0.0.1:0 --ops-listen 127.0.0.1:0 \
         --set backup.destination=backups --set backup.recovery_key={}",
        place.public_key
    );
    let server = Process(command(&line).current_dir(&place.directory).spawn().unwrap());
    wait_for("a backup of the new epoch", || {
        (place.usher("backup inspect backups -o json").json()["epoch"] == 1).then_some(())
    });
    drop(server);
    assert_eq!(restore(), 2);
}

#[test]
fn epochs_that_share_a_backup_folder_are_pruned_separately_and_restore_asks_which_one() {
    const KEEP_TWO: &str = "--set backup.keep_last=2 --set backup.keep_days=0";
    let place = Place::new();
    let first = create(&place.server(KEEP_TWO));
    let cluster = place.usher("backup inspect backups -o json").json()["cluster"].clone();
    fs::create_dir(place.path("mistake")).unwrap();
    for file in fs::read_dir(place.path("data")).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), place.path("mistake").join(file.file_name())).unwrap();
    }
    let recover = format!("cluster recover --data mistake --confirm {}", cluster.as_str().unwrap());
    place.usher(&recover).expect_code(0);
    let (original, recovered) = (place.server(KEEP_TWO), place.server_in("mistake", KEEP_TWO));
    // The new epoch begins with a scheduled backup, which must be older than the requested ones.
    status_shows(&recovered, "healthy: a single server with a current backup");
    create(&recovered);
    assert!(
        !fs::exists(first["location"].as_str().unwrap()).unwrap(),
        "a backup from before the recovery expires"
    );
    let made = [&original, &recovered, &original, &recovered].map(|dev| {
        // Otherwise two backups could have the same time, and either would count as the newer one.
        dev.usher("customer create Acme").expect_code(0);
        create(dev)
    });
    let listed = place.listed();
    assert_eq!(listed.len(), 4, "{listed:?}");
    let exists = |backup: &Value| fs::exists(backup["location"].as_str().unwrap()).unwrap();
    assert!(made.iter().all(exists));
    let lacking = made[2]["location"].as_str().unwrap();
    status_shows(&recovered, &format!("{lacking} has changes that the cluster has lost"));

    drop(original);
    let status = status_shows(&place.server(KEEP_TWO), "last good backup");
    let [.., own, other] = made.each_ref().map(|backup| backup["location"].as_str().unwrap());
    assert!(status.contains(own), "{status}");
    assert_eq!(place.listed(), listed);

    let refused = place.usher("backup restore backups --key-file key --copy --data copy");
    let is_named = |location: &str| refused.err.contains(location.rsplit('/').next().unwrap());
    assert!(refused.code == 1 && is_named(own) && is_named(other), "{refused:?}");
    drop(recovered);
    let restore = format!("backup restore {own} --key-file key --data new -o json --now {}", now());
    assert_eq!(place.usher(&restore).expect_code(0).json()["epoch"], 2);
}

#[test]
fn settings_that_would_give_useless_backups_are_refused() {
    let place = Place::new();
    let validate = "config validate --data data --set backup.destination=data/backups";
    place.refuses(validate, "backups need both");
    place.refuses(validate, "would be lost with it");
    let file = fs::read_to_string(place.path("key")).unwrap();
    let private = file.lines().last().unwrap();
    let refused = place.usher(&format!("{validate} --set backup.recovery_key={private}"));
    assert!(
        refused.err.contains("a private key") && !refused.err.contains(private),
        "{refused:?}"
    );
    let refused = Dev::start().usher("backup create").expect_code(1);
    assert!(refused.err.contains("usher backup key"), "{refused:?}");
}

/// The fixture must never be regenerated, because users keep backups for years.
#[test]
fn a_backup_of_the_first_format_can_be_restored() {
    let place = Place::new();
    fs::write(
        place.path("key"),
        backup::PrivateKey::from_seed([1; 32].into()).to_file(),
    )
    .unwrap();
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/compat/format-1.backup");
    place
        .usher(&format!("backup restore '{file}' --key-file key --copy --data copy"))
        .expect_code(0);
}
