"""An agent's pending requests. See docs/reference/agents.md for their kinds and answers."""

from __future__ import annotations

import asyncio
import concurrent.futures
import json
import time
from collections.abc import AsyncGenerator, Collection
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, TypeVar, overload

from ._errors import InputError, RefusedError, UnavailableError
from ._events import log
from ._proof import Json
from ._seen import Seen
from ._session import POLL_MS, Answer, Session
from ._transport import finish
from ._typing import Unpack

if TYPE_CHECKING:
    from .types import _AnswerFields

    Work = concurrent.futures.Future[Any] | asyncio.Future[Any]

# By protocol: the query for the details, the field that names the subject, and the kinds that can answer.
FORMS = {
    "agora": ("agora.get", "roundId", "vote veto evaluate"),
    "acp": ("acp.get", "proposal_id", "respond escalate resolve"),
    "deliberatic": ("deliberatic.get", "round", "position support challenge evidence relate withdraw done decline resolve confirm review"),
}
MAX_ANSWERS = 8  # to a request that stays pending
BUSY_POLL_MS = 500  # the end of a worker does not end a long poll


@dataclass
class _Request:
    kind: str
    """The action that usually answers it, such as agora.vote."""
    subject: str
    title: str
    sender: str
    deadline_ms: int | None
    """When the request ends, in milliseconds since 1970."""
    call: dict[str, Any] | None
    """The tool call that waits, if it is one."""
    context: Any
    details: Any = field(repr=False)
    """The whole round or proposal."""
    _session: Session = field(repr=False)
    _seen: Seen | None = field(default=None, repr=False)
    _answered: bool = field(default=False, repr=False)
    _work: Work | None = field(default=None, repr=False)
    missed: RefusedError | None = None
    """Why `answer` has returned None: the refusal of an answer that came after the request had ended or changed."""

    def time_left(self) -> float | None:
        """Seconds until the deadline by this machine's clock, 0 after it, and None if there is no deadline."""
        return max(0.0, self.deadline_ms / 1000 - time.time()) if self.deadline_ms else None

    def handled_by(self, work: Work) -> None:
        """Lets the loop go on while a future or task answers. Until that ends, nothing about the subject is yielded.

        Call it before the loop's next iteration. An exception of the work is logged.
        """
        self._work = work
        work.add_done_callback(self._log_failure)

    def _log_failure(self, work: Work) -> None:
        if not work.cancelled() and (error := work.exception()):
            log.error("the handler of %s for %r has failed", self.kind, self.subject, exc_info=error)

    async def _answer(self, kind: str | None, body: Json) -> Answer[Any] | None:
        kind = kind or self.kind
        protocol = self.kind.partition(".")[0]
        if _protocol(kind) != protocol:
            raise InputError(
                "not_asked", f"{kind} does not answer a request for {self.kind}", f"use one of {FORMS[protocol][2]} of {protocol}"
            )
        fixed = {FORMS[protocol][1]: self.subject}
        if kind == "deliberatic.confirm":  # bound to the outcome that the agent has seen
            fixed |= {name: self.context[name] for name in ("winner", "outcome_hash") if name in self.context}
        hashes = self._seen.fields(kind, {**body, **fixed}) if self._seen else {}
        try:
            answer = await self._session.act(kind, {**body, **fixed, **hashes})
        except RefusedError as error:
            if error.outcome_unknown:  # a second answer could count too
                raise
            if kind == "deliberatic.position" and error.code == "same_answer":
                reasons = {name: value for name, value in body.items() if name not in ("answer", "facts")}
                return await self._answer("deliberatic.support", reasons | {"target": error.details.get("support")})
            asks = (await self._session.query("agent.inbox", {}))["asks"] or ()
            if any(_revision(ask) == _revision(vars(self)) for ask in asks):
                raise
            self.missed = error
            log.warning("the answer to %r does not count, as the request has ended or changed: %s", self.subject, error.message)
            return None
        self._answered, self.missed = True, None
        return answer


class Request(_Request):
    """A pending request, as one node reports it."""

    @overload
    def answer(self, kind: None = None, /, **body: Unpack[_AnswerFields]) -> Answer[Any] | None: ...

    @overload
    def answer(self, kind: str, /, **body: Unpack[_AnswerFields]) -> Answer[Any] | None: ...

    def answer(self, kind: str | None = None, /, **body: Any) -> Answer[Any] | None:
        """Signs an action about the subject, by default of the request's kind.

        If the request has ended or changed, it logs a warning, sets `missed` and returns None.
        """
        return finish(self._answer(kind, body))


