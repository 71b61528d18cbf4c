"""What identifies a call, as the approvers see it. See docs/reference/sdk-calls.md."""

from __future__ import annotations

import copy
import json
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from ._canonical import canonical, hash_of
from ._described import Described, field_of, own_arguments
from ._errors import InputError
from ._identity import Identity
from ._proof import Json
from ._scope import scope_of
from ._values.form import Form
from ._values.functions import ABSENT, Parts
from ._values.read import MAX_DEPTH, MAX_VALUES, Converter, Reader, TooLarge, View
from ._values.scalars import is_text, text
from ._values.secrets import Key
from ._values.write import Writer

__all__ = ["ABSENT", "Call", "Described", "describe", "own_arguments", "private_copy", "scope_of"]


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
    function: Callable[..., Any] | None = None,
    receiver: Any = ABSENT,
    context: Any = None,
    chosen_context: bool = False,
    thread: str | None = None,
    ignore: Collection[str] = (),
    view: View | None = None,
) -> Described:
    """Describes a call, or raises InputError.

    Args:
        exact: Whether a function runs with these very values. Only then do 1.0 and 1, or a tuple and a list, differ.
        function: Gives $function and $closure, and $self if it is bound to a receiver.
        chosen_context: Whether the program has named the context in order to show it.
        ignore: Captured variables, "self" or "self.ATTRIBUTE", which are left out.
    """
    if not all(isinstance(name, str) and name for name in (tool, server)):
        raise InputError("malformed", "tool and server are not both strings", "correct the call")
    reader = Reader(converter, exact, view)
    fields = _read_arguments(reader, arguments)
    if function is not None:
        parts = Parts(function)
        receiver = parts.receiver if receiver is ABSENT else receiver
        fields |= _read_function(reader, parts, ignore)
    if receiver is not ABSENT and "self" not in ignore:
        attributes = [name.removeprefix("self.") for name in ignore if name.startswith("self.")]
        fields["$self"] = reader.surrounding(receiver, attributes)
    if context is not None:
        fields["$context"] = reader.surrounding(context, chosen=chosen_context)
    if thread is not None:
        fields["$thread"] = text(thread)
    writer = Writer(Key(identity._secrets_key, server, tool), secrets, exact)
    shown, types = writer.call(fields, plain=("$function", "$self", "$closure", "$context", "$thread"))
    content = canonical(shown | ({"$types": types} if types else {}))
    return Described(tool, json.loads(content), hash_of(writer.unseen) if writer.unseen else "")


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


def _read_function(reader: Reader, parts: Parts, ignore: Collection[str]) -> dict[str, Form]:
    variables = {name: value for name, value in parts.captured().items() if name not in ignore}
    return {"$function": text(parts.name)} | ({"$closure": reader.closure(variables)} if variables else {})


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
    memo: dict[int, Any] = {id(value): value for value in reader.live}
    copies = {}
    for name, value in arguments.items():
        attempt = dict(memo)
        try:
            copies[name], memo = copy.deepcopy(value, attempt), attempt
        except (TypeError, copy.Error):  # such as a view of a mapping
            copies[name] = value
    return copies
