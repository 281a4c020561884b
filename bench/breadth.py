"""Measures the features of 0.6.0 through each interface, on a small and a large input.

.venv/bin/python bench/breadth.py USHER [--sizes N N] [--only NAME]

Ten times the data may cost a page or a single call twice the processor time, and a call about all of the data twelve
times. A customer may hold the ledger for 10 ms. The column `hold` is a lower bound, from the node's histogram.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import statistics
import time
from collections.abc import Callable, Generator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any, NamedTuple

import stalls
import usher_client
from harness import arguments_of, node_on_disk, sell, table, tell
from usher_kit import Client, Failed, Json, Node, try_command, until

# A case runs `REPEATS` times or for `SECONDS`, but at least twice, because the first call may build an index.
REPEATS, SECONDS = 7, 0.5
AN_HOUR = {"ttl_seconds": 3_600, "heartbeat_seconds": 3_000}
METERS = {f"meter{number}": {"allowance": 10**6, "period": "month"} for number in range(8)}

Action = Callable[[], Any]
Cases = Generator["Case", None, None]


class Case(NamedTuple):
    feature: str
    interface: str
    node: Node
    action: Action
    # Runs before each repetition, and is not measured.
    prepare: Action = lambda: None
    repeats: int = REPEATS
    # Whether the work may grow with the data, as that of an export does.
    is_bulk: bool = False


class Cost(NamedTuple):
    processor_ms: float
    wall_ms: float
    hold_ms: float


def cost_once(case: Case) -> Cost:
    case.prepare()
    before = stalls.read(case.node)
    processor, start = case.node.processor_seconds(), time.monotonic()
    case.action()
    processor, wall = case.node.processor_seconds() - processor, time.monotonic() - start
    holds = [0.0]
    for cause, counts in stalls.read(case.node).items():
        added = {bound: count - before[cause][bound] for bound, count in counts.items()}
        holds += [bound for bound, count in added.items() if cause != "sync" and count < added[float("inf")]]
    return Cost(processor * 1000, wall * 1000, max(holds) * 1000)


def cost(case: Case) -> Cost:
    end = time.monotonic() + SECONDS
    costs = [cost_once(case) for turn in range(case.repeats) if turn < 2 or time.monotonic() < end]
    return Cost(*map(statistics.median_low, zip(*costs)))


def api(client: Client, method: str, path: str, body: object = None) -> Action:
    return partial(client.must, method, path, body)


def page(client: Client, *paths: str) -> Action:
    return lambda: [client.must("GET", path) for path in paths]


def cli(node: Node, words: str) -> Action:
    def run() -> None:
        ran = try_command(node.usher, *words.split(), variables=node.environment, cwd=node.home)
        if ran.returncode != 0:
            raise Failed(f"usher {words}: {ran.stderr}")

    return run


def for_each(numbers: range, action: Callable[[int], object]) -> None:
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(action, numbers))


def portal(admin: Client, license: Json) -> Client:
    token = {"name": "portal", "scope": "member-admin", "customer": license["customer"]["id"]}
    return Client(admin.urls, admin.must("POST", "/tokens", token)["token"], timeout=300)


def acquire(client: Client, key: str, number: int, **headers: str) -> Json:
    body = {"license_key": key, "hardware_id": f"machine-{number:08}", "client": {"instance": "main"}}
    return dict(client.must("POST", "/licenses/acquire", body, usher_user=f"user{number}", **headers))


def self_borrow(client: Client, key: str, number: int) -> None:
    machine = f"laptop-{number:08}"
    code = base64.urlsafe_b64encode(hashlib.sha256(machine.encode()).digest()).decode().rstrip("=")
    fields = json.dumps({"hardware_id": machine, "return_hash": code}).encode()
    request = "borrow_" + base64.urlsafe_b64encode(fields + hashlib.sha256(fields).digest()[:4]).decode().rstrip("=")
    seat = {"license_key": key, "hardware_id": machine}
    client.must("POST", "/licenses/borrow", {"days": 7, "request": request, "seat": seat})


def changes(node: Node, admin: Client, license: Json, having: str) -> Cases:
    name, path = license["id"], f"/licenses/{license['id']}"
    extend, undo = api(admin, "POST", f"{path}/extend", {"by": "1d"}), api(admin, "POST", f"{path}/undo", {})
    stop, go = api(admin, "POST", f"{path}/suspend", {"reason": "late"}), api(admin, "POST", f"{path}/reinstate", {})
    for verb, body in (("extend", {"by": "1d"}), ("suspend", {"reason": "late"})):
        yield Case(f"{having}: preview {verb}", "API", node, api(admin, "POST", f"{path}/preview", {verb: body}))
    yield Case(f"{having}: extend", "API", node, extend)
    yield Case(f"{having}: extend", "CLI", node, cli(node, f"license extend {name} --by 1d"))
    yield Case(f"{having}: undo", "API", node, undo, extend)
    yield Case(f"{having}: undo", "CLI", node, cli(node, f"license undo {name}"), extend)
    yield Case(f"{having}: suspend, reinstate", "API", node, lambda: (stop(), go()))
    both = cli(node, f"license suspend {name} --reason late"), cli(node, f"license reinstate {name}")
    yield Case(f"{having}: suspend, reinstate", "CLI", node, lambda: [run() for run in both])
    yield Case(f"{having}: show", "CLI", node, cli(node, f"license show {name}"))
    yield Case(f"{having}: show", "console", node, page(admin, path, f"/audit?about={name}&order=desc&limit=10"))
    yield Case(f"{having}: show", "portal", node, page(portal(admin, license), path, f"{path}/rules"))


def ending_license(admin: Client) -> Json:
    buyer = admin.must("POST", "/customers", {"name": "Large"})["id"]
    terms = {"plan": "pro", "seats": 10**6, "expires_at": "2090-01-01T00:00:00Z"}
    return dict(admin.must("POST", "/licenses", {"customer": buyer, **terms}))


def history(node: Node, admin: Client, size: int) -> Cases:
    """One license with `size / 10` extensions."""
    license = ending_license(admin)
    for _ in range(size // 10):
        admin.must("POST", f"/licenses/{license['id']}/extend", {"by": "1d"})
    yield from changes(node, admin, license, "long history")


def catalogue(node: Node, admin: Client, size: int) -> Cases:
    """One plan with `size` licenses, each with its own customer. A user is removed from the first tenth."""
    node.command("import", table(node, range(size // 10)))
    yield from leaver(node, "licenses", "ann@example.com")
    rest = partial(node.command, "import", table(node, range(size // 10, size)))
    yield Case("import", "CLI", node, rest, repeats=1, is_bulk=True)
    license = ending_license(admin)
    admin.must("POST", f"/licenses/{license['id']}/rotate-key", {})
    address, key = f"buyer{size - 1}@example.com", license["license_key"]
    yield Case("first search", "API", node, page(admin, "/licenses?search=nobody"), repeats=1, is_bulk=True)
    yield Case("search by address", "API", node, page(admin, f"/licenses?search={address}"))
    yield Case("search by address", "console", node, page(admin, f"/licenses?sort=customer&search={address}"))
    yield Case("search by address", "CLI", node, cli(node, f"license list --search {address}"))
    yield Case("search by replaced key", "API", node, page(admin, f"/licenses?search={license['key_hint']}"))
    yield Case("search by replaced key", "CLI", node, cli(node, f"license list --search {key}"))
    for words in ("license list --csv", "license list --all", "customer list --csv", "audit export --out audit"):
        remove = partial((node.home / "audit").unlink, missing_ok=True)
        yield Case(words.removesuffix(" --out audit"), "CLI", node, cli(node, words), remove, is_bulk=True)
    change, back = {"seats": 1, "holder": "user"}, api(admin, "PATCH", "/plans/pro", {"seats": 5})
    yield Case("plan: preview", "API", node, api(admin, "POST", "/plans/pro/preview", change), is_bulk=True)
    yield Case("plan: change", "API", node, api(admin, "PATCH", "/plans/pro", {"seats": 4}), back)
    yield Case("plan: change", "CLI", node, cli(node, "plan update coditect:pro --seats 4"), back)


def fallback(node: Node, admin: Client, size: int) -> Cases:
    """One plan with `size` licenses that have ended."""
    for code in ("free", "basic"):
        admin.must("POST", "/plans", {"product": "coditect", "code": code, "name": code, "seats": 1})
    file = table(node, range(size))
    file.write_text(file.read_text().replace(",209", ",201"))
    node.command("import", file)
    # With a second plan that falls back, a removal cannot simply drop the index of ends.
    admin.must(
        "POST", "/plans", {"product": "coditect", "code": "old", "name": "Old", "seats": 1, "falls_back_to": "free"}
    )
    free, basic, none = (api(admin, "PATCH", "/plans/pro", {"falls_back_to": it}) for it in ("free", "basic", None))
    once = partial(Case, node=node, repeats=1)

    def change(verb: str, interface: str, action: Action, left: str) -> Cases:
        """The call, and then the ticks until no license has the plan `left`."""
        rest = api(admin, "GET", f"/licenses?sort=ends&plan={left}&limit=1")
        yield once(f"free plan: {verb}", interface, action=action)
        follow = partial(until, lambda: not rest()["items"], "all licenses follow", within=120, every=0.1)
        yield once(f"free plan: {verb}, until all follow", interface, action=follow, is_bulk=True)

    yield from change("set", "API", free, "pro")
    preview = api(admin, "POST", "/plans/pro/preview", {"falls_back_to": None})
    yield once("free plan: preview removal", "API", action=preview, is_bulk=True)
    yield from change("change", "API", basic, "free")
    yield from change("change", "CLI", cli(node, "plan update coditect:pro --falls-back-to coditect:free"), "basic")
    yield from change("remove", "API", none, "free")


def seats(node: Node, admin: Client, size: int) -> Cases:
    """One license with `size / 2` sessions, of which a fifth have paused, and nearly `size / 10` loans."""
    # Users can borrow at most 1,000 seats, and the measured calls need some of them.
    loans = min(size, 10_000) * 95 // 1_000
    admin.must("PATCH", "/plans/pro", {"borrow_days": 14, "idle_seconds": 3_600, **AN_HOUR})
    license, user = ending_license(admin), admin.anonymous()
    name, key, path = license["id"], license["license_key"], f"/licenses/{license['id']}"
    allow, member = cli(node, f"license rules self-borrow {name} 1000"), portal(admin, license)

    def start(number: int) -> None:
        session = acquire(user, key, number)["session_id"]
        if number % 5 == 0:
            user.must("POST", "/licenses/release", {"session_id": session})
            acquire(user, key, number, usher_resumes="true")

    allow()
    for_each(range(size // 2), start)
    for_each(range(loans), partial(self_borrow, user, key))
    numbers, held = iter(range(size, 2 * size)), contextlib.ExitStack()
    running: list[usher_client.Seat] = []

    def start_application() -> None:
        machine, root = f"desktop-{next(numbers):08}", node.data / "vendor-root.json"
        seat = usher_client.seat(key, url=node.url, root=root, hardware_id=machine, state_dir=node.home / machine)
        running.append(held.enter_context(seat))

    none, one = (api(member, "PUT", f"{path}/rules", {"rules": [], "self_borrow": most}) for most in (0, 1))
    yield Case("rules self-borrow", "portal", node, one, none)
    yield Case("rules self-borrow", "CLI", node, allow, none)
    yield Case("borrow", "API", node, lambda: self_borrow(user, key, next(numbers)))
    with held:
        yield Case("borrow", "SDK", node, lambda: running[-1].borrow(days=7), start_application)
    yield Case("page of loans", "portal", node, page(member, f"{path}/loans?limit=50"))
    yield Case("license loans --all", "CLI", node, cli(node, f"license loans {name} --all"), is_bulk=True)
    yield Case("session list --all", "CLI", node, cli(node, "session list --all"), is_bulk=True)
    yield Case("idle: resume", "API", node, lambda: acquire(user, key, next(numbers), usher_resumes="true"))
    yield Case("idle: usage", "portal", node, page(member, f"{path}/analytics/idle"), is_bulk=True)
    yield Case("idle: usage", "CLI", node, cli(node, f"license usage {name}"), is_bulk=True)
    yield from changes(node, admin, license, "many sessions")
    yield from leaver(node, "one busy license", is_bulk=False)


def leaver(node: Node, having: str, user: str = "user1", *, is_bulk: bool = True) -> Cases:
    for verb in ("remove-user", "restore-user"):
        run = cli(node, f"license {verb} {user} --all")
        yield Case(f"{verb} --all: {having}", "CLI", node, run, repeats=1, is_bulk=is_bulk)


def site(vendor: Node, admin: Client, size: int) -> Cases:
    """A site with eight meters, `size / 40` pools, and `size / 5` sessions."""
    cli(vendor, "key certify --root-key data/vendor-root.key.json --data data --sites --out certificate")()
    cli(vendor, "key install certificate --data data")()
    vendor.restart()
    admin.must("PATCH", "/plans/pro", {"meters": METERS, **AN_HOUR})
    license = sell(admin, "pro", 10**5)["id"]
    with Node(vendor.usher, vendor.home / "site", tls=False) as node:
        operator = node.client(node.init("--root", vendor.data / "vendor-root.json")["admin_token"], timeout=300)
        # A site is not ready before it has a grant.
        node.spawn()
        user, request, grant = operator.anonymous(), api(operator, "POST", "/grant/requests"), {}

        def issue() -> None:
            grant["file"] = admin.must("POST", "/sites", {"file": request()["file"], "licenses": [license]})["file"]
            (node.home / "site.grant").write_text(grant["file"])

        def use(number: int) -> None:
            token = acquire(user, keys[number % len(keys)], number)["signed_token"]
            spend = {"token": token, "meter": f"meter{number // len(keys)}", "amount": 1}
            operator.must("POST", "/meters/spend", spend)

        issue()
        operator.must("PUT", "/grant", grant)
        pools = ({"name": f"Pool {at}", "plan": "coditect:pro", "seats": 20} for at in range(min(size // 40, 256)))
        keys = [operator.must("POST", "/grant/pools", pool)["license_key"] for pool in pools]
        for_each(range(len(keys) * len(METERS)), use)
        bulk = partial(Case, node=node, is_bulk=True)
        yield Case("site: request", "API", node, request)
        yield Case("site: request", "CLI", node, cli(node, "grant renew"))
        yield bulk("site: inspect", "console", action=api(operator, "POST", "/grant/inspect", grant), prepare=issue)
        yield bulk("site: install", "API", action=api(operator, "PUT", "/grant", grant), prepare=issue)
        yield bulk("site: install", "CLI", action=cli(node, "grant install site.grant"), prepare=issue)
        yield bulk("site: status", "console", action=page(operator, "/grant"))
        yield bulk("site: chargeback", "console", action=page(operator, "/grant/chargeback"))
        yield bulk("site: chargeback", "CLI", action=cli(node, "grant chargeback"))
        yield from leaver(node, "pools")


SCENARIOS = {scenario.__name__: scenario for scenario in (history, catalogue, fallback, seats, site)}


def row(case: Case, small: Cost, large: Cost, growth: float) -> str:
    times = "".join(f"{before:9.1f}{after:9.1f}{after / before:7.1f}" for before, after in zip(small[:2], large[:2]))
    aim = 1.2 * growth if case.is_bulk else 2
    verdict = f"{aim:5.0f}{' missed' if large.processor_ms > aim * small.processor_ms else ''}"
    return f"{case.feature:40}{case.interface:8}{times}{small.hold_ms:8.1f}{large.hold_ms:8.1f}{verdict}"


def main() -> None:
    parser = arguments_of(__doc__)
    parser.add_argument("--sizes", type=int, nargs=2, default=[1_000, 10_000])
    parser.add_argument("--only", choices=SCENARIOS)
    asked = parser.parse_args()
    small, large = asked.sizes
    print(f"{'':48}{'processor, ms':>25}{'wall, ms':>25}{'hold, ms':>16}")
    print(f"{'':48}" + f"{small:9,}{large:9,}  ratio" * 2 + f"{small:8,}{large:8,}  aim")
    for name in [asked.only] if asked.only else SCENARIOS:
        measured = []
        for size in asked.sizes:
            tell(f"{name}, size {size}")
            with node_on_disk(asked.usher) as vendor, contextlib.closing(SCENARIOS[name](*vendor, size)) as cases:
                measured.append([(case, cost(case)) for case in cases])
        for (case, before), (_, after) in zip(*measured):
            print(row(case, before, after, large / small), flush=True)


if __name__ == "__main__":
    main()
