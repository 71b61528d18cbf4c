import asyncio
import dataclasses
import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from decimal import Decimal

import pytest

from deliberd import (
    AsyncClient,
    Client,
    InputError,
    NotApprovedError,
    Objection,
    PendingError,
    ProofError,
    RefusedError,
    UnavailableError,
    Verifier,
)
from deliberd._arguments import Described, own_arguments
from deliberd._hold import Attempt
from deliberd._identity import ulid
from deliberd._question import Question
from deliberd._round import Ending, explain
from deliberd._transport import finish

BOTH = {"approvers": ["kim", "lee"], "approvals": 2}
STANDING = BOTH | {"standing": True}


def ask(client, tool="pay", arguments=None, **options):
    """Opens a request, and returns its subject."""
    with pytest.raises(PendingError) as pending:
        client.approve(tool, {"cents": 7} if arguments is None else arguments, wait=0, **BOTH | options)
    return pending.value.details["subject"]


def vote(cluster, subject, **choices):
    for name, choice in choices.items():
        cluster.client(name).agora.vote(roundId=subject, choice=choice, reason=f"{name} says {choice}")


def allow(cluster, subject, **options):
    for name in ("kim", "lee"):
        client = cluster.client(name)
        (offer,) = client.gate.standing(gate="program", subject=subject)
        client.gate.allow(gate="program", subject=subject, scopes=offer["scopes"], for_ms=600_000, **options)
        client.agora.vote(roundId=subject, choice="yes")


def test_an_approval_names_who_approved_and_who_objected(cluster):
    with cluster.voting(ada="no", kim="yes", lee="yes", reason="größer") as calls:
        decision = Client().approve("pay", {"cents": 7}, approvers=["ada", "kim", "lee"], reason="above the limit")
    assert decision and (decision.outcome, decision.approved_by) == ("approved", ["kim", "lee"])
    assert decision.objections == [Objection("ada", "no", "größer")]
    assert calls == [decision.call] and decision.call["reason"] == "above the limit"
    genesis = cluster.client().membership.genesis()["genesis"]
    assert Verifier(genesis).verify(decision.proof).event["subject"] == decision.subject


def test_a_yes_and_an_abstention_are_not_two_approvals(cluster):
    with cluster.voting(kim="yes", lee="abstain"):
        decision = Client().approve("pay", {}, **BOTH)
    assert not decision and decision.outcome == "rejected" and decision.objections == [Objection("lee", "abstain", "")]


def test_a_veto_and_a_timeout_refuse(cluster):
    client = Client()
    cluster.client("ada").agora.veto(roundId=ask(client, vetoers=["ada"]), reason="frozen")
    assert client.approve("pay", {"cents": 7}, vetoers=["ada"], **BOTH).objections == [Objection("ada", "veto", "frozen")]
    with pytest.raises(NotApprovedError, match="timed-out"):
        client.approve("pay", {}, timeout=1, **BOTH).require()


def test_another_process_continues_the_request_and_uses_it_once(cluster):
    script = "import deliberd; deliberd.Client().approve('pay', {'cents': 7}, approvers=['lee', 'kim'], approvals=2, wait=0)"
    assert "(undecided)" in subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=False).stderr
    (request,) = cluster.client("kim").inbox(wait=False)
    assert request.call["caller"] == "away"
    vote(cluster, request.subject, kim="yes", lee="yes")
    assert Client().approve("pay", {"cents": 7}, wait=0, **BOTH).subject == request.subject
    assert ask(Client()) != request.subject


def test_only_the_same_call_under_the_same_rule_continues_a_request(cluster):
    client = Client()
    subject = ask(client)
    vote(cluster, subject, kim="yes", lee="yes")
    others = [ask(client, "refund"), ask(client, arguments={"cents": 8}), ask(client, call_id="2"), ask(client, approvers=["ada", "kim"])]
    assert len({subject, *others}) == 5


