//! Says where usher compares names and addresses differently than FlexNet or RLM, and reads the keywords that set how
//! FlexNet compares them.

use ledger::sharing::Subject;

use super::lines::{Line, LineResult};
use super::subjects::Kind;
use crate::sharing::warnings::is_private;

const ANY_CASE: &str = "usher ignores case in all names. FlexNet distinguishes Ann from ann";
const ANY_DOMAIN: &str = "in all lines, the hosts ws1 and ws1.any.example match each other; in FlexNet they match only with \
                          FQDN_MATCHING lenient";
const STAR: &str = "in all names, * stands for any characters; check that the other server reads it so";
const PROJECT: &str = "applications name their project with USHER_PROJECT, not with LM_PROJECT or RLM_PROJECT";
const PRIVATE: &str =
    "usher sees the address from which a request arrives, so behind NAT a private address never matches";

/// How FlexNet compares names, as the file sets it.
pub(super) struct Matching {
    is_lenient: bool,
    groups_ignore_case: bool,
}

impl Matching {
    pub(super) fn of(lines: &[Line]) -> Self {
        // The last line with a keyword counts.
        let is_set = |keyword: &str, value: &str| {
            let last = lines.iter().rfind(|line| line.keyword() == keyword);
            last.is_some_and(|line| line.arguments().concat().eq_ignore_ascii_case(value))
        };
        Self {
            is_lenient: is_set("FQDN_MATCHING", "lenient"),
            groups_ignore_case: is_set("GROUPCASEINSENSITIVE", "on"),
        }
    }

    /// The differences for the names in a line.
    pub(super) fn differences(&self, line: &Line) -> Vec<String> {
        let (kind, names, ignores_case) = match (Kind::of_group(&line.keyword()), line.arguments()) {
            (Some(kind), [_, members @ ..]) => (Some(kind), members, self.groups_ignore_case),
            (None, [.., last]) if last.eq_ignore_ascii_case("noproject") => return vec![PROJECT.to_owned()],
            (None, [.., kind, name]) => (Kind::of_type(kind), std::slice::from_ref(name), false),
            _ => return Vec::new(),
        };
        let is_for_all = |name: &str| matches!(&*name.to_ascii_uppercase(), "ALL_USERS" | "ALL_HOSTS" | "*");
        let mut found = Vec::new();
        for name in names.iter().filter(|name| !is_for_all(name)) {
            for subject in kind.and_then(|kind| kind.subjects(name).ok()).unwrap_or_default() {
                let is_name = subject.text().is_some();
                let all = [
                    (is_private(&subject), PRIVATE),
                    (matches!(subject, Subject::Host(_)) && !self.is_lenient, ANY_DOMAIN),
                    (matches!(subject, Subject::Project(_)), PROJECT),
                    (is_name && subject.is_range(), STAR),
                    (is_name && !ignores_case && name.contains(char::is_uppercase), ANY_CASE),
                ];
                found.extend(all.into_iter().filter_map(|(applies, text)| applies.then_some(text)));
            }
        }
        found.sort_unstable();
        found.dedup();
        found.into_iter().map(str::to_owned).collect()
    }
}

/// Whether a difference is repeated at each line. The others hold for the whole file, and are said once.
pub(super) fn is_repeated(difference: &str) -> bool {
    difference == PRIVATE
}

/// Returns the note for a keyword that sets how names are compared.
pub(super) fn setting(keyword: &str, words: &[String]) -> Option<(LineResult, &'static str)> {
    Some(match (keyword, &*words.concat().to_ascii_lowercase()) {
        ("FQDN_MATCHING", "lenient") => (LineResult::NotNeeded, "a host name without a dot matches in any domain"),
        ("FQDN_MATCHING", "exact") => (
            LineResult::Differs,
            "usher matches as with lenient: HOST ws1 also matches ws1.any.example, and HOST ws1.corp.example also \
             matches ws1",
        ),
        ("FQDN_MATCHING", _) => (LineResult::LeftOut, "expected FQDN_MATCHING exact or lenient"),
        ("GROUPCASEINSENSITIVE", "on") => (LineResult::NotNeeded, "rules always ignore case"),
        ("GROUPCASEINSENSITIVE", "off") => (LineResult::Differs, "rules always ignore case, so Ann also matches ann"),
        ("GROUPCASEINSENSITIVE", _) => (LineResult::LeftOut, "expected GROUPCASEINSENSITIVE ON or OFF"),
        _ => return None,
    })
}
