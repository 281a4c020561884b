//! E-mail addresses in the formats of mail programs and lists.

use super::characters::{is_break, one_line, unquoted, without_prefix};

/// An e-mail address without its surroundings: white space, `mailto:`, a name before `<ann@example.com>`, the comma of
/// a list, a full stop. The address is not validated.
///
/// Use this only for user input. Addresses from another service are compared unchanged.
pub fn email(text: &str) -> String {
    // Surroundings can be nested. The limit keeps the time linear for any input.
    const LAYERS_MAX: usize = 8;
    (0..LAYERS_MAX).fold(text.to_owned(), |text, _| without_one_layer(&text))
}

fn without_one_layer(text: &str) -> String {
    // A line break or a tab separates an address from its neighbour. Dropping it would make another address.
    let line = one_line(&text.replace(is_break, " "));
    let tidy = unquoted(&line).trim_end_matches([',', ';', '.', ' ']);
    let inner = tidy.strip_suffix('>').and_then(|named| named.rsplit_once('<'));
    let address = inner.map_or(tidy, |(_, address)| address);
    let address = without_prefix(address, "mailto:").unwrap_or(address);
    let is_around = |character: char| {
        matches!(
            character,
            '<' | '>' | '(' | ')' | '[' | ']' | ',' | ';' | ':' | '"' | ' '
        )
    };
    address.trim_matches(is_around).trim_end_matches('.').to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_extracted_from_its_surroundings() {
        for text in [
            "ann@example.com",
            " ann@example.com\r\n",
            "ann@example.com.",
            "ann@example.com,",
            "(ann@example.com).\"",
            "ann@example.com，",
            "（ann@example.com）",
            "'ann@example.com'",
            "<ann@example.com>;",
            "Ann Example <ann@example.com>",
            "\"Example, Ann\" <ann@example.com>,",
            "mailto:ann@example.com",
            "Ann <mailto:ann@example.com>",
            "ann\u{200b}@example.com",
            "\u{202a}ann@example.com\u{202c}",
        ] {
            assert_eq!(email(text), "ann@example.com", "{text:?}");
        }
    }

    #[test]
    fn text_with_two_addresses_is_unchanged() {
        assert_eq!(
            email("ann@example.com, bob@example.com"),
            "ann@example.com, bob@example.com"
        );
        assert_eq!(email("ann@exa mple.com"), "ann@exa mple.com");
    }
}
