"""The protocol with scripted answers and simulated clocks."""

from __future__ import annotations

from dataclasses import replace
from random import Random
from typing import Any, Callable, Dict, List, Optional, Type

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.world import CLUSTER_EPOCH, Machine, allowance, cut_off, granting, miss
from usher_client._backoff import next_beat, pause, respect
from usher_client._clock import Reading
from usher_client._errors import (
    ClockTampered,
    ConnectionFailed,
    InvalidRequest,
    LicenseRevoked,
    Refused,
    RequestTooLate,
    SeatLimitReached,
    SeatNotAssigned,
    SessionEnded,
    SessionRevoked,
    SignatureInvalid,
    UserRequired,
    UsherError,
)
from usher_client._messages import (
    Action,
    Announce,
    Call,
    Denied,
    Done,
    Ending,
    Failed,
    Forget,
    GiveBack,
    Granted,
    Kept,
    Kind,
    Missed,
    Outcome,
    Queued,
    Released,
    Save,
    Send,
    Started,
)
from usher_client._protocol import Pace, Protocol
from usher_client._state import State


def sent(machine: Machine) -> List[Call]:
    return [action.call for action in machine.log if isinstance(action, Send)]


def told(machine: Machine) -> List[State]:
    return [action.change.state for action in machine.log if isinstance(action, Announce)]


def failure(machine: Machine) -> Optional[UsherError]:
    return next((action.error for action in machine.log if isinstance(action, Failed)), None)


def started(machine: Machine) -> Machine:
    assert machine.start()
    return machine


def answering(*outcomes: Outcome) -> Machine:
    """Answer with these outcomes, and repeat the last one."""
    left = list(outcomes)

    def answer(call: Call) -> Outcome:
        if call.kind is Kind.RELEASE and not isinstance(left[0], Done):
            return Done()
        return left.pop(0) if len(left) > 1 else left[0]

    return Machine(answer)


def test_a_granted_seat_is_active_and_renews_before_its_token_ends() -> None:
    machine = started(Machine(granting(allowance(), allowance(iat=CLUSTER_EPOCH + 280, seq=2))))
    machine.run(300)
    assert machine.state() is State.ACTIVE
    assert [call.kind for call in sent(machine)] == [Kind.ACQUIRE, Kind.HEARTBEAT]
    assert sent(machine)[1].session_id == "sid_1"
    assert told(machine) == [State.ACTIVE]


def test_a_leader_that_cannot_be_reached_is_rarely_tried() -> None:
    def answer(call: Call) -> Outcome:
        if call.url == 1:
            return miss()
        return Granted(allowance(iat=int(machine.true), seq=len(machine.log) + 1), leader=1)

    machine = Machine(answer, urls=2)
    started(machine).run(7_200)
    assert [call.url for call in sent(machine)][:25] == [0, 1, *[0] * 21, 1, 0]
    assert told(machine) == [State.ACTIVE]


def test_a_release_does_not_wait_for_a_leader_that_has_not_answered_yet() -> None:
    machine = started(Machine(lambda call: Granted(allowance(), leader=1), urls=2))
    assert machine.protocol is not None
    now = machine.now()
    later = replace(now, wall=now.wall + 300, boot=now.boot + 300)
    actions = machine.protocol.woke(later)
    machine.protocol.follow(0)
    actions += machine.protocol.release(later, 5.0)
    calls = [action.call for action in actions if isinstance(action, Send)]
    assert [(call.kind, call.url) for call in calls] == [(Kind.HEARTBEAT, 1), (Kind.RELEASE, 0)]


def test_without_answers_the_states_follow_in_order() -> None:
    machine = started(Machine(granting(allowance())))
    machine.run(87_000)
    assert told(machine) == [State.ACTIVE, State.DEGRADED, State.GRACE, State.LOST]


def test_a_strict_seat_has_no_grace() -> None:
    machine = started(Machine(granting(allowance(off="strict", gex=CLUSTER_EPOCH + 350))))
    machine.run(400)
    assert told(machine) == [State.ACTIVE, State.DEGRADED, State.LOST]