class AsyncRequest(_Request):
    """A pending request, as one node reports it."""

    @overload
    async def answer(self, kind: None = None, /, **body: Unpack[_AnswerFields]) -> Answer[Any] | None: ...

    @overload
    async def answer(self, kind: str, /, **body: Unpack[_AnswerFields]) -> Answer[Any] | None: ...

    async def answer(self, kind: str | None = None, /, **body: Any) -> Answer[Any] | None:
        """Signs an action about the subject, by default of the request's kind.

        If the request has ended or changed, it logs a warning, sets `missed` and returns None.
        """
        return await self._answer(kind, body)


R = TypeVar("R", bound=_Request)


def _protocol(kind: str) -> str | None:
    """A node has no say in which kinds may be signed."""
    protocol, _, name = kind.partition(".")
    return protocol if protocol in FORMS and name in FORMS[protocol][2].split() else None


def _revision(ask: Json) -> tuple[Any, ...]:
    """Changes when a request is worth another look. Only a Deliberatic round changes what it asks."""
    context = json.dumps(ask.get("context"), sort_keys=True) if ask["kind"].startswith("deliberatic.") else ""
    return ask["kind"], ask["subject"], ask.get("deadline_ms"), context


class _Progress:
    """What an inbox loop remembers of the requests that it has yielded."""

    def __init__(self) -> None:
        self._left: set[tuple[Any, ...]] = set()  # revisions that the agent has not answered
        self._answers: dict[tuple[Any, ...], int] = {}
        self._busy: dict[str, tuple[_Request, tuple[Any, ...]]] = {}  # by subject, with the revision

    def begin(self, request: _Request, revision: tuple[Any, ...]) -> None:
        self._busy[request.subject] = request, revision

    def settle(self) -> None:
        """Notes the requests whose handling has ended. Only a later read of the inbox shows their answers."""
        for request, revision in list(self._busy.values()):
            if request._work and not request._work.done():
                continue
            del self._busy[request.subject]
            self._answers[revision[:3]] = self._answers.get(revision[:3], 0) + request._answered
            if not request._answered:
                self._left.add(revision)

    def fresh(self, pending: Collection[tuple[Any, ...]]) -> list[tuple[Any, ...]]:
        """The revisions that are due. It forgets those that are no longer pending."""
        self._left.intersection_update(pending)
        self._answers = {revision[:3]: self._answers.get(revision[:3], 0) for revision in pending}
        due = [revision for revision in pending if revision not in self._left and revision[1] not in self._busy]
        return [revision for revision in due if self._answers[revision[:3]] < MAX_ANSWERS]

    @property
    def busy(self) -> bool:
        return bool(self._busy)


async def requests(session: Session, make: type[R], wait: bool) -> AsyncGenerator[R, None]:
    progress = _Progress()
    version = None  # of an inbox that had nothing to yield
    while True:
        wait_ms = BUSY_POLL_MS if progress.busy else POLL_MS
        poll: Json = {} if version is None else {"wait_ms": wait_ms, "version": version}
        progress.settle()
        try:
            inbox = await session.query("agent.inbox", poll)
            asks = {_revision(ask): ask for ask in inbox["asks"] or () if _protocol(ask["kind"])}
            fresh = progress.fresh(asks)
            version = None if fresh else inbox["version"]
            if not fresh and not wait and not progress.busy:
                return
            if not fresh:
                continue
            revision = min(fresh, key=lambda revision: revision[0] != "agora.veto")  # the agent's own vote could end the round
            ask = asks[revision]
            query, subject, _ = FORMS[ask["kind"].partition(".")[0]]
            details = await session.query(query, {subject: ask["subject"]})
        except (UnavailableError, RefusedError) as error:
            if not wait or not session.state.reached or isinstance(error, RefusedError) and error.code != "over_quota":
                raise
            log.warning("the inbox cannot be read, and will be tried again: %s", error)
            await session.transport.sleep(1)
            continue
        seen = Seen(ask, details)
        shown = ask.get("from", ""), ask.get("deadline_ms"), seen.call, seen.context
        request = make(ask["kind"], ask["subject"], ask["title"], *shown, details, session, seen)
        progress.begin(request, revision)
        yield request
