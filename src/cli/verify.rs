//! `usher verify`: checks a session token or a permit offline, as every client does.

use std::io::Read;
use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow, bail};
use clap::Args;
use jiff::Timestamp;
use raft::platform::{Clock, SystemClock};
use serde_json::{Value, json};
use trust::{
    EntitlementValue, Expectations, FingerprintHash, OfflineMode, PermitClaims, PermitExpectations, ProductCode,
    RootSet, SessionClaims, UnixSeconds, VerifiedSession, read_permit_unverified, verify_permit, verify_session,
};
use usher_node::keys::{chain_of, read_chain};
use zeroize::Zeroizing;

use super::Answered;
use super::failure::Failure;
use super::output::{Cell, Output, Style};
use super::parse::{self, at};
use crate::client::api::{Acquired, Object};

/// The maximum size of the input, larger than any token with its chain.
const INPUT_BYTES_MAX: u64 = 256 * 1024;

/// Check a session token or a permit offline
///
/// Checks that a server certified by the vendor issued the token, and that it is still valid. The input is the response
/// to an acquire or a heartbeat, which contains the token and its certificate chain. You also need the vendor's root
/// file and, for a token alone, --chain. Exit codes: 0 if the token is genuine and valid, including its offline grace;
/// 1 otherwise.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher verify answer.json --root vendor-root.json      the JSON response to an acquire
  curl … | usher verify - --root vendor-root.json
  usher verify eyJhbGci… --chain chain.json --root vendor-root.json --product coditect")]
pub(super) struct Verify {
    /// The JSON response to an acquire or a heartbeat: FILE, @FILE, or - for standard input; or a TOKEN with --chain
    #[arg(value_name = "FILE|-|TOKEN")]
    token: String,

    /// The vendor's root file; get it from the vendor, never from the server
    #[arg(long, env = "USHER_ROOT", value_name = "FILE", value_parser = parse::path())]
    root: PathBuf,

    /// The certificate chain, if it is not in the response: JSON, or one certificate per line
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    chain: Option<PathBuf>,

    /// The product that the token must be for
    #[arg(long, value_name = "CODE")]
    product: Option<ProductCode>,

    /// The hardware id with which the seat must have been acquired
    #[arg(long, value_name = "ID")]
    hardware_id: Option<String>,

    /// Check the token at this time instead of now
    #[arg(long, value_name = "TIME", value_parser = parse::begin)]
    at: Option<Timestamp>,
}

/// A token, and the certificate chain from the same input.
struct Found {
    token: String,
    chain: Option<Vec<String>>,
}

/// The validity of a genuine token at some time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Standing {
    Early,
    Good,
    InGrace,
    Ended,
}

impl Verify {
    pub(super) fn run(self, output: Output) -> Answered {
        let now = match self.at {
            Some(at) => u64::try_from(at.as_second()).context("--at: a time before 1970")?,
            None => SystemClock.unix_ms() / 1_000,
        };
        let roots = read_text(&self.root).context("--root")?;
        let roots =
            RootSet::parse(&pasted::document(&roots)).with_context(|| format!("--root: {}", self.root.display()))?;
        let found = find(&self.token)?;
        let chain = match &self.chain {
            Some(path) => read_chain(&read_text(path).context("--chain")?).context("--chain")?,
            None => found.chain.context(
                "the token has no certificate chain: use the complete JSON response to acquire or heartbeat, or give the \
                     certificates with --chain FILE",
            )?,
        };
        if read_permit_unverified(&found.token).is_ok() {
            return self.permit(output, &found.token, &chain, &roots, UnixSeconds::new(now));
        }
        let expectations = Expectations {
            now: UnixSeconds::new(now),
            product: self.product.clone(),
            fingerprint: self.hardware_id.as_deref().map(FingerprintHash::of),
            seq_min: None,
        };
        let verified = verify_session(&found.token, &chain, &roots, &expectations);
        let verified = verified.context("the token is not valid")?;
        let standing = Standing::of(&verified.claims, now);
        output.answer(&for_programs(&verified, standing), |page| {
            let (style, words) = standing.in_words(&verified.claims);
            let mut lines = vec![("token", Cell::new(words).styled(style))];
            lines.extend(for_people(&verified));
            page.details(&lines)
        })?;
        match standing {
            Standing::Good | Standing::InGrace => Ok(()),
            Standing::Early | Standing::Ended => Err(Failure::Code(1)),
        }
    }

