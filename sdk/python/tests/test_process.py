"""Real processes: however one ends, its seat is released in time."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any, Iterator, List, Set

import pytest

from tests.conftest import DEADLINE_SECONDS, INTERRUPTED, Program, calls, eventually
from usher_client.testing import FakeUsher

HOLD = """
import sys, time, usher_client
seat = usher_client.seat().acquire()
print("ready")
"""
# Sleep in short steps, because a signal that arrives just before a long sleep is handled only after it.
WAIT = "while True: time.sleep(0.05)"


@pytest.fixture
def realtime() -> Iterator[FakeUsher]:
    with FakeUsher(seats=10) as fake:
        yield fake


def ended(program: Program, server: FakeUsher) -> tuple[int, str]:
    program.wait_ready()
    assert server.seats_in_use == 1
    code, _, stderr = program.end()
    assert server.seats_in_use == 0
    return code, stderr


@pytest.mark.parametrize(
    ("ending", "code", "says"),
    [
        ("pass", 0, ""),
        ("sys.exit(3)", 3, ""),
        ("raise RuntimeError('in the application')", 1, "in the application"),
        ("raise KeyboardInterrupt", INTERRUPTED, "KeyboardInterrupt"),
    ],
)
def test_a_seat_is_released_when_the_process_exits(realtime: FakeUsher, ending: str, code: int, says: str) -> None:
    program = Program(HOLD + "sys.stdin.readline()\n" + ending, realtime.environment)
    found, stderr = ended(program, realtime)
    assert found == code
    assert says in stderr
    assert "usher" not in stderr


@pytest.mark.parametrize("ending", ["seat.release()", "pass"])
@pytest.mark.parametrize(("seconds", "printed"), [(0.1, "ACTIVE\nIDLE\n"), (3600, "")])
def test_the_exit_waits_briefly_for_callbacks(realtime: FakeUsher, ending: str, seconds: float, printed: str) -> None:
    source = f"""
import time, usher_client, usher_client._exit
usher_client._exit.EXIT_SECONDS = {DEADLINE_SECONDS if printed else 0.5}
seat = usher_client.seat(on_state=lambda change: time.sleep({seconds}) or print(change.state.name)).acquire()
{ending}
"""
    assert Program(source, realtime.environment).end()[:2] == (0, printed)


@pytest.mark.not_on_windows("it has no signals between processes")
def test_ctrl_c_releases_the_seat(realtime: FakeUsher) -> None:
    program = Program(HOLD + WAIT, realtime.environment)
    program.wait_ready()
    program.signal(signal.SIGINT)
    program.end()
    assert realtime.seats_in_use == 0


@pytest.mark.not_on_windows("it has no signals between processes")
def test_exit_on_sigterm_releases_the_seat(realtime: FakeUsher) -> None:
    source = HOLD.replace("seat = ", "usher_client.exit_on_sigterm(); seat = ") + WAIT
    program = Program(source, realtime.environment)
    program.wait_ready()
    program.signal(signal.SIGTERM)
    assert program.end()[0] == 143
    assert realtime.seats_in_use == 0


@pytest.mark.not_on_windows("it replaces the calls of Windows")
def test_on_windows_the_seats_are_released_when_the_console_closes(
    realtime: FakeUsher, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The Windows calls are mocked, because they exist only there."""
    import ctypes
    from types import SimpleNamespace

    import usher_client

    handlers: List[Any] = []
    kernel = SimpleNamespace(SetConsoleCtrlHandler=lambda handler, _: handlers.append(handler))
    monkeypatch.setattr("sys.platform", "win32")
    monkeypatch.setattr(signal, "SIGBREAK", signal.SIGUSR2, raising=False)
    monkeypatch.setattr(ctypes, "WINFUNCTYPE", lambda *_: lambda function: function, raising=False)
    monkeypatch.setattr(ctypes, "windll", SimpleNamespace(kernel32=kernel), raising=False)
    monkeypatch.setattr("usher_client._exit._console_handler", None)
    try:
        assert usher_client.exit_on_sigterm() is True
        with pytest.raises(SystemExit):
            signal.raise_signal(signal.SIGUSR2)
    finally:
        signal.signal(signal.SIGUSR2, signal.SIG_DFL)
    monkeypatch.setattr("sys.platform", "linux")
    realtime.seat().acquire()
    handlers[0](0)
    assert realtime.seats_in_use == 1
    handlers[0](2)
    assert realtime.seats_in_use == 0


@pytest.mark.not_on_windows("it has no signals between processes")
def test_exit_on_sigterm_keeps_the_applications_handler() -> None:
    import usher_client

    previous = signal.signal(signal.SIGTERM, lambda signum, frame: None)
    try:
        assert usher_client.exit_on_sigterm() is False
    finally:
        signal.signal(signal.SIGTERM, previous)


