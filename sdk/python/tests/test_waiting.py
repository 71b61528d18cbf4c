"""What waiting costs, and what a faulty node can do to a request."""

import asyncio
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from deliberd import AsyncClient, Client, PendingError, ProofError, RefusedError, _find, _watch
from deliberd._record import Fields
from deliberd.testing import Cluster

Proxy = Callable[..., str]
Forward = Callable[[], Any]

KIM: dict[str, Any] = {"approvers": ["kim"]}
NOT_FOUND: dict[str, Any] = {"error": {"code": -32000, "message": "no", "data": {"code": "not_found"}}}


@pytest.fixture(autouse=True)
def short_searches(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_find, "SEARCH_TIME", 0.05)


def program(cluster: Cluster, *nodes: str, **options: Any) -> Client:
    return Client(nodes, cluster.env()["DELIBERD_AS"], **options)


def vote(cluster: Cluster, subject: str, choice: Any = "yes") -> None:
    cluster.client("kim").agora.vote(roundId=subject, choice=choice)


def honest(method: str, params: Any, forward: Forward) -> Any:
    return forward()


def streams() -> list[threading.Thread]:
    return [thread for thread in threading.enumerate() if thread.name == "deliberd-events"]


@pytest.mark.parametrize("name", [{}, {"id": "look"}, {"call_id": "look"}], ids=str)
def test_looking_at_an_open_request_writes_nothing(shared: Cluster, proxy: Proxy, name: dict[str, Any]) -> None:
    written: list[str] = []

    def record(method: str, params: Any, forward: Forward) -> Any:
        written.extend([method] if "sig" in params else [])
        return forward()

    def look() -> Any:
        with pytest.raises(PendingError) as pending:
            client.approve("look", {}, wait=0, standing=True, **name, **KIM)
        return pending.value.details["subject"]

    client = program(shared, proxy(shared.nodes[0], record))
    subject = look()
    assert written.count("agora.propose") == 1
    written.clear()
    assert [look(), look()] == [subject, subject] and not written
    vote(shared, subject)
    assert client.approve("look", {}, wait=0, standing=True, **name, **KIM)


def test_the_waits_of_tasks_and_threads_share_one_stream_which_ends_with_them(shared: Cluster, proxy: Proxy) -> None:
    opened, connected = [], threading.Event()

    def count(lines: Iterator[str]) -> Iterator[str]:
        opened.append(streams())
        connected.set()
        return lines

    client = AsyncClient(proxy(shared.nodes[0], honest, count), shared.env()["DELIBERD_AS"])

    async def serve() -> None:
        handles = await asyncio.gather(*(client.request("many", {}, id=f"many {number}", **KIM) for number in range(8)))
        in_thread = client.guard(tool="many", **KIM)(lambda: True)
        waits = [asyncio.ensure_future(wait) for wait in (asyncio.to_thread(in_thread), *(handle.wait() for handle in handles))]
        queue = client.decided("nothing")
        idle = asyncio.ensure_future(anext(queue))
        await asyncio.to_thread(connected.wait)
        with shared.voting(kim="yes"):
            assert all(await asyncio.gather(*waits))
        idle.cancel()
        await asyncio.wait([idle])
        await client.close()

    asyncio.run(serve())
    (threads,) = opened
    for thread in threads:
        thread.join()
    assert threads and not streams()


def hide(lines: Iterator[str]) -> Iterator[str]:
    return (line for line in lines if False)


def invent(lines: Iterator[str]) -> Iterator[str]:
    yield from ("id: 999999999", 'data: {"index":999999999,"type":"agora.resolved","subject":"x","stamp_ms":1}', "")
    yield from hide(lines)


@pytest.mark.parametrize("way", [hide, invent, None], ids=["hides", "invents", "refuses"])
def test_a_node_that_spoils_its_stream_only_delays_a_wait(
    shared: Cluster, proxy: Proxy, monkeypatch: pytest.MonkeyPatch, way: object, request: pytest.FixtureRequest
) -> None:
    monkeypatch.setattr(_watch, "TURN", 0.3)
    looked = threading.Semaphore(0)

    def note(method: str, params: Any, forward: Forward) -> Any:
        response = forward()
        if method == "gate.request":
            looked.release()
        return response

    client = program(shared, proxy(shared.nodes[0], honest, way), proxy(shared.nodes[0], note, lambda lines: lines))
    handle = client.request("pay", {}, id=request.node.name, **KIM)
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(handle.wait)
        for _ in "the request", "the first look", "the look after the stream has started":
            looked.acquire()
        vote(shared, handle.subject)
        assert waiting.result()


def test_a_wait_and_the_queue_outlast_an_outage(shared: Cluster, proxy: Proxy) -> None:
    up, missed = threading.Event(), threading.Semaphore(0)

    def flaky(method: str, params: Any, forward: Forward) -> Any:
        if up.is_set():
            return forward()
        if method.startswith("gate.request"):
            missed.release()
        return None

    client = program(shared, proxy(shared.nodes[0], flaky), patience=0)
    up.set()
    handle = client.request("outage", {}, id="outage", **KIM)
    up.clear()
    with ThreadPoolExecutor() as pool:
        waiting, delivered = pool.submit(handle.wait), pool.submit(next, client.decided("outage"))
        for _ in range(4):
            missed.acquire()
        vote(shared, handle.subject)
        up.set()
        assert waiting.result() and delivered.result().id == "outage"


