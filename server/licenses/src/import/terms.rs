//! The values of a license in a row.

use ledger::catalogue::Entitlements;
use ledger::time::{At, Span};
use pasted::{LicenseKey, excerpt};
use spreadsheet::{Numbers, letters};
use usher_api::counting::{LicenseKind, UNLIMITED};
use usher_api::http::resource::Edit;

use super::calendar::{Calendar, When, is_blank, is_never, is_nothing};
use super::headings::{Field, meaning};
use super::key;
use super::plans::{Plan, json_bytes};
use super::questions::{BLOCKED, NO_LIMIT, NO_SEATS, PLAN_SEATS, RUNS_OUT, WORKS};
use super::sheet::Row;
use super::shops::Status;
use super::status;
use crate::catalogue::entitlements::{EntitlementsBody, check_reserved};

pub(super) const DAY: Span = Span::from_secs(86_400);

/// The fields of [`RowTerms`], except the status.
pub(super) const TERMS: [Field; 11] = [
    Field::Key,
    Field::Seats,
    Field::Quantity,
    Field::OwnSeats,
    Field::Entitlements,
    Field::Starts,
    Field::Ends,
    Field::Term,
    Field::FirstUseTerm,
    Field::Late,
    Field::UpdatesUntil,
];

/// The values of a license in a row. For an empty cell, a new license gets the default, and a stored license keeps its
/// value.
pub(super) struct RowTerms {
    /// The key that the customer has from another system.
    pub(super) key: Option<LicenseKey>,
    pub(super) seats: Edit<u32>,
    /// The quantity that was bought, in a row without seats. [`RowTerms::fit`] converts it to seats.
    quantity: Option<u32>,
    pub(super) entitlements: Option<EntitlementsBody>,
    pub(super) starts: Option<At>,
    /// Whether the start is only the purchase date. Such a start is not compared with the stored start.
    pub(super) is_start_assumed: bool,
    is_start_from_now: bool,
    pub(super) ends: Option<When>,
    /// How long the license runs from its start, if it has no end.
    pub(super) term: Option<jiff::Span>,
    pub(super) first_use_term: Option<Span>,
    pub(super) late: Option<Span>,
    pub(super) updates_until: Option<When>,
    /// The status. It is `Active` whenever the row's dates determine the real status.
    pub(super) status: Option<Status>,
    /// Whether the row itself says that the license is active, unlike `cancelled` with a later end.
    pub(super) says_active: bool,
}

/// Reads the terms of the rows of one table.
pub(super) struct Reader<'a> {
    calendar: &'a Calendar,
    numbers: Numbers,
    status: status::Reader,
}

