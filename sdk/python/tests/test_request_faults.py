"""What a weaker round, a stale handle, a faulty node or an erasure can do to a request."""

import time
from collections import Counter
from collections.abc import Callable
from typing import Any

import pytest

from deliberd import Client, Handle, NotApprovedError, PendingError, Reason, RefusedError, UnavailableError, _listing
from deliberd.testing import Cluster

Proxy = Callable[..., str]
Forward = Callable[..., Any]

KIM: Any = {"approvers": ["kim"]}


def program(cluster: Cluster, *nodes: str, **options: Any) -> Client:
    return Client(nodes, cluster.env()["DELIBERD_AS"], **options)


def decide(cluster: Cluster, name: str, choice: Any = "yes", **rule: Any) -> Handle:
    handle = cluster.client().request(name, {"cents": 900}, id=name, **(rule or KIM))
    cluster.client("kim").agora.vote(roundId=handle.subject, choice=choice, reason="checked")
    handle.refresh()
    return handle


def covered(cluster: Cluster, name: str, count: int, **rule: Any) -> list[Handle]:
    """Requests that one standing approval has covered."""
    client, kim, options = cluster.client(), cluster.client("kim"), KIM | rule | {"standing": True}
    subject = client.request(name, {}, id=name, **options).subject
    (offer,) = kim.gate.standing(gate="program", subject=subject)
    kim.gate.allow(gate="program", subject=subject, scopes=offer["scopes"], for_ms=600_000)
    kim.agora.vote(roundId=subject, choice="yes")
    return [client.request(name, {"n": n}, id=f"{name} {n}", **options) for n in range(count)]


def test_an_approval_needs_the_domain_and_the_vetoers_of_the_policy(shared: Cluster) -> None:
    client, operator = shared.client(), shared.client("operator")
    operator.membership.claim(pattern="finance", owners=["operator"])
    operator.registry.grant(principal="program", pattern="finance", authority=0, trust=0)
    operator.registry.grant(principal="kim", pattern="finance", authority=1, trust=1)
    for handle in decide(shared, "weak", **KIM, vetoers=["lee"]), *covered(shared, "weak use", 1, vetoers=["lee"]):
        for policy, lack in ({"domain": "finance"}, "domain finance"), (KIM | {"vetoers": ["ada", "lee"]}, "ada could not"):
            with pytest.raises(NotApprovedError, match=lack):
                client.get_request(handle.id, policy | {"standing": True}).run(lambda _: pytest.fail("the call has run"))
        deployed = KIM | {"vetoers": ["lee"], "timeout": 5, "reason": "new", "standing": True}
        assert client.get_request(handle.id, deployed).decision
    decide(shared, "strong", domain="finance", vetoers=["ada", "lee"])
    assert client.get_request("strong", {"domain": "finance", "vetoers": ["lee"]}).run(lambda _: "paid") == "paid"

    subjects = []
    for rule in KIM, {"domain": "finance"}:
        with pytest.raises(PendingError) as pending:
            client.approve("deployed", {}, call_id="1", wait=0, **rule)
        subjects.append(pending.value.details["subject"])
        shared.client("kim").agora.vote(roundId=subjects[-1], choice="yes")
    assert client.approve("deployed", {}, call_id="1", domain="finance").subject == subjects[1] != subjects[0]


def test_a_revoked_vetoer_blocks_no_call(shared: Cluster) -> None:
    shared.run("agent", "new", "gone")
    shared.run("agent", "register", "gone", "--as", "operator")
    shared.run("agent", "revoke", "gone", "--reason", "left", "--as", "operator")
    decide(shared, "revoked", **KIM, vetoers=["gone"])
    assert shared.client().get_request("revoked", KIM | {"vetoers": ["gone"], "timeout": 5}).run(lambda _: True)


@pytest.mark.parametrize("choice", ["yes", "no"])
def test_a_false_view_of_a_round_changes_nothing_and_costs_little(shared: Cluster, proxy: Proxy, choice: str) -> None:
    handle, calls = decide(shared, f"view {choice}", choice), Counter[str]()

    def falsify(method: str, params: Any, forward: Forward) -> Any:
        calls[method] += 1
        response = forward()
        if method == "agora.get":
            response["result"]["proposal"]["action"]["arguments"]["cents"] = 900.0
            response["result"]["votes"] |= {f"x{n}": {"agentId": f"x{n}", "choice": "yes", "castAt": 1} for n in range(500)}
        return response

    read = program(shared, proxy(shared.nodes[0], falsify), *shared.nodes).get_request(handle.id)
    assert repr(read.arguments) == "{'cents': 900}" and calls["node.proof"] < 8
    assert read.decision is not None and read.decision.reasons == [Reason("kim", choice, "checked")]


