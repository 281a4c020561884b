"""Causes each symptom of docs/operate/runbook.md, runs the commands of its section, and checks that they help.

The tests share one cluster, and the last but one replaces it. The procedures that the runbook links to are run by
tests/docs.
"""

from __future__ import annotations

import json
import re
import shutil
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
from usher_kit import PASSWORD, expect, expect_in, until
from usher_kit.manual import blocks, fill

from .nodes import CLOSED_PORT, Node, Nodes

BOB = {"email": "bob@example.com", "password": "a sentence that was stolen"}


class Runbook:
    """The blocks that were not run yet, and the values of their placeholders."""

    def __init__(self, nodes: Nodes) -> None:
        self.blocks = blocks("docs/operate/runbook.md")
        self.stands_for = {"/mnt/backups/usher": str(nodes.backups), "recovery.key": str(nodes.recovery_key)}

    def step(self, heading: str, node: Node, *says: str, code: int = 0) -> str:
        """Runs the next block of a section, and returns its output."""
        block = next(block for block in self.blocks if block.heading == heading)
        self.blocks.remove(block)
        commands = fill(block.text, self.stands_for)
        out = node.run(f"{commands} && exit 9 || test $? = {code}" if code else commands)
        expect_in(out, *says)
        return out


@pytest.fixture(scope="module")
def runbook(nodes: Nodes) -> Runbook:
    return Runbook(nodes)


def test_runbook_steps_restore_a_lost_quorum_and_let_a_lagging_node_catch_up(nodes: Nodes, runbook: Runbook) -> None:
    _, key = nodes.sell()
    leader, second, third = nodes.wait_until_healthy()
    session = {"session_id": leader.acquire(key).body["session_id"]}
    before = len(leader.records())
    second.kill()
    third.kill()
    with ThreadPoolExecutor() as pool:
        calls = [pool.submit(leader.acquire, key) for _ in range(2)]
        runbook.step("No quorum", leader, "not ready", f"{second.hostname}:4601 refuses connections", code=1)
        expect("usher_raft_has_majority 0" in leader.metrics(), "the leader reports the lost majority")
    expect(all(call.result().status >= 500 for call in calls), "acquires fail")
    levels = nodes.admin("GET", "/cluster/service-levels")
    expect(levels["acquires"]["failed"] == len(levels["nodes_missing"]) == 2, "the console shows it", levels)
    until(lambda: "reaches no majority" in leader.logged(since_start=True), "the outage is logged")
    runbook.step("No quorum", second)
    expect(second.call("PUT", "/licenses/heartbeat", session).status == 200, "the seat was kept")
    lines = Counter(line["message"] for line in leader.records()[before:] if line["level"] != "DEBUG")
    codes = {call.result().body["code"] for call in calls}
    expect(lines["request failed"] == len(codes) and sum(lines.values()) < 15, "nothing repeats", lines)
    catch_up(nodes, runbook)


def catch_up(nodes: Nodes, runbook: Runbook) -> None:
    """Writes entries until the node that is still stopped needs a snapshot, then follows the runbook for it."""
    stopped, node, _ = sorted(nodes.members, key=Node.runs)
    for number in range(130):
        nodes.admin("POST", "/customers", {"name": f"Customer {number}"})
    until(lambda: "usher_snapshot_last_timestamp_seconds 0" not in node.metrics(), "a snapshot is reported")
    runbook.step("A node is down or behind", node, "degraded", stopped.name, code=2)
    expect(stopped.problems() == {"server": "warn"}, "doctor finds the stopped server", stopped.problems())
    runbook.step("A node is down or behind", stopped)
    nodes.wait_until_healthy()
    expect_in(stopped.run("usher customer list --all"), "Customer 129")


def test_runbook_steps_recover_a_node_that_stopped_with_a_full_disk(nodes: Nodes, runbook: Runbook) -> None:
    node = nodes.members[2]
    node.resize_disk(str(shutil.disk_usage(node.data).used + (1 << 20)))
    node.run("! cat /dev/zero > data/other-file")

    def stops() -> bool:
        for _ in range(20):
            nodes.sell()
        return not node.runs()

    until(stops, "the node stops")
    expect_in(node.logged(since_start=True).lower(), "no space left")
    _, key = nodes.sell()
    runbook.step("Disk full", node, "  0 MiB free", code=1)
    node.resize_disk("2g")
    runbook.step("Disk full", node)
    expect(node.acquire(key).status == 200, "the node has caught up")


