"""This build has the surface that the manual of 0.5.0 shows, and surface.py names each kind of break.

The breaks are made in copies of the binary, the OpenAPI document and the SDKs.
"""

from __future__ import annotations

import gzip
import json
import shutil
from pathlib import Path
from typing import Any

import pytest
from usher_kit.released import extract

from . import sdk_surface, surface
from .releases import with_kept_interface

pytestmark = pytest.mark.loopback_only

# What was removed on purpose: a line of the report, and the name that no release's manual may show.
REMOVED = {"sdk: FakeUsher.answer_like_0_3": "answer_like_0_3"}


def recorded(commit: str) -> dict[str, Any]:
    return dict(json.loads(gzip.decompress((Path(__file__).parent / f"surface-{commit}.json.gz").read_bytes())))


@pytest.fixture(scope="module")
def built(binary: Path) -> dict[str, Any]:
    return surface.surface(str(binary))


@pytest.mark.parametrize("commit", with_kept_interface())
def test_no_public_interface_of_an_earlier_release_is_missing(binary: Path, built: dict[str, Any], commit: str) -> None:
    assert [line for line in surface.missing(recorded(commit), built, str(binary)) if line not in REMOVED] == []


@pytest.mark.parametrize("commit", with_kept_interface())
def test_no_removed_name_is_in_the_manual_of_an_earlier_release(commit: str, tmp_path: Path) -> None:
    extract(commit, tmp_path, "docs", "README.md", "sdk/*.md")
    pages = [*tmp_path.rglob("*.md"), tmp_path / "docs/openapi.json"]
    manual = "\n".join(page.read_text(encoding="utf-8") for page in pages)
    assert "FakeUsher" in manual
    assert [name for name in REMOVED.values() if name in manual] == []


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
        return list(surface.missing(recorded(with_kept_interface()[0]), surface.surface(usher), usher))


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
def test_a_breaking_change_of_the_public_interface_is_reported(reported: list[str], line: str) -> None:
    assert line in reported


def copy_sdks(checkout: Path) -> Path:
    for folder in ("sdk/c/include", "sdk/dotnet/src", "sdk/java/src/main", "sdk/node/src", "sdk/rust/src", "trust/src"):
        shutil.copytree(surface.CHECKOUT / folder, checkout / folder, ignore=shutil.ignore_patterns("bin", "obj"))
    shutil.copy(surface.CHECKOUT / "sdk/node/package.json", checkout / "sdk/node")
    return checkout


def edit(folder: Path, old: str, new: str) -> None:
    """Replaces a text in all files of a folder."""
    files = [path for path in folder.rglob("*") if path.is_file() and old.encode() in path.read_bytes()]
    assert files, f"{folder} does not contain {old}"
    for path in files:
        path.write_bytes(path.read_bytes().replace(old.encode(), new.encode()))


# Each case has the SDK's folder, a text, its replacement, and the expected line of the report.
SDK_BREAKS = [
    ("c", "void usher_free(char *text);", "", "c: void usher_free(char *)"),
    ("c", "int64_t usher_seat_days", "int32_t usher_seat_days", "c: int64_t usher_seat_days_left(const usher_seat *)"),
    ("c", "close(usher_seat *seat)", "close(usher_seat **seat)", "c: void usher_seat_close(usher_seat *)"),
    ("c", "USHER_FOREVER UINT32_MAX", "USHER_FOREVER INT32_MAX", "c: USHER_FOREVER = 4294967295"),
    ("c", "USHER_LOST = 4", "USHER_LOST = 5", "c: USHER_LOST = 4"),
    ("c", "void forget_key()", "void drop_key()", "cpp: usher::Options::forget_key()"),
    ("c", "next_event(Timeout timeout = no_timeout)", "next_event(Timeout timeout)", "cpp: usher::Seat::next_event()"),
    ("c", "bool ok;", "int first; bool ok;", "cpp: usher::Diagnosis::ok is member 1"),
    ("rust", "pub fn days_left", "pub(crate) fn days_left", "rust: usher_client::Seat::days_left"),
    ("rust", "pub use clock::ManualClock;", "", "rust: usher_client::testing::ManualClock"),
    ("rust", "Degraded", "Impaired", "rust: usher_client::State::Degraded"),
    ("dotnet", "public bool IsTrial", "internal bool IsTrial", "dotnet: Usher.Seat.IsTrial"),
    ("dotnet", "Has(string name)", "Has(string feature)", "dotnet: Usher.Seat.Has(string name)"),
    ("dotnet", "KeepKey { get; set; }", "KeepKey { get; }", "dotnet: Usher.SeatOptions.KeepKey { set }"),
    ("dotnet", "    Idle,", "    Starting, Idle,", "dotnet: Usher.SeatState.Idle = 0"),
    ("dotnet", "public string? Url {", "SeatOptions() { } public string? Url {", "dotnet: Usher.SeatOptions()"),
    ("java", "public boolean isTrial", "boolean isTrial", "java: usher.client.Seat.isTrial()"),
    ("java", "covers(LocalDate ", "covers(Instant ", "java: usher.client.Seat.covers(LocalDate)"),
    ("node", "deactivate, forgetKey,", "deactivate,", "node: usher-client forgetKey"),
    ("node", "export { Borrowing,", "export { type Borrowing,", "node: usher-client Borrowing exists at run time"),
    ("node", "keepKey?:", "storeKey?:", "node: usher-client Options.keepKey"),
    ("node", "readonly hardwareId", "private readonly hardwareId", "node: usher-client Seat.hardwareId"),
    ("node", "lost: [StateChange]", "gone: [StateChange]", "node: usher-client Seat<>.lost"),
]


