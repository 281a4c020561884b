"""Signs the user in through their browser, for licenses that count people."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from . import license_settings, product


class LoginFailed(Exception):
    """The sign-in failed; the message gives the reason."""


def login(environment: Mapping[str, str], say: Callable[[str], None]) -> str:
    """Get the user's token by the SDK, which stores it for the next seat. Blocks until the user has answered."""
    import usher_client

    from .seat_words import calm

    def show(page: usher_client.LoginPage) -> None:
        say(f"Open this page, and allow the request if it shows {page.code}:\n\n  {page.url}\n")
        say("Ctrl-C cancels. If your browser runs on another device, use `python -m usher_client login` instead.")

    try:
        done = usher_client.login(product.license_url(environment), on_page=show)
    except usher_client.UsherError as error:
        raise LoginFailed(calm(error)) from None
    said = f"Signed in as {done.email}."
    if name := license_settings.source(environment, license_settings.TOKEN):
        said += f" A token in {name} has priority unless it has expired."
    return said
