"""Requests in clusters that `deliberd dev` cannot start: a restored one, and one at an earlier version."""

import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from founded import reserved_port

from deliberd import Client, NotApprovedError, PendingError, RefusedError
from deliberd._approval import obtain
from deliberd._arguments import Described
from deliberd._transport import finish
from deliberd.testing import Cluster

KIM: Any = {"approvers": ["kim"]}


def run(*arguments: str) -> str:
    return subprocess.check_output(["deliberd", *arguments], text=True)


@pytest.fixture
def addresses() -> Iterator[tuple[str, str]]:
    """The HTTP and the peer address of a node."""
    with reserved_port() as http, reserved_port() as peers:
        yield f"127.0.0.1:{http}", f"/ip4/127.0.0.1/tcp/{peers}"


@pytest.fixture
def serve() -> Iterator[Callable[[], None]]:
    """Runs the node that has been set up in the test's directory."""
    with ExitStack() as running:

        def start() -> None:
            node = running.enter_context(subprocess.Popen(["deliberd", "run"], stderr=subprocess.DEVNULL))
            running.callback(node.kill)
            run("status", "--wait", "1m")

        yield start


def test_a_restore_voids_every_request_that_could_have_run_since(
    shared: Cluster, addresses: tuple[str, str], serve: Callable[[], None], tmp_path: Path
) -> None:
    before, kim = shared.client(), shared.client("kim")
    handles = {name: before.request("pay", {}, id=name, **KIM) for name in ("approved", "open", "paid", "rejected")}
    for name in "approved", "paid", "rejected":
        kim.agora.vote(roundId=handles[name].subject, choice="no" if name == "rejected" else "yes")
    handles["paid"].run(lambda _: None)
    with pytest.raises(PendingError):
        before.approve("unnamed", {}, wait=0, **KIM)
    shared.run("backup", str(tmp_path / "monday.backup"))
    handles["approved"].run(lambda _: None)

    identities = {name: shared.env(name)["DELIBERD_AS"] for name in ("operator", "program", "kim")}
    run("restore", "monday.backup", ".", "--as", identities["operator"], "--http", addresses[0], "--listen", addresses[1])
    run("genesis", "accept", "data/genesis.json", identities["program"], identities["kim"])
    serve()

    client = Client(f"http://{addresses[0]}", identities["program"])
    found = {handle.id: (handle.status, handle.result) for handle in map(client.get_request, handles)}
    voided = ("unknown", "unknown")
    assert found == {"approved": voided, "open": voided, "paid": ("approved", "ran"), "rejected": ("rejected", None)}
    with pytest.raises(NotApprovedError, match=r"may have run \(voided\)"):
        client.request("pay", {}, id="approved", **KIM).run(lambda _: pytest.fail("the call has run"), retry_after=0)
    assert [handle.id for handle in client.decided("pay", wait=False)] == ["approved", "open", "rejected"]
    assert [handle.id for handle in client.decided("pay", wait=False)] == ["approved", "open"]
    client.get_request("approved").report("ran")
    assert [handle.id for handle in client.decided("pay", wait=False)] == ["open"]
    with pytest.raises(RefusedError, match="has voided the decision"):
        client.approve("unnamed", {}, wait=0, **KIM)
    with pytest.raises(PendingError):
        client.approve("unnamed", {}, wait=0, **KIM)

    again = client.get_request("open", KIM).ask_again()
    assert again.earlier == [{"subject": handles["open"].subject, "status": "unknown", "result": "unknown", "restored": True}]
    Client(client.nodes, identities["kim"]).agora.vote(roundId=again.subject, choice="yes")
    assert again.run(lambda _: "ran") == "ran"


def test_below_version_4_a_call_id_holds_its_decision_and_an_id_is_refused(
    addresses: tuple[str, str], serve: Callable[[], None], tmp_path: Path
) -> None:
    run("agent", "new", "ops")
    (tmp_path / "founder.json").write_text(run("genesis", "founder", "--as", "ops", "--listen", addresses[1]))
    run("genesis", "new", "founder.json", "--name", "Old", "--out", "old.json", "--nonce", "fsm-version-3_" + "A" * 22)
    run("genesis", "sign", "old.json", "--as", "ops")
    run("init", "--genesis", "old.json", "--as", "ops", "--http", addresses[0])
    serve()
    for name in "program", "kim":
        run("agent", "new", name)
        run("agent", "register", name, "--as", "ops")
    client, kim = (Client(f"http://{addresses[0]}", tmp_path / "keys" / f"{name}.json") for name in ("program", "kim"))

    with pytest.raises(RefusedError, match="needs state-machine version 4"):
        client.request("pay", {}, id="strict", **KIM)
    with pytest.raises(PendingError) as pending:
        client.approve("pay", {}, call_id="1", wait=0, standing=True, **KIM)
    kim.agora.vote(roundId=pending.value.details["subject"], choice="yes")
    decision = client.approve("pay", {}, call_id="1", standing=True, **KIM)
    assert decision and decision.subject == pending.value.details["subject"]
    client.report(decision, "ran")
    assert client.gate.get(gate="program", subject=decision.subject)["result"] == "ran"

    def look(call_id: str, consume: bool = False) -> Any:
        call, rule = Described("mail", {}), KIM | {"standing": True}
        return finish(obtain(client._blocking, call, rule, id=call_id, lenient=True, wait=0, consume=consume))

    with pytest.raises(PendingError) as pending:  # a pausing adapter's first look offers a standing approval
        look("2")
    subject = pending.value.details["subject"]
    (offer,) = kim.gate.standing(gate="program", subject=subject)
    kim.gate.allow(gate="program", subject=subject, scopes=offer["scopes"], for_ms=600_000)
    kim.agora.vote(roundId=subject, choice="yes")
    seen, used, repeated = look("3"), look("3", consume=True), look("3", consume=True)
    assert seen.outcome == "standing" and seen.id == used.id != repeated.id
