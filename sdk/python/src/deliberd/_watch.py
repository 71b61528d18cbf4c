"""One event stream for all of a client's waits.

An event only tells a waiter to look again, so an invented event costs a query. A hidden one arrives when the stream
moves to the next node, where it continues from the last position that this node itself has reported.
"""

from __future__ import annotations

import itertools
import math
import os
import socket
import threading
import time
from collections.abc import Awaitable, Callable, Collection, Iterator
from contextlib import aclosing, contextmanager, suppress
from typing import Any, TypeVar

from ._errors import DeliberdError, UnavailableError, reading
from ._events import Event, log, messages
from ._session import Session, State, backoff
from ._signal import Signal
from ._transport import Blocking, finish

T = TypeVar("T")

TURN = 30.0  # seconds for which the stream stays at one node
PROBE_TIME = 2  # seconds within which a node must report its status

Topic = tuple[str, str | None]
"""The type of an event, and its subject or None for any."""


class Waiter:
    def __init__(self, watcher: Watcher, signal: Signal) -> None:
        self.watcher, self.signal = watcher, signal

    async def sleep(self, seconds: float) -> None:
        """Returns early if one of its events may have happened since it last returned, or since it has subscribed."""
        self.watcher.start()
        await self.signal.wait(seconds)


class Watcher:
    """The waiters of one client in one process, in any thread or event loop."""

    def __init__(self, state: State) -> None:
        self._state, self._lock = state, threading.Lock()
        self._waiters: dict[Topic, set[Waiter]] = {}
        self._stream: _Stream | None = None

    def add(self, waiter: Waiter, topics: Collection[Topic]) -> None:
        with self._lock:
            for topic in topics:
                self._waiters.setdefault(topic, set()).add(waiter)

    def remove(self, waiter: Waiter, topics: Collection[Topic]) -> None:
        # The garbage collector can close an abandoned loop while this thread has the lock.
        if not self._lock.acquire(timeout=0.1):
            threading.Thread(target=self.remove, args=(waiter, topics), daemon=True).start()
            return
        try:
            for topic in topics:
                self._waiters[topic].discard(waiter)
                if not self._waiters[topic]:
                    del self._waiters[topic]
            if self._stream and not self._waiters:
                self._stream.stop()
                self._stream = None
        finally:
            self._lock.release()

    def start(self) -> None:
        with self._lock:
            if not self._stream:
                stream = _Stream(self._state, self._wake)
                threading.Thread(target=stream.run, name="deliberd-events", daemon=True).start()
                self._stream = stream

    def _wake(self, event: Event | None) -> None:
        """Without an event, it wakes everybody."""
        with self._lock:
            topics = [(event.type, event.subject), (event.type, None)] if event else self._waiters
            woken = {waiter for topic in topics for waiter in self._waiters.get(topic, ())}
        for waiter in woken:
            waiter.signal.set()


