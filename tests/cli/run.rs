//! `usher run`: holds a seat while a command runs.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::os::unix::ffi::OsStrExt;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use crate::proxy::{Fate, Proxy};
use crate::usher::{Dev, Ended, directory, wait_for};

const ACQUIRE: &str = "POST /api/v1/licenses/acquire";
const HEARTBEAT: &str = "PUT /api/v1/licenses/heartbeat";

fn seats_in_use(dev: &Dev) -> u64 {
    let licenses = dev.usher("license list -o json").expect_code(0).json();
    let in_use = |license: &Value| license["seats"]["in_use"].as_u64().unwrap();
    licenses["items"].as_array().unwrap().iter().map(in_use).sum()
}

/// A license whose seats expire after this time without a heartbeat.
fn short_license(dev: &Dev, ttl: &str) -> String {
    dev.usher(&format!(
        "plan create coditect short --ttl {ttl} --heartbeat 1s --offline strict --seats 3"
    ))
    .expect_code(0);
    let license = dev
        .usher("license create --plan short --customer EXAMPLE-1 -o json")
        .expect_code(0);
    license.json()["license_key"].as_str().unwrap().to_owned()
}

/// `usher run --root` with a state directory of the test.
fn verified(dev: &Dev, state: &tempfile::TempDir, rest: &str) -> Command {
    let mut command = dev.command(&format!("run --root {} {rest}", dev.fact("root_file")));
    command.env("USHER_STATE_DIR", state.path());
    command
}

fn ended(command: &mut Command) -> Ended {
    command.output().unwrap().into()
}

#[test]
fn a_seat_is_held_while_a_command_runs() {
    let dev = Dev::start();
    let inside = format!("run -- {} session list -o json", env!("CARGO_BIN_EXE_usher"));
    let sessions = dev.usher(&inside).expect_code(0).json();
    assert_eq!(sessions["items"].as_array().unwrap().len(), 1, "a seat is held inside");
    assert_eq!(seats_in_use(&dev), 0, "and released afterwards");
    dev.usher("run -- sh -c 'test -n $USHER_SESSION_TOKEN && exit 7'")
        .expect_code(7);
    dev.usher("run -- /no/such/program").expect_code(1);
    assert_eq!(seats_in_use(&dev), 0);
    let refused = dev.usher("run --license-key CODITECT-WRONG -- true").expect_code(1);
    assert!(refused.err.contains("license_key"), "{}", refused.err);
}

#[test]
fn run_leaves_the_offline_amount_of_a_meter_to_its_command() {
    let (dev, state) = (Dev::start(), directory());
    dev.usher("plan update coditect:pro --meter pages=500/month,offline=100")
        .expect_code(0);
    ended(&mut verified(&dev, &state, "-- true")).expect_code(0);
    let holds = dev.usher(&format!("license holds {} -o json", dev.fact("license_key")));
    assert_eq!(holds.expect_code(0).json()["items"], serde_json::json!([]));
}

#[test]
fn refused_run_prints_the_link_that_explains_the_refusal() {
    let dev = Dev::start();
    // `--holder` also accepts the API's spelling with underscores.
    dev.usher("plan create coditect none --seats 0 --holder user-and-fingerprint")
        .expect_code(0);
    dev.usher("plan update coditect:none --holder fingerprint")
        .expect_code(0);
    let license = dev
        .usher("license create --plan none --customer EXAMPLE-1 -o json")
        .expect_code(0);
    let key = license.json()["license_key"].as_str().unwrap().to_owned();
    let refused = dev.usher(&format!("run --license-key {key} -- true")).expect_code(1);
    let why = format!("why: {}/refused#why_", dev.fact("url"));
    assert!(refused.err.contains(&why), "{}", refused.err);
}

#[test]
fn acquire_that_is_retried_after_a_lost_answer_takes_only_one_seat() {
    let dev = Dev::start();
    let proxy = Proxy::start(dev.fact("url"), |words, before| match words {
        ACQUIRE if before < 2 => Fate::LoseAnswer,
        _ => Fate::Pass,
    });
    let mut command = dev.command("run -- true");
    assert!(command.env("USHER_URL", &proxy.url).status().unwrap().success());
    assert_eq!(proxy.count(ACQUIRE), 3);
    assert_eq!(seats_in_use(&dev), 0, "no seat was left behind");
}