def test_a_tokens_time_counts_from_the_request_not_from_the_answer() -> None:
    machine = Machine(granting(allowance()))
    slow = machine.answering

    def answer(call: Call) -> Outcome:
        machine.true += 9
        machine.wall += 9
        machine.boot += 9
        return slow(call)

    machine.answering = answer
    started(machine)
    assert machine.protocol is not None
    assert machine.protocol.standing.life_left(machine.now()) == pytest.approx(341)


def test_an_acquire_with_an_unknown_outcome_keeps_its_id_and_counts_from_the_first_attempt() -> None:
    machine = started(answering(miss(maybe_sent=True), miss(maybe_sent=True), Granted(allowance()), miss()))
    ids = {call.request_id for call in sent(machine)}
    assert len(sent(machine)) == 3
    assert len(ids) == 1
    assert machine.protocol is not None
    assert machine.protocol.standing.life_left(machine.now()) == pytest.approx(350 - (machine.true - CLUSTER_EPOCH))


def test_an_acquire_that_certainly_was_not_sent_does_not_shorten_the_token() -> None:
    machine = started(answering(miss(), miss(), Granted(allowance()), miss()))
    assert machine.true > CLUSTER_EPOCH
    assert machine.protocol is not None
    assert machine.protocol.standing.life_left(machine.now()) == pytest.approx(350)


def test_an_acquire_whose_outcome_stays_unknown_for_long_gets_a_new_id() -> None:
    machine = started(Machine(granting(allowance())))
    outcomes: List[Outcome] = [Denied(SessionEnded("expired"))]
    machine.answering = lambda call: outcomes.pop() if outcomes else miss(maybe_sent=True)
    machine.run(1_000)
    acquires = [call for call in sent(machine) if call.kind is Kind.ACQUIRE][1:]
    assert len({call.request_id for call in acquires}) >= 2


def test_a_late_or_reused_request_is_repeated_with_a_new_id() -> None:
    machine = started(answering(Denied(RequestTooLate("late")), Granted(allowance()), miss()))
    first, second = sent(machine)
    assert first.request_id != second.request_id


@pytest.mark.parametrize("code", ["SESSION_EXPIRED", "SESSION_NOT_FOUND", "SESSION_RELEASED"])
def test_an_ended_session_is_acquired_again_at_once(code: str) -> None:
    again = Granted(allowance("sid_2", sid="ses_2", seq=9, iat=CLUSTER_EPOCH + 280))
    machine = started(answering(Granted(allowance()), Denied(SessionEnded("ended", code=code)), again, miss()))
    machine.run(300)
    assert [call.kind for call in sent(machine)] == [Kind.ACQUIRE, Kind.HEARTBEAT, Kind.ACQUIRE]
    assert machine.state() is State.ACTIVE
    assert told(machine) == [State.ACTIVE]


@pytest.mark.parametrize(("off", "then"), [("lenient", State.GRACE), ("strict", State.LOST), ("reserved", State.LOST)])
def test_after_a_refusal_only_a_lenient_client_continues(off: str, then: State) -> None:
    end = CLUSTER_EPOCH + (350 if off == "strict" else 86_400)
    full = Denied(SeatLimitReached("full", limit=1, in_use=1, retry_after=30))
    machine = started(answering(Granted(allowance(off=off, gex=end)), Denied(SessionEnded("ended")), full))
    machine.run(300)
    assert machine.state() is then
    machine.run(90_000)
    assert machine.state() is State.LOST


def test_a_lenient_client_whose_user_is_refused_stays_in_grace() -> None:
    refused = Denied(UserRequired("sign in"))
    machine = started(answering(Granted(allowance()), Denied(SessionEnded("ended")), refused))
    machine.run(400)
    assert machine.state() is State.GRACE


def test_a_seat_that_was_lost_offline_is_acquired_again() -> None:
    machine = started(Machine(granting(allowance(off="strict", gex=CLUSTER_EPOCH + 350))))
    machine.run(1_000)
    assert machine.state() is State.LOST
    machine.answering = granting(allowance(seq=2, iat=CLUSTER_EPOCH + 1_000, exp=CLUSTER_EPOCH + 1_350))
    machine.run(120)
    assert machine.state() is State.ACTIVE


