"""The vendor and the buyer see a renewal, a failed payment and a cancellation without looking for them."""

import re

import pytest
from playwright.sync_api import Route, ViewportSize, expect
from usher_kit import until
from usher_kit.browser import DESKTOP, PHONE, Tab

from ..stand_in import DAY
from .shop import BUYER, Shop

DATE = r"\d+ \w+ \d{4}"
SCREENS = pytest.mark.parametrize("screen", [DESKTOP, PHONE], ids=["desktop", "phone"])


def sell_to_three(shop: Shop) -> dict[str, str]:
    """Creates three subscribers and returns their ids: Acme renews, Engines fails to pay, and Globex has cancelled."""
    shop.stripe.store.now -= 32 * DAY
    shop.open()
    customers, subscriptions = {}, {}
    for name in "Acme", "Engines", "Globex":
        customer = {"name": name, "email": f"it@{name.lower()}.example"}
        customers[name] = shop.usher.must("POST", "/customers", customer)["id"]
        order = {"customer_id": customers[name], "plan_id": shop.plans["pro"], "price": shop.prices[0], "seats": 4}
        purchase = shop.usher.must("POST", "/billing/purchases", order)["id"]
        subscriptions[name] = shop.stripe.complete_checkout(purchase)
        shop.usher.must("POST", f"/billing/purchases/{purchase}/complete")
    shop.stripe.set_card(subscriptions["Engines"], works=False)
    shop.stripe.advance(32 * DAY)
    shop.stripe.cancel_in_portal(subscriptions["Globex"])

    def states() -> set[str]:
        return {each["state"] for each in shop.usher.must("GET", "/billing/subscriptions")["items"]}

    until(lambda: states() == {"active", "payment_failed", "canceling"}, "the three states")
    return customers


def begin(shop: Shop, tab: Tab, screen: ViewportSize, email: str) -> None:
    tab.page.set_viewport_size(screen)
    tab.page.goto(shop.url)
    tab.sign_in(email)


@SCREENS
def test_the_vendor_can_navigate_from_the_overview_to_an_unpaid_invoice(
    shop: Shop, tab: Tab, screen: ViewportSize
) -> None:
    sell_to_three(shop)
    shop.usher.person("olga@lumen.example", "owner")
    begin(shop, tab, screen, "olga@lumen.example")
    tab.sees("Recurring revenue", "$348")
    failed = tab.page.get_by_role("list", name="Needs attention").get_by_role("listitem").filter(has_text="Engines")
    expect(failed).to_contain_text("Payment failed: Engines $116 is due.")
    if screen == DESKTOP:
        tab.page.set_viewport_size({"width": 1440, "height": 900})
        this_month = tab.text("This month").locator("..").get_by_text(re.compile(r"^\$\d"))
        for part in failed, this_month, tab.page.get_by_role("img", name="Money received by month. $580"):
            expect(part).to_be_in_viewport(ratio=1)
    ending = tab.page.get_by_role("table", name="Next to end")
    expect(ending).to_contain_text("Globex")
    expect(ending).not_to_contain_text("Acme")
    expect(tab.page.get_by_role("list", name="First steps").get_by_role("group")).to_contain_text("Make the first sale")
    tab.inspect_either_size("overview")

    failed.get_by_role("link", name="Open customer").click()
    expect(tab.page.get_by_role("table", name="Invoices")).to_contain_text(re.compile("open.*paid"))
    tab.inspect_either_size("customer")

    delayed: list[Route] = []

    def slowly(route: Route) -> None:
        delayed.append(route)
        tab.page.wait_for_timeout(500)
        route.fallback()

    # Delay the license page's script. The customer's page stays visible until it has loaded, and also says that Stripe
    # created the license.
    tab.intercept_once("**/assets/LicenseDetail-*.js", slowly)
    customer = tab.page.get_by_role("heading", level=1).element_handle()
    tab.follow("Studio Pro")
    assert delayed
    assert not customer.is_visible()
    expect(tab.page.get_by_role("listitem").filter(has_text="License created")).to_contain_text("Stripe")
    tab.inspect_either_size("failed-license")
    tab.press("Extend")
    tab.dialog.get_by_label("Without an end").check()
    expect(tab.dialog).to_contain_text("Stripe sets its end again")
    tab.inspect_either_size("extend")

    tab.page.goto(f"{shop.url}/licenses")
    for name, state in ("Acme", "Renews"), ("Engines", "Payment failed, ends"), ("Globex", "Cancelled, ends"):
        expect(tab.page.get_by_role("row").filter(has_text=name)).to_contain_text(re.compile(f"{state} {DATE}"))
    tab.inspect_either_size("licenses")
    with tab.page.expect_download() as saved:
        tab.press("CSV")
    assert re.search(r"it@acme.example,renews,\d{4}-\d\d-\d\d", saved.value.path().read_text())


