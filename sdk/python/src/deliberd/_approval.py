"""Asks for the approval of one tool call, by the gate's rules. See docs/reference/approvals.md."""

from __future__ import annotations

import copy
import math
import time
from collections.abc import Callable
from contextlib import aclosing, suppress
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ._arguments import scope_of, shown
from ._canonical import canonical, hash_of, sha256
from ._decision import Decision, Objection, Result, approving
from ._errors import (
    DeliberdError,
    InputError,
    PendingError,
    ProofError,
    RefusedError,
    UnavailableError,
    reading,
)
from ._events import follow, log
from ._identity import ulid
from ._once import bound_id, bound_key, check_unspent, spend
from ._proof import Json, Verified
from ._rule import Rule, Seconds, offers_standing, requirement_of, seconds, terms_of
from ._session import Session

if TYPE_CHECKING:
    from ._arguments import Described

__all__ = ["Attempt", "Decision", "Result", "approving", "lenient_id", "obtain", "report"]

PROOF_TIME = 15  # seconds beyond a request's timeout, to prove what was decided at its end
SEARCH_TIME = 5  # seconds for which one node's events are searched
LOOKS_PER_LIST = 3  # a waiting call asks for standing approvals at every third look at its round
UNMET = ("other_rule", "too_few_approvals", "too_few_operators")  # an approved round can never meet the rule after these


async def obtain(
    session: Session,
    described: Described,
    rule: Rule,
    *,
    id: str | None = None,
    lenient: bool = False,
    wait: Seconds | None = None,
    consume: bool = True,
) -> Decision:
    """Asks for the approval of a call, and waits for the decision. Without `consume` it starts nothing."""
    patience = None if wait is None else seconds("wait", wait)
    return await Attempt(session, described.tool, described.arguments, rule, id).decide(patience, consume=consume)


def lenient_id(call_id: str, described: Described, server: str) -> str:
    """The request id for a call id that different calls may share."""
    arguments = {name: value for name, value in described.arguments.items() if name != "$earlier"}
    key = hash_of([server, described.tool, arguments, described.unseen])
    return f"{call_id[:160]}#{hash_of([call_id, key])[:26]}"