@pytest.mark.parametrize("refusal", [LicenseRevoked("revoked"), SessionRevoked("revoked")])
@pytest.mark.parametrize("off", ["strict", "lenient", "reserved"])
def test_a_revoked_seat_is_lost_immediately_and_permanently(refusal: UsherError, off: str) -> None:
    end = CLUSTER_EPOCH + (350 if off == "strict" else 86_400)
    machine = started(answering(Granted(allowance(off=off, gex=end)), Denied(refusal), Granted(allowance(seq=3))))
    machine.run(600)
    assert machine.state() is State.LOST
    assert machine.file is None
    assert len(sent(machine)) == 2
    assert machine.protocol is not None
    assert machine.protocol.wake_in(machine.now()) is None


def test_an_unassigned_seat_is_lost_when_its_session_ends() -> None:
    refused = Denied(SeatNotAssigned("not yours"))
    machine = started(
        answering(Granted(allowance()), Denied(SessionEnded("ended")), refused, Granted(allowance(seq=3)))
    )
    machine.run(600)
    assert machine.state() is State.LOST
    assert machine.file is None
    assert len(sent(machine)) == 3


@pytest.mark.parametrize("refusal", [SeatLimitReached("full"), InvalidRequest("what?"), UserRequired("who?")])
def test_a_refusal_at_the_start_is_raised_and_keeps_the_cached_token(refusal: UsherError) -> None:
    machine = started(Machine(granting(allowance())))
    machine.kill()
    machine.answering = lambda call: Denied(refusal)
    assert not machine.start()
    assert failure(machine) is refusal
    assert machine.file is not None


@pytest.mark.parametrize("refusal", [LicenseRevoked("revoked"), SeatNotAssigned("not yours")])
def test_a_final_refusal_at_the_start_deletes_the_stored_token(refusal: UsherError) -> None:
    machine = started(Machine(granting(allowance())))
    machine.kill()
    machine.answering = lambda call: Denied(refusal)
    assert not machine.start()
    assert machine.file is None


def test_an_unreadable_heartbeat_answer_does_not_end_the_seat() -> None:
    machine = started(answering(Granted(allowance()), Denied(InvalidRequest("unknown member"))))
    machine.run(300)
    assert machine.state() is State.DEGRADED


def test_an_offline_start_uses_a_stored_token_and_keeps_asking() -> None:
    machine = started(Machine(granting(allowance())))
    machine.kill()
    machine.sleep(7_200)
    machine.answering = cut_off
    assert machine.start()
    assert machine.state() is State.GRACE
    machine.answering = granting(allowance("sid_2", sid="ses_2", seq=5, iat=CLUSTER_EPOCH + 7_201))
    machine.run(61)
    assert machine.state() is State.ACTIVE
    assert sent(machine)[-1].kind is Kind.ACQUIRE


def test_an_offline_start_with_a_valid_token_is_degraded() -> None:
    machine = started(Machine(granting(allowance())))
    machine.kill()
    machine.answering = cut_off
    assert machine.start()
    assert machine.state() is State.DEGRADED


def test_an_offline_start_after_the_grace_fails() -> None:
    machine = started(Machine(granting(allowance())))
    machine.kill()
    machine.wall += 90_000
    machine.answering = cut_off
    assert not machine.start()
    assert isinstance(failure(machine), ConnectionFailed)
    assert "grace has ended" in str(failure(machine))


@pytest.mark.parametrize(("ahead", "starts"), [(7_200, True), (3 * 86_400, False)])
def test_a_clock_that_was_ahead_uses_up_exactly_that_much_grace(ahead: int, starts: bool) -> None:
    machine = started(Machine(granting(allowance())))
    machine.set_wall(ahead)
    machine.run(400)
    assert machine.protocol is not None
    machine.perform(machine.protocol._save(machine.now()))
    machine.kill()
    machine.set_wall(-ahead)
    assert machine.start() is starts
    if starts:
        assert machine.run(86_400) == pytest.approx(86_400 - ahead - 400)
    else:
        assert isinstance(failure(machine), ClockTampered)
        assert "has already shown 1970-01-15 13:53 UTC" in str(failure(machine))


