"""The five scenarios of the integration document, with this application on a terminal and three real nodes."""

from __future__ import annotations

import gc
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from importlib.util import find_spec
from pathlib import Path

import pytest
from usher_client.testing import eventually
from usher_kit import Cable

from orchestration.seat_keeper import SeatKeeper
from orchestration.tiers import Feature, refusal
from stand_ins import Reply, StandIn

from .nodes import Nodes, Person, nodes
from .terminal import Terminal, run

pytestmark = [
    pytest.mark.xdist_group("nodes"),  # They share one cluster.
    pytest.mark.skipif("USHER" not in os.environ, reason="USHER names no server binary"),
    pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning"),
]


@pytest.fixture(autouse=True)
def collected() -> Iterator[None]:
    yield
    # The demo's cable leaves sockets open; they are closed here, where the warning of it is ignored.
    gc.collect()


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Nodes]:
    with nodes(tmp_path_factory.mktemp("nodes")) as running:
        yield running


@pytest.fixture
def model() -> Iterator[StandIn]:
    with StandIn([Reply("At your service.")]) as running:
        yield running


def start(project: Path, model: StandIn, environment: dict[str, str]) -> Terminal:
    return Terminal(project, {**model.environment("claude"), **environment})


def test_happy_path(server: Nodes, model: StandIn, project: Path) -> None:
    license_ = server.license()
    with start(project, model, server.environment(license_["license_key"], "laptop-of-ada")) as app:
        app.see(r"Licensed: Pro\.")
        app.type("Hello")
        app.see(r"At your service\.")
        (before,) = server.sessions(license_["id"])
        eventually(lambda: server.sessions(license_["id"])[0]["beat_at"] != before["beat_at"])
        app.type("Hello again")
        app.see(r"At your service\.")
        assert [each["session"] for each in server.sessions(license_["id"])] == [before["session"]]
        app.type("/quit")
        assert app.end() == 0
    assert server.seats_in_use(license_["id"]) == 0


def test_offline_mode(server: Nodes, model: StandIn, project: Path) -> None:
    license_ = server.license()
    cable = Cable(server.cluster.urls[0])
    with start(project, model, server.environment(license_["license_key"], "laptop-of-ada", cable.url)) as app:
        app.see(r"Licensed: Pro\.")
        cable.cut()
        app.shows(r"offline, licensed until \d\d:\d\d tomorrow")
        app.type("Hello")
        app.see(r"At your service\.")
        cable.mend()
        # The longest pause between two attempts is a minute.
        app.shows("· licensed", seconds=90)
        eventually(lambda: server.seats_in_use(license_["id"]) == 1)


def test_seat_limit(server: Nodes, model: StandIn, project: Path) -> None:
    key = server.license()["license_key"]
    with start(project, model, server.environment(key, "laptop-of-ada")) as laptop:
        laptop.see(r"Licensed: Pro\.")
        with start(project, model, server.environment(key, "desktop-of-ada")) as desktop:
            desktop.see(r"No license seat: the only one is in use\. Close another CODITECT, on this computer")
            assert desktop.end() == 1
        assert "/refused#" in run(project, server.environment(key, "desktop-of-ada"), "doctor").stdout
        laptop.type("/quit")
        assert laptop.end() == 0
    with start(project, model, server.environment(key, "desktop-of-ada")) as desktop:
        desktop.see(r"Licensed: Pro\.")


def test_crash_recovery(server: Nodes, model: StandIn, project: Path) -> None:
    license_ = server.license()
    environment = server.environment(license_["license_key"], "laptop-of-ada")
    with start(project, model, environment) as app:
        app.see(r"Licensed: Pro\.")
        app.kill()
    assert server.seats_in_use(license_["id"]) == 1
    with start(project, model, environment) as app:
        app.see(r"Licensed: Pro\.")


def test_a_crash_frees_the_seat(server: Nodes, model: StandIn, project: Path) -> None:
    license_ = server.license(plan=server.add_plan(code="short", name="Short", ttl_seconds=6, heartbeat_seconds=1))
    with start(project, model, server.environment(license_["license_key"], "laptop-of-ada")) as app:
        app.see(r"Licensed: Short\.")
        app.kill()
    eventually(lambda: server.seats_in_use(license_["id"]) == 0)


def test_license_expiry(server: Nodes, model: StandIn, project: Path) -> None:
    soon = datetime.now(UTC) + timedelta(seconds=2)
    key = server.license(expires_at=soon.isoformat(timespec="milliseconds"))["license_key"]
    time.sleep(2.5)
    with start(project, model, server.environment(key, "laptop-of-ada")) as app:
        app.see(r"No license seat: [^>]*https://acme\.example/renew")
        assert app.end() == 1


