"""The documents of this example: each link, command and setting in them exists."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest

from orchestration.cli import parser

ROOT = Path(__file__).parents[1]
DOCUMENTS = [ROOT / "README.md", *sorted((ROOT / "docs").glob("*.md"))]
TEXT = "\n".join(document.read_text("utf-8") for document in DOCUMENTS)
COMMANDS = sorted(
    {
        found.strip()
        for found in re.findall(r"(?:^|[/` ])(?<!plan create )coditect ([a-z-][^`\n#&|)]*)", TEXT, re.MULTILINE)
    }
)
SETTING = re.compile(r"\b(?:CODITECT|USHER|ANTHROPIC|OPENAI|GEMINI|GOOGLE|OLLAMA|LMSTUDIO)_[A-Z_]+\b")


@pytest.mark.parametrize("document", DOCUMENTS, ids=lambda document: document.name)
def test_links_lead_to_files(document: Path) -> None:
    links = re.findall(r"\]\(([^)#:]+)(?:#[^)]*)?\)", document.read_text("utf-8"))
    assert [link for link in links if not (document.parent / link).exists()] == []


@pytest.mark.parametrize("command", COMMANDS)
def test_commands_are_accepted(command: str) -> None:
    parser().parse_args(shlex.split(command))


def test_settings_are_documented_and_used() -> None:
    code = "\n".join(
        path.read_text("utf-8")
        for name in ("api", "llm_abstractions", "orchestration")
        for path in (ROOT / name).rglob("*.py")
    )
    documented = set(SETTING.findall(TEXT)) | set(SETTING.findall((ROOT / ".env.example").read_text("utf-8")))
    used = set(SETTING.findall(code)) | {"CODITECT_JWT_TOKEN", "USHER_FINGERPRINT"}  # The SDK reads these two.
    assert documented == used
