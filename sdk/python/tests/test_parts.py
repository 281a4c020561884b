"""The hardware parts of simulated machines, from the shared vectors."""

from __future__ import annotations

import ctypes
import json
from pathlib import Path
from typing import Any, Dict

import pytest

from tests.test_fingerprint import VECTORS, build
from tests.test_trust import named
from usher_client import _platform_ids
from usher_client._hardware import Hardware
from usher_client._machine import License, identify
from usher_client._parts import Parts, _hash, ids_of, is_same_machine

SHARED: Dict[str, Any] = json.loads(VECTORS.with_name("hardware.json").read_text(encoding="utf-8"))


class InterfaceRow(ctypes.Structure):
    """MIB_IF_ROW2 of netioapi.h."""

    _fields_ = (
        ("luid", ctypes.c_uint64),
        ("index", ctypes.c_uint32),
        ("guid", ctypes.c_uint32 * 4),
        ("alias_and_description", ctypes.c_uint16 * 257 * 2),
        ("length", ctypes.c_uint32),
        ("present_address", ctypes.c_ubyte * 32),
        ("address", ctypes.c_ubyte * 32),
        ("mtu", ctypes.c_uint32),
        ("type", ctypes.c_uint32),
        ("other_types", ctypes.c_uint32 * 5),
        ("flags", ctypes.c_ubyte),
        ("states", ctypes.c_uint32 * 3),
        ("network_guid", ctypes.c_uint32 * 4),
        ("connection_type", ctypes.c_uint32),
        ("speeds_and_counters", ctypes.c_uint64 * 20),
    )


@named(SHARED["cases"])
@pytest.mark.only_on_linux("it reads the files of Linux")
def test_linux_gives_the_parts_of_the_vectors(case: Dict[str, Any], tmp_path: Path) -> None:
    build(tmp_path, case["files"])
    machine = identify(License("STUDIO-1", "STUDIO-1"), env=case.get("env", {}), directory=None, root=tmp_path)
    assert machine.parts.header == case["header"]
    assert machine.parts.candidates_header == case.get("candidates", machine.parts.candidates_header)
    if "header_0_3" in case:
        hw = [part and _hash(f"lic_1:{part}") for part in case["header_0_3"].split(",")]
        assert machine.parts.has_permit("lic_1", hw)


@named(SHARED["platforms"])
def test_other_systems_give_the_ids_of_the_vectors(case: Dict[str, Any]) -> None:
    rows = b"".join(
        bytes(InterfaceRow(**{**row, "address": tuple(bytes.fromhex(row["address"].replace(":", "")))}))
        for row in case["adapters"]
    )
    adapters = _platform_ids.adapters(rows)
    hardware = Hardware(platform_id=case["platform_id"], firmware_id=case["firmware_id"], windows_adapters=adapters)
    hardware = hardware.with_disks(map(bytes.fromhex, case.get("disks", [])))
    assert list(ids_of(hardware, {"windows": "win32", "macos": "darwin"}[case["system"]])) == case["ids"]


@pytest.mark.only_on_windows("it calls Windows")
def test_windows_lists_its_interfaces() -> None:
    rows = _platform_ids.windows_interface_rows()
    size, loopback = ctypes.sizeof(InterfaceRow), 24
    assert loopback in [InterfaceRow.from_buffer_copy(rows, at).type for at in range(0, len(rows), size)]


@pytest.mark.only_on_windows("it calls Windows")
def test_windows_describes_its_disks() -> None:
    sizes = [(len(one), int.from_bytes(one[4:8], "little")) for one in _platform_ids.windows_disk_descriptors()]
    assert sizes
    assert all(32 <= length <= stated for length, stated in sizes)


def test_parts_are_hashed_and_compared_as_in_the_vectors() -> None:
    for case in SHARED["chosen"]:
        assert Parts.chosen(case["hardware_id"]).hashes == (case["part"], "", "")
    for case in SHARED["bound"]:
        assert list(Parts(tuple(case["parts"])).bound_to(case["license"])) == case["hw"]
    for case in SHARED["same"]:
        assert (
            is_same_machine(case["one"], case["other"]) is is_same_machine(case["other"], case["one"]) is case["same"]
        )
