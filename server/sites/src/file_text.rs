//! The text of a request, grant or usage file as it arrives from a person.

/// How every signed part begins: `{"alg":"Ed25519",` in base64.
const PART_BEGINS: &str = "eyJhbGciOiJFZDI1NTE5Ii";

/// The file with one part on each line, even if a mail program has wrapped the lines.
pub fn file_text(received: &str) -> String {
    let mut text = String::new();
    for word in pasted::document(received).split_ascii_whitespace() {
        if word.starts_with(PART_BEGINS) && !text.is_empty() {
            text.push('\n');
        }
        text.push_str(word);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrapped_lines_are_joined_and_parts_stay_apart() {
        let wrapped = format!("key\r\n{PART_BEGINS}.ab\r\ncd.ef\r\n{PART_BEGINS}.\r\neyJz.gh\r\n");
        assert_eq!(
            file_text(&wrapped),
            format!("key\n{PART_BEGINS}.abcd.ef\n{PART_BEGINS}.eyJz.gh")
        );
    }
}
