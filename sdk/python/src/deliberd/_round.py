"""Proves how a call was decided. Nodes only say where to look."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import aclosing, suppress
from dataclasses import dataclass
from typing import Any

from ._canonical import hash_of
from ._decision import Decision, Objection, Reason
from ._errors import ASK_ANOTHER, ProofError, RefusedError, reading
from ._events import follow
from ._expected import Requirement
from ._proof import Json, Verified
from ._session import Session

SEARCH_TIME = 5  # seconds for which one node's events are searched


@dataclass(frozen=True)
class Ending:
    """The proven end of a call's round, or the proven use of a standing approval."""

    call: dict[str, Any]
    end: Verified
    outcome: str
    reasons: list[Reason]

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
        return Decision(
            approved, self.outcome, event["subject"], self.call, by, objections, self.end.proof, self.call["id"], None, self.reasons
        )


def data_of(verified: Verified) -> Any:
    return (verified.event or {})["data"]


async def read_round(session: Session, subject: str, call_sha256: str, check: Callable[[Json], object] = lambda _: None) -> Json:
    """One node's view of a round, in which the call is authentic. `check` raises for a view that lacks something."""

    def check_view(view: Json) -> None:
        if hash_of(view["proposal"]["action"]) != call_sha256:
            raise _other_call()
        check(view)

    view: Json = await session.query("agora.get", {"roundId": subject}, check_view)
    return view


async def prove_end(session: Session, subject: str, stamp_ms: int) -> Verified:
    return await session.prove({"type": "agora.resolved", "subject": subject, "since_ms": stamp_ms})


def is_about(session: Session, end: Verified, call_sha256: str) -> bool:
    with reading("the record of approval"):
        approval = data_of(end)["approval"]
        return (approval["requester"], approval["call_sha256"]) == (session.identity.id, call_sha256)


async def explain(session: Session, end: Verified, call_sha256: str, since: int) -> Ending:
    """Adds the call and the reasons to the end of a round, which lists who has answered."""
    if not is_about(session, end, call_sha256):
        raise _other_call()
    subject, data = (end.event or {})["subject"], data_of(end)
    approval, outcome, stated = data["approval"], data["resolution"]["outcome"], _stated_reasons(data)
    answers = [(each["agentId"], each["kind"]) for each in data.get("dissent") or ()]
    answers += [(by, "yes") for by in approval["approved_by"] or ()]
    answers += [answer for answer in stated if answer not in answers]

    def check(view: Json) -> None:
        if set(answers) - stated.keys() - _stamps(view).keys():
            raise ProofError("unproven", f"the node leaves out an answer of the round {subject}", ASK_ANOTHER)

    view = await read_round(session, subject, call_sha256, check)
    stamps, listed = _stamps(view), {by for by, _ in answers}
    uncounted = sorted((by, kind) for by, kind in stamps if kind == "yes" and by not in listed)
    reasons = []
    for by, kind in answers + uncounted:
        reason = stated[by, kind] if (by, kind) in stated else await _reason(session, subject, since, stamps[by, kind], by, kind)
        if reason is not None or by in listed:
            reasons.append(Reason(by, kind, reason or ""))
    if outcome == "approved" and not approval["approved"]:  # a quorum can be met by votes that are no approvals
        outcome = "rejected"
    return Ending(view["proposal"]["action"], end, outcome, reasons)


def _stated_reasons(resolved: Json) -> dict[tuple[str, str], str]:
    """The reasons that agora.resolved itself has. Each other one is in an event of its own."""
    signed = [each for each in resolved["approval"].get("approvers") or () if each.get("answer")]
    stated = {(each["id"], "yes"): each["answer"]["body"].get("reason", "") for each in signed}
    if vote := resolved["resolution"].get("emergency"):
        stated[vote["agentId"], vote["choice"]] = vote.get("reason", "")
    return stated


def _stamps(view: Json) -> dict[tuple[str, str], int]:
    votes = {(str(vote["agentId"]), str(vote["choice"])): int(vote["castAt"]) for vote in (view["votes"] or {}).values()}
    return votes | {(str(veto["agentId"]), "veto"): int(veto["castAt"]) for veto in view["vetoes"] or ()}


async def _reason(session: Session, subject: str, since: int, stamp_ms: int, by: str, kind: str) -> str | None:
    def is_it(data: Any) -> bool:
        return (data["agentId"], data.get("choice", "veto")) == (by, kind)

    found = await find(session, "agora.vetoed" if kind == "veto" else "agora.voted", subject, since, stamp_ms, is_it)
    return str(data_of(found).get("reason", "")) if found else None


async def prove_use(
    session: Session, subject: str, since: int, stamp_ms: int, call_sha256: str, call: dict[str, Any] | None = None
) -> Ending:
    """Proves that the standing approval `subject` has covered a call. The event has the call if that is small."""

    def is_it(data: Any) -> bool:
        return (data["approval"]["requester"], data["approval"]["call_sha256"]) == (session.identity.id, call_sha256)

    use = await find(session, "gate.used", subject, since, stamp_ms, is_it)
    if not use:
        raise ProofError("unproven", f"no node proves the use of the standing approval {subject}", "make the call again")
    with reading("the use of a standing approval"):
        return Ending(call or data_of(use)["call"], use, "standing", [])


async def find(
    session: Session, kind: str, subject: str, since: int, stamp_ms: int, wanted: Callable[[Any], bool]
) -> Verified | None:
    """Proves a wanted event by its timestamp. If another has the same, it searches the log after the index `since`."""

    async def search() -> Verified | None:
        async with aclosing(follow(session, since, subject, False, SEARCH_TIME)) as events:
            index = await anext((event.index async for event in events if event.type == kind and wanted(event.data)), None)
        return None if index is None else await session.prove({"leaf": index})

    for turn in range(1 + 2 * len(session.nodes)):
        position = session.state.position
        try:
            with suppress(ProofError, TimeoutError), reading("an event"):
                by_stamp = {"type": kind, "subject": subject, "since_ms": stamp_ms}
                found = await (session.transport.within(SEARCH_TIME, search()) if turn else session.prove(by_stamp))
                event = found and found.event
                if event and (event["type"], event["subject"]) == (kind, subject) and wanted(event["data"]):
                    return found
        except RefusedError:
            # A false timestamp refutes a record. That of a vote is one node's word, which must not hide its reason.
            if not turn and kind == "gate.changed":
                return None
        if turn:
            session.leave(position)
    return None


def _other_call() -> ProofError:
    return ProofError("other_call", "the proof is about another call", "do not carry out the call")
