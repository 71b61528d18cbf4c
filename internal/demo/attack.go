package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
)

// Attack is what one node does to its cluster.
type Attack struct {
	Name  string
	Start func(*node.Node) // begins it at that node, for good
}

// AttackReport is how the cluster fared under an attack by its leader.
type AttackReport struct {
	Attack       string      `json:"attack"`
	Attacker     string      `json:"attacker"`         // node id
	Leader       string      `json:"leader"`           // at the end
	Generation   uint64      `json:"generation"`       // at the end; each reset adds one
	Ground       string      `json:"ground,omitempty"` // of the last reset
	Writes       int         `json:"writes"`           // attested under the attack
	LongestMS    int64       `json:"longest_ms"`       // that one of them took
	Round        RoundReport `json:"round"`            // decided under the attack
	Proven       int         `json:"proven"`           // proofs verified, over all honest nodes
	Equivocators []string    `json:"equivocators"`
}

const (
	// The cluster serves again once its writes have each taken less than slowWrite for calmTime.
	slowWrite = time.Second
	calmTime  = 3 * time.Second
	pace      = 100 * time.Millisecond // between two writes, and two looks at the status
	// watchTime bounds the wait for that, for a machine that is slow itself.
	watchTime = 30 * time.Second
)

// siege is a demo of an attack being played. Its clients use the honest nodes.
type siege struct {
	*stage
	attacker *node.Node
	honest   []*node.Node
	began    time.Time
	forked   bool            // it has been told
	proofs   []client.Answer // to be proven at the end
	outcome  AttackReport
}

// PlayAttack has the leader attack, and tells on w how the other nodes recover, decide
// a contested round and prove their log. The attack goes on afterwards.
func PlayAttack(ctx context.Context, c *embedded.Cluster, members map[string]*client.Identity, attack Attack, w io.Writer) (AttackReport, error) {
	leader := c.Leader(ctx)
	if leader < 0 {
		return AttackReport{}, errors.New("no node leads")
	}
	s := &siege{attacker: c.Node(leader), outcome: AttackReport{Attack: attack.Name, Attacker: c.Node(leader).ID(), Equivocators: []string{}}}
	var urls []string
	for i := range c.Len() {
		if i != leader {
			s.honest, urls = append(s.honest, c.Node(i)), append(urls, c.Node(i).URL())
		}
	}
	var err error
	if s.stage, err = newStage(c, urls, members, w); err != nil {
		return s.outcome, err
	}
	s.say("\nAttack: %s, by the leader, %s", attack.Name, s.name(s.attacker.ID()))
	before, took, err := s.write(ctx)
	if err != nil {
		return s.outcome, err
	}
	s.say("  before it, a write is attested in %v, as entry %d", took, before.Seq)
	s.began, s.proofs = time.Now(), []client.Answer{before}
	attack.Start(s.attacker)
	s.at("the attack begins, and never ends")
	for _, act := range []func(context.Context) error{s.recover, s.close, s.prove} {
		if err := act(ctx); err != nil {
			return s.outcome, err
		}
	}
	s.outcome.Round = s.report.Rounds[0]
	return s.outcome, nil
}

