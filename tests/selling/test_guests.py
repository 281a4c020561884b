"""Buying without an account, and the mailed link that opens a purchase afterwards."""

import json
import os
import random
from pathlib import Path

import pytest
from usher_kit import PASSWORD, Client, command, until

from .guests import Guest, buy, licenses, link, sign_in
from .relay import Relay
from .servers import OneNode
from .stand_in import Json, Stripe
from .test_billing_one_time import add_plan
from .vendor import Vendor, acquire, sign_up

ANN = "ann@home.example"


@pytest.fixture
def vendor(usher: OneNode, stripe: Stripe, relay: Relay) -> Vendor:
    return Vendor.live(usher, stripe, relay)


def offer_home(vendor: Vendor, **terms: object) -> str:
    add_plan(vendor.usher, "home", **(terms or {"seat": "activation"}))
    return vendor.offer("home", kind="one_time", prices=[vendor.stripe.add_price("Home", 4900, "once")])


def preview(usher: Client, secret: str) -> Json:
    return dict(usher.anonymous().must("POST", "/sign-in/link/preview", {"secret": secret}))


def claim(usher: Client, secret: str) -> None:
    shown = preview(usher, secret)
    wanted = {"account": shown["account"]["id"], "purchases": [each["id"] for each in shown["purchases"]]}
    usher.anonymous().must("POST", "/sign-in/link/claim", {"secret": secret, **wanted})


def sent_links(usher: OneNode, relay: Relay, vendor: Vendor) -> set[str]:
    """Returns the addresses that got a link. Waits for a new buyer's link first, so that earlier requests are done."""
    last = f"last{len(relay.mails)}@home.example"
    buy(vendor, last, plan_id=vendor.pro, price=vendor.monthly)
    link(usher, relay, last)
    return {mail["to"] for mail in usher.must("GET", "/mails?kind=sign_in")["items"] if "last" not in mail["to"]}


def test_only_the_browser_that_made_a_guest_purchase_gets_its_key(vendor: Vendor, usher: OneNode, relay: Relay) -> None:
    home, customers = offer_home(vendor), len(usher.must("GET", "/customers")["items"])
    other = usher.anonymous()
    unpaid = other.must("POST", "/shop/purchases", {"plan_id": home})["id"]
    assert other.must("POST", f"/shop/purchases/{unpaid}/complete")["status"] == "checkout"
    assert len(usher.must("GET", "/customers")["items"]) == customers
    assert "currency" not in next(
        call.form for call in vendor.stripe.requests if call.path == "/v1/checkout/sessions" and call.method == "POST"
    )

    ann = buy(vendor, "Ann@Home.example", "Ann\u202e Lee", plan_id=home)
    assert (ann.result["license"]["includes"], acquire(usher, ann.key)) == ("3 computers", "granted")
    assert ann.key in relay.text(ANN)
    path = f"/shop/purchases/{ann.purchase}/complete"
    assert [each.call("POST", path).status for each in (other, usher.anonymous())] == [404, 404]
    assert (
        ann.browser.call("GET", "/me").status,
        ann.browser.call("POST", path, sec_fetch_site="cross-site").status,
    ) == (401, 403)

    portal = sign_in(usher, link(usher, relay, ANN))
    me = portal.must("GET", "/me")
    assert (me["role"], me["name"], me["by_link_only"], licenses(portal)) == (
        "member-admin",
        "Ann  Lee",
        True,
        {ann.license},
    )
    assert licenses(sign_in(usher, link(usher, relay, ANN))) == {ann.license}
    assert "/receipt/" in portal.must("GET", f"/billing/payments/{ann.purchase}/receipt")["receipt_url"]
    assert vendor.admin().call("GET", f"/billing/payments/{ann.purchase}/receipt").status == 404
    portal.must("POST", f"/licenses/{ann.license}/rotate-key", {})
    assert ann.browser.must("POST", path)["license"] is None
    assert 429 in [other.call("POST", "/shop/purchases", {"plan_id": home}).status for _ in range(25)]


