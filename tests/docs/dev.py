"""A development server, and the examples that a reader would try with it."""

from __future__ import annotations

import json
import re
import textwrap
from collections.abc import Callable
from pathlib import Path

from usher_kit import Machine, expect, expect_in
from usher_kit.manual import Block, fill

# Definitions that a reader's own program would have.
OWN_PROGRAM = """\
import asyncio
import usher_client

def run(**facts): print("it runs with", facts)
async def serve(**facts): print("it serves with", facts)
def save_and_stop(): print("it saves and stops")
def load_project(): print("it loads")
def wait_for_prompts(): return ["a question"]
def answer(prompt): return f"it answers {prompt}"

"""


class Dev:
    """A server started with `usher server --dev`, and a terminal."""

    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        facts = json.loads(machine.run("usher server --dev -o json"))
        self.url: str = facts["url"]
        self.token: str = facts["admin_token"]
        self.root: str = Path(facts["root_file"]).read_text(encoding="utf-8")
        (machine.home / "vendor-root.json").write_text(self.root, encoding="utf-8")
        machine.environment |= {
            "USHER_URL": self.url,
            "USHER_TOKEN": self.token,
            "USHER_LICENSE_KEY": facts["license_key"],
            "USHER_ROOT": str(machine.home / "vendor-root.json"),
        }
        # Set the `renewal_url` that the manual's examples of refusals show.
        machine.run("usher product update coditect --renewal-url https://coditect.example/renew")
        self._stands_for = {
            "CODITECT-…": facts["license_key"],
            "{…}": Path(facts["product_file"]).read_text(encoding="utf-8"),
            "https://license.example": self.url,
            "usher_…": self.token,
            # The tests may run in a container, whose fingerprint the plan must allow.
            "--seat activation": "--seat activation --allow-chosen-fingerprints",
        }

    def license(self, terms: str) -> str:
        """Creates a license of the development server's plan `pro`, and returns its key."""
        created = self.machine.run(f"usher license create --plan coditect:pro --customer EXAMPLE-1 {terms} -o json")
        key: str = json.loads(created)["license_key"]
        return key

    def type(self, block: Block) -> str:
        """Runs the commands of a block."""
        return self.machine.run(fill(block.text, self._stands_for))

    def type_and_remember(self, block: Block) -> str:
        """Runs the commands of a block, and keeps its shell variables for later blocks."""
        return self.machine.run(f"set -a\n{fill(block.text, self._stands_for)}")

    def python(self, block: Block) -> str:
        """Runs a block as part of a reader's program."""
        text = fill(block.text, self._stands_for)
        if re.search(r"^(async|await) ", text, re.MULTILINE):
            text = f"async def main():\n{textwrap.indent(text, '    ')}\n\nasyncio.run(main())\n"
        product_file = f"PRODUCT_FILE = {self._stands_for['{…}']!r}\n"
        (self.machine.home / "program.py").write_text(product_file + OWN_PROGRAM + text, encoding="utf-8")
        return self.machine.run("python program.py")

    def python_says(self, *words: str) -> Callable[[Block], None]:
        """Returns a function that runs a Python block and expects these words in its output."""
        return lambda block: expect_in(self.python(block), *words)

    def python_refused(self, block: Block) -> None:
        """Runs a block with a full license, an expired one, and a mistyped key."""
        full = self.license("--seats 1")
        self.machine.run(f"usher bench sessions --license-key {full} --count 1 --clients 1")
        ended = self.license("--starts 2020-01-01 --expires 2020-02-01")
        for key, words in (
            (full, "1 of 1 seats are in use"),
            (ended, "Renew at https://coditect.example/renew"),
            ("CODITECT" + 6 * "-00000", "mistyped character"),
        ):
            before = self.machine.environment["USHER_LICENSE_KEY"]
            self.machine.environment["USHER_LICENSE_KEY"] = key
            try:
                expect_in(self.python(block), words)
            finally:
                self.machine.environment["USHER_LICENSE_KEY"] = before

    def python_borrows(self, block: Block) -> None:
        """Runs a block that borrows a seat, and returns that seat."""
        expect_in(self.python(block), "Borrowed until")
        self.machine.run("python -m usher_client borrow return --send")

    def python_metered(self, block: Block) -> None:
        """Runs a block that spends 3 of the license's 500 pages."""
        self.machine.run("usher plan update coditect:pro --meter pages=500/month --meter tokens=10000/month")
        try:
            expect_in(self.python(block), "497")
        finally:
            self.machine.run("usher plan update coditect:pro --remove-meter pages --remove-meter tokens")

    def pytest(self, block: Block) -> None:
        """Runs a block that is a test."""
        (self.machine.home / "test_of_theirs.py").write_text(block.text, encoding="utf-8")
        expect_in(self.machine.run("python -m pytest -q test_of_theirs.py"), "1 passed")

    def config(self, block: Block) -> None:
        """Validates a block as a configuration file."""
        (self.machine.home / "example.toml").write_text(block.text, encoding="utf-8")
        self.machine.run("usher config validate --config example.toml")


def introduce(machine: Machine, block: Block) -> None:
    """Starts a development server with the block's command, then runs every example that it prints."""
    welcome = machine.run(fill(block.text, {"target/demo/usher": "usher"}))
    shown = re.findall(r"^((?:  .*\n|\n(?=  ))+)", welcome, re.MULTILINE)
    expect([line.split()[0] for line in shown] == ["curl", "import", "export"], "it shows three examples", welcome)
    curl, python, commands = map(textwrap.dedent, shown)
    expect_in(machine.run(curl), '"session_id"')
    (machine.home / "program.py").write_text(python, encoding="utf-8")
    expect_in(machine.run("python program.py"), "'gpu': True")
    # A single node is `degraded`, so the exit code is 2.
    machine.run(commands.replace("usher status", "usher status || test $? = 2"))


def on_new_cluster(machine: Machine, block: Block) -> None:
    """Runs API calls on a cluster without any data, over plain HTTP."""
    machine.environment["USHER_API__TLS"] = "off"
    token = re.search(r"usher_\w+", machine.run("usher init\nusher server"))
    assert token is not None, "`usher init` prints the admin token"
    machine.environment |= {"USHER_URL": f"http://{machine.host}:4600", "USHER_TOKEN": token[0]}
    expect_in(machine.run(block.text), '"license_key"')
