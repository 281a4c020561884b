"""Lets all workers of a server pay through the one with the seat.

A process holds credits for offline use, which no other process can spend. With a hold for each worker, a request would
be refused while another worker has the last credits.
"""

from __future__ import annotations

import json
import secrets
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from multiprocessing import AuthenticationError
from multiprocessing.connection import Client, Connection, Listener
from typing import Any

from orchestration.credits import Bill, Credits, NoCredits
from orchestration.seat_keeper import NoSeat

BACKLOG = 128
_GONE = (OSError, EOFError, AuthenticationError)
_MOVING = "The server's license seat is passing to another worker. Repeat the request."


class CreditsServer:
    """Serves a seat's credits on a local socket, until the process ends. A connection is one answer or one balance."""

    def __init__(self, current: Callable[[], Credits | None]) -> None:
        self._current, key = current, secrets.token_hex()
        self._listener = Listener(backlog=BACKLOG, authkey=key.encode())
        self.contact = f"{key} {self._listener.address}"
        threading.Thread(target=self._accept, name="shared-credits", daemon=True).start()

    def _accept(self) -> None:
        while True:
            with suppress(*_GONE):
                threading.Thread(target=self._serve, args=(self._listener.accept(),), daemon=True).start()

    def _serve(self, worker: Connection) -> None:
        with worker, suppress(*_GONE):
            reserved, paid_by = _receive(worker), self._current()
            if paid_by is None:
                return
            if reserved is None:
                _send(worker, paid_by.balance())
                return
            refusal = None
            try:
                with paid_by.paying(reserved) as bill:
                    _send(worker, None)
                    # A worker that is killed costs its reservation, like any program.
                    bill.tokens = reserved
                    bill.tokens = _receive(worker)
            except NoCredits as error:
                refusal = str(error)
            _send(worker, refusal)


@dataclass(frozen=True)
class SharedCredits:
    """The credits of the worker whose `CreditsServer` has this contact."""

    contact: str

    @contextmanager
    def paying(self, reserved: int) -> Iterator[Bill]:
        """See `Credits`."""
        with self._asking(reserved) as (server, refusal):
            if refusal is not None:
                raise NoCredits(refusal)
            bill = Bill()
            try:
                yield bill
            finally:
                # If that worker has ended, its reservation counts.
                with suppress(*_GONE):
                    _send(server, bill.tokens)
                    _receive(server)

    def balance(self) -> str:
        """See `Credits`."""
        with self._asking(None) as (_, balance):
            return str(balance)

    @contextmanager
    def _asking(self, reserved: int | None) -> Iterator[tuple[Connection, Any]]:
        key, _, address = self.contact.partition(" ")
        try:
            server = Client(address, authkey=key.encode())
            _send(server, reserved)
            answer = _receive(server)
        except _GONE:
            raise NoSeat(_MOVING) from None
        with server:
            yield server, answer


def _send(connection: Connection, value: int | str | None) -> None:
    connection.send_bytes(json.dumps(value).encode())


def _receive(connection: Connection) -> Any:
    return json.loads(connection.recv_bytes())
