"""Who decides on a call, and what its proof must show."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from datetime import timedelta
from typing import Any, TypeAlias, cast

from ._arguments import Call
from ._errors import InputError, ProofError
from ._expected import STOP, Expected, Requirement
from ._proof import Json
from ._typing import NotRequired, TypedDict

WEEK = 7 * 24 * 3600
DECADE = 10 * 365 * 24 * 3600

Seconds = float | timedelta


class Rule(TypedDict):
    """Who decides on a call."""

    approvers: NotRequired[Sequence[str]]
    domain: NotRequired[str]
    """Instead of approvers: the members of this domain's rule decide, or without a rule its grant holders."""
    approvals: NotRequired[int]
    """The yes votes that the call needs; more than half of the approvers by default, and in a domain what its rule asks for."""
    vetoers: NotRequired[Sequence[str]]
    timeout: NotRequired[Seconds]
    """The time within which the call must be decided: an hour by default, 7 days at most."""
    start_within: NotRequired[Seconds]
    """The time after its decision within which the call must start. The cluster refuses a later start."""
    reason: NotRequired[str]
    """Tells the approvers why they are asked."""
    server: NotRequired[str]
    """Names the program to the approvers; the identity's id by default."""
    standing: NotRequired[bool]
    """With true, the approvers may also allow later calls with any arguments. With false, no later calls."""
    may_vary: NotRequired[Sequence[str]]
    """The approvers may also allow later calls that differ from this one only in these arguments."""
    secrets: NotRequired[Sequence[str]]
    """Patterns of the names of arguments that the approvers and the log get only as a keyed hash."""
    rule: NotRequired[str]
    """DOMAIN or DOMAIN@VERSION: the record whose rule must decide, without a reset since that version."""
    operators: NotRequired[int]
    """The number of different operators that the proof must show among the approvers."""
    keys: NotRequired[str]
    """The content of a keys file. Only a yes that one of its keys has signed for the call counts."""
    passkeys: NotRequired[bool]
    """Whether only a yes with a passkey counts. The domain's rule must ask its members for one."""
    emergency: NotRequired[bool]
    """Whether one member's emergency permits the call too; false by default."""


Policy: TypeAlias = "Rule | Callable[[Call], Rule | None]"
"""A rule, or a function that gives the rule for a call."""


def check_policy(policy: Policy | None) -> Policy | None:
    """Raises InputError for what is neither a function nor a rule that a call could meet."""
    if policy is not None and not callable(policy):
        rule_for(policy, Call("", {}))
    return policy


def rule_for(policy: Policy | None, call: Call) -> Rule | None:
    rule = policy(call) if callable(policy) else policy
    if rule is None:
        return None
    if not isinstance(rule, Mapping):
        raise InputError("bad_rule", f"{rule!r:.80} is not a rule", 'give a rule such as {"approvers": ["ada", "ben"]}')
    terms_of(rule, "")
    return rule


