"""Which values are secret, and the HMAC that stands for one. The gate's rules are in internal/sys/secret."""

from __future__ import annotations

import hmac
import re
from collections.abc import Iterable, Iterator, Sequence
from fnmatch import fnmatchcase
from typing import Generic, TypeVar

from .._canonical import canonical

T_co = TypeVar("T_co", covariant=True)

PREFIX = "hidden:hmac-sha256:"


class Secret(Generic[T_co]):
    """Marks an argument that is bound by an HMAC, and is neither shown nor stored. The function reads `value`."""

    __slots__ = ("_value",)

    def __init__(self, value: T_co) -> None:
        self._value = value

    @property
    def value(self) -> T_co:
        return self._value

    def __repr__(self) -> str:
        return "Secret(...)"


def fold(name: str) -> str:
    """The form in which names and patterns are compared: letters, digits and *, in lower case."""
    return "".join(c for c in name if c == "*" or c.isalpha() or c.isdecimal()).upper().casefold()


class Names:
    """Patterns for names, in which * stands for any text."""

    def __init__(self, patterns: Iterable[str]) -> None:
        self.patterns = [fold(pattern) for pattern in patterns]

    def match(self, name: object) -> bool:
        if not self.patterns or not isinstance(name, str):
            return False
        folded = fold(name)
        return any(fnmatchcase(folded, pattern) for pattern in self.patterns)

    def match_line(self, line: object) -> bool:
        """Whether a value is like "API_KEY=..." or "Authorization: ..."."""
        named = re.match("([^=:]+)[=:]", line) if isinstance(line, str) else None
        return named is not None and self.match(named[1])


PAIR_LISTS = Names(["*headers", "env", "envs", "*envvars", "environment", "*variables"])
"""The lists whose items can be "NAME=value", "Name: value" or [name, value]."""

CREDENTIALS = [
    *("*password*", "*passwd*", "*passphrase*", "*passcode*", "*pass", "*pwd", "*pw", "*secret*", "*token*"),
    *("*key", "*keys", "*apikey*", "*credential*", "*creds", "*private*", "*signature*", "salt", "seed", "*mnemonic*"),
    *("*auth", "*authorization*", "*bearer*", "*jwt*", "*cookie*", "*sessionid", "*dsn", "*connectionstring"),
    *("*webhook*", "pin", "otp", "totp", "cvv", "cvc", "*cardnumber*", "ssn"),
]
"""The names that are hidden wherever the program has not chosen what to show."""

_CREDENTIAL = re.compile(
    r"://[^/\s@]+@"
    r"|-----BEGIN "
    r"|\b(?i:bearer|basic) [\w+/.=-]{12}"
    r"|(?i:password|passwd|pwd|secret|token|key|sig|signature)\"?\s?[=:]"
    r"|\b(?:[sr]k[-_]|gh[opsu]_|xox[a-z]-|glpat-|whsec_|AKIA|AIza)[\w-]{6}"
)


def has_credential(text: str) -> bool:
    """Whether a text has a URL with a login, a private key, or another credential in a well-known form."""
    return _CREDENTIAL.search(text) is not None


# Each alternative has one group. The first takes a URL's host and path with it, so that no other matches in those.
_PIECES = re.compile(
    r'://([^/?#\\\s"]*)[^?#\s"]*'
    r"|-----BEGIN [A-Z ]{1,40}-----([\w+/=\r\n]+)"
    r"|\b(?:bearer|basic) ([\w+/.=-]{12,})"
    r"""|(?:password|passwd|pwd|secret|token|key|sig|signature)"?\s?[=:](?!//)\s?["']?([^\s&;#"'`$|<>()\\]+)"""
    r"|\b(?:[sr]k[-_]|gh[opsu]_|xox[a-z]-|glpat-|whsec_|AKIA|AIza)([\w-]{16,})",
    re.IGNORECASE | re.ASCII,
)
_LOGINS = re.compile("(.+?)@[^,@]*(?:,|$)|.+")  # a database's URL can have several hosts, each with a login


def credentials_in(text: str) -> Iterator[tuple[int, int]]:
    """Where the credentials in a text are. Whoever writes it can hide nothing else by making it look like one."""
    for piece in _PIECES.finditer(text):
        if piece[1] is None:
            yield piece.span(piece.lastindex or 0)
        else:
            yield from (login.span(1) for login in _LOGINS.finditer(text, *piece.span(1)) if login[1])


_PERSONAL = re.compile(
    r"[^\s@]@[^\s@.]+\.\w"  # an e-mail address
    r"|^\d{4}-\d\d-\d\d"  # a date
    r"|\+\d{7}"  # a telephone number
    r"|(?<![\w-])(?!\d{7,8}(?![\d().-]))\d(?:[().-]{0,2}\d){6,}(?![\w-])",  # 9 digits, or 7 in groups
    re.ASCII,
)


def is_plain_id(value: object) -> bool:
    """Whether an id looks neither personal nor like a token, which has a run that is too long for a word or a number."""
    if type(value) not in (str, int, float) or not re.fullmatch(r"\S{1,200}", text := str(value)):
        return False
    has_token = any(len(run) >= 32 or not run.isalpha() for run in re.findall("[A-Za-z0-9]{16,}", text))
    return not (has_token or text.startswith(PREFIX) or has_credential(text) or _PERSONAL.search(text))


class Key:
    """Computes the HMACs of one tool's calls."""

    def __init__(self, key: bytes, server: str, tool: str) -> None:
        self._key, self._server, self._tool = key, server, tool

    def hide(self, path: Sequence[str], content: bytes) -> str:
        heading = canonical(["deliberd hidden argument 1", self._server, self._tool, path])
        return PREFIX + hmac.digest(self._key, heading + content, "sha256").hex()
