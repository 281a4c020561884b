//! Finds what prevents this machine from getting a seat, and says what to do. Nothing is acquired.
//!
//! Each server is asked about a session that cannot exist. Only a license server answers with `SESSION_NOT_FOUND`, so
//! this call tests the network, the certificate and the server. The first working server is then asked about the
//! license.

mod activation;

use std::fmt;
use std::time::Duration;

use serde::Serialize;
use serde_json::{Value, json};
use trust::LicenseDates;
use ureq_proto::http::Method;

use crate::allowance::{Display, whole};
use crate::clock::{self, minute, parse_time};
use crate::digest::redacted;
use crate::error::Error;
use crate::files::{LoanFiles, Store, private};
use crate::identity::Identity;
use crate::machine::{Grade, License, Machine};
use crate::net::{Sending, Transport};
use crate::options::Options;
use crate::release_date::ReleaseDate;
use crate::settings::{KeySource, Settings};
use crate::warnings::Warnings;

const TIMEOUT: Duration = Duration::from_secs(5);
const OFFSET_SECONDS_MAX: f64 = 120.0;
const CERTIFICATE_DAYS_MIN: f64 = 14.0;
/// A well-formed session id that no session has.
const NO_SESSION: &str = "sid_00000000000000000000000000";

/// The result of one check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    /// Nothing is wrong.
    Ok,
    /// A seat is possible, but something may cause trouble.
    Warn,
    /// The finding prevents this machine from getting a seat.
    Fail,
}

/// One line of a diagnosis.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Finding {
    /// What was checked.
    pub check: String,
    /// The result.
    pub verdict: Verdict,
    /// What was found.
    pub detail: String,
    /// What to do; it may be empty.
    pub remedy: String,
}

/// The findings of [`Options::doctor`]. `Display` gives a report that contains no secret.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Diagnosis {
    /// The findings, in the order of the checks.
    pub findings: Vec<Finding>,
}

impl Options {
    /// Checks the settings, the network, the clocks and the license. A fault in one check does not stop the others.
    pub fn doctor(&self) -> Diagnosis {
        let (mut report, warnings) = (Diagnosis::default(), Warnings::default());
        let Some(settings) = report.unless_failed("product file", warnings.collect(|| Settings::new(self))) else {
            return report;
        };
        for warning in warnings.all() {
            report.warn("product file", warning, "");
        }
        self.examine(&settings, &mut report);
        for Finding { detail, remedy, .. } in &mut report.findings {
            (*detail, *remedy) = (settings.prefix.renamed(detail), settings.prefix.renamed(remedy));
        }
        report
    }

    fn examine(&self, settings: &Settings, report: &mut Diagnosis) {
        for (wrong, right) in settings.env.misspelled() {
            report.warn(
                "environment",
                format!("the variable {wrong} is not read"),
                &format!("Did you mean {right}?"),
            );
        }
        let identity = Identity::look(settings).ok().flatten();
        if let Some(why) = identity.as_ref().and_then(Identity::why_not_activated) {
            report.warn("permit", why, "Enter the license key.");
        }
        let identity = identity.filter(Identity::has_key_or_permit);
        let permit = identity
            .as_ref()
            .and_then(|identity| identity.permit().or(identity.bought().next()));
        let needs_no_key = identity
            .as_ref()
            .is_some_and(|identity| identity.source == KeySource::Missing);
        let license = settings.license().and_then(|(license, source)| match source {
            _ if needs_no_key => Ok(None),
            KeySource::Missing => Err(settings.missing_key()),
            _ => Ok(Some(license)),
        });
        let license = report.unless_failed("license key", license).flatten();
        let released = report.unless_failed("release date", settings.released()).flatten();
        if let Some(license) = &license {
            report.key(license);
        }
        if let Some(roots) = report.unless_failed("vendor root", settings.roots()) {
            let ids: Vec<String> = roots.keys().map(|key| key.kid().to_string()).collect();
            let is_embedded = settings
                .options
                .root
                .iter()
                .any(|root| root.trim_start().starts_with('{'));
            let is_safe = is_embedded && settings.options.product.is_some();
            let advice = if is_safe {
                ""
            } else {
                ". In a build that you ship, pass product_file instead"
            };
            report.ok("vendor root", format!("pinned keys: {}{advice}", ids.join(", ")));
        }
        if let Some(locked_out) = settings.state_dir().as_deref().and_then(private::why_locked_out) {
            report.warn("state folder", locked_out, "");
        }
        let known = identity.as_ref().map(|identity| &identity.license);
        let any = known.or(license.as_ref()).cloned().unwrap_or_default();
        let mut starts_offline =
            permit.is_some_and(|it| it.held.allow_start(released, &settings.clock().now()).is_ok());
        if let Some(machine) = report.unless_failed("fingerprint", settings.machine(&any)) {
            report.fingerprint(&machine);
            if let Some(names) = settings.naming_variables() {
                let detail = format!("this machine or instance is named by {names}");
                report.add(
                    "variables",
                    Verdict::Ok,
                    detail,
                    "Remove it if the license does not allow that.",
                );
            }
            match permit {
                Some(stored) => report.permit(stored, released, &settings.clock().now()),
                None => starts_offline = report.files(settings, &any, &machine),
            }
        }
        if let Some(mut transport) = report.unless_failed("server URLs", settings.transport()) {
            let timeout = self.timeout.unwrap_or(TIMEOUT).min(Duration::from_secs(600));
            let local = report.findings.len();
            let working: Vec<usize> = (0..transport.servers.len())
                .filter(|index| report.server(&mut transport, *index, timeout))
                .collect();
            if starts_offline {
                // A permit or a loan starts without any server, so a server's failure is only a warning.
                let failed = report.findings[local..]
                    .iter_mut()
                    .filter(|finding| finding.verdict == Verdict::Fail);
                failed.for_each(|finding| finding.verdict = Verdict::Warn);
            }
            if let (Some(index), Some(license)) = (working.first(), &license) {
                report.license(&mut transport, *index, timeout, license, released);
            }
            if let (Some(index), Some(identity)) = (working.first(), &identity) {
                report.activation(&mut transport, *index, timeout, identity, &settings.clock());
            }
        }
    }
}