#[test]
fn lost_heartbeats_do_not_lose_the_seat() {
    let (dev, state) = (Dev::start(), directory());
    let proxy = Proxy::start(dev.fact("url"), |words, before| match (words, before) {
        // None of these answers means that the seat is lost.
        (HEARTBEAT, 0) => Fate::Answer(429),
        (HEARTBEAT, 1) => Fate::Answer(500),
        (HEARTBEAT, 2) => Fate::Lose,
        _ => Fate::Pass,
    });
    let mut command = verified(&dev, &state, "-- sleep 5");
    command
        .env("USHER_URL", &proxy.url)
        .env("USHER_LICENSE_KEY", short_license(&dev, "6s"));
    let ended = command.output().unwrap();
    let printed = String::from_utf8_lossy(&ended.stderr).into_owned();
    assert!(ended.status.success() && printed.is_empty(), "{printed}");
    assert_eq!(proxy.count(ACQUIRE), 1, "it was never lost");
    assert!(proxy.count(HEARTBEAT) >= 6, "{} beats", proxy.count(HEARTBEAT));
    assert_eq!(seats_in_use(&dev), 0);
}

#[test]
fn an_expired_seat_is_acquired_again() {
    let dev = Dev::start();
    let license = short_license(&dev, "3s");
    let folder = directory();
    let log = folder.path().join("log");
    let cut_off_until = Instant::now() + Duration::from_secs(5);
    let proxy = Proxy::start(dev.fact("url"), move |words, _| match words {
        HEARTBEAT if Instant::now() < cut_off_until => Fate::Lose,
        _ => Fate::Pass,
    });
    let mut command = dev.command(&format!(
        "run -- sh -c 'until grep -q again {0}; do sleep 0.1; done'",
        log.display()
    ));
    command.env("USHER_URL", &proxy.url).env("USHER_LICENSE_KEY", license);
    let status = command.stderr(File::create(&log).unwrap()).status().unwrap();
    let printed = std::fs::read_to_string(&log).unwrap();
    assert!(status.success(), "{printed}");
    assert!(
        printed.contains("The seat was lost") && printed.contains("The seat is held again"),
        "{printed}"
    );
    assert_eq!((proxy.count(ACQUIRE), seats_in_use(&dev)), (2, 0));
}

#[test]
fn a_seat_revoked_by_an_operator_is_not_acquired_again() {
    let dev = Dev::start();
    let proxy = Proxy::start(dev.fact("url"), |_, _| Fate::Pass);
    let mut command = dev.command("run -- sleep 5");
    command
        .env("USHER_URL", &proxy.url)
        .env("USHER_LICENSE_KEY", short_license(&dev, "3s"));
    let child = command.stderr(Stdio::piped()).spawn().unwrap();
    let sessions = || dev.usher("session list -o json").expect_code(0).json();
    let session = wait_for("the session", || {
        sessions()["items"][0]["session"].as_str().map(str::to_owned)
    });
    dev.usher(&format!("session revoke {session} --reason 'it was stolen'"))
        .expect_code(0);
    let ended = child.wait_with_output().unwrap();
    let printed = String::from_utf8_lossy(&ended.stderr).into_owned();
    assert!(
        ended.status.success() && printed.contains("the command continues without it"),
        "{printed}"
    );
    assert_eq!((proxy.count(ACQUIRE), seats_in_use(&dev)), (1, 0));
}

#[test]
fn a_signal_stops_the_command_and_releases_the_seat() {
    for signal in [Signal::TERM, Signal::HUP] {
        let dev = Dev::start();
        let script = "trap \"exit 5\" TERM HUP; echo ready; while :; do sleep 0.05; done";
        let mut command = dev.command(&format!("run -- sh -c '{script}'"));
        let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
        let mut ready = String::new();
        let mut out = BufReader::new(child.stdout.take().unwrap());
        out.read_line(&mut ready).unwrap();
        assert_eq!((ready.as_str(), seats_in_use(&dev)), ("ready\n", 1));
        let pid = Pid::from_raw(i32::try_from(child.id()).unwrap()).unwrap();
        kill_process(pid, signal).unwrap();
        assert_eq!(child.wait().unwrap().code(), Some(5), "{signal:?}");
        assert_eq!(seats_in_use(&dev), 0, "{signal:?}");
    }
}

#[test]
fn a_signal_stops_waiting_for_a_seat() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", silent.local_addr().unwrap());
    let line = format!(
        "run --url {url} --license-key CODITECT-MPJTB-9D5MP-JTB9D-5MPJT-B9D5M-QXNHX --hardware-id computer-1 -- true"
    );
    let mut child = crate::usher::command(&line).spawn().unwrap();
    let asked = silent.accept().unwrap();
    crate::usher::terminate(&child);
    assert_eq!(child.wait().unwrap().code(), Some(128 + 15));
    drop(asked);
}

