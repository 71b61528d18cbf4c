"""Finds the captured variables that a function only writes to, such as a list of results or a counter.

Their content does not decide what a call does, and concurrent calls change it all the time. Any use that is not
recognized here counts as reading, so an unknown version of Python errs towards binding too much.
"""

from __future__ import annotations

import dis
from collections.abc import Iterator, Sequence
from functools import lru_cache
from types import CodeType
from typing import Literal

Use = Literal["read", "add", "measure", "assign"]

_ADDERS = {"add", "append", "appendleft", "extend", "insert", "update"}
_ENDS_EXPRESSION = ("STORE_", "POP_", "RETURN_", "YIELD_", "JUMP_", "DELETE_")


@lru_cache(maxsize=1024)
def uses_of(code: CodeType, name: str) -> frozenset[Use]:
    """How a function, and the functions inside it, use a captured variable."""
    uses = set(_direct_uses(code, name))
    for inner in code.co_consts:
        if isinstance(inner, CodeType) and name in inner.co_freevars:
            uses |= uses_of(inner, name)
    return frozenset(uses)


def _direct_uses(code: CodeType, name: str) -> Iterator[Use]:
    steps = [step for step in dis.get_instructions(code) if step.opname not in ("EXTENDED_ARG", "PUSH_NULL")]
    for index, step in enumerate(steps):
        if "DEREF" not in step.opname or step.argval != name:
            continue
        if step.opname == "STORE_DEREF":
            yield "assign"
        elif step.opname != "LOAD_DEREF":
            yield "read"
        elif _is_measured(steps[index - 1], steps[index + 1]):
            yield "measure"
        else:
            yield "add" if _is_added_to(name, steps[index + 1 :]) else "read"


def _is_measured(before: dis.Instruction, after: dis.Instruction) -> bool:
    """len(variable)"""
    return (before.opname, before.argval) == ("LOAD_GLOBAL", "len") and "CALL" in after.opname and after.arg == 1


def _is_added_to(name: str, after: Sequence[dis.Instruction]) -> bool:
    """variable.append(x), variable[k] = x, variable[k] += x or variable += x"""
    if after[0].opname in ("LOAD_ATTR", "LOAD_METHOD"):
        return after[0].argval in _ADDERS
    depth, buried, copied = 1, True, False  # of the stack, from the variable up
    for step in after:
        if step.opname == "STORE_SUBSCR":
            return buried and depth == (3 if copied else 2)
        if step.opname.startswith(_ENDS_EXPRESSION):
            return (step.opname, step.argval, depth) == ("STORE_DEREF", name, 1)
        copied |= depth == 2 and (step.opname, step.arg) in (("COPY", 2), ("DUP_TOP_TWO", None))
        depth += dis.stack_effect(step.opcode, step.arg)
        buried &= depth > 1
        if depth < 1:
            break
    return False
