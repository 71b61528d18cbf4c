"""Opens the request for a call that has an id, or finds the one that exists."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from ._canonical import canonical, hash_of
from ._errors import RefusedError
from ._events import log
from ._identity import ulid
from ._proof import Json
from ._question import EARLIER, Question, without_history
from ._record import Fields, Record, call_ulid, load, prove


async def find_or_ask(question: Question, request_id: str) -> Record:
    """A repeat writes nothing. Raises RefusedError if the id is that of another call."""
    record = await load(question.session, request_id) or await ask(question, request_id, [])
    question.recognize(record.call, record.fields.key)
    check_same_call(question, record)
    return record


async def ask(question: Question, request_id: str, earlier: list[dict[str, Any]]) -> Record:
    """Returns the request that has the id afterwards, which another process may have opened first."""
    session, request = question.session, dict[str, Any](id=request_id, key=question.key)
    if question.require:
        request["require"] = question.require
    call: dict[str, Any] = question.call | {"id": call_ulid(request_id, question.key, question.require, ulid())}
    if earlier:
        call["arguments"] = call["arguments"] | {EARLIER: earlier}
    try:
        if earlier or not await _use_standing(question, call, request):
            return await _propose(question, call, request)
    except RefusedError as error:
        if error.code != "already_exists" or not (existing := attested_record(error)):
            raise
        return await prove(session, existing, attested=True)
    if record := await load(session, request_id):
        return record
    raise not_found(request_id)


async def _propose(question: Question, call: dict[str, Any], request: dict[str, Any]) -> Record:
    body = question.terms | {"action": call, "request": request}
    await question.check_rule()
    subject = (await question.session.act("agora.propose", body, verify=True)).result["roundId"]
    log.info("%s waits for approval as %s", call["tool"], subject)
    fields = Fields(
        **request,
        subject=subject,
        call_sha256=hash_of(call),
        terms_sha256=question.terms_sha256,
        status="pending",
        earlier=call["arguments"].get(EARLIER, []),
    )
    return Record(fields, call, None)


async def _use_standing(question: Question, call: Json, request: Json) -> bool:
    """Reports whether standing approvals have covered the call. Otherwise the cluster keeps the offer."""
    if question.scope:
        with suppress(RefusedError):  # for example, scopes that are too long; the proposal meets any other refusal again
            used = await question.session.act("gate.use", question.use(call) | {"request": request}, verify=True)
            return bool(used.result.get("standing"))
    return False


def attested_record(error: RefusedError) -> Fields | None:
    """The record that a proven refusal carries."""
    return Fields.read(error.details["request"]) if "request" in error.details and not error.outcome_unknown else None


def check_same_call(question: Question, record: Record) -> None:
    asked, wanted = without_history(record.call["arguments"]), without_history(question.call["arguments"])
    differing = [f"the {name}" for name in ("server", "tool") if record.call[name] != question.call[name]]
    for name in sorted(asked.keys() | wanted.keys()):
        if name not in asked or name not in wanted or canonical(asked[name]) != canonical(wanted[name]):
            differing.append(name)
    if differing or record.fields.key != question.key:
        what = ", ".join(differing) or "what only the function can observe, such as the order of keys"
        message = f"the id {record.fields.id!r} belongs to another call, which differs in {what}"
        fix = "give each call its own id; to correct a call, use ask_again on its request"
        if past := _past_run(record.fields):
            message += f"; that call {past}"
            fix = "check what it has done before you ask again, because a new id could carry it out twice"
        details = {"id": record.fields.id, "subject": record.fields.subject}
        raise RefusedError("other_call", message, fix, details)


def _past_run(fields: Fields) -> str:
    """Empty if no decision on the request can have been used."""
    history = fields.history()
    if any(one.get("result") == "ran" for one in history):
        return "has run"
    in_doubt = any(one.get("result") in ("unknown", "failed") or one.get("restored") for one in history)
    return "may have run" if in_doubt else ""


def not_found(request_id: str) -> RefusedError:
    fix = "check the id, and use the identity that made the request"
    return RefusedError("not_found", f"there is no request {request_id!r}", fix, {"id": request_id})
