"""Which captured variables, and which other parts of a callable, identify its calls."""

import functools
import gc
from collections.abc import Callable
from typing import Any

import pytest
from lookalikes import IDENTITY, Plain

from deliberd._arguments import Described, describe
from deliberd._values.tallies import tallies_of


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
        ("[v.add(x) for _ in 'a']", set()),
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
        "x = len(v); v.append(x)",
        "v.append(x); print(locals())",
        "v += x",
        "return v.append",
        "v.pop()",
        "v[x] = 1",
        "v[0] += x",
        "v.update(x)",
        "v = v + x",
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
    held[0] = 2
    assert described(pay) != before


@pytest.mark.parametrize(("body", "make"), [("v.append(x)", list), ("v += x", int), ("v = x", int)])
def test_no_later_destination_gets_the_name_of_a_collected_one(body: str, make: Any) -> None:
    first = described(capturing(body, make()))
    gc.collect()
    assert all(described(capturing(body, make())) != first for _ in range(20))


@pytest.mark.parametrize(
    ("body", "tallies"),
    [
        ("self.done += x; self.log.append(x)", {"done", "log"}),
        ("self.done += len(self.log); self.log.append(x)", {"done"}),
        ("self.done *= x", set()),
        ("self.log += x; return self.log.append", set()),
        ("self.done += 1; print(locals())", set()),
        ("self.done += 1; self.wrapped()", set()),
        ("self.done += 1; self.level = x", set()),
        ("self.done += 1; self.callback()", set()),
        ("self.count(); [self.log.append(x) for _ in 'a']", {"done", "log"}),
        ("self.done += 1; self.log.append(self.done)", {"log"}),
        ("self.count(); return self.is_over", set()),
        ("self.done += 1; print(self)", set()),
        ("self.done += 1; print(x, self.__dict__)", set()),
        ("self.id += 'x'; self.log[0] += 1; self.done = x", set()),
    ],
)
def test_an_attribute_is_a_tally_only_if_nothing_that_the_method_reaches_reads_it(body: str, tallies: set[str]) -> None:
    class Service(Plain):
        done: int

        def count(self) -> None:
            self.done += 1

        @property
        def is_over(self) -> bool:
            return self.done > 3

        wrapped = functools.wraps(count)(lambda self: self.done)
        level = property(lambda self: 0, lambda self, _: print(self.done))

    names: dict[str, Any] = {"__name__": __name__}
    exec(f"def pay(self, x): {body}", names)  # noqa: S102
    service: Service = Service(id="A", done=0, log=[], callback=lambda: service.done)
    assert tallies_of(names["pay"], service).get(id(service), set()) == tallies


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
