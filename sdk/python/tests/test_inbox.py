import asyncio
import json
from concurrent.futures import Future

import pytest

from deliberd import AsyncClient, AsyncRequest, ProofError, Verifier
from deliberd.testing import Cluster

HOUR = 3600


def open_round(cluster: Cluster) -> str:
    opened = cluster.client().deliberatic.open(title="?", participants=["ada", "ben", "cyd"], windows={"collect_ms": HOUR * 1000})
    return opened.result["round"]


def end_round(cluster: Cluster, subject: str) -> None:
    for name in "ada", "ben", "cyd":
        cluster.client(name).deliberatic.done(round=subject)


def test_a_late_answer_is_noticed(cluster: Cluster, caplog: pytest.LogCaptureFixture) -> None:
    subject = open_round(cluster)
    request = next(cluster.client("ada").inbox())
    assert request.time_left() == pytest.approx(HOUR, rel=0.5)
    request.deadline_ms = 1
    assert request.time_left() == 0
    end_round(cluster, subject)
    assert request.answer(answer="A") is None
    assert request.missed and request.missed.code == "round_closed"
    assert "does not count" in caplog.text


def test_a_round_that_is_being_handled_waits_while_others_are_yielded(cluster: Cluster, caplog: pytest.LogCaptureFixture) -> None:
    first, inbox = open_round(cluster), cluster.client("ada").inbox(wait=False)
    work: Future[None] = Future()
    next(inbox).handled_by(work)
    cluster.client("ben").deliberatic.position(round=first, answer="B")  # changes the request
    second = open_round(cluster)
    assert next(inbox).subject == second
    work.set_exception(ValueError("no model"))
    assert [request.subject for request in inbox] == [first]
    assert "no model" in caplog.text


def test_tasks_answer_all_requests_at_once_and_each_once(cluster: Cluster) -> None:
    subjects = [cluster.client().agora.propose(action={"n": n}, voters=["ada"], approvals=1).result["roundId"] for n in range(3)]
    started, answered = [], []

    async def serve() -> None:
        all_started = asyncio.Event()

        async def handle(request: AsyncRequest) -> None:
            started.append(request.subject)
            if len(started) == len(subjects):
                all_started.set()
            await all_started.wait()
            answered.append(await request.answer(choice="yes"))

        async with AsyncClient(cluster.nodes, cluster.env("ada")["DELIBERD_AS"]) as ada:
            async for request in ada.inbox(wait=False):
                request.handled_by(asyncio.create_task(handle(request)))

    asyncio.run(serve())
    assert sorted(started) == sorted(subjects) and [bool(answer) for answer in answered] == [True] * 3


def test_a_verifier_says_what_another_file_is(cluster: Cluster) -> None:
    client, subject = cluster.client(), open_round(cluster)
    end_round(cluster, subject)
    genesis, export = client.membership.genesis()["genesis"], client.query("deliberatic.export", {"round": subject})
    for file, says in [(export, "evidence verify"), (genesis, "is a genesis"), ({}, "proof get"), ({"v": 3}, "newer SDK")]:
        with pytest.raises(ProofError, match=says):
            Verifier(genesis).verify(json.dumps(file))
    with pytest.raises(ProofError, match="not a genesis"):
        Verifier(client.prove(1).proof)
