"""Runs the Python blocks of `license-your-app.md` and `own-client.md` in `docs/integrate`, each as a program."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from usher_client.testing import FakeUsher, eventually

ROOT = Path(__file__).parents[3]
PAGES = "".join((ROOT / f"docs/integrate/{name}.md").read_text("utf-8") for name in ("license-your-app", "own-client"))
# The tabs are copies from the READMEs of the SDKs, whose tests run them.
TEXT = PAGES.partition("<!-- /tabs -->")[2]
BLOCKS = {
    section.partition("\n")[0]: found[1]
    for section in TEXT.split("\n## ")
    if (found := re.search(r"^```python\n(.*?)^```", section, re.MULTILINE | re.DOTALL))
}

# What each program has besides the block.
AROUND = {
    "A command-line tool": ("def run(gpu): print('ran with gpu', gpu)\n", ""),
    "A server": (
        "",
        """
import asyncio, types
async def main():
    app = types.SimpleNamespace(state=types.SimpleNamespace())
    async with lifespan(app):
        app.state.seat.check()
        print("serving", flush=True)
asyncio.run(main())
""",
    ),
    "A container": ("import time\ndef serve():\n    print('serving', flush=True)\n    time.sleep(60)\n", ""),
    "A CI job": ("def build(): print('built', flush=True)\n", ""),
    "Test your verifier": (
        """
from usher_client._errors import SignatureInvalid
from usher_client._trust import parse_roots, verify as check
def verify(chain, token, roots, expectations):
    try:
        names = ("fingerprint", "product", "seq_min")
        check(chain, token, parse_roots(json.dumps(roots)), now=expectations["now"],
              **{name: expectations.get(name) for name in names})
        return True
    except SignatureInvalid:
        return False
""",
        "print('verified', len(vectors['bad']))\n",
    ),
}
SAYS = {
    "A command-line tool": "ran with gpu True",
    "A server": "serving",
    "A container": "serving",
    "A CI job": "built",
    "Test your verifier": "verified 1",
}


@pytest.fixture
def usher() -> Iterator[FakeUsher]:
    with FakeUsher(entitlements={"gpu": True}) as server:
        yield server


def program(name: str, usher: FakeUsher) -> subprocess.Popen[str]:
    before, after = AROUND[name]
    return subprocess.Popen(
        [sys.executable, "-c", f"PRODUCT_FILE = {usher.product_file!r}\n{before}{BLOCKS[name]}{after}"],
        cwd=ROOT,
        env={**os.environ, **{f"FAKE_{name}": value for name, value in usher.environment.items()}},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )


def test_every_kind_of_program_has_its_block() -> None:
    assert set(BLOCKS) == set(AROUND)
    assert TEXT.count("```python") == len(BLOCKS)


@pytest.mark.parametrize("name", [name for name in AROUND if name != "A container"])
def test_the_block_runs_and_gives_its_seat_back(name: str, usher: FakeUsher) -> None:
    out, err = program(name, usher).communicate(timeout=60)
    assert SAYS[name] in out, err
    assert usher.seats_in_use == 0


def test_a_container_gives_its_seat_back_when_it_is_stopped(usher: FakeUsher) -> None:
    running = program("A container", usher)
    assert running.stdout is not None
    assert running.stdout.readline() == "serving\n"
    assert usher.seats_in_use == 1
    running.terminate()
    running.communicate(timeout=60)
    assert (running.returncode, usher.seats_in_use) == (143, 0)


def test_a_refusal_is_printed_by_the_tool(usher: FakeUsher) -> None:
    usher.refuse("LICENSE_EXPIRED", renewal_url="https://vendor.example/renew")
    tool = program("A command-line tool", usher)
    out, err = tool.communicate(timeout=60)
    assert (tool.returncode, out) == (1, "")
    assert err.startswith("render: ")
    assert "https://vendor.example/renew" in err


def test_a_ci_job_waits_for_a_seat(usher: FakeUsher) -> None:
    usher.refuse("SEAT_LIMIT_REACHED", "acquire", times=2, retry_after=1)
    running = program("A CI job", usher)
    assert "built" in running.communicate(timeout=60)[0]
    eventually(lambda: usher.seats_in_use == 0)
    assert [request.path.rsplit("/", 1)[-1] for request in usher.requests].count("acquire") == 3
