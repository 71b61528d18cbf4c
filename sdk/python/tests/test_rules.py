from dataclasses import replace

import pytest

from deliberd import Client, InputError, NotApprovedError, PendingError, ProofError, RefusedError, _once
from deliberd._seen import Seen

DEPLOY = {"domain": "acme.deploy", "rule": "acme.deploy"}


@pytest.fixture
def ruled(cluster):
    """kim and lee must both approve in acme.deploy, and ada may declare an emergency."""
    operator = cluster.client("operator")
    pins = {name: operator.query("registry.get", {"id": name})["origin"] for name in ("ada", "kim", "lee")}
    rule = {"emergency": {"ada": pins.pop("ada")}, "groups": [{"need": 2, "members": pins}]}
    operator.membership.claim(pattern="acme.*", owners=["operator"])
    operator.registry.grant(principal="program", pattern="acme.*", authority=0, trust=0)
    operator.registry.set_domain(record={"domain": "acme.deploy", "owners": ["operator"], "rule": rule})
    return cluster


def ask(client, **rule):
    with pytest.raises(PendingError) as pending:
        client.approve("deploy", {}, wait=0, **rule)
    return pending.value.details["subject"]


def test_a_call_follows_the_rule_and_needs_signatures_that_name_it(ruled):
    client = ruled.client()
    signed = DEPLOY | {"approvals": 2, "keys": "".join(ruled.run("proof", "key", "--as", name) for name in ("kim", "lee"))}
    with ruled.voting(kim="yes", lee="yes"):
        assert client.approve("deploy", {}, **signed).approved_by == ["kim", "lee"]
        with pytest.raises(ProofError, match="too_few_operators"):
            client.approve("deploy", {}, **DEPLOY, operators=2)
    with pytest.raises(RefusedError, match=r"has acme\.deploy@1.*other_rule"):
        client.approve("deploy", {}, domain="acme.deploy", rule="acme.deploy@2", wait=0)
    assert not list(ruled.client("kim").inbox(wait=False))

    subject = ask(client, **signed)
    for name in "kim", "lee":
        ruled.client(name).agora.vote(roundId=subject, choice="yes")
    with pytest.raises(ProofError, match="does not name the call"):
        client.approve("deploy", {}, **signed)
    assert ask(client, **signed) != subject


def test_with_keys_the_nodes_cannot_repeat_an_approved_call(cluster, monkeypatch):
    client, rule = cluster.client(), {"approvers": ["kim"], "keys": cluster.run("proof", "key", "--as", "kim")}
    session, holds = client._blocking, []
    honest = session.act

    async def colluding(kind, body, **options):
        """What the client gets if all nodes attest the first hold again."""
        if kind == "gate.consume" and len(holds) > 1:
            return None
        answer = await honest(kind, body, **options)
        if kind == "gate.hold":
            holds.append(answer.result)
            return replace(answer, result=holds[0] | {"attempt": body["attempt"]})
        return answer

    session.act = colluding
    with cluster.voting(kim="yes"):
        assert client.approve("pay", {"cents": 100}, **rule)
    with pytest.raises(ProofError, match="has already run"):
        client.approve("pay", {"cents": 100}, **rule)
    _once._spent.clear()
    monkeypatch.setattr(_once, "_PROCESS", "another process")
    with pytest.raises(ProofError, match="another call"):
        client.approve("pay", {"cents": 100}, **rule)


def test_a_request_keeps_what_its_proof_must_show(ruled):
    client = ruled.client()
    signed = DEPLOY | {"approvals": 2, "keys": "".join(ruled.run("proof", "key", "--as", name) for name in ("kim", "lee"))}
    with ruled.voting(kim="yes", lee="yes"):
        assert client.request("deploy", {}, id="signed", **signed).wait()
        assert not client.request("deploy", {}, id="operators", **DEPLOY, operators=2).wait()
    with pytest.raises(InputError, match="give its policy"):
        client.get_request("signed")
    with pytest.raises(NotApprovedError, match="different operators"):
        client.get_request("operators").run(pytest.fail)
    assert [(handle.id, bool(handle.decision)) for handle in client.decided("deploy", wait=False)] == [("operators", False)]
    assert client.get_request("signed", signed).run(lambda _: "ran") == "ran"
    with pytest.raises(RefusedError, match="other_rule"):
        client.request("deploy", {}, id="later", domain="acme.deploy", rule="acme.deploy@2")

    for accepted in False, True:
        handle = client.request("deploy", {}, id=f"emergency {accepted}", emergency=accepted, **DEPLOY)
        ruled.client("ada").agora.vote(roundId=handle.subject, choice="yes", emergency=True, reason="the site is down")
        decision = client.get_request(handle.id).decision
        assert (decision.outcome, decision.approved, decision.reasons[0].reason) == ("emergency", accepted, "the site is down")


def test_an_emergency_runs_only_a_guard_that_accepts_it(ruled):
    client = ruled.client()

    def deploy():
        return "ran"

    def declare():
        with pytest.raises(PendingError) as pending:
            client.guard(wait=0, **DEPLOY)(deploy)()
        subject = pending.value.details["subject"]
        ruled.client("ada").agora.vote(roundId=subject, choice="yes", emergency=True, reason="the site is down")

    declare()
    with pytest.raises(NotApprovedError, match="emergency=True"):
        client.guard(**DEPLOY)(deploy)()
    declare()
    assert client.guard(emergency=True, **DEPLOY)(deploy)() == "ran"


@pytest.mark.parametrize(
    "rule",
    [
        {"approvers": ["kim"], "domain": "acme.deploy"},
        {"approvers": ["kim"], "rule": "acme.deploy"},
        {"domain": ""},
        DEPLOY | {"rule": None},
        DEPLOY | {"keys": "approvers.keys", "approvals": 1},
        DEPLOY | {"keys": "kim ed25519:O2onvM62pC1io6jQKm8Nc2UyFXcd4kOmOsBIoYtZ2ik"},
    ],
)
def test_a_guard_that_would_check_less_than_it_says_is_refused(identity, rule):
    with pytest.raises(InputError, match="bad_rule"):
        Client("http://127.0.0.1:1", identity).guard(**rule)(lambda: None)


def test_an_answer_names_only_what_the_program_was_given():
    task = {"type": "tool_call", "id": "1", "server": "files", "tool": "wipe", "arguments": {"path": "/srv"}}
    positions = [{"id": "a", "answer": "allow"}, {"id": "d", "answer": "deny"}]

    def seen(winner, proposed, listed=positions):
        row = {"kind": "deliberatic.confirm", "call": {"tool": "read", "arguments": {}}, "context": {"winner": winner, "positions": listed}}
        state = {"approval": {"needed": 1}, "outcome": {"winner": proposed}}
        return Seen(row, {"round": {"task": task}, "state": state, "arguments": positions})

    def stated(request, accept=True):
        return request.fields("deliberatic.confirm", {"winner": request.context["winner"], "accept": accept}).get("answer")

    assert seen("a", "a").call == {"server": "files", "tool": "wipe", "arguments": {"path": "/srv"}}
    assert stated(seen("a", "a")) == "allow"
    relabelled = seen("d", "d", [{"id": "d", "answer": "allow"}])
    assert [stated(seen("a", "a"), accept=False), stated(seen("d", "d")), stated(seen("a", "d")), stated(relabelled)] == [None] * 4
