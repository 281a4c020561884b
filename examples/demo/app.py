"""A minimal licensed application: it holds a seat and prints each event as a line of JSON.

It ends on SIGTERM, Ctrl-C or the end of its input, so it never outlives the process that started it with a pipe.
`walk.py` runs several of these, kills some, and disconnects others.
"""

from __future__ import annotations

import contextlib
import json
import os
import queue
import signal
import sys
import threading
import time

import usher_client

telling = threading.Lock()


def say(event: str, **facts: object) -> None:
    # The SDK reports states on a separate thread, so two lines could be written at the same time.
    with telling:
        print(json.dumps({"event": event, "at": time.monotonic(), **facts}), flush=True)


def watch_input(done: queue.SimpleQueue[None]) -> None:
    # Without Python's buffer, because Python would wait for the lock of a buffered reader when it ends.
    with contextlib.suppress(OSError):
        while os.read(0, 4096):
            pass
    done.put(None)


def wait(done: queue.SimpleQueue[None]) -> None:
    # Python runs a handler only between statements. A signal that arrives just before a wait, or at another thread,
    # does not interrupt that wait.
    while True:
        with contextlib.suppress(queue.Empty):
            return done.get(timeout=0.1)


def main() -> int:
    # An Event would deadlock if a signal arrives while this thread holds its lock.
    done: queue.SimpleQueue[None] = queue.SimpleQueue()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: done.put(None))
    threading.Thread(target=watch_input, args=(done,), daemon=True).start()
    try:
        seat = usher_client.seat(on_state=lambda change: say("state", state=change.state.value))
        with seat:
            say("held", state=seat.state.value, session=seat.session, gpu=seat.entitlement("gpu"))
            wait(done)
        say("released")
        return 0
    except usher_client.UsherError as error:
        facts = {name: getattr(error, name) for name in ("limit", "in_use", "renewal_url") if hasattr(error, name)}
        say("refused", code=error.code, message=str(error), **facts)
        return 1


if __name__ == "__main__":
    sys.exit(main())
