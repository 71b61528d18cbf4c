"""Prints different free loopback ports, one on each line: free_ports.py COUNT

They are below the ephemeral range, so the system gives none of them away before its server starts.
"""

import random
import socket
import sys
from itertools import islice


def is_free(port: int) -> bool:
    try:
        socket.create_server(("127.0.0.1", port)).close()
    except OSError:
        return False
    return True


candidates = random.sample(range(20_000, 30_000), 1000)
for free in islice(filter(is_free, candidates), int(sys.argv[1])):
    print(free)
