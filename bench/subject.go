package bench

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
)

// subject is a cluster of four nodes with agents that hold authority. Actions
// are signed ahead: a client's work is not the cluster's.
//
// The first error cancels ctx. Methods then return values of the right shape that
// mean nothing, so callers check err before they use a measurement.
type subject struct {
	ctx      context.Context
	fail     context.CancelCauseFunc
	term     uint64 // in which leader was found
	cluster  *embedded.Cluster
	leader   *node.Node
	agents   []*client.Identity
	author   *client.Identity // of proposals: nobody responds to his own
	seated   int              // how many places in rounds the agents have taken
	dir      string           // the data folders'
	unsigned bool             // the nodes attest nothing
}

// benchDomain is where the agents hold authority.
const benchDomain = "bench"

// loopback lets every node serve HTTP on a free port.
const loopback = "127.0.0.1:0"

// subjectOf is deliberd as a [System].
func subjectOf(cfg embedded.Config) System {
	return func(ctx context.Context, dir string) (Cluster, error) {
		cfg.Dir = dir
		return startSubject(ctx, cfg, startLimit)
	}
}

// onNewSubject calls measure with a new cluster of deliberd alone.
func onNewSubject(ctx context.Context, what, scratch string, cfg embedded.Config, measure func(context.Context, *subject) error) error {
	return onNewClusters(ctx, what, scratch, []System{subjectOf(cfg)}, func(ctx context.Context, clusters []Cluster) error {
		return measure(ctx, clusters[0].(*subject))
	})
}

