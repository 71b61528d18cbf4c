"""Puts the approval between a LangChain tool's validation and its run."""

from __future__ import annotations

import copy
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from typing import Any
from uuid import uuid4

from langchain_core.messages import BaseMessage, ToolMessage
from langchain_core.runnables import RunnableConfig
from langchain_core.tools import BaseTool, StructuredTool, Tool, ToolException
from langgraph.errors import GraphBubbleUp, GraphInterrupt, ParentCommand
from langgraph.prebuilt.tool_node import ToolCallRequest, ToolRuntime, _get_all_injected_args
from langgraph.types import interrupt
from pydantic import BaseModel

from .._arguments import ABSENT
from .._errors import PendingError
from .._session import Session
from .._transport import finish
from ._call import Refusal, ToolCall, request_id
from ._defaults import fixed_defaults
from ._guarded import Ending, Guarded
from ._langchain_history import last_turn, messages_of, thread_of
from ._setup import Setup
from ._validation import by_schema, secret_arguments

# The framework's and its middleware's own entries, which differ from one invocation to the next.
_STATE = ("jump_to", "structured_response", "remaining_steps", "is_last_step")
_SETTINGS = ("thread_id", "run_id", "user-agent")
_SETTING_PREFIXES = ("__", "checkpoint_", "langgraph_", "langsmith-", "x-")


def guarded_request(setup: Setup, request: ToolCallRequest) -> ToolCallRequest:
    """Replaces a tool that has a rule with a copy that asks first. The ToolNode injects its arguments as usual."""
    # Earlier middleware may have replaced the tool, so the name in the call is not enough.
    name = request.tool.name if request.tool and request.tool.name in setup.rules else request.tool_call["name"]
    if request.tool is None or name not in setup.rules:
        return request
    invocation = _Invocation(setup, request, request.tool, name)
    return request.override(tool=_patched(request.tool, invoke=invocation.invoke, ainvoke=invocation.ainvoke))


def _patched(tool: BaseTool, **methods: Callable[..., Any]) -> BaseTool:
    patched = tool.model_copy()
    for name, method in methods.items():
        object.__setattr__(patched, name, method)
    return patched


class _Invocation:
    def __init__(self, setup: Setup, request: ToolCallRequest, tool: BaseTool, name: str) -> None:
        self.setup, self.request, self.tool, self.name = setup, request, tool, name
        self.config = request.runtime.config
        injected = _get_all_injected_args(tool)
        self.framework_arguments = {injected.store, injected.runtime}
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
            while self.setup.pause:  # interrupt returns each resume value, and raises when none is left
                interrupt(guarded.waiting(pending))
            raise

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
        turn, call = last_turn(messages_of(self.request.state)), self.request.tool_call
        injected = {name: value for name, value in values.items() if name in self.injected}
        if turn and any(each["id"] == call["id"] for each in turn.message.tool_calls):
            name = turn.request_id(call, self.config)
        else:  # the call does not come from a message, but its task has the same id when it is resumed
            task = self.request.runtime.execution_info
            name = request_id([thread_of(self.config), task.task_id if task else uuid4().hex], call["name"], call["id"])
        return ToolCall(
            id=name,
            tool=self.name,
            call_id=call["id"] or "",
            given=given,
            arguments={name: value for name, value in values.items() if name not in injected},
            thread=thread_of(self.config),
            context=self.request.runtime.context,
            surroundings=self._surroundings(injected) or None,
            function=function,
            receiver_state=_own_fields(self.tool) if getattr(function, "__self__", None) is self.tool else ABSENT,
            injected=injected,
            fixed=self._fixed(values),
            secrets=secret_arguments(function, self.tool.args_schema),
            resumed=bool(settings.get("__pregel_resuming") or (turn and turn.later)),
            resumable=bool(settings.get("__pregel_checkpointer")),
        )

    def _fixed(self, values: dict[str, Any]) -> dict[str, Any]:
        schema = self.tool.args_schema
        offered = schema.get("properties") or {} if isinstance(schema, dict) else self.tool.args
        return fixed_defaults(self._function(), offered, values, schema)

    def _surroundings(self, injected: dict[str, Any]) -> dict[str, Any]:
        """Any tool can read the context and the configuration. Only one that asks for it gets the state."""
        settings = self.config.get("configurable", {})
        own = {
            name: settings[name]
            for name in sorted(settings)
            if name not in _SETTINGS and not name.startswith(_SETTING_PREFIXES)
        }
        found = {
            "context": self.request.runtime.context,
            "configurable": own,
            "user": settings.get("langgraph_auth_user_id"),
        }
        for name, value in sorted(injected.items()):
            if isinstance(value, ToolRuntime) or value is self.request.state or _is_state(value):
                found["state"] = self._state()
            elif name not in self.framework_arguments and not _is_messages(value) and value != self.request.tool_call["id"]:
                found[f"argument-{name}"] = self._as_saved(value)
        return {name: value for name, value in found.items() if value is not None and value != {}}

    def _state(self) -> dict[str, Any]:
        state = self.request.state
        fields = state if isinstance(state, Mapping) else getattr(state, "__dict__", {})
        names = [
            name
            for name in sorted(fields)
            if name not in _STATE and not name.startswith("_") and not name.endswith("_call_count")
        ]
        return {name: self._as_saved(fields[name]) for name in names if not _is_messages(fields[name])}

    def _as_saved(self, value: object) -> object:
        """A resumed run reads its state from a checkpoint, where a tuple, for example, has become a list."""
        saver = self.config.get("configurable", {}).get("__pregel_checkpointer")
        if saver and isinstance(value, dict | list | tuple | BaseModel):
            with suppress(TypeError, ValueError):
                return saver.serde.loads_typed(saver.serde.dumps_typed(value))
        return value


class _Invalid(Exception):
    def __init__(self, error: Exception) -> None:
        self.error = error

    def throw(self, *_: object) -> None:
        raise self.error


def _ending(error: Exception) -> Ending:
    if isinstance(error, GraphBubbleUp):
        return "paused" if isinstance(error, GraphInterrupt) else "ran" if isinstance(error, ParentCommand) else "unknown"
    return "crashed"


def _is_messages(value: object) -> bool:
    """Messages are not bound, because the user may add one while the call waits."""
    return isinstance(value, list) and any(isinstance(item, BaseMessage) for item in value)


def _is_state(value: object) -> bool:
    return not isinstance(value, list) and _is_messages(messages_of(value))


def _own_fields(tool: BaseTool) -> dict[str, Any]:
    """What a subclass of BaseTool adds to it, such as the customer for whom the tool was made."""
    inherited = {name for base in (StructuredTool, Tool) for name in (*base.model_fields, *base.__private_attributes__)}
    fields = {name: getattr(tool, name) for name in type(tool).model_fields} | (tool.__pydantic_private__ or {})
    return {name: value for name, value in fields.items() if name not in inherited}
