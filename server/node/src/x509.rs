//! Reads a TLS certificate's expiry and host names, as a client would.

use ledger::time::At;
use rustls::client::verify_server_name;
use rustls::server::ParsedCertificate;
use rustls_pki_types::{CertificateDer, ServerName};

/// When the certificate expires; `None` if it cannot be read.
pub fn expiry(certificate: &CertificateDer<'_>) -> Option<At> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
    moment(parsed.validity().not_after.timestamp())
}

/// Converts a certificate's Unix time; `None` before 1970.
pub(crate) fn moment(unix_seconds: i64) -> Option<At> {
    Some(At::from_ms(u64::try_from(unix_seconds).ok()? * 1_000))
}

/// Whether the certificate is for this host name or IP address.
pub fn is_for(certificate: &CertificateDer<'_>, host: &str) -> bool {
    match (ParsedCertificate::try_from(certificate), ServerName::try_from(host)) {
        (Ok(parsed), Ok(name)) => verify_server_name(&parsed, &name).is_ok(),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expiry_and_host_names_are_read() {
        let mut params = rcgen::CertificateParams::new(["*.example.com".to_owned()]).unwrap();
        params.not_after = rcgen::date_time_ymd(2030, 1, 1);
        let certificate = params.self_signed(&rcgen::KeyPair::generate().unwrap()).unwrap();
        assert_eq!(expiry(certificate.der()), Some(At::from_ms(1_893_456_000_000)));
        assert!(is_for(certificate.der(), "a.example.com"));
        assert!(!is_for(certificate.der(), "example.com"));
        assert_eq!(expiry(&CertificateDer::from(vec![1, 2, 3])), None);
    }
}
