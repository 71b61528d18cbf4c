"""Describes a tool call so that another process can continue it. See docs/reference/frameworks.md."""

from __future__ import annotations

import json
import re
from dataclasses import replace

from .._arguments import ABSENT, Call, Described
from .._canonical import hash_of
from .._errors import InputError
from .._pending import as_asked
from .._question import describe_call
from .._rule import Rule
from .._session import Session
from .._values.functions import Parts
from .._values.read import Reader
from .._values.secrets import Secret
from ._call import CONTEXT, Refusal, ToolCall
from ._setup import Setup


def public_call(setup: Setup, call: ToolCall) -> Call:
    """What the program's functions for a rule, a context and a thread get."""
    receiver = Parts(call.function).receiver if call.function else ABSENT
    arguments = {**call.fixed, **call.arguments, **call.injected}
    public = Call(call.tool, arguments, None if receiver is ABSENT else receiver, call.context, call.thread)
    if setup.thread is None:
        return public
    thread = setup.thread(public)
    if thread is not None and not isinstance(thread, str):
        raise InputError("bad_setup", f"the function for the thread has returned {thread!r:.80}", "return a string")
    return replace(public, thread=thread)


def has_named_context(session: Session, call: ToolCall) -> bool:
    """Whether the tool can read a context that a converter or its __deliberd__ method names."""
    return CONTEXT in call.surroundings and Reader(session.state.converter, exact=True).named(call.context) is not None


def describe_tool_call(setup: Setup, session: Session, call: ToolCall, rule: Rule) -> Described:
    """Raises Refusal for arguments that cannot be described."""
    public = public_call(setup, call)
    chosen = setup.context(public) if setup.context else None
    function = Parts(call.function) if call.function and not setup.context else None
    unbound = set() if setup.context else set(call.surroundings)
    try:
        if not setup.context and has_named_context(session, call):
            chosen, unbound = call.context, unbound - {CONTEXT}
        described = describe_call(
            session,
            call.tool,
            {name: value for name, value in call.arguments.items() if name not in call.fixed},
            rule,
            secrets=call.secrets,
            exact=True,
            function=function,
            context=chosen,
            ignore=call.ignore,
            fixed=None if setup.context else call.fixed,
            unbound=unbound,
            thread=public.thread,
        )
    except InputError as error:
        raise Refusal(str(error)) from error
    # The model's own words tell an edited call from one whose defaults have changed. They can hold secrets.
    given = Secret(json.dumps(call.given, sort_keys=True, default=repr))
    words = describe_call(session, call.tool, {"given": given}, rule).arguments["given"]
    name = getattr(function.core, "__qualname__", call.tool) if function else call.tool
    unseen = hash_of([described.unseen, words, *([] if name == call.tool else [name])])
    return as_asked(f"{session.identity.id} {call.id}", replace(described, arguments=_portable(described), unseen=unseen))


def _portable(described: Described) -> dict[str, object]:
    """Leaves out what differs between the process that has paused a run and the one that resumes it.

    That is the module of the function and its class, which may be __main__ in one, and the fields of a saved context
    that were set.
    """
    arguments = {name: value for name, value in described.arguments.items() if name != "$function"}
    for at, kind in arguments.get("$types", {}).items():
        if at.startswith("/$context"):
            arguments["$types"][at] = re.sub(r" unset [\w,]+", "", kind)
        elif at == "/$self" and described.receiver_by_id:
            arguments["$types"][at] = kind.rpartition(".")[2]
    return arguments
