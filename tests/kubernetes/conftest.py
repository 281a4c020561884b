"""Fixtures of `make rollouts-test`. The tests of `make chart` need no API server."""

from __future__ import annotations

import os

import control_plane
import pytest
from chart import ROOT, Failed, run
from simulated import Cluster
from usher_kit import require_isolation


@pytest.fixture(scope="session")
def kubernetes(tmp_path_factory):
    require_isolation()
    # Helm's own variables would override the test's cluster.
    for name in [name for name in os.environ if name.startswith("HELM_")]:
        del os.environ[name]
    with control_plane.running(tmp_path_factory.mktemp("kubernetes"), scheduler=True) as client:
        yield client


@pytest.fixture
def cluster(kubernetes):
    cluster = Cluster(kubernetes)
    cluster.start()
    yield cluster
    cluster.ending.set()
    cluster.join()


def released_chart(commit, folder):
    try:
        run("bash", "-eo", "pipefail", "-c", f"git archive {commit} packaging/helm | tar -x -C {folder}", cwd=ROOT)
    except Failed:
        pytest.skip(f"the clone does not have commit {commit}")
    return folder / "packaging/helm/usher"


@pytest.fixture(scope="session")
def earlier(tmp_path_factory):
    """The chart of 0.5.0, from which a running cluster upgrades."""
    return released_chart("f7429d7", tmp_path_factory.mktemp("earlier"))


@pytest.fixture(scope="session")
def too_old(tmp_path_factory):
    """The chart of 0.4.0, whose pods must all stop for an upgrade."""
    return released_chart("6fedc51", tmp_path_factory.mktemp("too-old"))
