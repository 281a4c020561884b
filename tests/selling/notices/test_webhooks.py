import contextlib
import re
import threading
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from standardwebhooks import WebhookVerificationError
from usher_kit import WITHIN, until

from ..receiver import ALLOW_LOOPBACK, Proxy, Receiver
from ..relay import tls_server
from ..servers import OneNode, one_node
from ..stand_in import Json
from .steps import assert_hidden, blocks, listed, new_license, refused_field, shell


@pytest.fixture
def node(binary: Path, tmp_path: Path) -> Iterator[OneNode]:
    with one_node(binary, tmp_path, ALLOW_LOOPBACK) as started:
        yield started


def create(usher: OneNode, url: str, *events: str) -> tuple[str, str]:
    """The path and the secret of a new endpoint."""
    created = usher.must("POST", "/webhooks", {"url": url, "events": events})
    return f"/webhooks/{created['id']}", created["secret"]


def ping(usher: OneNode, *paths: str) -> list[Json]:
    """Sends a test event to each endpoint, and returns the first delivery attempt of each."""
    ids = [usher.must("POST", f"{path}/test")["id"] for path in paths]
    return [listed(usher, "/webhook-deliveries", id=each, next_attempt_at=None)["attempts"][0] for each in ids]


def later(**span: float) -> str:
    return (datetime.now(UTC) + timedelta(**span)).isoformat()


def test_license_changes_refusals_and_ends_are_sent_as_signed_webhook_events(node: OneNode, receiver: Receiver) -> None:
    _, secret = create(node, receiver.url)
    revoked = new_license(node)
    path = f"/licenses/{revoked['id']}"
    node.must("PATCH", path, {"seats": 7})
    for action, body in [("suspend", {"reason": "x"}), ("reinstate", {}), ("revoke", {"reason": "x"})]:
        node.must("POST", f"{path}/{action}", body)
    node.must("PATCH", "/customers/EXAMPLE-1", {"name": "Renamed"})
    ending = new_license(node, expires_at=later(seconds=4))
    retrying, full = (new_license(node, f"it@{name}.example", seats=0) for name in ("retrying", "full"))
    for license, machine in [(retrying, 0)] * 10 + [(full, machine) for machine in range(10)]:
        ask = {"license_key": license["license_key"], "hardware_id": f"machine-{machine}"}
        assert node.call("POST", "/licenses/acquire", ask).status == 409

    subjects = dict.fromkeys(["updated", "suspended", "reinstated", "revoked"], revoked)
    for kind, license in (subjects | {"expired": ending}).items():
        assert receiver.wait(f"license.{kind}").verified(secret)["data"]["id"] == license["id"]
    data = receiver.wait("license.revoked").verified(secret)["data"]
    assert (data["seats"], data["status"], data["plan"]) == (7, "revoked", "pro")
    assert receiver.wait("customer.updated").verified(secret)["data"]["name"] == "Renamed"
    until(lambda: [len(receiver.of(f"{noun}.created")) for noun in ("license", "customer")] == [4, 4])
    receiver.wait("license.seat_limit_reached", 1)
    assert len(receiver.of("license.seat_limit_reached")) <= 3, "one per license, and a new hour may have begun"

    listed(node, "/mails", kind="license_full")
    assert [mail["to"] for mail in node.must("GET", "/mails")["items"]] == ["it@full.example"]
    assert_hidden(node, secret.removeprefix("whsec_"), revoked["license_key"])


def test_each_license_that_expires_within_seven_days_is_announced_once(node: OneNode, receiver: Receiver) -> None:
    _, secret = create(node, receiver.url, "license.expiring_soon")
    new_license(node, expires_at=later(days=8))
    short, shortened = new_license(node, expires_at=later(days=3)), new_license(node)
    end = {"expires_at": later(days=2)}
    for _ in range(2):
        node.must("POST", f"/licenses/{shortened['id']}/extend", end)
    reaching = new_license(node, expires_at=later(days=7, seconds=4))

    def announced() -> list[str]:
        return sorted(request.verified(secret)["data"]["id"] for request in receiver.requests)

    until(lambda: reaching["id"] in announced() and not node.must("GET", "/webhook-deliveries?state=pending")["items"])
    assert announced() == sorted(license["id"] for license in (short, shortened, reaching))


