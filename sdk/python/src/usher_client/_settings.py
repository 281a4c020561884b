"""Checks the arguments and the environment before anything is sent, and combines them into one value."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import os
import re
import socket
import sys
import unicodedata
from dataclasses import dataclass
from datetime import date, datetime
from pathlib import Path
from typing import Any, Callable, Dict, List, Mapping, Optional, Sequence, Tuple, Union
from urllib.parse import quote

from . import _pasted
from ._activated import is_activation
from ._address import Server
from ._allowance import Verifier
from ._errors import ConfigurationError, KeyRequired, SignatureInvalid
from ._fingerprint import Fingerprint
from ._keys import Choice, KeptKey, Keys
from ._loan_files import product_prefix
from ._log import log
from ._machine import License, Machine, identify
from ._permit_files import PermitFiles
from ._store import default_directory
from ._tls import Authorities
from ._trust import Roots, parse_roots
from ._use import Use, read_use, system_user
from ._user_token import UserToken, UserTokenArgument
from ._variables import (
    INSTANCE_VARIABLES,
    KEY_VARIABLES,
    PROJECT_VARIABLES,
    ROOT_VARIABLES,
    URL_VARIABLES,
    Given,
    argument,
    find,
    find_secret,
    missing,
    misspelled,
)
from ._version import __version__

FACT_CHARACTERS_MAX = 128
SECONDS_MAX = 86_400
WAIT_SECONDS_MAX = 30 * 86_400

Root = Union[str, "os.PathLike[str]", Mapping[str, Any]]
Urls = Union[str, Sequence[str]]
Day = Union[str, date]


@dataclass(frozen=True)
class Settings:
    """Everything that a seat needs to know."""

    license: License
    servers: Tuple[Server, ...]
    roots: Roots
    machine: Machine
    instance: Optional[str]
    user_token: UserToken
    state_dir: Optional[Path]
    authorities: Authorities
    timeout: float
    acquire_timeout: float
    app: Optional[str]
    app_version: Optional[str]
    keys: Keys
    released: Optional[date]
    replace: Optional[str]
    use: Use
    wait: float
    project: str

    @property
    def fingerprint(self) -> Fingerprint:
        """The machine's fingerprint."""
        return self.machine.fingerprint

    @property
    def verifier(self) -> Verifier:
        """What tokens and permits must match."""
        return Verifier(self.roots, self.fingerprint.value, self.license.product, self.machine.parts)

    @property
    def headers(self) -> Dict[str, str]:
        """What an acquire says in headers, which earlier servers ignore."""
        stated = {
            "Usher-Hardware": self.machine.parts.header,
            "Usher-Released": self.released and self.released.isoformat(),
            "Usher-Replace": self.replace,
            "Usher-User": quote(shown(system_user(os.environ) or ""), safe=""),
            "Usher-Project": quote(self.project, safe=""),
        }
        return {name: value for name, value in stated.items() if value}

    def permit_files(self) -> PermitFiles:
        """Return the files of this machine's permits."""
        return PermitFiles(self.state_dir, self.verifier)

    def with_kept_key(self) -> Settings:
        """Read the kept key again, because it may have been deleted or replaced."""
        if self.keys.is_given or not self.keys.is_kept:
            return self
        entered = self.keys.kept.read_for(self.machine.parts.header, self.permit_files())
        keys = dataclasses.replace(self.keys, entered=entered)
        license_ = license_of(keys, None, self.license.product, self.license.instance, {})
        return dataclasses.replace(self, keys=keys, license=license_)

    def choose(self) -> Choice:
        """Return the key and the permit that a start would use now."""
        return self.keys.choose(self.permit_files().of_application(self.license.key))

    def no_key(self) -> ConfigurationError:
        """Return the error for a call that needs a key."""
        return KeyRequired("No license key was entered.") if self.keys.is_kept else no_key(os.environ)

    def client_facts(self, instance: str) -> Dict[str, str]:
        """Return what an acquire says about this process, for the operator's list of sessions."""
        facts = {
            "instance": instance,
            "hostname": socket.gethostname(),
            "app": self.app or _program(),
            "version": self.app_version,
            "os": _system(),
            "sdk": f"usher-client-python/{__version__}",
        }
        return {name: shown(value) for name, value in facts.items() if value}


