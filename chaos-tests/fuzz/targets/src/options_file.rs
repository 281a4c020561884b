//! An options file of FlexNet or RLM.
//!
//! Property: its line ends change nothing, its rules name only its groups, and they reserve no more than the license has.

use ledger::sharing::{Counter, Counting, Effect, Subject, Unit, UnitTerms};
use usher_licenses::sharing::options::{Target, translate};

use crate::memory::within;

const BYTES_MAX: usize = 64 << 20;
const AMOUNT: u32 = 10;

/// Checks the property.
pub fn check(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes).replace('\r', "");
    let unit = Unit {
        amount: AMOUNT,
        counting: Counting::Sum,
    };
    let target = Target {
        units: UnitTerms {
            units: [("f1".into(), unit)].into(),
            ..UnitTerms::default()
        },
        amounts: [(Counter::named("f1"), AMOUNT)].into(),
        seats_feature: None,
    };
    let Ok(read) = within(BYTES_MAX, || translate(&text, &target)) else {
        return;
    };
    assert_eq!(translate(&text.replace('\n', "\r"), &target).as_ref(), Ok(&read));
    let rules = read.rules;
    let reserved = rules
        .rules
        .iter()
        .filter(|rule| matches!(rule.effect, Effect::Reserve(_)));
    assert!(reserved.filter_map(|rule| rule.effect.count()).sum::<u32>() <= AMOUNT);
    for subject in rules.subjects() {
        assert!(!matches!(subject, Subject::Group(name) if rules.groups.iter().all(|group| group.name != *name)));
    }
}
