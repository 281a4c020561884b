"""A data directory that a released build wrote opens with this one, and everything in it still works.

store.py fill USHER FOLDER      makes a sample: FOLDER/data, and FOLDER/expected.json with what the API says of it
store.py check USHER ARCHIVE    opens a copy of a sample and compares
"""

from __future__ import annotations

import contextlib
import json
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Iterable, Iterator
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import IO, Any

READY_WITHIN = 30.0
STOPS_WITHIN = 30.0
DIRECTLY = urllib.request.build_opener(urllib.request.ProxyHandler({}))

OWNER, PASSWORD = "ann@example.com", "a long enough password 1"
LISTS = (
    "products",
    "plans",
    "customers",
    "licenses?sort=customer",
    "sessions",
    "people",
    "tokens",
    "identity-providers",
    "refusals",
    "retention",
    "branding",
)

# Members that change as time passes, as the node is used, or with its address.
VOLATILE = {
    *("beat_at", "last_beat_at", "last_heartbeat_at", "last_seen_at", "last_used_at", "used_at", "server_time"),
    *("expires_at", "expires_in_seconds", "grace_until", "seconds_left", "invited_until", "drops_from"),
    *("ended", "ended_at", "end", "state", "version", "seats", "in_use", "ghosts", "live_sessions", "logins"),
    *("links_to", "alert", "explanation"),
}

# The commands whose `reason` an operator gave. Other reasons are sentences that the server writes when it is asked.
REASON_GIVEN = ("suspend_license", "revoke_license", "revoke_session")

Facts = dict[str, Any]


class Api:
    """A client of a node's API."""

    def __init__(self, url: str, token: str) -> None:
        self.url, self.token = url, token

    def call(self, method: str, path: str, body: Facts | None = None, token: str = "") -> tuple[int, Any]:
        """The status and the answer of a call."""
        request = urllib.request.Request(
            f"{self.url}/api/v1{path}",
            method=method,
            headers={"content-type": "application/json", **({"authorization": f"Bearer {token}"} if token else {})},
            data=None if body is None else json.dumps(body).encode(),
        )
        try:
            with DIRECTLY.open(request, timeout=20) as answer:
                return answer.status, json.loads(answer.read() or b"null")
        except urllib.error.HTTPError as refused:
            return refused.code, json.loads(refused.read() or b"null")

    def admin(self, method: str, path: str, body: Facts | None = None) -> Any:
        """The answer of a call that has to succeed."""
        status, answer = self.call(method, path, body, self.token)
        if status >= 300:
            sys.exit(f"{method} {path}: {status} {answer}")
        return answer

    def lists(self, names: Iterable[str] = LISTS) -> Facts:
        """Everything that the API lists."""
        return {name: self._list(name) for name in names}

    def _list(self, name: str) -> Any:
        page = self.admin("GET", f"/{name}")
        if "items" not in page:
            return page
        items = page["items"]
        while page.get("next_cursor"):
            separator = "&" if "?" in name else "?"
            page = self.admin("GET", f"/{name}{separator}cursor={page['next_cursor']}")
            items += page["items"]
        return items

    def audit(self) -> list[Facts]:
        return list(self.admin("GET", "/audit?limit=200")["items"])


class Node(Api):
    """`usher server` on free ports of this machine: with `--dev`, unless its admin token is given."""

    def __init__(self, usher: str, data: Path, token: str | None = None, *settings: str) -> None:
        address = free_address()
        options = ("--dev", "-o", "json", "--seats", "3") if token is None else ("--set", "api.tls=off")
        listeners = ("--api-listen", address, "--ops-listen", "127.0.0.1:0", "--peer-listen", free_address())
        # A sample may be connected to Stripe.
        chosen = settings or ("stripe.api_url=http://127.0.0.1:9",)
        command = [usher, "server", "--data", str(data), *(f"--set={setting}" for setting in chosen)]
        self._process = subprocess.Popen(
            [*command, *options, *listeners], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True
        )
        self.told = first_document(self._process.stdout or sys.stdin) if token is None else {}
        super().__init__(f"http://{address}", token or self.told["admin_token"])
        self._wait_until_ready()

    def _wait_until_ready(self) -> None:
        deadline = time.monotonic() + READY_WITHIN
        while time.monotonic() < deadline and self._process.poll() is None:
            with contextlib.suppress(OSError):
                if self.call("GET", "/products", token=self.token)[0] == 200:
                    return
            time.sleep(0.1)
        self.kill()
        sys.exit("the node did not start")

    def __enter__(self) -> Node:
        return self

    def __exit__(self, *_: object) -> None:
        self._process.terminate()
        self._process.wait(STOPS_WITHIN)

    def wait_for_clock(self) -> None:
        """Waits until the cluster's clock is right again. It stood still while the node was stopped.

        A sample is usually older than the 7 days that the clock follows without an owner's confirmation.
        """
        deadline = time.monotonic() + READY_WITHIN
        while True:
            today = datetime.now(timezone.utc).date().isoformat()
            confirmed = self.call("POST", "/cluster/clock/confirm", {"time": today}, self.token)
            clock = datetime.fromisoformat(self.admin("GET", "/cluster")["at"].replace("Z", "+00:00"))
            if datetime.now(timezone.utc) - clock < timedelta(minutes=1):
                return
            if time.monotonic() > deadline:
                sys.exit(f"the cluster's clock stays at {clock}; the confirmation was answered with {confirmed}")
            time.sleep(0.1)

    def kill(self) -> None:
        """Ends the node without a checkpoint."""
        self._process.kill()
        self._process.wait(STOPS_WITHIN)


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as free:
        return f"127.0.0.1:{free.getsockname()[1]}"


