"""What may be published of a receiver, a closure or a context that the program has not chosen to show."""

from __future__ import annotations

import re

from .form import Form
from .secrets import PREFIX, has_credential, has_token

_IDS = {"id", "ids", "uuid", "sku", "slug"}
_THINGS = {
    *("account", "customer", "tenant", "user", "org", "organization", "team", "project", "workspace", "shop"),
    *("order", "invoice", "ticket", "product", "plan", "currency", "country", "region", "zone", "stage"),
    *("table", "schema", "bucket", "queue", "topic", "path", "file", "directory", "repo", "repository", "branch"),
    *("host", "cluster", "namespace", "service", "status", "kind", "role"),
}
_TITLES = {"name", "number"}  # alone or after a thing: order_number, but not passport_number
_GROUPS = (None, "context", "configurable", "state", "deps")  # a whole context, or a part that a framework gives it

_FIELD = re.compile(r"[A-Za-z_$][\w$-]*", re.ASCII)
_PERSONAL = re.compile(r"[^\s@]@[^\s@.]+\.\w|(?<![\w-])\d{4}(?:[ -]?\d){9,15}(?![\w-])", re.ASCII)  # e-mail, card


def identifies(name: str) -> bool:
    """Whether a name says which thing is meant, as order_id, sourceAccount and table_name do."""
    words = [word.lower() for word in re.findall("[A-Z]?[a-z]+|[A-Z]+", name)]
    if words and words[-1] in _TITLES:
        words.pop()
        if not words:
            return True
    return bool(words) and (words[-1] in _IDS or words[-1] in _THINGS)


def may_show(form: Form, name: str | None) -> bool:
    """Whether a value is published under a name; None is that of the whole. Its parts are then judged one by one."""
    value, labelled = form.value, name is not None and identifies(name)
    if isinstance(value, dict):
        if any(map(_looks_secret, value)):
            return False
        return form.record or not value or ((labelled or name in _GROUPS) and all(map(_FIELD.fullmatch, value)))
    if isinstance(value, list):
        return form.record or _has_no_text(form) or (labelled and not form.pairs)
    return not form.free or (labelled and not _looks_secret(str(value)))


def _has_no_text(form: Form) -> bool:
    if form.hidden or form.free or isinstance(form.value, dict):
        return False
    return not isinstance(form.value, list) or all(map(_has_no_text, form.value))


def _looks_secret(text: str) -> bool:
    return text.startswith(PREFIX) or has_credential(text) or has_token(text) or _PERSONAL.search(text) is not None
