#!/usr/bin/env python3
"""Verifies an export of usher's audit log, as docs/manage/audit.md describes. It needs only the package `cryptography`."""

from __future__ import annotations

import argparse
import json
import sys
from base64 import b64decode, urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Sequence
from datetime import datetime, timedelta
from hashlib import sha256
from pathlib import Path
from typing import Any, BinaryIO

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

EVENTS = ["granted", "ended", "changed", "refused", "identified", "dropped", "linked", "activated", "deactivated"]
EVENTS += ["charged", "left_queue", "unconfirmed", "meter", "resumed"]
METER_EVENTS = ["period_closed", "meter_low", "hold_charged"]
ACTORS = [("system", 0), ("client", 0), ("tok_", 10), ("per_", 16)]  # with the bytes of the id
BASE32 = "0123456789abcdefghjkmnpqrstvwxyz"
LINE_BYTES_MAX = 1 << 20
MALFORMED = (ValueError, LookupError, TypeError, AttributeError, OverflowError, RecursionError)


class Invalid(Exception):
    """The export is not valid."""


def require(holds: object, problem: str) -> None:
    if not holds:
        raise Invalid(problem)


def compact(value: object) -> bytes:
    return json.dumps(value, separators=(",", ":")).encode()


def encode(raw: bytes) -> str:
    return urlsafe_b64encode(raw).rstrip(b"=").decode()


def decode(text: str) -> bytes:
    raw = urlsafe_b64decode(text + "==")
    require(encode(raw) == text, "base64url is not canonical")
    return raw


def signed_claims(jws: str, kind: str, keys: Sequence[Any], withdrawn: Sequence[str] = ()) -> Any:
    """Returns the claims of a compact JWS that one of these JSON Web Keys has signed."""
    header, claims, signature = jws.split(".")
    for key in keys:
        kid = encode(sha256(compact({"crv": "Ed25519", "kty": "OKP", "x": key["x"]})).digest())
        if decode(header) == compact({"alg": "Ed25519", "typ": f"usher-{kind}+jwt", "kid": kid}):
            require(kid not in withdrawn, "the vendor has withdrawn the signing key")
            Ed25519PublicKey.from_public_bytes(decode(key["x"])).verify(
                decode(signature), f"{header}.{claims}".encode()
            )
            return json.loads(decode(claims))
    raise Invalid(f"the {kind} has another type or an unknown signer")


def open_checkpoint(checkpoint: Any, roots: Any) -> tuple[Any, Any]:
    """Returns the cluster's certificate and the signed claims."""
    require(checkpoint["format"] == "usher-audit-1" and checkpoint["chain"], "unknown format")
    keys, withdrawn = roots["keys"], roots.get("withdrawn", ())
    for place, jws in enumerate(checkpoint["chain"], 1):
        certificate = signed_claims(jws, "issuer", keys, withdrawn)
        require(certificate["path"] >= len(checkpoint["chain"]) - place, "a certificate may not certify others")
        keys = [certificate["key"]]
    claims = signed_claims(checkpoint["signed"], "audit-checkpoint", keys, withdrawn)
    require(compact(checkpoint["size"]) == compact(claims["size"]) != b"0", "the size is not the signed one")
    require(claims.keys() == {"iat", "size", "root"}, "the checkpoint has other claims")
    return certificate, claims


def exactly(line: bytes, *names: str) -> Any:
    """Parses a line that has these members in this order, and no white space."""
    value = json.loads(line)
    require(compact({name: value[name] for name in names}) + b"\n" == line, "it is not as usher writes it")
    return value


def heading(leaf: bytes) -> dict[str, Any]:
    """Decodes the members that every record has. A leaf begins with its layout and three numbers in LEB128."""
    numbers, at = [], 1
    for _ in range(3):
        number = shift = 0
        while leaf[at] > 127:
            number, shift, at = number | (leaf[at] & 127) << shift, shift + 7, at + 1
        numbers.append(number | leaf[at] << shift)
        at += 1
    actor, length = ACTORS[leaf[at]]
    if length:
        bits = int.from_bytes(leaf[at + 1 : at + 1 + length], "big") << 4
        actor += "".join(BASE32[bits >> shift & 31] for shift in range(8 * length - 1, -1, -5))
    time = (datetime(1970, 1, 1) + timedelta(milliseconds=numbers[2])).isoformat(timespec="milliseconds") + "Z"
    event = EVENTS[leaf[at + 1 + length]]
    if event == "meter":
        event = METER_EVENTS[leaf[at + 2 + length]]
    return {"index": numbers[0], "seq": numbers[1], "at": time, "actor": actor, "event": event}


