"""A vendor and a site exchange files through their consoles."""

import re
from datetime import UTC, datetime

import pytest
from playwright.sync_api import expect
from usher_kit import Failed, Node, until
from usher_kit.browser import PHONE


def run(node, line, *more):
    return node.command(*line.split(), *more)


def start_site(site):
    """A site without a grant is never ready, so this waits for the API instead."""
    site.spawn()
    site.client(site.environment["USHER_TOKEN"]).must("GET", "/grant")


@pytest.fixture
def vendor(binary, tmp_path):
    """A vendor that may issue grants, and has sold one license."""
    with Node(binary, tmp_path / "vendor", tls=False) as node:
        node.init()
        run(node, "key certify --root-key data/vendor-root.key.json --data data --sites --out certificate")
        run(node, "key install certificate")
        node.start()
        run(node, "product create cad --name CAD")
        run(node, "plan create cad pro --name Pro --seats 10 --overage-max 2 --unit cores=64")
        run(node, "customer create Acme --reference acme")
        run(node, "license create --plan pro --customer acme --expires 12d")
        yield node


@pytest.fixture
def site(binary, tmp_path, vendor):
    """A site with backups and without a grant."""
    with Node(binary, tmp_path / "site", tls=False) as node:
        node.init("--root", vendor.data / "vendor-root.json")
        recovery_key = run(node, "backup key --out recovery.key")["recovery_key"]
        node.set(backup__recovery_key=recovery_key, backup__destination=node.home / "backups")
        start_site(node)
        yield node


def restore_after_a_renewal(vendor, site):
    """Restores a copy of the site, while the original goes on and renews. The copy then runs in its place."""
    # The first call may wait for an earlier, scheduled backup.
    run(site, "backup create")
    run(site, "backup create")
    site.kill()
    original, restored = site.data, site.home / "restored"
    site.set(node__data_dir=restored)
    run(site, "backup restore --key-file recovery.key --now", datetime.now(UTC).isoformat(timespec="milliseconds"))
    restored_by = datetime.now(UTC)
    site.set(node__data_dir=original)
    start_site(site)
    until(lambda: datetime.fromisoformat(run(site, "grant renew")["request"]["at"]) > restored_by)
    issue_grant(vendor, site)
    site.kill()
    site.set(node__data_dir=restored)
    start_site(site)


def issue_grant(vendor, site, *licenses):
    """Issues a grant on the command line, and returns its file."""
    request, grant = site.home / "request", vendor.home / "grant"
    run(site, "grant request --out", request)
    run(vendor, "grant issue", request, "--out", grant, *(f"--license={license['id']}" for license in licenses))
    return grant


def open_console(tab, node, path):
    tab.open_with_token(node.url + path, node.environment["USHER_TOKEN"])


def save(tab, button):
    """Presses a button, and returns the file that the page saves."""
    with tab.page.expect_download() as download:
        tab.press(button)
    return download.value.path()


def choose(tab, file):
    tab.dialog.locator("input[type=file]").set_input_files(file)


def inspect(tab, name, text):
    tab.sees(text)
    tab.wait_until_loaded()
    tab.inspect(name)


def test_key_of_a_batch_counts_as_used_once_it_is_granted_to_a_site(vendor, site):
    owner = vendor.client(vendor.environment["USHER_TOKEN"])
    keys = {}
    for name, redeemable in [("open", True), ("team", False)]:
        wanted = {"name": name, "plan": "pro", "customer": "acme", "count": 2, "redeemable": redeemable}
        owner.must("POST", "/batches", wanted)
        keys[name] = {"id": owner.must("POST", f"/batches/{name}/keys")["keys"][0]["license_id"]}

    def seats():
        return owner.must("GET", "/summary")["products"][0]["limit"]

    before = seats()
    with pytest.raises(Failed, match="is redeemable"):
        issue_grant(vendor, site, keys["open"])
    (site.home / "request").unlink()
    issue_grant(vendor, site, keys["team"])
    assert owner.must("POST", "/batches/team/suspend")["changed"] == 1
    assert owner.must("GET", "/batches/team")["counts"] == {"unused": 0, "used": 1, "redeemed": 0, "suspended": 1}
    assert seats() == 2 * before


