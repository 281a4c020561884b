"""The list of releases agrees with their recordings and the changelog."""

from __future__ import annotations

import re

import pytest
from usher_kit import REPOSITORY

from .releases import RELEASES, Release, commits, with_kept_interface


@pytest.mark.parametrize(
    ("pattern", "listed"),
    [
        ("tests/compat/surface-*.json.gz", with_kept_interface()),
        ("tests/compat/data-*.tgz", commits()),
        ("ledger/tests/released/*.record", commits()),
    ],
)
def test_recorded_files_exist_for_exactly_the_listed_releases(pattern: str, listed: list[str]) -> None:
    assert set(REPOSITORY.glob(pattern)) == {REPOSITORY / pattern.replace("*", commit) for commit in listed}


@pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.version)
def test_a_release_has_a_full_commit_a_date_and_a_section_in_the_changelog(release: Release) -> None:
    assert re.fullmatch(r"[0-9a-f]{40} \d{4}-\d\d-\d\d", f"{release.full_commit} {release.date}")
    assert f"\n## {release.version}" in (REPOSITORY / "CHANGELOG.md").read_text(encoding="utf-8")
