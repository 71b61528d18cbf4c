"""Runs an approved call of each kind of function, and reports when it has ended."""

from __future__ import annotations

import inspect
import sys
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Generator
from contextlib import asynccontextmanager
from typing import Any, Protocol

from ._decision import Decision, Result, approving
from ._transport import finish
from ._values.functions import Parts


class Approved(Protocol):
    decision: Decision | None

    async def ask(self) -> None: ...
    async def confirm(self) -> None: ...
    def invoke(self) -> Any: ...
    async def report(self, result: Result) -> None: ...


def function(call: Approved, in_asyncio: Callable[[], Approved], parts: Parts) -> Any:
    """A plain decorator around a generator or an async function returns before the work starts. The report then waits."""
    finish(call.confirm())
    try:
        with approving(call.decision):
            result = call.invoke()
    except Exception:
        finish(call.report("failed"))
        raise
    if inspect.isgenerator(result) and parts.any_layer(inspect.isgeneratorfunction):
        return generator(call, lambda: result)
    if inspect.isasyncgen(result) and parts.any_layer(inspect.isasyncgenfunction):
        return async_generator_function(lambda *_: in_asyncio(), lambda: result)()
    if inspect.iscoroutine(result):
        return _awaited(in_asyncio(), lambda: result)
    finish(call.report("ran"))
    return result


async def coroutine(call: Approved) -> Any:
    await call.confirm()
    return await _awaited(call, call.invoke)


async def _awaited(call: Approved, start: Callable[[], Awaitable[Any]]) -> Any:
    async with _reporting(call):
        with approving(call.decision):
            return await start()


@asynccontextmanager
async def _reporting(call: Approved) -> AsyncIterator[None]:
    """After a cancellation or an interrupt, the result stays unknown."""
    try:
        yield
    except Exception:
        await call.report("failed")
        raise
    await call.report("ran")


def generator(call: Approved, made: Callable[[], Generator[Any, Any, Any]] | None = None) -> Generator[Any, Any, Any]:
    """The call's generator, or the one that `made` returns."""
    steps = _steps(call, made)
    next(steps)  # only a started generator learns that it is closed
    return steps


def _steps(call: Approved, made: Callable[[], Generator[Any, Any, Any]] | None) -> Generator[Any, Any, Any]:
    try:
        yield None
    except BaseException:
        _report_unless_exiting(call, "not_run")
        raise
    if made is None:
        finish(call.confirm())
    try:
        result = yield from _Stepper(call.decision, (made or call.invoke)())
    except GeneratorExit:  # the caller has all that it wants
        _report_unless_exiting(call, "ran")
        raise
    except Exception:
        finish(call.report("failed"))
        raise
    finish(call.report("ran"))
    return result


def _report_unless_exiting(call: Approved, result: Result) -> None:
    if not sys.is_finalizing():  # no thread can start any more
        finish(call.report(result))


class _Stepper(Generator[Any, Any, Any]):
    """Sets the current approval for each step of a generator, and not for its caller in between."""

    def __init__(self, decision: Decision | None, steps: Generator[Any, Any, Any]) -> None:
        self._decision, self._steps = decision, steps

    def send(self, value: Any) -> Any:
        with approving(self._decision):
            return self._steps.send(value)

    def throw(self, *error: Any) -> Any:
        with approving(self._decision):
            return self._steps.throw(*error)

    def close(self) -> None:
        with approving(self._decision):
            self._steps.close()


def async_generator_function(
    bind: Callable[[tuple[Any, ...], dict[str, Any]], Approved],
    made: Callable[[], AsyncGenerator[Any, Any]] | None = None,
) -> Callable[..., AsyncGenerator[Any, Any]]:
    """Its generators ask at their first step, unless `made` returns one that is approved already."""

    async def guarded(*args: Any, **kwargs: Any) -> AsyncGenerator[Any, Any]:
        call = bind(args, kwargs)
        if made is None:
            await call.ask()
            await call.confirm()
        async with _reporting(call):
            steps = (made or call.invoke)()
            step = steps.asend(None)
            while True:
                try:
                    with approving(call.decision):
                        item = await step
                except StopAsyncIteration:
                    return
                try:
                    step = steps.asend((yield item))
                except GeneratorExit:
                    with approving(call.decision):
                        await steps.aclose()
                    return
                except BaseException as error:  # noqa: BLE001 - the inner generator gets it
                    step = steps.athrow(error)

    return guarded
