"""Borrowing with a real node. Applications get an address at which nothing listens."""

from __future__ import annotations

import json
import socket
import time
from dataclasses import replace
from pathlib import Path
from typing import Any, Iterator, List, Optional

import pytest

import usher_client
from tests.conftest import eventually, state_of
from tests.node import BINARY, RealNode
from usher_client import (
    Borrowing,
    ClockTampered,
    ConfigurationError,
    ConnectionFailed,
    Seat,
    SeatLimitReached,
    SignatureInvalid,
    State,
    StateChange,
)
from usher_client.__main__ import EXIT_FAILED, EXIT_OK, main
from usher_client._hardware import Hardware
from usher_client._store import Store
from usher_client.testing import ManualClock

pytestmark = pytest.mark.skipif(not BINARY.exists(), reason=f"{BINARY} was not built; USHER_BINARY names another one")


class Laptop:
    """A machine, and a license with one seat."""

    def __init__(self, node: RealNode, folder: Path, unreachable: str) -> None:
        self.node, self.folder, self.unreachable = node, folder, unreachable
        self.key = node.license("--seats", "1", "--entitlement", "usher.borrow_days=7", "--entitlement", "gpu")

    def file(self, until: str = "2d", borrowing: Optional[Borrowing] = None) -> Path:
        """Borrow a seat, with a request that a mail program has wrapped and PowerShell has saved."""
        text, request, out = (
            (borrowing or Borrowing()).request(),
            self.folder / "request",
            self.folder / f"{until}.loan",
        )
        request.write_text(f"{text[:70]}\r\n{text[70:]}\r\n", encoding="utf-16")
        self.node.usher("license", "borrow", self.key, "--request", str(request), "--until", until, "--out", str(out))
        return out

    def offline(self, **more: Any) -> Seat:
        return usher_client.seat(url=self.unreachable, acquire_timeout=0.001, **more)

    def loans(self) -> List[str]:
        return [loan["session"] for loan in self.node.usher("license", "loans", self.key)["items"]]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RealNode]:
    with RealNode(tmp_path_factory.mktemp("node")) as started:
        yield started


@pytest.fixture
def laptop(node: RealNode, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Laptop]:
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        made = Laptop(node, tmp_path, f"http://127.0.0.1:{closed.getsockname()[1]}")
        for name, value in {**node.environment(made.key), "USHER_STATE_DIR": str(tmp_path / "state")}.items():
            monkeypatch.setenv(name, value)
        yield made


def test_a_machine_runs_offline_until_it_returns_the_seat(laptop: Laptop, capsys: pytest.CaptureFixture[str]) -> None:
    file = laptop.file()
    for _ in range(2):
        assert main(["borrow", "import", str(file)]) == EXIT_OK
        with laptop.offline() as seat, laptop.offline() as second:
            assert (seat.state, second.state, seat.entitlement("gpu")) == (State.ACTIVE, State.ACTIVE, True)
            assert laptop.loans() == [seat.session]
    with pytest.raises(SeatLimitReached):
        usher_client.seat(hardware_id="another-machine").acquire()

    assert main(["borrow", "return", "--send", "--url", laptop.unreachable]) == EXIT_FAILED
    assert "not free yet" in capsys.readouterr().err
    with pytest.raises(ConnectionFailed):
        laptop.offline().acquire()
    assert main(["borrow", "return"]) == EXIT_OK
    laptop.node.usher("license", "return", capsys.readouterr().out)
    usher_client.seat(hardware_id="another-machine").acquire().release()
    Borrowing().request()
    with pytest.raises(ConfigurationError, match="cannot be imported again"):
        Borrowing().import_file(file)


