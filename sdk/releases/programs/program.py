"""A program written for the Python SDK of 0.6.0. It must keep working unchanged."""

import asyncio
import copy
import json
import tempfile
from pathlib import Path

import deliberd
from deliberd import (
    AlreadyStartedError,
    AsyncClient,
    Call,
    Client,
    Decision,
    Handle,
    NotApprovedError,
    PendingError,
    ProofError,
    RefusedError,
    Rule,
    Secret,
    Verifier,
    current_approval,
    require_approval,
)
from deliberd.testing import Cluster

BOTH: Rule = {"approvers": ["kim", "lee"], "approvals": 2}


def approve(cluster: Cluster, client: Client) -> Decision:
    """A request outlasts its first attempt, and two people approve it."""
    try:
        client.approve("pay", {"cents": 7}, wait=0, **BOTH)
    except PendingError as error:
        subject = error.details["subject"]
    else:
        raise AssertionError("the call was decided before anybody voted")
    with cluster.voting(kim="yes", lee="yes"):
        decision = client.approve("pay", {"cents": 7}, **BOTH)
    assert (decision.approved, decision.subject, decision.approved_by) == (True, subject, ["kim", "lee"]), decision
    client.report(decision, "ran")
    return decision


def verify_offline(cluster: Cluster, client: Client, decision: Decision, files: Path) -> None:
    genesis = client.query("membership.genesis")["genesis"]
    verified = Verifier(genesis).verify(json.dumps(decision.proof))
    assert verified.event and verified.event["data"]["approval"]["approved_by"] == ["kim", "lee"], verified

    (files / "trusted.json").write_text(json.dumps(genesis))
    (files / "proof.json").write_text(json.dumps(decision.proof))
    cluster.run("proof", "verify", str(files / "proof.json"), "--trust", str(files / "trusted.json"))

    forged = copy.deepcopy(decision.proof)
    forged["leaf"]["text"]["data"]["approval"]["approved_by"] = ["eve"]
    try:
        Verifier(genesis).verify(forged)
    except ProofError as error:
        assert error.code == "wrong_proof", error
    else:
        raise AssertionError("a forged proof was accepted")


def guard(cluster: Cluster, client: Client) -> None:
    paid: list[int] = []

    @client.guard(**BOTH)
    def pay(cents: int) -> None:
        paid.append(cents)

    with cluster.voting(kim="yes", lee="yes"):
        pay(1)
    try:
        with cluster.voting(kim="yes", lee="no", reason="too much"):
            pay(1000)
    except NotApprovedError as error:
        assert [(objection.by, objection.reason) for objection in error.decision.objections] == [("lee", "too much")], error
    assert paid == [1], paid


def take_part(cluster: Cluster, client: Client) -> None:
    """Uses typed methods, a list, the inbox, events and a refusal."""
    round_id = client.agora.propose(action={"deploy": "4.2.0"}, voters=["ada", "ben"], approvals=2).result["roundId"]
    assert round_id in [row["roundId"] for row in client.agora.list(status="pending", limit=1)]
    for name in ["ada", "ben"]:
        for request in cluster.client(name).inbox():
            assert (request.kind, request.subject, request.sender) == ("agora.vote", round_id, "program"), request
            request.answer(choice="yes")
            break
    resolved = next(event for event in client.events(since=0, subject=round_id) if event.type == "agora.resolved")
    proven = client.prove(resolved.index).event
    assert proven and proven["data"]["resolution"]["outcome"] == "approved", proven
    try:
        client.agora.get(roundId="program/none")
    except RefusedError as error:
        assert error.code and error.message, error
    else:
        raise AssertionError("an unknown round was found")


