"""Lists of an SDK's public names, and the rules by which one list stays compatible with an earlier one."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

ANY = frozenset({"Any", "object", "any", "unknown"})
LITERAL = re.compile(r"""((list|Sequence)\[)*(['"].*|-?[0-9]+]*)""")  # also as the item of a Python list


@dataclass(frozen=True)
class Name:
    """One line of a list."""

    path: str
    """For example `Client.approve`, its parameter `Client.approve(tool)`, or its result `Client.approve()`."""
    role: str
    """`input` for a value that a program supplies, `output` for one that it receives, or else the kind of declaration."""
    traits: frozenset[str] = frozenset()
    """What a program can rely on, such as `optional` for an input, `always` for an output, or `position=0`."""
    types: frozenset[str] = frozenset()
    """The alternatives of the value's type."""

    def line(self) -> str:
        return "\t".join([self.path, " ".join([self.role, *sorted(self.traits)]), *sorted(self.types)])

    @property
    def owner(self) -> str:
        """The path of the function or type that has this parameter or field."""
        return re.sub(r"(\.[^.()<>]+|\([^()]*\)|<[0-9]+>)$", "", self.path)


def render(names: Iterable[Name]) -> str:
    return "".join(sorted({name.line() + "\n" for name in names}))


def parse(text: str) -> dict[str, Name]:
    names = {}
    for line in text.splitlines():
        path, words, *types = line.split("\t")
        if path.startswith("deliberd.Handle.constructor"):  # only its type is exported, so no program can call this
            continue
        path = re.sub(r"(__@\w+)@[0-9]+", r"\1", path)  # TypeScript numbers symbols anew in each compilation
        role, *traits = words.split()
        names[path] = Name(path, role, frozenset(traits), frozenset(types))
    return names


def breaks(released: str, current: str) -> list[str]:
    """Describes each difference between two lists that can break a program written for the released one."""
    old, new = parse(released), parse(current)
    found = []
    for path, name in old.items():
        if path in new:
            found += [f"{path} {change}" for change in _changes(name, new[path])]
        elif name.owner in new or name.owner not in old or name.owner == path:  # a removed owner is reported alone
            found.append(f"{path} is removed")
    for path, name in new.items():
        # A new result of a callback belongs to a new alternative, which no released program passes.
        is_required = name.role == "input" and "optional" not in name.traits and not path.endswith((">", "()"))
        if is_required and path not in old and name.owner in old:
            found.append(f"{path} is new and required")
    return sorted(found)


def _changes(old: Name, new: Name) -> Iterator[str]:
    if old.role != new.role:
        yield f"has changed from {old.role} to {new.role}"
        return
    for trait in old.traits - new.traits:
        yield f"has lost the trait {trait}"
    if old.role == "input" and new.types & ANY:
        return
    if old.role == "output" and old.types & ANY:
        return
    for lost in old.types - new.types:
        if not (old.role == "input" and lost[0] in "'\"" and new.types & {"str", "string"}):
            yield f"has lost the type {lost}"
    if old.role != "output":
        return
    # An enumeration may grow, as it does in the API. Any other new alternative is one that programs do not handle.
    is_enumeration = any(LITERAL.fullmatch(alternative) for alternative in old.types)
    for gained in new.types - old.types:
        if not (is_enumeration and LITERAL.fullmatch(gained)):
            yield f"can now also be {gained}"
