from concurrent.futures import ThreadPoolExecutor

import pytest
from usher_kit import PASSWORD, Answer, Client

from ..relay import Relay
from ..servers import OneNode
from .steps import add_second_factor, assert_hidden, code

ANN = "ann@acme.example"


def confirmed(usher: OneNode, relay: Relay, email: str, role: str = "member") -> Client:
    person = usher.person(email, role, "EXAMPLE-1" if role.startswith("member") else None)
    person.must("POST", "/me/email-confirmation", {"return_to": "/"})
    person.must("POST", "/me/confirm-email", {"secret": relay.secret(email)})
    return person


@pytest.fixture
def ann(usher: OneNode, relay: Relay) -> Client:
    usher.must("PUT", "/mail/settings", relay.settings())
    usher.must("PATCH", "/mail/templates/invitation", {"enabled": False})
    return confirmed(usher, relay, ANN)


def ask(usher: OneNode, email: str = ANN) -> Answer:
    return Client(usher.urls).call("POST", "/sign-in/link", {"email": email, "return_to": "/portal/billing"})


def link(usher: OneNode, relay: Relay, email: str = ANN) -> str:
    nth = len(relay.texts(email))
    ask(usher, email)
    return relay.secret(email, nth)


def finish(usher: OneNode, secret: str, totp: str | None = None) -> Answer:
    return Client(usher.urls).call("POST", "/sign-in/link/finish", {"secret": secret, "totp": totp})


@pytest.mark.usefixtures("ann")
def test_a_link_signs_in_once_and_does_nothing_else(usher: OneNode, relay: Relay) -> None:
    secret, browser = link(usher, relay), Client(usher.urls)
    found = {"email": ANN, "return_to": "/portal/billing"}
    assert browser.must("POST", "/sign-in/link/preview", {"secret": secret}).items() >= found.items()
    assert browser.call("GET", "/me").status == 401
    assert browser.call("POST", "/password-reset/finish", {"secret": secret, "password": PASSWORD}).status == 410
    assert browser.call("POST", "/sign-in/link/finish", {"secret": secret}, sec_fetch_site="cross-site").status == 403
    assert browser.must("POST", "/sign-in/link/finish", {"secret": secret}) == found
    assert (browser.must("GET", "/me")["email"], finish(usher, secret).status) == (ANN, 410)
    assert finish(usher, relay.secret(ANN)).status == 410, "the link that confirmed the address"

    raced = link(usher, relay)
    with ThreadPoolExecutor(6) as pool:
        assert sorted(pool.map(lambda _: finish(usher, raced).status, range(6))) == [201, *[410] * 5]
    assert_hidden(usher, secret, raced)


@pytest.mark.usefixtures("ann")
def test_any_change_of_the_person_invalidates_their_sign_in_link(usher: OneNode, relay: Relay) -> None:
    changes = [{"name": "Other"}, {"email": "other@acme.example"}, {"role": "owner"}, {"disabled": True}, None]
    for nth, change in enumerate(changes):
        email = f"{nth}@acme.example"
        person, secret = confirmed(usher, relay, email), link(usher, relay, email)
        if change:
            usher.must("PATCH", f"/people/{email}", change)
        else:
            add_second_factor(person)
        assert finish(usher, secret).status == 410, change


def test_a_second_factor_is_still_asked_and_guesses_are_limited(usher: OneNode, relay: Relay, ann: Client) -> None:
    seed = add_second_factor(ann)
    secret, spare = link(usher, relay), link(usher, relay)
    assert finish(usher, secret).body["code"] == "TOTP_REQUIRED"
    assert finish(usher, secret, code(seed, 10)).body["code"] == "SIGN_IN_REFUSED"
    right = code(seed, 1)
    assert [finish(usher, each, right).status for each in (secret, spare)] == [201, 401]
    assert 429 in [finish(usher, spare, code(seed, 10)).status for _ in range(15)]


@pytest.mark.usefixtures("ann")
def test_sign_in_link_request_answers_everyone_alike_but_signs_in_only_confirmed_members(
    usher: OneNode, relay: Relay
) -> None:
    confirmed(usher, relay, "staff@acme.example", "support")
    confirmed(usher, relay, "disabled@acme.example")
    usher.must("PATCH", "/people/disabled@acme.example", {"disabled": True})
    admin = usher.person("unconfirmed@acme.example", customer="EXAMPLE-1")
    for name in ("staff", "disabled", "unconfirmed", "unknown", "ann"):
        assert ask(usher, f"{name}@acme.example") == Answer(202, {})
    # The limit is per hour, and a new hour may begin during the test.
    for email in (ANN, "unknown@acme.example"):
        assert any("for this address" in str(ask(usher, email).body) for _ in range(6))
    assert "/reset-password#" in relay.text("unconfirmed@acme.example")
    relay.text(ANN, 1)
    recipients = [mail["to"] for mail in usher.must("GET", "/mails?kind=sign_in")["items"]]
    assert set(recipients) == {ANN} and len(recipients) <= 6
    assert admin.must("GET", "/mails")["items"] == []


def test_sign_in_link_needs_an_smtp_server(usher: OneNode) -> None:
    assert (usher.must("GET", "/sign-in/link")["by_mail"], ask(usher).status) == (False, 403)
