"""Runs the guarded calls of python_calls/ with the released Python SDKs and with today's, also across an upgrade."""

import functools
import json
import os
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from checkout import HERE, ROOT, Checkout

from deliberd.testing import Cluster

Program = Callable[[str], Any]
Programs = Callable[[str], Program]

BOTH = pytest.mark.parametrize("sdk", ["0.4.0", "today"])


@pytest.fixture(scope="module")
def node() -> Iterator[Cluster]:
    with Cluster() as cluster:
        yield cluster


@pytest.fixture(scope="module")
def programs(node: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Programs]:
    """One process for each SDK, which evaluates expressions."""

    def start(sdk: str) -> Program:
        source = ROOT / "sdk/python/src"
        if sdk != "today":
            source = Checkout(tmp_path_factory.mktemp("sdk"), (HERE / sdk / "commit").read_text().strip()).python / "src"
        path = [str(source), str(ROOT / "sdk/python/tests/adapters"), os.environ.get("PYTHONPATH", "")]
        environment = os.environ | node.env() | {"PYTHONPATH": os.pathsep.join(filter(None, path))}
        command = [sys.executable, str(HERE / "python_calls/serve.py")]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment)
        stack.callback(stack.enter_context(process).kill)

        def evaluate(expression: str) -> Any:
            assert process.stdin and process.stdout
            print(expression, file=process.stdin, flush=True)
            return json.loads(process.stdout.readline())

        assert evaluate("deliberd.__file__").startswith(str(source))
        return evaluate

    with ExitStack() as stack:
        yield functools.cache(start)


def answer(node: Cluster, choice: str = "yes") -> list[Any]:
    """Answers all open requests, and returns their arguments."""
    requests = list(node.client("kim").inbox(wait=False))
    for request in requests:
        request.answer(choice=choice)
    return [request.call["arguments"] for request in requests if request.call]


@BOTH
@pytest.mark.parametrize(
    ("program", "approvals", "result"),
    [("concurrent_withdrawals()", 6, 79), ("Account(aws=SecretsManager()).withdraw(7)", 1, 7), ("large_cache()", 1, [7, 0])],
)
def test_a_program_of_0_4_0_runs_each_call_on_one_approval(
    node: Cluster, programs: Programs, sdk: str, program: str, approvals: int, result: object
) -> None:
    run = programs(sdk)
    with node.voting(kim="yes") as calls:
        assert run(program) == result
    assert len(calls) == approvals


@BOTH
@pytest.mark.parametrize(
    ("program", "result"),
    [
        ("object_for_each_request()", 7),
        ("mcp_agent(SAVED)", {"a": "paid 7"}),
        ("request_id_in_configurable(SAVED)", {"a": "paid 7"}),
        ("counter_in_context(SAVED)", {"a": "paid 7", "b": "seen"}),
    ],
)
def test_a_program_of_0_4_0_continues_its_call_with_new_objects(
    node: Cluster, programs: Programs, sdk: str, program: str, result: object, tmp_path: Path
) -> None:
    run = functools.partial(programs(sdk), program.replace("SAVED", f"Path({str(tmp_path / 'saved')!r})"))
    assert (run(), run(), len(answer(node)), run(), answer(node)) == ("paused", "paused", 1, result, [])


@pytest.mark.parametrize("sdk", ["0.4.0", "0.5.0", "today"])
def test_a_migration_runs_and_keeps_the_form_of_0_5_0(node: Cluster, programs: Programs, sdk: str) -> None:
    run = programs(sdk)
    with node.voting(kim="yes") as calls:
        assert run("migrate(Migration(Risk.HIGH, 'DROP t'))") == "DROP t"
    (shown,) = [call["arguments"]["migration"] for call in calls]
    assert (shown["risk"], shown["sql"][:6]) == ((3, "DROP t") if sdk == "0.4.0" else ("HIGH", "hidden"))


