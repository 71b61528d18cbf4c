"""The blocking and the async client."""

from __future__ import annotations

import os
from collections.abc import AsyncGenerator, Callable, Collection, Iterator, Mapping, Sequence
from typing import Any

from . import _approval, _events, _inbox, _settings
from ._arguments import Call
from ._decided import Queue
from ._decision import Decision, Result
from ._errors import InputError
from ._events import Event
from ._guard import F, Options, guard
from ._handle import AsyncHandle, Handle
from ._identity import Identity
from ._inbox import AsyncRequest, Request
from ._methods import AsyncMethods, Methods
from ._proof import Verified
from ._question import Question, describe_call
from ._request import Tracked
from ._rule import Policy, Rule, Seconds, check_policy, terms_of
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
        self,
        policy: Policy | None = None,
        *,
        tool: str | None = None,
        ignore: Collection[str] = (),
        wait: Seconds | None = None,
        id: Callable[[Call], str] | None = None,
        context: Callable[[Call], Any] | None = None,
        **rule: Unpack[Rule],
    ) -> Callable[[F], F]:
        """A decorator: each call of the function runs only after its approval, and otherwise raises DeliberdError.

        The approval is bound to the function, its arguments, its context, and the name of its receiver.

        Args:
            policy: Returns the call's rule, which overrides the keywords, or None if the call needs no approval.
            tool: Replaces the function's name.
            ignore: Parameters, captured variables, "self" or "self.ATTRIBUTE" that do not decide what a call does.
            wait: How long a call waits before it raises PendingError; until the decision by default.
            id: Returns the id of the call's request. A call with an id runs at most once.
            context: Returns what else decides the call, such as the customer. The approvers see it as $context.
        """
        options = Options(rule, policy, tool, ignore, wait, id, context)
        return lambda function: guard(self._blocking, self._concurrent, function, options)

    def __deliberd__(self) -> str:
        """A guarded function often captures its client."""
        return self.identity.id


class Client(_Base, Methods):
    """A blocking client, which threads may share. Each method of the API is an attribute, such as `client.agora.vote`."""

    def approve(
        self,
        tool: str,
        arguments: Mapping[str, Any],
        *,
        id: str | None = None,
        call_id: str | None = None,
        wait: Seconds | None = None,
        **rule: Unpack[Rule],
    ) -> Decision:
        """Asks for the approval of a tool call, and waits for the verified decision. Only one caller gets the approval.

        With an `id`, a repeat returns the earlier decision and its result. `call_id` is an id that different calls
        may share, and that asks again once it is used and the timeout is over. Without either, the same call continues
        an open request, and asks anew once that is decided and used.
        After `wait` it raises PendingError, and the request stays open.
        """
        return finish(_approval.approve(self._blocking, tool, arguments, id, call_id, wait, rule))

    def report(self, decision: Decision, result: Result) -> None:
        """Records how the call has ended. A failure to do so raises nothing."""
        finish(_approval.report(self._blocking, decision, result))

    def request(self, tool: str, arguments: Mapping[str, Any], *, id: str, **rule: Unpack[Rule]) -> Handle:
        """Asks for the approval of a tool call under an id, without waiting.

        A repeat writes nothing, and returns the earlier request. Another call under that id raises RefusedError.
        """
        return Handle(finish(_request(self._blocking, tool, arguments, id, rule)))

    def get_request(self, id: str, policy: Policy | None = None) -> Handle:
        """Gets a request of this identity, from any process. With a `policy`, an approval must meet that."""
        return Handle(finish(Tracked.get(self._blocking, id, check_policy(policy))))

    def decided(
        self, tools: str | Collection[str], policy: Policy | None = None, *, wait: bool = True, every: Seconds = 30
    ) -> Iterator[Handle]:
        """Yields each decided request for these tools, and again after `every` until its result is reported.

        A refused or withdrawn request is finished when the loop moves on. Without `wait`, the loop ends after one pass.
        """
        return iterate(Queue(self._blocking, tools, policy, every).handles(Handle, wait))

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
        self,
        tool: str,
        arguments: Mapping[str, Any],
        *,
        id: str | None = None,
        call_id: str | None = None,
        wait: Seconds | None = None,
        **rule: Unpack[Rule],
    ) -> Decision:
        """See `Client.approve`."""
        return await _approval.approve(self._concurrent, tool, arguments, id, call_id, wait, rule)

    async def report(self, decision: Decision, result: Result) -> None:
        """See `Client.report`."""
        await _approval.report(self._concurrent, decision, result)

    async def request(self, tool: str, arguments: Mapping[str, Any], *, id: str, **rule: Unpack[Rule]) -> AsyncHandle:
        """See `Client.request`."""
        return AsyncHandle(await _request(self._concurrent, tool, arguments, id, rule))

    async def get_request(self, id: str, policy: Policy | None = None) -> AsyncHandle:
        """See `Client.get_request`."""
        return AsyncHandle(await Tracked.get(self._concurrent, id, check_policy(policy)))

    def decided(
        self, tools: str | Collection[str], policy: Policy | None = None, *, wait: bool = True, every: Seconds = 30
    ) -> AsyncGenerator[AsyncHandle, None]:
        """See `Client.decided`."""
        return Queue(self._concurrent, tools, policy, every).handles(AsyncHandle, wait)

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


async def _request(session: Session, tool: str, arguments: Mapping[str, Any], request_id: str, rule: Rule) -> Tracked:
    terms_of(rule, session.identity.id)
    return await Tracked.open(Question(session, describe_call(session, tool, arguments, rule), rule), request_id)
