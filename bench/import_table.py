"""Measures `usher import` on three nodes, then kills the leader half way through another table and repeats that import.

.venv/bin/python bench/import_table.py target/release/usher [ROWS]
"""

import json
import os
import subprocess
import sys
import time
from pathlib import Path

from usher_kit import Cluster, Member, cluster_on_disk


def measure(cluster: Cluster, rows: int) -> None:
    folder, nodes = cluster.folder.parent, cluster.nodes

    def start(table: str, nodes: list[Member]) -> subprocess.Popen[bytes]:
        lines = (f"{table}-{at},Customer {at},coditect:pro,5,2099-12-31\n" for at in range(rows))
        (folder / table).write_text("Reference,Customer,Plan,Seats,Ends\n" + "".join(lines))
        env = cluster.variables | {"USHER_URL": ",".join(node.url for node in nodes)}
        command = [str(cluster.usher), "import", str(folder / table), "-o", "json"]
        return subprocess.Popen(command, env=env, stdout=subprocess.PIPE)

    def keys(table: str, nodes: list[Member]) -> list[str]:
        began = time.monotonic()
        command = start(table, nodes)
        assert command.stdout
        report = json.load(command.stdout)
        _, status, usage = os.wait4(command.pid, 0)
        assert status == 0, report
        print(f"{table}: {time.monotonic() - began:.1f} s, {usage.ru_maxrss >> 10} MiB, new: {report['new']}")
        return [license["license_key"] for license in report["licenses"]]

    keys("calm", nodes)
    for node in nodes:
        print(f"{node.url}: at most {node.memory('VmHWM') >> 20} MiB")

    leader = cluster.leader()
    others = [node for node in nodes if node is not leader]

    def count(kind: str) -> int:
        return int(others[0].client(cluster.token).must("GET", f"/{kind}?search=cut-&sort=created&limit=1")["total"])

    cut = start("cut", [leader])
    while cut.poll() is None and count("licenses") < rows // 2:
        time.sleep(0.05)
    leader.kill()
    cut.kill()
    cut.wait()
    repeated = keys("cut", others)
    assert repeated == keys("cut", others[::-1])
    assert len(set(repeated)) == count("licenses") == count("customers") == rows
    print(f"after the leader was killed: {rows} customers and licenses, the same keys from both other nodes")


def main(usher: str, rows: str = "10000") -> None:
    with cluster_on_disk(Path(usher)) as cluster:
        measure(cluster, int(rows))


if __name__ == "__main__":
    main(*sys.argv[1:])
