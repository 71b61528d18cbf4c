"""Proves one event among those of a subject, at a cost that no node can raise without bound."""

from __future__ import annotations

import itertools
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ._errors import DeliberdError, RefusedError, reading
from ._proof import Verified
from ._session import Session

SEARCH_TIME = 5  # seconds for which one node's events are searched
SLOW = 1  # seconds for a proof, after which the next node is used


@dataclass(frozen=True)
class Sought:
    type: str
    subject: str
    stamp_ms: int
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
        with suppress(DeliberdError):
            if chosen := await _choose(session, node, sought):
                return chosen
        session.state.failed[node] = time.monotonic()
    return None


async def _choose(session: Session, node: str, sought: Sought) -> Verified | None:
    """Goes through the events that have the timestamp. This also reaches archived ones."""
    selector = sought.selector | ({"call_sha256": sought.call_sha256} if sought.call_sha256 else {})
    verifier = await session.verifier()
    deadline, last = time.monotonic() + SEARCH_TIME, -1
    for skip in itertools.count():
        found = verifier.verify(await session.ask(node, "node.proof", selector | {"skip": skip}, 3))
        if sought.is_shown_by(found):
            return found
        event = found.event
        if not event or event["index"] <= last or event["stamp_ms"] != sought.stamp_ms or time.monotonic() > deadline:
            break
        last = event["index"]
    return None
