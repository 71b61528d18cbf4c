"""What identifies a call, as the approvers see it. See docs/reference/sdk-calls.md."""

from __future__ import annotations

import copy
import json
import logging
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import Any

from ._canonical import canonical, hash_of
from ._described import Described, field_of, own_arguments
from ._errors import InputError
from ._identity import Identity
from ._proof import Json
from ._scope import scope_of
from ._values.form import Form
from ._values.functions import ABSENT, Parts
from ._values.read import MAX_DEPTH, MAX_VALUES, Converter, Reader, TooLarge
from ._values.scalars import is_text, text
from ._values.secrets import Key, Names, is_plain_id
from ._values.state import State
from ._values.write import Writer, Written

__all__ = ["ABSENT", "Call", "Described", "describe", "own_arguments", "private_copy", "scope_of"]

_UNBOUND = (
    "an approval of %s is not bound to %s, and its approvers do not see that; name what decides the call with "
    "context=... or a __deliberd__ method, and list the rest in a guard's ignore=[...]"
)
_QUIET = (
    "the approvers of %s cannot read %s, because repr=False hides a field; show it with a __deliberd__ method, "
    "or name it in the rule's secrets"
)
_warned: set[tuple[str, str]] = set()


@dataclass(frozen=True)
class Call:
    """A call with its real values, as the functions for a rule, an id or a context get it."""

    tool: str
    arguments: Mapping[str, Any]
    receiver: Any = None
    context: Any = None
    thread: str | None = None


def describe(
    identity: Identity,
    tool: str,
    arguments: Json,
    *,
    server: str,
    converter: Converter | None = None,
    secrets: Collection[str] = (),
    exact: bool = False,
    function: Parts | None = None,
    receiver: Any = ABSENT,
    context: Any = None,
    thread: str | None = None,
    ignore: Collection[str] = (),
    fixed: Mapping[str, Any] | None = None,
    unbound: Collection[str] = (),
) -> Described:
    """Describes a call, or raises InputError.

    Args:
        exact: Whether a function runs with these very values. Only then do 1.0 and 1, or a tuple and a list, differ.
        function: Gives $function, and $self if it is bound to a receiver.
        ignore: Captured variables, "self" or "self.ATTRIBUTE", which are left out.
        fixed: Values that the program gives the function, like the arguments of a partial.
        unbound: What else the function can read, for the warning.
    """
    if not all(isinstance(name, str) and name for name in (tool, server)):
        raise InputError("malformed", "tool and server are not both strings", "correct the call")
    reader, state, by_id = Reader(converter, exact), State(converter), False
    fields = _read_arguments(reader, arguments)
    if function is not None:
        receiver = function.receiver if receiver is ABSENT else receiver
        fields["$function"] = text(function.name)
        state.add_function(function, ignore)
    if fixed:
        state.add_values(function and function.core, fixed, wholly=True)
    if receiver is not ABSENT and "self" not in ignore:
        attributes = [name.removeprefix("self.") for name in ignore if name.startswith("self.")]
        with _about("self"):
            named = reader.named(receiver)
            fields["$self"], by_id = named or reader.by_id(receiver, attributes), not named
    if context is not None:
        fields["$context"] = reader.context(context)
    if thread is not None:
        fields["$thread"] = text(thread)
    for unnamed in reader.unnamed:
        state.add_unnamed(unnamed)
    key = Key(identity._secrets_key, server, tool)
    writer = Writer(key, secrets, exact)
    written, types = writer.call(fields, plain=("$function", "$self", "$context", "$thread"))
    shown = json.loads(canonical(written | ({"$types": types} if types else {})))
    subject = f"{tool} ({function.name})" if function else tool
    _warn(subject, _UNBOUND, {*unbound, *reader.unbound, *state.unbound})
    _warn(subject, _QUIET, {name for name in reader.quiet if not Names(secrets).match(name.rpartition(".")[2])})
    unseen, held = hash_of(writer.unseen) if writer.unseen else "", state.hashes(key, function.code if function else "")
    alias = _alias(fields["$self"], Writer(key, secrets, exact)) if by_id else None
    return Described(tool, shown, unseen, held=held, receiver_by_id=by_id, receiver_alias=alias)


def _alias(receiver: Form, writer: Writer) -> Written | None:
    """Whether an id is shown depends on the number of attributes, which does not identify a call."""
    fields = receiver.value
    if not isinstance(fields, dict) or "id" not in fields or not is_plain_id(fields["id"].value):
        return None
    other = replace(fields["id"], hidden=not fields["id"].hidden)
    return writer.write(replace(receiver, value=fields | {"id": other}), ("$self",))


def _warn(subject: str, message: str, names: set[str]) -> None:
    if names and (subject, message) not in _warned:
        _warned.add((subject, message))
        listed = ", ".join(sorted(names)[:8]) + (" and more" if len(names) > 8 else "")
        logging.getLogger("deliberd").warning(message, subject, listed)


def _read_arguments(reader: Reader, arguments: Json) -> dict[str, Form]:
    if not isinstance(arguments, Mapping) or not all(isinstance(name, str) for name in arguments):
        raise InputError(
            "malformed", "the arguments are not a mapping of names", 'give them by name, such as {"cents": 7}'
        )
    fields = {}
    for name, value in arguments.items():
        with _about(name):
            plain = str.__str__(name)
            if not is_text(plain):
                raise InputError("malformed", "its name has an unpaired surrogate", "remove the broken character")
            fields[field_of(plain)] = reader.argument(value)
    return fields


@contextmanager
def _about(name: str) -> Iterator[None]:
    try:
        yield
    except TooLarge:
        message = f"argument {name!r} is nested more than {MAX_DEPTH} levels deep, or has more than {MAX_VALUES} values"
        raise InputError("malformed", message, "pass less, or describe it with a converter") from None
    except InputError as error:
        raise InputError(error.code, f"argument {name!r}: {error.message}", error.fix) from error.__cause__


def private_copy(arguments: Json, converter: Converter | None) -> dict[str, Any]:
    """Copies collections, dataclasses and models, so that the caller cannot change them while the call waits.

    Other objects stay what they are, because the function may have to change them. Describe them again before it runs.
    """
    reader = Reader(converter, exact=True)
    _read_arguments(reader, arguments)
    # deepcopy stores an entry under the id of its memo. If a memo were freed, a new object could get that id.
    memos: list[dict[int, Any]] = [{id(value): value for value in reader.live}]
    copies = {}
    for name, value in arguments.items():
        attempt = dict(memos[-1])
        try:
            copies[name] = copy.deepcopy(value, attempt)
            memos.append(attempt)
        except (TypeError, copy.Error):  # such as a view of a mapping
            copies[name] = value
    return copies