    fn permit(&self, output: Output, permit: &str, chain: &[String], roots: &RootSet, now: UnixSeconds) -> Answered {
        if self.hardware_id.is_some() {
            return Err(Failure::Usage(
                "--hardware-id: a permit is bound to hardware that only its computer can measure".to_owned(),
            ));
        }
        let expectations = PermitExpectations {
            product: self.product.as_ref(),
            ..PermitExpectations::at(now)
        };
        let claims = verify_permit(permit, chain, roots, &expectations).context("the permit is not valid")?;
        let (standing, style, words) = match claims.expires_at {
            None => (Standing::Good, Style::Good, "genuine, endless".to_owned()),
            Some(end) if now < end => (Standing::Good, Style::Good, format!("genuine, valid until {}", at(end))),
            Some(end) => (
                Standing::Ended,
                Style::Bad,
                format!("genuine, but expired at {}", at(end)),
            ),
        };
        output.answer(
            &json!({"verified": true, "standing": standing.word(), "claims": claims}),
            |page| {
                let mut lines = vec![("permit", Cell::new(words).styled(style))];
                lines.extend(permit_for_people(&claims));
                page.details(&lines)
            },
        )?;
        if standing == Standing::Good {
            Ok(())
        } else {
            Err(Failure::Code(1))
        }
    }
}

impl Standing {
    fn of(claims: &SessionClaims, now: u64) -> Self {
        match now {
            _ if now + trust::CLOCK_TOLERANCE.get() < claims.issued_at.get() => Self::Early,
            _ if now < claims.expires_at.get() => Self::Good,
            _ if now < claims.grace_ends_at.get() => Self::InGrace,
            _ => Self::Ended,
        }
    }

    const fn word(self) -> &'static str {
        match self {
            Self::Early => "early",
            Self::Good => "good",
            Self::InGrace => "grace",
            Self::Ended => "ended",
        }
    }

    fn in_words(self, claims: &SessionClaims) -> (Style, String) {
        let (expires, grace) = (at(claims.expires_at), at(claims.grace_ends_at));
        match self {
            Self::Early => (
                Style::Bad,
                format!("genuine, but issued later, at {}", at(claims.issued_at)),
            ),
            Self::Good => (Style::Good, format!("genuine, valid until {expires}")),
            Self::InGrace => (
                Style::Warning,
                format!("genuine, in offline grace since {expires} until {grace}"),
            ),
            Self::Ended => (Style::Bad, format!("genuine, but expired at {grace}")),
        }
    }
}

const fn mode(mode: OfflineMode) -> &'static str {
    match mode {
        OfflineMode::Strict => "strict",
        OfflineMode::Lenient => "lenient",
        OfflineMode::Reserved => "reserved",
    }
}

fn entitlement((name, value): (&String, &EntitlementValue)) -> String {
    match value {
        EntitlementValue::Granted => name.clone(),
        EntitlementValue::Integer(number) => format!("{name}={number}"),
        EntitlementValue::Text(text) => format!("{name}={text}"),
    }
}

fn for_people(
    VerifiedSession {
        claims, chain, usage, ..
    }: &VerifiedSession,
) -> Vec<(&'static str, Cell)> {
    let named: Vec<_> = usage
        .named
        .iter()
        .map(|(name, count)| format!("{name}={count}"))
        .collect();
    let certificate = chain.leaf();
    vec![
        ("product", Cell::new(claims.product.to_string())),
        ("plan", Cell::new(claims.plan.to_string())),
        ("license", Cell::new(claims.license.to_string())),
        ("customer", Cell::new(claims.customer.to_string())),
        ("session", Cell::new(claims.session.to_string())),
        ("seq", Cell::new(claims.seq.to_string())),
        ("issued", Cell::new(at(claims.issued_at))),
        ("expires", Cell::new(at(claims.expires_at))),
        ("grace ends", Cell::new(at(claims.grace_ends_at))),
        ("offline", Cell::new(mode(claims.offline))),
        ("heartbeat", Cell::new(parse::seconds_text(claims.heartbeat.get()))),
        (
            "entitlements",
            Cell::new(
                claims
                    .entitlements
                    .iter()
                    .map(entitlement)
                    .collect::<Vec<_>>()
                    .join(", "),
            ),
        ),
        ("use", Cell::new(named.join(", "))),
        (
            "serves",
            Cell::new(if usage.adds_up { "one process at a time" } else { "" }),
        ),
        ("cluster", Cell::new(certificate.cluster.to_string())),
        (
            "certified by",
            Cell::new(chain.certificates().next().unwrap_or(certificate).issuer.to_string()),
        ),
        ("certified until", Cell::new(at(certificate.limits.expires_at))),
    ]
}

