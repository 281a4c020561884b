"""`python -m usher_client`: the command line. Exit codes: 0 success, 1 failure, 64 usage error."""

from __future__ import annotations

import argparse
import os
import sys
from dataclasses import fields
from typing import Callable, List, NoReturn, Optional

from . import _borrow_command, _machines_command
from ._doctor import Options, as_json, as_text, diagnose, failed
from ._errors import UsherError
from ._flags import add_product_file
from ._login import LoginPage, login
from ._version import __version__

EXIT_OK, EXIT_FAILED, EXIT_USAGE = 0, 1, 64


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.print_usage(sys.stderr)
        self.exit(EXIT_USAGE, f"{self.prog}: {message}\n")


def main(arguments: Optional[List[str]] = None) -> int:
    """Run a command and return its exit code."""
    parser = _Parser(prog="python -m usher_client", description="Tools for the usher license client.")
    parser.add_argument("--version", action="version", version=__version__)
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    doctor = commands.add_parser("doctor", help="find what prevents this machine from getting a seat")
    doctor.add_argument("--license-key", help="default: USHER_LICENSE_KEY")
    add_product_file(doctor)
    doctor.add_argument("--url", help="server addresses, separated by commas; default: USHER_URL")
    doctor.add_argument("--root", help="the vendor's root file; default: USHER_ROOT")
    doctor.add_argument("--product", help="the product's code, if the application passes it")
    doctor.add_argument("--hardware-id", help="default: USHER_FINGERPRINT, else this machine's ids")
    doctor.add_argument("--instance", help="default: USHER_INSTANCE")
    doctor.add_argument("--state-dir", help="default: USHER_STATE_DIR, else the platform's directory")
    doctor.add_argument("--ca-file", help="default: USHER_CACERT, else the system's certificates")
    doctor.add_argument("--released", help="the application's release date, as YYYY-MM-DD")
    doctor.add_argument("--trial-key", help="the key of the trial, if the application passes it")
    doctor.add_argument("--keep-key", action="store_true", help="use the key that the application has kept")
    doctor.add_argument("--timeout", type=float, default=5.0, help="seconds for each server (5)")
    doctor.add_argument("--json", action="store_true", help="print JSON")
    doctor.set_defaults(run=_doctor)
    sign_in = commands.add_parser(
        "login",
        help="sign in through the browser, for plans that count users",
        description="Sign in through the browser and store your token for the applications on this machine.",
    )
    add_product_file(sign_in)
    sign_in.add_argument("--url", help="server addresses, separated by commas; default: USHER_URL")
    sign_in.add_argument("--ca-file", help="default: USHER_CACERT, else the system's certificates")
    sign_in.add_argument("--state-dir", help="default: USHER_STATE_DIR, else the platform's directory")
    sign_in.add_argument("--no-browser", action="store_true", help="print the page's address and open no browser")
    sign_in.set_defaults(run=_login)
    borrow = commands.add_parser("borrow", help="borrow a seat, or activate without a network")
    _borrow_command.describe(borrow)
    borrow.set_defaults(run=lambda given: _report(_borrow_command.run, given))
    for name, what in [
        ("activate", "activate this computer, as an installer does"),
        ("machines", "list the license's computers"),
        ("deactivate", "free this computer's seat"),
    ]:
        command = commands.add_parser(name, help=what)
        _machines_command.describe(command)
        if name == "activate":
            command.add_argument("--all-accounts", action="store_true", help="for all accounts; needs an administrator")
        command.set_defaults(run=lambda given: _report(_machines_command.run, given))
    given = parser.parse_args(arguments)
    code: int = given.run(given)
    return code


def _doctor(given: argparse.Namespace) -> int:
    findings = diagnose(Options(**{option.name: getattr(given, option.name) for option in fields(Options)}))
    _print(as_json(findings) if given.json else as_text(findings))
    return EXIT_FAILED if failed(findings) else EXIT_OK


def _report(run: Callable[[argparse.Namespace], str], given: argparse.Namespace) -> int:
    try:
        _print(run(given))
    except UsherError as error:
        sys.stderr.write(f"{error}\n")
        return EXIT_FAILED
    return EXIT_OK


def _login(given: argparse.Namespace) -> int:
    is_terminal = sys.stdin is not None and sys.stdin.isatty()

    def show(page: LoginPage) -> None:
        _print(f"Open this page, and allow the request if it shows {page.code}:\n\n  {page.url}\n")
        if is_terminal:
            _print(
                "If the browser runs on another device, it ends at an address that it cannot open (127.0.0.1).\n"
                "Copy that address from the browser, and paste it here:"
            )

    try:
        done = login(
            given.url,
            product_file=given.product_file,
            on_page=show,
            answer=_read_line if is_terminal else None,
            open_browser=not given.no_browser,
            ca_file=given.ca_file,
            state_dir=given.state_dir,
        )
    except UsherError as error:
        _print(str(error))
        return EXIT_FAILED
    except KeyboardInterrupt:
        return 128 + 2
    until = f" until {done.expires_at:%Y-%m-%d %H:%M} UTC" if done.expires_at else ""
    _print(f"Signed in as {done.email}. Applications on this machine can use your seat{until}.")
    return EXIT_OK


def _read_line() -> str:
    """Read a line without Python's stdin buffer, because the interpreter would wait for that buffer's lock at exit."""
    line = b""
    while not line.endswith(b"\n"):
        part = os.read(0, 64 * 1024)
        if not part:
            break
        line += part
    return line.decode("utf-8", "replace")


def _print(text: str) -> None:
    # If the console cannot show a character, print its escape sequence instead of raising an exception.
    encoding = sys.stdout.encoding or "utf-8"
    sys.stdout.write(text.encode(encoding, "backslashreplace").decode(encoding) + "\n")
    sys.stdout.flush()


if __name__ == "__main__":
    sys.exit(main())