def test_a_clock_corrected_by_a_minute_is_accepted() -> None:
    machine = started(Machine(granting(allowance())))
    machine.kill()
    machine.set_wall(-60)
    machine.answering = cut_off
    assert machine.start()


def test_an_acquire_fails_after_the_acquire_timeout() -> None:
    machine = Machine(cut_off)
    assert not machine.start()
    assert isinstance(failure(machine), ConnectionFailed)
    assert 25 < machine.true - CLUSTER_EPOCH <= 30


def test_an_unverified_answer_to_the_first_acquire_is_not_retried() -> None:
    machine = Machine(lambda call: Missed(SignatureInvalid("forged"), maybe_sent=True), urls=2)
    assert not machine.start()
    assert isinstance(failure(machine), SignatureInvalid)
    assert [call.url for call in sent(machine)] == [0, 1]


def test_after_a_cluster_recovery_a_token_with_an_earlier_time_is_accepted() -> None:
    """The top 16 bits of `seq` are the cluster's epoch. A new epoch may begin with a corrected clock."""
    before = allowance(seq=(1 << 48) + 900, iat=CLUSTER_EPOCH + 400 * 86_400)
    after = allowance(seq=(2 << 48) + 1, iat=CLUSTER_EPOCH)
    machine = started(answering(Granted(before), Granted(after)))
    machine.run(320)
    assert machine.protocol is not None
    assert machine.protocol.standing.allowance is after


@pytest.mark.parametrize(
    ("replayed", "why"),
    [
        (allowance(seq=1), "seq"),
        (allowance(seq=0), "seq"),
        (allowance("sid_9", sid="ses_9", seq=99, iat=CLUSTER_EPOCH - 301), "iat"),
    ],
)
def test_a_replayed_token_is_refused(replayed: object, why: str) -> None:
    machine = started(answering(Granted(allowance()), Granted(replayed)))  # type: ignore[arg-type]
    machine.run(300)
    assert machine.state() is State.DEGRADED
    assert machine.protocol is not None
    assert why in str(machine.protocol.standing.error)


def test_a_missed_call_moves_to_the_next_server_and_stays_there() -> None:
    machine = Machine(lambda call: miss() if call.url != 1 else Granted(allowance(seq=len(sent(machine)) + 1)), urls=3)
    started(machine)
    machine.run(300)
    assert [call.url for call in sent(machine)] == [0, 1, 1]
    assert told(machine) == [State.ACTIVE]


def by_url(answers: Dict[int, Callable[[], Outcome]], urls: int) -> Machine:
    """Return a machine with a strict token of 350 s, whose servers then answer like this."""
    machine = Machine(granting(allowance(off="strict", gex=CLUSTER_EPOCH + 350)), urls=urls)
    assert machine.start()
    machine.answering = lambda call: answers[call.url]()
    return machine


def test_the_retry_after_of_one_server_does_not_delay_the_others() -> None:
    """A load balancer answers 503 with 50 s of the token left, and two other servers work."""
    healthy = Granted(allowance(seq=2, iat=CLUSTER_EPOCH + 300, exp=CLUSTER_EPOCH + 650, gex=CLUSTER_EPOCH + 650))
    machine = by_url({0: lambda: miss(retry_after=120), 1: lambda: healthy, 2: lambda: healthy}, urls=3)
    machine.sleep(300)
    assert [call.url for call in sent(machine)] == [0, 0, 1]
    assert told(machine) == [State.ACTIVE]
    assert machine.state() is State.ACTIVE


def test_a_server_with_retry_after_is_skipped_until_then() -> None:
    machine = by_url({0: lambda: miss(retry_after=60), 1: miss, 2: miss}, urls=3)
    machine.run(276)
    asked, until = len(sent(machine)), machine.true
    assert [call.url for call in sent(machine)][1:4] == [0, 1, 2]
    # The server asked for 60 s when the token had 75 s left. It is skipped for a quarter of the 75 s, and asked in the
    # next round.
    while len([call for call in sent(machine)[asked:] if call.url == 0]) < 1:
        machine.run(0.1)
    assert 17 < machine.true - until < 35
    assert [call.url for call in sent(machine)[asked:-1]].count(1) >= 3