class Attempt:
    """One attempt at a call. Nodes only say where to look: all that it returns is proven."""

    def __init__(self, session: Session, tool: str, arguments: Json, rule: Rule, call_id: str | None) -> None:
        self.session, self.me, self.id = session, session.identity.id, ulid()
        self.terms, self.standing = terms_of(rule, self.me), offers_standing(rule)
        self.terms_sha256 = sha256(b"agora.propose " + canonical(self.terms)).hex()
        # The cluster checks neither of these two, so a release could end the only round that can meet them.
        self.releasable = self.standing and not rule.get("rule") and not rule.get("operators")
        self.rule = copy.deepcopy(rule)
        names = {"server": rule.get("server", self.me), "tool": tool} | ({"reason": rule["reason"]} if rule.get("reason") else {})
        if not all(isinstance(name, str) and name for name in names.values()):
            raise InputError("malformed", "tool, server and reason are not all strings", "correct the call")
        self.call: dict[str, Any] = {"type": "tool_call", **names, "arguments": shown(arguments)}
        self.key = hash_of([self.call, self.terms, call_id])
        if "keys" in rule:  # the approvers sign the call's id, so the nodes must have no choice of it
            self.key = bound_key([self.call, self.terms], call_id)
            self.id = bound_id(self.key, self.id)

    async def decide(self, wait: float | None, *, consume: bool = True) -> Decision:
        """Without `consume`, the decision permits nothing, and stays for the next attempt."""
        if consume:
            with suppress(RefusedError):  # for example, scopes that are too long
                if decision := await self._use_standing(self.call | {"id": self.id}, {"hold": self.key}):
                    return decision
        body = {"key": self.key, "attempt": self.id, "timeout_ms": self.terms["timeoutMs"]}
        held = await self.session.act("gate.hold", body, verify=True)
        hold, mine = held.result, {"call": held.result["call"], "attempt": self.id}
        if hold["attempt"] != self.id:
            raise _taken_over()
        if "keys" in self.rule:
            check_unspent(self.key, hold["call"])
        try:
            call = await self._propose(hold)
        except RefusedError as error:
            if not error.outcome_unknown:  # otherwise the proposal may still arrive, and needs its hold
                await _tell(self.session, "gate.release", mine)
            raise
        try:
            left = hold["expires_ms"] - held.stamp_ms if hold.get("subject") else self.terms["timeoutMs"]
            decision = await self._await(call, hold["since"], left / 1000 + PROOF_TIME, math.inf if wait is None else wait, consume)
        except BaseException as error:
            if consume and isinstance(error, ProofError) and error.code in UNMET:  # the next attempt opens a new request
                await _tell(self.session, "gate.consume", mine | {"approved": False})
            else:  # the approvers see that nobody waits
                await _tell(self.session, "gate.release", mine)
            raise
        if consume and decision.approved:  # only the proven response to this action lets the call run
            if decision.outcome != "standing":  # a release has consumed the hold
                await self.session.act("gate.consume", mine | {"approved": True}, verify=True)
            if "keys" in self.rule:
                spend(hold["call"])
        elif consume:
            await _tell(self.session, "gate.consume", mine | {"approved": False})
        else:
            await _tell(self.session, "gate.release", mine)
        return decision

    async def _propose(self, hold: Json) -> dict[str, Any]:
        """Proposes the call, or checks that an earlier attempt has proposed exactly this."""
        call: dict[str, Any] = self.call | {"id": hold["call"]}
        body = self.terms | {"action": call}
        if not hold.get("subject"):  # attempts that propose at the same time sign the same action
            await self._check_rule()
            await self.session.submit(self.session.identity.sign("agora.propose", body, hold["call"]), verify=True)
        elif hold["proposal_sha256"] != sha256(b"agora.propose " + canonical(body)).hex():
            fix = "find out who else has the program's key, and replace it with `deliberd agent rotate`"
            raise ProofError("unproven", "the request that is held for this call is not the one that it would have opened", fix)
        return call

    async def _check_rule(self) -> None:
        """Nobody is asked for an approval that could not meet the required rule."""
        required, domain = requirement_of(self.rule, self.terms, "0" * 64), self.terms.get("domain")
        if not required.domain:
            return

        def check(found: Json) -> None:
            now = found.get("version")
            if not now or now["domain"] != required.domain or not now.get("reset", 0) <= required.version <= now["version"]:
                reset = f", reset at version {now['reset']}" if now and now.get("reset") else ""
                applies = f"{now['domain']}@{now['version']}{reset}" if now else "no record"
                message = f"{domain} has {applies}, so no approval could meet {self.rule['rule']}"
                raise RefusedError("other_rule", message, f"compare rule with `deliberd domain show {domain}`")

        await self.session.query("registry.domain", {"domain": domain}, check)

    async def _await(self, call: dict[str, Any], since: int, limit: float, wait: float, consume: bool) -> Decision:
        subject, began, faults, looks = f"{self.me}/{call['id']}", time.monotonic(), 0, 0
        log.info("%s waits for approval as %s", call["tool"], subject)

        def check_round(view: Json) -> None:
            if not view["resolution"] and time.monotonic() - began >= min(limit, wait):
                fix = "answer it in the console or with `deliberd inbox --as APPROVER`, then make the same call again"
                raise PendingError("undecided", f"the request {subject} waits for approval", fix, {"subject": subject})

        def check_hold(hold: Json) -> None:
            if hold["attempt"] != self.id:
                raise _taken_over()

        while True:
            position, looks = self.session.state.position, looks + 1
            try:
                if consume and looks % LOOKS_PER_LIST == 1 and (use := await self._release(call, subject)):
                    return use
                view = await self.session.query("agora.get", {"roundId": subject}, check_round)
                if view["resolution"]:
                    with reading("the node's response"):
                        return await self._prove(call, subject, since, view)
                await self.session.query("gate.get", {"gate": self.me, "subject": subject}, check_hold)
                faults = 0
            except DeliberdError as error:
                outage = isinstance(error, UnavailableError)
                faults += not outage
                late = time.monotonic() - began > (min(limit, wait) if outage else limit)
                if error.code in ("undecided", "taken_over", *UNMET) or faults > len(self.session.nodes) or late:
                    raise
                log.warning("%s cannot be read: %s", subject, error)
            if faults or looks % 10 == 0:  # a Byzantine node could hide the decision
                self.session.leave(position)
            await self.session.transport.sleep(min(1, 0.02 * looks * looks))

    async def _prove(self, call: dict[str, Any], subject: str, since: int, view: Json) -> Decision:
        end = await self.session.prove({"type": "agora.resolved", "subject": subject, "since_ms": int(view["resolution"]["resolvedAt"])})
        dissents = _data(end).get("dissent") or ()
        objections = [await self._objection(subject, since, view, dissent["agentId"], dissent["kind"]) for dissent in dissents]
        return self._decision(call, end, _data(end)["resolution"]["outcome"], objections)

    async def _objection(self, subject: str, since: int, view: Json, by: str, kind: str) -> Objection:
        """The end of a round lists who has objected. Each reason is in an event of its own."""
        event, cast = ("agora.vetoed", view["vetoes"]) if kind == "veto" else ("agora.voted", view["votes"].values())
        stamp = {vote["agentId"]: int(vote["castAt"]) for vote in cast}[by]
        found = await self._find(event, subject, since, stamp, lambda data: (data["agentId"], data.get("choice", "veto")) == (by, kind))
        return Objection(by, kind, _data(found).get("reason", "") if found else "")

    async def _release(self, call: dict[str, Any], subject: str) -> Decision | None:
        """Replaces the call's round with the use of a standing approval that has been given meanwhile, if the cluster lets it."""
        if not self.releasable or not (part := scope_of(call["arguments"])):
            return None
        match = {"server": call["server"], "tool": call["tool"], "terms_sha256": self.terms_sha256, "run": self.session.state.run}
        try:  # the query only spares the log an action that would release nothing
            found = await self.session.query("gate.standing", {"releasing": match | {"parts": [part]}})
            with reading("the standing approvals"):
                covered = bool(found["standing"])
            return await self._use_standing(call, {"instead_of": subject, "attempt": self.id}) if covered else None
        except RefusedError as error:
            self.releasable = error.code != "not_releasable"
            return None

    async def _use_standing(self, call: dict[str, Any], more: dict[str, str]) -> Decision | None:
        """Sends gate.use with `more`, and returns the decision if a standing approval covers the call."""
        if not self.standing or not (scope := scope_of(call["arguments"])):
            return None
        offer = {"run": self.session.state.run, "parts": [scope], "scopes": [scope], "timeout_ms": self.terms["timeoutMs"]}
        used = await self.session.act("gate.use", offer | {"call": call, "terms_sha256": self.terms_sha256} | more, verify=True)
        if not used.result.get("standing"):
            return None
        subject, since, mine = used.result["standing"][0]["subject"], used.result["since"], hash_of(call)
        use = await self._find("gate.used", subject, since, used.stamp_ms, lambda data: data["approval"]["call_sha256"] == mine)
        if not use:
            raise ProofError("unproven", f"no node proves the use of the standing approval {subject}", "make the call again")
        return self._decision(call, use, "standing", [])

    async def _find(self, kind: str, subject: str, since: int, stamp_ms: int, wanted: Callable[[Json], bool]) -> Verified | None:
        """Proves a wanted event by its timestamp. If another has the same, it searches the log after the index `since`."""

        async def search() -> Verified | None:
            async with aclosing(follow(self.session, since, subject, False, SEARCH_TIME)) as events:
                index = await anext((event.index async for event in events if event.type == kind and wanted(event.data)), None)
            return None if index is None else await self.session.prove({"leaf": index})

        for turn in range(1 + 2 * len(self.session.nodes)):
            position = self.session.state.position
            with suppress(ProofError, RefusedError, TimeoutError), reading("an event"):
                by_stamp = {"type": kind, "subject": subject, "since_ms": stamp_ms}
                found = await (self.session.transport.within(SEARCH_TIME, search()) if turn else self.session.prove(by_stamp))
                if found and found.event and (found.event["type"], found.event["subject"]) == (kind, subject) and wanted(_data(found)):
                    return found
            if turn:
                self.session.leave(position)
        return None

    def _decision(self, call: dict[str, Any], end: Verified, outcome: str, objections: list[Objection]) -> Decision:
        event = end.event or {}
        record = event["data"]["approval"]
        if (record["requester"], record["call_sha256"]) != (self.me, hash_of(call)):
            raise ProofError("other_call", "the proof is about another call", "do not carry out the call")
        approved = bool(record["approved"] or record.get("emergency") and self.rule.get("emergency"))
        by = requirement_of(self.rule, self.terms, hash_of(call)).check(end) if approved else record["approved_by"]
        return Decision(approved, outcome, event["subject"], call, by, objections, end.proof, call["id"])


async def report(session: Session, decision: Decision, result: Result) -> None:
    if decision.outcome != "standing":  # the report is that of the first call
        await _tell(session, "gate.report", {"subject": decision.subject, "result": result})


async def _tell(session: Session, kind: str, body: Json) -> None:
    """Sends an action that only informs the approvers, without holding up the caller for long."""
    with suppress(DeliberdError):
        await Session(replace(session.state, patience=3, verify=False), session.transport).act(kind, body)


def _data(verified: Verified) -> Any:
    return (verified.event or {})["data"]


def _taken_over() -> RefusedError:
    return RefusedError(
        "taken_over", "a later, identical call has taken over this request", "use that call's result, or give each call its own call_id"
    )
