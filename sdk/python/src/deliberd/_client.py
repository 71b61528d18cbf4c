"""The blocking and the async client."""

from __future__ import annotations

import os
from collections.abc import AsyncGenerator, Callable, Collection, Iterator, Mapping, Sequence
from typing import Any

from . import _approval, _events, _inbox, _settings
from ._approval import Decision, Result
from ._errors import InputError
from ._events import Event
from ._guard import F, guard
from ._identity import Identity
from ._inbox import AsyncRequest, Request
from ._methods import AsyncMethods, Methods
from ._proof import Verified
from ._rule import Rule
from ._session import Answer, Session, State
from ._transport import Blocking, Concurrent, finish, iterate
from ._typing import Self, Unpack


class _Base:
    def __init__(
        self,
        nodes: str | Sequence[str] | None = None,
        identity: str | os.PathLike[str] | Identity | None = None,
        *,
        patience: float = 30,
        verify: bool = True,
        converter: Callable[[Any], Any] | None = None,
    ) -> None:
        """
        Args:
            nodes: The nodes' URLs; DELIBERD_NODE by default.
            identity: An identity file, or a name in the keys directory; DELIBERD_AS by default.
            patience: Seconds for which one call is retried while no node can serve it.
            verify: Whether the responses to writes are verified. Approvals always are.
            converter: Returns what the approvers see in place of an argument's value, or NotImplemented.
        """
        state = State(lambda: _settings.find(nodes, identity), patience, verify, converter)
        self._blocking = Session(state, Blocking(lambda: state.settings.cacert))
        self._concurrent = Session(state, Concurrent(lambda: state.settings.cacert))
        try:
            _ = state.settings
        except InputError as error:  # tests import a module before their fixture provides an identity
            if nodes is not None or error.code != "no_identity":
                raise

    @property
    def identity(self) -> Identity:
        return self._blocking.identity

    @property
    def nodes(self) -> list[str]:
        return self._blocking.nodes

    def guard(
        self, *, tool: str | None = None, ignore: Collection[str] = (), wait: float | None = None, **rule: Unpack[Rule]
    ) -> Callable[[F], F]:
        """A decorator: each call of the function, sync or async, runs only after its approval, and otherwise raises DeliberdError.

        The approvers see all arguments except `self`, `cls` and those in `ignore`.
        """
        return lambda function: guard(self._blocking, self._concurrent, function, tool, ignore, wait, rule)


class Client(_Base, Methods):
    """A blocking client, which threads may share. Each method of the API is an attribute, such as `client.agora.vote`."""

    def approve(
        self, tool: str, arguments: Mapping[str, Any], *, call_id: str | None = None, wait: float | None = None, **rule: Unpack[Rule]
    ) -> Decision:
        """Asks for the approval of a tool call, and waits for the verified decision.

        The same call continues an open request, also from another process, and only one attempt gets its approval.
        `call_id` tells equal calls apart. After `wait` seconds it raises PendingError, and the request stays open.
        """
        return finish(_approval.Attempt(self._blocking, tool, arguments, rule, call_id).decide(wait))

    def report(self, decision: Decision, result: Result) -> None:
        """Tells the approvers how the call has ended. A failure to do so is ignored."""
        finish(_approval.report(self._blocking, decision, result))

    def inbox(self, *, wait: bool = True) -> Iterator[Request]:
        """Yields each pending request, and again when it changes. Without `wait`, it ends when none is left."""
        return iterate(_inbox.requests(self._blocking, Request, wait))

    def events(self, since: int | None = None, *, subject: str | None = None, mine: bool = False) -> Iterator[Event]:
        """Yields the events after the index `since`, or else from the first iteration on. It resumes at any node."""
        return iterate(_events.follow(self._blocking, since, subject, mine))

    def prove(self, index: int) -> Verified:
        """Gets the proof of an event, and verifies it."""
        return finish(self._blocking.prove({"leaf": index}))

    def query(self, method: str, params: Mapping[str, Any] | None = None) -> Any:
        """Runs any query by its name. For a list, it returns one page."""
        return finish(self._blocking.query(method, params or {}))

    def submit(self, action: Mapping[str, Any]) -> Answer[Any]:
        """Sends a signed action: one from `identity.sign`, or the `action` of an error."""
        return finish(self._blocking.submit(action))

    def close(self) -> None:
        finish(self._blocking.transport.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncClient(_Base, AsyncMethods):
    """`Client` for asyncio. Cancelling `approve` leaves its request open."""

    async def approve(
        self, tool: str, arguments: Mapping[str, Any], *, call_id: str | None = None, wait: float | None = None, **rule: Unpack[Rule]
    ) -> Decision:
        """See `Client.approve`."""
        return await _approval.Attempt(self._concurrent, tool, arguments, rule, call_id).decide(wait)

    async def report(self, decision: Decision, result: Result) -> None:
        """See `Client.report`."""
        await _approval.report(self._concurrent, decision, result)

    def inbox(self, *, wait: bool = True) -> AsyncGenerator[AsyncRequest, None]:
        """See `Client.inbox`."""
        return _inbox.requests(self._concurrent, AsyncRequest, wait)

    def events(self, since: int | None = None, *, subject: str | None = None, mine: bool = False) -> AsyncGenerator[Event, None]:
        """See `Client.events`."""
        return _events.follow(self._concurrent, since, subject, mine)

    async def prove(self, index: int) -> Verified:
        """See `Client.prove`."""
        return await self._concurrent.prove({"leaf": index})

    async def query(self, method: str, params: Mapping[str, Any] | None = None) -> Any:
        """See `Client.query`."""
        return await self._concurrent.query(method, params or {})

    async def submit(self, action: Mapping[str, Any]) -> Answer[Any]:
        """See `Client.submit`."""
        return await self._concurrent.submit(action)

    async def close(self) -> None:
        await self._concurrent.transport.close()
        await self._blocking.transport.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()
