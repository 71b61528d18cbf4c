"""The handle of a request, in a blocking and an async form."""

from __future__ import annotations

import copy
import inspect
import math
from collections.abc import Awaitable, Callable, Mapping
from typing import Any, TypeVar, overload

from ._collected import collect
from ._decision import Decision, Result, Status
from ._errors import InputError
from ._request import Tracked
from ._rule import Rule, Seconds, seconds
from ._transport import finish
from ._typing import Unpack

T = TypeVar("T")


class _Handle:
    def __init__(self, request: Tracked) -> None:
        self._request = request

    @property
    def id(self) -> str:
        """The program's id of the request."""
        return self._request.fields.id

    @property
    def idempotency_key(self) -> str:
        """The key for a payment provider: the id, or a new key if the request is asked again after `ran` or `not_run`."""
        return self._request.fields.idempotency_key()

    @property
    def subject(self) -> str:
        """The Agora round, or the standing approval that has covered the call."""
        return self._request.fields.subject

    @property
    def call(self) -> dict[str, Any]:
        """The call as the approvers see it, with `server`, `tool` and `arguments`."""
        return copy.deepcopy(self._request.record.call)

    @property
    def tool(self) -> str:
        return str(self._request.record.call["tool"])

    @property
    def arguments(self) -> dict[str, Any]:
        """The program's own arguments, as JSON. Reading a secret or bytes raises InputError, until they are supplied."""
        return collect(self._request.record.call["arguments"], self._request.supplied)

    def supply(self, arguments: Mapping[str, Any]) -> None:
        """Gives `arguments` and the policy the values that the log does not have. It sends nothing.

        Raises RefusedError for a value with which the request was not made.
        """
        self._request.supply(arguments)

    @property
    def thread(self) -> str | None:
        """The thread or run of an agent's call."""
        thread: str | None = self._request.record.call["arguments"].get("$thread")
        return thread

    @property
    def status(self) -> Status:
        """pending, or the outcome. It is unknown if a restore has voided the request."""
        return self._request.fields.status

    @property
    def result(self) -> Result | None:
        """None until the call is started, then unknown until its end is reported."""
        return self._request.fields.result

    @property
    def earlier(self) -> list[dict[str, Any]]:
        """The `subject`, `status` and `result` of up to 16 earlier decisions under this id, the oldest first."""
        return copy.deepcopy(self._request.fields.earlier)

    @property
    def decision(self) -> Decision | None:
        """None while the request is pending."""
        return self._request.decision

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {self.id!r} of {self.tool}: {self.status}{f', {self.result}' if self.result else ''}>"


class Handle(_Handle):
    """A request as it was last read. Its methods update it."""

    def refresh(self) -> None:
        """Reads the request again. Raises RefusedError if it has been asked again with another call."""
        finish(self._request.refresh())

    def wait(self, timeout: Seconds | None = None) -> Decision:
        """Waits for the decision, and starts nothing. After `timeout` it raises PendingError."""
        return finish(self._request.wait(_limit(timeout)))

    def run(self, function: Callable[[Handle], T], retry_after: Seconds | None = None) -> T:
        """Starts the approved call, which only one process can do, runs `function(handle)`, and reports how that has ended.

        Raises PendingError, NotApprovedError or its subclass AlreadyStartedError if the function has not run.
        With `retry_after`, a call that was started that long ago and has no result runs again, and an exception leaves
        the call without a result. Use it only if the function is idempotent for the handle's id.
        """

        async def call() -> T:
            value = function(self)
            if inspect.isawaitable(value):
                raise _not_runnable(function)
            return value

        if inspect.iscoroutinefunction(function):
            raise _not_runnable(function)
        return finish(self._request.run(call, _check_run(function, retry_after)))

    def report(self, result: Result) -> None:
        """Records how the call has ended, which takes the request out of `Client.decided`."""
        finish(self._request.finish(result))

    def withdraw(self, reason: str = "") -> None:
        """Ends a pending request, or makes its approval unusable. Raises RefusedError if the call has been started."""
        finish(self._request.withdraw(reason))

    def ask_again(self, arguments: Mapping[str, Any] | None = None, **rule: Unpack[Rule]) -> Handle:
        """Opens a new round under the same id, which shows the approvers the earlier ones, and returns its handle.

        It first withdraws a request that could still run. The arguments and the rule are the handle's by default.
        """
        return Handle(finish(self._request.ask_again(self._request.correct(arguments, rule))))


class AsyncHandle(_Handle):
    """`Handle` for asyncio."""

    async def refresh(self) -> None:
        """See `Handle.refresh`."""
        await self._request.refresh()

    async def wait(self, timeout: Seconds | None = None) -> Decision:
        """See `Handle.wait`."""
        return await self._request.wait(_limit(timeout))

    @overload
    async def run(self, function: Callable[[AsyncHandle], Awaitable[T]], retry_after: Seconds | None = None) -> T: ...
    @overload
    async def run(self, function: Callable[[AsyncHandle], T], retry_after: Seconds | None = None) -> T: ...
    async def run(self, function: Callable[[AsyncHandle], Any], retry_after: Seconds | None = None) -> Any:
        """See `Handle.run`. The function may be async."""

        async def call() -> Any:
            value = function(self)
            return await value if inspect.isawaitable(value) else value

        return await self._request.run(call, _check_run(function, retry_after))

    async def report(self, result: Result) -> None:
        """See `Handle.report`."""
        await self._request.finish(result)

    async def withdraw(self, reason: str = "") -> None:
        """See `Handle.withdraw`."""
        await self._request.withdraw(reason)

    async def ask_again(self, arguments: Mapping[str, Any] | None = None, **rule: Unpack[Rule]) -> AsyncHandle:
        """See `Handle.ask_again`."""
        return AsyncHandle(await self._request.ask_again(self._request.correct(arguments, rule)))


def _limit(timeout: Seconds | None) -> float:
    return math.inf if timeout is None else seconds("timeout", timeout)


def _check_run(function: object, retry_after: Seconds | None) -> float | None:
    """Returns `retry_after` in seconds. A generator would be reported as run before it has begun."""
    if not callable(function) or inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise _not_runnable(function)
    return None if retry_after is None else seconds("retry_after", retry_after)


def _not_runnable(function: object) -> InputError:
    fix = "give a function that takes the handle and has done its work when it returns; async functions need AsyncClient"
    return InputError("malformed", f"{function!r:.80} cannot be run for a request", fix)
