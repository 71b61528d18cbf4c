"""Two calls that a function can tell apart never share an approval, and equal calls do."""

import itertools
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from lookalikes import FAMILIES, HOLDERS, PLACES, Plain, build, described, observe, sent

from deliberd import Client, PendingError, canonical
from deliberd.testing import Cluster

LEAVES = sorted({expression for family in FAMILIES for expression in family})


def nest(holders: list[str], expression: str) -> str:
    for holder in holders:
        expression = holder.replace("@", f"({expression})")
    return expression


@st.composite
def near_misses(draw: st.DrawFn) -> tuple[str, str]:
    """Two expressions that differ in one place: in the innermost value, or in one of the values around it."""
    family = st.sampled_from(draw(st.sampled_from(FAMILIES)))
    leaf, holders = draw(family), draw(st.lists(st.sampled_from(HOLDERS), max_size=4))
    if not holders or draw(st.booleans()):
        return nest(holders, leaf), nest(holders, draw(family))
    others = list(holders)
    others[draw(st.integers(0, len(holders) - 1))] = draw(st.sampled_from(HOLDERS))
    return nest(holders, leaf), nest(others, leaf)


def identity_of(place: str, value: Any) -> bytes:
    """Not the dictionary, in which True equals 1."""
    return canonical(sent(place, value))


@settings(max_examples=int(os.environ.get("SDK_EXAMPLES", "300")))
@given(near_misses(), st.sampled_from(PLACES))
def test_calls_are_described_alike_only_if_no_function_can_tell_them_apart(pair: tuple[str, str], place: str) -> None:
    one, other = map(build, pair)
    alike = observe(one, []) == observe(other, [])
    assert (identity_of(place, one) == identity_of(place, other)) == alike


@pytest.mark.parametrize("place", PLACES)
def test_no_two_of_the_lookalikes_are_described_alike(place: str) -> None:
    first: dict[bytes, str] = {}
    for expression in [*LEAVES, *(nest([holder], leaf) for holder in HOLDERS for leaf in ("1", "1.0", "[]"))]:
        earlier = first.setdefault(identity_of(place, build(expression)), expression)
        assert observe(build(earlier), []) == observe(build(expression), []), (earlier, expression)


def test_another_process_describes_equal_calls_equally() -> None:
    expressions = [nest([holder, "in_set(@)"], leaf) for holder, leaf in zip(itertools.cycle(HOLDERS), LEAVES)]
    expressions += [*LEAVES, "{frozenset('abc'), frozenset('abd'), ('e',), Secret('f'), Secret('g'), 1, 2.5, None}"]
    calls = list(zip(itertools.cycle(PLACES), expressions))
    here = [sent(place, build(expression)) for place, expression in calls]
    command = [sys.executable, "-c", "import lookalikes; lookalikes.main()"]
    environment = os.environ | {"PYTHONHASHSEED": "7"}
    there = subprocess.check_output(
        command, input=json.dumps(calls), text=True, cwd=Path(__file__).parent, env=environment
    )
    for call, mine, theirs in zip(calls, here, json.loads(there), strict=True):
        assert mine == theirs, call


MARKS = [
    "Secret(@)",
    "SecretStr(@)",
    "Quiet(@)",
    "Model(card=@)",
    "Plain(_x=@)",
    "{'password': @}",
    "{0: 0, 'password': @}",
]


@settings(max_examples=150)
@given(st.sampled_from(MARKS), st.lists(st.sampled_from(HOLDERS), max_size=3), st.sampled_from(PLACES))
def test_nothing_that_is_sent_depends_on_a_secret_except_through_an_hmac(
    mark: str, holders: list[str], place: str
) -> None:
    def visible(secret: str) -> tuple[str, str]:
        call = described(place, build(nest([mark, *holders], secret)))
        before, *after = json.dumps(call.arguments).split("hidden:hmac-sha256:")
        return before + "".join(text[64:] for text in after), "keyed" if call.state else call.unseen

    assert visible("'hunter2'") == visible("'opensesame'")
    if not mark.startswith("SecretStr") and "[@] * 2" not in holders:
        assert visible("'hunter2'") == visible("{'b': Action.DELETE, 'a': Decimal(1)}")


def test_the_approval_of_a_call_does_not_run_its_near_miss(cluster: Cluster) -> None:
    client, ran = Client(), []

    class Account(Plain):
        @client.guard(approvers=["kim"], wait=0)
        def pay(self, x: Any) -> None:
            ran.append(x)

    def subject_of(call: Any, expression: str) -> str:
        with pytest.raises(PendingError) as pending:
            call(expression)
        return str(pending.value.details["subject"])

    pairs = [
        ("1", "1.0"),
        ("Decimal('0.1')", "'0.1'"),
        ("{'a': 1, 'b': 2}", "{'b': 2, 'a': 1}"),
        ("[[]] * 2", "[[], []]"),
        ("Model(card=1)", "Model(card=2)"),
        ("Plain(_x=1)", "Plain(_x=2)"),
    ]
    calls: list[Any] = [lambda text: Account().pay(build(text)), lambda text: Account(id=build(text)).pay(0)]
    for count, ((approved, other), call) in enumerate(zip(pairs, itertools.cycle(calls))):
        subject = subject_of(call, approved)
        cluster.client("kim").agora.vote(roundId=subject, choice="yes")
        assert subject_of(call, other) != subject
        assert len(ran) == count
        call(approved)
        assert len(ran) == count + 1
