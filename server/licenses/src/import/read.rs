//! Reads the file of a request, from its bytes to the changes that it asks for.

use std::cell::RefCell;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use spreadsheet::{Fault, Options, Table, letters};
use usher_api::Api;
use usher_api::http::problem::ApiError;

use super::calendar::Calendar;
use super::changes::{Changes, Stages};
use super::columns::Columns;
use super::findings::Findings;
use super::headings::{Field, meaning};
use super::lists::listed;
use super::plans::Plans;
use super::report::{ImportOption, ImportPreview};
use super::request::{CHOICES_MAX, ImportRequest};
use super::sheet::Sheet;
use super::wanted::{Context, Wanted};
use super::{memberships, memory, other_goods, values};

/// Returns the preview, with complete lists and keys, and the steps. The steps must not be proposed if the preview has
/// a problem.
pub(super) fn read(api: &Api, mut request: ImportRequest) -> Result<(ImportPreview, Stages), ApiError> {
    memory::check_file(api, &request.file)?;
    let (mut table, mut findings) = (table(&mut request)?, Findings::default());
    memory::check_rows(api, table.rows.len())?;
    values::replace(&mut table, &request.values, &mut findings)?;
    let columns = Columns::of(&table, &request, &mut findings)?;
    let (plans, now) = api.cluster().ledger(|ledger| (Plans::of(ledger), ledger.at()));
    let default_plan = request.plan.as_ref().map(|plan| plans.find(None, pasted::name(plan)));
    let default_plan = default_plan
        .transpose()
        .map_err(|problem| ApiError::field("plan", problem))?;
    if let (Some(sheet), [_, _, ..], None) = (&table.sheet, &table.sheets[..], &request.sheet) {
        for other in table.sheets.iter().filter(|other| *other != sheet) {
            findings.note_value(&format!("Only the sheet {sheet} is read, and not"), other);
        }
    }
    if table.strikes_by_rule {
        let note = "Conditional formatting strikes some text through, but those rows are still read. Check the sheet";
        findings.note_value(note, table.sheet.as_deref().unwrap_or_default());
    }
    let findings = RefCell::new(findings);
    let sheet = Sheet {
        table,
        columns,
        findings,
    };
    let mut rows = if has_customers(&sheet) {
        sheet.rows()
    } else {
        Vec::new()
    };
    other_goods::leave_out(&mut rows, &plans);
    let calendar = Calendar::of(&rows, request.dates.map(Into::into), now, api.time_zone());
    memberships::keep_latest(&mut rows, &calendar);
    let context = Context {
        api,
        plans: &plans,
        default_plan,
        calendar: &calendar,
        is_redeemable: request.redeemable,
    };
    let Changes { stages, mut report } = Changes::of(&Wanted::of(&rows, &context), &context, request.update);
    let (problems, problem_count) = sheet.findings.into_inner().finish(&request.values, &mut report);
    let preview = ImportPreview {
        columns: sheet.columns.shown(&sheet.table),
        rows: sheet.table.rows.len(),
        sheets: sheet.table.sheets,
        sheet: sheet.table.sheet,
        problems,
        problem_count,
        report,
    };
    Ok((preview, stages))
}

fn table(request: &mut ImportRequest) -> Result<Table, ApiError> {
    let bytes = STANDARD
        .decode(std::mem::take(&mut request.file))
        .map_err(|_| ApiError::field("file", "expected the file's bytes in base64"))?;
    let encoding = request
        .encoding
        .as_deref()
        .map(str::parse::<pasted::Encoding>)
        .transpose();
    let options = Options {
        encoding: encoding.map_err(|unknown| ApiError::field("encoding", unknown.to_string()))?,
        sheet: request.sheet.as_deref(),
    };
    if request.columns.len() > CHOICES_MAX {
        return Err(ApiError::field("columns", format!("give at most {CHOICES_MAX}")));
    }
    let chosen: Vec<_> = request.columns.iter().map(|choice| letters(&choice.heading)).collect();
    let is_chosen = |text: &str| text.len() <= 400 && chosen.contains(&letters(text));
    let is_heading = |text: &str| meaning(text).is_some() || (!chosen.is_empty() && is_chosen(text));
    let table = spreadsheet::read(&bytes, options, &is_heading).map_err(|fault| {
        let field = match fault {
            Fault::Encoding => "encoding",
            Fault::Text(pasted::Fault::Damaged(_)) if options.encoding.is_some() => "encoding",
            Fault::NoSheet(_) => "sheet",
            _ => "file",
        };
        ApiError::field(field, fault.to_string())
    })?;
    // In an encoding such as windows-1252, any bytes are text.
    let is_binary = |heading: &String| heading.contains(|one: char| one.is_control() && !one.is_whitespace());
    if table.headings.iter().any(is_binary) && !table.headings.iter().any(|heading| is_heading(heading)) {
        return Err(ApiError::field(
            "file",
            "the file is not a table; save it as .xlsx, .ods or CSV",
        ));
    }
    Ok(table)
}

/// Whether the table has a column that identifies the customer of a row. Without one, every row would report the same
/// problem.
fn has_customers(sheet: &Sheet) -> bool {
    let fields = [Field::Reference, Field::Email, Field::Order, Field::Id, Field::Key];
    let has_customers = fields.into_iter().any(|field| sheet.has(field));
    if !has_customers {
        let problem = format!(
            "no column identifies the customer; one must be Reference, with your own number or name for each customer, \
             or E-mail. The headings are {}",
            listed(sheet.table.headings.iter())
        );
        sheet.findings.borrow_mut().refuse_table(problem, ImportOption::Columns);
    }
    has_customers
}
