"""Puts the approval between a LangChain tool's validation and its run."""

from __future__ import annotations

import copy
from collections.abc import Awaitable, Callable
from typing import Any, TypeVar
from uuid import uuid4

from langchain_core.messages import ToolMessage
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import BaseTool, StructuredTool, Tool, ToolException
from langgraph.errors import GraphBubbleUp, GraphInterrupt, ParentCommand
from langgraph.prebuilt.tool_node import ToolCallRequest, _get_all_injected_args
from langgraph.types import interrupt

from .._errors import PendingError
from .._session import Session
from .._transport import finish
from ._call import CONTEXT, Refusal, ToolCall, request_id
from ._defaults import fixed_defaults
from ._guarded import Ending, Guarded
from ._langchain_history import checkpoints, last_turn, messages_of, thread_of
from ._langchain_settings import NOTE, Settings, own_settings
from ._setup import Setup
from ._validation import by_schema, secret_arguments

T = TypeVar("T")

_TOOL_FIELDS = {
    f"self.{name}"
    for base in (StructuredTool, Tool)
    for name in (*base.model_fields, *base.__private_attributes__, *dir(base))
}


async def run_guarded(
    setup: Setup, session: Session, request: ToolCallRequest, handler: Callable[[ToolCallRequest], Awaitable[T]]
) -> T:
    """Replaces a tool that has a rule with a copy that asks first. The ToolNode injects its arguments as usual."""
    # Earlier middleware may have replaced the tool, so the name in the call is not enough.
    name = request.tool.name if request.tool and request.tool.name in setup.rules else request.tool_call["name"]
    if request.tool is None or name not in setup.rules:
        output = await handler(request)  # another Approvals may guard the call, and then uses its request or pauses
        if setup.pause and _is_resumed(request):  # its tool or its rule may have gone since the pause
            await setup.abandon_unsettled(session, [_request_id(request)])
        return output
    config = request.runtime.config
    saved = await checkpoints(setup, session, config) if setup.pause else []
    settings = Settings(session, _request_id(request), config, saved)
    settings.restore()
    invocation = _Invocation(setup, request, request.tool, name, settings)
    return await handler(request.override(tool=_patched(request.tool, invoke=invocation.invoke, ainvoke=invocation.ainvoke)))


def _is_resumed(request: ToolCallRequest) -> bool:
    turn = last_turn(messages_of(request.state))
    return bool(request.runtime.config.get("configurable", {}).get("__pregel_resuming") or (turn and turn.later))


def _request_id(request: ToolCallRequest) -> str:
    turn, call, config = last_turn(messages_of(request.state)), request.tool_call, request.runtime.config
    if turn and any(each["id"] == call["id"] for each in turn.message.tool_calls):
        return turn.request_id(call, config)
    task = request.runtime.execution_info  # the call does not come from a message, but its task keeps its id
    return request_id([thread_of(config), task.task_id if task else uuid4().hex], call["name"], call["id"])


def _patched(tool: BaseTool, **methods: Callable[..., Any]) -> BaseTool:
    patched = tool.model_copy()
    for name, method in methods.items():
        object.__setattr__(patched, name, method)
    return patched


