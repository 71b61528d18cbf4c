package agora

import (
	"cmp"
	"slices"

	"github.com/deliberd/deliberd/internal/rules/approval"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/machine"
)

// checkApprovals refuses a proposal in which a yes could be anything but one other principal's own.
func (p Proposal) checkApprovals() error {
	switch {
	case slices.Contains(p.Voters, p.ProposerID):
		return invalid("leave the proposer out of the voters", "%.64q cannot approve their own proposal", p.ProposerID)
	case len(p.Weights) > 0 || p.AllowDelegation:
		return invalid("leave out weights and allowDelegation", "approvals counts each voter's own yes once")
	case p.Approvals > uint64(len(p.Voters)):
		return invalid("name more voters, or ask for fewer approvals", "%d voters cannot give %d approvals", len(p.Voters), p.Approvals)
	}
	return nil
}

// resolve decides a round by its own rule, or returns nil while it is pending. yes is the number
// of yes votes that count as approvals.
func (p Proposal) resolve(t Tally, yes uint64, veto *Veto, now int64) *Resolution {
	if p.Approvals == 0 || veto != nil {
		return resolve(p.Quorum, t, veto, p.timedOut(now), now)
	}
	return p.resolveApprovals(t, yes >= p.Approvals, yes+t.VotersRegistered-t.VotesCast >= p.Approvals, now)
}

// resolveApprovals decides a round with approvals and no veto, or returns nil while it is pending.
func (p Proposal) resolveApprovals(t Tally, met, reachable bool, now int64) *Resolution {
	switch {
	case met:
		return &Resolution{Outcome: Approved, Tally: &t, ResolvedAt: now}
	case !reachable:
		return &Resolution{Outcome: Rejected, Tally: &t, ResolvedAt: now}
	case p.timedOut(now):
		return &Resolution{Outcome: TimedOut, Tally: &t, ResolvedAt: now}
	}
	return nil
}

// request starts the record of approval of a new round, or returns nil for a round without one.
func (s *step) request(p Proposal) *machine.Approval {
	if p.Approvals > 0 {
		return approval.Request(s.Actor, p.Action, p.Approvals)
	}
	needed, _ := p.Quorum.Needed(uint64(len(p.Voters)))
	return approval.OfCall(s.Step, p.Action, needed)
}

// count is how the voters of a round with a record of approval stand now.
type count struct {
	opening   *approval.Opening
	approvers []machine.Approver // whose own yes counts, without their signed answers
	void      []string           // whose yes would count if its key or its passkey had not ended since
	silent    []string           // who have not voted
}

func (s *step) recount(r *record) (c count, err error) {
	s.Work.Spend(10 * int(r.Tally.VotersRegistered))
	if c.opening, err = s.opening(r); err != nil {
		return c, err
	}
	var yes []approval.Answer
	err = machine.EachRecord(s.Tx, keyVoter+r.id()+nul, "", func(id string, v *voter) (bool, error) {
		if v.Vote == nil {
			c.silent = append(c.silent, id)
		}
		if v.Vote == nil || v.Vote.Choice != Yes {
			return true, nil
		}
		if v.Passkey != "" {
			s.Work.Spend(4 * authority.PasskeyWork) // it is read to stand, to count and to be described
		}
		stands, err := v.answer(id).Stands(s.World)
		if stands {
			yes = append(yes, v.answer(id))
		} else {
			c.void = append(c.void, id)
		}
		return true, err
	})
	if err != nil {
		return c, err
	}
	if r.rule() != nil { // its members need no grant in the round's domain
		c.void, _, err = s.byStanding(c.void)
	} else {
		c.void, err = approval.Counting(s.World, r.Proposal.ProposerID, r.Domain, c.void)
	}
	if err == nil {
		c.approvers, err = c.opening.Approvers(s.World, r.Proposal.ProposerID, r.Domain, yes)
	}
	return c, err
}

// uncounted is [View.Uncounted].
func (s *step) uncounted(r *record, round State) ([]string, error) {
	if r.Resolution != nil || r.Proposal.Approvals == 0 || r.Tally.YesWeight == 0 {
		return nil, nil
	}
	c, err := s.recount(r)
	counted := approval.IDs(c.approvers)
	return slices.DeleteFunc(slices.Clone(round.Proposal.Voters), func(id string) bool {
		return round.Votes[id].Choice != Yes || slices.Contains(counted, id)
	}), err
}

