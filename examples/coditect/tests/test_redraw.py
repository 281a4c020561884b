"""Another thread redraws the prompt, which can end at any moment."""

import itertools
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from prompt_toolkit import Application, PromptSession
from prompt_toolkit.input import create_pipe_input
from prompt_toolkit.output import DummyOutput
from usher_client.testing import eventually

from orchestration.terminal.session import redraw


@contextmanager
def prompting() -> Iterator[tuple[Application[str], Callable[[], None]]]:
    """A prompt that has been drawn, and a function that ends it."""
    with create_pipe_input() as keys:
        session: PromptSession[str] = PromptSession(input=keys, output=DummyOutput())
        thread = threading.Thread(target=session.prompt, daemon=True)

        def end() -> None:
            keys.send_text("\r")
            thread.join(30)
            assert not thread.is_alive()

        thread.start()
        try:
            eventually(lambda: session.app.render_counter > 0 and not session.app.invalidated)
            yield session.app, end
        finally:
            end()


def redraw_and_end_at(step: int) -> bool:
    """Ends the prompt before this step of the interpreter. Returns whether a redraw has so many steps."""
    steps, tracer = itertools.count(), sys.gettrace()
    with prompting() as (app, end):

        def trace(*_: object) -> Any:
            if next(steps) == step:
                end()
            return trace

        sys.settrace(trace)
        try:
            redraw(app)
        finally:
            sys.settrace(tracer)
        return not app.is_running


def test_a_prompt_can_end_at_each_step_of_a_redraw() -> None:
    survived = list(itertools.takewhile(redraw_and_end_at, itertools.count()))
    assert len(survived) > 10


def wait_for_redraw(app: Application[str]) -> None:
    before = app.render_counter
    redraw(app)
    eventually(lambda: app.render_counter > before)


def test_each_redraw_draws_the_prompt() -> None:
    with prompting() as (app, _end):
        for _ in range(3):
            wait_for_redraw(app)
