"""Where a resumed session stopped."""

from __future__ import annotations

from llm_abstractions.conversation import ModelTurn, Turn

from ..state_manager import Session
from .ink import plain, wrapped

SHOWN_LINES = 12


def recap(session: Session) -> str:
    """The title, the end of the last answer, and what can be done next."""
    undo = " /undo reverts its last file change." if session.changes else ""
    said = [wrapped(f"Continuing {session.title or session.id!r}.{undo}")]
    last = _last_turn(session)
    if isinstance(last, ModelTurn):
        lines = wrapped(plain(last.text)).splitlines()
        said += ["", *(["⋯"] if len(lines) > SHOWN_LINES else []), *lines[-SHOWN_LINES:], ""]
        if last.partial:
            said.append("/retry asks for the whole answer.")
    elif last is not None:
        said.append("The last request has no answer yet. /retry asks again.")
    return "\n".join(said)


def is_answered(session: Session) -> bool:
    """Whether the last request has a whole answer."""
    last = _last_turn(session)
    return last is None or (isinstance(last, ModelTurn) and not last.partial and not last.calls)


def _last_turn(session: Session) -> Turn | None:
    """The last request or answer."""
    return next((turn for turn in reversed(session.turns) if isinstance(turn, ModelTurn) or turn.wants_answer), None)
