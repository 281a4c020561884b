"""A buyer without an account, and the links that are mailed to an address."""

from dataclasses import dataclass

from usher_kit import Client, until

from .relay import Relay
from .stand_in import Json
from .vendor import Vendor


@dataclass
class Guest:
    browser: Client
    purchase: str
    result: Json
    charge: str

    @property
    def license(self) -> str:
        return str(self.result["license"]["id"])

    @property
    def key(self) -> str:
        return str(self.result["license"]["key"])


def buy(vendor: Vendor, email: str, name: str | None = None, **order: object) -> Guest:
    browser, stripe = vendor.usher.anonymous(), vendor.stripe
    purchase = browser.must("POST", "/shop/purchases", order)["id"]
    stripe.enter_details(purchase, email, name)
    if stripe.call("GET", f"/v1/checkout/sessions/{purchase}")["mode"] == "payment":
        charge = str(stripe.pay_checkout(purchase))
    else:
        charge = stripe.last_charge(stripe.complete_checkout(purchase))
    return Guest(browser, purchase, browser.must("POST", f"/shop/purchases/{purchase}/complete"), charge)


def link(usher: Client, relay: Relay, email: str) -> str:
    """Asks for a sign-in link, and returns its secret."""

    def secrets() -> list[str]:
        return [text.split("/sign-in-link#")[1].split()[0] for text in relay.texts(email) if "/sign-in-link#" in text]

    known = len(secrets())
    usher.anonymous().must("POST", "/sign-in/link", {"email": email})
    return until(lambda: secrets()[known:], f"a link for {email}")[0]


def sign_in(usher: Client, secret: str, **more: object) -> Client:
    browser = usher.anonymous()
    browser.must("POST", "/sign-in/link/finish", {"secret": secret, **more})
    return browser


def licenses(browser: Client) -> set[str]:
    return {license["id"] for license in browser.must("GET", "/licenses")["items"]}
