"""`usher doctor` finds each deliberate fault and nothing else. runbook.py has the faults of a running cluster."""

from __future__ import annotations

import json
import os
import socket
import subprocess

from nodes import Node, Nodes, expect, mount, until

# As under `sudo`, which does not have the variables of the service.
WITHOUT_BACKUP_SETTINGS = (
    "env -u USHER_BACKUP__DESTINATION -u USHER_BACKUP__RECOVERY_KEY -u USHER_BACKUP__INTERVAL_SECONDS usher doctor"
)


def finds(node: Node, expected: str, words: str, command: str = "usher doctor") -> None:
    """Checks that there is exactly one problem, such as `fail ports`, with a remedy and the right exit code."""
    out, code = node.run(f"({command} -o json) && echo 0 || echo $?").rsplit(maxsplit=1)
    problems = [found for found in json.loads(out)["checks"] if found["result"] != "ok"]
    expect([f"{found['result']} {found['check']}" for found in problems] == [expected], expected, problems)
    expect(words in problems[0]["detail"] and problems[0]["remedy"], f"it says {words!r} and a remedy", problems)
    expect(code == {"warn": "2", "fail": "1"}[problems[0]["result"]], f"the exit code matches {expected}", code)
    print(f"  {expected}: {words}")


def before_it_is_a_node(nodes: Nodes) -> None:
    node = nodes.spare
    node.run("usher doctor")
    expect(not any(node.data.iterdir()) and not nodes.backups.exists(), "doctor leaves no files")
    for expected, words, command in [
        ("fail configuration", "api.listen", "usher doctor --set api.lisen=1"),
        ("warn disk-sync", "median", "TEST_SYNC_MS=30 usher doctor"),
        ("fail disk-sync", "median", "TEST_SYNC_MS=150 usher doctor"),
        ("warn clock-sync", "synchronised", "TEST_UNSYNCHRONISED=1 usher doctor"),
        ("warn limits", "256 files", "ulimit -n 256; usher doctor"),
        ("fail dns", "typo.example", "usher doctor --peer-advertise typo.example:4601"),
        ("fail peers", "cannot be resolved", "usher doctor --peer typo.example:4601"),
        ("warn peers", "refuses connections", "usher doctor --peer usher-1.example:4601"),
        ("warn backup", "no backups", WITHOUT_BACKUP_SETTINGS),
    ]:
        finds(node, expected, words, command)
    with socket.create_server((node.address, 4600)):
        finds(node, "fail ports", "in use")
    with nodes.backups_denied():
        finds(node, "fail backup", "Read-only")
    for size, expected in ((500, "warn disk-space"), (100, "fail disk-space")):
        node.resize_disk(f"{size}m")
        finds(node, expected, f"{size} MiB")
    node.resize_disk("2g")
    mount("-o", "remount,ro", node.data)
    finds(node, "fail permissions", "cannot be written")
    mount("-o", "remount,rw", node.data)

    finds(node, "fail api-certificate", "expired", f"usher doctor {node.write_certificate(-1)}")
    finds(node, "warn api-certificate", "expires in", f"usher doctor {node.write_certificate(10)}")
    finds(node, "warn api-certificate", "not valid for", f"usher doctor {node.write_certificate(90, 'a.example')}")
    with_files = f"usher doctor {node.write_certificate(90)}"
    node.run(with_files)
    if all(folder.stat().st_mode & 1 for folder in node.data.parents):
        finds(node, "warn permissions", "all users", f"chmod 644 tls.key; {with_files}")


def while_it_waits_for_peers(nodes: Nodes) -> None:
    node = nodes.members[1]
    flags = f"{nodes.bootstrap_flags(node)} --data data/waiting"
    command = ["usher", "server", *flags.split()]
    with subprocess.Popen(command, cwd=node.home, env=node.environment, stderr=subprocess.DEVNULL) as server:
        try:
            # A port that doctor tries at the same moment would stop the server.
            until(lambda: "up" in node.run("usher health &> /dev/null && echo up || true"), "the server runs")
            problems = node.problems(f"usher doctor {flags}")
            expect(problems == {"server": "fail", "peers": "warn"}, "the missing peers are found", problems)
        finally:
            server.kill()
    node.run("rm -r data/waiting")


def asks_the_server_about_backups(nodes: Nodes) -> None:
    leader = nodes.wait_until_healthy()[0]
    leader.run("usher backup create")
    problems = leader.problems(WITHOUT_BACKUP_SETTINGS)
    expect("backup" not in problems, "the server's backups are found", problems)
    # Overdue at the server's interval, but not at the default one.
    (leader.home / "later").write_bytes(bytes(2_000))
    checks = leader.json(f"TEST_CLOCK_FILE=later {WITHOUT_BACKUP_SETTINGS}")["checks"]
    (backup,) = (found for found in checks if found["check"] == "backup")
    expect(backup["result"] == "warn" and " old" in backup["detail"], "the server's interval counts", backup)
    with nodes.backups_denied():
        leader.run("! usher backup create")
        finds(leader, "fail backup", "fail", WITHOUT_BACKUP_SETTINGS)
    leader.run("usher backup create")


def on_a_node(nodes: Nodes) -> None:
    for node in nodes.members:
        until(lambda node=node: not node.problems(), f"no finding on {node.name}")
    node, keys = nodes.first, nodes.first.data / "keys.json"
    print(node.run("usher doctor"))
    finds(node, "fail peers", "not answer as a node", "usher doctor --peer usher-2.example:4600")
    finds(nodes.spare, "fail ports", "4602", f"usher doctor --ops-listen {node.address}:4602")
    finds(node, "warn permissions", "root key", f"cp {nodes.root_key} data; usher doctor")
    (node.data / "vendor-root.key.json").unlink()
    keys.chmod(0o644)
    finds(node, "fail permissions", "chmod 600")
    keys.chmod(0o600)

    whole = keys.read_text(encoding="utf-8")
    other = node.json("usher key root create --out other-root")["root_file"]
    keys.write_text(json.dumps(json.loads(whole) | {"roots": json.loads((node.home / other).read_bytes())}))
    finds(node, "fail chain", "not valid")
    keys.write_text(whole, encoding="utf-8")

    try:
        os.chown(node.data, 1000, -1)
    except OSError:
        print("  SKIPPED wrong owner: this namespace has only one user")
        return
    finds(node, "fail permissions", "does not belong")
    os.chown(node.data, 0, -1)
