"""The computers and jobs in the samples of releases continue with this build."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from usher_kit import Addresses, Json, Node, until

from .computers import seat_of
from .releases import commits
from .store import NO_STRIPE
from .test_files import Then
from .test_store import confirm_clock

SAMPLES = [Path(__file__).with_name(f"vendor-{one}.tgz") for one in commits() if one not in commits(data_format_max=2)]
pytestmark = pytest.mark.parametrize("sample", SAMPLES, ids=lambda path: path.stem)


@pytest.fixture(params=["not finished", "finished"])
def node(request: pytest.FixtureRequest, binary: Path, expected: Json) -> Iterator[Node]:
    """The sample's node, before and after its upgrade is finished."""
    with Node(binary, Path.cwd(), tls=False) as started:
        started.start(NO_STRIPE)
        if request.param == "finished":
            started.client(expected["token"]).must("POST", "/cluster/upgrade/finish")
        yield started


def test_computers_start_offline_from_their_permits(expected: Json) -> None:
    offline = {"url": f"http://{Addresses.reserve().api}", "clock": Then(expected["loan"]["at"] + 3600)}
    for name, computer in expected["computers"].items():
        with seat_of(name, computer["key"], Path.cwd(), **offline) as seat:
            assert (seat.activation, seat.trial) == (computer["activation"], computer["trial"])


def test_computers_and_jobs_keep_what_they_have(node: Node, expected: Json) -> None:
    api, jobs = node.client(expected["token"]), expected["jobs"]
    application = api.anonymous()
    assert application.must("PUT", "/licenses/heartbeat", {"session_id": jobs["session"]})
    (ticket,) = api.must("GET", f"/licenses/{jobs['license']}/queue")["tickets"]
    assert ticket["position"] == 1
    assert application.call("POST", "/licenses/acquire", jobs["waiting"], **jobs["headers"]).status == 202
    application.must("POST", "/licenses/release", {"session_id": jobs["session"]})
    assert application.must("POST", "/licenses/acquire", jobs["waiting"], **jobs["headers"])["units"] == {"cores": 8}

    until(lambda: confirm_clock(api), "the cluster's clock is right")
    for name, computer in expected["computers"].items():
        with seat_of(name, computer["key"], Path.cwd(), url=node.url) as seat:
            assert computer["trial"] or [machine.id for machine in seat.machines()] == [computer["activation"]]
        # Without its files, the computer is found by its hardware.
        with seat_of(name, computer["key"], Path.cwd(), url=node.url, state_dir=f"empty-{name}") as seat:
            assert seat.activation == computer["activation"]
