"""Lets an object continue its own open call, however its unnamed state has changed since it asked."""

from __future__ import annotations

import os
import weakref
from collections import OrderedDict
from collections.abc import Callable
from dataclasses import replace

from ._described import Described

MAX_ENTRIES = 4096


class Memory:
    """Keeps a text for an object under a key. It has no lock, which a forked process could inherit while it is held."""

    def __init__(self) -> None:
        self._entries: OrderedDict[tuple[str, int, int], tuple[Callable[[], object], str]] = OrderedDict()

    def recall(self, key: str, owner: object, text: str) -> str:
        """Returns the text that this object has had under the key, or keeps and returns the given one."""
        place = key, os.getpid(), id(owner)
        known = self._entries.get(place)
        if known and known[0]() is owner:  # a new object can have the address of a collected one
            return known[1]
        try:
            self._entries[place] = weakref.ref(owner), text
        except TypeError:
            self._entries[place] = (lambda: owner), text
        if len(self._entries) > MAX_ENTRIES:
            self._entries.popitem(last=False)
        return text

    def forget(self, key: str, owner: object) -> None:
        self._entries.pop((key, os.getpid(), id(owner)), None)


_states = Memory()


def as_asked(call: str, described: Described) -> Described:
    """Binds a call to the state with which each of its objects has first made it."""
    held = [(owner, _states.recall(f"{call} {at}", owner, state)) for at, (owner, state) in enumerate(described.held)]
    return replace(described, held=held).with_state()


def forget(call: str, described: Described) -> None:
    for at, (owner, _) in enumerate(described.held):
        _states.forget(f"{call} {at}", owner)
