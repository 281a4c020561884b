"""A wheel with the vendor's root, used as the integration document says."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
from usher_client.testing import FakeUsher

from orchestration import settings
from stand_ins import Call, Reply, StandIn

from .terminal import Terminal, run
from .wheel import DRAFTED, install, package_root

pytestmark = pytest.mark.xdist_group("package")  # They share one wheel.


@pytest.fixture(scope="module")
def installed(usher: FakeUsher, tmp_path_factory: pytest.TempPathFactory) -> dict[str, str]:
    return install(tmp_path_factory.mktemp("package"), usher.environment["USHER_ROOT"])


def three_variables(usher: FakeUsher) -> dict[str, str]:
    return {
        "CODITECT_LICENSE_KEY": usher.license_key,
        "CODITECT_LICENSE_API_URL": usher.url,
        "CODITECT_JWT_TOKEN": "eyJhbGciOiJSUzI1NiIsInR5cCI6IkpXVCJ9.eyJzdWIiOiJhZGEifQ.c2lnbmF0dXJl",
    }


@pytest.mark.parametrize("program", [(), ("-c", DRAFTED)], ids=["cli", "LicenseClient"])
def test_three_variables_are_enough(
    installed: dict[str, str], usher: FakeUsher, project: Path, program: tuple[str, ...]
) -> None:
    settings.keep(os.environ, three_variables(usher))
    script = [Reply(calls=(Call("Write", {"file_path": "hi.txt", "content": "Hi"}),)), Reply("Done.")]
    with StandIn(script) as model, Terminal(project, installed | model.environment("claude"), *program) as user:
        user.see(r"Licensed: Pro\.")
        user.type("Say hi")
        user.see("in this session")
        user.press("y")
        user.see(r"Done\.")
        assert len(usher.sessions) == 1
        user.type("/quit")
        assert user.end() == 0
    assert usher.seats_in_use == 0


@pytest.mark.parametrize("program", [(), ("-c", DRAFTED)], ids=["cli", "LicenseClient"])
def test_the_environment_cannot_replace_the_root(
    installed: dict[str, str], project: Path, program: tuple[str, ...]
) -> None:
    with FakeUsher() as other:
        roots = dict.fromkeys(("USHER_ROOT", "CODITECT_LICENSE_ROOT"), other.environment["USHER_ROOT"])
        with Terminal(project, installed | three_variables(other) | roots, *program) as user:
            user.see(r"No license seat[^>]*root")
            assert user.end() == 1


def test_activation_and_the_doctor_use_the_root(installed: dict[str, str], usher: FakeUsher, project: Path) -> None:
    assert run(project, installed, "activate", usher.license_key, "--url", usher.url).returncode == 0
    assert "pinned keys" in run(project, installed, "doctor").stdout


def test_a_private_key_is_not_packaged(usher: FakeUsher, tmp_path: Path) -> None:
    root = json.loads(usher.environment["USHER_ROOT"])
    root["keys"][0]["d"] = "secret"
    done = package_root(tmp_path / "source", json.dumps(root))
    assert done.returncode == 1
    assert "private key" in done.stderr
    assert not list(tmp_path.rglob("vendor-root.json"))