def test_a_retry_after_is_limited_by_the_time_left() -> None:
    machine = by_url({0: lambda: miss(retry_after=300)}, urls=1)
    machine.run(349)
    assert len(sent(machine)) > 5
    assert told(machine) == [State.ACTIVE, State.DEGRADED]


def test_a_retry_after_is_limited_in_grace_too() -> None:
    machine = started(Machine(granting(allowance(gex=CLUSTER_EPOCH + 900))))
    machine.answering = lambda call: miss(retry_after=300)
    machine.run(880)
    before = len(sent(machine))
    machine.run(19)
    assert machine.state() is State.GRACE
    assert len(sent(machine)) > before + 1


def test_without_a_token_the_retry_after_is_honoured() -> None:
    machine = by_url({0: lambda: miss(retry_after=200)}, urls=1)
    machine.run(400)
    assert machine.state() is State.LOST
    asked = len(sent(machine))
    machine.run(190)
    assert len(sent(machine)) <= asked + 1


def test_a_granted_token_clears_earlier_retry_times() -> None:
    """A server that sent Retry-After is still tried before the application learns of a worse state."""
    grants = {"left": 1}

    def second() -> Outcome:
        grants["left"] -= 1
        now = int(machine.true)
        return Granted(allowance(seq=2, iat=now, exp=now + 350, gex=now + 350)) if grants["left"] >= 0 else miss()

    machine = by_url({0: lambda: miss(retry_after=300), 1: second}, urls=2)
    # After the token has ended, the first server's Retry-After is not shortened.
    machine.sleep(1_000)
    assert [call.url for call in sent(machine)] == [0, 0, 1]
    machine.run(290)
    assert [call.url for call in sent(machine)][3:5] == [1, 0]


def test_a_server_that_does_not_answer_is_skipped() -> None:
    machine = Machine(granting(), urls=3)
    assert machine.protocol is None
    machine.start()
    times = [call.timeout for call in sent(machine)[:6]]
    assert times == [3.0, 3.0, 10.0] * 2
    # A single server gets all the time.
    alone = Machine(granting())
    alone.start()
    assert sent(alone)[0].timeout == 10.0


def test_a_release_leaves_time_for_the_next_server() -> None:
    machine = Machine(granting(allowance()), urls=2)
    assert machine.start()
    assert machine.protocol is not None
    before = len(sent(machine))
    machine.perform(machine.protocol.release(machine.now(), 2.0))
    assert [call.timeout for call in sent(machine)[before:][:2]] == [1.0, 2.0]


def test_an_unverified_seat_is_released_at_the_server_that_granted_it() -> None:
    machine = Machine(
        lambda call: Missed(SignatureInvalid("forged"), maybe_sent=True, session_id=f"sid_{call.url}"), urls=2
    )
    assert not machine.start()
    returned = [action.call for action in machine.log if isinstance(action, GiveBack)]
    assert [(call.url, call.session_id, call.kind) for call in returned] == [
        (0, "sid_0", Kind.RELEASE),
        (1, "sid_1", Kind.RELEASE),
    ]
    assert all(call.timeout == 2.0 for call in returned)
    assert isinstance(machine.log[-1], Failed), "the seats go back before the application hears of it"
    assert len({call.request_id for call in sent(machine)}) == 2


def test_a_release_tries_every_server() -> None:
    machine = Machine(granting(allowance()), urls=2)
    assert machine.start()
    machine.answering = lambda call: miss(retry_after=120) if call.url == 0 else Done()
    assert machine.protocol is not None
    machine.perform(machine.protocol.release(machine.now(), 5.0))
    assert machine.log[-1] == Released(Ending.CONFIRMED)


def test_after_suspend_the_server_is_asked_before_the_state_changes() -> None:
    machine = started(Machine(granting(allowance(off="strict", gex=CLUSTER_EPOCH + 350))))
    machine.answering = granting(allowance(seq=2, iat=CLUSTER_EPOCH + 30_000, exp=CLUSTER_EPOCH + 30_350))
    machine.sleep(30_000)
    assert machine.state() is State.ACTIVE
    assert told(machine) == [State.ACTIVE]