def _system() -> str:
    """Return the operating system. On Windows the module `platform` would query WMI, which can hang or crash."""
    if sys.platform == "win32":
        version = sys.getwindowsversion()
        return f"Windows {version.major}.{version.minor}.{version.build}"
    names = os.uname()
    return f"{names.sysname} {names.release}"


def _program() -> str:
    """Return the running script's name; an embedded interpreter may have none."""
    arguments: Sequence[str] = getattr(sys, "argv", ())
    return Path(arguments[0]).name if arguments and arguments[0] else "python"


def shown(fact: str) -> str:
    """Return a fact as the server accepts it: an odd file name or host name must not cost the seat."""
    return "".join("\ufffd" if _is_unfit(character) else character for character in fact[:FACT_CHARACTERS_MAX])


def _is_unfit(character: str) -> bool:
    """Return whether it is a control character, or the surrogate of a byte that could not be decoded."""
    return unicodedata.category(character) in ("Cc", "Cs")


def resolve(
    license_key: Optional[str],
    *,
    url: Optional[Urls],
    root: Optional[Root],
    product: Optional[str],
    hardware_id: Optional[str],
    instance: Optional[str],
    jwt_token: UserTokenArgument,
    state_dir: Optional[Union[str, os.PathLike[str]]],
    ca_file: Optional[Union[str, os.PathLike[str]]],
    timeout: float,
    acquire_timeout: float,
    app: Optional[str],
    app_version: Optional[str],
    released: Optional[Day],
    trial_key: Optional[str],
    keep_key: bool,
    replace: Optional[str],
    use: Optional[Mapping[str, int]],
    wait: float,
    project: Optional[str],
) -> Settings:
    """Read missing values from the environment and check everything; `ConfigurationError` names the first mistake."""
    check_arguments(locals())
    env = os.environ
    for wrong, right in misspelled(env):
        log.warning("The variable %s is not read: did you mean %s?", wrong, right)
    given = find_key(license_key, env)
    check_keys(given, product, trial_key, env, keep_key=keep_key)
    servers = read_servers(url, env)
    directory = read_state_dir(state_dir, env)
    roots = read_roots(root, env)
    keys = read_keys(given, product, trial_key, directory, roots, keep_key=keep_key)
    license_ = license_of(keys, given, product, instance, env)
    if replace and not is_activation(replace):
        raise ConfigurationError("replace is not the id of a machine. Take it from machines(); it begins with act_.")
    settings = Settings(
        license=license_,
        servers=servers,
        roots=roots,
        machine=identify(license_, override=argument("hardware_id", hardware_id), env=env, directory=directory),
        instance=license_.instance or None,
        user_token=UserToken.find(jwt_token, env, [directory, default_directory(env)], servers),
        state_dir=directory,
        authorities=Authorities(ca_file, env),
        timeout=timeout,
        acquire_timeout=acquire_timeout,
        app=app,
        app_version=app_version,
        keys=keys,
        released=read_day("released", released) if released else None,
        replace=replace,
        use=read_use(use),
        wait=wait,
        project=_plain_name(argument("project", project) or find(env, PROJECT_VARIABLES), "project"),
    )
    if not (keys.entered or keys.trial or keep_key or settings.choose().permit):
        raise no_key(env)
    return settings


def check_arguments(arguments: Mapping[str, object]) -> None:
    """Name an argument of a wrong type or range here, because the code that uses it does not know its name."""
    for name, value in arguments.items():
        expected, fits = _KINDS.get(name, _TEXT)
        if not fits(value):
            raise ConfigurationError(f"{name} is of the type {type(value).__name__}; give {expected}.")
        if not isinstance(value, (int, float)) or not _is_number(value):
            continue
        if name == "wait" and not 0 <= value <= WAIT_SECONDS_MAX:
            raise ConfigurationError(f"wait is {value}; it must be a number of seconds from 0 to {WAIT_SECONDS_MAX}.")
        if name != "wait" and not 0 < value <= SECONDS_MAX:
            raise ConfigurationError(
                f"{name} is {value}; it must be a positive number of seconds, at most {SECONDS_MAX}."
            )


def _is_text(value: object) -> bool:
    return value is None or isinstance(value, str)


