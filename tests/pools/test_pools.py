from __future__ import annotations

import multiprocessing
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compat.releases import commits
from usher_kit import Cluster, try_command, until
from usher_kit.released import extract

from . import jobs
from .picture import draw
from .pool import CORES, Pool, sell

# A program that acquires a seat with the SDK at the path in its first argument, prints the result, and keeps the seat.
RELEASED_APPLICATION = """
import os, sys
sys.path.insert(0, sys.argv[1])
import usher_client
try:
    usher_client.seat(sys.argv[2], url=sys.argv[3], root=sys.argv[4], hardware_id=sys.argv[5], state_dir="state").acquire()
    print("granted", flush=True)
except usher_client.SeatLimitReached:
    print("full", flush=True)
os._exit(0)
"""


def wait_for_all_cores(pool: Pool) -> None:
    pool.seat("large", CORES, wait=600, instance="slurm-4711").acquire()


def test_every_queued_job_runs_and_keeps_its_place_while_the_leader_is_killed(binary: Path, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "cluster") as cluster:
        record = jobs.run(cluster, jobs.plan(80, large=1, seed=1))
    assert any(job.positions for job in record.jobs)
    assert "80 jobs share 64 cores" in draw(record)


def test_units_held_for_a_killed_job_go_to_the_next_job(binary: Path, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "cluster") as cluster:
        pool = sell(cluster)
        cluster.must("PUT", f"/licenses/{pool.license}/rules", {"patience_seconds": 0, "rules": []})
        large = multiprocessing.get_context("spawn").Process(target=wait_for_all_cores, args=(pool,))
        with pool.seat("running", 30):
            large.start()
            try:
                until(lambda: cluster.must("GET", f"/licenses/{pool.license}/units")["units"][1]["set_aside"] == 34)
                time.sleep(1)  # Its long poll begins.
            finally:
                large.kill()
            # The killed job's ticket lapses only after the plan's six minutes.
            pool.seat("small", 4, wait=120).acquire().release()


def test_scheduler_epilog_frees_units_held_for_a_killed_job_at_once(binary: Path, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "cluster") as cluster:
        pool = sell(cluster)
        cluster.must("PUT", f"/licenses/{pool.license}/rules", {"patience_seconds": 0, "rules": []})
        large = multiprocessing.get_context("spawn").Process(target=wait_for_all_cores, args=(pool,))
        first, second = (pool.seat(step, 4, instance="slurm-4711") for step in ("first-step", "second-step"))
        with pool.seat("running", 30), first, second:
            large.start()
            try:
                until(lambda: cluster.must("GET", f"/licenses/{pool.license}/queue")["total"] == 1)
            finally:
                large.kill()
            exported = cluster.must("POST", "/personal-data/export", {"customer": "EXAMPLE-1"})
            assert exported["shares"][0]["instance"] == "slurm-4711"
            for job, count in [("slurm-471", 0), ("slurm-4711", 1), ("slurm-4711", 0)]:
                key = ("--idempotency-key", "cli-of-one-call")
                ended = cluster.command("session", "end-job", job, "--license", pool.license, *key)
                assert (len(ended["items"]), len(ended["tickets"])) == (2 * count, count)
            pool.seat("small", 34).acquire().release()


def test_end_job_waits_for_a_restarting_node_and_reports_what_stays_in_use(binary: Path, tmp_path: Path) -> None:
    with Cluster(binary, tmp_path / "cluster") as cluster, ThreadPoolExecutor(1) as thread:
        pool = sell(cluster, "hpc", f"--unit=cores={CORES}", "--offline=lenient")
        customer = cluster.must("GET", f"/licenses/{pool.license}")["customer"]["id"]
        token = cluster.must("POST", "/tokens", {"name": "epilog", "scope": "member-admin", "customer": customer})
        job = {"license_key": pool.key, "hardware_id": "machine-of-ann", "use": {"cores": 16}}
        cluster.must("POST", "/licenses/acquire", job | {"client": {"instance": "slurm-1"}})
        node, as_team_admin = cluster.nodes[2], cluster.variables | {"USHER_TOKEN": token["token"]}

        def epilog(name: str, *more: str) -> subprocess.CompletedProcess[str]:
            words = ("session", "end-job", name, "--license", pool.license, "--url", node.url, *more)
            return try_command(binary, *words, variables=as_team_admin)

        assert "<INSTANCE>" in epilog("slurm\t1").stderr
        node.kill()
        assert "may still hold seats" in epilog("slurm-1", "--timeout", "1s").stderr
        waiting = thread.submit(epilog, "slurm-1", "--timeout", "60s")
        time.sleep(1)  # Its first attempts are refused.
        node.start()
        done = waiting.result()
        assert (done.returncode, "stay in use until" in done.stderr) == (0, True), done.stderr

        cluster.must("POST", "/licenses/acquire", job | {"hardware_id": "machine-of-ben"})
        (live,) = cluster.must("GET", f"/sessions?license={pool.license}")["items"]
        revoke = (binary, "session", "revoke", live["session"], "--reason", "stuck")
        assert "stay in use until" in try_command(*revoke, variables=as_team_admin).stderr
        by_staff = try_command(*revoke, variables=cluster.variables)
        assert (by_staff.returncode, "stay in use" in by_staff.stderr) == (0, False)


def test_a_plain_client_is_charged_the_default_units_and_cannot_jump_the_queue(binary: Path, tmp_path: Path) -> None:
    # The first SDK makes only the three plain calls.
    extract(commits()[0], tmp_path, "sdk/python/src")
    with Cluster(binary, tmp_path / "cluster") as cluster, ThreadPoolExecutor(1) as thread:
        pool = sell(cluster, "hpc", f"--unit=cores={CORES}", "--default-use=cores=4")
        cluster.must("PUT", f"/licenses/{pool.license}/rules", {"patience_seconds": 0, "rules": []})

        def start(name: str) -> str:
            arguments = ["sdk/python/src", pool.key, pool.urls[0], pool.root, f"machine-of-{name}"]
            program = [sys.executable, "-c", RELEASED_APPLICATION, *arguments]
            return subprocess.check_output(program, cwd=tmp_path, text=True).strip()

        def cores(part: str) -> object:
            return cluster.must("GET", f"/licenses/{pool.license}/units")["units"][1][part]

        assert (start("first"), cores("in_use")) == ("granted", 4)
        running = pool.seat("running", 30).acquire()
        large = thread.submit(pool.seat("large", 60, wait=60).acquire)
        until(lambda: cores("set_aside") == 30, "the idle cores are saved for the large job")
        assert start("second") == "full"
        running.release()
        large.result().release()
        assert start("second") == "granted"
