// Package registry is the machine that knows who may act: agents, humans and
// operators, their Ed25519 keys, and the authority and trust each holds in a
// domain (ACP §6.1). Its kinds are registry.register, registry.rotate,
// registry.revoke, registry.grant, registry.ungrant, registry.quota,
// registry.own, registry.invite, registry.enrol and registry.delegate.
//
// # Who may change what
//
// Operators are named by the genesis, or added with the approvals that package
// membership counts. Agents and humans are registered by an
// operator, who answers for them from then on. An operator changes only
// principals it answers for, itself included: it grants them authority,
// rotates and revokes their keys. There is no cluster-wide grantor. What
// keeps an operator from flooding rounds with its own agents is the genesis:
// [Limits.MaxPrincipalsPerOperator] bounds how many active agents and humans
// one operator may answer for (electorate_limit). A principal may also rotate
// and revoke its own key, and revoke itself. An operator cannot be revoked.
// When it is retired, its principals go to its successor or are revoked.
//
// An operator also sets how much each of its principals may send. Its own quota
// bounds all of them together, and changes only when more than half of all
// operators ask for the same.
//
// # Keys
//
// A principal has at most one primary key. Registering and rotating take a
// proof by the new key (see [ProofPayload]) that it is held. A key belongs to
// one principal for ever: it is never taken again, not even by its owner.
// Rotation takes effect with its own entry: from the next action on, the old
// key is refused as revoked.
//
// From state-machine version 2, a principal may also have secondary keys: a device
// per browser, a one-time invitation that enrols a device, and a delegation that
// signs in some protocols until it expires. They all act as the principal, so it
// still has one vote. Replacing or revoking the primary key revokes them all.
// An operator may have a spare key, which signs only the rotation of its primary key.
//
// From version 3, revoking a key also revokes every key that came from it, through any
// chain of links and devices, and for an operator also those of its people. A rotation and
// a device's own sign-out keep the devices that the key has added for others or beside
// itself. registry.dependents lists what a change would affect.
//
// # Origins, owners and scopes
//
// From version 4, every key has an [Origin]: the nearest key that an operator has installed, among
// it and those that it came from. Only a principal's own rotations and links pass an origin on.
// An agent may have an owner, and is revoked with that person. A principal may be registered
// without a key, and a proof may have [Any] as its cluster or operator. An invitation can give its
// device the scopes people and upgrade, with which it signs some of its operator's actions.
//
// # Domains and grants
//
// A domain is 1 to 128 characters of [A-Za-z0-9._-], case-sensitive. A grant
// names a pattern: a domain ("risk.credit"), a domain and everything below it
// ("risk.*" covers "risk" and "risk.credit.eu"), or everything ("*"). The
// grant that counts is the one with the longest pattern that covers the
// domain; the exact domain goes before the same domain with ".*".
//
// Authority and trust are exact decimals in [0, 1], kept as they were
// written: as a JSON number, or as a string to keep trailing zeros.
//
// # Claims and records
//
// From version 4, the registry stores the claims that membership approves. Within a claim only
// the owners' principals hold grants. registry.set_domain gives a pattern within a claim a
// [DomainRecord], with owners of its own, once those whom the record that applies there names
// have sent the same text. A second claim of a pattern removes its records after 7 days.
// docs/reference/domains.md has the rules.
package registry
