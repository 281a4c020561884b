"""Records how Python's state machine acts on random events, for other implementations to replay. See traces.md."""

from __future__ import annotations

import argparse
import json
import sys
from dataclasses import asdict, replace
from random import Random
from typing import Any, Optional

from usher_client import _messages as messages
from usher_client._allowance import BORROWED, Allowance
from usher_client._claims import SessionClaims
from usher_client._clock import Reading
from usher_client._errors import ConfigurationError, ConnectionFailed, SignatureInvalid, UsherError, unreached
from usher_client._exchange import outcome_of_problem
from usher_client._high_water_mark import HighWaterMark
from usher_client._messages import Action, Call, Deleted, HeldLoan, Kept, Kind, Outcome
from usher_client._problems import _BY_CODE, from_problem
from usher_client._protocol import Pace, Protocol
from usher_client._state import Phase

Json = dict[str, Any]

EVENTS_MAX = 24
EPOCH = 1_800_000_000
# The codes of permits and meters. The state machine treats them, and CERTIFICATE_EXPIRED, like any unknown code.
OF_PERMITS = {"ACTIVATION_ENDED", "FINGERPRINT_NOT_ALLOWED", "MOVES_USED_UP", "UPDATES_ENDED", "WRONG_PRODUCT"}
OF_METERS = {"HOLD_LOST", "HOLD_NOT_FOUND", "METER_LIMIT_REACHED", "METER_NOT_FOUND"}
CODES = [*sorted(_BY_CODE.keys() - OF_PERMITS - OF_METERS - {"CERTIFICATE_EXPIRED", "LOAN_REFUSED"}), "A_LATER_CODE"]
FAILURES = {
    "CONNECTION_FAILED": ConnectionFailed,
    "SIGNATURE_INVALID": SignatureInvalid,
    "CONFIGURATION": ConfigurationError,
}