def test_a_site_gets_a_grant_reports_its_usage_and_is_renewed_with_one_click_after_a_restore(vendor, site, open_tab):
    at_site, at_vendor = open_tab(), open_tab()
    open_console(at_site, site, "/sites")
    open_console(at_vendor, vendor, "/sites")
    request = save(at_site, "Request grant")

    at_vendor.press("Issue grant")
    choose(at_vendor, request)
    at_vendor.sees("Confirm the site's id")
    self_renewal = at_vendor.page.get_by_label("The site may fetch renewals")
    self_renewal.check()
    at_vendor.pick("Licenses", "Acme")
    at_vendor.heading("Issue a grant").click()
    inspect(at_vendor, "issue", "cannot be revoked")
    grant = save(at_vendor, "Issue and save")

    at_site.press("Install grant")
    dialog, install = at_site.dialog, at_site.button("Install", exact=True)
    choose(at_site, request)
    dialog.get_by_text("not a grant file").wait_for()
    expect(install).to_be_disabled()
    choose(at_site, grant)
    dialog.get_by_role("row", name="CAD Pro 10 2").wait_for()
    dialog.get_by_text("CAD Pro has 64 cores").wait_for()
    inspect(at_site, "install", "Granted to")
    assert run(site, "grant status")["grant"] is None
    at_site.confirm("Install")

    at_site.press("Install grant")
    choose(at_site, grant)
    dialog.get_by_text("serial 1 is installed").wait_for()
    expect(install).to_be_disabled()
    at_site.confirm("Cancel")

    successor = run(vendor, "key root create --out successor --after data/vendor-root.json")
    at_site.press("Add root key")
    choose(at_site, vendor.home / successor["root_file"])
    at_site.confirm("Add")
    at_site.sees("trusts 2 root keys")

    at_site.press("New pool")
    dialog.get_by_label("Name").fill("Engineering")
    dialog.get_by_label("Seats").clear()
    at_site.press("Create pool")
    dialog.get_by_text("Enter the number of seats").wait_for()
    dialog.get_by_label("Seats").fill("13")
    at_site.press("Create pool")
    dialog.get_by_text("can have at most 12").wait_for()
    dialog.get_by_label("Seats").fill("6")
    dialog.get_by_label("Amount of cores").fill("65")
    at_site.press("Create pool")
    dialog.get_by_text("can have at most 64").wait_for()
    dialog.get_by_label("Amount of cores").fill("48")
    at_site.press("Create pool")
    at_site.press("I have saved it")
    at_site.page.get_by_role("cell", name="0 of 48").wait_for()
    inspect(at_site, "site", "0 of 6")

    # A site is not offered what it would refuse.
    [pool] = run(site, "license list")["items"]
    at_site.page.goto(f"{site.url}/licenses/{pool['id']}")
    at_site.button("Amounts").wait_for()
    expect(at_site.button("Further unit")).to_have_count(0)
    at_site.press("Extend")
    dialog.get_by_label("Last day").fill("2099-01-31")
    at_site.sees("cannot end after the grant")
    expect(dialog.get_by_role("radio")).to_have_count(0)
    at_site.confirm("Cancel")

    at_site.link("Overview", exact=True).click()
    expect(at_site.page.get_by_role("table", name="Pools")).to_contain_text("Engineering")
    inspect(at_site, "site-overview", "grant expires within 14 days")
    expect(at_site.main).not_to_contain_text(re.compile("sale|Money|By product"))
    at_site.follow("Manage pools")

    at_site.press("Usage report")
    dialog.get_by_label("First day").fill("2020-01-01")
    inspect(at_site, "long-period", "at most 366 days")
    dialog.get_by_label("Last day").fill("2020-01-31")
    inspect(at_site, "usage", "Seats over")
    usage = save(at_site, "Save file")

    at_vendor.press("Import usage")
    choose(at_vendor, usage)
    at_vendor.press("Import")
    at_vendor.press("Done")
    [issued] = run(vendor, "grant list")["items"]
    assert (issued["usage"]["from"], issued["usage"]["to"]) == ("2020-01-01T00:00:00.000Z", "2020-01-31T23:59:59.000Z")
    assert issued["self_renewal"] is True

    # The vendor does not know when the site refused a seat.
    [granted] = (license for license in run(vendor, "license list")["items"] if license.get("at_site"))
    at_vendor.page.goto(f"{vendor.url}/usage?license={granted['id']}")
    at_vendor.sees("Usage by hour of the week")
    expect(at_vendor.page.get_by_text("With more seats")).to_have_count(0)
    at_vendor.page.goto(f"{vendor.url}/sites")

    restore_after_a_renewal(vendor, site)
    at_site.page.goto(f"{site.url}/products")
    at_site.sees("grant expires within 14 days")
    at_site.link("Sites").click()
    renewal = save(at_site, "Request renewal")

    at_vendor.press("Issue grant")
    choose(at_vendor, renewal)
    inspect(at_vendor, "restored", "The site was restored")
    expect(self_renewal).to_be_checked()
    at_vendor.press("Issue and save")
    at_vendor.dialog.get_by_text("Ask the customer").wait_for()
    at_vendor.confirm("Cancel")
    inspect(at_vendor, "vendor", "A renewal for Acme was refused")

    assert run(site, "grant install", save(at_vendor, "Allow and renew"))["grant"]["serial"] == 3
    at_vendor.text("A renewal for Acme was refused").wait_for(state="detached")
    with at_vendor.page.expect_download() as evidence:
        at_vendor.button("refused as restored").click()
    assert evidence.value.path().read_text().strip() == renewal.read_text().strip()

    at_vendor.press("Remove")
    at_vendor.confirm("Remove")
    at_vendor.sees("No sites yet")


