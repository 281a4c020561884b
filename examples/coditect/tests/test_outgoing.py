"""What leaves the machine: pages that a model reads, searches, and sessions that a user uploads."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from llm_abstractions.conversation import ModelTurn, UserTurn
from orchestration.state_manager import Journal, StateManager
from orchestration.tools.tool import ToolError
from orchestration.tools.web import WebFetch, WebSearch
from orchestration.upload import UploadError, upload

PAGE = "<html><style>p {}</style><script>alert(1)</script><h1>News &amp; more</h1><p>One<p>Two <b>three</b></html>"
RESULTS = {"results": [{"title": "usher", "url": "https://usher.example", "content": "Licenses"}]}


class Web:
    """A small web server on loopback that keeps what it was sent."""

    def __init__(self) -> None:
        self.sent: list[tuple[str, str, bytes]] = []
        web = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                if self.path == "/moved":
                    self._answer(302, b"", location="/page")
                elif self.path == "/away":
                    self._answer(302, b"", location="https://elsewhere.example/x")
                elif self.path == "/circle":
                    self._answer(302, b"", location="/circle")
                elif self.path.startswith("/search"):
                    self._answer(200, json.dumps(RESULTS if "usher+seats" in self.path else {}).encode())
                else:
                    self._answer(200 if self.path == "/page" else 404, PAGE.encode())

            def do_PUT(self) -> None:
                body = self.rfile.read(int(self.headers["content-length"]))
                web.sent.append((self.path, self.headers.get("authorization", ""), body))
                self._answer(403 if "full" in self.path else 201, b"")

            def _answer(self, status: int, body: bytes, location: str = "") -> None:
                self.send_response(status)
                self.send_header("content-type", "text/html")
                self.send_header("content-length", str(len(body)))
                if location:
                    self.send_header("location", location)
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, format: str, *args: object) -> None:  # noqa: A002
                """Nothing."""

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server.server_address[1]}"


@pytest.fixture
def web() -> Iterator[Web]:
    running = Web()
    thread = threading.Thread(target=running.server.serve_forever, args=(0.02,))
    thread.start()
    yield running
    running.server.shutdown()
    thread.join()
    running.server.server_close()


@pytest.fixture
def journal(tmp_path: Path) -> Journal:
    journal = StateManager(tmp_path).new(tmp_path)
    journal.turn(UserTurn("Hello"))
    journal.turn(ModelTurn("Hi."))
    return journal


@pytest.mark.parametrize(
    ("path", "says"),
    [
        ("/page", "News & more\n\nOne\nTwo three"),
        ("/moved", "News & more\n\nOne\nTwo three"),
        ("/away", "The page has moved to https://elsewhere.example/x. Call WebFetch again with this address."),
    ],
)
def test_a_page_is_read_as_text_and_no_other_host_is_asked(web: Web, path: str, says: str) -> None:
    tool = WebFetch()
    plan = tool.plan({"url": web.url + path})
    # This server is on loopback: each call is asked for, with a warning.
    assert plan.asks
    assert plan.remember == ""
    assert "on this machine" in plan.warning
    assert tool.run({"url": web.url + path}) == says


def test_pages_that_cannot_be_read_say_why(web: Web) -> None:
    assert WebFetch().run({"url": f"{web.url}/none"}).startswith("The server answered 404.")
    with pytest.raises(ToolError, match="in a circle"):
        WebFetch().run({"url": f"{web.url}/circle"})


def test_a_search_uses_the_service_that_the_user_chose(web: Web) -> None:
    search = WebSearch(f"{web.url}/search?format=json&q={{query}}")
    assert search.plan({"query": "usher seats"}).asks
    assert search.run({"query": "usher seats"}) == "usher\nhttps://usher.example\nLicenses"
    with pytest.raises(ToolError, match="answered 200, not with results"):
        search.run({"query": "other"})
    with pytest.raises(ToolError, match="CODITECT_SEARCH_URL"):
        WebSearch("").plan({"query": "x"})


def test_a_session_is_sent_only_where_the_user_says(web: Web, journal: Journal) -> None:
    said = upload(journal.session, f"{web.url}/archive/", {"CODITECT_UPLOAD_TOKEN": "t"})
    ((path, token, body),) = web.sent
    assert said == f"Sent 2 turns to {web.url}{path}."
    assert (path, token) == (f"/archive/{journal.session.id}.jsonl", "Bearer t")
    assert [json.loads(line)["text"] for line in body.splitlines()] == ["Hello", "Hi."]


def test_an_upload_that_fails_says_so(web: Web, journal: Journal, tmp_path: Path) -> None:
    with pytest.raises(UploadError, match=r"answered 403\. The session stays on this machine"):
        upload(journal.session, f"{web.url}/full", {})
    with pytest.raises(UploadError, match="must begin with https://"):
        upload(journal.session, "http://archive.example", {})
    with pytest.raises(UploadError, match="Give an address"):
        upload(journal.session, "", {})
    with pytest.raises(UploadError, match="empty"):
        upload(StateManager(tmp_path).new(tmp_path).session, f"{web.url}/archive", {})


def test_an_upload_does_not_show_the_password_in_its_address(web: Web, journal: Journal) -> None:
    url = web.url.replace("//", "//ada:hidden@")
    assert "hidden" not in upload(journal.session, f"{url}/archive", {})
    with pytest.raises(UploadError, match="answered 403") as refused:
        upload(journal.session, f"{url}/full", {})
    assert "hidden" not in str(refused.value)


@pytest.mark.parametrize(
    "url", ["https://ada:hidden/x@127.0.0.1:1", "https://ada:hidden#@127.0.0.1:1", "https://[hidden"]
)
def test_an_upload_does_not_repeat_an_address_that_it_cannot_read(journal: Journal, url: str) -> None:
    with pytest.raises(UploadError, match="address cannot be read") as refused:
        upload(journal.session, url, {})
    assert "hidden" not in str(refused.value)
