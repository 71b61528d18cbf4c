"""Random names for the objects that cannot be described. A name lasts as long as its object, and is never reused."""

from __future__ import annotations

import gc
import logging
import os
import secrets
import sys
import threading
import weakref

from .classes import name_of

log = logging.getLogger("deliberd")

OWNED_LEVELS = 3


class _Held:
    """Stands in for a weak reference to an object that has none, so that no other object gets its id."""

    def __init__(self, value: object) -> None:
        self.value = value

    def references(self) -> int:
        """Without those from its own parts: a sqlite3 connection has a cache that refers back to it."""
        inner = self._inner_references()
        return sys.getrefcount(self.value) - inner

    def _inner_references(self) -> int:
        count, owners = 0, [self.value]
        for _ in range(OWNED_LEVELS):
            owners = _owned_by(owners)
            count += sum(referent is self.value for referent in gc.get_referents(*owners))
        return count


def _owned_by(owners: list[object]) -> list[object]:
    """Their parts that nothing else refers to."""
    parts = [object(), *gc.get_referents(*owners)]
    counts = [sys.getrefcount(part) for part in parts]  # the first has no owner
    return [part for part, count in zip(parts, counts, strict=True) if count == counts[0] + 1]


class Instances:
    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self._lock = threading.RLock()
        self._names: dict[int, str] = {}
        self._held: dict[int, _Held] = {}
        self._sweep_at = 0
        self._warned: set[str] = set()

    def name(self, value: object, kind: str = "", *, warn: bool = True) -> str:
        """`kind` replaces the name of the object's class."""
        kind = kind or name_of(type(value))
        with self._lock:
            if id(value) not in self._names:
                self._watch(value)
                self._names[id(value)] = secrets.token_hex(12)
            if warn:
                self._warn(kind)
            return f"{kind} {self._names[id(value)]}"

    def is_alive(self, name: str) -> bool:
        """An object without weak references counts as alive until the next sweep."""
        return name.rpartition(" ")[2] in list(self._names.values())

    def _watch(self, value: object) -> None:
        try:
            weakref.finalize(value, self._names.pop, id(value), None)
        except TypeError:
            if len(self._held) >= self._sweep_at:
                self.sweep()
            self._held[id(value)] = _Held(value)

    def sweep(self) -> None:
        """Lets go of the objects that nothing else refers to."""
        alone = _Held(object()).references()
        with self._lock:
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
