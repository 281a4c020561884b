"""The format of tokens and certificates: compact JWS with `Ed25519` only and a fixed header of three members.

The header must be byte for byte the one that usher writes, so nobody can choose another algorithm or key. Claims are
decoded only after the signature was verified.
"""

from __future__ import annotations

import re
from typing import Optional

from ._ed25519 import PublicKey, decode
from ._frozen import frozen
from ._strict_json import Members, refuse

ISSUER_TYP = "usher-issuer+jwt"
SESSION_TYP = "usher-session+jwt"
SESSION_2_TYP = "usher-session-2+jwt"
ENDLESS_TYP = "usher-endless+jwt"
PERMIT_TYP = "usher-permit+jwt"
BYTES_MAX = {SESSION_TYP: 1024, **dict.fromkeys((ISSUER_TYP, SESSION_2_TYP, ENDLESS_TYP, PERMIT_TYP), 8 * 1024)}
SIGNATURE_BYTES = 64
_HEADER = re.compile(rb'\{"alg":"Ed25519","typ":"([^"]*)","kid":"([A-Za-z0-9_-]{43})"\}')


@frozen
class Unverified:
    """A well-formed JWS whose signature is not verified yet. Only the signer's key id may be used."""

    what: str
    kid: str
    signed: bytes
    claims: str
    signature: bytes

    @classmethod
    def parse(cls, encoded: str, typ: str, what: str, bytes_max: int = 0) -> Unverified:
        """Split a text that should be a JWS of the type `typ`. `what` names the text in errors."""
        size = len(encoded.encode("utf-8", "surrogatepass"))
        bytes_max = bytes_max or BYTES_MAX[typ]
        if size > bytes_max:
            refuse("too_long", f"{what} has {size} bytes, more than the {bytes_max} it may have")
        parts = encoded.split(".")
        if len(parts) != 3:
            refuse("not_three_parts", f"{what} is not three parts with a dot between")
        header = decode(parts[0])
        if header is None:
            refuse("not_base64url", f"the header of {what} is not canonical unpadded base64url")
        match = _HEADER.fullmatch(header)
        if match is None or not _is_utf8(header) or _is_no_key_id(match.group(2)):
            refuse("not_the_header", f"the header of {what} is not exactly the one usher writes")
        if match.group(1) != typ.encode("ascii"):
            refuse("wrong_type", f"the typ of {what} is not {typ}")
        signature = decode(parts[2])
        if signature is None or len(signature) != SIGNATURE_BYTES:
            refuse("not_base64url", f"the signature of {what} is not 64 bytes in canonical unpadded base64url")
        kid = match.group(2).decode("ascii")
        return cls(what, kid, f"{parts[0]}.{parts[1]}".encode("utf-8", "surrogatepass"), parts[1], signature)

    def verified(self, key: PublicKey) -> Members:
        """Return the claims if `key` has signed them."""
        if not key.verifies(self.signed, self.signature):
            refuse("bad_signature", f"the signature of {self.what} does not verify; it was changed or forged")
        claims = decode(self.claims)
        if claims is None:
            refuse("not_base64url", f"the claims of {self.what} are not canonical unpadded base64url")
        return Members.parse(claims, self.what)


def has_typ(encoded: str, typ: str) -> bool:
    """Return whether a text is short enough for `typ`, and its header names it. Nothing is verified."""
    match = _header(encoded) if len(encoded.encode("utf-8", "surrogatepass")) <= BYTES_MAX[typ] else None
    return match is not None and match.group(1) == typ.encode("ascii")


def has_kid(encoded: str, kid: str) -> bool:
    """Return whether the header of a text names this key as its signer. Nothing is verified."""
    match = _header(encoded)
    return match is not None and match.group(2) == kid.encode("ascii")


def _header(encoded: str) -> Optional[re.Match[bytes]]:
    parts = encoded.split(".")
    return _HEADER.fullmatch(decode(parts[0]) or b"") if len(parts) == 3 else None


def _is_utf8(raw: bytes) -> bool:
    return raw.decode("utf-8", "replace").encode("utf-8") == raw


def _is_no_key_id(kid: bytes) -> bool:
    raw = decode(kid.decode("ascii"))
    return raw is None or len(raw) != 32
