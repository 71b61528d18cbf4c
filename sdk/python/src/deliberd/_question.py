"""A call with its rule: what a program puts to the approvers, with or without an id."""

from __future__ import annotations

import copy
from typing import Any

from ._arguments import Described, describe, scope_of
from ._canonical import canonical, hash_of, sha256
from ._errors import InputError, PendingError, RefusedError
from ._expected import Requirement
from ._proof import Json
from ._recognize import is_same_call
from ._record import Fields
from ._rule import Rule, offers_standing, require_of, requirement_of, terms_of
from ._session import Session
from ._watch import Topic

EARLIER = "$earlier"


class Question:
    """Raises InputError for a call or a rule that cannot be used."""

    def __init__(self, session: Session, described: Described, rule: Rule) -> None:
        self.session, self.me, self.unseen = session, session.identity.id, described.unseen
        self.terms, self.rule, self.require = terms_of(rule, self.me), copy.deepcopy(rule), require_of(rule)
        self.terms_sha256 = proposal_hash(self.terms)
        names = _names(session, described.tool, rule)
        self.call: dict[str, Any] = {"type": "tool_call", **names, "arguments": described.arguments}
        self.key = key_of(described, names["server"])
        self.described = described
        may_vary = rule.get("may_vary")
        self.scope = scope_of(described, True if may_vary is None else may_vary) if offers_standing(rule) else None
        # The cluster checks neither of these two, so a release could end the only round that can meet them.
        self.releasable = bool(self.scope) and not rule.get("rule") and not rule.get("operators")

    def recognize(self, call: Json, key: str) -> None:
        """Takes on the form of a request's proven call, if that is this call."""
        server, asked = self.call["server"], without_history(call["arguments"])
        if key == self.key or (call["server"], call["tool"]) != (server, self.call["tool"]):
            return
        ours, handles = (key_of(Described(call["tool"], asked, unseen), server) for unseen in (self.unseen, ""))
        corrected = key == handles and EARLIER in call["arguments"]
        if is_same_call(self.described, asked, same_unseen=key == ours, corrected=corrected):
            self.call["arguments"], self.key = asked, key

    def requirement(self, call_sha256: str) -> Requirement:
        return requirement_of(self.rule, self.terms, call_sha256)

    def use(self, call: Json) -> dict[str, Any]:
        """The body of gate.use, for a question that has a scope."""
        offer = {"parts": [self.scope], "scopes": [self.scope], "timeout_ms": self.terms["timeoutMs"]}
        return offer | {"call": call, "run": self.session.state.run, "terms_sha256": self.terms_sha256}

    async def is_covered(self) -> bool:
        """Whether a standing approval would release the call. This only spares the log an action that releases nothing."""
        if not self.releasable:
            return False
        match = {"server": self.call["server"], "tool": self.call["tool"], "terms_sha256": self.terms_sha256}
        params = {"releasing": match | {"run": self.session.state.run, "parts": [self.scope]}}
        try:
            return any(await self.session.canvass("gate.standing", params, lambda found: bool(found["standing"])))
        except RefusedError:
            return False

    async def check_approvers(self) -> None:
        """Refuses a rule that the registry shows nobody could meet. One node's word is not enough for that."""
        await self.check_rule()
        canvass, fix = self.session.canvass, "correct the rule; the request is unchanged"
        voters, domain = set(self.terms.get("voters", ())), self.terms.get("domain")
        for name in sorted(voters.union(self.terms.get("vetoers", ()))):
            if any(active := await canvass("registry.get", {"id": name}, lambda found: bool(found["active"]))):
                continue
            voters.discard(name)
            if False not in active or (not domain and len(voters) < self.terms["approvals"]):
                raise RefusedError("invalid_proposal", f"{name} is not an active principal", fix, {"principal": name})
        holder = {"domain": domain, "limit": 1}
        if domain and not any(await canvass("registry.list", holder, lambda found: bool(found["principals"]))):
            raise RefusedError("invalid_proposal", f"nobody holds a grant in {domain}", fix)

    async def check_rule(self) -> None:
        """Nobody is asked for an approval that could not meet the required rule."""
        required, domain = self.requirement("0" * 64), self.terms.get("domain")
        if not required.domain:
            return

        def check(found: Json) -> None:
            now = found.get("version")
            if not now or now["domain"] != required.domain or not now.get("reset", 0) <= required.version <= now["version"]:
                reset = f", reset at version {now['reset']}" if now and now.get("reset") else ""
                applies = f"{now['domain']}@{now['version']}{reset}" if now else "no record"
                message = f"{domain} has {applies}, so no approval could meet {self.rule['rule']}"
                raise RefusedError("other_rule", message, f"compare rule with `deliberd domain show {domain}`")

        await self.session.query("registry.domain", {"domain": domain}, check)


def describe_call(session: Session, tool: str, arguments: Json, rule: Rule, **options: Any) -> Described:
    """Describes a call as the rule's approvers see it. The options are those of `describe`."""
    server, converter = _names(session, tool, rule)["server"], session.state.converter
    secrets = [*rule.get("secrets", ()), *options.pop("secrets", ())]
    return describe(session.identity, tool, arguments, server=server, converter=converter, secrets=secrets, **options)


def _names(session: Session, tool: str, rule: Rule) -> dict[str, str]:
    names = {"server": rule.get("server", session.identity.id), "tool": tool}
    if rule.get("reason"):
        names["reason"] = rule["reason"]
    if not all(isinstance(name, str) and name for name in names.values()):
        raise InputError("malformed", "tool, server and reason are not all strings", "correct the call")
    return names


def without_history(arguments: Json) -> dict[str, Any]:
    return {name: value for name, value in arguments.items() if name != EARLIER}


def key_of(described: Described, server: str) -> str:
    """Identifies the call of a request. It covers neither reason nor rule, so that a deploy orphans nothing."""
    return hash_of([server, described.tool, without_history(described.arguments), described.unseen])


def is_asked_under(rule: Rule, fields: Fields) -> bool:
    return (fields.terms_sha256, fields.require) == (proposal_hash(terms_of(rule, "")), require_of(rule))


def proposal_hash(body: Json) -> str:
    return sha256(b"agora.propose " + canonical(body)).hex()


def topics_of(subject: str, releasable: bool) -> list[Topic]:
    """The events after which a waiting call has to look at its round again."""
    own: list[Topic] = [(kind, subject) for kind in ("agora.resolved", "gate.changed", "gate.resumed")]
    return [*own, ("gate.allowed", None)] if releasable else own


def undecided(subject: str, request_id: str) -> PendingError:
    fix = f"answer it in the console or with `deliberd approve {subject} --as APPROVER`, then make the same call again"
    return PendingError("undecided", f"the request {subject} waits for approval", fix, {"subject": subject, "id": request_id})