def test_a_guest_subscribes_gets_a_named_seat_and_later_a_password(
    vendor: Vendor, usher: OneNode, relay: Relay
) -> None:
    add_plan(usher, "named", holder="named_user")
    plan = vendor.offer("named", kind="subscription", prices=[vendor.stripe.add_price("Named", 900)])
    usher.must("PATCH", "/billing/settings", {"automatic_tax": True})
    ann = buy(vendor, ANN, plan_id=plan, seats=2)
    until(lambda: usher.must("GET", f"/licenses/{ann.license}/assignments")["items"], "the seat of the buyer")
    portal = sign_in(usher, link(usher, relay, ANN))
    assert portal.must("GET", f"/licenses/{ann.license}/billing")["subscription"]["seats"] == 2
    portal.must("POST", "/password-reset", {"email": ANN})
    mail = until(lambda: [text for text in relay.texts(ANN) if "/reset-password#" in text], "the link")[0]
    portal.must("POST", "/password-reset/finish", {"secret": mail.split("#")[1].split()[0], "password": PASSWORD})
    assert "by_link_only" not in portal.must("POST", "/logins", {"email": ANN, "password": PASSWORD})


def test_a_purchase_link_can_include_a_discount_code(vendor: Vendor, usher: OneNode, stripe: Stripe) -> None:
    home = offer_home(vendor)
    stripe.add_promotion_code("LAUNCH", 20)
    stripe.add_promotion_code("OTHER", 20, product="prod_other")

    def refused(code: str) -> str:
        return str(usher.anonymous().call("POST", "/shop/purchases", {"plan_id": home, "code": code}).body["detail"])

    assert "not turned on" in refused("LAUNCH")
    usher.must("PATCH", "/billing/settings", {"promotion_codes": True})
    assert "unknown" in refused("GUESS") and "does not apply" in refused("OTHER")
    assert usher.must("GET", "/billing/settings")["last_refusal"] is None
    checked = [usher.anonymous().call("GET", f"/shop/discount?code={code}") for code in ("launch", "OTHER", "GUESS")]
    assert [(each.status, each.body.get("percent_off"), each.body.get("prices")) for each in checked] == [
        (200, 20, None),
        (200, 20, []),
        (404, None, None),
    ]
    ann = buy(vendor, ANN, plan_id=home, code="launch")
    assert stripe.call("GET", f"/v1/charges/{ann.charge}")["amount"] == 3920
    admin = vendor.admin()

    def page(code: str) -> Json:
        opened = admin.must("POST", "/billing/purchases", {"plan_id": home, "code": code})["id"]
        return stripe.call("GET", f"/v1/checkout/sessions/{opened}")

    signed_in = page("LAUNCH")
    assert signed_in["amount_total"] == 3920
    for customer, percent_off in ("cus_before", 10), (signed_in["customer"], 50), ("cus_after", 10):
        stripe.add_promotion_code("LOYAL", percent_off, customer=customer)
    assert page("LOYAL")["amount_total"] == 2450


def test_checks_of_codes_are_cached_and_guessing_is_limited(vendor: Vendor, usher: OneNode, stripe: Stripe) -> None:
    stripe.add_promotion_code("LAUNCH", 20)
    stripe.add_promotion_code("MINE", 90, customer="cus_other")
    usher.must("PATCH", "/billing/settings", {"promotion_codes": True})
    visitor = usher.anonymous()
    assert visitor.must("GET", "/shop/discount?code=MINE")["percent_off"] is None
    assert {visitor.must("GET", "/shop/discount?code=LAUNCH")["percent_off"] for _ in range(20)} == {20}
    assert sum(call.path == "/v1/promotion_codes" for call in stripe.requests) == 2
    until(lambda: visitor.call("GET", "/shop/discount?code=GUESS").status == 429, "the limit of failed lookups")


