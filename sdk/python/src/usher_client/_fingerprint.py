"""Makes a fingerprint: the text by which the server distinguishes machines (`hardware_id` on the wire).

The fingerprint comes from the first of these: a name that the operator chose; in Kubernetes, the variables of the
pod's specification; the ids of the operating system and the hardware. Only world-readable files are used, so root
and a service account get the same fingerprint. No other program is run.

The server receives an HMAC-SHA-256 over the product's name, keyed by the ids. The ids cannot be computed from it.
The hardware hash is such an HMAC without the product, so it is the same for every license key.
"""

from __future__ import annotations

import hashlib
import hmac
import re
import socket
from dataclasses import dataclass
from enum import Enum
from typing import Dict, Mapping, Tuple

from ._errors import ConfigurationError
from ._hardware import Hardware

LENGTH_MIN = 8
LENGTH_MAX = 256
_STATEFUL_POD = re.compile(r"[a-z0-9]([-a-z0-9.]*[a-z0-9])?-\d+")


class Grade(str, Enum):
    """How reliably a fingerprint names one machine."""

    STRONG = "strong"
    """The fingerprint always identifies the same machine."""
    WEAK = "weak"
    """The fingerprint can change when a hardware part is replaced, and several machines can share it."""
    EPHEMERAL = "ephemeral"
    """The fingerprint lasts only as long as this container."""


@dataclass(frozen=True)
class Fingerprint:
    """A machine's fingerprint, how reliable it is, and the names of the ids that it was calculated from."""

    value: str
    grade: Grade
    source: str


def chosen(value: str, source: str) -> Fingerprint:
    """Return the name that the operator chose for this machine; `source` is the argument or variable it came from."""
    if not LENGTH_MIN <= len(value) <= LENGTH_MAX:
        raise ConfigurationError(
            f"{source} has {len(value)} characters; a fingerprint has {LENGTH_MIN} to {LENGTH_MAX}. "
            "Remove it, or choose a name of this length that no other machine has."
        )
    if any("\ud800" <= character <= "\udfff" for character in value):
        raise ConfigurationError(f"{source} contains bytes that are not text. Choose a name of plain characters.")
    return Fingerprint(value, Grade.STRONG, source)


def pod_parts(env: Mapping[str, str]) -> Tuple[Dict[str, str], Grade]:
    """Return the ids from the pod's specification. Files in a container identify its image, not its machine."""
    node_uid, node_name = env.get("USHER_NODE_UID"), env.get("USHER_NODE_NAME")
    namespace, pod = env.get("USHER_POD_NAMESPACE"), env.get("USHER_POD_NAME")
    if node_uid:
        return {"node-uid": node_uid}, Grade.STRONG
    if namespace and pod and _STATEFUL_POD.fullmatch(pod):
        return {"namespace": namespace, "stateful-pod": pod}, Grade.WEAK
    if node_name:
        return {"node-name": node_name}, Grade.WEAK
    return {"pod": env.get("USHER_POD_UID") or socket.gethostname()}, Grade.EPHEMERAL


def of_hardware(product: str, hardware: Hardware) -> Fingerprint:
    """Return the fingerprint of the ids that were found, or of the host name if there are none."""
    parts = hardware.parts()
    if hardware.machine_id or hardware.platform_id:
        return hashed(product, parts, Grade.STRONG)
    if hardware.mac or hardware.disk or hardware.wsl_host:
        return hashed(product, parts, Grade.WEAK)
    return hashed(product, {**parts, "hostname": socket.gethostname()}, Grade.EPHEMERAL)


def hashed(product: str, parts: Dict[str, str], grade: Grade) -> Fingerprint:
    """Return the keyed hash of these ids for a product."""
    message = b"usher fingerprint v1\0" + product.encode("utf-8", "surrogateescape")
    return Fingerprint(_keyed(parts, message), grade, " + ".join(sorted(parts)))


def hardware_hash_of(parts: Dict[str, str]) -> str:
    """Return the hardware hash: a keyed hash of these ids that does not depend on the license key or the product."""
    return _keyed(parts, b"usher machine mark v1")


def _keyed(parts: Dict[str, str], message: bytes) -> str:
    # A host's name may contain bytes that are not text. They are hashed as they are.
    secret = "\0".join(f"{name}={parts[name]}" for name in sorted(parts)).encode("utf-8", "surrogateescape")
    return hmac.new(secret, message, hashlib.sha256).hexdigest()
