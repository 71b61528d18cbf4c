import pytest

from deliberd import Client, PendingError, ProofError, RefusedError

KIM = {"approvers": ["kim"], "wait": 0}


def test_a_retry_learns_that_its_call_is_voided_once_the_recovery_is_accepted(four, monkeypatch):
    with pytest.raises(PendingError):
        four.client().approve("pay", {}, **KIM)
    survivors = [four.nodes[0], four.nodes[2]]
    for lost in "24":
        four.run("dev", "kill", lost, "--dir", ".")
    for report, node in zip("ab", survivors, strict=True):
        four.run("recover", "close", report, "--node", node)
    four.run("recover", "make", "a", "b", "--as", "operator", "--node", ",".join(survivors))
    recovery = four.run("recover", "show", "recovery.json", "--field", "recovery").strip()

    identity = four.env()["DELIBERD_AS"]
    for _ in range(2):
        with pytest.raises(ProofError, match="recovery_not_accepted"):
            Client(survivors, identity).approve("pay", {}, **KIM)
    monkeypatch.setenv("DELIBERD_ACCEPT_RECOVERY", recovery)
    with pytest.raises(RefusedError, match="has voided the decision"):
        Client(survivors, identity).approve("pay", {}, **KIM)
