"""Approvals for LangChain agents and LangGraph graphs. See docs/reference/frameworks.md."""

from __future__ import annotations

import copy
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any

from langchain.agents.middleware import AgentMiddleware
from langchain_core.messages import ToolMessage
from langchain_core.tools import BaseTool
from langgraph.errors import GraphBubbleUp
from langgraph.graph import END
from langgraph.prebuilt.tool_node import ToolCallRequest, ToolNode
from langgraph.types import Command, Send, interrupt

from .._client import AsyncClient, Client
from .._errors import InputError, PendingError
from .._rule import Rule
from .._session import Session
from .._transport import finish
from ._common import Policy, carry_out

__all__ = ["Approvals", "route_calls"]

_Output = ToolMessage | Command[Any]


class Approvals(AgentMiddleware[Any, Any, Any]):
    """Middleware: a tool with a rule runs only after the cluster's approval. List it last.

    With `pause`, an undecided call interrupts the graph, and `invoke(None, config)` resumes it.
    """

    def __init__(self, client: Client | AsyncClient, rules: Mapping[str, Rule], *, pause: bool = False) -> None:
        self._policy = Policy(client, rules, pause)

    def tool_node(self, tools: Sequence[BaseTool | Callable[..., Any]], **options: Any) -> ToolNode:
        """A ToolNode with these approvals. With `pause`, its calls must come from `route_calls`."""
        node = ToolNode(tools, wrap_tool_call=self.wrap_tool_call, awrap_tool_call=self.awrap_tool_call, **options)
        self._policy.check_names(node.tools_by_name)
        return node

    def wrap_tool_call(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], _Output]) -> _Output:
        async def call_blocking(approved: ToolCallRequest) -> _Output:
            return handler(approved)

        self._check_setup(request, handler)
        return finish(self._run(self._policy.blocking, request, call_blocking))

    async def awrap_tool_call(self, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[_Output]]) -> _Output:
        self._check_setup(request, handler)
        return await self._run(self._policy.concurrent, request, handler)

    def _check_setup(self, request: ToolCallRequest, handler: Callable[..., Any]) -> None:
        self._policy.check_names(tool.name for tool in request.runtime.tools)
        if handler.__module__ == "langchain.agents.factory":  # the handler is the next middleware, not the ToolNode
            raise InputError("bad_setup", "later middleware could change or repeat an approved call", "list Approvals last")
        triggers = request.runtime.config.get("metadata", {}).get("langgraph_triggers", ())
        if self._policy.pause and "__pregel_push" not in triggers:  # the task does not come from a Send
            raise InputError("bad_setup", "a resumed ToolNode would repeat its finished calls", "send it the calls with route_calls")

    async def _run(self, session: Session, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[_Output]]) -> _Output:
        # Earlier middleware may have replaced the tool, so the name in the call is not enough.
        name = request.tool.name if request.tool and request.tool.name in self._policy.rules else request.tool_call["name"]
        if name not in self._policy.rules:
            return await handler(request)
        call = copy.deepcopy(request.tool_call)
        try:
            outcome = await self._policy.decide(session, name, call["args"], call["id"])
        except PendingError as pending:
            while self._policy.pause:  # interrupt returns each resume value, and raises when none is left
                interrupt({"tool": name, "call_id": call["id"], "subject": pending.details["subject"]})
            raise
        if isinstance(outcome, str):
            return ToolMessage(outcome, name=call["name"], tool_call_id=call["id"], status="error")
        return await carry_out(
            session,
            outcome,
            lambda: handler(request.override(tool_call=call)),
            failed=lambda output: isinstance(output, ToolMessage) and output.status == "error",
            signals=(GraphBubbleUp,),
        )


def route_calls(state: Any, *, node: str = "tools") -> list[Send] | str:
    """Replaces `tools_condition`. Each call becomes a task of its own, so that resuming repeats no finished call."""
    last = (state["messages"] if isinstance(state, Mapping) else state.messages)[-1]
    return [Send(node, [call]) for call in getattr(last, "tool_calls", ())] or END
