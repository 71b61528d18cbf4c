"""Finds the counters and logs that a function only adds to, on its receiver and on the objects that it captures."""

from __future__ import annotations

import inspect
from collections import deque
from collections.abc import Callable
from decimal import Decimal
from types import FunctionType, MemberDescriptorType
from typing import Any

from .bytecode import WHOLE, Use, attribute_uses
from .classes import attributes_of
from .functions import ABSENT, Parts, variables_of

_TYPES = (list, set, deque, int, float, Decimal)

Tallies = dict[int, set[str]]
"""Names of attributes, by the id of their object."""


def tallies_of(function: Callable[..., Any], receiver: object) -> Tallies:
    core = Parts(function).core
    if not isinstance(core, FunctionType):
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
    read = {name for name, use in uses if use == "read"}
    if WHOLE in read:
        return set()
    stored = attributes_of(owner)
    return {name for name, use in uses if use == "add" and type(stored.get(name)) in _TYPES} - read


def _uses(owner: object, function: FunctionType, aliases: list[str]) -> set[tuple[str, Use]]:
    """How a function uses an object's attributes, also through the methods and properties that it reaches."""
    uses = {use for alias in aliases for use in attribute_uses(function.__code__, alias)}
    followed: set[str] = set()
    while names := {name for name, _ in uses} - followed:
        followed |= names
        for name in names:
            uses |= _uses_by_member(inspect.getattr_static(owner, name, None))
    return uses


def _uses_by_member(member: object) -> frozenset[tuple[str, Use]]:
    if isinstance(member, MemberDescriptorType | staticmethod | classmethod | type):
        return frozenset()
    if not hasattr(type(member), "__get__") and not inspect.ismethod(member):
        return frozenset()
    getter: Any = member.fget if isinstance(member, property) else member
    core = Parts(getter).core if callable(getter) else None
    if isinstance(core, FunctionType) and core.__code__.co_argcount:
        return attribute_uses(core.__code__, core.__code__.co_varnames[0])
    return frozenset([(WHOLE, "read")])
