"""Tests `usher doctor`, the logs, the support bundle and the runbook on one cluster: `make watch`."""

from __future__ import annotations

import sys
import time
from collections.abc import Callable
from pathlib import Path

import bundle
import doctor
import reports
from nodes import isolated
from runbook import Runbook


def run(step: Callable[..., None], *arguments: object) -> None:
    begun = time.monotonic()
    step(*arguments)
    print(f"{step.__module__}: {step.__name__.replace('_', ' ')}: ok, {time.monotonic() - begun:.1f} s", flush=True)


def main() -> None:
    with isolated(Path(sys.argv[1])) as nodes:
        run(doctor.before_it_is_a_node, nodes)
        run(doctor.while_it_waits_for_peers, nodes)
        nodes.set(USHER_LOG="info,requests=debug")
        run(nodes.form)
        run(reports.one_request_id_on_all_nodes, nodes)
        run(reports.success_metrics_add_up_all_nodes, nodes)
        run(reports.promtool_accepts_the_metrics, nodes)
        run(reports.the_manual_is_complete, nodes)
        run(bundle.has_no_secrets, nodes)
        run(doctor.on_a_node, nodes)
        run(doctor.asks_the_server_about_backups, nodes)
        runbook = Runbook(nodes)
        run(runbook.no_quorum)
        run(runbook.node_behind)
        run(runbook.disk_full)
        run(runbook.clock_wrong)
        run(runbook.certificate_expires)
        run(runbook.slow_leader)
        run(runbook.too_many_refusals)
        run(runbook.no_recent_backup)
        run(runbook.access_lost)
        run(runbook.credentials_compromised)
        run(runbook.cluster_keys_compromised)
        run(runbook.secrets_of_the_keys_compromised)
        run(runbook.every_block_was_run)


if __name__ == "__main__":
    main()
