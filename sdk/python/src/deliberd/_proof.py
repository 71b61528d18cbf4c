"""Offline verification of proofs, as the Go package proof does it."""

import copy
import json
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ._canonical import canonical, hash_of
from ._checkpoint import Checkpoint, Voter, digest, includes, leaf_hash, open_checkpoint
from ._epochs import Epochs, closing_pin, recovery_pin
from ._errors import ASK_ANOTHER, ProofError, reading
from ._identity import signed_by

Json = Mapping[str, Any]

LEAF = "text hash index path note"
LINKS = ("membership.voters_changed", "cluster.voters_changed")  # the second is the first release's


@dataclass(frozen=True)
class Verified:
    """What a proof shows."""

    event: dict[str, Any] | None
    """The leaf, with `index`, `type`, `subject`, `stamp_ms` and `data`. None if its text is withheld."""
    answer: dict[str, Any] | None
    """For the proof of a response: its `result` or `code`, and the action's `hash`."""
    epoch: int
    signers: list[str]
    operators: list[str]
    """The operators that own the signers."""
    proof: dict[str, Any]
    """The proof with all its links and no unknown fields, so that it also verifies by itself."""


class Verifier:
    """Verifies proofs against a genesis that the caller trusts, and remembers the changes of voters that it has followed."""

    def __init__(self, genesis: Json | str | bytes, *, accept_recovery: Iterable[str] = ()) -> None:
        """Takes the content of a trust file or a genesis file, parsed or not."""
        file = _parsed(genesis, "the genesis")
        genesis = _genesis_in(file)
        self._accepted = set(accept_recovery)
        self._highest = 0, b""
        if "leaf" in genesis or "leaves" in genesis:
            raise ProofError("bad_genesis", "this is a proof or an export, not a genesis", "pass the cluster's genesis.json")
        with reading("the genesis"):
            if genesis["v"] != 1:
                raise ProofError("bad_genesis", f"the genesis has format {genesis['v']}", "use a newer SDK")
            signed = {name: value for name, value in genesis.items() if name != "signatures"}
            self.cluster = hash_of(signed)
            for operator in genesis["operators"]:
                signature = (genesis["signatures"] or {}).get(operator["id"])
                if not signature or not signed_by(operator["jwk"]["x"], "deliberd-genesis", canonical(signed), signature):
                    code = "bad_signature" if signature else "genesis_unsigned"
                    raise ProofError(code, f"{operator['id']} has not signed this genesis", "get the genesis file from an operator")
            self._restores = genesis.get("restores", [])
            self._head = {"cluster": self.cluster} | ({"genesis": genesis} if self._restores else {})
            self._links: dict[int, Json] = {}  # by the epoch that each opens
            self._inviters: dict[int, dict[str, str]] = {}  # by epoch and node, of the unconfirmed voters
            self._epochs = {self._restores[-1]["epoch"] + 1 if self._restores else 1: _voters(genesis["voters"])}
        self._history = Epochs(self.epoch)
        if "trust" in file:
            self._trust(file)

    @property
    def epoch(self) -> int:
        """The latest epoch whose voters are known."""
        return max(list(self._epochs))

    def verify(self, proof: Json | str | bytes) -> Verified:
        """Raises ProofError unless a quorum of voters has attested the proof's leaf. A rejection has a valid proof too."""
        proof = _parsed(proof, "the proof")
        _refuse_other_files(proof)
        with reading("the proof"):
            if _integer(proof["v"]) not in (1, 2):
                raise ProofError("malformed", f"the proof has format {proof['v']}, and this SDK verifies 1 and 2", "use a newer SDK")
            if proof["cluster"] != self.cluster:
                raise ProofError("wrong_cluster", f"the proof is of cluster {proof['cluster']:.12}…", "use the genesis of that cluster")
            self._follow(proof["links"])
            checkpoint, event = self._open(proof["leaf"])
            answer = _answer(event, proof["answer"]) if "answer" in proof else None
        nodes, inviters = [voter.node for voter in checkpoint.signers], self._inviters.get(checkpoint.epoch, {})
        operators = {inviters.get(voter.node, voter.operator) for voter in checkpoint.signers}
        whole = {"v": proof["v"]} | self._head | {"links": list(self._links.values()), "leaf": _only(proof["leaf"], LEAF)}
        whole |= {"answer": _only(proof["answer"], "text index count path")} if answer else {}
        return Verified(event, answer, checkpoint.epoch, nodes, sorted(operators), copy.deepcopy(whole))

    def _trust(self, file: Json) -> None:
        """Accepts only the voters that a trust file names, and their successors."""
        try:
            with reading("the trust file"):
                self._follow(file["links"])
                self._admit(open_checkpoint(file["note"], self.cluster, self._epochs))
        except ProofError as error:
            if error.code == "recovery_not_accepted":
                raise
            fix = "get the file again, as `deliberd proof trust` writes it"
            raise ProofError("bad_trust_file", f"the trust file does not verify: {error.message}", fix) from None
        self._history.pin(self._history.pins())

    def _follow(self, links: object) -> None:
        for link in _items(links):
            (self._follow_change if link["note"] != "" else self._follow_recovery)(link)

    def _open(self, leaf: Json) -> tuple[Checkpoint, dict[str, Any] | None]:
        checkpoint = open_checkpoint(leaf["note"], self.cluster, self._epochs)
        self._admit(checkpoint)
        return checkpoint, self._event_under(checkpoint, leaf)

    def _admit(self, checkpoint: Checkpoint) -> None:
        self._history.admit(checkpoint)
        size, root = self._highest
        if checkpoint.size == size and checkpoint.root != root:
            raise ProofError("contradicted", f"two roots were signed for a log of {size} leaves", "give the proofs to the operators")
        self._highest = max(self._highest, (checkpoint.size, checkpoint.root))

    def _event_under(self, checkpoint: Checkpoint, leaf: Json) -> dict[str, Any] | None:
        index, hashed = _integer(leaf["index"]), digest(leaf["hash"])
        if not includes(checkpoint.root, checkpoint.size, index, hashed, _items(leaf["path"])):
            raise _wrong(f"leaf {index} is not in the log that was signed")
        if "text" not in leaf:
            return None
        text = canonical(leaf["text"])
        if leaf_hash(text) != hashed:
            raise _wrong("the leaf's text does not match its hash")
        event: dict[str, Any] = json.loads(text)
        cluster = next((restore["cluster"] for restore in self._restores if index < restore["size"]), self.cluster)
        if (event["genesis"], event["index"]) != (cluster, index):
            raise _wrong(f"the text is not that of leaf {index} of this cluster")
        return event

    def _follow_change(self, link: Json) -> None:
        checkpoint = open_checkpoint(link["note"], self.cluster, self._epochs)
        event = self._event_under(checkpoint, link)
        if event is None or event["type"] not in LINKS:
            raise _wrong("a link is not a change of the voters")
        epoch = event["data"]["epoch"]
        if epoch == checkpoint.epoch + 1:
            self._history.check_pin(epoch, closing_pin(checkpoint))
        elif epoch > self.epoch:
            raise _no_link(epoch)
        self._admit(checkpoint)
        if epoch > self.epoch:
            self._history.begin(epoch, closing_pin(checkpoint), checkpoint.size, checkpoint.root)
            self._inviters[epoch] = {voter["node"]: voter["invited_by"] for voter in event["data"].get("unconfirmed", [])}
            self._links[epoch], self._epochs[epoch] = _only(link, LEAF), _voters(event["data"]["voters"])

    def _follow_recovery(self, link: Json) -> None:
        """No quorum has signed a recovery. The accepted hash vouches for the whole record, including the new keys."""
        if link.get("text", {}).get("type") != "membership.recovered":
            raise _wrong("a link is neither signed by a quorum nor a recovery")
        epoch, record = link["text"]["data"]["epoch"], link["text"]["data"]["record"]
        signed = {**record, "approvals": []}
        name = hash_of(signed)
        self._history.check_pin(_integer(epoch), recovery_pin(epoch, name))
        if epoch <= self.epoch:
            return
        if epoch - 1 not in self._epochs:
            raise _no_link(epoch)
        before = self._epochs[epoch - 1]
        approved = [
            a["operator"] for a in record["approvals"] if signed_by(a["key"], "deliberd-recovery", canonical(signed), a["signature"])
        ]
        closes = record["epoch"]["cluster"], record["epoch"]["number"], _voters(record["epoch"]["voters"])
        if record["v"] != 1 or closes != (self.cluster, epoch - 1, before) or approved != record["operators"]:
            raise _wrong(f"the recovery that opens epoch {epoch} is invalid")
        certified = (record.get("certificate") or record["closings"][0]["highest"])["head"]["size"]
        kept = max(certified, *(closing["stored"]["size"] for closing in record["closings"]))
        if self._highest[0] > kept:
            raise ProofError("contradicted", "the recovery drops attested leaves", "give the proofs to the operators")
        if name not in self._accepted:
            fix = f"confirm the hash with the cluster's operators, then set DELIBERD_ACCEPT_RECOVERY={name}"
            raise ProofError("recovery_not_accepted", f"epoch {epoch} was opened by a recovery from a lost quorum", fix, {"recovery": name})
        self._history.begin(epoch, recovery_pin(epoch, name), kept, None)
        keys = {closing["node"]: closing["attest_key"] for closing in record["closings"]}
        self._inviters[epoch] = self._inviters.get(epoch - 1, {})
        self._links[epoch] = _only(link, f"{LEAF} keys")
        self._epochs[epoch] = [Voter(voter.node, voter.operator, keys[voter.node]) for voter in before if voter.node in keys]


