import itertools

import pytest
from agent_fixtures import PAY, RULES, waiting
from scripted import LangChain

from deliberd import Client
from deliberd.testing import Cluster

numbers = itertools.count()


@pytest.fixture(scope="session")
def shared_cluster():
    with Cluster() as cluster:
        cluster.kim = cluster.client("kim")
        yield cluster


@pytest.fixture
def cluster(shared_cluster, monkeypatch):
    """Starting a node takes longer than most of these tests, so each has only its own program, and an empty inbox."""
    shared_cluster.add(program := f"program-{next(numbers)}")
    for name, value in shared_cluster.env(program).items():
        monkeypatch.setenv(name, value)
    yield shared_cluster
    for request in waiting(shared_cluster):
        request.answer(choice="no")


@pytest.fixture
def make(kind, tmp_path):
    """Makes an agent. Two that have the same `saved` are one program before and after a restart."""
    pytest.importorskip(kind.package)
    if issubclass(kind, LangChain):
        pytest.importorskip("langgraph.checkpoint.sqlite")

    def make(calls=PAY, client=None, rules=RULES, saved="saved", **options):
        return kind(client or Client(), rules, calls, tmp_path / saved, **options)

    return make


@pytest.fixture
def offline(identity):
    """A client whose node is down."""
    return Client("http://127.0.0.1:1", identity, patience=0)
