"""Statistics, refusals and records of a license with units, and a provider for one customer."""

import re

from playwright.sync_api import expect


def inspect(tab, name, text):
    tab.sees(text)
    tab.wait_until_loaded()
    tab.inspect(name)


def test_units_waits_and_chargeback_are_shown_and_a_refusal_names_its_unit(server, tab, open_tab):
    license = server.sell("Solver", "Acme", seats=9, units={"cores": {"amount": 8}})

    def acquire(hostname, cores, **headers):
        machine = {"hardware_id": f"machine-{hostname}", "client": {"hostname": hostname}}
        request = {"license_key": license["license_key"], "use": {"cores": cores}, **machine}
        return server.anonymous().call("POST", "/licenses/acquire", request, usher_protocol="2", **headers).body

    acquire("first", 6, usher_project="wing", usher_user="ann")
    waiting = acquire("second", 4, usher_wait="true")
    server.must("DELETE", "/licenses/release", {"session_id": waiting["ticket"]})
    refused = acquire("third", 3)

    tab.open_with_token(f"{server.url}/usage?license={license['id']}", server.token)
    tab.sees("At most 6 in use")
    tab.heading("Waiting times").wait_for()
    tab.page.get_by_role("cell", name="wing").wait_for()
    inspect(tab, "usage-of-units", "1 refusal and 1 wait because too few cores")
    tab.fill("Last day (UTC)", "2020-01-31")
    inspect(tab, "reversed-period", "Expected a start in the past, before the end of the period.")
    expect(tab.main).not_to_contain_text("INVALID_REQUEST")

    tab.page.goto(f"{server.url}/refusals?license={license['id']}")
    tab.link("Too few cores were free").click()
    inspect(tab, "refusal-of-units", "6 cores")

    tab.page.goto(f"{server.url}/activity?about={license['id']}")
    tab.row(re.compile("Session charged.*6 cores.*wing")).wait_for()
    inspect(tab, "activity-of-units", "the application gave up")

    # Without a vendor's name, the buyers' pages show the name usher, which `inspect` reports.
    server.must("PUT", "/branding", {"name": "Hopper Software"})
    customer = open_tab()
    customer.page.goto(refused["explanation_url"])
    inspect(customer, "explained-units", "Too few cores were free")

    server.person("bea@acme.example", "Bea", "member-admin", license["customer"]["id"])
    customer.open_as(f"{server.url}/portal/licenses/{license['id']}", "bea@acme.example")
    customer.page.get_by_role("radiogroup", name="Group by").get_by_text("User").click()
    customer.page.get_by_role("table", name="Chargeback").get_by_role("cell", name="ann").wait_for()
    with customer.page.expect_download() as download:
        customer.press("Chargeback as CSV")
    assert re.match(rb"user,sessions,seat_hours,cores_hours,.*\r\nann,1,", download.value.path().read_bytes())
    inspect(customer, "portal-units", "Use of cores per day")


def test_a_provider_for_one_customer_has_no_sign_in_settings(server, tab):
    tab.open_with_token(f"{server.url}/settings", server.token)
    tab.press("Add a provider")
    tab.dialog.get_by_text("OpenID Connect", exact=True).click()
    tab.dialog.get_by_label("Name").fill("Works")
    tab.dialog.get_by_label("Issuer").fill(f"{server.url}/no-provider")
    tab.dialog.get_by_label("Client id").fill("typed before the switch")
    tab.dialog.get_by_role("switch", name="Only for one customer").check()
    assert tab.dialog.get_by_label("Client id").count() == 0

    tab.dialog.get_by_label("Audience").fill("studio")
    tab.dialog.get_by_label("Claim with groups").fill("groups")
    tab.press("Add provider")
    inspect(tab, "provider-of-a-customer", "Choose the customer")

    tab.pick("Customer", "Unrelated Inc")
    tab.press("Add provider")
    tab.sees("audience studio, only for Unrelated Inc")
    provider = server.must("GET", "/identity-providers/Works")
    assert (provider["client_id"], provider["groups_claim"]) == (None, "groups")
