"""Approvals for the OpenAI Agents SDK. See docs/reference/frameworks.md."""

from __future__ import annotations

import copy
import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from contextvars import ContextVar
from typing import Any, TypeVar

from agents import FunctionTool, RunState, Tool, ToolGuardrailFunctionOutput, ToolInputGuardrail, ToolInputGuardrailData
from agents.tool_context import ToolContext

from .._approval import Decision
from .._client import AsyncClient, Client
from .._errors import InputError, PendingError
from .._rule import Rule
from ._common import Policy, carry_out

__all__ = ["Approvals"]

_State = TypeVar("_State", bound=RunState[Any, Any])

# Each call has a task of its own. This carries the call's outcome from the hook that has obtained it to the tool.
_obtained: ContextVar[dict[tuple[int, str, str], Decision | str]] = ContextVar("deliberd_obtained")


class Approvals:
    """A function tool with a rule runs only after the cluster's approval. With `pause`, an undecided call interrupts the run."""

    def __init__(self, client: Client | AsyncClient, rules: Mapping[str, Rule], *, pause: bool = False) -> None:
        self._policy = Policy(client, rules, pause)

    def tools(self, tools: Sequence[Tool]) -> list[Tool]:
        """Returns the list for `Agent(tools=...)`, with a guarded copy of each tool that has a rule."""
        self._policy.check_names(tool.qualified_name for tool in tools if isinstance(tool, FunctionTool))
        return [self._guard(t) if isinstance(t, FunctionTool) and t.qualified_name in self._policy.rules else t for t in tools]

    async def resume(self, state: _State) -> _State:
        """Releases the interruptions whose requests are decided, and returns the state for `Runner.run`. The others pause again."""
        for item in state.get_interruptions():
            name = item.qualified_name or ""
            if name in self._policy.rules and not await self._policy.is_pending(name, _parse(item.arguments), item.call_id):
                state.approve(item)
        return state

    def _guard(self, original: FunctionTool) -> FunctionTool:
        policy, name, tool = self._policy, original.qualified_name, copy.copy(original)
        if tool.needs_approval is not False:
            raise InputError("bad_setup", f"{name} has both a rule and needs_approval", "remove needs_approval")

        async def obtain(arguments: Any, call_id: str, *, keep: bool) -> Decision | str:
            key = (id(tool), call_id, json.dumps(arguments))
            outcome = _obtained.get({}).pop(key, None) or await policy.decide(policy.concurrent, name, arguments, call_id)
            if keep:
                _obtained.set({key: outcome})
            return outcome

        async def needs_approval(_: object, arguments: dict[str, Any], call_id: str) -> bool:
            with suppress(PendingError):
                await obtain(arguments, call_id, keep=True)
                return False
            return True

        async def wait(data: ToolInputGuardrailData) -> ToolGuardrailFunctionOutput:
            """Waiting in a guardrail does not count against the tool's timeout."""
            with suppress(PendingError):  # guardrails can also run before a pause
                outcome = await obtain(_parse(data.context.tool_arguments), data.context.tool_call_id, keep=True)
                if isinstance(outcome, str):
                    return ToolGuardrailFunctionOutput.reject_content(outcome)
            return ToolGuardrailFunctionOutput.allow()

        async def invoke(context: ToolContext[Any], text: str) -> Any:
            """Enforces the decision. A saved state can make the framework skip the two hooks, but not this."""
            arguments = _parse(text)
            try:
                outcome = await obtain(arguments, context.tool_call_id, keep=False)
            except PendingError as pending:
                return f"the call of {name} has not run: {pending.message}"
            if isinstance(outcome, str):
                return outcome
            return await carry_out(policy.concurrent, outcome, lambda: body(context, json.dumps(arguments)))

        # @function_tool turns exceptions into results. The guard goes inside that layer, to see whether the tool has failed.
        layered = tool.on_invoke_tool is not original.on_invoke_tool and hasattr(tool.on_invoke_tool, "_invoke_tool_impl")
        holder, slot = (tool.on_invoke_tool, "_invoke_tool_impl") if layered else (tool, "on_invoke_tool")
        body = getattr(holder, slot)
        setattr(holder, slot, invoke)
        tool.tool_input_guardrails = [*(tool.tool_input_guardrails or ()), ToolInputGuardrail(wait, "deliberd")]
        tool.needs_approval = needs_approval if policy.pause else False
        return tool


def _parse(text: str | None) -> Any:
    """The arguments of a call. Broken JSON becomes None, which `Policy.decide` refuses."""
    try:
        return json.loads(text or "{}")
    except (ValueError, RecursionError):
        return None