class Recording:
    """One seat's life under random answers and clocks."""

    def __init__(self, seed: int) -> None:
        """The seed determines the whole recording."""
        self.seed, self.random = seed, Random(seed)
        self.pace = Pace(self.random.randint(1, 3), self.random.choice([2.0, 10.0]), self.random.choice([1.0, 30.0]))
        self.pace = replace(self.pace, wait=self.random.choice([0.0, 0.0, 45.5, 3_000.0]))
        self.protocol = Protocol(self.pace, chance=self._chance, new_id=self._new_id)
        self.now = Reading(float(EPOCH), 5_000.0, "b")
        self.offline = self.random.choice(["strict", "lenient", "reserved"])
        self.has_units, self.starts_offline = (self.offline == "lenient" and seed % 3 == kind for kind in (0, 1))
        self.failing = self.random.choice([0.1, 0.5, 0.9])
        self.chances: list[float] = []
        self.steps: list[Json] = []
        self.ids = self.seq = 0

    def run(self) -> Json:
        """Return the trace."""
        pending = self._start()
        while len(self.steps) < EVENTS_MAX and self.protocol.standing.phase is not Phase.IDLE:
            phase, last = self.protocol.standing.phase, pending[-1] if pending else None
            may_release = phase is not Phase.RELEASING and not isinstance(last, messages.CheckLoan)
            if may_release and (phase is Phase.OVER or self.random.random() < 0.04):
                pending = self._record({"release": 5.0, **self._follow()}, self.protocol.release(self.now, 5.0))
            elif isinstance(last, messages.Send):
                pending = self._answer(last.call)
            elif isinstance(last, messages.CheckLoan):
                pending = self._check(last.loan)
            elif self.protocol.idle_seconds and self.random.random() < 0.5:
                pending = self._pause()
            elif self.random.random() < {Phase.HOLDING: 0.1, Phase.PAUSED: 0.6}.get(phase, 0):
                loan = self._loan() if self.random.random() < 0.2 else None
                pending = self._record({"hurry": _loan(loan), **self._follow()}, self.protocol.hurry(self.now, loan))
            else:
                due = self.protocol.wake_in(self.now) or 0.0
                self._pass(self.random.choice([due, due, due, due / 2, due + 400, due + 2_500]))
                pending = self._record({"woke": True, **self._follow()}, self.protocol.woke(self.now))
        return {"seed": self.seed, "pace": asdict(self.pace), "chances": self.chances, "steps": self.steps}

    def _pause(self) -> list[Action]:
        self._pass(self.random.choice([0, 0, 100, 1_000]))
        is_ready = self.protocol.is_ready_to_pause(self.now)
        event = {"idle": is_ready, **self._follow()}
        return self._record(event, self.protocol.pause(self.now) if is_ready else self.protocol.hurry(self.now))

    def _follow(self) -> Json:
        url = self.random.randrange(self.pace.urls)
        self.protocol.follow(url)
        return {"follow": url}

    def _chance(self) -> float:
        self.chances.append(self.random.randrange(1000) / 1000)
        return self.chances[-1]

    def _new_id(self) -> str:
        self.ids += 1
        return f"req_{self.ids}"

    def _pass(self, seconds: float) -> None:
        jump = self.random.choice([-7_200, 500]) if self.random.random() < 0.04 else 0
        self.now = Reading(self.now.wall + seconds + jump, self.now.boot + seconds, "b")

    def _allowance(self, life: int) -> Allowance:
        self.seq += self.random.choice([1] * 12 + [0, 1 << 48])
        iat = EPOCH + int(self.now.boot) - 5_000 - self.random.choice([0] * 12 + [1_000])
        cluster, session = self.random.choice(["clu_a"] * 12 + ["clu_b"]), self.random.choice("aab")
        ends = (iat + life, iat + life + (0 if self.offline == "strict" else 2_000))
        claims = SessionClaims(
            cluster, "p", "", "", "", f"ses_{session}", self.seq, iat, *ends, self.offline, 300, "", {}
        )
        claims = replace(claims, sum=self.has_units, ost=self.starts_offline, idl=600 if self.seed % 2 else None)
        return Allowance(
            replace(claims, iof=self.offline == "lenient" and not self.has_units), f"sid_{session}", "", ()
        )

    def _high_water_mark(self, allowance: Allowance) -> HighWaterMark:
        ago = self.random.choice([0, 100, 1_000, 4_000])
        at = Reading(self.now.wall - self.random.choice([ago, -7_200]), self.now.boot - ago, self.random.choice("abb"))
        return HighWaterMark(float(allowance.claims.iat), at, 60.0)

    def _loan(self) -> HeldLoan:
        allowance = replace(self._allowance(self.random.choice([70, 1_100, 9_000])), session_id=BORROWED)
        return HeldLoan(self.random.choice("xy"), allowance, self._high_water_mark(allowance))

    def _start(self) -> list[Action]:
        allowance = self._allowance(350) if self.random.random() < 0.5 else None
        high_water_mark = self._high_water_mark(allowance) if allowance else None
        leftover = "sid_old" if allowance and self.random.random() < 0.5 else None
        loan = self._loan() if self.random.random() < 0.2 else None
        deleted = list(Deleted)[self.seed % 2] if self.random.random() < 0.3 else None
        token = _token(allowance, high_water_mark) if allowance and high_water_mark else None
        event = {"token": token, "leftover": leftover, "loan": _loan(loan), "deleted": deleted and deleted.value}
        return self._record(
            {"start": event, **self._follow()},
            self.protocol.start(self.now, Kept(allowance, high_water_mark, leftover, loan, deleted)),
        )

    def _check(self, loan: HeldLoan) -> list[Action]:
        latest, is_held = self.random.choice([loan, loan, loan, None, self._loan()]), self.random.random() < 0.9
        event = {"loan_checked": {"latest": _loan(latest), "is_held": is_held}}
        return self._record(event, self.protocol.loan_checked(loan, self.now, latest, is_held=is_held))

    def _answer(self, call: Call) -> list[Action]:
        sent = self.now
        self._pass(self.random.choice([0.0, 0.125, 0.125, call.timeout]))
        event, outcome = self._failure(call) if self.random.random() < self.failing else self._success(call)
        return self._record(event, self.protocol.answered(call, sent, self.now, outcome))

    def _success(self, call: Call) -> tuple[Json, Outcome]:
        if call.kind is Kind.RELEASE:
            return {"done": True}, messages.Done()
        if call.kind is Kind.WAIT or (call.may_wait and self.random.random() < 0.7):
            return self._queued(call)
        allowance, leader = (
            self._allowance(self.random.choice([20, 350])),
            self.random.choice([None, *range(self.pace.urls)]),
        )
        return {"granted": _claims(allowance), "leader": leader}, messages.Granted(allowance, leader)

    def _queued(self, call: Call) -> tuple[Json, Outcome]:
        ticket = f"sid_{self.random.choice('tu')}" if call.may_wait else None
        position, retry_after = self.random.choice([1] * 7 + [2]), self.random.choice([None] * 9 + [2])
        queued = messages.Queued(position, self.random.random() < 0.3, ticket, retry_after)
        return {"queued": asdict(queued)}, queued

    def _failure(self, call: Call) -> tuple[Json, Outcome]:
        if self.random.random() < 0.4:
            code = self.random.choice([*CODES, *["SESSION_EXPIRED", "SEAT_LIMIT_REACHED"] * 8])
            code = "NOT_FOUND" if call.kind is Kind.WAIT and self.random.random() < 0.5 else code
            status = self.random.choice([409] * 9 + [408, 429, 503])
            problem = {"code": code, "title": "No", "retry_after": self.random.choice([None, 0, 2, 900])}
            return {"problem": problem, "status": status}, outcome_of_problem(from_problem(status, problem, None))
        code, maybe_sent = self.random.choice([*FAILURES, *["CONNECTION_FAILED"] * 8]), self.random.random() < 0.5
        taken = "sid_taken" if code == "SIGNATURE_INVALID" and call.kind is Kind.ACQUIRE else ""
        event = {"missed": code, "maybe_sent": maybe_sent, "session_id": taken or None}
        if code == "CONNECTION_FAILED" and not maybe_sent:
            return {**event, "unreached": True}, messages.Missed(unreached("No."), maybe_sent, taken)
        return event, messages.Missed(FAILURES[code]("No."), maybe_sent, taken)

    def _record(self, event: Json, actions: list[Action]) -> list[Action]:
        state, wake_in = self.protocol.shown.state(self.now).value, self.protocol.wake_in(self.now)
        then = {"actions": [_action(action) for action in actions], "state": state, "wake_in": wake_in}
        self.steps.append({"now": _reading(self.now), **event, "then": then})
        return actions


