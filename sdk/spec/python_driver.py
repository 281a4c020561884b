"""The Python SDK's driver for the conformance cases. README.md describes the commands."""

from __future__ import annotations

import json
import logging
import queue
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, wait
from datetime import date, datetime
from typing import Any

import usher_client
from usher_client import _parts
from usher_client._clock import Reading

Json = dict[str, Any]
DETAILS = ("code", "message", "retryable", "limit", "in_use", "retry_after", "explanation_url", "renewal_url")
FOR_DIALOGS = ("action", "user_message")
OF_LICENSE = ("id", "product", "plan", "plan_name", "licensee", "seats", "seats_in_use", "key_hint")
OF_UNITS = ("unit", "wanted", "rule", "position")


class Clock:
    """A manual clock. Unlike `ManualClock`, it starts at any reading, so that several programs can share a machine."""

    def __init__(self, reading: Reading) -> None:
        self._reading = reading
        self._waiting: set[threading.Condition] = set()

    def now(self) -> Reading:
        return self._reading

    def wait(self, condition: threading.Condition, seconds: float) -> None:
        # The first wait on a condition returns immediately, because the clock may have moved before the condition was
        # registered.
        if condition in self._waiting and seconds > 0:
            condition.wait()
        self._waiting.add(condition)

    def move(self, wall: float, boot: float) -> None:
        self._reading = Reading(wall, boot, self._reading.boot_id)
        for condition in list(self._waiting):
            with condition:
                condition.notify_all()


