"""Wakes a thread or a task from any thread. A signal that is set before the wait is not lost."""

import asyncio
import threading
from contextlib import suppress
from typing import Protocol

LONGEST_WAIT = 24 * 3600  # seconds; timers cannot be infinite


class Signal(Protocol):
    def set(self) -> None: ...
    async def wait(self, seconds: float) -> None: ...  # clears the signal; it may return early


class ThreadSignal:
    def __init__(self) -> None:
        self._event = threading.Event()

    def set(self) -> None:
        self._event.set()

    async def wait(self, seconds: float) -> None:
        self._event.wait(min(seconds, LONGEST_WAIT))
        self._event.clear()


class TaskSignal:
    def __init__(self) -> None:
        self._event, self._loop = asyncio.Event(), asyncio.get_running_loop()

    def set(self) -> None:
        with suppress(RuntimeError):  # the loop is closed
            self._loop.call_soon_threadsafe(self._event.set)

    async def wait(self, seconds: float) -> None:
        timer = self._loop.call_later(min(seconds, LONGEST_WAIT), self._event.set)
        try:
            await self._event.wait()
        finally:
            timer.cancel()
        self._event.clear()
