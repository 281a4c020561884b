"""The state of a subscription is shown wherever its license is: in the API, on the command line and in the export."""

import csv
import io
import re
import subprocess
from datetime import UTC, datetime, timedelta
from pathlib import Path

from usher_kit import try_command, until

from .relay import Relay
from .servers import OneNode
from .stand_in import DAY, Json
from .vendor import Sale, Vendor, seconds


def run(usher: OneNode, *words: object) -> subprocess.CompletedProcess[str]:
    ran = try_command(
        usher.node.usher, *words, variables={"USHER_URL": usher.url, "USHER_TOKEN": usher.facts["admin_token"]}
    )
    assert ran.returncode == 0, ran.stderr
    return ran


def in_days(count: int) -> str:
    return (datetime.now(UTC) + timedelta(days=count)).date().isoformat()


def three_sales(vendor: Vendor) -> tuple[Sale, Sale, Sale]:
    """Creates three subscriptions: one renewing, one with a failed payment, one cancelled. Each license ends within 60
    days.
    """
    vendor.stripe.store.now -= 32 * DAY
    renewing, failed, cancelled = vendor.buy(), vendor.buy(vendor.admin()), vendor.buy()
    vendor.stripe.set_card(failed.subscription, works=False)
    vendor.stripe.advance(32 * DAY)
    vendor.stripe.cancel_in_portal(cancelled.subscription)
    vendor.settle()
    return renewing, failed, cancelled


def listed(usher: OneNode, query: str) -> set[str]:
    return {license["id"] for license in usher.must("GET", f"/licenses?{query}")["items"]}


def test_a_renewing_subscription_does_not_count_as_ending(vendor: Vendor, usher: OneNode) -> None:
    renewing, failed, cancelled = three_sales(vendor)
    states = [sale.terms()["billing"]["state"] for sale in (renewing, failed, cancelled)]
    assert states == ["renews", "payment_failed", "canceling"]
    assert seconds(renewing.terms()["billing"]["renews_at"]) == renewing.period_end()

    ending = usher.must("GET", "/summary")["ending"]
    assert (ending["days_60"], [each["id"] for each in ending["next"]]) == (2, [failed.license, cancelled.license])
    assert listed(usher, f"ends_by={in_days(60)}") == {failed.license, cancelled.license}
    assert listed(usher, "billing=payment_failed") == {failed.license}
    assert usher.call("GET", "/licenses?billing=late").status == 400
    assert vendor.admin().must("GET", "/licenses?billing=payment_failed")["items"] == []


def test_license_lists_and_totals_reflect_changes_of_a_subscription(vendor: Vendor, usher: OneNode) -> None:
    def seen() -> tuple[set[str], set[str], int]:
        ending = usher.must("GET", "/summary")["ending"]["days_60"]
        return listed(usher, "billing=renews"), listed(usher, f"ends_by={in_days(60)}"), ending

    sale, other = vendor.buy(), vendor.buy()
    assert seen() == ({sale.license, other.license}, set(), 0)
    vendor.stripe.cancel_in_portal(sale.subscription)
    vendor.settle()
    assert seen() == ({other.license}, {sale.license}, 1)
    # A failed payment changes the subscription, and not its license.
    assert listed(usher, "billing=payment_failed") == set()
    vendor.stripe.set_card(other.subscription, works=False)
    vendor.stripe.advance(32 * DAY)
    vendor.settle()
    assert listed(usher, "billing=payment_failed") == {other.license}


def test_license_manually_set_to_end_before_its_renewal_counts_as_ending(vendor: Vendor, usher: OneNode) -> None:
    def metric() -> str:
        return str(re.findall(r'usher_licenses_ending\{product="coditect"\} (\d+)', usher.node.metrics())[0])

    sale = vendor.buy()
    assert sale.post("extend", {"expires_at": in_days(5)}).body["billing"] == {"state": "other", "renews_at": None}
    assert (listed(usher, f"ends_by={in_days(30)}"), metric()) == ({sale.license}, "1")


