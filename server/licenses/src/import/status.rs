//! The status of a license, in the words of usher and of other systems.

use std::collections::BTreeSet;

use spreadsheet::{NOT_CALCULATED, letters};

use super::headings::Field;
use super::questions::{LEFT_OUT, NO_BLOCKS, YES_WORKS};
use super::report::ImportOption;
use super::sheet::{Row, is_placeholder};
use super::shops::Status;

const WORDS: [(Status, &str); 9] = [
    (
        Status::Active,
        "active activated valid enabled expiring overdue sold delivered issued paid complete completed trial trialing \
         unused notactivated granted aktiv publish partiallyrefunded partialrefund",
    ),
    (Status::Unclear, "inactive processing"),
    (Status::Pending, "pending"),
    (Status::NotStarted, "notstarted"),
    (Status::Expired, "expired ended lapsed abgelaufen"),
    (Status::Cancelled, "cancelled canceled gekündigt"),
    (
        Status::Blocked,
        "suspended revoked disabled banned blocked terminated deleted void gesperrt",
    ),
    (Status::Unpaid, "refunded chargeback disputed failed abandoned"),
    (Status::InStock, "available instock unsold"),
];

/// The headings of [`Field::Blocked`] under which yes means that a license works.
const ALLOWING: [&str; 4] = ["enabled", "licensekeyenabled", "active", "isactive"];

const UNPAID: [&str; 4] = ["testmode", "test", "freetrialpurchase", "preorderauthorization"];

/// Reads the status in the rows of one table.
pub(super) struct Reader {
    /// The columns, such as `Active`, that contain only yes and empty cells. In such a column, an empty cell means no.
    marked: BTreeSet<String>,
    /// The positions of the ignored columns that flag test orders and unpaid orders.
    unpaid: Vec<usize>,
}

impl Reader {
    pub(super) fn new(rows: &[Row<'_>]) -> Self {
        let cells = || rows.iter().flat_map(|row| row.all(Field::Blocked));
        let with = |answer| -> BTreeSet<_> {
            let found = cells().filter(|(_, text)| text.and_then(yes_or_no) == Some(answer));
            found.map(|(heading, _)| heading).collect()
        };
        let only_yes = &with(true) - &with(false);
        let marked = only_yes
            .into_iter()
            .filter(|heading| ALLOWING.contains(&&*letters(heading)));
        let headings = rows
            .first()
            .into_iter()
            .flat_map(|row| row.sheet.table.headings.iter().zip(0..));
        Self {
            unpaid: headings
                .filter(|(heading, _)| UNPAID.contains(&&*letters(heading)))
                .map(|(_, at)| at)
                .collect(),
            marked: marked.map(str::to_owned).collect(),
        }
    }

    /// Returns the row's status, or `None` if the row has none.
    pub(super) fn read(&self, row: Row<'_>) -> Option<Status> {
        let status = row.read(Field::Status, |text| {
            of_word(row, &letters(text)).ok_or_else(|| {
                let problem = format!(
                    "{} is unknown; write active, expired, suspended or revoked",
                    pasted::excerpt(text)
                );
                let cell = (row.sheet.heading(Field::Status).unwrap_or_default(), Some(text));
                row.refuse_cell(Field::Status, cell, &problem, Some(ImportOption::Values));
                problem
            })
        });
        for at in &self.unpaid {
            if row.cell(*at).and_then(yes_or_no) == Some(true) {
                row.ask_at(*at, [YES_WORKS, LEFT_OUT]);
            }
        }
        if let Some(flagged) = self.flagged(row).filter(|_| status != Some(Status::Blocked)) {
            return Some(flagged);
        }
        status.or_else(|| {
            row.all(Field::Blocked)
                .find_map(|(_, text)| text.map(|_| Status::Active))
        })
    }

    /// The status that the yes/no columns give, if one of them, such as `Refunded`, speaks against the license.
    fn flagged(&self, row: Row<'_>) -> Option<Status> {
        let (mut is_blocked, mut is_refunded, mut is_disputed, mut is_won) = (false, false, false, false);
        for ((heading, text), at) in row.all(Field::Blocked).zip(row.sheet.columns.places(Field::Blocked)) {
            let (name, text) = (letters(heading), text.unwrap_or_default());
            let is_yes = match yes_or_no(text) {
                Some(is_yes) => is_yes,
                None if !["", "null"].contains(&&*letters(text)) && !is_placeholder(Field::Blocked, text) => {
                    let problem = match text {
                        NOT_CALCULATED => {
                            "the workbook has no result for its formula; calculate it and save it".to_owned()
                        }
                        _ => format!("{} is neither yes nor no; write one of them", pasted::excerpt(text)),
                    };
                    row.refuse_cell(
                        Field::Blocked,
                        (heading, Some(text)),
                        problem,
                        Some(ImportOption::Values),
                    );
                    continue;
                }
                // An empty cell says nothing in a row that only adds a user to a license.
                None if !ALLOWING.contains(&&*name) || row.get(Field::User).is_some() => continue,
                None if name == "licensekeyenabled" && row.get(Field::Key).is_none() => continue,
                None if self.marked.contains(heading) => false,
                None => {
                    row.ask_at(*at, [YES_WORKS, NO_BLOCKS]);
                    continue;
                }
            };
            match &*name {
                "disputed" => is_disputed = is_yes,
                "refunded" | "fullyrefunded" => is_refunded |= is_yes,
                "disputewon" => is_won = is_yes,
                name if ALLOWING.contains(&name) => is_blocked |= !is_yes,
                _ => is_blocked |= is_yes,
            }
        }
        if is_blocked {
            return Some(Status::Blocked);
        }
        (is_refunded || (is_disputed && !is_won)).then_some(Status::Unpaid)
    }
}

/// What a status word means in the table's shop, or else in general.
fn of_word(row: Row<'_>, word: &str) -> Option<Status> {
    let find = |words: &[(Status, &str)]| {
        let found = words
            .iter()
            .find(|(_, words)| words.split(' ').any(|known| known == word));
        found.map(|(status, _)| *status)
    };
    let shop = row.sheet.columns.shop;
    let own = find(shop.words);
    if own == Some(Status::Blocked) {
        row.note(&format!(
            "In {}, a key with the status `{word}` is not valid",
            shop.name
        ));
    }
    own.or_else(|| {
        find(&WORDS).filter(|status| match status {
            Status::Pending => row.get(Field::Key).is_some(),
            // Beside a customer, `available` can mean that the key works.
            Status::InStock => [
                Field::Reference,
                Field::Email,
                Field::Order,
                Field::Customer,
                Field::Company,
            ]
            .into_iter()
            .all(|field| row.get(field).is_none()),
            _ => true,
        })
    })
}

pub(super) fn yes_or_no(text: &str) -> Option<bool> {
    match &*letters(text) {
        "" if text.contains(['✓', '✔', '☑', '✅']) => Some(true),
        "" if text.contains(['✗', '✘', '☐', '❌']) => Some(false),
        "1" | "true" | "t" | "yes" | "y" | "x" | "ja" | "wahr" => Some(true),
        "0" | "false" | "f" | "no" | "n" | "nein" | "falsch" => Some(false),
        _ => None,
    }
}

/// Returns the heading of the first status column in which two rows differ.
pub(super) fn differing<'a>(one: Row<'a>, other: Row<'a>) -> Option<&'a str> {
    let cells = |row: Row<'a>| row.all(Field::Status).chain(row.all(Field::Blocked));
    let mut pairs = cells(one).zip(cells(other));
    pairs.find(|(one, other)| one != other).map(|((heading, _), _)| heading)
}
