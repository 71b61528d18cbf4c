"""An agent's pending requests. See docs/reference/agents.md for their kinds and answers."""

import json
from collections.abc import AsyncGenerator
from dataclasses import dataclass, field
from typing import Any, TypeVar

from ._errors import InputError, RefusedError, UnavailableError
from ._events import log
from ._identity import ulid
from ._proof import Json
from ._seen import SINCE, Seen, downgraded, refuses_hashes
from ._session import Answer, Session
from ._transport import finish

# By protocol: the query for the details, the field that names the subject, and the kinds that can answer.
FORMS = {
    "agora": ("agora.get", "roundId", "vote veto evaluate"),
    "acp": ("acp.get", "proposal_id", "respond escalate resolve"),
    "deliberatic": ("deliberatic.get", "round", "position support challenge evidence relate withdraw done decline resolve confirm review"),
}
MAX_ANSWERS = 8  # to a request that stays pending


@dataclass
class _Request:
    kind: str
    """The action that usually answers it, such as agora.vote."""
    subject: str
    title: str
    sender: str
    deadline_ms: int | None
    call: dict[str, Any] | None
    """The tool call that waits, if it is one."""
    context: Any
    details: Any = field(repr=False)
    """The whole round or proposal."""
    _session: Session = field(repr=False)
    _seen: Seen | None = field(default=None, repr=False)
    _answered: bool = field(default=False, repr=False)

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
        try:
            answer = await self._send(kind, {**body, **fixed})
        except RefusedError as error:
            if error.outcome_unknown:  # a second answer could count too
                raise
            if kind == "deliberatic.position" and error.code == "same_answer":
                reasons = {name: value for name, value in body.items() if name not in ("answer", "facts")}
                return await self._answer("deliberatic.support", reasons | {"target": error.details.get("support")})
            asks = (await self._session.query("agent.inbox", {}))["asks"] or ()
            if any(_revision(ask) == _revision(vars(self)) for ask in asks):
                raise
            return None
        self._answered = True
        return answer

    async def _send(self, kind: str, body: Json) -> Answer[Any]:
        """Signs the hashes too. Only the genesis can show that a node may be right to refuse them."""
        named = self._seen.fields(kind, body) if self._seen else {}
        try:
            return await self._session.act(kind, {**body, **named})
        except RefusedError as error:
            if not named or not refuses_hashes(error) or (await self._session.verifier()).first_version >= SINCE:
                raise
        log.warning("the answer to %r names no call, because a node says that the cluster is below state-machine version 4", self.subject)
        return await self._session.submit(self._session.identity.sign(kind, body, downgraded(ulid())))


class Request(_Request):
    """A pending request, as one node reports it."""

    def answer(self, kind: str | None = None, /, **body: Any) -> Answer[Any] | None:
        """Signs an action about the subject, by default of the request's kind. Returns None if the request has ended or changed."""
        return finish(self._answer(kind, body))


class AsyncRequest(_Request):
    """A pending request, as one node reports it."""

    async def answer(self, kind: str | None = None, /, **body: Any) -> Answer[Any] | None:
        """Signs an action about the subject, by default of the request's kind. Returns None if the request has ended or changed."""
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


async def requests(session: Session, make: type[R], wait: bool) -> AsyncGenerator[R, None]:
    left: set[tuple[Any, ...]] = set()  # revisions that the agent has not answered
    answers: dict[tuple[Any, ...], int] = {}
    poll: dict[str, Any] = {}
    while True:
        try:
            inbox = await session.query("agent.inbox", poll)
            asks = {_revision(ask): ask for ask in inbox["asks"] or () if _protocol(ask["kind"])}
            left &= asks.keys()
            answers = {revision[:3]: answers.get(revision[:3], 0) for revision in asks}
            fresh = [revision for revision in asks if revision not in left and answers[revision[:3]] < MAX_ANSWERS]
            poll = {} if fresh else {"wait_ms": 5000, "version": inbox["version"]}
            if not fresh and not wait:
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
        yield request
        answers[revision[:3]] += request._answered
        if not request._answered:
            left.add(revision)
