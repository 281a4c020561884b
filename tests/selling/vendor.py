"""A vendor who sells the sample product, and the purchases of its customers."""

import itertools
import uuid
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from usher_kit import PASSWORD, Answer, Client, until

from .relay import Relay
from .servers import Usher
from .stand_in import Json, Stripe


def seconds(timestamp: str) -> float:
    return datetime.fromisoformat(timestamp).timestamp()


def acquire(usher: Client, key: str, hostname: str = "desk") -> str:
    """Acquires a seat as a new machine. Returns `granted`, or the code of the refusal."""
    body = {"license_key": key, "hardware_id": uuid.uuid4().hex, "client": {"hostname": hostname}}
    answer = Client(usher.urls).call("POST", "/licenses/acquire", body)
    return "granted" if answer.status < 300 else str(answer.body["code"])


def sign_up(usher: Usher, relay: Relay, email: str) -> Client:
    """Signs up a new customer and confirms the address. Returns the client of its admin."""
    usher.must("PUT", "/mail/settings", relay.settings())
    client = Client(usher.urls)
    client.must("POST", "/sign-up", {"email": email})
    client.must("POST", "/sign-up/finish", {"secret": relay.secret(email), "name": "Ann", "password": PASSWORD})
    return client


class Vendor:
    def __init__(self, usher: Usher, stripe: Stripe, **settings: Any) -> None:
        self.usher, self.stripe = usher, stripe
        self.endpoint = usher.connect(stripe, **settings)
        self.monthly, self.yearly = stripe.add_price("Pro", 2900), stripe.add_price("Pro", 29000, "year")
        self.pro = self.offer("pro", kind="subscription", prices=[self.monthly, self.yearly])
        self._numbers = itertools.count()

    @classmethod
    def live(cls, usher: Usher, stripe: Stripe, relay: Relay, **settings: Any) -> "Vendor":
        """Returns a vendor who is in Stripe's live mode and sends mail, so that buyers need no account."""
        stripe.go_live()
        usher.must("PUT", "/mail/settings", relay.settings())
        return cls(usher, stripe, **settings)

    def offer(self, plan: str, **offer: object) -> str:
        return str(self.usher.must("PUT", f"/plans/coditect:{plan}/offer", offer)["plan_id"])

    def customer(self) -> str:
        name = f"buyer{next(self._numbers)}"
        return str(self.usher.must("POST", "/customers", {"name": name, "email": f"it@{name}.example"})["id"])

    def admin(self) -> Client:
        """The signed-in admin of a new customer."""
        return self.usher.person(f"admin{next(self._numbers)}@buyer.example", customer=self.customer())

    def start(self, by: Client | None = None, **more: object) -> str:
        """Returns the id of a purchase that is not paid yet."""
        body = {"plan_id": self.pro, "price": self.monthly, "seats": 3, "customer_id": None if by else self.customer()}
        return str((by or self.usher).must("POST", "/billing/purchases", body | more)["id"])

    def buy(self, by: Client | None = None, **more: object) -> "Sale":
        purchase = self.start(by, **more)
        self.stripe.complete_checkout(purchase)
        return self.complete(purchase, by)

    def subscribe_elsewhere(self, price: str, name: str, **more: object) -> str:
        """A paid subscription that usher has not sold."""
        payer = self.stripe.call("POST", "/v1/customers", {"name": name, "email": f"it@{name}.example"})["id"]
        card = self.stripe.call("POST", "/v1/payment_methods/pm_card_visa/attach", {"customer": payer})["id"]
        order = {"customer": payer, "items.0.price": price, "items.0.quantity": 2, "default_payment_method": card}
        return str(self.stripe.call("POST", "/v1/subscriptions", order | more)["id"])

    def complete(self, purchase: str, by: Client | None = None) -> "Sale":
        by = by or self.usher
        done = by.must("POST", f"/billing/purchases/{purchase}/complete")
        subscription = by.must("GET", f"/licenses/{done['license_id']}/billing")["subscription"]["id"]
        return Sale(self, by, purchase, subscription, done["license_id"], done["key"])

    def settle(self) -> None:
        """Waits until usher has worked through all webhooks that were sent."""
        while True:
            with self.stripe.lock:
                events = len(self.stripe.store.all("event"))
            self.endpoint.drain()
            until(lambda: self.usher.must("GET", "/billing/settings")["pending"] == 0, "the billing jobs")
            # A job that changes a subscription causes another event.
            with self.stripe.lock:
                if events == len(self.stripe.store.all("event")):
                    return

    def subscriptions(self) -> dict[str, Json]:
        self.settle()
        return {each["id"]: each for each in self.usher.must("GET", "/billing/subscriptions?limit=200")["items"]}


@dataclass
class Sale:
    vendor: Vendor
    buyer: Client
    purchase: str
    subscription: str
    license: str
    key: str

    def seen(self) -> Json:
        return self.vendor.subscriptions()[self.subscription]

    def terms(self) -> Any:
        self.vendor.settle()
        return self.buyer.must("GET", f"/licenses/{self.license}")

    def outcome(self) -> tuple[str, str]:
        """Returns the subscription's state, and the result of an acquire with its license."""
        return self.seen()["state"], acquire(self.buyer, self.key)

    def end(self) -> float:
        return seconds(self.terms()["expires_at"])

    def period_end(self) -> int:
        return int(self.at_stripe("GET")["items"]["data"][0]["current_period_end"])

    def at_stripe(self, method: str, action: str = "", parameters: Json | None = None) -> Json:
        return self.vendor.stripe.call(method, f"/v1/subscriptions/{self.subscription}{action}", parameters)

    def post(self, action: str, body: Json | None = None, idempotency_key: str | None = None) -> Answer:
        return self.buyer.call("POST", f"/licenses/{self.license}/{action}", body, idempotency_key=idempotency_key)

    def change(self, **change: object) -> Any:
        preview = self.buyer.must("POST", f"/licenses/{self.license}/billing/preview", change)
        change["proration_date"] = preview["proration_date"]
        return self.buyer.must("POST", f"/licenses/{self.license}/billing/change", change)
