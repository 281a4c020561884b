"""The life cycle of a permit: starting from its file, periodic checks, counting the used time, and closing.

This code runs on the engine's thread, instead of the session protocol. Other threads may use only `standing` and
`close`. sdk/spec/permits.md has the rules.
"""

from __future__ import annotations

import math
import threading
from dataclasses import replace
from datetime import date
from typing import Mapping, Optional, Tuple

from ._backoff import Chance, check_pause, next_check
from ._clock import Clock, Reading
from ._errors import (
    ActivationEnded,
    ConfigurationError,
    KeyRequired,
    LicenseExpired,
    LicenseRevoked,
    LicenseSuspended,
    Refused,
    SignatureInvalid,
    UsherError,
)
from ._high_water_mark import HighWaterMark
from ._kept_key import NEXT_KEY_DELETED
from ._keys import Choice, Keys
from ._log import log
from ._offline import after_check, not_covered, set_back
from ._parts import Parts
from ._permit import HeldPermit, Permit
from ._permit_calls import PermitCalls
from ._permit_files import PermitFiles, key_hash
from ._problems import is_activation_lost
from ._protocol import SAVE_SECONDS, UNSAVED_SECONDS
from ._reactivation import Reactivation
from ._state import Phase, Standing, State

CLOSE_SECONDS = 2.0
CLOSE_INTERVAL_SECONDS = 86_400
# After a start, the permit is checked in the background if the last attempt is older than this. Plans whose check
# interval is longer than a day skip that check.
START_CHECK_SECONDS = 600
DAILY_SECONDS = 86_400
# Only these errors delete a permit. "Not found" does not, because it can mean a restored backup or another server.
_ENDS = (ActivationEnded, LicenseRevoked)
# These errors stop a permit without deleting it. The vendor can undo them, and later checks need the permit as their
# credential.
_STOPS = (LicenseExpired, LicenseSuspended)
_ASK_FOR_KEY = "The license server has no activation of this computer. Enter the license key to activate it again."


def unusable(error: UsherError) -> str:
    """Return the `why` argument of `resume_other` for this error."""
    return f"cannot be used: {error.user_message.rstrip('.')}"