class Driver:
    """Each method `do_NAME` is a command."""

    # Each attribute is set by a command that must run before the attribute is used.
    clock: Clock
    seat: usher_client.Seat
    events: queue.SimpleQueue[usher_client.StateChange]
    pending: Future[Any]
    positions: queue.SimpleQueue[int]
    reservation: usher_client.Reservation

    def __init__(self) -> None:
        self.options: Json = {}
        self.blocks: list[Any] = []
        self.addresses: queue.SimpleQueue[str] = queue.SimpleQueue()

    def only(self, *names: str) -> Json:
        return {name: self.options[name] for name in names if name in self.options}

    def borrowing(self) -> usher_client.Borrowing:
        return usher_client.Borrowing(**self.options)

    def do_set(self, name: str, value: str) -> None:
        if name in ("keep_key", "all_accounts"):
            self.options[name] = value == "true"
        elif name == "use":
            self.options[name] = {one.split("=")[0]: int(one.split("=")[1]) for one in value.split(",") if one}
        else:
            self.options[name] = float(value) if name.endswith(("timeout", "wait")) else value or None

    def do_hardware(self, *ids: str) -> None:
        # Do what `usher_client.testing.hardware` does, because importing that package would slow the start of every
        # case.
        system, board, adapter = (None if one == "-" else one for one in ids)
        _parts.ids_of_test = (system, board, adapter)

    def do_clock(self, wall: str, boot: str, boot_id: str) -> None:
        self.options["clock"] = self.clock = Clock(Reading(float(wall), float(boot), boot_id))

    def do_advance(self, seconds: str) -> None:
        self.clock.move(self.clock.now().wall + float(seconds), self.clock.now().boot + float(seconds))

    def do_wall(self, wall: str) -> None:
        self.clock.move(float(wall), self.clock.now().boot)

    def do_acquire(self) -> None:
        self.do_start()
        self.pending.result()

    def do_start(self) -> None:
        if hasattr(self, "seat"):
            self.seat.release()
        self.events, self.positions = queue.SimpleQueue(), queue.SimpleQueue()
        self.seat = usher_client.seat(**self.options, on_state=self.events.put, on_position=self.positions.put)
        self.pending = in_background(self.seat.acquire)

    def do_wait(self, seconds: str) -> Json:
        return {"started": bool(wait([self.pending], float(seconds)).done and self.pending.result())}

    def do_position(self, seconds: str) -> Json:
        try:
            return {"position": self.positions.get(timeout=float(seconds))}
        except queue.Empty:
            return {}

    def do_cancel(self) -> None:
        self.seat.release()

    def do_state(self) -> Json:
        seat = self.seat
        state, license_ = seat.state, seat.license
        return {
            "state": state.value,
            "reason": described(seat.reason),
            "entitlements": dict(seat.entitlements),
            "units": dict(seat.units),
            "meters": seat.meters,
            "session": seat.session,
            "hardware_id": seat.hardware_id,
            "last_contact": timestamp(seat.last_contact),
            "license": license_
            and {
                **{name: getattr(license_, name) for name in OF_LICENSE},
                "updates_until": day(license_.updates_until),
            },
            "warnings": seat.warnings,
            **{name: getattr(seat, name) for name in ("activation", "trial", "days_left", "overdue", "renewal_url")},
            "updates_until": timestamp(seat.updates_until),
            "clock_set_back": seat.clock_set_back,
            "offline_until": timestamp(seat.offline_until),
        }

    def do_refresh(self) -> None:
        self.seat.refresh()

    def do_check(self) -> None:
        self.seat.check()

    def do_work(self) -> None:
        block = self.seat.working()
        block.__enter__()
        self.blocks.append(block)

    def do_rest(self) -> None:
        self.blocks.pop().__exit__()

    def do_borrow(self, days: str) -> Json:
        loan = self.seat.borrow(int(days))
        return {"session": loan.session, "unavailable_meters": loan.unavailable_meters}

    def do_allows(self, name: str) -> Json:
        return {"allows": self.seat.allows(name)}

    def do_spend(self, meter: str, amount: str) -> None:
        self.seat.spend(meter, json.loads(amount))

    def do_reserve(self, meter: str, amount: str) -> None:
        self.reservation = self.seat.reserve(meter, json.loads(amount)).__enter__()

    def do_so_far(self, cost: str) -> None:
        self.reservation.used(json.loads(cost))

    def do_used(self, cost: str) -> None:
        self.do_so_far(cost)
        self.reservation.__exit__(None, None, None)

    def do_unreserve(self) -> None:
        self.reservation.__exit__(RuntimeError, RuntimeError(), None)

    def do_meter(self, name: str) -> Json:
        balance = self.seat.meter(name)
        return {**vars(balance), "resets_at": timestamp(balance.resets_at)}

    def do_verify_token(self, arguments: str) -> Json:
        token = usher_client.verify_token(**json.loads(arguments))
        return {
            **vars(token),
            **{name: dict(getattr(token, name)) for name in ("entitlements", "units")},
            **{name: timestamp(getattr(token, name)) for name in ("issued_at", "expires_at")},
            "allowed": [name for name in (*token.entitlements, "missing") if token.allows(name)],
        }

    def do_covers(self, date: str) -> Json:
        return {"covers": self.seat.covers(date)}

    def do_machines(self) -> Json:
        return {"machines": list(map(listed, usher_client.seat(**self.options).machines()))}

    def do_deactivate(self) -> Json:
        is_held = hasattr(self, "seat") and self.seat.state.entitled
        return {"deactivated": (self.seat if is_held else usher_client.seat(**self.options)).deactivate()}

    def do_forget_key(self) -> None:
        usher_client.seat(**self.options).forget_key()

    def do_event(self, seconds: str) -> Json:
        try:
            change = self.events.get(timeout=float(seconds))
        except queue.Empty:
            return {}
        return {"previous": change.previous.value, "state": change.state.value, "reason": described(change.reason)}

    def do_release(self, seconds: str) -> None:
        self.seat.release(float(seconds))

    def do_borrow_request(self) -> Json:
        return {"request": self.borrowing().request()}

    def do_borrow_import(self, path: str) -> Json:
        return {"session": self.borrowing().import_file(path).session}

    def do_borrow_current(self) -> Json:
        loan = self.borrowing().current()
        return {"session": loan and loan.session}

    def do_borrow_return(self) -> Json:
        return {"codes": self.borrowing().give_back()}

    def do_borrow_send(self, code: str) -> Json:
        return {"returned": usher_client.Borrowing.send(code, **self.only("url", "ca_file", "product_file"))}

    def do_doctor(self) -> Json:
        diagnosis = usher_client.doctor(**self.options)
        return {"ok": diagnosis.ok, "findings": [vars(finding) for finding in diagnosis.findings]}

    def do_login(self) -> Json:
        page: Future[usher_client.LoginPage] = Future()
        options = {
            **self.only("url", "ca_file", "state_dir", "product_file"),
            "answer": self.addresses.get,
            "open_browser": False,
        }
        self.pending = in_background(lambda: usher_client.login(**options, on_page=page.set_result))
        wait([page, self.pending], return_when="FIRST_COMPLETED")
        return vars((page if page.done() else self.pending).result())

    def do_login_finish(self, address: str) -> Json:
        self.addresses.put(address)
        return {"email": self.pending.result().email}


def in_background(function: Callable[[], object]) -> Future[Any]:
    future: Future[Any] = Future()

    def run() -> None:
        try:
            future.set_result(function())
        except Exception as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future


def described(error: usher_client.UsherError | None) -> Json | None:
    if error is None:
        return None
    details = {name: getattr(error, name, None) for name in (*DETAILS, *FOR_DIALOGS, *OF_UNITS)}
    return {**details, "date": day(error.date), "machines": list(map(listed, error.machines))}


def day(given: date | None) -> str | None:
    return None if given is None else given.isoformat()


def listed(machine: usher_client.ActivatedMachine) -> Json:
    return {name: timestamp(value) if name.endswith("_at") else value for name, value in vars(machine).items()}


def timestamp(time: datetime | None) -> float | None:
    return None if time is None else time.timestamp()


def main() -> None:
    logging.basicConfig(level=logging.WARNING)
    driver = Driver()
    for line in sys.stdin.buffer:
        command, *words = line.decode().rstrip("\r\n").split("\t")
        try:
            answer = getattr(driver, f"do_{command.replace('-', '_')}")(*words)
        except usher_client.UsherError as error:
            answer = {"error": described(error)}
        print(json.dumps(answer or {}), flush=True)


if __name__ == "__main__":
    main()