fn permit_for_people(claims: &PermitClaims) -> [(&'static str, Cell); 9] {
    let date = |date: Option<UnixSeconds>| Cell::new(date.map_or_default(at));
    let entitlements: Vec<_> = claims.entitlements.iter().map(entitlement).collect();
    [
        ("product", Cell::new(claims.product.to_string())),
        ("plan", Cell::new(claims.plan.to_string())),
        ("license", Cell::new(claims.license.to_string())),
        ("activation", Cell::new(claims.activation.to_string())),
        ("issued", date(Some(claims.issued_at))),
        (
            if claims.is_trial { "trial ends" } else { "license ends" },
            date(claims.ends_at),
        ),
        ("updates until", date(claims.updates_until)),
        ("entitlements", Cell::new(entitlements.join(", "))),
        ("cluster", Cell::new(claims.cluster.to_string())),
    ]
}

fn for_programs(
    VerifiedSession {
        claims, chain, usage, ..
    }: &VerifiedSession,
    standing: Standing,
) -> Value {
    let chain: Vec<_> = chain.certificates().collect();
    let mut claims = json!(claims);
    for (name, value) in json!(usage).as_object().into_iter().flatten() {
        claims[name] = value.clone();
    }
    json!({"verified": true, "standing": standing.word(), "claims": claims, "certificates": chain})
}

/// The text on standard input.
pub(super) fn standard_input() -> anyhow::Result<Zeroizing<String>> {
    let mut bytes = Vec::new();
    std::io::stdin()
        .take(INPUT_BYTES_MAX)
        .read_to_end(&mut bytes)
        .context("standard input")?;
    pasted::decode(&bytes, None).map_err(|fault| anyhow!("standard input {fault}"))
}

fn find(given: &str) -> anyhow::Result<Found> {
    if given == "-" {
        return read_found(&standard_input()?).context("standard input");
    }
    let path = given.strip_prefix('@');
    if path.is_none() && given.split('.').count() == 3 && !Path::new(given).exists() {
        return read_found(given);
    }
    let path = pasted::path(path.unwrap_or(given));
    read_found(&read_text(&path)?).with_context(|| path.display().to_string())
}

/// Finds the token in a text: alone, or in the JSON response to an acquire.
fn read_found(text: &str) -> anyhow::Result<Found> {
    let text = pasted::document(text);
    if !text.starts_with('{') {
        let token = pasted::token(&text).map_err(|fault| anyhow!("the token {fault}"))?;
        return Ok(Found {
            token: token.to_string(),
            chain: None,
        });
    }
    let answer: Acquired = serde_json::from_str(&text).context("the input is not JSON")?;
    let token = answer.signed_token().or_else(|| answer.permit());
    let token = token.ok_or_else(|| anyhow!("`signed_token` is missing; use the response to acquire or heartbeat"))?;
    // Unlike `Acquired::chain`, `chain_of` refuses a malformed chain.
    let chain = answer.json().get("chain").map(chain_of).transpose().context("chain")?;
    Ok(Found { token, chain })
}

fn read_text(path: &Path) -> anyhow::Result<Zeroizing<String>> {
    let cannot = || format!("{} cannot be read", path.display());
    let size = std::fs::metadata(path).with_context(cannot)?.len();
    if size > INPUT_BYTES_MAX {
        bail!(
            "{} has {size} bytes, which is too large for a token and its chain",
            path.display()
        );
    }
    Ok(pasted::read_file(path)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_is_found_alone_and_in_a_response() {
        assert_eq!(read_found(" a.b.c\n").unwrap().token, "a.b.c");
        let found = read_found(r#"{"signed_token": "a.b.c", "chain": ["d.e.f"], "more": 1}"#).unwrap();
        assert_eq!(
            (found.token.as_str(), found.chain.unwrap()),
            ("a.b.c", vec!["d.e.f".to_owned()])
        );
        assert!(read_found(r#"{"chain": []}"#).is_err());
        assert!(read_found(r#"{"signed_token": "a.b.c", "chain": [1]}"#).is_err());
    }

    #[test]
    fn a_chain_is_json_or_lines() {
        for text in ["[\"a.b.c\"]", "{\"chain\": [\"a.b.c\"]}", "a.b.c\n\n"] {
            assert_eq!(read_chain(text).unwrap(), ["a.b.c"], "{text}");
        }
        assert!(read_chain("{}").is_err());
    }
}
