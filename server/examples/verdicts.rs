//! The Rust side of `tests/verifiers`, which compares it with the verifiers in Python.
//!
//! The argument is the text of the root file. Each input is a line of JSON, followed by the bytes of an export if it
//! announces one. Each output is a line: `valid`, or the reason for the rejection.

use std::io::{self, BufRead, Read, Write};

use anyhow::Context;
use serde::Deserialize;
use trust::{Expectations, FingerprintHash, RootSet, Seq, UnixSeconds};
use usher_reports::audit_export::{self, SignedTreeHead};

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Input {
    Token {
        token: String,
        chain: Vec<String>,
        now: u64,
        product: String,
        hardware_id: String,
        seq_min: u64,
    },
    Grant {
        file: String,
        now: u64,
    },
    Export {
        bytes: usize,
        earlier: Vec<SignedTreeHead>,
    },
}

fn main() -> anyhow::Result<()> {
    let roots = RootSet::parse(&std::env::args().nth(1).context("give the text of the root file")?)?;
    let (mut input, mut output, mut line) = (io::stdin().lock(), io::stdout().lock(), String::new());
    while input.read_line(&mut line)? > 0 {
        let reason = rejection(serde_json::from_str(&line)?, &mut input, &roots)?;
        writeln!(output, "{}", reason.as_deref().unwrap_or("valid"))?;
        line.clear();
    }
    Ok(())
}

fn rejection(input: Input, rest: &mut impl Read, roots: &RootSet) -> anyhow::Result<Option<String>> {
    Ok(match input {
        Input::Token {
            token,
            chain,
            now,
            product,
            hardware_id,
            seq_min,
        } => {
            let expected = Expectations {
                now: UnixSeconds::new(now),
                product: Some(product.parse()?),
                fingerprint: Some(FingerprintHash::of(&hardware_id)),
                seq_min: Some(Seq::new(seq_min)),
            };
            let error = trust::verify_session(&token, &chain, roots, &expected).err();
            error.map(|error| error.reason().to_owned())
        }
        Input::Grant { file, now } => {
            let error = trust::verify_grant(&file, roots, UnixSeconds::new(now)).err();
            error.map(|error| error.reason().to_owned())
        }
        Input::Export { bytes, earlier } => {
            let mut export = vec![0; bytes];
            rest.read_exact(&mut export)?;
            let error = audit_export::verify(&export[..], roots, &earlier, drop).err();
            error.map(|error| error.to_string())
        }
    })
}
