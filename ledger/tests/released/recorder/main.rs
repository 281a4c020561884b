//! `recorder FILE` records the behavior of the `ledger` crate that it is compiled with. See ../README.md.

#![allow(clippy::print_stdout, reason = "it says what it recorded")]

mod activations;
mod asking;
mod catalogue;
mod chance;
mod cluster;
mod crowd;
mod format;
mod fourth;
mod golden;
mod history;
mod log;
mod people;
mod providers;
#[path = "../../random/mod.rs"]
mod random;
#[path = "../../script/mod.rs"]
#[allow(clippy::unwrap_used, reason = "tests may panic")]
mod script;
mod seats;
mod second;
mod sessions;
mod sharing;
mod summary;
mod third;
mod values;
mod variants;

fn main() {
    let path = std::env::args_os().nth(1).expect("usage: recorder FILE");
    let mut logs = vec![
        cluster::record_not_founded(),
        cluster::record(),
        catalogue::record(),
        people::record(),
        providers::record(),
        history::record(),
    ];
    logs.extend(seats::record());
    logs.extend(sessions::record());
    logs.extend(second::record());
    logs.push(second::record_not_founded());
    logs.extend(third::record());
    logs.extend(activations::record());
    logs.extend(sharing::record());
    logs.extend(fourth::record());
    logs.extend(golden::record());
    logs.push(crowd::record());
    logs.extend(chance::record());
    logs.push(cluster::record_upgrade());
    summary::print(&logs);
    let bytes = postcard::to_vec(&logs).expect("a record is plain data, which postcard takes");
    std::fs::write(&path, &bytes).expect("the record can be written");
    println!("{} bytes", bytes.len());
}
