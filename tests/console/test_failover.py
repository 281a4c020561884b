"""The console while a node fails."""

import re

from playwright.sync_api import expect
from usher_kit.browser import PHONE


def test_the_console_keeps_working_when_the_leader_dies(cluster, tab, open_tab):
    leader = cluster.leader()
    follower = next(node for node in cluster.nodes if node is not leader)
    tab.open_with_token(f"{follower.url}/customers", cluster.token)
    tab.heading("Customers").wait_for()
    stranded = open_tab()
    stranded.open_with_token(f"{leader.url}/products", cluster.token)
    stranded.sees("Healthy")

    leader.kill()
    tab.press("New customer")
    tab.dialog.get_by_label("Name").fill("After the fall")
    tab.press("Create customer")
    tab.heading("After the fall").wait_for()
    tab.link("Live seats").click()
    tab.text("Live", exact=True).wait_for()
    tab.link("Cluster").click()
    tab.refresh_until_visible(tab.row(f"({leader.id})").get_by_text("does not respond"))
    tab.refresh_until_visible(tab.main.get_by_text(re.compile("is down")))
    tab.check_accessibility()

    tab.link("Overview", exact=True).click()
    expect(tab.page.get_by_role("list", name="Needs attention")).to_contain_text("Seats still work")

    # On a phone, the warning is at the top of every other page.
    tab.page.set_viewport_size(PHONE)
    tab.page.goto(f"{follower.url}/products")
    warning = tab.page.get_by_role("alert").filter(has_text="Seats still work")
    warning.get_by_role("link", name="Show nodes").wait_for()
    assert warning.bounding_box()["y"] < 200
    tab.check_accessibility()

    # A page that the dead node served links to the other nodes.
    stranded.page.locator(f'a[href="{follower.url}/products"]').wait_for()
    stranded.page.keyboard.press("/")
    stranded.link("Live seats").click()
    stranded.press("Try again")
    stranded.page.locator(f'a[href="{follower.url}/seats"]').wait_for()
    stranded.inspect("node-down")
    # The browser logs the scripts that it could not load.
    stranded.errors.clear()

    tab.page.goto(f"{follower.url}/cluster")
    tab.sees("Seats still work")
    next(node for node in cluster.nodes if node not in (leader, follower)).kill()
    tab.refresh_until_visible(tab.main.get_by_text("No leader: seats cannot be taken"))
    follower.kill()
    tab.sees("Open this page on another node")
    expect(tab.page.get_by_role("table", name="Nodes")).to_be_hidden()


def test_the_console_opens_without_the_time_zone_and_gets_it_later(server, tab):
    license = server.sell("Studio", "Pacific Ltd", seats=1)
    server.must("PUT", "/time-zone", {"time_zone": "America/Los_Angeles"})
    server.must("POST", f"/licenses/{license['id']}/extend", {"expires_at": "2091-02-28"})
    held = []
    tab.intercept_once("**/time-zone", held.append)
    tab.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)
    tab.sees("1 Mar 2091")
    held[0].fulfill(status=503)
    tab.sees("28 Feb 2091")
