//! Tables as Excel, LibreOffice and people save them as text.

#![allow(clippy::unwrap_used, reason = "tests may panic")]

use spreadsheet::{Fault, Options, Row, Table, letters, read};

fn is_heading(text: &str) -> bool {
    ["reference", "customerreference", "customer", "seats"].contains(&&*letters(text))
}

fn table(bytes: &[u8]) -> Result<Table, Fault> {
    read(bytes, Options::default(), &is_heading)
}

/// Each row as `number: reference, customer, seats`.
fn rows(text: &[u8]) -> Vec<String> {
    let table = table(text).unwrap();
    let place = |name| table.headings.iter().position(|heading| letters(heading) == name);
    let show = |row: &Row| {
        let cells =
            ["reference", "customer", "seats"].map(|name| place(name).and_then(|at| row.get(at)).unwrap_or("-"));
        format!("{}: {}", row.number, cells.join(", "))
    };
    table.rows.iter().map(show).collect()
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
        plain.replace("Reference", "\"REFERENCE_\""),
        plain.replace("CRM-1", " CRM-1 "),
        format!("{plain},,\n,,\n"),
        format!("{plain}Reference,Customer,Seats\n```\n"),
        plain.replace("CRM-1", "=\"CRM-1\""),
    ] {
        assert_eq!(rows(text.as_bytes()), expected, "{text:?}");
    }
    assert_eq!(rows(&utf16(&plain.replace(',', "\t"))), expected);
}

#[test]
fn rows_have_the_numbers_of_the_spreadsheet() {
    let text = "sep=;\nOur customers;;\n\nCustomer;Reference;Note\n\"Acme\nBerlin\";1;x\n\n;;\n'=Sum;2;\n";
    assert_eq!(rows(text.as_bytes()), ["5: 1, Acme\nBerlin, -", "8: 2, =Sum, -"]);
    assert_eq!(
        table(text.as_bytes()).unwrap().headings,
        ["Customer", "Reference", "Note"]
    );
}

#[test]
fn an_old_encoding_must_be_named() {
    let text = b"Reference;Customer\n1;Gr\xf6\xdfe\n";
    assert_eq!(table(text), Err(Fault::Encoding));
    let options = Options {
        encoding: Some("windows-1252".parse().unwrap()),
        sheet: None,
    };
    assert_eq!(read(text, options, &is_heading).unwrap().rows[0].get(1), Some("Größe"));
}

#[test]
fn headings_are_short_and_unique_and_need_not_be_known() {
    let text = format!("Kunden 2027\n番号;名前;;名前;{}\n1;a;b;c;d;e\n", "x".repeat(100_000));
    let headings = table(text.as_bytes()).unwrap().headings;
    assert_eq!(headings[..4], ["番号", "名前", "Column C", "名前 (2)"]);
    assert!(headings[4].len() < 100);
}

#[test]
fn a_table_in_markdown_is_read() {
    let text = b"```\n| Reference | Customer |\n|---|:--|\n| A | Acme |\n```";
    assert_eq!(rows(text), ["4: A, Acme, -"]);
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
fn files_that_are_not_tables_or_are_too_large_are_refused() {
    for (bytes, fault) in [
        (&b""[..], Fault::Empty),
        (b" \n,,\n", Fault::Empty),
        (b"[{\"key\": 1}]", Fault::Markup),
        (b"\xd0\xcf\x11\xe0", Fault::OldWorkbook),
    ] {
        assert_eq!(table(bytes), Err(fault));
    }
    let count =
        |rows| table(format!("Reference,Customer\n{}", "A\n".repeat(rows)).as_bytes()).map(|table| table.rows.len());
    assert_eq!([count(100_000), count(100_001)], [Ok(100_000), Err(Fault::TooLarge)]);
    let columns = |more| table(format!("Reference{}", ",x".repeat(more)).as_bytes()).map(|table| table.headings.len());
    assert_eq!(columns(16_383), Ok(16_384));
    assert_ne!(columns(16_384), Ok(16_385));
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
fn the_heading_row_and_separator_with_the_most_known_headings_win() {
    for text in [
        "Customer;Reference\nAcme;A\n",
        "Customer\tReference\nAcme\tA\n",
        "Reference;;\nA;;\n",
        "Customer reference\nReference,Customer\nA,Acme\n",
    ] {
        let rows = rows(text.as_bytes());
        assert!(
            matches!(&rows[..], [row] if row.contains(": A, ")),
            "{text:?}: {rows:?}"
        );
    }
}