def _reading(reading: Reading) -> list[object]:
    return [reading.wall, reading.boot, reading.boot_id]


def _claims(allowance: Allowance) -> Json:
    names = ("iss", "sid", "seq", "iat", "exp", "gex", "off", "hb", "sum", "ost", "idl", "iof")
    return {"session_id": allowance.session_id, **{name: getattr(allowance.claims, name) for name in names}}


def _high_water_mark(high_water_mark: HighWaterMark) -> list[object]:
    return [high_water_mark.reached, high_water_mark.unsaved, _reading(high_water_mark.at)]


def _token(allowance: Allowance, high_water_mark: HighWaterMark) -> Json:
    return {**_claims(allowance), "mark": _high_water_mark(high_water_mark)}


def _loan(loan: Optional[HeldLoan]) -> Optional[Json]:
    return None if loan is None else {**_token(loan.allowance, loan.high_water_mark), "code": loan.code}


def _code(error: Optional[UsherError]) -> Optional[str]:
    return None if error is None else error.code


def _action(action: Action) -> list[object]:
    if isinstance(action, (messages.Send, messages.GiveBack)):
        call, name = action.call, "send" if isinstance(action, messages.Send) else "give_back"
        more: dict[Kind, list[object]] = {
            Kind.ACQUIRE: [call.replaces, call.may_wait, call.resumes],
            Kind.WAIT: [call.position, call.seconds],
        }
        secret = call.request_id or call.session_id
        return [name, call.kind.value, call.url, call.timeout, secret, *more.get(call.kind, [])]
    if isinstance(action, messages.LeaveSession):
        return ["leave_session", action.keeps_token, _action(messages.GiveBack(action.release))]
    if isinstance(action, messages.Moved):
        return ["moved", action.position]
    if isinstance(action, messages.Save):
        return ["save", action.allowance.claims.seq, _high_water_mark(action.high_water_mark)]
    if isinstance(action, messages.CheckLoan):
        return ["check_loan", action.loan.code, _high_water_mark(action.loan.high_water_mark)]
    if isinstance(action, messages.Announce):
        return ["announce", action.change.previous.value, action.change.state.value, _code(action.change.reason)]
    if isinstance(action, messages.Failed):
        return ["failed", action.error.code, action.error.message]
    if isinstance(action, messages.Discard):
        return ["discard", action.is_for_all]
    if isinstance(action, messages.Released):
        return ["released", action.ending.value]
    return [type(action).__name__.lower()]


def main() -> None:
    """Print one trace per line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("count", type=int)
    parser.add_argument("--first-seed", type=int, default=0)
    arguments = parser.parse_args()
    seeds = range(arguments.first_seed, arguments.first_seed + arguments.count)
    for seed in seeds:
        sys.stdout.write(json.dumps(Recording(seed).run(), separators=(",", ":")) + "\n")


if __name__ == "__main__":
    main()
