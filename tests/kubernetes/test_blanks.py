"""Helm removes a blank value together with its default. The result is the default, "off", or a refusal."""

from __future__ import annotations

import copy
import functools
import json
import re
from collections.abc import Iterator

import pytest
import yaml
from chart import CHART, Failed, Object, run

DEFAULTS = yaml.safe_load((CHART / "values.yaml").read_text())
# Values that enable the optional parts of the chart. Otherwise blanking those parts' values would have no effect.
IN_USE = {
    "url": "https://license.example.com",
    "backup": {"claim": "backups", "recoveryKey": "usher-recovery-public-x"},
    "restore": {"now": "2027-03-01T14:30Z"},
    "ingress": {"enabled": True},
    "gateway": {"parentRefs": [{"name": "public"}]},
    "monitoring": {"prometheus": "operator"},
}
# The value that means "off", as in docs/operate/kubernetes.md. For a switch it is false, and for a list it is empty.
OFF = {
    "bootstrap.root": "public",
    "gateway.caConfigMap": "",
    "spread.zones": "preferred",
    "spread.machines": "preferred",
}
LEFT_OUT = ("image.pullPolicy", "podSecurityContext", "resources", "settings")
# Values that must not be blank. Kubernetes or the server would refuse the result, or a feature that is off by default
# would be turned on.
NEEDED = [
    "backup.intervalSeconds",
    "backup.keepDays",
    "backup.keepLast",
    "bootstrap.rootSecret",
    "bootstrap.secret",
    "clusterDomain",
    "drainSeconds",
    "image.repository",
    "monitoring.prometheus",
    "podSecurityContext.seccompProfile.type",
    "replicas",
    "restore.secret",
    "service.port",
    "service.type",
    "signing.secret",
    "storage.size",
]
ABSENT = object()


def paths(values: Object = DEFAULTS, prefix: str = "") -> Iterator[tuple[str, object]]:
    for key, value in values.items():
        yield prefix + key, value
        if isinstance(value, dict):
            yield from paths(value, f"{prefix}{key}.")


def with_value(base: Object, path: str, value: object) -> Object:
    values = section = copy.deepcopy(base)
    *parents, key = path.split(".")
    if value is ABSENT and path not in dict(paths(base)):
        return values
    for parent in parents:
        section = section.setdefault(parent, {})
    section[key] = value
    if value is ABSENT:
        del section[key]
    return values


@functools.cache
def output(values: str) -> str:
    try:
        return run("helm", "template", "usher", CHART, "-f", "-", stdin=values)
    except Failed as refusal:
        return str(refusal)


def outcome(base: Object, path: str, value: object) -> str:
    """Renders the chart with one value changed. Returns the manifests, or the error message."""
    return output(json.dumps(with_value(base, path, value)))


@pytest.mark.parametrize("base", [{}, IN_USE], ids=["defaults", "in-use"])
@pytest.mark.parametrize("path", dict(paths()))
def test_blank_chart_value_means_the_default_or_off_or_else_is_refused(base: Object, path: str) -> None:
    blank, default = outcome(base, path, None), outcome(base, path, ABSENT)
    if blank == default or f": {path} is blank;" in blank:
        return
    if path.startswith(LEFT_OUT):
        added = set(blank.splitlines()) - set(default.splitlines())
        assert [line for line in added if not re.fullmatch(r" *(usher/checksum: .*|(\w+:)? ?(null|{})?)", line)] == []
    else:
        kind = type(dict(paths())[path])
        assert path in OFF or kind in (bool, list), blank[:300]
        assert blank == outcome(base, path, OFF.get(path, kind()))


@pytest.mark.parametrize("path", NEEDED)
def test_blank_required_chart_value_is_refused(path: str) -> None:
    assert f": {path} is blank;" in outcome(IN_USE, path, None)[:300]
