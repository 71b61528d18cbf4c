"""The queue of a program's requests that are decided and not finished. It delivers each at least once."""

from __future__ import annotations

import time
from collections.abc import AsyncGenerator, Awaitable, Callable, Collection
from contextlib import aclosing, suppress
from typing import TypeVar

from ._ask import attested_record
from ._errors import DeliberdError, InputError, ProofError, RefusedError, UnavailableError
from ._events import log
from ._listing import FaultyList, Listing
from ._record import Fields, prove_newest, read_claims
from ._request import Tracked
from ._rule import Policy, Seconds, check_policy, seconds
from ._session import Session
from ._watch import Topic, subscribe

H = TypeVar("H")

TOPICS: list[Topic] = [("agora.resolved", None), ("gate.used", None)]
REFUSED = ("rejected", "vetoed", "timed-out", "withdrawn")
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
        self.has_read = False
        self.foreign: set[str] = set()
        """The addresses at which something else than a node has responded. If that is all, they are misconfigured."""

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
                    if not wait or not self.has_read and self.foreign >= set(self.session.nodes):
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
            try:
                async with aclosing(self._deliver(Listing(self.session, node, self.tools), seen)) as requests:
                    async for request in requests:
                        yield request
                read, self.has_read = read + 1, True
            except FaultyList as fault:  # later passes ask it last
                self.session.state.failed[node] = time.monotonic()
                if "not a deliberd node" in str(fault.__cause__):
                    self.foreign.add(node)
            if read == self.session.witnesses:
                break
        if not read:  # the usual retries show why
            await self.session.query("gate.requests", {"tools": self.tools})
            raise UnavailableError("unavailable", "no node has listed the decided requests", "check them with `deliberd status`")
        self.due = {name: due for name, due in self.due.items() if name in seen}

    async def _deliver(self, listing: Listing, seen: set[tuple[str, str]]) -> AsyncGenerator[Tracked, None]:
        async with aclosing(listing.rows()) as rows:
            async for row in rows:
                name = row.id, row.call_sha256
                is_due = name not in seen and self.due.get(name, 0) <= time.monotonic()
                seen.add(name)
                if is_due and (request := await self._get(row, listing)):
                    yield request
                    listing.note_delivered()

    async def _get(self, row: Fields, listing: Listing) -> Tracked | None:
        """Reads a listed request again, because another worker may have finished it while this one was busy."""
        try:
            request = await self._read(row)
        except (UnavailableError, FaultyList):
            raise
        except Exception as error:  # noqa: BLE001 - one request, or a policy that fails for it, must not hide the others
            await self._pass_over(row, error)
            return None
        if request is None:
            self.due.pop((row.id, row.call_sha256), None)
            listing.note_stale()
        elif isinstance(request.shortfall, ProofError):
            log.warning("the approval of the request %r does not meet its rule: %s", row.id, request.shortfall.message)
        return request

    async def _read(self, row: Fields) -> Tracked | None:
        """None if the row is not in the queue. That usually needs no proof."""

        def is_queued(fields: Fields | None) -> bool:
            if fields is None or fields.finished or fields.status == "pending":
                return False
            return fields.call_sha256 == row.call_sha256

        claims = await read_claims(self.session, row.id)
        if not any(claims):
            raise FaultyList
        record = await prove_newest(self.session, row.id, claims) if any(map(is_queued, claims)) else None
        if record is None or not is_queued(record.fields) or record.call["tool"] not in self.tools:
            return None
        return Tracked(self.session, record, self.policy)

    async def _pass_over(self, row: Fields, error: Exception) -> None:
        with suppress(DeliberdError):
            if isinstance(error, DeliberdError) and row.status in REFUSED and await self._finish_erased(row):
                log.warning("the request %r is finished, because it was refused and its call is erased", row.id)
                return
        advice = "if its call is erased, report its result with gate.finish"
        unexpected = None if isinstance(error, DeliberdError) else error
        log.error("the request %r is passed over: %s; %s", row.id, error, advice, exc_info=unexpected)
        self.due[row.id, row.call_sha256] = time.monotonic() + self.every

    async def _finish_erased(self, row: Fields) -> bool:
        """An erased round has no proofs. The refusal of a report on no call changes nothing, and proves the record."""
        refusal = await _refusal(self.session.query("agora.get", {"roundId": row.subject}))
        if not refusal or refusal.code != "erased":
            return False
        report = {"id": row.id, "call_sha256": "0" * 64, "result": "not_run", "unstarted": True}
        refusal = await _refusal(self.session.act("gate.finish", report, verify=True))
        fields = attested_record(refusal) if refusal else None
        if not fields or fields.status not in REFUSED or fields.subject != row.subject:
            return False
        await self.session.act("gate.finish", report | {"call_sha256": fields.call_sha256}, verify=True)
        return True

    async def _move_on(self, request: Tracked) -> None:
        """The program has seen the request, so a refused one is done with. A voided one may have run, so it stays."""
        if request.is_refused and not request.fields.result:
            try:
                await request.finish("not_run")
            except DeliberdError as error:
                if error.code not in ("other_call", "already_started", "already_reported"):  # by another process
                    log.warning("the request %r cannot be finished, and will come again: %s", request.fields.id, error)
        name = request.fields.id, request.fields.call_sha256
        if request.fields.finished:
            self.due.pop(name, None)
        else:
            self.due[name] = time.monotonic() + self.every


async def _refusal(call: Awaitable[object]) -> RefusedError | None:
    try:
        await call
    except RefusedError as error:
        return error
    return None