@pytest.mark.parametrize(("variable", "value"), [("all_proxy", "socks://127.0.0.1:9/"), ("USHER_CACERT", "none.pem")])
def test_a_loan_needs_no_network_settings(
    laptop: Laptop, monkeypatch: pytest.MonkeyPatch, variable: str, value: str
) -> None:
    file = laptop.file()
    with monkeypatch.context() as patch:
        patch.setenv(variable, value)
        seat = usher_client.seat(url="https://license.example")
        with pytest.raises(ConfigurationError, match=variable.upper()):
            seat.acquire()
        Borrowing().import_file(file)
        with seat:
            assert seat.state is State.ACTIVE


def test_a_running_application_loses_a_returned_seat(laptop: Laptop) -> None:
    Borrowing().import_file(laptop.file())
    clock = ManualClock()
    with laptop.offline(clock=clock) as seat:
        assert main(["borrow", "return", "--send"]) == EXIT_OK
        clock.advance(21)
        eventually(lambda: seat.state is State.LOST)
    assert laptop.loans() == []


def test_a_second_loan_extends_the_first_and_both_are_returned(laptop: Laptop) -> None:
    clock, lost = ManualClock(), list[StateChange]()
    Borrowing(clock=clock).import_file(laptop.file("1d"))
    with laptop.offline(clock=clock, on_lost=lost.append) as seat:
        later = Borrowing(clock=clock).import_file(laptop.file("5d"))
        clock.advance(hours=25)
        eventually(lambda: seat.session == later.session)
        assert (seat.state, lost) == (State.ACTIVE, [])
    # The server does not know the code of this request.
    Borrowing().request()
    laptop.node.usher("license", "return", "\n".join(Borrowing().give_back()))
    assert (laptop.loans(), Borrowing().current()) == ([], None)


def test_a_loan_with_a_damaged_token_can_still_be_returned(laptop: Laptop) -> None:
    file = laptop.file("1d")
    Borrowing().import_file(file)
    for stored in (laptop.folder / "state").glob("[0-9a-f]*.json"):
        stored.write_text("{}")
    with pytest.raises(ConfigurationError, match="Return it"):
        Borrowing().import_file(file)
    Borrowing().import_file(laptop.file("2d"))
    assert [Borrowing.send(code) for code in Borrowing().give_back()] == [True, True]


def test_the_loan_ends_on_its_date_and_a_clock_that_is_set_back_gains_nothing(laptop: Laptop) -> None:
    file = laptop.file()
    Borrowing().import_file(file)
    clock, lost = ManualClock(), list[StateChange]()
    clock.reboot(off_seconds=47 * 3600)
    laptop.offline(clock=clock).acquire().release()
    clock.set_wall(clock.true - 47 * 3600)
    Borrowing(clock=clock).import_file(file)
    with laptop.offline(clock=clock, on_lost=lost.append):
        clock.advance(hours=1)
        eventually(lambda: len(lost) == 1)
    with pytest.raises(ClockTampered, match="borrowed seat was valid until"):
        laptop.offline(clock=clock).acquire()


@pytest.mark.parametrize("product", [None, "coditect"])
def test_a_loan_survives_the_replacement_of_an_imported_key(
    laptop: Laptop, monkeypatch: pytest.MonkeyPatch, product: str
) -> None:
    monkeypatch.delenv("USHER_FINGERPRINT")
    monkeypatch.setattr(Hardware, "read", lambda root: Hardware(machine_id="3d1219c7c4c5404aaa1f6d2a48adfda4"))
    # The request and the token do not depend on the key, so the server need not know this one.
    imported = Borrowing("5D1E4C97-B72A4E69-A11BF6C4-AF6517E8", product=product)
    loan = imported.import_file(laptop.file(borrowing=imported))
    for key in ("5D1E4C97-B72A4E69-A11BF6C4-AF6517E8", laptop.key):
        with laptop.offline(license_key=key, product=product) as seat:
            assert seat.session == loan.session
    assert [Borrowing.send(code) for code in Borrowing(product=product).give_back()] == [True]
    assert Borrowing("5D1E4C97-B72A4E69-A11BF6C4-AF6517E8", product=product).current() is None


