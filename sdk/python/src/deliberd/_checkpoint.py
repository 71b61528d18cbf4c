"""Signed checkpoints (C2SP) and inclusion proofs (RFC 6962), as the Go package attest reads them."""

import base64
import re
import struct
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ._canonical import from_base64url, sha256
from ._ed25519 import verifies_zip215
from ._errors import ASK_ANOTHER, ProofError

FORM = re.compile(r"deliberd/(.*)\n([1-9][0-9]{0,15})\n(\S{44})\n\n((?:— [^\s+]+ \S+\n){1,100})")
PROTOCOL = b"deliberd/finality/1"
FINAL = 2  # the kind of statement that attests a log
SIGNATURE = struct.Struct(">4sQQ64s")  # key id, epoch, generation, Ed25519


@dataclass(frozen=True)
class Voter:
    node: str
    operator: str
    attest_key: str

    def key_id(self) -> bytes:
        return sha256(self.node.encode() + b"\n\xffdeliberd/final/1" + from_base64url(self.attest_key))[:4]


@dataclass(frozen=True)
class Checkpoint:
    size: int
    root: bytes
    epoch: int
    signers: list[Voter]


def quorum(voters: int) -> int:
    return (voters + (voters - 1) // 3 + 2) // 2


def open_checkpoint(text: str, cluster: str, epochs: Mapping[int, Sequence[Voter]]) -> Checkpoint:
    """Verifies that a quorum of one epoch's voters has signed the text. Witnesses' signatures are ignored."""
    form = FORM.fullmatch(text)
    if not form or not text.replace("\n", "").isprintable():
        raise ValueError("not a signed checkpoint")
    size, root = int(form[2]), _strict_base64(form[3])
    lines = [(line.split(" ")[1], _strict_base64(line.split(" ")[2])) for line in form[4].splitlines()]
    signatures: list[tuple[Any, ...]] = [(name, *SIGNATURE.unpack(data)) for name, data in lines if len(data) == SIGNATURE.size]
    if len(root) != 32 or not signatures:
        raise ValueError("the checkpoint has no root or no signature")
    epoch = signatures[0][2]
    if epoch not in epochs:
        raise ProofError("untrusted", f"no link leads to the voters of epoch {epoch}", "ask for a proof with all its links")
    if form[1] != cluster:
        raise ProofError("wrong_cluster", f"the checkpoint is of cluster {form[1]:.12}…", "use the genesis of that cluster")
    voters = {(voter.node, voter.key_id()): voter for voter in epochs[epoch]}
    signers, views = [], set()
    for name, key_id, signed_epoch, generation, signature in signatures:
        if voter := voters.get((name, key_id)):
            views.add((signed_epoch, generation))
            if signed_epoch != epoch or len(views) > 1:
                raise ProofError("other_domain", "the signatures are of different epochs or generations", ASK_ANOTHER)
            message = _sized(PROTOCOL) + _sized(cluster.encode()) + struct.pack(">QQBQ", generation, epoch, FINAL, size) + root
            if not verifies_zip215(from_base64url(voter.attest_key), message, signature):
                raise ProofError("bad_signature", f"the signature of voter {name} does not verify", ASK_ANOTHER)
            signers.append(voter)
    nodes, needed = [voter.node for voter in signers], quorum(len(voters))
    if len(set(nodes)) != needed or list(dict.fromkeys(nodes)) != sorted(set(nodes)):
        raise ProofError("bad_certificate", f"the checkpoint needs the signatures of {needed} different voters, in order", ASK_ANOTHER)
    if len(nodes) != needed:
        raise ValueError("a signature is repeated")
    return Checkpoint(size, root, epoch, signers)


def leaf_hash(text: bytes) -> bytes:
    return sha256(b"\0" + text)


def includes(root: bytes, size: int, index: int, leaf: bytes, path: Sequence[str]) -> bool:
    """RFC 9162, section 2.1.3.2."""
    if not 0 <= index < size:
        return False
    last = size - 1
    for sibling in map(digest, path):
        if last == 0:
            return False
        if index % 2 or index == last:
            leaf = sha256(b"\1" + sibling + leaf)
            while index and index % 2 == 0:
                index, last = index // 2, last // 2
        else:
            leaf = sha256(b"\1" + leaf + sibling)
        index, last = index // 2, last // 2
    return last == 0 and leaf == root


def digest(text: str) -> bytes:
    if not re.fullmatch("[0-9a-f]{64}", text):
        raise ValueError("not a SHA-256 in hex")
    return bytes.fromhex(text)


def _sized(data: bytes) -> bytes:
    return bytes([len(data)]) + data


def _strict_base64(text: str) -> bytes:
    data = base64.b64decode(text)
    if base64.b64encode(data).decode() != text:
        raise ValueError("not base64")
    return data
