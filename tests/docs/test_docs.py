"""Every block of the documentation works on real servers, and everything that its text names exists.

The blocks of a page run in their order. Those of docs/internals/measuring.md use the cluster of docs/operate/operations.md,
and those about the queue, rules and schedulers the license of docs/manage/units.md.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from usher_kit import REPOSITORY
from usher_kit.manual import Block, Mention, read

from .asvs import wrong_assessment
from .mentions import is_known
from .rules import Elsewhere, Reader, rule_of

FIRST = ["README.md", "docs/operate/operations.md", "docs/operate/install.md", "docs/manage/units.md"]
FILES = {
    str(file.relative_to(REPOSITORY))
    for pattern in ("*.md", "docs/**/*.md", "sdk/*/README.md")
    for file in REPOSITORY.glob(pattern)
}
PAGES = [read(file) for file in FIRST + sorted(FILES.difference(FIRST))]
BLOCKS = [block for page in PAGES for block in page.blocks if not isinstance(rule_of(block), Elsewhere)]


@pytest.fixture(scope="module")
def reader(binary: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    yield (made := Reader(binary, tmp_path_factory.mktemp("docs")))
    for machine in made.machines:
        machine.stop()


@pytest.mark.parametrize("block", BLOCKS, ids=str)
def test_a_block_works(reader: Reader, block: Block) -> None:
    action = rule_of(block)
    assert callable(action), "add a rule for this block to tests/docs/rules.py"
    action(reader)(block)


def test_every_command_in_the_text_exists(binary: Path) -> None:
    commands = [command for page in PAGES for command in page.commands]
    known = {text: is_known(REPOSITORY, binary, text) for text in {command.text for command in commands}}
    assert [f"{command}: {command.text}" for command in commands if not known[command.text]] == []


def test_every_link_leads_to_a_file_and_a_heading() -> None:
    def exists(link: Mention) -> bool:
        path, _, anchor = link.text.partition("#")
        file = (REPOSITORY / link.file).parent / (path or Path(link.file).name)
        return file.exists() and (not anchor or anchor in read(str(file)).anchors)

    assert [f"{link}: {link.text}" for page in PAGES for link in page.links if not exists(link)] == []


def test_the_security_assessment_is_complete_and_names_existing_tests() -> None:
    assert wrong_assessment(REPOSITORY) == []
