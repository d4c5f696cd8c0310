//! IP addresses and CIDR blocks.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::ops::RangeInclusive;

/// Parses a value that is a single IP address, with or without a port or a zone. `::ffff:10.0.0.1`, which is
/// how a dual-stack socket reports its peer, is returned as IPv4.
pub fn parse_address(text: &[u8]) -> Option<IpAddr> {
    let text = str::from_utf8(text).ok()?;
    let host = |text: &str| {
        let bare = text.strip_circumfix('[', ']').unwrap_or(text);
        bare.split('%').next()?.parse::<IpAddr>().ok()
    };
    // PostgreSQL writes 10.0.0.1(5432).
    let parts = || text.strip_suffix(')').map_or(text.rsplit_once(':'), |text| text.rsplit_once('('));
    let before_port = || host(parts().filter(|(_, port)| port.parse::<u16>().is_ok())?.0);
    Some(host(text).or_else(before_port)?.to_canonical())
}

/// Returns the range from the first address of the CIDR block `low` to the last address of the block `high`.
/// A plain address counts as a block of one.
pub fn parse_range(low: &str, high: &str) -> Option<RangeInclusive<IpAddr>> {
    let (low, high) = (ends_of(low)?[0], ends_of(high)?[1]);
    let are_mapped = low.to_canonical().is_ipv4() && high.to_canonical().is_ipv4();
    Some(if are_mapped { low.to_canonical()..=high.to_canonical() } else { low..=high })
}

fn ends_of(block: &str) -> Option<[IpAddr; 2]> {
    let (address, bits) = block.split_once('/').unwrap_or((block, "128"));
    let bits = bits.parse().ok()?;
    Some(match address.parse().ok()? {
        IpAddr::V4(address) => {
            let hosts = Ipv4Addr::from(u32::MAX.unbounded_shr(bits));
            [address & !hosts, address | hosts].map(IpAddr::V4)
        }
        IpAddr::V6(address) => {
            let hosts = Ipv6Addr::from(u128::MAX.unbounded_shr(bits));
            [address & !hosts, address | hosts].map(IpAddr::V6)
        }
    })
}
