"""Lets all workers of a server pay through the one with the seat.

A process holds credits for offline use, which no other process can spend. With a hold for each worker, a request would
be refused while another worker has the last credits.
"""

from __future__ import annotations

import json
import secrets
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from multiprocessing.connection import Client, Connection, Listener
from typing import Any

from orchestration.credits import Bill, Credits, NoCredits
from orchestration.seat_keeper import NoSeat

BACKLOG = 128
RETRY_SECONDS = 0.1
_GONE = (OSError, EOFError)
_UNREACHED = "The worker with the server's token credits cannot be reached. Repeat the request."


class CreditsServer:
    """Serves a seat's credits on a local socket, until the process ends. A connection is one answer or one balance."""

    def __init__(self, current: Callable[[], Credits | None]) -> None:
        self._current, self._key = current, secrets.token_hex()
        self._listener = Listener(backlog=BACKLOG)
        self.contact = f"{self._key} {self._listener.address}"
        threading.Thread(target=self._accept, name="shared-credits", daemon=True).start()

    def _accept(self) -> None:
        while True:
            try:
                threading.Thread(target=self._serve, args=(self._listener.accept(),), daemon=True).start()
            except OSError:
                time.sleep(RETRY_SECONDS)

    def _serve(self, worker: Connection) -> None:
        with worker, suppress(*_GONE):
            if not secrets.compare_digest(worker.recv_bytes(len(self._key)), self._key.encode()):
                return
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
            server = Client(address)
            server.send_bytes(key.encode())
            _send(server, reserved)
            answer = _receive(server)
        except _GONE:
            raise NoSeat(_UNREACHED) from None
        with server:
            yield server, answer


def _send(connection: Connection, value: int | str | None) -> None:
    connection.send_bytes(json.dumps(value).encode())


def _receive(connection: Connection) -> Any:
    return json.loads(connection.recv_bytes())
