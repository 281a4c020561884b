//! Tables as Excel, LibreOffice and people save them.

#![allow(clippy::unwrap_used, reason = "tests may panic")]

use spreadsheet::{Column, Fault, Row, Table, read};

const COLUMNS: [Column; 3] = [
    Column {
        name: "reference",
        also: &["customer number"],
        is_required: true,
    },
    Column {
        name: "customer",
        also: &[],
        is_required: true,
    },
    Column {
        name: "seats",
        also: &[],
        is_required: false,
    },
];

fn table(bytes: &[u8]) -> Result<Table, Fault> {
    read(bytes, None, &COLUMNS)
}

/// Each row as `number: reference, customer, seats`.
fn rows(text: &[u8]) -> Vec<String> {
    let cell = |row: &Row, name| row.get(name).unwrap_or("-").to_owned();
    let show = |row: &Row| {
        let cells = ["reference", "customer", "seats"].map(|name| cell(row, name));
        format!("{}: {}", row.number, cells.join(", "))
    };
    table(text).unwrap().rows.iter().map(show).collect()
}

fn utf16(text: &str) -> Vec<u8> {
    let units = std::iter::once(0xfeff).chain(text.encode_utf16());
    units.flat_map(u16::to_le_bytes).collect()
}

#[test]
fn each_way_to_save_a_table_gives_the_same_rows() {
    let expected = ["2: CRM-1, Größe & Söhne, 5", "3: CRM-2, Acme, -"];
    let plain = "Reference,Customer,Seats\nCRM-1,Größe & Söhne,5\nCRM-2,Acme,\n";
    for text in [
        plain.to_owned(),
        plain.replace(',', ";"),
        plain.replace(',', "\t"),
        plain.replace('\n', "\r\n"),
        plain.replace('\n', "\r"),
        format!("\u{feff}{plain}"),
        plain.replace("Reference", "\"CUSTOMER_NUMBER\""),
        plain.replace("CRM-1", " CRM-1 "),
        format!("{plain},,\n,,\n"),
    ] {
        assert_eq!(rows(text.as_bytes()), expected, "{text:?}");
    }
    assert_eq!(rows(&utf16(&plain.replace(',', "\t"))), expected);
}

#[test]
fn rows_have_the_numbers_of_the_spreadsheet() {
    let text = "sep=;\nOur customers;;\n\nCustomer;Reference;Note\n\"Acme\nBerlin\";1;x\n\n;;\n'=Sum;2;\n";
    assert_eq!(rows(text.as_bytes()), ["5: 1, Acme\nBerlin, -", "8: 2, =Sum, -"]);
    assert_eq!(table(text.as_bytes()).unwrap().unknown, ["Note"]);
}

#[test]
fn an_old_encoding_must_be_named() {
    let text = b"Reference;Customer\n1;Gr\xf6\xdfe\n";
    assert_eq!(table(text), Err(Fault::Encoding));
    let named = |name: &str| read(text, Some(name.parse().unwrap()), &COLUMNS).unwrap();
    assert_eq!(named("windows-1252").rows[0].get("customer"), Some("Größe"));
    assert!("windows-1".parse::<spreadsheet::Encoding>().is_err());
}

#[test]
fn a_fault_names_its_row_and_column() {
    let fault = |text: &str| table(text.as_bytes()).unwrap_err().to_string();
    assert_eq!(
        fault("Name,Seats\nAcme,5\n"),
        "no row has the headings reference, customer"
    );
    assert_eq!(
        fault("Reference,Customer,customer\n1,2,3\n"),
        "row 1: two columns are headed customer; remove one"
    );
    assert_eq!(
        fault("Reference,Customer\n1,Acme, Inc.\n"),
        "row 2: \"Inc.\" is in a column without a heading; a value that contains a comma needs quotes"
    );
    let row = &table(b"Reference,Customer\n1,Acme\n").unwrap().rows[0];
    assert_eq!(
        row.fault("seats", "expected a number").to_string(),
        "row 2, column seats: expected a number"
    );
}

#[test]
fn empty_lines_count_as_rows_with_every_kind_of_line_end() {
    for end in ["\n", "\r\n", "\r"] {
        let text = "\nReference,Customer,Note\nA,a,\"two\nlines\"\n\n\nB,b\nC,c".replace('\n', end);
        assert_eq!(
            rows(text.as_bytes()),
            ["3: A, a, -", "6: B, b, -", "7: C, c, -"],
            "{end:?}"
        );
    }
}

#[test]
fn a_workbook_and_too_many_rows_are_refused() {
    assert_eq!(table(b"PK\x03\x04\x14\x00"), Err(Fault::Workbook));
    let count =
        |rows| table(format!("Reference,Customer\n{}", "A\n".repeat(rows)).as_bytes()).map(|table| table.rows.len());
    assert_eq!([count(50_000), count(50_001)], [Ok(50_000), Err(Fault::TooLarge)]);
}

#[test]
fn a_row_that_is_wider_than_any_spreadsheet_has_no_headings() {
    let columns = [Column {
        name: "reference",
        also: &[],
        is_required: true,
    }];
    let is_read = |more| read(format!("Reference{}", ",x".repeat(more)).as_bytes(), None, &columns).is_ok();
    assert!(is_read(16_383) && !is_read(16_384));
}

#[test]
fn a_quote_that_is_not_closed_does_not_hide_the_rows_below_it() {
    for rest in ["", "\nC,c,x\n", "\nC,c,x\nD,\"Dee, Inc.\",x\nE,e,x\n", "\"\"\nC,c"] {
        let text = format!("Reference,Customer,Note\nA,a,\"two\nlines\"\n\nB,b,\"call back{rest}");
        let fault = table(text.as_bytes()).unwrap_err().to_string();
        assert!(fault.starts_with("row 4: a value begins with a quote"), "{fault}");
    }
    let text = "Reference;Customer\r\nA;27\" screens\r\nB;\"Bee\" Ltd\r\nC;\"\"\"Cee\"\"\nLtd\" \r\n\"D\n\";\"d\"";
    let expected = [
        "2: A, 27\" screens, -",
        "3: B, Bee Ltd, -",
        "4: C, \"Cee\"\nLtd, -",
        "5: D, d, -",
    ];
    assert_eq!(rows(text.as_bytes()), expected);
}

#[test]
fn the_row_and_the_separator_with_the_most_known_headings_count() {
    let mut columns = COLUMNS;
    columns[0].also = &["customer reference"];
    columns[1].is_required = false;
    for text in [
        "Customer;Reference\nAcme;A\n",
        "Customer\tReference\nAcme\tA\n",
        "Reference;;\nA;;\n",
        "Customer reference\nReference,Customer\nA,Acme\n",
    ] {
        let rows = read(text.as_bytes(), None, &columns).unwrap().rows;
        let references: Vec<_> = rows.iter().map(|row| row.get("reference")).collect();
        assert_eq!(references, [Some("A")], "{text:?}");
    }
}

#[test]
fn no_fault_repeats_a_long_value() {
    let long = "x".repeat(100_000);
    for row in [format!("A,{long}"), format!("A,a,{long}")] {
        let fault = table(format!("Reference,Customer\n{row}\n").as_bytes())
            .unwrap_err()
            .to_string();
        assert!(fault.starts_with("row 2") && fault.len() < 300, "{fault:.300}");
    }
    let unknown = table(format!("Reference,Customer,{long}\n").as_bytes())
        .unwrap()
        .unknown;
    assert!(unknown[0].len() < 100);
}
