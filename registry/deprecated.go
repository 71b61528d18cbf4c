package registry

import (
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/schema"
)

// ValidDomain reports whether the registry accepts d as a domain.
//
// Deprecated: Use [schema.Domain].
func ValidDomain(d string) bool { return schema.Domain.Match(d) }

// ValidPattern reports whether p is a domain, a domain followed by ".*", or "*".
//
// Deprecated: Use [schema.DomainPattern].
func ValidPattern(p string) bool { return schema.DomainPattern.Match(p) }

// Refusal says why a key of this status cannot act; nil for an active key.
//
// Deprecated: Use fsm.FSM.Authenticate, which does not reveal whether an actor exists.
func (s KeyStatus) Refusal(actor, kid string) *machine.Refusal {
	switch s {
	case KeyActive:
		return nil
	case KeyUnknownPrincipal:
		return machine.Refuse(machine.CodeUnknownActor, "have an operator register it", "%q is not registered", actor)
	case KeyUnknown:
		return machine.Refuse(machine.CodeBadSignature, "sign with the registered key", "%q is not a key of %s", kid, actor)
	case KeyPrincipalRevoked:
		return machine.Refuse(machine.CodeRevoked, "register a new principal", "%s has been revoked", actor)
	}
	return machine.Refuse(machine.CodeRevoked, "sign with the current key, or have the operator rotate in a new one", "key %s of %s has been revoked or replaced", kid, actor)
}
