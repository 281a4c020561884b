//! Activations through the Rust interface and its fake server. `make conformance` tests what all SDKs share.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use std::fs;
use std::net::TcpListener;
use std::time::{Duration, Instant, UNIX_EPOCH};

use usher_client::testing::{FakeUsher, ManualClock, OfflineFor};
use usher_client::{ErrorKind, Options, Seat, State};

/// Much longer than necessary, so that a test fails only if the client hangs.
const DEADLINE: Duration = Duration::from_secs(60);
const DAY: Duration = Duration::from_hours(24);

fn server(offline_for: OfflineFor) -> FakeUsher {
    let server = FakeUsher::start().unwrap();
    server.use_activations(offline_for);
    server
}

fn code(options: &Options) -> String {
    options.acquire().unwrap_err().code().to_owned()
}

fn next_change(seat: &Seat) -> (State, Option<String>) {
    let change = seat.next_event(DEADLINE).unwrap();
    (change.state, change.reason.map(|reason| reason.code().to_owned()))
}

#[test]
fn a_permit_works_offline_until_it_expires_and_is_renewed_when_the_server_returns() {
    let server = server(OfflineFor::Time(30 * DAY));
    let activation = server.options().acquire().unwrap().activation();
    assert_eq!(server.seats_in_use(), 1);
    server.set_reachable(false);
    server.clock().advance(29 * DAY);
    let seat = server.options().acquire().unwrap();
    assert_eq!((seat.activation(), seat.session()), (activation, None));
    assert_eq!(next_change(&seat), (State::Active, None));
    server.clock().advance(DAY);
    assert_eq!(next_change(&seat), (State::Lost, Some("PERMIT_EXPIRED".to_owned())));
    assert_eq!(seat.check().unwrap_err().code(), "PERMIT_EXPIRED");
    server.set_reachable(true);
    server.clock().advance(DAY);
    assert_eq!(next_change(&seat), (State::Active, None));
}

#[test]
fn time_that_a_closed_program_has_used_is_not_restored() {
    let server = server(OfflineFor::Time(30 * DAY));
    let seat = server.options().acquire().unwrap();
    let began = seat.last_contact().unwrap().duration_since(UNIX_EPOCH).unwrap();
    server.set_reachable(false);
    server.clock().advance(31 * DAY);
    seat.release_within(Duration::ZERO);
    server.clock().set_wall(began.as_secs_f64());
    server.clock().reboot(Duration::ZERO);
    assert_eq!(code(&server.options()), "CLOCK_TAMPERED");
}

#[test]
fn an_endless_permit_outlives_the_certificate_and_survives_one_new_part() {
    let server = server(OfflineFor::Forever);
    let on = |ids: [&str; 3]| server.options().hardware(ids.map(Some));
    assert_eq!(on(["system", "disk", "card"]).acquire().unwrap().offline_until(), None);
    server.set_reachable(false);
    server.clock().advance(20_000 * DAY);
    assert_eq!(
        on(["system", "new disk", "card"]).acquire().unwrap().state(),
        State::Active
    );
    assert_eq!(code(&on(["system", "new disk", "new card"])), "CONNECTION_FAILED");
}

#[test]
fn a_replaced_machine_stops_at_its_next_check_and_a_deactivated_one_frees_its_seat() {
    let (server, directory) = (server(OfflineFor::Forever), tempfile::tempdir().unwrap());
    let old = server.options().acquire().unwrap();
    let new = server
        .options()
        .hardware_id("the-new-machine")
        .state_dir(directory.path());
    let machines = new.acquire().unwrap_err().machines();
    assert_eq!(
        (&machines, Some(machines[0].id.clone())),
        (&new.machines().unwrap(), old.activation())
    );
    drop(new.clone().replace(&machines[0].id).acquire().unwrap());
    assert_eq!(next_change(&old), (State::Active, None));
    server.clock().advance(2 * DAY);
    assert_eq!(next_change(&old), (State::Lost, Some("ACTIVATION_ENDED".to_owned())));
    assert_eq!(
        (new.deactivate(), new.deactivate(), server.seats_in_use()),
        (Ok(true), Ok(false), 0)
    );
}

#[test]
fn an_ended_activation_is_activated_again_by_the_next_start() {
    let server = server(OfflineFor::Time(DAY));
    let first = server.options().acquire().unwrap().activation().unwrap();
    server.end_activation(&first);
    server.clock().advance(2 * DAY);
    assert_ne!(server.options().acquire().unwrap().activation().unwrap(), first);
}

#[test]
fn a_build_that_is_too_new_does_not_start_but_a_covered_build_does() {
    for has_activations in [true, false] {
        let server = FakeUsher::start().unwrap();
        if has_activations {
            server.use_activations(OfflineFor::Forever);
        }
        // 2021-01-01, 00:00 UTC.
        server.set_updates_until(UNIX_EPOCH + 18_628 * DAY);
        let build = |date| server.options().released(date);
        let seat = build("2021-01-01").acquire().unwrap();
        assert_eq!(
            (seat.covers("2021-01-01"), seat.covers("2021-01-02")),
            (Ok(true), Ok(false))
        );
        for is_reachable in [true, false] {
            server.set_reachable(is_reachable);
            assert_eq!(
                build("2021-01-02").acquire().unwrap_err().kind(),
                ErrorKind::UpdatesEnded
            );
        }
        assert!(build("2021-01-01").acquire().unwrap().state().is_entitled());
    }
}