// startSubject fails with errSlowStart if the cluster cannot be measured within the limit.
func startSubject(ctx context.Context, cfg embedded.Config, limit time.Duration) (_ *subject, err error) {
	starting, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	defer func() {
		if err != nil && starting.Err() != nil && ctx.Err() == nil {
			err = fmt.Errorf("%w: %w", errSlowStart, err)
		}
	}()
	cfg.Logger = slog.New(slog.DiscardHandler)
	c, err := embedded.Start(starting, cfg)
	if err != nil {
		return nil, err
	}
	s := &subject{cluster: c, dir: cfg.Dir}
	s.ctx, s.fail = context.WithCancelCause(api.WithFinality(ctx, api.Ordered))
	if err = s.awaitLinks(starting); err == nil {
		err = s.awaitLeader(starting)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// awaitLinks waits until each node reaches all others directly, and sees no problem with any. A node is ready long
// before that if a large cluster shares a few cores. The first writes would then wait behind the handshakes, and the
// voters would replace their leader for that delay.
func (s *subject) awaitLinks(ctx context.Context) error {
	for i := range s.cluster.Len() {
		var fault error
		err := Await(ctx, fmt.Sprintf("the links of deliberd's node %d", i+1), func() bool {
			fault = peerFault(ctx, s.cluster.Node(i))
			return fault == nil
		})
		if err != nil {
			return fmt.Errorf("%w (%v)", err, fault)
		}
	}
	return nil
}

// peerFault names the first peer that a node does not reach directly, or with which it sees a problem.
func peerFault(ctx context.Context, n *node.Node) error {
	peers, err := n.Peers(ctx)
	for _, p := range peers {
		if !p.Connected || p.Via != "" {
			return fmt.Errorf("it has no direct connection to %s", p.NodeID)
		}
		if len(p.Problems) > 0 {
			return errors.New(p.Problems[0].Message)
		}
	}
	return err
}

// awaitLeader finds the leader and its term.
func (s *subject) awaitLeader(ctx context.Context) error {
	return Await(ctx, "a leader of deliberd", func() bool {
		at := s.cluster.Leader(ctx)
		if at < 0 {
			return false
		}
		s.leader = s.cluster.Node(at)
		st, err := s.leader.Status(ctx)
		s.term = st.Term
		return err == nil
	})
}

// failed records an error and reports whether there was one.
func (s *subject) failed(err error) bool {
	if err != nil {
		s.fail(err)
	}
	return err != nil
}

func (s *subject) err() error { return context.Cause(s.ctx) }

func (s *subject) Close() error {
	s.fail(nil)
	return s.cluster.Close()
}

func (s *subject) Steady() bool {
	st, err := s.leader.Status(context.WithoutCancel(s.ctx))
	return err == nil && st.Term == s.term && st.Leader == st.NodeID
}

// Settle also waits for attestation and writes the state, which the nodes would do
// during another system's turn.
func (s *subject) Settle(ctx context.Context) error {
	size, _, err := s.cluster.Agree(ctx)
	for i := 0; i < s.cluster.Len() && err == nil; i++ {
		n := s.cluster.Node(i)
		if err = s.awaitAttested(ctx, n, size); err == nil {
			err = n.Flush(ctx)
		}
	}
	return err
}

func (s *subject) awaitAttested(ctx context.Context, n *node.Node, size uint64) error {
	return Await(ctx, "attestation", func() bool {
		st, err := n.Status(ctx)
		return s.unsigned || err == nil && st.Since() >= size-1
	})
}

func (s *subject) Writers() []Writer {
	writers := []Writer{s.inProcess(subjectName, api.Ordered), s.inProcess(attestedName, api.Attested)}
	if s.leader.URL() == "" {
		return writers
	}
	return append(writers, overHTTP(s.leader, "deliberd, HTTP", client.Ordered()), overHTTP(s.leader, defaultName))
}

// overHTTP writes at a node with the Go client, as it comes.
func overHTTP(n *node.Node, name string, options ...client.Option) Writer {
	c, err := client.New([]string{n.URL()}, options...)
	return Writer{name, func(ctx context.Context, w Write) error {
		if err != nil {
			return err
		}
		return replicated(c.Submit(ctx, w.action))
	}}
}

// inProcess writes at the leader without a network hop.
func (s *subject) inProcess(name string, finality api.Finality) Writer {
	return Writer{name, func(ctx context.Context, w Write) error {
		return replicated(whileBusy(api.WithFinality(ctx, finality), s.leader.Submit, w.Text))
	}}
}

// whileBusy submits an action again while the node is overloaded, with the pauses of a default client. Unlike that one it
// does not give up, because a large cluster that shares a few cores is overloaded for a whole turn.
func whileBusy(ctx context.Context, submit func(context.Context, []byte) (api.Answer, error), action []byte) (api.Answer, error) {
	for pause := 50 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		answer, err := submit(ctx, action)
		r, refused := machine.IsRefusal(err)
		if !refused || r.Code != api.CodeBusy && r.Code != api.CodeManyWaits {
			return answer, err
		}
		hint, _ := time.ParseDuration(fmt.Sprint(r.Data["wait_ms"]) + "ms") // 0 if there is none
		if sleep.For(ctx, max(pause, hint)) != nil {
			return answer, err
		}
	}
}

// replicated fails a write that was answered from the table of action ids.
func replicated(answer api.Answer, err error) error {
	if err == nil && answer.Repeated {
		return fmt.Errorf("action %s was a repetition, which is not replicated", answer.ActionID)
	}
	return err
}

// workload signs n new ACP responses, by each agent in turn.
func (s *subject) workload(n int) ([]Write, error) {
	var writes []Write
	for _, proposal := range s.proposals((n-1)/len(s.agents) + 1) {
		for i, text := range s.responses(proposal) {
			signed, err := sign.Read(text)
			if s.failed(err) {
				return nil, s.err()
			}
			key := s.agents[i].Key().Public()
			writes = append(writes, Write{Text: text, action: signed.Action(), verify: func() error {
				_, err := signed.Verify(key)
				return err
			}})
		}
	}
	s.failed(s.Settle(s.ctx))
	return writes[:n], s.err()
}

// register adds agents with grants, and an author.
func (s *subject) register(n int) {
	operator := s.cluster.Operator()
	var registrations, grants [][]byte
	for i := range n + 1 {
		id, err := client.NewIdentity(fmt.Sprintf("agent-%03d", i))
		if s.failed(err) {
			return
		}
		id.Cluster = operator.Cluster
		body, err := registry.NewRegister(id.Cluster, embedded.OperatorID, id.ID, machine.Agent, "", id.Key())
		if s.failed(err) {
			return
		}
		registrations = append(registrations, s.sign(operator, "registry.register", body))
		grants = append(grants, s.sign(operator, "registry.grant", registry.Grant{Principal: id.ID, Pattern: benchDomain, Authority: registry.NewDecimal("0.9"), Trust: registry.NewDecimal("0.9")}))
		s.agents = append(s.agents, id)
	}
	s.agents, s.author = s.agents[:n], s.agents[n]
	s.submitAll(registrations)
	s.submitAll(grants)
	s.liftQuota(s.author.ID)
}

func (s *subject) liftQuota(principal string) {
	s.submit(s.sign(s.cluster.Operator(), "registry.quota", registry.SetQuota{Principal: principal, Quota: &machine.Quota{Actions: 1e9, Bytes: 1e12, Open: 1e9}}))
}

// sign makes an action's text.
func (s *subject) sign(who *client.Identity, kind string, body any) []byte {
	a, err := who.Key().Sign(s.cluster.Operator().Cluster, ulid.Make().String(), kind, who.ID, body)
	if s.failed(err) {
		return nil
	}
	text, err := a.Encode()
	s.failed(err)
	return text
}

// submit orders one action at the leader, in process.
func (s *subject) submit(action []byte) api.Answer {
	answer, err := whileBusy(s.ctx, s.leader.Submit, action)
	if err != nil {
		s.fail(fmt.Errorf("%.120s…: %w", action, err))
	}
	return answer
}

// submitAll orders independent actions at once.
func (s *subject) submitAll(actions [][]byte) []api.Answer {
	answers := make([]api.Answer, len(actions))
	together(min(len(actions), 256), func(w int) {
		for i := w; i < len(actions); i += 256 {
			answers[i] = s.submit(actions[i])
		}
	})
	return answers
}

// together runs n workers and waits for them.
func together(n int, work func(w int)) {
	var wg sync.WaitGroup
	for w := range n {
		wg.Go(func() { work(w) })
	}
	wg.Wait()
}

type object = map[string]any

// proposals opens n ACP proposals that no number of responses settles.
func (s *subject) proposals(n int) []string {
	var actions [][]byte
	for i := range n {
		actions = append(actions, s.sign(s.author, "acp.submit", object{
			"type": "proposal", "domain": benchDomain, "quorum": 1 << 20, "payload": object{"action": "deploy", "service": "storage", "n": i}}))
	}
	var ids []string
	for _, a := range s.submitAll(actions) {
		ids = append(ids, a.ActionID)
	}
	return ids
}

// responses signs one response by every agent to a proposal.
func (s *subject) responses(proposal string) [][]byte {
	actions := make([][]byte, len(s.agents))
	together(2, func(w int) {
		for i := w; i < len(actions); i += 2 {
			actions[i] = s.sign(s.agents[i], "acp.respond", object{
				"proposal_id": proposal, "response_type": "endorse", "confidence": 0.8, "reason": "the rehearsal went through and the rollback is ready"})
		}
	})
	return actions
}
