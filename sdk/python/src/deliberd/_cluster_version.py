"""Finds the cluster's state-machine version, after a refusal that an earlier version could explain.

Nothing is remembered, because the cluster can be upgraded at any time.
"""

import operator

from ._errors import DeliberdError, RefusedError
from ._session import Session

# The versions that brought what this package can do without.
REQUESTS = 4
ANSWER_HASHES = 4
LAPSING = 5

# The codes with which a cluster refuses a method or a field of a later version.
NOT_UNDERSTOOD = ("method_not_found", "unknown_kind", "malformed")


async def predates(session: Session, version: int, refusal: RefusedError) -> bool:
    """Whether the refusal is that of a cluster below `version`. If too few nodes agree, the first claim counts."""
    if refusal.code not in NOT_UNDERSTOOD:
        return False
    try:
        if (await session.verifier()).first_version >= version:
            return False
        claims = await session.canvass("membership.members", {}, lambda found: operator.index(found["fsm_version"]))
    except DeliberdError:
        return False  # the caller raises the refusal, which says whether its action may have run
    # A false claim weakens no answer, because a later version refuses the ids of the older form.
    return claims[0] is not None and claims[0] < version
