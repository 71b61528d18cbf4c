"""The decorator, against a real node."""

import asyncio
import functools
import gc
import inspect
import threading
from collections.abc import AsyncGenerator, Callable, Generator, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from typing import Any

import pytest

from deliberd import (
    AlreadyStartedError,
    Call,
    Client,
    InputError,
    PendingError,
    RefusedError,
    Rule,
    Secret,
    current_approval,
)
from deliberd.testing import Cluster

KIM: Rule = {"approvers": ["kim"]}


class Order:
    def __init__(self, id: str) -> None:
        self.id, self.refunded = id, 0

    def refund(self, cents: int) -> str:
        self.refunded += cents
        return self.id


@pytest.fixture(scope="module")
def node() -> Iterator[Cluster]:
    with Cluster() as cluster:
        yield cluster


@pytest.fixture
def client(node: Cluster) -> Iterator[Client]:
    with node.client() as client:
        yield client


def pending(function: Callable[..., Any], *arguments: Any) -> str:
    with pytest.raises(PendingError) as error:
        function(*arguments)
    return str(error.value.details["subject"])


def approve(node: Cluster, subject: str) -> None:
    node.client("kim").agora.vote(roundId=subject, choice="yes")


def answer(node: Cluster, times: int, before: Callable[[], None]) -> list[Any]:
    """Approves the next requests, and returns their arguments."""
    seen = []
    for request in node.client("kim").inbox():
        assert request.call
        seen.append(request.call["arguments"])
        before()
        request.answer(choice="yes")
        if len(seen) == times:
            break
    return seen


def test_the_approval_for_one_order_does_not_refund_another(node: Cluster, client: Client) -> None:
    refund = client.guard(wait=0, **KIM)(Order.refund)
    subject = pending(refund, Order("A"), 50)
    approve(node, subject)
    approve(node, other := pending(refund, Order("B"), 50))
    assert other != subject
    assert client.agora.get(roundId=subject)["proposal"]["action"]["arguments"] == {
        "cents": 50,
        "$function": "test_guard.Order.refund",
        "$self": {"id": "A"},
        "$types": {"/$self": "test_guard.Order"},
    }
    with node.client() as restarted:
        assert restarted.guard(wait=0, **KIM)(Order("A").refund)(50) == "A"


def test_a_receiver_that_changes_while_it_waits_is_asked_for_again(node: Cluster, client: Client) -> None:
    order = Order("C")
    with ThreadPoolExecutor() as pool:
        refunding = pool.submit(client.guard(wait=20, **KIM)(order.refund), 50)
        seen = answer(node, 2, lambda: setattr(order, "id", "D"))
        assert refunding.result() == "D"
    assert [arguments["$self"]["id"] for arguments in seen] == ["C", "D"]


@pytest.mark.parametrize(("id", "requests"), [(None, 3), (lambda call: "changing", 1)])
def test_a_call_that_keeps_changing_does_not_run(node: Cluster, client: Client, id: Any, requests: int) -> None:
    order = Order("E")
    with ThreadPoolExecutor() as pool:
        refunding = pool.submit(client.guard(id=id, wait=20, **KIM)(order.refund), 50)
        answer(node, requests, lambda: setattr(order, "id", order.id + "E"))
        with pytest.raises(RefusedError, match=r"\$self changed .*\(call_changed\)"):
            refunding.result()
    assert order.refunded == 0
    if id:
        assert client.get_request("changing").result == "not_run"


def test_concurrent_calls_append_to_a_captured_list_and_are_asked_for_once(node: Cluster, client: Client) -> None:
    paid, lock = [], threading.Lock()

    @client.guard(wait=20, **KIM)
    def pay(cents: int) -> None:
        with lock:
            paid.append(cents)

    with ThreadPoolExecutor(4) as pool:
        paying = pool.map(pay, range(4))
        answer(node, 4, lambda: None)
        list(paying)
    assert sorted(paid) == [0, 1, 2, 3]


def test_the_approval_to_credit_one_captured_account_does_not_credit_another(node: Cluster, client: Client) -> None:
    def handle(account: dict[str, Any]) -> None:
        @client.guard(wait=0, **KIM)
        def credit(cents: int) -> None:
            account["balance"] += cents

        credit(50)

    one, other = {"id": "A", "balance": 0}, {"id": "B", "balance": 0}
    approve(node, pending(handle, one))
    gc.collect()
    approve(node, pending(handle, other))
    handle(one)
    assert (one["balance"], other["balance"]) == (50, 0)


