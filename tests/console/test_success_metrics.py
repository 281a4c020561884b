"""The success metrics of the last hour on the overview."""

import re
import signal
import time

from usher_kit import until


def test_the_overview_shows_success_metrics_and_a_refusal_is_no_failure(cluster, tab):
    key = cluster.sell("Gauge", "Gauge Ltd", seats=1)["license_key"]
    cluster.acquire(key, "gauge-desk")
    cluster.acquire(key, "gauge-laptop", refusal="SEAT_LIMIT_REACHED")

    tab.open_with_token(cluster.url, cluster.token)
    success, latency = (tab.page.get_by_role("region", name=name) for name in ("Acquire success", "Average latency"))
    tab.refresh_until_visible(success.get_by_text("Target met: above 99 %"))
    latency.get_by_text(re.compile(r"^[\d.]+ ms$")).wait_for()
    tab.check_accessibility()


def test_a_stall_of_the_server_does_not_count_as_late_cleanup(empty):
    empty.acquire(empty.sell("Stall", "Stall Ltd", ttl_seconds=4)["license_key"], "crashed")
    [node] = empty.nodes
    node.send_signal(signal.SIGSTOP)
    time.sleep(4)
    node.send_signal(signal.SIGCONT)
    until(lambda: empty.must("GET", "/sessions")["items"] == [])
    assert empty.must("GET", "/cluster/service-levels")["silence_max_seconds"] <= 4
