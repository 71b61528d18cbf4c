package membership

import (
	"slices"
	"strings"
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
}

// ApprovedData is the answer of membership.approve and the data of membership.approved.
type ApprovedData struct {
	Change   string `json:"change"`
	Operator string `json:"operator"` // who approved; empty: the voters or their builds have changed so that nothing is missing
	Standing
	Done bool `json:"done"` // the change has been made
}

// Standing is how far a change has come.
type Standing struct {
	Weight  int      `json:"weight"` // current voters that the approving operators answer for
	Needed  int      `json:"needed"`
	Awaits  []string `json:"awaits,omitempty"`  // operators whose approval is missing: as many of them as it takes
	Waiting []string `json:"waiting,omitempty"` // voters whose builds do not speak an upgrade's version yet

	Required []string `json:"required,omitempty" doc:"Those of awaits that must approve whatever the weight: the owners that a claim names."`
}

func (i *invitationRecord) view() (InvitationView, error) {
	key, err := goodKey("key", i.Key)
	return InvitationView{Key: i.Key, Peer: EncodePeerID(key), Role: i.Role, Operator: i.Operator, By: i.By,
		State: i.State, ExpiresMS: i.Expires, Change: i.Change, Node: i.Node}, err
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
	operator := b.Operator
	if operator == "" {
		operator = s.Actor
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
		Expires: s.Now + machine.Stamp(b.ExpiresInMS), Change: change, Proven: b.Proof != ""}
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

// weigh counts the voters that a change's approvers stand for.
func (s state) weigh(c *changeRecord) (ApprovedData, error) {
	e, err := s.current()
	if err != nil {
		return ApprovedData{}, err
	}
	a := ApprovedData{Change: c.Change, Standing: Standing{Needed: Quorum(len(e.Voters))}}
	for _, v := range e.Voters {
		if slices.Contains(c.counted(), v.Operator) {
			a.Weight++
		} else {
			a.Awaits = append(a.Awaits, v.Operator)
		}
	}
	if a.Weight >= a.Needed {
		a.Awaits = nil
	}
	for _, id := range append([]string{c.Operator}, c.Consents...) {
		if id != "" && !slices.Contains(c.Approvals, id) {
			a.Awaits = append(a.Awaits, id)
		}
	}
	for _, id := range c.Consents {
		if !slices.Contains(c.Approvals, id) {
			a.Required = append(a.Required, id)
		}
	}
	slices.Sort(a.Awaits)
	a.Awaits = slices.Compact(a.Awaits)
	if c.What == changeUpgrade {
		a.Waiting, err = s.behind(c)
	}
	a.Done = len(a.Awaits)+len(a.Waiting) == 0
	return a, err
}

// next says what has to happen before the change is made.
func (a Standing) next(change string) string {
	if len(a.Awaits) > 0 {
		return "have " + strings.Join(a.Awaits, ", ") + " approve it: membership.approve " + change
	}
	return "install the new build on " + strings.Join(a.Waiting, ", ")
}

func (s *step) approve(b Approve) (ApprovedData, error) {
	if err := s.checkOperator(s.Actor); err != nil {
		return ApprovedData{}, err
	}
	c, err := s.change(b.Change)
	if err != nil {
		return ApprovedData{}, err
	}
	if c == nil || c.Expires <= s.Now {
		return ApprovedData{}, machine.Refuse(machine.CodeNotFound, "membership.changes lists what waits for approval", "no change %s waits for approval", b.Change)
	}
	if err := s.allows(c); err != nil {
		return ApprovedData{}, err
	}
	again := slices.Contains(c.Approvals, s.Actor)
	if !again {
		c.Approvals = append(c.Approvals, s.Actor)
		slices.Sort(c.Approvals)
	}
	news, err := s.noteUnsigned(c, b.Unsigned)
	if err != nil {
		return ApprovedData{}, err
	}
	a, err := s.weigh(c)
	if err != nil {
		return ApprovedData{}, err
	}
	if again && !news && !a.Done { // else it is the removal of the last voter, which is refused below
		return ApprovedData{}, machine.Refuse(CodeAlreadyApproved, a.next(c.Change), "%s has approved %s already", s.Actor, c.Change).With("awaits", a.Awaits).With("waiting", a.Waiting)
	}
	a.Operator = s.Actor
	s.Emit("membership.approved", c.Change, a)
	if !a.Done {
		return a, s.saveChange(c)
	}
	return a, s.carryOut(c)
}

// carryOut makes an approved change.
func (s *step) carryOut(c *changeRecord) error {
	if kind := changeKinds[c.What]; kind != nil {
		return kind.carryOut(s, c)
	}
	switch c.What {
	case changeRemove:
		return s.carryOutRemoval(c)
	case changeUpgrade:
		return s.upgradeTo(c)
	}
	if err := s.dropChange(c.Change); err != nil {
		return err
	}
	return s.open(c.Subject)
}

// resume carries out every pending change that has become complete without
// another approval: the voters have changed, or a voter's build has.
func (s *step) resume() error {
	for {
		c, err := s.complete()
		if err != nil || c == nil {
			return err
		}
		if err := s.carryOut(c); err != nil {
			return err
		}
	}
}

// complete is the oldest pending change that lacks nothing; nil: there is none.
func (s *step) complete() (found *changeRecord, err error) {
	e, err := s.current()
	if err != nil {
		return nil, err
	}
	err = machine.EachRecord(s.tx, prefixChange, "", func(_ string, c *changeRecord) (bool, error) {
		if c.What == changeRemove && len(e.Voters) == 1 && e.Voters[0].Node == c.Subject {
			return true, nil // the last voter stays
		}
		a, err := s.weigh(c)
		if err != nil || !a.Done {
			return err == nil, err
		}
		if stalled, err := s.stalled(c); err != nil || stalled {
			return err == nil, err
		}
		s.Emit("membership.approved", c.Change, a)
		found = c
		return false, nil
	})
	return found, err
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
