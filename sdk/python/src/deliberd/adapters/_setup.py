"""An adapter's rules and options, and what it does about requests outside a tool call."""

from __future__ import annotations

import copy
import time
from collections import deque
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from typing import Any

from .._arguments import Call
from .._client import AsyncClient, Client
from .._decision import Decision
from .._errors import DeliberdError, InputError
from .._events import log
from .._record import Record, load
from .._request import Tracked
from .._rule import Policy, Rule, Seconds, seconds, terms_of
from .._session import Session

REMEMBERED = 4096  # settled requests; forgetting one costs a query

ruled: set[str] = set()
"""The tools that have a rule in this process. Several Approvals can serve one conversation."""


class Adapter:
    """The constructor of each framework's `Approvals`."""

    def __init__(
        self,
        client: Client | AsyncClient,
        rules: Mapping[str, Rule] | Mapping[str, Policy],
        *,
        pause: bool = False,
        context: Callable[[Call], Any] | None = None,
        thread: Callable[[Call], str | None] | None = None,
        retry_after: Mapping[str, Seconds] | None = None,
    ) -> None:
        """
        Args:
            rules: By tool name, a rule, or a function that returns the rule of a call, or None if it needs no approval.
            context: Returns what decides a call's effect besides its arguments. The approvers see it as $context.
            thread: Returns the name of a call's conversation, in place of the framework's.
            retry_after: By the name of an idempotent tool, the time after which a call without a result runs again.
        """
        self._setup = Setup(client, rules, pause, context, thread, retry_after)


class Setup:
    def __init__(
        self,
        client: Client | AsyncClient,
        rules: Mapping[str, Policy],
        pause: bool,
        context: Callable[[Call], Any] | None,
        thread: Callable[[Call], str | None] | None,
        retry_after: Mapping[str, Seconds] | None,
    ) -> None:
        self.blocking, self.concurrent = client._blocking, client._concurrent
        self.rules = {name: _checked(name, rule) for name, rule in rules.items()}
        ruled.update(self.rules)
        self.pause, self.context, self.thread = pause, context, thread
        if not all(option is None or callable(option) for option in (context, thread)):
            fix = "give a function such as lambda call: call.context.customer"
            raise InputError("bad_setup", "context and thread are functions of a call", fix)
        retry_after = {} if retry_after is None else retry_after
        if not isinstance(retry_after, Mapping) or retry_after.keys() - self.rules.keys():
            fix = 'name tools that have a rule, as in retry_after={"pay": 60}'
            raise InputError("bad_setup", "retry_after does not map guarded tools to times", fix)
        self.retry_after = {name: seconds("retry_after", delay) for name, delay in retry_after.items()}
        self.settled: deque[str] = deque(maxlen=REMEMBERED)
        """The ids of calls that this process has seen to their end, which `abandon` need not look up."""

    def check_names(self, tools: Iterable[str]) -> None:
        """Refuses a rule that matches no tool, because the tool that it was meant for would run unasked."""
        names = set(tools)
        if unmatched := self.rules.keys() - names:
            message = f"the rule for {min(map(repr, unmatched))} matches no tool that can be guarded"
            raise InputError("bad_rule", message, f"name one of: {', '.join(sorted(names))}")

    def retry_in(self, request: Tracked) -> float | None:
        """The seconds until a call without a result may be started again, or None if it will not be."""
        fields, delay = request.fields, self.retry_after.get(request.record.call["tool"])
        if delay is None or fields.result != "unknown" or fields.finished or request.is_refused:
            return None
        return max(fields.changed_ms / 1000 + delay - time.time(), 0)

    async def abandon(self, session: Session, request_id: str) -> Tracked | None:
        """Closes the request of a call that the conversation has left behind. A failure does not stop the run."""
        try:
            request = await find(session, request_id)
            if request and request.fields.unused:
                await request.withdraw("the conversation has gone on without this call")
            if request and not request.fields.finished:
                await request.finish("unknown" if may_have_run(request) else "not_run")
        except DeliberdError as error:
            log.warning("the abandoned request %r cannot be withdrawn: %s", request_id, error)
            return None
        self.settled.append(request_id)
        return request

    async def abandon_unsettled(self, session: Session, request_ids: Iterable[str]) -> None:
        for request_id in request_ids:
            if request_id not in self.settled:
                await self.abandon(session, request_id)


class _Unjudged(Tracked):
    """A request whose rule is not known yet. It permits nothing, so it needs no approver's keys."""

    def _approval(self, record: Record) -> Decision:
        assert record.ending
        return replace(record.ending.decision(None), approved=False)


async def find(session: Session, request_id: str) -> Tracked | None:
    record = await load(session, request_id)
    return _Unjudged(session, record, None) if record else None


def may_have_run(request: Tracked) -> bool:
    return request.fields.result not in (None, "not_run") or request.fields.status == "unknown"


def _checked(name: str, rule: Policy) -> Policy:
    if callable(rule):
        return rule
    if not isinstance(rule, Mapping):
        fix = 'give a rule such as {"approvers": ["ada"]}, or a function that returns one'
        raise InputError("bad_rule", f"the rule for {name} is neither a mapping nor a function", fix)
    terms_of(rule, "")
    return copy.deepcopy(rule)
