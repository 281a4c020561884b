"""Reports the stored holds of a license without a seat of that license."""

from __future__ import annotations

import contextlib
import time
from typing import Optional

from .._backoff import chance
from .._errors import Refused, UsherError
from .._log import log
from .._permit import Permit
from .._protocol import PASS_OVER_SECONDS
from .._settings import Settings
from .account import Account
from .calls import send
from .files import HoldFile, free_slots, stem_of, stored_meters


def report_leftovers(
    settings: Settings,
    license_id: str,
    permit: Optional[Permit],
    boot_id: str,
    seconds: float,
    *,
    keeps_offline: bool = False,
) -> None:
    """Report and close the holds that no process has. What is not reported within `seconds` stays in its file.

    With `keeps_offline`, a hold stays open if some of its offline amount is left.
    The permit is needed only to open a hold for a total that has none.
    """
    seat = {} if permit is None else {"permit": permit.token}
    deadline, transport = time.monotonic() + min(seconds, settings.timeout), settings.transport()
    servers = transport.choice.round(settings.timeout, PASS_OVER_SECONDS)

    def close(name: str, file: HoldFile) -> None:
        hold, balance, stated = file.read(name, boot_id)
        account = Account(name, chance(), takes_offline=False)
        account.is_closing = True
        account.adopt(hold, 0, as_own=False)
        while servers and (left := deadline - time.monotonic()) > 0 and (call := account.next_call(0)):
            if call.kind != "report" and not seat:
                return
            file.write(hold, balance, stated, None)
            server, longest = servers[0]
            timeout = min(longest, left / 2 if servers[1:] else left)
            kept = hold.offline if keeps_offline and hold.room and call.kind == "report" else 0
            try:
                account.answered(call, send(transport, server, call, seat, timeout, name), 0)
                if kept:
                    # The report has asked for no offline amount, so that the server does not refill it.
                    hold.offline = kept
                    file.write(hold, balance, stated, None)
                    return
            except Refused as error:
                account.refused(call, error, 0)
            except UsherError as error:
                log.info("The meter %s was not reported: %s", name, error)
                servers.pop(0)
            file.write(hold, balance, stated, None)

    stem = stem_of(license_id, settings.fingerprint.value)
    with contextlib.closing(transport):
        for name in stored_meters(settings.state_dir, stem):
            for file in free_slots(settings.state_dir, f"{stem}-{name}", may_create=False):
                with contextlib.closing(file):
                    close(name, file)