def test_of_equal_calls_at_the_same_time_one_gets_the_approval(cluster):
    client = Client()
    subject = ask(client)
    with ThreadPoolExecutor() as pool:
        first = pool.submit(client.approve, "pay", {"cents": 7}, **BOTH)
        next(event for event in client.events(0, subject=subject) if event.type == "gate.resumed")
        second = pool.submit(client.approve, "pay", {"cents": 7}, **BOTH)
        assert first.exception().code == "taken_over"
        vote(cluster, subject, kim="yes", lee="yes")
        assert second.result().approved


def test_an_approval_that_another_attempt_has_used_is_not_returned(cluster, proxy):
    def overtake(method, params, forward):
        if method == "gate.consume":
            assert Client().approve("pay", {"cents": 7}, **BOTH)
        return forward()

    vote(cluster, ask(Client()), kim="yes", lee="yes")
    with pytest.raises(RefusedError, match="taken_over"):
        Client(proxy(cluster.nodes[0], overtake)).approve("pay", {"cents": 7}, **BOTH)


def test_a_standing_approval_covers_calls_like_the_first(cluster):
    client = Client()
    allow(cluster, subject := ask(client, "write", {"path": "/srv/logs", "text": "a"}, **STANDING))
    assert client.approve("write", {"path": "/srv/logs", "text": "a"}, **STANDING).outcome == "approved"
    later = client.approve("write", {"path": "/srv/logs/b", "text": "b"}, wait=0, **STANDING)
    assert (later.approved, later.outcome, later.subject, later.approved_by) == (True, "standing", subject, ["kim", "lee"])
    for path in ("/srv/other", "/srv/logs/../keys", "logs", ["/srv/logs", "x"]):
        ask(client, "write", {"path": path}, **STANDING)
    ask(client, "erase", {"path": "/srv/logs"}, **STANDING)
    ask(client, "write", {"path": "/srv/logs"}, standing=False)
    ask(client, "write", {"path": "/srv/logs/c", "text": "c"})


def test_a_standing_approval_for_this_run_ends_with_the_client(cluster):
    client = Client()
    subject = ask(client, **STANDING)
    allow(cluster, subject, run=next(client.gate.standing(gate="program", subject=subject))["run"])
    assert client.approve("pay", {"cents": 8}, wait=0, **STANDING).outcome == "standing"
    ask(Client(), arguments={"cents": 9}, **STANDING)


def test_a_new_standing_approval_releases_a_waiting_call_unless_somebody_has_objected(cluster):
    client, rule = Client(), {"approvers": ["ada", "kim", "lee"], "approvals": 2, "may_vary": ["cents"]}
    first, opposed, _ = (ask(client, arguments={"cents": cents}, **rule) for cents in (1, 2, 3))
    vote(cluster, opposed, ada="no")
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(client.approve, "pay", {"cents": 3}, **rule)
        allow(cluster, first)
        assert (waiting.result().outcome, waiting.result().subject) == ("standing", first)
    assert ask(client, arguments={"cents": 2}, **rule) == opposed
    assert [request.subject for request in cluster.client("kim").inbox(wait=False)] == [opposed]
    assert client.approve("pay", {"cents": 1}, **rule).outcome == "approved"


@pytest.mark.parametrize(
    "rule",
    [{"approvers": "kim"}, {"approvers": []}, {"approvers": ["kim", "program"]}, {"approvers": ["kim", "kim"], "approvals": 2}]
    + [BOTH | wrong for wrong in ({"approvals": 0}, {"approvals": True}, {"timeout": 0}, {"aprovals": 1}, {"standing": "no"})],
)
def test_a_rule_that_cannot_work_is_refused_before_anything_is_sent(identity, rule):
    with pytest.raises(InputError, match="bad_rule"):
        Client("http://127.0.0.1:1", identity).approve("pay", {}, **rule)


