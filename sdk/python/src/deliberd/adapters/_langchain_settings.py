"""Compares the `configurable` of a resumed call with that of its asking.

A request id in it must not cost another approval, so a difference is warned of. The call's interrupt keeps an HMAC of
each setting, and no value, because programs pass interrupts on to their front ends.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any
from uuid import uuid4

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import CheckpointTuple
from langgraph.config import get_config

from .._events import log
from .._session import Session
from .._values.read import digest_of
from .._values.secrets import Key
from ._langchain_history import interrupts_in

NOTE = "settings"

_DIFFERENT = (
    "the call %r runs with %s; an approval is not bound to configurable, so resume with the settings of the asking, "
    "and name those that decide the call with context=..."
)


def own_settings(config: RunnableConfig) -> dict[str, Any]:
    settings = config.get("configurable", {}).items()
    return {name: value for name, value in settings if not name.startswith(("__", "checkpoint_", "thread_id"))}


class Settings:
    def __init__(self, session: Session, request_id: str, config: RunnableConfig, saved: Sequence[CheckpointTuple]) -> None:
        self._session, self._id, self._config, self._saved = session, request_id, config, saved
        notes = (each for each in interrupts_in(saved) if isinstance(each, Mapping) and each.get("id") == request_id)
        self._note: Mapping[str, Any] = next(notes, {})
        self.asked: dict[str, str] | None = self._note.get(NOTE)
        """The hashes at the asking, if a pause has recorded them."""

    def at_asking(self, subject: str, continues: bool) -> dict[str, str] | None:
        """The hashes to keep with a pause. Only a new round takes the current ones."""
        return self.asked if continues or subject == self._note.get("subject") else self.hashes()

    def hashes(self) -> dict[str, str]:
        return {name: self._hash(name, value) for name, value in own_settings(self._config).items()}

    def restore(self) -> None:
        """Gives a worker that knows only the thread the scalars that LangGraph has saved as metadata.

        That also has the values of tracing and of later messages, so each must have the hash of the asking.
        """
        if not self.asked or not self.hashes().items() <= self.asked.items():  # two users' settings must not mix
            return
        for checkpoint in self._saved:
            for name, value in checkpoint.metadata.items():
                if name in self.asked and self._hash(name, value) == self.asked[name]:
                    self._config["configurable"].setdefault(name, value)
                    get_config()["configurable"].setdefault(name, value)  # the function for the context reads this copy

    def warn_of_changes(self) -> None:
        if self.asked is None:
            log.warning(_DIFFERENT, self._id, "settings that cannot be compared with those of its asking")
        elif changed := {name for name, _ in self.asked.items() ^ self.hashes().items()}:
            log.warning(_DIFFERENT, self._id, f"another {', '.join(sorted(changed))} than at its asking")

    def _hash(self, name: str, value: object) -> str:
        try:
            digest = digest_of(value, self._session.state.converter)
        except Exception:  # noqa: BLE001 - what has no name never makes a call fail
            return uuid4().hex
        return Key(self._session.identity._secrets_key, "", self._id).hide([ascii(name)], digest.encode())
