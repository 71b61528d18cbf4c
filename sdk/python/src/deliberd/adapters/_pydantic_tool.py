"""Puts the approval between the validation and the run of a tool of Pydantic AI."""

from __future__ import annotations

import copy
from dataclasses import dataclass
from typing import Any
from uuid import uuid4

from pydantic_ai import ApprovalRequired, CallDeferred, ModelRetry, RunContext, ToolFailed
from pydantic_ai.toolsets import ToolsetTool, WrapperToolset

from .._errors import PendingError
from ._call import CONTEXT, Refusal, ToolCall, request_id
from ._defaults import fixed_defaults
from ._guarded import Ending, Guarded
from ._pydantic_turn import last_turn
from ._setup import Setup
from ._validation import by_schema, secret_arguments


@dataclass
class GuardedToolset(WrapperToolset[Any]):
    setup: Setup
    given: dict[str, object]

    async def get_tools(self, ctx: RunContext[Any]) -> dict[str, ToolsetTool[Any]]:
        tools = await self.wrapped.get_tools(ctx)
        self.setup.check_names(name for name, tool in tools.items() if tool.tool_def.kind != "external")
        return tools

    async def call_tool(self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]) -> Any:
        if name not in self.setup.rules:
            return await self.wrapped.call_tool(name, tool_args, ctx, tool)
        try:
            guarded = Guarded(self.setup, self.setup.concurrent, self._call(name, tool_args, ctx, tool))
            await self._decide(guarded, ctx)
        except Refusal as refusal:
            raise ToolFailed(str(refusal)) from None
        return await guarded.run(lambda arguments: self.wrapped.call_tool(name, arguments, ctx, tool), _ending)

    async def _decide(self, guarded: Guarded, ctx: RunContext[Any]) -> None:
        try:
            await guarded.decide(start=True)
        except PendingError as pending:
            if not self.setup.pause:
                raise
            waiting = guarded.waiting(pending)
            if turn := last_turn(ctx.messages):
                turn.note(waiting)
            raise ApprovalRequired(waiting) from None

    def _call(self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]) -> ToolCall:
        schema, turn, call_id = _function_schema(tool), last_turn(ctx.messages), ctx.tool_call_id or ""
        arguments = copy.deepcopy(tool_args)
        given = self.given.get(call_id, tool_args)
        typed = schema is not None and (schema.parameter_fields or schema.single_arg_name)
        if not typed and arguments == given:  # nothing has validated them, as for a tool of an MCP server
            arguments = by_schema(name, tool.tool_def.parameters_json_schema, arguments)
        part = next((call for call in turn.response.tool_calls if call.tool_call_id == call_id), None) if turn else None
        surroundings = [name for name, value in ((CONTEXT, ctx.deps), ("user_id", ctx.user_id)) if value is not None]
        function = schema.function if schema else None
        offered = tool.tool_def.parameters_json_schema.get("properties") or {}
        return ToolCall(
            id=turn.request_id(part) if turn and part else request_id(uuid4().hex, name, call_id),
            tool=name,
            call_id=call_id,
            given=given,
            arguments=arguments,
            thread=turn.response.conversation_id if turn else ctx.conversation_id,
            context=ctx.deps,
            surroundings=surroundings if schema is None or schema.takes_ctx else [],
            function=function,
            fixed=fixed_defaults(function, offered, arguments),
            secrets=secret_arguments(function),
            resumed=ctx.tool_call_approved,
            resumable=self.setup.pause,
            demands_approval=tool.tool_def.kind == "unapproved",
        )


def _function_schema(tool: ToolsetTool[Any]) -> Any:
    """What the framework knows about the function behind a tool, or None if that is not a Python function."""
    while source := getattr(tool, "source_tool", None):
        tool = source
    schema = getattr(getattr(tool, "call_func", None), "__self__", None)
    return schema if hasattr(schema, "takes_ctx") else None


def _ending(error: Exception) -> Ending:
    if isinstance(error, ApprovalRequired | CallDeferred):
        return "paused" if isinstance(error, ApprovalRequired) else "unknown"
    return "failed" if isinstance(error, ModelRetry | ToolFailed) else "crashed"
