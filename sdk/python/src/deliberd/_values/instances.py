"""Random names for the objects that cannot be described. A name lasts as long as its object, and is never reused."""

from __future__ import annotations

import logging
import os
import secrets
import sys
import threading
import weakref

from .classes import name_of

log = logging.getLogger("deliberd")


class _Held:
    """Stands in for a weak reference to an object that has none, so that no other object gets its id."""

    def __init__(self, value: object) -> None:
        self.value = value

    def references(self) -> int:
        return sys.getrefcount(self.value)


class Instances:
    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self._lock = threading.RLock()
        self._names: dict[int, str] = {}
        self._held: dict[int, _Held] = {}
        self._sweep_at = 0
        self._warned: set[str] = set()

    def name(self, value: object) -> str:
        with self._lock:
            if id(value) not in self._names:
                self._watch(value)
                self._names[id(value)] = f"{name_of(type(value))} {secrets.token_hex(12)}"
                self._warn(name_of(type(value)))
            return self._names[id(value)]

    def _watch(self, value: object) -> None:
        try:
            weakref.finalize(value, self._names.pop, id(value), None)
        except TypeError:
            self._sweep()
            self._held[id(value)] = _Held(value)

    def _sweep(self) -> None:
        """Lets go of the objects that nothing else refers to."""
        if len(self._held) < self._sweep_at:
            return
        alone = _Held(object()).references()
        for address in [address for address, held in self._held.items() if held.references() <= alone]:
            del self._names[address], self._held[address]
        self._sweep_at = len(self._held) * 5 // 4

    def _warn(self, kind: str) -> None:
        if kind not in self._warned:
            self._warned.add(kind)
            log.warning(
                "a %s cannot be described, so approvals are bound to this instance, and no other process can continue "
                "them; name it with a __deliberd__ method or Client(converter=...), or leave it out with ignore=[...]",
                kind,
            )


instances = Instances()
if hasattr(os, "register_at_fork"):  # the child's objects are copies
    os.register_at_fork(after_in_child=instances.reset)