#[test]
fn a_200_answer_without_a_session_token_does_not_count_as_a_seat() {
    let dev = Dev::start();
    let proxy = Proxy::start(dev.fact("url"), |_, _| Fate::Answer(200));
    let refused = ended(
        dev.command("run --timeout 1s -- echo started")
            .env("USHER_URL", &proxy.url),
    )
    .expect_code(1);
    assert_eq!(refused.out, "");
}

#[test]
fn wrong_root_file_is_an_error_as_a_flag_but_only_a_warning_as_an_environment_variable() {
    let (dev, other, state) = (Dev::start(), Dev::start(), directory());
    let refused = ended(verified(&other, &state, "-- echo started").envs([
        ("USHER_URL", dev.fact("url")),
        ("USHER_LICENSE_KEY", dev.fact("license_key")),
    ]));
    assert!(refused.err.contains("root"), "{}", refused.err);
    assert_eq!((refused.expect_code(1).out.as_str(), seats_in_use(&dev)), ("", 0));
    for (root, warning) in [
        (other.fact("root_file"), "not signed under USHER_ROOT"),
        (dev.fact("root_file"), "without --root"),
    ] {
        let warned = ended(dev.command("run -- true").env("USHER_ROOT", root)).expect_code(0);
        assert!(warned.err.contains(warning), "{}", warned.err);
    }
}

#[test]
fn run_with_a_root_file_starts_offline_after_a_crash() {
    let (dev, state) = (Dev::start(), directory());
    let killed = verified(&dev, &state, "-- sh -c 'kill -9 $PPID'").status().unwrap();
    assert_eq!(killed.code(), None);
    let offline = Proxy::start(dev.fact("url"), |_, _| Fate::Lose);
    let started = ended(verified(&dev, &state, "-- echo started").env("USHER_URL", &offline.url));
    assert_eq!(started.expect_code(0).out, "started\n");
}

#[test]
fn on_lost_stop_flag_ends_the_command_and_its_children_when_the_seat_is_lost() {
    let (dev, state) = (Dev::start(), directory());
    let rest = "--on-lost stop --stop-after 1s -- sh -c '(sleep 1000 &); sleep 1000 & echo ready; wait'";
    let mut command = verified(&dev, &state, rest);
    command.env("USHER_LICENSE_KEY", short_license(&dev, "6s"));
    let mut child = command.stdout(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    assert_eq!(lines.next().unwrap().unwrap(), "ready");
    let sessions = dev.usher("session list -o json").expect_code(0).json();
    let session = sessions["items"][0]["session"].as_str().unwrap();
    dev.usher(&format!("session revoke {session} --reason stolen"))
        .expect_code(0);
    assert_eq!(child.wait().unwrap().code(), Some(75));
    assert!(lines.next().is_none(), "nothing holds the pipe open");
    dev.usher("run --stop-after 1s -- true").expect_code(64);
}

#[test]
fn wait_children_flag_keeps_the_seat_after_a_launcher_exits_until_its_child_ends() {
    let dev = Dev::start();
    let usher = env!("CARGO_BIN_EXE_usher");
    let launcher =
        format!("(while kill -0 $$ 2> /dev/null; do sleep 0.1; done; sleep 1; {usher} session list -o json) & exit 3");
    let sessions = dev
        .usher(&format!("run --wait-children -- sh -c '{launcher}'"))
        .expect_code(3)
        .json();
    assert_eq!(
        (sessions["items"].as_array().unwrap().len(), seats_in_use(&dev)),
        (1, 0)
    );
}

#[test]
fn wait_children_flag_ignores_a_child_inherited_through_exec() {
    let dev = Dev::start();
    let usher = env!("CARGO_BIN_EXE_usher");
    let inner = format!("exec {usher} run --wait-children -- echo ended > >(cat)");
    assert_eq!(
        dev.usher(&format!("run -- bash -c '{inner}'")).expect_code(0).out,
        "ended\n"
    );
}

#[test]
fn an_empty_license_key_flag_does_not_fall_back_to_the_environment() {
    Dev::start().usher("run --license-key= -- true").expect_code(64);
}

#[test]
fn arguments_need_not_be_utf_8() {
    let (dev, name) = (Dev::start(), b"M\xfcller.dwg");
    let printed = dev
        .command("run -- printf %s")
        .arg(OsStr::from_bytes(name))
        .output()
        .unwrap();
    assert_eq!(printed.stdout, name);
}
