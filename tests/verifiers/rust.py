"""The Rust verifiers, in one process: server/examples/verdicts.rs."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

from .signing import ROOTS

VALID = "valid"


class Rust:
    def __init__(self, program: Path) -> None:
        self._process = subprocess.Popen([program, json.dumps(ROOTS)], stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def verdict(self, question: object, attachment: bytes = b"") -> str:
        """Returns `VALID`, or the reason for the rejection."""
        assert self._process.stdin and self._process.stdout
        self._process.stdin.write(json.dumps(question).encode() + b"\n" + attachment)
        self._process.stdin.flush()
        answer = self._process.stdout.readline().decode().strip()
        if not answer:
            raise AssertionError(f"the Rust verifier crashed on {question}")
        return answer

    def close(self) -> None:
        self._process.communicate()
