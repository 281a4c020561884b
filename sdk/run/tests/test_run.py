"""`usher-run` with a fake server. `make sdk-rust` sets USHER_RUN; tests/cli/run.rs has the other tests."""

import base64
import os
import signal
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from usher_client import verify_token
from usher_client.testing import FakeUsher, eventually
from usher_kit import Cluster, built_usher

SHOW = ["--", "sh", "-c", "echo ${USHER_FINGERPRINT:-unset}"]
# Root can write to read-only files, unless it drops that capability.
OBEYING_PERMISSIONS = ["setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"] * (os.geteuid() == 0)


@pytest.fixture
def server():
    with FakeUsher(seat="activation") as fake:
        yield fake


def run(server, *arguments, verified=True, code=0, wrapper=(), **variables):
    root = ["--root", server.environment["USHER_ROOT"]] if verified else []
    command = [*wrapper, os.environ["USHER_RUN"], "--timeout", "1s", *root, *arguments, *SHOW]
    env = {"PATH": os.environ["PATH"], **server.environment, **variables}
    ended = subprocess.run(command, env=env, capture_output=True, text=True, timeout=120, check=False)
    assert ended.returncode == code, ended.stderr
    return ended


def test_the_command_starts_from_the_permit_and_an_sdk_inside_shares_the_activation(server):
    assert run(server).stdout == "unset\n"
    with server.cut_off():
        assert run(server).stderr == ""
    assert len(server.activations) == 1


def test_a_backend_can_verify_what_the_command_gets(server):
    token, chain = run(server, "--", "sh", "-c", "echo $USHER_SESSION_TOKEN $USHER_SESSION_CHAIN").stdout.split()
    assert verify_token(token, chain.split(","), cluster=server.cluster, product_file=server.product_file).activation


def test_a_chosen_fingerprint_reaches_the_command(server):
    assert run(server, "--hardware-id", "machine-of-the-test").stdout == "machine-of-the-test\n"
    assert server.requests[0].headers["usher-hardware"] == "chosen"


def test_without_a_root_no_permit_is_asked_for():
    with FakeUsher() as server:
        run(server, verified=False)
    assert not {"usher-protocol", "usher-hardware"} & set(server.requests[0].headers)


def test_a_slow_name_server_delays_only_a_start_that_has_nothing_stored(tmp_path):
    library = tmp_path / "slow_names.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_name("slow_names.c")], check=True)
    with FakeUsher(offline_start=True) as server:
        urls = ",".join(server.url.replace("127.0.0.1", f"{name}.example") for name in "ab")
        slow = {"USHER_URL": urls, "LD_PRELOAD": str(library)}
        assert run(server, **slow, LOOKUP_SECONDS="2").stdout, "the command has run"
        calls = len(server.requests)
        # If the start waited for these lookups, it would exceed the time limit of `run`.
        assert run(server, **slow, LOOKUP_SECONDS="600").stdout, "the command has run"
        assert len(server.requests) == calls


def test_a_command_that_is_too_new_does_not_start(server):
    server.plan.updates_until = 1_800_057_600  # 2027-01-16 00:00 UTC
    run(server, "--released", "2027-01-16")
    with server.cut_off():
        ended = run(server, "--released", "2027-01-17", code=1)
    assert (ended.stdout, "UPDATES_ENDED" in ended.stderr, "2027-01-16" in ended.stderr) == ("", True, True)


@pytest.fixture
def cores():
    with FakeUsher(seats=9, units={"cores": 4, "credits": 4}) as fake:
        yield fake