def _answer(entry: Json | None, answer: Json) -> dict[str, Any]:
    if entry is None or entry["type"] != "entry" or entry["data"].get("kept") != _integer(answer["count"]):
        raise _wrong("the leaf is not that of the entry that holds the response")
    leaf = leaf_hash(answer["text"].encode())
    if not includes(digest(entry["data"]["answers"]), answer["count"], _integer(answer["index"]), leaf, _items(answer["path"])):
        raise _wrong("the response is not in its entry")
    return dict(json.loads(answer["text"]))


def _parsed(given: object, what: str) -> Json:
    with suppress(ValueError, RecursionError):
        if isinstance(value := json.loads(given) if isinstance(given, str | bytes) else given, Mapping):
            return value
    raise ProofError("malformed", f"{what} is not a JSON object", "give the file's content, not its name")


def _genesis_in(file: Json) -> Json:
    if "trust" not in file:
        return file
    if file["trust"] != 1:
        raise ProofError("bad_trust_file", f"the trust file has format {file['trust']}", "use a newer SDK")
    return _parsed(file.get("genesis"), "the trust file's genesis")


def _refuse_other_files(given: Json) -> None:
    """Says what a file is that is not the proof of an event, and what verifies it."""
    if "leaves" in given and "root" in given:
        what = "this is the export of a Deliberatic round, which the SDK does not verify"
        fix = "run `deliberd evidence verify FILE --trust genesis.json`, or prove the round's event deliberatic.decided"
    elif "operators" in given and "voters" in given:
        what, fix = "this is a genesis, not a proof", "give it to the verifier, and verify a proof with that"
    elif "v" not in given:
        what, fix = "this is not the proof of an event", "pass a decision's proof, or a file from `deliberd proof get`"
    else:
        return
    raise ProofError("malformed", what, fix)


def _only(value: Json, fields: str) -> Json:
    return {name: value[name] for name in fields.split() if name in value}


def _voters(listed: Iterable[Json]) -> list[Voter]:
    return sorted((Voter(v["node"], v["operator"], v["attest_key"]) for v in listed), key=lambda voter: voter.node)


def _integer(value: object) -> int:
    if type(value) is not int:
        raise TypeError("not an integer")
    return value


def _items(value: object) -> list[Any]:
    if value is not None and not isinstance(value, list):
        raise TypeError("not a list")
    return value or []


def _wrong(message: str) -> ProofError:
    return ProofError("wrong_proof", message, ASK_ANOTHER)


def _no_link(epoch: int) -> ProofError:
    return ProofError("untrusted", f"no link leads to the voters before epoch {epoch}", "ask for a proof with all its links")
