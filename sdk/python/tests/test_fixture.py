"""A client that a module makes when it is imported, as programs do."""

import pytest

from deliberd import Client

client = Client()


@client.guard(approvers=["kim"])
def pay(cents):
    return cents


@pytest.mark.parametrize("cents", [1, 2])
def test_it_follows_the_fixture_of_each_test(deliberd_cluster, cents):
    with deliberd_cluster.voting(kim="yes") as calls:
        assert pay(cents) == cents
    assert [call["arguments"] for call in calls] == [{"cents": cents}]
