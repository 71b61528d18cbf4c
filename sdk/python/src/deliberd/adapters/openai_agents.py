"""Approvals for the OpenAI Agents SDK. See docs/reference/frameworks.md."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, TypeVar

from agents import FunctionTool, RunContextWrapper, RunResult, RunResultStreaming, RunState, Tool, ToolApprovalItem

from ._call import TOOL_CHANGED, Waiting, waiting_in
from ._openai_notes import Notes
from ._openai_tool import Guard, guard_of
from ._setup import Adapter

__all__ = ["Approvals"]

_State = TypeVar("_State", bound=RunState[Any, Any])


class Approvals(Adapter):
    """A function tool with a rule runs only after the cluster's approval. With `pause`, an undecided call interrupts the run."""

    def tools(self, tools: Sequence[Tool]) -> list[Tool]:
        """Returns the list for `Agent(tools=...)`, with a guarded copy of each tool that has a rule."""
        self._setup.check_names(tool.qualified_name for tool in tools if isinstance(tool, FunctionTool))
        rules = self._setup.rules
        return [
            Guard(self._setup, t).tool if isinstance(t, FunctionTool) and t.qualified_name in rules else t for t in tools
        ]

    def waiting(self, paused: RunResult | RunResultStreaming | RunState[Any, Any]) -> list[Waiting]:
        """The calls for which a run has paused, from its result or its state."""
        state = paused if isinstance(paused, RunState) else paused.to_state()
        return waiting_in(
            Notes(_context_of(state, item)).waiting.get(item.call_id or "") for item in state.get_interruptions()
        )

    async def resume(self, state: _State) -> _State:
        """Releases the interruptions whose requests are decided, and returns the state for `Runner.run`. The others pause again."""
        for item in state.get_interruptions():
            wrapper = _context_of(state, item)
            call_id, guard = item.call_id or "", guard_of(item)
            if not guard and (waiting := Notes(wrapper).waiting.get(call_id)):
                await self._setup.abandon(self._setup.concurrent, waiting["id"])
                state.reject(item, rejection_message=TOOL_CHANGED)
            if not guard or item.qualified_name not in self._setup.rules:
                continue
            if (
                wrapper.get_approval_status(guard.tool.name, call_id, existing_pending=item, current_invocation=item)
                is False
            ):
                continue  # the program has rejected the call itself
            if not await guard.still_waits(wrapper, call_id, item.arguments):
                state.approve(item)
        return state


def _context_of(state: RunState[Any, Any], item: ToolApprovalItem) -> RunContextWrapper[Any]:
    """The context of the run that has made a call, which is a nested run if an agent is used as a tool."""
    nested = state._find_nested_approval_state(item)
    owner = nested[0] if nested else state
    return owner._context or RunContextWrapper(None)
