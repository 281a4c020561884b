//! Studio in a terminal: a trial, a key, choosing a computer, checking now, deactivating, and activating by file.
#![expect(clippy::print_stdout, reason = "a program for a terminal")]

use std::io::{Write, stdin, stdout};
use std::time::Duration;

use usher_client::{Error, ErrorAction, Options, Seat};

/// Paste what `usher product file` prints, or use `include_str!`.
#[expect(clippy::needless_raw_string_hashes, reason = "the pasted text has quotes")]
const PRODUCT_FILE: &str = r#"{…}"#;

fn main() {
    // `typed` keeps a step that has failed, so that Enter repeats it.
    let (mut seat, mut key, mut typed) = (None, String::new(), String::new());
    while typed != "quit" {
        let failure = act(&mut typed, &mut key, &mut seat).err();
        if let Some(error) = &failure {
            println!("{}", error.user_message());
            for machine in error.machines() {
                println!("{}  {machine}", machine.id);
            }
            let next = match error.action() {
                ErrorAction::EnterKey => "Type a license key.",
                ErrorAction::ChooseComputer => "Type the id of the computer to replace.",
                ErrorAction::Renew => "Buy or renew, then press Enter; or type a license key.",
                ErrorAction::SignIn => "Type login.",
                ErrorAction::Retry => "Press Enter to try again. If this computer has no network, type file.",
                ErrorAction::ContactSupport => "Type support for a report, or a license key.",
            };
            println!("{next}");
            if error.action() == ErrorAction::EnterKey {
                key.clear();
            }
        }
        let line = ask("> ");
        if !line.is_empty() || failure.is_none_or(|error| error.action() != ErrorAction::Retry) {
            typed = line;
        }
    }
}

fn act(typed: &mut String, key: &mut String, held: &mut Option<Seat>) -> Result<(), Error> {
    let options = Options::new()
        .product_file(PRODUCT_FILE)
        .released("2026-12-01")
        .keep_key(true);
    let mut options = options.acquire_timeout(Duration::from_secs(5)).license_key(&*key);
    match (typed.as_str(), &held) {
        ("check", Some(seat)) if seat.state().is_entitled() => return seat.refresh().map(|()| about(seat)),
        ("deactivate", Some(seat)) => _ = seat.deactivate()?,
        ("" | "check" | "deactivate", _) => {}
        ("support", _) => println!("{}", options.doctor()),
        ("file", _) => {
            println!("Enter this in the portal: {}", options.borrowing()?.request()?);
            options.borrowing()?.import_file(ask("The permit's file> "))?;
        }
        ("login", _) => {
            let mut page = options.login()?;
            println!("Open {} and compare the code {}.", page.url(), page.code());
            page.wait(Duration::from_secs(300))?;
        }
        _ if typed.starts_with("act_") => options = options.replace(&*typed),
        _ => key.clone_from(typed),
    }
    if !typed.starts_with("act_") {
        typed.clear();
    }
    about(held.insert(options.license_key(&*key).acquire()?));
    key.clear();
    Ok(())
}

fn about(seat: &Seat) {
    match seat.license() {
        Some(about) if !seat.is_trial() => {
            let (name, plan) = (
                about.licensee.unwrap_or("you".into()),
                about.plan_name.unwrap_or_default(),
            );
            let in_use = match about.seats_in_use.zip(about.seats) {
                Some((in_use, 10_000_000..)) => format!(", {in_use} of unlimited in use"),
                Some((in_use, seats)) => format!(", {in_use} of {seats} in use"),
                None => String::new(),
            };
            println!("Licensed to {name}: {plan}{in_use}.");
        }
        _ => println!("Trial: {} days left.", seat.days_left().unwrap_or(0)),
    }
    for warning in seat.warnings() {
        println!("{warning}");
    }
    println!("Type a license key, check, deactivate or quit.");
}

fn ask(question: &str) -> String {
    print!("{question}");
    let line = stdout().flush().ok().and_then(|()| stdin().lines().next()?.ok());
    line.map_or_else(|| "quit".to_owned(), |line| line.trim().to_owned())
}
