"""The HTTP layer that all providers share: retries before the first byte, errors in words, streams line by line."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import random
import re
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any
from urllib.parse import urlsplit

import httpx2

from . import tls
from .conversation import Json
from .errors import AnswerCut, Busy, KeyRefused, NoTools, ProviderError, Refused, TooLarge, Unreachable

ATTEMPTS = 4
LONGEST_WAIT_SECONDS = 60.0
LONGEST_LINE_BYTES = 32 * 1024 * 1024
# A local model may load for minutes before its first word, and a reasoning model may think as long.
READ_SECONDS = 600.0
# A request fails if the server closes its idle connection at that moment. Many do so after 2 or 5 seconds.
REUSE_SECONDS = 1.0
RETRIED = frozenset({408, 409, 429, 500, 502, 503, 504, 529})
_PASSING = ("overloaded_error", "rate_limit_error", "api_error", "server_error", "UNAVAILABLE", "RESOURCE_EXHAUSTED")
# The providers have no common code for these two refusals.
_TOO_LARGE = re.compile(
    r"(exceed|maximum|greater than|overflow).*context (size|length|window|limit)"
    r"|prompt is too long|token count.*exceeds",
    re.IGNORECASE,
)
_NO_TOOLS = re.compile(r"does not support tools|tools param requires")
_TO_TRUST = "Set SSL_CERT_FILE to a file with its CA and the others that you need."
_UNSENDABLE = re.compile(r"[^ -~]")

Waiting = Callable[[str, float], None]
"""Called with the reason and the seconds before this layer waits for another attempt."""


def is_loopback(url: str) -> bool:
    """Whether the address is on this machine."""
    host = urlsplit(url).hostname or ""
    if host == "localhost":
        return True
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return False


def is_too_large(message: str) -> bool:
    """Whether a provider's error message says that the request does not fit the model's window."""
    return _TOO_LARGE.search(message) is not None


class Wire:
    """Requests to one provider. Safe to use from one thread at a time."""

    def __init__(
        self,
        title: str,
        base_url: str,
        headers: Mapping[str, str] | None = None,
        *,
        connect_seconds: float = 10.0,
        on_wait: Waiting | None = None,
        sleep: Callable[[float], None] = time.sleep,
    ) -> None:
        self.title = title
        self.base_url = base_url.rstrip("/")
        self.on_wait = on_wait
        self._sleep = sleep
        self._client = httpx2.Client(
            # With a character that no header may have, a key is wrong. The provider's answer then says so.
            headers={"user-agent": "coditect-example"}
            | {name: _UNSENDABLE.sub("?", value.strip()) for name, value in (headers or {}).items()},
            timeout=httpx2.Timeout(READ_SECONDS, connect=connect_seconds),
            limits=httpx2.Limits(keepalive_expiry=REUSE_SECONDS),
            # A proxy from the environment cannot reach a server on this machine.
            trust_env=not is_loopback(base_url),
            verify=tls.context(base_url),
        )

    def close(self) -> None:
        """Close the connections."""
        self._client.close()

    def get(self, path: str, *, seconds: float = 10.0) -> Json:
        """One JSON object, without retries: lists of models are asked for again soon enough."""
        with self._words():
            response = self._client.get(self.base_url + path, timeout=seconds)
        return self._object(response)

    def post(self, path: str, body: Json, *, seconds: float = 10.0) -> Json:
        """As `get`, with a body."""
        with self._words():
            response = self._client.post(self.base_url + path, json=body, timeout=seconds)
        return self._object(response)

    def lines(self, path: str, body: Json) -> Iterator[str]:
        """The lines of a streamed answer. Attempts are repeated until the first byte, never after it."""
        with contextlib.closing(self._open(path, body)) as response, self._words(streaming=True):
            rest = b""
            for piece in response.iter_bytes():
                *whole, rest = (rest + piece).split(b"\n")
                for line in whole:
                    yield line.decode("utf-8", "replace").rstrip("\r")
                if len(rest) > LONGEST_LINE_BYTES:
                    raise ProviderError(f"{self.title} sent a line of more than 32 MiB, so the answer was stopped.")
            if rest:
                yield rest.decode("utf-8", "replace")

    def events(self, path: str, body: Json) -> Iterator[Json]:
        """The JSON objects of a stream of server-sent events.

        Gemini reports some errors as plain JSON among the events, over several lines. That is raised as an error too.
        """
        data: list[str] = []
        plain: list[str] = []
        for line in self.lines(path, body):
            if line.startswith("data:"):
                data.append(line[5:].removeprefix(" "))
            elif not line and data:
                yield from self._event("\n".join(data))
                data.clear()
            elif line and not line.startswith((":", "event:", "id:", "retry:")):
                plain.append(line)
        if data:
            yield from self._event("\n".join(data))
        if plain:
            raise self._error(200, "\n".join(plain))

    def _event(self, data: str) -> Iterator[Json]:
        if data.strip() == "[DONE]":
            yield {"done": True}
            return
        yield self.decode(data)

    def decode(self, text: str) -> Json:
        """One object of a stream; an error inside it is raised."""
        try:
            event = json.loads(text)
        except ValueError:
            raise AnswerCut(f"{self.title} sent something that is not JSON: {text[:80]!r}. Ask again.") from None
        if not isinstance(event, dict):
            raise AnswerCut(f"{self.title} sent {text[:80]!r} instead of an event. Ask again.")
        if event.get("error"):
            raise self._error(int(event["error"].get("code") or 200) if _has_status(event) else 200, text)
        return event

    def _open(self, path: str, body: Json) -> httpx2.Response:
        for attempt in range(1, ATTEMPTS + 1):
            last = attempt == ATTEMPTS
            try:
                with self._words():
                    request = self._client.build_request("POST", self.base_url + path, json=body)
                    response = self._client.send(request, stream=True)
            except Unreachable as error:
                if last or is_loopback(self.base_url):
                    raise
                self._wait(str(error), _backoff(attempt))
                continue
            if response.status_code == 200:
                return response
            with contextlib.closing(response), self._words():
                refusal = self._error(response.status_code, response.read().decode("utf-8", "replace"))
            if isinstance(refusal, TooLarge | NoTools):
                raise refusal
            seconds = _told_to_wait(response.headers)
            if last or not _worth_a_retry(response) or (seconds or 0) > LONGEST_WAIT_SECONDS:
                raise _with_wait(refusal, seconds)
            self._wait(str(refusal), _backoff(attempt) if seconds is None else seconds)
        raise AssertionError("the last attempt returns or raises")

    def _wait(self, reason: str, seconds: float) -> None:
        if self.on_wait is not None:
            self.on_wait(reason, seconds)
        self._sleep(seconds)

    def _object(self, response: httpx2.Response) -> Json:
        if response.status_code != 200:
            raise self._error(response.status_code, response.text)
        try:
            found = response.json()
        except ValueError:
            found = None
        if not isinstance(found, dict):
            raise ProviderError(f"{self.base_url} does not answer like {self.title}. Check the address.")
        return found

    @contextlib.contextmanager
    def _words(self, *, streaming: bool = False) -> Iterator[None]:
        try:
            yield
        except httpx2.ConnectError as error:
            if fault := tls.certificate_fault(error, _TO_TRUST):
                raise Unreachable(f"The certificate of {self.title} at {self.base_url} {fault}") from None
            raise Unreachable(f"{self.title} cannot be reached at {self.base_url}. {self._advice()}") from None
        except httpx2.TimeoutException:
            if streaming:
                raise Unreachable(
                    f"{self.title} sent nothing for {READ_SECONDS / 60:.0f} minutes during its answer. Ask again."
                ) from None
            raise Unreachable(f"{self.title} did not answer in time at {self.base_url}. {self._advice()}") from None
        except (httpx2.InvalidURL, httpx2.UnsupportedProtocol):
            raise Unreachable(f"{self.base_url!r} is not an address. It must begin with https:// or http://.") from None
        except httpx2.RequestError as error:  # Also a compressed answer that is damaged.
            if streaming:
                raise AnswerCut(f"The connection to {self.title} broke during the answer. Ask again.") from error
            raise Unreachable(f"The connection to {self.title} broke: {error}. {self._advice()}") from error

    def _advice(self) -> str:
        return f"Start {self.title}, then ask again." if is_loopback(self.base_url) else "Check the network and proxy."

    def _error(self, status: int, body: str) -> ProviderError:
        message, kind, field = _explained(body)
        said = f": {message.rstrip('.')}." if message else f" with status {status}."
        if status in (401, 403) or kind in ("authentication_error", "permission_error"):
            return KeyRefused(f"{self.title} refuses the API key{said} Set a valid key and start again.")
        if status == 413 or is_too_large(message):
            return TooLarge(f"{self.title} refused the request{said}")
        if _NO_TOOLS.search(message):
            return NoTools(f"{self.title} refused the request{said}")
        # Inside a stream only the kind says it; the status was sent before.
        if status in RETRIED or (status == 200 and kind in _PASSING):
            return Busy(f"{self.title} cannot answer at the moment{said}")
        return Refused(f"{self.title} refused the request{said}", field=field)


def _has_status(event: Json) -> bool:
    return isinstance(event["error"], dict) and isinstance(event["error"].get("code"), int)


def _explained(body: str) -> tuple[str, str, str]:
    """The message, kind and field of an error body, in any of the providers' forms."""
    try:
        found: Any = json.loads(body)
    except ValueError:
        return " ".join(body.split())[:200], "", ""
    if isinstance(found, list) and found:
        found = found[0]
    error = found.get("error", found) if isinstance(found, dict) else found
    if isinstance(error, dict):
        kind = error.get("type") or error.get("status") or error.get("code") or ""
        return str(error.get("message") or ""), str(kind), str(error.get("param") or "")
    return str(error)[:500], "", ""


def _worth_a_retry(response: httpx2.Response) -> bool:
    told = response.headers.get("x-should-retry")
    return response.status_code in RETRIED if told is None else bool(told == "true")


def _told_to_wait(headers: httpx2.Headers) -> float | None:
    for name, unit in (("retry-after-ms", 1000.0), ("retry-after", 1.0)):
        with contextlib.suppress(KeyError, ValueError):
            return max(0.0, float(headers[name]) / unit)
    return None


def _with_wait(error: ProviderError, seconds: float | None) -> ProviderError:
    if seconds is None or not isinstance(error, Busy):
        return error
    return Busy(f"{error} Try again in {seconds:.0f} s.")


def _backoff(attempt: int) -> float:
    return min(8.0, 0.5 * 2.0**attempt) * random.uniform(0.75, 1.0)  # noqa: S311 - spreads retries
