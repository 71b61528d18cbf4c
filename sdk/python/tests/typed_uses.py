"""What a type checker accepts and refuses. mypy reads this file, and fails on a `type: ignore` that is not needed."""

from typing import Any

from deliberd import Event, Request
from deliberd.types import DeliberaticDecidedData


def answer(request: Request, kind: str | None, choice: str, body: dict[str, Any]) -> None:
    request.answer(choice=choice, reason=None)
    request.answer("deliberatic.done")
    request.answer(kind, **body)
    request.answer(choise="yes")  # type: ignore[call-overload]


def title(event: Event) -> str:
    verdict: DeliberaticDecidedData = event.data
    print(verdict["titel"])  # type: ignore[typeddict-item]
    return verdict["asked"]["title"]
