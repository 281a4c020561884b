"""HTTP with the standard library: one connection is kept per server, until `close`.

A failure says whether the request may have reached the server. If so, an acquire must be retried with the same id.
Redirects are not followed, so that a license key is sent only to the configured address.
"""

from __future__ import annotations

import contextlib
import json
import re
import selectors
import socket
import time
from dataclasses import replace
from typing import Any, Callable, Dict, Mapping, Optional, Sequence, Set, Tuple
from urllib.parse import urljoin, urlsplit

from ._address import Server
from ._connecting import Connect, Connected, Connecting
from ._errors import ConfigurationError, ConnectionFailed, UsherError, unreached
from ._frozen import frozen
from ._log import log
from ._network import http, load, ssl
from ._problems import web_address
from ._proxies import Proxy, proxy_for, unused_setting
from ._receiver import Receiver
from ._server_choice import ServerChoice
from ._tls import Authorities
from ._tls_sessions import TlsSessions
from ._version import __version__

ANSWER_BYTES_MAX = 256 * 1024
_DROPPED = (BrokenPipeError, ConnectionResetError, ConnectionAbortedError)
_REDIRECTS, _PERMANENT_REDIRECTS = (301, 302, 303, 307, 308), (301, 308)
_SHOWN_CHARACTERS_MAX = 200
# The first bytes of a TLS alert, which a TLS server sends in reply to plain HTTP.
_TLS_ALERT = b"\x15\x03"


@frozen
class Response:
    """An answer: its status, its body and the headers that are used."""

    status: int
    body: bytes
    content_type: str
    retry_after: Optional[float]
    date: Optional[str]
    cluster_time: Optional[str] = None
    leader: Optional[str] = None
    location: Optional[str] = None


@frozen
class _Request:
    method: str
    path: str
    body: Optional[bytes]
    headers: Mapping[str, str]
    may_send: Optional[Callable[[], bool]]


class CallFailed(Exception):
    """There was no answer. `maybe_sent` says whether the server may have received the request."""

    def __init__(self, error: UsherError, *, maybe_sent: bool) -> None:
        """`error` is the error for the user."""
        super().__init__(str(error))
        self.error = error
        self.maybe_sent = maybe_sent


