"""What the scenarios sell."""

from __future__ import annotations

from typing import Any

from usher_kit import Cluster

SHORT_TTL_SECONDS = 6


class Catalogue:
    """A product with the plans that the scenarios use."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._product = cluster.must(
            "POST",
            "/products",
            {
                "code": "walk",
                "name": "Walk-through",
                "key_prefix": "WALK",
                "renewal_url": "https://coditect.example/renew",
            },
        )["id"]
        self._customer = cluster.must("POST", "/customers", {"name": "Walk-through Ltd"})["id"]
        short = {"ttl_seconds": SHORT_TTL_SECONDS, "heartbeat_seconds": 1, "offline": "lenient", "grace_seconds": 60}
        self._plans = {"pro": self._plan("pro", "Pro", {}), "short": self._plan("short", "Short", short)}
        self._plans["home"] = self._plan("home", "Home", {"seat": "activation"})

    def _plan(self, code: str, name: str, terms: dict[str, Any]) -> str:
        body = {"product": self._product, "code": code, "name": name, "entitlements": {"gpu": True}, **terms}
        return str(self._cluster.must("POST", "/plans", body)["id"])

    def license(self, plan: str, seats: int, **more: Any) -> dict[str, Any]:
        """A new license; its key is in the answer."""
        body = {"plan": self._plans[plan], "customer": self._customer, "seats": seats, **more}
        return dict(self._cluster.must("POST", "/licenses", body))
