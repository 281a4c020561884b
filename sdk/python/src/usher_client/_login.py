"""Gets a user token through the browser, as `usher login` does, and stores it for `seat()`.

The client listens on the loopback address. The user opens a page of the license server, signs in if necessary, and
allows the request. The page sends a code back, which is useless without the secret that this process keeps (RFC
8252, RFC 7636). If the browser runs on another device, the user copies the address at which the browser ends.

Other users of the machine can see a program's command line. So the browser is not started with the page's address,
but with a one-time address of the listener that redirects to the page.
"""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import secrets
import sys
import threading
import time
from concurrent.futures import Future, InvalidStateError
from concurrent.futures import TimeoutError as FutureTimeout
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Callable, Dict, Iterator, Mapping, Optional, Sequence, Union
from urllib.parse import parse_qs, urlsplit

from ._actions import UNSAVED
from ._address import Server
from ._dates import parse_time
from ._ed25519 import encode
from ._errors import ConfigurationError, ConnectionFailed, UserRequired, UsherError, most_telling, unreached
from ._futures import result_of
from ._http import CallFailed, Transport
from ._log import log
from ._logins import store_login
from ._problems import from_problem
from ._product_file import read_scope
from ._protocol import PASS_OVER_SECONDS
from ._settings import Urls, read_servers, read_state_dir
from ._tls import Authorities

PathArgument = Union[str, "os.PathLike[str]"]

CALL_SECONDS = 10.0
# The server accepts a code for this long.
CODE_SECONDS = 120.0
REQUEST_SECONDS = 5.0
_BASE32 = "0123456789abcdefghjkmnpqrstvwxyz"


@dataclass(frozen=True)
class LoginPage:
    """The page that the user opens. It shows the same short code, so the user can compare."""

    url: str
    code: str


@dataclass(frozen=True)
class Login:
    """A successful login: who the user is, until when the token is valid, and the token itself."""

    email: str
    expires_at: Optional[datetime]
    token: str = field(repr=False)


def login(
    url: Optional[Urls] = None,
    *,
    product_file: Optional[str] = None,
    on_page: Optional[Callable[[LoginPage], object]] = None,
    answer: Optional[Callable[[], str]] = None,
    open_browser: bool = True,
    ca_file: Optional[PathArgument] = None,
    state_dir: Optional[PathArgument] = None,
    timeout: float = 300.0,
) -> Login:
    """Sign the user in through the browser, and store their token. `seat()` sends it when the plan asks for a user.

    - `url`: the license server's addresses, as for `seat()`; else `USHER_URL`.
    - `on_page`: called with a `LoginPage`, to show its `url` and `code`; without it both are printed to stderr.
    - `answer`: for a browser on another device. A function that asks the user for the address at which the browser
      ended, and returns it. It runs on a separate thread and is called again after a wrong address.
    - `open_browser`: whether to open the page on this device.
    - `product_file`, `ca_file`, `state_dir`: as for `seat()`.
    - `timeout`: how many seconds the user has.

    It blocks until the user has answered. In asyncio, use `await asyncio.to_thread(usher_client.login)`.
    """
    scope = read_scope(product_file, os.environ)
    env = scope.env
    servers = read_servers(url, env)
    readable = next((server for server in servers if server.scheme == "http" and not server.is_loopback), None)
    if readable is not None:
        raise ConfigurationError(f"{readable} is not encrypted, and its page asks for a password. Use https.")
    directory = read_state_dir(state_dir, env)
    if directory is None:
        raise ConfigurationError("This user has no directory to store the token in. Set USHER_STATE_DIR.")
    transport = Transport(servers, Authorities(ca_file, env, scope.ca))
    try:
        server = _first_that_answers(transport, servers)
        with _listening(server) as listener:
            (on_page or _print)(listener.page)
            if open_browser and _has_browser(env):
                import webbrowser

                webbrowser.open(listener.start_url)
            if answer is not None:
                threading.Thread(target=listener.ask, args=(answer,), name="usher-login", daemon=True).start()
            code = listener.wait(timeout)
        made = _redeem(transport, {"code": code, "verifier": listener.verifier})
    finally:
        transport.close()
    try:
        store_login(directory, servers, str(made["token"]))
    except OSError as error:
        failure = ConfigurationError(f"The token cannot be stored in {directory}: {error}.")
        raise failure._for_user(UNSAVED, "retry") from error
    return Login(str(made.get("email", "")), parse_time(str(made.get("expires_at", ""))), str(made["token"]))


def _print(page: LoginPage) -> None:
    sys.stderr.write(f"Open this page, and allow the request if it shows {page.code}:\n\n  {page.url}\n\n")
    sys.stderr.flush()


def _has_browser(env: Mapping[str, str]) -> bool:
    """Return whether there is a desktop. Without one, Python would start a text browser in this terminal."""
    has_desktop = sys.platform in ("darwin", "win32") or env.get("DISPLAY") or env.get("WAYLAND_DISPLAY")
    return bool(has_desktop or env.get("BROWSER"))


