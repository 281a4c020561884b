"""What a visitor sees in the shop: discount codes, limits, and a slow or broken connection."""

from playwright.sync_api import Route, expect
from usher_kit import until
from usher_kit.browser import PHONE, Tab

from .shop import BUYER, Shop, pay


def test_the_shop_says_what_it_cannot_do_for_a_link_or_without_a_connection(shop: Shop, tab: Tab) -> None:
    shop.open()
    shop.offer("enterprise", kind="invoice", prices=[shop.enterprise_price])
    shop.usher.must("PATCH", "/billing/settings", {"promotion_codes": True})
    shop.stripe.add_promotion_code("FRIDAY", 40)
    tab.page.goto(f"{shop.url}/buy?code=GUESS")
    tab.sees("The discount code GUESS is unknown or has ended")
    tab.page.goto(f"{shop.url}/buy?code=FRIDAY&seats=25")
    tab.sees("$17.40", "The code FRIDAY takes 40% off the first payment")
    expect(tab.page.locator("s")).to_have_text("$29")
    tab.sees("You can order at most 10 seats here", "The code FRIDAY does not apply to orders by invoice")
    tab.inspect("plans-with-code")
    tab.press("Choose Enterprise")
    tab.sees("Your order", "You can order at most 10 seats here", "does not apply to orders by invoice")
    tab.fill("E-mail", BUYER)
    tab.page.context.set_offline(True)
    tab.press("Continue with e-mail")
    expect(tab.page.get_by_role("alert")).to_contain_text("Check your connection")
    expect(tab.main).not_to_contain_text("UNREACHABLE")


def test_on_a_slow_link_a_guest_can_buy_before_the_application_has_arrived(shop: Shop, tab: Tab) -> None:
    shop.stripe.go_live()
    shop.usher.connect(shop.stripe, return_url=shop.url)
    shop.usher.must("PUT", "/mail/settings", shop.relay.settings())
    shop.offer("pro", kind="subscription", prices=[shop.stripe.add_price("Studio Pro", 2900)])
    tab.page.add_init_script("Object.defineProperty(PerformanceEntry.prototype, 'duration', { get: () => 9000 })")
    tab.page.goto(f"{shop.url}/buy")
    expect(tab.button("Buy Pro")).to_be_visible()
    expect(tab.link("Buy Pro")).to_have_count(0)

    held: list[Route] = []
    tab.page.route("**/assets/start-*.js", lambda route: held.append(route))
    tab.page.goto(f"{shop.url}/buy?seats=3", wait_until="commit")
    tab.sees("$87 per month for 3 seats")
    tab.link("Buy Pro").click()
    tab.sees("87.00 USD per month, quantity 3")


def test_a_guest_adds_an_order_number_and_corrects_the_address(shop: Shop, tab: Tab) -> None:
    shop.stripe.go_live()
    shop.usher.connect(shop.stripe, return_url=shop.url)
    shop.usher.must("PUT", "/mail/settings", shop.relay.settings())
    shop.offer("pro", kind="subscription", prices=[shop.stripe.add_price("Studio Pro", 2900)])
    tab.page.goto(f"{shop.url}/buy?code=GUESS")
    tab.sees("is unknown")
    tab.inspect("guest-plans")
    tab.follow("Add an order number for Pro")
    tab.fill("Order number", "004711")
    tab.page.reload()
    expect(tab.page.get_by_label("Order number")).to_have_value("004711")
    tab.inspect("guest-order")
    tab.press("Continue to payment")
    tab.fill("Email", "ann@hoem.example")
    pay(tab, "Subscribe")
    assert any("004711" in call.form.values() for call in shop.stripe.requests)
    tab.press("Wrong address?")
    tab.fill("E-mail", BUYER)
    tab.inspect("guest-address")
    tab.confirm("Mail the key there")
    tab.sees(f"We are also mailing it to {BUYER}")
    tab.page.set_viewport_size(PHONE)
    tab.inspect("phone-guest-key")
    down = {"code": "STRIPE_UNAVAILABLE", "status": 503, "detail": "Stripe does not respond. Try again."}
    tab.page.route("**/complete", lambda route: route.fulfill(status=503, json=down))
    tab.page.reload()
    tab.sees("your payment is safe", "we mail you the key")
    tab.inspect("phone-stripe-down")

    tab.page.goto(f"{shop.url}/portal")
    tab.sees("or with a password")
    tab.fill("E-mail", BUYER)
    tab.inspect("phone-portal-sign-in")
    tab.press("Mail me a sign-in link")
    tab.page.goto(shop.mailed(r"http\S+/sign-in-link#\S+")[0])
    tab.fill(
        "Your name (optional)", name := "Fraunhofer-Institut für Produktionstechnik und Automatisierung in Stuttgart"
    )
    tab.inspect("phone-first-sign-in")
    tab.press("Sign in")
    tab.press("Account")
    expect(tab.page.get_by_role("menu").get_by_text(name)).to_be_in_viewport(ratio=1)
    tab.inspect("phone-account-menu", axe=False)
    tab.page.get_by_role("menuitem", name="Sign out").click()
    tab.fill("E-mail", BUYER)
    until(lambda: shop.usher.anonymous().call("POST", "/sign-in/link", {"email": BUYER}).status == 429)
    tab.press("Mail me a sign-in link")
    tab.sees("Too many links were requested for this address")
    expect(tab.page.get_by_role("alert")).not_to_contain_text("RATE_LIMITED")
    tab.inspect("phone-too-many-links")
