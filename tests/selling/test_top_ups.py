"""Top-ups that are bought, and changes of a subscription whose allowance is in use."""

from datetime import UTC, datetime
from pathlib import Path

import pytest
from usher_kit import Client, command, until

from .receiver import ALLOW_LOOPBACK, Receiver
from .relay import Relay, part
from .servers import OneNode, one_node
from .stand_in import Json, Stripe
from .test_billing_delivery import restored
from .test_billing_one_time import Shop, add_plan
from .test_billing_owners import alerts, charged, offer_upgrade
from .vendor import Vendor

PAGES = {"meter": "pages", "amount": 2000}


class TopUpShop(Shop):
    """Each plan has 500 pages a month for each seat, and sells 2,000 more for 10.00."""

    def __init__(self, vendor: Vendor) -> None:
        super().__init__(vendor, seat="floating")
        self.usher, self.top_up = vendor.usher, vendor.stripe.add_price("Pages", 1000, "once")
        self.sell("home", kind="one_time", prices=[self.price])
        self.sell("pro", kind="subscription", prices=[vendor.monthly])

    def sell(self, code: str, **offer: object) -> str:
        self.set_meters(code, pages={"allowance": 500, "per_seat": True})
        return self.vendor.offer(code, top_ups=[{"top_up": PAGES, "price": self.top_up}], **offer)

    def set_meters(self, code: str, **meters: object) -> None:
        self.usher.must("PATCH", f"/plans/coditect:{code}", {"meters": meters})

    def take_free(self) -> Json:
        add_plan(self.usher, "gratis")
        order = {"plan_id": self.sell("gratis", kind="free"), "customer_id": self.buyer.must("GET", "/me")["customer"]}
        return dict(self.usher.must("POST", "/billing/purchases", order))

    def more(self, license: str, **order: object) -> Json:
        plan = self.usher.must("GET", f"/licenses/{license}")["plan"]["id"]
        return {"buys": "top_up", "license_id": license, "plan_id": plan, **order}

    def left(self, license: str) -> list[int]:
        self.vendor.settle()
        return sorted(each["left"] for each in self.vendor.usher.must("GET", f"/licenses/{license}/top-ups")["items"])

    def spend(self, key: str, amount: int, meter: str = "pages") -> None:
        seat = Client(self.usher.urls).must(
            "POST", "/licenses/acquire", {"license_key": key, "hardware_id": "one-desk"}
        )
        self.usher.must("POST", "/meters/spend", {"token": seat["signed_token"], "meter": meter, "amount": amount})

    def sync(self) -> None:
        self.usher.must("POST", "/billing/sync", {"full": True})
        self.vendor.settle()


def test_every_kind_of_license_but_a_trial_buys_top_ups_and_keeps_its_terms(vendor: Vendor) -> None:
    shop, usher = TopUpShop(vendor), vendor.usher
    customer = shop.buyer.must("GET", "/me")["customer"]

    def granted(code: str, kind: str, to: str) -> str:
        add_plan(usher, code)
        plan = shop.sell(code, kind=kind)
        if kind == "not_for_sale":
            return str(usher.must("POST", "/licenses", {"plan": plan, "customer": to})["id"])
        return str(usher.must("POST", "/billing/purchases", {"plan_id": plan, "customer_id": to})["license_id"])

    licenses = [vendor.buy(shop.buyer).license, shop.buy()["license_id"]]
    licenses += [granted("gratis", "free", customer), granted("contract", "not_for_sale", customer)]
    for license in licenses:
        before = shop.buyer.must("GET", f"/licenses/{license}/billing")
        bought = shop.buy(**shop.more(license, quantity=2))
        assert (bought["status"], charged(shop, bought), shop.left(license)) == ("complete", 2000, [4000])
        after = shop.buyer.must("GET", f"/licenses/{license}/billing")
        [payment] = [each for each in after["payments"] if each["buys"] == "top_up"]
        assert payment["top_up"] == {"meter": "pages", "amount": 4000}
        assert all(after[name] == before[name] for name in ("source", "can_buy", "can_add_seats", "top_ups"))
    assert alerts(shop) == [] and usher.must("GET", "/billing/figures")["free_licenses"] == 1

    other = vendor.customer()
    trial = granted("try", "trial", other)
    assert usher.call("POST", "/billing/purchases", shop.more(trial, customer_id=other)).status == 409
    assert shop.order(**shop.more(trial)).status == 404
    assert [shop.order(**shop.more(licenses[0], quantity=count)).status for count in (0, 101)] == [400, 400]
    usher.must("POST", f"/licenses/{licenses[0]}/allowance", {"meter": "pages", "unlimited": True})
    assert shop.order(**shop.more(licenses[0])).status == 409
    unknown = {"kind": "free", "top_ups": [{"top_up": PAGES | {"meter": "words"}, "price": shop.top_up}]}
    assert "limited meter" in str(usher.call("PUT", "/plans/coditect:gratis/offer", unknown).body)