impl Diagnosis {
    /// Whether no finding prevents this machine from getting a seat.
    pub fn is_ok(&self) -> bool {
        self.findings.iter().all(|finding| finding.verdict != Verdict::Fail)
    }

    fn add(&mut self, check: &str, verdict: Verdict, detail: String, remedy: &str) {
        self.findings.push(Finding {
            check: check.to_owned(),
            verdict,
            detail,
            remedy: remedy.to_owned(),
        });
    }

    fn ok(&mut self, check: &str, detail: String) {
        self.add(check, Verdict::Ok, detail, "");
    }

    fn warn(&mut self, check: &str, detail: String, remedy: &str) {
        self.add(check, Verdict::Warn, detail, remedy);
    }

    fn warn_if(&mut self, is_wrong: bool, check: &str, detail: String, remedy: &str) {
        if is_wrong {
            self.warn(check, detail, remedy);
        } else {
            self.ok(check, detail);
        }
    }

    fn unless_failed<T>(&mut self, check: &str, result: Result<T, Error>) -> Option<T> {
        result
            .map_err(|error| self.add(check, Verdict::Fail, error.message().to_owned(), error.remedy()))
            .ok()
    }

    fn key(&mut self, license: &License) {
        let remedy = "It has no valid check digits. That is fine if the vendor gave you this key; compare it.";
        self.warn_if(
            pasted::LicenseKey::parse(&license.key).is_err(),
            "license key",
            redacted(&license.key),
            remedy,
        );
    }

    fn fingerprint(&mut self, machine: &Machine) {
        let found = &machine.fingerprint;
        let detail = format!(
            "{}, from {}: {}",
            found.grade.name(),
            found.source,
            redacted(&found.value)
        );
        let remedy = "This container counts as a new machine at every start. Set USHER_FINGERPRINT.";
        self.warn_if(found.grade == Grade::Ephemeral, "fingerprint", detail, remedy);
    }

    /// Returns whether a start would use a loan.
    fn files(&mut self, settings: &Settings, license: &License, machine: &Machine) -> bool {
        let Ok(verifier) = settings.verifier(license, machine) else {
            return false;
        };
        let Some(directory) = settings.state_dir() else {
            self.warn(
                "state file",
                "this user has no directory for it".to_owned(),
                "Set USHER_STATE_DIR.",
            );
            return false;
        };
        let clock = settings.clock();
        if let Some(loan) = LoanFiles::find(&directory, license, &verifier).recent(&clock).first() {
            let detail = format!("valid until {}", minute(loan.token.allowance.expires_at()));
            if loan.token.life_left(&clock.now()) > 0.0 {
                self.ok("borrowed seat", detail);
                return true;
            }
            self.warn("borrowed seat", detail, "It has ended. Borrow a seat again.");
        }
        let [name, ..] = license.names(&verifier.hardware_id);
        let path = name.path(&directory);
        let hours = Store::new(Some(&directory), name)
            .load(&verifier, &clock)
            .map(|record| record.token.grace_left(&clock.now()) / 3600.0);
        let detail = match hours {
            Some(hours) => format!("{}: {:.1} h of offline grace left", path.display(), hours.max(0.0)),
            None => format!("{} has no token, so a start needs the server", path.display()),
        };
        self.warn_if(
            hours.map_or(path.exists(), |hours| hours <= 0.0),
            "state file",
            detail,
            "Connect to the server once.",
        );
        false
    }

