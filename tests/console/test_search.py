"""The search finds whatever was pasted."""

import re
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import parse_qs, urlsplit


def open_console(server, tab):
    tab.open_with_token(f"{server.url}/cluster", server.token)
    # The shortcuts are registered after the navigation appears.
    tab.wait_until_loaded()


def search_field(tab):
    return tab.page.get_by_role("textbox", name="Search")


def check_first_hit(tab, pasted, path):
    tab.page.keyboard.press("Control+k")
    search_field(tab).fill(pasted)
    # Press Enter at once, before the results arrive.
    tab.page.keyboard.press("Enter")
    tab.page.wait_for_url(lambda url: urlsplit(url).path == path)
    tab.dialog.wait_for(state="detached")


def test_the_search_finds_any_pasted_text_and_enter_opens_the_first_hit(server, tab):
    own = server.sell("Finder", "Findable Ltd", seats=1)
    license, customer = f"/licenses/{own['id']}", f"/customers/{own['customer']['id']}"
    # Without a digit, the last groups of a key are taken for a name.
    while not re.search(r"\d", own["license_key"][-11:]):
        own = server.must("POST", f"{license}/rotate-key", {})
    key = own["license_key"]
    server.must("PATCH", customer, {"email": "orders@findable.example", "reference": "CRM-F1"})
    server.person("finn@findable.example", "Finn Finder", "member", own["customer"]["id"])
    server.acquire(key, "find-laptop")
    refused = server.acquire(key, "later-pc001", refusal="SEAT_LIMIT_REACHED")
    server.must("POST", f"{license}/assign", {"email": "guest@elsewhere.example"})
    refusal_id = server.must("GET", f"/refusals?license={own['id']}")["items"][0]["id"]
    refusal = f"/refusals/{refusal_id}"

    open_console(server, tab)
    for pasted, path in [
        (key, license),
        (key.lower(), license),
        (f'"{key}"', license),
        (key[-11:], license),
        (own["key_hint"], license),
        (own["id"], license),
        ("Finn Finder <finn@findable.example>", customer),
        (f"My key is {key}.", license),
        (f"Refusal {refusal_id}, please help", refusal),
        (refused["explanation_url"], refusal),
        ("orders@findable.example", customer),
        ("crm-f1", customer),
        ("finn@findable.example", customer),
        ("guest@elsewhere.example", license),
        ("later-pc001", refusal),
        (own["plan"]["id"], f"/products/{own['product']['id']}"),
        ("find-laptop", "/seats"),
    ]:
        check_first_hit(tab, pasted, path)
    tab.row("find-laptop").wait_for()

    tab.page.keyboard.press("Control+k")
    search_field(tab).fill("finda")
    tab.button(re.compile("^Findable Ltd Customer")).wait_for()
    tab.check_accessibility()

    server.must("POST", f"{license}/rotate-key", {})
    search_field(tab).fill(key)
    tab.button(re.compile(f"Findable Ltd.* The key …{own['key_hint']} was replaced on")).wait_for()

    search_field(tab).fill("no such thing")
    tab.sees("Nothing found", "last 5 characters")

    tab.page.route(re.compile("api/v1/licenses"), lambda route: route.abort())
    search_field(tab).fill("findable")
    tab.sees("The search failed")


def test_a_key_in_a_pasted_sentence_appears_in_no_url(server, tab, open_tab):
    own = server.sell("Hush", "Hush Ltd", seats=1)
    key, hint = own["license_key"], own["key_hint"]
    mistyped = re.sub("-.", lambda start: "-3" if start[0] == "-2" else "-2", key, count=1)
    server.acquire(key, "hush-desk")
    server.person("boss@hush.example", "Boss", "member-admin", own["customer"]["id"])

    portal = open_tab()
    tab.open_with_token(server.url, server.token)
    portal.open_as(server.url, "boss@hush.example")
    urls = []
    for page in (tab.page, portal.page):
        page.on("request", lambda request: urls.append(request.url))

    for page, path, label, pasted, search in [
        (tab.page, "/licenses", "Customer, e-mail or key", f"My key is {key}.", own["id"]),
        (tab.page, "/licenses", "Customer, e-mail or key", f"{mistyped}.", hint),
        (tab.page, "/customers", "Name, e-mail or reference", key, hint),
        (tab.page, "/seats", "Computer, customer, product or key", f"{key}.", hint),
        (portal.page, "/portal/seats", "Computer, application or product", f"My key is {key}.", hint),
    ]:
        page.goto(server.url + path)
        page.get_by_label(label).fill(pasted)
        page.wait_for_url(re.compile("search="))
        # The router quotes a text that looks like a number.
        assert parse_qs(urlsplit(page.url).query)["search"][0].strip('"') == search, path
    portal.row("hush-desk").wait_for()

    tab.page.goto(f"{server.url}/usage")
    with tab.page.expect_request(lambda request: f"search={own['id']}" in request.url):
        tab.page.get_by_role("combobox", name="License").click()
        tab.page.keyboard.insert_text(f"My key is {key}.")
    tab.page.get_by_role("option", name="Hush Ltd").wait_for()

    assert [url for url in urls if key[-17:] in url] == []


def test_a_computer_is_found_after_many_other_refusals(server, tab):
    own = server.sell("Queue", "Queue Ltd", seats=1)
    server.acquire(own["license_key"], "holder")

    def refuse(hostname):
        server.acquire(own["license_key"], hostname, refusal="SEAT_LIMIT_REACHED")

    refuse("early-bird")
    refusal = server.must("GET", f"/refusals?license={own['id']}")["items"][0]
    # Create more refusals than fit on the largest page.
    with ThreadPoolExecutor(10) as pool:
        list(pool.map(refuse, (f"late-{number}" for number in range(210))))

    open_console(server, tab)
    check_first_hit(tab, "Early-Bird", f"/refusals/{refusal['id']}")
