//! Error messages for refusals that concern units, rules and the queue. They address the application's user.

use ledger::sharing::Counter;

use super::code::Code;
use super::plural::count;
use super::problem::ApiError;
use crate::counting::units;

/// Formats an amount of a counter, such as `16 cores` or `1 seat`.
fn so_many(number: u32, counter: &Counter) -> String {
    match counter {
        Counter::Seats => count(number, "seat"),
        Counter::Unit(unit) | Counter::Limit(unit) => units(number.into(), unit),
    }
}

pub(super) fn unit_limit(counter: &Counter, wanted: u32, (limit, in_use): (u32, u32), kept: u32) -> ApiError {
    let kept = match kept {
        0 => String::new(),
        kept => format!(", and {kept} reserved for others or set aside for the queue"),
    };
    let state = format!(
        "The license has {}, with {in_use} in use{kept}.",
        so_many(limit, counter)
    );
    let (code, detail) = match counter {
        Counter::Seats => (
            Code::SeatLimitReached,
            format!("No seat is free for you. {state} Try again later."),
        ),
        Counter::Unit(unit) | Counter::Limit(unit) => (
            Code::UnitLimitReached,
            format!("Not enough {unit} are free: this needs {wanted}. {state} Try again later, or use fewer."),
        ),
    };
    ApiError::new(code, detail)
        .usage(limit, in_use)
        .wanted(counter, Some(wanted))
}

pub(super) fn rule_limit(rule: u32, counter: &Counter, wanted: u32, (limit, in_use): (u32, u32)) -> ApiError {
    let detail = format!(
        "Rule {rule} of this license limits you to {}, with {in_use} in use, and this needs {wanted}. Try again later, \
         or ask your license administrator.",
        so_many(limit, counter)
    );
    let error = ApiError::new(Code::RuleLimitReached, detail).usage(limit, in_use);
    error.wanted(counter, Some(wanted)).rule(Some(rule))
}

pub(super) fn denied(rule: u32, counter: &Counter) -> ApiError {
    let what = match counter {
        Counter::Seats => "it",
        Counter::Unit(unit) | Counter::Limit(unit) => unit,
    };
    let detail =
        format!("Rule {rule} of this license does not allow you to use {what}. Ask your license administrator.");
    ApiError::new(Code::DeniedByRule, detail)
        .wanted(counter, None)
        .rule(Some(rule))
}

pub(super) fn too_large(counter: &Counter, wanted: u32, most: u32, rule: Option<u32>) -> ApiError {
    let why = match (rule, counter) {
        (Some(rule), _) => format!("rule {rule} of the license allows you at most {most}"),
        (None, Counter::Seats) => "all seats of the license are reserved for others".to_owned(),
        (None, Counter::Unit(unit)) if most == 0 => {
            format!("the license has no {unit}, or all are reserved for others")
        }
        (None, Counter::Unit(_) | Counter::Limit(_)) => format!("the license can give you at most {most}"),
    };
    let advice = if most == 0 { "Ask" } else { "Use fewer, or ask" };
    let detail = format!(
        "This needs {}, but {why}. {advice} your license administrator.",
        so_many(wanted, counter)
    );
    ApiError::new(Code::UseTooLarge, detail)
        .limit(most)
        .wanted(counter, Some(wanted))
        .rule(rule)
}

pub(super) fn use_required() -> ApiError {
    let detail = "This license counts units, and the application does not say how many it uses. Specify the units, \
        update the application, or ask the vendor to set a default use in the plan.";
    ApiError::new(Code::UseRequired, detail)
}

pub(super) fn queue_full(limit: u32, is_of_holder: bool) -> ApiError {
    let whose = if is_of_holder {
        "You or this device already have"
    } else {
        "This license already has"
    };
    let detail = format!(
        "{whose} {} in the queue, which is the maximum. Try again later.",
        count(limit, "request")
    );
    ApiError::new(Code::QueueFull, detail).usage(limit, limit)
}

/// Maps a refusal's code to one that a plain client knows: a client that sends no `Usher-Protocol`. After an unknown
/// code, it would keep the application running.
pub fn for_plain_client(error: ApiError) -> ApiError {
    match error.code() {
        Code::UnitLimitReached | Code::RuleLimitReached | Code::QueueFull | Code::UseTooLarge => {
            error.with_code(Code::SeatLimitReached)
        }
        Code::DeniedByRule => error.with_code(Code::SeatNotAssigned),
        Code::UseRequired => error.with_code(Code::LicenseSuspended),
        _ => error,
    }
}
