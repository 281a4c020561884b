"""Simulates an honest buyer and a cheat with the pure functions of permits. See traces.md."""

from __future__ import annotations

import argparse
import json
import math
import sys
from collections.abc import Callable
from dataclasses import replace
from random import Random

from usher_client import _parts
from usher_client._allowance import Display
from usher_client._claims import EPOCH_SHIFT, PermitClaims
from usher_client._clock import Reading
from usher_client._kept_key import KeptKey
from usher_client._keys import Keys
from usher_client._parts import CANDIDATES_SENT_MAX, Parts
from usher_client._permit import HeldPermit, Permit
from usher_client._permit_files import key_hash
from usher_client._protocol import SAVE_SECONDS, UNSAVED_SECONDS
from usher_client._trust import Roots

HOUR = 3600
DAY = 24 * HOUR
YEAR = 365 * DAY
EVENTS = 60
ACCOUNTS = 3
STOPS = ("LICENSE_EXPIRED", "LICENSE_SUSPENDED")


class BrokenInvariant(Exception):
    """A simulated life has violated an invariant."""


class Server:
    """A server with one license. It answers with a permit or with the code of a refusal."""

    def __init__(self, offline_for: int | None, *, is_trial: bool) -> None:
        self.offline_for, self.is_trial = offline_for, is_trial
        self.key, self.epoch, self.seq = "KEY-0", 0, 0
        self.refusal: str | None = None
        self.activations: dict[str, Parts] = {}

    def acquire(self, key: str, parts: Parts, now: int) -> Permit | str:
        if key != self.key or self.refusal:
            return self.refusal or "LICENSE_NOT_FOUND"
        if self._find(parts) is None:
            self.activations[f"act_{self.seq}"] = parts
        return self.check(parts, now)

    def check(self, parts: Parts, now: int) -> Permit | str:
        activation = self._find(parts)
        if self.refusal or activation is None:
            return self.refusal or "ACTIVATION_ENDED"
        return self._permit(activation, parts, now)

    def _find(self, parts: Parts) -> str | None:
        sent = [
            {own, *others[:CANDIDATES_SENT_MAX]} for own, others in zip(parts.hashes, parts.candidates, strict=True)
        ]
        for name, first in self.activations.items():
            if sum(part in ids for part, ids in zip(first.hashes, sent, strict=True)) >= 2:
                return name
        return None

    def _permit(self, activation: str, parts: Parts, now: int) -> Permit:
        self.seq += 1
        seq, exp = (self.epoch << EPOCH_SHIFT) + self.seq, self.offline_for and now + self.offline_for
        end = exp if self.is_trial else None
        names = ("clu_a", "p", "lic_a", "cus_a", "p", activation)
        each = zip(self.activations[activation].hashes, parts.candidates, parts.hashes, strict=True)
        hw = Parts(tuple(first if first in present else sent for first, present, sent in each)).bound_to("lic_a")
        claims = PermitClaims(*names, seq, now, now, exp, DAY, hw, "", end, None, self.is_trial, {})
        return Permit(claims, "", (), Display(), None)


