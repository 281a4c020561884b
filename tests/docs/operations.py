"""Three machines that form a cluster as described in docs/operate/operations.md."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Callable
from datetime import datetime, timezone

from usher_kit import Failed, Machine, expect, expect_in, until
from usher_kit.manual import Block, fill

# Shorter versions of long measurements.
SHORTER = {
    "--clients 1,64,1000 --duration 10s": "--clients 1,8 --count 100 --duration 90s --warmup 0s",
    "--rate 500,1000,2000 --clients 256": "--rate 50,100 --clients 8 --duration 1s --warmup 100ms",
    "--sessions 100000 --interval 300s": "--sessions 50 --interval 2s --clients 8",
    "--kills 20": "--kills 1 --clients 8",
    "--duration 30s": "--clients 8 --count 100 --duration 90s --warmup 0s",
    "--count 100000": "--count 50",
    "--sessions 100000 --per-call 1000": "--sessions 50 --per-call 10 --duration 1s",
}


class Operations:
    """The machines usher-1, usher-2 and usher-3, and the values that later examples need from earlier ones."""

    def __init__(self, machine: Callable[[str], Machine]) -> None:
        self._machines = {name: machine(name) for name in ("usher-1", "usher-2", "usher-3")}
        self._first = self._machines["usher-1"]
        self._stands_for = {
            **{f"{name}.example": machine.host for name, machine in self._machines.items()},
            "sudo usher": "usher",
            "/var/lib/usher": str(self._first.data),
            # The day that `usher cluster clock confirm` confirms.
            "2027-03-01": datetime.now(timezone.utc).date().isoformat(),
        }

    def _real(self, block: Block) -> str:
        return fill(block.text, self._stands_for)

    def config(self, block: Block) -> None:
        """Writes the block as each machine's configuration file, with that machine's name and addresses."""
        for name, machine in self._machines.items():
            own = re.sub(r"\busher-1\b", name, block.text)
            machine.config.write_text(fill(own, self._stands_for), encoding="utf-8")
            machine.run("usher config validate")

    def found(self, block: Block) -> None:
        """Runs `usher init` and `usher server` on the first machine."""
        self._remember("usher_…", r"usher_\w+", self._first.run(self._real(block)))
        for file in ("vendor-root.json", "vendor-root.key.json", "cluster-ca.pem"):
            shutil.copy(self._first.data / file, self._first.home)

    def type(self, block: Block) -> None:
        """Runs the commands on the first machine."""
        self._first.run(self._real(block))

    def license(self, block: Block) -> None:
        """Runs the block that creates the first license, and remembers its key for later blocks."""
        self._remember("CODITECT-…", r"CODITECT-[\w-]+", self._first.run(self._real(block)))

    def python(self, block: Block) -> None:
        """Runs the block as a Python program that acquires a seat."""
        (self._first.home / "program.py").write_text(self._real(block), encoding="utf-8")
        expect_in(self._first.run("python program.py"), "'gpu': True")

    def join(self, block: Block) -> None:
        """Runs `usher join` and `usher server` on the other two machines, each with a new join token."""
        for name in ("usher-2", "usher-3"):
            self._join(name, block)

    def replace(self, block: Block) -> None:
        """The third machine loses its disk and joins as a new node."""
        nodes = json.loads(self._first.run("usher status -o json"))["cluster"]["nodes"]
        self._machines["usher-3"].kill()
        for file in self._machines["usher-3"].data.iterdir():
            file.unlink()
        lost = next(node["id"] for node in nodes if node["name"] == "usher-3")
        self._stands_for["--replace 3"] = f"--replace {lost}"
        self._join("usher-3", block)

        def is_replaced() -> bool:
            listed = self._first.json("usher status").get("cluster", {}).get("nodes", [])
            return bool(listed) and all(node["id"] != lost for node in listed)

        # For its first seconds, the leader still counts on the lost node.
        until(is_replaced, "the removal of the lost node", 30)
        self.status(Block(block.file, block.line, block.heading, "sh", "usher status"))

    def status(self, block: Block) -> None:
        """Waits until the cluster is healthy: a node that has just joined catches up first."""
        until(lambda: self._first.json("usher status").get("state") == "healthy", "a healthy cluster", 30)
        expect_in(self._first.run(block.text), "healthy")

    def measure(self, block: Block) -> None:
        """Runs a measurement with a large license and for a shorter time."""
        expect(any(words in block.text for words in SHORTER), "SHORTER has a short version of it", block.text)
        if "CODITECT-…" in block.text:
            large = "usher license create --plan coditect:pro --new-customer Load --seats 1000"
            self._remember("CODITECT-…", r"CODITECT-[\w-]+", self._first.run(large))
        self._first.run(fill(block.text, {**self._stands_for, **SHORTER}))

    def fail_over(self, block: Block) -> None:
        """Runs the failover benchmark on a demo cluster, and stops the demo if the benchmark fails."""
        try:
            self.measure(block)
        except Failed:
            self._first.run("usher demo --stop --data demo || true")
            raise

    def _join(self, name: str, block: Block) -> None:
        self._remember("usher-join-1.…", r"usher-join-1\.[\w.]+", self._first.run("usher cluster join-token"))
        self._machines[name].run(self._real(block))

    def _remember(self, shown: str, pattern: str, out: str) -> None:
        found = re.search(pattern, out)
        if found is None:
            raise Failed(f"the output has no value for {shown}:\n{out}")
        self._stands_for[shown] = found[0]


def recover(machine: Machine, block: Block) -> None:
    """Runs a step of docs/operate/recovery.md on a stopped node. `--confirm` takes the place of the prompt."""
    keys = machine.data / "keys.json"
    if not keys.exists():
        machine.run("usher init")
    cluster = json.loads(keys.read_bytes())["cluster"]
    expect_in(machine.run(block.text.replace("recover\n", f"recover --confirm {cluster}\n")).lower(), "epoch 1")
