"""People: the first owner, invitations, and changes."""

import re

from usher_kit import PASSWORD
from usher_kit.browser import PHONE

SIGN_IN_PAGE = re.compile("^Sign in to")


def choose_action(tab, person, action):
    tab.button(f"More about {person}").click()
    tab.page.get_by_role("menuitem", name=action).click()


def take_link(tab):
    """Reads the link that the dialog shows once, and closes the dialog."""
    link = tab.key()
    assert "/setup#" in link
    tab.press("I have saved it")
    return link


def test_the_first_owner_sets_up_the_server_and_signs_in_again(server, tab):
    tab.page.goto(server.setup_link)
    tab.sees("the first owner of this server")
    tab.page.get_by_label("E-mail").fill("ada@example.com")
    tab.page.get_by_label("Your name").fill("Ada")
    tab.choose_password("too short")
    tab.sees("12 to 128 characters")
    assert tab.page.get_by_role("alert").count() == 0
    tab.check_accessibility()

    tab.choose_password()
    tab.heading("Overview").wait_for()
    tab.page.reload()
    tab.heading("Overview").wait_for()
    tab.button("Account").click()
    tab.sees("ada@example.com")
    tab.page.get_by_role("menuitem", name="Sign out").click()

    tab.fill("E-mail", "Ada@Example.com")
    tab.fill("Password", "another sentence")
    tab.press("Sign in")
    tab.sees("Sign-in failed")
    tab.check_accessibility()
    tab.fill("Password", PASSWORD)
    tab.press("Sign in")
    tab.heading("Overview").wait_for()

    tab.page.goto(server.setup_link)
    tab.sees("This link has expired or was already used")


def test_an_invited_auditor_can_only_read(server, tab):
    invitation = server.must("POST", "/people", {"email": "bob@example.com", "name": "Bob", "role": "auditor"})
    tab.page.goto(invitation["link"])
    tab.sees("password for bob@example.com")
    # The link is for one person. A wrong address would block the link for ten minutes.
    assert tab.page.get_by_label("E-mail").count() == 0
    tab.choose_password()

    tab.link("Licenses").click()
    tab.heading("Licenses").wait_for()
    assert tab.button("New license").count() == 0

    tab.page.goto(f"{server.url}/account?dialog=name")
    tab.dialog.get_by_label("Name").fill("Robert")
    tab.page.keyboard.press("Enter")
    tab.main.get_by_text("Robert").wait_for()


def test_a_corrected_address_and_a_reset_each_show_a_new_link(server, tab, open_tab):
    mistyped = server.must("POST", "/people", {"email": "joan@exmple.com", "name": "Joan", "role": "support"})
    tab.open_with_token(f"{server.url}/people", server.token)
    choose_action(tab, "Joan", "Edit")
    tab.dialog.get_by_label("E-mail").fill("joan@example.com")
    tab.check_accessibility()
    tab.press("Save")
    corrected = take_link(tab)

    stranger = open_tab()
    stranger.page.goto(mistyped["link"])
    stranger.sees("This link has expired or was already used")

    joan = open_tab()
    joan.page.goto(corrected)
    joan.choose_password()
    joan.heading("Overview").wait_for()

    tab.page.reload()
    choose_action(tab, "Joan", "Edit")
    tab.dialog.get_by_label("Reset access").check()
    tab.press("Save")
    take_link(tab)
    joan.page.reload()
    joan.heading(SIGN_IN_PAGE).wait_for()


def test_people_are_invited_edited_signed_out_and_removed(server, tab, open_tab):
    tab.open_with_token(f"{server.url}/people", server.token)
    tab.press("Invite people")
    tab.dialog.get_by_label("E-mail").fill("grace@example.com")
    tab.dialog.get_by_label("Name").fill("Grace")
    tab.pick("Role", re.compile("^Support"))
    tab.check_accessibility()
    tab.press("Create invitation link")
    link = take_link(tab)
    row = tab.row("grace@example.com")
    row.get_by_text("invited").wait_for()
    tab.check_accessibility()

    grace = open_tab()
    grace.page.goto(link)
    grace.choose_password()
    grace.heading("Overview").wait_for()
    tab.page.reload()
    row.get_by_text("active").wait_for()

    license = server.sell("Demoted", "Unbreakable" * 12)
    grace.page.set_viewport_size(PHONE)
    grace.page.goto(f"{server.url}/licenses/{license['id']}")
    grace.button("New key").wait_for()
    assert not grace.is_too_wide()
    choose_action(tab, "Grace", "Edit")
    tab.pick("Role", re.compile("^Auditor"))
    tab.confirm("Save")
    row.get_by_text("Auditor").wait_for()
    grace.page.evaluate("dispatchEvent(new Event('focus'))")
    grace.button("New key").wait_for(state="detached")

    choose_action(tab, "Grace", "Sign out everywhere")
    tab.confirm("Sign out everywhere")
    grace.page.reload()
    grace.heading(SIGN_IN_PAGE).wait_for()

    # The dialog links to the places where a person's sessions and named seats can be ended.
    choose_action(tab, "Grace", "Remove")
    tab.dialog.get_by_text("stays assigned to grace@example.com").wait_for()
    tab.dialog.get_by_role("link", name="Live seats").wait_for()
    tab.dialog.get_by_role("link", name="Licenses").wait_for()
    tab.check_accessibility()
    tab.confirm("Remove")
    row.wait_for(state="detached")


def test_dialogs_name_the_tokens_that_stop_with_their_creator(server, tab):
    server.person("ben@example.com", "Ben", "owner")
    ann = server.person("ann@example.com", "Ann", "owner")
    for name, scope in (("Deployment", "admin"), ("Nightly report", "auditor")):
        ann.must("POST", "/tokens", {"name": name, "scope": scope})
    tab.open_with_token(f"{server.url}/people", server.token)

    choose_action(tab, "Ann", "Edit")
    tab.pick("Role", re.compile("^Operator"))
    tab.dialog.get_by_text("Deployment").wait_for()
    assert tab.dialog.get_by_text("Nightly report").count() == 0
    tab.confirm("Save")

    choose_action(tab, "Ann", "Remove")
    tab.dialog.get_by_text("Nightly report").wait_for()
    assert tab.dialog.get_by_text("Deployment").count() == 0
    tab.check_accessibility()
    tab.press("Cancel")

    tab.navigation.get_by_role("link", name="API tokens").click()
    tab.row("Deployment").get_by_text("creator lost access").wait_for()
    tab.row("Nightly report").get_by_text("ann@example.com").wait_for()