def on_loopback() -> tuple[str, ...]:
    """The settings for a command that creates a data directory."""
    return ("--set", "api.tls=off", "--api-listen", free_address(), "--peer-listen", free_address())


def first_document(stream: IO[str]) -> Any:
    """The JSON document that a stream begins with."""
    text = ""
    for line in stream:
        text += line
        try:
            return json.loads(text)
        except json.JSONDecodeError:
            continue
    sys.exit("the node did not start")


def fill(usher: str, folder: Path) -> None:
    folder.mkdir(parents=True)
    with Node(usher, folder / "data") as node:
        secrets = {"admin": node.token, "key": node.told["license_key"], **catalogue(node)}
        secrets["sessions"] = seats(node, secrets)
        people(node)
        secrets["auditor"] = node.admin("POST", "/tokens", {"name": "reports", "scope": "auditor"})["token"]
        settings(node)
        expected = {"secrets": secrets, "lists": node.lists(), "audit": node.audit()}
        # Killed at once, the node has this one in its log alone.
        expected["lists"]["customers"].append(node.admin("POST", "/customers", {"name": "The last one"}))
        node.kill()
    (folder / "expected.json").write_text(json.dumps(expected, indent=1, ensure_ascii=False), encoding="utf-8")


def catalogue(node: Node) -> dict[str, str]:
    """A product with licenses of every kind and state; the keys of those that can be used."""
    node.admin("POST", "/products", {"code": "atelier", "name": "Atelier Ünïcode 工房", "key_prefix": "ATELIER"})
    plans: dict[str, Facts] = {
        "strict": {"offline": "strict"},
        "reserved": {"offline": "reserved", "grace_seconds": 3600},
        "named": {"holder": "named_user"},
        "user": {"holder": "user"},
        "plain": {"entitlements": {"gpu": True, "projects": 20, "tier": "gold"}},
    }
    for code, terms in plans.items():
        plan = {"product": "atelier", "code": code, "name": code.title(), "seats": 2, **terms}
        node.admin("POST", "/plans", plan)
    for reference, name in {"CRM-1": "Åsa & Söner <AB>", "CRM-2": "Zweite GmbH"}.items():
        node.admin("POST", "/customers", {"name": name, "reference": reference})
    keys = {}
    for code in ("strict", "reserved", "named", "plain"):
        terms = {"plan": f"atelier:{code}", "customer": "CRM-1", "expires_at": "2096-02-29T00:00:00.000Z"}
        sold = node.admin("POST", "/licenses", terms)
        keys[code] = sold["license_key"]
        if code == "named":
            node.admin("POST", f"/licenses/{sold['id']}/assign", {"email": "bob@example.de"})
    for verb in ("revoke", "suspend"):
        sold = node.admin("POST", "/licenses", {"plan": "atelier:plain", "customer": "CRM-2"})
        node.admin("POST", f"/licenses/{sold['id']}/{verb}", {"reason": f"test of {verb}"})
    return keys


def seats(node: Node, keys: dict[str, str]) -> dict[str, str]:
    """Takes one seat more than each license has; the sessions that were granted."""
    sessions = {}
    for code in ("strict", "reserved", "plain"):
        for number in range(3):
            client = {"hostname": f"höst-{number}", "app": "atelier", "version": "1.2"}
            ask = {"license_key": keys[code], "hardware_id": f"machine-{code}-{number}", "client": client}
            status, answer = node.call("POST", "/licenses/acquire", ask)
            if status == 200:
                sessions[f"{code}-{number}"] = answer["session_id"]
    return sessions


