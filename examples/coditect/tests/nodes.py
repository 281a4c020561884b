"""Real license servers: the three nodes that `usher demo` starts, and licenses on them."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import httpx2

sys.path.insert(0, str(Path(__file__).parents[2] / "demo"))

from apps import Cable
from cluster import Cluster

__all__ = ["Cable", "Nodes", "Person", "nodes"]


@dataclass
class Nodes:
    """A running cluster with the product CODITECT."""

    cluster: Any
    product: str
    customer: str
    plan: str

    def add_plan(self, **terms: Any) -> str:
        """Another plan of the product."""
        return str(self.cluster.admin("POST", "/plans", {"product": self.product, **terms})["id"])

    def license(self, seats: int = 1, **more: Any) -> dict[str, Any]:
        """A new license; its key is in the answer."""
        body = {"plan": self.plan, "customer": self.customer, "seats": seats, **more}
        made: dict[str, Any] = self.cluster.admin("POST", "/licenses", body)
        return made

    def seats_in_use(self, license_id: str) -> int:
        """How many sessions hold a seat of the license. Each test has one machine or user for each seat."""
        return len(self.cluster.admin("GET", f"/sessions?license={license_id}")["items"])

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
    with Cluster(os.environ["USHER"], folder / "data", folder / "logs") as cluster:
        renewal = "https://coditect.example/renew"
        product = {"code": "coditect-app", "name": "CODITECT", "key_prefix": "CODITECT", "renewal_url": renewal}
        product_id = cluster.admin("POST", "/products", product)["id"]
        customer = cluster.admin("POST", "/customers", {"name": "Ada Ltd"})["id"]
        terms = {"ttl_seconds": 6, "heartbeat_seconds": 1, "offline": "lenient", "grace_seconds": 86_400}
        plan = {"product": product_id, "code": "pro", "name": "Pro", "entitlements": {"projects": 20}, **terms}
        yield Nodes(cluster, product_id, customer, cluster.admin("POST", "/plans", plan)["id"])


class Person:
    """Somebody with an account on the cluster, who does in a browser what its pages ask."""

    def __init__(self, running: Nodes, email: str) -> None:
        self._url = running.cluster.urls[0]
        made = running.cluster.admin("POST", "/people", {"email": email, "name": "Ann", "role": "owner"})
        self._browser = httpx2.Client(trust_env=False, headers={"sec-fetch-site": "same-origin"})
        password = "correct horse battery"
        self._post("/setup", {"secret": made["link"].partition("#")[2], "password": password})
        self._post("/logins", {"email": email, "password": password})

    def _post(self, path: str, body: dict[str, str]) -> dict[str, Any]:
        answer = self._browser.post(f"{self._url}/api/v1{path}", json=body)
        assert answer.is_success, answer.text
        found: dict[str, Any] = answer.json() if answer.content else {}
        return found

    def allow(self, page: str) -> None:
        """Press the button on the page to which an application sends its user."""
        asked = {name: values[0] for name, values in parse_qs(urlsplit(page).query).items()}
        code = self._post("/me/login-codes", {"challenge": asked["challenge"]})["code"]
        back = f"http://127.0.0.1:{asked['port']}/"
        assert self._browser.get(back, params={"code": code, "state": asked["state"]}).status_code == 200
        self._browser.close()
