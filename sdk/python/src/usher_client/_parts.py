"""The three hardware parts to which a permit is bound: the installed system, the board or disk, the network adapter.

They are measured at every start, and no variable or file replaces them. sdk/spec/permits.md has the rules.
"""

from __future__ import annotations

import hashlib
import sys
from typing import Dict, List, Optional, Sequence, Tuple

from ._frozen import frozen
from ._hardware import PLACEHOLDER_BOARDS, PLACEHOLDER_DISKS, Hardware

Ids = Tuple[Optional[str], Optional[str], Optional[str]]

CANDIDATES_SENT_MAX = 4
# Ids that many machines share. No permit is bound to them.
_SHARED_DISKS = ("qemu", "qm000", "drive-", "persistent-disk", "nvme_card", "vmware")
_SHARED_IDS = ("52:54:00:12:34:56", "00020003000400050006000700080009")
# More ids that many machines share. They stay candidates, because permits of release 0.3.0 can be bound to them.
_PLACEHOLDERS = (*PLACEHOLDER_DISKS, *PLACEHOLDER_BOARDS)

# Set only by `usher_client.testing.hardware`.
ids_of_test: Optional[Ids] = None


@frozen
class Parts:
    """The hashes of a machine's parts; a missing one is empty."""

    hashes: Tuple[str, ...] = ("", "", "")
    is_chosen: bool = False
    candidates: Tuple[Tuple[str, ...], ...] = ((), (), ())
    """For each part, the hashes of all ids that are present."""

    @classmethod
    def of(cls, hardware: Optional[Hardware], hardware_id: str) -> Parts:
        """Hash the measured ids. Without any, the machine is known only by its `hardware_id`."""
        present: Sequence[Sequence[str]] = ((), (), ())
        if ids_of_test:
            present = [sorted(ids.split(",")) if ids else () for ids in ids_of_test]
        elif hardware:
            present = _present(hardware, sys.platform)
        candidates = tuple(tuple(_part(at, one) for one in ids) for at, ids in enumerate(present))
        ids = _first(present)
        if not any(ids) or (hardware and hardware.is_image and not ids_of_test):
            return cls(cls.chosen(hardware_id).hashes, is_chosen=True, candidates=candidates)
        return cls(tuple(_part(at, one) if one else "" for at, one in enumerate(ids)), candidates=candidates)

    @classmethod
    def chosen(cls, hardware_id: str) -> Parts:
        """Return the parts of a machine that is known only by its `hardware_id`."""
        return cls((_hash(f"usher chosen hardware v1\0{hardware_id}"), "", ""), is_chosen=True)

    @property
    def header(self) -> str:
        """The value of `Usher-Hardware`."""
        return "chosen" if self.is_chosen else ",".join(self.hashes)

    @property
    def candidates_header(self) -> str:
        """The value of `Usher-Hardware-Candidates`."""
        return ",".join(".".join(hashes[:CANDIDATES_SENT_MAX]) for hashes in self.candidates)

    @property
    def headers(self) -> Dict[str, str]:
        """The headers that describe this machine."""
        more = {} if self.is_chosen else {"Usher-Hardware-Candidates": self.candidates_header}
        return {"Usher-Hardware": self.header, **more}

    def bound_to(self, license_id: str) -> Tuple[str, ...]:
        """Return the claim `hw` of a permit for these parts."""
        return tuple(part and _hash(f"{license_id}:{part}") for part in self.hashes)

    def named_by(self, license_id: str, hw: Sequence[str]) -> Tuple[str, ...]:
        """Return the present parts that a permit names; the others are empty."""
        return tuple(
            next((one for one in hashes if _hash(f"{license_id}:{one}") == named), "")
            for hashes, named in zip(self.candidates, hw)
        )

    def for_permit(self, license_id: str, hw: Sequence[str]) -> Parts:
        """Return the parts with the candidates that the permit names, so that a new disk or card changes nothing."""
        named = self.named_by(license_id, hw)
        # A permit with only a disk or an adapter was issued to a container or a bare board. It must not match a machine
        # with a system id, because many installed systems can share that disk or adapter.
        if not any(named) or (not hw[0] and sum(map(bool, hw)) == 1 and self.candidates[0]):
            return self
        if not self.is_chosen and sum(map(bool, hw)) > 1:
            named = tuple(one or first for one, first in zip(named, self.hashes))
        return Parts(named, candidates=self.candidates)

    def has_permit(self, license_id: str, hw: Sequence[str]) -> bool:
        """Return whether a permit is for this machine."""
        return is_same_machine(hw, self.for_permit(license_id, hw).bound_to(license_id))


def is_same_machine(one: Sequence[str], other: Sequence[str]) -> bool:
    """Return whether at least two parts match, or both sides have only one part and that part matches."""
    equal = sum(1 for ours, theirs in zip(one, other) if ours and ours == theirs)
    return equal >= 2 or equal == sum(map(bool, one)) == sum(map(bool, other)) == 1


def ids_of(hardware: Hardware, platform: str) -> Ids:
    """Choose the id of each part for a new activation."""
    return _first(_present(hardware, platform))


def _first(present: Sequence[Sequence[str]]) -> Ids:
    system, board, adapter = (next((one for one in ids if one.lower() not in _PLACEHOLDERS), None) for ids in present)
    return system, board, adapter


def _present(hardware: Hardware, platform: str) -> Sequence[List[str]]:
    """Return the ids of each part, the preferred one first and volatile ones last."""
    if platform == "darwin":
        return [], _ordered([hardware.platform_id]), []
    if platform == "win32":
        boards = _ordered([hardware.firmware_id], _unshared(hardware.disk_names))
        return _ordered([hardware.platform_id]), boards, _ordered(*hardware.windows_adapters)
    if hardware.is_wsl:
        return _ordered([hardware.machine_id]), [], []
    cards = _ordered(hardware.radios, hardware.macs, hardware.assigned_addresses, hardware.bonded_addresses)
    disks = _ordered(_unshared(hardware.disks), hardware.disk_names)
    return [sorted(ids, key=hardware.volatile.__contains__) for ids in (_ordered([hardware.machine_id]), disks, cards)]


def _unshared(disks: Sequence[str]) -> List[str]:
    return [disk for disk in disks if not any(word in disk.lower() for word in _SHARED_DISKS)]


def _ordered(*kinds: Sequence[Optional[str]]) -> List[str]:
    """Return the ids by kind, and sorted by value within a kind, because device names can change at a reboot."""
    ids = (one for kind in kinds for one in sorted(filter(None, kind)) if one not in _SHARED_IDS)
    return list(dict.fromkeys(ids))


def _part(at: int, one: str) -> str:
    return _hash(f"usher hardware v1\0{at}\0{one}")


def _hash(text: str) -> str:
    return hashlib.sha256(text.encode("utf-8")).hexdigest()[:32]
