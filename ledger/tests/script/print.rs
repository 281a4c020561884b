//! What scripts print.

use std::fmt::Write;

use ledger::activation::Permit;
use ledger::actor::Actor;
use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::catalogue::{Entitlement, Entitlements};
use ledger::history::UsageHour;
use ledger::outcome::{Allowance, Rejection};
use ledger::seat::EndCause;
use ledger::time::{At, Span};

/// Formats a duration in the largest units that fit.
pub(crate) fn length(span: Span) -> String {
    let mut rest = span.ms();
    let mut text = String::new();
    for (unit, size) in [
        ("d", 86_400_000),
        ("h", 3_600_000),
        ("m", 60_000),
        ("s", 1_000),
        ("ms", 1),
    ] {
        if rest >= size {
            write!(text, "{}{unit}", rest / size).unwrap();
            rest %= size;
        }
    }
    if text.is_empty() { "0s".to_owned() } else { text }
}

/// A date as its distance from `from`.
pub(crate) fn distance(date: At, from: At) -> String {
    if date >= from {
        format!("+{}", length(date.since(from)))
    } else {
        format!("-{}", length(from.since(date)))
    }
}

pub(crate) fn rejection(rejection: &Rejection) -> String {
    let retry = match rejection {
        Rejection::SeatLimitReached { retry_after, .. }
        | Rejection::GhostLimitReached { retry_after, .. }
        | Rejection::HolderLimitReached { retry_after, .. } => format!(", retry after {}", length(*retry_after)),
        _ => String::new(),
    };
    format!("{}: {rejection}{retry}", rejection.code())
}

pub(crate) fn allowance_details(allowance: &Allowance, now: At) -> String {
    let until = allowance
        .license_until
        .map_or("never".to_owned(), |end| distance(end, now));
    let pause = allowance
        .terms
        .as_ref()
        .and_then(|terms| terms.pause)
        .map_or_default(|pause| {
            let offline = if pause.resumes_offline { ", resumes offline" } else { "" };
            format!(", pauses after {}{offline}", length(pause.after))
        });
    format!(
        "token {}, grace {}, {:?} {}, beat {}, license until {until}, {} {} \"{}\", {}{pause}",
        distance(allowance.token_until, now),
        distance(allowance.grace_until, now),
        allowance.offline,
        length(allowance.grace),
        length(allowance.heartbeat),
        allowance.product,
        allowance.plan,
        allowance.plan_name,
        entitlements(&allowance.entitlements),
    )
}

pub(crate) fn permit(permit: &Permit, now: At) -> String {
    let until = permit.until.map_or("forever".to_owned(), |end| distance(end, now));
    let end = permit
        .ends_at
        .map_or(String::new(), |end| format!(", ends {}", distance(end, now)));
    format!("permit {}/{} runs {until}{end}", permit.in_use, permit.seats)
}

fn entitlements(entitlements: &Entitlements) -> String {
    let texts = entitlements.iter().map(|(name, value)| match value {
        Entitlement::Granted => name.to_string(),
        Entitlement::Number(number) => format!("{name}={number}"),
        Entitlement::Text(text) => format!("{name}='{text}'"),
    });
    format!("[{}]", texts.collect::<Vec<_>>().join(" "))
}

pub(crate) fn cause(cause: &EndCause) -> String {
    match cause {
        EndCause::Released => "released".into(),
        EndCause::Replaced => "replaced".into(),
        EndCause::Expired => "expired".into(),
        EndCause::Revoked { reason } => format!("revoked ({reason})"),
        EndCause::LicenseEnded => "ended with its license".into(),
    }
}

pub(crate) fn usage(hour: &UsageHour, first_hour: u32) -> String {
    let mut text = format!("hour {}: peak {}", hour.hour.get() - first_hour, hour.peak);
    for (name, count) in [
        ("grants", hour.grants),
        ("renewals", hour.renewals),
        ("releases", hour.releases),
        ("expiries", hour.expiries),
        ("revocations", hour.revocations),
    ] {
        if count > 0 {
            write!(text, ", {name} {count}").unwrap();
        }
    }
    for (reason, count) in &hour.refusals {
        write!(text, ", {} {count}", reason.name()).unwrap();
    }
    text
}

pub(crate) fn leaf(leaf: &AuditLeaf, start: At) -> String {
    let (leaf, host) = leaf.clone().into_parts();
    let host = host.map_or(String::new(), |host| format!(" on {host}"));
    let actor = match leaf.actor {
        Actor::System => "system",
        Actor::Client => "client",
        Actor::Token(_) | Actor::Person(_) => "operator",
    };
    let event = match &leaf.event {
        AuditEvent::Meter { event, balance, .. } => format!("{event:?} of {}", balance.meter),
        AuditEvent::Granted { in_use, .. } => format!("granted, {in_use} in use"),
        AuditEvent::Ended { cause: ended, .. } => format!("session ended: {}", cause(ended)),
        AuditEvent::Changed { command } => command.name().to_owned(),
        AuditEvent::Refused {
            command,
            rejection: reason,
            ..
        } => format!("refused {command}: {}", reason.code()),
        AuditEvent::Identified { user, .. } => format!("held for {} of {}", user.account, user.issuer),
        AuditEvent::Resumed { .. } => "resumed".to_owned(),
        AuditEvent::Dropped { history, before } => format!("{} before {} are dropped", history.name(), before.ms()),
        AuditEvent::Activated { in_use, .. } => format!("activated, {in_use} in use"),
        AuditEvent::Deactivated { cause, in_use, .. } => format!("deactivated ({}), {in_use} in use", cause.name()),
        AuditEvent::Charged { units, waited, .. } => {
            let units = units
                .iter()
                .map(|it| format!(", {} {} ({}/{})", it.count, it.unit, it.in_use, it.amount));
            let waited = waited.map(|waited| format!(", after {}", length(waited)));
            format!("charged a seat{}", units.chain(waited).collect::<String>())
        }
        AuditEvent::LeftQueue { waited, cause, .. } => format!("left the queue after {}: {cause:?}", length(*waited)),
        AuditEvent::Unconfirmed { until, .. } => format!("counted until {}", distance(*until, start)),
        AuditEvent::Linked { person, customer, .. } => match customer {
            Some(customer) => format!("{person} of {customer} was made, and their account is known"),
            None => format!("an account is known to be {person}'s"),
        },
    };
    format!("{} {} {actor}: {event}{host}", leaf.index, distance(leaf.at, start))
}
