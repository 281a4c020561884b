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
    used = set(SETTING.findall(code)) | {"USHER_FINGERPRINT"}  # The SDK reads it.
    assert documented == used


def test_each_row_about_the_document_names_a_test_that_exists_or_says_that_it_has_none() -> None:
    tests = "\n".join(path.read_text("utf-8") for path in (ROOT / "tests").glob("*.py"))
    tables = (ROOT / "docs/INTEGRATION.md").read_text("utf-8").partition("## Measurements")[0]
    for row in re.findall(r"^\| (?!Item ).*", tables, re.MULTILINE):
        cell = row.split(" | ")[-1]
        names = re.findall(r"`(test_\w+)`", cell)
        assert names or cell.startswith("none"), row
        assert [name for name in names if f"def {name}(" not in tests] == []


def test_every_plan_of_the_documents_allows_an_offline_start() -> None:
    plans = re.findall(r"usher plan create .*", TEXT)
    assert plans
    assert [plan for plan in plans if "--offline-start" not in plan] == []