def test_in_grace_the_high_water_mark_is_saved_often() -> None:
    machine = started(Machine(granting(allowance())))
    machine.run(400)
    before = sum(isinstance(action, Save) for action in machine.log)
    machine.run(200)
    assert sum(isinstance(action, Save) for action in machine.log) - before >= 9


@pytest.mark.parametrize("claims", [{"off": "strict"}, {"off": "reserved"}, {"use": {"cores": 1}}, {"sum": True}])
def test_a_release_deletes_the_token_first_and_is_announced(claims: Dict[str, Any]) -> None:
    machine = started(answering(Granted(allowance(**claims))))
    assert machine.protocol is not None
    before = len(machine.log)
    machine.perform(machine.protocol.release(machine.now(), 5.0))
    kinds: List[Type[Action]] = [type(action) for action in machine.log[before:]]
    assert kinds == [Forget, Announce, Send, Released]
    assert machine.log[-1] == Released(Ending.CONFIRMED)
    assert machine.state() is State.IDLE


@pytest.mark.parametrize(("maybe_sent", "ending"), [(False, Ending.UNSENT), (True, Ending.UNKNOWN)])
def test_an_unanswered_release_reports_whether_it_was_sent(maybe_sent: bool, ending: Ending) -> None:
    machine = started(Machine(granting(allowance())))
    machine.answering = lambda call: miss(maybe_sent=maybe_sent)
    assert machine.protocol is not None
    machine.perform(machine.protocol.release(machine.now(), 3.0))
    machine.run(5)
    assert machine.log[-1] == Released(ending)


def test_a_release_before_the_first_answer_keeps_an_earlier_runs_token() -> None:
    now = Machine(cut_off).now()
    protocol = Protocol(Pace(1), chance=lambda: 0.5, new_id=lambda: "req_1")
    protocol.start(now, Kept())
    actions = protocol.release(now, 1.0)
    assert not any(isinstance(action, Forget) for action in actions)
    assert actions[-1] == Released(Ending.CONFIRMED)


def test_a_lost_seat_can_be_requested_again() -> None:
    machine = started(
        answering(Granted(allowance()), Denied(LicenseRevoked("revoked")), Granted(allowance("s", sid="ses_2")))
    )
    machine.run(300)
    assert machine.protocol is not None
    machine.perform(machine.protocol.start(machine.now(), Kept()))
    assert machine.state() is State.ACTIVE
    assert told(machine) == [State.ACTIVE, State.LOST, State.IDLE, State.ACTIVE]


outcomes = st.sampled_from(
    [
        miss(),
        miss(maybe_sent=True),
        miss(retry_after=20.0),
        Denied(SessionEnded("ended")),
        Denied(SeatLimitReached("full", retry_after=15.0)),
        Denied(InvalidRequest("?")),
        Denied(RequestTooLate("late")),
        # Grants are as frequent as all other answers together, because only a granted seat can be lost.
        *["granted"] * 7,
    ]
)
events = st.one_of(
    st.tuples(st.just("run"), st.integers(1, 400)),
    st.tuples(st.just("sleep"), st.integers(1, 4_000)),
    st.tuples(st.just("wall"), st.integers(-5_000, 5_000)),
)


