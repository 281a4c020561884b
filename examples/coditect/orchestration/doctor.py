"""`/doctor`: checks everything, and says how to fix problems. Needs no model, and never requests a seat."""

from __future__ import annotations

import base64
import contextlib
import json
import platform
from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path
from tempfile import TemporaryFile

import usher_client

from . import last_refusal, license_settings, log, product, seat_words, settings
from .library import Library
from .places import private_folder, sessions_folder, state_home
from .plural import counted
from .seat_keeper import SeatKeeper
from .sync.identity import identify
from .tiers import excludes

MOST_PROBLEMS = 12


def report(
    environment: Mapping[str, str], library: Library, license_lines: Iterable[str], sync_lines: Iterable[str] = ()
) -> Iterator[str]:
    """The whole report, line by line as it is found."""
    yield f"CODITECT {product.version()}, Python {platform.python_version()}, {platform.system()} {platform.machine()}"
    files = [str(path) for path in settings.env_files(environment) if path.is_file()]
    yield f"Settings: {', '.join(files) or 'only from the environment'}"
    yield f"Log: {log.log_file(environment)}"
    yield ""
    yield from license_lines
    yield from sync_lines
    yield ""
    yield from _providers(environment)
    yield ""
    yield from _files(library)


def license_report(seat: SeatKeeper) -> Iterator[str]:
    """The seat with its dates and entitlements."""
    yield seat.sentence()
    cause = seat.error or seat.cause
    if cause is not None and seat.set_up:
        yield from last_refusal.details(cause)
    held = seat.seat
    if held is None or not seat.entitled or seat.error is not None:
        return
    if (license := held.license) is not None:  # noqa: A001 - the word that the SDK uses
        verb = "ended" if held.overdue else "ends"
        ends = "has no end" if license.expires_at is None else f"{verb} on {license.expires_at.astimezone():%d %B %Y}"
        yield f"  License {license.id} of plan {license.plan_name or license.plan}; it {ends}."
    if held.offline_until is not None and held.offline_until > datetime.now(UTC):
        condition = seat_words.IF_OPEN if seat.must_stay_open else ""
        yield f"  Without a network it works until {held.offline_until.astimezone():%d %B, %H:%M}{condition}."
    included = {name: value for name, value in held.entitlements.items() if not excludes(value)}
    if included:
        named = (name if value is True else f"{name} = {value}" for name, value in included.items())
        yield f"  Included: {', '.join(named)}"
    if excluded := [name for name in held.entitlements if name not in included]:
        yield f"  Not included: {', '.join(excluded)}"
    yield f"  Session {held.session} on machine {held.hardware_id[:12]}…"


class LicenseCheck:
    """The lines about key, address, certificate, clock, license and disk. After them, `passed` has the result."""

    def __init__(self, environment: Mapping[str, str], seat: SeatKeeper | None = None) -> None:
        self._environment, self._seat = environment, seat
        self.passed = False

    def __iter__(self) -> Iterator[str]:
        environment = self._environment
        if self._seat is not None:
            yield from license_report(self._seat)
        if not license_settings.is_set_up(environment):
            if self._seat is None:
                has_key = license_settings.source(environment, license_settings.KEY)
                yield seat_words.NO_ROOT if has_key else seat_words.no_key(product.shop_url(environment))
            return
        if self._seat is None:
            yield from last_refusal.lines(environment)
            yield "This check requests no seat, so it does not show whether one is free."
        for group, what in ((license_settings.KEY, "license key"), (license_settings.TOKEN, "user token")):
            if name := license_settings.source(environment, group):
                where = "a settings file" if settings.is_from_file(environment, name) else "the environment"
                yield f"  The {what} is {name} in {where}."
        found = usher_client.Diagnosis(
            [*diagnosis(environment).findings, *_user_token(environment), _disk(environment)]
        )
        self.passed = found.ok
        yield from (f"  {line}" for line in str(found).splitlines())


