"""A model's tool call, in the terms that all frameworks share."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from .._canonical import sha256

CONTEXT = "the run's context"
TOOL_CHANGED = "this call cannot be continued, because its tool or its rule has been removed"


class Refusal(Exception):
    """The tool does not run, and the model reads this message as its result."""


@dataclass(frozen=True)
class Waiting:
    """A call for which a run has paused."""

    id: str
    """The request's id, for `Client.get_request`."""
    subject: str
    """The Agora round."""
    tool: str
    call_id: str
    thread: str | None
    """What `Handle.thread` gives for this request."""


def waiting_in(values: Iterable[object]) -> list[Waiting]:
    """Picks this package's entries out of what a framework has stored about its pauses."""
    names = [field.name for field in dataclasses.fields(Waiting)]
    ours = [value for value in values if isinstance(value, Mapping) and all(name in value for name in names)]
    return [Waiting(*(value[name] for name in names)) for value in ours]


def request_id(turn: object, tool: str, call_id: str | None) -> str:
    """Names a call by its place in a conversation, so that its request is found even if the call has changed.

    `turn` identifies the model's response, because some servers number the calls of each response from call_0.
    """
    readable = re.sub("[^ -~]", "?", call_id or "")[:160]
    return f"{readable}#{sha256(ascii([turn, tool, call_id]).encode()).hex()[:26]}"


@dataclass
class ToolCall:
    """A call that has passed validation."""

    id: str
    """From `request_id`."""
    tool: str
    call_id: str
    given: object
    """The model's arguments, before validation."""
    arguments: dict[str, Any]
    """The validated arguments, with defaults."""
    thread: str | None
    context: Any
    """The program's context object, for `Call.context`."""
    surroundings: Collection[str]
    """What the tool can read of the framework's run. It is not bound unless the program names it."""
    function: Callable[..., Any] | None = None
    ignore: Collection[str] = ()
    """The attributes of the function's receiver that belong to the framework."""
    injected: Mapping[str, Any] = field(default_factory=dict)
    """Arguments that the framework supplies."""
    fixed: Mapping[str, Any] = field(default_factory=dict)
    """From `fixed_defaults`. They are not shown, even if they are also in `arguments`."""
    secrets: Collection[str] = ()
    """The arguments that are declared as secret."""
    resumed: bool = False
    """Whether the call may have been seen before."""
    resumable: bool = True
    """Whether a later run could continue the call."""
    demands_approval: bool = False
    """Whether the tool itself is marked as always needing approval."""
    exempt: bool = False
    """Whether the tool's own condition says that this call needs no approval."""