class _Stream:
    """Reads the nodes' events in turn, on a thread of its own, until it is stopped."""

    def __init__(self, state: State, wake: Callable[[Event | None], None]) -> None:
        self._state, self._wake, self._stopped = state, wake, threading.Event()
        self._cursors: dict[str, int] = {}
        self._socket: socket.socket | None = None

    def stop(self) -> None:
        self._stopped.set()
        self._hang_up()

    def run(self) -> None:
        for node in self._state.settings.nodes:
            with suppress(DeliberdError), self._session() as session:
                self._cursors[node] = finish(_end_of_log(session, node))
        self._wake(None)  # for what has happened before these positions
        nodes, failures = self._state.settings.nodes, 0
        for position in itertools.count(self._state.position):
            if self._stopped.is_set():
                return
            failures = 0 if self._take_turn(nodes[position % len(nodes)]) else failures + 1
            if failures and failures % len(nodes) == 0:  # without any stream, the waiters have to poll
                self._stopped.wait(backoff(failures, len(nodes)))
                self._wake(None)
            elif not failures and self._state.doubt:
                self._state.doubt = False
                self._wake(None)

    def _take_turn(self, node: str) -> bool:
        """Reports whether the node has served the whole turn."""
        try:
            with self._session() as session:
                end = finish(_end_of_log(session, node))  # passes over frozen nodes, which a quiet stream would not show
            if node not in self._cursors:
                self._cursors[node] = end
                self._wake(None)
            with self._session() as session:
                finish(session.transport.within(TURN, self._read(session, node)))
        except TimeoutError:
            return True
        except Exception as error:  # noqa: BLE001 - the waiters depend on this thread, and get lasting errors from their queries
            log.debug("the event stream of %s is interrupted: %s", node, error)
            if isinstance(error, DeliberdError) and error.code == "beyond_log":
                self._cursors.pop(node, None)
        return False

    async def _read(self, session: Session, node: str) -> None:
        params = {"for": "me", "since": str(self._cursors[node])}
        async with aclosing(messages(session, node, params, math.inf, trace=self._trace)) as stream:
            async for index, event in stream:
                if event:
                    self._wake(event)
                self._cursors[node] = index

    @contextmanager
    def _session(self) -> Iterator[Session]:
        """A connection of its own, so that hanging up disturbs no other call."""
        session = Session(self._state, Blocking(lambda: self._state.settings.cacert))
        try:
            yield session
        finally:
            self._hang_up()
            finish(session.transport.close())

    def _trace(self, step: str, info: dict[str, Any]) -> None:
        """httpx shows the socket only here, and only its shutdown interrupts a blocking read."""
        if step.endswith(("connect_tcp.complete", "start_tls.complete")):
            self._socket = info["return_value"].get_extra_info("socket")
            if self._stopped.is_set():
                self._hang_up()

    def _hang_up(self) -> None:
        if connection := self._socket:
            with suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)


async def _end_of_log(session: Session, node: str) -> int:
    status = await session.ask(node, "node.status", {}, PROBE_TIME)
    with reading("the node's status"):
        if not status["ready"]:
            raise UnavailableError("not_ready", f"the node at {node} is not ready", "check it with `deliberd status`")
        return max(int((status.get("attested") or status["decision_log"])["size"]) - 1, 0)


@contextmanager
def subscribe(session: Session, topics: Collection[Topic]) -> Iterator[Waiter]:
    """Subscribe before you look, so that no event is missed. The stream starts only when somebody sleeps."""
    watchers, pid = session.state.watchers, os.getpid()  # a forked process does not have its parent's thread
    watcher = watchers.get(pid) or watchers.setdefault(pid, Watcher(session.state))
    waiter = Waiter(watcher, session.transport.signal())
    watcher.add(waiter, topics)
    try:
        yield waiter
    finally:
        watcher.remove(waiter, topics)


async def wait_for(
    session: Session, topics: Collection[Topic], look: Callable[[], Awaitable[T | None]], wait: float
) -> T | None:
    """Looks now and after each event, until `look` returns something or `wait` seconds are over. It outlasts outages."""
    deadline, faults = time.monotonic() + wait, 0
    with subscribe(session, topics) as waiter:
        for looks in itertools.count():
            position, began, failed = session.state.position, time.monotonic(), False
            try:
                if (found := await look()) is not None:
                    return found
                faults = 0
            except DeliberdError as error:
                faults, failed = faults + (not isinstance(error, UnavailableError)), True
                if error.code == "taken_over" or faults > len(session.nodes) or time.monotonic() >= deadline:
                    raise
                log.warning("a request cannot be read, and will be read again: %s", error)
                session.leave(position)
            if time.monotonic() >= deadline:
                break
            if not failed:
                await waiter.sleep(deadline - time.monotonic())
            earliest = min(began + min(1, 0.02 * looks * looks), deadline)  # limits what invented events cost
            await session.transport.sleep(max(earliest - time.monotonic(), 0))
    return None