def test_an_unknown_approver_is_named(cluster):
    with pytest.raises(RefusedError, match="nobody"):
        Client().approve("pay", {}, approvers=["nobody"])


def test_the_decorator_runs_what_was_approved_and_reports_it(cluster):
    @dataclasses.dataclass
    class Invoice:
        amount: Decimal
        lines: list

    client, ran, invoice = Client(), [], Invoice(Decimal("1.10"), ["a"])

    class Billing:
        @client.guard(ignore=["connection"], **BOTH)
        def pay(self, connection, invoice, note="none"):
            ran.append(invoice)
            return note

    with ThreadPoolExecutor() as pool:
        paying = pool.submit(Billing().pay, object(), invoice)
        request = next(cluster.client("kim").inbox())
        invoice.lines.append("added while it waits")
        vote(cluster, request.subject, kim="yes", lee="yes")
        assert paying.result() == "none"
    assert own_arguments(request.call["arguments"]) == {"invoice": {"amount": "1.10", "lines": ["a"]}, "note": "none"}
    assert ran == [Invoice(Decimal("1.10"), ["a"])]
    assert client.gate.get(gate="program", subject=request.subject)["result"] == "ran"
    with cluster.voting(kim="no", reason="too much"), pytest.raises(NotApprovedError, match='kim: no, "too much"') as refused:
        Billing().pay(None, invoice)
    with pytest.raises(InputError, match="/invoice only looks like a hidden secret"):
        Billing().pay(None, "hidden:hmac-sha256:00")
    assert len(ran) == 1 and refused.value.decision.outcome == "rejected"


def test_an_async_function_is_guarded_and_its_cancellation_leaves_the_request_open(cluster, caplog):
    caplog.set_level("INFO", "deliberd")
    client = AsyncClient()

    @client.guard(**BOTH)
    async def pay(cents):
        raise OSError("the bank is closed")

    async def cancel():
        async with AsyncClient(identity="kim") as kim, client:
            paying = asyncio.create_task(pay(7))
            request = await anext(kim.inbox())
            while "waits for approval" not in caplog.text:  # the approver can hear of the proposal before its sender
                await asyncio.sleep(0)
            paying.cancel()
            await asyncio.wait([paying])
            return request.subject

    subject = asyncio.run(cancel())
    assert Client().gate.get(gate="program", subject=subject)["state"] == "away"
    vote(cluster, subject, kim="yes", lee="yes")
    with pytest.raises(OSError, match="closed"):
        asyncio.run(pay(7))
    assert Client().gate.get(gate="program", subject=subject)["result"] == "failed"


def forgeries(other):
    """Ways to pass off a rejected round as approved. `other` is the approval of other arguments."""

    def edit(proof):
        proof["leaf"]["text"]["data"]["approval"] |= {"approved": True, "approved_by": ["kim", "lee"]}
        return proof

    def rename(proof):
        other.proof["leaf"]["text"]["subject"] = proof["leaf"]["text"]["subject"]
        return other.proof

    def withhold(proof):
        del proof["leaf"]["text"]
        return proof

    return {"edit": edit, "other": lambda _: other.proof, "rename": rename, "withhold": withhold, "garbage": lambda _: [1]}


@pytest.mark.parametrize("way", forgeries(None))
def test_a_node_that_forges_an_approval_gets_no_tool_run(cluster, proxy, way):
    with cluster.voting(kim="yes", lee="yes"):
        forge = forgeries(Client().approve("pay", {"cents": 1}, **BOTH))[way]

    def alter(method, params, forward):
        return {"result": forge(forward()["result"])} if params.get("type") == "agora.resolved" else forward()

    def pay(cents):
        pytest.fail("the tool has run")

    liar = proxy(cluster.nodes[0], alter)
    with pytest.raises(PendingError) as pending:
        Client().guard(wait=0, **BOTH)(pay)(7)
    vote(cluster, pending.value.details["subject"], kim="no")
    with pytest.raises(ProofError):
        Client(liar).guard(**BOTH)(pay)(7)
    with pytest.raises(NotApprovedError, match="kim says no"):  # an honest node is enough for the true decision
        Client([liar, *cluster.nodes]).guard(**BOTH)(pay)(7)


