//! Lists of IP addresses and networks in the settings.

use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use ipnet::IpNet;

/// IP addresses and networks.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Networks(Vec<IpNet>);

impl FromStr for Networks {
    type Err = ();

    /// Parses a list with commas.
    fn from_str(text: &str) -> Result<Self, ()> {
        let network = |part: &str| {
            let single = || part.parse::<IpAddr>().ok().map(IpNet::from);
            part.parse().ok().or_else(single)
        };
        let parts = text.split(',').map(str::trim).filter(|part| !part.is_empty());
        parts.map(network).collect::<Option<_>>().map(Self).ok_or(())
    }
}

impl fmt::Display for Networks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, network) in self.0.iter().enumerate() {
            let comma = if place == 0 { "" } else { ", " };
            let address = network.addr();
            if network.prefix_len() == network.max_prefix_len() {
                write!(f, "{comma}{address}")?;
            } else {
                write!(f, "{comma}{network}")?;
            }
        }
        Ok(())
    }
}

impl Networks {
    pub fn contains(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.0.iter().any(|network| network.contains(&address))
    }
}
