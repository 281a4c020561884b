"""The computers and jobs in the samples of releases continue with this build."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from usher_kit import Addresses, Json, Node, until

from .computers import seat_of, spend, start_job
from .releases import RELEASES
from .store import NO_STRIPE, lists
from .test_files import Then
from .test_store import confirm_clock


def since(data_format: int) -> pytest.MarkDecorator:
    """Runs a test once for each recorded vendor data directory with this data format or a later one."""
    names = [f"vendor-{release.commit}" for release in RELEASES if release.data_format >= data_format]
    return pytest.mark.parametrize("sample", [Path(__file__).with_name(f"{name}.tgz") for name in names], ids=names)


@pytest.fixture(params=["not finished", "finished"])
def node(request: pytest.FixtureRequest, binary: Path, expected: Json) -> Iterator[Node]:
    """The sample's node, before and after its upgrade is finished."""
    with Node(binary, Path.cwd(), tls=False) as started:
        started.start(NO_STRIPE)
        if request.param == "finished":
            started.client(expected["token"]).must("POST", "/cluster/upgrade/finish")
        yield started


@since(3)
def test_computers_start_offline_with_permits_from_an_old_release(expected: Json) -> None:
    offline = {"url": f"http://{Addresses.reserve().api}", "clock": Then(expected["loan"]["at"] + 3600)}
    for name, computer in expected["computers"].items():
        with seat_of(name, computer["key"], Path.cwd(), **offline) as seat:
            assert (seat.activation, seat.trial) == (computer["activation"], computer["trial"])


@since(3)
def test_activations_and_running_jobs_from_an_old_release_are_kept(node: Node, expected: Json) -> None:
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
        # Even without its state files, the computer gets its activation back, because its hardware matches.
        with seat_of(name, computer["key"], Path.cwd(), url=node.url, state_dir=f"empty-{name}") as seat:
            assert seat.activation == computer["activation"]


@since(4)
def test_offline_start_works_with_a_token_from_an_old_release(expected: Json) -> None:
    offline = {"url": f"http://{Addresses.reserve().api}", "clock": Then(expected["loan"]["at"] + 3600)}
    with seat_of("traveller", expected["traveller"], Path.cwd(), acquire_timeout=1, **offline) as seat:
        assert seat.state.name == "GRACE"


@since(4)
def test_per_user_seat_and_limits_from_an_old_release_are_still_enforced(node: Node, expected: Json) -> None:
    for user, computer, kits, code in [
        ("ben", "b", 1, "SEAT_LIMIT_REACHED"),
        ("ann", "b", 2, "RULE_LIMIT_REACHED"),
        ("ann", "b", 1, None),
        ("ann", "c", 0, "HOLDER_LIMIT_REACHED"),
    ]:
        use = {"signal_kit": kits} if kits else {"cores": 1}
        answer = start_job(node.client(expected["token"]), expected["lab"]["key"], user, computer, **use)
        assert answer.body.get("code") == code


@since(4)
def test_purchased_upgrade_archived_plan_and_erasure_from_an_old_release_are_kept(node: Node, expected: Json) -> None:
    api = node.client(expected["token"])
    until(lambda: confirm_clock(api), "the cluster's clock is right")
    with seat_of("guest", expected["guest"]["key"], Path.cwd(), url=node.url) as seat:
        assert seat.license and seat.license.plan == "master"
    assert "archived" in str(api.call("POST", "/licenses", {"plan": "coditect:home", "customer": "EXAMPLE-1"}).body)
    assert "forgotten" not in str(lists(api, ("customers", "sessions", "audit"))).lower()


@since(5)
def test_meters_and_keys_sold_elsewhere_from_an_old_release_are_kept(node: Node, expected: Json) -> None:
    api, metered = node.client(expected["token"]), expected["metered"]
    until(lambda: confirm_clock(api), "the cluster's clock is right")
    assert spend(api, metered["key"], metered["left"]).status == 200
    assert spend(api, metered["key"], 1).body["code"] == "METER_LIMIT_REACHED"
    for key in expected["elsewhere"]["keys"]:
        api.anonymous().must("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "after-the-upgrade"})
