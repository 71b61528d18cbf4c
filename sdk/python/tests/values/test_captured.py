"""Which captured variables, and which other parts of a callable, identify its calls."""

import functools
import subprocess
import sys
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from lookalikes import IDENTITY, Plain

from deliberd import PendingError
from deliberd._arguments import Described, describe
from deliberd._values.functions import Parts


def described(function: Callable[..., Any]) -> Described:
    return describe(IDENTITY, "pay", {}, server="shop", exact=True, function=Parts(function)).with_state()


def capturing(body: str, held: Any) -> Any:
    names: dict[str, Any] = {"__name__": __name__}
    exec(f"def make(v):\n def pay(x):\n  nonlocal v\n  {body}\n return pay", names)  # noqa: S102
    return names["make"](held)


class Order(Plain):
    def refund(self) -> None: ...

    def __call__(self) -> None: ...


def transfer(account: str, cents: int = 0) -> None: ...


def from_account(account: str) -> Callable[[], None]:
    @functools.wraps(transfer)
    def wrapper() -> None:
        transfer(account)

    return wrapper


def of_a_class(name: str) -> Callable[[], None]:
    class Shop:
        region = name

        @classmethod
        def close(cls) -> None: ...

    return Shop.close


def by_default(account: str) -> Callable[[], None]:
    def helper(account: str = account) -> None: ...

    return lambda: helper()


@pytest.mark.parametrize(
    "make",
    [
        lambda name: Order(id=name).refund,
        lambda name: Order(id=name),
        of_a_class,
        lambda name: functools.partial(transfer, name),
        lambda name: functools.partial(Order(id=name).refund),
        lambda name: functools.lru_cache(from_account(name)),
        lambda name: functools.partial(transfer, [name]),
        lambda name: Order(tenant=name, log=[object()]).refund,
        lambda name: Order(customer=Order(id=name)).refund,
        lambda name: capturing("return v", {"id": name, "seen": object()}),
        lambda name: capturing(f"print({name!r})", 0),
        from_account,
        by_default,
    ],
)
def test_what_a_callable_holds_identifies_its_calls(make: Callable[[str], Callable[..., Any]]) -> None:
    assert described(make("A")) == described(make("A")) != described(make("B"))


def test_a_live_argument_of_approve_continues_its_call_after_a_change(cluster: Any) -> None:
    class Pool(Plain):
        __enter__ = close = None

    pool = Pool(lock=threading.Lock())
    for used in 1, 2:
        pool.used = used
        with pytest.raises(PendingError):
            cluster.client().approve("drain", {"pool": pool}, approvers=["kim"], wait=0)
    assert len(list(cluster.client("kim").inbox(wait=False))) == 1


BRANCHES = """
import sys
from deliberd import Client, PendingError

def nested():
    if sys.argv[1] == "archive":
        def run(customer): print("archived")
    else:
        def run(customer): print("erased")
    return run

if sys.argv[1] == "archive":
    def run(customer): print("archived")
else:
    def run(customer): print("erased")

for function in nested(), run:
    try:
        Client().guard(approvers=["kim"], wait=0)(function)("ada")
    except PendingError:
        print("pending")
"""


def test_another_process_runs_no_namesake_of_the_approved_function(cluster: Any) -> None:
    def run(branch: str) -> list[str]:
        return subprocess.check_output([sys.executable, "branches.py", branch], text=True).split()

    Path("branches.py").write_text(BRANCHES)
    assert run("archive") == ["pending"] * 2
    for request in cluster.client("kim").inbox(wait=False):
        request.answer(choice="yes")
    assert (run("erase"), run("archive")) == (["pending"] * 2, ["archived"] * 2)
