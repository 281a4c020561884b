//! Reads certificates and keys in all common formats, and describes wrong files.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use pasted::{Fault, Wanted, pem};
use rcgen::{CertifiedKey, KeyPair, generate_simple_self_signed};
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};

fn pair() -> CertifiedKey<KeyPair> {
    generate_simple_self_signed(["license.example".to_owned()]).unwrap()
}

fn utf16(text: &str) -> Vec<u8> {
    let units = text.encode_utf16().flat_map(u16::to_le_bytes);
    b"\xff\xfe".iter().copied().chain(units).collect()
}

/// Variants of the text as editors, environment variables and web pages change it.
fn saved(text: &str) -> Vec<Vec<u8>> {
    vec![
        text.into(),
        format!("\u{feff}{text}").into(),
        utf16(&text.replace('\n', "\r\n")),
        text.trim_end().into(),
        text.replace('\n', "\n    ").into(),
        text.replace('\n', " ").into(),
        text.replace('\n', "\\n").into(),
        format!("Certificate:\n    Data: of openssl\n{text}").into(),
    ]
}

#[test]
fn a_certificate_is_read_in_all_formats() {
    let certificate = pair().cert;
    let der = certificate.der();
    for bytes in saved(&certificate.pem()).into_iter().chain([der.to_vec()]) {
        let text = pem(&bytes, Wanted::Certificate).unwrap();
        assert_eq!(&CertificateDer::from_pem_slice(text.as_bytes()).unwrap(), der);
    }
}

#[test]
fn a_key_is_read_in_all_formats() {
    let key = pair().signing_key;
    let der = key.serialize_der();
    for bytes in saved(&key.serialize_pem()).into_iter().chain([der.clone()]) {
        let text = pem(&bytes, Wanted::Key).unwrap();
        assert_eq!(
            PrivateKeyDer::from_pem_slice(text.as_bytes()).unwrap().secret_der(),
            der
        );
    }
}

#[test]
fn one_file_may_hold_the_key_and_all_certificates() {
    let (own, above) = (pair(), pair());
    let file = own.signing_key.serialize_pem() + &own.cert.pem() + &above.cert.pem();
    let certificates = pem(file.as_bytes(), Wanted::Certificate).unwrap();
    assert_eq!(certificates.matches("BEGIN CERTIFICATE").count(), 2);
    assert_eq!(pem(file.as_bytes(), Wanted::Key).unwrap().matches("BEGIN").count(), 1);
}

#[test]
fn a_wrong_file_is_described() {
    let pair = pair();
    let (certificate, key) = (pair.cert.pem(), pair.signing_key.serialize_pem());
    let labelled = |label: &str| format!("-----BEGIN {label}-----\nMIIB\n-----END {label}-----\n");
    let old = "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nMIIB\n-----END RSA PRIVATE \
               KEY-----\n";
    for (text, wanted, says) in [
        (
            labelled("ENCRYPTED PRIVATE KEY"),
            Wanted::Key,
            "is encrypted with a passphrase",
        ),
        (old.to_owned(), Wanted::Key, "is encrypted with a passphrase"),
        (certificate, Wanted::Key, "contains a certificate and no private key"),
        (key, Wanted::Certificate, "contains a private key and no certificate"),
        (
            labelled("CERTIFICATE REQUEST"),
            Wanted::Certificate,
            "a certificate request",
        ),
        (labelled("PKCS7"), Wanted::Certificate, "is in PKCS #7"),
        (labelled("OPENSSH PRIVATE KEY"), Wanted::Key, "OpenSSH's own format"),
        (labelled("PUBLIC KEY"), Wanted::Key, "contains a public key"),
        ("{}".to_owned(), Wanted::Key, "contains no private key in PEM"),
        (" \n".to_owned(), Wanted::Key, "is empty"),
    ] {
        let fault = pem(text.as_bytes(), wanted).unwrap_err().to_string();
        assert!(fault.contains(says), "{text}: {fault}");
    }
    let pkcs12 = [0x30, 0x82, 1, 0, 2, 1, 3, 0x30, 0x82];
    assert!(pem(&pkcs12, Wanted::Key).unwrap_err().to_string().contains("PKCS #12"));
    assert_eq!(pem(b"\xff\xfea", Wanted::Key), Err(Fault::Damaged("UTF-16LE")));
}
