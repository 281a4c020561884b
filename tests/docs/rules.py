"""How each block of the documentation is run."""

from __future__ import annotations

import fnmatch
import re
from collections.abc import Callable
from functools import cached_property, partial
from pathlib import Path

from usher_kit import REPOSITORY, Machine
from usher_kit.manual import Block, fill

from .api import Api
from .backup import Backup
from .dev import Dev, introduce, on_new_cluster
from .operations import Operations, recover


class Reader:
    """The machines on which a reader tries the examples. Each is set up when a block first needs it."""

    def __init__(self, usher: Path, folder: Path) -> None:
        self._usher, self._folder = usher, folder
        self.machines: list[Machine] = []

    def machine(self, name: str) -> Machine:
        self.machines.append(Machine(self._usher, self._folder / name))
        return self.machines[-1]

    @cached_property
    def dev(self) -> Dev:
        return Dev(self.machine("dev"))

    @cached_property
    def lender(self) -> Dev:
        return Dev(self.machine("lender"))

    @cached_property
    def activator(self) -> Dev:
        return Dev(self.machine("activator"))

    @cached_property
    def pool(self) -> Dev:
        return Dev(self.machine("pool"))

    @cached_property
    def api(self) -> Api:
        return Api(self.dev)

    @cached_property
    def operations(self) -> Operations:
        return Operations(self.machine)

    @cached_property
    def backup(self) -> Backup:
        return Backup(self.machine)

    @cached_property
    def survivor(self) -> Machine:
        return self.machine("survivor")

    def in_repository(self, block: Block) -> None:
        """Runs a short version of a benchmark in the root folder of the repository."""
        small = f"BINARY={self._usher} CLIENTS=1 CALLS=50 RATES=50 DURATION=1s WARMUP=0s KILLS=1 SESSIONS=50 ROUNDS=5"
        shorter = {
            "make bench OUT=facts/bench.json": f"make bench {small} OUT={self._folder}/bench.json",
            "bench/verify.py": "bench/verify.py --rounds 5",
        }
        self.dev.machine.run(fill(block.text, shorter), REPOSITORY)

    def with_scripts(self, block: Block) -> None:
        """Runs a script of the bundle."""
        self.dev.machine.run(fill(block.text, {"scripts": f"{REPOSITORY}/packaging/scripts"}))


class Elsewhere(str):
    """The reason why this suite does not run a block."""


Action = Callable[[Reader], Callable[[Block], object]]

POOL_PAGES = ("units", "queue", "rules", "schedulers")