def test_a_context_that_changes_while_the_call_waits_is_asked_for_again(node: Cluster, client: Client) -> None:
    current = Order("A")
    close = client.guard(context=lambda _: {"closing": current.id}, wait=20, **KIM)(transfer)
    with ThreadPoolExecutor() as pool:
        closing = pool.submit(close)
        seen = answer(node, 2, lambda: setattr(current, "id", "B"))
        closing.result()
    assert [arguments["$context"] for arguments in seen] == [{"closing": "A"}, {"closing": "B"}]


def transfer() -> None: ...


def test_concurrent_calls_add_to_a_counter_of_their_receiver_on_one_approval_each(node: Cluster, client: Client) -> None:
    order = Order("I")
    with ThreadPoolExecutor(5) as pool:
        refunding = pool.map(client.guard(wait=20, **KIM)(order.refund), range(5))
        answer(node, 5, lambda: setattr(order, "refunded", order.refunded + 1))
        assert list(refunding) == ["I"] * 5


class Outbox:
    def __init__(self, sent: int = 0) -> None:
        self.sent = sent

    def count(self, text: str) -> None:
        self.sent += 1


def test_a_call_without_a_name_belongs_to_its_object_or_to_one_in_the_state_of_its_asking(node: Cluster, client: Client) -> None:
    box, count = Outbox(), client.guard(wait=0, **KIM)(Outbox.count)
    for text in "abc":
        approve(node, pending(count, box, text))
    approve(node, pending(count, Outbox(7), "a"))
    count(box, "a")
    count(box, "b")
    count(restarted := Outbox(), "c")
    assert (box.sent, restarted.sent) == (2, 1)


def test_a_call_with_an_id_outlasts_a_new_default_and_a_correction(node: Cluster, client: Client) -> None:
    def refund(self: Order, cents: float, notify: bool = True) -> float:
        return cents

    refund.__qualname__ = Order.refund.__qualname__
    guard = client.guard(id=lambda _: "deployed", context=lambda _: {"shop": "a"}, wait=0, **KIM)
    order, before, after = Order("K"), guard(Order.refund), guard(refund)
    subject = pending(before, order, 50.0)
    order.refunded = 1
    assert pending(after, order, 50.0) == subject
    approve(node, client.get_request("deployed").ask_again({"cents": 5.0}, **KIM).subject)
    for other in (order, 50.0), (order, 5.0, False), (Order("L"), 5.0):
        with pytest.raises(RefusedError, match="other_call"):
            after(*other)
    assert after(order, 5.0) == 5


def test_a_call_with_an_id_outlasts_its_counters_and_a_changed_repeat_says_so(node: Cluster, client: Client) -> None:
    def start(sent: int) -> Callable[[str], None]:
        box = Outbox()
        box.sent = sent

        @client.guard(id=lambda _: "counted", wait=0, **KIM)
        def send(text: str) -> None:
            nonlocal sent
            sent += 1
            box.count(text)

        return send

    approve(node, pending(start(7), "hi"))
    with pytest.raises(RefusedError, match="its own id"):
        start(7)("other")
    restarted = start(0)
    restarted("hi")
    with pytest.raises(AlreadyStartedError):
        restarted("hi")
    with pytest.raises(RefusedError, match="that call has run.*twice"):
        restarted("other")
    with node.voting(kim="yes"):
        client.approve("send", {"text": "hi"}, id="started", **KIM)
    with pytest.raises(RefusedError, match="that call may have run"):
        client.request("send", {"text": "other"}, id="started", **KIM)


def test_ignored_state_may_change_and_an_ordinary_argument_is_not_copied(node: Cluster, client: Client) -> None:
    order, other = Order("F"), Order("G")

    @client.guard(ignore=["self.refunded"], wait=0, **KIM)
    def move(self: Order, to: Order) -> None:
        to.refunded += 1

    approve(node, pending(move, order, other))
    order.refunded = 9
    move(order, other)
    assert other.refunded == 1


def test_a_policy_an_id_and_a_context_depend_on_the_call(node: Cluster, client: Client) -> None:
    def policy(call: Call) -> Rule | None:
        assert call.context == {"customer": "acme"}
        return {"approvers": ["kim", "lee"], "approvals": 2} if call.arguments["cents"] > 100 else None

    def id_of(call: Call) -> str:
        return f"pay-{call.arguments['cents']}"

    @client.guard(policy, id=id_of, context=lambda _: {"customer": "acme"}, wait=timedelta(0), secrets=["card"])
    def pay(cents: int, card: str = "4242-4242", pin: Secret[str] | None = None) -> Any:
        return current_approval(), card, pin and pin.value

    assert pay(100) == (None, "4242-4242", None)
    call = functools.partial(pay, 101, pin=Secret("hunter2"))
    approve(node, subject := pending(call))
    assert pending(call) == subject
    node.client("lee").agora.vote(roundId=subject, choice="yes")
    decision, *secrets = call()
    assert (decision.id, secrets) == ("pay-101", ["4242-4242", "hunter2"])
    assert decision.call["arguments"]["$context"] == {"customer": "acme"}
    assert not any(secret in str(client.agora.get(roundId=subject)) for secret in secrets)
    with pytest.raises(AlreadyStartedError):
        call()