@pytest.mark.parametrize("how", ["refund", "dispute"])
def test_top_up_is_added_once_and_loses_its_rest_with_its_money(vendor: Vendor, relay: Relay, how: str) -> None:
    shop, stripe = TopUpShop(vendor), vendor.stripe
    vendor.usher.must("PUT", "/mail/settings", relay.settings())
    vendor.endpoint.mode = "double"
    sale = vendor.buy(shop.buyer, seats=1)
    used = shop.buy(**shop.more(sale.license))
    shop.spend(sale.key, 800)
    unused = shop.buy(**shop.more(sale.license))
    shop.refund(used, amount=100)
    shop.buyer.must("POST", f"/billing/purchases/{used['id']}/complete")
    shop.sync()
    assert shop.left(sale.license) == [1700, 2000]

    shop.refund(unused)
    assert shop.left(sale.license) == [0, 1700] and alerts(shop) == []
    email = shop.buyer.must("GET", "/me")["email"]
    until(lambda: "removed the rest of your top-up of 2,000 pages" in " ".join(relay.texts(email)), "the refund mail")
    if how == "refund":
        shop.refund(used)
    else:
        stripe.close_dispute(stripe.open_dispute(used["charge"]), won=False)
    assert shop.left(sale.license) == [0, 0]
    shop.sync()
    [alert] = vendor.usher.must("GET", "/billing/figures")["payment_alerts"]
    assert alert["id"] == used["id"] and "spent or hold 300 pages" in alert["explanation"]
    assert shop.left(sale.license) == [0, 0] and sale.outcome()[0] == "active"


def test_top_up_that_cannot_be_added_raises_an_alert_until_it_can(vendor: Vendor) -> None:
    shop = TopUpShop(vendor)
    license = shop.buy()["license_id"]
    purchase = shop.order(**shop.more(license)).body["id"]
    shop.set_meters("home")
    vendor.stripe.pay_checkout(purchase)
    assert alerts(shop) == [purchase] and shop.left(license) == []
    complete = f"/billing/purchases/{purchase}/complete"
    assert shop.buyer.must("POST", complete).items() >= {"status": "pending", "needs_vendor": True}.items()
    assert "top_up_added" not in shop.mails()
    shop.set_meters("home", pages={"allowance": 500})
    shop.sync()
    assert shop.left(license) == [2000] and alerts(shop) == []
    assert not shop.buyer.must("POST", complete)["needs_vendor"] and shop.mails().count("top_up_added") == 1


def test_mails_offer_top_ups_and_confirm_them_and_added_seats(vendor: Vendor, relay: Relay) -> None:
    shop, usher = TopUpShop(vendor), vendor.usher
    usher.must("PUT", "/mail/settings", relay.settings())
    shop.set_meters("pro", pages={"allowance": 500}, scans={"allowance": 5})
    sale = vendor.buy(shop.buyer, seats=2)

    def mail(text: str) -> str:
        return until(lambda: [each for each in map(part, relay.mails) if text in each], text)[0]

    shop.spend(sale.key, 500)
    shop.spend(sale.key, 5, "scans")
    assert ["buy a top-up" in mail(f"used all {meter}") for meter in ("pages", "scans")] == [True, False]
    shop.buy(**shop.more(sale.license, quantity=2))
    mail("added a top-up of 4,000 pages")
    assert sale.change(seats=4)["applied"]
    assert "Includes: 4 seats" in mail("your payment for more seats")
    sale.change(seats=3)
    shop.sync()
    assert [shop.mails().count(kind) for kind in ("top_up_added", "seats_added")] == [1, 1]


