"""`usher billing self-test` passes against the Stripe stand-in, and fails when the stand-in behaves differently."""

import json
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest
from usher_kit import try_command

from .stand_in import Json, Refused, Stripe, invoices, payment_methods, subscriptions
from .stand_in.server import Request
from .stand_in.store import Store

SelfTest = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture
def self_test(binary: Path, tmp_path: Path, stripe: Stripe) -> SelfTest:
    def run(*options: str, key: str = stripe.key) -> subprocess.CompletedProcess[str]:
        (tmp_path / "key").write_text(key)
        where = [f"--api-key-file={tmp_path}/key", f"--stripe-url={stripe.url}"]
        return try_command(binary, "billing", "self-test", *where, *options)

    return run


def is_clean(stripe: Stripe) -> bool:
    left = [stripe.store.all(kind) for kind in ("customer", "subscription", "invoice", "test_helpers.test_clock")]
    return not any([*left, *(stripe.store.all(kind, active=True) for kind in ("price", "product"))])


def test_self_test_passes_and_removes_its_objects(stripe: Stripe, self_test: SelfTest) -> None:
    done = self_test("-o", "json")
    assert done.returncode == 0, done.stdout
    steps = {step["step"]: step["checked"] for step in json.loads(done.stdout)["steps"]}
    assert [name for name, count in steps.items() if not count] == ["set-up", "clean-up"] and len(steps) == 14
    assert is_clean(stripe) and stripe.store.all("price")


def test_self_test_refuses_a_live_stripe_key_before_any_call(stripe: Stripe, self_test: SelfTest) -> None:
    done = self_test(key="sk_live_example")
    assert (done.returncode, stripe.requests) == (64, []) and "test mode" in done.stderr


def test_self_test_reports_unexpected_stripe_behaviour(
    stripe: Stripe, self_test: SelfTest, monkeypatch: pytest.MonkeyPatch
) -> None:
    def cancel_after_a_refund(call: tuple[str, str, Json]) -> None:
        if call[1] == "/v1/refunds" and "amount" not in call[2] and not stripe.store.all("checkout.session"):
            stripe.store.all("subscription")[0]["status"] = "unpaid"

    monkeypatch.setattr(invoices, "HOUR", 1)
    stripe.after = cancel_after_a_refund
    done = self_test()
    shown = " ".join(done.stdout.split())
    assert done.returncode == 1 and "Stripe differs" in done.stderr
    assert 'renewal differs its invoice is a draft at first: expected "draft", found "paid"' in shown
    assert 'Stripe does not cancel because of it: expected "active", found "unpaid"' in shown
    assert "seat change ok" in shown and is_clean(stripe)


@pytest.mark.parametrize(
    ("ignored", "difference"),
    [
        (
            "proration_date",
            "backdated change differs only the added seat is charged, for the whole period: expected 1000",
        ),
        ("metadata.usher_paid", "waiting reduction differs the same call sets or removes metadata"),
        (
            "payment_settings.save_default_payment_method",
            "failed change differs the last card is the customer's default",
        ),
        ("payment_behavior", "failed change differs a declined change waits for its payment"),
    ],
)
def test_self_test_reports_a_parameter_that_has_no_effect(
    stripe: Stripe, self_test: SelfTest, ignored: str, difference: str
) -> None:
    stripe.before = lambda call: call.form.pop(ignored, None)
    done = self_test()
    assert done.returncode == 1 and difference in " ".join(done.stdout.split()) and is_clean(stripe)


def test_self_test_reports_other_prices_although_they_match_their_previews(
    stripe: Stripe, self_test: SelfTest, monkeypatch: pytest.MonkeyPatch
) -> None:
    def always_prorate(call: Request) -> None:
        if call.form.get("proration_behavior") == "none":
            del call.form["proration_behavior"]

    stripe.before = always_prorate
    monkeypatch.setattr(subscriptions, "_share_after", lambda *_: 0.5)
    shown = " ".join(self_test().stdout.split())
    for difference in ("added seats are charged", "no credit waits", "less the unused month", "less the unused year"):
        assert difference in shown


def test_self_test_reports_retries_that_keep_the_old_card(
    stripe: Stripe, self_test: SelfTest, monkeypatch: pytest.MonkeyPatch
) -> None:
    def card(store: Store, subscription: Json) -> Json | None:
        is_retry = subscription["status"] == "past_due"
        return store.all("payment_method", _behaviour="declined")[0] if is_retry else documented(store, subscription)

    documented = payment_methods.of_subscription
    monkeypatch.setattr(payment_methods, "of_subscription", card)
    shown = " ".join(self_test().stdout.split())
    assert 'retry charges the new card: expected "paid", found "open"' in shown and shown.count("differs") == 1


def test_self_test_cleans_up_after_a_refused_call(stripe: Stripe, self_test: SelfTest) -> None:
    def refuse(call: tuple[str, str, Json]) -> None:
        if call[1] == "/v1/invoices/create_preview":
            raise Refused("Received unknown parameter: subscription_details")

    stripe.before = refuse
    done = self_test()
    assert done.returncode == 1 and "unknown parameter" in done.stdout and "refund" not in done.stdout
    assert is_clean(stripe)
