"""Named seats, assigned by the vendor or the customer's team admin."""

import re

from playwright.sync_api import expect

from .servers import user_token


def seat_of(tab, email):
    """The row of an address in the table of named seats. The live sessions on the same page may contain it too."""
    return tab.page.get_by_role("table", name="Named seats").get_by_role("row", name=email)


def link_of_refusal(server, license, person, machine):
    """Asks for a seat for a person who has none assigned. Returns the link that an application would show."""
    request = {"license_key": license["license_key"], "hardware_id": machine, "jwt_token": user_token(person)}
    refusal = server.retry("POST", "/licenses/acquire", request).body
    assert refusal["code"] == "SEAT_NOT_ASSIGNED"
    return refusal["explanation_url"]


def test_a_named_seat_is_assigned_used_and_removed(server, tab):
    own = server.sell("Atelier", "Named & Co", seats=2, holder="named_user", ttl_seconds=300, heartbeat_seconds=1)
    server.person("boss@named.example", "Boss", "member-admin", own["customer"]["id"])
    token = user_token(server.person("nora@named.example", "Nora Named", "member", own["customer"]["id"]))
    with server.application(own["license_key"], token) as lines:
        assert next(lines) == "refused SEAT_NOT_ASSIGNED"

    tab.open_as(f"{server.url}/portal/licenses/{own['id']}", "boss@named.example")
    tab.heading("Named seats · 0 of 2 assigned").wait_for()
    tab.sees("Only people with an assigned seat")
    tab.page.get_by_role("table", name="Who was refused").get_by_text("nora@named.example").wait_for()

    tab.button("Assign a seat").click()
    email = tab.dialog.get_by_label("E-mail")
    tab.press("Assign")
    tab.dialog.get_by_text("Enter an e-mail address").wait_for()
    email.fill("nobody")
    tab.press("Assign")
    tab.dialog.get_by_text("Enter an address such as").wait_for()

    # Team members are suggested by name.
    email.fill("nora n")
    tab.page.get_by_role("option", name="Nora Named").click()
    expect(email).to_have_value("nora@named.example")
    tab.check_accessibility()
    tab.confirm("Assign")
    seat = seat_of(tab, "nora@named.example")
    seat.get_by_text("not in use").wait_for()
    seat.get_by_text("Boss", exact=True).wait_for()
    tab.heading("Named seats · 1 of 2 assigned").wait_for()

    with server.application(own["license_key"], token) as lines:
        assert next(lines) == "held"
        tab.refresh_until_visible(seat.get_by_text("in use", exact=True))
        tab.check_accessibility()

        seat.get_by_role("button", name="Remove the seat of nora@named.example").click()
        tab.dialog.get_by_text("ends 1 live session of Nora Named").wait_for()
        tab.check_accessibility()
        tab.confirm("Remove seat")
        assert next(lines) == "lost LOST"

    with server.application(own["license_key"], token) as lines:
        assert next(lines) == "refused SEAT_NOT_ASSIGNED"
    tab.heading("Named seats · 0 of 2 assigned").wait_for()

    tab.page.goto(f"{server.url}/portal/help")
    tab.sees("No seat was assigned to this person")


def test_operators_assign_named_seats_and_members_see_them(server, tab, open_tab):
    own = server.sell("Easel", "Looking Ltd", seats=1, holder="user")
    mia = server.person("mia@looking.example", "Mia", "member", own["customer"]["id"])

    # Seats can be assigned before the plan uses named seats.
    tab.open_with_token(f"{server.url}/licenses/{own['id']}", server.token)
    tab.press("More")
    tab.page.get_by_role("menuitem", name="Prepare named seats").click()
    tab.dialog.get_by_label("E-mail").fill("Guest@Elsewhere.example")
    tab.confirm("Assign")
    tab.sees("these assignments have no effect")
    seat_of(tab, re.compile("guest@elsewhere.example")).wait_for()

    tab.page.goto(f"{server.url}/products/{own['product']['id']}")
    tab.button("Edit Team").click()
    tab.pick("One seat for", "each user with an assigned seat")
    tab.press("Review changes")
    tab.dialog.get_by_text("Live sessions keep their seats").wait_for()
    expect(tab.dialog).not_to_contain_text("admit nobody new")
    tab.confirm("Save these changes")

    tab.page.goto(f"{server.url}/licenses/{own['id']}")
    tab.heading("Named seats · 1 of 1 assigned").wait_for()
    tab.sees("Seat assigned to guest@elsewhere.example")

    # The disabled button stays focusable and explains why.
    tab.sees("The only seat is assigned")
    assign = tab.page.get_by_role("button", name="Assign a seat", description="Remove one first")
    expect(assign).to_have_attribute("aria-disabled", "true")
    assign.focus()
    tab.page.keyboard.press("Enter")
    tab.wait_until_drawn()
    assert tab.dialog.count() == 0
    tab.check_accessibility()

    member = open_tab()
    member.open_as(f"{server.url}/portal/licenses/{own['id']}", "mia@looking.example")
    seat_of(member, "guest@elsewhere.example").get_by_text("the vendor").wait_for()
    assert member.button(re.compile("Assign a seat|Remove")).count() == 0

    member.page.goto(link_of_refusal(server, own, mia, "machine-of-mia"))
    member.sees("1 of 1 named seat", "assign a seat to your e-mail address")
    assert member.button("Assign a seat").count() == 0
    member.check_accessibility()


def test_a_seat_is_assigned_from_the_page_of_the_refusal(server, tab, open_tab):
    own = server.sell("Gouache", "Asking & Co", seats=2, holder="named_user")
    customer = own["customer"]["id"]
    server.person("boss@asking.example", "Boss", "member-admin", customer)
    ida = server.person("ida@asking.example", "Ida", "member", customer)
    jan = server.person("jan@asking.example", "Jan", "member", customer)
    link_of_refusal(server, own, ida, "machine-of-ida")
    link_of_jan = link_of_refusal(server, own, jan, "machine-of-jan")

    def assign(tab, email):
        button = tab.button(f"Assign a seat to {email}")
        button.hover()
        tab.page.get_by_role("tooltip").wait_for(state="detached")
        tab.check_accessibility()
        button.click()
        tab.confirm("Assign")
        tab.sees(f"{email} now has a seat")

    tab.open_with_token(f"{server.url}/refusals", server.token)
    tab.row("ida@asking.example").get_by_role("link", name="No seat was assigned to this person").click()
    assign(tab, "ida@asking.example")

    # A signed-in team admin can assign a seat from the link that the application showed.
    admin = open_tab()
    admin.open_as(f"{server.url}/portal", "boss@asking.example")
    admin.page.goto(link_of_jan)
    assign(admin, "jan@asking.example")
