"""A value as it has been read, with its secrets still in clear."""

from __future__ import annotations

import enum
from dataclasses import dataclass, field


class Care(enum.IntEnum):
    """How much is hidden without being marked as secret. The log is permanent."""

    NONE = 0
    """What the program has passed in order to show it."""
    OBJECT = 1
    """The attributes of an ordinary object: private ones, and credentials."""
    CHOSEN = 2
    """A context that the program has named: also large values."""


@dataclass(eq=False, repr=False, slots=True)
class Form:
    value: None | bool | int | float | str | list[Form] | dict[str, Form]
    kind: str = ""
    """The entry in $types; empty if the JSON gives the exact type."""
    state: dict[str, Form] = field(default_factory=dict)
    """Further state, for which the JSON has no room. Its HMAC is added to `kind`."""
    source: object = None
    """The object itself, if a function could change it and see the change through another reference."""
    order: list[str] | None = None
    """The order in which a function finds the keys, unless the class fixes it."""
    unordered: bool = False
    """The list is written in sorted order: a set, or with `pairs` a mapping."""
    pairs: bool = False
    """The items are [key, value]."""
    hidden: bool = False
    wrapper: str = ""
    """The type that has marked the value as secret. Unlike `kind`, it is published."""
    care: Care | None = None
    """Applies from here down; None keeps the parent's, and OBJECT a greater one."""
    free: bool = False
    """The string is any text, and not that of a number, a date or the like."""
    binary: bool = False
    name: str = ""
    """Of an item in a named tuple."""

    def weight(self) -> int:
        """About the length of the JSON."""
        if self.hidden:
            return 90
        if isinstance(self.value, dict):
            return sum(len(name) + 4 + item.weight() for name, item in self.value.items())
        if isinstance(self.value, list):
            return sum(1 + item.weight() for item in self.value)
        return len(str(self.value)) + 2
