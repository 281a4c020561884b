//! The address of a client that connects through a reverse proxy.
//!
//! A proxy appends the address that it sees to `X-Forwarded-For` or `Forwarded`. Everything before that comes from the
//! client and can be invented, so only what trusted proxies have appended counts.

use std::net::IpAddr;

use axum::http::header::{FORWARDED, HeaderName};
use axum::http::{HeaderMap, HeaderValue};

use crate::networks::Networks;

const X_FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");

/// The proxies whose headers are used.
pub type TrustedProxies = Networks;

impl TrustedProxies {
    /// The address of the client of a call that came from `peer`.
    pub fn client(&self, peer: IpAddr, headers: &HeaderMap) -> IpAddr {
        if !self.contains(peer) {
            return peer;
        }
        let found = [(X_FORWARDED_FOR, plain as Read), (FORWARDED, parameter)]
            .map(|(name, read)| self.before(peer, headers.get_all(name).iter(), read));
        match found {
            [Some(one), None] | [None, Some(one)] => one,
            [Some(one), Some(other)] if one == other => one,
            // The proxy sets only one of them, and the other one is from the client. It is unknown which.
            _ => peer,
        }
    }

    /// The last address that no trusted proxy has; `None` without the header.
    fn before<'a>(
        &self,
        peer: IpAddr,
        values: impl DoubleEndedIterator<Item = &'a HeaderValue>,
        read: Read,
    ) -> Option<IpAddr> {
        let mut last = None;
        for value in values.rev() {
            for part in value.to_str().unwrap_or_default().rsplit(',') {
                match read(part.trim()) {
                    Some(address) if self.contains(address) => last = Some(address),
                    Some(address) => return Some(address),
                    None => return Some(last.unwrap_or(peer)),
                }
            }
        }
        last
    }
}

/// Reads one hop.
type Read = fn(&str) -> Option<IpAddr>;

/// An address, perhaps with a port.
fn plain(text: &str) -> Option<IpAddr> {
    let with_port = || text.parse().ok().map(|address: std::net::SocketAddr| address.ip());
    let bracketed = || text.strip_prefix('[')?.strip_suffix(']')?.parse().ok();
    let address: IpAddr = text.parse().ok().or_else(with_port).or_else(bracketed)?;
    Some(address.to_canonical())
}

/// The parameter `for` of an element of `Forwarded` (RFC 7239).
fn parameter(element: &str) -> Option<IpAddr> {
    let mut pairs = element.split(';').filter_map(|pair| pair.trim().split_once('='));
    let (_, value) = pairs.find(|(name, _)| name.eq_ignore_ascii_case("for"))?;
    plain(value.trim_matches('"'))
}

#[cfg(test)]
mod tests {
    use std::str::FromStr;

    use super::*;

    fn client(trusted: &str, peer: &str, headers: &[(&str, &str)]) -> String {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.append(
                HeaderName::from_str(name).unwrap(),
                HeaderValue::from_str(value).unwrap(),
            );
        }
        let trusted: TrustedProxies = trusted.parse().unwrap();
        trusted.client(peer.parse().unwrap(), &map).to_string()
    }

    #[test]
    fn only_addresses_from_trusted_proxies_count() {
        const PROXIES: &str = "10.0.0.0/8, 192.0.2.1, fd00::/8";
        for (peer, headers, expected) in [
            ("10.0.0.1", &[("x-forwarded-for", "198.51.100.7")][..], "198.51.100.7"),
            (
                "::ffff:10.0.0.1",
                &[("x-forwarded-for", "198.51.100.7:4711")],
                "198.51.100.7",
            ),
            // Not a proxy.
            ("203.0.113.9", &[("x-forwarded-for", "198.51.100.7")], "203.0.113.9"),
            // The client invented the first address.
            (
                "10.0.0.1",
                &[("x-forwarded-for", "1.2.3.4, 198.51.100.7, 192.0.2.1")],
                "198.51.100.7",
            ),
            (
                "10.0.0.1",
                &[("x-forwarded-for", "1.2.3.4"), ("x-forwarded-for", "198.51.100.7")],
                "198.51.100.7",
            ),
            (
                "10.0.0.1",
                &[("forwarded", "for=1.2.3.4, for=198.51.100.7;proto=https")],
                "198.51.100.7",
            ),
            ("fd00::1", &[("forwarded", "For=\"[2001:db8::7]:4711\"")], "2001:db8::7"),
            // The proxy sets one of the headers, and the client the other.
            (
                "10.0.0.1",
                &[("forwarded", "for=1.2.3.4"), ("x-forwarded-for", "198.51.100.7")],
                "10.0.0.1",
            ),
            ("10.0.0.1", &[("x-forwarded-for", "1.2.3.4, unknown")], "10.0.0.1"),
            ("10.0.0.1", &[("x-forwarded-for", "10.0.0.9")], "10.0.0.9"),
            ("10.0.0.1", &[], "10.0.0.1"),
        ] {
            assert_eq!(client(PROXIES, peer, headers), expected, "{peer} {headers:?}");
        }
        assert_eq!(
            client("", "10.0.0.1", &[("x-forwarded-for", "198.51.100.7")]),
            "10.0.0.1"
        );
    }

    #[test]
    fn a_list_displays_as_it_is_read() {
        for text in ["", "10.0.0.0/8", "127.0.0.1, ::1, 192.0.2.0/24"] {
            assert_eq!(text.parse::<TrustedProxies>().unwrap().to_string(), text);
        }
        assert!("10.0.0.0/33".parse::<TrustedProxies>().is_err());
        assert!("proxy.example".parse::<TrustedProxies>().is_err());
    }
}