def test_a_license_that_ends_continues_on_free(server: Nodes, model: StandIn, project: Path) -> None:
    license_ = server.license(plan=server.add_plan(code="paid", name="Pro", heartbeat_seconds=1, falls_back_to="free"))
    with start(project, model, server.environment(license_["license_key"], "laptop-of-ada")) as app:
        eventually(lambda: server.seats_in_use(license_["id"]) == 1)
        end = datetime.now(UTC).isoformat(timespec="milliseconds")
        server.cluster.must("POST", f"/licenses/{license_['id']}/extend", {"expires_at": end})

        def has_told() -> bool:
            """The news appears above the next prompt."""
            app.type("")
            time.sleep(0.5)
            return "now on Free, with the same key" in app.text

        eventually(has_told)


def test_the_warning_before_the_end_names_the_products_page(server: Nodes, model: StandIn, project: Path) -> None:
    soon = datetime.now(UTC) + timedelta(days=5)
    key = server.license(expires_at=soon.isoformat(timespec="seconds"))["license_key"]
    with start(project, model, server.environment(key, "laptop-of-ada")) as app:
        assert "https://acme.example/renew" in app.see(r"The license ends \w+, \d\d:\d\d\. Renew it .*\n")


def test_an_incomplete_user_token_is_reported_with_its_variable(server: Nodes, project: Path) -> None:
    environment = server.environment(server.license()["license_key"], "laptop-of-ada")
    assert "CODITECT_JWT_TOKEN is not" in run(project, {**environment, "CODITECT_JWT_TOKEN": "eyJhbGci..."}).stderr


def test_a_license_that_counts_people_is_used_after_signing_in(server: Nodes, model: StandIn, project: Path) -> None:
    ann = Person(server, "ann@example.com")
    plan = server.add_plan(code="by-user", name="Team", holder="user")
    environment = server.environment(server.license(plan=plan)["license_key"], "laptop-of-ada")
    with Terminal(project, environment, "-m", "orchestration.cli", "login") as app:
        page = app.see(r"http://127\.0\.0\.1:\d+/allow\?\S+")
        ann.allow(page[page.index("http://") :])
        app.see(r"Signed in as ann@example\.com")
        assert app.end() == 0
    with start(project, model, environment) as app:
        app.see(r"Licensed: Team\.")


# Importing it here would change this process's own threads.
@pytest.mark.skipif(find_spec("locust") is None, reason="locust is not installed")
def test_the_load_test_runs_and_judges(server: Nodes) -> None:
    options = [
        "--headless",
        "--users",
        "20",
        "--spawn-rate",
        "20",
        "--run-time",
        "4s",
        "--host",
        server.cluster.urls[0],
    ]
    done = subprocess.run(
        [sys.executable, "-m", "locust", "-f", "load/locust_test.py", *options],
        cwd=Path(__file__).parents[1],
        env={**os.environ, "CODITECT_LICENSE_KEY": server.license(seats=20)["license_key"]},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert "Failed: 0.000% of " in done.stdout, done.stdout + done.stderr
    assert "P99: " in done.stdout


def test_the_tiers_of_the_readme_differ(server: Nodes, monkeypatch: pytest.MonkeyPatch) -> None:
    readme = (Path(__file__).parents[1] / "README.md").read_text("utf-8")
    plans = {}
    for code, flags in re.findall(r"^usher plan create \S+ (\w+) (.*)$", readme, re.MULTILINE):
        named = {name: int(value) for name, value in re.findall(r"--entitlement (\w+)=(\d+)", flags)}
        plans[code] = server.add_plan(code=f"tier-{code}", name=code, heartbeat_seconds=1, entitlements=named)
    license_ = server.license(plan=plans["free"])
    for name, value in server.environment(license_["license_key"], "laptop-of-ada").items():
        monkeypatch.setenv(name, value)
    seat = SeatKeeper(os.environ)
    seat.require()

    def included() -> list[Feature]:
        return [feature for feature in Feature if not refusal(feature, seat, os.environ)]

    try:
        assert included() == []
        server.cluster.must("PATCH", f"/licenses/{license_['id']}", {"plan": plans["enterprise"]})
        eventually(lambda: included() == [Feature.REST_API, Feature.SYNC])
        server.cluster.must("PATCH", f"/licenses/{license_['id']}", {"plan": plans["pro"]})
        eventually(lambda: included() == [Feature.REST_API])
    finally:
        seat.release()


def test_the_readme_says_which_plan_of_the_demo_cannot_start_offline(server: Nodes) -> None:
    plans = {plan["code"]: plan for plan in server.cluster.must("GET", "/plans")["items"]}
    online = [plans[code]["name"] for code in ("free", "pro", "enterprise") if not plans[code].get("offline_start")]
    readme = (Path(__file__).parents[1] / "README.md").read_text("utf-8")
    assert re.findall(r"Their (\w+) plan has no offline start", readme) == online