def test_no_signal_handler_is_installed_by_default(realtime: FakeUsher) -> None:
    before = [signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)]
    with realtime.seat():
        assert [signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)] == before


def test_the_next_process_takes_over_the_seat_of_a_killed_one(realtime: FakeUsher) -> None:
    program = Program(HOLD + WAIT, realtime.environment)
    program.wait_ready()
    program.process.kill()
    program.end()
    assert realtime.seats_in_use == 1
    left_behind = realtime.sessions[0].session_id
    successor = Program(HOLD, realtime.environment)
    successor.wait_ready()
    successor.end()
    acquires = [request.body for request in realtime.requests if request.path.endswith("acquire")]
    assert acquires[1]["replaces"] == left_behind
    assert realtime.sessions == []


@pytest.mark.not_on_windows("it has no flock")
def test_without_locks_two_processes_do_not_take_each_others_sessions(realtime: FakeUsher) -> None:
    no_locks = "import fcntl\ndef flock(*_): raise OSError(37, 'No locks available')\nfcntl.flock = flock\n"
    programs = [Program(no_locks + HOLD + "sys.stdin.readline()", realtime.environment) for _ in range(3)]
    for program in programs:
        program.wait_ready()
    assert len(realtime.sessions) == 3
    assert len({session.client["instance"] for session in realtime.sessions}) == 3
    for program in programs:
        assert program.end()[0] == 0
    assert not any("replaces" in request.body for request in realtime.requests)
    assert realtime.sessions == []


def test_a_server_that_does_not_answer_delays_the_exit_by_two_seconds_at_most(realtime: FakeUsher) -> None:
    prints_its_waits = """
from usher_client._engine import Engine
wait = Engine.wait_released
Engine.wait_released = lambda engine, seconds: print(seconds) or wait(engine, seconds)
# The time that is left does not depend on the speed of the machine.
import types, usher_client._exit
usher_client._exit.time = types.SimpleNamespace(monotonic=lambda: 0.0)
"""
    program = Program(prints_its_waits + HOLD + "sys.stdin.readline()", realtime.environment)
    program.wait_ready()
    realtime.latency_seconds = 2 * DEADLINE_SECONDS
    assert program.end()[:2] == (0, "2.0\n")
    assert realtime.seats_in_use == 1


def test_many_seats_are_released_at_the_same_time(monkeypatch: pytest.MonkeyPatch) -> None:
    source = """
import usher_client, usher_client._exit, time
usher_client._exit.EXIT_SECONDS = 30.0
seats = [usher_client.seat(hardware_id=f"machine-{n}").acquire() for n in range(5)]
print("ready")
"""
    all_five, respond = threading.Barrier(5, timeout=DEADLINE_SECONDS), FakeUsher._respond

    def release_when_all_have_asked(fake: FakeUsher, request: Any) -> Any:
        if request.path.endswith("release"):
            all_five.wait()
        return respond(fake, request)

    monkeypatch.setattr(FakeUsher, "_respond", release_when_all_have_asked)
    with FakeUsher(seats=5) as server:
        program = Program(source + "import sys; sys.stdin.readline()", server.environment)
        program.wait_ready()
        assert server.seats_in_use == 5
        program.end()
        assert server.seats_in_use == 0


FORK = (
    HOLD
    + """
import os, threading
child = os.fork()
if child == 0:
    names = [thread.name for thread in threading.enumerate()]
    print(seat.state.value, seat.entitlement("gpu"), "usher-heartbeat" in names)
    {in_child}
    sys.exit(0)
os.waitpid(child, 0)
print(seat.state.value)
"""
)


@pytest.mark.not_on_windows("it has no fork")
@pytest.mark.parametrize("in_child", ["pass", "seat.release()", "seat.__exit__(None, None, None)"])
def test_a_forked_child_holds_no_seat_and_does_not_release_the_parents(realtime: FakeUsher, in_child: str) -> None:
    program = Program(FORK.replace("{in_child}", in_child), realtime.environment)
    program.wait_ready()
    code, out, stderr = program.end()
    assert (code, out, stderr) == (0, "idle None False\nactive\n", "")
    assert calls(realtime) == ["acquire", "release"]


@pytest.mark.not_on_windows("it has no fork")
def test_a_forked_child_may_acquire_a_separate_seat(realtime: FakeUsher) -> None:
    in_child = "mine = usher_client.seat().acquire(); print(mine.state.value, len(sys.argv))"
    program = Program(FORK.replace("{in_child}", in_child), realtime.environment)
    program.wait_ready()
    code, out, stderr = program.end()
    assert (code, out, stderr) == (0, "idle None False\nactive 1\nactive\n", "")
    assert calls(realtime) == ["acquire", "acquire", "release", "release"]
    acquires = [request.body for request in realtime.requests if request.path.endswith("acquire")]
    assert "replaces" not in acquires[1], "the parent lives"


