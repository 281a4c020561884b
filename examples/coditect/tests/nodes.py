"""Real license servers: the three nodes that `usher demo` starts, and licenses on them."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

from usher_kit import Cluster, built_usher, fetch


@dataclass
class Nodes:
    """A running cluster with the product CODITECT."""

    cluster: Cluster
    product: str
    customer: str
    plan: str

    def add_plan(self, **terms: Any) -> str:
        """Another plan of the product."""
        return str(self.cluster.must("POST", "/plans", {"product": self.product, **terms})["id"])

    def license(self, seats: int = 1, **more: Any) -> dict[str, Any]:
        """A new license; its key is in the answer."""
        body = {"plan": self.plan, "customer": self.customer, "seats": seats, **more}
        made: dict[str, Any] = self.cluster.must("POST", "/licenses", body)
        return made

    def sessions(self, license_id: str) -> list[dict[str, Any]]:
        """The live sessions of the license."""
        return list(self.cluster.must("GET", f"/sessions?license={license_id}")["items"])

    def seats_in_use(self, license_id: str) -> int:
        """How many sessions hold a seat of the license. Each test has one machine or user for each seat."""
        return len(self.sessions(license_id))

    def environment(self, key: str, machine: str, *urls: str) -> dict[str, str]:
        """The variables of the application on a machine."""
        return {
            "CODITECT_LICENSE_KEY": key,
            "CODITECT_LICENSE_API_URL": ",".join(urls or self.cluster.urls),
            "CODITECT_LICENSE_ROOT": self.cluster.root_file,
            "USHER_FINGERPRINT": machine,
            "USHER_STATE_DIR": f"{os.environ['HOME']}/{machine}",
        }


@contextmanager
def nodes(folder: Path) -> Iterator[Nodes]:
    """Start the cluster of the binary that `USHER` names, and end it with the block."""
    with Cluster(built_usher(), folder / "data") as cluster:
        product_id = cluster.must("PATCH", "/products/coditect", {"renewal_url": "https://acme.example/renew"})["id"]
        customer = cluster.must("POST", "/customers", {"name": "Ada Ltd"})["id"]
        terms = {"ttl_seconds": 120, "heartbeat_seconds": 1, "offline": "lenient", "grace_seconds": 86_400}
        plan = {"product": product_id, "code": "own", "name": "Pro", "entitlements": {"projects": 20}, **terms}
        yield Nodes(cluster, product_id, customer, cluster.must("POST", "/plans", plan)["id"])


class Person:
    """Somebody with an account on the cluster, who does in a browser what its pages ask."""

    def __init__(self, running: Nodes, email: str) -> None:
        self._browser = running.cluster.invite(email, "correct horse battery", role="owner")

    def allow(self, page: str) -> None:
        """Press the button on the page to which an application sends its user."""
        asked = {name: values[0] for name, values in parse_qs(urlsplit(page).query).items()}
        code = self._browser.must("POST", "/me/login-codes", {"challenge": asked["challenge"]})["code"]
        query = urlencode({"code": code, "state": asked["state"]})
        assert fetch(f"http://127.0.0.1:{asked['port']}/?{query}").status == 200
