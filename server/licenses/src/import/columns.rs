//! Decides what each column of a table means.

use std::collections::BTreeMap;

use ledger::id::{CustomerId, LicenseId};
use spreadsheet::{DateFault, DateOrders, Table, letters};
use usher_api::http::problem::ApiError;

use super::findings::Findings;
use super::headings::{Field, ONLY_EXPORTED, may_be_terms, meaning};
use super::lists::listed;
use super::report::{ImportColumn, ImportOption};
use super::request::{ColumnChoice, ImportRequest};
use super::shops::Shop;

/// Attributes of a license in Keygen, in its spelling.
const KEYGEN: [&str; 3] = ["name", "key", "maxMachines"];

/// How many different values of a column a preview shows.
const SAMPLES_MAX: usize = 3;

pub(super) struct Columns {
    /// The meaning of each column. `None` if it is unknown.
    fields: Vec<Option<Field>>,
    /// The columns of each field. Only [`Field::Blocked`] and [`Field::Ignore`] have several.
    places: BTreeMap<Field, Vec<usize>>,
    /// Whether the table is one of usher's own exports.
    pub(super) is_exported: bool,
    /// Whether a quantity counts packs of the plan's seats, for every plan. True for a shop's export, or if the request
    /// says so.
    pub(super) counts_packs: bool,
    /// The system that the table comes from.
    pub(super) shop: &'static Shop,
}

impl Columns {
    pub(super) fn of(table: &Table, request: &ImportRequest, findings: &mut Findings) -> Result<Self, ApiError> {
        let mut has_values = vec![table.rows.is_empty(); table.headings.len()];
        for (at, _) in table.rows.iter().flat_map(spreadsheet::Row::values) {
            if let Some(has_values) = has_values.get_mut(at) {
                *has_values = true;
            }
        }
        let mut columns = Self {
            fields: vec![None; table.headings.len()],
            places: BTreeMap::new(),
            is_exported: false,
            shop: Shop::of(&table.headings),
            counts_packs: request.columns.iter().any(|choice| choice.field == Field::Quantity),
        };
        for choice in &request.columns {
            columns.choose(table, choice)?;
        }
        columns.recognise(table, &has_values, findings);
        let is_own = |id: &str| id.parse::<LicenseId>().is_ok() || id.parse::<CustomerId>().is_ok();
        let ids = columns.place(Field::Id);
        columns.is_exported = table.rows.is_empty() || table.rows.iter().filter_map(|row| row.get(ids?)).any(is_own);
        columns.judge_unknown(table, &has_values, request.ignore_unknown_columns, findings);
        Ok(columns)
    }

    pub(super) fn place(&self, field: Field) -> Option<usize> {
        self.places(field).first().copied()
    }

    pub(super) fn places(&self, field: Field) -> &[usize] {
        self.places.get(&field).map_or(&[], Vec::as_slice)
    }

    /// Whether the import reads a column.
    pub(super) fn is_read(&self, at: usize) -> bool {
        self.fields[at].is_some_and(|field| field != Field::Ignore)
    }

    fn set(&mut self, at: usize, field: Field) {
        self.fields[at] = Some(field);
        self.places.entry(field).or_default().push(at);
    }

    fn is_taken(&self, field: Field) -> bool {
        !matches!(field, Field::Blocked | Field::Ignore) && self.place(field).is_some()
    }

    fn choose(&mut self, table: &Table, ColumnChoice { heading, field }: &ColumnChoice) -> Result<(), ApiError> {
        let problem = match find(table, heading) {
            Err(problem) => problem,
            Ok(at) if self.fields[at].is_some() => {
                format!("the column {} is given twice; give it once", pasted::excerpt(heading))
            }
            Ok(_) if self.is_taken(*field) => format!("two columns are given for {}; give one", field.heading()),
            Ok(at) => {
                self.set(at, *field);
                return Ok(());
            }
        };
        Err(ApiError::field("columns", problem))
    }