def _is_path(value: object) -> bool:
    return _is_text(value) or (isinstance(value, os.PathLike) and isinstance(os.fspath(value), str))


def _is_root(value: object) -> bool:
    return _is_path(value) or isinstance(value, Mapping)


def _are_urls(value: object) -> bool:
    is_list = isinstance(value, Sequence) and not isinstance(value, (bytes, bytearray))
    return _is_text(value) or (is_list and all(isinstance(one, str) for one in value))  # type: ignore[attr-defined]


def _is_number(value: object) -> bool:
    return isinstance(value, (int, float)) and not isinstance(value, bool)


_TEXT: Tuple[str, Callable[[object], bool]] = ("a text (str)", _is_text)
_KINDS: Mapping[str, Tuple[str, Callable[[object], bool]]] = {
    "url": ("an address as text (str), or a list of them", _are_urls),
    "root": ("the vendor root's path, its text (str) or the parsed object (dict)", _is_root),
    "jwt_token": (
        "the token (str), or a function that returns it",
        lambda value: _is_text(value) or callable(value),
    ),
    "state_dir": ("a path (str or pathlib.Path)", _is_path),
    "ca_file": ("a path (str or pathlib.Path)", _is_path),
    "released": ("a date, or its text as YYYY-MM-DD", lambda value: _is_text(value) or isinstance(value, date)),
    "keep_key": ("True or False", lambda value: isinstance(value, bool)),
    "timeout": ("a number of seconds", _is_number),
    "acquire_timeout": ("a number of seconds", _is_number),
    "wait": ("a number of seconds", _is_number),
    "use": ('names and counts, such as {"cores": 16}', lambda value: value is None or isinstance(value, Mapping)),
}


def new_instance() -> str:
    """Return a fresh id for a process without a name."""
    return os.urandom(16).hex()


def read_license(
    license_key: Optional[str], product: Optional[str], instance: Optional[str], env: Mapping[str, str]
) -> License:
    """Read the license key, and the other values by which seats are counted."""
    given = find_key(license_key, env)
    if given is None:
        raise no_key(env)
    return _license(_normal(given), given.text, product, instance, env)


def find_key(license_key: Optional[str], env: Mapping[str, str]) -> Optional[Given]:
    """Return the key of the argument or of a variable."""
    return argument("license_key", license_key) or find_secret(env, KEY_VARIABLES)


def no_key(env: Mapping[str, str]) -> ConfigurationError:
    """Return the error for an application without a key."""
    return ConfigurationError(
        "There is no license key. Pass it as the first argument of seat(), or set USHER_LICENSE_KEY, or "
        f"USHER_LICENSE_KEY_FILE to the file that contains it.{missing(env, KEY_VARIABLES)}"
    )


def check_keys(
    given: Optional[Given], product: Optional[str], trial_key: Optional[str], env: Mapping[str, str], *, keep_key: bool
) -> None:
    """Raise the mistakes that need no root to be found. Without a key, only the product can find a permit."""
    if keep_key and not _product(product):
        raise ConfigurationError("keep_key needs product: the key is kept under the product's code.")
    known = given or argument("trial_key", trial_key)
    if known is not None:
        _normal(known)
    elif not _product(product):
        raise no_key(env)


def read_keys(
    given: Optional[Given],
    product: Optional[str],
    trial_key: Optional[str],
    directory: Optional[Path],
    roots: Roots,
    *,
    keep_key: bool,
) -> Keys:
    """Read the entered key, which may be the kept one, and the trial's."""
    kept, trial = KeptKey(directory, _product(product), roots), argument("trial_key", trial_key)
    entered = _normal(given) if given else kept.read() if keep_key else None
    return Keys(entered, _normal(trial) if trial else None, kept, keep_key, is_given=given is not None)


def license_of(
    keys: Keys, given: Optional[Given], product: Optional[str], instance: Optional[str], env: Mapping[str, str]
) -> License:
    """Return what names the fingerprint and the state files. Without a key, the product's usual prefix does."""
    key = keys.entered or keys.trial or product_prefix(product or "")
    return _license(key, given.text if given else key, product, instance, env)


def _license(key: str, typed: str, product: Optional[str], instance: Optional[str], env: Mapping[str, str]) -> License:
    named = argument("instance", instance) or find(env, INSTANCE_VARIABLES)
    return License(key, typed, _product(product), _plain_name(named, "instance"))


