"""What decides a call in a web request or an object of SQLAlchemy. The rest of those differs between retries."""

from __future__ import annotations

from typing import Any

from .classes import attributes_of, package_of

_TARGETS = {
    "environ": ("REQUEST_METHOD", "SCRIPT_NAME", "PATH_INFO", "QUERY_STRING"),  # WSGI
    "scope": ("type", "method", "root_path", "path", "query_string"),  # ASGI
}
_BODIES = ("_body", "_post", "_form", "_cached_data", "form")  # where Django, Starlette and Werkzeug keep what is read

_CONNECTIONS = {"Engine", "Connection", "Session", "AsyncEngine", "AsyncConnection", "AsyncSession"}
_DATABASE = ("url", "engine", "bind", "binds", "sync_engine", "sync_session", "_execution_options", "info")


def request_parts(value: object) -> dict[str, Any]:
    """The method, path, query and stored body of a web request, or nothing for another object."""
    stored = attributes_of(value)
    if hasattr(type(value), "__getattr__"):  # Django REST framework wraps the request
        stored |= attributes_of(stored.get("_request"))
    for place, names in _TARGETS.items():
        found = stored.get(place)
        if type(found) is dict and names[0] in found and ("PATH_INFO" in found or "headers" in found):
            return {name: found.get(name) for name in names} | {name: stored.get(name) for name in _BODIES}
    return {}


def _sql_bases(cls: type) -> set[str]:
    return {base.__name__ for base in cls.__mro__ if package_of(base) == "sqlalchemy"}


def is_statement(cls: type) -> bool:
    return bool(_sql_bases(cls) & {"Executable", "ColumnElement", "Query"})


def is_sql(cls: type) -> bool:
    """Each such object leads to a large web of caches, so its attributes are not read."""
    return package_of(cls) == "sqlalchemy" or is_statement(cls) or bool(_sql_bases(cls) & _CONNECTIONS)


def sql_parts(value: Any) -> dict[str, Any]:
    """A connection's database, or a statement's SQL and parameters. Nothing if those are unknown."""
    bases, stored = _sql_bases(type(value)), attributes_of(value)
    if bases & _CONNECTIONS:
        unsaved = {name: list(stored.get(name, {}).values()) for name in ("_new", "_deleted")}
        return {name: stored.get(name) or None for name in _DATABASE} | unsaved
    if "Table" in bases:
        return {"name": stored["fullname"]}
    if not is_statement(type(value)) or any(stored.get(name) for name in ("_prefixes", "_suffixes", "_hints")):
        return {}  # only a database's own dialect writes those out
    try:
        if "Query" in bases:
            return {"statement": value.statement, "session": value.session}
        compiled = value.compile()
        options = [stored.get("_execution_options"), dict(getattr(value, "dialect_kwargs", {}))]
        locking = attributes_of(stored.get("_for_update_arg"))
        return {"sql": str(compiled), "parameters": compiled.params, "options": [*options, locking]}
    except Exception:  # noqa: BLE001 - a program's own construct can raise anything
        return {}
