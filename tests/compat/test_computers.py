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
from usher_kit import REPOSITORY, Cluster, Json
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
