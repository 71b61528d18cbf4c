"""Finds the variables and attributes that a function only writes to, such as a list of results or a counter.

Their content does not decide what a call does, and concurrent calls change it all the time. Any use that is not
recognized here counts as reading, so an unknown version of Python errs towards binding too much.
"""

from __future__ import annotations

import dis
import itertools
from collections.abc import Iterator, Sequence
from functools import lru_cache
from types import CodeType
from typing import Literal

Use = Literal["read", "append", "count", "assign"]

WHOLE = ""
"""In place of an attribute's name: the object is passed on, so any attribute may be read."""

_ADDERS = {"add", "append", "appendleft", "extend"}
_REFLECTION = {"eval", "exec", "locals", "vars", "_getframe", "currentframe"}
_LOADS_ATTRIBUTE = ("LOAD_ATTR", "LOAD_METHOD")
_ENDS_EXPRESSION = ("STORE_", "POP_", "RETURN_", "YIELD_", "JUMP_", "DELETE_")


@lru_cache(maxsize=1024)
def uses_of(code: CodeType, name: str) -> frozenset[Use]:
    """How a function, and the functions inside it, use a captured variable."""
    uses = set(_direct_uses(code, name))
    if _REFLECTION.intersection(code.co_names):
        uses.add("read")
    for inner in code.co_consts:
        if isinstance(inner, CodeType) and name in inner.co_freevars:
            uses |= uses_of(inner, name)
    return frozenset(uses)


def _steps(code: CodeType) -> list[dis.Instruction]:
    return [step for step in dis.get_instructions(code) if step.opname not in ("EXTENDED_ARG", "PUSH_NULL")]


def _direct_uses(code: CodeType, name: str) -> Iterator[Use]:
    steps = _steps(code)
    for index, step in enumerate(steps):
        if "DEREF" not in step.opname or step.argval != name:
            continue
        if step.opname == "STORE_DEREF":
            yield "assign"
        elif step.opname != "LOAD_DEREF":
            yield "read"
        elif _calls_adder(steps[index + 1]):
            yield "append"
        else:
            yield "count" if _is_counted(name, steps[index + 1 :]) else "read"


def _calls_adder(step: dis.Instruction) -> bool:
    """.append(x), and not the bound method as a value"""
    is_call = step.opname == "LOAD_METHOD" or (step.opname == "LOAD_ATTR" and "NULL|self" in step.argrepr)
    return is_call and step.argval in _ADDERS


def _is_counted(name: str, after: Sequence[dis.Instruction]) -> bool:
    """variable += x"""
    depth = 1  # of the stack, from the variable up
    for before, step in itertools.pairwise([after[0], *after]):
        if step.opname.startswith(_ENDS_EXPRESSION):
            return _is_addition(before) and (step.opname, step.argval, depth) == ("STORE_DEREF", name, 1)
        depth += dis.stack_effect(step.opcode, step.arg)
        if depth < 1:
            break
    return False


def _is_addition(step: dis.Instruction) -> bool:
    return step.opname in ("INPLACE_ADD", "INPLACE_SUBTRACT") or step.argrepr in ("+=", "-=")


@lru_cache(maxsize=1024)
def attribute_uses(code: CodeType, name: str) -> frozenset[tuple[str, Use]]:
    """How a function, and the functions inside it, use the attributes of a parameter or a captured variable."""
    uses = set(_direct_attribute_uses(code, name))
    for inner in code.co_consts:
        if isinstance(inner, CodeType) and name in inner.co_freevars:
            uses |= attribute_uses(inner, name)
    if "__class__" in code.co_freevars or _REFLECTION.intersection(code.co_names):  # the first is for super()
        uses.add((WHOLE, "read"))
    return frozenset(uses)


def _direct_attribute_uses(code: CodeType, name: str) -> Iterator[tuple[str, Use]]:
    steps = _steps(code)
    for index, step in enumerate(steps):
        names = step.argval if isinstance(step.argval, tuple) else (step.argval,)  # a step can load two variables
        if not ("FAST" in step.opname or "DEREF" in step.opname) or name not in names:
            continue
        if "LOAD" not in step.opname or name in names[:-1]:
            yield WHOLE, "read"
        else:
            yield _attribute_use(steps[index + 1 :])


def _attribute_use(after: Sequence[dis.Instruction]) -> tuple[str, Use]:
    first, second = after[0], after[:2][-1]
    if first.opname == "STORE_ATTR":
        return first.argval, "assign"
    if (first.opname, first.arg) in (("COPY", 1), ("DUP_TOP", None)) and second.opname == "LOAD_ATTR":
        return (second.argval, "count") if _is_attribute_counted(second.argval, after) else (WHOLE, "read")
    if first.opname not in _LOADS_ATTRIBUTE or first.argval.startswith("__"):
        return WHOLE, "read"
    return first.argval, "append" if _calls_adder(second) else "read"


def _is_attribute_counted(name: str, after: Sequence[dis.Instruction]) -> bool:
    """variable.attribute += x, which ends with the addition, a swap and the store"""
    end = next((index for index, step in enumerate(after) if step.opname == "STORE_ATTR"), 0)
    return end > 2 and after[end].argval == name and _is_addition(after[end - 2])
