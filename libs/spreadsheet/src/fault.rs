//! What is wrong with a table.

/// Why a table cannot be read. Rows are numbered as in the spreadsheet, from 1.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    /// The file is no text in the expected encoding.
    #[error("the file {0}")]
    Text(pasted::Fault),
    /// The file has an encoding of Windows or another old one, which cannot be recognised safely.
    #[error(
        "the file is not saved as UTF-8: in Excel, choose the file type \"CSV UTF-8\", or name its encoding, such as \
         windows-1252 for Western Europe"
    )]
    Encoding,
    /// The file exceeds a limit.
    #[error("the file has more than 8 MiB or 50,000 rows; split it")]
    TooLarge,
    /// The file has the spreadsheet's own format.
    #[error("the file is a workbook or an archive; save the sheet with the file type \"CSV UTF-8\"")]
    Workbook,
    /// No row has the headings.
    #[error("no row has the headings {}", .0.join(", "))]
    NoHeadings(Vec<&'static str>),
    /// Two columns have the same meaning.
    #[error("row {row}: two columns are headed {column}; remove one")]
    TwoColumns {
        /// The row of the headings.
        row: u64,
        column: &'static str,
    },
    /// A row has a value without a heading, usually because a value contains the separator.
    #[error(
        "row {row}: \"{value}\" is in a column without a heading; a value that contains a {separator} needs quotes"
    )]
    NoHeading {
        row: u64,
        /// The beginning of the value.
        value: String,
        /// The separator of the file, in words.
        separator: &'static str,
    },
    /// A quoted value does not end, so it would swallow the rows below it.
    #[error("row {row}: a value begins with a quote (\") that is not closed; remove the quote, or close it")]
    OpenQuote { row: u64 },
    /// A value is not what its column expects.
    #[error("row {row}, column {column}: {problem}")]
    Value {
        row: u64,
        column: &'static str,
        /// What is wrong and what is expected.
        problem: String,
    },
}
