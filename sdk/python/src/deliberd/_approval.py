"""Obtains the decision on a call, for `approve`, `guard` and the adapters. See docs/reference/sdk-requests.md."""

from __future__ import annotations

import math
import re
import time

from . import _pending
from ._arguments import Described
from ._canonical import hash_of
from ._decision import Decision, Result, check_result
from ._errors import InputError
from ._hold import Attempt, tell
from ._once import time_of
from ._proof import Json
from ._question import Question, describe_call, key_of
from ._record import OVERRIDING
from ._request import Tracked, report_request
from ._rule import Rule, Seconds, seconds, terms_of
from ._session import Session


async def approve(
    session: Session, tool: str, arguments: Json, id: str | None, call_id: str | None, wait: Seconds | None, rule: Rule
) -> Decision:
    """See `Client.approve`."""
    if id is not None and call_id is not None:
        raise InputError("malformed", "the call has both id and call_id", "give only id")
    terms_of(rule, session.identity.id)
    described, server = describe_call(session, tool, arguments, rule), rule.get("server", session.identity.id)
    if call_id is None:
        return await obtain(session, described, rule, id=id, wait=wait)
    described = described.with_state()
    return await obtain(session, described, rule, id=lenient_id(call_id, described, server), lenient=True, wait=wait)


async def obtain(
    session: Session,
    described: Described,
    rule: Rule,
    *,
    id: str | None = None,
    lenient: bool = False,
    wait: Seconds | None = None,
) -> Decision:
    """Asks for the approval of a call, waits for the decision, and starts the call if it is approved.

    `lenient` is for an id from `lenient_id`: the call is asked again if its rule has changed, and a used id asks again
    after the rule's timeout.
    """
    limit = math.inf if wait is None else seconds("wait", wait)
    question = Question(session, described, rule)
    if id is None:
        call = f"{session.identity.cluster} {question.me} {question.key}"
        attempt = Attempt(Question(session, _pending.as_asked(call, described), rule))
        decision = await attempt.decide(limit)
        _pending.forget(call, described)
        return decision
    request = await Tracked.open(question, id)
    question = Question(session, described, rule)  # the first may have taken on the form of the recorded call
    if lenient and _has_expired(request, question.terms["timeoutMs"]):
        request = await request.ask_again(question)
    await request.wait(limit)
    if lenient and is_outdated(request):
        request = await request.ask_again(question)
        await request.wait(limit)
    if request.shortfall and not request.fields.result:
        raise request.shortfall
    return await request.start()


def _has_expired(request: Tracked, timeout_ms: int) -> bool:
    """Whether a repeat is a new call. The time counts from the asking, so that slow approvers shift no schedule.

    After a timeout or a late start it counts again, so that a retry still learns how the call has ended.
    """
    if request.decision is None or request.fields.unused and not request.is_refused:
        return False
    deadline = time_of(request.record.call["id"]) + timeout_ms
    ended = request.fields.started_ms or request.decision.decided_ms
    is_late = ended >= deadline or request.fields.status == "timed-out"
    return time.time() * 1000 >= (ended + timeout_ms if is_late else deadline)


def is_outdated(request: Tracked) -> bool:
    """Whether only an earlier rule keeps the call from running. A withdrawn or voided call stays that."""
    if not request.has_other_terms or request.fields.status in OVERRIDING or request.fields.result not in (None, "not_run"):
        return False
    return request.is_refused or request.shortfall is not None


def lenient_id(call_id: str, described: Described, server: str) -> str:
    """The request id for a call id, which can be any string, and which different calls may share."""
    readable = re.sub("[\x00-\x1f\x7f-\x9f]", "?", str(call_id)[:160])
    return f"{readable}#{hash_of([call_id, key_of(described, server)])[:26]}"


async def report(session: Session, decision: Decision, result: Result) -> None:
    """Records how a call has ended. It raises nothing for a report that is lost."""
    check_result(result)
    if decision.id not in ("", decision.call.get("id")):
        await report_request(session, decision, result)
    elif decision.outcome != "standing":  # the report is that of the first call
        await tell(session, "gate.report", {"subject": decision.subject, "result": result})