@settings(max_examples=400)
@given(
    st.integers(1, 3),
    st.sampled_from(["strict", "lenient", "reserved"]),
    st.lists(outcomes, min_size=1, max_size=40),
    st.lists(events, min_size=1, max_size=12),
    st.integers(0, 1 << 16),
)
def test_the_state_machine_keeps_its_invariants(
    urls: int, off: str, script: List[object], happenings: List[tuple[str, float]], seed: int
) -> None:
    """Checks TokenTimeNeverGrows, ActiveUntilTried and ForgetBeforeRelease, and that the protocol never stops."""
    seq = 0
    last_answer = float(CLUSTER_EPOCH)
    grants_at: List[int] = []
    left = list(script)

    def answer(call: Call) -> Outcome:
        nonlocal seq, last_answer
        if call.kind is Kind.RELEASE:
            return Done()
        outcome = left.pop(0) if left else miss()
        if outcome != "granted":
            return outcome  # type: ignore[return-value]
        seq += 1
        iat = int(machine.true)
        last_answer = machine.true
        grants_at.append(len(machine.log))
        end = iat + (350 if off == "strict" else 3_600)
        return Granted(allowance(f"sid_{seq}", sid=f"ses_{seq}", seq=seq, iat=iat, exp=iat + 350, gex=end, off=off))

    machine = Machine(answer, urls=urls, chance=Random(seed).random)
    if not machine.start():
        assert failure(machine) is not None
        return
    assert any(isinstance(action, Started) for action in machine.log)
    for what, amount in happenings:
        if what == "run":
            machine.run(amount)
        elif what == "sleep":
            machine.sleep(amount)
        else:
            machine.set_wall(amount)
        assert machine.protocol is not None
        assert machine.protocol.wake_in(machine.now()) is not None, "stuck"
        alive = machine.state() in (State.ACTIVE, State.DEGRADED)
        assert not alive or machine.true - last_answer <= 351, "TokenTimeNeverGrows"
    for at, action in enumerate(machine.log):
        if isinstance(action, Announce) and action.change.previous is State.ACTIVE:
            since = max(allowance_at for allowance_at in grants_at if allowance_at <= at)
            tried = [entry.call for entry in machine.log[since:at] if isinstance(entry, Send)]
            reason = action.change.reason
            refused = isinstance(reason, Refused) and not isinstance(reason, RequestTooLate)
            lawful = refused and tried[-1].kind is Kind.ACQUIRE
            assert lawful or {call.url for call in tried} == set(range(urls)), "ActiveUntilTried"
    position = len(machine.log)
    assert machine.protocol is not None
    machine.perform(machine.protocol.release(machine.now(), 5.0))
    after = machine.log[position:]
    assert off == "lenient" or isinstance(after[0], Forget), "ForgetBeforeRelease"
    assert not any(isinstance(action, Save) for action in after), "ForgetBeforeRelease"
    assert isinstance(after[-1], Released)


@given(st.integers(0, 3_600), st.floats(-100, 10_000), st.floats(0, 0.999))
def test_a_heartbeat_is_sent_within_ten_percent_of_the_interval_or_earlier(
    heartbeat: int, life: float, chance: float
) -> None:
    wait = next_beat(heartbeat, life, lambda: chance)
    assert wait >= 0.5
    assert wait <= max(heartbeat * 1.1, 0.5)
    assert wait <= max(life - min(60, life / 4), 0.5)
    if life >= heartbeat * 1.1 + 60:
        assert wait >= heartbeat * 0.9


@given(st.integers(1, 100), st.floats(-10, 10_000), st.floats(0, 1_000), st.floats(0, 0.999))
def test_pauses_leave_time_for_several_attempts(rounds: int, left: float, retry_after: float, chance: float) -> None:
    wait = pause(rounds, left, lambda: chance)
    requested_wait = respect(retry_after, left, lambda: chance)
    assert 0.05 <= wait <= 60
    assert 0.05 <= requested_wait <= 330
    if left > 0:
        assert max(wait, requested_wait) <= max(left / 4, 0.05)
    else:
        assert requested_wait >= min(retry_after, 300)


def test_a_ready_ticket_is_acquired_at_once_even_after_many_short_polls() -> None:
    protocol = Protocol(Pace(1, wait=600), chance=lambda: 0.5, new_id=lambda: "req_1")
    now = Reading(0.0, 0.0, "boot")
    actions = protocol.start(now, Kept())
    answers = [Queued(1, is_ready=False, ticket="sid_t", retry_after=1)] * 9
    for answer in [*answers, Queued(1, is_ready=True)]:
        if not any(isinstance(action, Send) for action in actions):
            now = Reading(now.wall + 2, now.boot + 2, "boot")
            actions = protocol.woke(now)
        assert isinstance(actions[-1], Send)
        actions = protocol.answered(actions[-1].call, now, now, answer)
    assert [action.call.kind for action in actions if isinstance(action, Send)] == [Kind.ACQUIRE]
