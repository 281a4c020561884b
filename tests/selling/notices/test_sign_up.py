from concurrent.futures import ThreadPoolExecutor

import pytest
from usher_kit import PASSWORD, Answer, Client

from ..relay import Relay
from ..servers import OneNode
from ..stand_in import Json
from .steps import assert_hidden, invite, refused_field

ANN, EVE = "ann@acme.example", "eve@other.example"
CHOICE = "/buy?plan=pro&seats=5"


@pytest.fixture
def free(usher: OneNode, relay: Relay) -> Json:
    """Turns sign-up on, and returns the request body for buying a free plan."""
    usher.must("PUT", "/mail/settings", relay.settings())
    return {"plan_id": usher.must("PUT", "/plans/coditect:pro/offer", {"kind": "free"})["plan_id"]}


def finish(client: Client, secret: str, password: str = PASSWORD) -> Answer:
    return client.call(
        "POST", "/sign-up/finish", {"secret": secret, "name": "A", "company": "Co", "password": password}
    )


def signed_up(usher: OneNode, relay: Relay, email: str, nth: int = 0) -> Client:
    client = Client(usher.urls)
    client.must("POST", "/sign-up", {"email": email})
    assert finish(client, relay.secret(email, nth)).status == 201
    return client


def counts(usher: OneNode) -> list[int]:
    return [len(usher.must("GET", path)["items"]) for path in ("/customers", "/people")]


def test_sign_up_needs_an_offer_and_an_smtp_server(usher: OneNode, relay: Relay) -> None:
    def state() -> tuple[bool, int]:
        visitor = Client(usher.urls)
        return visitor.must("GET", "/sign-up")["password"], visitor.call("POST", "/sign-up", {"email": ANN}).status

    usher.must("PUT", "/mail/settings", relay.settings())
    assert state() == (False, 403)
    usher.must("PUT", "/plans/coditect:pro/offer", {"kind": "free"})
    assert state() == (True, 202)
    usher.must("DELETE", "/mail/settings")
    assert state() == (False, 403)


def test_only_the_mailed_sign_up_link_creates_the_account_and_only_once(
    usher: OneNode, relay: Relay, free: Json
) -> None:
    ann, before = Client(usher.urls), counts(usher)
    assert refused_field(ann, "POST", "/sign-up", {"email": ANN, "return_to": "//other.example"}) == "return_to"
    unknown = ann.call("POST", "/sign-up", {"email": ANN, "return_to": CHOICE})
    ann.must("POST", "/sign-up", {"email": ANN, "return_to": CHOICE})
    secret, spare = relay.secret(ANN), relay.secret(ANN, 1)
    assert ann.must("POST", "/sign-up/preview", {"secret": secret}) == {"email": ANN, "return_to": CHOICE}
    assert (finish(ann, secret[:-1]).status, counts(usher)) == (410, before)

    with ThreadPoolExecutor() as pool:
        assert list(pool.map(lambda _: finish(Client(usher.urls), secret).status, range(2))) == [201, 201]
    assert finish(ann, secret) == Answer(201, {"email": ANN, "return_to": CHOICE})
    assert [finish(Client(usher.urls), link, "another long password").status for link in (secret, spare)] == [410, 410]
    assert counts(usher) == [count + 1 for count in before]
    key = ann.must("POST", "/billing/purchases", free)["key"]
    assert key in relay.text(ANN, 2)

    assert Client(usher.urls).call("POST", "/sign-up", {"email": ANN}) == unknown
    assert "already has an account" in relay.text(ANN, 3)
    usher.must("DELETE", f"/people/{ANN}")
    assert finish(Client(usher.urls), secret).status == 410
    assert_hidden(usher, secret, spare, key, PASSWORD)


