"""An identity provider with which buyers sign up."""

import contextlib
import subprocess
from collections.abc import Iterator

from .shop import Shop
from .tab import WEB_UI, Tab


@contextlib.contextmanager
def identity_provider(shop: Shop) -> Iterator[None]:
    """Starts the OpenID provider of the console's tests, and adds it as Acme."""
    script = f"""
        import {{ IdentityProvider }} from './tests/provider.mjs';
        console.info = () => {{}};
        console.log((await IdentityProvider.start(['{shop.url}/api/v1/sign-in/callback'])).issuer);
    """
    with subprocess.Popen(["node", "--input-type=module", "-e", script], cwd=WEB_UI, stdout=subprocess.PIPE) as node:
        try:
            assert node.stdout
            issuer = node.stdout.readline().decode().strip()
            client = {"issuer": issuer, "client_id": "usher", "client_secret": "secret-of-usher"}
            shop.usher.must(
                "POST", "/identity-providers", {"name": "Acme", "kind": "oidc", "self_registration": True, **client}
            )
            yield
        finally:
            node.kill()


def continue_as(tab: Tab, name: str) -> None:
    """Signs in as NAME@example.com."""
    tab.follow("Continue with Acme")
    tab.page.fill("[name=login]", name)
    tab.page.fill("[name=password]", "any")
    tab.press("Sign-in")
