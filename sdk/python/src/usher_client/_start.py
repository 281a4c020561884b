"""Reads the settings and the state directory, and assembles the engine of a seat."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Callable, List, Optional

from . import _pasted
from ._announcer import Announcer
from ._backoff import chance
from ._checks import Checks
from ._clock import Clock
from ._engine import Engine, new_request_id
from ._exchange import Exchange, Identity
from ._keys import Choice
from ._loan_files import LoanFiles
from ._log import log
from ._messages import Kept
from ._other_holds import OtherHolds
from ._permit_calls import PermitCalls
from ._protocol import PASS_OVER_SECONDS, Pace, Protocol
from ._reactivation import Reactivation
from ._runner import Runner
from ._settings import Settings, new_instance
from ._slots import own_slot
from ._store import Store
from ._system_files import require_administrator, system_directory

if TYPE_CHECKING:
    from ._meters import Meters

_NO_STATE_DIR = (
    "This account has no home folder, so nothing is saved: a start without a network will not work. "
    "Set USHER_STATE_DIR to a directory that it can write to."
)
_IGNORED_KEY = (
    "The trial is used. This application reads its license key from USHER_LICENSE_KEY, and ignores the same variable "
    "without the prefix."
)


def loans_of(settings: Settings, choice: Choice) -> Optional[LoanFiles]:
    """Return the machine's loans. A start that uses no entered key uses those of all keys."""
    if settings.state_dir is None:
        return None
    loans = LoanFiles.find(settings.state_dir, settings.license, settings.fingerprint.value)
    if choice.key is None or choice.key != settings.keys.entered:
        loans.key = None
    return loans


def permit_calls(settings: Settings, clock: Clock) -> PermitCalls:
    """Return the calls for permits, with a new transport."""
    return PermitCalls(settings.transport(), settings.timeout, settings.verifier, clock)


def open_store(settings: Settings, clock: Clock) -> Store:
    """Return the state file for a start."""
    hardware_id = settings.fingerprint.value
    if not settings.use:
        name, *former = settings.license.names(hardware_id)
        return Store(settings.state_dir, name, former)

    def is_useful(store: Store) -> bool:
        record = store.load(settings.verifier, clock)
        return record is not None and record.allowance.claims.covers_use(settings.use)

    return own_slot(settings.state_dir, lambda number: settings.license.slot(hardware_id, number), is_useful)


def assemble(
    settings: Settings,
    store: Store,
    clock: Clock,
    announcer: Announcer,
    warnings: List[str],
    new_meters: Callable[[Engine], Meters],
) -> Engine:
    """Return an engine that has not started."""
    hardware_id = settings.fingerprint.value
    verifier, choice, now = settings.verifier, settings.choose(clock.now()), clock.now()
    if choice.key is None and choice.permit is None:
        raise settings.no_key()
    if choice.is_for_all_accounts:
        require_administrator(system_directory(settings.scope.env))
    # Warn only for a start with the trial key. Any other start either reports this reason in its error, or
    # activates the computer again.
    why = settings.why_not_activated() if choice.key == settings.keys.trial else ""
    if why:
        log.warning("%s", why)
    if settings.scope.has_ignored_key and choice.key is not None and choice.key == settings.keys.trial:
        log.warning(_IGNORED_KEY)
    if settings.keys.note and choice.key == settings.keys.entered and not settings.keys.is_given:
        log.warning("%s", settings.keys.note)
    if settings.state_dir is None:
        log.warning(_NO_STATE_DIR)
    store.computer = settings.machine.hardware_hash if settings.machine.parts.is_chosen else None
    owner = store.own()
    record = store.load(verifier, clock)
    # After a crash, the next process uses the instance name of the crashed one, so that it gets the same seat.
    instance = settings.instance or (record.instance if owner and record else new_instance())
    facts = settings.client_facts(instance)
    is_for_all = choice.is_for_all_accounts or (choice.permit is not None and choice.permit.permit.claims.all)
    asked = "true" if choice.is_for_all_accounts else "keep"
    headers = {**settings.headers, **({"Usher-All-Accounts": asked} if is_for_all else {})}
    identity = Identity(
        choice.key or settings.license.key, hardware_id, settings.user_token, facts, headers, settings.use
    )
    pace = Pace(len(settings.servers), settings.timeout, settings.acquire_timeout, settings.wait)
    has_spare = any(held.can_start(now, settings.released) for held in choice.others)
    loans = loans_of(settings, choice)
    loan = loans.latest(verifier, clock, settings.use) if loans else None
    if loans and not settings.keys.is_next:
        loans.find_spares(verifier, clock, settings.use, settings.released)
    if loans and loans.spares:
        has_spare, pace = True, replace(pace, wait=0.0)
    if has_spare or choice.fallback or _pasted.is_mistyped_key(settings.license.key):
        pace = replace(pace, acquire_timeout=min(pace.acquire_timeout, PASS_OVER_SECONDS))
    # A token whose units add up (the claim `sum`) may be used only by the process that owns the state file.
    claims = record.allowance.claims if record else None
    usable = record if claims and claims.covers_use(settings.use) and (owner or not claims.sum) else None
    kept = Kept(
        usable.allowance if usable else None,
        usable.high_water_mark if usable else None,
        record.allowance.session_id if record and owner and not record.is_kept else None,
        loan,
        store.why_empty(),
        has_unusable=usable is not record or (loans is not None and loans.has_unusable),
        other_loan=None if loans is None else loans.other_loan,
    )
    transport = settings.transport()
    files, calls = settings.permit_files(), permit_calls(settings, clock)
    headers = {name: value for name, value in identity.headers.items() if name != "Usher-Replace"}
    again = Exchange(transport, replace(identity, headers=headers), verifier, clock)
    reactivation = Reactivation(again, settings.timeout, clock, new_request_id)
    return Runner(
        Protocol(pace, chance=chance(), new_id=new_request_id),
        Exchange(transport, identity, verifier, clock),
        store,
        clock,
        announcer,
        kept.covering(settings.released),
        instance,
        loans,
        verifier,
        Checks(
            choice,
            settings.keys,
            settings.released,
            verifier.parts,
            files,
            calls,
            reactivation,
            facts,
            clock,
            chance(),
        ),
        settings.keys,
        settings.use,
        warnings,
        settings.scope.renamed,
        new_meters,
        OtherHolds(settings, clock),
    )