def test_runbook_steps_find_a_wrong_clock(nodes: Nodes, runbook: Runbook) -> None:
    node = nodes.wait_until_healthy()[1]
    node.set_clock_ahead(30)
    until(lambda: "clock" in node.problems(), "doctor finds the wrong clock")
    runbook.step("Clock wrong", node, "by 30 s", code=2)
    node.set_clock_ahead(0)
    until(lambda: not node.problems(), "the clock is right without a restart")


def test_runbook_steps_replace_an_expired_certificate(nodes: Nodes, runbook: Runbook) -> None:
    node, (_, key) = nodes.first, nodes.sell()
    nodes.certify("5s")
    until(lambda: node.acquire(key).body.get("code") == "CERTIFICATE_EXPIRED", "the certificate expires")
    until(lambda: node.problems().get("chain") == "fail", "doctor finds the expired certificate")
    nodes.certify("365d")
    until(lambda: node.acquire(key).status == 200 and not node.problems(), "seats are granted again")
    runbook.step("Certificate expires", node, "valid until")


def test_runbook_steps_replace_a_slow_leader(nodes: Nodes, runbook: Runbook) -> None:
    leader = nodes.wait_until_healthy()[0]
    elections = len(leader.records(message="a leader was elected"))
    runbook.step("Calls fail or are slow", leader)
    until(lambda: len(leader.records(message="a leader was elected")) > elections, "another node leads")
    expect("usher_raft_leader_changes_total 0" not in leader.metrics(), "the change is counted")


def test_runbook_steps_get_a_refused_client_a_seat(nodes: Nodes, runbook: Runbook) -> None:
    node = nodes.first
    runbook.stands_for["lic_…"], key = nodes.sell()
    holder = node.acquire(key).body["session"]
    expect(node.acquire(key, "second-laptop").status == 409, "the license is full")
    runbook.step("Too many refusals", node, "Canary Customer")
    runbook.step("Too many refusals", node, holder)
    expect(node.acquire(key, "second-laptop").status == 200, "the refused client gets a seat")


def test_runbook_steps_find_failing_backups(nodes: Nodes, runbook: Runbook) -> None:
    leader = nodes.wait_until_healthy()[0]
    with nodes.backups_denied():
        leader.run("! usher backup create")
        expect(leader.problems() == {"backup": "fail"}, "doctor finds the failure", leader.problems())
        expect_in(leader.fails("usher status"), "Read-only")
    runbook.step("No recent backup", leader)
    expect(not leader.problems(), "backups work again", leader.problems())


def test_runbook_steps_recover_lost_admin_access(nodes: Nodes, runbook: Runbook) -> None:
    heading, node = "Admin token and owners lost", nodes.members[1]
    secret = runbook.step(heading, node, "recovered on node").split("secret", 1)[1].split()[0]
    expect(node.call("GET", "/people", token=secret).status == 200, "the token administers")
    runbook.step(heading, node, "olga@example.com")


def test_runbook_steps_revoke_leaked_credentials(nodes: Nodes, runbook: Runbook) -> None:
    node = nodes.first
    runbook.stands_for["lic_…"], key = nodes.sell()
    session = {"session_id": node.acquire(key).body["session_id"]}
    runbook.step("A license key", node)
    expect(node.acquire(key).status == 404, "the old key is refused")
    expect(node.call("PUT", "/licenses/heartbeat", session).status == 410, "its session has ended")

    token = nodes.admin("POST", "/tokens", {"name": "Leaked", "scope": "admin"})
    person = {"email": "ann@example.com", "password": PASSWORD}
    link = nodes.admin("POST", "/people", {"email": person["email"], "name": "Ann", "role": "operator"})["link"]
    nodes.admin("POST", "/setup", {"secret": link.split("#")[1], "password": person["password"]})
    runbook.stands_for["tok_…"] = token["id"]
    runbook.step("An API token or an account", node)
    expect(node.call("GET", "/licenses", token=token["token"]).status == 401, "the token is refused")
    expect(node.call("POST", "/logins", person).status == 401, "the password is refused")


def store_secrets(nodes: Nodes, runbook: Runbook) -> None:
    """Stores one secret of each kind that the cluster's keys can decrypt."""
    node = nodes.first
    smtp = {"host": "127.0.0.1", "port": CLOSED_PORT, "tls": "none", "username": "usher", "password": "stolen"}
    nodes.admin("PUT", "/mail/settings", {"from": "licenses@example.com", **smtp})
    nodes.admin("PATCH", "/billing/settings", {"api_key": f"rk_test_{'0' * 24}"})
    provider = {"name": "Stolen", "kind": "github", "client_id": "stolen", "client_secret": "stolen"}
    runbook.stands_for["idp_…"] = nodes.admin("POST", "/identity-providers", provider)["id"]
    runbook.stands_for["doc_…"] = nodes.admin("POST", "/webhooks", {"url": f"http://127.0.0.1:{CLOSED_PORT}"})["id"]
    link = nodes.admin("POST", "/people", {"email": BOB["email"], "name": "Bob", "role": "operator"})["link"]
    nodes.admin("POST", "/setup", {"secret": link.split("#")[1], "password": BOB["password"]})
    node.add_second_factor(node.call("POST", "/logins", BOB).cookie, BOB["password"])
    for action in ("suspend", "revoke"):
        nodes.admin("POST", f"/licenses/{nodes.sell()[0]}/{action}", {"reason": "It has a key too."})


