//! Reduces the rows of each Gumroad membership to the one that has its present terms.
//!
//! Gumroad exports a row for each payment, with the tier and seats of that time, and no id of the membership. All rows
//! have the same key and end, except that a change of the plan removes the key from the first purchase.

use std::collections::{BTreeMap, BTreeSet};

use ledger::time::At;
use spreadsheet::letters;

use super::calendar::{Calendar, When};
use super::headings::Field;
use super::questions::{NEW_KEY, NO_KEY_LEFT_OUT};
use super::sheet::Row;
use super::shops::Status;
use super::status::{self, yes_or_no};

const ONE_HISTORY: &str =
    "A membership is one license, with the terms of its latest payment. Its other rows are left out";

/// A product, an end, and an address in lower case.
type Member<'a> = (Option<&'a str>, Option<&'a str>, String);

struct Payment<'a> {
    row: Row<'a>,
    day: Option<At>,
    /// The seconds since midnight.
    time: Option<u32>,
    /// Whether this is a renewal or an upgrade.
    is_further: bool,
    /// A membership that began with a trial has such a row for each change of its plan.
    is_trial: bool,
    status: Option<Status>,
    /// The member under each of its addresses, the most lasting one first.
    members: Vec<Member<'a>>,
}

pub(super) fn keep_latest(rows: &mut Vec<Row<'_>>, calendar: &Calendar) {
    let payments = payments(rows, calendar);
    let (mut keyed, mut keyless) = (BTreeMap::<_, Vec<_>>::new(), BTreeMap::<_, Vec<_>>::new());
    for payment in &payments {
        if let Some(key) = payment.row.get(Field::Key) {
            keyed.entry(key).or_default().push(payment);
        }
    }
    // The keys that their first purchase may have lost. `None` if several of them fit one member.
    let mut moved = BTreeMap::new();
    for (key, history) in keyed.iter().filter(|(_, it)| !it.iter().any(|it| it.is_first())) {
        for member in history.iter().flat_map(|it| &it.members) {
            moved.entry(member).or_insert(Some(*key)).take_if(|other| other != key);
        }
    }
    let mut left_out = BTreeSet::new();
    for payment in payments.iter().filter(|it| it.row.get(Field::Key).is_none()) {
        let mut keys = payment.members.iter().filter_map(|member| moved.get(member));
        let is_taken = |key: &str| keyed[key].iter().any(|it| it.is_first());
        let key = keys.find(|key| !payment.is_further && !key.is_some_and(is_taken));
        match (key, payment.members.first()) {
            (Some(Some(key)), _) => keyed.entry(key).or_default().push(payment),
            (Some(None), _) => left_out.extend([payment.row.number()]),
            (None, Some(member)) => keyless.entry(member).or_default().push(payment),
            (None, None) => {}
        }
    }
    let with_keys: BTreeSet<_> = keyed.values().map(|it| it[0].row.get(Field::Product)).collect();
    for payment in keyless.values().flatten() {
        if with_keys.contains(&payment.row.get(Field::Product)) {
            payment.row.ask(Field::Key, [NEW_KEY, NO_KEY_LEFT_OUT]);
        }
    }
    // Without keys, the renewals of a member's two memberships cannot be told apart.
    keyless.retain(|_, history| history.iter().filter(|it| it.is_first()).count() < 2);
    for history in keyed.values().chain(keyless.values()) {
        let kept = latest(history, calendar).map(Row::number);
        left_out.extend(history.iter().map(|it| it.row.number()).filter(|it| Some(*it) != kept));
    }
    for row in rows.extract_if(.., |row| left_out.contains(&row.number())) {
        row.note(ONE_HISTORY);
    }
}