def test_a_company_enters_its_name_and_an_order_number(vendor: Vendor, usher: OneNode, stripe: Stripe) -> None:
    def numbers(path: str) -> list[list[str]]:
        forms = [call.form for call in stripe.requests if (call.method, call.path) == ("POST", path)]
        return [[f"{name} {form[name]}" for name in form if name.endswith("custom_fields.0.value")] for form in forms]

    browser, order = usher.anonymous(), {"plan_id": offer_home(vendor), "order_number": " PO 17/4 & 5 "}
    purchase = browser.must("POST", "/shop/purchases", order)["id"]
    stripe.enter_details(purchase, ANN, "Ann Lee", company="Engines Ltd")
    stripe.pay_checkout(purchase)
    license = browser.must("POST", f"/shop/purchases/{purchase}/complete")["license"]["id"]
    assert usher.must("GET", f"/licenses/{license}")["customer"]["name"] == "Engines Ltd"
    browser.must("POST", "/shop/purchases", {"plan_id": vendor.pro, "price": vendor.monthly, "order_number": "2"})
    assert numbers("/v1/checkout/sessions") == [
        ["invoice_creation.invoice_data.custom_fields.0.value PO 17/4 & 5"],
        ["subscription_data.invoice_settings.custom_fields.0.value 2"],
    ]
    plan = vendor.offer("enterprise", kind="invoice", prices=[stripe.add_price("Enterprise", 20000, "year")])
    customer = usher.must("GET", f"/licenses/{license}")["customer"]["id"]
    usher.must("POST", "/billing/purchases", {"plan_id": plan, "customer_id": customer, "order_number": "3"})
    assert numbers("/v1/subscriptions") == [["invoice_settings.custom_fields.0.value 3"]]
    usher.must("PATCH", "/billing/settings", {"managed_payments": True})
    assert browser.call("POST", "/shop/purchases", order).body["errors"][0]["field"] == "order_number"


def test_a_guest_corrects_a_mistyped_address_until_somebody_signs_in(
    vendor: Vendor, usher: OneNode, stripe: Stripe, relay: Relay
) -> None:
    ann = buy(vendor, "Ann@hoem.example", plan_id=offer_home(vendor, holder="named_user"))
    path = f"/shop/purchases/{ann.purchase}"
    assert usher.anonymous().call("PUT", f"{path}/email", {"email": ANN}).status == 404
    for _ in range(2):
        assert ann.browser.must("PUT", f"{path}/email", {"email": ANN})["email"] == ANN
    assert ann.key in relay.text(ANN)
    assert [mail["to"] for mail in usher.must("GET", "/mails?kind=key")["items"]].count(ANN) == 1
    assert ann.browser.must("POST", f"{path}/complete")["email"] == ANN
    assert usher.must("GET", f"/licenses/{ann.license}")["customer"]["name"] == ANN
    assert [seat["email"] for seat in usher.must("GET", f"/licenses/{ann.license}/assignments")["items"]] == [ANN]
    assert len(stripe.call("GET", "/v1/customers", {"email": ANN})["data"]) == 1
    assert licenses(sign_in(usher, link(usher, relay, ANN))) == {ann.license}
    assert ann.browser.call("PUT", f"{path}/email", {"email": "other@home.example"}).status == 409

    ben = buy(vendor, "ben@home.example", plan_id=vendor.pro, price=vendor.monthly)
    path = f"/shop/purchases/{ben.purchase}/email"
    statuses = [ben.browser.call("PUT", path, {"email": f"ben{n}@home.example"}).status for n in range(4)]
    assert statuses == [200, 200, 200, 409]


