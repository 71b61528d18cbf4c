"""What a program names identifies a call, and nothing else of its objects is published."""

import json
import threading
from typing import Any

from hypothesis import given, settings
from hypothesis import strategies as st
from lookalikes import HOLDERS, IDENTITY, Named, Plain, build, closing

from deliberd._arguments import Described, describe, scope_of
from deliberd._question import key_of
from deliberd._recognize import is_same_call
from deliberd._values.functions import Parts


def live(**attributes: Any) -> Plain:
    return Plain(lock=threading.Lock(), **attributes)


def described(x: Any = None, **options: Any) -> Described:
    return describe(IDENTITY, "pay", {"x": x}, server="shop", exact=True, **options)


NAMINGS = [
    lambda name: described(name, receiver=Plain()),
    lambda name: described([live(id=name)]),
    lambda name: described([live(), name]),
    lambda name: described(live(pk=name)),
    lambda name: described(receiver=Plain(id=name)),
    lambda name: described(receiver=Plain(pk=name)),
    lambda name: described(receiver=Named(name)),
    lambda name: described(receiver=Plain(), context=name),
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
        return described(live(**name, **state), receiver=Plain(**name, **state), function=Parts(closing(state.get("user"))))

    full, bare = call({name: build(expression) for name, expression in expressions.items()}), call({})
    assert (full.arguments, full.unseen) == (bare.arguments, bare.unseen)
    assert "hunter2" not in json.dumps(scope_of(full, True))


def test_a_standing_approval_does_not_cover_an_object_in_another_state() -> None:
    one, same, other = (scope_of(described(receiver=Plain(tenant=tenant)), True) for tenant in "aab")
    assert one == same != other


def test_no_method_of_an_object_runs_unasked() -> None:
    called = []

    class Touchy(Plain):
        def touch(self, *_: object) -> None:
            called.append(self)

        id = pk = __class__ = property(touch)
        get_secret_value = __getattr__ = __iter__ = __len__ = __bool__ = __eq__ = __repr__ = touch

    described(live(x=Touchy(a=1, b=[])), receiver=Touchy(x=Touchy()), function=Parts(closing(Touchy())))
    assert len(called) == 0
