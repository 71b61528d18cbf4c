"""The pytest fixture. Pytest loads it when this package is installed."""

from collections.abc import Iterator

import pytest

from ._session import State
from .testing import Cluster


@pytest.fixture
def deliberd_cluster(monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    """A temporary node. `Client()` connects to it as the agent `program`, even if that client was made earlier."""
    with Cluster() as cluster:
        for name, value in cluster.env().items():
            monkeypatch.setenv(name, value)
        State.generation += 1
        yield cluster
        State.generation += 1
