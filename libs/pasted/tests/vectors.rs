//! The readers return the results of the test vectors that all SDKs share.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use pasted::{Fault, LicenseKey, addresses, decode, document, license_key, name, token};
use proptest::prelude::*;
use serde_json::{Value, json};

fn cases() -> Vec<Value> {
    let vectors: Value =
        serde_json::from_str(include_str!("../../../tests/vectors/pasted-text.json")).expect("the vectors are JSON");
    vectors["cases"].as_array().expect("a list of cases").clone()
}

fn read(case: &Value) -> Option<Result<Value, Fault>> {
    let input = case["input"].as_str().unwrap_or_default();
    Some(match case["kind"].as_str()? {
        "license_key" => license_key(input).map(|key| json!(key.as_str())),
        "token" => token(input).map(|token| json!(token.as_str())),
        "addresses" => addresses(input).map(|addresses| json!(addresses)),
        "name" => Ok(json!(name(input))),
        "document" => Ok(json!(document(input))),
        "file" => {
            let bytes = STANDARD.decode(case["input_base64"].as_str()?).expect("base64");
            decode(&bytes, None).map(|text| json!(text.as_str()))
        }
        // Tested separately, because the tests must set the home directory.
        "path" => return None,
        other => panic!("no reader for {other}"),
    })
}

#[test]
fn text_matches_the_shared_vectors() {
    for case in cases() {
        let Some(read) = read(&case) else { continue };
        let read = read.map_err(|fault| fault.name());
        let expected = case["error"].as_str().map_or_else(|| Ok(case["result"].clone()), Err);
        assert_eq!(read, expected, "{}: {}", case["kind"], case["name"]);
    }
}

#[test]
fn a_key_with_matching_check_digits_is_recognised_as_an_usher_key() {
    let normal = "CODITECT-7K3M9-4QZXT-1V8NR-C2H6B-W5DJE-1EM9F";
    for case in cases().iter().filter(|case| case["kind"] == "license_key") {
        let key = LicenseKey::parse(case["input"].as_str().expect("a text"));
        assert_eq!(key.is_ok(), case["result"] == normal, "{}", case["name"]);
    }
}

proptest! {
    #[test]
    fn reading_a_result_again_returns_it_unchanged(text in "\\PC{0,40}") {
        if let Ok(key) = license_key(&text) {
            prop_assert_eq!(license_key(&key), Ok(key.clone()));
        }
        if let Ok(token) = token(&text) {
            prop_assert_eq!(pasted::token(&token), Ok(token.clone()));
        }
        prop_assert_eq!(name(name(&text)), name(&text));
        prop_assert_eq!(pasted::email(&pasted::email(&text)), pasted::email(&text));
    }

    #[test]
    fn no_input_makes_a_reader_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
        let _ = decode(&bytes, None);
        let _ = pasted::pem(&bytes, pasted::Wanted::Certificate);
        let _ = pasted::pem(&bytes, pasted::Wanted::Key);
    }
}
