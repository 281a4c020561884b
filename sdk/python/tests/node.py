"""A real node of the server with TLS, as `usher init` sets it up."""

from __future__ import annotations

import itertools
import os
from pathlib import Path
from typing import Any, Dict, Mapping, Optional

from usher_kit import Node, built_usher

BINARY = Path(os.environ.get("USHER_BINARY") or built_usher()).resolve()
PASSWORD = "correct horse battery"


class RealNode:
    """One node with a product, whose data is in `directory`. It runs during a `with` block."""

    def __init__(self, directory: Path) -> None:
        self._node, self._plans = Node(BINARY, directory), itertools.count()
        self._setup_secret = self._node.init()["setup_link"].split("#")[1]
        self.url, self.root = self._node.url, self._node.data / "vendor-root.json"
        self.ca_file = str(self._node.data / "cluster-ca.pem")

    def __enter__(self) -> RealNode:
        try:
            self._node.start()
            self.usher("product", "create", "coditect")
            self.usher("customer", "create", "Example", "--reference", "C1")
        except BaseException:
            self._node.kill()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self._node.kill()

    def usher(self, *arguments: str) -> Dict[str, Any]:
        """Run a command, and return its JSON."""
        return dict(self._node.command(*arguments))

    def license(self, *plan: str) -> str:
        """Create a license with a new plan, and return its key."""
        code = f"plan-{next(self._plans)}"
        self.usher("plan", "create", "coditect", code, *plan)
        return str(self.usher("license", "create", "--plan", f"coditect:{code}", "--customer", "C1")["license_key"])

    def environment(self, license_key: str) -> Dict[str, str]:
        """The variables for a program that uses this license."""
        return {
            "USHER_LICENSE_KEY": license_key,
            "USHER_URL": self.url,
            "USHER_ROOT": str(self.root),
            "USHER_CACERT": self.ca_file,
            "USHER_STATE_DIR": str(self._node.home / "state"),
        }

    def sign_in(self) -> Dict[str, str]:
        """Set the first owner up, and return the headers of their browser."""
        login = {"email": "ada@example.com", "password": PASSWORD}
        self.call("/setup", {"secret": self._setup_secret, "name": "Ada", **login})
        return {"cookie": self._node.client().call("POST", "/logins", login).cookie}

    def call(self, path: str, body: Mapping[str, Any], headers: Optional[Mapping[str, str]] = None) -> Dict[str, Any]:
        """Post to the API as a browser does."""
        return dict(self._node.client().must("POST", path, body, **(headers or {})))
