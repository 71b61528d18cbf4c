"""In a cluster that is too old for requests, a call holds its decision, and one run consumes it."""

from concurrent.futures import ThreadPoolExecutor, wait
from types import SimpleNamespace

import pytest
from agent_fixtures import answer, everywhere, shared_code, waiting
from founded import founded_at_version_3
from scripted import PAUSED, PydanticAI

from deliberd import Client


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    directory = tmp_path_factory.mktemp("old")
    with (
        founded_at_version_3(directory, "program", "kim") as node,
        Client(node, directory / "keys/program.json") as program,
        Client(node, directory / "keys/kim.json") as kim,
    ):
        yield SimpleNamespace(program=program, kim=kim)


@everywhere
def test_a_paused_call_runs_once_after_its_approval(old, make):
    agent = make(client=old.program, pause=True)
    assert (agent.start(), agent.resume()) == (PAUSED, PAUSED)
    paused, (call,) = agent.saved.read_bytes(), agent.waiting()
    assert [request.subject for request in waiting(old)] == [call.subject]
    answer(old)
    assert agent.resume() == {"a": "paid 7"}
    assert old.program.gate.get(gate="program", subject=call.subject)["result"] == "ran"

    agent.saved.write_bytes(paused)
    assert agent.resume() == PAUSED  # a replay is asked for as new
    answer(old, "no", reason="twice")
    assert 'kim: no, "twice"' in agent.resume()["a"]
    assert (agent.ran, waiting(old)) == ([7], [])


@shared_code(PydanticAI)
def test_a_waiting_call_runs_after_its_approval(old, make):
    agent = make(client=old.program)
    with ThreadPoolExecutor() as pool:
        run = pool.submit(agent.start)
        while not (run.done() or waiting(old)):
            wait([run], timeout=0.05)
        answer(old)
    assert (run.result(), agent.ran, waiting(old)) == ({"a": "paid 7"}, [7], [])
