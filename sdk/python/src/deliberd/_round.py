"""Proves how a call was decided. Nodes only say where to look."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any, TypeVar

from ._canonical import hash_of, normalized
from ._decision import Decision, Objection, Reason
from ._errors import ASK_ANOTHER, ProofError, RefusedError, reading
from ._expected import Requirement
from ._find import Sought, find
from ._proof import Json, Verified
from ._session import Session

T = TypeVar("T")

MAX_UNTALLIED = 32  # votes that are looked for where the end of a round has no tally, as after a veto

Cast = tuple[str, str]
"""Who has answered, and with what kind of answer."""


@dataclass(frozen=True)
class Ending:
    """The proven end of a call's round, or the proven use of a standing approval."""

    call: dict[str, Any]
    end: Verified
    outcome: str
    reasons: list[Reason]
    terms: Json | None = None
    """The data of the round's agora.proposed, once `prove_terms` has proven it."""

    def permits(self, requirement: Requirement) -> bool:
        """Whether the cluster has approved the call. `decision` checks the rest of the requirement."""
        approval = data_of(self.end)["approval"]
        return bool(approval["approved"] or approval.get("emergency") and requirement.emergency)

    def decision(self, requirement: Requirement | None) -> Decision:
        """Without a requirement it permits nothing. Raises ProofError if an approval falls short of the requirement."""
        event, by, approved = self.end.event or {}, data_of(self.end)["approval"]["approved_by"] or [], False
        if requirement and self.permits(requirement):
            by, approved = requirement.check(self.end), True
        objections = [Objection(each.by, each.kind, each.reason) for each in self.reasons if each.kind != "yes"]
        more = {"id": self.call["id"], "reasons": self.reasons, "decided_ms": event["stamp_ms"]}
        return Decision(approved, self.outcome, event["subject"], self.call, by, objections, self.end.proof, **more)


def data_of(verified: Verified) -> Any:
    return (verified.event or {})["data"]


async def read_call(session: Session, subject: str, call_sha256: str) -> dict[str, Any]:
    """The call of a round, from any node that has the one with this hash."""

    def check(view: Json) -> None:
        if hash_of(view["proposal"]["action"]) != call_sha256:
            raise _other_call()

    view = await session.query("agora.get", {"roundId": subject}, check)
    return dict(normalized(view["proposal"]["action"]))


async def read_round(session: Session, subject: str, claim: Callable[[Json], T]) -> list[T]:
    """What enough nodes say about a round, or else what each of them says."""
    return [each for each in await session.canvass("agora.get", {"roundId": subject}, claim) if each is not None]


async def prove_end(session: Session, subject: str, stamp_ms: int) -> Verified:
    return await session.prove({"type": "agora.resolved", "subject": subject, "since_ms": stamp_ms})


def is_about(session: Session, end: Verified, call_sha256: str) -> bool:
    with reading("the record of approval"):
        approval = data_of(end)["approval"]
        return (approval["requester"], approval["call_sha256"]) == (session.identity.id, call_sha256)


async def explain(session: Session, end: Verified, call_sha256: str) -> Ending:
    """Adds the call and the reasons to the end of a round, which lists who has answered."""
    if not is_about(session, end, call_sha256):
        raise _other_call()
    subject, data = (end.event or {})["subject"], data_of(end)
    call, outcome = await read_call(session, subject, call_sha256), data["resolution"]["outcome"]
    if outcome == "approved" and not data["approval"]["approved"]:  # a quorum can be met by votes that are no approvals
        outcome = "rejected"
    return Ending(call, end, outcome, await _reasons(session, subject, data))


