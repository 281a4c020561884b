"""`Borrowing`: the steps of a loan for an application's own dialogs, with the arguments of `seat()`."""

from __future__ import annotations

import contextlib
import functools
import os
from typing import Optional

from ._allowance import Verifier
from ._api import PathArgument, check_names
from ._clock import Clock, SystemClock
from ._errors import ConfigurationError
from ._http import Transport
from ._kept_key import KeptKey
from ._loans import NO_DIRECTORY, Loans, send_return_code
from ._machine import identify
from ._product_file import read_scope
from ._root_file import Root, read_roots
from ._settings import Urls, find_key, given_key, read_license, read_servers, read_state_dir, unless_trial
from ._tls import Authorities
from ._variables import argument


class Borrowing(Loans):
    """The borrowed seat of this machine. While there is one, `seat()` uses it and needs no network."""

    def __init__(
        self,
        license_key: Optional[str] = None,
        *,
        root: Optional[Root] = None,
        product: Optional[str] = None,
        hardware_id: Optional[str] = None,
        state_dir: Optional[PathArgument] = None,
        clock: Optional[Clock] = None,
        product_file: Optional[str] = None,
        trial_key: Optional[str] = None,
        keep_key: bool = False,
        all_accounts: bool = False,
        **others: object,
    ) -> None:
        """Take the same arguments and environment variables as `seat()`. Pass the same values to both."""
        check_names(others)
        scope = read_scope(product_file, os.environ, product, root, trial_key)
        env, license_key = scope.env, license_key if all_accounts else unless_trial(license_key, scope)
        with scope.renaming():
            directory = read_state_dir(state_dir, env)
            if keep_key and given_key(license_key, scope, directory, keep_key=True) is None:
                license_key = KeptKey(directory, scope.product, read_roots(scope.root, env)).read()
            is_entered = find_key(license_key, env) is not None
            if not is_entered:
                license_key = scope.trial_key
            license_ = read_license(license_key, scope.product, None, env)
            if directory is None:
                raise ConfigurationError(NO_DIRECTORY)
            named = argument("hardware_id", hardware_id)
            machine = identify(license_, override=named, env=env, directory=directory)
            roots = read_roots(scope.root, env)
        verifier = Verifier(roots, machine.fingerprint.value, license_.product, machine.parts)
        super().__init__(scope, license_, machine, verifier, directory, clock or SystemClock())
        self._is_for_all_accounts = all_accounts
        if not is_entered:
            self._files.key = None
        # On an instance, `send` finds the servers in its product file.
        self.send = functools.partial(Borrowing.send, product_file=product_file)  # type: ignore[method-assign]

    @staticmethod
    def send(
        code: str,
        url: Optional[Urls] = None,
        *,
        ca_file: Optional[PathArgument] = None,
        product_file: Optional[str] = None,
    ) -> bool:
        """Send a return code to the first server that answers. Return False if that server has no such loan."""
        scope = read_scope(product_file, os.environ)
        servers = read_servers(url, scope.env)
        with contextlib.closing(Transport(servers, Authorities(ca_file, scope.env, scope.ca))) as transport:
            return send_return_code(transport, code)
