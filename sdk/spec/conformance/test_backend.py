"""A vendor's backend verifies tokens: with an SDK, and with the manual's recipe for a JOSE library."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Iterator
from typing import Any

import pytest
import usher_client
from usher_client.testing._vendor import Key
from usher_kit import Json, manual

from .machine import DAY, HOUR, Machine
from .program import Sdk
from .vendor import Vendor

pytestmark = pytest.mark.backend

SESSION, SESSION_2, PERMIT = "usher-session+jwt", "usher-session-2+jwt", "usher-permit+jwt"
ROOT, NEXT_ROOT, OWN, NEXT, SITE, STOLEN = (Key() for _ in range(6))
ROOTS = {"keys": [{**key.jwk, "kid": key.kid} for key in (ROOT, NEXT_ROOT)], "withdrawn": [STOLEN.kid]}
EXPECTED = {"cluster": "clu_own", "root": json.dumps(ROOTS), "product": "studio"}
NOW = int(time.time())
SHARED: Json = {"iss": "clu_own", "aud": "studio", "lic": "lic_1", "cus": "cus_1", "plan": "pro", "seq": 1}
SHARED |= {"iat": NOW - 2 * HOUR, "exp": NOW + DAY, "ent": {"gpu": True, "sync": 0}}
OF_SESSION = {"sid": "ses_1", "gex": NOW + 2 * DAY, "off": "lenient", "hb": 300, "fph": OWN.kid}
OF_PERMIT = {"act": "act_1", "since": 1, "chk": DAY, "hw": ["", "", ""], "mac": "0" * 32}
PAST = NOW - HOUR


def signed(key: Key, typ: str, claims: Json) -> str:
    return key.sign(typ, {name: value for name, value in claims.items() if value is not None})


def certificate(key: Key = OWN, by: Key = ROOT, typ: str = "usher-issuer+jwt", **changes: object) -> str:
    claims = {"iss": by.kid, "sub": "clu_own", "iat": 1, "exp": NOW + 9 * DAY, "key": key.jwk, "path": 1}
    return signed(by, typ, claims | changes)


def token(typ: str = SESSION, key: Key = OWN, **changes: object) -> str:
    return signed(key, typ, SHARED | (OF_PERMIT if typ == PERMIT else OF_SESSION) | changes)


CHAIN = [certificate()]
ENDLESS = [certificate(typ="usher-endless+jwt", exp=None, path=None, products=["studio"])]
OF_SITE = [*CHAIN, certificate(SITE, OWN, sub="clu_site", path=0)]
# A site chooses the id in its request for a grant.
OF_NAMESAKE = [*CHAIN, certificate(SITE, OWN, path=0)]
OF_OTHER_CLUSTER = [certificate(NEXT, sub="clu_other")]
CHANGED = ".".join([*token(lic="lic_2").split(".")[:2], token().split(".")[2]])
INVALID, NO_SITES = "SIGNATURE_INVALID", "set cluster to the site's public key"

ACCEPTED = {
    "a session token": (token(), CHAIN),
    "a session token 2": (token(SESSION_2, end=PAST), CHAIN),
    "a permit": (token(PERMIT), CHAIN),
    "an endless permit": (token(PERMIT, exp=None), ENDLESS),
    "another signing key": (token(key=NEXT), [certificate(NEXT)]),
    "another root key": (token(), [certificate(by=NEXT_ROOT)]),
}
# The token, the chain, the error's code, and words of its message.
REFUSED: dict[str, tuple[object, object, str, str]] = {
    "changed claims": (CHANGED, CHAIN, INVALID, "forged"),
    "an uncertified key": (token(key=SITE), CHAIN, INVALID, SITE.kid),
    "a foreign root": (token(), [certificate(by=SITE)], INVALID, "roots"),
    "a withdrawn key": (token(key=STOLEN), [certificate(STOLEN)], INVALID, "withdrawn"),
    "a site": (token(key=SITE, iss="clu_site"), OF_SITE, INVALID, NO_SITES),
    "a site with the vendor's id": (token(key=SITE), OF_NAMESAKE, INVALID, NO_SITES),
    "the permit of such a site": (token(PERMIT, SITE), OF_NAMESAKE, INVALID, NO_SITES),
    "a site that omits a certificate": (token(key=SITE), OF_NAMESAKE[1:], INVALID, "roots"),
    "another cluster": (token(key=NEXT, iss="clu_other"), OF_OTHER_CLUSTER, INVALID, "clu_other, not from clu_own"),
    "another cluster that names this one": (token(key=NEXT), OF_OTHER_CLUSTER, INVALID, "clu_other"),
    "another product": (token(aud="paint"), CHAIN, "WRONG_PRODUCT", "paint, not for studio"),
    "another product's permit": (token(PERMIT, aud="paint"), CHAIN, "WRONG_PRODUCT", "paint, not for studio"),
    "an uncertified product": (token(), [certificate(products=["paint"])], INVALID, "studio"),
    "a token in its grace": (token(exp=PAST), CHAIN, "SESSION_EXPIRED", "expired at"),
    "an expired permit": (token(PERMIT, exp=PAST, end=NOW + DAY), CHAIN, "PERMIT_EXPIRED", "expired at"),
    "an ended trial": (token(PERMIT, exp=PAST, end=PAST, trial=True), CHAIN, "LICENSE_EXPIRED", "ended at"),
    "an expired certificate": (token(exp=PAST, gex=PAST), [certificate(exp=PAST)], INVALID, "has expired"),
    "no end without an endless certificate": (token(PERMIT, exp=None), CHAIN, INVALID, "exp"),
    "a session below an endless certificate": (token(), ENDLESS, INVALID, "typ"),
    "a grant": (token("usher-grant+jwt"), CHAIN, INVALID, "typ"),
    "a user token": (token("usher-user+jwt"), CHAIN, INVALID, "typ"),
    "a certificate": (OF_SITE[1], CHAIN, INVALID, "typ"),
    "garbage": ("Bearer \0 ö", CHAIN, INVALID, "three parts"),
    "an oversize token": (token(SESSION_2, ent={"a": "x" * 100_000}), CHAIN, INVALID, "bytes"),
    "an oversize chain": (token(), CHAIN * 500, INVALID, "more than one"),
    "no chain": (token(), [], INVALID, "empty"),
    "no token": (None, CHAIN, INVALID, "token"),
    "a chain that is a text": (token(), CHAIN[0], INVALID, "chain"),
    "a chain of numbers": (token(), [7], INVALID, "chain"),
}

# A backend at a site names the site by its public key.
SITE_KEY = SITE.jwk["x"]
OF_SITE_NAMESAKE = [*CHAIN, certificate(NEXT, OWN, sub="clu_site", path=0)]
OTHER_KEY = f"not signed by the key {SITE_KEY}"


def of_site(typ: str = SESSION, key: Key = SITE, **changes: object) -> str:
    return token(typ, key, iss="clu_site", **changes)


ACCEPTED_AT_SITE = {
    "a session token": (of_site(), OF_SITE),
    "a session token 2": (of_site(SESSION_2), OF_SITE),
    "a permit": (of_site(PERMIT), OF_SITE),
    "a grant of another issuer": (of_site(), [certificate(NEXT), certificate(SITE, NEXT, sub="clu_site", path=0)]),
}
REFUSED_AT_SITE: dict[str, tuple[object, object, str, str]] = {
    "a site with this site's id": (of_site(key=NEXT), OF_SITE_NAMESAKE, INVALID, OTHER_KEY),
    "the permit of such a site": (of_site(PERMIT, NEXT), OF_SITE_NAMESAKE, INVALID, OTHER_KEY),
    "such a site with this site's chain": (of_site(key=NEXT), OF_SITE, INVALID, NEXT.kid),
    "the vendor": (token(), CHAIN, INVALID, OTHER_KEY),
    "the vendor's endless permit": (token(PERMIT, exp=None), ENDLESS, INVALID, OTHER_KEY),
    "a site that certifies itself": (of_site(), [*CHAIN, certificate(SITE, SITE, sub="clu_site")], INVALID, SITE.kid),
    "an issuer that may not certify sites": (of_site(), [certificate(path=0), OF_SITE[1]], INVALID, "chain[0]"),
    "an ended grant": (
        of_site(exp=PAST, gex=PAST),
        [*CHAIN, certificate(SITE, OWN, sub="clu_site", path=0, exp=PAST)],
        INVALID,
        "has expired",
    ),
    "another product": (of_site(aud="paint"), OF_SITE, "WRONG_PRODUCT", "paint, not for studio"),
    "an expired token": (of_site(exp=PAST), OF_SITE, "SESSION_EXPIRED", "expired at"),
    "an oversize chain": (of_site(), OF_SITE * 250, INVALID, "chain[0]"),
}
# The value of `cluster`, and what such a backend accepts and refuses.
BACKENDS = {"clu_own": (ACCEPTED, REFUSED), SITE_KEY: (ACCEPTED_AT_SITE, REFUSED_AT_SITE)}
each_backend = pytest.mark.parametrize("cluster", BACKENDS, ids=["vendor", "site"])

Verify = Callable[..., Json]


@pytest.fixture
def verify(sdk: Sdk, machine: Machine) -> Verify:
    program = machine.run(sdk, real_time=True)

    def ask(token: object, chain: object, expected: Json = EXPECTED, **more: object) -> Json:
        return program.ask("verify-token", json.dumps({"token": token, "chain": chain, **expected, **more}))

    return ask


def run_example(number: int, cluster: str = "", **names: Any) -> Json:
    exec(manual.fill(manual.blocks("docs/integrate/backend.md", "python")[number].text, {"clu_…": cluster}), names)
    return names


def test_a_backend_gets_the_claims(verify: Verify) -> None:
    claims: Json = {"license": "lic_1", "customer": "cus_1", "product": "studio", "plan": "pro", "allowed": ["gpu"]}
    claims |= {"entitlements": SHARED["ent"], "issued_at": SHARED["iat"], "expires_at": SHARED["exp"]}
    of_session = {"session": "ses_1", "activation": None, "trial": False, "units": {"cores": 8}}
    of_trial: Json = {"session": None, "activation": "act_1", "trial": True, "units": {}}
    assert verify(token(SESSION_2, use={"cores": 8}), CHAIN) == claims | of_session
    assert verify(token(PERMIT, trial=True), CHAIN) == claims | of_trial
    assert verify(token(PERMIT, exp=None), ENDLESS)["expires_at"] is None


@each_backend
def test_a_backend_accepts_only_its_cluster_and_names_the_cause(verify: Verify, cluster: str) -> None:
    accepted, refused = BACKENDS[cluster]
    for name, sent in accepted.items():
        assert "error" not in verify(*sent, cluster=cluster), name
    for name, (text, chain, code, words) in refused.items():
        error = verify(text, chain, cluster=cluster).get("error", {})
        assert (error.get("code"), words in error.get("message", "")) == (code, True), f"{name}: {error}"


def test_only_its_public_key_names_a_site(verify: Verify) -> None:
    assert verify(of_site(), OF_SITE, cluster=f' "{SITE_KEY}"\n')["license"] == "lic_1"
    assert NO_SITES in verify(of_site(), OF_SITE, cluster="clu_site")["error"]["message"]
    assert verify(token(key=SITE), OF_NAMESAKE, cluster=OWN.jwk["x"])["error"]["code"] == INVALID
    for mistake in (SITE_KEY[:-1], "A" * 43, "ö" * 43):
        error = verify(of_site(), OF_SITE, cluster=mistake)["error"]
        assert (error["code"], "`usher key show`" in error["message"]) == ("CONFIGURATION", True), error


def test_a_backend_may_accept_the_grace(verify: Verify) -> None:
    assert verify(token(exp=PAST), CHAIN, grace=True)["expires_at"] == OF_SESSION["gex"]
    assert verify(token(exp=PAST, gex=PAST), CHAIN, grace=True)["error"]["code"] == "SESSION_EXPIRED"
    assert verify(token(PERMIT, exp=PAST), CHAIN, grace=True)["error"]["code"] == "PERMIT_EXPIRED"


def test_a_backend_must_name_its_cluster_root_and_product(verify: Verify) -> None:
    for name in EXPECTED:
        error = verify(token(), CHAIN, EXPECTED | {name: ""})["error"]
        assert (error["code"], name in error["message"]) == ("CONFIGURATION", True), error


@each_backend
def test_the_recipe_decides_like_the_sdks(cluster: str) -> None:
    recipe, (accepted, refused) = run_example(1)["verify"], BACKENDS[cluster]
    for name, sent in accepted.items():
        assert recipe(*sent, ROOTS, cluster, "studio")["lic"] == "lic_1", name
    wrongly_accepted = []
    for name, (text, chain, *_) in refused.items():
        try:
            recipe(text, chain, ROOTS, cluster, "studio")
        except Exception:
            continue
        wrongly_accepted.append(name)
    assert wrongly_accepted == []


def real_seats(machine: Machine, vendor: Vendor) -> Iterator[tuple[str, Json]]:
    """Sets the machine up for each kind of license in turn. Yields the kind, and further arguments of `seat()`."""
    gpu, cluster = ("--entitlement", "gpu"), vendor.cluster
    vendor.sell(machine, *gpu)
    yield "floating", {}
    vendor.sell(machine, *gpu, "--unit", "cores=64")
    yield "units", {"use": {"cores": 8}}
    sold = vendor.sell(machine, *gpu, "--holder", "named-user")
    email = f"{sold['id']}@example.com"
    person = cluster.invite(email, "a long password of the case", name="Ann", role="member", customer="conformance")
    cluster.command("license", "assign", sold["id"], email)
    yield "named", {"jwt_token": person.must("POST", "/me/user-tokens", {})["token"]}
    terms = (*gpu, "--allow-chosen-fingerprints")
    vendor.sell(machine, *terms, "--seat", "activation")
    yield "activation", {}
    vendor.sell(machine, *terms, "--trial", "14d")
    yield "trial", {}
    sold = vendor.sell(machine, *gpu, "--borrow-days", "7")
    options: Json = machine.options
    borrowing, request, file = usher_client.Borrowing(**options), machine.folder / "request", machine.folder / "loan"
    request.write_text(borrowing.request())
    cluster.command("license", "borrow", sold["id"], "--request", request, "--until", "2d", "--out", file)
    borrowing.import_file(file)
    yield "loan", {}


def test_the_tokens_of_a_real_cluster_verify(
    verify: Verify, machine: Machine, vendor: Vendor, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("USHER_STATE_DIR", str(machine.folder / "default"))
    monkeypatch.setenv("USHER_SYSTEM_DIR", str(machine.folder / "system"))
    file, recipe = vendor.cluster.command("product", "file", "conformance"), run_example(1)["verify"]
    cluster = vendor.cluster.command("key", "show", "--data", vendor.cluster.nodes[0].data)["cluster"]
    for kind, more in real_seats(machine, vendor):
        options: Json = machine.options | more
        with usher_client.seat(**options) as seat:
            assert seat.license
            claims = verify(seat.token, seat.chain, {"cluster": cluster, "product_file": json.dumps(file)})
            assert (claims.get("license"), claims.get("allowed", [])[:1]) == (seat.license.id, ["gpu"]), (kind, claims)
            assert (claims["trial"], claims["units"]) == (kind == "trial", more.get("use", {}))
            assert (claims["activation"] is None) == (kind not in ("activation", "trial"))
            assert recipe(seat.token, seat.chain, file["root"], cluster, "conformance")["lic"] == seat.license.id
            example = run_example(0, cluster, token=seat.token, chain=seat.chain, PRODUCT_FILE=json.dumps(file))
            assert example["claims"].allows("gpu")
