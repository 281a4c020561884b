//! E-mail addresses in canonical form. People are looked up and seats are counted by address, so two spellings of one
//! address must be equal.

use icu_normalizer::ComposingNormalizerBorrowed;
use ledger::people::is_email;

/// The canonical form of an address: lower case, composed (NFC), and with an internationalised domain in Unicode,
/// `müller.example` and not `xn--mller-kva.example`. `None` if it is not a valid address.
pub fn parse(text: &str) -> Option<String> {
    let address = canonical(text);
    let is_one = is_email(&address) && address.chars().all(may_have);
    is_one.then_some(address)
}

/// The canonical form of a search text, which need not be an address.
pub fn canonical(text: &str) -> String {
    let text = text.to_lowercase();
    let text = ComposingNormalizerBorrowed::new_nfc().normalize(&text);
    let Some((local, domain)) = text.rsplit_once('@') else {
        return text.into_owned();
    };
    match idna::domain_to_unicode(domain) {
        (domain, Ok(())) => format!("{local}@{domain}"),
        // The domain is not a valid domain name, so it has no other spelling. Keep the text as it is.
        (_, Err(_)) => text.into_owned(),
    }
}

/// Whether a character is allowed in an address. Invisible characters are not. Neither are characters that an address
/// may contain only in quotes, because they usually come from a copied name or list.
fn may_have(character: char) -> bool {
    let is_unseen = matches!(
        character,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}' | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{3164}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}'
            | '\u{ffa0}' | '\u{e0000}'..='\u{e0fff}'
    );
    let is_around = matches!(
        character,
        '<' | '>' | '(' | ')' | '[' | ']' | ',' | ';' | ':' | '"' | '\\'
    );
    !character.is_control() && !character.is_whitespace() && !is_unseen && !is_around
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn all_spellings_of_an_address_have_one_canonical_form() {
        for (written, one) in [
            ("Ann@Example.COM", "ann@example.com"),
            ("ann@xn--mller-kva.example", "ann@müller.example"),
            ("ann@MÜLLER.example", "ann@müller.example"),
            ("ann@mu\u{308}ller.example", "ann@müller.example"),
            ("jose\u{301}@example.com", "josé@example.com"),
            ("ann@ｅxample.com", "ann@example.com"),
            ("ann+usher@example.com", "ann+usher@example.com"),
            ("ann@dev_box", "ann@dev_box"),
        ] {
            assert_eq!(parse(written).as_deref(), Some(one), "{written}");
        }
    }

    #[test]
    fn invalid_addresses_are_rejected() {
        for text in [
            "nobody",
            "ann@",
            "Ann <ann@example.com>",
            "ann@example.com,",
            "ann@example.com，",
            "（ann@example.com）",
            "mailto:ann@example.com",
            "ann\u{200b}@example.com",
            "ann@example.com\u{2069}",
            "ann@exa mple.com",
        ] {
            assert_eq!(parse(text), None, "{text:?}");
        }
    }

    proptest! {
        #[test]
        fn the_canonical_form_is_valid_and_canonical(
            local in "[a-zA-Zß-žΑ-ωﬀ-ﬆ．。，+._-]{1,12}",
            domain in "[a-zA-Zß-žΑ-ωａ-ｚ．。，（）-]{1,12}(\\.[a-zé]{2,5})?",
        ) {
            if let Some(stored) = parse(&format!("{local}@{domain}")) {
                prop_assert_eq!(parse(&stored), Some(stored.clone()));
            }
        }
    }
}
