"""How long a busy node can make a patient client wait."""

import asyncio
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from deliberd import UnavailableError, _session


@pytest.mark.parametrize(("nodes", "seconds"), [(["busy", "sound"], 5), (["busy"], 50)])
def test_a_long_wait_is_obeyed_only_without_another_node(nodes, seconds):
    busy = UnavailableError("busy", "too many requests", "try again later", details={"wait_ms": 50_000})
    state = SimpleNamespace(patience=3600, position=0, reached=True, settings=SimpleNamespace(nodes=nodes))
    session = _session.Session(state, AsyncMock())
    assert asyncio.run(session._retry(AsyncMock(side_effect=[busy, "result"]), queued=False)) == "result"
    session.transport.sleep.assert_awaited_once_with(seconds)