@pytest.fixture(scope="module")
def records(shared: Cluster) -> dict[str, Any]:
    """The records of a rejected request, and of one that is approved and has not run."""
    client = shared.client()
    for request_id, choice in ("rejected", "no"), ("approved", "yes"):
        vote(shared, client.request("pay", {}, id=request_id, **KIM).subject, choice)
    return {request_id: client.gate.request(id=request_id) for request_id in ("rejected", "approved")}


LIES: dict[str, tuple[str, Callable[[Any], Any]]] = {
    "an approval": ("rejected", lambda records: records["rejected"] | {"status": "approved"}),
    "the approval of another id": ("rejected", lambda records: records["approved"] | {"id": "rejected"}),
    "another record": ("rejected", lambda records: records["approved"]),
    "a weaker rule": ("approved", lambda records: records["approved"] | {"require": {"emergency": True}}),
    "a history": ("approved", lambda records: records["approved"] | {"earlier": [{"subject": "x", "status": "rejected"}]}),
    "a result": ("approved", lambda records: records["approved"] | {"result": "ran", "changed_ms": 1}),
    "an end": ("approved", lambda records: records["approved"] | {"finished": True}),
    "a withdrawal": ("approved", lambda records: records["approved"] | {"status": "withdrawn", "changed_ms": 1}),
    "garbage": ("approved", lambda records: [1]),
}


@pytest.mark.parametrize("lie", LIES)
def test_a_false_record_is_not_believed(shared: Cluster, proxy: Proxy, records: dict[str, Any], lie: str) -> None:
    request_id, forge = LIES[lie]
    liar = proxy(shared.nodes[0], lambda method, _, forward: {"result": forge(records)} if method == "gate.request" else forward())
    with pytest.raises(ProofError):
        program(shared, liar).get_request(request_id)
    handle = program(shared, liar, *shared.nodes).get_request(request_id)
    assert (handle.status, handle.result, bool(handle.decision)) == (request_id, None, request_id == "approved")


@pytest.mark.parametrize("hidden", ["the record", "the decision"])
def test_a_node_that_hides_a_request_gets_nobody_asked_twice(
    shared: Cluster, proxy: Proxy, records: dict[str, Any], hidden: str
) -> None:
    def hiding(method: str, params: Any, forward: Forward) -> Any:
        if method == "gate.requests":
            return {"result": {"requests": [records["approved"] | {"id": f"invented {params}"[:200]}], "next": "more"}}
        if method == "gate.request":
            return NOT_FOUND if hidden == "the record" else {"result": records["approved"] | {"status": "pending"}}
        return forward()

    client = program(shared, proxy(shared.nodes[0], hiding), *shared.nodes)
    handle = client.request("pay", {}, id="approved", **KIM)
    assert handle.decision and handle.subject == records["approved"]["subject"]
    assert "approved" in [handle.id for handle in client.decided("pay", wait=False) if handle.decision]
    if hidden == "the record":  # even if it is the only node, because the cluster refuses the second question
        assert program(shared, client.nodes[0]).request("pay", {}, id="approved", **KIM).decision


def test_a_node_that_replays_a_start_or_drops_a_result_gets_no_second_run(
    shared: Cluster, proxy: Proxy, caplog: pytest.LogCaptureFixture
) -> None:
    seen: dict[str, Any] = {}

    def replay(method: str, params: Any, forward: Forward) -> Any:
        if method == "gate.finish":
            return None
        return seen.setdefault(method, forward()) if method == "gate.start" else forward()

    client = program(shared, proxy(shared.nodes[0], replay), patience=0)
    vote(shared, client.request("replay", {}, id="replay", **KIM).subject)
    first, second = client.get_request("replay"), client.get_request("replay")
    assert first.run(lambda _: "paid") == "paid" and "'replay' is ran, but the cluster has not recorded that" in caplog.text
    with pytest.raises(ProofError, match="another response"):
        second.run(lambda _: pytest.fail("the call has run"))


def test_a_node_cannot_make_a_call_id_forget_its_past_by_denying_requests(shared: Cluster, proxy: Proxy) -> None:
    def deny(method: str, params: Any, forward: Forward) -> Any:
        denial = {"error": {"code": -32000, "message": "no such query", "data": {"code": "unknown_kind"}}}
        return denial if method == "gate.request" else forward()

    client = program(shared, proxy(shared.nodes[0], deny))
    with pytest.raises(RefusedError, match="no such query"):
        client.approve("pay", {}, call_id="denied", **KIM)


JSON = st.none() | st.booleans() | st.integers() | st.sampled_from(["", "ran", "approved", 0.5, [], [1], {}, {"keys": True}])
VALID: dict[str, Any] = {"id": "a", "key": "k", "subject": "s", "call_sha256": "c", "terms_sha256": "t", "status": "pending"}


@given(st.dictionaries(st.sampled_from(sorted(Fields.__dataclass_fields__)), JSON, max_size=2).map(VALID.__or__) | JSON)
def test_any_record_is_read_or_refused_as_malformed(record: Any) -> None:
    try:
        fields = Fields.read(record)
    except ProofError as error:
        assert error.code == "malformed"
    else:
        assert fields.history()[-1]["subject"] == record["subject"]
