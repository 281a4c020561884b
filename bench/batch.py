"""Measures `usher batch create` on three nodes, with a tenth of the keys and with all, while another customer's
application acquires a seat.

.venv/bin/python bench/batch.py target/dist/usher [KEYS]
"""

import os
import subprocess
import sys
import time
from pathlib import Path

from import_table import GROWTH_MAX, processor_seconds
from usher_kit import Cluster, cluster_on_disk
from usher_kit.figures import samples


def seat_seconds(cluster: Cluster) -> float:
    """Waits briefly, and returns how long an acquire takes."""
    time.sleep(0.1)
    began, body = time.monotonic(), {"license_key": cluster.facts["license_key"], "hardware_id": "bystander"}
    answer = cluster.nodes[0].client().call("POST", "/licenses/acquire", body)
    assert answer.status < 300, answer
    return time.monotonic() - began


def quiet_cost(cluster: Cluster) -> float:
    """Waits until the nodes have written their state, and returns their processor time meanwhile."""
    before = processor_seconds(cluster.nodes)
    time.sleep(10)
    return processor_seconds(cluster.nodes) - before


def run(cluster: Cluster, keys: int) -> float:
    """Returns the processor time of the command and the nodes."""
    cluster.command("customer", "create", "Reseller", "--reference", "reseller")
    calm, busy = sorted(seat_seconds(cluster) for _ in range(30)), []
    before, began = processor_seconds(cluster.nodes) + os.times().children_user, time.monotonic()
    create = f"batch create all --plan coditect:pro --customer reseller --count {keys} --out {cluster.folder}/keys.csv"
    with subprocess.Popen(
        [cluster.usher, *create.split()], env=cluster.variables, stdout=subprocess.DEVNULL
    ) as command:
        while command.poll() is None:
            busy.append(seat_seconds(cluster))
    assert command.returncode == 0
    cost = processor_seconds(cluster.nodes) + os.times().children_user - before
    seconds = time.monotonic() - began
    # The first wait has the work that the nodes have put off, and the second what idle nodes cost anyway.
    cost += quiet_cost(cluster) - quiet_cost(cluster)
    print(f"{keys} keys in {seconds:.1f} s, {cost:.1f} s of processor time")
    for name, times in (("before", calm), ("meanwhile", sorted(samples(busy, "acquire during the batch")))):
        print(f"  acquires {name}: median {times[len(times) // 2] * 1000:.0f} ms, longest {times[-1] * 1000:.0f} ms")
    return cost


def main(usher: str, keys: str = "100000") -> None:
    costs = []
    for part in [int(keys) // 10, int(keys)]:
        with cluster_on_disk(Path(usher)) as cluster:
            costs.append(run(cluster, part))
    print(f"ten times the keys cost {costs[1] / costs[0]:.1f} times the processor time")
    assert costs[1] <= GROWTH_MAX * costs[0]


if __name__ == "__main__":
    main(*sys.argv[1:])