def run_request_once(cluster: Cluster, client: Client) -> None:
    """A request with an id is refused, corrected, approved, collected from the queue and run once."""
    first = client.request("refund", {"cents": 900}, id="refund-17", **BOTH)
    with cluster.voting(kim="no", reason="too much"):
        assert first.wait().outcome == "rejected", first.decision
    second = first.ask_again({"cents": 90})
    with cluster.voting(kim="yes", lee="yes"):
        assert second.wait().approved, second.decision

    def pay(handle: Handle) -> int:
        approval = current_approval()
        assert approval and approval.approved_by == ["kim", "lee"], approval
        assert handle.idempotency_key == "refund-17", handle.idempotency_key
        return int(handle.arguments["cents"])

    assert [handle.run(pay) for handle in client.decided("refund", wait=False)] == [90]
    again = client.get_request("refund-17")
    assert (again.status, again.result, len(again.earlier)) == ("approved", "ran", 1), again
    try:
        again.run(pay)
    except AlreadyStartedError as error:
        assert error.decision.result == "ran", error
    else:
        raise AssertionError("a request has run twice")

    unwanted = client.request("refund", {"cents": 1}, id="refund-18", **BOTH)
    unwanted.withdraw("the customer has kept it")
    assert client.get_request("refund-18").status == "withdrawn"


def name_a_call(cluster: Cluster, client: Client) -> None:
    """A method's call is named by its id, its context and its receiver's id, and runs once."""

    def policy(call: Call) -> Rule | None:
        return None if call.arguments["cents"] <= 5 else {"approvers": ["kim"], "start_within": 600}

    class Order:
        def __init__(self, id: str) -> None:
            self.id = id

        @client.guard(policy, id=lambda call: f"order-{call.receiver.id}", context=lambda _: {"shop": "main"})
        def cancel(self, cents: int) -> int:
            return cents

    assert Order("A").cancel(5) == 5
    with cluster.voting(kim="yes"):
        assert Order("A").cancel(250) == 250
    try:
        Order("A").cancel(250)
    except AlreadyStartedError as error:
        shown = error.decision.call["arguments"]
        assert (shown["$self"], shown["$context"], error.decision.lapsed) == ({"id": "A"}, {"shop": "main"}, None), error
    else:
        raise AssertionError("a guarded call with an id has run twice")


def supply_a_secret(cluster: Cluster, client: Client) -> None:
    client.request("login", {"user": "root", "password": Secret("hunter2")}, id="login-1", **BOTH)
    handle = client.get_request("login-1")
    with cluster.voting(kim="yes", lee="yes"):
        assert handle.wait().decided_ms > 0, handle.decision
    assert "hunter2" not in json.dumps(handle.call), handle.call
    handle.supply({"password": Secret("hunter2")})
    assert handle.run(lambda handle: handle.arguments["password"].value) == "hunter2"


def approve_under_a_rule(cluster: Cluster, client: Client, files: Path) -> None:
    """A domain's rule decides, and a verifier demands that rule and the approvers' own signatures."""
    (files / "pay.yaml").write_text("domain: acme.pay\nrule: {groups: [{need: 2, members: [kim, lee]}]}\n")
    cluster.run("domain", "set", str(files / "pay.yaml"), "--yes", "--as", "operator")
    cluster.run("agent", "grant", "program", "acme.pay", "--authority", "0", "--trust", "0", "--as", "operator")
    with cluster.voting(kim="yes", lee="yes"):
        decision = client.approve("pay", {"cents": 8}, domain="acme.pay", approvals=2)
    keys = "\n".join(cluster.run("proof", "key", "--as", name) for name in ["kim", "lee"])
    verified = Verifier(client.query("membership.genesis")["genesis"]).verify(decision.proof)
    assert require_approval(verified, call=decision.call, rule="acme.pay", approvals=2, keys=keys) == ["kim", "lee"]


async def approve_concurrently(cluster: Cluster) -> None:
    variables = cluster.env("program")
    async with AsyncClient(variables["DELIBERD_NODE"], variables["DELIBERD_AS"]) as client:
        with cluster.voting(kim="yes", lee="yes"):
            decision = await client.approve("refund", {"cents": 3}, **BOTH)
    assert decision.outcome == "approved", decision


def main() -> None:
    with Cluster(4) as cluster, tempfile.TemporaryDirectory() as files:
        client = cluster.client()
        verify_offline(cluster, client, approve(cluster, client), Path(files))
        guard(cluster, client)
        take_part(cluster, client)
        run_request_once(cluster, client)
        name_a_call(cluster, client)
        supply_a_secret(cluster, client)
        approve_under_a_rule(cluster, client, Path(files))
        asyncio.run(approve_concurrently(cluster))
        print(json.dumps({"sdk": deliberd.__file__, "fsm_version": client.membership.members()["fsm_version"]}))


main()
