//! Certificates and private keys in PEM or DER.

use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use zeroize::Zeroizing;

use super::encoding::decode;
use super::fault::Fault;
use super::file::{FileError, read_bytes};

/// The expected contents of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wanted {
    Certificate,
    /// A private key without a passphrase.
    Key,
}

/// The length of a PEM line (RFC 7468).
const LINE_CHARS: usize = 64;

/// Common mistakes. Each entry has a part of the PEM label of a wrong kind of file, and advice on how to convert that
/// file.
const MISTAKEN: [(&str, &str); 6] = [
    (
        "ENCRYPTED",
        "is encrypted with a passphrase, which usher cannot ask for; `openssl pkey -in KEY -out NEWKEY` writes the key \
         without one",
    ),
    (
        "CERTIFICATE REQUEST",
        "contains a certificate request; use the certificate that the authority issued",
    ),
    (
        "TRUSTED CERTIFICATE",
        "contains a certificate in OpenSSL's own format; convert it with `openssl x509 -in FILE -out NEWFILE`",
    ),
    (
        "PKCS7",
        "is in PKCS #7; `openssl pkcs7 -print_certs -in FILE -out NEWFILE` writes its certificates in PEM",
    ),
    (
        "OPENSSH PRIVATE KEY",
        "contains a key in OpenSSH's own format; convert it with `ssh-keygen -p -m PEM -f KEY`",
    ),
    ("PUBLIC KEY", "contains a public key"),
];

/// Reads the certificates or the private key from a file, and returns them in standard PEM.
///
/// # Errors
///
/// Why it cannot be read, or what it contains instead; the message begins with the file's path.
pub fn read_pem(path: &Path, wanted: Wanted) -> Result<Zeroizing<String>, FileError> {
    pem(&read_bytes(path)?, wanted).map_err(|fault| FileError::content(path, fault))
}

/// Like [`read_pem`], for the bytes of a file.
///
/// # Errors
///
/// What the bytes contain instead.
pub fn pem(bytes: &[u8], wanted: Wanted) -> Result<Zeroizing<String>, Fault> {
    if let Some(label) = label_of_der(bytes) {
        let label = label.map_err(|what| Fault::OtherContent(what.to_owned()))?;
        return selected(&[(label, Zeroizing::new(STANDARD.encode(bytes)))], wanted);
    }
    let text = decode(bytes, None)?;
    if text.trim().is_empty() {
        return Err(Fault::Empty);
    }
    selected(&blocks(&text), wanted)
}

/// A block of PEM: its label, and its body without white space.
type Block<'a> = (&'a str, Zeroizing<String>);

/// The PEM blocks of a text. Their lines may be indented, joined, or separated by a literal `\n`, as in variables and
/// JSON.
fn blocks(text: &str) -> Vec<Block<'_>> {
    let mut blocks = Vec::new();
    let mut rest = text;
    while let Some((_, begun)) = rest.split_once("-----BEGIN ") {
        let Some((label, body)) = begun.split_once("-----") else {
            break;
        };
        let Some((body, after)) = body.split_once("-----END ") else {
            break;
        };
        // Old encrypted keys are marked by a header before the body.
        let label = if body.contains("ENCRYPTED") {
            "ENCRYPTED PRIVATE KEY"
        } else {
            label
        };
        let mut joined = Zeroizing::new(String::with_capacity(body.len()));
        for part in body.split("\\n").flat_map(str::split_whitespace) {
            joined.push_str(part.trim_end_matches("\\r"));
        }
        blocks.push((label, joined));
        rest = after;
    }
    blocks
}

/// The expected blocks in standard PEM.
fn selected(blocks: &[Block<'_>], wanted: Wanted) -> Result<Zeroizing<String>, Fault> {
    let is_wanted = |label: &str| match wanted {
        Wanted::Certificate => matches!(label, "CERTIFICATE" | "X509 CERTIFICATE"),
        Wanted::Key => matches!(label, "PRIVATE KEY" | "RSA PRIVATE KEY" | "EC PRIVATE KEY"),
    };
    let size: usize = blocks
        .iter()
        .map(|(label, body)| 2 * label.len() + 2 * body.len() + 64)
        .sum();
    let mut text = Zeroizing::new(String::with_capacity(size));
    for (label, body) in blocks.iter().filter(|(label, _)| is_wanted(label)) {
        let label = if *label == "X509 CERTIFICATE" {
            "CERTIFICATE"
        } else {
            label
        };
        text.push_str("-----BEGIN ");
        text.push_str(label);
        text.push_str("-----\n");
        for (at, character) in body.chars().enumerate() {
            if at > 0 && at % LINE_CHARS == 0 {
                text.push('\n');
            }
            text.push(character);
        }
        text.push_str("\n-----END ");
        text.push_str(label);
        text.push_str("-----\n");
    }
    if text.is_empty() {
        return Err(Fault::OtherContent(instead(blocks, wanted)));
    }
    Ok(text)
}

/// Describes what a file contains instead of the expected contents.
fn instead(blocks: &[Block<'_>], wanted: Wanted) -> String {
    let has = |part: &str| blocks.iter().any(|(label, _)| label.contains(part));
    let wanted = match wanted {
        Wanted::Certificate if has("PRIVATE KEY") => return "contains a private key and no certificate".to_owned(),
        Wanted::Key if has("CERTIFICATE") && !has("REQUEST") && !has("ENCRYPTED") => {
            return "contains a certificate and no private key".to_owned();
        }
        Wanted::Certificate => "certificate",
        Wanted::Key => "private key",
    };
    let mistaken = MISTAKEN.iter().find(|(part, _)| has(part));
    mistaken.map_or_else(
        || format!("contains no {wanted} in PEM, which begins with -----BEGIN"),
        |(_, what)| (*what).to_owned(),
    )
}

/// Returns the PEM label for a DER file, or an error text if the DER file cannot be used. Returns `None` if the bytes
/// are not DER. The first members of the outermost sequence determine the kind of file.
fn label_of_der(bytes: &[u8]) -> Option<Result<&'static str, &'static str>> {
    const SEQUENCE: u8 = 0x30;
    let [SEQUENCE, length, rest @ ..] = bytes else {
        return None;
    };
    let content = match length {
        0x81..=0x84 => rest.get(usize::from(length - 0x80)..)?,
        // A text that begins with `0` has the same first byte as a DER sequence, but its second byte is printable.
        _ => return None,
    };
    Some(match content {
        // The version, then a field that distinguishes the key formats.
        [2, 1, 3, ..] => Err(
            "is a PKCS #12 file; `openssl pkcs12 -in FILE -noenc -out NEWFILE` writes its certificate and its key in PEM",
        ),
        [2, 1, _, SEQUENCE, ..] => Ok("PRIVATE KEY"),
        [2, 1, _, 2, ..] => Ok("RSA PRIVATE KEY"),
        [2, 1, _, 4, ..] => Ok("EC PRIVATE KEY"),
        [SEQUENCE, length, 6, ..] if *length < 0x80 => Ok("ENCRYPTED PRIVATE KEY"),
        [SEQUENCE, ..] => Ok("CERTIFICATE"),
        _ => return None,
    })
}