async def _reasons(session: Session, subject: str, resolved: Json) -> list[Reason]:
    """The proven number of votes limits how many answers a node can make this look for."""
    approved_by, stated = resolved["approval"]["approved_by"] or [], _stated_reasons(resolved)
    answers = [(each["agentId"], each["kind"]) for each in resolved.get("dissent") or ()]
    answers += [(by, "yes") for by in approved_by]
    answers += [answer for answer in stated if answer not in answers]
    tally, unexplained = resolved["resolution"].get("tally"), set(answers) - stated.keys()
    votes = tally["votesCast"] if tally else len(approved_by) + MAX_UNTALLIED
    listed = {by for by, _ in answers}

    def claim(view: Json) -> dict[Cast, int]:
        stamps = _stamps(view)
        if unexplained - stamps.keys():
            raise ProofError("unproven", f"the node leaves out an answer of the round {subject}", ASK_ANOTHER)
        uncounted = sorted((by, kind) for by, kind in stamps if kind == "yes" and by not in listed)
        return {cast: stamps[cast] for cast in [*unexplained, *uncounted[:votes]]}

    claims = await read_round(session, subject, claim) if unexplained or votes > len(approved_by) else []
    reasons = []
    for cast in answers + sorted({cast for stamps in claims for cast in stamps} - unexplained):
        reason = stated[cast] if cast in stated else await _reason(session, subject, cast, claims)
        if reason is not None or cast in answers:
            reasons.append(Reason(*cast, reason or ""))
    return reasons


def _stated_reasons(resolved: Json) -> dict[Cast, str]:
    """The reasons that agora.resolved itself has. Each other one is in an event of its own."""
    signed = [each for each in resolved["approval"].get("approvers") or () if each.get("answer")]
    stated = {(each["id"], "yes"): each["answer"]["body"].get("reason", "") for each in signed}
    if vote := resolved["resolution"].get("emergency"):
        stated[vote["agentId"], vote["choice"]] = vote.get("reason", "")
    return stated


def _stamps(view: Json) -> dict[Cast, int]:
    votes = {(str(vote["agentId"]), str(vote["choice"])): int(vote["castAt"]) for vote in (view["votes"] or {}).values()}
    return votes | {(str(veto["agentId"]), "veto"): int(veto["castAt"]) for veto in view["vetoes"] or ()}


async def _reason(session: Session, subject: str, cast: Cast, claims: list[dict[Cast, int]]) -> str | None:
    def is_it(data: Any) -> bool:
        return (data["agentId"], data.get("choice", "veto")) == cast

    kind = "agora.vetoed" if cast[1] == "veto" else "agora.voted"
    for stamp_ms in {stamps[cast] for stamps in claims if cast in stamps}:
        with suppress(ProofError):
            if found := await find(session, Sought(kind, subject, stamp_ms, is_it)):
                return str(data_of(found).get("reason", ""))
    return None


async def prove_terms(session: Session, ending: Ending) -> Json | None:
    """How the round was opened that has approved a call, or has given its standing approval. None if that is erased."""
    subject, approval = (ending.end.event or {})["subject"], data_of(ending.end)["approval"]

    def is_it(data: Any) -> bool:
        if ending.outcome == "standing":  # a decision of another protocol can have the same subject
            return set(approval["approved_by"]) <= set(data["voters"])
        return bool(data["actionHash"] == approval["call_sha256"])

    with suppress(RefusedError):
        for stamp_ms in await read_round(session, subject, lambda view: int(view["proposal"]["createdAt"])):
            with suppress(ProofError):
                if found := await find(session, Sought("agora.proposed", subject, stamp_ms, is_it)):
                    return dict(data_of(found))
    return None


async def prove_use(
    session: Session, subject: str, stamp_ms: int, call_sha256: str, call: dict[str, Any] | None = None
) -> Ending:
    """Proves that the standing approval `subject` has covered a call. The event has the call if that is small."""

    def is_it(data: Any) -> bool:
        return (data["approval"]["requester"], data["approval"]["call_sha256"]) == (session.identity.id, call_sha256)

    use = await find(session, Sought("gate.used", subject, stamp_ms, is_it, call_sha256))
    if not use:
        raise ProofError("unproven", f"no node proves the use of the standing approval {subject}", "make the call again")
    with reading("the use of a standing approval"):
        return Ending(call or data_of(use)["call"], use, "standing", [])


def _other_call() -> ProofError:
    return ProofError("other_call", "the proof is about another call", "do not carry out the call")
