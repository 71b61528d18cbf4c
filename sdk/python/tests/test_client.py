import asyncio
import contextlib
import itertools
import pickle
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest

from deliberd import AsyncClient, Client, DeliberdError, InputError, ProofError, RefusedError, UnavailableError, Verifier, _events
from deliberd.testing import Cluster


def propose(client, name, voters=("ada",)):
    return client.agora.propose(id=name, action={"n": 1.0}, voters=voters, approvals=1)


def test_a_write_is_verified_and_a_list_pages_itself(cluster):
    client = Client()
    answers = [propose(client, f"r{n}") for n in range(5)]
    assert answers[0].result["roundId"] == "program/r0" and answers[0].proof["answer"]
    subjects = [f"program/r{n}" for n in range(5)]
    assert [row["roundId"] for row in client.agora.list(limit=2)] == subjects

    async def listed():
        async with AsyncClient() as concurrent:
            await propose(concurrent, "r5")
            return [row["roundId"] async for row in concurrent.agora.list(limit=4)]

    assert asyncio.run(listed()) == [*subjects, "program/r5"]


def test_every_method_of_the_node_is_there(cluster):
    for client in (Client(), AsyncClient()):
        for method in Client().rpc.discover()["methods"]:
            group, verb = method["name"].replace("bounce.pass", "bounce.pass_").split(".")
            assert method["summary"] in getattr(getattr(client, group), verb).__doc__


def test_a_refusal_has_a_code_and_a_fix(cluster):
    with pytest.raises(RefusedError) as refused:
        Client().agora.get(roundId="program/none")
    error = pickle.loads(pickle.dumps(refused.value))
    assert error.code == "not_found" and error.fix and error.fix in str(error)


def test_a_write_whose_response_is_lost_is_sent_again_and_runs_once(cluster, proxy):
    sent = []

    def lose(method, params, forward):
        response = forward()
        if method != "agora.propose":
            return response
        sent.append(params)
        return None

    lossy = proxy(cluster.nodes[0], lose)
    answer = Client([lossy, *cluster.nodes]).agora.propose(action={}, voters=["ada"], approvals=1)
    assert [action["id"] for action in sent] == [answer.action_id]
    with pytest.raises(UnavailableError) as unknown:
        propose(Client(lossy, patience=0.3), "later")
    assert Client().submit(unknown.value.action).result["roundId"] == "program/later"
    assert len(list(Client().agora.list())) == 2


def test_a_node_cannot_change_the_result_of_a_write(cluster, proxy):
    def alter(method, params, forward):
        return {"result": forward()["result"] | {"result": "forged"}} if method == "agora.propose" else forward()

    assert propose(Client(proxy(cluster.nodes[0], alter)), "r").result["roundId"] == "program/r"


def test_a_node_cannot_pass_off_a_refusal_as_a_result(cluster, proxy):
    def alter(method, params, forward):
        forward()
        return {"result": {"proof": Client().node.proof(action=params["id"])}} if method == "agora.vote" else forward()

    with pytest.raises(ProofError, match="unproven"):
        Client(proxy(cluster.nodes[0], alter)).agora.vote(roundId="program/none", choice="yes")


def test_the_genesis_of_another_cluster_is_not_trusted(cluster, proxy):
    with Cluster() as other:
        genesis = other.client().membership.genesis()
        assert propose(Client([*other.nodes, *cluster.nodes]), "r")
        with pytest.raises(DeliberdError, match="wrong_cluster"):  # and not only that the last node is absent
            Client([*other.nodes, "http://127.0.0.1:1"], patience=0.5).prove(0)
    with pytest.raises(ProofError, match="wrong_cluster"):
        Client(proxy(cluster.nodes[0], lambda method, _, forward: {"result": genesis})).prove(0)


def test_a_lost_node_does_not_hide_a_recovery(cluster, monkeypatch):
    def recovered(*_):
        raise ProofError("recovery_not_accepted", "epoch 2 was opened by a recovery", "accept it")

    monkeypatch.setattr("deliberd.Verifier.verify", recovered)
    with pytest.raises(ProofError, match="recovery_not_accepted"):
        Client([*cluster.nodes, "http://127.0.0.1:1"], patience=3600).prove(0)


def test_a_frozen_node_is_passed_over_and_an_absent_one_is_named(cluster):
    with socket.create_server(("127.0.0.1", 0)) as frozen:
        address = f"http://127.0.0.1:{frozen.getsockname()[1]}"
        assert Client([address, *cluster.nodes]).node.status()["ready"]
    with pytest.raises(UnavailableError, match=f"{address} cannot be reached"):
        Client(address, patience=3600).node.status()


def test_events_and_proofs_continue_through_a_lost_leader_and_a_change_of_voters(four, proxy):
    client = four.client()
    leader = next(node for node in four.nodes if Client(node, client.identity).node.status()["role"] == "leader")
    reader = Client([leader, *four.nodes], client.identity)
    proposed = (event for event in reader.events(0) if event.type == "agora.proposed")
    propose(client, "r0")
    assert next(proposed).subject == "program/r0"
    removed = reader.node.status()["node_id"]
    four.kill_leader()
    propose(client, "r1")
    four.run("remove", removed, "--as", "operator")
    next(event for event in client.events(0) if event.type == "membership.voters_changed" and event.data["epoch"] == 2)
    propose(client, "r2")
    events = list(itertools.islice(proposed, 2))
    assert [event.subject for event in events] == ["program/r1", "program/r2"]
    verified = reader.prove(events[1].index)
    assert (verified.epoch, len(verified.signers), verified.event["data"]) == (2, 2, events[1].data)
    assert Verifier(client.membership.genesis()["genesis"]).verify(propose(client, "r3").proof).epoch == 2

    asked = []

    def note(method, params, forward):
        asked.extend(params if method == "node.proof" else ())
        return forward()

    newcomer = Client(proxy(next(node for node in four.nodes if node != leader), note), client.identity)
    assert propose(newcomer, "r4").proof["links"]
    assert asked == ["leaf"], "an erasure can remove the response before the client asks for the links"