def test_in_stripe_test_mode_only_staff_can_buy_and_going_live_suspends_the_test_licenses(
    binary: Path, usher: OneNode, stripe: Stripe, relay: Relay
) -> None:
    tested = Vendor(usher, stripe)
    order, staff = {"plan_id": offer_home(tested)}, usher.person("olga@vendor.example", "operator")
    assert staff.call("POST", "/shop/test-purchases", order).status == 400, "without mail"
    usher.must("PUT", "/mail/settings", relay.settings())
    assert [
        usher.anonymous().call("POST", f"/shop/{path}", order).status for path in ("purchases", "test-purchases")
    ] == [403, 401]
    purchase = staff.must("POST", "/shop/test-purchases", order)["id"]
    stripe.enter_details(purchase, ANN)
    stripe.pay_checkout(purchase)
    test = staff.must("POST", f"/shop/purchases/{purchase}/complete")["license"]
    tested.settle()

    live = Vendor.live(usher, stripe, relay)
    real = buy(live, ANN, plan_id=live.pro, price=live.monthly)
    revoke = [binary, "billing", "revoke-test-licenses", f"--url={usher.url}", f"--token={usher.token}"]
    assert (command(*revoke)["licenses"], acquire(usher, test["key"])) == ([test["id"]], "LICENSE_SUSPENDED")
    usher.must("POST", f"/licenses/{test['id']}/reinstate")
    usher.must("PATCH", "/billing/settings", {"api_key": stripe.key})
    assert acquire(usher, test["key"]) == "granted"
    command(*revoke, "--yes")
    assert [acquire(usher, key) for key in (test["key"], real.key)] == ["LICENSE_REVOKED", "granted"]


def test_a_sign_in_link_adds_guest_purchases_to_the_buyers_existing_team(
    vendor: Vendor, usher: OneNode, stripe: Stripe, relay: Relay
) -> None:
    ann = sign_up(usher, relay, ANN)
    ann.must("POST", "/people", {"email": "boss@home.example", "name": "Boss", "role": "member-admin"})
    once, monthly = (
        buy(vendor, ANN, plan_id=offer_home(vendor)),
        buy(vendor, ANN, plan_id=vendor.pro, price=vendor.monthly),
    )
    assert licenses(ann) == set()
    secret = link(usher, relay, ANN)
    shown = preview(usher, secret)
    assert (shown["other_admins"], len(shown["purchases"])) == (["boss@home.example"], 2)
    foreign = {"secret": secret, "account": shown["account"]["id"], "purchases": [vendor.customer()]}
    assert usher.anonymous().call("POST", "/sign-in/link/claim", foreign).status == 409
    claim(usher, secret)
    vendor.settle()
    assert licenses(ann) == {once.license, monthly.license}
    assert [each["id"] for each in ann.must("GET", "/billing/payments")["items"]] == [once.purchase]
    assert ann.must("GET", f"/licenses/{monthly.license}/billing")["can_cancel"]
    visit = ann.must("POST", "/billing/portal", {"license_id": monthly.license})["url"].rsplit("/")[-1]
    assert stripe.store.objects[visit]["customer"] == stripe.store.objects[monthly.charge]["customer"]
    assert once.browser.must("POST", f"/shop/purchases/{once.purchase}/complete")["license"] is None
    stripe.call("POST", "/v1/refunds", {"charge": once.charge})
    vendor.settle()
    assert [acquire(usher, each.key) for each in (once, monthly)] == ["LICENSE_EXPIRED", "granted"]


