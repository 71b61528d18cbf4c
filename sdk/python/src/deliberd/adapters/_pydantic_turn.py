"""The last response of the model in a history of Pydantic AI, and what has become of its calls."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Any

from pydantic_ai.messages import ModelMessage, ModelResponse, ToolCallPart, UserPromptPart

from ._call import request_id

_NOTES = "deliberd"  # in the response's metadata, which is saved with it but not sent to the model


@dataclass
class Turn:
    before: Sequence[ModelMessage]
    response: ModelResponse
    after: Sequence[ModelMessage]

    def unanswered(self) -> list[ToolCallPart]:
        answered = {getattr(part, "tool_call_id", None) for message in self.after for part in message.parts}
        return [call for call in self.response.tool_calls if call.tool_call_id not in answered]

    def request_id(self, call: ToolCallPart) -> str:
        """A history that has lost its run ids has no reliable timestamps either, so its content names the response."""
        turn: list[object] = [self.response.run_id, self.response.timestamp.timestamp()]
        if self.response.run_id is None:
            parts = [part for message in self.before for part in message.parts]
            prompts = [part.content for part in parts if isinstance(part, UserPromptPart) and isinstance(part.content, str)]
            turn = [
                self.response.conversation_id,
                prompts,
                [part.tool_call_id for part in parts if isinstance(part, ToolCallPart)],
            ]
        return request_id(turn, call.tool_name, call.tool_call_id)

    def orphans(self, ruled: Collection[str]) -> list[ToolCallPart]:
        """The calls that had a rule when the run paused, and have none now."""
        calls = self.response.tool_calls
        return [call for call in calls if call.tool_name not in ruled and call.tool_call_id in self.notes()]

    def notes(self) -> dict[str, Any]:
        """A `Waiting` for each call id for which the run has paused."""
        return dict((self.response.metadata or {}).get(_NOTES, {}))

    def note(self, waiting: dict[str, Any]) -> None:
        self.response.metadata = (self.response.metadata or {}) | {_NOTES: self.notes() | {waiting["call_id"]: waiting}}


def last_turn(history: Sequence[ModelMessage]) -> Turn | None:
    for index in reversed(range(len(history))):
        if isinstance(response := history[index], ModelResponse):
            return Turn(history[:index], response, history[index + 1 :])
    return None