@SCREENS
def test_a_team_admin_sees_a_failed_payment_on_the_first_page(shop: Shop, tab: Tab, screen: ViewportSize) -> None:
    shop.usher.person(BUYER, customer=sell_to_three(shop)["Engines"])
    begin(shop, tab, screen, BUYER)
    tab.sees("The payment for Studio Pro failed", "Payment failed, ends")
    mark = tab.page.get_by_role("navigation", name="Main").get_by_text("unpaid")
    expect(mark).to_have_count(1)
    tab.inspect_either_size("portal-failed")

    tab.follow("Update your card or pay the invoice")
    [failed] = shop.usher.must("GET", "/billing/subscriptions?state=payment_failed")["items"]
    shop.stripe.set_card(failed["id"], works=True)
    tab.page.get_by_role("button", name="Retry payment").click()
    expect(mark).to_have_count(0)
    tab.page.goto(f"{shop.url}/portal")
    expect(tab.page.get_by_role("main")).to_contain_text(re.compile(f"Renews {DATE}"))
    expect(tab.page.get_by_role("main")).not_to_contain_text(re.compile("Ends|failed"))
    tab.follow("Studio Pro")
    tab.sees("Subscription", "Renews")
    tab.inspect_either_size("portal-renews")


def test_console_tells_support_staff_why_they_cannot_extend_a_license(shop: Shop, tab: Tab) -> None:
    shop.usher.person("sam@lumen.example", "support")
    begin(shop, tab, DESKTOP, "sam@lumen.example")
    tab.page.goto(f"{shop.url}/licenses/{shop.usher.must('GET', '/licenses')['items'][0]['id']}")
    expect(tab.page.get_by_role("button", name="Extend")).to_be_disabled()
    tab.sees("Only owners and operators can extend")
    tab.inspect("support")


def test_public_address_is_entered_once_and_reused_for_mail_and_stripe(shop: Shop, tab: Tab) -> None:
    shop.usher.person("olga@lumen.example", "owner")
    begin(shop, tab, DESKTOP, "olga@lumen.example")
    tab.page.goto(f"{shop.url}/settings")
    tab.fill("Where customers reach this server", "javascript:alert(1)")
    tab.press("Set address")
    expect(tab.page.get_by_label("Where customers reach this server")).to_have_attribute("aria-invalid", "true")
    tab.fill("Where customers reach this server", "https://licenses.lumen.example")
    tab.press("Set address")
    tab.sees("The public address was saved")
    tab.inspect("public-address")
    for page, button in ("mail", "Set up"), ("sales/stripe", "Connect Stripe"):
        tab.page.goto(f"{shop.url}/{page}")
        tab.page.get_by_role("button", name=button).first.click()
        expect(tab.dialog).to_contain_text("https://licenses.lumen.example")
        expect(tab.dialog.get_by_label(re.compile("public|address for", re.IGNORECASE))).to_have_count(0)
