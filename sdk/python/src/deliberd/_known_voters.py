"""Remembers a cluster's voters for all of a user's processes, in the files of internal/service/knownvoters."""

import os
from collections.abc import Iterable
from contextlib import suppress

from ._proof import Json, Verified, Verifier
from ._settings import data_directory


class KnownVoters:
    """Each pin is the name of an empty file. Without a usable directory, nothing is stored."""

    def __init__(self, cluster: str) -> None:
        self._directory = data_directory() / "epochs" / cluster

    def read(self) -> list[str]:
        try:
            return os.listdir(self._directory) if self._directory.is_absolute() else []
        except OSError:
            return []

    def add(self, pins: list[str]) -> None:
        if not self._directory.is_absolute():  # the user has no home directory
            return
        with suppress(OSError):
            self._directory.mkdir(0o700, parents=True, exist_ok=True)
            for pin in pins:
                with suppress(FileExistsError):
                    (self._directory / pin).touch(0o600, exist_ok=False)


class RememberingVerifier(Verifier):
    """A client's verifier. Once it has verified a checkpoint of an epoch, it refuses those of earlier ones."""

    def __init__(self, genesis: Json, *, accept_recovery: Iterable[str] = ()) -> None:
        super().__init__(genesis, accept_recovery=accept_recovery)
        self._known = KnownVoters(self.cluster)
        self._stored = self.epoch
        self._history.pin(self._known.read())

    def _trust(self, file: Json) -> None:
        """A node that sends a trust file for the genesis vouches for nothing."""

    def verify(self, proof: Json | str | bytes) -> Verified:
        verified = super().verify(proof)
        if verified.epoch <= self._stored:
            return verified
        pins = self._history.pins()
        self._history.pin([*pins, *self._known.read()])
        self._known.add(pins)
        self._stored = verified.epoch
        self._open(verified.proof["leaf"])  # another process may have stored later voters
        return verified
