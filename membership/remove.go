package membership

import (
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
)

// RemovedData is the data of membership.removed and part of the answer of membership.remove.
type RemovedData struct {
	Node   string `json:"node"`
	Role   Role   `json:"role"` // what it was
	By     string `json:"by"`   // whose action completed the removal
	Change string `json:"change"`
}

// RemoveAnswer is the answer of membership.remove.
type RemoveAnswer struct {
	Node   string `json:"node"`
	Change string `json:"change"` // what to approve while it is not done
	Weight int    `json:"weight"` // current voters that the approving operators answer for; 0 of 0 where no approval is needed
	Needed int    `json:"needed"`
	Done   bool   `json:"done"`
}

// RemovalProposed is the data of membership.removal_proposed.
type RemovalProposed struct {
	Node      string        `json:"node"`
	Change    string        `json:"change"`
	By        string        `json:"by"`
	ExpiresMS machine.Stamp `json:"expires_ms"`
}

// ExpiredData is the data of membership.expired, and of membership.withdrawn.
type ExpiredData struct {
	What    string `json:"what"`    // invite, remove or upgrade
	Subject string `json:"subject"` // the invitation's x, the node, or the version
	Change  string `json:"change"`
	Remains bool   `json:"remains,omitempty" doc:"Only your own request is withdrawn: other operators still ask for the change."`
}

// member is a node that has not been removed.
func (s state) member(id string) (*Node, error) {
	n, err := s.node(id)
	switch {
	case err != nil:
		return nil, err
	case n == nil:
		return nil, machine.Refuse(machine.CodeNotFound, "membership.members lists them", "%s is no member", id)
	case n.Role == RoleRemoved:
		return nil, machine.Refuse(CodeRemoved, "nothing is left to do", "%s has been removed", id)
	}
	return n, nil
}

func (s *step) remove(b Remove) (RemoveAnswer, error) {
	if err := s.checkOperator(s.Actor); err != nil {
		return RemoveAnswer{}, err
	}
	n, err := s.member(b.Node)
	switch {
	case err != nil:
		return RemoveAnswer{}, err
	case n.Role != RoleVoter && n.Operator == s.Actor:
		answer := RemoveAnswer{Node: n.Node, Change: s.ID, Done: true}
		return answer, s.removeNode(n.Node, s.ID)
	case n.Role == RoleObserver && s.Version < feature.ApprovedObservers:
		return RemoveAnswer{}, machine.Refuse(machine.CodeNotAuthorized, "have "+n.Operator+" remove it", "an observer is removed by the operator who answers for it")
	}
	return s.proposeRemoval(n, b.Unsigned)
}

// proposeRemoval removes a voter, or any node of another operator, if the
// actor alone stands for enough voters; else it opens a change to approve.
func (s *step) proposeRemoval(n *Node, unsigned bool) (RemoveAnswer, error) {
	if n.Removal != "" {
		return RemoveAnswer{}, machine.Refuse(CodeChangePending, "approve change "+n.Removal, "the removal of %s waits for approvals", n.Node).With("change", n.Removal)
	}
	if err := s.checkNotLast(n); err != nil {
		return RemoveAnswer{}, err
	}
	change, err := s.newChangeID()
	if err != nil {
		return RemoveAnswer{}, err
	}
	c := &changeRecord{Change: change, What: changeRemove, Subject: n.Node, Approvals: []string{s.Actor}, Expires: s.Now + MaxExpiryMS}
	if _, err := s.noteUnsigned(c, unsigned); err != nil {
		return RemoveAnswer{}, err
	}
	a, err := s.weigh(c)
	if err != nil {
		return RemoveAnswer{}, err
	}
	answer := RemoveAnswer{Node: n.Node, Change: c.Change, Weight: a.Weight, Needed: a.Needed, Done: a.Done}
	if a.Done {
		return answer, s.carryOutRemoval(c)
	}
	n.Removal = c.Change
	if err := s.saveNode(n); err != nil {
		return RemoveAnswer{}, err
	}
	if err := s.schedule(c.Expires, prefixChange, c.Change); err != nil {
		return RemoveAnswer{}, err
	}
	s.Emit("membership.removal_proposed", n.Node, RemovalProposed{Node: n.Node, Change: c.Change, By: s.Actor, ExpiresMS: c.Expires})
	return answer, s.saveChange(c)
}

func (s *step) checkNotLast(n *Node) error {
	if n.Role != RoleVoter {
		return nil
	}
	e, err := s.current()
	if err == nil && len(e.Voters) == 1 {
		err = machine.Refuse(CodeLastVoter, "invite another voter first", "a cluster keeps at least one voter")
	}
	return err
}

// removeNode ends a node for ever; the end of a voter begins an epoch.
func (s *step) removeNode(id, change string) error {
	n, err := s.node(id)
	if err != nil {
		return err
	}
	if n == nil || n.Role == RoleRemoved {
		return missing("member", id)
	}
	if err := s.checkNotLast(n); err != nil {
		return err
	}
	was := n.Role
	if err := s.endNode(n, change); err != nil || was != RoleVoter {
		return err
	}
	e, err := s.current()
	if err != nil {
		return err
	}
	_, err = s.beginEpoch(e, slices.DeleteFunc(e.Voters, func(v Voter) bool { return v.Node == id }))
	return err
}

