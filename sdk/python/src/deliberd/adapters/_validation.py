"""Checks a model's arguments where the framework does not, and words the errors for the model."""

from __future__ import annotations

import copy
import importlib
import inspect
import typing
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any

from pydantic.fields import FieldInfo

from .._values.classes import secret_fields
from ._call import Refusal


def invalid(tool: str, problems: list[str]) -> Refusal:
    return Refusal(f"the arguments of {tool} are invalid: {'; '.join(problems)} (malformed); correct them and call again")


def by_schema(tool: str, schema: Mapping[str, Any], arguments: dict[str, Any]) -> dict[str, Any]:
    """Validates the arguments of a tool that has only a JSON Schema, and returns them with the schema's defaults.

    An undeclared name is refused unless the schema asks for such names, because the tool would probably ignore it.
    """
    properties = schema.get("properties") or {}
    if not properties and schema.get("additionalProperties") is False:  # OpenAI Agents makes this of an empty schema
        return arguments
    is_open = not properties or schema.get("additionalProperties", False) is not False or "patternProperties" in schema
    problems = (
        [] if is_open else [f"{name}: there is no such argument" for name in sorted(arguments.keys() - properties.keys())]
    )
    if problems := problems or _schema_errors(schema, arguments):
        raise invalid(tool, problems)
    declared = {name: field for name, field in properties.items() if isinstance(field, Mapping) and name not in arguments}
    return arguments | {
        name: copy.deepcopy(field["default"]) for name, field in declared.items() if field.get("default") is not None
    }


def _schema_errors(schema: Mapping[str, Any], arguments: dict[str, Any]) -> list[str]:
    """The packages are imported late, because only tools without types need them."""
    jsonschema, referencing = importlib.import_module("jsonschema"), importlib.import_module("referencing")
    validator = jsonschema.validators.validator_for(schema, default=jsonschema.Draft202012Validator)
    errors = validator(schema, registry=referencing.Registry()).iter_errors(arguments)  # an empty registry fetches no URL
    return [f"{'.'.join(map(str, error.path)) or 'arguments'}: {error.message}" for error in errors]


def secret_arguments(function: Callable[..., Any] | None, model: object = None) -> set[str]:
    """The parameters that are declared with Field(exclude=True) or Field(repr=False)."""
    names = set(secret_fields(model)) if isinstance(model, type) else set()
    if function is None:
        return names
    hints: dict[str, Any] = {}
    with suppress(NameError, TypeError):
        hints = typing.get_type_hints(function, include_extras=True)
    for name, parameter in parameters_of(function).items():
        marks = [parameter.default, *getattr(hints.get(name, parameter.annotation), "__metadata__", ())]
        if any(isinstance(mark, FieldInfo) and (mark.exclude or not mark.repr) for mark in marks):
            names.add(name)
    return names


def parameters_of(function: Callable[..., Any] | None) -> Mapping[str, inspect.Parameter]:
    try:
        return inspect.signature(function).parameters if function else {}
    except (TypeError, ValueError):  # some built-in functions have no signature
        return {}
