"""A call without an id. It holds its decision until the deadline, and one attempt consumes it, as in the gate."""

from __future__ import annotations

import time
from contextlib import suppress
from dataclasses import replace
from typing import Any

from ._canonical import hash_of
from ._decision import Decision, after_lapse, lapse_in
from ._errors import DeliberdError, ProofError, RefusedError, reading
from ._events import log
from ._identity import ulid
from ._once import bound_id, bound_key, check_unspent, spend
from ._proof import Json
from ._question import Question, proposal_hash, topics_of, undecided
from ._round import Ending, explain, prove_end, prove_use, read_round
from ._seen import downgraded
from ._session import Answer, Session
from ._watch import wait_for

PROOF_TIME = 15  # seconds beyond a request's timeout, to prove what was decided at its end
KEEP_TIME = 10  # seconds for which a use of a standing approval waits for the attempt that runs its call
UNMET = ("other_rule", "too_few_approvals", "too_few_operators")  # an approved round can never meet the rule after these


class Attempt:
    """One attempt at a call. It has a call id only in a cluster that is too old for requests."""

    def __init__(self, question: Question, call_id: str | None = None) -> None:
        self.question, self.session, self.call_id, self.id = question, question.session, call_id, ulid()
        unseen = [question.unseen] if question.unseen else []
        self.key = hash_of([question.call, question.terms, call_id, *unseen])
        if "keys" in question.rule:  # the approvers sign the call's id, so the nodes must have no choice of it
            self.key = bound_key([question.call, question.terms, *unseen], call_id)
            self.id = bound_id(self.key, self.id)

    async def decide(self, wait: float, *, consume: bool = True) -> Decision:
        """Without `consume`, the decision permits nothing, and stays for the next attempt."""
        if not wait and (call := await self._open_call()) and not (consume and await self.question.is_covered()):
            raise undecided(self._subject(call), call)
        if use := await self._standing(consume):
            return self._judge(use)
        held = await self._hold()
        mine = {"call": held.result["call"], "attempt": self.id}
        try:
            call_as_asked = await self._propose(held.result)
        except RefusedError as error:
            if not error.outcome_unknown:  # otherwise the proposal may still arrive, and needs its hold
                await tell(self.session, "gate.release", mine)
            raise
        try:
            decision = self._judge(await self._await(call_as_asked, held, wait, consume))
        except BaseException as error:
            if consume and isinstance(error, ProofError) and error.code in UNMET:  # the next attempt opens a new request
                await tell(self.session, "gate.consume", mine | {"approved": False})
            else:  # the approvers see that nobody waits
                await tell(self.session, "gate.release", mine)
            raise
        if consume:
            return await self._consume(decision, mine)
        await tell(self.session, "gate.release", mine)
        return decision

    async def _standing(self, consume: bool) -> Ending | None:
        """Uses a standing approval, or offers one. A look keeps its use for the run, so that the log has only one."""
        if not self.question.scope:
            return None
        kept = self.session.state.uses
        for key, (until, _) in list(kept.items()):
            if until < time.monotonic():
                kept.pop(key, None)
        until, use = kept.pop(self.key, (time.monotonic() + KEEP_TIME, None))
        with suppress(RefusedError):  # for example, scopes that are too long
            use = use or await self._use_standing(self.question.call | {"id": self.id}, {"hold": self.key})
        if use and not consume:
            kept[self.key] = until, use
        return use

    async def _open_call(self) -> str | None:
        """The ULID of this call, if an earlier attempt has asked for it and its round is open. It writes nothing."""

        def proposed(hold: Json) -> str | None:
            return hold["call"] if hold.get("proposal_sha256") == proposal_hash(self._proposal(hold["call"])) else None

        with suppress(RefusedError):  # older nodes do not have this query
            calls = await self.session.canvass("gate.held", {"key": self.key}, proposed)
            if len(calls) == 1 and calls[0] and await self._resolved_at(self._subject(calls[0])) == [0]:
                return calls[0]
        return None

    async def _check_recovery(self) -> None:
        """The cluster tells only one retry that a voided call may have run, so that retry must be able to verify it."""

        def voided_since(hold: Json) -> int | None:
            return int(hold["since"]) if hold["state"] == "voided" else None

        with suppress(RefusedError):  # older nodes do not have this query
            since, *others = await self.session.canvass("gate.held", {"key": self.key}, voided_since)
            if since is not None and not others:
                await self.session.prove({"leaf": since})

    async def _hold(self) -> Answer[Any]:
        await self._check_recovery()
        held = await self._act("gate.hold", {"key": self.key, "attempt": self.id, "timeout_ms": self.question.terms["timeoutMs"]})
        if held.result["attempt"] != self.id:
            raise _taken_over()
        if held.result["state"] == "voided":
            raise _voided(held.result["subject"])
        if "keys" in self.question.rule:
            check_unspent(self.key, held.result["call"])
        return held

    async def _propose(self, hold: Json) -> dict[str, Any]:
        """Proposes the call, or checks that an earlier attempt has proposed exactly this."""
        body = self._proposal(hold["call"])
        if not hold.get("subject"):  # attempts that propose at the same time sign the same action
            async with self.question.proposing():
                await self.session.submit(self.session.identity.sign("agora.propose", body, hold["call"]), verify=True)
        elif hold["proposal_sha256"] != proposal_hash(body):
            fix = "find out who else has the program's key, and replace it with `deliberd agent rotate`"
            raise ProofError("unproven", "the request that is held for this call is not the one that it would have opened", fix)
        return dict(body["action"])

    async def _await(self, call: dict[str, Any], held: Answer[Any], wait: float, consume: bool) -> Ending:
        subject, hold = self._subject(call["id"]), held.result
        left = hold["expires_ms"] - held.stamp_ms if hold.get("subject") else self.question.terms["timeoutMs"]
        log.info("%s waits for approval as %s", call["tool"], subject)

        def check_hold(status: Json) -> None:
            if status["attempt"] != self.id:
                raise _taken_over()

        async def look() -> Ending | None:
            if consume and (use := await self._release(call, subject)):
                return use
            if ending := await self._ending(subject, hash_of(call), hold["since"]):
                return ending
            await self.session.query("gate.get", {"gate": self.question.me, "subject": subject}, check_hold)
            return None

        topics = topics_of(subject, consume and self.question.releasable)
        if ending := await wait_for(self.session, topics, look, min(wait, left / 1000 + PROOF_TIME)):
            return ending
        raise undecided(subject, call["id"])

    async def _ending(self, subject: str, call_sha256: str, since: int) -> Ending | None:
        """None while the round is open. If the nodes disagree on that, a proof decides."""
        stamps = await self._resolved_at(subject)
        for stamp in filter(None, stamps):
            try:
                return await explain(self.session, await prove_end(self.session, subject, stamp), call_sha256, since)
            except (ProofError, RefusedError):
                if 0 not in stamps and stamp == stamps[-1]:
                    raise
        return None

    async def _resolved_at(self, subject: str) -> list[int]:
        """When the nodes say that the round has ended, or 0."""

        def stamp(view: Json) -> int:
            return int(view["resolution"]["resolvedAt"]) if view["resolution"] else 0

        return await read_round(self.session, subject, stamp)

    async def _consume(self, decision: Decision, mine: dict[str, Any]) -> Decision:
        if decision.approved and decision.outcome != "standing":  # a release has consumed the hold
            try:  # only this lets the call run
                await self.session.act("gate.consume", mine | {"approved": True}, verify=True)
            except RefusedError as error:
                if not (lapsed := lapse_in(error)):
                    raise
                decision = after_lapse(decision, lapsed)
                await tell(self.session, "gate.report", {"subject": decision.subject, "result": "not_run"})
        if not decision.approved:
            await tell(self.session, "gate.consume", mine | {"approved": False})
        elif "keys" in self.question.rule:
            spend(mine["call"])
        return decision

    async def _release(self, call: dict[str, Any], subject: str) -> Ending | None:
        """Replaces the call's round with the use of a standing approval that has been given meanwhile, if the cluster lets it."""
        if not await self.question.is_covered():
            return None
        try:
            return await self._use_standing(call, {"instead_of": subject, "attempt": self.id})
        except RefusedError as error:
            self.question.releasable = error.code != "not_releasable"
            return None

    async def _use_standing(self, call: dict[str, Any], more: dict[str, str]) -> Ending | None:
        """Sends gate.use with `more`, and returns the use if a standing approval covers the call."""
        if not self.question.scope:
            return None
        used = await self._act("gate.use", self.question.use(call) | more)
        with reading("the response"):
            if not used.result.get("standing"):
                return None
            subject, since = used.result["standing"][0]["subject"], used.result["since"]
        return await prove_use(self.session, subject, since, used.stamp_ms, hash_of(call), call)

    async def _act(self, kind: str, body: Json) -> Answer[Any]:
        """A cluster that has requests refuses the actions of a call id, so a node gains nothing by lying about its version."""
        if self.call_id is None:
            return await self.session.act(kind, body, verify=True)
        return await self.session.submit(self.session.identity.sign(kind, body, downgraded(ulid())), verify=True)

    def _judge(self, ending: Ending) -> Decision:
        return ending.decision(self.question.requirement(hash_of(ending.call)))

    def _proposal(self, call: str) -> dict[str, Any]:
        return self.question.terms | {"action": self.question.call | {"id": call}}

    def _subject(self, call: str) -> str:
        return f"{self.question.me}/{call}"


async def tell(session: Session, kind: str, body: Json) -> None:
    """Sends an action that only informs the approvers, without holding up the caller for long."""
    with suppress(DeliberdError):
        await Session(replace(session.state, patience=3, verify=False), session.transport).act(kind, body)


def _taken_over() -> RefusedError:
    fix = "use that call's result, or give each call its own id"
    return RefusedError("taken_over", "a later, identical call has taken over this request", fix)


def _voided(subject: str) -> RefusedError:
    """The cluster says this to the first retry after a restore. The next one opens a new round."""
    message = f"a restore or recovery of the cluster has voided the decision {subject}, and its call may have run"
    fix = "find out whether it ran; if it did not, make the call again, which asks the approvers anew"
    return RefusedError("voided", message, fix, {"subject": subject})
