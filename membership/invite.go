package membership

import (
	"time"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// InvitationView is an invitation as answers, events and queries show it.
type InvitationView struct {
	Key       string          `json:"key"`  // x of its public key
	Peer      string          `json:"peer"` // the peer id of that key
	Role      Role            `json:"role"`
	Operator  string          `json:"operator"` // will answer for the node
	By        string          `json:"by"`
	State     InvitationState `json:"state"`
	ExpiresMS machine.Stamp   `json:"expires_ms"`     // usable before this stamp
	Change    string          `json:"change"`         // what to approve while it is pending_approval
	Node      string          `json:"node,omitempty"` // who used it

	Replaces string `json:"replaces,omitempty" doc:"The voter whose seat the node takes."`
}

func (i *invitationRecord) view() (InvitationView, error) {
	key, err := goodKey("key", i.Key)
	return InvitationView{Key: i.Key, Peer: EncodePeerID(key), Role: i.Role, Operator: i.Operator, By: i.By,
		State: i.State, ExpiresMS: i.Expires, Change: i.Change, Node: i.Node, Replaces: i.Replaces}, err
}

// Refusal says why nobody can join by the invitation; nil while it is open.
func (i InvitationView) Refusal() *machine.Refusal {
	another := "ask " + i.By + " for another invitation"
	switch i.State {
	case Used:
		return machine.Refuse(CodeInvitationUsed, another, "the invitation was used by %s", i.Node).With("node", i.Node)
	case Expired:
		return machine.Refuse(CodeInvitationExpired, another, "the invitation expired at %s", time.UnixMilli(int64(i.ExpiresMS)).UTC().Format(createdLayout))
	case Withdrawn:
		return machine.Refuse(CodeInvitationWithdrawn, another, "the invitation has been withdrawn")
	case PendingApproval:
		return machine.Refuse(CodeInvitationPending, "have other operators approve change "+i.Change+" with membership.approve, then join again", "the invitation waits for approvals").With("change", i.Change)
	}
	return nil
}

func (s *step) invite(b Invite) (InvitationView, error) {
	if err := s.checkOperator(s.Actor); err != nil {
		return InvitationView{}, err
	}
	operator, err := s.ownerOf(b)
	if err != nil {
		return InvitationView{}, err
	}
	if operator != s.Actor {
		if b.Role == RoleObserver {
			return InvitationView{}, machine.Refuse(machine.CodeNotAuthorized, "have "+operator+" invite it", "an observer is invited by the operator who answers for it")
		}
		if err := s.checkOperator(operator); err != nil {
			return InvitationView{}, err
		}
	}
	if err := s.checkGuests(); err != nil {
		return InvitationView{}, err
	}
	key, err := goodKey("key", b.Key)
	if err != nil {
		return InvitationView{}, err
	}
	if err := s.claimInvitationKey(key, b); err != nil {
		return InvitationView{}, err
	}
	change, err := s.newChangeID()
	if err != nil {
		return InvitationView{}, err
	}
	i := &invitationRecord{Key: b.Key, Role: b.Role, Operator: operator, By: s.Actor, State: Open,
		Expires: s.Now + machine.Stamp(b.ExpiresInMS), Change: change, Proven: b.Proof != "", Replaces: b.Replaces}
	needed, err := s.needsApproval(i)
	if err != nil {
		return InvitationView{}, err
	}
	if needed {
		c := &changeRecord{Change: change, What: changeInvite, Subject: b.Key, Operator: operator,
			Approvals: []string{s.Actor}, Expires: i.Expires}
		a, err := s.weigh(c)
		if err != nil {
			return InvitationView{}, err
		}
		if !a.Done {
			i.State = PendingApproval
			if err := s.saveChange(c); err != nil {
				return InvitationView{}, err
			}
		}
	}
	if err := s.schedule(i.Expires, prefixInvitation, i.Key); err != nil {
		return InvitationView{}, err
	}
	if err := s.saveInvitation(i); err != nil {
		return InvitationView{}, err
	}
	v, err := i.view()
	s.Emit("membership.invited", i.Key, v)
	return v, err
}

// Uninvite is the body of membership.uninvite.
type Uninvite struct {
	Key string `json:"key" is:"key" doc:"x of the invitation's public key"`
}

// uninvite ends an invitation. Who invited may do so, and the operator who
// would answer for the node.
func (s *step) uninvite(b Uninvite) (InvitationView, error) {
	i, err := s.knownInvitation(b.Key)
	switch {
	case err != nil:
		return InvitationView{}, err
	case s.Actor != i.By && s.Actor != i.Operator:
		fix := "ask " + i.By
		if s.Version >= feature.ApprovedObservers {
			fix += ", or have a quorum withdraw it: `deliberd invite withdraw --propose`"
		}
		return InvitationView{}, machine.Refuse(machine.CodeNotAuthorized, fix, "%s has invited, and %s would answer for the node", i.By, i.Operator)
	case i.State == Used:
		return InvitationView{}, i.usedAlready()
	case i.State == Expired || i.State == Withdrawn:
		return i.view()
	}
	if err := s.withdrawInvitation(i); err != nil {
		return InvitationView{}, err
	}
	return i.view()
}

// knownInvitation refuses a key with which nobody has invited.
func (s state) knownInvitation(x string) (*invitationRecord, error) {
	i, err := s.invitation(x)
	if err == nil && i == nil {
		err = machine.Refuse(CodeInvitationUnknown, "membership.invitations lists them", "nobody has invited with key %s", x)
	}
	return i, err
}

// usedAlready refuses to withdraw a used invitation.
func (i *invitationRecord) usedAlready() error {
	return machine.Refuse(CodeInvitationUsed, "remove the node with membership.remove", "the invitation was used by %s", i.Node)
}

// withdrawInvitation ends an unused invitation before it expires.
func (s *step) withdrawInvitation(i *invitationRecord) error {
	if err := s.unschedule(i.Expires, prefixInvitation, i.Key); err != nil {
		return err
	}
	return s.endInvitation(i, Withdrawn)
}

// unused reports whether a node may still join by the invitation, now or after approvals.
func (i *invitationRecord) unused() bool { return i.State == Open || i.State == PendingApproval }

// withdrawInvitations withdraws the unused invitations that match.
func (s *step) withdrawInvitations(match func(*invitationRecord) bool) error {
	var found []*invitationRecord
	err := machine.EachRecord(s.tx, prefixInvitation, "", func(_ string, i *invitationRecord) (bool, error) {
		if i.unused() && match(i) {
			found = append(found, i)
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	for _, i := range found {
		if err := s.withdrawInvitation(i); err != nil {
			return err
		}
	}
	return nil
}

// open makes an approved invitation usable.
func (s *step) open(x string) error {
	i, err := s.invitation(x)
	if err != nil {
		return err
	}
	if i == nil {
		return missing("invitation", x)
	}
	i.State = Open
	return s.saveInvitation(i)
}

// checkOperator refuses anybody but a current operator.
func (s *step) checkOperator(id string) error {
	raw, err := s.tx.Get([]byte(prefixOperator + id))
	if err != nil {
		return err
	}
	if raw == nil {
		return machine.Refuse(machine.CodeNotAuthorized, "act as an operator, or name one (deliberd: --as, --operator); registry.list shows them", "%s is no operator", id)
	}
	return nil
}
