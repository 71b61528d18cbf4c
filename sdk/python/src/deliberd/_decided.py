"""The queue of a program's requests that are decided and not finished. It delivers each at least once."""

from __future__ import annotations

import time
from collections.abc import AsyncGenerator, Callable, Collection
from contextlib import aclosing, suppress
from typing import Any, TypeVar

from ._errors import DeliberdError, InputError, ProofError, RefusedError, UnavailableError, reading
from ._events import log
from ._record import Fields, check_id
from ._request import Tracked
from ._rule import Policy, Seconds, check_policy, seconds
from ._session import Session
from ._watch import Topic, subscribe

H = TypeVar("H")

TOPICS: list[Topic] = [("agora.resolved", None), ("gate.used", None)]
LIST_TIME = 5  # seconds within which a node must return a page
MAX_IDLE_PAGES = 100  # in a row without a new request; a node passes over 10,000 pending ones for each
SHORTEST_PASS = 0.05  # seconds; limits what invented events cost


class Queue:
    """Raises InputError for options that cannot be used."""

    def __init__(self, session: Session, tools: str | Collection[str], policy: Policy | None, every: Seconds) -> None:
        self.session, self.policy, self.every = session, check_policy(policy), seconds("every", every)
        self.tools = [tools] if isinstance(tools, str) else list(tools) if isinstance(tools, Collection) else []
        if not 1 <= len(self.tools) <= 256 or not all(isinstance(tool, str) and tool for tool in self.tools):
            raise InputError("malformed", "the tools are not 1 to 256 names", 'give a name such as "refund", or a list of names')
        self.due: dict[tuple[str, str], float] = {}
        """When each delivered request is to be delivered again, by its id and the hash of its call."""

    async def handles(self, wrap: Callable[[Tracked], H], wait: bool) -> AsyncGenerator[H, None]:
        with subscribe(self.session, TOPICS) as waiter:
            while True:
                began = time.monotonic()
                try:
                    async with aclosing(self._pass()) as requests:
                        async for request in requests:
                            yield wrap(request)
                            await self._move_on(request)
                except (UnavailableError, ProofError) as error:
                    if not wait or not self.session.state.reached:
                        raise
                    log.warning("the decided requests cannot be read, and will be read again: %s", error)
                    await self.session.transport.sleep(1)
                    continue
                if not wait:
                    return
                now = time.monotonic()
                await waiter.sleep(min(self.due.values(), default=now + self.every) - now)
                await self.session.transport.sleep(max(began + SHORTEST_PASS - time.monotonic(), 0))

    async def _pass(self) -> AsyncGenerator[Tracked, None]:
        """Delivers what is due, from the lists of more nodes than may be Byzantine."""
        seen, read = set[tuple[str, str]](), 0
        for node in self.session.by_reliability():
            with suppress(_FaultyList):
                async with aclosing(self._list(node)) as listed:
                    async for fields in listed:
                        if (name := (fields.id, fields.call_sha256)) not in seen:
                            seen.add(name)
                            if self.due.get(name, 0) <= time.monotonic() and (request := await self._get(name)):
                                yield request
                read += 1
            if read == self.session.witnesses:
                break
        if not read:  # the usual retries show why
            await self.session.query("gate.requests", {"tools": self.tools})
            raise UnavailableError("unavailable", "no node has listed the decided requests", "check them with `deliberd status`")
        self.due = {name: due for name, due in self.due.items() if name in seen}

    async def _list(self, node: str) -> AsyncGenerator[Fields, None]:
        """Ends with _FaultyList for a node that fails, or whose pages would never end."""
        params: dict[str, Any] = {"tools": self.tools}
        ids, idle = set[str](), 0
        while idle < MAX_IDLE_PAGES:
            try:
                page = await self.session.ask(node, "gate.requests", params, LIST_TIME)
                with reading("the list of requests"):
                    rows, after = [Fields.read(row) for row in page["requests"]], page.get("next")
                    new = {check_id(row.id) for row in rows} - ids
            except DeliberdError as error:
                raise _FaultyList from error
            ids, idle, params = ids | new, 0 if new else idle + 1, params | {"after": after}
            for row in rows:
                yield row
            if not after:
                return
        raise _FaultyList

    async def _get(self, name: tuple[str, str]) -> Tracked | None:
        """Reads a listed request again, because another worker may have finished it while this one was busy."""
        try:
            request = await Tracked.get(self.session, name[0], self.policy)
        except UnavailableError:
            raise
        except Exception as error:  # one request, or a policy that fails for it, must not hide the others
            if isinstance(error, RefusedError) and error.code == "not_found" and error.details.get("id") == name[0]:
                raise _FaultyList from error
            log.error("the request %r is passed over: %s", name[0], error, exc_info=not isinstance(error, DeliberdError))
            self.due[name] = time.monotonic() + self.every
            return None
        fields = request.fields
        if fields.call_sha256 != name[1] or fields.finished or request.decision is None or request.record.call["tool"] not in self.tools:
            self.due.pop(name, None)
            return None
        if request.shortfall:
            log.warning("the approval of the request %r does not meet its rule: %s", fields.id, request.shortfall.message)
        return request

    async def _move_on(self, request: Tracked) -> None:
        """The program has seen the request, so one that can never run is done with."""
        if request.is_refused and not request.fields.finished:
            try:
                await request.finish("unknown" if request.fields.status == "unknown" else "not_run")
            except DeliberdError as error:
                if error.code != "other_call":  # it has been asked again
                    log.warning("the request %r cannot be finished, and will come again: %s", request.fields.id, error)
        name = request.fields.id, request.fields.call_sha256
        if request.fields.finished:
            self.due.pop(name, None)
        else:
            self.due[name] = time.monotonic() + self.every


class _FaultyList(Exception):
    """A node's list cannot be read, or has a request that does not exist."""
