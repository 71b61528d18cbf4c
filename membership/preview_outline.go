package membership

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/internal/rules/scratch"
	"github.com/deliberd/deliberd/machine"
)

// The parameters what and claim outline a change without its keys, and anybody may ask about one. So an outline is
// filled in, and proposed by an operator.

// outline tries the change that the parameters outline.
func (t *trial) outline(p PreviewParams) error {
	body, err := t.present.outlinedBody(p)
	if err != nil {
		return err
	}
	ids, err := t.present.operatorIDs()
	if err != nil {
		return err
	}
	a := scratch.Action{Actor: t.present.Actor, Kind: Name + "." + p.What, Body: body}
	if !slices.Contains(ids, a.Actor) {
		a.Actor = cmp.Or(ids...)
	}
	switch b := body.(type) {
	case *DomainClaim:
		a.Kind = Name + "." + changeClaim
	case Invite:
		a.Actor = cmp.Or(p.Inviter, p.Operator, a.Actor)
	case Remove:
		n, err := t.present.member(b.Node)
		if err != nil {
			return err
		}
		if n.Removal != "" {
			return t.approve(n.Removal)
		}
		if n.Role == RoleObserver {
			a.Actor = n.Operator
		}
	}
	if err := t.present.checkOperator(a.Actor); err != nil {
		return err
	}
	err = t.propose(a)
	if r, refused := machine.IsRefusal(err); refused && (r.Code == CodeVersionInForce || r.Code == CodeVersionUnknown) {
		t.waits = r.Code == CodeVersionUnknown // operators ask about an upgrade before they install its build
		return nil
	}
	return err
}

func (s *step) outlinedBody(p PreviewParams) (any, error) {
	key, err := s.standInKey("outline")
	switch what := changeWhat(p.What); {
	case err != nil:
		return nil, err
	case p.Claim != nil:
		return p.Claim, nil
	case what == changeInvite && cmp.Or(p.Operator, p.Subject) != "":
		return Invite{Key: key.X(), Role: RoleVoter, ExpiresInMS: MaxExpiryMS, Operator: p.Operator, Replaces: p.Subject}, nil
	case p.Subject == "":
	case what == changeRemove:
		return Remove{Node: p.Subject}, nil
	case what == changeAdd:
		return AddOperator{ID: p.Subject, Key: key.X()}, nil
	case what == changeRekey:
		return RekeyOperator{ID: p.Subject, Key: key.X()}, s.checkOperator(p.Subject)
	case what == changeUpgrade:
		version, _ := strconv.ParseUint(p.Subject, 10, 32) // the action refuses what is no version
		return Upgrade{Version: version}, nil
	case what == changeRetire:
		b := RetireOperator{ID: p.Subject, Successor: p.Operator, Expel: p.Expel && s.Version >= feature.Expulsion}
		losers, err := s.losers(b)
		if len(losers) > 0 { // the notes name them
			b.Also = &AlsoExpelled{UnconfirmedOf: losers}
		}
		return b, err
	}
	return nil, machine.Refuse(machine.CodeMalformed, "give action; or change; or what with subject; or, for invite, what with operator",
		"no change is named")
}