class Tree:
    """The tree of RFC 6962, as a stack of complete subtrees with their sizes."""

    def __init__(self) -> None:
        self.size = self.deleted = self.erased = 0
        self.ends_with_record = False
        self.complete_from: str | None = None  # the time of the first record after the last deleted one
        self._stack: list[tuple[int, bytes]] = []

    def add(self, line: bytes) -> None:
        why = "deleted" if line.startswith(b'{"deleted":') else "erased" if line.startswith(b'{"erased":') else None
        self.ends_with_record = why is None
        if why:
            shown = exactly(line, why, "index", "hash")
            size, digest = shown[why], bytes.fromhex(shown["hash"])
            require(
                size > 0 and (size | self.size) & (size - 1) == 0 and len(digest) == 32, "it is no complete subtree"
            )
            if why == "erased":
                self.erased += size
            else:
                self.deleted, self.complete_from = self.deleted + size, None
        else:
            shown = json.loads(line.decode())
            leaf = b64decode(shown["leaf"])
            require(heading(leaf).items() <= shown.items(), "its text differs from its leaf")
            self.complete_from = self.complete_from or shown["at"]
            size, digest = 1, sha256(b"\0" + leaf).digest()
        require(shown["index"] == self.size, "lines were removed, added or moved")
        self.append(size, digest)

    def append(self, size: int, digest: bytes) -> None:
        self.size += size
        while self._stack and self._stack[-1][0] == size:
            size, digest = 2 * size, sha256(b"\1" + self._stack.pop()[1] + digest).digest()
        self._stack.append((size, digest))

    def root(self) -> str:
        root = self._stack[-1][1]
        for _, left in reversed(self._stack[:-1]):
            root = sha256(b"\1" + left + root).digest()
        return root.hex()


def verify(export: BinaryIO, roots: Any, earlier: Sequence[Any] = ()) -> dict[str, Any]:
    """Returns a summary of a valid export that continues the earlier checkpoints; otherwise raises `Invalid`."""
    number, tree, page, signed_size = 1, Tree(), sha256(), 0
    try:
        first = exactly(export.readline(LINE_BYTES_MAX), "format", "size", "signed", "chain")
        opened = [open_checkpoint(checkpoint, roots) for checkpoint in (first, *earlier)]
        certificate, last = opened[0]
        require(all(other["sub"] == certificate["sub"] for other, _ in opened), "a checkpoint is of another cluster")
        ahead = sorted((claims for _, claims in opened), key=lambda claims: -claims["size"])
        require(ahead[0]["size"] == last["size"], "a checkpoint has more records than the export")
        while line := export.readline(LINE_BYTES_MAX):
            number += 1
            if line.startswith(b'{"page":'):
                claims = signed_claims(exactly(line, "page")["page"], "audit-page", [certificate["key"]])
                require(tree.size > signed_size and claims == {"sha256": page.hexdigest()}, "the page was changed")
                page, signed_size = sha256(), tree.size
                continue
            page.update(line)
            tree.add(line)
            while ahead and ahead[-1]["size"] <= tree.size:
                kept = ahead.pop()
                require(tree.ends_with_record, "the last record of a checkpoint was deleted")
                require(
                    (kept["size"], kept["root"]) == (tree.size, tree.root()), "the records differ from a checkpoint"
                )
        require(signed_size == tree.size == last["size"], "the file does not end with its last page")
    except InvalidSignature as error:
        raise Invalid(f"line {number}: a signature does not verify") from error
    except Invalid as error:
        raise Invalid(f"line {number}: {error}") from error
    except MALFORMED as error:
        raise Invalid(f"line {number}: it is malformed ({type(error).__name__})") from error
    deleted = {"deleted": tree.deleted, "complete_from": tree.complete_from if tree.deleted else None}
    return {"cluster": certificate["sub"], "records": tree.size, **deleted, "erased": tree.erased, "root": last["root"]}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("export", type=Path)
    parser.add_argument("--root", type=Path, required=True, help="the vendor's root file")
    parser.add_argument("--checkpoint", type=Path, action="append", default=[], help="an earlier one; can be repeated")
    given = parser.parse_args()
    try:
        roots, *earlier = (json.loads(path.read_bytes()) for path in (given.root, *given.checkpoint))
        with given.export.open("rb") as export:
            print(json.dumps(verify(export, roots, earlier)))
    except Invalid as error:
        sys.exit(f"The export is not valid: {error}.")
    except (OSError, ValueError) as error:
        sys.exit(f"A file cannot be read: {error}.")


if __name__ == "__main__":
    main()
