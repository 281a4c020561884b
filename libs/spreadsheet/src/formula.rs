//! Keeps spreadsheets from running text as a formula.
//!
//! A spreadsheet that splits a file at another separator than its writer used begins cells inside a value, and ignores the
//! quotes around it. Every such place is guarded like the value's start.

/// A spreadsheet runs a cell that begins with one of these characters.
const FORMULA: [char; 4] = ['=', '+', '-', '@'];

/// A cell can begin after these.
const SEPARATORS: [char; 4] = [';', '\t', '\r', '\n'];

/// A spreadsheet may drop spaces and quotes. A guard is skipped too, so that a text which has one keeps it.
fn looks_like_formula(cell: &str) -> bool {
    cell.trim_start_matches([' ', '"', '\'']).starts_with(FORMULA)
}

/// The value with an apostrophe wherever a formula could begin.
pub fn guarded(value: &str) -> String {
    let cells = value.split_inclusive(SEPARATORS);
    cells
        .flat_map(|cell| [if looks_like_formula(cell) { "'" } else { "" }, cell])
        .collect()
}

/// Reverses [`guarded`].
pub(crate) fn unguarded(value: &str) -> String {
    let cells = value.split_inclusive(SEPARATORS);
    cells
        .map(|cell| {
            cell.strip_prefix('\'')
                .filter(|rest| looks_like_formula(rest))
                .unwrap_or(cell)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_formula_is_guarded_wherever_a_cell_can_begin_and_is_read_as_it_was() {
        for (value, written) in [
            ("=1+1", "'=1+1"),
            ("pc;=1+1;", "pc;'=1+1;"),
            ("a; \"@b\t+c\r\n-d", "a;' \"@b\t'+c\r\n'-d"),
            ("'=1", "''=1"),
            ("a=b;'c' - d", "a=b;'c' - d"),
        ] {
            assert_eq!((&*guarded(value), &*unguarded(written)), (written, value));
        }
    }
}
