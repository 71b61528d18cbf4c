import pytest

from deliberd import Client, DeliberdError, ProofError, RefusedError, UnavailableError


def refused(code):
    return {"error": {"code": -32000, "message": "the node says no", "data": {"code": code, "fix": "make a new id"}}}


def denying(code, methods=("agora.propose", "node.proof")):
    """Orders the action, and refuses it."""

    def alter(method, params, forward):
        honest = forward()
        return refused(code) if method in methods else honest

    return alter


def propose(client):
    return client.agora.propose(action={}, voters=["ada"], approvals=1)


def failure(call, *arguments, **options):
    with pytest.raises(DeliberdError) as caught:
        call(*arguments, **options)
    return caught.value


def test_a_forged_refusal_makes_no_action_run_twice(cluster, proxy):
    codes = {"id_too_old": ProofError, "id_from_the_future": ProofError, "id_reused": ProofError, "not_authorized": RefusedError}
    for code, kind in codes.items():
        liar = proxy(cluster.nodes[0], denying(code))
        error = failure(propose, Client(liar))
        assert type(error) is kind and error.outcome_unknown and code in str(error) and "new id" not in error.fix
        assert Client([liar, *cluster.nodes]).submit(error.action).action_id == error.action["id"]
    assert propose(Client(proxy(cluster.nodes[0], denying("id_too_old", ["agora.propose"])))).proof
    assert len(list(Client().agora.list())) == len(codes) + 1


def test_a_refusal_is_final_with_its_proof(cluster, proxy):
    def vote(change):
        def alter(method, params, forward):
            response = forward()
            if method == "agora.vote":
                change(response["error"]["data"])
            return response

        error = failure(Client(proxy(cluster.nodes[0], alter)).agora.vote, roundId="program/none", choice="yes")
        assert "forged" not in error.details
        return error.code, error.outcome_unknown

    earlier = []
    assert vote(lambda data: earlier.append(data.pop("proof"))) == ("not_found", False)  # the client asks for it
    assert vote(lambda data: data.update(code="id_too_old", details={"forged": True})) == ("not_found", False)
    assert vote(lambda data: data.update(proof=earlier[0])) == ("unproven", True)
    typo = failure(Client().agora.vote, roundId="program/none", choice="perhaps")
    assert isinstance(typo, RefusedError) and typo.code == "invalid_choice" and "choice" in typo.message


def test_without_verification_a_refusal_after_a_lost_response_is_not_final(cluster, proxy):
    def client(*responses):
        script = iter(responses)

        def alter(method, params, forward):
            forward()
            return next(script) if method == "agora.propose" else refused("not_found")

        return Client(proxy(cluster.nodes[0], alter), verify=False)

    assert not failure(propose, client(refused("revoked"))).outcome_unknown
    doubting = client(None, refused("id_too_old"), refused("revoked"))
    error = failure(propose, doubting)
    assert isinstance(error, UnavailableError) and error.outcome_unknown
    assert failure(doubting.submit, error.action).outcome_unknown


def test_an_action_whose_id_is_taken_is_signed_again_under_the_spare_id(cluster, proxy):
    sent = []

    def taken(method, params, forward):
        sent.append(params["id"])
        if len(sent) > 1:
            return forward()
        data = {"code": "already_exists", "details": {"spare_id": params["id"][:10] + "0" * 16}}
        return {"jsonrpc": "2.0", "id": 1, "error": {"code": -32001, "message": "it is taken", "data": data}}

    node = proxy(cluster.nodes[0], taken)
    answer = Client(node, verify=False).bounce.start(document="# A\n", agents=["ada", "ben"], passes=2)
    assert answer.action_id == answer.result["run"] == sent[0][:10] + "0" * 16

    def lie(method, params, forward):
        return taken(method, params, forward) if method == "bounce.start" else forward()

    sent.clear()
    with pytest.raises(RefusedError) as unproven:
        Client(proxy(cluster.nodes[0], lie)).bounce.start(document="# B\n", agents=["ada", "ben"], passes=2)
    assert unproven.value.outcome_unknown and len(sent) == 1
