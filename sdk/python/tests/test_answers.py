import socket
import subprocess
from contextlib import ExitStack, suppress

import pytest

from deliberd import Client, RefusedError, UnavailableError


def run(*arguments):
    return subprocess.run(["deliberd", *arguments], check=True, capture_output=True).stdout


@pytest.fixture
def version3(tmp_path):
    """The address of a cluster at state-machine version 3, with the agents ada and eve."""
    with ExitStack() as stack:
        http, peers = (stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(2))
    node = f"http://127.0.0.1:{http}"
    run("agent", "new", "a")
    (tmp_path / "founder.json").write_bytes(run("genesis", "founder", "--as", "a", "--listen", f"/ip4/127.0.0.1/tcp/{peers}"))
    run("genesis", "new", "founder.json", "--name", "Old", "--out", "old.json", "--nonce", "fsm-version-3_" + "A" * 22)
    run("genesis", "sign", "old.json", "--as", "a")
    run("init", "--genesis", "old.json", "--as", "a", "--http", f"127.0.0.1:{http}")
    with subprocess.Popen(["deliberd", "run"], stderr=subprocess.DEVNULL) as process:
        try:
            while process.poll() is None:
                with Client(node, "keys/a.json") as operator, suppress(UnavailableError):
                    operator.membership.members()
                    break
            for name in "ada", "eve":
                run("agent", "new", name)
                run("agent", "register", name, "--as", "a")
            yield node
        finally:
            process.kill()


def test_an_answer_at_version_3_warns_that_it_names_no_call(version3, caplog):
    with Client(version3, "keys/eve.json") as eve, Client(version3, "keys/ada.json") as ada:
        eve.agora.propose(id="1", action={}, voters=["ada"], approvals=1)
        assert next(ada.inbox(wait=False)).answer(choice="yes").result["resolution"]["outcome"] == "approved"
    assert "names no call" in caplog.text


@pytest.mark.parametrize("lie", ["another action", "no action", "an old version"])
def test_a_node_gets_no_answer_without_the_hashes(cluster, proxy, lie):
    cluster.client().agora.propose(id="1", action={"wipe": "/srv"}, voters=["ada"], approvals=1)

    def alter(method, params, forward):
        if method == "agora.vote" and lie == "an old version" and "call_sha256" in params["body"]:
            return {"error": {"code": -32000, "message": 'there is no member "call_sha256"', "data": {"code": "malformed"}}}
        response = forward()
        if method == "membership.members":
            response["result"]["fsm_version"] = 3
        if method == "agora.get":
            response["result"]["proposal"] |= {"action": None if lie == "no action" else {"read": "/srv"}, "approvals": 0}
        return response

    code = "malformed" if lie == "an old version" else "other_call"
    with Client(proxy(cluster.nodes[0], alter), cluster.env("ada")["DELIBERD_AS"]) as ada, pytest.raises(RefusedError, match=code):
        next(ada.inbox(wait=False)).answer(choice="yes")
    assert not cluster.client().agora.get(roundId="program/1")["votes"]
