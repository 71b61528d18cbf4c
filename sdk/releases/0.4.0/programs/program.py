"""A program written for the Python SDK of 0.4.0. It must keep working unchanged."""

import asyncio
import copy
import json

import deliberd
from deliberd import AsyncClient, Client, Decision, NotApprovedError, PendingError, ProofError, RefusedError, Rule, Verifier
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


def verify_offline(cluster: Cluster, client: Client, decision: Decision) -> None:
    genesis = client.query("membership.genesis")["genesis"]
    verified = Verifier(genesis).verify(json.dumps(decision.proof))
    assert verified.event and verified.event["data"]["approval"]["approved_by"] == ["kim", "lee"], verified
    assert len(verified.signers) >= 3, verified

    (cluster.dir / "trusted.json").write_text(json.dumps(genesis))
    (cluster.dir / "proof.json").write_text(json.dumps(decision.proof))
    cluster.run("proof", "verify", "proof.json", "--trust", "trusted.json")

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


async def approve_concurrently(cluster: Cluster) -> None:
    async with AsyncClient(cluster.nodes, cluster.env()["DELIBERD_AS"]) as client:
        with cluster.voting(kim="yes", lee="yes"):
            decision = await client.approve("refund", {"cents": 3}, **BOTH)
    assert decision.outcome == "approved", decision


def main() -> None:
    with Cluster(4) as cluster:
        client = cluster.client()
        verify_offline(cluster, client, approve(cluster, client))
        guard(cluster, client)
        take_part(cluster, client)
        asyncio.run(approve_concurrently(cluster))
        print(json.dumps({"sdk": deliberd.__file__, "fsm_version": client.membership.members()["fsm_version"]}))


main()