class _Listener:
    """Waits on the loopback address for the browser's answer."""

    def __init__(self, server: Server, port: int) -> None:
        self.verifier = encode(secrets.token_bytes(32))
        self._state = "".join(secrets.choice(_BASE32) for _ in range(32))
        self._start = "/" + "".join(secrets.choice(_BASE32) for _ in range(32))
        self._started = threading.Lock()
        self._answer: Future[Dict[str, str]] = Future()
        challenge = encode(hashlib.sha256(self.verifier.encode("ascii")).digest())
        self.page = LoginPage(
            f"{server}/allow?port={port}&state={self._state}&challenge={challenge}", short_code(challenge)
        )
        self.start_url = f"http://127.0.0.1:{port}{self._start}"

    def wait(self, timeout: float) -> str:
        """Return the code; raise if the user refuses or does not answer."""
        try:
            answer = result_of(self._answer, timeout)
        except FutureTimeout:
            what = f"Nobody has allowed the login within {timeout:.0f} seconds."
            raise UserRequired(what, code="LOGIN_TIMED_OUT", remedy="Start the login again.") from None
        if "code" in answer:
            return answer["code"]
        raise UserRequired("The login was not allowed on the page.", code="LOGIN_REFUSED", remedy="")

    def ask(self, answer: Callable[[], str]) -> None:
        """Ask the user for the address at which a browser on another device ended."""
        while True:
            try:
                text = answer()
            except Exception:  # noqa: BLE001 - the application's function must not end the login
                log.exception("The function `answer` has failed; the login still waits for the browser")
                return
            if not text or self.accept("".join(text.split())):
                return

    def accept(self, target: str) -> bool:
        """Read the login's result from a redirect URL. Return whether the URL belongs to this login."""
        said = {name: values[0] for name, values in parse_qs(urlsplit(target).query).items()}
        if not secrets.compare_digest(said.get("state", "").encode("utf-8"), self._state.encode("ascii")):
            return False
        if ("code" in said) == ("error" in said):
            return False
        with contextlib.suppress(InvalidStateError):
            self._answer.set_result(said)
        return True

    def respond(self, target: str) -> tuple[int, str, Optional[str]]:
        """Return status, text and redirect for a request of a browser."""
        if target == self._start:
            if self._started.acquire(blocking=False):
                return 303, "Continue.", self.page.url
            return 410, "This address was already used. If you did not open it, cancel the login and start again.", None
        if urlsplit(target).path == "/" and self.accept(target):
            return 200, "You can close this page and return to the application.", None
        return 404, "This address does not belong to a login in progress.", None


@contextlib.contextmanager
def _listening(server: Server) -> Iterator[_Listener]:
    # Imported here, because most programs never log in and the import would slow their start.
    from http.server import BaseHTTPRequestHandler
    from socketserver import ThreadingTCPServer

    class Handler(BaseHTTPRequestHandler):
        timeout = REQUEST_SECONDS

        def do_GET(self) -> None:
            status, text, redirect = listener.respond(self.path)
            body = text.encode("utf-8")
            self.send_response(status)
            headers = {
                "Content-Type": "text/plain; charset=utf-8",
                "Content-Length": str(len(body)),
                "Cache-Control": "no-store",
                "Referrer-Policy": "no-referrer",
                "X-Content-Type-Options": "nosniff",
                **({} if redirect is None else {"Location": redirect}),
            }
            for name, value in headers.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, format: str, *args: Any) -> None:  # noqa: A002 - the base class's name
            """Log nothing: the address contains the code."""

    try:
        # Avoid `HTTPServer`: it looks up the name of its address, which can take 35 seconds on macOS.
        serving = ThreadingTCPServer(("127.0.0.1", 0), Handler)
    except OSError as error:
        raise ConfigurationError(f"Cannot listen on 127.0.0.1: {error.strerror}.") from error
    serving.daemon_threads, serving.block_on_close = True, False
    listener = _Listener(server, serving.server_address[1])
    thread = threading.Thread(target=serving.serve_forever, args=(0.05,), name="usher-login", daemon=True)
    thread.start()
    try:
        yield listener
    finally:
        serving.shutdown()
        serving.server_close()


def short_code(challenge: str) -> str:
    """Return the code that the page shows too."""
    number = int.from_bytes(hashlib.sha256(challenge.encode("ascii")).digest()[:5], "big")
    code = "".join(_BASE32[number >> 5 * at & 31] for at in range(7, -1, -1)).upper()
    return f"{code[:4]}-{code[4:]}"


def _first_that_answers(transport: Transport, servers: Sequence[Server]) -> Server:
    """Return a server that works, so that the user is not sent to one that does not."""
    failure: UsherError = unreached("No server has answered.")
    for index, timeout in transport.choice.round(CALL_SECONDS, PASS_OVER_SECONDS):
        try:
            call_api(transport, index, "GET", "/api/v1/branding", None, timeout)
        except UsherError as error:
            failure = most_telling([failure], error)
        else:
            return servers[index]
    raise failure


def _redeem(transport: Transport, body: Mapping[str, str]) -> Mapping[str, Any]:
    """Exchange the code for a token at any server. If the servers are busy, wait as long as the code is valid."""
    give_up = time.monotonic() + CODE_SECONDS
    while True:
        wait = 1.0
        for index, timeout in transport.choice.round(CALL_SECONDS):
            try:
                return call_api(transport, index, "POST", "/api/v1/user-tokens", body, timeout)
            except UsherError as error:
                wait = max(wait, error.retry_after or 0.0)
                if not error.retryable or time.monotonic() + wait > give_up:
                    raise
        time.sleep(wait)


def call_api(
    transport: Transport, index: int, method: str, path: str, body: Optional[Mapping[str, str]], timeout: float
) -> Mapping[str, Any]:
    """Make one call. Return its JSON answer, or raise its problem."""
    sent = None if body is None else json.dumps(body).encode("utf-8")
    try:
        response = transport.call(index, method, path, sent, timeout)
    except CallFailed as failed:
        raise failed.error from failed
    try:
        answer = json.loads(response.body)
    except ValueError:
        answer = None
    if isinstance(answer, dict) and response.status == 200:
        return answer
    if isinstance(answer, dict) and isinstance(answer.get("code"), str):
        raise from_problem(response.status, answer, response.retry_after)
    what = f"{transport.server(index)} answered {response.status}, which is not an answer of usher."
    raise ConnectionFailed(what, http_status=response.status, remedy="Check the URL.")
