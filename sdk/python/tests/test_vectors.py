import base64
import hashlib
import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from deliberd import Client, InputError, ProofError, Verifier, canonical, require_approval
from deliberd._keys import parse_keys
from deliberd._known_voters import KnownVoters, RememberingVerifier

JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(), lambda v: st.lists(v) | st.dictionaries(st.text(), v)
)


def verdict(vector):
    try:
        verifier = Verifier(vector["genesis"], accept_recovery=vector["accept"] or ())
        verifier._history.pin(vector.get("pins", ()))
        got = verifier.verify(vector["proof"])
    except ProofError as error:
        assert error.fix
        return error.code if vector["exact"] else "refused"
    shown = {"index": got.proof["leaf"]["index"], "type": (got.event or {}).get("type", ""), "answer": (got.answer or {}).get("result")}
    return shown | {"epoch": got.epoch, "signers": got.signers, "operators": got.operators}


def test_proofs_are_judged_as_in_go(vectors):
    assert len(vectors["proofs"]) > 500
    wanted = [(v["name"], v.get("want") or (v["code"] if v["exact"] else "refused")) for v in vectors["proofs"]]
    got = [verdict(v) for v in vectors["proofs"]]
    assert [(name, want, mine) for (name, want), mine in zip(wanted, got, strict=True) if want != mine] == []


@pytest.mark.parametrize("writable", [True, False])
@pytest.mark.parametrize(("later", "earlier"), [("the current voters", "the founder alone"), ("the survivors", "the lost voters")])
def test_a_client_remembers_the_voters_as_in_go(vectors, tmp_path, writable, later, earlier):
    named = {v["name"]: v for v in vectors["proofs"]}
    current = named[f"pins: {later}"]
    if not writable:
        (tmp_path / "share").touch()
    verifier = RememberingVerifier(current["genesis"], accept_recovery=current["accept"] or ())
    verifier.verify(current["proof"])
    if writable:
        assert sorted(KnownVoters(verifier.cluster).read()) == current["learned"]
        verifier = RememberingVerifier(current["genesis"])
    with pytest.raises(ProofError, match="taken over|ended at"):
        verifier.verify(named[f"pins: {earlier}"]["proof"])


def test_a_client_waits_for_a_node_that_lags_and_reports_one_with_other_voters(vectors, monkeypatch, caplog, tmp_path):
    named = {v["name"]: v for v in vectors["proofs"]}
    script = ["the current voters", "a stored proof", "invented successors", "a stored proof", "the current voters"]
    answers = [named[f"pins: {name}"] for name in script]

    async def post(_session, _node, method, *_):
        return answers.pop(0)["proof"] if method == "node.proof" else answers[0]

    monkeypatch.setattr("deliberd._session.Session._post", post)
    identity = tmp_path / "program.json"
    identity.write_text(json.dumps({"cluster": answers[0]["proof"]["cluster"], "id": "program", "key": {"d": "A" * 43}}))
    client = Client("http://a.invalid,http://b.invalid", identity)
    client.prove(1)
    assert client.prove(1).epoch == 3
    assert "b.invalid shows conflicting voters" in caplog.text


def test_canonical_json_has_the_bytes_of_go(vectors):
    def written(text):
        try:
            return canonical(json.loads(text)).decode()
        except InputError:
            return None

    assert len(vectors["canonical"]) > 2000
    assert [v for v in vectors["canonical"] if written(v["text"]) != v["canonical"]] == []


@pytest.mark.parametrize("value", [{1: 2}, {"a"}, b"x", float("nan"), float("inf"), 10**400, object()], ids=lambda v: type(v).__name__)
def test_what_is_not_json_is_refused(value):
    with pytest.raises(InputError, match="cannot be signed"):
        canonical([value])


@given(data=st.data())
def test_any_value_anywhere_in_a_proof_is_refused_or_changes_nothing(vectors, data):
    vector = json.loads(json.dumps(data.draw(st.sampled_from([v for v in vectors["proofs"] if v["exact"] and not v["code"]]))))
    parent, key = vector, "proof"
    while isinstance(parent[key], dict | list) and parent[key] and data.draw(st.integers(0, 3)):
        parent = parent[key]
        key = data.draw(st.sampled_from(sorted(parent) if isinstance(parent, dict) else range(len(parent))))
    parent[key] = data.draw(JSON)
    assert verdict(vector | {"exact": False}) in ("refused", vector["want"])


def test_a_verifier_takes_the_text_of_files_and_not_their_names(vectors):
    vector = next(v for v in vectors["proofs"] if not v["code"])
    assert Verifier(json.dumps(vector["genesis"])).verify(json.dumps(vector["proof"]).encode()).epoch == vector["want"]["epoch"]
    with pytest.raises(ProofError, match="not its name"):
        Verifier("genesis.json")


def test_the_root_is_not_a_leaf(vectors):
    vector = next(v for v in vectors["proofs"] if not v["code"] and v["proof"]["leaf"]["path"] and "answer" not in v["proof"])
    note = vector["proof"]["leaf"]["note"]
    leaf = {"hash": base64.b64decode(note.split("\n")[2]).hex(), "index": 0, "path": [], "note": note}
    assert verdict(vector | {"proof": vector["proof"] | {"leaf": leaf}}) == "wrong_proof"


def test_an_accepted_recovery_of_another_cluster_is_not_followed(vectors):
    vector = json.loads(json.dumps(next(v for v in vectors["proofs"] if v["accept"] and not v["code"])))
    record = next(link for link in vector["proof"]["links"] if not link["note"])["text"]["data"]["record"]
    record |= {"approvals": [], "operators": [], "epoch": record["epoch"] | {"cluster": "0" * 64}}
    assert verdict(vector | {"accept": [hashlib.sha256(canonical(record)).hexdigest()]}) == "wrong_proof"


def test_approvals_are_judged_as_in_go(vectors):
    def judged(vector):
        try:
            return require_approval(Verifier(vector["genesis"]).verify(vector["proof"]), **vector["demand"])
        except (InputError, ProofError) as error:
            return error.code

    assert len(vectors["approvals"]) > 70
    assert [(v["name"], judged(v)) for v in vectors["approvals"] if judged(v) != (v["code"] or v["counted"])] == []


def test_keys_files_are_read_as_in_go(vectors):
    def valid(text):
        try:
            return bool(parse_keys(text))
        except InputError:
            return False

    assert len(vectors["keys"]) > 20
    assert [v for v in vectors["keys"] if valid(v["text"]) != v["valid"]] == []


@pytest.mark.parametrize("name", ["call", "call_sha256", "approvals", "approvers", "rule", "operators", "keys", "passkeys", "rules"])
@pytest.mark.parametrize("unset", [None, "", 0, []])
def test_an_unset_value_turns_no_check_off(vectors, name, unset):
    vector = vectors["approvals"][0]
    with pytest.raises(InputError):
        require_approval(Verifier(vector["genesis"]).verify(vector["proof"]), **{name: unset})
