"""Finds the counters and logs that a function only adds to, on its receiver and on the objects that it captures."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from types import FunctionType, MemberDescriptorType
from typing import Any

from .bytecode import WHOLE, Use, attribute_uses
from .classes import attributes_of
from .functions import ABSENT, COUNTERS, LOGS, Parts, variables_of

_HOOKS = ("__getattr__", "__getattribute__", "__setattr__")

Tallies = dict[int, set[str]]
"""Names of attributes, by the id of their object."""


def tallies_of(function: Callable[..., Any], receiver: object) -> Tallies:
    parts = Parts(function)
    core = parts.core
    if not parts.is_bare():
        return {}
    owners = variables_of(core)
    if receiver is not ABSENT and core.__code__.co_argcount:
        owners[core.__code__.co_varnames[0]] = receiver
    found = {}
    for owner in owners.values():
        aliases = [name for name, other in owners.items() if other is owner]
        if names := _only_added_to(owner, _uses(owner, core, aliases)):
            found[id(owner)] = names
    return found


def _only_added_to(owner: object, uses: set[tuple[str, Use]]) -> set[str]:
    if (WHOLE, "read") in uses or _has_hooks(type(owner)):
        return set()
    found = set()
    for name, value in attributes_of(owner).items():
        own = {use for other, use in uses if other == name}
        if (own == {"count"} and type(value) in COUNTERS) or (own == {"append"} and type(value) in LOGS):
            found.add(name)
    return found


def _has_hooks(cls: type) -> bool:
    """Whether other code runs when an attribute is used."""
    return any(hook in vars(base) for base in cls.__mro__[:-1] for hook in _HOOKS)


def _uses(owner: object, function: FunctionType, aliases: list[str]) -> set[tuple[str, Use]]:
    """How a function uses an object's attributes, also through the methods and properties that it reaches."""
    uses = {use for alias in aliases for use in attribute_uses(function.__code__, alias)}
    followed: set[str] = set()
    while names := {name for name, _ in uses} - followed:
        followed |= names
        for name in names:
            uses |= _uses_by_member(inspect.getattr_static(type(owner), name, None))
            if callable(attributes_of(owner).get(name)):  # it may have captured the object
                uses.add((WHOLE, "read"))
    return uses


def _uses_by_member(member: object) -> frozenset[tuple[str, Use]]:
    if isinstance(member, MemberDescriptorType | staticmethod | classmethod | type):
        return frozenset()
    if not hasattr(type(member), "__get__"):
        return frozenset()
    getter: Any = member.fget if type(member) is property and member.fset is None else member
    parts = Parts(getter) if isinstance(getter, FunctionType) else None
    if parts and parts.is_bare() and parts.core.__code__.co_argcount:
        return attribute_uses(parts.core.__code__, parts.core.__code__.co_varnames[0])
    return frozenset([(WHOLE, "read")])
