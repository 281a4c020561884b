from __future__ import annotations

import json
import tarfile
from pathlib import Path

import pytest
from usher_kit import Json


@pytest.fixture
def expected(sample: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Json:
    """Unpacks the test's `sample` into the working directory, and returns what its release reported."""
    with tarfile.open(sample) as archive:
        archive.extractall(tmp_path)
    (tmp_path / "data").chmod(0o700)
    monkeypatch.chdir(tmp_path)
    return dict(json.loads(Path("expected.json").read_text(encoding="utf-8")))
