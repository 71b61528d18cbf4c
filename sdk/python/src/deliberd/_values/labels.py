"""What may be published of a receiver, a closure or a context that the program has not chosen to show."""

from __future__ import annotations

import re

from .form import Form
from .secrets import PREFIX, has_credential, has_token

_IDS = {"id", "ids", "uuid", "sku", "slug"}
_PEOPLE = {"account", "customer", "tenant", "user"}
_THINGS = {
    *("org", "organization", "team", "project", "workspace", "shop", "order", "invoice", "ticket", "product"),
    *("currency", "region", "zone", "stage", "action", "table", "schema", "bucket", "queue", "topic", "path"),
    *("file", "directory", "repo", "repository", "branch", "host", "cluster", "namespace", "service"),
}
_AMOUNTS = {"amount", "cents", "price", "total", "fee", "quantity", "limit", "limits"}
_FLAGS = {
    *("dry", "dryrun", "simulate", "live", "livemode", "testmode", "sandbox", "production"),
    *("force", "recursive", "overwrite", "cascade", "readonly"),
}
_PRIVATE = {"salary", "wage", "income", "tax", "national", "passport", "license", "social", "health", "medical"}
_GROUPS = (None, "context", "configurable", "state", "deps")  # a whole context, or a part that a framework gives it

_FIELD = re.compile(r"[A-Za-z_$][\w$-]*", re.ASCII)
_IDENTIFIER = re.compile(r"\S{1,200}")
_PERSONAL = re.compile(
    r"[^\s@]@[^\s@.]+\.\w"  # an e-mail address
    r"|^\d{4}-\d\d-\d\d"  # a date
    r"|\+\d{7}"  # a telephone number
    r"|(?<![\w-])(?!\d{7,8}(?![\d().-]))\d(?:[().-]{0,2}\d){6,}(?![\w-])",  # 9 digits, or 7 in groups
    re.ASCII,
)


def _identifies(words: list[str]) -> bool:
    """Whether a name says which thing is meant, as order_id, sourceAccount and table_name do."""
    before, last = ["", "", *words][-2:]
    if last == "name":
        return before in _THINGS
    if last == "number":
        return before in _THINGS or before in _PEOPLE
    return last in _IDS or last in _THINGS or last in _PEOPLE


def may_show(form: Form, name: str | None) -> bool:
    """Whether a value is published under a name; None is that of the whole. Its parts are then judged one by one."""
    words = [word.lower() for word in re.findall("[A-Z]?[a-z]+|[A-Z]+", name or "")]
    if _PRIVATE.intersection(words):
        return False
    value, labelled, is_amount = form.value, _identifies(words), bool(words) and words[-1] in _AMOUNTS
    if isinstance(value, dict):
        if any(map(_looks_secret, value)):
            return False
        return form.record or not value or ((labelled or name in _GROUPS) and all(map(_FIELD.fullmatch, value)))
    if isinstance(value, list):
        return form.record or not value or ((labelled or is_amount) and not form.pairs)
    if value is None:
        return True
    if isinstance(value, bool):
        return "".join(words).removeprefix("is") in _FLAGS
    if is_amount:
        return not isinstance(value, str) or form.kind.startswith(("Decimal", "int"))
    return labelled and _IDENTIFIER.fullmatch(str(value)) is not None and not _looks_secret(str(value))


def _looks_secret(text: str) -> bool:
    return text.startswith(PREFIX) or has_credential(text) or has_token(text) or _PERSONAL.search(text) is not None