@pytest.mark.parametrize(
    ("call", "other"),
    [
        ("close, {'b': 1, 'a': 2}", "close, {'a': 2, 'b': 1}"),
        ("close, Wrapped(value='a')", "close, Wrapped(value='b')"),
        ("close, [Row(id=1, seen=()), Row(id=2)]", "close, [Row(id=1), Row(id=3)]"),
        ("close, closing('a')", "close, close"),
        ("closing('a'), 1", "closing('a'), 1.0"),
        ("Shop(user='kim', id=7).close", "Shop(user='kim', id=8).close"),
        ("Shop(id='kim@a.example', n=1).close", "Shop(id='lee@a.example', n=1).close"),
        ("Shop(pk=7, n=1).close", "Shop(pk=8, n=1).close"),
        ("Locked(n=1).close", "Shop(n=1).close"),
        ("Named(n=1).close", "Named(n=2).close"),
        ("Shop(n=1).close, context={'tenant': 'a'}", "Shop(n=1).close"),
    ],
)
def test_a_call_with_an_id_runs_once_across_an_upgrade(node: Cluster, programs: Programs, call: str, other: str) -> None:
    old, new = programs("0.5.0"), programs("today")
    finished, opened = (f"call({name + call!r}, {call})" for name in ("finished ", "open "))
    assert (old(finished), old(opened), new(opened), len(answer(node))) == ("undecided",) * 3 + (2,)
    old(f"client.get_request({'finished ' + call!r}).run(lambda _: None)")
    assert new(finished) == "already_started"
    assert new(f"call({'open ' + call!r}, {other})") == "other_call"
    assert (new(opened), new(opened)) == ("ran", "already_started")
    assert old(opened) in ("already_started", "other_call", "unnamed_instance") and answer(node) == []


@pytest.mark.parametrize("place", ["{}", "context=[{}]"])
def test_an_object_with_a_lock_runs_once_across_an_upgrade(node: Cluster, programs: Programs, place: str) -> None:
    def call(id: str, to: str = "ann") -> str:
        return f"call({id + place!r}, close, {place.format(f'Locked(id=7, to={to!r}, copies=[1])')})"

    old, new = programs("0.5.0"), programs("today")
    assert (old(call("used")), old(call("open")), len(answer(node))) == ("undecided", "undecided", 2)
    old(f"client.get_request({'used' + place!r}).run(lambda _: None)")
    assert (new(call("used")), new(call("open", "eve"))) == ("already_started", "other_call")
    assert (new(call("open")), len(answer(node)), new(call("open"))) == ("undecided", 1, "ran")


@pytest.mark.parametrize(
    "call",
    [
        "call('secret ID', close, {})",
        "call('method ID', Shop(id=7).close, [{}])",
        "call('context ID', close, context=[{}])",
        "approve('secret ID', {})",
    ],
)
def test_a_secret_wrapper_runs_once_across_an_upgrade(node: Cluster, programs: Programs, call: str) -> None:
    old, new = programs("0.5.0"), programs("today")
    used, opened = (call.replace("ID", id).format("Wrapped(user='ann', value='a')") for id in ("used", "open"))
    ran, repeated = ("ran", "already_started") if call.startswith("call") else ([True, None], [False, "ran"])
    assert (old(used), old(opened), len(answer(node)), old(used)) == ("undecided", "undecided", 2, ran)
    assert (new(used), new(opened)) == (repeated, "undecided")  # 0.5.0 has not bound the user
    assert [shown["$earlier"][0]["status"] for shown in answer(node)] == ["withdrawn"]
    assert (new(opened.replace("ann", "eve")), new(opened), new(opened)) == ("other_call", ran, repeated)


def test_a_request_does_not_return_an_approval_of_0_5_0_for_a_secret_wrapper(node: Cluster, programs: Programs) -> None:
    old, new = programs("0.5.0"), programs("today")
    call = "request('wrapped', Wrapped(user='ann', value={!r}))".format
    assert (old(call("a")), len(answer(node))) == ("pending", 1)
    assert (new(call("b")), new(call("a")), len(answer(node)), new(call("a"))) == ("other_call", "pending", 1, "approved")


@pytest.mark.parametrize("sdk", ["0.5.0", "today"])
@pytest.mark.parametrize(
    ("read", "result"),
    [
        ("copied_user", ["root", "root", True]),
        ("lambda a: [len(a['argv']), a['argv'][0], a['argv'][2:]]", [3, "login", ["-v"]]),
    ],
)
def test_a_worker_reads_what_is_beside_a_secret(node: Cluster, programs: Programs, sdk: str, read: str, result: object) -> None:
    with node.voting(kim="yes"):
        assert programs(sdk)(f"work({sdk + read!r}, {read})") == result


def test_an_approval_for_a_receiver_that_0_5_0_has_hidden_runs_no_other(node: Cluster, programs: Programs) -> None:
    old, new = programs("0.5.0"), programs("today")
    call = "call('large {}', Shop(id={}, **{{f'n{{n}}': n for n in range(40)}}).close)".format
    assert (old(call("used", 7)), old(call("open", 7)), len(answer(node))) == ("undecided", "undecided", 2)
    assert (old(call("used", 7)), new(call("used", 8)), new(call("open", 8))) == ("ran", "already_started", "undecided")
    assert [shown["$earlier"][0]["status"] for shown in answer(node)] == ["withdrawn"]
    assert (new(call("open", 7)), new(call("open", 8))) == ("other_call", "ran")


