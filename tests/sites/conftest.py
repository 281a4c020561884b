"""A vendor whose root key is on a machine without a network."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from networks import Cluster, Network


class World:
    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.networks: list[Network] = []
        self.offline = self.cluster("offline", 9)

    def cluster(self, name: str, subnet: int = 2, network: Network | None = None) -> Cluster:
        if network is None:
            self.networks.append(network := Network())
        return Cluster(self._folder / name, network, subnet)

    def site(self, name: str = "site") -> Cluster:
        site = self.cluster(name)
        site.found("usher init --root vendor-root.json")
        return site

    def vendor(self, certified: bool = True) -> tuple[Cluster, str]:
        """The vendor's cluster, and a license of 4 seats with an overage of 1."""
        vendor = self.cluster("vendor", 1)
        vendor.found("usher init --root vendor-root.json")
        if certified:
            own = vendor.usher("key show")
            subject = f"--cluster {own['cluster']} --public-key {own['public_key']}"
            self.offline.usher(f"key certify --root-key vendor-root.key.json --sites {subject} --out certificate")
            vendor.usher("key install certificate")
            vendor.wait_certified()
        vendor.usher("product create cad --name CAD --key-prefix CAD")
        vendor.usher("plan create cad pro --name Pro --seats 4 --overage-max 1")
        vendor.usher("customer create Acme --reference acme")
        return vendor, vendor.usher("license create --plan cad:pro --customer acme --entitlement edition=gold")["id"]


@pytest.fixture
def world(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[World]:
    if subprocess.run("unshare --net ip link set lo up", shell=True, capture_output=True).returncode != 0:
        pytest.skip("these tests need root, `ip` and network namespaces")
    monkeypatch.chdir(tmp_path)
    world = World(tmp_path)
    world.offline.usher("key root create --out .")
    yield world
    for network in world.networks:
        network.close()
