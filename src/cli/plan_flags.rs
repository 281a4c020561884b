//! The flags for the fields of a plan, generated from the server's table `PLAN_FLAGS`.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser, ValueParser};
use clap::{Arg, ArgMatches, Args, Command, Error, FromArgMatches, value_parser};
use serde_json::{Map, Value};
use usher_licenses::catalogue::plan_fields::{PLAN_FLAGS, PlanFlag, Syntax, TERMS};

use super::parse;

/// The members of the request that were given as flags.
#[derive(Debug)]
pub(super) struct PlanFlags(Map<String, Value>);

impl PlanFlags {
    pub(super) fn write(self, body: &mut Value) {
        for (member, value) in self.0 {
            body[member] = value;
        }
    }
}

impl Args for PlanFlags {
    fn augment_args(command: Command) -> Command {
        command.args(PLAN_FLAGS.iter().map(argument)).next_help_heading(TERMS)
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for PlanFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let given = |flag: &PlanFlag| Some((flag.member.to_owned(), matches.get_one::<Value>(flag.member)?.clone()));
        Ok(Self(PLAN_FLAGS.iter().filter_map(given).collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        self.0.extend(Self::from_arg_matches(matches)?.0);
        Ok(())
    }
}

/// Replaces each member name in backticks by its flag, such as `--ttl` for `ttl_seconds`.
pub(super) fn with_flags(text: &str) -> String {
    let replace =
        |text: String, flag: &PlanFlag| text.replace(&format!("`{}`", flag.member), &format!("--{}", flag.long));
    PLAN_FLAGS.iter().fold(text.replace("`meters`", "the meter"), replace)
}

fn argument(flag: &PlanFlag) -> Arg {
    let (value_name, parser): (String, ValueParser) = match flag.syntax {
        Syntax::Count => ("N".into(), value_parser!(u32).map(Value::from).into()),
        Syntax::CountOr(none) => (
            format!("N|{none}"),
            (move |text: &str| parse::count_or(text, none)).into(),
        ),
        Syntax::Seats => ("N|unlimited".into(), parse::seats.map(Value::from).into()),
        Syntax::Time => ("TIME".into(), parse::seconds.map(Value::from).into()),
        Syntax::TimeOr(none) => (
            format!("TIME|{none}"),
            (move |text: &str| time_or(text, none, parse::seconds)).into(),
        ),
        Syntax::LongTime => ("TIME".into(), parse::long_seconds.map(Value::from).into()),
        Syntax::LongTimeOr(none) => (
            format!("TIME|{none}"),
            (move |text: &str| time_or(text, none, parse::long_seconds)).into(),
        ),
        Syntax::PlanOr(none) => (
            format!("PRODUCT:PLAN|{none}"),
            (move |text: &str| Ok::<_, String>(Value::from((text != none).then_some(text)))).into(),
        ),
        Syntax::Switch => (
            "BOOL".into(),
            clap::builder::BoolValueParser::new().map(Value::from).into(),
        ),
        Syntax::OneOf(words) => (flag.member.to_uppercase(), one_of(words)),
    };
    let argument = Arg::new(flag.member)
        .long(flag.long)
        .help(flag.help)
        .help_heading(flag.heading);
    let argument = argument.value_name(value_name).value_parser(parser);
    match flag.syntax {
        Syntax::Switch => argument
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value("true"),
        _ => argument,
    }
}

/// Parses one of these words. The API spells them with `_` for `-`.
fn one_of(words: &'static [(&'static str, &'static str)]) -> ValueParser {
    let word = |(name, help): &(&'static str, &'static str)| PossibleValue::new(*name).help(*help);
    let parser = PossibleValuesParser::new(words.iter().map(word));
    parser.map(|word| Value::from(word.replace('-', "_"))).into()
}

pub(super) fn time_or(text: &str, none: &str, seconds: fn(&str) -> Result<u64, String>) -> Result<Value, String> {
    if text == none {
        return Ok(Value::Null);
    }
    seconds(text)
        .map(Value::from)
        .map_err(|expected| format!("{expected}, or `{none}`"))
}
