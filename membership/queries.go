package membership

import (
	"encoding/json"
	"slices"

	"github.com/deliberd/deliberd/machine"
)

// MembersAnswer is the answer of membership.members.
type MembersAnswer struct {
	Genesis    string `json:"genesis"` // hash: the cluster's id
	Epoch      uint64 `json:"epoch"`
	N          int    `json:"n"`
	F          int    `json:"f"` // 0 below 4 voters: no fault is tolerated
	Quorum     int    `json:"quorum"`
	FSMVersion uint64 `json:"fsm_version"`
	Members    []Node `json:"members"` // ascending by node
	Removed    []Node `json:"removed"`
}

// GenesisAnswer is the answer of membership.genesis.
type GenesisAnswer struct {
	Hash    string  `json:"hash"`
	Genesis Genesis `json:"genesis"`
}

// InvitationsAnswer is the answer of membership.invitations, by key.
type InvitationsAnswer struct {
	Invitations []InvitationView `json:"invitations"`
}

// Change is a change that waits for approvals.
type Change struct {
	Change    string        `json:"change"`
	What      string        `json:"what"`    // the verb of the action that proposed it: invite, remove, upgrade, …
	Subject   string        `json:"subject"` // the invitation's x, the node, or the version
	Operator  string        `json:"operator,omitempty"`
	Approvals []string      `json:"approvals"`
	ExpiresMS machine.Stamp `json:"expires_ms"`
	Standing
	By   string          `json:"by,omitempty" doc:"The proposer; absent for invite, remove and upgrade."`
	Body json.RawMessage `json:"body,omitempty" doc:"The body of the action that proposed it; absent for invite, remove and upgrade."`

	Replaces string `json:"replaces,omitempty" doc:"For invite: the voter that is removed when the invited one takes its seat."`
}

// Title says in one line what the change is.
func (c Change) Title() string {
	if c.Replaces != "" {
		return "replace voter " + c.Replaces + " with a new one of " + c.Operator
	}
	return c.What + " " + c.Subject
}

// ChangesAnswer is the answer of membership.changes, oldest first.
type ChangesAnswer struct {
	Changes []Change `json:"changes"`
}

// None is the parameters of a query that takes none.
type None struct{}

// InvitationsParams chooses invitations.
type InvitationsParams struct {
	State InvitationState `json:"state,omitempty" enum:"pending_approval,open,used,expired,withdrawn"`
}

func (s *step) listMembers(None) (MembersAnswer, error) {
	e, err := s.current()
	if err != nil {
		return MembersAnswer{}, err
	}
	n := len(e.Voters)
	out := MembersAnswer{Genesis: s.Genesis, Epoch: e.Epoch, N: n, F: Faults(n), Quorum: Quorum(n)}
	if out.FSMVersion, err = FSMVersion(s.Tx); err != nil {
		return out, err
	}
	all, err := nodesWhere(s.Tx, func(Role) bool { return true })
	if err == nil {
		all, err = Attributed(s.Tx, all)
	}
	out.Members = slices.DeleteFunc(slices.Clone(all), func(n Node) bool { return n.Role == RoleRemoved })
	out.Removed = slices.DeleteFunc(all, func(n Node) bool { return n.Role != RoleRemoved })
	return out, err
}

func (s *step) showGenesis(None) (GenesisAnswer, error) {
	g, err := Founding(s.Tx)
	return GenesisAnswer{Hash: g.Hash(), Genesis: g}, err
}

func (s *step) listInvitations(p InvitationsParams) (InvitationsAnswer, error) {
	list, err := s.invitations(func(i *invitationRecord) bool { return p.State == "" || p.State == i.State })
	return InvitationsAnswer{Invitations: list}, err
}

func (s state) invitations(want func(*invitationRecord) bool) ([]InvitationView, error) {
	out := []InvitationView{}
	err := machine.EachRecord(s.tx, prefixInvitation, "", func(_ string, i *invitationRecord) (bool, error) {
		if !want(i) {
			return true, nil
		}
		v, err := i.view()
		out = append(out, v)
		return err == nil, err
	})
	return out, err
}

func (s *step) listChanges(None) (ChangesAnswer, error) {
	list, err := s.changes()
	return ChangesAnswer{Changes: list}, err
}

// changes lists the pending changes by id; ids are ULIDs, so the oldest first.
func (s state) changes() ([]Change, error) {
	out := []Change{}
	err := machine.EachRecord(s.tx, prefixChange, "", func(_ string, c *changeRecord) (bool, error) {
		replaces, err := s.replacedBy(c)
		if err != nil {
			return false, err
		}
		a, err := s.weigh(c)
		out = append(out, Change{Change: c.Change, What: string(c.What), Subject: c.Subject, Operator: c.Operator,
			Approvals: c.Approvals, ExpiresMS: c.Expires, Standing: a.Standing, By: c.By, Body: c.Body, Replaces: replaces})
		return err == nil, err
	})
	return out, err
}

// asks lists the changes that an operator has not approved yet and whose
// approval would count: it answers for a voter, or will for the invited node.
func (s state) asks(principal string) ([]machine.Ask, error) {
	raw, err := s.tx.Get([]byte(prefixOperator + principal))
	if err != nil || raw == nil {
		return nil, err
	}
	e, err := s.current()
	if err != nil {
		return nil, err
	}
	stands := ownsOneOf(principal, e.Voters)
	list, err := s.changes()
	if err != nil {
		return nil, err
	}
	var out []machine.Ask
	for _, c := range list {
		answered := slices.Contains(c.Approvals, principal) || slices.Contains(c.Rejections, principal)
		if answered || !stands && c.Operator != principal && !slices.Contains(c.Awaits, principal) {
			continue
		}
		from := c.By
		if from == "" && len(c.Approvals) > 0 { // the record names no proposer, and each approver asks for the change
			from = c.Approvals[0]
		}
		out = append(out, machine.Ask{Ask: "review", Kind: string(KindApprove), From: from, Operator: from, Subject: c.Change, Title: c.Title(),
			Deadline: c.ExpiresMS, Context: c})
	}
	slices.SortStableFunc(out, func(a, b machine.Ask) int { return machine.CompareDeadlines(a.Deadline, b.Deadline) })
	return out, nil
}
