"""The private value classes behave like frozen dataclasses."""

import copy
import pickle
from dataclasses import FrozenInstanceError, asdict, dataclass, field, is_dataclass, replace
from typing import Any, List

import pytest

import usher_client
from usher_client._frozen import frozen
from usher_client._messages import Queued


@pytest.fixture(params=[frozen, dataclass(frozen=True)], ids=["frozen", "dataclass"])
def decorate(request: pytest.FixtureRequest) -> Any:
    return request.param


def define(decorate: Any) -> Any:
    @decorate
    class Key:
        name: str
        secret: str = field(default="hidden", repr=False)
        notes: List[int] = field(default_factory=list, compare=False)

    return Key


def test_values_are_equal_by_class_and_compared_fields(decorate: Any) -> None:
    key, other_class = define(decorate), define(decorate)
    assert {key("a"), key("a", notes=[1])} == {key("a")}
    assert key("a") not in (key("b"), key("a", "other"), other_class("a"), ("a", "hidden"))


def test_a_secret_is_not_shown(decorate: Any) -> None:
    assert repr(define(decorate)("a")) == "define.<locals>.Key(name='a', notes=[])"


def test_a_class_keeps_its_own_methods(decorate: Any) -> None:
    class Masked:
        secret: str

        def __repr__(self) -> str:
            return "***"

        def __eq__(self, other: object) -> bool:
            return other == "***"

    masked = decorate(Masked)("hidden")
    assert repr(masked) == masked == "***"
    assert hash(masked) == hash(("hidden",))


@pytest.mark.parametrize("name", ["name", "secret", "unknown"])
def test_a_value_cannot_be_changed(decorate: Any, name: str) -> None:
    key = define(decorate)("a")
    with pytest.raises(FrozenInstanceError):
        setattr(key, name, "b")
    with pytest.raises(FrozenInstanceError):
        delattr(key, name)
    assert asdict(replace(key, name="b")) == {"name": "b", "secret": "hidden", "notes": []}


def test_a_value_can_be_copied_and_pickled() -> None:
    queued = Queued(3, is_ready=False, ticket="ticket")
    assert copy.deepcopy(queued) == pickle.loads(pickle.dumps(queued)) == queued


def test_an_application_can_extend_the_public_dataclasses() -> None:
    public: List[Any] = [getattr(usher_client, name) for name in usher_client.__all__]
    classes: List[Any] = list(filter(is_dataclass, public))
    assert usher_client.StateChange in classes
    for base in classes:
        assert issubclass(dataclass(frozen=True)(type("Extended", (base,), {})), base)
