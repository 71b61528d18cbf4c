"""Clusters store calls under these keys and ids, so a program finds its calls after an upgrade only if they stay the same.

The SDK of release 0.6.0 has computed released_calls.json. Never regenerate it. No call here has unnamed state, whose
hash depends on the version of Python.
"""

import datetime
import json
from collections.abc import Callable
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from deliberd import Client, Rule, Secret
from deliberd._hold import Attempt
from deliberd._question import Question
from deliberd._request import Tracked

RELEASED = json.loads(Path(__file__).with_name("released_calls.json").read_text())
RULE: Rule = {"approvers": ["kim", "lee"], "approvals": 2, "secrets": ["card"]}
ARGUMENTS = {
    "to": {"name": "ann", "city": "Oslo"},
    "amount": Decimal("19.90"),
    "day": datetime.date(2020, 1, 2),
    "card": "4242",
    "pin": Secret("1234"),
}


def pay(to: object, amount: object, day: object, card: object, pin: object, fees: object = (1, 2.0)) -> None:
    raise AssertionError("a call has run")


class Order:
    def __init__(self, **attributes: object) -> None:
        vars(self).update(attributes)

    def refund(self, **arguments: object) -> None:
        raise AssertionError("a call has run")


# A description has the name of the module, which would depend on how pytest imports this file.
# No other test may guard a function named shop.pay: the SDK would then tell the two apart by their code.
pay.__module__ = Order.__module__ = Order.refund.__module__ = "shop"


class AskedError(Exception):
    """Ends a call where it would first reach a node. Its argument is what the node would get."""


@pytest.fixture
def client(identity: Path, monkeypatch: pytest.MonkeyPatch) -> Client:
    async def open_request(question: Question, id: str) -> None:
        raise AskedError({"arguments": question.call["arguments"], "id": id, "key": question.key})

    async def decide(attempt: Attempt, *_: object, **__: object) -> None:
        raise AskedError({"hold": attempt.key})

    monkeypatch.setattr(Tracked, "open", open_request)
    monkeypatch.setattr(Attempt, "decide", decide)
    return Client("http://127.0.0.1:1", identity)


def record_of(call: Callable[[], object]) -> dict[str, Any]:
    with pytest.raises(AskedError) as asked:
        call()
    return asked.value.args[0]


@pytest.mark.parametrize("option", ["id", "call_id", "neither"])
def test_approve_records_a_call_as_the_release_has(client: Client, option: str) -> None:
    options = {} if option == "neither" else {option: "order-7"}
    found = record_of(lambda: client.approve("pay", ARGUMENTS, **RULE, **options))
    assert found == RELEASED[f"approve with {option}"]


GUARDED = {
    "a function": (pay, None),
    "a function with a context": (pay, lambda _: {"tenant": "acme"}),
    "a method of an object with only an id": (Order(id="A").refund, None),
    "a method of an object with a hidden id": (Order(id="ann@a.example", sent=0).refund, None),
}


@pytest.mark.parametrize("name", GUARDED)
def test_a_guard_records_a_call_as_the_release_has(client: Client, name: str) -> None:
    function, context = GUARDED[name]
    with_id = client.guard(**RULE, context=context, id=lambda _: "order-7")(function)
    without_id = client.guard(**RULE, context=context)(function)
    found = record_of(lambda: with_id(**ARGUMENTS)) | record_of(lambda: without_id(**ARGUMENTS))
    assert found == RELEASED[name]