# Each rule has a page, a language, the beginning of a code block, and how to run that block. The first match applies.
RULES: list[tuple[str, str, str, Action | Elsewhere]] = [
    ("README.md", "sh", "make demo", Elsewhere("`make test` runs it")),
    (".github/CONTRIBUTING.md", "sh", "make test", Elsewhere("it runs this check")),
    ("README.md", "sh", "target/demo/usher", lambda reader: partial(introduce, reader.machine("newcomer"))),
    ("docs/start/tutorial.md", "*", "", Elsewhere("test_tutorial.py follows it")),
    ("docs/start/sell-your-app.md", "*", "", Elsewhere("`make one-server-test` follows it")),
    ("docs/operate/one-server.md", "sh", "", Elsewhere("`make one-server-test` runs it")),
    ("docs/reference/commands.md", "text", "", Elsewhere("it is the help of a command")),
    ("docs/operate/install.md", "sh", "cargo install", Elsewhere("`make cargo-install-test` runs it")),
    ("docs/operate/install.md", "sh", "sudo usher product create", lambda reader: reader.operations.license),
    ("docs/operate/install.md", "sh", "", Elsewhere("`make install-test` runs it")),
    ("docs/operate/install.md", "python", "", lambda reader: reader.operations.python),
    ("*README.md", "sh", "python3 -m venv my-app", Elsewhere("`make` installs the SDK into .venv like this")),
    (
        "*README.md",
        "python",
        "import usher_client",
        lambda reader: reader.dev.python_says("it runs with {'gpu': True}"),
    ),
    ("docs/operate/operations.md", "toml", "[node]", lambda reader: reader.operations.config),
    ("docs/operate/operations.md", "sh", "usher init", lambda reader: reader.operations.found),
    ("docs/operate/operations.md", "sh", "usher join*--replace", lambda reader: reader.operations.replace),
    ("docs/operate/operations.md", "sh", "usher join", lambda reader: reader.operations.join),
    ("docs/operate/operations.md", "sh", "usher status", lambda reader: reader.operations.status),
    ("docs/operate/operations.md", "sh", "", lambda reader: reader.operations.type),
    ("docs/operate/root-keys.md", "sh", "", Elsewhere("`make sites` runs it")),
    (
        "docs/operate/public-certificates.md",
        "ini",
        "",
        Elsewhere("`usher setup` writes the same in `make one-server-test`"),
    ),
    ("docs/operate/upgrade.md", "sh", "", lambda reader: reader.operations.type),
    ("docs/operate/recovery.md", "sh", "", lambda reader: partial(recover, reader.survivor)),
    ("docs/operate/runbook.md", "sh", "", Elsewhere("`make watch` causes the symptom and runs it")),
    ("docs/operate/monitoring.md", "sh", "", Elsewhere("`make watch` runs it")),
    ("docs/operate/monitoring.md", "yaml", "", Elsewhere("`make prometheus` runs it")),
    ("docs/sell/branding.md", "sh", "", Elsewhere("`make selling` runs it")),
    ("docs/sell/other-shops.md", "sh", "", lambda reader: reader.activator.type),
    ("docs/sell/meters.md", "sh", "usher billing", Elsewhere("`make selling` runs these commands")),
    ("docs/sell/meters.md", "sh", "", lambda reader: reader.activator.type_and_remember),
    ("docs/sell/meters.md", "python", "", Elsewhere("`make conformance` runs these calls")),
    ("docs/sell/mail.md", "text", "", Elsewhere("it needs a tenant at Microsoft")),
    ("docs/manage/license-dates.md", "text", "", Elsewhere("tests/http checks these sentences")),
    ("docs/sell/other-shops.md", "json", "", Elsewhere("`make selling` states such sales")),
    ("docs/sell/mail.md", "sh", "", Elsewhere("`make selling` runs it")),
    ("docs/sell/webhooks.md", "sh", "", Elsewhere("`make selling` runs it")),
    ("docs/sell/webhooks.md", "python", "", Elsewhere("`make selling` runs it")),
    ("docs/operate/proxy.md", "nginx", "", Elsewhere("`NGINX=nginx make browser ONLY=base_path` runs it")),
    ("docs/internals/measuring.md", "sh", "make bench", lambda reader: reader.in_repository),
    ("docs/internals/measuring.md", "sh", ".venv/bin/python", lambda reader: reader.in_repository),
    ("docs/internals/measuring.md", "sh", "usher demo", lambda reader: reader.operations.fail_over),
    ("docs/internals/measuring.md", "sh", "", lambda reader: reader.operations.measure),
    ("docs/operate/backup.md", "sh", "usher backup key", lambda reader: reader.backup.key),
    ("docs/operate/backup.md", "toml", "[backup]", lambda reader: reader.backup.config),
    ("docs/operate/backup.md", "sh", "usher backup restore*--now", lambda reader: reader.backup.restore),
    ("docs/operate/backup.md", "sh", "", lambda reader: reader.backup.type),
    ("docs/operate/backup.md", "ini", "", Elsewhere("`make buckets` uses it")),
    ("docs/operate/sealing.md", "sh", "sudo", Elsewhere("`make install-test` runs it")),
    ("docs/operate/sealing.md", "sh", "", Elsewhere("`make sealing` runs it")),
    ("docs/operate/air-gap.md", "sh", "", Elsewhere("`make install-test` runs it")),
    ("docs/integrate/borrowing.md", "sh", "", lambda reader: reader.lender.type),
    ("docs/integrate/borrowing.md", "python", "with", lambda reader: reader.lender.python_borrows),
    ("docs/integrate/idle.md", "python", "", lambda reader: reader.dev.python_says("it answers a question")),
    ("docs/integrate/desktop.md", "sh", "", lambda reader: Dev(reader.machine("desktop")).type),
    ("docs/manage/activations.md", "sh", "", lambda reader: reader.activator.type),
    ("docs/manage/trials.md", "sh", "", lambda reader: reader.activator.type),
    ("docs/manage/license-dates.md", "sh", "", lambda reader: reader.activator.type),
    ("docs/manage/schedulers.md", "sh", "sacctmgr", Elsewhere("it needs Slurm")),
    ("docs/manage/schedulers.md", "sh", "export USHER_INSTANCE=slurm", Elsewhere("it needs Slurm")),
    ("docs/operate/two-vendors.md", "sh", "", Elsewhere("`make install-test` runs it")),
    ("docs/manage/schedulers.md", "sh", "#!/bin/sh", Elsewhere("a scheduler runs it")),
    *((f"docs/manage/{page}.md", "sh", "", lambda reader: reader.pool.type_and_remember) for page in POOL_PAGES),
    ("docs/manage/audit.md", "sh", "python", lambda reader: reader.with_scripts),
    *((page, "sh", "", Elsewhere("`make sites` runs it")) for page in ("docs/sell/sites.md", "docs/operate/site.md")),
    *(
        ("docs/operate/kubernetes.md", "sh", start, Elsewhere("`make rollouts-test` runs it"))
        for start in ("helm -n usher template", "kubectl -n usher annotate")
    ),
    ("docs/operate/kubernetes.md", "sh", "", Elsewhere("`make pods-test` runs it")),
    ("docs/operate/kubernetes.md", "yaml", "", Elsewhere("`make chart` renders it")),
    ("docs/operate/gke.md", "hcl", "", Elsewhere("`make chart` validates it")),
    ("docs/operate/gke.md", "sh", "usher key", Elsewhere("`make pods-test` runs the same commands")),
    ("docs/operate/gke.md", "sh", "", Elsewhere("it needs a Google Cloud project")),
    ("docs/reference/api.md", "sh", "create()", lambda reader: partial(on_new_cluster, reader.machine("new"))),
    ("docs/reference/api.md", "json", '{\n  "type"', lambda reader: reader.api.problem),
    ("docs/reference/api.md", "json", "", lambda reader: reader.api.call),
    ("docs/manage/analytics.md", "json", "", lambda reader: reader.api.figure),
    ("docs/reference/tokens.md", "json", '{"keys"', lambda reader: reader.api.root),
    ("docs/reference/tokens.md", "json", "", lambda reader: reader.api.token),
    *(
        ("docs/integrate/license-your-app.md", language, "", Elsewhere("test_tabs.py compares it with its README"))
        for language in ("csharp", "java", "js", "rust", "cpp")
    ),
    ("docs/integrate/license-your-app.md", "python", "", Elsewhere("`make coditect` runs it")),
    ("docs/integrate/backend.md", "python", "", Elsewhere("`make conformance` runs it")),
    ("docs/integrate/backend.md", "js", "", Elsewhere("`make sdk-bindings` runs it")),
    ("docs/integrate/backend.md", "rust", "", Elsewhere("test_tabs.py compares it with its README")),
    ("docs/integrate/own-client.md", "python", "", Elsewhere("`make coditect` runs it")),
    (
        "sdk/python/README.md",
        "sh",
        "python3 -m venv .venv",
        Elsewhere("`make python`, `check`, `coverage`, `bench` do it"),
    ),
    (
        "sdk/python/README.md",
        "python",
        "async with",
        lambda reader: reader.dev.python_says("it serves with {'projects': 20}"),
    ),
    (
        "sdk/python/README.md",
        "python",
        "def on_state",
        lambda reader: reader.dev.python_says("IDLE → ACTIVE", "ACTIVE → IDLE"),
    ),
    ("sdk/python/README.md", "python", "with*\n*\n*seat.spend", lambda reader: reader.dev.python_metered),
    ("sdk/python/README.md", "python", "try:", lambda reader: reader.dev.python_refused),
    ("sdk/python/README.md", "python", "from usher_client import State", lambda reader: reader.dev.pytest),
    ("sdk/rust/README.md", "rust,no_run", "", Elsewhere("`make sdk-rust` compiles it")),
    ("sdk/c/README.md", "cpp", "", Elsewhere("`make sdk-c` builds and runs it")),
    ("sdk/c/README.md", "cmake", "", Elsewhere("`make sdk-c` builds and runs it")),
    *(
        (f"sdk/{name}/README.md", language, "", Elsewhere("`make sdk-bindings` runs it"))
        for name, code in (("dotnet", "csharp"), ("java", "java"), ("node", "js"))
        for language in (code, "sh")
    ),
    ("sdk/rust/README.md", "toml", "", Elsewhere("a dependency")),
    ("*", "sh", "", lambda reader: reader.dev.type),
    ("*", "python", "", lambda reader: reader.dev.python),
    ("*", "toml", "", lambda reader: reader.dev.config),
    ("*", "", "", Elsewhere("a picture")),
]


def rule_of(block: Block) -> Action | Elsewhere | None:
    for file, language, begins, action in RULES:
        pattern = re.compile(".*".join(map(re.escape, begins.split("*"))))
        if fnmatch.fnmatch(block.file, file) and language in ("*", block.language) and pattern.match(block.text):
            return action
    return None
