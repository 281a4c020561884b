"""Reads the verified claims of certificates, session tokens and permits.

An unknown claim makes a certificate invalid, because most claims of a certificate are limits. In a session token or
a permit it is ignored, so that this client accepts the tokens of later servers.
"""

from __future__ import annotations

import re
import unicodedata
from dataclasses import field
from datetime import date
from types import MappingProxyType
from typing import Any, Callable, Dict, FrozenSet, Mapping, Optional, Tuple, Union

from ._ed25519 import PublicKey, decode
from ._frozen import frozen
from ._strict_json import Members, one_of, text, whole

Entitlement = Union[bool, int, str]

# The upper bits of `seq` count the cluster's recoveries.
EPOCH_SHIFT = 48
_SECONDS = "a whole number of seconds"
_CODE = "a code of 1 to 64 bytes without control characters"


@frozen
class Certificate:
    """The claims of one issuer certificate; docs/reference/tokens.md explains each."""

    iss: str
    sub: str
    key: PublicKey
    iat: int
    exp: int
    path: int
    products: Optional[FrozenSet[str]]
    grace_max: Optional[int]

    @classmethod
    def read(cls, claims: Members, what: str) -> Certificate:
        """Read verified claims."""
        certificate = cls(
            iss=claims.require("iss", "a key id", key_id),
            sub=claims.require("sub", "a cluster's id, clu_…", _id("clu_")),
            key=_read_certified_key(claims, what),
            iat=claims.require("iat", _SECONDS, whole()),
            exp=claims.require("exp", _SECONDS, whole()),
            path=claims.require("path", "a whole number of at most 32 bits", whole(32)),
            products=claims.optional("products", "a list of product codes", _products),
            grace_max=claims.optional("grace_max", _SECONDS, whole()),
        )
        claims.refuse_rest()
        return certificate

    def covers(self, product: str) -> bool:
        """Return whether the certified key may sign for `product`."""
        return self.products is None or product in self.products


@frozen
class EndlessCertificate:
    """The claims of the certificate of endless permits; docs/reference/tokens.md explains each."""

    iss: str
    sub: str
    key: PublicKey
    iat: int
    products: FrozenSet[str]

    @classmethod
    def read(cls, claims: Members, what: str) -> EndlessCertificate:
        """Read verified claims."""
        certificate = cls(
            iss=claims.require("iss", "a key id", key_id),
            sub=claims.require("sub", "a cluster's id, clu_…", _id("clu_")),
            key=_read_certified_key(claims, what),
            iat=claims.require("iat", _SECONDS, whole()),
            products=claims.require("products", "a list of one or more codes", lambda value: _products(value) or None),
        )
        claims.refuse_rest()
        return certificate

    def covers(self, product: str) -> bool:
        """Return whether the certified key may sign for `product`."""
        return product in self.products


class Dated:
    """Claims that can state the license's end, and the end of its updates."""

    end: Optional[int]
    upd: Optional[int]

    def covers(self, released: Optional[date]) -> bool:
        """Return whether the license covers a build of this day, which begins at 00:00 UTC."""
        return released is None or self.upd is None or (released - date(1970, 1, 1)).days * 86_400 <= self.upd


@frozen
class SessionClaims(Dated):
    """The claims of a session token; docs/reference/tokens.md explains each."""

    iss: str
    aud: str
    lic: str
    cus: str
    plan: str
    sid: str
    seq: int
    iat: int
    exp: int
    gex: int
    off: str
    hb: int
    fph: str
    ent: Mapping[str, Entitlement]
    end: Optional[int] = None
    upd: Optional[int] = None
    use: Mapping[str, int] = field(default_factory=dict)
    sum: bool = False
    ost: bool = False
    unl: Tuple[str, ...] = ()
    idl: Optional[int] = None
    iof: bool = False

    @classmethod
    def read(cls, claims: Members, *, is_token_2: bool = False) -> SessionClaims:
        """Read verified claims. Only the format "session token 2" has dates, units, offline starts and pauses."""
        end, upd = (claims.optional(name, _SECONDS, whole()) if is_token_2 else None for name in ("end", "upd"))
        use = claims.optional("use", "an object of positive whole numbers of 32 bits", _counts) if is_token_2 else None
        return cls(
            end=end,
            upd=upd,
            use=use or {},
            unl=_unlimited_meters(claims) if is_token_2 else (),
            sum=is_token_2 and bool(claims.optional("sum", "true", _true)),
            ost=is_token_2 and bool(claims.optional("ost", "true", _true)),
            idl=claims.optional("idl", "a whole number of at most 32 bits", whole(32)) if is_token_2 else None,
            iof=is_token_2 and bool(claims.optional("iof", "true", _true)),
            iss=claims.require("iss", "a cluster's id, clu_…", _id("clu_")),
            aud=claims.require("aud", _CODE, _code),
            lic=claims.require("lic", "a license's id, lic_…", _id("lic_")),
            cus=claims.require("cus", "a customer's id, cus_…", _id("cus_")),
            plan=claims.require("plan", _CODE, _code),
            sid=claims.require("sid", "a session's public name, ses_…", _id("ses_")),
            seq=claims.require("seq", "a whole number of 64 bits", whole()),
            iat=claims.require("iat", _SECONDS, whole()),
            exp=claims.require("exp", _SECONDS, whole()),
            gex=claims.require("gex", _SECONDS, whole()),
            off=claims.require("off", "strict, lenient or reserved", one_of("strict", "lenient", "reserved")),
            hb=claims.require("hb", _SECONDS, whole()),
            fph=claims.require("fph", "32 bytes in unpadded base64url", key_id),
            ent=claims.require("ent", "an object of true, whole numbers and texts", _entitlements),
        )

    def covers_use(self, use: Mapping[str, int]) -> bool:
        """Return whether the token covers the requested units. A request without units needs a token without `use`."""
        return all(self.use.get(name, 0) >= count for name, count in use.items()) if use else not self.use

    @property
    def grace_seconds(self) -> int:
        """How long an offline client may continue, counted from `iat`. In `strict` mode, the token's lifetime."""
        return self.gex - self.iat


