"""A client uses a weaker form only while the nodes say that the cluster is too old for the usual one."""

import subprocess

import pytest
from founded import founded_at_version_3

from deliberd import Client, PendingError, RefusedError


@pytest.fixture
def node(tmp_path):
    with founded_at_version_3(tmp_path, "ada", "eve") as address:
        yield address


def upgrade():
    subprocess.run(["deliberd", "upgrade", "4", "--as", "a"], check=True)


def ask(eve, call_id):
    with pytest.raises(PendingError):
        eve.approve("pay", {}, call_id=call_id, wait=0, approvers=["ada"])


def answer(ada):
    return next(ada.inbox(wait=False)).answer(choice="yes").action_id


def test_a_client_follows_an_upgrade_without_reading_messages(node, proxy, caplog):
    sent, upgraded = [], False

    def reword(method, params, forward):
        sent.append(method)
        # A node of release 0.4.0 does not have this method at all.
        response = forward("gate.absent" if method == "gate.request" and not upgraded else method)
        response.get("error", {})["message"] = "nein"
        return response

    eve, ada = (Client(proxy(node, reword), f"keys/{name}.json") for name in ("eve", "ada"))
    ask(eve, "1")
    assert answer(ada).endswith("BEF0REV4") and "names no call" in caplog.text

    upgrade()
    sent, upgraded = [], True
    ask(eve, "2")
    assert not answer(ada).endswith("BEF0REV4")
    assert "membership.members" not in sent
    for name in {}, {"id": "3"}:
        with pytest.raises(RefusedError, match="start_within needs state-machine version 5"):
            eve.approve("pay", {}, wait=0, approvers=["ada"], start_within=60, **name)


def test_the_second_node_cannot_make_a_cluster_look_new(node, proxy):
    def alter(method, params, forward):
        return {"result": {"fsm_version": 4}} if method == "membership.members" else forward()

    nodes = [node, proxy(node, alter)]
    ask(Client(nodes, "keys/eve.json"), "1")
    assert answer(Client(nodes, "keys/ada.json")).endswith("BEF0REV4")


def test_one_node_cannot_make_a_cluster_look_old(node, proxy):
    upgrade()
    ask(Client(node, "keys/eve.json"), "1")
    votes = []

    def refusing(version):
        def alter(method, params, forward):
            if method == "agora.vote":
                votes.append(params)
            if method in ("agora.vote", "gate.request"):
                return {"error": {"code": -32000, "message": "nein", "data": {"code": "malformed"}}}
            return {"result": {"fsm_version": version}} if method == "membership.members" else forward()

        return proxy(node, alter)

    for versions in ([4, 3], [3, 4, 4]):
        nodes = [refusing(version) for version in versions]
        with pytest.raises(RefusedError, match="nein"):
            ask(Client(nodes, "keys/eve.json"), "1")
        with pytest.raises(RefusedError, match="nein"):
            answer(Client(nodes, "keys/ada.json"))
    assert not answer(Client([refusing(3), node], "keys/ada.json")).endswith("BEF0REV4")
    assert votes and all("call_sha256" in vote["body"] for vote in votes)
