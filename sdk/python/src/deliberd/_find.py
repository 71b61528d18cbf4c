"""Proves one event among those of a subject, at a cost that no node can raise without bound."""

from __future__ import annotations

import itertools
import time
from collections.abc import Callable
from contextlib import aclosing, suppress
from dataclasses import dataclass
from typing import Any

from ._errors import DeliberdError, RefusedError, reading
from ._events import messages
from ._proof import Json, Verified
from ._session import Session

SEARCH_TIME = 5  # seconds for which one node's events are searched
SLOW = 1  # seconds for a proof, after which the next node is used


@dataclass(frozen=True)
class Sought:
    type: str
    subject: str
    stamp_ms: int
    since: int
    """An index of the log before the event."""
    fits: Callable[[Any], bool]
    """Whether this is the data of the event."""
    call_sha256: str | None = None

    @property
    def selector(self) -> dict[str, Any]:
        return {"type": self.type, "subject": self.subject, "since_ms": self.stamp_ms}

    def is_shown_by(self, verified: Verified) -> bool:
        event = verified.event or {}
        with reading("an event"):
            return (event.get("type"), event.get("subject")) == (self.type, self.subject) and self.fits(event["data"])


async def find(session: Session, sought: Sought) -> Verified | None:
    """The timestamp usually names the event. If it names another, each node gets one turn to choose among them."""
    position, began = session.state.position, time.monotonic()
    try:
        found = await session.prove(sought.selector)
    except RefusedError:  # the timestamp is false
        return None
    if time.monotonic() - began > SLOW:
        session.leave(position)
    if sought.is_shown_by(found):
        return found
    for node in session.by_reliability():
        with suppress(DeliberdError, TimeoutError):
            if chosen := await _choose(session, node, sought):
                return chosen
        session.state.failed[node] = time.monotonic()
    return None


async def _choose(session: Session, node: str, sought: Sought) -> Verified | None:
    """Goes through the events that have the timestamp. This also reaches archived ones."""
    selector = sought.selector | ({"call_sha256": sought.call_sha256} if sought.call_sha256 else {})
    deadline, last = time.monotonic() + SEARCH_TIME, -1
    for skip in itertools.count():
        try:
            found = await _prove_at(session, node, selector | {"skip": skip})
        except RefusedError as error:
            if skip or error.code != "malformed":
                raise
            return await _search(session, node, sought)
        if sought.is_shown_by(found):
            return found
        event = found.event
        if not event or event["index"] <= last or event["stamp_ms"] != sought.stamp_ms or time.monotonic() > deadline:
            break
        last = event["index"]
    return None


async def _search(session: Session, node: str, sought: Sought) -> Verified | None:
    """Nodes of release 0.4.0 cannot choose among events, so this reads their stream, which lacks the archived ones."""

    async def first_index() -> int | None:
        params = {"subject": sought.subject, "since": str(sought.since)}
        async with aclosing(messages(session, node, params, SEARCH_TIME)) as stream:
            async for index, event in stream:
                with reading("an event"):
                    if event and event.type == sought.type and sought.fits(event.data):
                        return index
        return None

    index = await session.transport.within(SEARCH_TIME, first_index())
    found = None if index is None else await _prove_at(session, node, {"leaf": index})
    return found if found and sought.is_shown_by(found) else None


async def _prove_at(session: Session, node: str, selector: Json) -> Verified:
    verifier = await session.verifier()
    return verifier.verify(await session.ask(node, "node.proof", selector, 3))
