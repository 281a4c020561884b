"""`coditect -p "TEXT"`: one answer for scripts and CI jobs."""

from __future__ import annotations

import time

from usher_client import ConnectionFailed, LimitReached, Refused

from llm_abstractions.errors import ProviderError

from .command_router import UnknownCommand
from .money import OverBudget
from .orchestrator import ProjectOrchestrator
from .plain import PlainSurface
from .seat_keeper import NoSeat, SeatKeeper
from .seat_words import brief, not_started, starts_within

OK, FAILED, NO_SEAT = 0, 1, 75
POLL_SECONDS = 5.0
DEFAULT_WAIT = 60.0
LONGEST_DEFAULT_WAIT = 600.0


def answer(orchestrator: ProjectOrchestrator, surface: PlainSurface, text: str, wait: float | None) -> int:
    """Answer once; the exit code."""
    seat = orchestrator.seat
    if not _seated(seat, surface, wait):
        surface.notice(seat.sentence())
        return _without_seat(seat)
    if warning := seat.warning():
        surface.notice(warning)
    orchestrator.sync.begin()
    for line in orchestrator.sync.news():
        surface.notice(line)
    try:
        if text.startswith("/"):
            orchestrator.command(text)
        else:
            orchestrator.ask(text)
        if (later := seat.warning()) and later != warning:
            surface.notice(later)
    except NoSeat as error:
        surface.notice(str(error))
        return _without_seat(seat)
    except (ProviderError, UnknownCommand, OverBudget) as error:
        surface.notice(str(error))
        return FAILED
    finally:
        orchestrator.close()
    surface.finish()
    return OK


def _without_seat(seat: SeatKeeper) -> int:
    error = seat.error
    # Without a server, the SDK's error has a date if the stored license has ended.
    has_ended = error is not None and (
        error.code == "LICENSE_EXPIRED" or (isinstance(error, ConnectionFailed) and error.date is not None)
    )
    return FAILED if has_ended else NO_SEAT


def _seated(seat: SeatKeeper, surface: PlainSurface, wait: float | None) -> bool:
    """Wait for a seat or the server: for the time that the caller gave, or else that the server reports."""
    ends = time.monotonic() + (wait or 0.0)
    announced: set[str] = set()
    seat.wait(60)
    while not seat.entitled:
        error = seat.error
        if error is None:
            return False
        what = "a seat" if isinstance(error, Refused) else "the license server"
        if wait is None and what not in announced:
            # Only the first `retry_after` counts: a running holder keeps moving it. It is rounded, hence the margin.
            seconds = error.retry_after + POLL_SECONDS if error.retry_after else DEFAULT_WAIT
            ends = max(ends, time.monotonic() + min(seconds, LONGEST_DEFAULT_WAIT))
        left = ends - time.monotonic()
        is_early = starts_within(error, left)
        if left <= 0 or not (error.retryable or is_early):
            return False
        if what not in announced:
            announced.add(what)
            why = not_started(error) if is_early else brief(error)
            surface.notice(f"{why} Waiting for up to {left:.0f} s for {what}. `--wait SECONDS` sets this time.")
        if isinstance(error, LimitReached):
            seat.wait_in_queue(left)
        else:
            time.sleep(min(left, POLL_SECONDS))
            seat.ask_again()
    return True
