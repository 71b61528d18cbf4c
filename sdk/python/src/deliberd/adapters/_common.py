"""What the adapters share: the rules, the decision on a call, and its report."""

from __future__ import annotations

import copy
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import Any, TypeVar

from .._approval import Decision, lenient_id, obtain, report
from .._arguments import Described
from .._client import AsyncClient, Client
from .._errors import InputError, NotApprovedError, PendingError
from .._question import describe_call
from .._rule import Rule, terms_of
from .._session import Session

T = TypeVar("T")


class Policy:
    def __init__(self, client: Client | AsyncClient, rules: Mapping[str, Rule], pause: bool) -> None:
        self.rules, self.pause = copy.deepcopy(dict(rules)), pause
        self.blocking, self.concurrent = client._blocking, client._concurrent
        for name, rule in self.rules.items():
            if not isinstance(rule, Mapping):
                raise InputError("bad_rule", f"the rule for {name} is not a mapping", 'give a rule such as {"approvers": ["ada"]}')
            terms_of(rule, "")

    def check_names(self, tools: Iterable[str]) -> None:
        """Refuses a rule that matches no tool, because the tool that it was meant for would run unasked."""
        names = set(tools)
        if unmatched := self.rules.keys() - names:
            fix = f"name one of: {', '.join(sorted(names))}"
            raise InputError("bad_rule", f"the rule for {min(map(repr, unmatched))} matches no tool that can be guarded", fix)

    async def decide(self, session: Session, tool: str, arguments: Any, call_id: str | None) -> Decision | str:
        """Returns the approval, or the refusal for the model to read. With `pause`, an undecided call raises PendingError."""
        try:
            described = describe_call(session, tool, arguments, self.rules[tool])
        except InputError as error:
            return str(error)
        try:
            return (await self._obtain(session, described, call_id, 0 if self.pause else None, True)).require()
        except NotApprovedError as error:
            return str(error)

    async def is_pending(self, tool: str, arguments: Any, call_id: str | None) -> bool:
        """Whether the call's request is undecided. It leaves an approval unused."""
        try:
            await self._obtain(self.concurrent, describe_call(self.concurrent, tool, arguments, self.rules[tool]), call_id, 0, False)
        except PendingError:
            return True
        except InputError:
            pass
        return False

    async def _obtain(self, session: Session, call: Described, call_id: str | None, wait: float | None, consume: bool) -> Decision:
        rule = self.rules[call.tool]
        request_id = None if call_id is None else lenient_id(call_id, call, rule.get("server", session.identity.id))
        return await obtain(session, call, rule, id=request_id, lenient=True, wait=wait, consume=consume)


async def carry_out(
    session: Session,
    approval: Decision,
    tool: Callable[[], Awaitable[T]],
    *,
    failed: Callable[[T], bool] = lambda _: False,
    signals: tuple[type[Exception], ...] = (),
) -> T:
    """Runs an approved tool, and reports how it has ended. `signals` are the framework's exceptions for control flow."""
    try:
        result = await tool()
    except Exception as error:
        await report(session, approval, "unknown" if isinstance(error, signals) else "failed")
        raise
    await report(session, approval, "failed" if failed(result) else "ran")
    return result