def test_both_sides_see_what_a_grant_drops_before_they_act(vendor, site, open_tab):
    run(site, "grant install", issue_grant(vendor, site, *run(vendor, "license list")["items"]))
    run(site, "grant pool Engineering --plan cad:pro --seats 2 --unit cores=8")
    run(vendor, "plan create cad solo --name Solo --seats 1")
    run(vendor, "license create --plan solo --customer acme")
    at_site, at_vendor = open_tab(), open_tab()
    open_console(at_site, site, "/sites")
    open_console(at_vendor, vendor, "/sites")

    at_vendor.press("Issue grant")
    choose(at_vendor, save(at_site, "Request renewal"))
    at_vendor.pick("Licenses", "Solo")
    at_vendor.heading("Issue a grant").click()
    at_vendor.sees("What changes")
    expect(at_vendor.text("What is lost")).to_have_count(0)
    at_vendor.dialog.get_by_label("Drop the site's other licenses").check()
    inspect(at_vendor, "drop", "What is lost")
    grant = save(at_vendor, "Issue and save")

    at_site.press("Install grant")
    choose(at_site, grant)
    at_site.dialog.get_by_text("Engineering").wait_for()
    at_site.confirm("Install")
    inspect(at_site, "suspended", "These pools are suspended")

    at_vendor.button("Free …").click()
    at_vendor.confirm("Free")
    expect(at_vendor.button("Free …")).to_have_count(0)


def test_a_vendor_sees_each_license_that_differs_from_its_grant(vendor, site, open_tab):
    run(vendor, "plan create cad solo --name Solo --seats 1")
    run(vendor, "plan create cad team --name Team --seats 5")
    plans = ("solo", "team")
    issue_grant(vendor, site, *(run(vendor, f"license create --plan {plan} --customer acme") for plan in plans))
    for plan in plans:
        run(vendor, f"plan update cad:{plan} --offline-start")

    tab = open_tab(viewport=PHONE)
    open_console(tab, vendor, "/sites")
    inspect(tab, "notices", "About the grant of Acme")
    assert tab.page.get_by_role("listitem").filter(has_text="differs from the last grant").count() == 2
    solo, team = tab.link("CAD Solo"), tab.link("CAD Team")
    assert solo.bounding_box()["y"] != team.bounding_box()["y"], "each license has its own line"


def test_raising_a_pool_warns_that_another_pool_still_uses_the_units(vendor, site, tab):
    run(site, "grant install", issue_grant(vendor, site, *run(vendor, "license list")["items"]))
    busy = run(site, "grant pool Busy --plan cad:pro --seats 2 --unit cores=32")
    raised = run(site, "grant pool Raised --plan cad:pro --seats 2 --unit cores=32")
    request = {"license_key": busy["license_key"], "hardware_id": "machine-of-ann", "use": {"cores": 32}}
    assert site.client().call("POST", "/licenses/acquire", request, usher_protocol="2").status == 200
    run(site, f"license units {busy['id']} --set cores=24")
    run(site, f"license units {raised['id']} --set cores=40")

    open_console(tab, site, f"/licenses/{raised['id']}")
    inspect(tab, "raised", "still use 8 of this pool's 40 cores")


def test_site_has_one_chargeback_and_a_pool_shows_its_overage(vendor, site, tab):
    run(site, "grant install", issue_grant(vendor, site, *run(vendor, "license list")["items"]))
    pools = [run(site, f"grant pool {name} --plan cad:pro --seats 6 --unit cores=8") for name in ("Design", "Lab")]
    for pool, user in zip(pools, ("ann", "rob"), strict=True):
        body = {"license_key": pool["license_key"], "hardware_id": f"machine-of-{user}", "use": {"cores": 1}}
        site.client().must("POST", "/licenses/acquire", body, usher_protocol="2", usher_user=user)
    open_console(tab, site, "/sites")
    expect(tab.page.get_by_role("table", name="Chargeback").get_by_role("row", name="rob")).to_contain_text("Lab")
    assert re.match(r"month,pool,plan,user,.*\n.*,Design,cad:pro,ann,1,", save(tab, "Chargeback as CSV").read_text())
    tab.page.get_by_role("link", name="Lab", exact=True).click()
    tab.sees("12 seats together, and 10 were bought")
    tab.sees("the end of the site's grant")
