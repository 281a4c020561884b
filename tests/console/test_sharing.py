"""Units, the queue and rules in the console and the portal."""

import re


def inspect(tab, name):
    tab.wait_until_loaded()
    tab.inspect(name)


def open_as_team_admin(server, tab, license):
    # Without a vendor's name, the buyers' pages show the name usher, which `inspect` reports.
    server.must("PUT", "/branding", {"name": "Hopper Software"})
    server.person("bea@acme.example", "Bea", "member-admin", license["customer"]["id"])
    tab.open_as(f"{server.url}/portal/licenses/{license['id']}", "bea@acme.example")


def start_job(server, license, user, cores):
    """Asks for cores, and agrees to wait for them. Returns the status of the answer."""
    machine = {"hardware_id": f"machine-{user}", "client": {"hostname": f"ws-{user}"}}
    request = {"license_key": license["license_key"], "use": {"cores": cores}, **machine}
    headers = {"usher_protocol": "2", "usher_wait": "true", "usher_user": user}
    return server.anonymous().call("POST", "/licenses/acquire", request, **headers).status


def test_an_admin_reserves_cores_for_a_group_tries_a_request_and_sees_the_queue(server, tab):
    license = server.sell("Solver", "Acme", seats=9, units={"cores": {"amount": 64}})
    open_as_team_admin(server, tab, license)

    tab.press("Add a group")
    tab.dialog.get_by_label("Name").fill("cfd")
    tab.dialog.get_by_placeholder("ann").fill("Ann")
    tab.page.keyboard.press("Enter")
    tab.confirm("Add the group")
    # A dialog keeps the rules that the page shows when it opens.
    tab.row(re.compile("^cfd")).wait_for()

    tab.press("Add a rule")
    amount = tab.dialog.get_by_label("How many")
    amount.fill("65")
    tab.dialog.get_by_label("Groups").press("ArrowDown")
    tab.page.get_by_role("option", name="cfd").click()
    amount.click()
    tab.press("Add the rule")
    tab.dialog.get_by_text("64").wait_for()
    amount.fill("16")
    inspect(tab, "rule-form")
    tab.confirm("Add the rule")
    tab.row(re.compile("Reserve 16 cores")).wait_for()

    tab.press("Add a rule")
    tab.pick("Effect", "Deny")
    tab.dialog.get_by_placeholder("wing-42").fill("<b>games</b>")
    tab.page.keyboard.press("Enter")
    tab.dialog.get_by_text("requests that do not state these facts").wait_for()
    tab.confirm("Add the rule")
    tab.press("Move rule 2 up")
    tab.row("1 Deny requests with cores Projects: <b>games</b>").wait_for()

    trial = tab.page.get_by_role("form", name="Try a request")
    trial.get_by_label("Use", exact=True).fill("cores=8")
    trial.get_by_label("System user").fill("ann")
    trial.get_by_role("button").click()
    trial.get_by_text(re.compile("Rule 1: Deny requests with cores.*does not state")).wait_for()
    tab.press("Remove rule 1")
    tab.confirm("Remove")
    trial.get_by_text("The rules allow it: it needs 8 cores").wait_for()
    trial.get_by_text("Rule 1: Reserve 16 cores").wait_for()

    assert start_job(server, license, "bob", 40) == 200
    assert start_job(server, license, "cy", 12) == 202
    for part in ("40 in use", "16 reserved", "8 free"):
        tab.refresh_until_visible(tab.page.get_by_role("region", name="cores").get_by_text(part))
    queue = tab.page.get_by_role("table", name="Queue")
    tab.refresh_until_visible(queue.get_by_role("row", name=re.compile("1 cy ws-cy 12 cores .* waits for cores")))
    tab.page.get_by_role("table", name="Who they wait for").get_by_role("row", name="bob ws-bob 40 cores").wait_for()
    inspect(tab, "portal-sharing")

    tab.press("Token for a scheduler")
    tab.press("Show the token")
    assert server.must("POST", "/licenses/free", {"token": tab.key(), "unit": "cores"})["free"] == 8


