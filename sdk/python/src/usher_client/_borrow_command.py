"""`python -m usher_client borrow`."""

from __future__ import annotations

import argparse
import json
import sys
from dataclasses import asdict
from typing import Any, Dict, Optional, Tuple

from ._api import seat
from ._borrowing import Borrowing
from ._errors import ConfigurationError, UsherError
from ._flags import add_product_file
from ._loans import Loan

# A step's result, as JSON and as text.
Answer = Tuple[Dict[str, Any], str]
_OPTIONS = ("product_file", "all_accounts", "root", "product", "hardware_id", "state_dir")


def describe(parser: argparse.ArgumentParser) -> None:
    """Add the subcommands and their arguments to `parser`."""
    shared = argparse.ArgumentParser(add_help=False)
    shared.add_argument("--license-key", help="default: USHER_LICENSE_KEY")
    add_product_file(shared)
    shared.add_argument("--all-accounts", action="store_true", help="activate for all accounts of this computer")
    shared.add_argument("--root", help="the vendor's root file; default: USHER_ROOT")
    shared.add_argument("--product", help="the product's code, if the application passes it")
    shared.add_argument("--hardware-id", help="default: USHER_FINGERPRINT, else this machine's ids")
    shared.add_argument("--state-dir", help="default: USHER_STATE_DIR, else the platform's directory")
    shared.add_argument("--json", action="store_true", help="print JSON")
    steps = parser.add_subparsers(dest="step", required=True, metavar="STEP")
    take = steps.add_parser("take", parents=[shared], help="borrow a seat from the server, if the license allows that")
    take.add_argument("--days", type=int, required=True, help="the length of the loan")
    take.add_argument("--use", type=_count, action="append", metavar="NAME=COUNT", help="units, such as cores=8")
    steps.add_parser("request", parents=[shared], help="print this machine's request")
    steps.add_parser("import", parents=[shared], help="import the token file").add_argument("file")
    steps.add_parser("status", parents=[shared], help="show the current loan")
    give_back = steps.add_parser("return", parents=[shared], help="give the seat up, and print the return code")
    give_back.add_argument("--send", action="store_true", help="also send the code to the server")
    for online in (take, give_back):
        online.add_argument("--url", help="server addresses, separated by commas; default: USHER_URL")
        online.add_argument("--ca-file", help="default: USHER_CACERT, else the system's certificates")


def _count(text: str) -> Tuple[str, int]:
    name, _, count = text.partition("=")
    if not count.isdecimal():
        raise argparse.ArgumentTypeError("expected a name and a count, such as cores=8")
    return name, int(count)


def run(given: argparse.Namespace) -> str:
    """Run a step and return its result. Advice goes to standard error, so that the result can be saved in a file."""
    options = {name: getattr(given, name) for name in _OPTIONS}
    borrowing = Borrowing(given.license_key, **options)
    if given.step == "take":
        with seat(
            given.license_key, url=given.url, ca_file=given.ca_file, use=dict(given.use or ()), **options
        ) as held:
            facts, text = _status(held.borrow(given.days))
    elif given.step == "request":
        facts, text = _request(borrowing)
    elif given.step == "return":
        facts, text = _return(borrowing, given)
    elif given.step == "import":
        facts, text = _status(borrowing.import_file(given.file))
        # Print the real path, because a packaged Python (such as the Microsoft Store's) may write to a private copy of
        # the directory.
        sys.stderr.write(
            f"It is stored in {borrowing._directory.resolve()}. The application must use that directory.\n"
        )
    else:
        facts, text = _status(borrowing.current())
    return json.dumps(facts) if given.json else text


def _request(borrowing: Borrowing) -> Answer:
    request = borrowing.request()
    sys.stderr.write("Enter this request in the license portal, or give it to your team admin.\n")
    return {"request": request}, request


def _status(loan: Optional[Loan]) -> Answer:
    if loan is None:
        return {"loan": None}, "This machine has no borrowed seat."
    until = f"until {loan.until:%Y-%m-%d %H:%M} UTC" if loan.until else "without an end"
    text = f"This machine has a seat of {loan.product} {until} ({loan.session})."
    if loan.unavailable_meters:
        text += f" These meters do not work during the loan: {', '.join(loan.unavailable_meters)}."
    return {"loan": {**asdict(loan), "until": loan.until and loan.until.isoformat()}}, text


def _return(borrowing: Borrowing, given: argparse.Namespace) -> Answer:
    if given.send and borrowing._imported():
        raise ConfigurationError(
            "--send returns only loans, and this machine is activated. Use the command `deactivate`, or leave out "
            "--send and enter the code in the license portal."
        )
    codes = borrowing.give_back()
    if not codes:
        raise ConfigurationError("This user has no borrowed seat of this product on this machine.")
    if not given.send:
        sys.stderr.write(
            "This machine has given up its seat. To free it, enter all of the following in the license portal.\n"
        )
        return {"return_codes": codes}, "\n".join(codes)
    try:
        known = [
            code
            for code in codes
            if borrowing.send(code, given.url, ca_file=given.ca_file, product_file=given.product_file)
        ]
    except UsherError:
        sys.stderr.write(f"The seat is not free yet. Try again, or enter in the license portal: {' '.join(codes)}\n")
        raise
    text = "The seat was returned." if known else "The server has no loan of this machine."
    return {"return_codes": codes, "accepted": known}, text
