package node

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
)

// CodeTooFewSigners refuses to remove a voter while too few voters sign the log.
const CodeTooFewSigners = "too_few_signers"

// signingTime is how long voters may take to sign an entry when enough of them answer.
const signingTime = 5 * time.Second

// checkSigners refuses an action that helps to remove or renew a voter while the voters so far could
// not sign that: what they leave unsigned keeps all that follows from being
// attested. An entry of this node's own shows whether they sign.
func (n *Node) checkSigners(ctx context.Context, a sign.Action) error {
	if !strings.HasPrefix(a.Kind, membership.Name+".") {
		return nil
	}
	var ends, unsigned bool
	err := n.store.ViewOrdered(func(tx machine.Tx) error {
		own, _, err := n.fsm.View(tx, membership.Name)
		if err == nil {
			ends, unsigned, err = membership.EndsVoter(own, a)
		}
		return err
	})
	if err != nil || !ends {
		return err
	}
	if err := n.checkMajority(); err != nil || unsigned || n.cfg.Unsigned {
		return err
	}
	trial, err := n.say(ctx, string(membership.KindAnnounce), membership.Announce{Addrs: n.announced(), Speaks: n.fsm.Speaks()})
	if err != nil {
		return err
	}
	size, err := n.finality.AnsweredAt(n.keys.ID(), trial.ActionID)
	if err != nil {
		return err
	}
	for began := time.Now(); ; {
		limited, cancel := context.WithTimeout(ctx, time.Second)
		_, err := n.finality.Await(limited, size)
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
		if err := n.tooFewSigners(time.Since(began) > signingTime); err != nil {
			return err
		}
	}
}

// answeringVoters lists the other voters of the epoch being attested that answer now.
func (n *Node) answeringVoters() (out []string) {
	voters, answers := n.finality.Voters(), n.askAll()
	for i := 0; voters != nil && i < voters.N(); i++ {
		if answers[voters.Node(i)].answers {
			out = append(out, voters.Node(i))
		}
	}
	return out
}

// majorityIsLevel reports whether most voters of the epoch being attested have applied all that this node has.
func (n *Node) majorityIsLevel() bool {
	voters, own := n.finality.Voters(), n.ownStanding()
	if voters == nil {
		return false
	}
	answers := n.askAll()
	answers[n.keys.ID()] = answered{answers: true, says: own}
	var theirs []answered
	for i := range voters.N() {
		theirs = append(theirs, answers[voters.Node(i)])
	}
	return mostHaveApplied(theirs, own.AppliedIndex)
}

func mostHaveApplied(voters []answered, index uint64) bool {
	level := 0
	for _, v := range voters {
		if v.answers && v.says.AppliedIndex >= index {
			level++
		}
	}
	return 2*level > len(voters)
}

// checkMajority refuses a removal that cannot even be ordered.
func (n *Node) checkMajority() error {
	voters, answers := n.peers.Load().voters, n.askAll()
	silent := slices.DeleteFunc(slices.Clone(voters), func(id string) bool { return id == n.keys.ID() || answers[id].answers })
	if 2*len(silent) < len(voters) {
		return nil
	}
	return machine.Refuse(CodeTooFewSigners, "bring them back; if they are lost for good, use `deliberd recover` (`deliberd help recovery`)",
		"the majority of the voters is gone, so no change can be ordered: no answer from %s", strings.Join(silent, ", ")).With("silent", silent).With("needed", membership.Quorum(len(voters)))
}

// tooFewSigners is the refusal when so many voters are silent that the others
// cannot sign the log, or when it is late already; else nil.
func (n *Node) tooFewSigners(late bool) error {
	voters := n.finality.Voters()
	if voters == nil {
		return nil
	}
	answers, silent := n.askAll(), []string{}
	for i := range voters.N() {
		if id := voters.Node(i); id != n.keys.ID() && !answers[id].answers {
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
