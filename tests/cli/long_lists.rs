//! Lists that are too long to be read at once.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;

use serde_json::{Value, json};

use crate::usher::{Ended, usher};

/// Lists the customers of a server that answers with 26 full pages, and then with a last page or an error.
fn list(options: &str, is_complete: bool) -> Ended {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    std::thread::spawn(move || {
        for (page, stream) in (0..=26).zip(listener.incoming()) {
            let mut stream = stream.unwrap();
            BufReader::new(&stream)
                .lines()
                .find(|line| line.as_ref().unwrap().is_empty());
            let (status, body) = match page {
                ..26 => (
                    200,
                    json!({"items": vec![json!({"name": "Acme"}); 200], "next_cursor": "more"}),
                ),
                _ if is_complete => (200, json!({"items": [], "next_cursor": null})),
                _ => (403, json!({"status": 403, "code": "FORBIDDEN"})),
            };
            let head = "Content-Type: application/json\r\nConnection: close";
            write!(stream, "HTTP/1.1 {status} -\r\n{head}\r\n\r\n{body}").unwrap();
        }
    });
    let token = format!("usher_{}", "0".repeat(32));
    usher(&format!(
        "customer list {options} --url http://{address} --token {token}"
    ))
}

#[test]
fn a_long_list_is_written_in_parts_and_fails_if_it_is_incomplete() {
    for options in ["--csv", "--all"] {
        assert_eq!(list(options, true).expect_code(0).out.lines().count(), 5_201);
        let cut = list(options, false).expect_code(1);
        assert_eq!(cut.out.lines().count(), 5_001);
        assert!(cut.err.contains("The list is incomplete"), "{}", cut.err);
    }
    let whole = list("--all -o json", true).expect_code(0).json();
    assert_eq!(whole["items"].as_array().unwrap().len(), 5_200);
    let cut = list("--all -o json", false).expect_code(1);
    assert!(serde_json::from_str::<Value>(&cut.out).is_err());
}
