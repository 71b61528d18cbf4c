"""HTTP and waiting, in a blocking and an asyncio form.

All logic is written once, as coroutines over a Transport. The blocking transport never
suspends, so `finish` runs those coroutines without an event loop.
"""

from __future__ import annotations

import asyncio
import os
import ssl
import sys
import threading
import time
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Iterator
from concurrent.futures import Future
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from functools import cache
from pathlib import Path
from typing import Any, Generic, Protocol, TypeVar

import httpx

from . import _signal
from ._errors import InputError
from ._proxy import proxy_for, unusable
from ._settings import paths

T = TypeVar("T")
Pool = TypeVar("Pool", httpx.Client, httpx.AsyncClient)

Response = tuple[int, AsyncIterator[bytes]]  # the status and the body

SLOTS = 32  # calls at once. Further ones wait for a slot, and not in the pool, where their time limit would run.


class Transport(Protocol):
    def open(self, method: str, url: str, **options: Any) -> AbstractAsyncContextManager[Response]: ...
    async def within(self, seconds: float, work: Awaitable[T]) -> T: ...  # raises TimeoutError
    async def sleep(self, seconds: float) -> None: ...
    def slot(self) -> AbstractAsyncContextManager[None]: ...
    def signal(self) -> _signal.Signal: ...
    async def close(self) -> None: ...


@cache
def _trusted(cacert: str) -> ssl.SSLContext:
    try:
        trusted = httpx.create_ssl_context()
    except OSError as error:
        raise _unreadable("SSL_CERT_FILE or SSL_CERT_DIR", error) from None
    for path in paths(cacert, Path()):
        try:
            trusted.load_verify_locations(path)
        except OSError as error:
            raise _unreadable(f"{path} (DELIBERD_CACERT)", error) from None
    return trusted


def _unreadable(source: str, error: OSError) -> InputError:
    message = f"the certificates in {source} cannot be read: {error}"
    return InputError("bad_config", message, "name a file of PEM certificates there, or unset the variable")


class _Pools(Generic[Pool]):
    """The connections of one process or event loop, with a pool for each proxy and one for direct connections."""

    def __init__(self, make: type[Pool], cacert: Callable[[], str]) -> None:
        self._make: type[Pool] = make
        self._cacert = cacert
        self._by_proxy: dict[str | None, Pool] = {}
        self._by_origin: dict[tuple[str, bytes], Pool] = {}

    def reaching(self, url: str) -> Pool:
        node = httpx.URL(url)
        origin = node.scheme, node.netloc
        return self._by_origin.get(origin) or self._by_origin.setdefault(origin, self._through_its_proxy(node))

    def _through_its_proxy(self, node: httpx.URL) -> Pool:
        proxy, trusted = proxy_for(node), _trusted(self._cacert())
        if pool := self._by_proxy.get(proxy):
            return pool
        headers = {"User-Agent": "deliberd/0.7.0.dev0 (python)"}
        try:
            pool = self._make(verify=trusted, proxy=proxy, trust_env=False, headers=headers)
        except (ImportError, ValueError, httpx.InvalidURL) as error:
            raise unusable(node, error) from None
        return self._by_proxy.setdefault(proxy, pool)

    def all(self) -> list[Pool]:
        return list(self._by_proxy.values())


class Blocking:
    def __init__(self, cacert: Callable[[], str]) -> None:
        self._slots: dict[int, threading.Semaphore] = {}
        self._cacert = cacert
        self._pools: dict[int, _Pools[httpx.Client]] = {}

    @asynccontextmanager
    async def open(self, method: str, url: str, **options: Any) -> AsyncIterator[Response]:
        async def body() -> AsyncIterator[bytes]:
            for chunk in response.iter_bytes():
                yield chunk

        pid = os.getpid()  # a forked process must not share its parent's connections
        pools = self._pools.get(pid) or self._pools.setdefault(pid, _Pools(httpx.Client, self._cacert))
        with pools.reaching(url).stream(method, url, **options) as response:
            yield response.status_code, body()

    async def within(self, seconds: float, work: Awaitable[T]) -> T:
        """httpx limits only single reads, so the work gets a thread that can be left behind."""
        outcome: Future[T] = Future()

        def run() -> None:
            try:
                outcome.set_result(finish(work))
            except BaseException as error:  # noqa: BLE001 - the caller raises it
                outcome.set_exception(error)

        (thread := threading.Thread(target=run, daemon=True)).start()
        thread.join(seconds)
        if not outcome.done():
            raise TimeoutError
        return outcome.result()

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)  # noqa: ASYNC251 - this transport blocks

    @asynccontextmanager
    async def slot(self) -> AsyncIterator[None]:
        with self._slots.get(os.getpid()) or self._slots.setdefault(os.getpid(), threading.Semaphore(SLOTS)):
            yield

    def signal(self) -> _signal.Signal:
        return _signal.ThreadSignal()

    async def close(self) -> None:
        if pools := self._pools.pop(os.getpid(), None):
            for pool in pools.all():
                pool.close()


class Concurrent:
    def __init__(self, cacert: Callable[[], str]) -> None:
        self._slots: dict[asyncio.AbstractEventLoop, asyncio.Semaphore] = {}
        self._cacert = cacert
        self._pools: dict[asyncio.AbstractEventLoop, _Pools[httpx.AsyncClient]] = {}

    @asynccontextmanager
    async def open(self, method: str, url: str, **options: Any) -> AsyncIterator[Response]:
        loop = asyncio.get_running_loop()  # a connection belongs to the loop that opened it
        if (pools := self._pools.get(loop)) is None:
            pools = _Pools(httpx.AsyncClient, self._cacert)
            self._pools = {other: kept for other, kept in self._pools.items() if not other.is_closed()} | {loop: pools}
        async with pools.reaching(url).stream(method, url, **options) as response:
            yield response.status_code, response.aiter_bytes()

    async def within(self, seconds: float, work: Awaitable[T]) -> T:
        """Before Python 3.12, asyncio.wait_for can swallow a cancellation."""
        task = asyncio.ensure_future(work)
        task.add_done_callback(lambda ended: ended.cancelled() or ended.exception())
        try:
            if not (await asyncio.wait([task], timeout=seconds))[0]:
                raise TimeoutError
            return task.result()
        finally:
            task.cancel()

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    def slot(self) -> AbstractAsyncContextManager[None]:
        loop = asyncio.get_running_loop()
        if (slots := self._slots.get(loop)) is None:
            slots = asyncio.Semaphore(SLOTS)
            self._slots = {other: kept for other, kept in self._slots.items() if not other.is_closed()} | {loop: slots}
        return slots

    def signal(self) -> _signal.Signal:
        return _signal.TaskSignal()

    async def close(self) -> None:
        if pools := self._pools.pop(asyncio.get_running_loop(), None):
            for pool in pools.all():
                await pool.aclose()


def finish(work: Awaitable[T]) -> T:
    """Runs a coroutine over the blocking transport."""
    try:
        next(work.__await__())
    except StopIteration as done:
        result: T = done.value
        return result
    raise AssertionError("the blocking transport has suspended")


def iterate(items: AsyncGenerator[T, None]) -> Iterator[T]:
    """Runs an async generator over the blocking transport."""

    def advance() -> T:
        hooks = sys.get_asyncgen_hooks()
        sys.set_asyncgen_hooks(None, None)  # or a running event loop would close the generators when it ends
        try:
            return finish(anext(items))
        finally:
            sys.set_asyncgen_hooks(*hooks)

    try:
        while True:
            yield advance()
    except StopAsyncIteration:
        return
    finally:
        finish(items.aclose())
