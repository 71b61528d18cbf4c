"""Approvals for Pydantic AI. See docs/reference/frameworks.md."""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from pydantic_ai import ApprovalRequired, CallDeferred, DeferredToolResults, RunContext, ToolFailed
from pydantic_ai.capabilities import AbstractCapability, CapabilityOrdering
from pydantic_ai.messages import ModelMessage, ModelResponse
from pydantic_ai.toolsets import AbstractToolset, ToolsetTool, WrapperToolset

from .._client import AsyncClient, Client
from .._errors import PendingError
from .._rule import Rule
from ._common import Policy, carry_out

__all__ = ["Approvals"]


class Approvals(AbstractCapability[Any]):
    """A capability: a tool with a rule runs only after the cluster's approval.

    With `pause`, an undecided call ends the run with DeferredToolRequests, which must be among the agent's output types.
    """

    def __init__(self, client: Client | AsyncClient, rules: Mapping[str, Rule], *, pause: bool = False) -> None:
        self._policy = Policy(client, rules, pause)

    def resume(self, history: Sequence[ModelMessage]) -> DeferredToolResults:
        """The `deferred_tool_results` that retry a paused run's calls. The cluster still decides on each of them."""
        answered: set[str | None] = set()
        for message in reversed(history):
            if isinstance(message, ModelResponse):
                ruled = [call.tool_call_id for call in message.tool_calls if call.tool_name in self._policy.rules]
                return DeferredToolResults(approvals={call_id: True for call_id in ruled if call_id not in answered})
            answered.update(getattr(part, "tool_call_id", None) for part in message.parts)
        return DeferredToolResults()

    def get_ordering(self) -> CapabilityOrdering:
        return CapabilityOrdering(position="innermost")  # other capabilities change the arguments first

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        return _Guarded(toolset, self._policy)

    @classmethod
    def get_serialization_name(cls) -> None:
        return None


@dataclass
class _Guarded(WrapperToolset[Any]):
    policy: Policy

    async def get_tools(self, ctx: RunContext[Any]) -> dict[str, ToolsetTool[Any]]:
        tools = await self.wrapped.get_tools(ctx)
        self.policy.check_names(name for name, tool in tools.items() if tool.tool_def.kind != "external")
        return tools

    async def call_tool(self, name: str, tool_args: dict[str, Any], ctx: RunContext[Any], tool: ToolsetTool[Any]) -> Any:
        if name not in self.policy.rules:
            return await self.wrapped.call_tool(name, tool_args, ctx, tool)
        session, arguments = self.policy.concurrent, copy.deepcopy(tool_args)
        try:
            outcome = await self.policy.decide(session, name, arguments, ctx.tool_call_id)
        except PendingError as pending:
            if self.policy.pause:
                raise ApprovalRequired({"subject": pending.details["subject"]}) from None
            raise
        if isinstance(outcome, str):
            raise ToolFailed(outcome)
        return await carry_out(
            session, outcome, lambda: self.wrapped.call_tool(name, arguments, ctx, tool), signals=(ApprovalRequired, CallDeferred)
        )