/// The rows that belong to memberships.
fn payments<'a>(rows: &[Row<'a>], calendar: &Calendar) -> Vec<Payment<'a>> {
    let Some(sheet) = rows.first().map(|row| row.sheet) else {
        return Vec::new();
    };
    let place = |name: &str| sheet.table.headings.iter().position(|heading| letters(heading) == name);
    let (Some(recurrence), Some(further)) = (place("recurrence"), place("recurringcharge")) else {
        return Vec::new();
    };
    let [time, trial, account] = ["purchasetimeutctimezone", "freetrialpurchase", "buyeremail"].map(place);
    let reader = status::Reader::new(rows);
    let payment = |row: &Row<'a>| {
        let cell = |at: Option<usize>| row.cell(at?);
        // The account of a gift's buyer is not the member's.
        let addresses = match row.get(Field::Recipient) {
            None => [cell(account), row.get(Field::Email)],
            recipient => [recipient, None],
        };
        let member = |address: &str| (row.get(Field::Product), row.get(Field::Ends), address.to_lowercase());
        Payment {
            row: *row,
            day: calendar.read(*row, Field::Starts).and_then(When::at),
            time: cell(time).and_then(time_of_day),
            is_further: row.cell(further).and_then(yes_or_no) == Some(true),
            is_trial: cell(trial).and_then(yes_or_no) == Some(true),
            status: reader.read(*row),
            members: addresses.into_iter().flatten().map(member).collect(),
        }
    };
    let is_payment = |row: &&Row<'a>| row.cell(recurrence).is_some() && row.get(Field::User).is_none();
    rows.iter().filter(is_payment).map(payment).collect()
}

/// Returns the row of the latest payment that was not returned, or else of the latest payment. Refuses that row if the
/// table does not settle the present terms.
fn latest<'a>(history: &[&Payment<'a>], calendar: &Calendar) -> Option<Row<'a>> {
    let unpaid = || history.iter().filter(|it| it.status == Some(Status::Unpaid));
    let returned: BTreeSet<_> = unpaid().filter_map(|it| it.row.get(Field::Order)).collect();
    let is_returned = |it: &Payment<'_>| it.row.get(Field::Order).is_some_and(|order| returned.contains(order));
    let paid = || (history.iter()).filter(|it| it.status != Some(Status::Unpaid) && !is_returned(it));
    let order = |it: &&&Payment<'_>| (it.row.get(Field::Key).is_some(), it.day, it.time, it.is_further);
    let Some(last) = paid().max_by_key(order) else {
        return unpaid().max_by_key(order).map(|it| it.row);
    };
    let state = |it: &Payment<'a>| (it.terms(), it.row.get(Field::Ends), it.status);
    let is_rival = |it: &&&Payment<'a>| !it.is_before(last) && state(it) != state(last);
    let is_change = |it: &&&Payment<'a>| !it.is_before(last) && it.terms() != last.terms();
    if let Some(other) = paid().find(is_rival) {
        let problem = format!(
            "row {} is the same membership with other terms, and the dates do not show which is later; remove the \
             earlier row",
            other.row.number()
        );
        last.row.refuse(Field::Starts, problem);
    } else if let Some(change) = unpaid().filter(is_change).max_by_key(order) {
        let end = calendar.read(change.row, Field::Ends).and_then(When::at);
        if end.is_some_and(|end| end <= calendar.now) {
            return Some(change.row);
        }
        let problem = format!(
            "the payment for a change of this membership was returned, but Gumroad keeps the change; remove this row \
             and give row {} the key and terms that the member keeps",
            last.row.number()
        );
        change.row.refuse(Field::Plan, problem);
    }
    Some(last.row)
}

impl<'a> Payment<'a> {
    const fn is_first(&self) -> bool {
        !self.is_further && !self.is_trial
    }

    fn terms(&self) -> [Option<&'a str>; 4] {
        [Field::Key, Field::Plan, Field::Seats, Field::Quantity].map(|field| self.row.get(field))
    }

    /// Whether the table shows that this payment is older than another.
    fn is_before(&self, other: &Self) -> bool {
        let has_lost_key = self.row.get(Field::Key).is_none() && other.row.get(Field::Key).is_some();
        let is_by_time = self.day == other.day && self.time.is_some() && self.time < other.time;
        has_lost_key
            || (self.is_first() && other.is_further)
            || (self.day.is_some() && (self.day < other.day || is_by_time))
    }
}

/// The seconds since midnight in `9:15:00` or `2024-03-04 09:15:00 +0000`. `None` for a clock of 12 hours.
fn time_of_day(text: &str) -> Option<u32> {
    let clock = text.split([' ', 'T']).find(|word| word.contains(':'));
    let parts = clock.filter(|_| !text.ends_with(['m', 'M']))?.split(':');
    let seconds = |(part, unit): (&str, u32)| Some(u32::from(part.parse::<u8>().ok()?) * unit);
    parts.zip([3_600, 60, 1]).map(seconds).sum()
}
