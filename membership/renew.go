package membership

import (
	"slices"

	"github.com/deliberd/deliberd/internal/base/feature"
	"github.com/deliberd/deliberd/machine"
)

const changeRenew changeWhat = "renew"

// KindRenew begins an epoch with the same voters. It needs approval, because a new epoch
// also changes the leader and restarts contested rounds.
var KindRenew = declareChange(string(changeRenew), "Let a voter sign again with a new attestation key; may need other operators' approval.", rule[Renew]{
	since:   feature.Renewal,
	event:   "membership.renewed",
	subject: func(b Renew) string { return b.Node },
	check:   (*step).checkRenew,
	apply:   (*step).renewKeys,
})

// Renew is the body of membership.renew.
type Renew struct {
	Node string `json:"node" is:"peer" doc:"The voter that has stopped signing."`
}

func (s *step) checkRenew(b Renew) error {
	e, err := s.current()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(e.Voters, func(v Voter) bool { return v.Node == b.Node })
	if i < 0 {
		return machine.Refuse(machine.CodeNotFound, "membership.members lists the voters", "%s is not a voter", b.Node)
	}
	n, err := s.node(b.Node)
	if err == nil && n.AttestKey == e.Voters[i].AttestKey {
		err = machine.Refuse(CodeKeyInUse, "start that node, wait until it is ready, and try again", "%s has not announced a new attestation key", b.Node)
	}
	return err
}

// renewKeys is safe whatever the voter has forgotten: its announced key has signed nothing,
// and its old key counts only in the epoch that ends here.
func (s *step) renewKeys(Renew) error {
	e, err := s.current()
	if err == nil {
		_, err = s.beginEpoch(e, e.Voters)
	}
	return err
}