def people(node: Node) -> None:
    ann = node.admin("POST", "/people", {"email": OWNER, "name": "Ann Ö", "role": "owner"})
    secret = json.dumps(ann).split("#")[1].split('"')[0]
    node.admin("POST", "/setup", {"secret": secret, "password": PASSWORD})
    bob = {"email": "bob@example.de", "name": "Bob", "role": "member-admin", "customer": "CRM-1"}
    node.admin("POST", "/people", bob)


def settings(node: Node) -> None:
    provider = {"name": "Acme", "kind": "oidc", "issuer": "https://id.acme.example"}
    node.admin("POST", "/identity-providers", {**provider, "client_id": "usher", "client_secret": "s3cret"})
    node.admin("PUT", "/branding", {"name": "Atelier", "colour": "#0b7285", "support": "help@example.com"})
    node.admin("PUT", "/retention", {"session_days": 3650})


def check(usher: str, archive: Path) -> list[str]:
    """What is not as it was stored."""
    with tempfile.TemporaryDirectory() as folder:
        with tarfile.open(archive) as sample:
            sample.extractall(folder)
        expected = json.loads((Path(folder) / "expected.json").read_text(encoding="utf-8"))
        (Path(folder) / "data").chmod(0o700)
        with Node(usher, Path(folder) / "data", expected.get("token")) as node:
            found = list(changed(node, expected))
            if "secrets" not in expected:
                return found
            node.wait_for_clock()
            return [*found, *unusable(node, expected["secrets"])]


def unusable(node: Node, secrets: Facts) -> Iterator[str]:
    """The sessions, passwords, tokens and keys that do not work."""
    ask = {"license_key": secrets["key"], "hardware_id": "after-the-upgrade"}
    calls = {
        "the password": node.call("POST", "/logins", {"email": OWNER, "password": PASSWORD}),
        "the API token": node.call("GET", "/licenses", token=secrets["auditor"]),
        "the license key": node.call("POST", "/licenses/acquire", ask),
        **{
            f"session {name}": node.call("PUT", "/licenses/heartbeat", {"session_id": session})
            for name, session in secrets["sessions"].items()
        },
    }
    yield from (f"{what}: {status} {answer}" for what, (status, answer) in calls.items() if status >= 300)


def changed(node: Node, expected: Facts) -> Iterator[str]:
    yield from differences(expected["lists"], node.lists(expected["lists"]))
    yield from differences(as_stored(expected["audit"]), as_stored(node.audit()), "audit")


def as_stored(audit: list[Facts]) -> list[Facts]:
    def is_stored(item: Facts, member: str) -> bool:
        return member != "reason" or item.get("command") in REASON_GIVEN

    return [{member: item[member] for member in item if is_stored(item, member)} for item in audit]


def differences(old: Any, new: Any, path: str = "") -> Iterator[str]:
    """Members that are missing or have another value. New members are allowed."""
    if isinstance(old, dict) and isinstance(new, dict):
        for member in old.keys() - VOLATILE:
            if member in new:
                yield from differences(old[member], new[member], f"{path}.{member}")
            else:
                yield f"{path}.{member} is missing"
    elif isinstance(old, list) and isinstance(new, list):
        found = {name(item, place): item for place, item in enumerate(new)}
        for place, item in enumerate(old):
            if name(item, place) in found:
                yield from differences(item, found[name(item, place)], f"{path}[{name(item, place)}]")
            else:
                yield f"{path}[{name(item, place)}] is missing"
    elif old != new and path != ".retention.at":
        yield f"{path} was {old!r} and is {new!r}"


def name(item: Any, place: int) -> Any:
    """What an item of a list is known by."""
    return item.get("id", place) if isinstance(item, dict) else place


def main() -> None:
    if len(sys.argv) < 4 or sys.argv[1] not in ("fill", "check"):
        sys.exit(__doc__)
    _, verb, usher, *paths = sys.argv
    if verb == "fill":
        fill(usher, Path(paths[0]))
        return
    failed = False
    for path in paths:
        wrong = check(usher, Path(path))
        print("\n".join([*wrong, f"{len(wrong)} things are not as they are stored in {path}"]))
        failed |= bool(wrong)
    sys.exit(failed)


if __name__ == "__main__":
    main()
