"""Requests in a restored cluster, which `deliberd dev` cannot start."""

import random
import socket
import subprocess
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import pytest

from deliberd import Client, NotApprovedError, PendingError, RefusedError
from deliberd.testing import Cluster

KIM: Any = {"approvers": ["kim"]}


def run(*arguments: str) -> str:
    return subprocess.check_output(["deliberd", *arguments], text=True)


@contextmanager
def reserved_port() -> Iterator[int]:
    """A TCP port below those that the system assigns.

    The UDP port of the same number reserves it against other tests while no node listens.
    """
    for port in random.SystemRandom().sample(range(20_000, 30_000), 1000):
        with socket.socket(type=socket.SOCK_DGRAM) as reservation:
            try:
                reservation.bind(("127.0.0.1", port))
                socket.create_server(("127.0.0.1", port)).close()
            except OSError:
                continue
            yield port
            return
    raise RuntimeError("no free port")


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
