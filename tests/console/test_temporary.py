"""Extra seats until a date, and key changes."""


def begin_key_change(tab, fate_of_old_key):
    tab.press("More")
    tab.page.get_by_role("menuitem", name="New key").click()
    tab.dialog.get_by_label(fate_of_old_key).check()


def finish_key_change(tab):
    tab.press("Create new key")
    tab.press("I have saved it")


def test_extra_seats_and_an_old_key_last_until_a_date_and_a_leak_ends_all_sessions(server, tab):
    license = server.sell("Season", "Season Ltd", seats=1)
    tab.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)
    tab.button("Extra seats").click()
    tab.dialog.get_by_label("Extra seats").fill("10")
    tab.dialog.get_by_label("Last day").fill("2020-01-31")
    tab.dialog.get_by_text("today or a later date").wait_for()
    tab.check_accessibility()
    tab.dialog.get_by_label("Last day").fill("2099-01-31")
    # With half a year, the dialog must not save the date that it had before.
    tab.dialog.get_by_label("Last day").press_sequentially("111120\n")
    tab.wait_until_loaded()
    assert not server.must("GET", f"/licenses/{license['id']}")["seats"].get("extra")
    tab.dialog.get_by_label("Last day").fill("2099-01-31")
    tab.confirm("Save")
    tab.sees("10 extra seats until 31 Jan 2099")

    begin_key_change(tab, "Works until a date")
    tab.dialog.get_by_label("Last day of the old key").fill("2099-02-28")
    finish_key_change(tab)
    tab.sees(f"…{license['key_hint']} works until 28 Feb 2099")
    server.acquire(license["license_key"], "season-desk")
    tab.refresh_until_visible(tab.text("1 of 11"))

    tab.button("End extra seats").click()
    tab.confirm("End extra seats")
    tab.text("1 of 1 seat", exact=True).wait_for()

    begin_key_change(tab, "Has leaked")
    tab.check_accessibility()
    finish_key_change(tab)
    tab.text("0 of 1 seat", exact=True).wait_for()

    history = tab.page.get_by_role("list")
    tab.refresh_until_visible(history.get_by_text("10 until 31 Jan 2099").first)
    history.get_by_text("old key works until 28 Feb 2099").wait_for()
