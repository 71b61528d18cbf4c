"""Approvals that no longer start their call, and call ids that ask again."""

import time
from datetime import timedelta
from functools import partial
from types import SimpleNamespace

import pytest

from deliberd import AlreadyStartedError, Client, InputError, NotApprovedError, PendingError, RefusedError, _approval

KIM = {"approvers": ["kim"]}


def answer(cluster, tool, choice="yes", **options):
    """Asks for a call, has its first approver answer, and returns its round."""
    with pytest.raises(PendingError) as pending:
        cluster.client().approve(tool, {}, wait=0, **options)
    subject = pending.value.details["subject"]
    cluster.client(options["approvers"][0]).agora.vote(roundId=subject, choice=choice)
    return subject


def revoke(cluster, name):
    cluster.run("agent", "revoke", name, "--reason", "left", "--as", "operator")


def test_a_request_that_starts_too_late_does_not_run_and_leaves_the_queue(shared):
    client, rule = shared.client(), KIM | {"start_within": timedelta(seconds=1)}
    held, subject = answer(shared, "held", **rule), answer(shared, "late", id="late", **rule)
    while client.get_request("late").status == "approved":
        time.sleep(0.1)
    (handle,) = client.decided("late", rule, wait=False)
    with pytest.raises(NotApprovedError, match="approval_lapsed"):
        handle.run(pytest.fail)
    assert handle.decision.decided_ms == client.agora.get(roundId=subject)["resolution"]["resolvedAt"]
    assert not list(client.decided("late", wait=False))
    assert handle.ask_again().earlier == [{"subject": subject, "status": "withdrawn", "result": "not_run"}]
    assert answer(shared, "held", **rule) != held


def test_a_revoked_yes_starts_nothing_and_retries_nothing(shared):
    client = shared.client()
    for name in "unstarted", "started":
        answer(shared, "revoked", id=name, approvers=["ada"])
    unstarted, started = map(client.get_request, ["unstarted", "started"])
    assert client.approve("revoked", {}, id="started", approvers=["ada"])
    revoke(shared, "ada")
    with pytest.raises(NotApprovedError, match="approval_revoked"):
        unstarted.run(pytest.fail)
    with pytest.raises(AlreadyStartedError, match="not tried again") as refused:
        started.run(pytest.fail, retry_after=0)
    assert refused.value.decision.lapsed == "approval_revoked"
    assert len(list(client.decided("revoked", wait=False))) == 2
    assert [handle.id for handle in client.decided("revoked", wait=False)] == ["started"]


def test_asking_again_under_a_refused_rule_loses_no_request(shared):
    answer(shared, "misspelt", id="misspelt", **KIM)
    revoke(shared, "cyd")
    handle = shared.client().get_request("misspelt", KIM)
    for rule in {"approvers": ["kim", "le"], "approvals": 1}, {"approvers": ["cyd"]}, {"vetoers": ["le"]}, {"domain": "opps"}:
        with pytest.raises(RefusedError, match="invalid_proposal"):
            handle.ask_again(**rule)
        assert shared.client().get_request("misspelt").status == "approved"
    with pytest.raises(RefusedError, match="is now withdrawn, and ask_again continues it"):
        handle.ask_again(domain="ops.deploy", approvals=50)
    assert list(shared.client().decided("misspelt", wait=False))  # a worker finishes it meanwhile
    again = handle.ask_again().ask_again(approvers=["kim", "cyd"], approvals=1)
    shared.client("kim").agora.vote(roundId=again.subject, choice="yes")
    assert again.run(lambda _: "ran") == "ran"


def test_a_call_without_an_id_is_checked_at_its_start(shared, proxy):
    def revoke_first(method, params, forward):
        if method == "gate.consume" and params["body"]["approved"]:
            revoke(shared, "ben")
        return forward()

    subject = answer(shared, "unnamed", approvers=["ben"])
    client = Client(proxy(shared.nodes[0], revoke_first), shared.env()["DELIBERD_AS"])
    with pytest.raises(NotApprovedError, match="approval_revoked"):
        client.approve("unnamed", {}, approvers=["ben"]).require()
    assert client.gate.get(gate="program", subject=subject)["result"] == "not_run"


def test_an_approval_has_no_more_time_to_start_than_the_policy_allows(shared):
    answer(shared, "pay", id="unlimited", **KIM)
    answer(shared, "pay", id="limited", start_within=600, **KIM)
    for name, within, meets in [("unlimited", 600, False), ("limited", 599, False), ("limited", 600, True)]:
        assert shared.client().get_request(name, KIM | {"start_within": within}).decision.approved is meets
    for within in 0, None, True, "60", float("nan"), float("inf"):
        with pytest.raises(InputError, match="start_within is a time"):
            shared.client().approve("pay", {}, start_within=within, **KIM)


def test_not_run_cannot_be_reported_over_the_retry_of_another_worker(shared):
    client = shared.client()
    answer(shared, "pay", id="overtaken", **KIM)
    first = client.approve("pay", {}, id="overtaken", **KIM).require()
    client.get_request("overtaken").run(lambda _: client.report(first, "not_run"), retry_after=0)
    assert client.get_request("overtaken").result == "ran"


def test_only_a_used_call_id_asks_again_after_the_timeout(shared, monkeypatch):
    def approve(**name):
        return client.approve("nightly", {}, wait=0, **KIM, **name)

    client = shared.client()
    answer(shared, "nightly", "no", call_id="refused", **KIM)
    for name in {"id": "permanent"}, {"call_id": "used"}, {"call_id": "unused"}:
        answer(shared, "nightly", **KIM, **name)
    assert approve(id="permanent") and approve(call_id="used") and not approve(call_id="used")

    monkeypatch.setattr(_approval, "time", SimpleNamespace(time=lambda: time.time() + 3601))
    assert approve(call_id="unused") and not approve(id="permanent")
    for call_id, status in ("used", "approved"), ("refused", "rejected"):
        answer(shared, "nightly", call_id=call_id, **KIM)
        (earlier,) = approve(call_id=call_id).require().call["arguments"]["$earlier"]
        assert earlier["status"] == status


def test_a_call_id_that_has_started_late_gets_its_timeout_once_more(shared, monkeypatch):
    approve = partial(shared.client().approve, "slow", {}, call_id="slow", wait=0, **KIM)
    answer(shared, "slow", call_id="slow", **KIM)
    monkeypatch.setattr(_approval, "time_of", lambda _: 0)  # it was asked long ago
    assert approve() and approve().result == "unknown"
