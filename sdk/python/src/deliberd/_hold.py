"""A call without an id. It holds its decision until the deadline, and one attempt consumes it, as in the gate."""

from __future__ import annotations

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
from ._session import Answer, Session
from ._watch import wait_for

PROOF_TIME = 15  # seconds beyond a request's timeout, to prove what was decided at its end
UNMET = ("other_rule", "too_few_approvals", "too_few_operators")  # an approved round can never meet the rule after these


class Attempt:
    """One attempt at a call."""

    def __init__(self, question: Question) -> None:
        self.question, self.session, self.id = question, question.session, ulid()
        unseen = [question.unseen] if question.unseen else []
        # The cluster stores open holds under this hash, so its form is fixed, with the None.
        self.key = hash_of([question.call, question.terms, None, *unseen])
        if "keys" in question.rule:  # the approvers sign the call's id, so the nodes must have no choice of it
            self.key = bound_key([question.call, question.terms, *unseen])
            self.id = bound_id(self.key, self.id)

    async def decide(self, wait: float) -> Decision:
        if not wait and (call := await self._open_call()) and not await self.question.is_covered():
            raise undecided(self._subject(call), call)
        if use := await self._standing():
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
            decision = self._judge(await self._await(call_as_asked, held, wait))
        except BaseException as error:
            if isinstance(error, ProofError) and error.code in UNMET:  # the next attempt opens a new request
                await tell(self.session, "gate.consume", mine | {"approved": False})
            else:  # the approvers see that nobody waits
                await tell(self.session, "gate.release", mine)
            raise
        return await self._consume(decision, mine)

    async def _standing(self) -> Ending | None:
        """Uses a standing approval, or offers one."""
        with suppress(RefusedError):  # for example, scopes that are too long
            return await self._use_standing(self.question.call | {"id": self.id}, {"hold": self.key})
        return None

    async def _open_call(self) -> str | None:
        """The ULID of this call, if an earlier attempt has asked for it and its round is open. It writes nothing."""

        def proposed(hold: Json) -> str | None:
            return hold["call"] if hold.get("proposal_sha256") == proposal_hash(self._proposal(hold["call"])) else None

        call, *others = await self.session.canvass("gate.held", {"key": self.key}, proposed)
        with suppress(RefusedError):  # the hold then shows what has become of the round
            if call and not others and await self._resolved_at(self._subject(call)) == [0]:
                return call
        return None

    async def _check_recovery(self) -> None:
        """The cluster tells only one retry that a voided call may have run, so that retry must be able to verify it."""

        def voided_since(hold: Json) -> int | None:
            return int(hold["since"]) if hold["state"] == "voided" else None

        since, *others = await self.session.canvass("gate.held", {"key": self.key}, voided_since)
        if since is not None and not others:
            with suppress(RefusedError):  # only a proof that this client cannot verify stops the retry
                await self.session.prove({"leaf": since})

    async def _hold(self) -> Answer[Any]:
        await self._check_recovery()
        body = {"key": self.key, "attempt": self.id, "timeout_ms": self.question.terms["timeoutMs"]}
        held = await self.session.act("gate.hold", body, verify=True)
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
            await self.question.check_rule()
            await self.session.submit(self.session.identity.sign("agora.propose", body, hold["call"]), verify=True)
        elif hold["proposal_sha256"] != proposal_hash(body):
            fix = "find out who else has the program's key, and replace it with `deliberd agent rotate`"
            raise ProofError("unproven", "the request that is held for this call is not the one that it would have opened", fix)
        return dict(body["action"])

    async def _await(self, call: dict[str, Any], held: Answer[Any], wait: float) -> Ending:
        subject, hold = self._subject(call["id"]), held.result
        left = hold["expires_ms"] - held.stamp_ms if hold.get("subject") else self.question.terms["timeoutMs"]
        log.info("%s waits for approval as %s", call["tool"], subject)

        def check_hold(status: Json) -> None:
            if status["attempt"] != self.id:
                raise _taken_over()

        async def look() -> Ending | None:
            if use := await self._release(call, subject):
                return use
            if ending := await self._ending(subject, hash_of(call)):
                return ending
            await self.session.query("gate.get", {"gate": self.question.me, "subject": subject}, check_hold)
            return None

        topics = topics_of(subject, self.question.releasable)
        if ending := await wait_for(self.session, topics, look, min(wait, left / 1000 + PROOF_TIME)):
            return ending
        raise undecided(subject, call["id"])

    async def _ending(self, subject: str, call_sha256: str) -> Ending | None:
        """None while the round is open. If the nodes disagree on that, a proof decides."""
        stamps = await self._resolved_at(subject)
        for stamp in filter(None, stamps):
            try:
                return await explain(self.session, await prove_end(self.session, subject, stamp), call_sha256)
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
        used = await self.session.act("gate.use", self.question.use(call) | more, verify=True)
        with reading("the response"):
            if not used.result.get("standing"):
                return None
            subject = used.result["standing"][0]["subject"]
        return await prove_use(self.session, subject, used.stamp_ms, hash_of(call), call)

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