@pytest.mark.not_on_windows("it has no fork")
def test_a_fork_waits_for_a_log_line_that_the_client_is_writing(realtime: FakeUsher) -> None:
    source = """
import logging, os, threading, time, usher_client
stream_lock, writing = threading.Lock(), threading.Event()

class Slow(logging.Handler):
    def emit(self, record):
        with stream_lock:
            writing.set()
            time.sleep(0.1)

logging.basicConfig(level="INFO", handlers=[Slow()])
with usher_client.seat():
    writing.wait()
    if os.fork() == 0:
        os._exit(stream_lock.locked())
    print(os.wait()[1])
"""
    assert Program(source, realtime.environment).end() == (0, "0\n", "")


@pytest.mark.not_on_windows("it has no fork")
def test_a_child_forked_during_an_acquire_can_acquire(realtime: FakeUsher) -> None:
    source = """
import os, threading, usher_client
seat = usher_client.seat()
stop, inside, go_on = seat._stop, threading.Event(), threading.Event()

def held_up(budget):
    inside.set()
    go_on.wait()
    stop(budget)

seat._stop = held_up
acquiring = threading.Thread(target=seat.acquire)
acquiring.start()
inside.wait()
child = os.fork()
if child == 0:
    seat._stop = stop
    print(seat.acquire().state.value)
    seat.release()
    os._exit(0)
os.waitpid(child, 0)
go_on.set()
acquiring.join()
print("ready")
"""
    program = Program(
        source.replace("print(seat", "os.write(2, seat").replace(".value)", ".value.encode())"), realtime.environment
    )
    program.wait_ready()
    assert program.end() == (0, "", "active")
    assert calls(realtime) == ["acquire", "release", "acquire", "release"]


def test_processes_that_start_together_do_not_tear_the_state_file(realtime: FakeUsher) -> None:
    source = """
import usher_client
for _ in range(5):
    with usher_client.seat() as seat:
        assert seat.state.value == "active"
print("ready")
"""
    programs = [Program(source, realtime.environment) for _ in range(4)]
    for program in programs:
        program.wait_ready()
        assert program.end()[::2] == (0, "")
    assert realtime.sessions == []
    assert not list(realtime.state_dir.glob("*.json"))


@pytest.mark.only_on_linux("other systems' file names are text")
def test_a_script_name_with_odd_bytes_gets_a_seat(realtime: FakeUsher, tmp_path: Path) -> None:
    script = tmp_path / os.fsdecode(b"re\xffnder\n.py")
    script.write_text("import usher_client\nwith usher_client.seat() as seat: print(seat.state.value)")
    env = {**os.environ, **realtime.environment}
    done = subprocess.run([sys.executable, script], env=env, capture_output=True, text=True, check=False)
    assert (done.stdout, done.stderr) == ("active\n", "")
    assert realtime.requests[0].body["client"]["app"] == "re\ufffdnder\ufffd.py"


@pytest.mark.parametrize(
    ("source", "also"),
    [
        ("import usher_client", {"cryptography", "ssl", "http.client", "dataclasses", "ctypes", "platform"}),
        ("import usher_client; usher_client.seat().acquire()", set()),
    ],
)
def test_the_sdk_loads_only_what_is_used(realtime: FakeUsher, source: str, also: Set[str]) -> None:
    slow = {"asyncio", "multiprocessing", "http.server", "pytest", "unittest", "requests", "httpx", *also}
    slow |= {f"usher_client.{name}" for name in ("_login", "_borrowing", "_loans", "_doctor", "_meters", "compat")}
    # On Python 3.14, `logging` loads `dataclasses`.
    before = f"import logging, sys; slow = {slow} - set(sys.modules)"
    program = Program(f"{before}; {source}; print(sorted(slow & set(sys.modules)))", realtime.environment)
    assert program.end() == (0, "[]\n", "")


def test_a_start_from_a_permit_loads_nothing_for_the_network() -> None:
    unneeded = {"ssl", "http.client", "urllib.request", "email", "tempfile", "random"}
    source = f"import sys, usher_client; usher_client.seat().acquire(); print(sorted({unneeded} & set(sys.modules)))"
    with FakeUsher(seat="activation") as server:
        assert "'ssl'" in Program(source, server.environment).end()[1]
        assert Program(source, server.environment).end() == (0, "[]\n", "")


WITHOUT_SSL = """
import sys, usher_client

seat = usher_client.seat().acquire()
sys.modules["ssl"] = None
try:
    seat.refresh()
except usher_client.ConnectionFailed as error:
    print(error.retryable)
del sys.modules["ssl"]
seat.refresh()
"""


