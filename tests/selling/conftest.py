import contextlib
from collections.abc import Iterator
from pathlib import Path

import pytest
from usher_kit import require_isolation

from .receiver import Receiver
from .relay import Relay
from .servers import OneNode, ThreeNodes, one_node, three_nodes
from .stand_in import Stripe
from .vendor import Vendor


@pytest.fixture(scope="session", autouse=True)
def isolated() -> None:
    """Refuses to run where a mistake could reach Stripe or send a real mail."""
    require_isolation()


@pytest.fixture
def receiver() -> Iterator[Receiver]:
    with contextlib.closing(Receiver()) as started:
        yield started


@pytest.fixture
def relay() -> Iterator[Relay]:
    with contextlib.closing(Relay()) as started:
        yield started


@pytest.fixture
def stripe() -> Iterator[Stripe]:
    with contextlib.closing(Stripe()) as stand_in:
        yield stand_in


@pytest.fixture
def usher(binary: Path, tmp_path: Path, stripe: Stripe) -> Iterator[OneNode]:
    with one_node(binary, tmp_path, f"stripe.api_url={stripe.url}") as node:
        yield node


@pytest.fixture
def nodes(binary: Path, tmp_path: Path, stripe: Stripe) -> Iterator[ThreeNodes]:
    with three_nodes(binary, tmp_path, f"stripe.api_url={stripe.url}") as started:
        yield started


@pytest.fixture
def vendor(usher: OneNode, stripe: Stripe) -> Vendor:
    return Vendor(usher, stripe)
