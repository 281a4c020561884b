"""Counts the instructions, allocations and copied bytes of each seat call, and compares them with counts.json.

    .venv/bin/python bench/counts.py USHER [--record] [--before USHER] [--top N]

USHER must have symbols. One node runs under valgrind. Its checkpoints are left out, because their number depends on
the speed of the machine. The exit code is 1 if a count differs from the recorded one by more than 4 %, or 20 % for the
bytes that indexes move.

The counts also leave out the kernel and replication. Hashes weigh several times too much, because valgrind hides the
processor's SHA extensions.
"""

from __future__ import annotations

import contextlib
import json
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter, defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from harness import arguments_of, large_license, node_on_disk, tell
from lockstep import Computer, Lockstep
from usher_kit import Node, expect
from valgrind import read_copies, read_profile

RECORDED = Path(__file__).with_name("counts.json")
# The number of calls that are batched into one log entry. 64 concurrent clients produce about this many.
WIDTH = 32
CALLS = 24 * WIDTH
# The relative tolerance. Ticks and idle workers add a little to each count, especially on a slow machine.
TOLERANCE = 0.04
# The absolute tolerance for small counts: FEW for allocations, and SOME for instructions or bytes.
FEW, SOME = 1, 200
# The place of a new entry in an index depends on hashes with a random key, so these copies are a separate count.
MOVED, MOVED_TOLERANCE = "moved bytes in indexes", 0.2
INDEX = re.compile(r"packed::Packed|by_hash::|session_index::|activation::state::Index>::")

# Makes `prctl` fail. Otherwise rustix uses it to find the kernel's clock code (the vDSO), which valgrind has unmapped.
WITHOUT_PRCTL = ["strace", "-Df", "--output=/dev/null", "--seccomp-bpf", "--trace=prctl", "--inject=prctl:error=EINVAL"]

APPLY = "<ledger::Ledger>::apply"
# Checkpoints and the entries of ticks copy more on a slower machine.
TIMED = re.compile(r"redb::|storage::(checkpoint|log)::|openraft::core::raft_core::|openraft_rt_tokio::")
COMMIT = "<redb::transactions::WriteTransaction>::commit"
# Generic library functions. Their copies are attributed to their callers.
GENERAL = re.compile(r"[<&]*(core|alloc|std)::|[^:]*$")

# For each call and count, such as `heartbeat` and `instructions in apply`: the amount by function, of all calls.
Counts = dict[str, dict[str, Counter[str]]]


@dataclass(frozen=True)
class Origin:
    """A stopped node with licenses. Every run starts from a copy of its data, so that the runs' counts can be
    subtracted.
    """

    node: Node
    key: str
    # The key of a license with activations, if the build supports them.
    home_key: str | None


@contextlib.contextmanager
def prepared(usher: Path) -> Iterator[Origin]:
    with node_on_disk(usher) as (node, admin):
        home = {"product": "coditect", "code": "home", "name": "Home", "seat": "activation"}
        has_permits = admin.call("POST", "/plans", home).status == 201
        origin = Origin(node, large_license(admin), large_license(admin, "home") if has_permits else None)
        node.stop()
        yield origin


@contextlib.contextmanager
def under_valgrind(origin: Origin, *options: str) -> Iterator[Node]:
    """A node with one runtime thread. The tool writes its files into the node's home."""
    with Node(origin.node.usher, Path(tempfile.mkdtemp(dir=origin.node.home)), tls=False) as node:
        shutil.copytree(origin.node.data, node.data, ignore=shutil.ignore_patterns("*.sock"))
        node.wrapper = [*WITHOUT_PRCTL, "valgrind", "--quiet", "--fair-sched=yes", *options]
        node.environment["TOKIO_WORKER_THREADS"] = "1"
        node.start()
        yield node


def steps(node: Node, origin: Origin) -> Iterator[str]:
    """Makes the calls of each kind, and then yields the kind's name. Work before an empty name is not counted."""
    computers = [Computer(number) for number in range(CALLS)]
    with contextlib.closing(Lockstep(node, WIDTH)) as calls:
        others = [Computer(CALLS + number) for number in range(CALLS)]
        activated = calls.run([computer.acquire(origin.home_key or origin.key) for computer in others])
        yield ""
        seats = calls.run([computer.acquire(origin.key) for computer in computers])
        yield "acquire"
        calls.run(list(map(Computer.heartbeat, computers, seats)))
        yield "heartbeat"
        calls.run(list(map(Computer.release, computers, seats)))
        yield "release"
        if origin.home_key:
            calls.run(list(map(Computer.check, others, activated)))
            yield "check"


