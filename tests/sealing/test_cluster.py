"""Sealed nodes among others, rotation under load, and the way back from disasters."""

from __future__ import annotations

import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from usher_kit import until

from .key_file import exposed, with_line
from .nodes import Node, configure_bootstrap, new_key


def test_sealed_nodes_vote_transfer_leadership_and_unseal_without_a_restart(nodes: list[Node]) -> None:
    first, second, third = nodes
    configure_bootstrap(nodes)
    keys = {node: node.use_key_file() for node in nodes}
    for node in nodes:
        node.respawn()
    until(lambda: first.json("usher status").get("state") == "healthy")
    license_key = first.sell()

    for node in (second, third):
        node.kill()
        node.key_file.unlink()
        node.respawn()
        node.wait_until_sealed("seal.key cannot be read")
    status, problem = second.acquire(license_key)
    assert (status, problem["code"], problem["retry_after"]) == (503, "NODE_SEALED", 1)
    assert str(second.home) not in problem["detail"]
    assert tuple(second.ops("/livez")) == (200, "ok\n") and "usher_sealed 1" in second.metrics()
    assert "seal.key cannot be read" in second.fails("usher status")
    # Any majority must include a sealed node here, so a granted seat shows that sealed nodes vote.
    until(lambda: first.grants(license_key))
    until(lambda: "sealed nodes" in first.json("usher status")["reason"])
    until(lambda: f"({third.host}) is sealed: seal.key" in first.fails("usher status"))
    until(lambda: "no other node is unsealed" in first.fails("usher cluster can-stop 1"))

    first.kill()
    second.wait_for("/metrics", 200, "usher_raft_has_majority 1")
    second.write_keys(keys[second])
    second.wait_until_ready()
    until(lambda: second.grants(license_key))

    def has_passed_the_lead_on() -> bool:
        second.json(f"usher cluster transfer {third.stored()['node']} --timeout 2s")
        return "to an unsealed node" in third.logged()

    until(has_passed_the_lead_on)

    # Wipe the first node. Only the node that started sealed can then admit it.
    shutil.rmtree(first.data)
    first.respawn()
    first.wait_until_ready()
    until(lambda: first.grants(license_key))

    assert third.stop() == 0
    for node in nodes:
        node.kill()
        assert not exposed({**with_line(node.stored(), keys[node]), "seal key": keys[node].encode()}, node.data)


def test_no_session_expires_while_all_nodes_are_sealed(nodes: list[Node]) -> None:
    first, ttl = nodes[0], 20
    configure_bootstrap(nodes)
    keys = {node: node.use_key_file() for node in nodes}
    for node in nodes:
        node.respawn()
    until(lambda: first.json("usher status").get("state") == "healthy")
    license_key = first.sell()
    first.run(f"usher plan update cad:pro --ttl {ttl}s --heartbeat 5s")
    held, silent = (first.acquire(license_key).body for _ in range(2))

    for node in nodes:
        node.kill()
        node.key_file.unlink()
    for node in nodes:
        node.respawn()
    first.wait_for("/metrics", 200, "usher_raft_has_majority 1")
    sealed_until = time.monotonic() + ttl + 2
    while time.monotonic() < sealed_until:
        assert first.heartbeat(held["session_id"]).body["code"] == "NODE_SEALED"
        time.sleep(1)

    for node in nodes:
        node.write_keys(keys[node])
    first.wait_until_ready()
    status, answer = first.heartbeat(held["session_id"])
    assert status == 200, answer
    # The session without heartbeats expires, which shows that session time runs again.
    until(lambda: first.json(f"usher session show {silent['session']}").get("status") == "expired")


def test_no_call_fails_and_no_certificate_is_lost_while_the_seal_key_is_rotated(node: Node) -> None:
    old = node.use_key_file()
    node.init("--root-out", "root")
    node.run("usher server")
    license_key, done = node.sell(), threading.Event()

    def load() -> int:
        calls = 0
        while not done.wait(0.01):
            assert node.grants(license_key)
            calls += 1
        return calls

    with ThreadPoolExecutor() as pool:
        clients = [pool.submit(load) for _ in range(3)]
        try:
            for days in range(2000, 2025):
                node.write_keys(new := new_key(), old)
                node.run(f"""
                    usher key certify --root-key root/vendor-root.key.json --data data --expires {days}d > certificate
                    usher key install certificate & usher seal rotate; wait $!
                """)
                assert node.stored()["chain"] == (node.home / "certificate").read_text().split()
                assert with_line(node.stored(), new) and not with_line(node.stored(), old)
                old = new
        finally:
            done.set()
    print(f"25 rotations during {sum(client.result() for client in clients)} acquires")
    until(lambda: node.acquire(license_key).body["chain"] == node.stored()["chain"])


def test_join_recover_and_restore_keep_the_keys_sealed(nodes: list[Node]) -> None:
    first, second, third = nodes
    keys = {node: node.use_key_file() for node in nodes}
    recovery_key = third.json("usher backup key --out recovery.key")["recovery_key"]
    first.set(backup__destination=third.home / "backups", backup__recovery_key=recovery_key)
    first.init("--root-out", "root")
    first.run("usher server")
    license_key = first.sell()
    first.run("usher backup create")
    join = f"usher join {first.addresses.peer} --token {first.json('usher cluster join-token')['token']}"
    assert "cannot be read" in second.fails(f"{join} --set seal.key=file:{second.home}/missing")

    # A sealed node makes the joining node wait, and does not use up the join token.
    first.key_file.unlink()
    first.respawn()
    first.wait_until_sealed("cannot be read")
    second.run(f"timeout 1 {join} || test $? = 124")
    first.write_keys(keys[first])
    second.run(join)

    first.kill()
    first.key_file.unlink()
    first.run(f"usher cluster recover --confirm {first.stored()['cluster']}")
    third.run("usher backup restore backups --key-file recovery.key --now $(date -u +%FT%TZ)")
    for node in nodes:
        assert not exposed(with_line(node.stored(), keys[node]), node.data)
    third.run("usher server")
    assert third.grants(license_key)
