"""The disaster drill: `make drill`.

    PYTHONPATH=tests/upgrade drill.py USHER

Three nodes make backups on a schedule while applications hold seats, and others acquire and release them. All nodes are
killed and their data is deleted. By its settings, a new node restores the last backup in the folder, and two more join.
Everything in the backup must work, and no application that holds a seat may have to stop.
"""

from __future__ import annotations

import datetime
import json
import shutil
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

from applications import Applications
from cluster import DIRECTLY, OTHER_PORTS, READY_WITHIN, Cluster, Facts, Failed, command, expect, try_command, until
from seats import Passing
from usher_client import Seat, State

PERSON = {"email": "ada@vendor.example", "password": "a sentence that is long"}
FIRST_SEAT_WITHIN = 300


def now() -> str:
    return datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="seconds")


def wait_for_seats(passing: Passing) -> None:
    """Waits until each of these applications has released a seat and acquired another."""
    before = dict(passing.passed)
    until(lambda: all(passing.passed[name] > count + 1 for name, count in before.items()), "new seats", READY_WITHIN)


class Drill:
    """A cluster with backups, and the steps of the drill."""

    def __init__(self, usher: Path, folder: Path, cluster: Cluster, applications: Applications) -> None:
        self._usher, self._cluster, self._applications = usher, cluster, applications
        self._key_file, self._destination = folder / "recovery.key", folder / "backups"
        key = command(usher, "backup", "key", "--out", self._key_file)["recovery_key"]
        self._bought_later: Seat | None = None
        self._settings = [
            f"backup.recovery_key={key}",
            f"backup.destination={self._destination}",
            "backup.interval_seconds=1",
        ]

    def run(self) -> None:
        cluster, applications = self._cluster, self._applications
        self.turn_on_backups()
        terms = {"seats": 10, "ttl_seconds": 4, "heartbeat_seconds": 1, "offline": "lenient"}
        cluster.must("POST", "/plans", {"product": "coditect", "code": "drill", "name": "Drill", **terms})
        license_key = self.sell()
        for number in range(5):
            applications.start(license_key, f"machine-{number}")
        with Passing(applications, self.sell(), (f"passing-{number}" for number in range(3))) as passing:
            self.lose_and_restore(license_key, passing)

    def lose_and_restore(self, license_key: str, passing: Passing) -> None:
        cluster, applications = self._cluster, self._applications
        token = cluster.must("POST", "/tokens", {"name": "Billing", "scope": "admin"})["token"]
        link = cluster.must("POST", "/people", {"email": PERSON["email"], "name": "Ada", "role": "operator"})["link"]
        cluster.must("POST", "/setup", {"secret": link.split("#")[1], "password": PERSON["password"]})
        cookie = self.sign_in()
        wait_for_seats(passing)
        self.wait_for_backup()
        self.restore_too_early()

        # The next backup is an hour away, so that the next two applications are unknown after the restore.
        for node in cluster.nodes:
            cluster.run(node, self._usher, *self._settings, "backup.interval_seconds=3600")
        listed = command(self._usher, "backup", "list", self._destination)["items"]
        backup = command(self._usher, "backup", "inspect", next(item["location"] for item in listed if item["good"]))
        until(lambda: len(self.audit()) >= backup["audit_records"], "the records of the backup", READY_WITHIN)
        audit = self.audit()[: backup["audit_records"]]
        applications.start(license_key, "started-later")
        self._bought_later = applications.start(self.sell(), "bought-later", nodes=1)
        passing.check()
        for node in cluster.nodes:
            node.kill()
            shutil.rmtree(node.data)
        until(lambda: applications.are(State.GRACE), "the applications to run offline", READY_WITHIN)

        self.restore(license_key)
        expect(backup["location"] in cluster.nodes[0].logged().split("A restore returns")[1], "the last backup is used")
        # Applications that started during the outage got no seat.
        wait_for_seats(passing)
        passing.errors.clear()
        wait_for_seats(passing)
        passing.pause()
        cluster.check_whole()
        passing.check()
        applications.check()
        expect(self._bought_later.state is State.GRACE, "a license that the backup lacks keeps its grace")
        expect(cluster.send("GET", "/licenses", authorization=f"Bearer {token}")[0] == 200, "the API token works")
        for login in (cookie, self.sign_in()):
            expect(cluster.send("GET", "/me", cookie=login)[0] == 200, "the login and the password work")
        expect(self.audit()[: len(audit)] == audit, "the audit records are the same")
        self.wait_for_backup()
        verified = command(self._usher, "backup", "verify", self._destination, "--key-file", self._key_file)
        expect(verified["epoch"] == 1, "the restored cluster makes backups")
        print(
            f"{len(applications.seats)} applications kept running, and {sum(passing.passed.values())} seats were acquired "
            f"and released; keys, tokens, logins and {len(audit)} records are back"
        )

    def turn_on_backups(self) -> None:
        """A follower makes a backup on request, and the nodes that make none are named."""
        cluster = self._cluster
        first, *others = cluster.nodes
        cluster.run(first, self._usher, *self._settings)
        cluster.let_lead(others[0])
        made = command(self._usher, "backup", "create", "--url", first.api, "--token", cluster.token)
        command(self._usher, "backup", "verify", made["location"], "--key-file", self._key_file)
        status = try_command(self._usher, "status", "--url", others[1].api, "--token", cluster.token).stdout
        named = [node for node in cluster.nodes if f"({node.name}) makes no backups" in status]
        expect(named == others and made["location"] in status, f"status names the backup and two nodes:\n{status}")
        for node in others:
            cluster.run(node, self._usher, *self._settings)

    def restore_too_early(self) -> None:
        data = self._cluster.folder / "too-early"
        words = ("backup", "restore", self._destination, "--key-file", self._key_file, "--now", now(), "--data", data)
        refused = try_command(self._usher, *words).stderr
        expect(all(node.peer in refused for node in self._cluster.nodes), f"running nodes prevent a restore: {refused}")

    def restore(self, license_key: str) -> None:
        first, *others = self._cluster.nodes
        restore = {"from": self._destination, "key_file": self._key_file, "node": first.name, "now": now()}
        settings = [*self._settings, *(f"restore.{name}={value}" for name, value in restore.items())]
        begun = time.monotonic()
        first.start(self._usher, *settings)
        # Offline applications try again up to a minute later.
        self._applications.clock.skipped = 60
        self._applications.start(license_key, "first-after")
        seconds = time.monotonic() - begun
        print(f"the first seat was granted {seconds:.1f} s after the restore began")
        expect(seconds < FIRST_SEAT_WITHIN, "the first seat is granted within five minutes")
        # The settings are still there, but must not restore again.
        customer = self._cluster.must("POST", "/customers", {"name": "After the restore"})
        self.wait_for_applications()
        self._cluster.run(first, self._usher, *settings)
        self._cluster.must("GET", f"/customers/{customer['id']}")
        first.id = self._cluster.seen_by(first)["node"]
        for node in others:
            self._cluster.join(node, self._usher, first)
            node.start(self._usher, *settings)

    def wait_for_applications(self) -> None:
        def is_back(seat: Seat) -> bool:
            if seat is self._bought_later:
                return seat.reason is not None and seat.reason.code == "RECENTLY_RESTORED"
            return seat.state is State.ACTIVE

        until(lambda: all(map(is_back, self._applications.seats)), "the applications to reconnect", READY_WITHIN)

    def sell(self) -> str:
        sold = self._cluster.must("POST", "/licenses", {"plan": "coditect:drill", "customer": "EXAMPLE-1"})
        return str(sold["license_key"])

    def sign_in(self) -> str:
        headers = {"content-type": "application/json", "sec-fetch-site": "same-origin"}
        url = f"{self._cluster.nodes[0].api}/api/v1/logins"
        with DIRECTLY.open(urllib.request.Request(url, json.dumps(PERSON).encode(), headers), timeout=30) as answer:
            return "; ".join(line.split(";")[0] for line in answer.headers.get_all("set-cookie"))

    def audit(self) -> list[Facts]:
        return self._cluster.audit_of(self._cluster.nodes[0])

    def backups(self) -> Facts:
        return dict(self._cluster.must("GET", "/cluster/backups"))

    def wait_for_backup(self) -> None:
        at = self._cluster.seen_by(self._cluster.leader())["at"]
        until(lambda: (self.backups()["last_good"] or {}).get("at", "") > at, "a scheduled backup", READY_WITHIN)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    usher = Path(sys.argv[1]).resolve()
    try:
        with (
            tempfile.TemporaryDirectory(prefix="usher-drill-") as folder,
            Cluster(usher, Path(folder) / "cluster", OTHER_PORTS) as cluster,
            Applications(cluster) as applications,
        ):
            Drill(usher, Path(folder), cluster, applications).run()
    except Failed as failed:
        sys.exit(f"drill: {failed}")


if __name__ == "__main__":
    main()
