"""What a program names identifies a call, and nothing else of its objects is published."""

import json
import threading
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from lookalikes import HOLDERS, IDENTITY, Named, Plain, build, closing

from deliberd._arguments import Described, describe, scope_of
from deliberd._question import key_of
from deliberd._recognize import is_same_call
from deliberd._values.functions import Parts


def live(**attributes: Any) -> Plain:
    return Plain(lock=threading.Lock(), **attributes)


class Connection(Plain):
    read = close = None


def described(x: Any = None, **options: Any) -> Described:
    return describe(IDENTITY, "pay", {"x": x}, server="shop", exact=True, **options)


NAMINGS = [
    lambda name: described(name, receiver=Plain()),
    lambda name: described([live(id=name)]),
    lambda name: described([live(), name]),
    lambda name: described(live(pk=name)),
    lambda name: described(live(id=7, to=name)),
    lambda name: described([Connection(), live(id=7, _to=[name])]),
    lambda name: described(receiver=Plain(id=name)),
    lambda name: described(receiver=Plain(pk=name)),
    lambda name: described(receiver=Named(name)),
    lambda name: described(receiver=Plain(), context=name),
    lambda name: described(context={"tenant": live(name=name)}),
    lambda name: described(context=[Plain(id=1, tenant=live(_names=[name]))]),
    lambda name: described(receiver=Named(live(names=[name]))),
]
NAMES = st.sampled_from(["1", "2", "1.0", "True", "'1'", "Decimal(1)", "UUID(int=1)", "str(UUID(int=1))", "'a b'", "(1, 2)", "[1, 2]"])
CALLS = st.tuples(st.integers(0, len(NAMINGS) - 1), NAMES)


@settings(max_examples=400)
@given(CALLS, CALLS, st.booleans())
def test_calls_that_differ_in_anything_named_share_no_approval(first: Any, second: Any, same_place: bool) -> None:
    second = (first[0], second[1]) if same_place else second
    one, other = (NAMINGS[place](build(name)) for place, name in (first, second))
    assert (key_of(one, "shop") == key_of(other, "shop")) == (first == second)
    assert is_same_call(one, other.arguments, same_unseen=one.unseen == other.unseen, corrected=False) == (first == second)


ATTRIBUTES = ["user", "patient_id", "file", "severance_amount", "session_uuid", "reset_id", "dry_run", "hunter2"]
VALUES = st.builds(str.replace, st.sampled_from(["@"] * 20 + HOLDERS), st.just("@"), st.sampled_from(["'hunter2'", "7", "True"]))


@given(st.dictionaries(st.sampled_from(ATTRIBUTES), VALUES), st.sampled_from([{}, {"id": 7}, {"pk": 7}]))
def test_no_other_value_of_a_receiver_or_a_live_argument_is_published(expressions: dict[str, str], name: dict[str, int]) -> None:
    def call(state: dict[str, Any]) -> Described:
        return described(Connection(**name, **state), receiver=Plain(**name, **state), function=Parts(closing(state.get("user"))))

    full, bare = call({name: build(expression) for name, expression in expressions.items()}), call({})
    assert (full.arguments, full.unseen) == (bare.arguments, bare.unseen)
    assert "hunter2" not in json.dumps(scope_of(full, True))


def test_a_standing_approval_does_not_cover_an_object_in_another_state() -> None:
    one, same, other = (scope_of(described(receiver=Plain(tenant=tenant)), True) for tenant in "aab")
    assert one == same != other


@pytest.mark.parametrize("holder", ["[@]", "{'to': {@}}", "[Plain(to=@)]", "closing(@)"])
def test_a_live_argument_is_bound_to_what_it_holds(holder: str) -> None:
    values = [live(id=7, inner=live(to=build(holder.replace("@", repr(name))))) for name in "aab"]
    one, same, other = (described(value).with_state() for value in values)
    assert one == same != other and one.arguments == other.arguments


@pytest.mark.parametrize("change", [{"to": "eve"}, {"copies": ["eve"]}, {"_fee": 2}, {"parts": [live(cents=6)]}])
def test_an_argument_that_holds_a_lock_shows_its_scalars_and_binds_its_data(change: dict[str, Any]) -> None:
    one, same = (live(id=7, to="ann", token="hunter2", copies=["kim"], _fee=1, parts=[live(cents=5)]) for _ in "12")
    asked = described(one)
    assert asked.arguments["x"]["to"] == "ann" and "hunter2" not in json.dumps(asked.arguments)
    assert asked.with_state() == described(same).with_state()
    vars(one).update(change)
    assert not is_same_call(described(one), asked.arguments, same_unseen=True, corrected=False)


@pytest.mark.parametrize("naming", [lambda it: {"context": {"tenant": it}}, lambda it: {"receiver": Named(it)}])
def test_only_the_private_state_of_a_named_object_with_a_lock_may_change(naming: Any) -> None:
    one, same, other = (live(regions=[], _name=name, _hits=0, _cache={}, pool=live(used=0)) for name in "aab")
    asked = described(**naming(one)).with_state()
    one._hits = one._cache["x"] = one.pool.used = 1
    assert [described(**naming(each)).with_state() == asked for each in (one, same, other)] == [True, True, False]
    one.regions.append("eu")
    assert described(**naming(one)) != asked


def test_only_the_same_object_continues_with_too_much_content() -> None:
    one, other = (live(to=[0] * 10_000 + [name]) for name in "ab")
    assert described(one).state == described(one).state != described(other).state


@pytest.mark.parametrize("make", [live, Plain])
def test_shared_parts_are_not_read_exponentially(make: Any) -> None:
    web, read = Plain(), []
    for _ in range(18):
        web = Plain(left=web, right=web)
    call = described(Plain(web=web, last=make()), converter=lambda value: read.append(value) or NotImplemented)
    assert "$instance" in call.arguments["x"] and len(read) < 10_000


@pytest.mark.parametrize("id", ["7", "UUID(int=2**127 - 1)"])
def test_the_number_of_attributes_does_not_identify_a_receiver(id: str) -> None:
    receiver, more = Plain(id=build(id)), {f"n{n}": n for n in range(32)}
    small, large, other = (described(receiver=one) for one in (receiver, Plain(id=build(id), **more), Plain(id=8, **more)))
    vars(receiver).update(more)
    assert described(receiver=receiver) == small != large
    for ours, asked in (small, large), (large, small), (other, small), (other, large):
        assert is_same_call(ours, asked.arguments, same_unseen=True, corrected=False) == (ours is not other)


def test_a_web_request_is_bound_to_its_target_and_not_to_its_connection() -> None:
    def call(**changes: Any) -> Described:
        scope = {"type": "http", "method": "POST", "path": "/q/staging", "headers": []} | changes
        return described(pytest.importorskip("starlette.requests").Request(scope)).with_state()

    assert call() == call(client=("ada", 2), headers=[(b"x-request-id", b"2")])
    assert call() not in (call(path="/q/prod"), call(method="PUT"), call(query_string=b"all"))


def test_no_method_of_an_object_runs_unasked() -> None:
    called = []

    class Touchy(Plain):
        def touch(self, *_: object) -> None:
            called.append(self)

        id = pk = __class__ = property(touch)
        get_secret_value = __getattr__ = __iter__ = __len__ = __bool__ = __eq__ = __repr__ = touch

    described(live(x=Touchy(a=1, b=[])), receiver=Touchy(x=Touchy()), function=Parts(closing(Touchy())))
    assert len(called) == 0
