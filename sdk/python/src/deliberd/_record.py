"""The cluster's record of a request, with the proofs of what it says."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace
from typing import Any, get_args

from ._canonical import hash_of, normalized
from ._decision import LAPSES, Lapse, Result, Status
from ._errors import ASK_ANOTHER, InputError, ProofError, RefusedError, reading
from ._find import Sought, find
from ._once import bound_id
from ._proof import Json
from ._round import Ending, explain, is_about, prove_end, prove_terms, prove_use, read_call
from ._session import Session

PERMITTING = ("approved", "emergency", "standing")
OVERRIDING = ("withdrawn", "unknown")  # these replace the outcome of the decision


@dataclass(frozen=True)
class Fields:
    """A record as the cluster has it."""

    id: str
    key: str
    subject: str
    call_sha256: str
    terms_sha256: str
    status: Status
    require: dict[str, Any] = field(default_factory=dict)
    result: Result | None = None
    lapsed: Lapse | None = None
    decided_ms: int = 0
    changed_ms: int = 0
    started_ms: int = 0
    finished: bool = False
    restored: bool = False
    earlier: list[dict[str, Any]] = field(default_factory=list)

    @classmethod
    def read(cls, record: Json) -> Fields:
        with reading("the record of a request"):
            fields = cls(**{name: normalized(record[name]) for name in cls.__dataclass_fields__ if name in record})
            texts = fields.id, fields.key, fields.subject, fields.call_sha256, fields.terms_sha256
            if not (
                all(isinstance(text, str) for text in texts)
                and all(type(number) is int for number in (fields.decided_ms, fields.changed_ms, fields.started_ms))
                and (type(fields.require), type(fields.earlier)) == (dict, list)
                and type(fields.finished) is type(fields.restored) is bool
                and fields.status in get_args(Status)
                and fields.result in (None, *get_args(Result))
                and (fields.lapsed is None or fields.lapsed in LAPSES and fields.status == "withdrawn")
            ):
                raise ValueError("a field has another type")
            return fields

    @property
    def unused(self) -> bool:
        """Whether the call can still be started for the first time, now or after its approval."""
        return self.status == "pending" or self.status in PERMITTING and not self.result

    def history(self) -> list[dict[str, Any]]:
        """What the next decision on this request must show to its approvers."""
        last = {"subject": self.subject, "status": self.status, "result": self.result, "restored": self.restored}
        return [*self.earlier, {name: value for name, value in last.items() if value}][-16:]

    def idempotency_key(self) -> str:
        """The id, until an attempt is known to be over. The same key would then make a provider ignore the next one."""
        key, in_doubt = self.id, False
        for decision in self.earlier:
            result = decision.get("result")
            if result == "ran" or result == "not_run" and decision.get("status") in PERMITTING and not in_doubt:
                key, in_doubt = f"{self.id}#{decision['subject'][-26:]}", False
            in_doubt |= result in ("unknown", "failed")
        return key


@dataclass(frozen=True)
class Record:
    fields: Fields
    call: dict[str, Any]
    ending: Ending | None
    """None while the request is pending."""


def check_id(request_id: object) -> str:
    if not isinstance(request_id, str) or not re.fullmatch("[^\x00-\x1f\x7f-\x9f\ud800-\udfff]{1,200}", request_id):
        message = f"the id {request_id!r:.80} is not one line of 1 to 200 characters"
        raise InputError("malformed", message, 'give an id such as "refund-17"')
    return request_id


def call_ulid(request_id: str, key: str, require: Json, ulid: str) -> str:
    """The id of a request's call. With it, the proof of the call also covers these fields of the record."""
    return bound_id(hash_of([request_id, key, require]), ulid)


async def load(session: Session, request_id: str, known: Record | None = None) -> Record | None:
    """Reads and proves a record. It returns None if there is none, and reuses what is proven in `known`."""
    return await prove_newest(session, request_id, await read_claims(session, request_id), known)


