"""Tokens and dollars in words."""

from __future__ import annotations

import math

from llm_abstractions.conversation import Usage


class OverBudget(Exception):
    """The session has cost what the user set as its limit."""


def dollars(amount: float | None) -> str:
    """An estimate with as many digits as it has worth."""
    if amount is None:
        return "price unknown"
    if amount == 0:
        return "free"
    return f"${amount:.2f}" if amount >= 0.1 else f"${amount:.4f}"


def exactly(amount: float) -> str:
    """A limit, or a sum that is compared with one."""
    return f"${amount:.2f}" if amount == round(amount, 2) else f"${amount:.4f}"


def amount(text: str) -> float:
    """Dollars as a user types them; `ValueError` for anything else."""
    found = float(text.removeprefix("$"))
    if not 0 <= found < math.inf:
        raise ValueError(text)
    return found


def tokens(count: int) -> str:
    """A count that is short to read."""
    return f"{count:,}" if count < 10_000 else f"{count / 1000:,.0f}k"


def spent_line(usage: Usage, amount: float | None, total: str = "") -> str:
    """One line for an answer, and for the session where that differs."""
    cached = f" ({tokens(usage.cached)} cached)" if usage.cached else ""
    line = f"{tokens(usage.total_input)} tokens in{cached}, {tokens(usage.output)} out · {dollars(amount)}"
    return f"{line} · session {total}" if total else line
