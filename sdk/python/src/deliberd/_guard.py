"""The decorator that puts an approval in front of a function."""

from __future__ import annotations

import copy
import functools
import inspect
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, replace
from typing import Any, TypeVar, cast

from . import _running
from ._approval import obtain, report
from ._arguments import ABSENT, Call, Described, private_copy
from ._canonical import hash_of
from ._decision import Decision, Result
from ._errors import InputError, RefusedError
from ._question import describe_call
from ._rule import Policy, Rule, Seconds, seconds, terms_of
from ._session import Session
from ._transport import finish
from ._values.functions import Parts, guards

F = TypeVar("F", bound=Callable[..., Any])

MAX_REQUESTS = 3  # for one call that keeps changing


@dataclass(frozen=True)
class Options:
    """The parameters of `Client.guard`."""

    rule: Rule
    policy: Policy | None
    tool: str | None
    ignore: Collection[str]
    wait: Seconds | None
    id: Callable[[Call], str] | None
    context: Callable[[Call], Any] | None


def guard(blocking: Session, concurrent: Session, function: F, options: Options) -> F:
    target = _Target(function, options)
    blocking.state.guarded.setdefault(target.tool, set()).add(target.parts.name)

    def guarded(*args: Any, **kwargs: Any) -> Any:
        call = _GuardedCall(blocking, target, args, kwargs)
        finish(call.ask())
        if target.parts.is_plainly(inspect.isgeneratorfunction):
            return _running.generator(call)
        return _running.function(call, lambda: call.on(concurrent), target.parts)

    async def guarded_async(*args: Any, **kwargs: Any) -> Any:
        call = _GuardedCall(concurrent, target, args, kwargs)
        await call.ask()
        return await _running.coroutine(call)

    wrapper: Callable[..., Any] = guarded
    if target.parts.is_plainly(inspect.iscoroutinefunction):
        wrapper = guarded_async
    elif target.parts.is_plainly(inspect.isasyncgenfunction):
        wrapper = _running.async_generator_function(lambda args, kwargs: _GuardedCall(concurrent, target, args, kwargs))
    guards[wrapper] = None
    return cast(F, functools.wraps(function, updated=("__dict__",) if inspect.isroutine(function) else ())(wrapper))


class _Target:
    """A function with its options. A mistake in those shows when the function is defined."""

    def __init__(self, function: Callable[..., Any], options: Options) -> None:
        self.function, self.options = function, options
        self.tool = options.tool or getattr(function, "__name__", "")
        try:
            self.signature = inspect.signature(function)
        except (TypeError, ValueError):
            raise _bad(f"{function!r} has no signature", "guard a function that calls it") from None
        if not self.tool:
            raise _bad(f"{function!r} has no name", "give it one with tool=")
        self.parts = Parts(function)
        first = next(iter(self.signature.parameters), None)
        self.receiver_name = first if first in ("self", "cls") and self.parts.receiver is ABSENT else None
        self.ignore = self._ignored(options.ignore)
        self.rule = copy.deepcopy(options.rule)
        if not callable(options.policy):
            self.rule = self._merged({} if options.policy is None else options.policy)
        if not all(given is None or callable(given) for given in (options.id, options.context)):
            raise _bad(
                "id and context are functions of the call", 'give one such as id=lambda call: call.arguments["order"]'
            )
        if unknown := self.rule.keys() - Rule.__annotations__.keys():
            raise _bad(f"a rule has no option {min(unknown)}", "correct its name")
        if options.wait is not None:
            seconds("wait", options.wait)

    def _ignored(self, names: Collection[str]) -> set[str]:
        if isinstance(names, str) or not all(isinstance(name, str) for name in names):
            raise _bad("ignore is not a list of names", 'give one such as ignore=["connection"]')
        ignored = {"self" if name == self.receiver_name else name for name in names}
        known = self.signature.parameters.keys() | self.parts.variable_names()
        has_receiver = self.receiver_name is not None or self.parts.receiver is not ABSENT
        for name in sorted(ignored - known):
            if not has_receiver or name.partition(".")[0] != "self":
                fix = "ignore only parameters, captured variables, self or self.ATTRIBUTE"
                raise _bad(f"{self.tool} has no {name} to ignore", fix)
        return ignored

    def rule_for(self, call: Call) -> Rule | None:
        """None: the call needs no approval."""
        if not callable(self.options.policy):
            return self.rule
        chosen = self.options.policy(call)
        return None if chosen is None else self._merged(chosen)

    def _merged(self, chosen: Rule) -> Rule:
        if not isinstance(chosen, Mapping):
            fix = (
                'give a rule such as {"approvers": ["ada"]}; a function returns None for a call that needs no approval'
            )
            raise _bad(f"the policy of {self.tool} gives a {type(chosen).__name__}, and not a rule", fix)
        rule = cast(Rule, {**self.rule, **copy.deepcopy(dict(chosen))})
        terms_of(rule, "")
        return rule

    def id_for(self, call: Call) -> str | None:
        if self.options.id is None:
            return None
        chosen = self.options.id(call)
        if not isinstance(chosen, str) or not chosen:
            raise _bad(
                f"the id function of {self.tool} has not returned an id", "return a string, such as the order's number"
            )
        return chosen