def test_an_admin_imports_an_options_file_for_a_license_with_many_units(server, tab):
    license = server.sell("Solver", "Acme", seats=9, units={f"kit.{number}": {"amount": 5} for number in range(500)})
    options = "\ufeffGROUP cfd ann\r\nRESERVE 2 Kit.499 GROUP cfd\r\nLINGER kit.1 <b>\r\n".encode("utf-16-le")
    open_as_team_admin(server, tab, license)

    tab.button("Import").click()
    file = {"name": "vendor.opt", "mimeType": "text/plain", "buffer": options}
    tab.dialog.locator("input[type=file]").set_input_files(file)
    tab.dialog.get_by_text("LINGER kit.1 <b>").wait_for()
    tab.press("Replace the rules")
    tab.dialog.get_by_text("accept that lines are left out").wait_for()
    tab.dialog.get_by_label("Leave out 1 line").check()
    inspect(tab, "rule-import")

    tab.confirm("Replace the rules")
    tab.sees("Every matching maximum and reservation applies")
    inspect(tab, "many-units")
    assert tab.text(re.compile("^Use of .* per day")).count() == 1

    tab.page.get_by_label("Find a unit").fill("499")
    tab.refresh_until_visible(tab.page.get_by_role("region", name="kit.499").get_by_text("2 reserved"))


def test_an_options_file_in_a_windows_code_page_asks_for_its_encoding(server, tab):
    license = server.sell("Solver", "Acme", seats=9, units={"cores": {"amount": 64}})
    options = "GROUP team иван ann\r\nINCLUDE cores GROUP team\r\n".encode("windows-1251")
    tab.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)

    tab.button("Import").click()
    file = {"name": "vendor.opt", "mimeType": "text/plain", "buffer": options}
    tab.dialog.locator("input[type=file]").set_input_files(file)
    tab.dialog.get_by_text("The file is not saved as UTF-8").wait_for()
    tab.dialog.get_by_label("Encoding").select_option("windows-1251")
    tab.dialog.get_by_text("and 1 group replace").wait_for()
    tab.confirm("Replace the rules")

    [group] = server.must("GET", f"/licenses/{license['id']}/rules")["groups"]
    assert "иван" in str(group)


def test_an_options_file_with_two_features_asks_which_one_is_the_seats(server, tab):
    license = server.sell("Studio", "Acme", seats=9)
    rules = f"/licenses/{license['id']}/rules"
    server.must("PUT", rules, {"rules": [{"effect": "deny", "match": {"system_users": ["gone"]}}]})
    tab.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)
    tab.button("Import").click()
    options = b"EXCLUDE addon USER jo\nEXCLUDE studio USER eve\n"
    tab.dialog.locator("input[type=file]").set_input_files(
        {"name": "a.opt", "mimeType": "text/plain", "buffer": options}
    )
    tab.pick("Which feature stands for the seats?", "studio")
    tab.sees(re.compile("Newly denied.*eve"), re.compile("Newly admitted.*gone"))
    inspect(tab, "seats-feature")

    tab.dialog.get_by_label("Leave out 1 line").check()
    tab.confirm("Replace the rules")
    assert [rule["match"] for rule in server.must("GET", rules)["rules"]] == [{"system_users": ["eve"]}]


def test_moving_a_deny_above_an_allow_first_names_who_is_locked_out(server, tab):
    license = server.sell("Studio", "Acme", seats=9)
    rules = f"/licenses/{license['id']}/rules"
    allow, deny = {"system_users": ["ann", "bob"]}, {"system_users": ["a*"]}
    server.must("PUT", rules, {"rules": [{"effect": "allow", "match": allow}, {"effect": "deny", "match": deny}]})
    tab.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)
    tab.press("Move rule 2 up")
    tab.sees(re.compile("Newly denied.*ann"))
    tab.confirm("Swap")
    assert [rule["effect"] for rule in server.must("GET", rules)["rules"]] == ["deny", "allow"]


