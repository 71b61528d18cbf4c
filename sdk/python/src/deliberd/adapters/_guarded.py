"""Takes one validated tool call from its request to the report of its result."""

from __future__ import annotations

import asyncio
import dataclasses
import math
import time
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Any, Literal, TypeVar

from .._approval import is_outdated, report
from .._arguments import own_arguments
from .._decision import Decision, approving
from .._errors import InputError, NotApprovedError, PendingError, RefusedError
from .._events import log
from .._question import Question, topics_of, undecided
from .._request import Tracked
from .._rule import Rule, rule_for
from .._session import Session
from .._watch import wait_for
from ._call import Refusal, ToolCall, Waiting
from ._defaults import restored
from ._description import describe_tool_call, public_call
from ._setup import Setup, find, may_have_run

T = TypeVar("T")

MAX_CHANGES = 3  # times that a call is asked again because it has changed
REFUSED = ("rejected", "vetoed", "timed-out")

Ending = Literal["ran", "failed", "unknown", "crashed", "paused"]
"""What a tool's exception means. A call that has `crashed` or `paused` comes again when its run is resumed."""


class Guarded:
    """Its methods raise Refusal for the model to read, and PendingError where the run has to pause."""

    def __init__(self, setup: Setup, session: Session, call: ToolCall) -> None:
        self.setup, self.session, self.call = setup, session, call
        self._request: Tracked | None = None
        self._approval: Decision | None = None
        self.continues = False
        """Whether the call's current round was open before this attempt, as when an earlier run has asked."""

    def waiting(self, pending: PendingError) -> dict[str, Any]:
        """A `Waiting` as JSON, for the framework to store."""
        call, thread = self.call, public_call(self.setup, self.call).thread
        return dataclasses.asdict(Waiting(call.id, pending.details["subject"], call.tool, call.call_id, thread))

    async def decide(self, *, start: bool, may_ask: bool = True) -> None:
        """Returns once the call is approved or needs no approval. With `start`, this caller alone may then run it.

        `may_ask` is false where the run can neither pause nor wait for a new round.
        """
        try:
            while not await self._attempt(start, may_ask):
                pass
        except Refusal:
            self.setup.settled.append(self.call.id)
            raise
        except asyncio.CancelledError:
            if not self.call.resumable:
                await asyncio.shield(self.setup.abandon(self.session, self.call.id))
            raise

    async def release(self, pending: Tracked) -> None:
        """Lets a new standing approval decide a pending request, if that is for this very call."""
        if (rule := self._rule()) is None:
            return
        question = self._with_earlier_defaults(rule, pending)
        if question.releasable and question.key == pending.fields.key:
            with suppress(PendingError):
                await Tracked(self.session, pending.record, question.rule, question).wait(0)

    def replaces(self, earlier: Tracked) -> bool:
        """Whether this call needs another round than the unused one that its request has."""
        rule = self._rule() if earlier.fields.unused else None
        return rule is not None and self._with_earlier_defaults(rule, earlier).key != earlier.fields.key

    async def run(
        self,
        tool: Callable[[dict[str, Any]], Awaitable[T]],
        ending: Callable[[Exception], Ending],
        failed: Callable[[T], bool] = lambda _: False,
    ) -> T:
        """Runs the tool of a started call with the approved arguments, and reports how it has ended."""
        try:
            with approving(self._approval):
                result = await tool(self.call.arguments)
        except Exception as error:
            await self._end(ending(error))
            raise
        await self._end("failed" if failed(result) else "ran")
        return result

    async def _attempt(self, start: bool, may_ask: bool) -> bool:
        """Returns false if it has to begin again, because the call or its request has changed meanwhile."""
        if (rule := self._rule()) is None:
            await self._waive()
            return True
        if earlier := await find(self.session, self.call.id):
            question, asked = self._with_earlier_defaults(rule, earlier), earlier.fields.key
            request = await self._continue(question, earlier, may_ask)
            self.continues = question.key == asked
        else:
            question = self._question(rule)
            try:
                request = await Tracked.open(question, self.call.id)
            except RefusedError as error:
                if error.code == "other_call":  # another worker has asked first
                    return False
                raise
        self._request = request = await self._decided(request, question)
        if self._question(question.rule).key != question.key:
            return False
        return await self._start(request, start)

    def _rule(self) -> Rule | None:
        if self.call.exempt:
            return None
        rule = rule_for(self.setup.rules[self.call.tool], public_call(self.setup, self.call))
        if rule is None and self.call.demands_approval:
            message = f"{self.call.tool} is marked as always needing approval, but its rule has returned None"
            raise InputError("bad_setup", message, "return a rule for each call, or remove the mark")
        return rule

    def _question(self, rule: Rule) -> Question:
        return Question(self.session, describe_tool_call(self.setup, self.session, self.call, rule), rule)

    async def _waive(self) -> None:
        """A call that needs no approval now still must not repeat a run, nor escape a refusal."""
        earlier = await find(self.session, self.call.id) if self.call.resumed else None
        if earlier and not earlier.fields.unused:
            raise await self._refusal(earlier)
        if earlier:
            await earlier.withdraw("the call no longer needs approval")
            await earlier.conclude("not_run")
        self.call.resumed = False
        self.setup.settled.append(self.call.id)

    def _with_earlier_defaults(self, rule: Rule, earlier: Tracked) -> Question:
        """Validation has run again, so a default such as a random id gets back the value that the approvers see."""
        question = self._question(rule)
        if question.key == earlier.fields.key:
            return question
        fresh, shown = self.call.arguments, own_arguments(earlier.record.call["arguments"])
        self.call.arguments = restored(fresh, own_arguments(question.call["arguments"]), shown)
        if self._question(question.rule).key == earlier.fields.key:
            return self._question(self._rule() or question.rule)
        self.call.arguments = fresh
        return question

    async def _continue(self, question: Question, earlier: Tracked, may_ask: bool) -> Tracked:
        if question.key == earlier.fields.key:
            return Tracked(self.session, earlier.record, question.rule, question)
        edited = own_arguments(question.call["arguments"]) != own_arguments(earlier.record.call["arguments"])
        if not earlier.fields.unused and not (edited and may_ask and earlier.fields.status in REFUSED):
            note = "its arguments have changed since, and it has not run with the new ones"
            raise await self._refusal(earlier, note if edited else "")
        if not may_ask:
            raise await self._changed("make the call again if it is still wanted")
        if sum(entry["status"] == "withdrawn" for entry in earlier.fields.earlier) >= MAX_CHANGES:
            log.warning(
                "the call %r keeps changing; give Approvals a context function that names what matters", self.call.id
            )
            raise await self._changed("tell the user that the program cannot get this call approved")
        return await earlier.ask_again(question)

    async def _changed(self, fix: str) -> Refusal:
        await self.setup.abandon(self.session, self.call.id)
        message = (
            f"the call of {self.call.tool} has not run, because its arguments or context have changed since its request"
        )
        return Refusal(f"{message} (call_changed); {fix}")

    async def _decided(self, request: Tracked, question: Question) -> Tracked:
        limit = 0 if self.setup.pause else math.inf
        await request.wait(limit)
        if is_outdated(request):
            request = await request.ask_again(question)
            await request.wait(limit)
        if request.shortfall and not request.fields.result:
            raise request.shortfall
        return request

    async def _start(self, request: Tracked, start: bool) -> bool:
        delay = self.setup.retry_in(request)
        if not delay:
            decision = await request.start(self.setup.retry_after.get(self.call.tool)) if start else request.decision
            if decision or (delay == 0 and not start):
                self._approval = decision
                return True
            if (delay := self.setup.retry_in(request)) is None:
                raise await self._refusal(request)
        if self.setup.pause:  # another worker may still be running the call
            raise undecided(request.fields.subject, request.fields.id)
        await self.session.transport.sleep(min(max(delay, 1), 5))
        return False

    async def _refusal(self, request: Tracked, note: str = "") -> Refusal:
        """`Client.decided` finishes the refused request of a paused run, after the program has saved the run."""
        await self._await_result(request)
        if request.decision is None:  # its tool has paused the other worker's run, and has asked again
            raise undecided(request.fields.subject, request.fields.id)
        text = _explain(request.decision)
        if not request.fields.finished and (may_have_run(request) or not self.setup.pause):
            await request.conclude("unknown" if may_have_run(request) else "not_run")
        return Refusal(f"{text}; {note}" if note else text)

    async def _await_result(self, request: Tracked) -> None:
        """Another worker may be running the call. It gets the client's patience, from its start, to report."""

        def is_running() -> bool:
            return request.fields.result == "unknown" and not request.fields.finished and not request.is_refused

        async def look() -> bool | None:
            await request.refresh()
            return None if is_running() else True

        left = self.session.state.patience - max(time.time() - request.fields.changed_ms / 1000, 0)
        if is_running() and left > 0:
            await wait_for(self.session, topics_of(request.fields.subject, False), look, left)

    async def _end(self, ending: Ending) -> None:
        request, approval = self._request, self._approval
        if approval is None:
            return
        if ending == "crashed" and request and self.call.resumable and self.call.tool in self.setup.retry_after:
            return  # without a result, it is tried again
        await report(
            self.session, approval, "failed" if ending == "crashed" else "unknown" if ending == "paused" else ending
        )
        if ending != "paused":
            self.setup.settled.append(self.call.id)
        elif request and request.question:  # the tool will run from its start again, which needs another approval
            await request.ask_again(request.question)


def _explain(decision: Decision) -> str:
    try:
        dataclasses.replace(decision, approved=False).require()
    except NotApprovedError as error:
        if error.code == "already_started":  # the fix is for programs
            return f"{error.message} ({error.code}); do not repeat this call unless the user asks for that"
        return str(error)
    raise AssertionError("a decision that is not approved has passed")