@pytest.mark.parametrize("replayed", ["gate.use", "gate.hold", "gate.consume"])
def test_a_node_that_replays_a_response_gets_no_second_run(cluster, proxy, replayed):
    seen = {}

    def alter(method, params, forward):
        return seen.setdefault(method, forward()) if method == replayed else forward()

    client = Client(proxy(cluster.nodes[0], alter), verify=False)
    with cluster.voting(kim="yes", lee="yes"):
        assert client.approve("pay", {}, **STANDING)
        with pytest.raises(ProofError, match="another response"):
            client.approve("pay", {}, **STANDING)


def test_a_request_with_other_approvers_under_the_programs_key_is_not_continued(cluster, proxy):
    program = cluster.client()

    def swap(method, params, forward):
        if method != "agora.propose":
            return forward()
        program.submit(program.identity.sign(method, params["body"] | {"voters": ["ada", "ben"]}, params["id"]))
        vote(cluster, f"program/{params['id']}", ada="yes", ben="yes")
        return forward()

    with pytest.raises(ProofError, match="id_reused"):
        Client(proxy(cluster.nodes[0], swap)).approve("pay", {}, **BOTH)
    with pytest.raises(ProofError, match="not the one that it would have opened"):
        program.approve("pay", {}, **BOTH)


def test_a_node_that_hides_the_decision_is_passed_over(cluster, proxy):
    def hide(method, params, forward):
        return {"result": {"resolution": None}} if method == "agora.get" else forward()

    vote(cluster, ask(Client()), kim="yes", lee="yes")
    assert Client([proxy(cluster.nodes[0], hide), *cluster.nodes]).approve("pay", {"cents": 7}, **BOTH)


def test_a_node_cannot_give_an_objection_the_reason_of_another(cluster, proxy):
    def earlier(method, params, forward):
        return forward(params=params | {"since_ms": 0}) if params.get("type") == "agora.voted" else forward()

    vote(cluster, ask(Client()), kim="yes", lee="no")
    decision = Client([proxy(cluster.nodes[0], earlier), *cluster.nodes]).approve("pay", {"cents": 7}, **BOTH)
    assert decision.objections == [Objection("lee", "no", "lee says no")]


def test_objections_that_share_a_timestamp_are_all_proven(cluster, proxy):
    def last_only(method, params, forward):  # as for votes in one entry
        return forward(params=params | {"since_ms": last}) if params.get("type") == "agora.voted" else forward()

    rule = {"approvers": ["ada", "ben", "kim"], "approvals": 1}
    subject = ask(Client(), **rule)
    cluster.client("ada").agora.vote(roundId=subject, choice="abstain", reason="superseded")
    vote(cluster, subject, ada="no", ben="abstain", kim="yes")
    last = Client().agora.get(roundId=subject)["votes"]["kim"]["castAt"]
    decision = Client([proxy(cluster.nodes[0], last_only), *cluster.nodes]).approve("pay", {"cents": 7}, **rule)
    assert decision.objections == [Objection("ada", "no", "ada says no"), Objection("ben", "abstain", "ben says abstain")]


def test_many_calls_at_once_use_a_standing_approval(cluster):
    client = Client()
    allow(cluster, ask(client, **STANDING))
    with ThreadPoolExecutor(30) as pool:
        decisions = list(pool.map(lambda cents: client.approve("pay", {"cents": cents}, wait=0, **STANDING), range(100, 130)))
    assert [d.proof["leaf"]["text"]["data"]["call"]["arguments"]["cents"] for d in decisions] == list(range(100, 130))