@frozen
class PermitClaims(Dated):
    """The claims of a permit; docs/reference/tokens.md explains each."""

    iss: str
    aud: str
    lic: str
    cus: str
    plan: str
    act: str
    seq: int
    iat: int
    since: int
    exp: Optional[int]
    chk: int
    hw: Tuple[str, ...]
    mac: str
    end: Optional[int]
    upd: Optional[int]
    trial: bool
    ent: Mapping[str, Entitlement]
    all: bool = False
    non: Optional[str] = None
    unl: Tuple[str, ...] = ()

    @classmethod
    def read(cls, claims: Members) -> PermitClaims:
        """Read verified claims."""
        return cls(
            end=claims.optional("end", _SECONDS, whole()),
            upd=claims.optional("upd", _SECONDS, whole()),
            iss=claims.require("iss", "a cluster's id, clu_…", _id("clu_")),
            aud=claims.require("aud", _CODE, _code),
            lic=claims.require("lic", "a license's id, lic_…", _id("lic_")),
            cus=claims.require("cus", "a customer's id, cus_…", _id("cus_")),
            plan=claims.require("plan", _CODE, _code),
            act=claims.require("act", "an activation's id, act_…", _id("act_")),
            seq=claims.require("seq", "a whole number of 64 bits", whole()),
            iat=claims.require("iat", _SECONDS, whole()),
            since=claims.require("since", _SECONDS, whole()),
            exp=claims.optional("exp", _SECONDS, whole()),
            chk=claims.require("chk", _SECONDS, whole()),
            hw=claims.require("hw", "three texts, each empty or 32 hex digits", _hardware),
            mac=claims.require("mac", "32 hex digits", _short_hash),
            trial=bool(claims.optional("trial", "true", _true)),
            unl=_unlimited_meters(claims),
            all=bool(claims.optional("all", "true", _true)),
            non=claims.optional(
                "non", "empty or 32 hex digits", lambda value: "" if value == "" else _short_hash(value)
            ),
            ent=claims.require("ent", "an object of true, whole numbers and texts", _entitlements),
        )


def read_key(jwk: Members) -> PublicKey:
    """Read the three members of a public key."""
    jwk.require("kty", "OKP", one_of("OKP"))
    jwk.require("crv", "Ed25519", one_of("Ed25519"))
    expected = "a public key: the canonical 32 bytes, in unpadded base64url, of a point that is not of small order"
    return jwk.require("x", expected, lambda value: PublicKey.from_x(value) if isinstance(value, str) else None)


def _read_certified_key(claims: Members, what: str) -> PublicKey:
    # The value is wrapped in a dict, so that a null is reported as "not an object" and not as a missing member.
    value: Dict[str, Any] = claims.require("key", "a JWK", lambda value: {"jwk": value})
    jwk = Members(value["jwk"], f"the key of {what}", "key.")
    key = read_key(jwk)
    jwk.refuse_rest()
    return key


def _id(prefix: str) -> Callable[[object], Optional[str]]:
    form = re.compile(re.escape(prefix) + r"[0-9a-z]{1,64}")
    return lambda value: value if isinstance(value, str) and form.fullmatch(value) else None


def _code(value: object) -> Optional[str]:
    code = text(value)
    if code is None or not 1 <= len(code.encode("utf-8")) <= 64:
        return None
    return None if any(unicodedata.category(character) == "Cc" for character in code) else code


def key_id(value: object) -> Optional[str]:
    raw = decode(value) if isinstance(value, str) else None
    return str(value) if raw is not None and len(raw) == 32 else None


def _short_hash(value: object) -> Optional[str]:
    return value if isinstance(value, str) and re.fullmatch(r"[0-9a-f]{32}", value) else None


def _hardware(value: object) -> Optional[Tuple[str, ...]]:
    is_valid = isinstance(value, list) and len(value) == 3 and all(part == "" or _short_hash(part) for part in value)
    return tuple(value) if isinstance(value, list) and is_valid else None


def _products(value: object) -> Optional[FrozenSet[str]]:
    if not isinstance(value, list) or any(_code(product) is None for product in value):
        return None
    return frozenset(value)


def _unlimited_meters(claims: Members) -> Tuple[str, ...]:
    def names(value: object) -> Optional[Tuple[str, ...]]:
        return tuple(value) if isinstance(value, list) and all(text(name) is not None for name in value) else None

    return claims.optional("unl", "a list of texts", names) or ()


def _true(value: object) -> Optional[bool]:
    return True if value is True else None


def _counts(value: object) -> Optional[Mapping[str, int]]:
    if not isinstance(value, dict) or not all(map(whole(32), value.values())):
        return None
    return MappingProxyType(dict(value))


def _entitlements(value: object) -> Optional[Mapping[str, Entitlement]]:
    if not isinstance(value, dict) or not all(map(_is_entitlement, value.values())):
        return None
    return MappingProxyType(dict(value))


def _is_entitlement(value: object) -> bool:
    if isinstance(value, bool):
        return value
    return isinstance(value, str) or (isinstance(value, int) and value < 1 << 63)