impl<'a> Reader<'a> {
    pub(super) fn new(rows: &[Row<'_>], calendar: &'a Calendar) -> Self {
        let numbers = Numbers::of(rows.iter().filter_map(|row| row.get(seats_field(*row))));
        let status = status::Reader::new(rows);
        Self {
            calendar,
            numbers,
            status,
        }
    }

    /// Reads the terms of a row. Cells with a problem count as empty.
    pub(super) fn read(&self, row: Row<'_>) -> RowTerms {
        let start = self.calendar.read(row, Field::Starts);
        let rank = row.sheet.heading(Field::Starts).and_then(meaning);
        let (seats, is_start_from_now) = (self.seats(row), matches!(start, Some(When::FromNow(_))));
        let status = self.status.read(row);
        let mut terms = RowTerms {
            key: key::read(row),
            quantity: match seats {
                Edit::Set(quantity) if seats_field(row) == Field::Quantity => Some(quantity),
                _ => None,
            },
            seats,
            entitlements: row.read(Field::Entitlements, entitlements),
            starts: start.and_then(When::at),
            is_start_assumed: rank.is_some_and(|(_, rank)| rank > 0) || is_start_from_now,
            is_start_from_now,
            ends: self.calendar.read(row, Field::Ends),
            term: None,
            first_use_term: row.read(Field::FirstUseTerm, |text| duration(text, 36_600)),
            late: row.read(Field::Late, |text| duration(text, 366)),
            updates_until: self.calendar.read(row, Field::UpdatesUntil),
            status,
            says_active: status == Some(Status::Active),
        };
        if row.sheet.columns.shop.name == "Gumroad" && terms.is_start_assumed {
            // Gumroad's days are in UTC, so today's payment can seem to be in the future.
            terms.starts.take_if(|start| *start > self.calendar.now);
        }
        terms.first_use_term.take_if(|length| length.ms() == 0);
        self.add_term(row, &mut terms);
        if !row.is_refused() {
            self.check_dates(row, &mut terms);
        }
        if row.sheet.columns.shop.name == "Gumroad" && row.get(Field::Ends).is_some() {
            row.note("Gumroad also ends a subscription after its last instalment. If the buyer keeps the product, empty the end");
        }
        // A shop clears the end of a key when its customer subscribes again. A person may just have left the cell empty.
        let is_written_by_shop = row.sheet.columns.shop.is_known() && row.sheet.has(Field::Ends) && terms.key.is_some();
        if is_written_by_shop && terms.first_use_term.is_none() && terms.status.is_none_or(|it| it == Status::Active) {
            terms.ends.get_or_insert(When::Never);
        }
        terms
    }

    fn seats(&self, row: Row<'_>) -> Edit<u32> {
        let field = seats_field(row);
        let heading = row.sheet.heading(field).map_or_default(letters);
        let is_limit = ["limit", "max", "quota"].iter().any(|word| heading.contains(word));
        let shop = row.sheet.columns.shop;
        if is_limit && row.get(field).is_none() {
            // A dash or `n/a` comes from a person, not from the shop.
            let is_typed = row.all(field).any(|(_, text)| text.is_some_and(is_blank));
            if shop.empty_is_unlimited && !is_typed && row.get(Field::Key).is_some() {
                row.note(&format!("In {}, an empty limit means unlimited seats", shop.name));
                return Edit::Set(UNLIMITED);
            }
            // An answer would also fill the rows that only add a user to a license.
            if row.sheet.has(Field::User) {
                row.note(
                    "If the limit is empty, a new license has the seats of its plan. For no limit, write `unlimited`",
                );
            } else {
                row.ask(field, [PLAN_SEATS, NO_LIMIT]);
            }
        }
        if field != Field::Quantity && row.get(Field::Quantity).is_some_and(|quantity| quantity != "1") {
            row.note("Some rows have both seats and a quantity. The seats are not multiplied by the quantity");
        }
        let seats = row.read(field, |text| {
            let is_unlimited =
                ["unlimited", "nolimit", "infinite", "uncounted", "unbegrenzt"].contains(&&*letters(text));
            match self.numbers.whole(text).map(u32::try_from) {
                _ if is_blank(text) => Ok(Edit::default()),
                _ if text.eq_ignore_ascii_case("plan") => Ok(Edit::Clear),
                _ if is_unlimited || ["-1", "∞"].contains(&text) => Ok(Edit::Set(UNLIMITED)),
                _ if letters(text) == "noseats" => Ok(Edit::Set(0)),
                Some(Ok(0)) => Ok(Edit::Set(zero_seats(row, field, &heading, is_limit))),
                Some(Ok(seats @ ..=UNLIMITED)) => Ok(Edit::Set(seats)),
                _ => Err(format!(
                    "{} is not a number from 0 to {UNLIMITED}; write only digits, or `unlimited`",
                    excerpt(text)
                )),
            }
        });
        seats.unwrap_or_default()
    }

    fn add_term(&self, row: Row<'_>, terms: &mut RowTerms) {
        if matches!(terms.ends, Some(When::FromNow(_))) && terms.starts.is_some() {
            row.note(
                "A duration in the column `Ends` counts from now. To count it from the start, put it in a column \
                `Term`",
            );
        }
        if row.get(Field::Term).is_none_or(is_blank) {
            return;
        }
        let heading = row.sheet.heading(Field::Term).map_or_default(letters);
        // A database writes zeros where an end is not set. The plug-ins with `valid_for` then let the key work forever.
        let is_unset =
            heading != "validfor" && row.get(Field::Ends).is_some_and(|end| end.len() > 4 && is_nothing(end));
        if terms.ends.is_some() && !is_unset {
            return row.note("Some rows have both an end and a term. The end is used, and the term is ignored");
        }
        let counts_days =
            heading.contains("days") || heading == "validfor" || row.sheet.columns.shop.validity_counts_days;
        terms.term = row
            .read(Field::Term, |text| {
                term(text, self.numbers.whole(text).filter(|_| counts_days))
            })
            .flatten();
        match terms
            .term
            .map(|term| self.calendar.after(terms.starts.unwrap_or(self.calendar.now), term))
        {
            None => terms.ends = Some(When::Never),
            Some(Ok(end)) if terms.starts.is_some() && !terms.is_start_from_now => {
                (terms.ends, terms.term) = (Some(When::At(end)), None);
            }
            Some(Ok(end)) => terms.ends = Some(When::FromNow(end)),
            Some(Err(problem)) => row.refuse(Field::Term, problem),
        }
    }

    /// Checks that the dates agree with the status. usher derives the status from the dates, so a row with the status
    /// "expired" must not get dates that make it active. The reverse is allowed, because a date may have passed since
    /// the table was saved.
    fn check_dates(&self, row: Row<'_>, terms: &mut RowTerms) {
        let (now, mut end) = (self.calendar.now, terms.ends.and_then(When::at));
        // Shops let a key expire without changing its end, for example when its subscription stops.
        let may_lack_end = row.sheet.columns.shop.is_known() || (terms.ends.is_none() && !row.sheet.has(Field::Ends));
        match terms.status {
            Some(Status::Expired) if may_lack_end && end.is_none_or(|end| end > now) => {
                row.note("Expired licenses without a past end count as having ended now");
                (terms.ends, terms.term, end) = (Some(When::FromNow(now)), None, None);
            }
            Some(Status::Expired) if end.is_none_or(|end| end > now) => {
                row.refuse(Field::Ends, "the status is `expired`, so give a date in the past");
            }
            Some(Status::NotStarted) if terms.starts.is_none() => {
                row.refuse(
                    Field::Starts,
                    "missing, but the status is `not started`; give the start date",
                );
            }
            Some(Status::Cancelled) if end.is_some_and(|end| end > now) => row.ask(Field::Status, [RUNS_OUT, BLOCKED]),
            Some(Status::Pending | Status::Unclear) => row.ask(Field::Status, [WORKS, BLOCKED]),
            _ => {}
        }
        terms.status = terms.status.map(|status| match status {
            Status::Blocked | Status::Unpaid | Status::InStock => status,
            Status::Cancelled | Status::Expired if end.is_none() => status,
            _ => Status::Active,
        });
        if terms.starts.zip(end).is_some_and(|(start, end)| end <= start) {
            terms.starts = None;
            if !terms.is_start_assumed {
                row.refuse(Field::Ends, "not after the start; correct one of them");
            }
        }
        if terms.first_use_term.is_some() && end.is_some() {
            row.refuse(Field::FirstUseTerm, "the license has an end too; give one of them");
        }
    }
}

impl RowTerms {
    /// The fields whose dates are counted from today.
    pub(super) fn counted_from_today(&self) -> impl Iterator<Item = Field> {
        let is_from_now = |when| matches!(when, Some(When::FromNow(_)));
        let end = if self.term.is_some() { Field::Term } else { Field::Ends };
        let fields = [
            (Field::Starts, self.is_start_from_now),
            (end, is_from_now(self.ends)),
            (Field::UpdatesUntil, is_from_now(self.updates_until)),
        ];
        fields.into_iter().filter_map(|(field, is)| is.then_some(field))
    }

