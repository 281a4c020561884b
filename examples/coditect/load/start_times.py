"""How long a user waits for the prompt: with a seat, and without a network after a close and after a crash.

python load/start_times.py [ROUNDS]
"""

from __future__ import annotations

import os
import statistics
import sys
import tempfile
import time
from dataclasses import dataclass, field, replace
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[1]))

from usher_client.testing import FakeUsher

from stand_ins import StandIn
from tests.terminal import Terminal


@dataclass
class Starts:
    """The starts of one computer, which has its own stored token."""

    project: Path
    environment: dict[str, str]
    crashes: bool
    times: list[float] = field(default_factory=list)
    worked: list[float] = field(default_factory=list)

    def measure(self, says: str) -> None:
        """Start once, measure the time until the prompt, and end."""
        with Terminal(self.project, self.environment) as user:
            user.see(says)
            user.see("> ")
            self.times.append(time.monotonic() - user.begun)
            self.worked.append(user.processor_seconds())
            if self.crashes:
                user.kill()
            else:
                user.type("/exit")
                user.end()

    def __str__(self) -> str:
        """The times. On a busy machine the processor's part is closer to what a user sees."""
        median, processor = statistics.median(self.times), statistics.median(self.worked)
        return f"median {median:.2f} s, longest {max(self.times):.2f} s, processor {processor:.2f} s"


def compare(title: str, says: str, rounds: int, closed: Starts, crashed: Starts) -> None:
    """Measure both in turn, so that other load on the machine affects them equally."""
    closed, crashed = (replace(one, times=[], worked=[]) for one in (closed, crashed))
    for _ in range(rounds):
        closed.measure(says)
        crashed.measure(says)
    ratio = statistics.median(closed.times) / statistics.median(crashed.times)
    sys.stdout.write(f"{title}\n  after a close: {closed}\n  after a crash: {crashed}\n  close / crash: {ratio:.2f}\n")


def main() -> None:
    """Measure each case."""
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 10
    with tempfile.TemporaryDirectory() as home, StandIn() as model, FakeUsher(seats=2, offline_start=True) as usher:
        os.environ["HOME"] = home
        environment = {**model.environment("claude"), **usher.environment}
        closed = Starts(Path(home), environment | {"USHER_FINGERPRINT": "it-is-closed"}, crashes=False)
        crashed = Starts(Path(home), environment | {"USHER_FINGERPRINT": "it-crashes"}, crashes=True)
        compare("with a seat", "Licensed", rounds, closed, crashed)
        with usher.cut_off():
            compare("the server refuses connections", "Offline", rounds, closed, crashed)
        usher.latency_seconds = 30
        compare("the server hangs", "Offline", rounds, closed, crashed)


if __name__ == "__main__":
    main()
