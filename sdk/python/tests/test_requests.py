"""Requests with an id, from the question to the result."""

import asyncio
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from itertools import islice
from pathlib import Path
from typing import Any

import pytest

from deliberd import (
    AlreadyStartedError,
    AsyncClient,
    AsyncHandle,
    Call,
    Client,
    Handle,
    InputError,
    NotApprovedError,
    PendingError,
    ProofError,
    Reason,
    RefusedError,
    current_approval,
)
from deliberd.testing import Cluster

Decide = Callable[..., Handle]

KIM: Any = {"approvers": ["kim"]}
BOTH: dict[str, Any] = {"approvers": ["kim", "lee"], "approvals": 2}


@pytest.fixture
def client(shared: Cluster) -> Client:
    return shared.client()


@pytest.fixture
def decide(shared: Cluster, client: Client) -> Decide:
    """Opens a request, has kim decide it, and returns its handle."""

    def decide(request_id: str, choice: str = "yes", tool: str = "pay", **rule: Any) -> Handle:
        handle = client.request(tool, {"cents": 7}, id=request_id, **KIM | rule)
        vote(shared, handle.subject, kim=choice)
        handle.refresh()
        return handle

    return decide


def vote(cluster: Cluster, subject: str, **choices: Any) -> None:
    for name, choice in choices.items():
        cluster.client(name).agora.vote(roundId=subject, choice=choice, reason=f"{name} says {choice}")


def never(_: object) -> None:
    pytest.fail("the call has run")


def fail(_: object) -> None:
    raise OSError("the bank is closed")


def test_another_process_runs_a_request_once_and_a_repeat_gets_its_result(shared: Cluster, client: Client) -> None:
    handle = client.request("pay", {"cents": 7}, id="once", **BOTH)
    assert (handle.status, handle.decision, handle.result, handle.earlier) == ("pending", None, None, [])
    with pytest.raises(PendingError) as pending:
        handle.run(never)
    assert pending.value.details == {"id": "once", "subject": handle.subject}
    vote(shared, handle.subject, kim="yes", lee="yes")
    assert handle.wait().reasons == [Reason("kim", "yes", "kim says yes"), Reason("lee", "yes", "lee says yes")]

    script = "import deliberd; deliberd.Client().get_request('once').run(lambda handle: print(handle.id, handle.arguments))"
    environment = shared.env() | {"PYTHONPATH": ":".join(sys.path)}
    assert subprocess.check_output([sys.executable, "-c", script], env=environment, text=True) == "once {'cents': 7}\n"

    with pytest.raises(AlreadyStartedError, match="its result is: ran"):
        handle.run(never)
    repeat = client.approve("pay", {"cents": 7}, id="once", reason="Reworded in a deploy.", **BOTH)
    assert (repeat.approved, repeat.outcome, repeat.result, repeat.id) == (False, "approved", "ran", "once")
    assert repeat.subject == handle.subject and repeat.approved_by == ["kim", "lee"]


def test_an_id_belongs_to_one_call(client: Client) -> None:
    client.request("pay", {"cents": 1, "to": "acme"}, id="mine", **KIM)
    others: list[Any] = [("pay", {"cents": True, "to": "acme"}, "cents"), ("wipe", {"cents": 1}, "the tool, to")]
    for tool, arguments, differing in others:
        with pytest.raises(RefusedError, match=rf"differs in {differing} \(other_call"):
            client.request(tool, arguments, id="mine", **KIM)
    with pytest.raises(RefusedError, match="not_found"):
        client.get_request("nobody's")


def test_racing_workers_ask_once_and_run_once(shared: Cluster) -> None:
    clients, ran = [shared.client() for _ in range(4)], []

    def work(handle: Handle) -> None:
        try:
            ran.append(handle.run(lambda _: current_approval()))
        except AlreadyStartedError as error:
            assert not error.decision

    with ThreadPoolExecutor(len(clients)) as pool:
        handles = list(pool.map(lambda client: client.request("pay", {}, id="race", **KIM), clients))
        (subject,) = {handle.subject for handle in handles}
        vote(shared, subject, kim="yes")
        assert all(pool.map(lambda handle: handle.wait(), handles))
        list(pool.map(work, handles))
        assert [decision and decision.id for decision in ran] == ["race"] and current_approval() is None
        list(pool.map(lambda handle: handle.refresh(), handles))
        assert len({again.subject for again in pool.map(lambda handle: handle.ask_again(), handles)} - {subject}) == 1


