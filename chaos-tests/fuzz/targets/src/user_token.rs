//! User tokens: the bytes as a token, and as the claims of a token with a valid signature.
//!
//! Property: only signed texts are accepted, byte for byte. Accepted claims are for this cluster and this time. `trust`
//! signs the same claims, and they are unchanged.

use trust::{CLOCK_TOLERANCE, ClusterId, UserClaims, UserTokenError, is_artefact, sign_user, verify_user};

use crate::memory::bounded;
use crate::signing::{CLUSTER, NOW, key, sign};

fn cluster() -> ClusterId {
    "clu_0g8d4r7kq2v05n1x3t6w9y".parse().expect("it is a cluster's id")
}

fn verify(token: &str) -> Result<UserClaims, UserTokenError> {
    verify_user(token, &key(CLUSTER).public(), &cluster(), NOW)
}

/// The token in the corpus.
fn signed() -> String {
    sign_user(
        &key(CLUSTER),
        &UserClaims {
            cluster: cluster(),
            person: "per_0g8d4r7kq2v05n1x3t6w9y".parse().expect("it is a person's id"),
            issued_at: NOW,
            expires_at: NOW.after(CLOCK_TOLERANCE),
            resets: None,
        },
    )
}

/// Checks the property.
pub fn check(bytes: &[u8]) {
    if let Ok(shown) = std::str::from_utf8(bytes)
        && bounded(bytes, || verify(shown)).is_ok()
    {
        assert!(is_artefact(shown), "a verified token has the right type");
        assert_eq!(shown, signed(), "it was not signed");
    }
    let token = sign(CLUSTER, "usher-user+jwt", bytes);
    let Ok(claims) = bounded(bytes, || verify(&token)) else {
        return;
    };
    assert_eq!(claims.cluster, cluster());
    assert!(claims.expires_at > NOW && claims.issued_at <= NOW.after(CLOCK_TOLERANCE));
    assert_eq!(verify(&sign_user(&key(CLUSTER), &claims)), Ok(claims));
}
