"""A forked process inherits its parent's locks, but not the threads that hold them."""

import multiprocessing
import secrets
import threading

from deliberd._identity import ulid


def test_a_child_makes_ids_although_a_thread_of_its_parent_was_making_one(monkeypatch):
    inside, forked, randbits = threading.Event(), threading.Event(), secrets.randbits

    def slow_randbits(bits):
        if threading.current_thread() is thread:
            inside.set()
            forked.wait()
        return randbits(bits)

    monkeypatch.setattr(secrets, "randbits", slow_randbits)
    (thread := threading.Thread(target=ulid)).start()
    inside.wait()
    (child := multiprocessing.get_context("fork").Process(target=ulid, daemon=True)).start()
    forked.set()
    child.join(30)
    assert child.exitcode == 0
