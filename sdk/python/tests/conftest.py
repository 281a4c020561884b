"""Shared fixtures: a clean environment, a server with a manual clock, and programs in separate processes."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
from typing import Any, Dict, Iterator, List, Mapping, Optional, Union

import pytest
from hypothesis import HealthCheck, settings

from usher_client import AsyncSeat, Seat, State
from usher_client._http import Response, Transport
from usher_client.testing import FakeUsher, ManualClock, eventually
from usher_client.testing.fixtures import fake_usher

__all__ = ["eventually", "fake_usher"]

# Hypothesis uses the same examples in each run, so a failure can be reproduced. It has no deadline, because a busy
# machine may be slow.
settings.register_profile(
    "usher", database=None, deadline=None, derandomize=True, suppress_health_check=[HealthCheck.too_slow]
)
settings.load_profile("usher")

# Much longer than necessary, so that a test fails only if a program hangs.
DEADLINE_SECONDS = 60.0

# Restore the SIGINT handler, because these tests send SIGINT. Shells start background programs with SIGINT ignored, and
# children inherit that.
signal.signal(signal.SIGINT, signal.default_int_handler)
# The warning about a fork with threads, which the client has. From Python 3.15 on, `os.fork` fails if this warning is
# an error.
FORKING_WITH_THREADS = "ignore:This process (pid="
_FOREIGN = (
    *("USHER_", "CODITECT_", "KUBERNETES_"),
    *("HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "NO_PROXY", "AUTO_PROXY", "SOCKS_PROXY"),
    *("SSL_CERT_", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE"),
)

IS_WINDOWS, IS_LINUX = sys.platform == "win32", sys.platform == "linux"
# The exit code after a KeyboardInterrupt.
INTERRUPTED = 0xC000013A if IS_WINDOWS else -signal.SIGINT
# These files start the real server, which does not run on Windows.
collect_ignore = ["test_borrowing.py", "test_demo.py", "test_node.py"] if IS_WINDOWS else []


def pytest_collection_modifyitems(config: pytest.Config, items: List[pytest.Item]) -> None:
    """Deselect the tests of other systems. They are not skipped, because CI treats a skip as a missing dependency."""
    markers = {"not_on_windows" if IS_WINDOWS else "only_on_windows", *([] if IS_LINUX else ["only_on_linux"])}
    config.hook.pytest_deselected(items=[item for item in items if any(map(item.get_closest_marker, markers))])
    items[:] = [item for item in items if not any(map(item.get_closest_marker, markers))]


@pytest.fixture(autouse=True)
def _clean_environment(monkeypatch: pytest.MonkeyPatch) -> None:
    """Remove settings of the machine that runs the tests."""
    for name in list(os.environ):
        if name.upper().startswith(_FOREIGN):
            monkeypatch.delenv(name)
    monkeypatch.setenv("USHER_FINGERPRINT", "machine-of-the-tests")


@pytest.fixture
def clock() -> ManualClock:
    return ManualClock()


@pytest.fixture
def server(clock: ManualClock) -> Iterator[FakeUsher]:
    """A server with two seats and the test's clock."""
    with FakeUsher(clock=clock, seats=2, entitlements={"gpu": True, "projects": 20, "edition": "studio"}) as fake:
        yield fake


@pytest.fixture
def whole_attempts(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give each attempt all of `timeout`. A short `acquire_timeout` prevents retries, but also cuts attempts to 1 s."""
    monkeypatch.setattr("usher_client._protocol.steps.Steps._attempt_seconds", lambda steps, _: steps._pace.timeout)


@pytest.fixture
def timeouts(monkeypatch: pytest.MonkeyPatch) -> List[float]:
    """Record the timeout of each call that a client makes. Tests compare these instead of measuring durations."""
    recorded: List[float] = []
    call = Transport.call

    def recording(
        self: Transport, index: int, method: str, path: str, body: Any, timeout: float, *more: Any, **named: Any
    ) -> Response:
        recorded.append(timeout)
        return call(self, index, method, path, body, timeout, *more, **named)

    monkeypatch.setattr(Transport, "call", recording)
    return recorded


def calls(fake: FakeUsher) -> List[str]:
    """Return the seat calls in the order of their arrival."""
    return [request.path.rsplit("/", 1)[-1] for request in fake.requests]


def beat(seat: Union[Seat, AsyncSeat], clock: ManualClock) -> None:
    """Move the clock to the next heartbeat, and wait for its answer."""
    before = seat._standing.allowance
    clock.advance(300)
    eventually(lambda: seat._standing.allowance is not before)


def state_of(seat: Union[Seat, AsyncSeat]) -> State:
    """Read the state through a function, because mypy assumes that an attribute keeps its value after a comparison."""
    return seat.state


_running: List[subprocess.Popen[str]] = []


@pytest.fixture(autouse=True)
def _no_program_outlives_its_test() -> Iterator[None]:
    yield
    while _running:
        process = _running.pop()
        process.kill()
        for stream in (process.stdin, process.stdout, process.stderr):
            if stream is not None:
                stream.close()
        process.wait()


class Program:
    """A customer's program in a separate process. It prints a line when it is ready.

    Its standard input ends when `end` is called, so a program may wait for that.
    """

    def __init__(self, source: str, env: Mapping[str, str], cwd: Optional[str] = None) -> None:
        variables: Dict[str, str] = {**os.environ, **env, "PYTHONUNBUFFERED": "1"}
        self.process = subprocess.Popen(
            [sys.executable, "-W", "error", "-W", FORKING_WITH_THREADS, "-c", source],
            env=variables,
            cwd=cwd,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        _running.append(self.process)

    def wait_ready(self) -> None:
        assert self.process.stdout is not None
        line = ""
        # Read byte by byte, because `communicate` would lose whatever a buffered reader has read after the line.
        while not line.endswith("\n"):
            byte = os.read(self.process.stdout.fileno(), 1)
            if not byte:
                break
            line += byte.decode("ascii")
        if line != "ready" + os.linesep:
            self.process.kill()
            raise AssertionError(f"the program said {line!r}; stderr: {self.process.communicate()[1]}")

    def signal(self, signum: int) -> None:
        self.process.send_signal(signum)

    def end(self, timeout: float = DEADLINE_SECONDS) -> tuple[int, str, str]:
        try:
            out, err = self.process.communicate(timeout=timeout)
        except subprocess.TimeoutExpired:
            self.process.kill()
            out, err = self.process.communicate()
            raise AssertionError(f"the program did not end; it said {out!r} and {err!r}") from None
        return self.process.returncode, out, err