// endNode marks a member as removed. After a voter, the caller begins the next epoch.
func (s *step) endNode(n *Node, change string) error {
	if err := s.dropRemoval(n); err != nil {
		return err
	}
	s.Emit("membership.removed", n.Node, RemovedData{Node: n.Node, Role: n.Role, By: s.Actor, Change: change})
	n.Role, n.Removed = RoleRemoved, s.Now
	return s.saveNode(n)
}

// EndsVoter reports whether an action helps to end an epoch, as by removing a voter or renewing its key, and whether its
// sender does so without signatures of the log. Which approval completes a removal
// is known only once it is ordered: others may be on their way. The action has been
// checked.
func EndsVoter(tx machine.Tx, a sign.Action) (ends, unsigned bool, err error) {
	s, c := state{tx}, &changeRecord{What: changeRemove}
	switch a.Kind {
	case string(KindRemove), string(clusterRemove):
		var b Remove
		err = canon.Decode(a.Body, &b)
		c.Subject, unsigned = b.Node, b.Unsigned
	case string(KindRenew), string(KindRestate):
		return true, false, nil
	case string(KindRetireOperator):
		c = &changeRecord{What: changeRetire, Body: a.Body}
	case string(KindApprove), string(clusterApprove):
		var b Approve
		if err = canon.Decode(a.Body, &b); err == nil {
			c, err = s.change(b.Change)
		}
		unsigned = b.Unsigned
	default:
		return false, false, nil
	}
	if err == nil && c != nil && c.What == changeRenew {
		return true, false, nil
	}
	if err == nil && c != nil && c.What == changeRetire {
		var b RetireOperator
		err = canon.Decode(c.Body, &b)
		return b.Expel, false, err
	}
	if err != nil || c == nil || c.What != changeRemove {
		return false, unsigned, err
	}
	n, err := s.node(c.Subject)
	if err != nil || n == nil || n.Role != RoleVoter {
		return false, unsigned, err
	}
	return true, unsigned, nil
}

// dropRemoval forgets the pending change that would remove a node, if there is one.
func (s *step) dropRemoval(n *Node) error {
	if n.Removal == "" {
		return nil
	}
	c, err := s.change(n.Removal)
	if err != nil {
		return err
	}
	if c == nil {
		return missing("change", n.Removal)
	}
	n.Removal = ""
	if err := s.unschedule(c.Expires, prefixChange, c.Change); err != nil {
		return err
	}
	return s.dropChange(c.Change)
}

// expire ends what is due: invitations and pending changes.
func (s *step) expire() error {
	var due []string
	var keys [][]byte
	err := s.tx.Range([]byte(prefixExpiry), []byte("x0"), func(k, _ []byte) (bool, error) {
		at, what, err := splitExpiry(k)
		if err != nil || at > s.Now {
			return false, err
		}
		due, keys = append(due, what), append(keys, slices.Clone(k))
		s.Work.Spend(50)
		return !s.Work.Over(), nil
	})
	if err != nil {
		return err
	}
	for n, what := range due {
		if err := s.tx.Delete(keys[n]); err != nil {
			return err
		}
		if x, ok := strings.CutPrefix(what, prefixInvitation); ok {
			err = s.expireInvitation(x)
		} else if sum, ok := strings.CutPrefix(what, prefixConverted); ok {
			s.converted(sum)
		} else {
			err = s.expireChange(strings.TrimPrefix(what, prefixChange))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *step) expireInvitation(x string) error {
	i, err := s.invitation(x)
	if err != nil {
		return err
	}
	if i == nil {
		return missing("invitation", x)
	}
	return s.endInvitation(i, Expired)
}

// endInvitation ends an unused invitation, and with it the change that would open it.
func (s *step) endInvitation(i *invitationRecord, as InvitationState) error {
	i.State = as
	s.Emit("membership."+string(as), i.Key, ExpiredData{What: string(changeInvite), Subject: i.Key, Change: i.Change})
	if err := s.dropChange(i.Change); err != nil {
		return err
	}
	return s.saveInvitation(i)
}

// expireChange ends a change that was not approved in time.
func (s *step) expireChange(change string) error {
	c, err := s.change(change)
	if err != nil {
		return err
	}
	if c == nil {
		return missing("change", change)
	}
	s.Emit("membership.expired", c.Subject, c.ended())
	return s.discard(c)
}

// discard forgets a pending change that is not an invitation.
func (s *step) discard(c *changeRecord) error {
	if c.By != "" {
		return s.forget(c)
	}
	if c.What == changeUpgrade {
		return s.dropUpgrade(c)
	}
	n, err := s.node(c.Subject)
	if err != nil {
		return err
	}
	if n == nil {
		return missing("node", c.Subject)
	}
	n.Removal = ""
	if err := s.forget(c); err != nil {
		return err
	}
	return s.saveNode(n)
}