// approvalsOf is the number of yes votes that decide a round with approvals. Only when the tally
// would approve the round does it recount them. Voters whose key has ended are then asked again.
func (s *step) approvalsOf(r *record) (uint64, error) {
	yes := uint64(r.Tally.YesWeight)
	if r.Proposal.Approvals == 0 || yes < r.Proposal.Approvals {
		return yes, nil
	}
	c, err := s.recount(r)
	if err != nil {
		return 0, err
	}
	return uint64(len(c.approvers)), s.askAgain(r, c.void)
}

// askAgain takes back these voters' yes.
func (s *step) askAgain(r *record, voters []string) (err error) {
	for _, id := range voters {
		r.Tally.count(Yes, 1, -1)
		err = cmp.Or(err, s.putVoter(r.id(), id, &voter{Weight: 1}), s.mark(keyToVote+id+nul+r.id()))
		if r.signs() {
			err = cmp.Or(err, s.Delete([]byte(keyAnswer+r.id()+nul+id)))
		}
	}
	return err
}

// signs reports whether the round's record of approval carries the signed answers.
func (r *record) signs() bool { return r.Opening != nil && r.Approval != nil }

// checkSeen refuses a vote that names another action than the round's.
func (s *step) checkSeen(r *record, b VoteBody) error {
	request := cmp.Or(r.Approval, &machine.Approval{CallSHA256: r.ActionHash})
	if r.Approval == nil && b.ContentSHA256 != "" { // a tool call of a version without records
		action, err := s.Get([]byte(keyAction + r.id()))
		if err != nil {
			return err
		}
		request = approval.Request(r.Proposal.ProposerID, action, 0)
	}
	return approval.CheckSeen(request, b.CallSHA256, b.ContentSHA256)
}

// asserted is the kid of the passkey whose assertion a vote has, or "". It refuses a yes that a
// verifier could not connect with this round and its action, since that would spoil the round's proof.
func (s *step) asserted(r *record, b VoteBody) (string, error) {
	namesCall := b.CallSHA256 != "" || b.ContentSHA256 != ""
	if b.Passkey != nil && b.Choice == Yes && (!namesCall || b.RoundID != r.id()) {
		return "", machine.Refuse(machine.CodeMalformed, "give call_sha256, and "+r.id()+" as roundId",
			"a yes with a passkey must name the call, and the round in full")
	}
	return authority.Asserted(s.Step, b.Passkey)
}

// keepAnswer stores the actor's vote as it was signed, if it is a yes that the record may need.
func (s *step) keepAnswer(r *record, choice Choice) error {
	if !r.signs() {
		return nil
	}
	key := []byte(keyAnswer + r.id() + nul + s.Actor)
	if choice != Yes {
		return s.Delete(key)
	}
	return s.Put(key, s.Signed)
}

// conclude completes the record of approval of a resolved round, and returns it whole. The signed
// answers are stored apart, so that lists and responses stay small.
func (s *step) conclude(r *record) (*machine.Approval, error) {
	if r.Approval == nil {
		return nil, nil
	}
	c, err := s.recount(r)
	if err != nil {
		return nil, err
	}
	for i := 0; r.signs() && i < len(c.approvers); i++ {
		signed, err := s.Get([]byte(keyAnswer + r.id() + nul + c.approvers[i].ID))
		if err != nil {
			return nil, err
		}
		c.approvers[i].Answer = slices.Clone(signed)
	}
	whole, err := c.opening.Conclude(s.World, r.Approval, r.Resolution.Outcome == Approved, c.approvers)
	if err != nil {
		return nil, err
	}
	r.Approval = new(*whole)
	if r.Approval.Approvers = nil; len(whole.Approvers) == 0 {
		return whole, nil
	}
	return whole, machine.Save(s.Tx, keyApprovers+r.id(), whole.Approvers)
}

// wholeApproval is the record of approval of a resolved round, with the signed answers.
func (s *step) wholeApproval(r *record) (*machine.Approval, error) {
	if !r.signs() {
		return r.Approval, nil
	}
	whole := *r.Approval
	_, err := machine.Read(s.Tx, keyApprovers+r.id(), &whole.Approvers)
	return &whole, err
}

// grounds are those of a round that has let a call run.
func grounds(by *machine.Step, id string, ended *machine.Approval) (approval.Grounds, error) {
	s := &step{by}
	r, err := s.round(id)
	if err != nil {
		return approval.Grounds{}, err
	}
	c, err := s.recount(r)
	whole := *ended
	whole.Approvers = c.approvers // the event leaves some out if they are many
	g := c.opening.Grounds(&whole, r.Domain)
	g.StartWithinMS = r.StartWithinMS
	return g, err
}
