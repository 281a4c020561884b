//! The API's TLS certificate, and the chain from the vendor's root to the cluster's signing key.

use ledger::time::{At, Span};
use usher_api::Timestamp;
use usher_node::acme::Cause;
use usher_node::config::TlsMode;
use usher_node::signer::{how_to_certify, is_of_site};
use usher_node::tls::ApiTls;
use usher_node::x509;

use super::finding::Finding;
use super::machine::Machine;
use super::server::Sample;
use crate::cli::parse::seconds_text;

/// A certificate that expires within this time is reported. Automatic renewal usually happens earlier, 30 days before
/// the end.
const RENEW_WITHIN: Span = Span::from_secs(21 * 86_400);

/// A certificate may be dated this much later than the system clock.
const AHEAD_MAX: Span = Span::from_secs(300);

const REPLACE: &str = "Put a valid certificate and its key into the files of api.tls_cert and api.tls_key.";
const CERTIFY: &str = "Run `usher key certify` where the root key is, then `usher key install` here.";

pub(super) fn api(machine: &Machine) -> Finding {
    let api = &machine.config.api;
    let tls = match (api.tls, api.tls_cert.get(), api.tls_key.get()) {
        (TlsMode::Off, ..) => return Finding::ok("none: the API uses plain HTTP on loopback"),
        (_, Some(certificate), Some(key)) => ApiTls::from_files(certificate.as_path(), key.as_path()),
        _ => return Finding::ok("signed by the cluster at each start"),
    };
    let certificate = match tls {
        Ok(tls) => tls.certificate(),
        Err(error) => return Finding::fail(error.to_string(), REPLACE),
    };
    let Some(end) = x509::expiry(&certificate) else {
        return Finding::fail("its dates cannot be read", REPLACE);
    };
    let url = machine.config.api_url();
    let mut public = machine.config.acme.names.all().iter();
    let is_public = public.any(|name| name.to_string() == url.host());
    if end.since(machine.date()) >= RENEW_WITHIN && !is_public && !x509::is_for(&certificate, url.host()) {
        let remedy = "Get a certificate for this name, or change api.advertise.";
        return Finding::warn(format!("not valid for {}", url.host()), remedy);
    }
    by_end(end, machine, REPLACE)
}

/// What the running server reports about each public name.
pub(super) fn public(machine: &Machine) -> Vec<Finding> {
    let Some(server) = &machine.server else {
        return Vec::new();
    };
    let check = |sample: Sample<'_>| {
        let (name, end) = (sample.label("name"), At::from_ms(sample.whole().unwrap_or(0) * 1_000));
        let mut failing = server.samples("usher_public_certificate_failing");
        let cause = failing.find(|it| it.label("name") == name).map(|it| it.label("cause"));
        let Some(cause) = Cause::ALL.into_iter().find(|it| Some(it.name()) == cause) else {
            return if end > machine.date() {
                Finding::ok(format!("{name} is valid until {}", Timestamp(end)))
            } else {
                Finding::warn(format!("{name} is being ordered"), "Run this again in a minute.")
            };
        };
        let (why, advice) = cause.in_words();
        let remedy = format!("{advice} `usher status` has the details.");
        if end > machine.date() && cause != Cause::Listener {
            Finding::warn(format!("{name} is not renewed: {why}"), remedy)
        } else {
            let state = if end == At::default() || end > machine.date() {
                ""
            } else {
                " has expired"
            };
            Finding::fail(format!("{name}{state}: {why}"), remedy)
        }
    };
    let names = server.samples("usher_public_certificate_expiry_timestamp_seconds");
    names.map(check).collect()
}

/// Checks the chain from the root key to the cluster's signing key. Returns `None` if the machine has no node keys.
pub(super) fn chain(machine: &Machine) -> Option<Finding> {
    let keys = machine.keys()?;
    Some(match keys.certified() {
        Ok(None) => Finding::fail(
            "no certificate",
            how_to_certify(&keys.identity.cluster, keys.public_key),
        ),
        Err(error) => Finding::fail(format!("{error:#}"), CERTIFY),
        Ok(Some(valid)) if valid.start > machine.date().after(AHEAD_MAX) => Finding::fail(
            format!(
                "dated {}, but it is {} here",
                Timestamp(valid.start),
                Timestamp(machine.date())
            ),
            "If the clock is slow, correct it. Otherwise install a certificate from a machine whose clock is right.",
        ),
        Ok(Some(valid)) if is_of_site(&keys.chain) => {
            by_end(valid.end, machine, "Renew the grant with `usher grant renew`.")
        }
        Ok(Some(valid)) => by_end(valid.end, machine, CERTIFY),
    })
}

/// The running server's warnings about what else expires: the other nodes' certificates, the grant and the API tokens.
pub(super) fn other_ends(machine: &Machine) -> Vec<Finding> {
    let finding = |warning: &str| {
        let (what, remedy) = warning.split_once(". ").unwrap_or((warning, ""));
        Finding::warn(what, remedy)
    };
    machine.warnings("ends").map(finding).collect()
}

fn by_end(end: At, machine: &Machine, remedy: &str) -> Finding {
    let now = machine.date();
    let left = end.since(now);
    let remedy = match machine.cluster_date() {
        Some(_) if machine.warnings("clock").next().is_none() => remedy.to_owned(),
        _ => format!(
            "First check the date, which is {} here. If it is right: {remedy}",
            Timestamp(now)
        ),
    };
    if end <= now {
        Finding::fail(format!("expired at {}", Timestamp(end)), remedy)
    } else if left < RENEW_WITHIN {
        Finding::warn(format!("expires in {}", seconds_text(left.secs_ceil())), remedy)
    } else {
        Finding::ok(format!("valid until {}", Timestamp(end)))
    }
}
