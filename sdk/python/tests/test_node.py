"""The client with a real node that uses TLS. `USHER_BINARY` overrides the binary in `target/debug`."""

from __future__ import annotations

import socket
import ssl
import subprocess
import sys
import threading
import urllib.request
from pathlib import Path
from typing import Iterator
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest

import usher_client
from tests.node import BINARY, RealNode
from usher_client import ConnectionFailed, LoginPage, State
from usher_client.__main__ import EXIT_FAILED, EXIT_OK, main

pytestmark = pytest.mark.skipif(not BINARY.exists(), reason=f"{BINARY} was not built; USHER_BINARY names another one")


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RealNode]:
    with RealNode(tmp_path_factory.mktemp("node")) as started:
        yield started


def use(node: RealNode, license_key: str, monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in node.environment(license_key).items():
        monkeypatch.setenv(name, value)


def test_a_seat_over_tls_with_the_clusters_own_certificate(
    node: RealNode, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    key = node.license("--seats", "1", "--entitlement", "gpu=true")
    use(node, key, monkeypatch)
    with usher_client.seat() as seat:
        assert seat.state is State.ACTIVE
        assert seat.entitlement("gpu") is True
        assert main(["doctor"]) == EXIT_OK
    text = capsys.readouterr().out
    assert "usher answers, directly" in text
    assert "[warn]" not in text


def test_strict_clients_accept_the_clusters_own_certificate(node: RealNode) -> None:
    """From Python 3.13 on, the default context checks strictly."""
    context = ssl.create_default_context(cafile=node.ca_file)
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    address = urlsplit(node.url)
    with (
        socket.create_connection((address.hostname, address.port or 443), 10) as plain,
        context.wrap_socket(plain, server_hostname=address.hostname) as secure,
    ):
        assert secure.getpeercert()


def test_doctor_compares_the_clocks_of_machine_server_and_cluster(
    node: RealNode, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    use(node, node.license(), monkeypatch)
    monkeypatch.setenv("USHER_STATE_DIR", str(tmp_path))
    assert main(["doctor"]) == EXIT_OK
    text = capsys.readouterr().out
    assert "this machine's clock shows" in text
    assert "the cluster's clock shows" in text
    assert "[warn]" not in text


def test_one_machine_takes_one_seat_however_its_key_is_written(node: RealNode, monkeypatch: pytest.MonkeyPatch) -> None:
    key = node.license("--seats", "1")
    use(node, key, monkeypatch)
    monkeypatch.delenv("USHER_FINGERPRINT")
    quoted, hyphens = f'"{key.lower()}"\n', key.replace("-", "\u2011")
    with usher_client.seat() as first, usher_client.seat(quoted) as second, usher_client.seat(hyphens) as third:
        assert first.hardware_id == second.hardware_id == third.hardware_id
        assert third.state is State.ACTIVE


def test_the_url_of_a_console_page_works_as_the_server_url(node: RealNode, monkeypatch: pytest.MonkeyPatch) -> None:
    use(node, node.license(), monkeypatch)
    with usher_client.seat(url=f"{node.url}/licenses/lic_1") as seat:
        assert seat.state is State.ACTIVE


@pytest.mark.usefixtures("whole_attempts")
def test_plain_http_on_the_nodes_port_is_explained(node: RealNode, monkeypatch: pytest.MonkeyPatch) -> None:
    use(node, node.license(), monkeypatch)
    with pytest.raises(ConnectionFailed) as failure:
        usher_client.seat(url=node.url.replace("https:", "http:"), acquire_timeout=1).acquire()
    assert f"This port speaks TLS: use {node.url}" in str(failure.value)


def test_a_user_signs_in_and_takes_a_seat_that_is_counted_by_user(
    node: RealNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    use(node, node.license("--holder", "user"), monkeypatch)
    with pytest.raises(usher_client.UserRequired):
        usher_client.seat().acquire()
    browser = node.sign_in()

    def allow(page: LoginPage) -> None:
        """What the page does when the user presses Allow."""
        asked = {name: values[0] for name, values in parse_qs(urlsplit(page.url).query).items()}
        code = node.call("/me/login-codes", {"challenge": asked["challenge"]}, browser)["code"]
        address = f"http://127.0.0.1:{asked['port']}/?{urlencode({'code': code, 'state': asked['state']})}"
        threading.Thread(target=lambda: urllib.request.urlopen(address).close(), daemon=True).start()

    assert usher_client.login(on_page=allow, open_browser=False).email == "ada@example.com"
    with usher_client.seat() as seat:
        assert seat.state is State.ACTIVE


def test_a_mistyped_key_is_reported(node: RealNode, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    key = node.license()
    wrong = key[:-1] + ("7" if key[-1] != "7" else "8")
    use(node, wrong, monkeypatch)
    with pytest.raises(usher_client.UsherError, match="mistyped character"):
        usher_client.seat().acquire()


@pytest.mark.parametrize(
    ("command", "finding"),
    [
        ("revoke --reason Refunded", "revoked: Refunded"),
        ("suspend --reason Overdue", "suspended: Overdue"),
        ("rotate-key", "If the key was replaced"),
    ],
)
def test_doctor_says_why_a_key_no_longer_works(
    node: RealNode, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], command: str, finding: str
) -> None:
    key = node.license()
    use(node, key, monkeypatch)
    node.usher("license", *command.split(), key)
    assert main(["doctor"]) == EXIT_FAILED
    assert finding in capsys.readouterr().out.split("[fail] license: ")[1]


@pytest.mark.parametrize(
    ("dates", "finding"),
    [
        ("--starts 2020-01-01 --expires 2020-12-31", "expired at 2020-12-31"),
        ("--starts 2098-01-01 --expires 2098-12-31", "starts at 2098-01-01"),
    ],
)
def test_doctor_reports_a_license_outside_its_dates(
    node: RealNode, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], dates: str, finding: str
) -> None:
    plan = node.usher("license", "show", node.license())["plan"]["id"]
    sold = node.usher("license", "create", "--plan", plan, "--customer", "C1", *dates.split())
    use(node, sold["license_key"], monkeypatch)
    assert main(["doctor"]) == EXIT_FAILED
    assert f"[fail] license: {finding}" in capsys.readouterr().out


@pytest.mark.parametrize("key", ["abcD-0O1l-77", "Zm9v/YmFy+ b2xk=="])
def test_the_sdk_and_usher_run_share_the_seat_of_an_imported_key(
    node: RealNode, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, key: str
) -> None:
    plan = node.usher("plan", "create", "coditect", f"imported-{len(key)}", "--seats", "1")["id"]
    (tmp_path / "keys.csv").write_text(f"Reference,Plan,Key\nC1,{plan},{key}\n")
    node.usher("import", str(tmp_path / "keys.csv"))
    use(node, f" {key}\n", monkeypatch)
    monkeypatch.delenv("USHER_FINGERPRINT")
    monkeypatch.setenv("USHER_STATE_DIR", str(tmp_path / "state"))
    with usher_client.seat():
        program = "import usher_client; usher_client.seat().acquire()"
        subprocess.run([str(BINARY), "run", "--", sys.executable, "-c", program], check=True, timeout=60)
        assert not [path for path in (tmp_path / "state").iterdir() if key in path.name + path.read_text()]
    with pytest.raises(usher_client.LicenseNotFound):
        usher_client.seat(key.upper()).acquire()