    /// Whether the row's status gives no right to a new license.
    pub(super) fn is_void(&self) -> bool {
        matches!(
            self.status,
            Some(Status::Blocked | Status::Cancelled | Status::Unpaid | Status::InStock)
        )
    }

    /// Decides and checks the values that depend on the plan.
    pub(super) fn fit(&mut self, row: Row<'_>, plan: &Plan) {
        let counts_packs = row.sheet.columns.counts_packs || !plan.kind.has_sessions();
        match self.quantity {
            Some(2..) if plan.kind == LicenseKind::Units && counts_packs => {
                row.refuse(
                    Field::Quantity,
                    "a quantity cannot multiply the plan's units; import a quantity of 1, and then add units to the \
                     license",
                );
            }
            Some(quantity) if plan.seats != 1 && counts_packs => {
                row.note(
                    "A quantity is multiplied by the plan's seats. If the column has the total seats, call it Seats",
                );
                self.seats = Edit::Set(quantity.saturating_mul(plan.seats).min(UNLIMITED));
            }
            Some(_) if plan.seats != 1 => {
                row.note("A quantity is read as the number of seats, not as packs of the plan's seats");
            }
            _ => {}
        }
        let own = self.entitlements.as_ref().filter(|own| !own.0.is_empty());
        let room = plan.entitlement_bytes_max;
        if let Some(bytes) = own.map(json_bytes).filter(|bytes| *bytes > room) {
            let problem = format!(
                "the entitlements take {bytes} bytes, but tokens of this plan have room for {room}; shorten \
                    them"
            );
            row.refuse(Field::Entitlements, problem);
        }
        for (field, length) in [(Field::FirstUseTerm, self.first_use_term), (Field::Late, self.late)] {
            if plan.kind == LicenseKind::Trial && length.is_some() {
                row.refuse(field, "each computer's trial ends as its plan says; leave this out");
            }
        }
    }
}

/// Returns the column to read the seats from. `OwnSeats` comes first, because `Seats` in the console's exports includes
/// overage and extra seats.
fn seats_field(row: Row<'_>) -> Field {
    let mut fields = [Field::OwnSeats, Field::Seats, Field::Quantity].into_iter();
    fields.find(|field| row.get(*field).is_some()).unwrap_or(Field::Seats)
}

/// The seats that a 0 stands for.
fn zero_seats(row: Row<'_>, field: Field, heading: &str, is_limit: bool) -> u32 {
    // Software License Manager refuses every activation if `max_allowed_domains` is 0.
    if is_limit && !heading.starts_with("maxallowedd") {
        if row.sheet.columns.shop.zero_is_unlimited {
            row.note("A limit of 0 is read as unlimited seats");
        } else {
            row.ask(field, [NO_LIMIT, NO_SEATS]);
        }
        return UNLIMITED;
    }
    if heading.contains("allowed") {
        row.ask(field, [NO_SEATS, NO_LIMIT]);
    } else {
        row.note("A license with 0 seats refuses everybody. For no limit, write `unlimited`");
    }
    0
}

/// Parses a term, which may be a number of `days`. Returns `None` for a term without an end.
fn term(text: &str, days: Option<u64>) -> Result<Option<jiff::Span>, String> {
    let with_unit = match &*letters(text) {
        _ if is_never(text) => return Ok(None),
        "annual" | "yearly" => "1y".to_owned(),
        "monthly" => "1mo".to_owned(),
        _ => days.map_or_else(|| text.to_lowercase(), |days| format!("{days}d")),
    };
    pasted::term(&with_unit)
        .map(Some)
        .map_err(|fault| format!("{} {fault}", excerpt(text)))
}

fn duration(text: &str, days_max: u64) -> Result<Span, String> {
    let length = pasted::seconds(text).filter(|seconds| *seconds <= days_max * 86_400);
    let problem = || {
        format!(
            "{} is not a duration of at most {days_max} days; write one such as 30d",
            excerpt(text)
        )
    };
    length.map(Span::from_secs).ok_or_else(problem)
}

fn entitlements(text: &str) -> Result<EntitlementsBody, String> {
    let own: EntitlementsBody = serde_json::from_str(text).map_err(|error| {
        let error = pasted::shortened(&error.to_string(), 200);
        format!(r#"expected JSON such as {{"gpu": true, "projects": 20}}: {error}"#)
    })?;
    check_reserved(&own.0, &Entitlements::new())?;
    Ok(own)
}