def test_webhook_names_the_top_up(binary: Path, tmp_path: Path, stripe: Stripe, receiver: Receiver) -> None:
    with one_node(binary, tmp_path, f"stripe.api_url={stripe.url}", ALLOW_LOOPBACK) as usher:
        secret = usher.must("POST", "/webhooks", {"url": receiver.url, "events": ["payment.succeeded"]})["secret"]
        shop = TopUpShop(Vendor(usher, stripe))
        license = shop.vendor.buy(shop.buyer).license
        shop.buy(**shop.more(license))
        data = until(lambda: receiver.requests, "the event")[0].verified(secret)["data"]
        assert (data["buys"], data["top_up"], data["license"]) == ("top_up", PAGES, license)


def test_restore_adds_each_top_up_once(binary: Path, tmp_path: Path, stripe: Stripe) -> None:
    key = command(binary, "backup", "key", "--out", tmp_path / "recovery.key")["recovery_key"]
    (backups := tmp_path / "backups").mkdir()
    url = f"stripe.api_url={stripe.url}"
    with one_node(binary, tmp_path, url) as usher:
        shop = TopUpShop(vendor := Vendor(usher, stripe))
        vendor.endpoint.mode = "lose"
        early = shop.buy()
        shop.buy(**shop.more(early["license_id"]))
        shop.spend(early["key"], 1800)
    with one_node(binary, tmp_path, url, f"backup.recovery_key={key}", f"backup.destination={backups}") as usher:
        vendor.usher = shop.usher = usher
        until(lambda: usher.must("GET", "/cluster/backups")["nodes"][0]["last_good"], "the first backup")
        shop.buyer = vendor.admin()
        late = shop.buy()
        shop.buy(**shop.more(late["license_id"]))
    with restored(binary, usher, stripe, "new", f"--now={datetime.now(UTC):%FT%TZ}") as vendor.usher:
        until(lambda: len(vendor.usher.must("GET", "/billing/payments")["items"]) == 4, "the comparison")
        assert [shop.left(each["license_id"]) for each in (early, late)] == [[1700], [2000]]


def test_upgrade_that_is_paid_once_names_its_allowance(vendor: Vendor) -> None:
    shop = Shop(vendor)
    license = shop.buy()["license_id"]
    offer_upgrade(shop)
    vendor.usher.must("PATCH", "/plans/coditect:studio", {"meters": {"pages": {"allowance": 9000}}})
    [upgrade] = shop.buyer.must("GET", f"/licenses/{license}/billing")["upgrades"]
    assert [(it["meter"], it["after"]["allowance"]) for it in upgrade["meters"]] == [("pages", 9000)]


def test_larger_allowance_is_charged_for_its_whole_period(vendor: Vendor) -> None:
    shop = TopUpShop(vendor)
    # The meter's periods count from the purchase, which is 20 days older than its license here.
    vendor.stripe.advance(-20 * 86_400)
    sale = vendor.buy(shop.buyer)
    vendor.stripe.advance(20 * 86_400)
    more, fewer = (sale.post("billing/preview", {"seats": seats}).body for seats in (4, 2))
    price = more["price"]["unit_amount"]
    assert more["total"] == price
    assert -price / 2 < fewer["total"] < 0
    assert (more["backdated"], fewer["backdated"]) == (True, False)
    [pages] = more["meters"]
    assert (pages["before"]["allowance"], pages["after"]["allowance"], pages["overage_used"]) == (1500, 2000, 0)
    add_plan(vendor.usher, "words", meters={"pages": {"allowance": 10}, "words": {"allowance": 10}})
    vendor.offer("words", kind="subscription", prices=[dearer := vendor.stripe.add_price("Words", price + 100)])
    assert sale.post("billing/preview", {"price": dearer}).body["total"] == 3 * 100
    change = {"seats": 4, "proration_date": more["proration_date"]}
    assert [sale.post("billing/change", change, idempotency_key="once").status for _ in range(2)] == [200, 200]
    assert (vendor.stripe.store.all("invoice")[0]["total"], sale.terms()["seats"]["limit"]) == (price, 4)


