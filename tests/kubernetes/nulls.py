"""Blank values that worked with the last chart keep working: `make rollouts-test`."""

from __future__ import annotations

import pytest
from chart import CHART, Failed, render
from test_blanks import IN_USE, NEEDED, paths, with_value


@pytest.mark.parametrize("base", [{}, IN_USE], ids=["defaults", "in-use"])
def test_every_null_value_that_the_previous_chart_accepted_is_still_accepted(earlier, base):
    def accepts(chart, path):
        try:
            return bool(render(with_value(base, path, None), chart=chart))
        except Failed:
            return False

    refused = [path for path, _ in paths() if path not in NEEDED and not accepts(CHART, path)]
    assert [path for path in refused if accepts(earlier, path)] == []
