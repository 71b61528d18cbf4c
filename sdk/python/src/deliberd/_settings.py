"""Finds the nodes and the identity where the deliberd command does. See docs/reference/configuration.md."""

import json
import os
import re
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ._errors import InputError
from ._identity import REGISTER, Identity

KEYS = ("node", "as", "keys", "cacert", "accept_recovery", "autostart")
VALUE = r"""(?:"(?:[^"\\\n]|\\.)*"|'(?:[^'\n]|'')*')"""


@dataclass(frozen=True)
class Settings:
    nodes: list[str]
    identity: Identity
    cacert: str
    accept_recovery: list[str]


def find(nodes: str | Sequence[str] | None, identity: str | os.PathLike[str] | Identity | None) -> Settings:
    """An argument overrides the environment, which overrides the configuration file."""
    given = {key: value for key in KEYS if (value := os.environ.get(f"DELIBERD_{key.upper()}"))}
    if nodes is not None:
        given["node"] = nodes if isinstance(nodes, str) else ",".join(nodes)
    if identity is not None and not isinstance(identity, Identity):
        given["as"] = os.fspath(identity)
    path = Path(os.environ.get("DELIBERD_CONFIG") or "deliberd.yaml")
    if not path.exists() and not os.environ.get("DELIBERD_CONFIG") and not given.keys() & {"node", "keys"}:
        path = _local_config() if _local_config().exists() else path
    file = read_config(path) if path.exists() or os.environ.get("DELIBERD_CONFIG") else {}
    if file.get("autostart") == "true":
        file.pop("as", None)  # on the local node, that is the person who approves
    file.setdefault("keys", "keys")
    if "cacert" in file:
        file["cacert"] = os.pathsep.join(paths(file["cacert"], path.parent))
    for key in ("keys", "as"):
        if key in file and (key != "as" or _is_path(file[key])):
            file[key] = str(path.parent / file[key])
    values = file | given
    if not isinstance(identity, Identity):
        if not (name := values.get("as")):
            raise InputError("no_identity", "DELIBERD_AS does not name the program's identity", REGISTER)
        identity = Identity.load(name if _is_path(name) else Path(values["keys"], f"{name}.json"))
    urls = list(dict.fromkeys(url.rstrip("/") for url in _list(values.get("node", "http://127.0.0.1:7700"))))
    if not urls or not all(re.fullmatch(r"https?://(\[[0-9a-fA-F:.]+\]|[\w.-]+)(:\d{1,5})?(/[^\s?#]*)?", url) for url in urls):
        raise InputError("bad_endpoint", f"the nodes {urls} are not HTTP or HTTPS URLs", "use a URL such as http://127.0.0.1:7700")
    return Settings(urls, identity, values.get("cacert", ""), _list(values.get("accept_recovery", "")))


def paths(text: str, directory: Path) -> list[str]:
    """Splits a list of files that is written like PATH. The name of an existing file is never split."""
    names = [text] if os.path.isfile(directory / text) else text.split(os.pathsep)
    return [str(directory / name) for name in names if name]


def _local_config() -> Path:
    """The configuration of the node that `deliberd sdk init` creates."""
    return data_directory() / "gate" / "deliberd.yaml"


def data_directory() -> Path:
    """Where deliberd keeps the user's data. The path is relative if the user has no home directory."""
    base = os.environ.get("XDG_DATA_HOME", "")
    if not os.path.isabs(base):
        below = "Library/Application Support" if sys.platform == "darwin" else ".local/share"
        base = os.environ.get("LOCALAPPDATA", "") if sys.platform == "win32" else os.path.expanduser(f"~/{below}")
    return Path(base, "deliberd")


def read_config(path: Path) -> dict[str, str]:
    """Reads the client's keys, with lists joined by commas. It takes one-line scalars and lists of them, and refuses other YAML."""
    fix = "write each setting as `key: value` at the start of a line, or set DELIBERD_NODE and DELIBERD_AS instead"
    try:
        text = path.read_text("utf-8-sig")
    except (OSError, ValueError) as error:
        raise InputError("bad_config", f"{path} cannot be read: {error}", "check DELIBERD_CONFIG") from None
    text = re.sub(rf"(?m)(?:(?<=[\s\[,])({VALUE})|(?:^|[ \t])#.*|^---[ \t]*$)", lambda found: found[1] or "", text)
    settings: dict[str, str] = {}
    for entry in filter(str.strip, re.split(r"\n(?=[^\s\]-])", text)):
        found = re.fullmatch(r"([a-z_]+)[ \t]*:(\s.*|)", entry, re.DOTALL)
        if not found or found[1] in settings:
            raise InputError("bad_config", f"{path} has an entry that the SDK cannot read, or has it twice", fix)
        if found[1] in KEYS:
            try:
                settings[found[1]] = ",".join(_scalar(item.strip()) for item in _split(found[2].strip()))
            except ValueError:
                raise InputError("bad_config", f"{path} has a value for {found[1]} that the SDK cannot read", fix) from None
    return {key: value for key, value in settings.items() if value}


def _split(value: str) -> list[str]:
    if value.startswith("[") and value.endswith("]"):
        return value[1:-1].split(",")
    return re.split(r"\n\s*- ", value[2:]) if value.startswith("- ") else [value]


def _scalar(text: str) -> str:
    if re.fullmatch(VALUE, text):
        return str(json.loads(text)) if text[0] == '"' else text[1:-1].replace("''", "'")
    if re.search(r"""^[\[{&*!|>"']|\n|: """, text):
        raise ValueError(text)
    return "" if text in ("~", "null") else text


def _is_path(name: str) -> bool:
    return "/" in name or "\\" in name or name.endswith(".json")


def _list(text: str) -> list[str]:
    return [item.strip() for item in text.split(",") if item.strip()]
