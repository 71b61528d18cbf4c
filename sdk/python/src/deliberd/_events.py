"""The event stream."""

import json
import logging
import math
import time
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing
from dataclasses import dataclass
from typing import Any

import httpx

from ._errors import DeliberdError, ProofError, UnavailableError, reading
from ._session import MAX_RESPONSE, OF_ONE_NODE, SILENCE, Session, backoff, read_json, refusal, unreachable

log = logging.getLogger("deliberd")


@dataclass(frozen=True)
class Event:
    """An attested event, as one node reports it. `Client.prove(event.index)` verifies it."""

    index: int
    type: str
    subject: str
    stamp_ms: int
    data: Any


async def follow(
    session: Session, since: int | None, subject: str | None, mine: bool, limit: float = math.inf
) -> AsyncGenerator[Event, None]:
    """Once it has connected, it resumes through any outage, for `limit` seconds."""
    filters = ({"subject": subject} if subject else {}) | ({"for": "me"} if mine else {})
    deadline, failures, connected = time.monotonic() + limit, 0, False
    patience = time.monotonic() + session.state.patience + SILENCE
    while time.monotonic() < deadline:
        position = session.state.position
        try:
            await session.query("node.status", {})  # passes over frozen nodes, which a quiet stream would not show
            position = session.state.position
            params = filters | ({} if since is None else {"since": str(since)})
            async with aclosing(messages(session, session.node(position), params, limit)) as stream:
                async for index, event in stream:
                    connected = True
                    if since is None or index > since:
                        failures, since = 0, index
                        if event:
                            yield event
        except DeliberdError as error:
            if not session.state.reached:
                raise
            failures += 1
            passing = isinstance(error, UnavailableError | ProofError) or error.code in ("token_expired", *OF_ONE_NODE)
            if not passing and failures >= len(session.nodes) or not connected and time.monotonic() > patience:
                raise
            if failures == 2 * len(session.nodes):
                log.warning("the event stream is interrupted, and will resume: %s", error)
            session.leave(position)
            await session.transport.sleep(backoff(failures, len(session.nodes)))


async def messages(
    session: Session, node: str, params: dict[str, str], limit: float, **extensions: Any
) -> AsyncGenerator[tuple[int, Event | None], None]:
    """Reads one connection, with these extensions of httpx. A heartbeat has a position and no event."""
    deadline = time.monotonic() + limit
    options = {"params": params, "headers": session.authorization(), "timeout": httpx.Timeout(min(SILENCE, limit), connect=5)}
    try:
        async with session.transport.open("GET", f"{node}/events", extensions=extensions, **options) as (status, body):
            if status != 200:
                raise refusal(node, (await read_json(node, status, body)).get("error"))
            async for fields in _blocks(body, deadline):
                with reading("an event"):
                    data = json.loads(fields.get(b"data", b"null"))
                    if fields.get(b"event") == b"cut":
                        raise refusal(node, data)
                    event = data and Event(int(data["index"]), data["type"], data["subject"], data["stamp_ms"], data.get("data"))
                    index = event.index if event else int(fields.get(b"id", b"-1"))
                if index >= 0:
                    yield index, event
    except httpx.HTTPError as error:
        raise unreachable(node, error) from error
    raise UnavailableError("unreachable", f"the event stream of {node} has ended", "connect again")


async def _blocks(body: AsyncIterator[bytes], deadline: float) -> AsyncIterator[dict[bytes, bytes]]:
    """Splits server-sent events as the nodes write them: LF line ends, and one data line a message."""
    rest = b""
    async for chunk in body:
        *blocks, rest = (rest + chunk).split(b"\n\n")
        for block in blocks:
            yield {name: value for name, _, value in (line.partition(b": ") for line in block.split(b"\n"))}
        if len(rest) > MAX_RESPONSE or time.monotonic() > deadline:
            return