def start_waiting(server):
    command = [os.environ["USHER_RUN"], "--root", server.environment["USHER_ROOT"], "--use", "cores=2", "--wait", "10m"]
    env = {"PATH": os.environ["PATH"], **server.environment}
    return subprocess.Popen([*command, *SHOW], env=env, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


@pytest.mark.parametrize("verified", [True, False])
def test_the_request_names_the_units_and_the_project(cores, verified):
    run(cores, "--use", "Cores=2", "--use", "credits=1", "--project", "wing", verified=verified)
    request = cores.requests[0]
    assert (request.body["use"], request.headers["usher-project"]) == ({"cores": 2, "credits": 1}, "wing")


@pytest.mark.parametrize("use", ["cores", "cores=0", "cores=many", "_cores=1", "cores=1,Cores=2"])
def test_a_wrong_use_is_a_usage_error(cores, use):
    assert "use" in run(cores, "--use", use, code=64).stderr
    assert not cores.requests


def test_a_full_license_is_a_temporary_failure_with_use_or_wait(cores):
    with cores.seat(use={"cores": 4}, hardware_id="another-machine"):
        assert "UNIT_LIMIT_REACHED" in run(cores, "--use", "cores=1", code=75).stderr
        assert "USE_TOO_LARGE" in run(cores, "--use", "cores=5", "--wait", "1m", code=1).stderr
        cores.plan.seats = 1
        assert "SEAT_LIMIT_REACHED" in run(cores, code=1).stderr
        assert "at position 1 in the queue. Try again" in run(cores, "--wait", "1s", code=75).stderr
        assert cores.waiting == 0


@pytest.mark.parametrize(("has_queue", "notice"), [(True, "at position 1"), (False, "Fewer than 2 cores are free")])
def test_the_command_starts_when_its_units_are_free(cores, has_queue, notice):
    cores.plan.has_queue = has_queue
    with cores.seat(use={"cores": 3}):
        waiting = start_waiting(cores)
        assert notice in waiting.stderr.readline()
        waiting.send_signal(signal.SIGUSR1)
    assert (waiting.communicate(timeout=120)[1], waiting.returncode) == ("", 0)


def test_a_wait_survives_an_outage_at_its_start(cores):
    with cores.cut_off():
        run(cores, "--wait", "1s", code=75)
        waiting = start(cores, "--timeout", "1s", "--wait", "10m", "--", "true")
        with pytest.raises(subprocess.TimeoutExpired):
            waiting.wait(timeout=2)
    waiting.communicate(timeout=120)
    assert waiting.returncode == 0


def start(server, *arguments):
    # A shell starts background jobs with SIGINT and SIGQUIT ignored.
    command = ["env", "--default-signal", os.environ["USHER_RUN"], "--root", server.environment["USHER_ROOT"]]
    command += ["--use", "cores=1", *arguments]
    env = {"PATH": os.environ["PATH"], **server.environment}
    return subprocess.Popen(command, env=env, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)


HANDLER = """import signal, sys
signal.signal(int(sys.argv[1]), lambda *_: sys.exit(7))
print("ready", flush=True)
sys.stdin.read()"""


@pytest.mark.parametrize("name", ["INT", "QUIT", "USR1", "USR2", "ALRM", "XCPU", "PWR", "RTMIN"])
def test_a_signal_from_another_process_reaches_the_command(cores, name):
    number = getattr(signal, f"SIG{name}")
    with start(cores, "--", sys.executable, "-c", HANDLER, str(int(number))) as running:
        assert running.stdout.readline() == b"ready\n"
        running.send_signal(number)
        assert running.wait(timeout=60) == 7
    assert cores.requests[-1].path.endswith("/release")


def test_ctrl_c_releases_the_seat_and_ends_the_wrapper_by_its_signal(cores):
    terminal, other_end = os.openpty()
    command = [
        "setsid",
        "--ctty",
        os.environ["USHER_RUN"],
        "--use",
        "cores=1",
        "--",
        "sh",
        "-c",
        "echo ready; exec cat",
    ]
    env = {"PATH": os.environ["PATH"], **cores.environment}
    with subprocess.Popen(
        ["env", "--default-signal", *command], env=env, stdin=other_end, stdout=subprocess.PIPE
    ) as running:
        assert running.stdout.readline() == b"ready\n"
        os.write(terminal, b"\x03")
        assert running.wait(timeout=60) == -signal.SIGINT
    os.close(terminal)
    os.close(other_end)
    assert cores.requests[-1].path.endswith("/release")


def test_the_file_of_a_token_is_read_again_when_it_has_expired(cores, tmp_path):
    def token(ends):
        return "e30." + base64.urlsafe_b64encode(b'{"exp": %d}' % ends).decode().rstrip("=") + ".c2ln"

    file = tmp_path / "token"
    file.write_text(token(time.time() + 10))
    with cores.seat(use={"cores": 4}):
        running = start(cores, "--wait", "10m", "--jwt-token-file", file, "--", "true")
        eventually(lambda: cores.requests[-1].path.endswith("/wait"))
        file.write_text(fresh := token(4_000_000_000))
    running.communicate(timeout=120)
    assert fresh in str([request for request in cores.requests if request.path.endswith("/acquire")][-1].body)


def test_sigterm_releases_the_ticket(cores):
    with cores.seat(use={"cores": 3}):
        waiting = start_waiting(cores)
        eventually(lambda: cores.requests[-1].path.endswith("/wait"))
        waiting.terminate()
        assert (waiting.communicate(timeout=120)[0], waiting.returncode) == ("", 128 + signal.SIGTERM)
        assert cores.waiting == 0


@pytest.mark.parametrize("verified", [True, False])
def test_an_expired_token_in_a_variable_causes_a_warning(verified):
    claims = base64.urlsafe_b64encode(b'{"exp":1700000000}').decode()
    with FakeUsher() as server:
        server.refuse("TOKEN_INVALID", "acquire", times=1)
        told = run(server, verified=verified, USHER_JWT_TOKEN=f"e30.{claims}.c2ln").stderr.splitlines()
    assert [line for line in told if "--root" not in line] == [
        "warning: The token in USHER_JWT_TOKEN expired at 2023-11-14 22:13 UTC."
        " Trying the stored login, and then no token."
    ]


def test_a_warning_is_shown_once(cores):
    run(cores, "--use", "cores=1")
    (lock,) = cores.state_dir.glob("*.lock")
    lock.with_suffix(".json").write_text("damaged")
    (told,) = run(cores, "--use", "cores=1").stderr.splitlines()
    assert told.startswith(f"warning: The state file {lock.with_suffix('.json')} is not used")


@pytest.fixture
def closed_online():
    """A server that refuses a machine which has kept its token for an offline start."""
    with FakeUsher(offline_start=True) as fake:
        run(fake)
        fake.refuse("LICENSE_REVOKED", "acquire")
        yield fake


def test_a_token_that_a_refusal_cannot_delete_stays_with_a_warning(closed_online):
    folder = closed_online.state_dir
    (kept,) = folder.glob("*.kept")
    for path in (*folder.iterdir(), folder):
        path.chmod(0o500)
    told = run(closed_online, code=1, wrapper=OBEYING_PERMISSIONS).stderr
    assert told.count("cannot be deleted") == told.count(f"warning: The state file {kept} cannot be deleted") == 1
    with closed_online.cut_off():
        run(closed_online, wrapper=OBEYING_PERMISSIONS)


def test_a_refusal_without_a_root_leaves_the_kept_token(closed_online):
    assert "LICENSE_REVOKED" in run(closed_online, verified=False, code=1).stderr
    with closed_online.cut_off():
        run(closed_online, verified=False, code=1)
        run(closed_online)
    run(closed_online, code=1)
    with closed_online.cut_off():
        assert "refused a seat" in run(closed_online, code=1).stderr


COUNTER = """import select, signal, sys, os
for name in sys.argv[1:]:
    signal.signal(getattr(signal, name), lambda number, _: os.write(1, b"%d\\n" % number))
print("ready", flush=True)
# Python delays the handler of a signal that arrives just before a blocking call, until that call returns.
while not select.select([0], [], [], 0.05)[0]:
    pass"""


def test_each_signal_arrives_once_whether_it_is_sent_to_the_group_or_not(cores):
    names = ["SIGTERM", "SIGQUIT", "SIGUSR1", "SIGWINCH", "SIGTSTP", "SIGCONT"]
    with start(cores, "--", sys.executable, "-c", COUNTER, *names) as running:
        assert running.stdout.readline() == b"ready\n"
        for name in names[:3]:
            # The SIGWINCH after each signal proves that no duplicate of that signal is on its way.
            for send, sent in [(os.killpg, name), (os.kill, "SIGWINCH"), (os.kill, name), (os.kill, "SIGWINCH")]:
                send(running.pid, getattr(signal, sent))
                assert int(running.stdout.readline()) == getattr(signal, sent)
        for name in names[4:]:
            os.kill(running.pid, getattr(signal, name))
            assert int(running.stdout.readline()) == getattr(signal, name)
        assert running.communicate(timeout=60)[0] == b""
    assert running.returncode == 0


def test_usher_run_suspends_only_after_its_command_has(cores):
    def is_stopped(running):
        return os.waitid(os.P_PID, running.pid, os.WSTOPPED | os.WNOHANG) is not None

    with start(cores, "--", sys.executable, "-c", COUNTER, "SIGTSTP", "SIGUSR1") as running:
        assert running.stdout.readline() == b"ready\n"
        for number in (signal.SIGTSTP, signal.SIGUSR1):
            os.kill(running.pid, number)
            assert int(running.stdout.readline()) == number and not is_stopped(running)
        running.communicate(timeout=60)


def test_each_start_on_a_trial_says_how_many_days_are_left(server, tmp_path):
    (file := tmp_path / "product.json").write_text(server.product_file)
    for _ in range(2):
        told = run(server, "--product-file", file, verified=False, FAKE_USHER_STATE_DIR=str(tmp_path)).stderr
        assert "on a trial, with 14 days left. To use a license, set FAKE_USHER_LICENSE_KEY" in told
        assert "ignores the same variable without the prefix" in told


def test_the_command_inherits_ignored_signals_but_no_blocked_ones(cores):
    wrapper = ["env", "--default-signal", "--ignore-signal=HUP", "--block-signal=TERM"]
    show = ["--", "grep", "^Sig[BI]", "/proc/self/status"]
    command = [*wrapper, os.environ["USHER_RUN"], *show]
    env = {"PATH": os.environ["PATH"], **cores.environment}
    _, blocked, _, ignored = subprocess.check_output(command, env=env, text=True, timeout=120).split()
    # The C library reserves the signals 32 and 33.
    assert (int(blocked, 16), int(ignored, 16) % 2**31) == (0, 1 << signal.SIGHUP - 1)


def test_the_process_ids_of_another_namespace_are_not_used(cores):
    wrapper = ["unshare", "--user", "--map-root-user", "--pid", "--fork"]
    assert "/proc does not show" in run(cores, "--wait-children", wrapper=wrapper).stderr


def test_borrow_can_stay_in_the_command_during_the_trip(tmp_path):
    with Cluster(built_usher(), tmp_path / "cluster") as cluster:
        cluster.command("product", "create", "studio")
        cluster.command("plan", "create", "studio", "team", "--borrow-days", 14)
        sold = cluster.command("license", "create", "--plan", "studio:team", "--new-customer", "Ada")
        cluster.command("license", "rules", "self-borrow", sold["id"], 1)
        variables = {"USHER_LICENSE_KEY": sold["license_key"], "USHER_STATE_DIR": str(tmp_path / "state")}
        variables |= {"USHER_ROOT": str(cluster.root_file), "USHER_FINGERPRINT": "laptop-of-ada"}
        server = SimpleNamespace(environment={**variables, "USHER_URL": cluster.urls[0]})
        said = {run(server, "--borrow", "7").stderr for _ in range(2)}
        assert len(said) == 1 and "The seat is borrowed until" in said.pop()
        assert len(cluster.command("license", "loans", sold["id"])["items"]) == 1
        assert "was not extended" in run(server, "--borrow", "14", USHER_URL="http://127.0.0.1:9").stderr
