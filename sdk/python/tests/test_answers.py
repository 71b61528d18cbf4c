import pytest

from deliberd import Client, RefusedError


@pytest.mark.parametrize("lie", ["another action", "no action", "a refusal of the hashes"])
def test_a_node_gets_no_answer_without_the_hashes(cluster, proxy, lie):
    cluster.client().agora.propose(id="1", action={"wipe": "/srv"}, voters=["ada"], approvals=1)

    def alter(method, params, forward):
        if method == "agora.vote" and lie == "a refusal of the hashes" and "call_sha256" in params["body"]:
            return {"error": {"code": -32000, "message": 'there is no member "call_sha256"', "data": {"code": "malformed"}}}
        response = forward()
        if method == "agora.get":
            response["result"]["proposal"] |= {"action": None if lie == "no action" else {"read": "/srv"}, "approvals": 0}
        return response

    code = "malformed" if lie == "a refusal of the hashes" else "other_call"
    with Client(proxy(cluster.nodes[0], alter), cluster.env("ada")["DELIBERD_AS"]) as ada, pytest.raises(RefusedError, match=code):
        next(ada.inbox(wait=False)).answer(choice="yes")
    assert not cluster.client().agora.get(roundId="program/1")["votes"]
