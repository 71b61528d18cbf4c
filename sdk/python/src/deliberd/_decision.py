"""A verified decision, and the one under which the current code runs."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from typing import Any, Literal, get_args

from ._errors import AlreadyStartedError, InputError, NotApprovedError, RefusedError

Result = Literal["ran", "failed", "unknown", "not_run"]
Lapse = Literal["approval_lapsed", "approval_revoked"]
Status = Literal["pending", "approved", "rejected", "vetoed", "timed-out", "emergency", "standing", "withdrawn", "unknown"]

LAPSES: dict[Lapse, str] = {
    "approval_lapsed": "the time to start it is over",
    "approval_revoked": "a yes that it needed has been revoked",
}


@dataclass(frozen=True)
class Objection:
    by: str
    kind: str
    """no, abstain or veto."""
    reason: str


@dataclass(frozen=True)
class Reason:
    by: str
    kind: str
    """yes, no, abstain or veto."""
    reason: str


@dataclass(frozen=True)
class Decision:
    """A verified decision. It is true if the call may run now, once."""

    approved: bool
    outcome: str
    """approved, rejected, vetoed, timed-out or emergency; standing if a standing approval has covered the call;
    withdrawn if the program has taken the request back, or it has `lapsed`; unknown if a restore has voided it."""
    subject: str
    """The Agora round."""
    call: dict[str, Any]
    """The call as the approvers saw it, with `server`, `tool` and `arguments`."""
    approved_by: list[str]
    objections: list[Objection]
    proof: dict[str, Any] = field(repr=False)
    id: str = ""
    """The request's id, or else the call's ULID. Pass it on as an idempotency key."""
    result: Result | None = None
    """How an earlier run of the call has ended. It is unknown from the start of a run until its report."""
    reasons: list[Reason] = field(default_factory=list)
    """The answer of each approver, including those who said yes."""
    decided_ms: int = 0
    """When it was decided, in milliseconds since 1970 by the cluster's clock."""
    started_ms: int = 0
    """When the call of a request was last started, or 0."""
    lapsed: Lapse | None = None
    """Why an approval starts nothing any more: its time is over, or a yes that it needed is revoked."""

    def __bool__(self) -> bool:
        return self.approved

    def require(self) -> Decision:
        """Raises NotApprovedError unless the call may run."""
        if self.approved:
            return self
        if self.outcome == "unknown":
            error = self._voided()
        elif self.result in ("ran", "failed", "unknown"):
            error = self._repeated()
        elif self.lapsed:
            message = f"the approved call of {self.call['tool']} has not run, because {LAPSES[self.lapsed]}"
            fix = "ask again if it is still wanted; for a call with an id, use the request's ask_again"
            error = NotApprovedError(self.lapsed, message, fix, {"id": self.id})
        else:
            error = self._refused()
        error.decision = self
        raise error

    def _voided(self) -> NotApprovedError:
        message = f"a restore of the cluster has voided the call of {self.call['tool']}, which may have run"
        fix = "find out whether it has run; then report its result, or ask again"
        return NotApprovedError("voided", message, fix, {"id": self.id})

    def _repeated(self) -> NotApprovedError:
        message = f"the call of {self.call['tool']} was approved and has been started before; its result is: {self.result}"
        fix = "do not repeat this call; if it has to run again, ask for that with the request's ask_again"
        if self.lapsed:
            message += f"; it is not tried again, because {LAPSES[self.lapsed]}"
            fix = "find out whether it has run; then report its result, or ask again"
        return AlreadyStartedError("already_started", message, fix, {"id": self.id, "result": self.result})

    def _refused(self) -> NotApprovedError:
        objections = "".join(f"; {_quoted(objection)}" for objection in self.objections)
        message = f"the call of {self.call['tool']} was not approved: {self.outcome}{objections}"
        if self.outcome == "emergency":
            fix = "have it approved under its rule, or accept emergencies with emergency=True"
        elif self.outcome == "withdrawn":
            fix = "do not repeat this call unless it is wanted again"
        elif self.result == "not_run" and self.outcome in ("approved", "standing"):
            message = f"the approved call of {self.call['tool']} was reported as not run, which has used up its approval"
            fix = "ask again with the request's ask_again"
        elif objections:
            fix = "do not repeat this call or work around it; meet the objections"
        else:
            fix = "call again when the approvers can answer"
        return NotApprovedError("not_approved", message, fix)


def lapse_in(error: RefusedError) -> Lapse | None:
    """What a proven refusal of a start says about the approval. That of a retry has it in its details."""
    said = error.details.get("lapsed", error.code)
    return next((lapse for lapse in LAPSES if lapse == said and not error.outcome_unknown), None)


def after_lapse(decision: Decision, lapsed: Lapse) -> Decision:
    """A call that was never started is withdrawn, whether or not the cluster has recorded that yet."""
    outcome = decision.outcome if decision.result else "withdrawn"
    return replace(decision, approved=False, outcome=outcome, lapsed=lapsed)


def check_result(result: Result) -> Result:
    if result not in get_args(Result):
        raise InputError("malformed", f"{result!r:.80} is not a result", "give ran, failed, not_run or unknown")
    return result


def _quoted(objection: Objection) -> str:
    reason = f", {json.dumps(objection.reason, ensure_ascii=False)}" if objection.reason else ""
    return f"{objection.by}: {objection.kind}{reason}"


_current: ContextVar[Decision | None] = ContextVar("deliberd.approval", default=None)


def current_approval() -> Decision | None:
    """The decision that has let the calling code run: in a guarded function, a guarded tool or `Handle.run`."""
    return _current.get()


@contextmanager
def approving(decision: Decision | None) -> Iterator[None]:
    """Sets `current_approval` for a block."""
    token = _current.set(decision)
    try:
        yield
    finally:
        _current.reset(token)