#[test]
fn a_trial_counts_its_days_and_the_key_of_a_purchase_is_kept() {
    let server = server(OfflineFor::Time(30 * DAY));
    let entered = server.options().product("coditect").keep_key(true);
    let bare = entered.clone().license_key("");
    assert_eq!(code(&bare), "KEY_REQUIRED");
    let shipped = bare.clone().trial_key(FakeUsher::TRIAL_KEY);
    let trial = shipped.acquire().unwrap();
    server.clock().advance(DAY / 2);
    assert_eq!(
        (trial.is_trial(), trial.days_left(), trial.is_overdue()),
        (true, Some(14), false)
    );
    drop(trial);
    server.clock().advance(14 * DAY);
    assert_eq!(code(&shipped), "LICENSE_EXPIRED");
    drop(entered.acquire().unwrap());
    assert_eq!(bare.machines().unwrap().len(), 1);
    bare.forget_key().unwrap();
    assert_eq!(bare.machines().unwrap_err().code(), "KEY_REQUIRED");
    server.set_reachable(false);
    assert!(!shipped.acquire().unwrap().is_trial());
}

#[test]
fn a_silent_server_delays_no_start_and_at_most_one_close_a_day() {
    let server = server(OfflineFor::Forever);
    drop(server.options().acquire().unwrap());
    server.clock().advance(3 * DAY);
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let options = server
        .options()
        .url(format!("http://{}", silent.local_addr().unwrap()))
        .timeout(10 * DEADLINE);
    let run = || {
        let begun = Instant::now();
        drop(options.acquire().unwrap());
        begun.elapsed()
    };
    assert!((Duration::from_secs(2)..DEADLINE).contains(&run()));
    let quickest = (0..3).map(|_| run()).min().unwrap();
    assert!(quickest < Duration::from_secs(2), "{quickest:?}");
}

#[test]
fn the_error_for_a_wrong_option_names_the_option() {
    let server = server(OfflineFor::Forever);
    for (name, value) in [
        ("released", "2027-02-30"),
        ("released", "20270101"),
        ("released", "2027-01-01\r\nX: y"),
        ("replace", "my laptop"),
        ("trial_key", "two\nlines of text\u{0}"),
        ("keep_key", "true"),
    ] {
        let mut options = server.options();
        options.set(name, value).unwrap();
        let error = options.acquire().unwrap_err();
        assert!(
            error.code() == "CONFIGURATION" && error.message().contains(name),
            "{name}: {error}"
        );
    }
}

#[test]
fn a_high_water_mark_just_saved_by_another_process_is_not_a_reboot() {
    let server = server(OfflineFor::Time(DAY / 2));
    let [own, other] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let options = server.options().state_dir(own.path());
    let began = options.acquire().unwrap().last_contact().unwrap();
    server.set_reachable(false);
    let mut names = fs::read_dir(&own)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let name = names
        .find(|name| name.starts_with("permit-") && name.contains(".json"))
        .unwrap();
    let (file, later_file) = (own.path().join(&name), other.path().join(&name));
    fs::copy(&file, &later_file).unwrap();
    let wall = began.duration_since(UNIX_EPOCH).unwrap().as_secs_f64();
    let later = ManualClock::at(wall + 10.0, DAY.as_secs_f64() + 10.0, "boot");
    drop(options.clone().state_dir(other.path()).clock(&later).acquire().unwrap());

    // The seat waits for the lock, while time passes and the other process saves.
    let lock = fs::File::create(file.with_extension("lock")).unwrap();
    lock.lock().unwrap();
    let seat = options.acquire().unwrap();
    std::thread::sleep(Duration::from_millis(200));
    server.clock().advance(Duration::from_secs(11));
    fs::rename(later_file, file).unwrap();
    drop((lock, seat));
    assert_eq!(options.acquire().unwrap().state(), State::Active);
}

#[test]
fn a_second_new_part_ends_the_activation() {
    let server = server(OfflineFor::Time(DAY));
    let on = |ids: [&str; 3]| server.options().hardware(ids.map(Some));
    let activation = on(["system", "disk", "card"]).acquire().unwrap().activation();
    // Each start finds a permit that has run out, and so waits for its check.
    server.clock().advance(2 * DAY);
    assert_eq!(
        on(["system", "new disk", "card"]).acquire().unwrap().activation(),
        activation
    );
    server.clock().advance(2 * DAY);
    assert_eq!(code(&on(["system", "new disk", "new card"])), "SEAT_LIMIT_REACHED");
}

#[test]
fn a_permit_that_the_server_does_not_recognize_does_not_ask_for_a_login() {
    let server = server(OfflineFor::Time(DAY));
    let options = server.options().product("coditect");
    drop(options.acquire().unwrap());
    server.clock().advance(2 * DAY);
    server.refuse(401, "TOKEN_INVALID");
    let error = options.license_key("").acquire().unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Refused);
    assert!(error.advice().contains("enter the license key"), "{error}");
}

#[test]
fn an_expired_permit_reports_the_remedy_of_its_failed_check() {
    let server = server(OfflineFor::Time(DAY));
    drop(server.options().acquire().unwrap());
    server.clock().advance(2 * DAY);
    server.refuse(500, "INTERNAL");
    let error = server.options().acquire().unwrap_err();
    assert_eq!(error.code(), "PERMIT_EXPIRED");
    assert!(error.remedy().starts_with("Try again soon."), "{error}");
    server.set_reachable(false);
    let error = server.options().acquire().unwrap_err();
    assert!(error.message().contains("The last check failed: "), "{error}");
    assert_eq!(error.remedy(), "Connect to the license server once.");
}