def test_saving_a_rule_does_not_overwrite_the_change_of_another_admin(server, tab):
    license = server.sell("Studio", "Acme", seats=9)
    tab.open_with_token(f"{server.url}/licenses/{license['id']}", server.token)
    tab.press("More")
    tab.page.get_by_role("menuitem", name="Add a rule").click()
    tab.pick("Effect", "Maximum together")
    tab.dialog.get_by_label("How many").fill("3")
    tab.press("Add a group first")
    tab.dialog.get_by_label("Name").fill("cfd")
    tab.dialog.get_by_placeholder("ann").fill("ann")
    tab.press("Add the group")
    tab.dialog.get_by_label("Groups").wait_for()
    # The click turns this text into a tag, which adds a note above the button.
    tab.dialog.get_by_placeholder("lab-*").fill("lab-1")

    other_rules = [{"effect": "priority", "unit": "seats", "priority": 5, "match": {"hosts": ["ci-*"]}}]
    server.must("PUT", f"/licenses/{license['id']}/rules", {"rules": other_rules})
    tab.press("Add the rule")
    tab.sees("Another person has changed the rules")
    inspect(tab, "rule-conflict")
    assert server.must("GET", f"/licenses/{license['id']}/rules")["rules"] == other_rules
    tab.confirm("Add the rule")
    [other, own] = server.must("GET", f"/licenses/{license['id']}/rules")["rules"]
    assert ([other], own["count"], own["match"]) == (other_rules, 3, {"hosts": ["lab-1"]})

    # An edit is not applied to another rule that has taken its place.
    tab.press("Edit rule 2")
    server.must("PUT", f"/licenses/{license['id']}/rules", {"rules": [own, other]})
    tab.press("Save")
    tab.sees("was changed or moved")
    tab.confirm("Cancel")

    server.must("PUT", f"/licenses/{license['id']}/rules", {"rules": [own, other, {"effect": "allow"}]})
    tab.press("Show its rules")
    tab.sees("Rule 3: Allow requests", "ignores what is in use")
    inspect(tab, "rule-test")


def test_a_vendor_adds_units_to_a_plan_and_raises_them_for_one_license(server, tab):
    license = server.sell("Solver", "Acme", seats=9)
    product, plan = license["product"]["id"], license["plan"]["id"]
    tab.open_with_token(f"{server.url}/products/{product}?dialog=plan:{plan}", server.token)
    tab.press("Add a unit")
    tab.fill("Name of unit 1", "credits")
    tab.fill("Amount of unit 1", "500")
    tab.press("Add a counted feature")
    tab.fill("Name of feature 1", "credits")
    tab.fill("Cost of feature 1", "25")
    tab.pick("A request that names no units", "Takes a default use")
    tab.dialog.get_by_label("Default use").fill("solver=1")
    tab.press("Review changes")
    tab.dialog.get_by_text("each name once").first.wait_for()

    tab.fill("Name of feature 1", "solver")
    inspect(tab, "plan-units")
    tab.press("Review changes")
    tab.dialog.get_by_text("solver = 25 credits").wait_for()
    tab.confirm("Save these changes")

    tab.page.goto(f"{server.url}/licenses/{license['id']}")
    tab.button("Amounts").click()
    tab.dialog.get_by_label("credits").fill("800")
    tab.confirm("Save")
    tab.press("Add until a date")
    tab.dialog.get_by_label("How many").fill("200")
    tab.confirm("Add")
    tab.text("1,000 credits", exact=True).wait_for()
    tab.sees("names no units takes 1 solver")
    inspect(tab, "license-units")

    tab.button("End now 200 credits").click()
    tab.row("Amount of credits 1,000 800").wait_for()
    tab.confirm("End now")
    tab.text("800 credits", exact=True).wait_for()