def test_seats_that_were_paid_until_a_reduction_are_charged_only_from_then(vendor: Vendor) -> None:
    shop = TopUpShop(vendor)
    vendor.stripe.advance(-20 * 86_400)
    sale = vendor.buy(shop.buyer, seats=5)
    vendor.stripe.advance(20 * 86_400)
    assert sale.change(seats=2)["applied"]
    credit = vendor.stripe.store.all("invoice")[0]["total"]
    assert sale.post("billing/preview", {"seats": 5}).body["total"] == pytest.approx(-credit, abs=1)


def test_change_is_not_backdated_if_that_would_take_back_a_discount(vendor: Vendor) -> None:
    shop, store = TopUpShop(vendor), vendor.stripe.store
    vendor.stripe.advance(-20 * 86_400)
    sale = vendor.buy(shop.buyer)
    vendor.stripe.advance(20 * 86_400)
    store.all("invoice")[0]["total_discount_amounts"] = [{"amount": 1_000, "discount": "di_1"}]
    # A discount for one invoice leaves the subscription with that invoice.
    for discounts in (["di_1"], []):
        store.get("subscription", sale.subscription)["discounts"] = discounts
        assert sale.post("billing/preview", {"seats": 4}).body["backdated"] == bool(discounts)


def test_monthly_allowance_that_replaces_a_daily_one_is_charged_for_its_month(vendor: Vendor) -> None:
    shop = TopUpShop(vendor)
    add_plan(vendor.usher, "lite", meters={"pages": {"allowance": 20, "period": "day"}})
    lite = vendor.offer("lite", kind="subscription", prices=[price := vendor.stripe.add_price("Lite", 900)])
    vendor.stripe.advance(-20 * 86_400)
    sale = vendor.buy(shop.buyer, plan_id=lite, price=price, seats=1)
    vendor.stripe.advance(20 * 86_400)
    preview = sale.post("billing/preview", {"price": vendor.monthly}).body
    assert preview["total"] == preview["price"]["unit_amount"] - 900


def test_command_line_keeps_top_ups_unless_it_is_told_otherwise(vendor: Vendor, usher: OneNode) -> None:
    TopUpShop(vendor)
    once = ("--amount", "20", "--currency", "usd", "--interval", "once")
    price = usher.node.command("billing", "create-price", "coditect:pro", *once, "--top-up", "pages=5000")["id"]
    usher.node.command("plan", "offer", "coditect:pro", "--top-up", f"pages=5000:{price}", "--yes")
    [kept] = usher.node.command("plan", "offer", "coditect:pro", "--kind", "not-for-sale", "--yes")["top_ups"]
    assert (kept["top_up"]["amount"], kept["price"]["id"]) == (5000, price)
    assert "top_ups" not in usher.node.command("plan", "offer", "coditect:pro", "--yes", "--top-up")


def test_repeated_change_of_the_price_gets_the_same_answer(vendor: Vendor) -> None:
    sale = vendor.buy(vendor.admin())
    add_plan(vendor.usher, "large")
    vendor.offer("large", kind="subscription", prices=[large := vendor.stripe.add_price("Large", 9900)])
    change = {"price": large, "proration_date": sale.post("billing/preview", {"price": large}).body["proration_date"]}
    assert [sale.post("billing/change", change, idempotency_key="once").status for _ in range(2)] == [200, 200]


def test_price_of_a_top_up_is_listed_with_its_plan_and_tested_with_the_connection(vendor: Vendor) -> None:
    shop = TopUpShop(vendor)
    assert all(
        each["plan_id"]
        for each in vendor.usher.must("GET", "/billing/prices")["items"]
        if each["product_name"] == "Pages"
    )
    vendor.stripe.call("POST", f"/v1/prices/{shop.top_up}", {"active": False})
    failed = [check["name"] for check in vendor.usher.must("POST", "/billing/test")["checks"] if not check["ok"]]
    assert len(failed) == 2 and all(name.endswith("USD for a top-up") for name in failed)
