"""Runs Go programs beside those of the SDKs: the example of docs/reference/go.md, the refund service, and a peer."""

import json
import os
import re
import subprocess
import sys
import time
from contextlib import ExitStack
from itertools import permutations
from types import SimpleNamespace

import pytest
import test_services as services

from deliberd import Client

ROOT = services.ROOT
PAGE = (ROOT / "docs/reference/go.md").read_text()
project = services.project

VALUE = {"€": [0.1, 1e21, -(2**53) + 1, None, True], "\U0001f600": "<\u2028\x7f>", "\uffff": {}}
ARGUMENTS = {"$self": VALUE, "pin": "é<\u2028"}
RULE = {"approvers": ["kim"], "vetoers": ["lee"], "secrets": ["pin"], "operators": 1}

# These two do what testdata/peer.go does.
PYTHON = f"""
import json, sys
from deliberd import Client
client, calls, rule = Client(), json.loads(sys.argv[1]), {RULE}
for call in calls:
    client.request(call["tool"], call["arguments"], id=call["id"], **rule)
for handle in () if calls else client.decided("py", policy=rule, wait=False):
    handle.run(lambda handle: print(json.dumps([handle.id, handle.arguments["$self"]])))
"""
JAVASCRIPT = f"""
import {{ Client }} from "deliberd";
const client = new Client(), calls = JSON.parse(process.argv[1]), rule = {RULE};
for (const call of calls) await client.request(call.tool, call.arguments, {{ id: call.id, ...rule }});
for await (const handle of calls.length ? [] : client.decided("js", {{ policy: rule, wait: false }})) {{
  await handle.run((handle) => console.log(JSON.stringify([handle.id, handle.arguments.$self])));
}}
"""


def build(directory, source):
    (directory / "main.go").write_text(source)
    subprocess.run(["go", "build", "-ldflags=-s -w", "-o", directory / "main", directory / "main.go"], cwd=ROOT, check=True)
    return directory / "main"


@pytest.fixture(scope="module")
def go_peer(tmp_path_factory):
    return build(tmp_path_factory.mktemp("peer"), (ROOT / "sdk/manual/testdata/peer.go").read_text())


@pytest.fixture
def peer(go_peer, project, deliberd_cluster):
    commands = {"go": [go_peer], "py": [sys.executable, "-c", PYTHON], "js": ["node", "--input-type=module", "-e", JAVASCRIPT]}

    def run(language, calls=()):
        variables = os.environ | deliberd_cluster.env()
        printed = subprocess.check_output([*commands[language], json.dumps(calls)], cwd=project, env=variables)
        return dict(map(json.loads, printed.splitlines()))

    return run


def test_a_request_of_each_language_is_repeated_and_collected_in_each_other(peer, deliberd_cluster):
    languages, kim = ("go", "py", "js"), deliberd_cluster.client("kim")
    calls = [{"id": f"{maker}-{worker}", "tool": worker, "arguments": ARGUMENTS} for maker, worker in permutations(languages, 2)]
    for maker in languages:
        peer(maker, [call for call in calls if call["id"].startswith(maker)])
    for language in languages:
        peer(language, calls)
    asked = list(kim.inbox(wait=False))
    assert len(asked) == len(calls)
    for request in asked:
        request.answer(choice="yes")
    for worker in languages:
        assert peer(worker) == {call["id"]: VALUE for call in calls if call["tool"] == worker}
    assert not deliberd_cluster.client().query("gate.requests", {})["requests"]


def test_go_collects_a_call_that_a_standing_approval_has_covered(peer, deliberd_cluster):
    program, kim = deliberd_cluster.client(), deliberd_cluster.client("kim")
    subject = program.request("go", ARGUMENTS, id="first", standing=True, **RULE).subject
    (offer,) = kim.gate.standing(gate="program", subject=subject)
    kim.gate.allow(gate="program", subject=subject, scopes=offer["scopes"], for_ms=600_000)
    kim.agora.vote(roundId=subject, choice="yes")
    assert program.request("go", ARGUMENTS, id="second", standing=True, **RULE).status == "standing"
    assert peer("go") == {"first": VALUE, "second": VALUE}


@pytest.fixture(scope="module")
def example(tmp_path_factory):
    blocks = re.findall(r"(?ms)^```go\n(.*?)^```$", PAGE)
    return build(tmp_path_factory.mktemp("example"), next(block for block in blocks if "c.Approve(" in block))


@pytest.fixture(scope="module")
def refunds(tmp_path_factory):
    source = (ROOT / "examples/refunds/main.go").read_text()
    return build(tmp_path_factory.mktemp("refunds"), source.replace("retry = 30 * time.Second", "retry = time.Second"))


@pytest.fixture
def go_workers(refunds, monkeypatch):
    class Worker(services.Worker):
        def __init__(self, project, ending, variables):
            self.in_go = ending == "go"
            super().__init__(project, ending, variables)

        def start(self):
            self.command = [refunds] if self.in_go else self.command
            super().start()

    monkeypatch.setattr(services, "Worker", Worker)


def test_the_example_of_the_reference_pays_after_a_yes(example, deliberd_cluster):
    with deliberd_cluster.voting(kim="yes"):
        assert subprocess.check_output([example], env=os.environ | deliberd_cluster.env()) == b"paid 900, approved by [kim]\n"


def test_both_programs_run_with_the_variables_of_a_local_node(example, go_workers, tmp_path, monkeypatch):
    address = f"127.0.0.1:{services.free_port()}"
    for name in [name for name in os.environ if name.startswith("DELIBERD_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))
    monkeypatch.setenv("DELIBERD_HTTP", address)
    monkeypatch.chdir(tmp_path)
    with ExitStack() as stack:
        stack.callback(subprocess.run, ["deliberd", "gate", "stop"], check=True)
        setup = re.search("`(eval .*?)`", PAGE)[1] + "; deliberd sdk init billing --person lee > /dev/null; env"
        variables = dict(re.findall(r"(?m)^(DELIBERD_\w+)=(.*)", subprocess.check_output(["sh", "-ec", setup], text=True)))
        kim = stack.enter_context(Client(identity="kim"))
        program = stack.enter_context(subprocess.Popen([example], env=os.environ | variables, stdout=subprocess.PIPE))
        stack.callback(program.kill)
        next(kim.inbox()).answer(choice="yes")
        assert program.communicate()[0] == b"paid 900, approved by [kim]\n"

        shop = services.Shop(stack, tmp_path, SimpleNamespace(env=lambda: variables), ["go"], {})
        assert shop.send("PUT", "17", 900).json()["status"] == "pending"
        next(kim.inbox()).answer(choice="yes")
        while shop.send("PUT", "17", 900).json()["result"] != "ran":
            time.sleep(0.05)
        assert shop.provider.paid == {"refund-17": {"order": "17", "cents": 900}}


def test_the_refund_service_passes_the_kill_test_beside_a_python_worker(project, deliberd_cluster, go_workers):
    services.test_every_approved_refund_is_paid_once_wherever_the_workers_are_killed(project, deliberd_cluster, ("py", "go"))
