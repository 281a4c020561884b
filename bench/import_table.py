"""Measures `usher import` on three nodes, then kills the leader half way through another table and repeats that import.

python3 bench/import_table.py target/release/usher [ROWS]
"""

import json
import os
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path


def measure(usher: str, demo: dict, folder: Path, rows: int) -> None:
    nodes, token = demo["nodes"], demo["admin_token"]
    directly = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def get(node: dict, path: str) -> dict:
        request = urllib.request.Request(f"{node['api']}/api/v1{path}", headers={"Authorization": f"Bearer {token}"})
        return json.load(directly.open(request))

    def start(table: str, nodes: list[dict]) -> subprocess.Popen:
        lines = (f"{table}-{at},Customer {at},coditect:pro,5,2099-12-31\n" for at in range(rows))
        (folder / table).write_text("Reference,Customer,Plan,Seats,Ends\n" + "".join(lines))
        env = {"USHER_URL": ",".join(node["api"] for node in nodes), "USHER_TOKEN": token}
        command = [usher, "import", folder / table, "-o", "json"]
        return subprocess.Popen(command, env=env, stdout=subprocess.PIPE)

    def keys(table: str, nodes: list[dict]) -> list[str]:
        began = time.monotonic()
        command = start(table, nodes)
        report = json.load(command.stdout)
        _, status, usage = os.wait4(command.pid, 0)
        assert status == 0, report
        print(f"{table}: {time.monotonic() - began:.1f} s, {usage.ru_maxrss >> 10} MiB, new: {report['new']}")
        return [license["license_key"] for license in report["licenses"]]

    keys("calm", nodes)
    for node in nodes:
        peak = Path(f"/proc/{node['pid']}/status").read_text().split("VmHWM:")[1].split()[0]
        print(f"{node['api']}: at most {int(peak) >> 10} MiB")

    leader = next(node for node in nodes if (view := get(node, "/cluster"))["leader"] == view["node"])
    others = [node for node in nodes if node is not leader]

    def count(kind: str) -> int:
        return get(others[0], f"/{kind}?search=cut-&sort=created&limit=1")["total"]

    cut = start("cut", [leader])
    while cut.poll() is None and count("licenses") < rows // 2:
        time.sleep(0.05)
    os.kill(leader["pid"], signal.SIGKILL)
    cut.kill()
    cut.wait()
    repeated = keys("cut", others)
    assert repeated == keys("cut", others[::-1])
    assert len(set(repeated)) == count("licenses") == count("customers") == rows
    print(f"after the leader was killed: {rows} customers and licenses, the same keys from both other nodes")


def main(usher: str, rows: str = "10000") -> None:
    with tempfile.TemporaryDirectory() as folder:
        demo = [usher, "demo", "--data", f"{folder}/demo"]
        started = json.loads(subprocess.check_output([*demo, "--detach", "--base-port", "18600", "-o", "json"]))
        try:
            measure(usher, started, Path(folder), int(rows))
        finally:
            subprocess.run([*demo, "--stop"], check=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