class Checks:
    """Holds and renews one permit. An instance serves a single start."""

    def __init__(
        self,
        choice: Choice,
        keys: Keys,
        released: Optional[date],
        parts: Parts,
        files: PermitFiles,
        calls: PermitCalls,
        reactivation: Reactivation,
        client: Mapping[str, str],
        clock: Clock,
        chance: Chance,
    ) -> None:
        """Create the object without a permit. `resume` or `accept` provides one."""
        self.standing: Optional[Standing] = None
        """None until a permit is held."""
        self.settled = State.ACTIVE
        """The state to report to the application. It gets worse only after every server was tried."""
        self.is_of_key = True
        """Whether the permit belongs to the key of this start."""
        self.why_not_paid: Optional[UsherError] = None
        """The error of the paid permit, if the start falls back to the trial."""
        self._choice = choice
        self._keys = keys
        self._has_key = choice.key is not None
        self._has_forgotten_key = False
        self._released = released
        self._parts = parts
        self._files = files
        self._calls = calls
        self._reactivation = reactivation
        self._client = client
        self._clock = clock
        self._chance = chance
        # Held while the permit or its file changes, and never during a call.
        self._guard = threading.RLock()
        self._held: HeldPermit
        self._has_file = False
        self._read_at = -math.inf
        self._due = 0.0
        self._rounds = 0
        self._failure: Optional[UsherError] = None
        self._answered_at: Optional[float] = None
        self._owes_check = False
        self._has_asked_for_key = False
        self.is_floating_now = False
        """Whether the permit ended because the license switched to floating seats. The key can then acquire a session.
        """

    # The start.

    def resume(self) -> bool:
        """Start from the stored permit. Return False if an acquire with the key is needed. Raise if the start fails."""
        if self._choice.predecessor is not None:
            self._take(self._choice.predecessor)
            ended = self._check(is_awaited=True, has_spare=True)
            if ended is not None and self._has_forgotten_key:
                raise ended
        if self._choice.fallback is not None:
            # The fallback is a paid permit that does not cover this build. Check it, because the license's updates may
            # have been renewed.
            try:
                self._has_key = False
                trial = self._choice.permit
                has_trial = trial is not None and trial.can_start(self._clock.now(), self._released)
                return self._resume(self._choice.fallback, has_trial=has_trial)
            except UsherError as error:
                self._has_key, self.why_not_paid = True, error
        elif self._has_key and self._keys.entered is None and self._files.was_deactivated():
            self.why_not_paid = ActivationEnded("This computer was deactivated.")
        try:
            return self._choice.permit is not None and self._resume(self._choice.permit)
        except UsherError as error:
            if self.resume_other(unusable(error)):
                return True
            if self.why_not_paid is None:
                raise
            raise self.why_not_paid from error

    def _take(self, held: HeldPermit) -> HeldPermit:
        self._held = self._files.adopt(held)
        self._has_file = not held.is_shared or self._files.has(self._held)
        return self._held

    def _resume(self, held: HeldPermit, *, has_trial: bool = False) -> bool:
        held = self._take(held)
        can_start = held.can_start(self._clock.now(), self._released)
        if not can_start or (self._keys.is_kept and self._keys.is_argument):
            # Save the elapsed time first, so that it counts even if this start is refused.
            self._held = self._files.update(held, self._counted)
            error = self._check(is_awaited=True, has_spare=can_start or has_trial or self.has_spare)
            may_acquire = not isinstance(error, (LicenseRevoked, *_STOPS))
            if can_start and error and not (isinstance(error, (*_ENDS, *_STOPS)) or is_activation_lost(error)):
                log.warning("The license key could not be checked. The earlier activation of this computer is used")
            elif isinstance(error, Refused):
                if may_acquire and self._has_key:
                    return False
                raise error
            if not self._held.can_start(self._clock.now(), self._released):
                raise after_check(self._why_not(), error) from error
        self._begin()
        return True

    @property
    def has_spare(self) -> bool:
        """Whether the permit of another key can start the application."""
        return self._other() is not None

    def _other(self) -> Optional[HeldPermit]:
        return next((held for held in self._choice.others if held.can_start(self._clock.now(), self._released)), None)

    def resume_other(self, why: str) -> bool:
        """Start from a permit of another key, and return whether one could start.

        `why` says what is wrong with the entered key.
        """
        held, keys = self._other(), self._keys
        if held is not None:
            place = f" in {keys.file}" if keys.file and keys.is_given else ""
            log.warning("The license key%s %s. The earlier activation of this computer is used", place, why)
            self._take(held)
            self.is_of_key, self._answered_at = False, None
            self._begin()
        return held is not None

    def accept(self, permit: Permit, sent: Reading, *, is_start: bool) -> None:
        """Store and hold the permit of an acquire; raise if this build cannot start from it."""
        replayed = SignatureInvalid("The permit is not newer than the stored one: it was replayed.", reason="stale")
        if self._files.has_ended(permit):
            raise replayed
        last = self._files.of_license(permit.claims.lic)
        high_water_mark = permit.answering(sent, last.permit if last else None)
        self._held = self._files.add(permit, high_water_mark, self._choice.key or "")
        self._has_file, self._answered_at = self._files.has(self._held), self._clock.now().wall
        if is_start and not self._held.permit.claims.covers(self._released):
            raise self._why_not()
        if self._held.seconds_left(self._clock.now()) <= 0 and last is not None:
            raise replayed
        if self._choice.is_for_all_accounts and not permit.claims.trial:
            self._files.share(permit, high_water_mark, self._choice.key or "")
        self._begin()

    def _why_not(self) -> UsherError:
        held, now = self._held, self._clock.now()
        if not held.permit.claims.covers(self._released):
            return not_covered(held.permit.claims, held.permit.renewal_url)
        error = held.why_invalid()
        seems_valid = held.stopped is None and held.permit.seconds_left(now.wall) > 0
        return (
            set_back(error.message, held.high_water_mark)
            if seems_valid and held.high_water_mark.set_back(now)
            else error
        )

    def _begin(self) -> None:
        claims, high_water_mark, now = self._held.permit.claims, self._held.high_water_mark, self._clock.now()
        self._held = self._held.counted(now)
        self._schedule()
        has_new_part = claims.hw != self._parts.for_permit(claims.lic, claims.hw).bound_to(claims.lic)
        awaits_renewal = claims.end is not None and high_water_mark.reached_by(now) >= claims.end
        is_doubtful = has_new_part or awaits_renewal or high_water_mark.set_back(now)
        if self._answered_at is None and (is_doubtful or self._checks_at_start(now)):
            self._due = -math.inf
        self._publish()

    def _checks_at_start(self, now: Reading) -> bool:
        held = self._held
        if self._keys.is_kept and self._keys.is_explicit and not self._keys.is_argument and self.is_of_key:
            return True
        has_tried = held.tried is not None and abs(now.wall - held.tried) < START_CHECK_SECONDS
        is_old = held.high_water_mark.reached_by(now) - held.permit.claims.iat >= START_CHECK_SECONDS
        return is_old and not has_tried and held.permit.claims.chk <= DAILY_SECONDS

    # While the permit is held.

    @property
    def is_over(self) -> bool:
        """Whether the permit has ended."""
        return self.standing is not None and self.standing.phase is Phase.OVER

    def wake_in(self, now: Reading) -> float:
        """Return the seconds until `work` has something to do."""
        return max(
            min(self._read_at + SAVE_SECONDS - now.boot, self._due - self._held.high_water_mark.reached_by(now)), 0.0
        )

    def work(self) -> None:
        """Sync with the permit's file and check with the server, if either is due."""
        now = self._clock.now()
        if now.boot >= self._read_at + SAVE_SECONDS or self._held.high_water_mark.reached_by(now) >= self._due:
            self._share()
        if not self.is_over and self._held.high_water_mark.reached_by(self._clock.now()) >= self._due:
            self._renew()

    def refresh(self) -> Optional[UsherError]:
        """Check with the server immediately. Return the error, or None on success."""
        self._share()
        if not self.is_over:
            self._renew()
        return self.standing.error if self.standing and self.is_over else self._failure

    def _share(self) -> None:
        """Save the used time to the permit's file, and pick up changes that other processes have made to it."""
        with self._guard:
            last, self._read_at = self._held, self._clock.now().boot
            if self._has_file and not self.is_floating_now and self._files.is_gone(last):
                self._end(ActivationEnded("This computer was deactivated."))
                return
            self._held = self._files.update(last, self._counted)
            if self._held.permit.follows(last.permit):
                self._schedule()
            is_forgiven = self._held.high_water_mark.progress > last.high_water_mark.progress
            if is_forgiven or (self._held.stopped and not last.stopped):
                self._due = -math.inf
            self._publish()
            if self._held.seconds_left(self._clock.now()) > 0:
                self.settled = State.ACTIVE

    def _counted(self, stored: HeldPermit) -> HeldPermit:
        # Read the clocks after the file. A high-water mark that was saved after the clocks were read would look like a
        # reboot.
        now = self._clock.now()
        held = stored.joined(self._held, now)
        is_endless = held.permit.claims.exp is None
        return (
            held
            if is_endless
            else replace(held, high_water_mark=held.counted(now).high_water_mark.covering(UNSAVED_SECONDS))
        )

    def _renew(self) -> None:
        with self._guard:
            self._held = self._files.update(
                self._held, lambda stored: replace(self._counted(stored), tried=self._clock.now().wall)
            )
        error = self._check(is_awaited=False)
        with self._guard:
            self._owes_check, self._failure = False, error
            key = self._choice.key
            is_floating = isinstance(error, ActivationEnded) and error._why == "floating"
            if is_floating and key is not None and self.is_of_key and self._keys.still_has(key):
                self.is_floating_now = True
                return
            if isinstance(error, _ENDS):
                self._end(error)
                return
            if self._held.seconds_left(self._clock.now()) <= 0:
                self._share()
            now, held = self._clock.now(), self._held
            left = held.seconds_left(now)
            if error is None:
                self._schedule()
            else:
                log.info("The license could not be checked: %s", error)
                self._rounds += 1
                wait = check_pause(self._rounds, held.permit.claims.chk, left, error.retry_after, self._chance)
                self._due = held.high_water_mark.reached_by(now) + (min(wait, left) if left > 0 else wait)
            self._publish()
            self.settled = State.ACTIVE if left > 0 and not self.is_over else State.LOST

    def _check(self, *, is_awaited: bool, has_spare: bool = False) -> Optional[UsherError]:
        """Run one round of checks and store the result. Return the error, or None on success."""
        last = self._held
        try:
            permit, high_water_mark = self._ask(last, is_awaited=is_awaited, has_spare=has_spare)
        except UsherError as error:
            if isinstance(error, ActivationEnded):
                self._forget_kept_key(last, error)
                if error._why == "deactivated" and not last.permit.claims.trial:
                    self._files.record_deactivation()
            if isinstance(error, _ENDS):
                self._files.end(last)
            elif isinstance(error, _STOPS):
                self._stop(last.permit, error.code)
            return error

        def renewed(stored: HeldPermit) -> HeldPermit:
            # Keep the high-water mark of a repeated permit, but store the permit: it can name other hardware parts.
            is_repeated = permit.issue == stored.permit.issue
            return replace(stored, permit=permit) if is_repeated else stored.renewed(permit, high_water_mark)

        with self._guard:
            self._held = self._files.update(self._held, renewed)
            self._answered_at = self._clock.now().wall
        return None

    def _ask(self, last: HeldPermit, *, is_awaited: bool, has_spare: bool) -> Tuple[Permit, HighWaterMark]:
        """Return a newer permit, or raise the error of the check.

        If the server has lost the activation, acquire again. That acquire's error is only logged, because it must
        not end or stop the permit.
        """
        try:
            return self._calls.check(last, self._client, is_awaited=is_awaited, has_spare=has_spare)
        except UsherError as error:
            # During a start, the caller acquires after this error anyway.
            if is_awaited or not is_activation_lost(error):
                raise
            try:
                return self._activate_again(last)
            except UsherError as failure:
                if not self._has_asked_for_key:
                    self._has_asked_for_key = True
                    log.warning("%s %s", _ASK_FOR_KEY, failure.message)
            raise

    def _activate_again(self, last: HeldPermit) -> Tuple[Permit, HighWaterMark]:
        key = self._choice.key
        is_gone = self._has_file and self._files.is_gone(last)
        if key is None or key_hash(key) != last.key or not self._keys.still_has(key) or is_gone:
            raise KeyRequired("The application does not have the key.")
        permit, sent = self._reactivation.acquire()
        is_newer = permit.claims.lic == last.permit.claims.lic and permit.follows(last.permit)
        if not is_newer or self._files.has_ended(permit):
            raise SignatureInvalid("The permit is not a newer one of this license: it was replayed.", reason="stale")
        return permit, permit.answering(sent, last.permit)

    def _stop(self, refused: Permit, code: str) -> None:
        def stopped(stored: HeldPermit) -> HeldPermit:
            held = self._counted(stored)
            return held if held.permit.follows(refused) else replace(held, stopped=code)

        with self._guard:
            self._held = self._files.update(self._held, stopped)

    def _forget_kept_key(self, ended: HeldPermit, refusal: ActivationEnded) -> None:
        """Delete the saved keys if a person ended the activation. Otherwise a later start would activate again."""
        kept, why = self._files.kept_key(ended.permit), refusal._why
        key = kept.read()
        if key is None:
            is_by_person = why == "deactivated" and not ended.permit.claims.trial and kept.has_any()
        elif key_hash(key) != ended.key:
            return
        else:
            is_by_person = why not in (None, "freed", "floating")
        if not is_by_person:
            return
        self._has_forgotten_key = True
        if not self._keys.is_given:
            self._has_key = False
        try:
            if kept.give_up():
                refusal._add(NEXT_KEY_DELETED)
        except ConfigurationError as error:
            log.warning("%s", error)

    def _schedule(self) -> None:
        permit = self._held.permit
        life = permit.seconds_left(permit.claims.iat)
        self._due, self._rounds = permit.claims.iat + next_check(permit.claims.chk, life, self._chance), 0
        self._failure, self._has_asked_for_key = None, False

    def _publish(self) -> None:
        if not self.is_over:
            held, failure = self._held, self._failure
            is_told = held.stopped is not None and isinstance(failure, _STOPS)
            error = failure if is_told else after_check(held.why_invalid(), failure)
            self.standing = Standing(
                Phase.HOLDING,
                high_water_mark=held.high_water_mark,
                refusal=error if held.stopped else None,
                error=error,
                answered_at=self._answered_at,
                permit=held.permit,
            )

    def _end(self, error: UsherError) -> None:
        self.standing = replace(self.standing or Standing(), phase=Phase.OVER, error=error)
        self.settled = State.LOST

    # The close.

    def close(self) -> float:
        """Return how many seconds the application should wait for a check. Save the used time if it was never saved."""
        with self._guard:
            if self._read_at == -math.inf:
                self._share()
            now, held = self._clock.now(), self._held
            is_overdue = held.high_water_mark.reached_by(now) - held.permit.claims.iat >= 2 * held.permit.claims.chk
            has_waited = held.waited is not None and abs(now.wall - held.waited) < CLOSE_INTERVAL_SECONDS
            if self.is_over or self.is_floating_now or held.stopped or not is_overdue or has_waited:
                return 0.0
            self._held = self._files.update(held, lambda stored: replace(self._counted(stored), waited=now.wall))
            # Wait only if `waited` could be saved. Otherwise every close would wait.
            self._owes_check = self._files.has_wait(self._held)
            return CLOSE_SECONDS if self._owes_check else 0.0

    def finish(self) -> None:
        """Run the check that `close` waits for, unless another check has finished in the meantime."""
        if self._owes_check and not self.is_over:
            self._renew()
