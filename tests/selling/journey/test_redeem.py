"""A key from a reseller is activated, redeemed on a phone, and renewed."""

import csv
import re
from datetime import UTC, datetime, timedelta
from pathlib import Path

from usher_kit.browser import PHONE, Tab
from usher_kit.browser.pictures import illustrate

from ..vendor import acquire
from .shop import BUYER, Shop, pay
from .test_one_time import Computers, computers, put_on_sale  # noqa: F401


def test_key_of_a_batch_is_activated_redeemed_and_renewed(shop: Shop, tab: Tab, computers: Computers) -> None:  # noqa: F811
    put_on_sale(shop, tab)
    shop.usher.must("POST", "/customers", {"name": "Bundle Store"})
    tab.page.goto(f"{shop.url}/licenses")
    tab.sign_in("olga@lumen.example")
    tab.follow("Batches")
    tab.press("New batch")
    tab.fill("Name", "Spring bundle")
    tab.pick("Customer", re.compile("Bundle Store"))
    tab.pick("Plan", re.compile("Home"))
    tab.inspect("new-batch")
    tab.press("Create batch")
    with tab.page.expect_download() as download:
        tab.confirm("Download keys")
    keys = [row["Key"] for row in csv.DictReader(Path(download.value.path()).read_text("utf-8-sig").splitlines())]
    assert len(set(keys)) == 100
    assert computers.start("desk", keys[0]) == "started"
    tab.page.reload()
    tab.row(re.compile("spring-bundle .* 100 99 1 0 0")).wait_for()
    tab.inspect("batches")
    illustrate(tab, "batches")

    tab.page.context.clear_cookies()
    tab.page.set_viewport_size(PHONE)
    tab.page.goto(f"{shop.url}/redeem")
    tab.fill("License key", keys[0])
    tab.fill("E-mail", BUYER)
    tab.inspect("phone-redeem")
    tab.press("Mail me a link")
    tab.page.goto(shop.mailed(r"http\S+/redeem#\S+")[0])
    tab.press("Redeem the key")
    tab.sees("Your key is redeemed")
    tab.inspect("phone-redeemed")
    tab.press("Sign in")
    tab.sees("desk")

    next_version = (datetime.now(UTC) + timedelta(days=400)).date()
    assert computers.start("desk", keys[0], released=next_version) == "UPDATES_ENDED"
    tab.press("Renew updates")
    tab.press("Continue to payment")
    pay(tab, "Pay")
    tab.sees("Your updates are renewed")
    assert computers.start("desk", keys[0], released=next_version) == "started"
    assert shop.charged() == [1900]

    license = shop.usher.must("GET", f"/licenses?search={keys[0]}")["items"][0]["id"]
    shop.usher.must("POST", f"/licenses/{license}/extend", {"expires_at": "2090-06-15T12:00:00Z"})
    tab.follow("Open the license")
    tab.press("Add computers")
    tab.sees("Your license ends on 15 Jun 2090", "This purchase does not extend it")


def test_redeemed_key_with_a_term_is_renewed_before_its_end(shop: Shop, tab: Tab) -> None:
    shop.open()
    shop.usher.must("POST", "/customers", {"name": "Bundle Store", "reference": "store"})
    wanted = {"name": "spring", "plan": "studio:pro", "customer": "store", "count": 1, "term_seconds": 100 * 86_400}
    shop.usher.must("POST", "/batches", wanted)
    key = shop.usher.must("POST", "/batches/spring/keys")["keys"][0]["license_key"]
    shop.usher.anonymous().must("POST", "/redeem", {"license_key": key, "email": BUYER})
    tab.page.goto(shop.mailed(r"http\S+/redeem#\S+")[0])
    tab.press("Redeem the key")
    statuses: list[int] = []
    tab.page.on("response", lambda response: statuses.append(response.status))
    tab.press("Sign in")
    tab.follow("Studio Pro")
    assert 403 not in statuses
    tab.sees("You can renew or upgrade here after you have entered your key")
    tab.inspect("before-first-use")

    assert acquire(shop.usher, key) == "granted"
    tab.page.reload()
    tab.press("Renew")
    tab.sees("$290 per year", "so your first payment is due then")
    tab.inspect("early-renewal")
    tab.press("Continue to payment")
    pay(tab)
    tab.sees("Your license is ready")
    assert (shop.license()["billing"]["state"], shop.charged()) == ("renews", [])
    tab.page.goto(f"{shop.usher.url}/portal/licenses/{shop.license()['id']}")
    tab.sees("Seats and plan can be changed after the first payment, on")
    tab.inspect("before-first-payment")