    /// Assigns columns to fields by their headings. If several columns match a field, columns with values come first,
    /// and then the best-ranked heading wins.
    fn recognise(&mut self, table: &Table, has_values: &[bool], findings: &mut Findings) {
        let chosen = self.fields.clone();
        let open = (0..chosen.len()).filter(|at| chosen[*at].is_none());
        let mut known: Vec<_> = open
            .filter_map(|at| Some((at, meaning(&table.headings[at])?)))
            .collect();
        known.sort_by_key(|(at, (_, rank))| (!has_values[*at], *rank));
        let is_given = |fields: &[Field]| {
            let mut all = known
                .iter()
                .map(|(_, (field, _))| *field)
                .chain(chosen.iter().flatten().copied());
            all.any(|field| fields.contains(&field))
        };
        let has_heading = |name: &str| table.headings.iter().any(|heading| letters(heading) == name);
        let is_of_users = has_heading("userid");
        let has_email = is_given(&[Field::Email]);
        let has_customer = has_email || (is_given(&[Field::Reference]) && !is_of_users);
        let is_of_keygen = KEYGEN
            .iter()
            .all(|name| table.headings.iter().any(|heading| heading == name));
        let has_license_status = known.iter().any(|(at, (field, _))| {
            *field == Field::Status && has_values[*at] && letters(&table.headings[*at]).starts_with("lic")
        });
        for (at, (field, rank)) in known {
            let field = match &*letters(&table.headings[at]) {
                // A shop's guests have an e-mail address but no user id, so the address identifies customers better.
                "userid" if has_email => Field::Ignore,
                "useremail" if !has_customer || (!has_email && self.shop.is_known()) => Field::Email,
                // Next to a column "fully refunded", this column includes partial refunds.
                "refunded" if has_heading("fullyrefunded") => Field::Ignore,
                // Next to the license's status, this column is about the payment.
                "status" if has_license_status => Field::Ignore,
                // In a Keygen export, `name` is the license's label, not the customer's name.
                "name" if is_of_keygen => Field::Ignore,
                _ => field,
            };
            let Some(first) = self.place(field).filter(|_| self.is_taken(field)) else {
                self.set(at, field);
                continue;
            };
            self.set(at, Field::Ignore);
            let differs = || {
                table
                    .rows
                    .iter()
                    .any(|row| row.get(at).is_some_and(|_| row.get(at) != row.get(first)))
            };
            if rank == 0 && chosen[first].is_none() && differs() {
                let (one, other, name) = (&table.headings[first], &table.headings[at], field.heading());
                let problem = format!("the columns {one} and {other} both mean {name}; choose one, or remove one");
                findings.refuse_table(problem, ImportOption::Columns);
            }
        }
    }

    /// Handles unknown columns. Such a column could hold the end dates, so it stops the import unless it is clearly
    /// harmless.
    fn judge_unknown(&mut self, table: &Table, has_values: &[bool], is_accepted: bool, findings: &mut Findings) {
        let is_unused = |heading: &&String| meaning(heading).is_some_and(|(field, _)| field == Field::Ignore);
        // Shops export dozens of columns about payments and marketing.
        let is_of_shop = self.place(Field::Key).is_some() && table.headings.iter().filter(is_unused).count() >= 4;
        self.counts_packs |= is_of_shop;
        let is_of_shop = is_of_shop || self.shop.is_known();
        // If no column for the end date was recognised, any column with dates could be that column.
        let mut has_dates = vec![None; table.headings.len()];
        let searched = table
            .rows
            .iter()
            .filter(|_| is_of_shop && self.place(Field::Ends).is_none());
        for (at, value) in searched.flat_map(spreadsheet::Row::values) {
            if let Some(has_dates) = has_dates.get_mut(at) {
                has_dates.get_or_insert_with(|| looks_like_end(value));
            }
        }
        let mut unknown = Vec::new();
        for (at, heading) in table.headings.iter().enumerate() {
            let is_silent = !has_values[at] || (self.is_exported && ONLY_EXPORTED.contains(&heading.as_str()));
            let is_harmless = (!may_be_terms(heading) && has_dates[at] != Some(true))
                || self
                    .shop
                    .ignored
                    .split_whitespace()
                    .any(|name| name == letters(heading));
            if self.fields[at].is_none() && (is_silent || (is_of_shop && is_harmless)) {
                self.set(at, Field::Ignore);
            }
            if self.fields[at].is_none() && !is_accepted {
                unknown.push(heading);
            } else if !self.is_read(at) && !is_silent {
                findings.note_value("These columns are ignored", heading);
            } else if self.is_read(at) && has_values[at] && table.hidden_columns.contains(&at) {
                findings.note_value("These columns are hidden in the workbook, but are read", heading);
            }
        }
        if !unknown.is_empty() {
            let problem = format!("these columns are unknown: {}", listed(unknown.iter()));
            findings.refuse_table(problem, ImportOption::IgnoreUnknownColumns);
        }
    }

    /// Returns the columns with sample values. Only the last characters of a key are shown.
    pub(super) fn shown(&self, table: &Table) -> Vec<ImportColumn> {
        let column = |(heading, field): (&String, &Option<Field>)| ImportColumn {
            heading: heading.clone(),
            samples: Vec::new(),
            field: *field,
        };
        let mut columns: Vec<_> = table.headings.iter().zip(&self.fields).map(column).collect();
        for (at, value) in table.rows.iter().flat_map(spreadsheet::Row::values) {
            let Some(column) = columns.get_mut(at).filter(|column| column.samples.len() < SAMPLES_MAX) else {
                continue;
            };
            let sample = match (column.field, pasted::LicenseKey::parse_any(value)) {
                (Some(Field::Key), Ok(key)) => format!("…{}", key.hint()),
                _ => pasted::excerpt(value),
            };
            if !column.samples.contains(&sample) {
                column.samples.push(sample);
            }
        }
        columns
    }
}

/// The column that a request means by a heading.
pub(super) fn find(table: &Table, heading: &str) -> Result<usize, String> {
    let (headings, wanted) = (|| table.headings.iter(), letters(heading));
    let exact = headings().position(|known| known == heading);
    let found = exact.or_else(|| headings().position(|known| letters(known) == wanted));
    found.ok_or_else(|| {
        format!(
            "there is no column {}; the headings are {}",
            pasted::excerpt(heading),
            listed(headings())
        )
    })
}

fn looks_like_end(value: &str) -> bool {
    let is_date = || !matches!(DateOrders::ANY.read(value), Err(DateFault::Unknown));
    value.parse::<f64>().is_err() && is_date()
}
