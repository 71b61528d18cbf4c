"""A request with an id, from its decision to the report of its result."""

from __future__ import annotations

import math
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import replace
from functools import partial
from typing import Any, TypeVar, cast

from ._arguments import Call, Described, own_arguments, private_copy
from ._ask import ask, attested_record, check_same_call, find_or_ask, not_found
from ._canonical import canonical, hash_of
from ._collected import exposed_names, hidden_like
from ._decision import Decision, Result, after_lapse, approving, check_result, lapse_in
from ._errors import DeliberdError, InputError, NotApprovedError, ProofError, RefusedError
from ._events import log
from ._once import spend
from ._proof import Json
from ._question import Question, describe_call, is_asked_under, proposal_hash, topics_of, undecided, without_history
from ._rebuilt import recorded_rule
from ._recognize import with_names_of
from ._record import OVERRIDING, PERMITTING, Fields, Record, check_id, load, prove
from ._rule import DECADE, Policy, Rule, check_terms, recorded_requirement, requirement_of, rule_for, terms_of
from ._session import Session
from ._watch import wait_for

T = TypeVar("T")


class Tracked:
    """What one process knows of a request. Its question is known only where the program has made the call."""

    def __init__(self, session: Session, record: Record, policy: Policy | None, question: Question | None = None) -> None:
        self.session, self.policy, self.question = session, policy, question
        self.record = record
        self.decision: Decision | None = None
        self.shortfall: ProofError | InputError | None = None
        """Why an approval does not meet the rule, or which value the policy lacks."""
        self.supplied: dict[str, Any] = {}
        """The arguments that the program has given again, because the log does not have them."""
        self.reported = ""
        """The hash of the call whose result the program has reported through this handle."""
        self._adopt(record)

    @classmethod
    async def open(cls, question: Question, request_id: str) -> Tracked:
        return cls(question.session, await find_or_ask(question, check_id(request_id)), question.rule, question)

    @classmethod
    async def get(cls, session: Session, request_id: str, policy: Policy | None = None) -> Tracked:
        if record := await load(session, check_id(request_id)):
            return cls(session, record, policy)
        raise not_found(request_id)

    @property
    def fields(self) -> Fields:
        return self.record.fields

    @property
    def has_other_terms(self) -> bool:
        """Whether the request was asked under another rule than the question's."""
        return self.question is not None and not is_asked_under(self.question.rule, self.fields)

    @property
    def is_refused(self) -> bool:
        """Whether the request is decided, and no process can run its call."""
        unaccepted = self.fields.status == "emergency" and not (self.decision or self.fields.result or self.shortfall)
        lapsed = self.decision is not None and self.decision.lapsed is not None
        return unaccepted or lapsed or self.fields.status not in ("pending", *PERMITTING)

    def _adopt(self, record: Record) -> None:
        """Follows the request when the same call is asked again, but not to another call, which its holder has not seen."""
        fields, decision, shortfall = record.fields, None, None
        if fields.key != self.fields.key or _content(record) != _content(self.record):
            message = f"the request {fields.id!r} has been asked again with another call"
            raise RefusedError("other_call", message, "get it again with get_request", {"id": fields.id, "subject": fields.subject})
        if record.ending:
            decision = record.ending.decision(None)
            if fields.status in PERMITTING and not fields.finished:
                try:
                    decision = self._approval(record)
                except (ProofError, InputError) as error:
                    if isinstance(error, InputError) and error.code != "missing_value":
                        raise
                    shortfall = error
            outcome = fields.status if fields.status in OVERRIDING else decision.outcome
            approved = decision.approved and fields.unused
            decision = replace(decision, approved=approved, outcome=outcome, id=fields.id, result=fields.result)
            decision = replace(decision, started_ms=fields.started_ms, lapsed=fields.lapsed)
        self.record, self.decision, self.shortfall = record, decision, shortfall

    def _approval(self, record: Record) -> Decision:
        """The decision under today's rule, whether or not the call has been started."""
        assert record.ending
        fields, rule = record.fields, recorded_rule(self.policy, record, self.supplied)
        if rule is None:
            requirement = recorded_requirement(fields.require, fields.call_sha256)
        else:
            requirement = requirement_of(rule, terms_of(rule, self.session.identity.id), fields.call_sha256)
        decision = record.ending.decision(requirement)
        if decision and rule:
            terms, proposed = terms_of(rule, self.session.identity.id), record.ending.terms
            times = {name: time for name, time in (proposed or {}).items() if name in ("timeoutMs", "startWithinMs")}
            check_terms(terms, proposed, asked_as_ruled=proposal_hash(terms | times) == fields.terms_sha256)
        return replace(decision, id=fields.id)

    def supply(self, values: Json) -> None:
        """Takes only values that the approvers would see exactly as they see those of the call."""
        call, secrets = self.record.call, set[str]()
        shown, values = own_arguments(call["arguments"]), private_copy(values, self.session.state.converter)
        marked = hidden_like(shown, values, secrets)
        described = describe_call(self.session, call["tool"], marked, {"server": call["server"]}, secrets=secrets)
        for name, value in own_arguments(described.arguments).items():
            if name not in shown or canonical(value) != canonical(shown[name]):
                message = f"the request {self.fields.id!r} was not made with this value for {name!r}"
                fix = "supply the value that it was made with; for another, or after a key rotation, use ask_again"
                raise RefusedError("other_call", message, fix, {"id": self.fields.id, "argument": name})
        self.supplied |= values
        self._adopt(self.record)

    async def refresh(self) -> None:
        if not (record := await load(self.session, self.fields.id, self.record)):
            raise not_found(self.fields.id)
        self._adopt(record)

    async def wait(self, wait: float) -> Decision:
        """Raises PendingError after `wait` seconds. A new standing approval can decide the request."""
        deadline = time.monotonic() + wait

        async def look() -> bool | None:
            await self._release()
            await self.refresh()
            return True if self.decision is not None or self.fields.subject != subject else None

        while self.decision is None:  # again if another process asks again
            subject = self.fields.subject
            topics = topics_of(subject, bool(self.question and self.question.releasable))
            if not await wait_for(self.session, topics, look, deadline - time.monotonic()):
                raise undecided(subject, self.fields.id)
        return self.decision

    async def _release(self) -> None:
        question = self.question
        if not question or self.fields.earlier or self.has_other_terms or not await question.is_covered():
            return
        try:
            body = question.use(self.record.call) | {"instead_of": self.fields.subject}
            await self.session.act("gate.use", body, verify=True)
        except RefusedError as error:
            question.releasable = error.code != "not_releasable"

    async def start(self, retry_after: float | None = None) -> Decision:
        """Returns a decision that is approved if this caller, and no other, may now run the call."""
        if self.decision is None:
            raise undecided(self.fields.subject, self.fields.id)
        if self.shortfall or self.fields.finished or self.is_refused or self.fields.result and retry_after is None:
            return self.decision
        if not (approval := self._approval(self.record)):
            return self.decision
        retry: dict[str, Any] = {} if retry_after is None else {"retry_after_ms": math.ceil(min(retry_after, DECADE) * 1000)}
        try:
            started = await self._change("gate.start", retry | {"call_sha256": hash_of(approval.call)})
        except RefusedError as error:
            if lapsed := lapse_in(error):
                self.decision = after_lapse(self.decision, lapsed)
            elif error.code not in ("already_started", "not_approved") or error.outcome_unknown:
                raise
            return replace(self.decision, approved=False)  # another thread may have refreshed the record meanwhile
        if self.shortfall:  # the attested record has other terms than a node has said
            return replace(self.decision, approved=False)
        if self.fields.require.get("keys") and retry_after is None:
            spend(approval.call["id"])
        return replace(approval, started_ms=started.started_ms)

    async def run(self, function: Callable[[], Awaitable[T]], retry_after: float | None) -> T:
        if self.decision is None or not self.decision.approved:
            await self.refresh()
        decision = await self.start(retry_after)
        if isinstance(self.shortfall, InputError):
            raise self.shortfall
        if self.shortfall and not self.fields.result:
            error = NotApprovedError("not_approved", self.shortfall.message, "ask again under today's rule, or withdraw the request")
            error.decision = decision
            raise error from self.shortfall
        decision.require()
        try:
            with approving(decision):
                value = await function()
        except Exception:
            if retry_after is None:
                await self._report_run(decision, "failed")
            raise
        await self._report_run(decision, "ran")
        return value

    async def _report_run(self, decision: Decision, result: Result) -> None:
        """Reports the call that has run, although the handle may have followed the request to a later round since."""
        if self.reported == hash_of(decision.call):  # the function knows better
            return
        fields = await report_request(self.session, decision, result)
        if fields and fields.call_sha256 == self.fields.call_sha256:
            self._adopt(await prove(self.session, fields, self.record, attested=True))

    async def finish(self, result: Result) -> None:
        fields = self.fields
        await self._change("gate.finish", _report(check_result(result), fields.started_ms, started=bool(fields.result)))
        self.reported = fields.call_sha256

    async def conclude(self, result: Result) -> None:
        """Like `finish`, but a failure is only logged, because the caller must still get the call's own outcome."""
        try:
            await self.finish(result)
        except DeliberdError as error:
            log_lost_result(self.fields.id, result, error)

    async def withdraw(self, reason: str = "") -> None:
        if not isinstance(reason, str):
            raise InputError("malformed", "the reason is not a string", "give a sentence for the approvers")
        await self._change("gate.withdraw", {"reason": reason} if reason else {})

    async def _change(self, kind: str, more: Json) -> Fields:
        """Sends an action about the request. Its response, or its proven refusal, has the new record."""
        body = {"id": self.fields.id, "call_sha256": self.fields.call_sha256, **more}
        try:
            answer = await self.session.act(kind, body, verify=True)
        except RefusedError as error:
            if error.code != "other_call" and (fields := attested_record(error)):
                self._adopt(await prove(self.session, fields, self.record, attested=True))
            raise
        fields = Fields.read(answer.result)
        self._adopt(await prove(self.session, fields, self.record, attested=True))
        return fields

    async def ask_again(self, question: Question) -> Tracked:
        """Of several processes that ask again at once for the same call, one opens the round, and all get it."""
        record = await self._replace(question)
        if record.fields.call_sha256 == self.fields.call_sha256 and record.fields.result == "not_run":
            self._adopt(record)  # a worker has finished it meanwhile, which changes only its history
            record = await self._replace(question)
        if record.fields.call_sha256 == self.fields.call_sha256:
            self._adopt(record)
            message = f"the request {record.fields.id!r} has changed meanwhile; its result is now: {record.fields.result}"
            raise RefusedError("already_exists", message, "check its result before you ask again", {"id": record.fields.id})
        check_same_call(question, record)
        return Tracked(self.session, record, question.rule, question)

    async def _replace(self, question: Question) -> Record:
        if self.fields.unused:
            await question.check_approvers()  # before the withdrawal, which cannot be undone
            try:
                await self.withdraw("it is asked again")
            except RefusedError as error:
                if error.code != "other_call" or not (fields := attested_record(error)):
                    raise
                return await prove(self.session, fields, attested=True)
        try:
            return await ask(question, self.fields.id, self.fields.history())
        except DeliberdError as error:
            if self.fields.status == "withdrawn":
                note = f"the request {self.fields.id!r} is now withdrawn, and ask_again continues it"
                error.message = f"{note}: {error.message}"
            raise

    def correct(self, arguments: Mapping[str, Any] | None, changes: Rule) -> Question:
        """The question for `ask_again`: this call or one with other arguments, under the rule with these changes."""
        call, shown = self.record.call, self.record.call["arguments"]
        if arguments is None:
            rule = _amended(recorded_rule(self.policy, self.record, self.supplied), changes)
        else:
            rule = _amended(rule_for(self.policy, Call(call["tool"], arguments, thread=shown.get("$thread"))), changes)
        rule.setdefault("server", call["server"])
        if arguments is not None:
            terms_of(rule, "")
            describe = partial(describe_call, self.session, call["tool"], arguments, rule, thread=shown.get("$thread"))
            # A worker's rule need not name the request's secrets, and they must not be published.
            described = describe(secrets=exposed_names(own_arguments(shown), own_arguments(describe().arguments)))
            return Question(self.session, with_names_of(shown, described), rule)
        question = Question(self.session, Described(call["tool"], without_history(shown)), rule)
        if rule["server"] == call["server"]:
            question.key = self.fields.key  # it also covers what the approvers do not see
        return question