def test_events_beyond_the_log_are_refused(cluster):
    with pytest.raises(RefusedError, match="beyond_log"):
        next(Client().events(10**9))


def test_an_agent_votes_responds_and_argues(cluster):
    def agent(name):
        for request in cluster.client(name).inbox():
            if request.kind == "agora.vote":
                request.answer(choice="yes" if request.details["proposal"]["action"]["n"] == 1 else "no")
            elif request.kind == "acp.respond":
                request.answer(response_type="endorse", confidence=0.9)
                return
            elif request.kind == "deliberatic.position":
                request.answer(
                    answer="ada" if name == "ben" else name, evidence=[{"type": "external", "value": 0.8, "confidence": 0.2}], final=True
                )
            elif request.kind == "deliberatic.evidence":
                request.answer("deliberatic.done")
            elif request.kind == "deliberatic.confirm":
                request.answer(accept=True)

    def end(kind, subject):
        return next(event.data for event in eve.events(0, subject=subject) if event.type == kind)

    eve = cluster.client("eve")
    with ThreadPoolExecutor() as pool:
        agents = pool.map(agent, ["ada", "ben", "cyd"])
        assert end("agora.resolved", propose(eve, "r").result["roundId"])["approval"]["approved"]
        debate = eve.deliberatic.open(title="Which?", task={}, participants=["ada", "ben", "cyd"])
        assert end("deliberatic.decided", debate.action_id)["answer"] in ("ada", "ben", "cyd")
        proposal = eve.acp.submit(type="proposal", domain="ops.deploy", payload={}, quorum=3)
        assert end("acp.decided", proposal.action_id)["outcome"] == "approved"
        list(agents)


def test_a_request_comes_once_and_a_late_answer_is_no_error(cluster):
    propose(Client(), "r", ["ada", "ben"])
    (request,) = cluster.client("ada").inbox(wait=False)
    with pytest.raises(RefusedError, match="malformed|choice"):
        request.answer(choice="perhaps")
    with pytest.raises(InputError, match="not_asked"):
        request.answer("acp.respond")
    cluster.client("ben").agora.vote(roundId="program/r", choice="yes")
    assert request.answer(choice="no") is None


def test_a_node_cannot_have_another_kind_of_action_signed(cluster, proxy):
    asks = [{"kind": kind, "subject": "x", "title": ""} for kind in ("registry.revoke", "agora.delegate")]
    assert list(Client(proxy(cluster.nodes[0], lambda *_: {"result": {"asks": asks, "version": ""}})).inbox(wait=False)) == []


@pytest.mark.parametrize("drip", [b"", b"HTTP/1.1 200 OK\r\nX: " + b"a" * 10_000], ids=["frozen", "dripping"])
def test_events_pass_over_a_node_that_never_finishes_its_response(cluster, drip):
    done = threading.Event()

    def serve():
        with server.accept()[0] as connection, contextlib.suppress(OSError):
            for byte in drip:
                if not done.wait(0.1):
                    connection.send(bytes([byte]))
            done.wait()

    with socket.create_server(("127.0.0.1", 0)) as server, ThreadPoolExecutor() as pool:
        pool.submit(serve)
        try:
            assert next(Client([f"http://127.0.0.1:{server.getsockname()[1]}", *cluster.nodes]).events(0)).index > 0
        finally:
            done.set()


def test_a_blocking_iterator_outlasts_the_event_loop_that_began_it(cluster):
    async def begin():
        return next(events)

    events = Client().events(0)
    assert asyncio.run(begin()).index < next(events).index


def test_a_forked_process_has_its_own_connections(cluster):
    script = """
import os, deliberd
client = deliberd.Client()
client.node.status()
# A joined thread may still be ending, and a child would inherit any lock that it holds.
while os.path.isdir("/proc/self/task") and len(os.listdir("/proc/self/task")) > 1:
    os.sched_yield()
name = "kim" if (child := os.fork()) else "lee"
assert all(client.registry.get(id=name)["id"] == name for _ in range(100))
assert not child or os.waitpid(child, 0)[1] == 0
"""
    subprocess.run([sys.executable, "-c", script], check=True)


def test_the_proof_of_another_event_is_refused(cluster, proxy):
    with pytest.raises(ProofError, match="another event"):
        Client(proxy(cluster.nodes[0], lambda _, params, forward: forward(params={"leaf": 2} if "leaf" in params else params))).prove(1)


def test_of_seven_nodes_two_cannot_refuse_a_call(cluster, proxy):
    refusal = {"error": {"code": -32000, "message": "no", "data": {"code": "not_found"}}}
    liars = [proxy(cluster.nodes[0], lambda *_: refusal) for _ in range(2)]
    honest = [proxy(cluster.nodes[0], lambda _, __, forward: forward()) for _ in range(5)]
    assert Client(liars + honest).registry.get(id="kim")["kind"] == "human"


def test_an_answer_cannot_name_another_round(cluster):
    propose(Client(), "r0"), propose(Client(), "r1", ["ben"])
    (request,) = cluster.client("ada").inbox(wait=False)
    assert request.answer(choice="yes", roundId="program/r1").result["roundId"] == "program/r0"


def test_an_event_that_a_node_repeats_comes_once(cluster, monkeypatch):
    connect = _events.messages
    monkeypatch.setattr(_events, "messages", lambda session, node, _, limit: connect(session, node, {"since": "0"}, limit))
    assert next(Client().events(10)).index > 10
