"""The console of a node whose upgrade is not finished."""

import contextlib
import tarfile
import threading
from collections import Counter
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import pytest
from usher_kit import REPOSITORY, Node, until

from .servers import Server


@pytest.fixture
def upgraded(binary, tmp_path):
    """A server with backups, on the data of the previous release."""
    with Node(binary, tmp_path / "upgraded", tls=False) as node:
        with tarfile.open(REPOSITORY / "tests/compat/data-f7429d7.tgz") as archive:
            archive.extractall(node.home, filter="tar")
        key = node.command("backup", "key", "--out", "key")["recovery_key"]
        facts = node.start_dev("--set=backup.destination=backups", f"--set=backup.recovery_key={key}")
        yield Server([node], [node.url], {**facts, "setup_link": ""}, node.data / "vendor-root.json", node.home)


def wait_for_backups(server, requested):
    """Waits until the node has a good backup, and has finished this number of requested backups."""

    def is_done():
        [node] = server.must("GET", "/cluster/backups")["nodes"]
        return node["last_good"] and node["requests_done"] == requested

    until(is_done, "the backups")


@contextlib.contextmanager
def balancer(server):
    """A balancer in front of `server`. Two of three requests for each file miss it. Yields the balancer's URL."""
    counts, lock = Counter(), threading.Lock()

    class Forward(BaseHTTPRequestHandler):
        def do_GET(self):
            path = urlsplit(self.path).path
            with lock:
                counts[path] += 1
                misses = path.startswith("/assets/") and counts[path] % 3 != 0
            target = self.path.replace("/assets/", "/assets/other-") if misses else self.path
            connection = HTTPConnection(urlsplit(server.url).netloc)
            with contextlib.suppress(OSError), contextlib.closing(connection):
                connection.request("GET", target, headers=dict(self.headers))
                answer = connection.getresponse()
                self.send_response_only(answer.status)
                for name, value in answer.getheaders():
                    if name.lower() != "transfer-encoding":
                        self.send_header(name, value)
                self.end_headers()
                while part := answer.read1():
                    self.wfile.write(part)

    with ThreadingHTTPServer(("127.0.0.1", 0), Forward) as listener:
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{listener.server_port}"
        finally:
            listener.shutdown()


def test_an_owner_makes_a_backup_and_finishes_an_upgrade(upgraded, tab):
    wait_for_backups(upgraded, requested=0)
    tab.open_with_token(f"{upgraded.url}/cluster", upgraded.token)
    tab.sees("finished automatically on")
    tab.refresh_until_visible(tab.text("Last good backup"))
    backups = upgraded.folder / "backups"
    files_before = len(list(backups.iterdir()))
    tab.press("Back up now")
    tab.sees("backup has started")
    tab.check_accessibility()

    tab.button("Finish now").click()
    tab.press("Finish upgrade")
    tab.refresh_until_hidden(tab.text("Upgrade in progress"))
    wait_for_backups(upgraded, requested=1)
    assert len(list(backups.iterdir())) > files_before


def test_the_console_loads_during_an_upgrade_although_most_nodes_lack_its_files(server, tab):
    with balancer(server) as url:
        tab.open_with_token(f"{url}/cluster", server.token)
        tab.sees("No backups are made")
        tab.page.close()

    # The browser's console reports each file that did not arrive.
    tab.errors = [error for error in tab.errors if not error.startswith("console:")]