def test_a_failed_webhook_delivery_is_retried_and_does_not_delay_other_endpoints(
    node: OneNode, receiver: Receiver
) -> None:
    slow, secret = create(node, f"{receiver.url}slow", "customer.created")
    create(node, receiver.url, "customer.updated")
    released = threading.Event()
    receiver.answer = lambda request: 500 if request.path == "/slow" and released.wait(WITHIN) else 200
    new_license(node)
    first = receiver.wait("customer.created")
    node.must("PATCH", "/customers/EXAMPLE-1", {"name": "Renamed"})
    receiver.wait("customer.updated")
    receiver.answer = lambda _: 200
    released.set()

    attempts = listed(node, "/webhook-deliveries?state=delivered", event="customer.created")["attempts"]
    assert [(attempt["status"], len(attempt["detail"])) for attempt in attempts] == [(200, 300), (500, 300)]
    second = receiver.wait("customer.created", 1)
    assert (second.verified(secret), second.headers["webhook-id"]) == (
        first.verified(secret),
        first.headers["webhook-id"],
    )
    assert second.headers["webhook-timestamp"] > first.headers["webhook-timestamp"]
    assert (len(receiver.requests), node.must("GET", slow)["failing_since"]) == (3, None)
    assert 'usher_webhook_attempts_total{result="retried"} 1' in node.node.metrics()


def test_a_410_answer_disables_the_webhook_and_missed_events_can_be_replayed(node: OneNode, receiver: Receiver) -> None:
    path, _ = create(node, receiver.url)
    receiver.answer = lambda _: 410
    ping(node, path)
    assert node.must("GET", path)["disabled"] == "gone"
    warning = f"The webhook endpoint {path.rsplit('/', 1)[1]} is disabled"
    assert warning in str(node.must("GET", "/cluster")["notices"])
    node.must("POST", "/customers", {"name": "Missed"})
    missed = listed(node, "/webhook-deliveries?state=failed", event="customer.created", attempts=[])
    replay = {"since": missed["created_at"]}
    assert node.call("POST", f"{path}/replay", replay).status == 409

    receiver.answer, receiver.headers = lambda _: 429, {"retry-after": "7200"}
    node.must("PATCH", path, {"enabled": True})
    assert warning not in str(node.must("GET", "/cluster")["notices"])
    assert node.must("POST", f"{path}/replay", replay) == {"queued": 1}
    until(lambda: node.must("GET", path)["failing_since"])
    assert listed(node, "/webhook-deliveries?state=pending")["next_attempt_at"] > later(hours=1)
    assert receiver.wait("customer.created").headers["webhook-id"] == missed["event_id"]


def test_a_rotated_webhook_secret_is_still_used_only_during_the_overlap(node: OneNode, receiver: Receiver) -> None:
    path, first = create(node, receiver.url)
    [second] = {
        node.call("POST", f"{path}/rotate-secret", {}, idempotency_key="one-key").body["secret"] for _ in range(2)
    }
    ping(node, path)
    third = node.must("POST", f"{path}/rotate-secret", {"overlap_seconds": 0})["secret"]
    ping(node, path)
    during, after = receiver.requests
    assert during.verified(first) == during.verified(second)
    after.verified(third)
    with pytest.raises(WebhookVerificationError):
        after.verified(second)


def test_only_owners_see_the_path_of_a_webhook_url(node: OneNode, receiver: Receiver) -> None:
    path, _ = create(node, f"{receiver.url}a-secret-path")
    ping(node, path)
    assert (receiver.requests[0].path, node.must("GET", path)["url"]) == (
        "/a-secret-path",
        f"{receiver.url}a-secret-path",
    )
    node.token = node.must("POST", "/tokens", {"name": "reader", "scope": "operator"})["token"]
    assert node.must("GET", path)["url"] == f"{receiver.url}…"
    assert_hidden(node, "a-secret-path")