class Transport:
    """Makes HTTP calls to a list of servers. Used by one thread only."""

    def __init__(
        self,
        servers: Sequence[Server],
        authorities: Authorities,
        hardware_hash: Optional[str] = None,
        choice: Optional[ServerChoice] = None,
    ) -> None:
        """Connections are opened on first use. `authorities` verify the servers with an https URL."""
        self.choice = choice or ServerChoice(len(servers))
        """Every call updates it. The transports of a seat share one."""
        self._servers = list(servers)
        self._authorities = authorities
        self._hardware_hash = hardware_hash
        self._kept: Dict[int, http.client.HTTPConnection] = {}
        self._connecting = Connecting()
        # The servers whose last failure is not retryable, because a person must fix the cause.
        self._hopeless: Set[int] = set()
        self._last_receiver: Optional[Receiver] = None

    def server(self, index: int) -> Server:
        """Return the address of the server `index`."""
        return self._servers[index]

    def index_of(self, url: Optional[str]) -> Optional[int]:
        """Return the index of the server with this URL, or None if the list has no such server."""
        try:
            return self._servers.index(Server.parse(url)) if url else None
        except (ConfigurationError, ValueError):
            return None

    def call(
        self,
        index: int,
        method: str,
        path: str,
        body: Optional[bytes],
        timeout: float,
        may_send: Optional[Callable[[], bool]] = None,
        headers: Optional[Mapping[str, str]] = None,
        *,
        has_spare: bool = False,
    ) -> Response:
        """Send one request and return its answer. `may_send` is called just before the first byte is sent.

        `has_spare` means that the application is waiting, but could start from a stored token or permit instead.
        Only then does `timeout` include the DNS lookup and the system's certificate check.

        If usher answers 404 for the URL's path, the call is retried without the path's last segment. Users often
        paste the address of a console page, which begins with the correct base path.
        """
        server = self._servers[index]
        self._hopeless.discard(index)
        try:
            response = self._call(
                index, _Request(method, path, body, headers or {}, may_send), timeout, has_spare=has_spare
            )
            if response.status in _REDIRECTS and response.location:
                raise CallFailed(_redirected(server, path, response), maybe_sent=True)
        except CallFailed as failed:
            self.choice.missed(index)
            if isinstance(failed.error, ConnectionFailed) and not failed.error.retryable:
                self._hopeless.add(index)
                failed.error.retryable = len(self._hopeless) < len(self._servers)
            raise
        (self.choice.answered if response.status < 500 else self.choice.missed)(index)
        if not server.path or response.status != 404 or _code(response) != "INVALID_REQUEST":
            return response
        self._servers[index] = replace(server, path=server.path.rpartition("/")[0])
        log.warning("There is no license server at %s: using %s", server, self._servers[index])
        return self.call(index, method, path, body, timeout, may_send, headers, has_spare=has_spare)

    def _call(self, index: int, request: _Request, timeout: float, *, has_spare: bool) -> Response:
        deadline = time.monotonic() + timeout
        kept = self._kept.pop(index, None)
        earlier = self._connecting.take_finished(index) if kept is None or _is_dropped(kept) else kept
        if earlier is None:
            return self._exchange(index, request, *self._connect(index, deadline, has_spare=has_spare))
        try:
            return self._exchange(index, request, earlier, deadline)
        except CallFailed as failed:
            # The server may have just closed the reused connection. In that case, retry on a new connection.
            if not isinstance(failed.__cause__, _DROPPED):
                raise
        try:
            return self._exchange(index, request, *self._connect(index, deadline, has_spare=has_spare))
        except CallFailed as failed:
            # The server may have received the first attempt, whatever happened to the second.
            raise CallFailed(failed.error, maybe_sent=True) from failed

    def _connect(self, index: int, deadline: float, *, has_spare: bool) -> Connected:
        """Return a new connection, and the deadline for its first answer."""
        server, seconds = self._servers[index], _left(deadline)
        connect = self._connector(server, seconds)
        if not has_spare:
            connection, moved = self._connecting.wait(index, connect)
            return connection, max(deadline, moved)
        in_time = self._connecting.within(index, connect, seconds)
        if in_time is None:
            raise CallFailed(self._explain(server, str(server), socket.timeout()), maybe_sent=False)
        return in_time, deadline

    def _connector(self, server: Server, timeout: float) -> Connect:
        """Load the CA certificates, and return a function that connects. That function can run on any thread."""
        try:
            load()
            tls = self._authorities.context() if server.scheme == "https" else None
        except (ImportError, OSError) as error:
            raise CallFailed(unreached(f"{server} cannot be called: {error}."), maybe_sent=False) from error
        except UsherError as error:
            raise CallFailed(error, maybe_sent=False) from error

        def connect() -> Connected:
            proxy = None
            try:
                proxy = proxy_for(server)
                try:
                    return _open(server, proxy, tls, self._authorities.sessions, timeout)
                except ssl.SSLCertVerificationError:
                    other = self._authorities.instead_of(tls)
                    if other is None:
                        raise
                    return _open(server, proxy, other, self._authorities.sessions, timeout)
            except UsherError as error:
                raise CallFailed(error, maybe_sent=False) from error
            except Exception as error:
                target = f"{server} through the proxy {proxy}" if proxy else str(server)
                failure = self._explain(server, target, error)
                unused = None if proxy or isinstance(error, ssl.SSLError) else unused_setting(server)
                failure.remedy = unused or failure.remedy
                raise CallFailed(failure, maybe_sent=False) from error

        return connect

    def _exchange(
        self, index: int, request: _Request, connection: http.client.HTTPConnection, deadline: float
    ) -> Response:
        server = self._servers[index]
        sock = connection.sock
        receiver = self._last_receiver = Receiver(sock, deadline)
        if request.may_send is not None and not request.may_send():
            connection.close()
            raise CallFailed(ConnectionFailed("The call was cancelled before it was sent."), maybe_sent=False)
        try:
            _set_deadline(connection, deadline)
            proxy = proxy_for(server) if server.scheme == "http" else None
            target = (server.origin if proxy else "") + server.path + request.path
            connection.request(request.method, target, request.body, {**self._headers(proxy), **request.headers})
            # Peek for a TLS alert. Reading a whole line would fail if the server resets the connection after its alert.
            if server.scheme == "http" and receiver.peek(len(_TLS_ALERT)) == _TLS_ALERT:
                raise _speaks_tls(server)
            answer = receiver.answer(connection)
            self._authorities.sessions.keep(sock, server)
            if proxy is not None:
                proxy.check_admitted(answer)
            response = _read(answer, deadline)
        except UsherError as error:
            # The proxy or a TLS port rejected the request, so the server has not processed it.
            connection.close()
            raise CallFailed(error, maybe_sent=False) from error
        except Exception as error:
            connection.close()
            raise CallFailed(self._explain(server, str(server), error), maybe_sent=True) from error
        if answer.will_close:
            connection.close()
        else:
            self._kept[index] = connection
        return response

    def _headers(self, proxy: Optional[Proxy]) -> Dict[str, str]:
        return {
            "Content-Type": "application/json",
            "Accept": "application/json, application/problem+json",
            "User-Agent": f"usher-client-python/{__version__}",
            **({} if self._hardware_hash is None else {"Usher-Machine": self._hardware_hash}),
            **({} if proxy is None else proxy.headers),
        }

    def certificate_ends(self, index: int) -> Optional[float]:
        """Return when the server's certificate expires, in seconds since 1970; None without TLS."""
        connection = self._kept.get(index)
        sock = None if connection is None else connection.sock
        certificate = sock.getpeercert() if isinstance(sock, ssl.SSLSocket) else None
        ends = certificate.get("notAfter") if certificate else None
        return ssl.cert_time_to_seconds(ends) if isinstance(ends, str) else None

    def interrupt(self) -> None:
        """Interrupt the most recent call that reached `may_send`. Safe to call from another thread."""
        if self._last_receiver is not None:
            self._last_receiver.interrupt()

    def close(self) -> None:
        """Close all connections. A later call opens a new one."""
        self._connecting.abandon()
        while self._kept:
            self._kept.popitem()[1].close()

    def _explain(self, server: Server, target: str, error: Exception) -> ConnectionFailed:
        if isinstance(error, ssl.SSLCertVerificationError):
            return self._authorities.explain(target, error)
        if isinstance(error, ssl.SSLError) and error.reason in ("WRONG_VERSION_NUMBER", "HTTP_REQUEST"):
            return ConnectionFailed(
                f"{target} does not speak TLS.",
                remedy=f"If this is the license server's port, use {str(server).replace('https:', 'http:', 1)}.",
            )
        if isinstance(error, socket.timeout):
            return unreached(f"{target} did not answer in time.", "timeout")
        if isinstance(error, socket.gaierror):
            return unreached(f"The name of {target} cannot be resolved: {error.strerror}.")
        why = str(error) if str(error).isprintable() else repr(str(error))
        failure = ConnectionFailed if isinstance(error, ssl.SSLError) else unreached
        return failure(f"{target} cannot be reached: {why or type(error).__name__}.")


