"""The life of a subscription, with three nodes behind a load balancer."""

import textwrap
import time
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import pytest
from usher_kit.browser import PHONE, Tab
from usher_kit.browser.pictures import illustrate
from usher_kit.proxy import reverse_proxy

from ..notices.steps import assert_hidden
from ..receiver import ALLOW_LOOPBACK, Receiver
from ..relay import Relay
from ..servers import ThreeNodes, three_nodes
from ..stand_in import DAY, Stripe
from ..stand_in.pages import GOOD_CARD
from .shop import BUYER, Shop, application, create_account, pay


@pytest.fixture
def nodes(binary: Path, tmp_path: Path, stripe: Stripe) -> Iterator[ThreeNodes]:
    with three_nodes(binary, tmp_path, f"stripe.api_url={stripe.url}", ALLOW_LOOPBACK, "log.level=debug") as started:
        yield started


@pytest.fixture
def shop(nodes: ThreeNodes, stripe: Stripe, relay: Relay) -> Iterator[Shop]:
    # A third of the first month has passed when seats are added.
    stripe.store.now -= 10 * DAY
    with reverse_proxy(nodes.urls) as url:
        opened = Shop(nodes, stripe, relay, url)
        opened.open()
        nodes.cluster.wait_until_agreed()
        yield opened


def days_after_period(shop: Shop) -> float:
    period_end: int = shop.subscription()["items"]["data"][0]["current_period_end"]
    return (datetime.fromisoformat(shop.license()["expires_at"]).timestamp() - period_end) / DAY


def test_a_visitor_holds_a_seat_after_buying_without_the_vendors_help(
    shop: Shop, tab: Tab, binary: Path, tmp_path: Path
) -> None:
    began = time.monotonic()
    tab.page.goto(f"{shop.url}/buy?product=studio&plan=pro&seats=5&interval=year")
    shop.ask_for_link(tab)
    create_account(tab)
    tab.press("Continue to payment")
    pay(tab)
    key = tab.key()
    with application(tab, binary, tmp_path):
        print(f"from visitor to held seat: {time.monotonic() - began:.1f} s")
        tab.sees("Studio Pro with 5 seats", f"also mailing it to {BUYER}")
        tab.inspect("bought")
        illustrate(tab, "console/bought")
    assert (shop.charged(), shop.mailed(key)) == ([145_000], [key])

    # Another customer gets nothing from the URL of the success page.
    other = shop.usher.must("POST", "/customers", {"name": "Other"})["id"]
    shop.usher.person("bob@other.example", customer=other)
    tab.page.context.clear_cookies()
    tab.page.reload()
    tab.sign_in("bob@other.example")
    tab.sees("You have no purchase with this id")
    assert key not in tab.page.content()


def test_subscription_lifecycle_on_a_phone_with_the_leader_killed_at_each_step(
    shop: Shop, nodes: ThreeNodes, tab: Tab, receiver: Receiver, binary: Path, tmp_path: Path
) -> None:
    nodes.must("POST", "/webhooks", {"url": receiver.url, "events": []})
    tab.page.set_viewport_size(PHONE)
    sign_up(shop, nodes, tab)
    key = subscribe(shop, nodes, tab)
    with application(tab, binary, tmp_path):
        tab.inspect("phone-done")
        prorated = add_seats(shop, nodes, tab)
        fail_and_recover(shop, nodes, tab)
        cancel_and_buy_again(shop, nodes, tab)
        assert shop.license()["seats"]["in_use"] == 1
    assert (tab.key(), shop.mailed(key)) == (key, [key])
    assert shop.charged() == [8700, prorated, 14_500, 14_500]
    assert len(shop.stripe.store.all("customer")) == 1

    receiver.wait("subscription.ended")
    cards = [separator.join(textwrap.wrap(GOOD_CARD, 4)) for separator in ("", " ", "-")]
    secrets = [*cards, key, key.replace("-", ""), shop.stripe.key, shop.stripe.endpoints[0].secret]
    assert_hidden(nodes, *secrets)
    assert not [secret for secret in secrets if secret in str([receiver.requests, shop.stripe.requests])]


def sign_up(shop: Shop, nodes: ThreeNodes, tab: Tab) -> None:
    tab.page.goto(f"{shop.url}/buy")
    tab.page.get_by_role("region", name="Pro").get_by_label("Seats").fill("3")
    tab.sees("$87 per month for 3 seats", "$4,800 per year for the minimum of 10 seats")
    tab.inspect("phone-plans")
    tab.press("Choose Pro")
    tab.sees("Continue with e-mail")
    tab.inspect("phone-order")
    with nodes.leader_killed():
        shop.ask_for_link(tab)
    tab.inspect("phone-sign-up")
    with nodes.leader_killed():
        create_account(tab)


def subscribe(shop: Shop, nodes: ThreeNodes, tab: Tab) -> str:
    with nodes.leader_killed():
        tab.press("Continue to payment")
        tab.sees("87.00 USD per month")
    with nodes.leader_killed():
        pay(tab)
        key = tab.key()
    shop.mailed(key)
    return key


def add_seats(shop: Shop, nodes: ThreeNodes, tab: Tab) -> int:
    """Adds seats in the portal. Returns the amount in cents that the page announced."""
    tab.open_billing()
    tab.press("Change seats or plan")
    tab.fill("Seats", "5")
    button = tab.dialog.get_by_role("button", name="Confirm and pay").inner_text()
    tab.inspect("phone-change")
    with nodes.leader_killed():
        tab.confirm(button)
    tab.sees("$145 per month")
    assert shop.license()["seats"]["limit"] == 5
    return round(float(button.split("$")[1]) * 100)


def fail_and_recover(shop: Shop, nodes: ThreeNodes, tab: Tab) -> None:
    end = shop.license()["expires_at"]
    subscription = shop.subscription()
    shop.stripe.set_card(subscription["id"], works=False)
    with nodes.leader_killed():
        shop.stripe.advance(subscription["items"]["data"][0]["current_period_end"] + DAY - shop.stripe.store.now)
        tab.sees("The last payment failed. The license works until")
    assert shop.license()["expires_at"] == end
    shop.mailed("could not collect your payment")
    tab.inspect("phone-payment-failed")
    tab.press("Retry payment of $145")
    tab.sees("Your card was declined")
    tab.press("Card and address")
    pay(tab, "Save card")
    tab.sees("Saved.")
    tab.follow("Return")
    tab.sees("Retry payment")
    with nodes.leader_killed():
        tab.press("Retry payment of $145")
        tab.sees("Renews")
    assert days_after_period(shop) == 15


def cancel_and_buy_again(shop: Shop, nodes: ThreeNodes, tab: Tab) -> None:
    tab.press("Cancel subscription")
    with nodes.leader_killed():
        tab.confirm("Cancel subscription")
    tab.sees("will not be renewed")
    assert days_after_period(shop) == 0
    with nodes.leader_killed():
        shop.stripe.advance(32 * DAY)
        tab.press("Buy again")
    tab.sees("Keep my key")
    tab.press("Continue to payment")
    tab.sees("145.00 USD per month")
    with nodes.leader_killed():
        pay(tab)
        tab.sees("Your license is ready")
    assert days_after_period(shop) == 15