@pytest.fixture(scope="module")
def reported_in_sdks(binary: Path, tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    checkout = copy_sdks(tmp_path_factory.mktemp("sdks"))
    for folder, old, new, _ in SDK_BREAKS:
        edit(checkout / "sdk" / folder, old, new)
    released = recorded(with_kept_interface()[0])
    return list(surface.missing(released, {**released, "other_sdks": sdk_surface.lines(checkout)}, str(binary)))


@pytest.mark.parametrize("line", [line for *_, line in SDK_BREAKS])
def test_a_breaking_change_in_an_sdk_is_reported(reported_in_sdks: list[str], line: str) -> None:
    assert line in reported_in_sdks


def test_additions_and_renamed_positional_arguments_are_not_breaking_changes(tmp_path: Path) -> None:
    sdks = copy_sdks(tmp_path) / "sdk"
    before = sdk_surface.lines(tmp_path)
    edit(sdks / "c", "void usher_free(char *text);", "void usher_free(char* owned);\nvoid usher_added(void);")
    edit(sdks / "c", "USHER_LOST = 4", "USHER_ADDED = 99, USHER_LOST = 2 + 2")
    edit(sdks / "c", "void forget_key()", "void forget_key(bool added = false)")
    edit(sdks / "rust", "pub use clock::ManualClock;", "pub use clock::{ManualClock, ManualClock as Added};")
    edit(sdks / "dotnet", "public bool IsTrial", "public bool Added => true; public bool IsTrial")
    edit(sdks / "java", "public boolean has(String name)", "public void added() {} public boolean has(String feature)")
    edit(sdks / "node", "keepKey?:", "added?: boolean; keepKey?:")
    after = sdk_surface.lines(tmp_path)
    assert list(surface.missing_in_sdks(before, after)) == []
    assert [language for language in before if before[language] == after[language]] == []


@pytest.mark.parametrize(
    "members", ["int64_t high; int32_t low;", "int64_t low; int64_t high;", "int32_t low; int64_t high; bool more;"]
)
def test_changed_members_of_a_c_struct_are_reported_as_breaking(tmp_path: Path, members: str) -> None:
    """The real header has only opaque structs, so the test adds a struct with members to its copy."""
    headers = copy_sdks(tmp_path) / "sdk/c"
    released = "int32_t low; int64_t high;"
    edit(headers, "#define USHER_FOREVER", f"struct usher_range {{ {released} }};\n#define USHER_FOREVER")
    before = sdk_surface.lines(tmp_path)
    edit(headers, released, members)
    reported = list(surface.missing_in_sdks(before, sdk_surface.lines(tmp_path)))
    assert reported == [f"c: struct usher_range {{ {released} }}"]


def test_sdk_comparison_fails_on_a_source_file_with_a_syntax_error(tmp_path: Path) -> None:
    edit(copy_sdks(tmp_path) / "sdk/java", "public boolean isTrial()", "public boolean isTrial(")
    with pytest.raises(ValueError, match=r"Seat\.java cannot be parsed"):
        sdk_surface.lines(tmp_path)


@pytest.mark.parametrize("commit", with_kept_interface())
def test_each_released_c_header_matches_its_recorded_interface(commit: str) -> None:
    header = surface.CHECKOUT / "sdk/c/tests/released" / commit / "usher.h"
    assert sorted(set(sdk_surface.c.lines(header))) == recorded(commit)["other_sdks"]["c"]