class SyncCheck:
    """The lines about sync, if it is on. It only reads the server's folder. After them, `passed` has the result."""

    def __init__(self, environment: Mapping[str, str], project: Path) -> None:
        self._environment, self._project = environment, project
        self.passed = True

    def __iter__(self) -> Iterator[str]:
        if not self._environment.get("CODITECT_SYNC_URL"):
            return
        from .sync.webdav import Folder, SyncError

        identity = identify(self._project, sessions_folder(self._environment, self._project))
        yield ""
        yield f"Sync: {identity.sentence}"
        try:
            with contextlib.closing(Folder(self._environment, identity.folder)) as folder:
                exists = folder.files() is not None
        except SyncError as error:
            self.passed = False
            yield f"  [fail] {error}"
            return
        if exists:
            yield "  [ok  ] The sync server lists this project's folder."
        else:
            yield "  [warn] The sync server has no folder for this project yet. `coditect sync` sends its sessions."


def _user_token(environment: Mapping[str, str]) -> Iterator[usher_client.Finding]:
    """What the token's text says. Only a request for a seat shows whether the plan needs it and accepts it."""
    token = license_settings.value(environment, license_settings.TOKEN)
    if not token:
        return
    parts = token.split(".")
    if len(parts) != 3 or not all(parts):
        yield usher_client.Finding("user token", "fail", seat_words.incomplete_token(environment))
        return
    name = license_settings.source(environment, license_settings.TOKEN)
    try:
        ends = datetime.fromtimestamp(json.loads(base64.urlsafe_b64decode(f"{parts[1]}=="))["exp"], UTC).astimezone()
    except (ValueError, KeyError, TypeError, OverflowError, OSError):
        yield usher_client.Finding("user token", "warn", f"the expiry of {name} cannot be read")
        return
    if ends > datetime.now(UTC):
        yield usher_client.Finding("user token", "ok", f"{name} expires on {ends:%d %B %Y, %H:%M}")
        return
    remedy = "If your license counts people, it needs the sign-in of `coditect login`, or a new token there."
    yield usher_client.Finding("user token", "warn", f"{name} expired on {ends:%d %B %Y, %H:%M}", remedy)


def _disk(environment: Mapping[str, str]) -> usher_client.Finding:
    """Whether sessions can be saved. The test file has content, because a full disk still takes empty files."""
    folder = state_home(environment)
    try:
        with TemporaryFile(dir=private_folder(folder)) as file:
            file.write(bytes(4096))
    except OSError as error:
        remedy = "Make room on that disk, or set CODITECT_STATE_DIR to a folder that you can write to."
        return usher_client.Finding("sessions", "fail", f"cannot be saved in {folder}: {error.strerror}", remedy)
    return usher_client.Finding("sessions", "ok", f"can be saved in {folder}")


def diagnosis(environment: Mapping[str, str]) -> usher_client.Diagnosis:
    """The SDK's check, which acquires nothing and changes no file."""
    url = product.license_url(environment)
    return usher_client.doctor(url=url, root=product.packaged_root(), product=product.CODE)


def _providers(environment: Mapping[str, str]) -> Iterator[str]:
    from llm_abstractions import llm_factory
    from llm_abstractions.errors import ProviderError

    working = 0
    for provider in llm_factory.configured(environment):
        try:
            models = provider.models()
            working += 1
            yield f"{provider.title}: {counted(len(models), 'model')}" if models else provider.no_model_message()
            yield from (f"  {provider.no_tools_message(model.name)}" for model in models if model.lacks_tools)
        except ProviderError as error:
            yield f"{provider.title}: {error}"
        provider.close()
    if not working:
        yield llm_factory.HELP


def _files(library: Library) -> Iterator[str]:
    # Skills can be run as commands too; here they are counted once.
    commands = [one for one in library.commands.all() if library.skills.get(one.name) is None]
    numbers = {"agent": len(library.agents), "command": len(commands), "skill": len(library.skills)}
    counts = ", ".join(counted(number, noun) for noun, number in numbers.items())
    problems = library.problems()
    yield f"{counts}; {counted(len(problems), 'remark')}:" if problems else counts
    yield from (f"  {_short(problem)}" for problem in problems[:MOST_PROBLEMS])
    if len(problems) > MOST_PROBLEMS:
        yield f"  … {len(problems) - MOST_PROBLEMS} more"
    for command in library.commands.all():
        if command.template.declared and "$" in command.template.text:
            first = command.template.first
            if f"${first}" in command.template.text and command.origin != "shipped":
                yield f"  /{command.name}: ${first} is its first argument"


def _short(problem: str) -> str:
    home = str(Path.home())
    return problem.replace(home, "~") if len(home) > 1 else problem
