//! SHA-256 for rows and audit records. On x86-64, the CPU's features decide which library hashes short inputs.
//!
//! Intel's server CPUs before Ice Lake have no SHA instructions. On them, aws-lc's vector code takes about 40 % less
//! time than `sha2`. On CPUs with SHA instructions, both libraries use these, and aws-lc would only add call overhead.

use aws_lc_rs::digest::{SHA256, digest};
use sha2::{Digest as _, Sha256};

/// Enough for a usual session or audit record.
const SHORT_BYTES: usize = 512;

/// The hash of the parts, one after the other.
pub(crate) fn sha256(parts: &[&[u8]]) -> [u8; 32] {
    #[cfg(target_arch = "x86_64")]
    let prefers_aws_lc = !is_x86_feature_detected!("sha");
    #[cfg(not(target_arch = "x86_64"))]
    let prefers_aws_lc = false;
    if prefers_aws_lc && let Some(hash) = short_with_aws_lc(parts) {
        return hash;
    }
    parts.iter().fold(Sha256::new(), Sha256::chain_update).finalize().into()
}

/// Hashes the parts with aws-lc. They are first concatenated on the stack, because several calls are slower than one.
/// Returns `None` if they do not fit.
fn short_with_aws_lc(parts: &[&[u8]]) -> Option<[u8; 32]> {
    let (mut joined, mut len) = ([0; SHORT_BYTES], 0);
    for part in parts {
        joined.get_mut(len..len + part.len())?.copy_from_slice(part);
        len += part.len();
    }
    digest(&SHA256, &joined[..len]).as_ref().try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_with_different_processors_agree() {
        for len in 0..SHORT_BYTES + 70 {
            let bytes: Vec<u8> = (0..251).cycle().take(len).collect();
            let expected: [u8; 32] = Sha256::digest(&bytes).into();
            let parts = [&bytes[..len / 3], &bytes[len / 3..len / 2], &bytes[len / 2..]];
            assert_eq!(sha256(&parts), expected);
            assert_eq!(short_with_aws_lc(&parts), (len <= SHORT_BYTES).then_some(expected));
        }
    }
}
