"""Receivers and arguments hold state that does not decide a call. It must neither ask again nor be published."""

import copy
import enum
import json
import pprint
import sqlite3
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Any

import pytest

from deliberd import Call, DeliberdError, Rule, Secret
from deliberd.testing import Cluster

KIM: Rule = {"approvers": ["kim"]}


class Shop:
    def __init__(self, **attributes: Any) -> None:
        vars(self).update(attributes)

    def close(self, x: object = None) -> str:
        return "ran"


class Locked(Shop):
    def __init__(self, **attributes: Any) -> None:
        super().__init__(lock=threading.Lock(), **attributes)


class Named(Shop):
    def __deliberd__(self) -> Shop:
        return Shop(**vars(self))


class Row(Shop):
    _meta = Shop(pk=Shop(attname="id"))


class Wrapped(Shop):
    def get_secret_value(self) -> object:
        return self.value


@dataclass
class Quiet(Shop):
    id: str = field(repr=False)


def close(x: object = None) -> str:
    return "ran"


def closing(tenant: str) -> Callable[..., str]:
    def close(x: object = None) -> str:
        return tenant and "ran"

    return close


def call(cluster: Cluster, id: str | None, function: Callable[..., str], x: object = None, context: object = None) -> str:
    """Returns the function's result, or the code of the error."""
    options = {"id": id and (lambda _: id), "context": context and (lambda _: context)}
    try:
        return cluster.client().guard(wait=0, **KIM, **options)(function)(x)
    except DeliberdError as error:
        return error.code


def answer(cluster: Cluster, choice: str = "yes") -> dict[str, Any]:
    """Answers the only open request, and returns its arguments."""
    (request,) = cluster.client("kim").inbox(wait=False)
    request.answer(choice=choice)
    return request.call["arguments"]


@pytest.fixture
def id(request: pytest.FixtureRequest) -> str:
    return request.node.name


def test_concurrent_calls_lower_a_balance_on_one_approval_each(shared: Cluster) -> None:
    class Account(Locked):
        @shared.client().guard(**KIM)
        def withdraw(self, cents: int) -> None:
            with self.lock:
                if self.balance >= cents:
                    self.balance -= cents

    account = Account(balance=100)
    with shared.voting(kim="yes") as calls, ThreadPoolExecutor(6) as pool:
        list(pool.map(account.withdraw, range(1, 7)))
    assert (account.balance, len(calls)) == (79, 6)


def test_neither_a_cache_nor_a_secrets_manager_of_a_receiver_is_read(shared: Cluster) -> None:
    touched = []

    class Entry:
        @property
        def __dict__(self) -> dict[str, Any]:
            touched.append("cache")
            return {}

    class SecretsManager:
        def get_secret_value(self, **_: object) -> None:
            touched.append("secret")

    shop = Locked(aws=SecretsManager(), cache={str(number): Entry() for number in range(20_000)})
    assert call(shared, None, shop.close) == "undecided"
    answer(shared)
    assert (call(shared, None, shop.close), touched) == ("ran", [])


def test_a_handler_with_a_new_connection_continues_the_call(shared: Cluster) -> None:
    def handle() -> str:
        return call(shared, None, Shop(db=sqlite3.connect(":memory:")).close)

    assert (handle(), handle()) == ("undecided", "undecided")
    answer(shared)
    assert handle() == "ran"


def test_an_enum_is_shown_by_its_name_beside_a_field_without_repr(shared: Cluster, id: str) -> None:
    class Risk(enum.IntEnum):
        HIGH = 3

    @dataclass
    class Migration:
        risk: Risk
        sql: str = field(repr=False)

    migration = Migration(Risk.HIGH, "DROP t")
    assert call(shared, id, close, migration) == "undecided"
    shown = answer(shared)["x"]
    assert (shown["risk"], shown["sql"][:6], call(shared, id, close, migration)) == ("HIGH", "hidden", "ran")


