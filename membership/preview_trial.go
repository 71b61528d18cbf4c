package membership

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/rules/authority"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// trial applies an action to a scratch state, and then the actions of all whom it waits for. It finds those in the
// state, so it knows no kind of change.
type trial struct {
	scratch.State
	present *step
	after   *step // reads the scratch state

	assumed []string // who has approved in the trial
	waits   bool     // approvals alone do not complete the change
	standIn string   // the node that has used an invitation
}

func (s *step) newTrial() (*trial, error) {
	state, err := scratch.Over(s.World)
	return &trial{State: state, present: s, after: s}, err
}

func (t *trial) apply(a scratch.Action) (json.RawMessage, error) {
	result, err := t.Apply(a)
	if err != nil {
		return nil, err
	}
	tx, ctx, err := t.View(Name)
	t.after = newStep(&machine.Step{Tx: tx, Ctx: ctx})
	return result, err
}

// assume applies an approval that has not been given.
func (t *trial) assume(a scratch.Action) error {
	t.assumed = append(t.assumed, a.Actor)
	_, err := t.apply(a)
	return err
}

// propose applies an action, and completes the change that it has proposed or approved.
func (t *trial) propose(a scratch.Action) error {
	result, err := t.apply(a)
	if err != nil {
		return err
	}
	backed, err := t.after.pendingWhere(func(c *changeRecord) bool { return slices.Contains(c.Approvals, a.Actor) })
	if err != nil {
		return err
	}
	var named struct{ Change string }
	_ = json.Unmarshal(result, &named) // most results name no change
	for _, c := range backed {
		before, err := t.present.change(c.Change)
		if err != nil {
			return err
		}
		if before == nil || !slices.Contains(before.Approvals, a.Actor) || c.Change == named.Change {
			return t.approve(c.Change)
		}
	}
	return t.agree(a)
}

// approve has the awaited operators approve a change until it is made.
func (t *trial) approve(change string) error {
	for {
		c, err := t.after.change(change)
		if err != nil || c == nil {
			return err
		}
		standing, err := t.after.weigh(c)
		if err != nil {
			return err
		}
		if standing.Done { // other voters have completed it, and any repeated approval makes it
			standing.Awaits = c.Approvals
		}
		if len(standing.Awaits) == 0 {
			t.waits = true
			return t.after.allows(c)
		}
		next := t.nextApprover(c, standing.Awaits)
		err = t.assume(scratch.Action{Actor: next, Kind: Name + ".approve", Body: Approve{Change: change, Unsigned: c.Forced}})
		if err != nil {
			return err
		}
	}
}

// nextApprover prefers the caller, and assumes the consent of the change's subject only if it is needed.
func (t *trial) nextApprover(c *changeRecord, awaits []string) string {
	if slices.Contains(awaits, t.present.Actor) {
		return t.present.Actor
	}
	return awaits[max(0, slices.IndexFunc(awaits, func(id string) bool { return id != c.Subject }))]
}

// agree completes the change of a domain's record, if the action has left one pending.
func (t *trial) agree(first scratch.Action) error {
	claims := authority.ClaimsOf(t.after.World)
	if claims == nil {
		return nil
	}
	for {
		next, pending, err := claims.NextAgreement(t.after.Ctx, first)
		if err != nil || next == nil {
			t.waits = pending
			return err
		}
		if err := t.assume(*next); err != nil {
			return err
		}
	}
}

// useInvitations has a stand-in join by each invitation that the trial has opened.
func (t *trial) useInvitations() error {
	open, err := t.after.invitations(func(i *invitationRecord) bool { return i.State == Open })
	if err != nil {
		return err
	}
	for _, i := range open {
		before, err := t.present.invitation(i.Key)
		if err == nil && (before == nil || before.State != Open) {
			err = t.join(i)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *trial) join(i InvitationView) error {
	identity, err1 := t.present.standInKey("node " + i.Key)
	pbft, err2 := t.present.standInKey("pbft " + i.Key)
	attest, err3 := t.present.standInKey("attest " + i.Key)
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	t.standIn = identity.PeerID()
	blank := "A.." + strings.Repeat("A", 86) // has the form of a proof; only the inviter could make one
	body := Join{Invitation: i.Key, Role: i.Role, PBFTKey: pbft.X(), AttestKey: attest.X(), Proof: blank}
	_, err := t.apply(scratch.Action{Actor: t.standIn, KID: identity.KID(), Kind: Name + ".join", Body: body, Unproven: true})
	if err == nil && i.Role == RoleVoter {
		_, err = t.apply(scratch.Action{Actor: t.standIn, KID: identity.KID(), Kind: Name + ".ready", Body: Ready{}})
	}
	return err
}

// standInKey replaces a key that does not exist yet. It depends on the log's root, so nobody can have taken it.
func (s *step) standInKey(purpose string) (sign.PublicKey, error) {
	head, _, err := s.World.Checkpoint(s.Seq)
	if err != nil {
		return sign.PublicKey{}, err
	}
	seed := canon.Hash(append(head.Root[:], purpose...))
	key, err := sign.KeyFromSeed(seed[:])
	return key.Public(), err
}