def with_callgrind(origin: Origin, scope: str, *options: str) -> Counts:
    """Counts the instructions and allocations of each kind of call with callgrind."""
    files = ["--callgrind-out-file=profile", "--separate-threads=yes", "--compress-strings=no", "--compress-pos=no"]
    counts: Counts = {}
    with under_valgrind(origin, "--tool=callgrind", *files, *options) as node:
        for number, call in enumerate(steps(node, origin), 1):
            subprocess.run(["vgdb", f"--pid={node.pid}", "--max-invoke-ms=0", "dump"], check=True, capture_output=True)
            threads = map(read_profile, node.home.glob(f"profile.{number}-*"))
            kept = [thread for thread in threads if not any(name.startswith(COMMIT) for name in thread.instructions)]
            counts[call] = {
                f"instructions{scope}": sum((thread.instructions for thread in kept), Counter()),
                f"allocations{scope}": sum((thread.allocations for thread in kept), Counter()),
            }
    return counts


def copied_until(origin: Origin, last: str) -> dict[str, Counter[str]]:
    """The bytes that a node copies from its start to the end of one step. DHAT reports only when the node stops."""
    options = ["--tool=dhat", "--mode=copy", "--num-callers=40", "--dhat-out-file=copies"]
    with under_valgrind(origin, *options) as node:
        next(call for call in steps(node, origin) if call == last)
        node.stop()
        copied: dict[str, Counter[str]] = {name: Counter() for name in ("copied bytes", "copied bytes in apply", MOVED)}
        for size, stack in read_copies(node.home / "copies"):
            if any(map(TIMED.search, stack)):
                continue
            caller = next((function for function in stack if not GENERAL.match(function)), stack[-1])
            if INDEX.search(caller):
                copied[MOVED][caller] += size
            else:
                copied["copied bytes"][caller] += size
                copied["copied bytes in apply"][caller] += size * (APPLY in stack)
        return copied


def count(usher: Path) -> Counts:
    tell(f"counting the calls of {usher}")
    with prepared(usher) as origin, ThreadPoolExecutor(2) as pool:
        in_apply = pool.submit(with_callgrind, origin, " in apply", f"--toggle-collect={APPLY}")
        counts = with_callgrind(origin, "")
        copied = list(pool.map(lambda call: copied_until(origin, call), counts))
    for call, before, after in zip(list(counts)[1:], copied, copied[1:]):
        counts[call] |= in_apply.result()[call] | {name: after[name] - before[name] for name in after}
    del counts[""]
    for call, own in counts.items():
        whole, part = (sum(own[name].values()) for name in ("instructions", "instructions in apply"))
        expect(whole > part, f"the thread that answers the {call} was counted")
    return counts


def for_each_call(counts: Counts) -> dict[str, dict[str, float]]:
    return {
        call: {name: round(sum(by_function.values()) / CALLS, 1) for name, by_function in own.items()}
        for call, own in counts.items()
    }


def main() -> None:
    parser = arguments_of(__doc__)
    parser.add_argument("--record", action="store_true", help="write the counts to counts.json")
    parser.add_argument("--before", type=Path, help="another build to compare with, instead of counts.json")
    parser.add_argument("--top", type=int, default=0, help="how many functions to show for each count")
    asked = parser.parse_args()
    counts = count(asked.usher)
    now = for_each_call(counts)
    if asked.record:
        RECORDED.write_text(json.dumps(now, indent=2) + "\n")
    before = defaultdict(dict, for_each_call(count(asked.before)) if asked.before else json.loads(RECORDED.read_text()))
    differs = False
    for call, own in now.items():
        print(f"\n{call.upper():28}{'NOW':>12}{'BEFORE':>12}{'RATIO':>8}")
        for name, amount in own.items():
            former = before[call].get(name, 0)
            tolerance = MOVED_TOLERANCE if name == MOVED else TOLERANCE
            is_same = abs(amount - former) <= max(former * tolerance, FEW if "allocations" in name else SOME)
            differs |= not is_same
            ratio = f"{amount / former:.2f}" if former else "-"
            print(f"{name:28}{amount:12,.1f}{former:12,.1f}{ratio:>8}{'' if is_same else '  differs'}")
            for function, part in counts[call][name].most_common(asked.top):
                print(f"{part / CALLS:40,.1f}  {function[:120]}")
    if differs and not asked.before:
        sys.exit("\nIf a difference is intended, record it: make bench-counts RECORD=1")


if __name__ == "__main__":
    main()
