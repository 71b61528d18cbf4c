package membership

import "github.com/deliberd/deliberd/machine"

// Name is the machine's name and the first word of its kinds.
const Name = "membership"

// FSMVersion1 is the first state-machine version. See [Genesis.FSMVersion].
const FSMVersion1 = 1

var (
	operators = []machine.PrincipalKind{machine.Operator}
	nodes     = []machine.PrincipalKind{machine.Node}

	table = machine.NewTable[*step](Name)
)

// The kinds of action.
var (
	KindInvite   = machine.DeclareAction(table, "invite", operators, "Invite a node as a voter or an observer.", (*step).invite, machine.Binding)
	KindUninvite = machine.DeclareAction(table, "uninvite", operators, "Withdraw an unused invitation.", (*step).uninvite, machine.Binding)
	KindApprove  = machine.DeclareAction(table, "approve", operators, "Approve a pending membership change or upgrade.", (*step).approve, machine.Binding)
	KindJoin     = machine.DeclareAction(table, "join", nodes, "Join the cluster with an invitation.", (*step).join, machine.Strangers)
	KindReady    = machine.DeclareAction(table, "ready", nodes, "Promote a joining node to voter once it has caught up.", (*step).ready)
	KindRemove   = machine.DeclareAction(table, "remove", operators, "Remove a node permanently; may need other operators' approval.", (*step).remove, machine.Binding)
	KindAnnounce = machine.DeclareAction(table, "announce", nodes, "Announce a node's addresses and the highest state-machine version it supports.", (*step).announce)
	KindUpgrade  = machine.DeclareAction(table, "upgrade", operators, "Upgrade the state-machine version; may need other operators' approval.", (*step).upgrade, machine.Binding)
	KindWithdraw = machine.DeclareAction(table, "withdraw", operators, "Withdraw a pending upgrade.", (*step).withdraw, machine.Binding)
)

// The queries.
var (
	QueryMembers     = machine.DeclareQuery(table, "members", "List the nodes of the cluster.", (*step).listMembers)
	QueryGenesis     = machine.DeclareQuery(table, "genesis", "Show the cluster's genesis document.", (*step).showGenesis)
	QueryInvitations = machine.DeclareQuery(table, "invitations", "List node invitations.", (*step).listInvitations)
	QueryChanges     = machine.DeclareQuery(table, "changes", "List pending membership changes and upgrades.", (*step).listChanges)
)

// Codes of this machine's refusals, besides those of package machine.
const (
	CodeBadGenesis          = "bad_genesis"        // not a genesis, or one that contradicts itself
	CodeGenesisUnsigned     = "genesis_unsigned"   // an operator's signature is missing
	CodeWrongGenesis        = "wrong_genesis"      // made for another cluster
	CodeBadInvitation       = "bad_invitation"     // not the text of an invitation
	CodeInvitationUnknown   = "invitation_unknown" // nobody has invited with this key
	CodeInvitationExpired   = "invitation_expired"
	CodeInvitationWithdrawn = "invitation_withdrawn"
	CodeInvitationUsed      = "invitation_used"
	CodeInvitationPending   = "invitation_pending" // approvals are missing
	CodeAlreadyMember       = "already_member"
	CodeAlreadyApproved     = "already_approved"
	CodeNotMember           = "not_member"
	CodeRemoved             = "removed" // the node has been removed and never returns under its id
	CodeKeyInUse            = "key_in_use"
	CodeBadKey              = "bad_key"
	CodeLastVoter           = "last_voter"
	CodeTooManyVoters       = "too_many_voters"
	CodeChangePending       = "change_pending" // the same change waits for approvals
	CodeVersionInForce      = "version_in_force"
	CodeVersionUnknown      = "version_unknown" // no voter's build speaks it
	CodeTooFewLeft          = "too_few_left"    // an upgrade without so many voters would stop the cluster
)

// Machine implements machine.Machine. It keeps nothing outside its keys.
type Machine struct {
	machine.Base[*step]
	machine.Passive
}

// New makes the machine.
func New() *Machine { return &Machine{Base: machine.NewBase(table, newStep)} }

// Due implements machine.Machine: invitations and pending changes expire.
func (*Machine) Due(tx machine.Tx, ctx machine.Ctx) ([]machine.Event, error) {
	s := newStep(&machine.Step{Tx: tx, Ctx: ctx})
	err := s.expire()
	return s.Events, err
}

// Next implements machine.Machine.
func (*Machine) Next(tx machine.Tx) (machine.Stamp, bool, error) { return state{tx}.nextExpiry() }

// Asks implements machine.Machine: operators who stand for voters are asked
// to review the changes they have not approved.
func (*Machine) Asks(tx machine.Tx, _ machine.Ctx, principal string) ([]machine.Ask, error) {
	return state{tx}.asks(principal)
}

// step is one action, or one passing of time, being applied, or one query.
type step struct {
	state
	*machine.Step
}

func newStep(s *machine.Step) *step { return &step{state{s.Tx}, s} }
