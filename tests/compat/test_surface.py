"""This build has the surface of every release, and surface.py names each kind of break.

The breaks are made in copies of the binary, the OpenAPI document and the SDK.
"""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from . import surface
from .releases import commits

pytestmark = pytest.mark.loopback_only

RELEASED = json.loads((Path(__file__).parent / f"surface-{commits()[0]}.json").read_text(encoding="utf-8"))


@pytest.mark.parametrize("file", sorted(Path(__file__).parent.glob("surface-*.json")), ids=lambda path: path.stem)
def test_no_part_of_a_release_is_missing(binary: Path, file: Path) -> None:
    assert list(surface.missing(json.loads(file.read_bytes()), surface.surface(str(binary)), str(binary))) == []


def renamed(source: Path, folder: Path, names: dict[str, str]) -> Path:
    """A copy of a file in which names are replaced."""
    content = source.read_bytes()
    for old, new in names.items():
        assert old.encode() in content, f"{source} does not contain {old}"
        content = content.replace(old.encode(), new.encode())
    copy = folder / source.name
    copy.write_bytes(content)
    shutil.copymode(source, copy)
    return copy


@pytest.fixture(scope="module")
def reported(binary: Path, tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    folder = tmp_path_factory.mktemp("broken")
    # Names of the same length keep the binary valid.
    in_binary = {"rotate-key": "rotate-yek", "failover-gap": "failover-pag", "USHER_CACERT": "USHER_TRECAC"}
    usher = str(renamed(binary, folder, {**in_binary, "election_max_ms": "election_xam_ms"}))
    in_document = {
        '"/api/v1/retention"': '"/api/v1/keeping"',
        '"key_prefix"': '"prefix"',
        '"create_plan"': '"new_plan"',
        "SEAT_LIMIT_REACHED": "SEATS_TAKEN",
    }
    sdk = shutil.copytree(surface.SDK, folder / "sdk")
    for module in sdk.rglob("*.py"):
        module.write_bytes(module.read_bytes().replace(b"jwt_token", b"user_token"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(surface, "OPENAPI", renamed(surface.OPENAPI, folder, in_document))
        patch.setattr(surface, "STREAMS", [renamed(surface.STREAMS[0], folder, {'"changes"': '"changed"'})])
        patch.setattr(surface, "SDK", sdk)
        return list(surface.missing(RELEASED, surface.surface(usher), usher))


@pytest.mark.parametrize(
    "line",
    [
        "cli: `usher license rotate-key`",
        "cli: `usher bench` --failover-gap",
        "cli: `usher status` variable USHER_CACERT",
        "setting raft.election_max_ms",
        "api: GET /api/v1/retention",
        "api: POST /api/v1/products: member .key_prefix of the body",
        "api: POST /api/v1/products: member .key_prefix of 201 application/json",
        "api: POST /api/v1/plans: operation id create_plan",
        "api: code SEAT_LIMIT_REACHED",
        "api: event changes",
        "sdk: seat(jwt_token)",
    ],
)
def test_a_break_is_reported(reported: list[str], line: str) -> None:
    assert line in reported
