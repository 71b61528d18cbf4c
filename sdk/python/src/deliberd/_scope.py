"""Which calls are like a described one, for a standing approval. See docs/reference/standing.md."""

import re
from collections.abc import Collection, Iterable
from typing import Any, Literal

from ._canonical import canonical, hash_of
from ._described import Described, field_of, own_arguments, without

MAX_PATHS = 16
MAX_VALUE = 100  # UTF-16 code units; a longer value is given by its hash


def scope_of(described: Described, may_vary: Collection[str] | Literal[True]) -> dict[str, Any] | None:
    """The calls that differ from this one only in `may_vary`, or with True in any own argument. None: there is no offer."""
    fields = described.arguments | ({"$function": described.function} if described.function else {})
    if "$earlier" in fields:
        return None
    free = {field_of(name) for name in own_arguments(fields) if may_vary is True or name in may_vary}
    paths = {name: _items(fields[name]) for name in free if any(map(_is_absolute, _items(fields[name])))}
    listed = [path for items in paths.values() for path in items]
    if not all(_is_absolute(path) and _is_clean(path) for path in listed) or len(set(listed)) > MAX_PATHS:
        return None
    fixed = without(fields, free | {"$thread"} if may_vary is True else free)
    if described.state:  # no argument has this name, so none can take its place
        fixed["$closure"] = described.state
    groups = {
        "(same)": [f"{name}={_brief(fixed[name])}" for name in _sorted(fixed)],
        "(any)": ["*"] if may_vary is True else _sorted(set(may_vary)),
        "(below)": _sorted(paths),
    }
    words = [word for heading, group in groups.items() if group for word in (heading, *group)]
    return {"words": words} | ({"paths": _sorted(set(listed))} if listed else {})


def _brief(value: Any) -> str:
    text = canonical(value).decode()
    return text if len(_utf16(text)) <= 2 * MAX_VALUE else f"sha256:{hash_of(value)}"


def _items(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def _is_absolute(item: Any) -> bool:
    return isinstance(item, str) and re.match(r"([A-Za-z]:)?[/\\]", item) is not None


def _is_clean(path: str) -> bool:
    return re.search(r"[\\\n*]|/\.{0,2}(/|$)", path) is None


def _utf16(text: str) -> bytes:
    return text.encode("utf-16-be")


def _sorted(texts: Iterable[str]) -> list[str]:
    """In the order of canonical JSON, and of TypeScript."""
    return sorted(texts, key=_utf16)
