"""Which captured variables, and which other parts of a callable, identify its calls."""

import functools
from collections.abc import Callable
from typing import Any

import pytest
from lookalikes import IDENTITY, Plain

from deliberd._arguments import Described, describe


def described(function: Callable[..., Any]) -> Described:
    return describe(IDENTITY, "pay", {}, server="shop", exact=True, function=function)


def capturing(body: str, held: Any) -> Any:
    names: dict[str, Any] = {"__name__": __name__}
    exec(f"def make(v):\n def pay(x):\n  nonlocal v\n  {body}\n return pay", names)  # noqa: S102
    return names["make"](held)


@pytest.mark.parametrize(
    ("body", "held"),
    [
        ("v.append(x)", []),
        ("v.append(x); return len(v)", []),
        ("[v.add(x) for _ in 'a']", set()),
        ("v[x] = str(x)", {}),
        ("v['n'] += abs(x)", {"n": 0}),
        ("v += x", 0),
        ("v = x", None),
    ],
)
def test_a_run_does_not_change_a_call_through_what_it_only_writes_to(body: str, held: Any) -> None:
    pay = capturing(body, held)
    before = described(pay)
    pay(1)
    assert described(pay) == before
    assert described(capturing(body, type(held)())) != before, "another list of results"


@pytest.mark.parametrize(
    "body",
    [
        "print(v)",
        "print(len(v))",
        "v.append(x); print(v)",
        "v.pop()",
        "x[0] = v",
        "x[v[0]] = 1",
        "v[0][x] = 1",
        "x[0] += v",
        "v = print(v)",
        "v.append(v[0])",
        "v.append(x); return lambda: v",
    ],
)
def test_a_variable_that_is_read_is_bound_by_its_content(body: str) -> None:
    held = [1]
    pay = capturing(body, held)
    before = described(pay)
    assert before.arguments["$closure"] == {"v": [1]}
    held[0] = 2
    assert described(pay) != before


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
        lambda name: [name].append,
        from_account,
        by_default,
    ],
)
def test_what_a_callable_holds_identifies_its_calls(make: Callable[[str], Callable[..., Any]]) -> None:
    assert described(make("A")) == described(make("A")) != described(make("B"))


def test_two_definitions_of_one_name_are_told_apart() -> None:
    one, other = capturing("print(1)", 0), capturing("print(2)", 0)
    assert described(one).arguments["$function"] != described(other).arguments["$function"]