def differing_calls() -> Iterator[tuple[tuple[Any, ...], tuple[Any, ...]]]:
    """Pairs of calls, each as its function, argument and context."""
    yield (close, {"b": 1, "a": 2}), (close, {"a": 2, "b": 1})
    yield (close, Wrapped(value="a")), (close, Wrapped(value="b"))
    yield (close, Wrapped(user="ann", value="a")), (close, Wrapped(user="eve", value="a"))
    yield (close, None, [Wrapped(user="ann", value="a")]), (close, None, [Wrapped(user="eve", value="a")])
    yield (close, [Row(id=1, seen=()), Row(id=2)]), (close, [Row(id=1), Row(id=3)])
    yield (close, Locked(id=7, to="ann", copies=[1])), (close, Locked(id=7, to="eve", copies=[1]))
    yield (close, None, [Locked(id=7, to="ann")]), (close, None, [Locked(id=7, to="eve")])
    yield (close, closing("a")), (close, close)
    yield (closing("a"), 1), (closing("a"), 1.0)
    yield (Shop(user="kim", id=7).close,), (Shop(user="kim", id=8).close,)
    yield (Shop(id="kim@a.example").close,), (Shop(id="lee@a.example").close,)
    yield (Shop(pk=7).close,), (Shop(pk=8).close,)
    yield (Locked(n=1).close,), (Shop(n=1).close,)
    yield (Named(n=1).close,), (Named(n=2).close,)
    yield (Shop(n=1).close, None, {"tenant": "a"}), (Shop(n=1).close,)


@pytest.mark.parametrize("calls", list(zip(differing_calls(), differing_calls(), strict=True)))
def test_an_id_is_continued_with_equal_objects_and_refused_for_others(shared: Cluster, id: str, calls: Any) -> None:
    (first, other), (equal, _) = calls
    assert call(shared, id, *first) == "undecided"
    answer(shared)
    assert [call(shared, id, *each) for each in (other, equal, first)] == ["other_call", "ran", "already_started"]


def test_a_receiver_that_had_only_its_id_continues_its_call_with_more_attributes(shared: Cluster, id: str) -> None:
    shop = Shop(id="A")
    assert call(shared, id, shop.close) == "undecided"
    answer(shared)
    vars(shop).update(calls=[], refunded=True)
    assert [call(shared, id, shop.close) for _ in range(2)] == ["ran", "already_started"]


def test_a_worker_reads_what_is_beside_a_secret(shared: Cluster, id: str) -> None:
    def policy(call: Call) -> Rule:
        return {"approvers": ["lee" if call.arguments["argv"][0] == "rm" else "kim"]}

    arguments = {"user": "root", "password": Secret("a"), "argv": ["login", Secret("b"), "-v"]}
    shared.client().request("login", arguments, id=id, **KIM)
    answer(shared)
    given = shared.client().get_request(id, policy).run(lambda handle: handle.arguments)
    assert (copy.copy(given)["user"], copy.deepcopy(given)["user"]) == ("root", "root")
    assert "root" in pprint.pformat(given, width=9)
    assert (len(given["argv"]), given["argv"][0], given["argv"][2:]) == (3, "login", ["-v"])


@pytest.mark.parametrize(
    "parts",
    [
        *((Shop(id=id).close,) for id in ("hunter2@a.example", "a hunter2", "hunter2AbCdEf0123456789", Shop(x="hunter2"))),
        (Shop(pk="hunter2").close,),
        (Shop(id="hunter2", **{f"n{n}": n for n in range(40)}).close,),
        (Quiet("hunter2").close,),
        (Wrapped(id="hunter2", value=1).close,),
        (Named(token="hunter2", _x="hunter2", pool=Locked(rows=["hunter2"])).close,),
        (close, [Wrapped(value="hunter2"), Wrapped(value="hunter2", x="hunter2"), Quiet("hunter2"), closing("hunter2")]),
        (close, None, Shop(key="hunter2", big=["hunter2"] * 500, pool=Shop(rows=["hunter2"], rest=iter([])))),
    ],
)
def test_what_may_be_private_stays_out_of_the_log(shared: Cluster, id: str, parts: tuple[Any, ...]) -> None:
    assert call(shared, id, *parts) == "undecided"
    assert "hunter2" not in json.dumps(answer(shared, "no"))
