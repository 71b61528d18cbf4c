// An epoch ends only when its voters sign that. So a node checks that they can, before it helps to end one.

package core

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/node/internal/lifetime"
	"github.com/deliberd/deliberd/node/internal/peers"
	"github.com/deliberd/deliberd/store"
)

// signers finds out whether enough voters sign the log.
type signers struct {
	self      string
	unsigned  bool
	life      *lifetime.Group
	store     *store.Store
	fsm       *fsm.FSM
	finality  *finality.Service
	peers     *peerBook
	standings *peers.Standings
	say       func(ctx context.Context, kind string, body any) (api.Answer, error)
}

// CodeTooFewSigners refuses to remove a voter while too few voters sign the log.
const CodeTooFewSigners = "too_few_signers"

// signingTime is how long voters may take to sign an entry when enough of them answer.
const signingTime = 5 * time.Second

// checkSigners refuses an action that helps to remove or renew a voter while the voters so far could
// not sign that: what they leave unsigned keeps all that follows from being
// attested. An entry of this node's own shows whether they sign.
func (s *signers) checkSigners(ctx context.Context, a sign.Action) error {
	if !strings.HasPrefix(a.Kind, membership.Name+".") {
		return nil
	}
	var ends, unsigned bool
	err := s.store.ViewOrdered(func(tx machine.Tx) error {
		own, _, err := s.fsm.View(tx, membership.Name)
		if err == nil {
			ends, unsigned, err = membership.EndsVoter(own, a)
		}
		return err
	})
	if err != nil || !ends {
		return err
	}
	if err := s.checkMajority(); err != nil || unsigned || s.unsigned {
		return err
	}
	trial, err := s.say(ctx, string(membership.KindAnnounce), membership.Announce{
		Addrs: s.peers.announced(), Speaks: s.fsm.Speaks(),
	})
	if err != nil {
		return err
	}
	size, err := s.finality.AnsweredAt(s.self, trial.ActionID)
	if err != nil {
		return err
	}
	for began := time.Now(); ; {
		limited, cancel := context.WithTimeout(ctx, time.Second)
		_, err := s.finality.Await(limited, size)
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
		if err := s.tooFewSigners(time.Since(began) > signingTime); err != nil {
			return err
		}
	}
}

// answeringVoters lists the other voters of the epoch being attested that answer now.
func (s *signers) answeringVoters() (out []string) {
	voters, answers := s.finality.Voters(), s.standings.AskAll()
	for i := 0; voters != nil && i < voters.N(); i++ {
		if answers[voters.Node(i)].Answers {
			out = append(out, voters.Node(i))
		}
	}
	return out
}

// majorityIsLevel reports whether most voters of the epoch being attested have applied all that this node has.
func (s *signers) majorityIsLevel() bool {
	voters, own := s.finality.Voters(), s.standings.Own()
	if voters == nil {
		return false
	}
	answers := s.standings.AskAll()
	answers[s.self] = peers.Answer{Answers: true, Says: own}
	var theirs []peers.Answer
	for i := range voters.N() {
		theirs = append(theirs, answers[voters.Node(i)])
	}
	return mostHaveApplied(theirs, own.AppliedIndex)
}

func mostHaveApplied(voters []peers.Answer, index uint64) bool {
	level := 0
	for _, v := range voters {
		if v.Answers && v.Says.AppliedIndex >= index {
			level++
		}
	}
	return 2*level > len(voters)
}

// checkMajority refuses a removal that cannot even be ordered.
func (s *signers) checkMajority() error {
	voters, answers := s.peers.current().Voters, s.standings.AskAll()
	silent := slices.DeleteFunc(slices.Clone(voters), func(id string) bool { return id == s.self || answers[id].Answers })
	if 2*len(silent) < len(voters) {
		return nil
	}
	return machine.Refuse(CodeTooFewSigners, "bring them back; if they are lost for good, use `deliberd recover` (`deliberd help recovery`)",
		"the majority of the voters is gone, so no change can be ordered: no answer from %s", strings.Join(silent, ", ")).With("silent", silent).With("needed", membership.Quorum(len(voters)))
}

// tooFewSigners is the refusal when so many voters are silent that the others
// cannot sign the log, or when it is late already; else nil.
func (s *signers) tooFewSigners(late bool) error {
	voters := s.finality.Voters()
	if voters == nil {
		return nil
	}
	answers, silent := s.standings.AskAll(), []string{}
	for i := range voters.N() {
		if id := voters.Node(i); id != s.self && !answers[id].Answers {
			silent = append(silent, id)
		}
	}
	if !late && voters.N()-len(silent) >= voters.Q() {
		return nil
	}
	who, fix := "all answer", "see in the voters' logs why they do not sign"
	if len(silent) > 0 {
		who, fix = "no answer from "+strings.Join(silent, ", "), "bring a silent voter back first, or use `deliberd recover` if they are lost for good"
	}
	return machine.Refuse(CodeTooFewSigners, fix+"; `remove --unsigned` removes a voter all the same, but then nothing is attested and no node can join",
		"%d of %d voters must sign a removal or renewal, and fewer sign the log now: %s", voters.Q(), voters.N(), who).With("silent", silent).With("needed", voters.Q())
}
