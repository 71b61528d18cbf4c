"""What the adapter remembers inside a run of OpenAI Agents, which has no id of its own."""

from __future__ import annotations

import json
from typing import Any
from uuid import uuid4

from agents import RunContextWrapper
from agents.run_context import _ApprovalRecord

_KEY = "deliberd notes"  # no tool's name has a space


class Notes:
    """They are kept among the run's approvals, because those are saved with its state, whatever its context is."""

    def __init__(self, wrapper: RunContextWrapper[Any]) -> None:
        self._approvals = wrapper._approvals

    @property
    def run(self) -> str:
        """The run's id, which is random."""
        self.name_run()
        return str(self._read()["run"])

    @property
    def waiting(self) -> dict[str, dict[str, Any]]:
        """A `Waiting` for each call id for which the run has paused, and whether its context was `named`."""
        return dict(self._read().get("waiting", {}))

    def name_run(self) -> None:
        if "run" not in self._read():
            self._write(run=f"run_{uuid4().hex[:20]}")

    def add(self, waiting: dict[str, Any]) -> None:
        self._write(waiting=self.waiting | {waiting["call_id"]: waiting})

    def remove(self, call_id: str) -> None:
        self._write(waiting={key: waiting for key, waiting in self.waiting.items() if key != call_id})

    def _read(self) -> dict[str, Any]:
        record = self._approvals.get(_KEY)
        return dict(json.loads(record.sticky_rejection_message or "{}")) if record else {}

    def _write(self, **changes: object) -> None:
        self._approvals[_KEY] = _ApprovalRecord(sticky_rejection_message=json.dumps(self._read() | changes))
