"""API tokens: signing in, creating and revoking."""

import re
from datetime import UTC, datetime

from playwright.sync_api import expect


def stored_token(server, name):
    return next(token for token in server.must("GET", "/tokens?limit=200")["items"] if token["name"] == name)


def test_a_wrong_token_shows_an_error(server, tab):
    tab.open_token_form(server.url)
    tab.fill("API token", "usher_00000000000000000000000000000000")
    tab.press("Sign in")
    tab.page.get_by_role("alert").get_by_text("token").wait_for()
    tab.check_accessibility()


def test_a_token_is_stored_only_with_consent(server, tab):
    tab.open_token_form(server.url)
    tab.fill("API token", server.token)
    tab.press("Sign in")
    tab.heading("Overview").wait_for()
    assert "usher_" not in tab.page.evaluate("JSON.stringify({ ...localStorage, ...sessionStorage })")

    tab.page.reload()
    tab.press("Sign in with an API token")
    tab.fill("API token", server.token)
    tab.page.get_by_label("Stay signed in in this tab").check()
    tab.press("Sign in")
    tab.heading("Overview").wait_for()
    tab.page.reload()
    tab.heading("Overview").wait_for()


def test_a_token_is_created_shown_once_and_revoked(server, tab):
    tab.open_with_token(f"{server.url}/tokens", server.token)
    tab.press("New token")
    tab.dialog.get_by_label("Name").fill("Nightly report")
    # There is no default scope.
    tab.press("Create token")
    tab.dialog.get_by_text("Choose a scope").wait_for()
    tab.check_accessibility()

    tab.pick("Scope", re.compile("^auditor"))
    expect(tab.dialog.get_by_role("combobox", name="Expires")).to_have_value("in 365 days")
    tab.press("Create token")
    assert tab.key().startswith("usher_")
    tab.press("I have saved it")
    token = stored_token(server, "Nightly report")
    assert token["scope"] == "auditor"
    assert (datetime.fromisoformat(token["expires_at"]) - datetime.now(UTC)).days == 365

    tab.press("Revoke Nightly report")
    tab.confirm("Revoke")
    tab.row("Nightly report").get_by_text("revoked").wait_for()
    tab.check_accessibility()


def test_a_member_token_belongs_to_the_selected_customer(server, tab):
    customer = server.must("POST", "/customers", {"name": "Tokening & Co"})
    tab.open_with_token(f"{server.url}/tokens", server.token)
    tab.press("New token")
    tab.dialog.get_by_label("Name").fill("Their portal")
    tab.pick("Scope", re.compile("^member(?!-)"))
    tab.pick("Expires", re.compile("^never"))
    tab.press("Create token")
    tab.dialog.get_by_text("Choose a customer").wait_for()

    tab.pick("Customer", "Tokening & Co")
    tab.press("Create token")
    tab.press("I have saved it")
    tab.row("Their portal").get_by_role("link", name="Tokening & Co").wait_for()
    token = stored_token(server, "Their portal")
    assert (token["scope"], token["customer"], token["expires_at"]) == ("member", customer["id"], None)