def test_internal_addresses_are_not_called_unless_the_settings_allow_it(usher: OneNode, receiver: Receiver) -> None:
    hosts = ["127.0.0.1", "localhost", "2130706433", "[::ffff:127.0.0.1]"]
    paths = [create(usher, f"{scheme}://{host}:{receiver.port}/")[0] for host in hosts for scheme in ("http", "https")]
    assert all("not public" in attempt["detail"] for attempt in ping(usher, *paths))
    assert receiver.requests == []
    for url in [receiver.url.replace("http", "ftp"), receiver.url.replace("//", "//user:password@")]:
        assert refused_field(usher, "POST", "/webhooks", {"url": url}) == "url"
    assert [usher.call("POST", "/webhooks", {"url": receiver.url}).status for _ in range(3)] == [201, 201, 409]


def test_certificates_are_checked_and_redirects_are_not_followed(
    binary: Path, tmp_path: Path, receiver: Receiver, monkeypatch: pytest.MonkeyPatch
) -> None:
    context, authority = tls_server()
    (tmp_path / "ca.pem").write_text(authority)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "ca.pem"))
    with (
        contextlib.closing(Receiver(context)) as trusted,
        contextlib.closing(Receiver(tls_server()[0])) as untrusted,
        one_node(binary, tmp_path, ALLOW_LOOPBACK) as node,
    ):
        origin = f"https://localhost:{trusted.port}"
        receiver.answer, receiver.headers = lambda _: 307, {"location": f"{origin}/new/secret?key=secret"}
        paths = [create(node, url)[0] for url in (origin, untrusted.url, f"http://127.0.0.1:{receiver.port}/secret")]
        attempts = ping(node, *paths)
        assert [attempt["status"] for attempt in attempts] == [200, None, 307]
        assert attempts[2]["detail"] == f"redirects to {origin}/new/...; use that URL"


def test_public_receivers_are_called_through_the_proxy_and_internal_ones_never(
    binary: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    context, authority = tls_server("crm.example")
    (tmp_path / "ca.pem").write_text(authority)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "ca.pem"))
    with contextlib.closing(Receiver(context)) as receiver, contextlib.closing(Proxy(receiver.port)) as proxy:
        with one_node(binary, tmp_path, f"webhooks.proxy={proxy.url}") as node:
            urls = ["https://crm.example/", "https://other.example/", "http://crm.example/"]
            internal = [receiver.url, f"https://localhost:{receiver.port}/"]
            attempts = ping(node, *(create(node, url)[0] for url in urls + internal))
        assert [attempt["status"] for attempt in attempts] == [200, None, None, None, None]
        assert all("not public" in attempt["detail"] for attempt in attempts[3:])
        with one_node(binary, tmp_path, f"webhooks.proxy={proxy.url}", ALLOW_LOOPBACK) as node:
            assert ping(node, create(node, f"{receiver.url}direct")[0])[0]["status"] == 200
        assert set(proxy.asked) == {"crm.example:443", "other.example:443"}


def test_the_webhook_examples_in_the_manual_work(node: OneNode, receiver: Receiver, binary: Path) -> None:
    first, rest = blocks("webhooks.md", "sh").replace("https://crm.example.com/", receiver.url).split("\n", 1)
    webhook, secret = re.findall(r"(?:doc|whsec)_\S+", shell(binary, node, first).stdout)
    run = shell(binary, node, rest.replace("doc_…", webhook))
    assert run.returncode == 0, run.stderr
    example: Json = {"secret": secret, "request": receiver.wait("ping")}
    exec(blocks("webhooks.md", "python"), example)
    assert example["event"]["type"] == "ping"