def _open(
    server: Server, proxy: Optional[Proxy], tls: Optional[ssl.SSLContext], sessions: TlsSessions, timeout: float
) -> Connected:
    """Connect to the server, directly or through the proxy. The timeout starts after the DNS lookup."""
    target = proxy or server
    addresses = socket.getaddrinfo(target.host, target.port, 0, socket.SOCK_STREAM)
    deadline = time.monotonic() + timeout
    sock = _first_to_answer(addresses, deadline)
    try:
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls is None:
            connection = http.client.HTTPConnection(server.host, server.port)
        else:
            if proxy is not None:
                proxy.tunnel(sock, server)
            sock = sessions.wrap(tls, sock, server)
            connection = http.client.HTTPSConnection(server.host, server.port, context=tls)
    except BaseException:
        sock.close()
        raise
    connection.sock, connection.auto_open = sock, 0
    # A slow certificate check by the system can push the handshake past the deadline. The timeout then restarts.
    now = time.monotonic()
    return connection, deadline if now < deadline else now + timeout


def _first_to_answer(addresses: Sequence[Tuple[int, int, int, str, Any]], deadline: float) -> socket.socket:
    """Connect to the first address that answers. Each address except the last gets half of the remaining time."""
    failure = OSError("the name has no address")
    for number, (family, kind, protocol, _, address) in enumerate(addresses, 1):
        try:
            with contextlib.ExitStack() as on_failure:
                sock = on_failure.enter_context(socket.socket(family, kind, protocol))
                sock.settimeout(_left(deadline) / (1 if number == len(addresses) else 2))
                sock.connect(address)
                sock.settimeout(_left(deadline))
                on_failure.pop_all()
                return sock
        except OSError as error:
            failure = error
    raise failure


