"""Studio in a terminal: a trial, a key, choosing a computer, checking now, deactivating, and activating by file."""

import logging
from typing import Any, Dict, Optional

import usher_client

PRODUCT_FILE = """{…}"""  # Paste what `usher product file` prints.
RELEASED = "2026-12-01"  # The day of this build.
SETTINGS: Dict[str, Any] = {"product_file": PRODUCT_FILE, "released": RELEASED, "keep_key": True, "acquire_timeout": 5}
NEXT = {
    "enter_key": "Type a license key.",
    "choose_computer": "Type the id of the computer to replace.",
    "renew": "Buy or renew, then press Enter; or type a license key.",
    "sign_in": "Type login.",
    "retry": "Press Enter to try again. If this computer has no network, type file.",
    "contact_support": "Type support for a report, or a license key.",
}

# Without a log handler, Python would print the warnings that this program already shows.
logging.getLogger("usher_client").addHandler(logging.NullHandler())

seat: Optional[usher_client.Seat] = None
key = typed = ""  # `typed` keeps a step that has failed, so that Enter repeats it.
while typed != "quit":
    try:
        only_checks = typed == "check" and seat is not None and seat.state.entitled
        if seat and only_checks:
            seat.refresh()
        elif typed == "deactivate":
            if seat:
                seat.deactivate()
        elif typed == "file":
            files = usher_client.Borrowing(key, **SETTINGS)
            files.import_file(input(f"Enter this in the portal: {files.request()}\nThe permit's file> "))
        elif typed == "login":
            usher_client.login(product_file=PRODUCT_FILE)
        elif typed == "support":
            print(usher_client.doctor(key, **SETTINGS))
        elif typed not in ("", "check") and not typed.startswith("act_"):
            key = typed
        if not (seat and only_checks):
            typed = typed if typed.startswith("act_") else ""
            old, seat, key = seat, usher_client.seat(key, replace=typed or None, **SETTINGS).acquire(), ""
            if old:
                old.release()
        about, typed = seat.license, ""
        if about and not seat.trial:
            name = about.licensee or "you"
            seats = about.seats if (about.seats or 0) < 10_000_000 else "unlimited"
            in_use = f", {about.seats_in_use} of {seats} in use" if seats else ""
            print(f"Licensed to {name}: {about.plan_name}{in_use}.")
        else:
            print(f"Trial: {seat.days_left} days left.")
        print(*seat.warnings, "Type a license key, check, deactivate or quit.", sep="\n")
    except usher_client.UsherError as error:
        print(error.user_message, *(f"{one.id}  {one}" for one in error.machines), NEXT[error.action], sep="\n")
        key = "" if error.action == "enter_key" else key
        typed = typed if error.action == "retry" else ""
    typed = input("> ").strip() or typed