def test_extra_seats_and_plan_changes_appear_in_webhook_events(node: OneNode, receiver: Receiver) -> None:
    follows, own = new_license(node), new_license(node, seats=7)
    _, secret = create(node, receiver.url, "license.updated")
    seats = follows["seats"]["limit"]
    node.must("POST", f"/licenses/{follows['id']}/extra-seats", {"seats": 10, "until": later(days=1)})
    assert receiver.wait("license.updated").verified(secret)["data"]["seats"] == seats + 10

    def seats_sent(license: Json) -> list[int]:
        sent = (each.verified(secret)["data"] for each in receiver.of("license.updated"))
        return [data["seats"] for data in sent if data["id"] == license["id"]]

    changes: list[Json] = [{"name": "Renamed"}, {"grace_seconds": 60}, {"seats": seats + 1}]
    for change in [*changes, {"entitlements": {"new": True}}]:
        node.must("PATCH", "/plans/coditect:pro", change)
    until(lambda: len(seats_sent(follows)) >= 3 and seats_sent(own))
    assert (seats_sent(follows), seats_sent(own)) == ([seats + 10, seats + 11, seats + 11], [7])


def test_activation_and_deactivation_send_webhook_events(node: OneNode, receiver: Receiver) -> None:
    _, secret = create(node, receiver.url)
    node.must("POST", "/plans", {"product": "coditect", "code": "home", "name": "Home", "seat": "activation"})
    sold = node.must("POST", "/licenses", {"plan": "home", "customer": "EXAMPLE-1", "updates_until": "2030-01-01"})
    node.must("POST", "/licenses/acquire", {"license_key": sold["license_key"], "hardware_id": "a-computer"})
    created = receiver.wait("activation.created").verified(secret)["data"]
    node.must("POST", f"/licenses/{sold['id']}/deactivate", {"activation": created["id"]})
    assert receiver.wait("activation.ended").verified(secret)["data"] == created | {"cause": "ended"}
    assert receiver.wait("license.created").verified(secret)["data"]["updates_until"] == sold["updates_until"]
    assert (created["license"], receiver.of("license.updated")) == (sold["id"], [])


def test_changed_units_and_a_reached_unit_limit_send_webhook_events(node: OneNode, receiver: Receiver) -> None:
    _, secret = create(node, receiver.url)
    units = {"cores": {"amount": 8}, "gpus": {"amount": 2}}
    node.must("POST", "/plans", {"product": "coditect", "code": "hpc", "name": "HPC", "seats": 9, "units": units})
    sold = node.must("POST", "/licenses", {"plan": "hpc", "customer": "EXAMPLE-1"})
    assert receiver.wait("license.created").verified(secret)["data"]["units"] == {"cores": 8, "gpus": 2}
    for use in [{"cores": 6}, {"cores": 4}, {"gpus": 2}]:
        body = {"license_key": sold["license_key"], "hardware_id": "a-computer", "use": use}
        node.call("POST", "/licenses/acquire", body)
    reached = [receiver.wait("license.unit_limit_reached", nth).verified(secret)["data"]["unit"] for nth in (0, 1)]
    assert sorted(reached) == ["cores", "gpus"]
    node.must("PATCH", "/plans/coditect:hpc", {"units": {"cores": {"amount": 16}}})
    assert receiver.wait("license.updated").verified(secret)["data"]["units"] == {"cores": 16}


def test_assigning_and_unassigning_a_named_seat_send_webhook_events(node: OneNode, receiver: Receiver) -> None:
    _, secret = create(node, receiver.url, "seat.assigned", "seat.unassigned")
    path = f"/licenses/{new_license(node)['id']}"
    for action in ("assign", "unassign"):
        node.must("POST", f"{path}/{action}", {"email": "Ann@example.com"})
    until(lambda: len(receiver.requests) == 2, "both events")
    events = [request.verified(secret) for request in receiver.requests]
    assert {(event["type"], event["data"]["email"]) for event in events} == {
        ("seat.assigned", "ann@example.com"),
        ("seat.unassigned", "ann@example.com"),
    }