def test_guest_with_several_purchases_chooses_which_one_becomes_the_account(
    vendor: Vendor, usher: OneNode, stripe: Stripe, relay: Relay
) -> None:
    home = offer_home(vendor)
    strangers, own = (buy(vendor, ANN, name, plan_id=home) for name in ("Stranger", "Ann"))
    secret = link(usher, relay, ANN)
    for wrong in ({}, {"account": vendor.customer()}):
        refused = usher.anonymous().call("POST", "/sign-in/link/finish", {"secret": secret, **wrong})
        assert refused.body["errors"][0]["field"] == "account"
    ann = sign_in(usher, secret, account=preview(usher, secret)["purchases"][0]["id"])
    assert (ann.must("GET", "/me")["name"], licenses(ann)) == ("Ann", {own.license})

    def listed(query: str) -> list[str]:
        return [each["name"] for each in usher.must("GET", f"/customers?search={ANN}{query}")["items"]]

    assert listed("&sort=name") == ["Ann", "Stranger"]
    claim(usher, link(usher, relay, ANN))
    vendor.settle()
    assert listed("&sort=name") == listed("") == ["Ann"], "only the account is left to be found, or erased"
    page = ann.must("POST", "/billing/purchases", {"plan_id": vendor.pro, "price": vendor.monthly})["id"]
    payers = [stripe.store.objects[id]["customer"] for id in (page, own.charge, strangers.charge)]
    assert payers[0] == payers[1] != payers[2]


def test_customer_whose_only_member_left_by_signing_up_cannot_be_claimed_with_a_sign_in_link(
    vendor: Vendor, usher: OneNode, relay: Relay
) -> None:
    mistyped = buy(vendor, "anne@home.example", plan_id=offer_home(vendor))
    customer = usher.must("GET", f"/licenses/{mistyped.license}")["customer"]["id"]
    usher.must("POST", "/people", {"email": ANN, "name": "Ann", "role": "member-admin", "customer": customer})
    usher.anonymous().must("POST", "/sign-up", {"email": ANN})
    finish = {"secret": relay.secret(ANN, 1), "name": "Ann", "password": PASSWORD}
    usher.anonymous().must("POST", "/sign-up/finish", finish)
    usher.anonymous().must("POST", "/sign-in/link", {"email": "anne@home.example"})
    assert sent_links(usher, relay, vendor) == set()


def test_sign_in_links_for_manually_created_customers_work_only_if_the_vendor_enables_them(
    vendor: Vendor, usher: OneNode, relay: Relay
) -> None:
    addresses = [f"it@{name}.example" for name in ("new", "left", "staffed")]
    new, left, staffed = (usher.must("POST", "/customers", {"name": each, "email": each})["id"] for each in addresses)
    usher.person("gone@left.example", customer=left)
    usher.must("DELETE", "/people/gone@left.example")
    usher.person("bob@staffed.example", customer=staffed)
    usher.anonymous().must("POST", "/sign-in/link", {"email": addresses[0]})
    assert sent_links(usher, relay, vendor) == set()

    usher.must("PUT", "/sign-in/link", {"all_customers": True})
    for address in addresses[1:]:
        usher.anonymous().must("POST", "/sign-in/link", {"email": address})
    ended, secret = link(usher, relay, addresses[0]), link(usher, relay, addresses[0])
    assert sent_links(usher, relay, vendor) == {addresses[0]}
    assert sign_in(usher, secret).must("GET", "/me")["customer"] == new
    assert usher.anonymous().call("POST", "/sign-in/link/finish", {"secret": ended}).status == 410


