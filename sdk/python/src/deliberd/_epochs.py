"""Whose signatures count for a checkpoint, as in proof/epochs.go and proof/pins.go."""

import re
from collections.abc import Iterable

from ._checkpoint import Checkpoint
from ._errors import ProofError

PIN = re.compile("([0-9]{1,19})-[0-9]{1,19}-[0-9a-f]{64}")


def closing_pin(closing: Checkpoint) -> str:
    return f"{closing.epoch + 1}-{closing.size}-{closing.root.hex()}"


def recovery_pin(epoch: int, recovery: str) -> str:
    return f"{epoch}-0-{recovery}"


class Epochs:
    """How each epoch has begun and ended. Threads only add to it, so none undoes what another has learned."""

    def __init__(self, first: int) -> None:
        self._first = first
        self._pins: dict[int, str] = {}  # by the epoch that each opens
        self._ends: dict[int, tuple[int, bytes | None]] = {}  # size and root; a recovery gives no root
        self._replaced: set[int] = set()  # epochs whose successors are pinned
        self._signed: set[int] = set()

    def admit(self, checkpoint: Checkpoint) -> None:
        """An ended epoch proves nothing beyond its closing checkpoint, and only that once its successor is pinned."""
        epoch = checkpoint.epoch
        if epoch in self._ends:
            size, root = self._ends[epoch]
            if checkpoint.size > size or checkpoint.size == size and root not in (None, checkpoint.root):
                raise _ended(f"epoch {epoch} ended at {size} leaves, and its voters have signed another log")
        if epoch in self._replaced and self._pins[epoch + 1] != closing_pin(checkpoint):
            raise _ended(f"signed in epoch {epoch}, but later voters have taken over")
        self._signed.add(epoch)

    def check_pin(self, epoch: int, pin: str) -> None:
        """Refuses another beginning of an epoch than the known one."""
        if (known := self._pins.get(epoch, pin)) != pin:
            message = f"two different changes of the voters lead to epoch {epoch}"
            fix = "tell the cluster's operators, and see `deliberd help reference/trust`"
            raise ProofError("epoch_conflict", message, fix, {"known": known, "shown": pin})

    def begin(self, epoch: int, pin: str, size: int, root: bytes | None) -> None:
        """Notes a link to an epoch, and the head at which the one before has ended."""
        self._add(epoch, pin)
        self._ends[epoch - 1] = size, root

    def pins(self) -> list[str]:
        """The changes of the voters up to the latest epoch that has signed a checkpoint."""
        latest = max(self._signed.copy(), default=0)
        return [self._pins[epoch] for epoch in range(self._first + 1, latest + 1)]

    def pin(self, pins: Iterable[str]) -> None:
        """Accepts only these voters and their successors. Other text, and pins after a missing one, are ignored."""
        reached = self._first
        for epoch, pin in sorted((int(found[1]), pin) for pin in pins if (found := PIN.fullmatch(pin))):
            if self._first < epoch <= reached + 1:
                self._add(epoch, pin)
                self._replaced.add(epoch - 1)
                reached = epoch

    def _add(self, epoch: int, pin: str) -> None:
        self._pins.setdefault(epoch, pin)
        self.check_pin(epoch, pin)


def _ended(message: str) -> ProofError:
    return ProofError("epoch_ended", message, "ask an up-to-date node, for a stored proof with `deliberd proof get --renew FILE`")
