"""Requests, imports and returns a borrowed seat or an activation without a network."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import secrets
import socket
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import Path
from typing import Any, Dict, List, Optional, Tuple, Union

from . import _pasted
from ._actions import UNSAVED
from ._allowance import BORROWED, Allowance, Verifier
from ._clock import Clock
from ._dates import utc
from ._ed25519 import encode
from ._errors import ClockTampered, ConfigurationError, SignatureInvalid, UsherError, most_telling
from ._fingerprint import Grade
from ._high_water_mark import HighWaterMark
from ._http import Transport
from ._loan_files import Codes, LoanFiles, product_prefix
from ._login import CALL_SECONDS, PathArgument, call_api
from ._machine import License, Machine, prefix
from ._messages import HeldLoan
from ._permit import HeldPermit, Permit
from ._permit_files import PermitFiles
from ._product_file import Scope
from ._protocol import PASS_OVER_SECONDS
from ._settings import shown
from ._system_files import require_administrator, system_directory
from ._use import account_name

# How many recent return codes are stored, so that they can be shown again.
RETURNED_MAX = 32
# How far the clock may be behind at an import. An offline machine has no time server, so some drift is allowed. More
# would extend the loan too much.
BEHIND_SECONDS_MAX = 3600
_BASE32 = "0123456789abcdefghjkmnpqrstvwxyz"

NO_DIRECTORY = "This user has no directory to store a loan in. Set USHER_STATE_DIR."
_UNREADABLE_FILE = "This file cannot be read. Check its name and its folder, and open it again."
_WRONG_FILE = "This file does not activate this computer. Make a new request, and open the file that answers it."


@dataclass(frozen=True)
class Loan:
    """A borrowed seat on this machine, or an imported activation.

    For an activation, `session` is the activation's id, and `until` is None if the permit is endless.
    """

    session: str
    product: str
    plan: str
    until: Optional[datetime]
    unavailable_meters: Tuple[str, ...] = ()
    """After `seat.borrow()`: the meters that will fail during the loan, because this computer holds nothing of them."""


class Loans:
    """The loans of one user and product on this machine."""

    def __init__(
        self, scope: Scope, license_: License, machine: Machine, verifier: Verifier, directory: Path, clock: Clock
    ) -> None:
        """Call `Borrowing` instead."""
        self._scope = scope
        self._machine, self._verifier, self._clock = machine, verifier, clock
        self._key, self._directory = license_.key, directory
        self._permits = PermitFiles(directory, verifier, system_directory(self._scope.env))
        self._files = LoanFiles.find(directory, license_, verifier.hardware_id)
        self._prefix = prefix(license_.key)
        self._has_imported_key = not _pasted.is_own_key(license_.key)
        self._is_for_all_accounts = False

    def request(self) -> str:
        """Return the machine's request. It is not secret, and stays the same until it is used or returned."""
        if self._machine.fingerprint.grade is Grade.EPHEMERAL:
            message = "This machine has no lasting ids. Give it a name with USHER_FINGERPRINT."
            raise ConfigurationError(self._scope.renamed(message))
        self._machine.remember()
        codes = self._files.codes()
        code = codes.requested or f"return_{secrets.token_hex(16)}"
        self._files.set_codes(replace(codes, requested=code))
        facts = {
            "hardware_id": self._verifier.hardware_id,
            "hostname": shown(socket.gethostname()),
            "system_user": shown(account_name() or ""),
            "return_hash": _return_hash(code),
            "protocol": 2,
            "hardware": self._machine.parts.header,
            **({} if self._machine.parts.is_chosen else {"candidates": self._machine.parts.candidates_header}),
            **({"all_accounts": True} if self._is_for_all_accounts else {}),
        }
        body = json.dumps(facts, separators=(",", ":")).encode("ascii")
        return "borrow_" + encode(body + hashlib.sha256(body).digest()[:4])

    def import_file(self, path: PathArgument) -> Loan:
        """Verify and store the token file that answers this machine's request. Importing it again changes nothing."""
        with self._scope.renaming():
            try:
                return self._import(path)
            except (ConfigurationError, SignatureInvalid) as error:
                if not error._user_message:
                    error._for_user(_WRONG_FILE, "retry")
                raise

    def _import(self, path: PathArgument) -> Loan:
        answer = _read_file(path)
        if "permit" in answer:
            return self._import_permit(answer)
        return self._store(
            Allowance.from_answer({**answer, "session_id": BORROWED}, self._verifier, self._clock.now().wall)
        )

    def _code_of(self, session: str) -> Optional[str]:
        """Return the return code of a held loan."""
        return next((code for code in self._files.codes().held if _session(code) == session), None)

    def _withdraw(self, session: str) -> Optional[str]:
        """End the open request if it is that of this loan, and return its return code."""
        codes = self._files.codes()
        code = codes.requested
        if code is None or _session(code) != session:
            return None
        self._files.set_codes(Codes(None, codes.held, [*codes.returned, code][-RETURNED_MAX:]))
        return code

    def _store(self, allowance: Allowance, replaced: Optional[str] = None) -> Loan:
        now, codes = self._clock.now(), self._files.codes()
        _check_time(allowance.claims.iat, allowance.claims.exp, now.wall, "The loan", "Borrow a seat again.")
        loans, now = self._files.held(self._verifier, self._clock), self._clock.now()
        ended = {loan.code for loan in loans if loan.seconds_left(now) <= 0}
        if any(loan.allowance.claims.sid == allowance.claims.sid and loan.code not in ended for loan in loans):
            return _described(allowance)
        if allowance.claims.sid in map(_session, codes.held):
            raise ConfigurationError(
                "The stored token of this loan is damaged or used up. Return it, and borrow again."
            )
        code = codes.requested
        if code is None or _session(code) != allowance.claims.sid:
            raise ConfigurationError(
                "The token file does not answer an open request of this user on this machine. A loan that has ended or "
                "was returned cannot be imported again: make a new request."
            )
        # Codes of damaged tokens and of other products stay, so that they can still be returned.
        held = [one for one in codes.held if one not in ended and one != replaced]
        files = self._files if held else self._home(allowance.claims.aud)
        files.save(HeldLoan(code, allowance, HighWaterMark(max(now.wall, allowance.claims.iat), now)))
        if files.load(code, self._verifier, self._clock) is None:
            failure = ConfigurationError("The token could not be stored. Check the free space in USHER_STATE_DIR.")
            raise failure._for_user(UNSAVED, "retry")
        if files is self._files:
            files.set_codes(Codes(None, [*held, code], codes.returned))
        else:
            there = files.codes()
            returned = [*there.returned, *codes.returned][-RETURNED_MAX:]
            files.set_codes(Codes(there.requested, [*there.held, code], returned))
            # `self._files` may belong to another product, if an earlier loan left a `moved_to` pointer to it.
            self._files.set_codes(Codes(returned=codes.returned))
            self._files.under(self._prefix).set_codes(Codes(), moved_to=files.prefix)
            self._files = files
        return _described(allowance)

    def _import_permit(self, answer: Dict[str, Any]) -> Loan:
        now, codes = self._clock.now(), self._files.codes()
        permit = Permit.from_answer(answer, self._verifier, now.wall)
        claims, stored = permit.claims, self._permits.of_license(permit.claims.lic)
        if claims.all or self._is_for_all_accounts:
            require_administrator(system_directory(self._scope.env))
        if claims.exp is not None:
            _check_time(claims.iat, claims.exp, now.wall, "The file's activation", "Make a new request.")
        if stored is not None and not permit.follows(stored.permit):
            if stored.seconds_left(self._clock.now()) <= 0:
                raise ConfigurationError("The time of this file is used up. Make a new request.")
            return _described(stored.permit)
        if (stored is None and codes.requested is None) or self._permits.was_given_up(permit):
            raise ConfigurationError(
                "The file does not answer an open request of this user on this computer. An activation that was "
                "returned cannot be imported again: make a new request."
            )
        self._permits.add(permit, permit.carried(now).advanced(now), self._key, codes.requested)
        stored = self._permits.of_license(claims.lic)
        if stored is None or permit.follows(stored.permit):
            failure = ConfigurationError("The activation could not be stored. Check the free space in USHER_STATE_DIR.")
            raise failure._for_user(UNSAVED, "retry")
        if claims.all or self._is_for_all_accounts:
            self._permits.share(permit, stored.high_water_mark, self._key)
        self._files.set_codes(replace(codes, requested=None))
        return _described(permit)

    def _home(self, product: str) -> LoanFiles:
        """Return the files in which to store a loan.

        For an imported key these are under the product's prefix, where a replacement key will look for the loan.
        """
        home = product_prefix(product)
        moves = self._has_imported_key and home != self._files.prefix and self._machine.remember_for(home)
        return self._files.under(home) if moves else self._files

    def current(self) -> Optional[Loan]:
        """Return the loan that is valid now, if there is one. Loans of other keys come last."""
        loans = sorted(self._files.held(self._verifier, self._clock), key=self._files.is_of_other_key)
        permits, now = self._imported(), self._clock.now()
        valid: List[Union[Allowance, Permit]] = [loan.allowance for loan in loans if loan.seconds_left(now) > 0]
        valid += [held.permit for held in permits if held.seconds_left(now) > 0]
        return _described(valid[0]) if valid else None

    def _imported(self) -> List[HeldPermit]:
        return [held for held in self._permits.of_application(self._key) if held.return_codes]

    def give_back(self) -> List[str]:
        """End all loans and the open request on this machine, and return their return codes.

        If there are none, return the most recent codes again. The seat is free once the server has the codes: see
        `send`. Running applications lose the seat within 20 seconds.
        """
        codes = self._files.codes()
        given_up = [*codes.held, *filter(None, [codes.requested])]
        for held in self._imported():
            self._permits.give_up(held)
            given_up += held.return_codes
        if given_up:
            self._files.set_codes(Codes(returned=[*codes.returned, *given_up][-RETURNED_MAX:]))
        return given_up or codes.returned


