"""Verifies an application's token for the vendor's backend: see sdk/spec/backends.md."""

from __future__ import annotations

import re
import time
from dataclasses import dataclass
from datetime import datetime
from types import MappingProxyType
from typing import Mapping, Optional, Sequence, Tuple, Union

from . import _pasted
from ._claims import Entitlement, PermitClaims, SessionClaims
from ._dates import minute, utc
from ._ed25519 import PublicKey
from ._entitlements import is_on
from ._errors import ConfigurationError, LicenseExpired, PermitExpired, SessionEnded, SignatureInvalid, WrongProduct
from ._jws import PERMIT_TYP, has_kid, has_typ
from ._product_file import parse_product_file
from ._root_file import Root, read_roots
from ._strict_json import refuse
from ._trust import Roots, verify, verify_permit

_Claims = Union[SessionClaims, PermitClaims]
_SEND_BOTH = "The application must send seat.token and seat.chain unchanged."
_NO_SITES = (
    "The chain has more than one certificate, as that of a site has. "
    "If this backend runs at the site, set cluster to the site's public key."
)


@dataclass(frozen=True)
class VerifiedToken:
    """What the cluster has signed about an application's seat."""

    license: str
    """The license's id. All trials of a plan have the same one."""
    customer: str
    """The customer's id."""
    product: str
    plan: str
    entitlements: Mapping[str, Entitlement]
    units: Mapping[str, int]
    """The units and counted features that the application asked for."""
    session: Optional[str]
    """The session's public name. A permit has none."""
    activation: Optional[str]
    """The id of the activated machine, if the token is a permit."""
    trial: bool
    issued_at: datetime
    expires_at: Optional[datetime]
    """When `verify_token` begins to refuse the token; None for an endless permit."""

    def allows(self, name: str) -> bool:
        """Return whether this entitlement is present and not 0, false, no or off."""
        return is_on(self.entitlements.get(name))


def verify_token(
    token: Optional[str],
    chain: Sequence[str],
    *,
    cluster: str,
    product_file: Optional[str] = None,
    root: Optional[Root] = None,
    product: Optional[str] = None,
    grace: bool = False,
) -> VerifiedToken:
    """Verify the `seat.token` and `seat.chain` that an application has sent, without a network or a state folder.

    `cluster` is the id of your own cluster, which `usher status` prints. For a backend at a site, it is the site's
    public key, which `usher key show` prints there. Pass `product_file`, or else `root` and `product`. With `grace`, a
    session token is accepted until its offline grace ends.

    A token stays valid until its end, even after a release, a deactivation or a revocation. For a permit, that can be
    weeks or forever. Raises `ConfigurationError` for a wrong setting, and another `UsherError` for a refused token.
    """
    cluster = _pasted.name(cluster) if isinstance(cluster, str) else ""
    key = _named_key(cluster)
    roots, product = _pinned(product_file, root, product)
    # A site's operator can sign any claims, and its certificate can have the id of any other cluster.
    if key is None and isinstance(chain, (list, tuple)) and len(chain) > 1:
        raise _foreign(_NO_SITES)
    now = time.time()
    claims = _signed(token, chain, roots, now)
    if key is None and claims.iss != cluster:
        raise _foreign(f"The token is from the cluster {claims.iss}, not from {cluster}.")
    # The token has been verified, so its header names the key that signed it.
    if key is not None and not has_kid(token or "", key.kid):
        raise _foreign(f"The token is from the cluster {claims.iss}, and is not signed by the key {cluster}.")
    if claims.aud != product:
        raise WrongProduct(f"The token is for the product {claims.aud}, not for {product}.")
    end = claims.gex if grace and isinstance(claims, SessionClaims) else claims.exp
    if end is not None and end <= now:
        raise _ended(claims, end)
    return VerifiedToken(
        license=claims.lic,
        customer=claims.cus,
        product=claims.aud,
        plan=claims.plan,
        entitlements=claims.ent,
        units=MappingProxyType(dict(claims.use) if isinstance(claims, SessionClaims) else {}),
        session=claims.sid if isinstance(claims, SessionClaims) else None,
        activation=claims.act if isinstance(claims, PermitClaims) else None,
        trial=isinstance(claims, PermitClaims) and claims.trial,
        issued_at=utc(claims.iat),
        expires_at=None if end is None else utc(end),
    )


def _named_key(cluster: str) -> Optional[PublicKey]:
    """Return the key if `cluster` is a public key, and None if it is an id."""
    if re.fullmatch(r"clu_[0-9a-z]{1,64}", cluster):
        return None
    key = PublicKey.from_x(cluster)
    if key is None:
        raise ConfigurationError(
            "cluster is neither a cluster's id nor a public key. Pass the clu_… that `usher status` prints, "
            "or at a site the public key that `usher key show` prints."
        )
    return key


def _pinned(product_file: Optional[str], root: Optional[Root], product: Optional[str]) -> Tuple[Roots, str]:
    if product_file is not None and root is None and product is None:
        file = parse_product_file(product_file)
        return read_roots(file["root"], {}), file["product"]
    if product_file is None and root and product:
        return read_roots(root, {}), _pasted.name(product)
    raise ConfigurationError("Pass either product_file, or both root and product.")


def _signed(token: object, chain: object, roots: Roots, now: float) -> _Claims:
    """Return the claims if the chain leads to a root. `token` and `chain` come from a request, so may have any type."""
    try:
        if not isinstance(token, str):
            refuse("member_invalid", "the token is not a text")
        if not isinstance(chain, (list, tuple)) or not all(isinstance(one, str) for one in chain):
            refuse("member_invalid", "the chain is not a list of texts")
        if has_typ(token, PERMIT_TYP):
            return verify_permit(chain, token, roots, now=now)
        return verify(chain, token, roots, now=now)
    except SignatureInvalid as error:
        if error.reason != "certificate_expired":
            error.remedy = _SEND_BOTH
        raise


def _foreign(message: str) -> SignatureInvalid:
    return SignatureInvalid(
        message, reason="other_cluster", remedy="Use a license of the server that this backend trusts."
    )


def _ended(claims: _Claims, end: int) -> Exception:
    if claims.end is not None and claims.end <= end:
        return LicenseExpired(f"The license ended at {minute(claims.end)}.")
    if isinstance(claims, PermitClaims):
        return PermitExpired(f"The permit expired at {minute(end)}.")
    return SessionEnded(f"The token expired at {minute(end)}.", remedy="Send the current seat.token with each request.")
