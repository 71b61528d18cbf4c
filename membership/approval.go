package membership

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

// Every kind of change is approved in the same way. From [feature.ChangeQuorums] on, it needs a quorum both of the
// present voters and of those under whom it was proposed. Otherwise a few operators could leave a change pending
// until the removal of a dead node has made them a quorum.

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

	Required   []string `json:"required,omitempty" doc:"Those of awaits that must approve whatever the weight: the owners that a claim names."`
	Rejections []string `json:"rejections,omitempty" doc:"Operators that have said no."`
	Former     bool     `json:"former,omitempty" doc:"Weight and needed count the votes at the time of the proposal; today's suffice."`
}

// electorate is who decides on a change. It names an operator once for each of its votes.
type electorate struct {
	votes  []string
	needed int
}

func (e *epochRecord) electorate() electorate {
	out := electorate{needed: Quorum(len(e.Voters))}
	for _, v := range e.Voters {
		out.votes = append(out.votes, v.Operator)
	}
	return out
}

func (e electorate) count(approvals []string) Standing {
	lacking := slices.DeleteFunc(slices.Clone(e.votes), func(id string) bool { return slices.Contains(approvals, id) })
	out := Standing{Weight: len(e.votes) - len(lacking), Needed: e.needed}
	if out.Weight < out.Needed {
		out.Awaits = lacking
	}
	return out
}

// electorates are the present one of a change, and the one under which it was proposed.
func (s state) electorates(c *changeRecord) (present, former electorate, err error) {
	if c.Operators != nil {
		ids, err := s.operatorIDs()
		return majorityOf(ids), majorityOf(c.Operators), err
	}
	now, err := s.current()
	if err != nil {
		return present, former, err
	}
	then, err := machine.Load[epochRecord](s.tx, epochKey(cmp.Or(c.Epoch, now.Epoch)))
	if err != nil || then == nil {
		return present, former, cmp.Or(err, missing("epoch of change", c.Change))
	}
	return now.electorate(), then.electorate(), nil
}

// keepElectorates notes an epoch that ends in the pending changes that were proposed in it.
func (s *step) keepElectorates(ending uint64) error {
	if s.Version < feature.ChangeQuorums {
		return nil
	}
	proposed, err := s.pendingWhere(func(c *changeRecord) bool { return c.Epoch == 0 && c.Operators == nil })
	for i := 0; err == nil && i < len(proposed); i++ {
		proposed[i].Epoch = ending
		err = s.saveChange(proposed[i])
	}
	return err
}

// weigh says what a change still lacks.
func (s state) weigh(c *changeRecord) (ApprovedData, error) {
	present, former, err := s.electorates(c)
	if err != nil {
		return ApprovedData{}, err
	}
	a := ApprovedData{Change: c.Change, Standing: present.count(c.counted())}
	then := former.count(c.counted())
	if a.Awaits == nil && then.Awaits != nil {
		a.Weight, a.Needed, a.Former = then.Weight, then.Needed, true
	}
	for _, id := range then.Awaits {
		serves, err := machine.Has(s.tx, prefixOperator+id)
		if err != nil {
			return a, err
		}
		if serves {
			a.Awaits = append(a.Awaits, id)
		}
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
	a.Awaits, a.Rejections = slices.Compact(a.Awaits), c.Rejections
	if c.What == changeUpgrade {
		a.Waiting, err = s.behind(c)
	}
	a.Done = a.approved() && len(a.Waiting) == 0
	return a, err
}

// approved reports whether no approval is missing.
func (a Standing) approved() bool { return a.Weight >= a.Needed && len(a.Awaits) == 0 }

// countYes makes an approval the operator's answer.
func (c *changeRecord) countYes(operator string) {
	c.Approvals, c.Rejections = including(c.Approvals, operator), excluding(c.Rejections, operator)
}

// dropAnswer forgets what an operator has answered.
func (c *changeRecord) dropAnswer(operator string) {
	c.Approvals, c.Unsigned = excluding(c.Approvals, operator), excluding(c.Unsigned, operator)
	c.Rejections = excluding(c.Rejections, operator)
}

func (c *changeRecord) answeredBy(operator string) bool {
	return slices.Contains(c.Approvals, operator) || slices.Contains(c.Rejections, operator)
}

func including(ids []string, id string) []string {
	return slices.Compact(slices.Sorted(slices.Values(append(ids, id))))
}

func excluding(ids []string, id string) []string {
	return slices.DeleteFunc(ids, func(other string) bool { return other == id })
}

// answerable is the pending change that the actor wants to approve or reject.
func (s *step) answerable(id string) (*changeRecord, error) {
	if err := s.checkOperator(s.Actor); err != nil {
		return nil, err
	}
	c, err := s.change(id)
	if err == nil && (c == nil || c.Expires <= s.Now) {
		err = machine.Refuse(machine.CodeNotFound, "membership.changes lists what waits for approval", "no change %s waits for approval", id)
	}
	return c, err
}

// next says what has to happen before the change is made.
func (a Standing) next(change string) string {
	if len(a.Awaits) > 0 {
		return "have " + strings.Join(a.Awaits, ", ") + " approve it: membership.approve " + change
	}
	return "install the new build on " + strings.Join(a.Waiting, ", ")
}

func (s *step) approve(b Approve) (ApprovedData, error) {
	c, err := s.answerable(b.Change)
	if err != nil {
		return ApprovedData{}, err
	}
	if err := s.allows(c); err != nil {
		return ApprovedData{}, err
	}
	again := slices.Contains(c.Approvals, s.Actor)
	c.countYes(s.Actor)
	news, err := s.noteUnsigned(c, b.Unsigned)
	if err != nil {
		return ApprovedData{}, err
	}
	a, err := s.weigh(c)
	if err != nil {
		return ApprovedData{}, err
	}
	if again && !news && !a.Done { // else it is the removal of the last voter, which is refused below
		return ApprovedData{}, machine.Refuse(CodeAlreadyApproved, a.next(c.Change), "%s has approved %s already", s.Actor, c.Change).
			With("awaits", a.Awaits).With("waiting", a.Waiting)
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
// another approval: the voters have changed, or a voter's build has. From [feature.ChangeQuorums] on,
// that is only an upgrade, when the build is announced that it has waited for.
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
		if c.What != changeUpgrade && s.Version >= feature.ChangeQuorums {
			return true, nil
		}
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