func (s *siege) at(format string, args ...any) {
	s.say("  %4.1f s  %s", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}

func (s *siege) write(ctx context.Context) (client.Answer, time.Duration, error) {
	began := time.Now()
	answer, err := s.do(ctx, "ada", string(acp.KindSubmit), acp.SubmitBody{Type: acp.Observation, Domain: domain, Payload: []byte(`{"disk":"ok"}`)}, nil)
	return answer, time.Since(began).Round(time.Millisecond), err
}

// recover writes until the cluster serves again, and tells of each slow write.
func (s *siege) recover(ctx context.Context) error {
	st, err := s.honest[0].Status(ctx)
	if err != nil {
		return err
	}
	o := &s.outcome
	o.Leader, o.Generation = s.attacker.ID(), st.Generation
	var last client.Answer
	for calm := time.Now(); time.Since(calm) < calmTime && time.Since(s.began) < watchTime; time.Sleep(pace) {
		var took time.Duration
		if last, took, err = s.watchedWrite(ctx); err != nil {
			return err
		}
		o.Writes, o.LongestMS = o.Writes+1, max(o.LongestMS, took.Milliseconds())
		if took >= slowWrite {
			calm, s.proofs = time.Now(), append(s.proofs, last)
			s.at("a write that waited %v is attested, as entry %d", took, last.Seq)
		}
	}
	s.proofs = append(s.proofs, last)
	s.at("%d writes are attested under the attack, the slowest in %d ms; %s leads", o.Writes, o.LongestMS, s.name(o.Leader))
	return nil
}

// watchedWrite is write, and tells meanwhile what an honest node observes.
func (s *siege) watchedWrite(ctx context.Context) (answer client.Answer, took time.Duration, err error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		answer, took, err = s.write(ctx)
	}()
	for {
		select {
		case <-done:
			s.tellStatus(ctx)
			return answer, took, err
		case <-time.After(pace):
			s.tellStatus(ctx)
		}
	}
}

func (s *siege) tellStatus(ctx context.Context) {
	st, err := s.honest[0].Status(ctx)
	if len(st.Diverged) > 0 && !s.forked {
		s.forked = true
		s.at("%s sees that %s has signed a different log", s.name(st.NodeID), s.name(st.Diverged[0]))
	}
	if err != nil || st.Leader == "" { // the write reports a node's trouble
		return
	}
	if st.Generation != s.outcome.Generation {
		if a := st.Attested; a != nil && a.LastReset != nil {
			s.outcome.Ground = a.LastReset.Ground
		}
		s.at("a quorum has stopped the leader (ground: %s) and reset the log: generation %d, led by %s", cmp.Or(s.outcome.Ground, "unknown"), st.Generation, s.name(st.Leader))
	} else if st.Leader != s.outcome.Leader {
		s.at("Raft has elected %s", s.name(st.Leader))
	}
	s.outcome.Leader, s.outcome.Generation = st.Leader, st.Generation
}

// prove has every honest node prove writes from before and during the attack.
func (s *siege) prove(ctx context.Context) error {
	s.say("\nProof, checked against the genesis alone")
	founded, err := client.Query(ctx, s.clients["ada"], membership.QueryGenesis, membership.None{})
	if err != nil {
		return err
	}
	for _, n := range s.honest {
		for _, answer := range s.proofs {
			if err := proveAt(ctx, n, founded.Genesis, answer); err != nil {
				return fmt.Errorf("entry %d at %s: %w", answer.Seq, s.name(n.ID()), err)
			}
			s.outcome.Proven++
		}
		st, err := n.Status(ctx)
		if err != nil {
			return err
		}
		s.outcome.Equivocators = append(s.outcome.Equivocators, st.Guilty...)
	}
	s.say("  each of the %d honest nodes proves %d writes, from before and during the attack, in the entries that the client was told", len(s.honest), len(s.proofs))
	slices.Sort(s.outcome.Equivocators)
	s.outcome.Equivocators = slices.Compact(s.outcome.Equivocators)
	if len(s.outcome.Equivocators) > 0 {
		s.say("  they hold an equivocation proof against %s", s.names(s.outcome.Equivocators))
	}
	return nil
}

func proveAt(ctx context.Context, n *node.Node, genesis membership.Genesis, answer client.Answer) error {
	trust, err := proof.NewTrust(genesis)
	if err != nil {
		return err
	}
	p, err := n.Prove(ctx, "ada", api.Wanted{Action: answer.ActionID})
	if err != nil {
		return err
	}
	got, err := trust.Check(p)
	if err == nil && (got.Answer == nil || got.Answer.Seq != answer.Seq) {
		err = errors.New("the proof is that of another response")
	}
	return err
}