class Computer:
    """The clocks, the hardware and each account's permit. Each change of the file is recorded as a step."""

    def __init__(self, uptime: int) -> None:
        self.true, self.error, self.boot, self.boots = 1_800_000_000, 0, uptime, 0
        self.file: HeldPermit | None = None
        self.steps: list[dict[str, object]] = []
        self.ids = [["system"], ["m-board"], ["m-adapter"]]
        self.account = 0
        self.others: dict[int, HeldPermit | None] = {}
        self.shared: HeldPermit | None = None

    @property
    def parts(self) -> Parts:
        system, board, adapter = map(",".join, self.ids)
        _parts.ids_of_test = (system, board, adapter)
        return Parts.of(None, "")

    def presents(self, permit: Permit) -> Parts:
        """Return the parts that a check sends."""
        claims, parts = permit.claims, self.parts
        if not parts.has_permit(claims.lic, claims.hw):
            raise BrokenInvariant("her permit is not for her computer")
        sent = parts.for_permit(claims.lic, claims.hw)
        self.steps.append({"ids": [sorted(ids) for ids in self.ids], "hw": claims.hw, "then": sent.header})
        return sent

    def share(self) -> None:
        self.shared = self.file and replace(self.file, key="")
        self._record("shared", True)

    def switch(self, account: int) -> None:
        self.others[self.account] = self.file
        self.account, self.file = account, self.others.get(account, self.shared)
        self._record("account", account)

    @property
    def now(self) -> Reading:
        return Reading(float(self.true + self.error), float(self.boot), str(self.boots))

    def wait(self, seconds: int) -> None:
        self.true, self.boot = self.true + seconds, self.boot + seconds

    def reboot(self, off_seconds: int) -> None:
        self.true, self.boot, self.boots = self.true + off_seconds, 0, self.boots + 1

    def restart_container(self) -> None:
        self.boots += 1

    def store(self, permit: Permit, key: str) -> None:
        high_water_mark = permit.answering(self.now, self.file.permit if self.file else None)
        self.file = (
            self.file.renewed(permit, high_water_mark)
            if self.file
            else HeldPermit("", permit, high_water_mark, key_hash(key), "")
        )
        self._record("granted", {name: getattr(permit.claims, name) for name in ("seq", "iat", "exp", "trial")})

    def stop(self, code: str) -> None:
        self.file = self.file and replace(self.file, stopped=code)
        self._record("stopped", code)

    def delete(self) -> None:
        self.file = None
        self._record("deleted", True)

    def save(self) -> float:
        """Count the time as a running application does, and return the seconds that are left."""
        if self.file is None:
            return 0.0
        self.file = replace(
            self.file, high_water_mark=self.file.counted(self.now).high_water_mark.covering(UNSAVED_SECONDS)
        )
        self._record("saved", True)
        return self.file.seconds_left(self.now)

    def _record(self, event: str, value: object) -> None:
        held, now = self.file, self.now
        then = held and [
            held.high_water_mark.reached,
            held.high_water_mark.at.wall,
            held.seconds_left(now) > 0,
        ]
        self.steps.append({event: value, "now": [now.wall, now.boot, now.boot_id], "then": then})


