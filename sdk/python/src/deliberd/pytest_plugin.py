"""The pytest fixture. Pytest loads it when this package is installed."""

from collections.abc import Iterator

import pytest

from .testing import Cluster


@pytest.fixture
def deliberd_cluster(monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    """A temporary node. `Client()` connects to it as the agent `program`."""
    with Cluster() as cluster:
        for name, value in cluster.env().items():
            monkeypatch.setenv(name, value)
        yield cluster
