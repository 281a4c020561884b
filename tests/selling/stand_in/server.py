"""The HTTP server, and what a test does in the place of a buyer, a bank or the vendor."""

import contextlib
import json
import threading
from collections.abc import Callable
from email.message import Message
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from . import api, charges, clock, invoices, pages, payment_methods, payments, sessions, subscriptions
from .form import Form, Json, Refused
from .store import API_VERSION, Store, new_id
from .webhooks import Endpoint


class Request(NamedTuple):
    method: str
    path: str
    form: Form


class Stripe:
    def __init__(self, port: int = 0) -> None:
        self._server = ThreadingHTTPServer(("127.0.0.1", port), partial(_Handler, self))
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        self.key = new_id("sk_test")
        self.lock = threading.RLock()
        self.store = Store(self.url, self._on_event)
        self.store.add("billing_portal.configuration", active=True, is_default=True)
        self.endpoints: list[Endpoint] = []
        self.requests: list[Request] = []
        self.before: Callable[[Request], object] = lambda _: None
        """Runs before each call of the API. It may wait, or raise `Refused`."""
        self.after: Callable[[Request], object] = lambda _: None
        """Like `before`, but runs after the call has had its effect, and before it is answered."""
        self._first_answers: dict[str, tuple[Request, int, Json]] = {}
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()

    def close(self) -> None:
        for endpoint in self.endpoints:
            endpoint.close()
        self._server.shutdown()
        self._server.server_close()

    def go_live(self) -> None:
        """Switches the account to live mode, which has a new API key and none of the test mode's objects."""
        with self.lock:
            self.key, self.store.live = new_id("sk_live"), True
            self.store.objects.clear()
            self.store.add("billing_portal.configuration", active=True, is_default=True)

    def add_promotion_code(
        self, code: str, percent_off: int, product: str | None = None, customer: str | None = None
    ) -> None:
        """Adds a promotion code. With `product`, its coupon applies only to that product."""
        with self.lock:
            coupon = self.store.add(
                "coupon",
                **dict.fromkeys(["amount_off", "currency", "duration_in_months", "_currency_options"]),
                duration="once",
                percent_off=percent_off,
                _applies_to=product and {"products": [product]},
            )
            self.store.add(
                "promotion_code",
                active=True,
                code=code,
                customer=customer,
                promotion={"type": "coupon", "coupon": coupon["id"]},
                restrictions={"first_time_transaction": False, "minimum_amount": None},
            )

    def enter_details(self, session: str, email: str, name: str | None = None, company: str = "") -> None:
        """Simulates a guest who enters their e-mail address and names on the payment page."""
        with self.lock:
            entered = Form(email=email, name=name or "", business_name=company)
            self.store.get("checkout.session", session)["_entered"] = entered

    def add_endpoint(self, *urls: str, types: list[str] | None = None, thin: bool = False) -> Endpoint:
        self.endpoints.append(Endpoint(list(urls), types, thin))
        return self.endpoints[-1]

    def call(self, method: str, path: str, parameters: Json | None = None) -> Json:
        """Calls the API without HTTP, with dotted names: `{"items.0.quantity": 3}`."""
        texts = {name: each if isinstance(each, str) else json.dumps(each) for name, each in (parameters or {}).items()}
        with self.lock:
            return api.call(self.store, method, path, Form(texts))

    def add_price(self, product: str, amount: int, interval: str = "month", currency: str = "usd") -> str:
        id = self.call("POST", "/v1/products", {"name": product})["id"]
        price = {"product": id, "unit_amount": amount, "currency": currency}
        price |= {} if interval == "once" else {"recurring.interval": interval}
        return str(self.call("POST", "/v1/prices", price)["id"])

    def advance(self, seconds: int) -> None:
        with self.lock:
            clock.advance(self.store, self.store.now + seconds)

    def complete_checkout(self, session: str, paid: bool = True, by_debit: bool = False) -> str:
        """Completes a Checkout session for a subscription, and returns the subscription's id."""
        with self.lock:
            found = self.store.get("checkout.session", session)
            return str(sessions.complete_checkout(self.store, found, paid, by_debit)["id"])

    def pay_checkout(self, session: str, by_debit: bool = False) -> str | None:
        """Completes a one-time payment. Returns the charge's id, unless it costs nothing."""
        with self.lock:
            found = self.store.get("checkout.session", session)
            sessions.pay_checkout(self.store, found, by_debit)
            intent = found["payment_intent"]
            return str(self.store.get("payment_intent", intent)["latest_charge"]) if intent else None

    def settle_payment(self, session: str, succeeds: bool) -> None:
        """Ends the bank debit of a one-time payment."""
        with self.lock:
            payments.settle_debit(self.store, self.store.get("checkout.session", session), succeeds)

    def set_card(self, subscription: str, works: bool, needs_confirmation: bool = False) -> None:
        """Changes how the bank answers for the card that pays a subscription. Adds a card if there is none."""
        behaviour: payment_methods.Behaviour = "good" if works else "declined"
        with self.lock:
            found = self.store.get("subscription", subscription)
            if not (card := payment_methods.of_subscription(self.store, found)):
                card = payment_methods.add(self.store, found["customer"], behaviour)
                found["default_payment_method"] = card["id"]
            card["_behaviour"] = "needs_confirmation" if needs_confirmation else behaviour

    def save_card_in_portal(self, subscription: str, behaviour: payment_methods.Behaviour = "good") -> None:
        with self.lock:
            customer = self.store.get("customer", self.store.get("subscription", subscription)["customer"])
            payment_methods.save_in_portal(self.store, customer, behaviour)

    def pay_on_invoice_page(self, subscription: str) -> None:
        """Pays the newest invoice with a new card."""
        with self.lock:
            pages.render(self.store, f"/invoice/{self._latest_invoice(subscription)['id']}", Form(card=pages.GOOD_CARD))

    def settle_debit(self, subscription: str, succeeds: bool) -> None:
        with self.lock:
            invoices.settle_debit(self.store, self._latest_invoice(subscription), succeeds)

    def pay_again(self, subscription: str) -> None:
        """Pays the newest invoice a second time."""
        with self.lock:
            invoice = self._latest_invoice(subscription)
            invoices.charge(self.store, invoice, payment_methods.add(self.store, invoice["customer"], "good"))

    def add_item(self, subscription: str, price: str) -> None:
        with self.lock:
            found = self.store.get("subscription", subscription)
            subscriptions.add_item(self.store, found, self.store.get("price", price))

    def add_schedule(self, subscription: str) -> None:
        with self.lock:
            subscriptions.add_schedule(self.store, self.store.get("subscription", subscription))

    def _latest_invoice(self, subscription: str) -> Json:
        return self.store.get("invoice", self.store.get("subscription", subscription)["latest_invoice"])

    def cancel_in_portal(self, subscription: str) -> None:
        with self.lock:
            subscriptions.cancel_in_portal(self.store, self.store.get("subscription", subscription))

    def last_charge(self, subscription: str) -> str:
        """The newest successful charge of the subscription's customer."""
        with self.lock:
            customer = self.store.get("subscription", subscription)["customer"]
            return str(self.store.all("charge", customer=customer, status="succeeded")[0]["id"])

    def prevent_dispute(self, dispute: str, case_type: str) -> None:
        with self.lock:
            charges.prevent_dispute(self.store, self.store.get("dispute", dispute), case_type)

    def open_dispute(self, charge: str, amount: int | None = None) -> str:
        with self.lock:
            return str(charges.open_dispute(self.store, self.store.get("charge", charge), amount)["id"])

    def close_dispute(self, dispute: str, won: bool) -> None:
        with self.lock:
            charges.close_dispute(self.store, self.store.get("dispute", dispute), won)

    def answer(self, request: Request, headers: Message) -> tuple[int, Json]:
        self.requests.append(request)
        try:
            if headers["authorization"] != f"Bearer {self.key}":
                raise Refused("Invalid API Key provided.", 401)
            if headers["stripe-version"] != API_VERSION:
                raise Refused(f"The stand-in only has the version {API_VERSION}.")
            self.before(request)
            with self.lock:
                answer = self._once(request, headers["idempotency-key"] if request.method == "POST" else None)
            self.after(request)
        except Refused as refused:
            return refused.status, refused.body
        return answer

    def _once(self, request: Request, key: str | None) -> tuple[int, Json]:
        """Implements idempotency keys: a repeated call gets the first answer, even if that was a declined card."""
        if key in self._first_answers:
            first, status, body = self._first_answers[key]
            if first != request:
                raise Refused("This idempotency key was used with other parameters.", type="idempotency_error")
            return status, body
        if key and len(key) > 255:
            raise Refused("An idempotency key has at most 255 characters.")
        try:
            status, body = 200, api.call(self.store, *request)
        except Refused as refused:
            if refused.status != 402:
                raise
            status, body = refused.status, refused.body
        if key:
            self._first_answers[key] = request, status, body
        return status, body

    def _on_event(self, event: Json) -> None:
        for made in self.store.all("webhook_endpoint", status="enabled"):
            if all(endpoint.secret != made["_secret"] for endpoint in self.endpoints):
                self.add_endpoint(made["url"], types=made["enabled_events"]).secret = made["_secret"]
        for endpoint in self.endpoints:
            endpoint.offer(event)


class _Handler(BaseHTTPRequestHandler):
    def __init__(self, stripe: Stripe, *arguments: Any) -> None:
        self.stripe = stripe
        # Ignore broken connections, because tests kill nodes in the middle of a call.
        with contextlib.suppress(ConnectionError):
            super().__init__(*arguments)

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        form = Form.parse(f"{url.query}&{self.rfile.read(int(self.headers['content-length'] or 0)).decode()}")
        if url.path.startswith("/v1/"):
            status, body = self.stripe.answer(Request(self.command, url.path, form), self.headers)
            self._send(status, "content-type", "application/json", json.dumps(body))
            return
        with self.stripe.lock:
            page = pages.render(self.stripe.store, url.path, form)
        if isinstance(page, pages.Redirect):
            self._send(303, "location", page.to, "")
        else:
            self._send(200, "content-type", "text/html; charset=utf-8", page)

    do_POST = do_DELETE = do_GET

    def _send(self, status: int, header: str, value: str, body: str) -> None:
        self.send_response(status)
        self.send_header(header, value)
        self.send_header("content-length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_: object) -> None:
        pass
