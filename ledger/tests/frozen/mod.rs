//! Freezes the encoding of everything that is stored or sent: log entries, answers, rows and audit leaves.
//!
//! `frozen/*.hex` has one line for each variant: its name and the bytes of an example. Never change or remove a line,
//! because existing data directories contain these bytes.
//! `UPDATE_FROZEN=1 cargo test --workspace --test ledger frozen` adds lines for new variants.

#[path = "../released/recorder/variants.rs"]
mod variants;

use std::collections::BTreeMap;
use std::fmt::{Debug, Write};
use std::fs;
use std::path::PathBuf;

use ledger::row::{Row, Table};
use serde::Serialize;
use serde::de::DeserializeOwned;
use variants::variants;

use crate::examples;
use crate::examples::variant_name;

/// Examples by name, each with its bytes.
type Examples = Vec<(String, Vec<u8>)>;

#[test]
fn the_bytes_of_commands_are_frozen() {
    check_file("commands", &encoded(examples::distinct_commands()));
    check_every_variant_is_there(&examples::commands());
}

#[test]
fn the_bytes_of_entries_are_frozen() {
    check_file("entries", &encoded(examples::entries()));
    check_file("actors", &encoded(examples::actors()));
    check_every_variant_is_there(&examples::actors());
}

#[test]
fn the_bytes_of_outcomes_are_frozen() {
    check_file("outcomes", &encoded(examples::outcomes()));
    check_every_variant_is_there(&examples::outcomes());
    check_file("applied", &encoded(examples::applied()));
}

#[test]
fn the_bytes_of_rejections_are_frozen() {
    check_file("rejections", &encoded(examples::rejections()));
    check_every_variant_is_there(&examples::rejections());
}

#[test]
fn the_bytes_of_the_small_enums_are_frozen() {
    check_small("kinds", examples::kinds());
    check_small("offline_modes", examples::offline_modes());
    check_small("holder_policies", examples::holder_policies());
    check_small("entitlements", examples::entitlement_values());
    check_small("license_statuses", examples::license_statuses());
    check_small("end_causes", examples::end_causes());
    check_small("scopes", examples::scopes());
    check_small("roles", examples::roles());
    check_small("provider_kinds", examples::provider_kinds());
    check_small("refusals", examples::refusals());
    check_small("histories", examples::histories());
    check_small("user_token_steps", examples::user_token_steps());
    check_small("epoch_causes", examples::epoch_causes());
    check_small("first_nodes", examples::first_nodes());
    check_small("acquirers", examples::machines::acquirers());
    check_small("details", examples::machines::details());
    check_small("writes", examples::activations::writes());
    check_small("movers", examples::activations::movers());
    check_small("deactivations", examples::activations::deactivations());
    check_small("old_keys", examples::old_keys());
    check_small("license_changes", examples::documents::license_changes());
    check_small("license_actions", examples::documents::license_actions());
    check_small("plan_settings", examples::lists::plan_settings());
    check_small("license_settings", examples::lists::license_settings());
    check_small("counters", examples::sharing::counters());
    check_small("countings", examples::sharing::countings());
    check_small("tenures", examples::sharing::tenures());
    check_small("turns", examples::sharing::turns());
    check_small("departures", examples::sharing::departures());
    check_small("unit_changes", examples::sharing::unit_changes());
    check_small("effects", examples::sharing::effects());
    check_small("pers", examples::sharing::pers());
    check_small("subjects", examples::sharing::subjects());
    check_small("periods", examples::meters::periods());
    check_small("meter_changes", examples::meters::changes());
    check_small("meter_events", examples::meters::events());
    check_small("statements", examples::sales::statements());
    check_small("sellers", examples::sales::SELLERS.into());
    check_small("paid_for", examples::sales::PAID_FOR.into());
    check_small("given_updates", examples::sales::GIVEN_UPDATES.into());
    check_small("causes", ledger::sale::Cause::ALL.into());
}

