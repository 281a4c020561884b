"""Runs the example gateway with the commands of its README."""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

from usher_kit import REPOSITORY, manual

from .world import Installation

AT_VENDOR, AT_SITE = manual.blocks("examples/gateway/README.md", "sh")
# With a false date, Python can only sleep if its monotonic clock is false too.
VARIABLES = f"PYTHONPATH={REPOSITORY}/sdk/python/src FAKETIME_DONT_FAKE_MONOTONIC=0"
# The first call only waits until the gateway listens.
ASK = """
trap 'kill $!' EXIT
curl -sS --retry 20 --retry-delay 1 --retry-connrefused http://127.0.0.1:8080
curl -sS -d @prompt.json -o answer.json http://127.0.0.1:8080
"""


def ask_gateway(place: Installation, commands: manual.Block, seat: Any, words: int) -> Any:
    """Starts a gateway, and returns its answer to a prompt of an application with this seat."""
    prompt = {"token": seat["signed_token"], "chain": seat["chain"], "prompt": "word " * words}
    Path("prompt.json").write_text(json.dumps(prompt))
    own, gateway = place.usher("key show"), REPOSITORY / "examples/gateway/gateway.py"
    values = {
        "pip install usher-client": "",
        "studio": "cad",
        "https://license.example.com": place.url(),
        "https://license.acme.example": place.url(),
        "clu_…": own["cluster"],
        "11qYAY…": own["public_key"],
        "=…": "=" + place.usher("token create spender --scope meters")["token"],
        "python gateway.py": f"{VARIABLES} {sys.executable} {gateway}",
    }
    place.run(f"{manual.fill(commands.text, values)} &{ASK}")
    return json.loads(Path("answer.json").read_text())
