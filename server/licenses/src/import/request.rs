//! The request of an import.

use serde::Deserialize;
use spreadsheet::DateOrder;
use usher_api::http::text::Handle;
use utoipa::ToSchema;

use super::headings::Field;

/// A table to import.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[allow(clippy::struct_excessive_bools, reason = "each is an option of the request")]
pub(crate) struct ImportRequest {
    /// The bytes of a CSV, `.xlsx` or `.ods` file of up to 16 MiB and 100,000 rows, in base64. docs/manage/import.md describes the
    /// columns.
    #[schema(pattern = "^[A-Za-z0-9+/]*={0,2}$")]
    pub(super) file: String,
    /// The encoding of a CSV file, such as `windows-1252`, if it is not UTF-8 and has no byte order mark.
    #[schema(pattern = r"^\s*[A-Za-z0-9_:.-]+\s*$")]
    pub(super) encoding: Option<String>,
    /// The sheet of a workbook. The default is the visible sheet with the most known headings.
    pub(super) sheet: Option<Handle>,
    /// The meanings of columns. They override the meanings of the headings.
    #[serde(default)]
    #[schema(max_items = 500)]
    pub(super) columns: Vec<ColumnChoice>,
    /// Replacements for cell values, such as another system's plan names.
    #[serde(default)]
    #[schema(max_items = 500)]
    pub(super) values: Vec<ValueChoice>,
    /// The plan for rows that name no plan of this server.
    pub(super) plan: Option<Handle>,
    /// The order of day and month in dates such as `3/4/2027`. It applies to columns whose dates are all ambiguous.
    pub(super) dates: Option<ImportDates>,
    /// Change existing customers and licenses whose rows differ. Otherwise the differences are only listed.
    #[serde(default)]
    pub(super) update: bool,
    /// Only check the table.
    #[serde(default)]
    pub(super) check: bool,
    /// Ignore columns with unknown headings. Otherwise they are an error, because one of them may hold the end dates.
    #[serde(default)]
    pub(super) ignore_unknown_columns: bool,
    /// Let any holder of a new license's key move that license to their own account, at `/redeem`.
    #[serde(default)]
    pub(super) redeemable: bool,
}

/// The maximum length of [`ImportRequest::columns`] and of [`ImportRequest::values`].
pub(super) const CHOICES_MAX: usize = 500;

/// The maximum length of a value and of its meaning.
pub(super) const VALUE_CHARS_MAX: usize = 200;

/// The form in which a cell and a [`ValueChoice`] are compared.
pub(super) fn canonical(value: &str) -> String {
    pasted::trimmed(value).to_lowercase()
}

/// The meaning of a column.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = ImportColumnChoice)]
pub(crate) struct ColumnChoice {
    /// The column's heading in the file.
    pub(super) heading: Handle,
    pub(super) field: Field,
}

/// The meaning of a value in a column.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = ImportValueChoice)]
pub(crate) struct ValueChoice {
    /// The column's heading in the file.
    pub(super) heading: Handle,
    /// The whole text of a cell. Case is ignored, and the text can be empty.
    #[schema(max_length = 200, pattern = r"^[\s\S]*$")]
    pub(super) value: String,
    /// The text that is read instead. `null` skips the rows with this value.
    #[serde(deserialize_with = "Option::deserialize")]
    #[schema(max_length = 200, pattern = r"^[\s\S]*$", required)]
    pub(super) means: Option<String>,
}

/// The order of day, month and year.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ImportDates {
    Dmy,
    Mdy,
    Ymd,
}

impl From<ImportDates> for DateOrder {
    fn from(dates: ImportDates) -> Self {
        match dates {
            ImportDates::Dmy => Self::DayFirst,
            ImportDates::Mdy => Self::MonthFirst,
            ImportDates::Ymd => Self::YearFirst,
        }
    }
}