def test_a_failure_is_final_unless_the_call_may_be_retried(decide: Decide) -> None:
    final, retried = decide("final"), decide("retried")
    with pytest.raises(OSError, match="closed"):
        final.run(fail)
    with pytest.raises(AlreadyStartedError, match="failed"):
        final.run(never, retry_after=0)

    with pytest.raises(OSError, match="closed"):
        retried.run(fail, retry_after=0)
    for retry_after in None, timedelta(hours=1):
        with pytest.raises(AlreadyStartedError, match="unknown"):
            retried.run(never, retry_after)
    assert retried.run(lambda _: bool(current_approval()), retry_after=0) and retried.result == "ran"
    with pytest.raises(RefusedError, match="already_reported"):
        retried.report("failed")


def test_a_withdrawn_request_leaves_the_inboxes_and_cannot_run(shared: Cluster, client: Client, decide: Decide) -> None:
    pending, approved, started = client.request("pay", {}, id="cancelled", **KIM), decide("unwanted"), decide("too late")
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(client.get_request("cancelled").wait)
        pending.withdraw("the customer has cancelled")
        assert waiting.result().outcome == "withdrawn" and not waiting.result().objections
    assert pending.subject not in [request.subject for request in shared.client("kim").inbox(wait=False)]

    client.get_request("unwanted").withdraw()
    with pytest.raises(NotApprovedError, match="withdrawn"):
        approved.run(never)  # this handle has not heard of it
    assert client.get_request("unwanted").status == approved.status == "withdrawn"

    with pytest.raises(RefusedError, match="already_started"):
        started.run(lambda handle: handle.withdraw())


def test_asking_again_shows_the_history_and_leaves_old_handles_behind(shared: Cluster, client: Client) -> None:
    first = client.request("pay", {"cents": 900}, id="corrected", **KIM)
    stale = client.get_request("corrected")
    vote(shared, first.subject, kim="no")
    assert first.wait().objections[0].reason == "kim says no"
    second = first.ask_again({"cents": 400}, reason="as kim suggests")
    third = second.ask_again(**BOTH)
    history = [{"subject": first.subject, "status": "rejected"}, {"subject": second.subject, "status": "withdrawn"}]
    shown = shared.client("kim").agora.get(roundId=third.subject)["proposal"]["action"]
    assert shown["arguments"] == {"cents": 400, "$earlier": history} and third.earlier == history

    vote(shared, third.subject, kim="yes", lee="yes")
    with pytest.raises(RefusedError, match="other_call"):
        stale.run(never)  # its holder may still think of 900
    assert client.request("pay", {"cents": 400}, id="corrected", **BOTH).run(lambda handle: handle.arguments) == {"cents": 400}
    with pytest.raises(InputError, match="needs a rule"):
        client.get_request("corrected").ask_again()


def test_a_deadline_limits_deciding_and_not_collecting(client: Client, decide: Decide) -> None:
    approved = decide("in time", timeout=timedelta(seconds=2))
    late = client.approve("pay", {}, call_id="late", timeout=2, **KIM)  # it ends after the first one's deadline
    repeat = client.approve("pay", {}, call_id="late", timeout=2, wait=0, **KIM)
    assert (repeat.outcome, repeat.subject) == ("timed-out", late.subject)
    assert client.approve("pay", {"cents": 7}, id="in time", wait=0, **KIM).require().subject == approved.subject


def test_calls_may_share_a_call_id_and_a_new_rule_asks_again(shared: Cluster, client: Client) -> None:
    def ask(cents: int, **rule: Any) -> Handle:
        with pytest.raises(PendingError) as pending:
            client.approve("pay", {"cents": cents}, call_id="call\n0" + "x" * 300, wait=timedelta(0), **rule)
        return client.get_request(pending.value.details["id"])

    first, second = ask(1, **KIM), ask(2, **KIM)
    vote(shared, first.subject, kim="yes")
    stricter = ask(1, **BOTH)
    assert (stricter.id, stricter.earlier) == (first.id, [{"subject": first.subject, "status": "withdrawn"}])

    second.withdraw()
    assert client.approve("pay", {"cents": 2}, call_id="call\n0" + "x" * 300, **BOTH).outcome == "withdrawn"

    with shared.voting(ada="yes"):
        decision = client.approve("pay", {}, call_id="reported", approvers=["ada"])
    client.report(decision, "ran")
    assert client.approve("pay", {}, call_id="reported", **BOTH).result == "ran"


def test_an_approval_must_meet_the_policy_of_the_process_that_runs_it(client: Client, decide: Decide) -> None:
    def policy(call: Call) -> Any:
        return BOTH if call.arguments["cents"] > 5 else KIM

    decide("small", tool="refund")
    with pytest.raises(ProofError, match="too_few_approvals"):
        client.approve("refund", {"cents": 7}, id="small", **BOTH)
    (handle,) = client.decided("refund", policy, wait=False)
    with pytest.raises(NotApprovedError, match="1 of the 2"):
        handle.run(never)
    assert client.agora.get(roundId=handle.ask_again().subject)["proposal"]["voters"] == ["kim", "lee"]


