"""Helm removes a value that is set to null, so the templates must do without it: `make rollouts-test`."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
import yaml
from chart import CHART, Failed, Object, render

# Without one of these, the API server refuses an object or the pods do not start.
NEEDED = [
    {"replicas": None},
    {"drainSeconds": None},
    {"bootstrap": {"secret": None}},
    {"storage": {"size": None}},
    {"service": {"port": None}},
    {"clusterDomain": None},
]
BACKUP = {"claim": "backups", "recoveryKey": "usher-recovery-public-x"}


def each_as_null(values: Object) -> Iterator[Object]:
    for key, value in values.items():
        yield {key: None}
        if isinstance(value, dict):
            yield from ({key: inner} for inner in each_as_null(value))


def test_every_null_that_the_last_chart_accepts_is_accepted(earlier):
    def accepts(chart, values):
        try:
            return bool(render(values, chart=chart))
        except Failed:
            return False

    chart = earlier / "helm/usher"
    defaults = yaml.safe_load((CHART / "values.yaml").read_text())
    nulls = [values for values in each_as_null(defaults) if values not in NEEDED]
    assert [values for values in nulls if not accepts(CHART, values) and accepts(chart, values)] == []


@pytest.mark.parametrize(
    "values", NEEDED + [{"backup": BACKUP | {key: None}} for key in ("intervalSeconds", "keepLast", "keepDays")]
)
def test_a_blank_value_that_is_needed_is_refused(values):
    with pytest.raises(Failed, match="is blank; give it a value"):
        render(values)