def test_a_return_code_goes_to_the_server_of_the_product_file(laptop: Laptop, monkeypatch: pytest.MonkeyPatch) -> None:
    product_file = json.dumps(laptop.node.usher("product", "file", "coditect"))
    monkeypatch.delenv("USHER_URL")
    borrowing = Borrowing(laptop.key, product_file=product_file)
    borrowing.import_file(laptop.file(borrowing=borrowing))
    assert [borrowing.send(code) for code in borrowing.give_back()] == [True]


def test_imported_keys_with_one_prefix_find_the_loans_of_two_products_in_turn(laptop: Laptop) -> None:
    first = Borrowing("SHOP-0001-AAAA")
    first.import_file(laptop.file(borrowing=first))
    assert [Borrowing.send(code) for code in first.give_back()] == [True]
    laptop.node.usher("product", "create", "atlas", "--name", "Atlas", "--key-prefix", "ATLAS")
    laptop.node.usher("plan", "create", "atlas", "field", "--seats", "1", "--entitlement", "usher.borrow_days=7")
    laptop.key = laptop.node.usher("license", "create", "--plan", "atlas:field", "--customer", "C1")["license_key"]
    second = Borrowing("SHOP-0002-BBBB")
    loan = second.import_file(laptop.file("3d", borrowing=second))
    assert Borrowing("SHOP-0002-BBBB").current() == loan


def test_a_connected_application_gets_an_ordinary_seat_when_the_loan_ends(laptop: Laptop) -> None:
    file = laptop.file()
    clock, lost = ManualClock(), list[StateChange]()
    loan = Borrowing(clock=clock).import_file(file)
    with usher_client.seat(clock=clock, on_lost=lost.append) as seat:
        assert (seat.session, seat.last_contact) == (loan.session, None)
        assert loan.until is not None
        clock.advance(loan.until.timestamp() - clock.true - 20)
        eventually(lambda: seat.session != loan.session)
        assert (state_of(seat), lost) == (State.ACTIVE, [])


def test_a_file_is_refused_on_another_machine_with_a_wrong_clock_or_damaged(laptop: Laptop, clock: ManualClock) -> None:
    file = laptop.file()
    with pytest.raises(SignatureInvalid, match="another machine"):
        Borrowing(hardware_id="another-machine").import_file(file)
    with pytest.raises(ClockTampered):
        Borrowing(clock=ManualClock(clock.true - 86_400)).import_file(file)
    with pytest.raises(ConfigurationError, match="loan ended"):
        Borrowing(clock=ManualClock(clock.true + 3 * 86_400)).import_file(file)
    text = file.read_text()
    file.write_text(text[:-50])
    with pytest.raises(ConfigurationError, match="incomplete"):
        Borrowing().import_file(file)
    file.write_text(json.dumps({**json.loads(text), "expires_at": "9999-01-01T00:00:00Z"}), encoding="utf-16")
    loan = Borrowing().import_file(file)
    assert loan.until is not None
    assert loan.until.year < 9999
    laptop.node.usher("license", "write-off", loan.session, "--reason", "stolen")
    assert laptop.loans() == []


def test_a_high_water_mark_just_saved_by_another_program_is_not_a_reboot(
    laptop: Laptop, clock: ManualClock, monkeypatch: pytest.MonkeyPatch
) -> None:
    file, load = laptop.file(), Store.load
    clock.advance(40 * 86_400)
    clock.set_wall(time.time())
    loan = Borrowing(clock=clock).import_file(file)

    def after_another_program(store: Store, *arguments: Any) -> Any:
        record = load(store, *arguments)
        if record is not None:
            clock.advance(1)
            store.save(replace(record, high_water_mark=record.high_water_mark.advanced(clock.now())))
        return load(store, *arguments)

    monkeypatch.setattr(Store, "load", after_another_program)
    assert Borrowing(clock=clock).import_file(file) == loan
    with laptop.offline(clock=clock) as seat:
        assert seat.session == loan.session
