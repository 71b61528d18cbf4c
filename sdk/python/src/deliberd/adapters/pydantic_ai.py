"""Approvals for Pydantic AI. See docs/reference/frameworks.md."""

from __future__ import annotations

import copy
import functools
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from pydantic_ai import AgentRunResult, CallToolsNode, DeferredToolRequests, DeferredToolResults, RunContext, UserPromptNode
from pydantic_ai.capabilities import AbstractCapability, CapabilityOrdering, WrapperCapability
from pydantic_ai.messages import ModelMessage, ModelRequest, ToolCallPart, UserPromptPart
from pydantic_ai.models import ModelRequestContext
from pydantic_ai.tools import ToolDefinition, ToolDenied
from pydantic_ai.toolsets import AbstractToolset
from pydantic_graph import End

from ._call import TOOL_CHANGED, Waiting, waiting_in
from ._pydantic_tool import GuardedToolset
from ._pydantic_turn import last_turn
from ._setup import Adapter, Setup, find

__all__ = ["Approvals"]


class Approvals(Adapter, AbstractCapability[Any]):
    """A capability: a tool with a rule runs only after the cluster's approval.

    With `pause`, an undecided call ends the run with DeferredToolRequests, which must be among the agent's output types.
    """

    @functools.cached_property
    def _given(self) -> dict[str, object]:
        """By call id, the arguments before validation."""
        return {}

    def resume(self, history: Sequence[ModelMessage]) -> DeferredToolResults:
        """The `deferred_tool_results` that retry a paused run's calls. The cluster still decides on each of them."""
        calls = turn.unanswered() if (turn := last_turn(history)) else []
        own = [call for call in calls if call.tool_name in self._setup.rules]
        return DeferredToolResults(approvals={call.tool_call_id: True for call in own})

    def waiting(self, paused: AgentRunResult[Any] | Sequence[ModelMessage]) -> list[Waiting]:
        """The calls for which a run has paused, from its result or its messages."""
        turn = last_turn(paused.all_messages() if isinstance(paused, AgentRunResult) else paused)
        return waiting_in(turn.notes().get(call.tool_call_id) for call in turn.unanswered()) if turn else []

    async def for_run(self, ctx: RunContext[Any]) -> AbstractCapability[Any]:
        own = copy.copy(self)
        own._given = {}
        return own

    async def before_node_run(self, ctx: RunContext[Any], *, node: Any) -> Any:
        """A new prompt resumes the calls that wait, whereas the framework would refuse it or give up on them."""
        if not self._setup.pause or not isinstance(node, UserPromptNode):
            return node
        if not (turn := last_turn(ctx.messages)) or not (calls := turn.unanswered()):
            return node
        setups, results = self._setups(ctx), node.deferred_tool_results
        orphans = [call for call in turn.orphans(setups) if call in calls]
        if results is None:
            ruled = [call for call in calls if call not in orphans]
            for call in ruled:
                if not (setup := setups.get(call.tool_name)) or not await find(setup.concurrent, turn.request_id(call)):
                    return node
            results = DeferredToolResults(approvals={call.tool_call_id: True for call in ruled})
        denied = {call.tool_call_id: ToolDenied(TOOL_CHANGED) for call in orphans if call.tool_call_id not in results.calls}
        return replace(node, deferred_tool_results=replace(results, approvals={**denied, **results.approvals}))

    def _setups(self, ctx: RunContext[Any]) -> dict[str, Setup]:
        """By tool, the setup that has its rule. An agent can have several Approvals."""
        setups: dict[str, Setup] = {}
        for capability in (*ctx.capabilities.values(), self):
            inner = capability
            while isinstance(inner, WrapperCapability):
                inner = inner.wrapped
            if isinstance(inner, Approvals):
                setups |= dict.fromkeys(inner._setup.rules, inner._setup)
        return setups

    async def after_node_run(self, ctx: RunContext[Any], *, node: Any, result: Any) -> Any:
        """Keeps the prompt of a run that pauses again, which the framework would drop."""
        paused = isinstance(result, End) and isinstance(result.data.output, DeferredToolRequests)
        if paused and isinstance(node, CallToolsNode) and node.user_prompt is not None:
            prompt = UserPromptPart(node.user_prompt)
            ctx.messages.append(
                ModelRequest([prompt], timestamp=prompt.timestamp, run_id=ctx.run_id, conversation_id=ctx.conversation_id)
            )
        return result

    async def before_model_request(self, ctx: RunContext[Any], request_context: ModelRequestContext) -> ModelRequestContext:
        """The model is about to go on, so none of its last calls can run any more."""
        if turn := last_turn(ctx.messages):
            calls = [call for call in turn.response.tool_calls if call.tool_name in self._setup.rules]
            calls += turn.orphans(self._setups(ctx))
            await self._setup.abandon_unsettled(self._setup.concurrent, map(turn.request_id, calls))
        return request_context

    async def before_tool_validate(
        self, ctx: RunContext[Any], *, call: ToolCallPart, tool_def: ToolDefinition, args: Any
    ) -> Any:
        self._given[call.tool_call_id] = replace(call, args=copy.deepcopy(args)).args_as_dict()
        return args

    def get_ordering(self) -> CapabilityOrdering:
        return CapabilityOrdering(position="innermost")  # other capabilities change the arguments first

    def get_wrapper_toolset(self, toolset: AbstractToolset[Any]) -> AbstractToolset[Any]:
        return GuardedToolset(toolset, self._setup, self._given)

    @classmethod
    def get_serialization_name(cls) -> None:
        return None
