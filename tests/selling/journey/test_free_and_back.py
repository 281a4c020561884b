"""A buyer goes from a trial to Free, to Pro and back, on a phone, with one key and without staff."""

import time
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path

import pytest
from playwright.sync_api import expect
from usher_kit import Node, until
from usher_kit.browser import PHONE, Tab
from usher_kit.clock import DAY, Clock

from ..servers import OneNode, warnings_printed
from ..stand_in import Stripe
from .shop import BUYER, Shop, create_account, pay

SEAT = 2900


@pytest.fixture
def clock(tmp_path: Path) -> Clock:
    return Clock(tmp_path / "clock")


@pytest.fixture
def usher(binary: Path, tmp_path: Path, stripe: Stripe, clock: Clock) -> Iterator[OneNode]:
    with Node(binary, tmp_path) as node, warnings_printed(node):
        node.environment |= clock.variables
        yield OneNode(node, f"stripe.api_url={stripe.url}")


def open_shop(shop: Shop, tab: Tab) -> None:
    usher = shop.usher
    trial = {"product": "studio", "code": "trial", "name": "Trial", "seats": 2, "entitlements": {"trial_tools": True}}
    usher.must("POST", "/plans", trial | {"falls_back_to": shop.plans["free"]})
    usher.must("PATCH", "/plans/studio:pro", {"meters": {"pages": {"allowance": 500, "per_seat": True}}})
    shop.open()
    usher.must("PUT", "/plans/studio:trial/offer", {"kind": "trial", "trial_days": 14})
    usher.person("olga@lumen.example", "owner")
    tab.open_as(f"{shop.url}/products/{usher.must('GET', '/products/studio')['id']}", "olga@lumen.example")
    tab.press("Edit Pro")
    tab.page.get_by_label("When a license ends").select_option(label="It continues on Free")
    tab.press("Review changes")
    tab.sees("it continues on Free")
    tab.confirm("Save these changes")
    tab.page.context.clear_cookies()


def pass_time(shop: Shop, tab: Tab, clock: Clock, to: int) -> None:
    """Moves the clocks of usher, Stripe and the browser. The buyer's login expires meanwhile."""
    tab.page.context.clear_cookies()
    tab.page.goto("about:blank")
    [endpoint] = shop.stripe.endpoints
    endpoint.drain()
    clock.set(to - time.time())
    endpoint.seconds_ahead = clock.seconds_ahead
    now = {"time": datetime.fromtimestamp(to, UTC).isoformat()}
    until(lambda: shop.usher.call("POST", "/cluster/clock/confirm", now).status == 200, "the new date")
    shop.stripe.advance(to - shop.stripe.store.now)
    tab.page.clock.set_system_time(to)
    tab.page.goto(f"{shop.url}/portal/licenses/{shop.license()['id']}")
    tab.sign_in(BUYER)


def after_period(shop: Shop) -> int:
    return int(shop.subscription()["items"]["data"][0]["current_period_end"]) + DAY


def reduce_to_one_seat(tab: Tab) -> None:
    tab.press("Change seats or plan")
    tab.fill("Seats", "1")
    tab.sees("This change applies on", "600 pages are already used", "Renewals cost $29 per month")
    tab.inspect("phone-change-waits")
    tab.confirm("Confirm change")
    tab.sees("The license then has Pro with 1 seat")


def test_a_buyer_goes_from_a_trial_to_free_to_pro_and_back_with_one_key(shop: Shop, tab: Tab, clock: Clock) -> None:
    open_shop(shop, tab)
    tab.page.set_viewport_size(PHONE)
    tab.page.goto(f"{shop.url}/buy?product=studio&plan=trial")
    shop.ask_for_link(tab)
    create_account(tab)
    tab.press("Start trial")
    key, application = tab.key(), shop.usher.anonymous()

    def runs_as(plan: str, seats: int) -> str:
        seat = application.must("POST", "/licenses/acquire", {"license_key": key, "hardware_id": "one-desk"})
        assert (seat["entitlements"], shop.license()["seats"]["limit"]) == ({f"{plan}_tools": True}, seats)
        return str(seat["signed_token"])

    runs_as("trial", 2)
    pass_time(shop, tab, clock, shop.stripe.store.now + 15 * DAY)
    tab.sees("You are now on Free", "Studio Trial ended on")
    tab.inspect("phone-free")
    runs_as("free", 1)

    tab.follow("Upgrade")
    tab.page.get_by_role("region", name="Pro").get_by_label("Seats").fill("3")
    tab.press("Choose Pro")
    tab.press("Continue to payment")
    pay(tab)
    tab.sees("Your license is ready")
    runs_as("pro", 3)

    shop.stripe.set_card(shop.subscription()["id"], works=False)
    pass_time(shop, tab, clock, after_period(shop))
    tab.sees("The last payment failed. The license has Pro until", "and then continues on Free")
    tab.inspect("phone-failed-then-free")
    tab.press("Card and address")
    pay(tab, "Save card")
    tab.follow("Return")
    tab.press("Retry payment of $87")
    tab.sees("Renews")

    shop.usher.must("POST", "/meters/spend", {"token": runs_as("pro", 3), "meter": "pages", "amount": 600})
    reduce_to_one_seat(tab)
    expect(tab.main).not_to_contain_text("after the first payment")
    tab.inspect("phone-reduction")
    tab.press("Withdraw the change")
    tab.sees("$87 per month")
    reduce_to_one_seat(tab)
    runs_as("pro", 3)
    pass_time(shop, tab, clock, after_period(shop))
    tab.sees("Change seats or plan")
    runs_as("pro", 1)

    tab.press("Cancel subscription")
    tab.sees("the license continues on Free")
    tab.inspect("phone-cancel-to-free")
    tab.confirm("Cancel subscription")
    pass_time(shop, tab, clock, after_period(shop))
    tab.sees("You are now on Free", "Studio Pro ended on")
    tab.inspect("phone-free-again")
    runs_as("free", 1)
    records = shop.usher.must("GET", f"/audit?about={shop.license()['id']}&command=update_license")["items"]
    # The trial's end follows from the time, and the purchase after it from Stripe.
    actors = [record.get("actor_name") for record in records if record.get("changes")]
    assert actors[:2] == [None, "Stripe"], records

    tab.press("Buy again")
    tab.press("Continue to payment")
    pay(tab)
    tab.sees("Your license is ready")
    runs_as("pro", 1)
    assert shop.charged() == [3 * SEAT, 3 * SEAT, SEAT, SEAT]