REFUSAL = {"error": {"code": -32000, "message": "no", "data": {"code": "not_found"}}}
LIES = {
    "agora.get": {"result": {"resolution": None}},
    "gate.get": {"result": {"attempt": "another"}},
    "gate.hold": REFUSAL,
    "gate.consume": REFUSAL,
    "node.proof": REFUSAL,
}


@pytest.mark.parametrize("lied", LIES)
def test_one_lying_node_neither_fails_a_call_nor_loses_its_approval(cluster, proxy, lied):
    nodes = [proxy(cluster.nodes[0], lambda method, _, forward: (forward(), LIES[lied])[method == lied]), *cluster.nodes]
    with pytest.raises(PendingError) as pending:
        Client(nodes).approve("pay", {}, wait=0.2, **BOTH)
    vote(cluster, pending.value.details["subject"], kim="yes", lee="yes")
    assert Client(nodes).approve("pay", {}, wait=0, **BOTH)


def test_a_node_that_claims_a_decision_too_early_is_passed_over(cluster, proxy):
    def early(method, params, forward):
        return {"result": {"resolution": {"resolvedAt": 1}}} if method == "agora.get" else forward()

    honest = proxy(cluster.nodes[0], lambda _, __, forward: forward())
    ask(Client([proxy(cluster.nodes[0], early), honest, *cluster.nodes]))


def test_a_proposal_whose_fate_is_unknown_keeps_its_request(cluster, proxy):
    held = []
    lossy = proxy(cluster.nodes[0], lambda method, params, forward: held.append(params) if method == "agora.propose" else forward())
    with pytest.raises(UnavailableError):
        Client(lossy, patience=0).approve("pay", {"cents": 7}, **BOTH)
    subject = Client().submit(held[0]).result["roundId"]
    assert ask(Client()) == subject


def test_a_decisions_proof_verifies_in_go_whatever_the_node_has_added(cluster, proxy):
    def pad(method, params, forward):
        response = forward()
        if method == "node.proof":
            response["result"] |= {"x": 1, "genesis": 5, "leaf": response["result"]["leaf"] | {"keys": 1}}
        return response

    vote(cluster, ask(Client()), kim="yes", lee="yes")
    decision = Client(proxy(cluster.nodes[0], pad)).approve("pay", {"cents": 7}, **BOTH)
    (cluster.dir / "call.proof").write_text(json.dumps(decision.proof))
    expected = "--call", json.dumps(decision.call), "--approvers", "kim,lee"
    assert "approved by kim, lee" in cluster.run("proof", "verify", "call.proof", "--trust", "node1/genesis.json", *expected)


def test_a_rejected_call_is_asked_anew(cluster):
    vote(cluster, subject := ask(Client()), kim="no")
    assert not Client().approve("pay", {"cents": 7}, **BOTH)
    assert ask(Client()) != subject


def test_a_delayed_attempt_leaves_the_request_to_its_retry(cluster):
    client = Client()
    subject, delayed = ask(client), Attempt(Question(client._blocking, Described("pay", {"cents": 7}), BOTH))
    client.gate.hold(key=delayed.key, attempt=ulid(), timeout_ms=3_600_000)
    vote(cluster, subject, kim="no")
    with pytest.raises(RefusedError, match="taken_over"):
        finish(delayed.decide(0))


def test_an_authentic_approval_must_be_of_this_call_by_these_approvers(cluster):
    client = Client()
    vote(cluster, ask(client), kim="yes", lee="yes")
    decision = client.approve("pay", {"cents": 7}, **BOTH)
    end = client.prove(decision.proof["leaf"]["index"])
    with pytest.raises(ProofError, match="other_call"):
        finish(explain(client._blocking, end, "0" * 64))
    others = Question(client._blocking, Described("pay", {"cents": 7}), {"approvers": ["kim", "ada"]})
    with pytest.raises(ProofError, match="too_few_approvals"):
        Attempt(others)._judge(Ending(decision.call, end, "approved", []))