async def read_claims(session: Session, request_id: str) -> list[Fields | None]:
    """No proof shows that nothing has happened since, so enough nodes must agree. Otherwise there are several claims."""
    return await session.canvass("gate.request", {"id": request_id}, Fields.read)


async def prove_newest(
    session: Session, request_id: str, claims: list[Fields | None], known: Record | None = None
) -> Record | None:
    """The newest claim that can be proven holds."""
    claims = sorted(claims, key=_age, reverse=True)
    for fields in claims:
        try:
            if fields is None:
                break
            if fields.id != request_id:
                raise _false(request_id, "is that of another request")
            return await prove(session, fields, known)
        except (ProofError, RefusedError):
            if fields is claims[-1]:
                raise
    return None


def _age(fields: Fields | None) -> tuple[int, bool, int]:
    return (len(fields.earlier), fields.status != "pending", fields.changed_ms) if fields else (-1, False, 0)


async def prove(session: Session, fields: Fields, known: Record | None = None, *, attested: bool = False) -> Record:
    """Proves a record. If it is `attested`, as part of a verified response, only its call and decision need proofs."""
    if known and known.fields.call_sha256 != fields.call_sha256:
        known = None
    if known and known.fields == fields:
        return known
    if not fields.subject.startswith(f"{session.identity.id}/"):
        raise _false(fields.id, "names the round of another requester")
    if fields.status == "pending":
        ending = None
        call = known.call if known else await read_call(session, fields.subject, fields.call_sha256)
    else:
        ending = known.ending if known and known.ending else await _ending(session, fields)
        call = ending.call
    with reading("the call"):
        bound = call["id"] == call_ulid(fields.id, fields.key, fields.require, call["id"])
        if not bound or call["arguments"].get("$earlier", []) != fields.earlier:
            raise _false(fields.id, "does not belong to its call")
    if ending and fields.status not in (ending.outcome, *OVERRIDING):
        raise _false(fields.id, f"has the status {fields.status}, whereas the proven outcome is {ending.outcome}")
    if not attested and (fields.result or fields.status in OVERRIDING):
        await _prove_change(session, fields)
    elif fields.finished and not fields.result:
        raise _false(fields.id, "is finished without a result")
    if ending and not ending.terms and fields.status in PERMITTING and not fields.finished:
        ending = replace(ending, terms=await prove_terms(session, ending))
    return Record(fields, call, ending)


async def _ending(session: Session, fields: Fields) -> Ending:
    """A withdrawn or voided record does not say whether its subject is its own round or a standing approval."""
    if fields.status != "standing":
        try:
            end = await prove_end(session, fields.subject, fields.decided_ms or await _resolved_at(session, fields))
        except RefusedError:
            if fields.status not in OVERRIDING:
                raise
        else:
            if fields.status not in OVERRIDING or is_about(session, end, fields.call_sha256):
                return await explain(session, end, fields.call_sha256)
    return await prove_use(session, fields.subject, fields.decided_ms, fields.call_sha256)


async def _resolved_at(session: Session, fields: Fields) -> int:
    """A restore can void a record before it ends the round."""

    def stamp(view: Json) -> int:
        return int(view["resolution"]["resolvedAt"])

    return stamp(await session.query("agora.get", {"roundId": fields.subject}, stamp))


async def _prove_change(session: Session, fields: Fields) -> None:
    def is_it(data: Any) -> bool:
        return all(data.get(name) == getattr(fields, name) for name in ("call_sha256", "status", "result", "lapsed"))

    sought = Sought("gate.changed", fields.subject, fields.changed_ms, is_it, fields.call_sha256)
    if not await find(session, sought):
        raise _false(fields.id, f"has the status {fields.status} and the result {fields.result}, which no node proves")


def _false(request_id: str, predicate: str) -> ProofError:
    return ProofError("unproven", f"the record of the request {request_id!r} {predicate}", ASK_ANOTHER)