def test_a_standing_approval_decides_new_and_waiting_requests(shared: Cluster, client: Client) -> None:
    rule, kim = KIM | {"may_vary": ["cents"]}, shared.client("kim")
    first, waiting = (client.request("tip", {"cents": cents}, id=f"tip {cents}", **rule) for cents in (1, 2))
    (offer,) = kim.query("gate.standing", {"gate": "program", "subject": first.subject})["standing"]
    kim.gate.allow(gate="program", subject=first.subject, scopes=offer["scopes"], for_ms=600_000)
    with ThreadPoolExecutor() as pool:
        released = pool.submit(waiting.wait)
        vote(shared, first.subject, kim="yes")
        assert released.result().outcome == "standing"
    covered, unwanted = (client.request("tip", {"cents": cents}, id=f"tip {cents}", **rule) for cents in (3, 4))
    assert (covered.status, covered.subject) == ("standing", first.subject)
    unwanted.withdraw()
    assert client.get_request("tip 4").wait().outcome == "withdrawn"
    assert unwanted.ask_again().status == "pending"
    assert [handle.run(lambda handle: handle.arguments["cents"]) for handle in client.decided("tip", wait=False)] == [1, 2, 3]
    assert client.get_request("tip 3").result == "ran"


def test_the_queue_repeats_what_is_unfinished_and_finishes_what_cannot_run(
    client: Client, decide: Decide, caplog: pytest.LogCaptureFixture
) -> None:
    def policy(call: Call) -> Any:
        return {"queue": KIM}[call.tool]

    for request_id, choice, tool in [("q1", "yes", "broken"), ("q2", "no", "queue"), ("q3", "yes", "queue")]:
        decide(request_id, choice, tool)
    delivered = islice(client.decided(["broken", "queue"], policy, every=0.01), 3)
    assert [handle.id for handle in delivered] == ["q2", "q3", "q3"]
    assert client.get_request("q2").result == "not_run" and "'q1' is passed over" in caplog.text


def test_the_async_client_has_the_same_handles(shared: Cluster) -> None:
    async def pay(handle: AsyncHandle) -> object:
        await asyncio.sleep(0)
        approval = current_approval()
        return handle.id, approval and approval.approved_by

    async def serve() -> object:
        async with AsyncClient(shared.nodes, shared.env()["DELIBERD_AS"]) as client:
            queue = client.decided("async", KIM, every=3600)
            delivered = asyncio.ensure_future(anext(queue))
            first = await client.request("async", {}, id="async", **KIM)
            with pytest.raises(PendingError):
                await first.wait(0.05)
            await asyncio.to_thread(vote, shared, first.subject, kim="yes")
            assert await (await delivered).run(pay) == ("async", ["kim"])
            await queue.aclose()
            await first.refresh()
            await (again := await first.ask_again()).withdraw()
            await again.report("not_run")
            return (await client.get_request("async")).earlier[0]["result"], again.result

    assert asyncio.run(serve()) == ("ran", "not_run")


def test_a_function_that_would_not_have_run_is_refused_before_the_start(decide: Decide) -> None:
    async def later(_: object) -> None:
        pass

    def generator(_: object) -> Iterator[None]:
        yield

    handle = decide("not runnable")
    cases: list[tuple[Any, Any]] = [(later, None), (generator, None), (None, None), (print, "soon")]
    for function, retry_after in cases:
        with pytest.raises(InputError):
            handle.run(function, retry_after)
    assert handle.decision


@pytest.mark.parametrize(
    "call",
    [
        *(lambda client, id=id: client.request("pay", {}, id=id, **KIM) for id in ("", "a\nb", "x" * 201, 17, None, "\ud800")),
        *(lambda client, wait=wait: client.approve("pay", {}, wait=wait, **KIM) for wait in ("1", True, float("nan"))),
        lambda client: client.approve("pay", {}, id="a", call_id="a", **KIM),
        lambda client: client.request("pay", {}, id="a", may_vary="cents", **KIM),
        lambda client: client.get_request("a", "kim"),
        lambda client: client.decided([]),
        lambda client: client.decided("pay", every="often"),
    ],
)
def test_bad_input_is_refused_before_anything_is_sent(identity: Path, call: Callable[[Client], object]) -> None:
    with pytest.raises(InputError):
        call(Client("http://127.0.0.1:1", identity))