def _amended(rule: Rule | None, changes: Rule) -> Rule:
    """Changes that say who decides are a whole rule, except that secrets stay hidden."""
    if "approvers" in changes or "domain" in changes:
        return cast(Rule, {"secrets": (rule or {}).get("secrets", ()), **changes})
    if rule is None:
        raise InputError("bad_rule", "asking again needs a rule", "give approvers or a domain, or get the request with its policy")
    return cast(Rule, {**rule, **changes})


def _content(record: Record) -> bytes:
    return canonical([record.call["server"], record.call["tool"], without_history(record.call["arguments"])])


def _report(result: Result, started_ms: int, *, started: bool) -> dict[str, Any]:
    """A reporter must not record not_run for a start that it does not know of, such as another worker's retry."""
    seen = {"started_ms": started_ms} if started_ms else {} if started else {"unstarted": True}
    return {"result": result, **(seen if result == "not_run" else {})}


async def report_request(session: Session, decision: Decision, result: Result) -> Fields | None:
    """Finishes the request of a decision, and returns its record. A failure is only logged."""
    body = {"id": decision.id, "call_sha256": hash_of(decision.call)}
    body |= _report(result, decision.started_ms, started=decision.approved or bool(decision.result))
    try:
        return Fields.read((await session.act("gate.finish", body, verify=True)).result)
    except DeliberdError as error:
        log_lost_result(decision.id, result, error)
        return None


def log_lost_result(request_id: str, result: Result, error: DeliberdError) -> None:
    log.error("the result of the request %r is %s, but the cluster has not recorded that: %s", request_id, result, error)
