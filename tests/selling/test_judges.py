"""Checks the Stripe stand-in against third-party code: Stripe's SDKs with their types, and localstripe."""

import contextlib
import importlib
import json
import subprocess
import sys
import typing
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from urllib.request import Request

from usher_kit import DIRECTLY, reserve_ports, until

from .stand_in import DAY, Json, Stripe, sign
from .stand_in.api import ROUTES
from .stand_in.store import API_VERSION, PREFIXES, public
from .test_stand_in import Account, receiver

HERE = Path(__file__).parent
TSC = HERE.parents[1] / "web-ui/node_modules/typescript-7/bin/tsc"
# Names in the annotations that all parameter types inherit.
INHERITED = {"Mapping": dict, "StripeContext": str}


def class_name(name: str) -> str:
    return name.title().replace("_", "")


def has_parameter(annotation: Any, path: list[str]) -> bool:
    if not path:
        return True
    if hasattr(annotation, "__required_keys__"):
        members = typing.get_type_hints(annotation, localns=vars(sys.modules[annotation.__module__]) | INHERITED)
        return path[0] in members and has_parameter(members[path[0]], path[1:])
    if typing.get_origin(annotation) in (list, dict):
        return path[0] in ("0", "*") and has_parameter(typing.get_args(annotation)[-1], path[1:])
    return any(has_parameter(inner, path) for inner in typing.get_args(annotation))


def test_every_route_and_parameter_of_the_stripe_mock_exists_in_stripes_python_sdk() -> None:
    for route in ROUTES:
        package, _, kind = f"stripe.params.{route.kind.replace('invoiceitem', 'invoice_item')}".rpartition(".")
        name = f"{kind}_{route.action}_params"
        module = importlib.import_module(f"{package}._{name}")
        parameters = getattr(module, class_name(name))
        names = [*route.parameters.split(), "invented"]
        assert [each for each in names if not has_parameter(parameters, each.split("."))] == ["invented"], name


def test_every_object_of_the_stripe_mock_matches_the_types_of_stripes_node_sdk(stripe: Stripe, tmp_path: Path) -> None:
    account = Account(stripe)
    stripe.close_dispute(stripe.open_dispute(stripe.last_charge(account.id)), won=True)
    account.v1.refunds.create({"charge": stripe.last_charge(account.id)})
    account.v1.billing_portal.sessions.create({"customer": account.customer, "return_url": "https://vendor.example"})
    account.v1.subscriptions.pause(account.id)
    account.v1.subscriptions.resume(account.id)
    stripe.set_card(account.id, works=False)
    account.change_seats(5)
    stripe.advance(50 * DAY)
    account.v1.test_helpers.test_clocks.create({"frozen_time": stripe.store.now})
    account.v1.webhook_endpoints.create({"url": "http://127.0.0.1:1/", "enabled_events": ["account.updated"]})
    stripe.add_schedule(account.id)
    stripe.add_promotion_code("LAUNCH", 20)
    order = {"mode": "payment", "customer": account.customer, "success_url": "https://vendor.example/done"}
    order |= {"line_items.0.price": stripe.add_price("Home", 4900, "once"), "line_items.0.quantity": "1"}
    for succeeds in (True, False):
        session = stripe.call("POST", "/v1/checkout/sessions", order | {"invoice_creation.enabled": True})["id"]
        stripe.pay_checkout(session, by_debit=True)
        stripe.settle_payment(session, succeeds)
    invoice = stripe.store.all("invoice")[-1]["id"]
    stripe.call("POST", "/v1/credit_notes", {"invoice": invoice, "amount": 100, "out_of_band_amount": 100})
    objects = public(list(stripe.store.objects.values()))
    assert {each["object"] for each in objects} == set(PREFIXES)

    def type_of(each: Json) -> str:
        is_event = each["object"] == "event"
        return class_name(
            f"{each['type'].replace('.', '_')}_event" if is_event else each["object"].replace("item", "_item")
        )

    lines = [
        "import type Stripe from 'stripe';",
        "type Part<T> = T extends string ? T : T extends object ? { [K in keyof T]?: Part<T[K]> } : T;",
        *(f"({json.dumps(each)}) satisfies Part<Stripe.{type_of(each)}>;" for each in objects),
        "// @ts-expect-error: a member of an older version",
        "({ lines: { data: [{ amount: 1, proration: true }] } }) satisfies Part<Stripe.Invoice>;",
    ]
    (tmp_path / "answers.mts").write_text("\n".join(lines))
    (tmp_path / "node_modules").symlink_to(HERE.parent / "node_modules")
    options = ["--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext", "--lib", "es2022"]
    subprocess.run([TSC, *options, "answers.mts"], cwd=tmp_path, check=True)