@pytest.mark.parametrize("value", ["Row(id=N, email='a', _state=Shop(db='main'))", "closing(N)", "Shop(n=N).close"])
def test_a_call_id_that_0_5_0_has_used_does_not_run_again(node: Cluster, programs: Programs, value: str) -> None:
    old, new = programs("0.5.0"), programs("today")
    call, other = (f"approve('night', {value.replace('N', n)})" for n in "12")
    assert (old(call), new(call), len(answer(node))) == ("undecided", "undecided", 1)
    assert (old(call), new(call)) == ([True, None], [False, "ran"])
    assert (new(other), len(answer(node, "no"))) == ("undecided", 1)


def test_a_call_id_of_0_5_0_is_asked_again_without_the_fields_of_its_row(node: Cluster, programs: Programs) -> None:
    call = "approve('again', Row(id=1, email='a'), timeout={})".format
    assert (programs("0.5.0")(call(600)), len(answer(node, "no"))) == ("undecided", 1)
    assert programs("today")(call(700)) == "undecided"
    (shown,) = answer(node)
    assert (shown["x"], len(shown["$earlier"])) == ({"$instance": "guarded.Row", "id": 1}, 1)
    assert programs("today")(call(700)) == [True, None]


@pytest.mark.parametrize("function", ["close", "Named(n=1).close", "Shop(id=7).close"])
def test_both_releases_share_a_call_without_an_id_if_all_is_named(node: Cluster, programs: Programs, function: str) -> None:
    old, new, call = programs("0.5.0"), programs("today"), f"call(None, {function})"
    assert (old(call), new(call), len(answer(node)), new(call), old(call)) == ("undecided", "undecided", 1, "ran", "undecided")
    assert (len(answer(node, "no")), new(call)) == (1, "not_approved")


def test_a_call_with_neither_id_nor_name_does_not_use_an_approval_of_0_5_0(node: Cluster, programs: Programs) -> None:
    call = "call(None, closing('a'))"
    assert (programs("0.5.0")(call), len(answer(node))) == ("undecided", 1)
    assert (programs("today")(call), len(answer(node)), programs("today")(call)) == ("undecided", 1, "ran")


@pytest.mark.parametrize("kind", ["LangChain", "OpenAIAgents", "PydanticAI"])
@pytest.mark.parametrize(("runner", "tool"), [("0.5.0", "nested"), ("today", "with a context"), ("today", "plain")])
def test_a_tool_that_0_5_0_has_paused_runs_once(
    node: Cluster, programs: Programs, kind: str, runner: str, tool: str, tmp_path: Path
) -> None:
    saved = tmp_path / "saved"
    step = f"agent({kind!r}, {str(saved)!r}, {tool!r})"
    assert (programs("0.5.0")(step), len(answer(node))) == ("paused", 1)
    paused = saved.read_bytes()
    if runner == "today" and tool != "plain":
        assert programs(runner)(step) == "paused"
        assert [shown["$earlier"][0]["status"] for shown in answer(node)] == ["withdrawn"]
    assert programs(runner)(step) == {"a": "paid 7"}
    for sdk in "today", "0.5.0":
        saved.write_bytes(paused)
        assert "its result is: ran" in programs(sdk)(step)["a"]
    assert answer(node) == []


@pytest.mark.parametrize(
    "call",
    [
        *(f"Shop(id={id}).close" for id in ("'hunter2@a.example'", "'a hunter2'", "'hunter2AbCdEf0123456789'", "Shop(x='hunter2')")),
        "Shop(pk='hunter2').close",
        "Shop(id='hunter2', **{f'n{n}': n for n in range(40)}).close",
        "Quiet('hunter2').close",
        "Wrapped(id='hunter2', value=1).close",
        "Named(token='hunter2', _x='hunter2', pool=Locked(rows=['hunter2'])).close",
        "close, [Wrapped(value='hunter2'), Wrapped(value='hunter2', x='hunter2'), Quiet('hunter2'), closing('hunter2')]",
        "close, context=Shop(key='hunter2', big=['hunter2'] * 500, pool=Shop(rows=['hunter2'], rest=iter([])))",
    ],
)
def test_what_0_5_0_has_hidden_stays_hidden(node: Cluster, programs: Programs, call: str) -> None:
    for sdk in "0.5.0", "today":
        assert programs(sdk)(f"call({sdk + call!r}, {call})") == "undecided"
        (shown,) = answer(node, "no")
        assert "hunter2" not in json.dumps(shown)
