"""Puts the approval between the validation and the run of a function tool of OpenAI Agents."""

from __future__ import annotations

import copy
import inspect
import json
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from agents import (
    FunctionTool,
    RunContextWrapper,
    ToolApprovalItem,
    ToolGuardrailFunctionOutput,
    ToolInputGuardrail,
    ToolInputGuardrailData,
)
from agents._function_tool_arguments import PreparedFunctionArguments
from agents.exceptions import ModelBehaviorError
from agents.function_schema import FuncSchema
from agents.tool_context import ToolContext
from pydantic import ValidationError

from .._errors import PendingError
from ._call import CONTEXT, Refusal, ToolCall, request_id
from ._defaults import fixed_defaults
from ._description import has_named_context
from ._guarded import Guarded
from ._openai_notes import Notes
from ._setup import Setup, find
from ._validation import by_schema, invalid, secret_arguments

# Each call has a task of its own. This carries the validated call from one hook to the next, and to the tool.
_validated: ContextVar[tuple[object, Guarded]] = ContextVar("deliberd.validated")


def guard_of(item: ToolApprovalItem) -> Guard | None:
    tools = [
        tool for tool in item.agent.tools if isinstance(tool, FunctionTool) and tool.qualified_name == item.qualified_name
    ]
    return next((vars(tool)["_deliberd"] for tool in tools if "_deliberd" in vars(tool)), None)


