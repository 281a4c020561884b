"""Simulates a day of 30 users, and prints how many seats they need with and without an idle time.

The SDK's seats are real, and the server is the fake one with a manual clock. The users are made up: each starts the
application between 7:00 and 10:00, stays for nine hours, and leaves it open with a chance of one in two. Spells of work
last 40 minutes on average. Between them are meetings and other tasks, of 60 minutes on average.
"""

from __future__ import annotations

import argparse
import contextlib
import random
from typing import List, Optional, Set

from usher_client import Seat, State
from usher_client.testing import FakeUsher, ManualClock, eventually

USERS = 30
STEP_MINUTES = 5
STEPS = 24 * 60 // STEP_MINUTES


class User:
    """One person's day, in steps of five minutes."""

    def __init__(self, dice: random.Random) -> None:
        """Draw the day."""
        self.arrives = dice.randrange(7 * 60, 10 * 60) // STEP_MINUTES
        leaves = self.arrives + 9 * 60 // STEP_MINUTES
        self.closes = leaves if dice.random() < 1 / 2 else STEPS
        self.works: Set[int] = set()
        step = self.arrives
        while step < leaves:
            work, other = (1 + int(dice.expovariate(STEP_MINUTES / minutes)) for minutes in (40, 60))
            self.works.update(range(step, min(step + work, leaves)))
            step += work + other

    def is_paused(self, step: int, idle_steps: int) -> bool:
        """Return whether the last block ended at least the idle time ago."""
        return self.arrives < step and self.works.isdisjoint(range(step - idle_steps, step + 1))


def seats_in_use(users: List[User], idle_minutes: Optional[int]) -> List[int]:
    """Run the day, and return the server's count at each step. Fail if a seat is ever missing inside a block."""
    clock, counts = ManualClock(), []
    idle = idle_minutes and 60 * idle_minutes
    # The long ttl lets the clock move without waiting for each heartbeat.
    with FakeUsher(clock=clock, seats=USERS, idle_seconds=idle, ttl_seconds=2 * 86_400) as server:
        seats = [server.seat(hardware_id=f"computer-{number}") for number in range(len(users))]
        blocks = [contextlib.ExitStack() for _ in users]
        for step in range(STEPS):
            holding = 0
            for user, seat, block in zip(users, seats, blocks):
                holding += _act(user, seat, block, step, idle_minutes)
            eventually(lambda: server.seats_in_use == holding)  # noqa: B023
            counts.append(server.seats_in_use)
            clock.advance(minutes=STEP_MINUTES)
        for seat in seats:
            seat.release()
    return counts


def _act(user: User, seat: Seat, block: contextlib.ExitStack, step: int, idle_minutes: Optional[int]) -> bool:
    """Take one step, and return whether the user should hold a seat after it."""
    if step - 1 in user.works and seat.state is not State.ACTIVE:
        raise SystemExit(f"A seat was {seat.state.value} inside a block.")
    if step == user.arrives:
        seat.acquire()
    if step not in user.works:
        block.close()
    elif step - 1 not in user.works:
        block.enter_context(seat.working())
    if step == user.closes:
        seat.release()
    is_paused = idle_minutes is not None and user.is_paused(step, idle_minutes // STEP_MINUTES)
    return user.arrives <= step < user.closes and not is_paused


def main() -> None:
    """Print one line for each idle time."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    dice = random.Random(parser.parse_args().seed)
    users = [User(dice) for _ in range(USERS)]
    print("idle time  seats needed  seats at midnight  seat-hours")
    for minutes in (None, 60, 30, 10):
        counts = seats_in_use(users, minutes)
        name = f"{minutes} min" if minutes else "none"
        print(f"{name:>9}  {max(counts):12}  {counts[-1]:17}  {sum(counts) * STEP_MINUTES / 60:10.0f}")


if __name__ == "__main__":
    main()
