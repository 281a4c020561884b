"""The Python SDK of release 0.5.0 and this one, on one computer."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import usher_client
from usher_client._machine import License, identify
from usher_client.testing import hardware
from usher_kit import REPOSITORY, Cluster, Json, until
from usher_kit.released import extract

RELEASE = "f7429d7"
MACHINES = json.loads((REPOSITORY / "tests/vectors/hardware.json").read_text(encoding="utf-8"))["cases"]
# Prints the claim `hw` that a permit gets on each machine.
MEASURE = """
from pathlib import Path
from usher_client._machine import License, identify
found = (identify(License("K-1", "K-1"), env=env, directory=None, root=Path(root)) for root, env in given)
print(json.dumps([machine.parts.bound_to("lic_1") for machine in found]))
"""
START = """
with testing.hardware("system", "board", "adapter"), usher_client.seat(**given) as seat:
    print(json.dumps(seat.activation))
"""


@pytest.fixture(scope="module")
def released(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("released")
    extract(RELEASE, folder, "sdk/python/src")
    return folder / "sdk/python/src"


def run(sdk: Path, source: str, given: object) -> Any:
    start = "import json, sys, usher_client\nfrom usher_client import testing\ngiven = json.loads(sys.argv[1])\n"
    check = "assert usher_client.__version__ == '0.5.0'\n"
    return json.loads(
        subprocess.check_output([sys.executable, "-c", start + check + source, json.dumps(given)], cwd=sdk)
    )


def build(root: Path, files: Json) -> None:
    for name, content in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        said = {"text": content, "mode": "644"} if isinstance(content, str) else content
        if "link" in said:
            (root / name).symlink_to(f"{root}{said['link']}")
        else:
            (root / name).write_text(said["text"])
            (root / name).chmod(int(said["mode"], 8))


def test_permits_issued_to_sdk_0_5_0_stay_valid_on_every_kind_of_hardware(released: Path, tmp_path: Path) -> None:
    machines = [(tmp_path / str(number), case.get("env", {})) for number, case in enumerate(MACHINES)]
    for (root, _), case in zip(machines, MACHINES):
        build(root, case["files"])
    permits = run(released, MEASURE, [(str(root), env) for root, env in machines])
    for (root, env), hw, case in zip(machines, permits, MACHINES, strict=True):
        parts = identify(License("K-1", "K-1"), env=env, directory=None, root=root).parts
        assert parts.has_permit("lic_1", hw), case["name"]


def test_sdk_0_5_0_and_the_current_sdk_can_share_a_state_folder(released: Path, binary: Path, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "cluster") as cluster:
        cluster.command("product", "create", "studio")
        cluster.command("plan", "create", "studio", "home", "--seat", "activation", "--seats", 1)
        sold = cluster.command("license", "create", "--plan", "studio:home", "--new-customer", "Ada")
        both: Json = {"state_dir": str(tmp_path / "state"), "keep_key": True, "acquire_timeout": 1}
        old = {**both, "root": str(cluster.root_file), "product": "studio", "url": ",".join(cluster.urls)}
        new = {**both, "product_file": json.dumps(cluster.command("product", "file", "studio"))}
        nowhere = "http://127.0.0.1:9"
        activation = run(released, START, {**old, "license_key": sold["license_key"], "acquire_timeout": 30})
        with hardware("system", "board,a-disk", "adapter,a-radio"):
            with usher_client.seat(url=nowhere, **new) as seat:
                assert seat.activation == activation
            with usher_client.seat(**new) as seat:
                seat.refresh()
                assert seat.license is not None and seat.license.licensee == "Ada"
        assert run(released, START, {**old, "url": nowhere}) == activation
        assert len(list((tmp_path / "state").glob("permit-*.json"))) == 1


IDENTIFY = """
from pathlib import Path
from usher_client._machine import License, identify
machine = identify(License("K-1", "K-1"), env={}, directory=Path(given["state"]), root=Path(given["root"]))
machine.remember()
print(json.dumps([machine.fingerprint.value, machine.hardware_hash]))
"""
LAPTOP = {"etc/machine-id": "3d1219c7c4c5404aaa1f6d2a48adfda4", "sys/block/nvme0n1/device/serial": "S4EWNX0R"}


def card(address: str, kind: str) -> Json:
    device = {"sys/devices/card/removable": kind, "sys/class/net/eth0/device": {"link": "/sys/devices/card"}}
    return {**device, "sys/class/net/eth0/address": address}


def wsl(address: str) -> Json:
    kernel = {"proc/sys/kernel/osrelease": "6.6.87.2-microsoft-standard-WSL2", "proc/sys/kernel/hostname": "ADA-PC"}
    return {**LAPTOP, **kernel, **card(address, "fixed")}


@pytest.mark.parametrize("is_old_first", [True, False])
@pytest.mark.parametrize(
    ("before", "after"),
    [
        (wsl("00:15:5d:01:02:03"), wsl("00:15:5d:0a:0b:0c")),
        ({**LAPTOP, **card("a4:bf:01:22:33:44", "removable")}, LAPTOP),
    ],
    ids=["a restart of WSL", "undocking"],
)
def test_both_releases_share_one_seat_on_a_computer_with_volatile_parts(
    released: Path, tmp_path: Path, before: Json, after: Json, is_old_first: bool
) -> None:
    build(tmp_path / "before", before)
    build(tmp_path / "after", after)

    def old() -> Any:
        return run(released, IDENTIFY, {"state": str(tmp_path / "state"), "root": str(tmp_path / "before")})

    def new(root: str = "before") -> Any:
        machine = identify(License("K-1", "K-1"), env={}, directory=tmp_path / "state", root=tmp_path / root)
        machine.remember()
        return [machine.fingerprint.value, machine.hardware_hash]

    starts = [old(), new()] if is_old_first else [new(), old()]
    later = new("after")
    assert len({fingerprint for fingerprint, _ in (*starts, later)}) == 1
    # Two different hardware hashes would be two seats.
    assert len({hardware_hash for _, hardware_hash in starts} - {None}) == 1
    assert new()[1] is None


IS_ACTIVE_LATER = """
import time
with usher_client.seat(**given) as seat:
    time.sleep(2.5)
    print(json.dumps(seat.state.value))
"""


def test_sdk_0_5_0_is_never_paused_and_shares_a_seat_that_pauses(released: Path, binary: Path, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "cluster") as cluster:
        cluster.command("product", "create", "studio")
        cluster.command("plan", "create", "studio", "team", "--heartbeat", "1s", "--ttl", "1m", "--idle", "1s")
        sold = cluster.command("license", "create", "--plan", "studio:team", "--new-customer", "Ada")
        both: Json = {"state_dir": str(tmp_path / "state"), "root": str(cluster.root_file), "url": cluster.urls[0]}
        both["license_key"] = sold["license_key"]
        with usher_client.seat(**both) as seat:
            with seat.working():
                assert run(released, IS_ACTIVE_LATER, both) == "active"
            until(lambda: seat.state is usher_client.State.PAUSED, "the pause")
            until(lambda: not cluster.must("GET", f"/sessions?license={sold['id']}")["items"], "the free seat")