def _left(deadline: float) -> float:
    return max(deadline - time.monotonic(), 0.05)


def _is_dropped(connection: http.client.HTTPConnection) -> bool:
    """Return whether the server has closed an idle connection. Such a socket is readable before a request is sent."""
    if connection.sock is None:
        return True
    with selectors.DefaultSelector() as selector:
        selector.register(connection.sock, selectors.EVENT_READ)
        dropped = bool(selector.select(0))
    if dropped:
        connection.close()
    return dropped


def _set_deadline(connection: http.client.HTTPConnection, deadline: float) -> None:
    if connection.sock is not None:
        connection.sock.settimeout(_left(deadline))


def _read(answer: http.client.HTTPResponse, deadline: float) -> Response:
    """Read a body of limited size within the deadline, even if the server sends it byte by byte."""
    body = b""
    while True:
        if time.monotonic() > deadline:
            raise socket.timeout("timed out while reading the answer")
        part = answer.read1(16 * 1024)
        if not part:
            break
        body += part
        if len(body) > ANSWER_BYTES_MAX:
            raise http.client.HTTPException(f"the answer is longer than {ANSWER_BYTES_MAX} bytes")
    # The connection accepts the next request only after the answer is closed.
    answer.close()
    return Response(
        answer.status,
        body,
        (answer.getheader("Content-Type") or "").split(";")[0].strip().lower(),
        _seconds(answer.getheader("Retry-After")),
        answer.getheader("Date"),
        answer.getheader("Usher-Time"),
        answer.getheader("Usher-Leader"),
        answer.getheader("Location"),
    )


def _code(response: Response) -> object:
    """Return the code of a problem."""
    try:
        problem = json.loads(response.body)
    except ValueError:
        return None
    return problem.get("code") if isinstance(problem, dict) else None


def _seconds(text: Optional[str]) -> Optional[float]:
    return float(text) if text is not None and re.fullmatch(r"[0-9]+", text.strip()) else None


def _redirected(server: Server, path: str, response: Response) -> ConnectionFailed:
    """Return the error for a redirect of the call to `path`."""
    address = _shown_address(f"{server}{path}", response.location or "")
    remedy = "Check the URL. If the network asks you to sign in, do that in a browser first."
    if address is not None and address.endswith(path) and address != f"{server}{path}":
        address = address[: -len(path)]
        remedy = "Redirects are not followed. If that is your license server, use that URL."
    return ConnectionFailed(
        f"{server} redirects to {address or 'another address'}.",
        http_status=response.status,
        remedy=remedy,
        retryable=response.status not in _PERMANENT_REDIRECTS,
    )


def _shown_address(asked: str, location: str) -> Optional[str]:
    """Return where a redirect leads, without its query, which may be secret; None if it is not safe to show."""
    try:
        parts = urlsplit(urljoin(asked, location))
    except ValueError:
        return None
    address = f"{parts.scheme}://{parts.netloc}{parts.path}"
    return None if "@" in parts.netloc or len(address) > _SHOWN_CHARACTERS_MAX else web_address(address)


def _speaks_tls(server: Server) -> ConnectionFailed:
    secure = str(server).replace("http:", "https:", 1)
    return ConnectionFailed(f"This port speaks TLS: use {secure}", remedy="")


def hints_at_tls(server: Server, response: Response) -> Optional[ConnectionFailed]:
    """Return the error for a server that answers plain HTTP on its TLS port with a page, as nginx and Go do."""
    if server.scheme == "http" and response.status == 400 and b"HTTPS" in response.body:
        return _speaks_tls(server)
    return None
