"""Writes forms as JSON, with their types beside it and HMACs in place of secrets."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, NamedTuple

from .._canonical import canonical
from .._errors import InputError
from .form import Care, Form
from .secrets import CREDENTIALS, PAIR_LISTS, PREFIX, Key, Names, credentials_in, fold

MAX_READABLE = 1024  # characters in one field of a context
MAX_FIELDS = 32  # of those

Path = tuple[str, ...]


class Written(NamedTuple):
    json: Any
    types: dict[str, str]
    """By JSON pointers that are relative to the value."""


def pointer(name: str) -> str:
    return "/" + name.replace("~", "~0").replace("/", "~1")


class Writer:
    def __init__(self, key: Key, secrets: Collection[str], exact: bool) -> None:
        self._key, self._secrets, self._exact = key, secrets, exact
        self._named, self._suspected = Names(secrets), Names([*secrets, *CREDENTIALS])
        self._in_secret = False
        self._seen: dict[int, int] = {}
        self.unseen: list[Any] = []
        """The orders of keys and the shared references that have been met."""

    def call(self, fields: dict[str, Form], plain: Collection[str]) -> Written:
        """Writes the fields of a call. No pattern hides a whole field that is in `plain`."""
        own = self._fields({name: form for name, form in fields.items() if name not in plain}, (), Care.NONE)
        for name in sorted(fields.keys() & plain):
            own.json[name], below = self.write(fields[name], (name,))
            own.types.update({pointer(name) + at: kind for at, kind in below.items()})
        return own

    def write(self, form: Form, path: Path = (), care: Care = Care.NONE, named: bool = False) -> Written:
        """`named` says that the value's name is a secret's."""
        if form.care is not None:
            care = max(care, form.care) if form.care is Care.OBJECT else form.care
        if self._in_secret:
            written = self._show(form, path, care)
            return _typed(written, form.wrapper and f"{form.wrapper}({written.types.get('', '')})")
        flag = form.value is None or isinstance(form.value, bool)  # reset_password=True is for the approvers to see
        if form.hidden or (named and not flag) or _is_risky(form, path, care):
            return Written(self._hide(form, path), {"": form.wrapper} if form.wrapper else {})
        if isinstance(form.value, str) and form.value.startswith(PREFIX):
            message = f"the value at {''.join(map(pointer, path))} only looks like a hidden secret"
            raise InputError("malformed", message, "pass the secret itself, as Secret(value)")
        written = self._show(form, path, care)
        return self._redacted(written, path) if care and form.free else written

    def _redacted(self, written: Written, path: Path) -> Written:
        """Hides only the credentials in a text. Each HMAC covers all of the text."""
        text, pieces, position = written.json, [], 0
        for index, (start, end) in enumerate(credentials_in(text)):
            pieces += [text[position:start], self._key.hide((*path, str(index)), canonical(text))]
            position = end
        if not pieces:
            return written
        kind = f"{written.types.get('', '')} partly hidden".lstrip()
        return Written("".join(pieces) + text[position:], {"": kind})

    def _hide(self, form: Form, path: Path) -> str:
        """The HMAC also covers what $types and `unseen` would say, because those are not keyed."""
        outside = self._in_secret, self.unseen
        self._in_secret, self.unseen = True, []
        written = self._show(form, path, Care.NONE)
        more = canonical([written.types, self.unseen]) if written.types or self.unseen else b""
        self._in_secret, self.unseen = outside
        return self._key.hide(path, canonical(written.json) + (b"\n" + more if more else b""))

    def _show(self, form: Form, path: Path, care: Care) -> Written:
        self._note(form, path)
        if isinstance(form.value, dict):
            written = self._fields(form.value, path, care)
        elif isinstance(form.value, list):
            written = self._items(form, form.value, path, care)
        else:
            written = Written(form.value, {})
        if form.state:
            return _typed(written, f"{form.kind} with {self._hide(Form(form.state), (*path, '$state'))}")
        return _typed(written, form.kind)

    def _note(self, form: Form, path: Path) -> None:
        if not self._exact:
            return
        if form.order and form.order != sorted(form.order):
            self.unseen.append(["order", path, form.order])
        if form.source is not None:
            count = len(self._seen)
            first = self._seen.setdefault(id(form.source), count)
            if first != count:
                self.unseen.append(["same", path, first])

    def _names(self, care: Care) -> Names:
        return self._suspected if care else self._named

    def _fields(self, fields: dict[str, Form], path: Path, care: Care) -> Written:
        names = self._names(care)
        is_pair = bool(names.patterns) and any(
            fold(name) in ("name", "key") and names.match(item.value) for name, item in fields.items()
        )
        json, types = {}, {}
        for name in sorted(fields):
            named = names.match(name) or (is_pair and fold(name) == "value")
            named = named or (care >= Care.CHOSEN and name.startswith("_"))
            json[name], below = self.write(fields[name], (*path, name), care, named)
            types.update({pointer(name) + at: kind for at, kind in below.items()})
        return Written(json, types)

    def _items(self, form: Form, items: list[Form], path: Path, care: Care) -> Written:
        names = self._names(care)
        lines = bool(path) and PAIR_LISTS.match(path[-1])
        is_pair = len(items) == 2 and len(path) > 1 and PAIR_LISTS.match(path[-2]) and names.match(items[0].value)
        if form.pairs:
            _hide_named_values(items, names)
        if form.unordered:
            items = self._sorted(form, items, path, care, lines)
        written = []
        for index, item in enumerate(items):
            named = (lines and names.match_line(item.value)) or (is_pair and index == 1)
            named = named or (bool(item.name) and names.match(item.name))
            written.append(self.write(item, (*path, str(index)), care, named))
        return Written([item.json for item in written], _types_of_items(written))

    def _sorted(self, form: Form, items: list[Form], path: Path, care: Care, lines: bool) -> list[Form]:
        """Sorts by what is published, because the place of a secret among other items would say something about it."""
        trial = Writer(self._key, self._secrets, exact=False)
        trial._in_secret = self._in_secret

        def rank(index: int) -> tuple[float, bytes]:
            named = lines and self._names(care).match_line(items[index].value)
            written = trial.write(items[index], (*path, "*"), care, named)
            first = written.json[0] if form.pairs and isinstance(written.json, list) else written.json
            return first if isinstance(first, int | float) else 0, canonical(list(written))

        indexes = sorted(range(len(items)), key=rank)
        form.value = ordered = [items[index] for index in indexes]
        form.unordered = False  # nested sets are sorted once
        if form.pairs:
            form.order = [f"{index:09}" for index in indexes]
            self._note(Form(None, order=form.order), path)
        return ordered


def _typed(written: Written, kind: str) -> Written:
    return Written(written.json, written.types | {"": kind}) if kind else written


def _hide_named_values(pairs: list[Form], names: Names) -> None:
    for pair in pairs:
        if isinstance(pair.value, list) and names.match(pair.value[0].value):
            pair.value[1].hidden = True


def _types_of_items(items: list[Written]) -> dict[str, str]:
    """If all items have the same types, * stands for each index."""
    if len(items) > 1 and all(item.types == items[0].types for item in items):
        return {"/*" + at: kind for at, kind in items[0].types.items()}
    return {f"/{index}{at}": kind for index, item in enumerate(items) for at, kind in item.types.items()}


def _is_risky(form: Form, path: Path, care: Care) -> bool:
    """Whether a value that nobody has marked as secret stays out of the log."""
    if care is Care.NONE:
        return False
    if care >= Care.CHOSEN and _is_large(form, path):
        return True
    return form.binary  # anybody could test a guess against a plain hash


def _is_large(form: Form, path: Path) -> bool:
    if len(path) == 1 and isinstance(form.value, dict):
        return len(form.value) > MAX_FIELDS
    return len(path) <= 2 and form.weight() > MAX_READABLE
