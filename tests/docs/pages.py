"""All pages of the documentation, in the order in which their blocks run."""

from __future__ import annotations

from usher_kit import REPOSITORY
from usher_kit.manual import read

FIRST = ["README.md", "docs/operate/operations.md", "docs/operate/install.md", "docs/manage/units.md"]
FILES = {
    str(file.relative_to(REPOSITORY))
    for pattern in ("*.md", ".github/*.md", "docs/**/*.md", "sdk/*/README.md")
    for file in REPOSITORY.glob(pattern)
}
PAGES = [read(file) for file in FIRST + sorted(FILES.difference(FIRST))]