def send_return_code(transport: Transport, code: str) -> bool:
    """Send a return code to the first server that answers. Return False if that server has no such loan."""
    errors = []
    for index, timeout in transport.choice.round(CALL_SECONDS, PASS_OVER_SECONDS):
        try:
            call_api(transport, index, "POST", "/api/v1/licenses/return", {"return_code": code}, timeout)
            return True
        except UsherError as error:
            if error.code == "SESSION_NOT_FOUND":
                return False
            errors.append(error)
    raise most_telling(errors, errors[-1])


def _read_file(path: PathArgument) -> Dict[str, Any]:
    try:
        text = _pasted.document(_pasted.read_file(_pasted.path(os.fspath(path)), "The token file"))
    except ConfigurationError as error:
        error._for_user(_UNREADABLE_FILE, "retry")
        raise
    # If the file was sent in an e-mail, its lines may be wrapped, quoted with `>` and surrounded by other text.
    inner = text[text.find("{") : text.rfind("}") + 1]
    for one in (text, "".join(line.lstrip("> \t").rstrip() for line in inner.splitlines())):
        with contextlib.suppress(ValueError, TypeError, RecursionError):
            return {**json.loads(one)}
    raise ConfigurationError(f"{path} is not a token file, or it is incomplete. Copy it again.")._for_user(
        "This is not the file that answers the request, or it is incomplete. Copy it again.", "retry"
    )


def _check_time(made: int, ends: int, now: float, what: str, remedy: str) -> None:
    if now < made - BEHIND_SECONDS_MAX:
        when = f"{utc(made):%Y-%m-%d %H:%M} UTC"
        behind = f"The file was made at {when}, so this machine's clock is behind, or the server's is ahead."
        raise ClockTampered(behind, remedy="Correct the clock.")
    if now >= ends:
        raise ConfigurationError(f"{what} ended at {utc(ends):%Y-%m-%d %H:%M} UTC. {remedy}")


def _described(granted: Union[Allowance, Permit]) -> Loan:
    claims = granted.claims
    name = granted.claims.act if isinstance(granted, Permit) else granted.claims.sid
    return Loan(name, claims.aud, claims.plan, None if claims.exp is None else utc(claims.exp))


def _return_hash(code: str) -> str:
    return encode(hashlib.sha256(code.encode()).digest())


def _session(code: str) -> str:
    """Return the public session name that the server derives from this return code."""
    bits = int.from_bytes(hashlib.sha256(f"usher loan {_return_hash(code)}".encode()).digest()[:10], "big")
    return "ses_" + "".join(_BASE32[bits >> shift & 31] for shift in range(75, -1, -5))