#[test]
fn the_bytes_of_audit_leaves_are_frozen() {
    check_file("audit_events", &encoded(examples::audit_events()));
    check_every_variant_is_there(&examples::audit_events());
    check_file("audit_leaves", &encoded(examples::audit_leaves()));
    check_every_variant_is_there(&examples::audit_leaves());
}

#[test]
fn the_bytes_of_rows_are_frozen() {
    let rows = [
        examples::rows(),
        examples::activations::rows().into(),
        examples::lists::rows().into(),
        examples::meters::rows().into(),
        examples::sales::rows().into(),
        examples::site::rows_with_meters().into(),
    ]
    .concat();
    for table in Table::ALL {
        assert!(
            rows.iter().any(|row| row.key().table() == table),
            "no example of a row in {table}"
        );
    }
    let mut lines = Examples::new();
    for row in rows {
        let table = row.key().table();
        assert_eq!(Row::decode(table, &row.encode()).unwrap(), row);
        lines.push((format!("{table}.key"), row.key().to_bytes().to_vec()));
        lines.push((format!("{table}.row"), row.encode()));
    }
    check_file("rows", &lines);
}

#[test]
fn the_numbers_of_tables_are_frozen() {
    let lines = Table::ALL
        .iter()
        .map(|table| (table.name().to_owned(), vec![table.number()]))
        .collect();
    check_file("tables", &lines);
}

fn check_small<T: Serialize + DeserializeOwned + Debug + PartialEq>(file: &str, examples: Vec<T>) {
    let named: Vec<_> = examples
        .into_iter()
        .map(|example| (variant_name(&example), example))
        .collect();
    check_every_variant_is_there(&named);
    check_file(file, &encoded(named));
}

fn encoded<N: ToString, T: Serialize + DeserializeOwned + Debug + PartialEq>(examples: Vec<(N, T)>) -> Examples {
    let encode = |(name, example): (N, T)| {
        let bytes = postcard::to_vec(&example).unwrap();
        assert_eq!(postcard::from_bytes::<T>(&bytes).unwrap(), example);
        (name.to_string(), bytes)
    };
    examples.into_iter().map(encode).collect()
}

/// Checks that every variant of an enum has an example. The first encoded byte of an enum is its variant's number.
fn check_every_variant_is_there<N, T: Serialize + DeserializeOwned>(examples: &[(N, T)]) {
    let number = |(_, example): &(N, T)| usize::from(postcard::to_vec(example).unwrap()[0]);
    let names = variants::<T>();
    let present: Vec<_> = examples.iter().map(|example| names[number(example)]).collect();
    assert_eq!(present, names, "one example for each variant, in their order");
}

fn check_file(file: &str, examples: &Examples) {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(format!("tests/frozen/{file}.hex"));
    let mut text = fs::read_to_string(&path).unwrap_or_default();
    let frozen: BTreeMap<String, String> = text
        .lines()
        .map(|line| line.split_once(' ').unwrap())
        .map(|(name, hex)| (name.to_owned(), hex.to_owned()))
        .collect();
    let is_update = std::env::var_os("UPDATE_FROZEN").is_some();
    let mut named = 0;
    for (name, bytes) in examples {
        match frozen.get(name) {
            Some(hex) => assert_eq!(
                &to_hex(bytes),
                hex,
                "{name} in {file}: stored data has the right-hand bytes"
            ),
            None if is_update => writeln!(text, "{name} {}", to_hex(bytes)).unwrap(),
            None => panic!("{name} is not in {}; see the head of this test", path.display()),
        }
        named += 1;
    }
    if is_update {
        fs::write(&path, text).unwrap();
    } else {
        assert_eq!(named, frozen.len(), "{file}: a line without its example");
    }
}

/// Encodes bytes in hexadecimal. An empty slice becomes a dash.
fn to_hex(bytes: &[u8]) -> String {
    if bytes.is_empty() {
        return "-".to_owned();
    }
    bytes.iter().fold(String::new(), |mut text, byte| {
        write!(text, "{byte:02x}").unwrap();
        text
    })
}