class _Invocation:
    def __init__(self, setup: Setup, request: ToolCallRequest, tool: BaseTool, name: str, settings: Settings) -> None:
        self.setup, self.request, self.tool, self.name = setup, request, tool, name
        self.config, self.settings = request.runtime.config, settings
        injected = _get_all_injected_args(tool)
        self.injected = injected.all_injected_keys | ({injected.runtime} if injected.runtime else set())

    def invoke(self, call: dict[str, Any], config: RunnableConfig) -> Any:
        async def run(tool: BaseTool) -> Any:
            return tool.invoke(call, config)

        return finish(self._guard(self.setup.blocking, call, run))

    async def ainvoke(self, call: dict[str, Any], config: RunnableConfig) -> Any:
        return await self._guard(self.setup.concurrent, call, lambda tool: tool.ainvoke(call, config))

    async def _guard(self, session: Session, call: dict[str, Any], run: Callable[[BaseTool], Awaitable[Any]]) -> Any:
        given = {name: value for name, value in call["args"].items() if name not in self.injected}
        try:
            positional, values = self._validate(call["args"] | copy.deepcopy(given), call["id"])
            guarded = Guarded(self.setup, session, self._call(given, values))
            await self._decide(guarded)
        except Refusal as refusal:
            return ToolMessage(str(refusal), name=call["name"], tool_call_id=call["id"], status="error")
        except _Invalid as invalid:  # the tool's own handle_validation_error applies
            return await run(self._with_arguments(invalid.throw))

        def run_with(approved: dict[str, Any]) -> Awaitable[Any]:
            exact = values | approved
            return run(self._with_arguments(lambda *_: (tuple(exact.values()), {}) if positional else ((), dict(exact))))

        return await guarded.run(
            run_with, _ending, lambda output: isinstance(output, ToolMessage) and output.status == "error"
        )

    async def _decide(self, guarded: Guarded) -> None:
        try:
            await guarded.decide(start=True)
        except PendingError as pending:
            asked = self.settings.at_asking(pending.details["subject"], guarded.continues)
            while self.setup.pause:  # interrupt returns each resume value, and raises when none is left
                interrupt(guarded.waiting(pending) | {NOTE: asked})
            raise
        if guarded.continues or self.settings.asked is not None:
            self.settings.warn_of_changes()

    def _with_arguments(self, arguments: Callable[..., Any]) -> BaseTool:
        """A copy of the tool that does not validate again. Its body still belongs to the original."""
        return _patched(self.tool, _to_args_and_kwargs=arguments, _run=self.tool._run, _arun=self.tool._arun)

    def _validate(self, arguments: dict[str, Any], call_id: str | None) -> tuple[bool, dict[str, Any]]:
        """Returns whether the tool takes its one value by position, and its values by name."""
        if isinstance(self.tool.args_schema, dict):
            own = {name: value for name, value in arguments.items() if name not in self.injected}
            arguments = arguments | by_schema(self.name, self.tool.args_schema, own)
        try:
            positional, named = self.tool._to_args_and_kwargs(arguments, call_id)
        except (ValueError, ToolException) as error:  # ValidationError is a ValueError
            raise _Invalid(error) from None
        if positional:
            return True, dict(zip(self.tool.args or ["input"], positional, strict=False))
        return False, named

    def _function(self) -> Callable[..., Any]:
        return getattr(self.tool, "func", None) or getattr(self.tool, "coroutine", None) or self.tool._run

    def _call(self, given: dict[str, Any], values: dict[str, Any]) -> ToolCall:
        settings, function = self.config.get("configurable", {}), self._function()
        injected = {name: value for name, value in values.items() if name in self.injected}
        own = own_settings(self.config)
        return ToolCall(
            id=_request_id(self.request),
            tool=self.name,
            call_id=self.request.tool_call["id"] or "",
            given=given,
            arguments={name: value for name, value in values.items() if name not in injected},
            thread=thread_of(self.config),
            context=self.request.runtime.context,
            surroundings=[*own, *injected, *([] if self.request.runtime.context is None else [CONTEXT])],
            function=function,
            ignore=_TOOL_FIELDS if getattr(function, "__self__", None) is self.tool else (),
            injected=injected,
            fixed=self._fixed(values),
            secrets=secret_arguments(function, self.tool.args_schema),
            resumed=_is_resumed(self.request),
            resumable=bool(settings.get("__pregel_checkpointer")),
        )

    def _fixed(self, values: dict[str, Any]) -> dict[str, Any]:
        schema = self.tool.args_schema
        offered = schema.get("properties") or {} if isinstance(schema, dict) else self.tool.args
        return fixed_defaults(self._function(), offered, values, schema)


class _Invalid(Exception):
    def __init__(self, error: Exception) -> None:
        self.error = error

    def throw(self, *_: object) -> None:
        raise self.error


def _ending(error: Exception) -> Ending:
    if isinstance(error, GraphBubbleUp):
        return "paused" if isinstance(error, GraphInterrupt) else "ran" if isinstance(error, ParentCommand) else "unknown"
    return "crashed"