class Buyer:
    """An honest buyer, who enters her key once, or once in each account.

    To add a kind of event, add a method to `events`.
    """

    def __init__(self, random: Random) -> None:
        self.random = random
        self.server = Server(random.choice([7 * DAY, 30 * DAY, 30 * DAY, YEAR, None]), is_trial=False)
        self.computer = Computer(random.choice([60, DAY, 400 * DAY]))
        self.kept = self.server.key if random.random() < 0.5 else None
        self.server.epoch = random.randrange(4)
        self.is_in_container = random.random() < 0.25
        self.is_online = random.random() < 0.5
        # `jumped` has the accounts whose permits have seen a clock jump. `promised` has the time until which the plan
        # lets each account work offline.
        self.jumped: set[int] = set()
        self.promised = [0.0] * ACCOUNTS
        self.replaceable: int | None = random.randrange(3)

    def live(self) -> None:
        self.computer.error = self.random.choice([0, 0, 0, -8 * HOUR, -12 * YEAR, YEAR])
        self._take(self.server.acquire(self.server.key, self.computer.parts, self.computer.true))
        if self.random.random() < 0.5:
            self.computer.share()
            self.promised = [self.promised[0]] * ACCOUNTS
        for _ in range(EVENTS):
            self.random.choice(self.events())()

    def events(self) -> list[Callable[[], None]]:
        usual = [self.work, self.work, self.restart_container if self.is_in_container else self.reboot, self.set_clock]
        rare = [self.travel, self.change_license, self.stay_away, self.change_hardware, self.switch_account]
        return [*usual, *usual, self.idle, self.reboot, *rare]

    def change_hardware(self) -> None:
        """The buyer adds and removes disks and adapters. She replaces at most one of her original parts."""
        part = self.random.randrange(3)
        ids, new = self.computer.ids[part], f"{self.random.choice('az')}-{len(self.computer.steps)}"
        if part == self.replaceable and self.random.random() < 0.5:
            ids[0] = new
        elif len(ids) > 1 and self.replaceable is not None and self.random.random() < 0.3:
            ids.pop()
        elif part > 0 and len(ids) < CANDIDATES_SENT_MAX and new not in ids:
            ids.append(new)

    def switch_account(self) -> None:
        computer, server, account = self.computer, self.server, self.random.randrange(ACCOUNTS)
        has_permit = computer.shared is not None or account == computer.account or account in computer.others
        if has_permit or (self.is_online and not server.refusal):
            computer.switch(account)
            if not has_permit:
                self._take(server.acquire(server.key, computer.parts, computer.true))

    def idle(self) -> None:
        self.computer.wait(self._span())

    def reboot(self) -> None:
        self.computer.reboot(self._span())
        self.computer.wait(self.random.choice([20, HOUR]))
        self._lose_unsaved()

    def restart_container(self) -> None:
        self.computer.restart_container()
        self._lose_unsaved()

    def _lose_unsaved(self) -> None:
        self.promised = [until and until - UNSAVED_SECONDS for until in self.promised]

    def set_clock(self) -> None:
        error = self.random.choice([0] * 6 + [-8 * HOUR, -30 * DAY, -12 * YEAR, 8 * HOUR, 20 * DAY, 3 * YEAR])
        is_jump = error > max(self.computer.error, 0)
        if not (is_jump and self.jumped):
            self.computer.error = error
            self.jumped |= {self.computer.account, *self.computer.others} if is_jump else set()

    def travel(self) -> None:
        self.is_online = not self.is_online

    def change_license(self) -> None:
        server, what = self.server, self.random.choice(["stop", "key", "restore"])
        if server.refusal or what == "stop":
            server.refusal = None if server.refusal else self.random.choice(STOPS)
        elif what == "key":
            server.key += "0"
        else:
            server.epoch = self.random.randrange(4)

    def stay_away(self) -> None:
        """The buyer stays offline until the server frees her activation. A kept key activates the computer again."""
        server, computer = self.server, self.computer
        has_key = self.kept == server.key and computer.account == 0
        if server.offline_for and has_key and computer.error == 0 and self.random.random() < 0.2:
            computer.reboot(server.offline_for + 4 * YEAR)
            server.activations.clear()
            self.is_online, server.refusal = True, None
            self.work()
            # The new activation is bound to the current parts, so none of them may be replaced afterwards.
            self.replaceable = None

    def work(self) -> None:
        computer = self.computer
        computer.wait(1)
        computer.save()
        if self.is_online:
            self._connect()
        self._judge()
        computer.wait(self.random.choice([5, HOUR, 2 * DAY]))
        self._judge()

    def _connect(self) -> None:
        computer = self.computer
        kept = self.kept if computer.account == 0 else None
        keys = Keys(kept, None, KeptKey(None, None, Roots()), is_kept=kept is not None, is_given=False)
        choice = keys.choose([computer.file] if computer.file else [], None, computer.now)
        if choice.permit is None:
            raise BrokenInvariant("she has lost her permit")
        answer = self.server.check(computer.presents(choice.permit.permit), computer.true)
        if answer == "ACTIVATION_ENDED":
            if choice.key is None:
                raise BrokenInvariant("she needs her key again")
            computer.delete()
            answer = self.server.acquire(choice.key, computer.parts, computer.true)
        self._take(answer)

    def _take(self, answer: Permit | str) -> None:
        computer = self.computer
        if isinstance(answer, Permit):
            last = computer.file
            computer.store(answer, self.server.key)
            self.promised[computer.account] = answer.claims.exp or math.inf
            # The first permit after a restore counts a clock that is ahead as a jump.
            self.jumped.discard(computer.account)
            if computer.error > 0 and last is not None and last.permit.follows(answer):
                self.jumped.add(computer.account)
        elif answer in STOPS:
            computer.stop(answer)
            self.promised[computer.account] = 0.0
        else:
            raise BrokenInvariant(f"she is refused with {answer}")

    def _judge(self) -> None:
        computer = self.computer
        may_run, promised = computer.save() > 0, self.promised[computer.account]
        if computer.file is not None:
            computer.presents(computer.file.permit)
            # An account that starts from the shared permit while the clock is ahead sees that as a jump.
            self.jumped |= {computer.account} if computer.error > 0 and computer.file.high_water_mark.jump else set()
        if computer.error == 0 and computer.true < promised and not may_run:
            raise BrokenInvariant("she is refused within her offline time")
        if promised == 0 and may_run:
            raise BrokenInvariant("a stopped permit runs")
        if len(self.server.activations) > 1:
            raise BrokenInvariant("she takes a second seat")

    def _span(self) -> int:
        return self.random.choice([10, HOUR, 10 * HOUR, 3 * DAY, 6 * DAY])


