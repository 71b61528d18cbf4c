"""One node's list of the decided requests, with limits on what a false list can cost."""

from __future__ import annotations

import time
from collections.abc import AsyncGenerator
from itertools import pairwise

from ._errors import DeliberdError, reading
from ._record import Fields, check_id
from ._session import Session

PAGE = 100  # rows of a full page
MAX_ROWS = 10 * PAGE  # of one page
LIST_TIME = 5  # seconds within which a node must return a page
MAX_SHORT_PAGES = 100  # a node passes over 10,000 other requests for each
SHORT_PAGES_TIME = 10  # seconds for all of them


class FaultyList(Exception):
    """A node's list cannot be read, is false, or has used up its budget."""


class Listing:
    """One reading of a node's list."""

    def __init__(self, session: Session, node: str, tools: list[str]) -> None:
        self._session, self._node, self._tools = session, node, tools
        self._stale_left = 2 * PAGE

    async def rows(self) -> AsyncGenerator[Fields, None]:
        after, short_pages, waited = "", 0, 0.0
        while short_pages < MAX_SHORT_PAGES and waited < SHORT_PAGES_TIME:
            began = time.monotonic()
            rows, after = await self._page(after)
            if len(rows) < PAGE:
                short_pages, waited = short_pages + 1, waited + time.monotonic() - began
            for row in rows:
                yield row
            if not after:
                return
        raise FaultyList

    def note_stale(self) -> None:
        """A row was not in the queue when it was read again."""
        self._stale_left -= 1
        if self._stale_left < 0:
            raise FaultyList

    def note_delivered(self) -> None:
        """While the program has worked on a row, other workers may have finished the rest of its page."""
        self._stale_left = min(self._stale_left + PAGE, 2 * PAGE)

    async def _page(self, after: str) -> tuple[list[Fields], str]:
        params = {"tools": self._tools} | ({"after": after} if after else {})
        try:
            page = await self._session.ask(self._node, "gate.requests", params, LIST_TIME)
            with reading("the list of requests"):
                if len(page["requests"]) > MAX_ROWS:
                    raise FaultyList
                rows = [Fields.read(row) for row in page["requests"]]
                ids = [after, *(check_id(row.id) for row in rows)]
                cursor = check_id(page["next"]) if page.get("next") else ""
        except DeliberdError as error:
            raise FaultyList from error
        if any(first >= second for first, second in pairwise(ids)) or cursor and (cursor < ids[-1] or cursor == after):
            raise FaultyList
        return rows, cursor
