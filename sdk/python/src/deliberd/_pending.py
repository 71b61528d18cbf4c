"""Remembers the guarded calls that this process has left pending, in order to recognize them when they return."""

from __future__ import annotations

import gc
import threading
import time
from dataclasses import dataclass, field, replace

from ._canonical import hash_of
from ._described import Described
from ._errors import InputError
from ._values.instances import instances

MAX_CALLS = 4096
LOST_FOR = 3600  # seconds for which a request that nothing can continue keeps its like from being opened


@dataclass(frozen=True)
class Asked:
    described: Described
    key: str
    """Identifies the call without the counters and logs that it only adds to."""
    outline: str
    """Identifies it also without its instances."""
    instances: tuple[str, ...]
    place: str
    """Identifies the description together with the objects that own its tallies. Empty if there are none."""
    since: float = field(default_factory=time.monotonic)


class Pending:
    def __init__(self) -> None:
        self._calls: dict[str, Asked] = {}
        self._refused: dict[str, Asked] = {}
        self._lock = threading.RLock()

    def leave(self, call: Asked) -> None:
        self._keep(self._calls, call)

    def forget(self, call: Asked) -> None:
        with self._lock:
            self._calls.pop(call.key, None)

    def earlier(self, call: Asked) -> Asked | None:
        return self._calls.get(call.key)

    def apart(self, call: Asked) -> Asked:
        """A new call whose object has got another log must not continue the request for an equal one."""
        with self._lock:
            if not call.place or all(other.place != call.place for other in self._calls.values()):
                return call
        return replace(call, described=replace(call.described, unseen=hash_of([call.described.unseen, call.key])))

    def check(self, call: Asked) -> None:
        """Refuses a call that is like a pending one whose objects are gone, because its own would go the same way.

        A call that comes a second time with the same objects has shown that they last.
        """
        lost = self._lost(call)
        with self._lock:
            if not lost or self._refused.pop(call.key, None) is not None:
                for other in lost:
                    self.forget(other)
                return
            self._keep(self._refused, call)
        gone = {name for other in lost for name in other.instances if not instances.is_alive(name)}
        kinds = ", ".join(sorted({name.rpartition(" ")[0] for name in gone}))
        message = f"each call of {call.described.tool} has a new {kinds}, so no call can use an earlier one's approval"
        fix = (
            "keep the object between calls, name it with a __deliberd__ method or Client(converter=...), "
            "or leave it out with ignore=[...]"
        )
        raise InputError("unnamed_instance", message, fix)

    def _lost(self, call: Asked) -> list[Asked]:
        with self._lock:
            alike = [other for other in self._calls.values() if other.outline == call.outline]
        alike = [other for other in alike if other.instances != call.instances and other.since > call.since - LOST_FOR]
        if not alike:
            return []
        if len(alike).bit_count() == 1:  # many live objects cost few collections
            gc.collect()
        instances.sweep()
        return [other for other in alike if not all(map(instances.is_alive, other.instances))]

    def _keep(self, calls: dict[str, Asked], call: Asked) -> None:
        with self._lock:
            calls[call.key] = call
            if len(calls) > MAX_CALLS:
                del calls[next(iter(calls))]


pending = Pending()
