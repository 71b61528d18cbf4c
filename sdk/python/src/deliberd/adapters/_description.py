"""Describes a tool call so that another process can continue it. See docs/reference/frameworks.md."""

from __future__ import annotations

import functools
import json
import re
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from .._arguments import ABSENT, Call, Described, describe
from .._canonical import hash_of
from .._errors import InputError
from .._rule import Rule
from .._session import Session
from .._values.functions import Parts
from .._values.secrets import Secret
from ._call import Refusal, ToolCall
from ._resources import by_type
from ._setup import Setup


def public_call(setup: Setup, call: ToolCall) -> Call:
    """What the program's functions for a rule, a context and a thread get."""
    receiver = Parts(call.function).receiver if call.function and call.receiver is ABSENT else call.receiver
    arguments = {**call.fixed, **call.arguments, **call.injected}
    public = Call(call.tool, arguments, None if receiver is ABSENT else receiver, call.context, call.thread)
    if setup.thread is None:
        return public
    thread = setup.thread(public)
    if thread is not None and not isinstance(thread, str):
        raise InputError("bad_setup", f"the function for the thread has returned {thread!r:.80}", "return a string")
    return replace(public, thread=thread)


def describe_tool_call(setup: Setup, session: Session, call: ToolCall, rule: Rule) -> Described:
    """Raises Refusal for arguments that cannot be described."""
    public, converter = public_call(setup, call), session.state.converter
    server = rule.get("server", session.identity.id)
    chosen = setup.context(public) if setup.context else None
    try:
        described = describe(
            session.identity,
            call.tool,
            {name: value for name, value in call.arguments.items() if name not in call.fixed},
            server=server,
            converter=converter if setup.context else by_type(converter, call.function),
            secrets=[*rule.get("secrets", ()), *call.secrets],
            exact=True,
            function=None if setup.context else _with_fixed(call),
            receiver=ABSENT if setup.context else call.receiver_state,
            context=chosen if setup.context else call.surroundings,
            chosen_context=setup.context is not None,
            thread=public.thread,
        )
    except InputError as error:
        raise Refusal(str(error)) from error
    # The model's own words tell an edited call from one whose defaults have changed. They can hold secrets.
    given = Secret(json.dumps(call.given, sort_keys=True, default=repr))
    words = describe(session.identity, call.tool, {"given": given}, server=server).arguments["given"]
    return Described(call.tool, _portable(described), hash_of([described.unseen, words]))


def _with_fixed(call: ToolCall) -> Callable[..., Any] | None:
    """The defaults that are not the model's business are bound as the arguments of a partial are, in $closure."""
    return functools.partial(call.function or _without_function, **call.fixed) if call.fixed else call.function


def _without_function(**_: object) -> None:
    """Stands in for the function of a tool that has only a JSON Schema."""


def _portable(described: Described) -> dict[str, object]:
    """Leaves out what differs between the process that has paused a run and the one that resumes it.

    That is the function's module, which may be __main__ in one, and the fields of a saved context that were set.
    """
    arguments = {name: value for name, value in described.arguments.items() if name != "$function"}
    for at, kind in arguments.get("$types", {}).items():
        if at.startswith("/$context"):
            arguments["$types"][at] = re.sub(r" unset [\w,]+", "", kind)
    return arguments