def test_free_license_requires_a_confirmed_email_address(usher: OneNode, relay: Relay, free: Json) -> None:
    ann = usher.person(ANN, customer="EXAMPLE-1")
    assert ann.call("POST", "/billing/purchases", free).status == 403
    ann.must("POST", "/me/email-confirmation", {"return_to": CHOICE})
    link = {"secret": relay.secret(ANN, 1)}
    assert finish(Client(usher.urls), link["secret"], "another long password").status == 410
    assert ann.must("POST", "/me/confirm-email", link)["return_to"] == CHOICE
    ann.must("POST", "/billing/purchases", free)

    ann.must("PATCH", f"/people/{ANN}", {"email": "made-up@acme.example"})
    assert ann.call("POST", "/me/confirm-email", link).status == 409
    assert ann.call("POST", "/billing/purchases", free).status == 403


@pytest.mark.usefixtures("free")
def test_a_stranger_cannot_block_someones_sign_up_by_inviting_their_address(usher: OneNode, relay: Relay) -> None:
    eve = signed_up(usher, relay, EVE)
    invitation = invite(eve, ANN, "member")["link"]
    relay.text(ANN)
    ann = signed_up(usher, relay, ANN, 1)
    assert "Leave the team" in relay.text(ANN, 1)
    assert ann.must("GET", "/me")["customer"] != eve.must("GET", "/me")["customer"]
    assert eve.call("POST", "/setup", {"secret": invitation, "password": PASSWORD}).status == 410
    assert [mail["kind"] for mail in eve.must("GET", "/mails")["items"]] == ["invitation"]


def test_a_stranger_cannot_block_a_sign_up_by_disabling_or_reinviting_the_address(
    usher: OneNode, relay: Relay, free: Json
) -> None:
    usher.must("PATCH", "/mail/templates/invitation", {"enabled": False})
    eve, ann = signed_up(usher, relay, EVE), Client(usher.urls)

    def block() -> None:
        eve.must("PATCH", f"/people/{invite(eve, ANN, 'member')['id']}", {"disabled": True})

    block()
    signed_up(usher, relay, ANN)
    usher.must("DELETE", f"/people/{ANN}")
    block()
    ann.must("POST", "/sign-up", {"email": ANN})
    eve.must("DELETE", f"/people/{ANN}")
    block()
    assert finish(ann, relay.secret(ANN, 1)).status == 201
    ann.must("POST", "/billing/purchases", free)
    [kept] = eve.must("GET", "/people?role=member")["items"]
    assert kept["disabled"] and kept["email"].endswith(".invalid")


@pytest.mark.usefixtures("free")
def test_sign_up_does_not_replace_a_disabled_buyer_or_a_person_that_the_vendor_invited(
    usher: OneNode, relay: Relay
) -> None:
    usher.must("PATCH", "/mail/templates/invitation", {"enabled": False})
    usher.must("PATCH", "/customers/EXAMPLE-1", {"email": "it@acme.example"})
    invite(usher, ANN, "member-admin", customer="EXAMPLE-1")
    signed_up(usher, relay, EVE)
    usher.must("PATCH", f"/people/{EVE}", {"disabled": True})
    for email, nth in ((ANN, 0), (EVE, 1)):
        Client(usher.urls).must("POST", "/sign-up", {"email": email})
        assert "already has an account" in relay.text(email, nth)


@pytest.mark.usefixtures("free")
def test_sign_up_requests_are_rate_limited_per_email_and_per_ip_address(usher: OneNode) -> None:
    visitor = Client(usher.urls)
    statuses = [visitor.call("POST", "/sign-up", {"email": f"ann+{tag}@acme.example"}).status for tag in range(7)]
    assert (set(statuses[:3]), 429 in statuses) == ({202}, True)
    # The limit is per hour, and a new hour may have begun during the test.
    assert 3 <= len(usher.must("GET", "/mails")["items"]) <= 6
    statuses = [visitor.call("POST", "/sign-up", {"email": f"{nth}@acme.example"}).status for nth in range(25)]
    assert (set(statuses[:14]), 429 in statuses) == ({202}, True)
