"""The decorator that puts an approval in front of a function."""

from __future__ import annotations

import copy
import functools
import inspect
from collections.abc import Awaitable, Callable, Collection
from typing import Any, TypeVar, cast

from ._approval import obtain, report
from ._errors import InputError
from ._question import describe_call
from ._rule import Rule, terms_of
from ._session import Session
from ._transport import finish

F = TypeVar("F", bound=Callable[..., Any])


def guard(
    blocking: Session, concurrent: Session, function: F, tool: str | None, ignore: Collection[str], wait: float | None, rule: Rule
) -> F:
    terms_of(rule, "")  # a mistake shows when the function is defined
    signature = inspect.signature(function)
    name = tool or getattr(function, "__name__", "")
    if not name or isinstance(ignore, str) or not set(ignore) <= signature.parameters.keys() or inspect.isasyncgenfunction(function):
        raise InputError(
            "bad_rule", f"{function!r} cannot be guarded", "give it a tool name, ignore only its parameters, and use no async generator"
        )
    hidden = {*ignore, *({"self", "cls"} & set(list(signature.parameters)[:1]))}

    async def run(session: Session, invoke: Callable[..., Awaitable[Any]], args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        bound = signature.bind(*args, **kwargs)
        bound.apply_defaults()
        shown = {key: value for key, value in bound.arguments.items() if key not in hidden}
        described = describe_call(session, name, shown, rule)
        bound.arguments.update(copy.deepcopy(shown))  # the function gets what was approved, whatever happens to the originals
        decision = (await obtain(session, described, rule, wait=wait)).require()
        try:
            result = await invoke(*bound.args, **bound.kwargs)
        except Exception:
            await report(session, decision, "failed")
            raise
        await report(session, decision, "ran")
        return result

    async def call_blocking(*args: Any, **kwargs: Any) -> Any:
        return function(*args, **kwargs)

    @functools.wraps(function)
    def guarded(*args: Any, **kwargs: Any) -> Any:
        return finish(run(blocking, call_blocking, args, kwargs))

    @functools.wraps(function)
    async def guarded_async(*args: Any, **kwargs: Any) -> Any:
        return await run(concurrent, function, args, kwargs)

    return cast(F, guarded_async if inspect.iscoroutinefunction(function) else guarded)