def terms_of(rule: Rule, requester: str) -> dict[str, Any]:
    """The body of agora.propose without the call. Raises InputError for a rule that no call could meet."""

    def invalid(message: str) -> InputError:
        return InputError("bad_rule", message, 'give a rule such as approvers=["ada", "ben"], approvals=2')

    if unknown := rule.keys() - Rule.__annotations__.keys():
        raise invalid(f"a rule has no option {min(unknown)}")
    names = rule.get("approvers", ()), rule.get("vetoers", ())
    if not all(_is_names(listed) for listed in names):
        raise invalid("approvers and vetoers are lists of ids")
    if not all(_is_names(rule.get(option, ())) for option in ("may_vary", "secrets")):
        raise invalid("may_vary and secrets are lists of the names of arguments")
    voters, vetoers = (sorted(set(listed)) for listed in names)
    approvals, timeout = rule.get("approvals", len(voters) // 2 + 1), rule.get("timeout", 3600)
    if isinstance(timeout, timedelta):
        timeout = timeout.total_seconds()
    if requester in voters:
        raise invalid(f"{requester} is this program's identity, and cannot approve its own calls")
    if "domain" in rule and ("approvers" in rule or not isinstance(rule["domain"], str) or not rule["domain"]):
        raise invalid("give either approvers, or the name of a domain")
    if "keys" in rule and offers_standing(rule):
        raise invalid("keys exclude standing and may_vary, because no approver would sign the later calls")
    if "rule" in rule and "domain" not in rule:
        raise invalid("only a call in a domain can follow a rule; give domain too")
    if rule.get("passkeys") and "domain" not in rule:
        raise invalid("only a domain's rule asks its approvers for passkeys; give domain too")
    if "keys" in rule and "domain" in rule and "approvals" not in rule:
        raise invalid("with keys, give approvals too, because the number is not taken from the nodes")
    if type(approvals) is not int or approvals < 1 or "domain" not in rule and approvals > len(voters):
        raise invalid(f"{len(voters)} approvers cannot give {approvals!r} approvals")
    if not isinstance(timeout, int | float) or not 1 <= timeout <= WEEK or not isinstance(rule.get("standing", True), bool):
        raise invalid("timeout is a number of seconds from 1 to 604800 (7 days), and standing is true or false")
    terms: dict[str, Any] = {"domain": rule["domain"]} if "domain" in rule else {"voters": voters}
    terms |= {"approvals": approvals, "timeoutMs": round(timeout * 1000)} | ({"vetoers": vetoers} if vetoers else {})
    if "start_within" in rule:
        within = rule["start_within"]
        within = within.total_seconds() if isinstance(within, timedelta) else within
        if isinstance(within, bool) or not isinstance(within, int | float) or not 1 <= within <= DECADE:
            raise invalid("start_within is a time from 1 second to 10 years")
        terms["startWithinMs"] = round(within * 1000)
    try:
        requirement_of(rule, terms, "0" * 64)
    except InputError as error:
        raise InputError("bad_rule", error.message, error.fix) from None
    return terms


def offers_standing(rule: Rule) -> bool:
    return rule.get("standing", "may_vary" in rule)


def seconds(name: str, time: object) -> float:
    """Reads an option that is a number of seconds or a timedelta."""
    number = time.total_seconds() if isinstance(time, timedelta) else time
    if isinstance(number, bool) or not isinstance(number, int | float) or math.isnan(number):
        raise InputError("malformed", f"{name} is {time!r}, which is not a time", "give seconds, or a timedelta")
    return max(number, 0)


def _is_names(listed: object) -> bool:
    return isinstance(listed, list | tuple | set) and all(isinstance(name, str) for name in listed)


def requirement_of(rule: Rule, terms: dict[str, Any], call_sha256: str) -> Requirement:
    """What the proof of a call must show."""
    expected = {name: value for name, value in rule.items() if name in ("rule", "operators", "keys", "passkeys", "emergency")}
    expected |= {"call_sha256": call_sha256, "approvals": terms["approvals"], "standing": offers_standing(rule)}
    return Requirement(cast(Expected, expected | ({"approvers": terms["voters"]} if "voters" in terms else {})))


def check_terms(terms: Json, proposed: Json | None, *, asked_as_ruled: bool) -> None:
    """Raises ProofError unless a round was opened in a rule's domain, with its vetoers and no more time to start.

    The record of approval shows none of these, so this takes the data of the round's proven agora.proposed. That
    leaves out revoked vetoers, so it does not count against a round that was asked under this very rule.
    """
    domain, vetoers, within = terms.get("domain"), set(terms.get("vetoers", ())), terms.get("startWithinMs")
    if not (domain or vetoers or within):
        return
    if proposed is None:
        raise ProofError("other_rule", "no node proves the terms of the round", STOP)
    if within and proposed.get("startWithinMs", math.inf) > within:
        raise ProofError("other_rule", "the call was approved with more time to start than start_within allows", STOP)
    if domain and proposed.get("domain") != domain:
        raise ProofError("other_rule", f"the call was not decided by the domain {domain}", STOP)
    if not asked_as_ruled and (missing := vetoers - set(proposed["vetoers"] or ())):
        raise ProofError("other_rule", f"{', '.join(sorted(missing))} could not veto the call", STOP)


def require_of(rule: Rule) -> dict[str, Any]:
    """What a request keeps of its rule, because the cluster does not check it."""
    kept = "rule", "operators", "passkeys", "emergency"
    require: dict[str, Any] = {name: value for name, value in rule.items() if name in kept and value}
    return require | ({"keys": True} if "keys" in rule else {})


def recorded_requirement(require: dict[str, Any], call_sha256: str) -> Requirement:
    """What the proof of a request must show to a process that does not know its rule."""
    if "keys" in require:
        raise InputError("bad_rule", "the request needs its approvers' keys, which the cluster does not keep", "give its policy")
    return Requirement(cast(Expected, require | {"call_sha256": call_sha256, "standing": not require.get("passkeys")}))
