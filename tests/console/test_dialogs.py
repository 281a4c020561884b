"""Dialogs have URLs, and keep what was typed."""

from playwright.sync_api import expect


def test_back_closes_a_dialog_and_a_reload_keeps_what_was_typed(server, tab):
    license = server.sell("Drafts", "Drafts Ltd", seats=2)
    page, dialog = tab.page, tab.dialog
    name = dialog.get_by_label("Name")
    tab.open_with_token(f"{server.url}/products", server.token)
    tab.link("Customers").click()

    tab.press("New customer")
    name.fill("Half typed")
    page.go_back()
    dialog.wait_for(state="detached")
    tab.heading("Customers").wait_for()
    page.go_forward()
    expect(name).to_have_value("Half typed")
    page.reload()
    expect(name).to_have_value("Half typed")

    # Escape keeps the text too; Cancel discards it.
    tab.wait_for_focus(dialog)
    page.keyboard.press("Escape")
    dialog.wait_for(state="detached")
    tab.press("New customer")
    expect(name).to_have_value("Half typed")
    tab.confirm("Cancel")
    tab.press("New customer")
    assert name.input_value() == ""

    # After creating, Back leads to the list, without the dialog.
    name.fill("Drafts Two")
    tab.press("Create customer")
    tab.heading("Drafts Two").wait_for()
    page.go_back()
    tab.heading("Customers").wait_for()
    assert dialog.count() == 0

    # A draft does not overwrite what another person changed meanwhile.
    page.goto(f"{server.url}/products/{license['product']['id']}")
    tab.press("Edit Team")
    name.fill("Squad")
    page.go_back()
    dialog.wait_for(state="detached")
    server.must("PATCH", f"/plans/{license['plan']['id']}", {"seats": 8})
    page.reload()
    tab.press("Edit Team")
    expect(name).to_have_value("Squad")
    assert dialog.get_by_label("Seats", exact=True).input_value() == "8"


def test_a_plan_with_few_sessions_per_holder_is_offered_the_new_default(server, tab):
    license = server.sell("Elder", "Elder Ltd", seats=2, sessions_per_holder_max=16)
    offer = tab.dialog.get_by_role("button", name="Allow 10,000")
    tab.open_with_token(f"{server.url}/products/{license['product']['id']}", server.token)

    tab.press("Edit Team")
    offer.click()
    tab.press("Review changes")
    tab.confirm("Save these changes")
    assert server.must("GET", f"/plans/{license['plan']['id']}")["sessions_per_holder_max"] == 10_000

    tab.page.reload()
    tab.press("Edit Team")
    tab.dialog.get_by_label("Copies one user or device may run").wait_for()
    assert offer.count() == 0


def test_back_does_not_lose_a_key_that_was_not_copied(server, tab):
    def go_back_from_the_customer():
        # The console also navigates in the history: back to close the form, and forward to undo a blocked Back. Wait
        # for that.
        tab.page.wait_for_function(r"() => /\/customers\/\w+$/.test(location.href)")
        tab.page.go_back()

    server.sell("Keeper", "Keeper Ltd", seats=1)
    tab.open_with_token(f"{server.url}/customers", server.token)
    tab.link("Keeper Ltd").click()
    tab.press("New license")
    tab.wait_for_focus(tab.dialog)
    tab.dialog.get_by_role("combobox", name="Plan").fill("team")
    tab.page.get_by_role("group", name="Keeper").get_by_role("option", name="Team").click()
    tab.press("Create license")
    assert tab.key()

    go_back_from_the_customer()
    tab.sees("not copied the key")
    assert tab.key().startswith("KEEPER-")

    go_back_from_the_customer()
    tab.heading("Customers").wait_for()


def test_a_reload_keeps_dialogs_about_selected_licenses_and_about_a_session(server, tab):
    license = server.sell("Reload", "Reload Ltd", seats=1)
    path = f"/licenses/{license['id']}"
    server.must("POST", f"{path}/extend", {"expires_at": "2090-01-31"})
    server.acquire(license["license_key"], "reload-desk")

    tab.open_with_token(f"{server.url}/seats?search=reload-desk", server.token)
    tab.button("End the session of reload-desk").click()
    tab.dialog.get_by_label("Reason").fill("Half typed")
    tab.page.reload()
    expect(tab.dialog.get_by_label("Reason")).to_have_value("Half typed")

    tab.page.goto(f"{server.url}/licenses?search=reload")
    tab.page.get_by_label("Select all").check()
    tab.press("Extend")
    tab.dialog.get_by_label("One month later").check()
    tab.page.reload()
    tab.dialog.get_by_role("radio", name="One month later", checked=True).wait_for()
    tab.sees("Ends: 31 Jan 2090 → 28 Feb 2090")
