"""The private value classes behave like frozen dataclasses: each test runs with both."""

import copy
import pickle
from dataclasses import FrozenInstanceError, asdict, dataclass, field, replace

import pytest

from usher_client._frozen import frozen
from usher_client._messages import Queued


@pytest.fixture(params=[frozen, dataclass(frozen=True)], ids=["frozen", "dataclass"])
def decorate(request):
    return request.param


def define(decorate):
    @decorate
    class Key:
        name: str
        secret: str = field(default="hidden", repr=False)
        notes: list = field(default_factory=list, compare=False)

    return Key


def test_values_are_equal_by_class_and_compared_fields(decorate):
    key, other_class = define(decorate), define(decorate)
    assert {key("a"), key("a", notes=[1])} == {key("a")}
    assert key("a") not in (key("b"), key("a", "other"), other_class("a"), ("a", "hidden"))


def test_a_secret_is_not_shown(decorate):
    assert repr(define(decorate)("a")) == "define.<locals>.Key(name='a', notes=[])"


def test_a_class_keeps_its_own_repr(decorate):
    @decorate
    class Masked:
        secret: str

        def __repr__(self):
            return "***"

    assert repr(Masked("hidden")) == "***"


@pytest.mark.parametrize("name", ["name", "secret", "unknown"])
def test_a_value_cannot_be_changed(decorate, name):
    key = define(decorate)("a")
    with pytest.raises(FrozenInstanceError):
        setattr(key, name, "b")
    with pytest.raises(FrozenInstanceError):
        delattr(key, name)
    assert asdict(replace(key, name="b")) == {"name": "b", "secret": "hidden", "notes": []}


def test_a_value_can_be_copied_and_pickled():
    queued = Queued(3, is_ready=False, ticket="ticket")
    assert copy.deepcopy(queued) == pickle.loads(pickle.dumps(queued)) == queued