class Cheat:
    """A cheat, who stays offline and manipulates the clocks and restarts in any way."""

    def __init__(self, random: Random) -> None:
        self.random, self.life = random, random.choice([HOUR, 30 * DAY])
        self.server = Server(self.life, is_trial=random.random() < 0.3)
        self.computer = Computer(random.choice([60, 400 * DAY]))

    def live(self) -> None:
        computer, random, used, has_ended = self.computer, self.random, 0, False
        computer.error = random.choice([0, -YEAR, YEAR])
        permit = self.server.acquire(self.server.key, computer.parts, computer.true)
        assert isinstance(permit, Permit)
        computer.store(permit, self.server.key)
        shown = [computer.true + computer.error]
        for _ in range(EVENTS):
            self._tamper(shown)
            left = computer.save()
            if has_ended and left > 0:
                raise BrokenInvariant("an ended trial runs again")
            has_ended = self.server.is_trial and left <= 0
            seconds = int(max(min(left, self.life * random.choice([0, 0.02, 0.2])), 0))
            computer.wait(seconds)
            # The cheat kills the process just before its next save.
            unsaved = int(max(min(computer.save(), SAVE_SECONDS), 0))
            computer.wait(unsaved)
            used += seconds + unsaved
        if used > self.life:
            raise BrokenInvariant(f"he has run for {used} s of {self.life} s")

    def _tamper(self, shown: list[int]) -> None:
        computer, random, uptime = self.computer, self.random, self.computer.boot
        if random.random() < 0.5:
            computer.reboot(random.choice([0, self.life // 10]))
            computer.wait(random.choice([0, 0, max(uptime - int(SAVE_SECONDS), 0)]))
        elif random.random() < 0.3:
            computer.restart_container()
        wall = computer.true + computer.error
        wall = random.choice([wall, shown[0], random.choice(shown), wall - YEAR, wall + self.life // 3, wall + YEAR])
        computer.error = wall - computer.true
        shown.append(wall)


def main() -> None:
    """Print one line with the steps of each life. Exit with 1 at the first broken invariant."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("count", type=int)
    parser.add_argument("--first-seed", type=int, default=0)
    arguments = parser.parse_args()
    for seed in range(arguments.first_seed, arguments.first_seed + arguments.count):
        people: list[Buyer | Cheat] = [Buyer(Random(seed)), Cheat(Random(seed))]
        for person in people:
            try:
                person.live()
            except BrokenInvariant as broken:
                steps = "\n".join(map(json.dumps, person.computer.steps))
                sys.exit(f"{steps}\n{broken}; repeat it with `make sdk-lives LIVES=1 SEED={seed}`")
            sys.stdout.write(json.dumps({"seed": seed, "steps": person.computer.steps}) + "\n")


if __name__ == "__main__":
    main()