@pytest.mark.parametrize(
    "options",
    [
        {"ignore": ["missing"]},
        {"ignore": "cents"},
        {"id": "refund-7"},
        {"id": lambda call: None},
        {"policy": lambda call: False},
        {"policy": lambda call: {"approvals": 2}},
        {"policy": lambda call: None, "aprovers": []},
    ],
)
def test_a_slip_in_the_options_runs_nothing(client: Client, options: dict[str, Any]) -> None:
    order = Order("H")
    options = {"approvers": ["kim"], **options}
    with pytest.raises(InputError, match="bad_rule"):
        client.guard(**options)(order.refund)(50)
    assert order.refunded == 0


def plainly(function: Any) -> Any:
    return functools.wraps(function)(lambda *arguments: function(*arguments))


def echo(name: str) -> Generator[Any, Any, str]:
    if (yield current_approval()) == "fail":
        raise OSError
    return name


async def echo_async(name: str) -> AsyncGenerator[Any, Any]:
    if (yield current_approval()) == "fail":
        raise OSError


@pytest.mark.parametrize("function", [echo, plainly(echo)], ids=["bare", "decorated"])
def test_a_generator_reports_when_it_ends(node: Cluster, client: Client, function: Any) -> None:
    guarded, prefix = client.guard(id=lambda call: call.arguments["name"], **KIM)(function), str(id(function))
    with node.voting(kim="yes"):
        ran, failed, unused = (guarded(prefix + name) for name in "abc")
    assert next(ran).id == prefix + "a" and current_approval() is None
    assert client.get_request(prefix + "a").result == "unknown"
    with pytest.raises(StopIteration, match=prefix + "a"):
        next(ran)
    next(failed)
    with pytest.raises(OSError):
        failed.send("fail")
    unused.close()
    assert [client.get_request(prefix + name).result for name in "abc"] == ["ran", "failed", "not_run"]


@pytest.mark.parametrize("function", [echo_async, plainly(echo_async)], ids=["bare", "decorated"])
def test_an_async_generator_reports_when_it_ends(node: Cluster, client: Client, function: Any) -> None:
    guarded, prefix = client.guard(id=lambda call: call.arguments["name"], **KIM)(function), str(id(function))
    assert inspect.isasyncgenfunction(guarded) == inspect.isasyncgenfunction(function)

    async def use() -> None:
        ran, failed, closed = (guarded(prefix + name) for name in "abc")
        assert [(await anext(steps)).id for steps in (ran, failed, closed)] == [prefix + name for name in "abc"]
        assert client.get_request(prefix + "a").result == "unknown"
        assert [item async for item in ran] == []
        with pytest.raises(OSError):
            await failed.asend("fail")
        await closed.aclose()

    with node.voting(kim="yes"):
        asyncio.run(use())
    assert [client.get_request(prefix + name).result for name in "abc"] == ["ran", "failed", "ran"]


def pay_in(module: str) -> Callable[[int], str]:
    variables: dict[str, Any] = {"__name__": module}
    exec("def pay(cents): return __name__", variables)  # noqa: S102 - a function of another module
    function: Callable[[int], str] = variables["pay"]
    return function


def test_a_plain_function_keeps_its_arguments_and_shares_no_approval_with_its_namesake(node: Cluster) -> None:
    def shown(subject: str) -> Any:
        return first.agora.get(roundId=subject)["proposal"]["action"]["arguments"]

    first, second, rule = node.client(), node.client(), {**KIM, "may_vary": ["cents"]}
    billing, store = first.guard(wait=0, **rule)(pay_in("billing")), second.guard(wait=0, **rule)(pay_in("store"))
    approve(node, subject := pending(billing, 7))
    approve(node, other := pending(store, 7))
    assert shown(subject) == shown(other) == {"cents": 7}
    assert (billing(7), store(7)) == ("billing", "store")

    other = pending(store, 8)
    offer = first.query("gate.standing", {"gate": "program", "subject": other})["standing"][0]
    approve(node, other)
    assert '$function="store.pay"' in offer["scopes"][0]["words"]

    first.guard(wait=0, **rule)(pay_in("store"))
    approve(node, subject := pending(billing, 9))
    assert shown(subject) == {"cents": 9, "$function": "billing.pay"}