class _GuardedCall:
    """One call of a guarded function, from its request to its report."""

    def __init__(self, session: Session, target: _Target, args: tuple[Any, ...], kwargs: dict[str, Any]) -> None:
        self._session, self._target = session, target
        self._bound = target.signature.bind(*args, **kwargs)
        self._defaulted = target.signature.parameters.keys() - self._bound.arguments.keys()
        self._bound.apply_defaults()
        given = self._bound.arguments
        self._receiver = given[target.receiver_name] if target.receiver_name else target.parts.receiver
        self._shown = [name for name in given if name != target.receiver_name and name not in target.ignore]
        given.update(private_copy({name: given[name] for name in self._shown}, session.state.converter))
        self._rule: Rule = {}
        self._asked = Described(target.tool, {})
        self.decision: Decision | None = None
        """None if the call needs no approval."""

    def on(self, session: Session) -> _GuardedCall:
        """Continues the call over another transport."""
        self._session = session
        return self

    async def ask(self) -> None:
        """Returns once the call, as it is now, is approved or needs no approval."""
        target, self.decision = self._target, None
        call = self._call()
        rule = target.rule_for(call)
        if rule is None:
            return
        request_id, wait = target.id_for(call), target.options.wait
        self._rule = rule
        self._asked = self._describe(call.context)
        decision = await obtain(self._session, self._asked, rule, id=request_id, wait=wait)
        self.decision = decision.require()

    def _call(self) -> Call:
        target = self._target
        arguments = {name: value for name, value in self._bound.arguments.items() if name != target.receiver_name}
        call = Call(target.tool, arguments, None if self._receiver is ABSENT else self._receiver)
        return replace(call, context=target.options.context(call)) if target.options.context else call

    async def confirm(self) -> None:
        """Returns once the approval is for the call as it is now. Nothing may be awaited between this and `invoke`."""
        for requests in range(1, MAX_REQUESTS + 1):
            if not (changed := await self._changes()):
                return
            await self.report("not_run")
            if self._target.options.id or requests == MAX_REQUESTS:
                message = (
                    f"{changed} changed while the call of {self._target.tool} waited for approval, so it has not run"
                )
                fix = "ask again; leave out what does not decide the call with ignore=[...] or a __deliberd__ method"
                raise RefusedError("call_changed", message, fix, {"id": self.decision and self.decision.id})
            await self.ask()

    async def _changes(self) -> str:
        if self.decision is None:
            return ""
        try:
            now = self._describe(self._call().context)
        except Exception:
            await self.report("not_run")
            raise
        return "" if now == self._asked else _difference(self._asked, now)

    def _describe(self, context: Any) -> Described:
        target = self._target
        described = describe_call(
            self._session,
            target.tool,
            {name: self._bound.arguments[name] for name in self._shown},
            self._rule,
            exact=True,
            function=target.parts,
            receiver=self._receiver,
            context=context,
            ignore=target.ignore,
        )
        described = replace(described, defaulted=self._defaulted)
        return _without_function(described) if self._tool_names_function() else described

    def _tool_names_function(self) -> bool:
        """Whether the function is a module's, has the tool's name, and is the client's only one with that name."""
        tool, core = self._target.tool, self._target.parts.core
        return getattr(core, "__qualname__", None) == tool and len(self._session.state.guarded[tool]) == 1

    def invoke(self) -> Any:
        return self._target.function(*self._bound.args, **self._bound.kwargs)

    async def report(self, result: Result) -> None:
        if self.decision is not None:
            await report(self._session, self.decision, result)


def _without_function(described: Described) -> Described:
    """A plain call keeps the arguments that programs compare and verify, and is still bound to its module."""
    arguments = dict(described.arguments)
    function = arguments.pop("$function")
    return replace(described, arguments=arguments, unseen=hash_of([described.unseen, function]), function=function)


def _difference(before: Described, after: Described) -> str:
    names = before.arguments.keys() | after.arguments.keys()
    changed = sorted(name for name in names if before.arguments.get(name) != after.arguments.get(name))
    return ", ".join(changed) or "an argument"


def _bad(message: str, fix: str) -> InputError:
    return InputError("bad_rule", message, fix)