def test_stripes_node_sdk_can_call_the_mock_and_accepts_its_snapshot_and_thin_events(stripe: Stripe) -> None:
    account = Account(stripe)
    [event] = stripe.store.all("event", type="customer.subscription.created")
    given: Json = {"url": stripe.url, "key": stripe.key, "secret": "whsec_new", "subscription": account.id}
    given["apiVersion"] = API_VERSION
    for shape in ("classic", "thin"):
        body = stripe.add_endpoint(types=[], thin=shape == "thin").body(event)
        given[shape] = [body.decode(), sign(body, "whsec_old", "whsec_new")]
    assert json.loads(subprocess.check_output(["node", HERE / "node_sdk.mjs", json.dumps(given)])) == {
        "preview": 2000,
        "invoices": [2000, 3000],
        "product": "Pro",
        "refused": "StripeInvalidRequestError",
        "classic": account.id,
        "thin": account.id,
    }


def call_localstripe(port: int, method: str, path: str, form: Json | None = None) -> Any:
    data = urlencode(form).encode() if form else None
    request = Request(f"http://127.0.0.1:{port}{path}", data, {"authorization": "Bearer sk_test_local"}, method=method)
    with DIRECTLY.open(request, timeout=30) as answer:
        return json.loads(answer.read() or "null")


@contextlib.contextmanager
def localstripe() -> Iterator[Callable[..., Any]]:
    """Starts localstripe, and yields a function that calls it."""
    port = reserve_ports()[0]
    local = partial(call_localstripe, port)

    def is_ready() -> bool:
        with contextlib.suppress(OSError):
            return bool(local("GET", "/v1/customers"))
        return False

    with subprocess.Popen([sys.executable, "-m", "localstripe", "--port", str(port), "--from-scratch"]) as server:
        try:
            until(is_ready, "localstripe")
            yield local
        finally:
            server.kill()


def test_stripe_mock_agrees_with_localstripe_on_subscriptions_and_signatures(stripe: Stripe) -> None:
    account = Account(stripe)
    with receiver() as (url, received), localstripe() as local:
        local("POST", "/_config/webhooks/one", {"url": url, "secret": "whsec_local"})
        plan = local("POST", "/v1/plans", {"amount": 1000, "currency": "usd", "interval": "month", "name": "Pro"})
        card = {"card[number]": "4242" * 4, "card[exp_month]": 1, "card[exp_year]": 2090, "card[cvc]": "123"}
        customer = local("POST", "/v1/customers")["id"]
        local("POST", f"/v1/customers/{customer}/sources", {"source": local("POST", "/v1/tokens", card)["id"]})
        order = {"customer": customer, "items[0][plan]": plan["id"], "items[0][quantity]": 3}
        theirs = local("POST", "/v1/subscriptions", order)["id"]

        def life(call: Any, id: str) -> list[object]:
            path = f"/v1/subscriptions/{id}"
            [invoice] = call("GET", "/v1/invoices")["data"]
            states = [call("GET", path), call("POST", path, {"cancel_at_period_end": "true"}), call("DELETE", path)]
            seen = [(s["status"], s["cancel_at_period_end"], s["items"]["data"][0]["quantity"]) for s in states]
            return [invoice["status"], invoice["total"], *seen, call("GET", "/v1/subscriptions")["data"]]

        assert life(stripe.call, account.id) == life(local, theirs)
        body, signature = until(lambda: received, "a webhook")[0]
    assert sign(body.encode(), "whsec_local", at=int(signature.split(",")[0][2:])).startswith(signature)