    /// Returns whether the server works.
    fn server(&mut self, transport: &mut Transport, index: usize, timeout: Duration) -> bool {
        let server = transport.servers[index].clone();
        let (check, body) = (format!("server {server}"), json!({"session_id": NO_SESSION}));
        if server.is_readable() {
            self.warn(&check, "not encrypted".to_owned(), "Use https.");
        }
        let answer = transport.call(
            index,
            &Sending::new(Method::PUT, "/api/v1/licenses/heartbeat", Some(&body), timeout),
        );
        let answer = answer
            .map_err(|missed| missed.error)
            .and_then(|response| match response.problem() {
                Some(problem) if problem.is_refusal() => Ok((response, transport.route(index)?)),
                problem => Err(problem.unwrap_or_else(|| transport.foreign(index, &response))),
            });
        let Some((response, route)) = self.unless_failed(&check, answer) else {
            return false;
        };
        self.ok(&check, format!("usher answers at {}", route.describe(&server)));
        let now = clock::wall();
        if let Some(days) = transport.certificate_ends(index).map(|ends| (ends - now) / 86_400.0) {
            let detail = format!("the certificate is trusted and expires in {days:.0} days");
            self.warn_if(
                days < CERTIFICATE_DAYS_MIN,
                &check,
                detail,
                "Ask the server's operator to renew it.",
            );
        }
        if let Some(theirs) = response.header("usher-time").and_then(parse_time) {
            let detail = format!(
                "this machine's clock shows {}, the server's {} ({:+.0} s)",
                minute(now),
                minute(theirs),
                now - theirs
            );
            self.warn_if(
                (now - theirs).abs() > OFFSET_SECONDS_MAX,
                &check,
                detail,
                "Correct the clock: offline grace depends on it.",
            );
        }
        true
    }

    fn license(
        &mut self,
        transport: &mut Transport,
        index: usize,
        timeout: Duration,
        license: &License,
        released: Option<ReleaseDate>,
    ) {
        let body = json!({"license_key": *license.key});
        let answer = match transport.ask(
            index,
            &Sending::new(Method::POST, "/api/v1/licenses/check", Some(&body), timeout),
        ) {
            Ok(answer) => answer,
            Err(error) if error.is_refusal() => {
                return self.add(
                    "license",
                    Verdict::Fail,
                    error.message().to_owned(),
                    "If the key was replaced, ask the vendor for the new one.",
                );
            }
            Err(error) => return self.warn("license", format!("not checked: {}", error.message()), ""),
        };
        let text = |name: &str| answer[name].as_str();
        if text("product")
            .zip(license.product.as_deref())
            .is_some_and(|(found, wanted)| found != wanted)
        {
            let detail = "the key is for another product".to_owned();
            return self.add("license", Verdict::Fail, detail, "Enter the key of this application.");
        }
        let dates = LicenseDates {
            ends_at: None,
            updates_until: text("updates_until").and_then(parse_time).map(whole),
        };
        if let Some(released) = released {
            self.unless_failed("updates", released.check(dates, &Display::from_answer(&answer)));
        }
        self.add_status(&answer);
    }

    fn add_status(&mut self, answer: &Value) {
        let text = |name: &str| answer[name].as_str();
        let remedy = text("renewal_url").map(|page| format!("Renew the license at {page}."));
        let detail = match (text("status").unwrap_or("unknown"), text("expires_at")) {
            ("active", Some(end)) if parse_time(end).is_some_and(|end| end < clock::wall()) => {
                let until = text("late_until").unwrap_or("its late period ends");
                let detail = clock::readable(&format!("ended at {end}, and works only until {until}"));
                return self.warn("license", detail, remedy.as_deref().unwrap_or("Renew the license."));
            }
            ("active", Some(end)) => return self.ok("license", format!("valid until {}", clock::readable(end))),
            ("active", None) => return self.ok("license", "valid, with no end date set".to_owned()),
            ("not_started", _) => format!("starts at {}", text("starts_at").unwrap_or("a later time")),
            ("expired", Some(end)) => match text("late_until") {
                Some(late) => format!("expired at {end}, and its late period ended at {late}"),
                None => format!("expired at {end}"),
            },
            (status, _) => format!("{status}: {}", text("reason").unwrap_or("no reason is given")),
        };
        self.add(
            "license",
            Verdict::Fail,
            clock::readable(&detail),
            remedy.as_deref().unwrap_or("Ask the vendor."),
        );
    }
}

impl fmt::Display for Diagnosis {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for Finding {
            check,
            verdict,
            detail,
            remedy,
        } in &self.findings
        {
            writeln!(f, "[{:4}] {check}: {detail}", format!("{verdict:?}").to_lowercase())?;
            if !remedy.is_empty() {
                writeln!(f, "       -> {remedy}")?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_license_in_its_late_period_is_a_warning_with_its_last_day() {
        let mut diagnosis = Diagnosis { findings: Vec::new() };
        for end in ["2020-01-01T00:00:00.000Z", "2999-01-01T00:00:00.000Z"] {
            let answer = json!({"status": "active", "expires_at": end, "late_until": "2999-01-15T00:00:00.000Z"});
            diagnosis.add_status(&answer);
        }
        let (late, running) = (&diagnosis.findings[0], &diagnosis.findings[1]);
        assert_eq!((late.verdict, running.verdict), (Verdict::Warn, Verdict::Ok));
        assert!(late.detail.contains("works only until 2999-01-15"), "{late:?}");
        diagnosis.add_status(&json!({"status": "expired", "expires_at": "2020-01-01", "late_until": "2020-01-15"}));
        assert!(
            diagnosis.findings[2]
                .detail
                .ends_with("late period ended at 2020-01-15")
        );
    }
}
