"""Approvals for LangChain agents and LangGraph graphs. See docs/reference/frameworks.md."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from langchain.agents.middleware import AgentMiddleware, ExtendedModelResponse, ModelRequest, ModelResponse
from langchain_core.messages import ToolMessage
from langchain_core.runnables import Runnable, RunnableConfig, RunnableLambda
from langchain_core.tools import BaseTool
from langgraph._internal._runnable import coerce_to_runnable
from langgraph.graph import END
from langgraph.prebuilt.tool_node import ToolCallRequest, ToolNode
from langgraph.types import Command, Send

from .._errors import InputError
from .._transport import finish
from ._call import Waiting, waiting_in
from ._langchain_history import Repair, last_turn, messages_of, repair
from ._langchain_tool import run_guarded
from ._setup import Adapter

__all__ = ["Approvals", "route_calls"]

_Output = ToolMessage | Command[Any]
_Response = ModelResponse[Any] | ExtendedModelResponse[Any]


class Approvals(Adapter, AgentMiddleware[Any, Any, Any]):
    """Middleware: a tool with a rule runs only after the cluster's approval. List it last.

    With `pause`, an undecided call interrupts the graph, and `invoke(None, config)` or a new message resumes it.
    """

    def waiting(self, paused: Any) -> list[Waiting]:
        """The calls for which a run has paused, from the result of `invoke` or of `get_state`."""
        interrupts = paused.interrupts if hasattr(paused, "interrupts") else paused.get("__interrupt__", ())
        return waiting_in(each.value for each in interrupts)

    def tool_node(self, tools: Sequence[BaseTool | Callable[..., Any]], **options: Any) -> ToolNode:
        """A ToolNode with these approvals. With `pause`, its calls must come from `route_calls`."""
        node = ToolNode(tools, wrap_tool_call=self.wrap_tool_call, awrap_tool_call=self.awrap_tool_call, **options)
        self._setup.check_names(node.tools_by_name)
        return node

    def model_node(self, node: Callable[..., Any] | Runnable[Any, Any]) -> Runnable[Any, Any]:
        """Wraps the node that calls the model, so that a new message waits until the calls before it have results."""
        inner = coerce_to_runnable(node, name=None, trace=False)

        def call(state: Any, config: RunnableConfig) -> Any:
            found = finish(repair(self._setup, self._setup.blocking, messages_of(state)))
            return found.commands(None if found.waits else inner.invoke(_with_messages(state, found), config))

        async def acall(state: Any, config: RunnableConfig) -> Any:
            found = await repair(self._setup, self._setup.concurrent, messages_of(state))
            return found.commands(None if found.waits else await inner.ainvoke(_with_messages(state, found), config))

        return RunnableLambda(call, acall, name="model")

    def wrap_model_call(
        self, request: ModelRequest[Any], handler: Callable[[ModelRequest[Any]], ModelResponse[Any]]
    ) -> _Response:
        found = finish(repair(self._setup, self._setup.blocking, request.messages))
        return _respond(found, None if found.waits else handler(_in_order(request, found)))

    async def awrap_model_call(
        self, request: ModelRequest[Any], handler: Callable[[ModelRequest[Any]], Awaitable[ModelResponse[Any]]]
    ) -> _Response:
        found = await repair(self._setup, self._setup.concurrent, request.messages)
        return _respond(found, None if found.waits else await handler(_in_order(request, found)))

    def wrap_tool_call(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], _Output]) -> _Output:
        async def handle(guarded: ToolCallRequest) -> _Output:
            return handler(guarded)

        self._check_setup(request, handler)
        return finish(run_guarded(self._setup, self._setup.blocking, request, handle))

    async def awrap_tool_call(
        self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[_Output]]
    ) -> _Output:
        self._check_setup(request, handler)
        return await run_guarded(self._setup, self._setup.concurrent, request, handler)

    def _check_setup(self, request: ToolCallRequest, handler: Callable[..., Any]) -> None:
        self._setup.check_names(tool.name for tool in request.runtime.tools)
        if handler.__module__ == "langchain.agents.factory":  # the handler is the next middleware, not the ToolNode
            raise InputError("bad_setup", "later middleware could change or repeat an approved call", "list Approvals last")
        triggers = request.runtime.config.get("metadata", {}).get("langgraph_triggers", ())
        if self._setup.pause and "__pregel_push" not in triggers:  # the task does not come from a Send
            raise InputError(
                "bad_setup", "a resumed ToolNode would repeat its finished calls", "send it the calls with route_calls"
            )


def route_calls(state: Any, *, node: str = "tools") -> list[Send] | str:
    """Replaces `tools_condition`. Each call becomes a task of its own, so that resuming repeats no finished call."""
    turn = last_turn(messages_of(state))
    return [Send(node, [call]) for call in (turn.unanswered() if turn else ())] or END


def _in_order(request: ModelRequest[Any], found: Repair) -> ModelRequest[Any]:
    request.messages[:] = found.messages  # the agent saves this list as its history if it differs
    return request


def _respond(found: Repair, response: ModelResponse[Any] | None) -> _Response:
    """Without a response, the model's last message stands in for one, so the agent goes on to its unanswered calls."""
    response = response or ModelResponse(found.standing_in)
    return ExtendedModelResponse(response, Command(update=found.updates)) if found.updates else response


def _with_messages(state: Any, found: Repair) -> Any:
    if not found.changed:
        return state
    if isinstance(state, Mapping):
        return {**state, "messages": found.messages}
    update = {"messages": found.messages}
    return state.model_copy(update=update) if hasattr(state, "model_copy") else replace(state, **update)