def test_runbook_steps_replace_leaked_cluster_keys_and_the_secrets_that_they_protect(
    nodes: Nodes, runbook: Runbook
) -> None:
    heading, old, new = "The cluster's keys or the root key", nodes.first, nodes.spare
    _, key = nodes.sell()
    store_secrets(nodes, runbook)
    (new.home / "old.json").write_text(json.dumps(old.acquire(key).body))
    shutil.copy(nodes.founded["root_file"], old.home / "vendor-root.json")
    runbook.step(heading, old)
    for node in nodes.members:
        node.kill()
    shutil.move(old.home / "new-root", new.home)
    runbook.step(heading, new)
    new.environment["USHER_CACERT"] = str(new.data / "cluster-ca.pem")
    stolen = nodes.founded["admin_token"]
    tokens = new.call("GET", "/tokens", token=stolen).body["items"]
    runbook.stands_for["tok_…"] = min(tokens, key=lambda token: token["created_at"])["id"]
    new_token = re.findall(r"usher_\w{32}", runbook.step(heading, new))[0]
    expect(new.call("GET", "/tokens", token=stolen).status == 401, "the old admin token is refused")
    (new.home / "new.json").write_text(json.dumps(new.acquire(key).body))

    roots = {"old": Path(nodes.founded["root_file"]), "new": new.data / "vendor-root.json"}
    shutil.copy(new.home / "new-root/vendor-root.json", new.home / "both.json")
    for token, other in (("old", "new"), ("new", "old")):
        new.run(f"usher verify {token}.json --root {roots[token]}; usher verify {token}.json --root both.json")
        new.run(f"usher verify {token}.json --root {roots[other]} && exit 9 || test $? = 1")
    before, after = (json.loads((node.data / "keys.json").read_bytes()) for node in (old, new))
    kept = [name for name in before if name.endswith("_key") and before[name] == after[name]]
    expect(kept == ["lookup_key"], "only the lookup key stays", kept)
    replace_secrets(nodes, runbook, new_token)


def replace_secrets(nodes: Nodes, runbook: Runbook, new_token: str) -> None:
    """Replaces the stored secrets, on the node that was restored with new keys."""
    heading, node = "Secrets that the cluster's keys open", nodes.spare
    node.environment["USHER_TOKEN"] = new_token

    def get(path: str) -> Any:
        return node.call("GET", path, token=new_token).body

    endpoint = f"/webhooks/{runbook.stands_for['doc_…']}"
    expect(not get("/billing/settings")["connected"] and get(endpoint)["disabled"], "no service is called")
    files = {"stripe.key": f"rk_test_{'1' * 24}", "webhook.secret": f"whsec_{'1' * 32}"}
    for name, secret in {**files, "smtp.password": "new", "client.secret": "new"}.items():
        (node.home / name).write_text(secret)
    runbook.stands_for["smtp.example.com"] = f"127.0.0.1 --port {CLOSED_PORT} --tls none"
    link = re.findall(r"#(inv_\w+)", runbook.step(heading, node, "whsec_"))[0]
    expect(get("/billing/settings")["connected"] and not get(endpoint)["disabled"], "the services are connected")
    expect(node.call("POST", "/logins", BOB).status == 201, "the old password works, without a second factor")
    node.call("POST", "/setup", {"secret": link, "password": "another sentence that is long"})
    expect(node.call("POST", "/logins", BOB).status == 401, "it ends with the use of the link")

    runbook.step(heading, node)
    keys = re.findall(r'"license_key": "(.*)"', (node.home / "new-keys.json").read_text())
    standing = [item for item in node.json("usher license list --all")["items"] if item["status"] != "revoked"]
    expect(len(keys) == len(standing), "every license that is not revoked has a new key", (keys, standing))
    expect(all(node.acquire(key).status != 404 for key in keys), "the new keys are known")


def test_every_code_block_of_the_runbook_was_run(runbook: Runbook) -> None:
    expect(not runbook.blocks, "every block of the runbook is run", runbook.blocks)
