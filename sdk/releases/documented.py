"""Selects the names of an SDK that its user docs show, with the types that these need."""

from __future__ import annotations

import re
from pathlib import Path

from names import Name

PAGES = [
    "guide/programs.md",
    "guide/services.md",
    "reference/frameworks.md",
    "reference/request-format.md",
    "reference/sdk*.md",
]
CODE = re.compile(r"```.*?```|`[^`\n]+`", re.DOTALL)
METHOD_ROW = re.compile(r"^\| `(\w+\.\w+)` \|", re.MULTILINE)
OF_CLIENT = re.compile(r"deliberd\.(?:Async)?Client\.(\w+)(\.\w+)?")
METHOD_TYPE = re.compile(r"deliberd\.(?:types\.)?(\w+?)(?:Params|Result|Item)(?:_\w+)?")
EVENT_TYPE = re.compile(r"deliberd\.(?:types\.)?\w+Data(?:_\w+)?")


def _folded(name: str) -> str:
    """The docs give most names in only one language, so `ask_again` also stands for `askAgain` and `askAgainMs`."""
    words = re.sub(r"(_ms|Ms)$|[._]", "", name)
    return words[:1] + words[1:].lower()


class Manual:
    def __init__(self, docs: Path) -> None:
        text = "\n".join(page.read_text() for pattern in PAGES for page in docs.glob(pattern))
        self.words = {_folded(word) for code in CODE.findall(text) for word in re.findall(r"\w+", code)}
        methods = METHOD_ROW.findall((docs / "reference/methods.md").read_text())
        self.methods = {_folded(method) for method in methods}
        self.groups = {method.partition(".")[0] for method in methods}

    def select(self, names: dict[str, Name]) -> list[Name]:
        modules = {path for path, name in names.items() if name.role == "module"}
        needed: set[str] = set()
        while True:
            selected: dict[str, Name] = {}
            for path, name in sorted(names.items()):  # an owner sorts before its members
                if path in modules or name.owner not in names or name.owner == path:
                    is_selected = True  # a module, an extra or an entry point
                elif name.owner in modules:
                    is_selected = path.rpartition(".")[2] in needed or self._shows_export(path)
                else:
                    is_selected = name.owner in selected and self._shows_member(name)
                if is_selected:
                    selected[path] = name
            types = {word for name in selected.values() for word in re.findall(r"\w+", " ".join(name.types))}
            if types <= needed:
                return list(selected.values())
            needed |= types

    def _shows_export(self, path: str) -> bool:
        return self._is_generated(path) or _folded(path.rpartition(".")[2]) in self.words

    def _is_generated(self, path: str) -> bool:
        """Whether this is a type of an event, or of a method that the reference describes."""
        of_method = METHOD_TYPE.fullmatch(path)
        return bool(EVENT_TYPE.fullmatch(path) or of_method and _folded(of_method[1].lower()) in self.methods)

    def _shows_member(self, name: Name) -> bool:
        if of_client := OF_CLIENT.fullmatch(name.path):
            group, method = of_client.groups()
            if method and group in self.groups:
                return _folded(group + method) in self.methods
            if not method and (name.role == "group" or name.types == {"{}"}):
                return group in self.groups
        member = name.path.removeprefix(name.owner)
        # A program cannot use a function or a type without its parameters, its result and its required fields.
        if not member.startswith(".") or member.startswith((".__", ".constructor")):
            return True
        if name.role == "input" and "optional" not in name.traits:
            return True
        export = re.match(r"deliberd\.(?:types\.)?\w+", name.path)
        if export and self._is_generated(export[0]):
            return True
        return _folded(member[1:]) in self.words
