package registry

import (
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Name is the machine's name and the first word of its kinds.
const Name = "registry"

var (
	operators = []machine.PrincipalKind{machine.Operator}
	anybody   = []machine.PrincipalKind{machine.Agent, machine.Human, machine.Operator}

	table = machine.NewTable[*step](Name)
)

// The kinds of action.
var (
	KindRegister = machine.DeclareAction(table, "register", operators, "Register an agent or a human, usually with a public key.", (*step).register, machine.Binding)
	KindRotate   = machine.DeclareAction(table, "rotate", anybody, "Replace a principal's key; the old key stops working immediately.", (*step).rotate, machine.Binding)
	KindRevoke   = machine.DeclareAction(table, "revoke", anybody, "Revoke one key, or revoke a principal permanently.", (*step).revoke, machine.Binding)
	KindGrant    = machine.DeclareAction(table, "grant", operators, "Grant a principal authority and trust in a domain.", (*step).grant, machine.Binding)
	KindUngrant  = machine.DeclareAction(table, "ungrant", operators, "Remove a grant.", (*step).ungrant, machine.Binding)
	KindQuota    = machine.DeclareAction(table, "quota", operators, "Set a principal's quota; an operator's quota needs a majority of the operators.", (*step).quota, machine.Binding)
	KindInvite   = machine.DeclareAction(table, "invite", anybody, "Add a one-time key that can enrol a device for a principal.",
		(*step).invite, machine.Binding, machine.Since(feature.SecondaryKeys))
	KindEnrol = machine.DeclareAction(table, "enrol", anybody, "Add a device's key; signed with the key of an invitation.",
		(*step).enrol, machine.Binding, machine.Since(feature.SecondaryKeys))
	KindDelegate = machine.DeclareAction(table, "delegate", anybody, "Add a key that signs for you in some protocols until it expires.",
		(*step).delegate, machine.Binding, machine.Since(feature.SecondaryKeys))
)

// The queries.
var (
	QueryGet    = machine.DeclareQuery(table, "get", "Show a principal with its key and grants.", (*step).get)
	QueryList   = machine.DeclareQuery(table, "list", "List principals (agents, humans and operators).", (*step).list)
	QueryGrants = machine.DeclareQuery(table, "grants", "List grants, optionally of one principal or in one domain.", (*step).grants)
	QueryKeys   = machine.DeclareQuery(table, "keys", "List a principal's devices, delegations, open invitations and spare key.", (*step).keys)
	QueryWanted = machine.DeclareQuery(table, "wanted", "List pending changes to operators' quotas.", (*step).wanted)
)

// Codes of this machine's refusals, besides those of package machine.
const (
	CodeBadKey          = "bad_key"          // a public key that is no canonical point of large order, or has another kid
	CodeBadProof        = "bad_proof"        // the proof does not verify under the new key
	CodeKeyInUse        = "key_in_use"       // some principal has or had this key
	CodeElectorateLimit = "electorate_limit" // the operator answers for as many principals as the genesis allows
	CodeTooManyKeys     = "too_many_keys"    // the principal has as many secondary keys of this role as it may
	CodeOutOfScope      = "out_of_scope"     // a secondary key may not sign this action
	CodeLinkUsed        = "link_used"        // the invitation has enrolled a device
	CodeLinkExpired     = "link_expired"     // the invitation was not used in time
)

// Machine implements machine.Machine. It keeps nothing outside its keys.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine {
	return &Machine{Base: machine.NewBase(table, func(s *machine.Step) *step { return &step{state: state{s.Tx}, Step: s} })}
}

// step is one action being applied, or one query.
type step struct {
	state
	*machine.Step
}