def _normal(given: Given) -> str:
    return _pasted.license_key(given.text, given.source)


def _product(product: Optional[str]) -> Optional[str]:
    return _pasted.name(product or "") or None


def read_day(name: str, day: Day) -> date:
    """Read a date, or its text."""
    if isinstance(day, date):
        return day.date() if isinstance(day, datetime) else day
    with contextlib.suppress(ValueError, TypeError):
        if re.fullmatch(r"[0-9]{4}-[0-9]{2}-[0-9]{2}", day):
            return date.fromisoformat(day)
    raise ConfigurationError(f"{name} is {day!r:.40}; give a date as YYYY-MM-DD.")


def read_servers(url: Optional[Urls], env: Mapping[str, str]) -> Tuple[Server, ...]:
    """Read the list of server addresses."""
    found = find(env, URL_VARIABLES)
    urls = _pasted.addresses(url if isinstance(url, str) else list(url or ()))
    servers = tuple(map(Server.parse, urls or _pasted.addresses(found.text if found else "")))
    if not servers:
        raise ConfigurationError(
            "There is no server URL. Pass url=, or set USHER_URL; several addresses are separated by commas."
            + missing(env, URL_VARIABLES)
        )
    for server in servers:
        if server.scheme == "http" and not server.is_loopback:
            log.warning("%s is not encrypted: others on the network can read the license key. Use https.", server)
    return servers


def read_state_dir(state_dir: Optional[Union[str, os.PathLike[str]]], env: Mapping[str, str]) -> Optional[Path]:
    """Return the directory of the state files."""
    text = os.fspath(state_dir) if state_dir else ""
    return _pasted.path(text) if text else default_directory(env)


def read_roots(root: Optional[Root], env: Mapping[str, str]) -> Roots:
    """Read the pinned roots from a path, a text or a parsed object."""
    source, given = "The vendor root", root
    if not root:
        found = find(env, ROOT_VARIABLES)
        if found is None:
            raise ConfigurationError(
                "There is no vendor root, so no answer could be verified. Pass root= with the vendor-root.json that "
                "the application's vendor published (its path, its text or the parsed object), or set USHER_ROOT. It "
                f"comes with the application and is never fetched from a server: ask the vendor for it."
                f"{missing(env, ROOT_VARIABLES)}"
            )
        source, given = f"The vendor root ({found.source})", found.text
    text = _root_text(given, source)
    try:
        return parse_roots(text)
    except SignatureInvalid as error:
        raise ConfigurationError(f"{source} cannot be used. {_mistaken_for(text) or error.message}") from error


def _root_text(root: Optional[Root], source: str) -> str:
    if isinstance(root, Mapping):
        try:
            return json.dumps(root)
        except (TypeError, ValueError, RecursionError) as error:
            raise ConfigurationError(f"{source} was passed as an object that is not JSON: {error}.") from error
    text = os.fspath(root or "")
    document = _pasted.document(text)
    return document if document.startswith("{") else _pasted.document(_pasted.read_file(_pasted.path(text), source))


def _mistaken_for(text: str) -> str:
    """Describe this file, if it is a known file that people confuse with the vendor root."""
    kinds: List[Tuple[str, str]] = [
        ("<", "It is a web page: download the file itself."),
        ("-----BEGIN", "It is a PEM file: the vendor root is a JSON file that begins with {."),
        ("eyJ", "It is a token or certificate: the vendor root is a JSON file that begins with {."),
    ]
    if not text:
        return "The file is empty: copy it again."
    return next((what for begins, what in kinds if text.startswith(begins)), "")


def _plain_name(given: Optional[Given], option: str) -> str:
    """Read an instance or a project. Seats are counted by them, so unlike other facts they are never changed."""
    if given is None:
        return ""
    name = _pasted.name(given.text)
    if not 1 <= len(name) <= FACT_CHARACTERS_MAX:
        raise ConfigurationError(f"{given.source} has {len(name)} characters; it may have 1 to {FACT_CHARACTERS_MAX}.")
    if any(map(_is_unfit, name)):
        raise ConfigurationError(
            f"{given.source} contains control characters or bytes that are not text. Pass {option}= or set "
            f"USHER_{option.upper()} to a plain name."
        )
    return name