class Guard:
    """`tool` is a guarded copy of the original."""

    def __init__(self, setup: Setup, original: FunctionTool) -> None:
        self.setup, self.name, self.original = setup, original.qualified_name, original
        self.tool = tool = copy.copy(original)
        # @function_tool turns exceptions into results. The guard goes inside that layer, to see whether the tool has failed.
        layered = tool.on_invoke_tool is not original.on_invoke_tool and hasattr(tool.on_invoke_tool, "_invoke_tool_impl")
        holder, slot = (tool.on_invoke_tool, "_invoke_tool_impl") if layered else (tool, "on_invoke_tool")
        self._body = getattr(holder, slot)
        self._function: Callable[..., Any] | None = getattr(original, "__wrapped__", None)
        parts = inspect.getclosurevars(self._body).nonlocals if self._function else {}
        self._schema: FuncSchema | None = parts["schema"] if parts else None
        self._preparer = parts.get("_prepare_arguments")
        setattr(holder, slot, self._invoke)
        tool.tool_input_guardrails = [*(tool.tool_input_guardrails or ()), ToolInputGuardrail(self._wait, "deliberd")]
        tool.needs_approval = self._must_pause if setup.pause else False
        tool.is_enabled = self._is_enabled if setup.pause else original.is_enabled
        vars(tool)["_deliberd"] = self

    async def still_waits(self, wrapper: RunContextWrapper[Any], call_id: str, text: str | None) -> bool:
        """A saved state may lack the context with which the run continues, so a named one changes no request here."""
        request = await find(self.setup.concurrent, self._request_id(wrapper, call_id))
        if request is None:  # the framework pauses by itself for arguments that are empty or not JSON
            return await self._pauses(wrapper, call_id, text)
        named = self.setup.context or self.setup.thread or Notes(wrapper).waiting.get(call_id, {}).get("named")
        with suppress(Refusal, AttributeError, LookupError, TypeError):  # the program's functions need their context
            guarded = await self._guarded(wrapper, call_id, text)
            if not named and guarded.replaces(request):  # once it is released, the call cannot pause again
                return await self._pauses(wrapper, call_id, text)
            if request.decision is None:
                await guarded.release(request)
        if request.decision is None:
            await request.refresh()
        return request.decision is None or bool(self.setup.retry_in(request))

    async def _is_enabled(self, wrapper: RunContextWrapper[Any], agent: Any) -> bool:
        """The framework asks this before each response, so it also closes the requests of calls that it has answered itself."""
        notes, invocations = Notes(wrapper), wrapper._tool_invocations
        notes.name_run()  # before any pause, so that all workers that load the state share the id
        for call_id, waiting in notes.waiting.items():
            if waiting["tool"] == self.name and call_id in invocations and invocations[call_id].completed:
                notes.remove(call_id)
                await self.setup.abandon_unsettled(self.setup.concurrent, [waiting["id"]])
        enabled = self.original.is_enabled
        return bool(await _resolved(enabled(wrapper, agent) if callable(enabled) else enabled))

    async def _must_pause(self, wrapper: RunContextWrapper[Any], arguments: dict[str, Any], call_id: str) -> bool:
        return await self._pauses(wrapper, call_id, json.dumps(arguments))

    async def _pauses(self, wrapper: RunContextWrapper[Any], call_id: str, text: str | None) -> bool:
        with suppress(Refusal):  # the guardrail tells the model
            guarded = await self._guarded(wrapper, call_id, text)
            try:
                await guarded.decide(start=False)
            except PendingError as pending:
                named = has_named_context(guarded.session, guarded.call)
                Notes(wrapper).add(guarded.waiting(pending) | {"named": named})
                return True
        return False

    async def _wait(self, data: ToolInputGuardrailData) -> ToolGuardrailFunctionOutput:
        """Waiting in a guardrail does not count against the tool's timeout, and an error here ends the run."""
        context = data.context
        try:
            guarded = await self._guarded(context, context.tool_call_id, context.tool_arguments)
            await guarded.decide(start=False, may_ask=not self.setup.pause)
        except Refusal as refusal:
            return ToolGuardrailFunctionOutput.reject_content(str(refusal))
        except PendingError:  # guardrails can also run before a pause
            pass
        return ToolGuardrailFunctionOutput.allow()

    async def _invoke(self, context: ToolContext[Any], text: str) -> Any:
        """Enforces the decision. A saved state can make the framework skip the two hooks, but not this."""
        try:
            guarded = await self._guarded(context, context.tool_call_id, text)
            await guarded.decide(start=True, may_ask=not self.setup.pause)
        except Refusal as refusal:
            return str(refusal)
        except PendingError:
            await self.setup.abandon(self.setup.concurrent, self._request_id(context, context.tool_call_id))
            return f"the call of {self.name} has not run now, because the run has gone on before its approval (undecided)"
        return await guarded.run(lambda arguments: self._run(context, text, arguments), lambda _: "failed")

    async def _run(self, context: ToolContext[Any], text: str, arguments: dict[str, Any]) -> Any:
        if self._schema is None:
            return await self._body(context, json.dumps(arguments))
        positional, named = self._positions(self._schema, arguments)
        context._function_tool_arguments = PreparedFunctionArguments(self._preparer, text, positional, named)
        return await self._body(context, text)

    def _request_id(self, wrapper: RunContextWrapper[Any], call_id: str) -> str:
        return request_id(Notes(wrapper).run, self.name, call_id)  # the framework refuses a call id that a run repeats

    async def _guarded(self, wrapper: RunContextWrapper[Any], call_id: str, text: str | None) -> Guarded:
        given = self._parse(text)
        key = self, self._request_id(wrapper, call_id), json.dumps(given)
        if (known := _validated.get(None)) and known[0] == key and known[1].call.context is wrapper.context:
            return known[1]
        arguments = self._validate(copy.deepcopy(given))
        takes_context = self._schema is None or self._schema.takes_context
        model = self._schema and self._schema.params_pydantic_model
        offered = self.original.params_json_schema.get("properties") or {}
        call = ToolCall(
            id=key[1],
            tool=self.name,
            call_id=call_id,
            given=given,
            arguments=arguments,
            thread=Notes(wrapper).run,
            context=wrapper.context,
            surroundings=[CONTEXT] if takes_context and wrapper.context is not None else [],
            function=self._function,
            fixed=fixed_defaults(self._function, offered, arguments, model),
            secrets=secret_arguments(self._function, model),
            resumed=call_id in Notes(wrapper).waiting,
            resumable=self.setup.pause,
            demands_approval=self.original.needs_approval is True,
        )
        if callable(condition := self.original.needs_approval):
            call.exempt = not await _resolved(condition(wrapper, arguments, call_id))
        guarded = Guarded(self.setup, self.setup.concurrent, call)
        _validated.set((key, guarded))
        return guarded

    def _parse(self, text: str | None) -> dict[str, Any]:
        try:
            given = json.loads(text or "{}", parse_constant=_refuse_constant)
        except (ValueError, RecursionError):
            given = None
        if not isinstance(given, dict):
            raise invalid(self.name, ["they are not a JSON object"])
        return given

    def _validate(self, given: dict[str, Any]) -> dict[str, Any]:
        if self._schema is None:
            return by_schema(self.name, self.original.params_json_schema, given)
        try:
            parsed = self._schema.params_pydantic_model(**given)
            self._schema.to_call_args(parsed)
        except ValidationError as error:
            raise invalid(
                self.name, [f"{'.'.join(map(str, each['loc']))}: {each['msg']}" for each in error.errors()]
            ) from None
        except ModelBehaviorError as error:
            raise invalid(self.name, [error.message]) from None
        return dict(vars(parsed))

    @staticmethod
    def _positions(schema: FuncSchema, arguments: dict[str, Any]) -> tuple[list[Any], dict[str, Any]]:
        parsed = object.__new__(schema.params_pydantic_model)
        vars(parsed).update(arguments)
        return schema.to_call_args(parsed)


async def _resolved(value: Any) -> Any:
    return await value if inspect.isawaitable(value) else value


def _refuse_constant(name: str) -> None:
    raise ValueError(f"{name} is not JSON")