def test_a_failed_import_of_ssl_counts_as_a_missed_check() -> None:
    with FakeUsher(seat="activation") as server:
        Program("import usher_client; usher_client.seat().acquire()", server.environment).end()
        assert Program(WITHOUT_SSL, server.environment).end()[:2] == (0, "True\n")
        assert len(server.requests) == 2


FORK_DURING_IMPORT = """
import os, sys, threading, time
from usher_client._network import ssl

def slowly(event, arguments):
    if event == "import" and arguments[0] == "_ssl":
        begun.set()
        time.sleep(0.3)

begun = threading.Event()
sys.addaudithook(slowly)
threading.Thread(target=lambda: ssl.SSLError).start()
begun.wait()
if os.fork() == 0:
    print(ssl.SSLError.__name__, flush=True)
    os._exit(0)
os.wait()
"""


@pytest.mark.skipif(not hasattr(os, "fork"), reason="needs fork")
def test_a_child_can_call_although_its_parent_was_importing_the_network() -> None:
    assert Program(FORK_DURING_IMPORT, {}).end()[:2] == (0, "SSLError\n")


UNGUARDED_IMPORTS = """
import sys, threading, usher_client
from usher_client import _network

def watch(event, arguments):
    if event == "import" and threading.current_thread() is not threading.main_thread():
        if not _network.importing._is_owned():
            print(arguments[0])

sys.addaudithook(watch)
with usher_client.seat() as seat:
    seat.refresh()
    seat.spend("pages", 1)
"""


@pytest.mark.parametrize("seat", ["floating", "activation"])
def test_a_fork_waits_for_every_import_of_a_background_thread(seat: Any, tmp_path: Path) -> None:
    with FakeUsher(seat=seat, tls=True, meters={"pages": 10}) as server:
        added = tmp_path / "company.pem"
        added.write_text(Path(server.environment["USHER_CACERT"]).read_text(encoding="ascii"), encoding="utf-16")
        variables = {**server.environment, "USHER_CACERT": "", "SSL_CERT_FILE": str(added)}
        for more in ({}, {}, {"USHER_STATE_DIR": os.devnull}):
            assert Program(UNGUARDED_IMPORTS, {**variables, **more}).end()[:2] == (0, "")


WORKERS = """
import multiprocessing, threading, usher_client

def hold():
    usher_client.seat().acquire()

def hold_for_a_thread():
    seat = usher_client.seat().acquire()
    threading.Thread(target=lambda: threading.main_thread().join() or print(seat.state.value)).start()

forking = multiprocessing.get_context("fork")
"""


@pytest.mark.not_on_windows("it has no fork")
@pytest.mark.parametrize(
    ("work", "prints"),
    [
        ("pool = forking.Pool(2, initializer=hold); pool.map(abs, [1, 2]); pool.close(); pool.join()", ""),
        ("forking.Process(target=hold_for_a_thread).start()", "active\n"),
    ],
)
def test_a_forked_worker_releases_its_seat_after_its_threads(realtime: FakeUsher, work: str, prints: str) -> None:
    assert Program(WORKERS + work, realtime.environment).end() == (0, prints, "")
    assert calls(realtime).count("release") == calls(realtime).count("acquire") > 0
    assert realtime.sessions == []


@pytest.mark.not_on_windows("it has no fork")
def test_a_double_forked_daemon_can_hold_a_seat(realtime: FakeUsher) -> None:
    source = """
import os, sys, time
if os.fork():
    os._exit(0)
os.setsid()
if os.fork():
    os._exit(0)
import usher_client
with usher_client.seat():
    pass
"""
    subprocess.run([sys.executable, "-c", source], env={**os.environ, **realtime.environment}, check=True)
    eventually(lambda: calls(realtime) == ["acquire", "release"])


@pytest.mark.not_on_windows("gevent is for servers on Unix")
@pytest.mark.parametrize(
    ("patch", "work"),
    [("", "gevent.get_hub().threadpool.apply(solve)"), ("thread=False", "solve()")],
)
def test_under_gevent_the_readmes_advice_keeps_the_heartbeats(patch: str, work: str) -> None:
    source = f"""
import os
read = os.read
import gevent.monkey
gevent.monkey.patch_all({patch})
import usher_client

def solve():
    print("ready")
    read(0, 1)

with usher_client.seat():
    {work}
"""
    with FakeUsher(heartbeat_seconds=1) as server:
        program = Program(source, server.environment)
        program.wait_ready()
        before = calls(server).count("heartbeat")
        eventually(lambda: calls(server).count("heartbeat") > before)
        assert program.end() == (0, "", "")
        assert server.sessions == []