def test_subscription_counts_as_renewing_while_its_renewal_invoice_is_a_draft(vendor: Vendor, usher: OneNode) -> None:
    vendor.stripe.store.now -= 29 * DAY
    sale = vendor.buy()
    due = sale.period_end()
    vendor.stripe.advance(due - vendor.stripe.store.now + 60)
    assert sale.period_end() > due
    assert seconds(sale.terms()["billing"]["renews_at"]) == due
    assert 'usher_licenses_ending{product="coditect"} 0' in usher.node.metrics()


def test_cli_shows_subscription_states_and_warns_when_extending_a_billed_license(
    vendor: Vendor, usher: OneNode
) -> None:
    renewing, failed, cancelled = three_sales(vendor)
    lines = {line.split()[0]: line for line in run(usher, "license", "list").stdout.splitlines()}
    for sale, words in (
        (renewing, f"renews {renewing.terms()['billing']['renews_at'][:10]}"),
        (failed, "payment failed"),
        (cancelled, f"cancelled, ends {cancelled.terms()['expires_at'][:10]}"),
    ):
        assert lines[sale.license].endswith(f"active ({words})")
        assert re.search(f"(?m)^billing +{words}$", run(usher, "license", "show", sale.license).stdout)

    def warns(sale: Sale) -> bool:
        return "Stripe sets its end again" in run(usher, "license", "extend", sale.license, "--until", "400d").stderr

    cancelled.at_stripe("DELETE")
    vendor.settle()
    assert (warns(failed), warns(cancelled)) == (True, False)


def test_license_export_has_dates_emails_and_billing_states_and_can_be_imported_again(
    vendor: Vendor, usher: OneNode, tmp_path: Path
) -> None:
    renewing, failed, _ = three_sales(vendor)
    usher.must("POST", f"/licenses/{failed.license}/extend", {"expires_at": "2099-06-30"})
    table = run(usher, "license", "list", "--csv").stdout
    rows = {row["Id"]: row for row in csv.DictReader(io.StringIO(table))}
    assert (rows[failed.license]["Ends"], rows[failed.license]["Billing"]) == (
        "2099-06-30T23:59:59.999Z",
        "payment_failed",
    )
    assert rows[renewing.license]["E-mail"] == "it@buyer0.example"
    assert seconds(rows[renewing.license]["Renews"]) == renewing.period_end()
    (tmp_path / "all.csv").write_text(table)
    assert '"licenses": 0' in run(usher, "import", tmp_path / "all.csv", "-o", "json").stdout


def test_audit_log_names_stripe_as_actor_only_for_its_own_changes(vendor: Vendor, usher: OneNode) -> None:
    def records() -> list[Json]:
        items = usher.must("GET", f"/audit?about={failed.license}&command=extend_license")["items"]
        return list(items) if len(items) == 2 else []

    _, failed, _ = three_sales(vendor)
    usher.must("POST", f"/licenses/{failed.license}/extend", {"expires_at": "2099-06-30"})
    vendor.stripe.set_card(failed.subscription, works=True)
    assert failed.post("billing/pay").status == 200
    by_person, by_stripe = until(records, "both changes of the end")
    assert (by_stripe["actor"], by_stripe["actor_name"]) == ("system", "Stripe")
    assert by_person["actor_name"] != "Stripe"


def test_one_public_url_setting_is_shared_by_mail_links_and_stripe(usher: OneNode, relay: Relay) -> None:
    usher.must("PATCH", "/billing/settings", {"return_url": "https://licenses.vendor.example"})
    assert usher.must("PUT", "/mail/settings", relay.settings())["links_to"] == "https://licenses.vendor.example"
    own = relay.settings() | {"public_url": "https://mail.vendor.example"}
    assert usher.must("PUT", "/mail/settings", own)["links_to"] == "https://mail.vendor.example"