class Attack:
    """A stranger who knows the victim's address and one key, and acts between the victim's steps."""

    def __init__(self, vendor: Vendor, relay: Relay, home: str, seed: int) -> None:
        self.vendor, self.usher, self.relay, self.home = vendor, vendor.usher, relay, home
        self.chance, self.address, self.name = random.Random(seed), f"victim{seed}@home.example", f"Secret Name {seed}"
        self.stranger = sign_up(self.usher, relay, f"stranger{seed}@evil.example")
        self.browsers = [self.stranger]
        self.seen: list[object] = []
        self.planted: list[Guest] = []
        if seed % 3 == 2:
            self.types_the_address()
        self.own: list[Guest] = [self.victim_buys()]

    def victim_buys(self) -> Guest:
        return buy(self.vendor, self.address, self.name, plan_id=self.home)

    def types_the_address(self) -> None:
        self.planted.append(buy(self.vendor, self.address, "Stranger", plan_id=self.home))
        self.browsers.append(self.planted[-1].browser)

    def adds_the_address(self) -> None:
        invited = self.stranger.call("POST", "/people", {"email": self.address, "name": "V", "role": "member-admin"})
        if invited.status == 201:
            self.browsers.append(browser := self.usher.anonymous())
            browser.must("POST", "/setup", {"secret": invited.body["link"].split("#")[1], "password": PASSWORD})
            browser.must("POST", "/logins", {"email": self.address, "password": PASSWORD})

    def refunds(self) -> None:
        if self.planted:
            self.vendor.stripe.call("POST", "/v1/refunds", {"charge": self.planted.pop().charge})

    def victim_signs_in(self) -> Client:
        """Signs the victim in. The victim is careless and accepts every prompt."""
        secret = link(self.usher, self.relay, self.address)
        claim(self.usher, secret)
        return sign_in(self.usher, secret, leave_team=True)

    def looks_around(self) -> None:
        for browser in self.browsers:
            me = browser.call("GET", "/me")
            assert me.status == 401 or me.body["customer"] == self.stranger.must("GET", "/me")["customer"]
            answers = [browser.call("GET", path) for path in ("/licenses", "/people", "/mails", "/billing/payments")]
            answers += [browser.call("POST", f"/licenses/{self.own[0].license}/show-key")]
            answers += [
                browser.call(
                    "POST",
                    "/billing/purchases",
                    {"plan_id": self.home, "buys": "seats", "license_id": self.own[0].license},
                )
            ]
            assert answers[-1].status >= 400
            self.seen += [each.body for each in answers]
        for each in self.planted:
            request = {"license_key": each.key, "hardware_id": "the-strangers-computer"}
            self.seen.append(self.usher.anonymous().call("POST", "/licenses/acquire", request, usher_protocol="2").body)
        self.seen.append(self.browsers[-1].call("POST", f"/shop/purchases/{self.own[0].purchase}/complete").body)

    def run(self) -> None:
        steps = [self.types_the_address, self.adds_the_address, self.refunds, self.victim_signs_in, self.looks_around]
        steps += [self.types_the_address, lambda: self.own.append(self.victim_buys())]
        for step in self.chance.sample(steps, len(steps)):
            step()
        self.types_the_address()
        portal = self.victim_signs_in()
        self.looks_around()
        while self.planted:
            self.refunds()
        self.vendor.settle()
        assert {each.license for each in self.own} <= licenses(portal)
        assert {acquire(self.usher, each.key) for each in self.own} == {"granted"}
        assert not [text for text in (self.name, *(each.key for each in self.own)) if text in json.dumps(self.seen)]


@pytest.mark.parametrize("first", range(0, int(os.environ.get("ATTACKS", "3")), 3))
def test_stranger_who_knows_the_buyers_email_cannot_read_or_take_over_a_purchase(
    vendor: Vendor, relay: Relay, first: int
) -> None:
    home = offer_home(vendor)
    for seed in range(first, first + 3):
        Attack(vendor, relay, home, seed).run()


def test_leaving_a_team_needs_confirmation(vendor: Vendor, usher: OneNode, relay: Relay) -> None:
    at_work = usher.person(ANN, "member", "EXAMPLE-1")
    ann = buy(vendor, ANN, plan_id=offer_home(vendor))
    secret = link(usher, relay, ANN)
    assert preview(usher, secret)["leaves_team"] == usher.must("GET", "/customers/EXAMPLE-1")["name"]
    refused = usher.anonymous().call("POST", "/sign-in/link/finish", {"secret": secret})
    assert (refused.body["errors"][0]["field"], at_work.call("GET", "/me").status) == ("leave_team", 200)
    assert (licenses(sign_in(usher, secret, leave_team=True)), at_work.call("GET", "/me").status) == (
        {ann.license},
        401,
    )
