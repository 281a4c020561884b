"""Three machines that form a cluster as described in docs/operations.md."""

from __future__ import annotations

import json
import re
import shutil
import time
from collections.abc import Callable
from datetime import datetime, timezone

from blocks import Block
from dev import check_says, fill
from machine import Failed, Machine

HEALTHY_WITHIN = 30.0


class Cluster:
    """The machines usher-1, usher-2 and usher-3, and the values that later examples need from earlier ones."""

    def __init__(self, machine: Callable[[str], Machine]) -> None:
        self._machines = {name: machine(name) for name in ("usher-1", "usher-2", "usher-3")}
        self._first = self._machines["usher-1"]
        self._stands_for = {
            **{f"{name}.example": machine.address for name, machine in self._machines.items()},
            "/var/lib/usher": str(self._first.data),
            # The day that `usher cluster clock confirm` confirms.
            "2027-03-01": datetime.now(timezone.utc).date().isoformat(),
        }

    def _real(self, block: Block) -> str:
        return fill(block.text, self._stands_for)

    def config(self, block: Block) -> None:
        """The first machine's configuration file; the others have their own name and addresses in it."""
        for name, machine in self._machines.items():
            own = re.sub(r"\busher-1\b", name, block.text)
            machine.config_file.write_text(fill(own, self._stands_for), encoding="utf-8")
            machine.run("usher config validate")

    def found(self, block: Block) -> None:
        """`usher init` and `usher server` on the first machine."""
        self._remember("usher_…", r"usher_\w+", self._first.run(self._real(block)))
        for file in ("vendor-root.json", "vendor-root.key.json", "cluster-ca.pem"):
            shutil.copy(self._first.data / file, self._first.home)

    def type(self, block: Block) -> None:
        """Runs the commands on the first machine."""
        self._first.run(self._real(block))

    def license(self, block: Block) -> None:
        """The first license; its key is needed later."""
        self._remember("CODITECT-…", r"CODITECT-[\w-]+", self._first.run(self._real(block)))

    def python(self, block: Block) -> None:
        """A program that acquires a seat."""
        (self._first.home / "program.py").write_text(self._real(block), encoding="utf-8")
        check_says(self._first.run("python program.py"), "'gpu': True", "'projects': 20")

    def join(self, block: Block) -> None:
        """`usher join` and `usher server` on each further machine, each with its own token."""
        for name in ("usher-2", "usher-3"):
            self._join(name, block)

    def replace(self, block: Block) -> None:
        """The third machine loses its disk and joins as a new node."""
        nodes = json.loads(self._first.run("usher status -o json"))["cluster"]["nodes"]
        self._machines["usher-3"].break_down()
        lost = next(node["id"] for node in nodes if node["name"] == "usher-3")
        self._stands_for["--replace 3"] = f"--replace {lost}"
        self._join("usher-3", block)
        self.status(Block(block.file, block.line, block.heading, "sh", "usher status"))

    def status(self, block: Block) -> None:
        """Waits until the cluster is healthy: a node that has just joined catches up first."""
        deadline = time.monotonic() + HEALTHY_WITHIN
        while True:
            try:
                return check_says(self._first.run(block.text), "healthy")
            except Failed:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.1)

    def measure(self, block: Block, shorter: dict[str, str]) -> None:
        """Runs a measurement with a large license and for a shorter time."""
        if not any(words in block.text for words in shorter):
            raise Failed(block.text, "(nothing is known that makes this measurement shorter)")
        if "CODITECT-…" in block.text:
            large = "usher license create --plan coditect:pro --customer EXAMPLE-1 --seats 1000"
            self._remember("CODITECT-…", r"CODITECT-[\w-]+", self._first.run(large))
        self._first.run(fill(block.text, {**self._stands_for, **shorter}))

    def fail_over(self, block: Block, shorter: dict[str, str]) -> None:
        """Runs a measurement on a demo, which must also be stopped if that fails."""
        try:
            self.measure(block, shorter)
        except Failed:
            self._first.run("usher demo --stop --data demo || true")
            raise

    def _join(self, name: str, block: Block) -> None:
        self._remember("usher-join-1.…", r"usher-join-1\.[\w.]+", self._first.run("usher cluster join-token"))
        self._machines[name].run(self._real(block))

    def _remember(self, shown: str, pattern: str, out: str) -> None:
        found = re.search(pattern, out)
        if found is None:
            raise Failed(f"looking for {shown}", out)
        self._stands_for[shown] = found[0]


def recover(machine: Machine, block: Block) -> None:
    """Runs a step of docs/recovery.md on a stopped node. `--confirm` takes the place of the prompt."""
    keys = machine.data / "keys.json"
    if not keys.exists():
        machine.run("usher init")
    cluster = json.loads(keys.read_bytes())["cluster"]
    check_says(machine.run(block.text.replace("recover\n", f"recover --confirm {cluster}\n")).lower(), "epoch 1")
