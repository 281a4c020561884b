"""The support bundle of a cluster with every kind of secret contains none of them, not even in part."""

from __future__ import annotations

import base64
import json
import re
import secrets
from pathlib import Path

from nodes import Nodes, expect

# Any piece of a secret with this many bytes counts as a leak.
PIECE = 12
PARTS = ["system", "doctor", "settings", "files", "readiness", "metrics", "log"]


def leaks(bundle: bytes, canaries: dict[str, str]) -> set[str]:
    """The names of the secrets that occur at any position: in any case, as text, hexadecimal or base64."""
    bundle, found = bundle.lower(), set()
    for name, secret in canaries.items():
        # Without the public prefix, which in a join token includes two ids.
        raw = re.sub(r"^usher-(join-1\.\w+\.\w+\.|recovery-\w+-)", "", secret).encode()
        values = [raw, base64.b64decode(raw)] if name.startswith("keys.json") else [raw]
        forms = [*values, raw.replace(b"-", b""), *(value.hex().encode() for value in values)]
        forms += [base64.b64encode(value[shift:]) for value in values for shift in range(3)]
        if any(form[at : at + PIECE].lower() in bundle for form in forms for at in range(len(form) - PIECE + 1)):
            found.add(name)
    return found


def plant(nodes: Nodes) -> tuple[dict[str, str], dict[str, str]]:
    """Uses secrets on the first node. Returns those that can be recognised in a text, and those that cannot."""
    node = nodes.first
    person = {"email": "canary-person@vendor.test", "password": "yellow birds sing early"}
    invited = nodes.admin("POST", "/people", {"email": person["email"], "name": "Ada", "role": "operator"})
    invitation = invited["link"].split("#")[1]
    nodes.admin("POST", "/setup", {"secret": invitation, "password": person["password"]})
    cookie = node.call("POST", "/logins", person).headers["set-cookie"]
    provider = {"name": "GitHub", "kind": "github", "client_id": "usher", "client_secret": "whispered-in-the-dark"}
    nodes.admin("POST", "/identity-providers", provider)
    _, key = nodes.sell()
    seat = node.acquire(key, "canary-fingerprint").body
    keys = json.loads((node.data / "keys.json").read_bytes())
    recognisable = {
        **{f"keys.json {name}": value for name, value in keys.items() if name.endswith("_key")},
        "admin token": nodes.founded["admin_token"],
        "API token": nodes.admin("POST", "/tokens", {"name": "Billing", "scope": "admin"})["token"],
        "join token": nodes.admin("POST", "/cluster/join-tokens", {})["token"],
        "invitation": invitation,
        "login": re.split("[=;]", cookie)[1],
        "license key": key,
        "session id": seat["session_id"],
        "session token": seat["signed_token"],
        "recovery key": re.findall(r"usher-recovery-(?!public)[\w-]+", nodes.recovery_key.read_text())[0],
        "root key": json.loads(Path(nodes.root_key).read_bytes())["d"],
        "TLS key": (node.home / "tls.key").read_text().splitlines()[2],
        "bootstrap secret": (node.home / "secret").read_text(),
        "cloud secret": f"cloud {secrets.token_hex(6)}",
    }
    others = {"provider": provider["client_secret"], "customer": "Canary Customer", "device": "canary-fingerprint"}
    return recognisable, person | others


def has_no_secrets(nodes: Nodes) -> None:
    node = nodes.first
    flags = f"{node.write_certificate(90)} {nodes.bootstrap_flags(node)}"
    recognisable, others = plant(nodes)
    canaries = recognisable | others
    log = node.log.read_text(encoding="utf-8")
    expect(not leaks(log.encode(), canaries), "the log itself has no secrets", leaks(log.encode(), canaries))

    # The worst case: a bug logs secrets, and other output went to the same file.
    log += "".join(f"2027-03-01T12:00:00Z ERROR usher: leaked value={secret}\n" for secret in recognisable.values())
    log += json.dumps(nodes.founded | canaries, indent=2)
    expect(leaks(log.encode(), canaries) == set(canaries), "the search finds each secret")
    (node.home / "journal").write_text(log, encoding="utf-8")
    (node.home / "bin/journalctl").write_text('#!/bin/sh\ntest "$1" = --unit=usher && cat journal\n')
    (node.home / "bin/journalctl").chmod(0o755)

    command = f"AWS_SECRET_ACCESS_KEY='{canaries['cloud secret']}' usher support-bundle {flags}"
    node.run(command)
    bundle = (node.home / "usher-support.txt").read_text(encoding="utf-8")
    listed = re.findall(r"^  (\w+) +\d+ lines", bundle.partition("=====")[0], re.MULTILINE)
    expect(listed == re.findall(r"===== (\w+) =====", bundle) == PARTS, "it lists its parts first", listed)
    for useful in ("the node is up", "usher_raft_term", "state.redb", "usher-2.example:4601", '"request_id":"req_'):
        expect(useful in bundle, f"it contains {useful}")
    expect("cannot be created" in node.run(f"{command} || true"), "an existing file is kept")
    mistaken = node.run(f"{command} --set backup.recovery_key={canaries['recovery key']} --out -")
    expect("backup.recovery_key" in mistaken, "an invalid configuration is reported", mistaken)
    piped = node.run(f"mv journal piped; {command} --log - --out - < piped")
    expect("the node is up" in piped, "the log is read from standard input")
    for text in (bundle, mistaken, piped):
        expect(not leaks(text.encode(), canaries), "no secret is in the bundle", leaks(text.encode(), canaries))
    print(f"  none of {len(canaries)} secrets in {len(bundle)} bytes")
