"""Colours, where the terminal shows them."""

from __future__ import annotations

import difflib
import os
import shutil
import sys
import textwrap
from collections.abc import Iterator
from typing import TextIO

STYLES = {"faint": "2", "bold": "1", "red": "31", "green": "32", "yellow": "33", "blue": "34", "cyan": "36"}
MOST_LINES = 120


def coloured(out: TextIO) -> bool:
    """Whether to send colours: https://no-color.org is respected."""
    return out.isatty() and not os.environ.get("NO_COLOR") and os.environ.get("TERM") != "dumb"


class Ink:
    """Colours text, unless colours are off."""

    def __init__(self, out: TextIO | None = None) -> None:
        self.on = coloured(out or sys.stdout)

    def __call__(self, text: str, *styles: str) -> str:
        """The text in these styles."""
        if not self.on or not text:
            return text
        return f"\x1b[{';'.join(STYLES[style] for style in styles)}m{text}\x1b[0m"

    def difference(self, before: str | None, after: str | None) -> Iterator[str]:
        """The changed lines with three lines around them, numbered as in the new file."""
        old, new = _lines(before or ""), _lines(after or "")
        shown = 0
        for group in difflib.SequenceMatcher(None, old, new, autojunk=False).get_grouped_opcodes(3):
            if shown:
                yield self("   ⋯", "faint")
            for kind, from_old, to_old, from_new, to_new in group:
                if kind == "equal":
                    lines = [
                        self(f"{n:5}   {line}", "faint") for n, line in enumerate(new[from_new:to_new], from_new + 1)
                    ]
                else:
                    lines = [
                        self(f"{n:5} - {line}", "red") for n, line in enumerate(old[from_old:to_old], from_old + 1)
                    ]
                    lines += [
                        self(f"{n:5} + {line}", "green") for n, line in enumerate(new[from_new:to_new], from_new + 1)
                    ]
                for line in lines:
                    shown += 1
                    if shown > MOST_LINES:
                        yield self("   ⋯ more; the file shows the rest after the change", "faint")
                        return
                    yield line


def _lines(text: str) -> list[str]:
    """The lines, with git's remark where the last one does not end."""
    *lines, last = plain(text).split("\n")
    return [*lines, last, "\\ No newline at end of file"] if last else lines


def wrapped(text: str) -> str:
    """Text broken between words at the terminal's width, with its indentation. An address stays whole."""
    width = shutil.get_terminal_size().columns - 1
    wrapper = textwrap.TextWrapper(width, break_long_words=False, break_on_hyphens=False)
    lines = []
    for line in text.split("\n"):
        wrapper.subsequent_indent = line[: len(line) - len(line.lstrip())]
        lines.append("\n".join(wrapper.wrap(line)))
    return "\n".join(lines)


def fitted(text: str) -> str:
    """Text wrapped for a terminal; unchanged for a file or another program."""
    return wrapped(text) if sys.stdout.isatty() else text


def plain(text: str) -> str:
    """Text of a model, a file or a command without control characters: they could rewrite what was shown before."""
    return "".join(char if char in "\n\t" or char.isprintable() or ord(char) > 0x9F else "�" for char in text)
