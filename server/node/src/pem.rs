//! Encodes certificates in PEM, the format that clients expect.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

/// Characters per line, as required by RFC 7468.
const LINE_CHARS: usize = 64;

/// The certificate in PEM.
pub fn certificate(der: &[u8]) -> String {
    let body = STANDARD.encode(der);
    let lines = body
        .as_bytes()
        .chunks(LINE_CHARS)
        .map(String::from_utf8_lossy)
        .collect::<Vec<_>>()
        .join("\n");
    format!("-----BEGIN CERTIFICATE-----\n{lines}\n-----END CERTIFICATE-----\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls_pki_types::CertificateDer;
    use rustls_pki_types::pem::PemObject;

    #[test]
    fn an_encoded_certificate_can_be_read_again() {
        for length in [1, 47, 48, 49, 500] {
            let der = vec![0xa5; length];
            let read = CertificateDer::from_pem_slice(certificate(&der).as_bytes()).expect("this is PEM");
            assert_eq!(read.as_ref(), der);
        }
    }
}