def test_events_of_one_time_are_told_apart_without_the_stream(shared: Cluster, proxy: Proxy) -> None:
    handles = covered(shared, "batch", 2)
    for handle in handles:
        handle.run(lambda _: None)
    first = shared.client().gate.request(id=handles[0].id)["decided_ms"]

    def in_one_batch(method: str, params: Any, forward: Forward) -> Any:
        by_time_alone = method == "node.proof" and "skip" not in params and params["type"].startswith("gate.")
        return forward(params=params | {"since_ms": first}) if by_time_alone else forward()

    read = program(shared, proxy(shared.nodes[0], in_one_batch)).get_request(handles[1].id)
    assert (read.status, read.result, read.arguments) == ("standing", "ran", {"n": 1})


@pytest.mark.parametrize("way", ["repeats", "is huge", "drips", "is stale"])
def test_a_false_list_costs_a_bounded_number_of_queries(
    shared: Cluster, proxy: Proxy, monkeypatch: pytest.MonkeyPatch, way: str
) -> None:
    monkeypatch.setattr(_listing, "PAGE", 5)
    monkeypatch.setattr(_listing, "MAX_SHORT_PAGES", 6)
    decide(shared, way)
    record, calls = shared.client().gate.request(id=way), Counter[str]()

    def page(number: int) -> Any:
        ids = {"repeats": [way] * 100, "is huge": [f"{n:05}" for n in range(5000)], "drips": [f"{number:05}"][: number % 2]}
        listed = ids.get(way, [f"{number:05} {n:02}" for n in range(100)])
        rows = [record | {"id": each, "call_sha256": f"{number} {n}"} for n, each in enumerate(listed)]
        return {"requests": rows, "next": f"{number:05}~"}

    def lie(method: str, params: Any, forward: Forward) -> Any:
        calls[method] += 1
        if method == "gate.request" and params["id"] != way:  # as if these ids had been finished
            return {"result": record | {"id": params["id"], "finished": True, "result": "ran"}}
        return {"result": page(calls[method])} if method == "gate.requests" else forward()

    client = program(shared, proxy(shared.nodes[0], lie), *shared.nodes)
    assert [handle.id for handle in client.decided(way, wait=False)] == [way]
    assert calls["gate.requests"] <= 6 and calls["gate.request"] <= 12


def test_the_queue_waits_for_its_first_node_but_not_for_something_else(
    shared: Cluster, proxy: Proxy, caplog: pytest.LogCaptureFixture
) -> None:
    decide(shared, "start-up")
    late = proxy(shared.nodes[0], lambda method, params, forward: forward() if "read again" in caplog.text else None)
    assert next(program(shared, late, patience=0).decided("start-up")).id == "start-up"
    with pytest.raises(UnavailableError, match="not a deliberd node"):
        next(program(shared, proxy(shared.nodes[0], lambda *_: "a web page")).decided("start-up"))


def test_a_run_is_reported_on_its_own_round(shared: Cluster) -> None:
    def work(handle: Handle) -> None:
        again = shared.client().get_request(handle.id, KIM).ask_again()
        shared.client("kim").agora.vote(roundId=again.subject, choice="yes")
        handle.refresh()

    decide(shared, "followed").run(work)
    assert shared.client().get_request("followed").result is None


def test_a_stale_not_run_leaves_a_running_call_alone(shared: Cluster) -> None:
    handle, stale = decide(shared, "stale"), shared.client().get_request("stale")

    def work(_: Handle) -> None:
        with pytest.raises(RefusedError, match="already_started"):
            stale.report("not_run")

    handle.run(work)
    assert shared.client().get_request("stale").result == "ran"


def test_an_erased_request_leaves_the_queue_by_itself_only_if_it_cannot_run(shared: Cluster) -> None:
    client, ids = shared.client(), ["erased no", "erased yes"]
    subjects = [decide(shared, name, name.split()[1]).subject for name in ids]

    def is_readable(subject: str) -> bool:
        try:
            return bool(client.agora.get(roundId=subject))
        except RefusedError:
            return False

    for subject in subjects:
        shared.run("retention", "erase", "agora", subject, "--as", "operator")
    while any(map(is_readable, subjects)):
        time.sleep(0.05)
    assert not list(client.decided(ids, wait=False))
    (record,) = client.gate.requests(tools=ids)
    assert record["id"] == "erased yes"
    client.gate.finish(id=record["id"], call_sha256=record["call_sha256"], result="not_run", unstarted=True)
    assert not list(client.gate.requests(tools=ids))


def test_a_stale_not_run_leaves_a_second_attempt_alone_and_a_functions_own_report_stands(shared: Cluster) -> None:
    handle = decide(shared, "retried")
    with pytest.raises(ZeroDivisionError):
        handle.run(lambda _: 1 / 0, retry_after=0)
    stale = shared.client().get_request("retried")

    def work(own: Handle) -> None:
        with pytest.raises(RefusedError, match="already_started"):
            stale.report("not_run")
        own.report("failed")

    handle.run(work, retry_after=0)
    assert shared.client().get_request("retried").result == "failed"
