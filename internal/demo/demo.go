package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/node/embedded"
)

// Play plays the demo and tells it on w.
func Play(ctx context.Context, c *embedded.Cluster, members map[string]*client.Identity, w io.Writer) (Report, error) {
	s, err := newStage(c, c.URLs(), members, w)
	if err != nil {
		return Report{}, err
	}
	for i := range c.Len() {
		if n := c.Node(i); n != nil {
			s.report.Nodes = append(s.report.Nodes, NodeReport{n.ID(), n.URL()})
		}
	}
	for _, act := range []func(context.Context) error{s.opening, s.clear, s.close, s.proposal, s.vote, s.coalition} {
		if err := act(ctx); err != nil {
			return s.report, err
		}
	}
	return s.report, nil
}

// stage is a demo being played.
type stage struct {
	cluster *embedded.Cluster
	w       io.Writer
	members map[string]*client.Identity
	clients map[string]*client.Client
	urls    []string
	report  Report
	since   uint64 // a log position before the last round was opened
}

func newStage(c *embedded.Cluster, urls []string, members map[string]*client.Identity, w io.Writer) (*stage, error) {
	s := &stage{cluster: c, w: w, members: members, clients: map[string]*client.Client{}, urls: urls}
	for i, name := range participants { // each agent comes in through another door
		at := i % len(urls)
		cl, err := client.New(slices.Concat(urls[at:], urls[:at]), client.As(members[name]), client.WithPatience(time.Minute))
		if err != nil {
			return nil, err
		}
		s.clients[name] = cl
	}
	return s, nil
}

func (s *stage) say(format string, args ...any) { fmt.Fprintf(s.w, format+"\n", args...) }

// do sends one action and decodes the machine's answer into out, if any.
func (s *stage) do(ctx context.Context, who, kind string, body, out any) (client.Answer, error) {
	a, err := s.clients[who].Do(ctx, kind, body)
	if err != nil {
		return a, fmt.Errorf("%s by %s: %w", kind, who, err)
	}
	if out != nil {
		err = json.Unmarshal(a.Result, out)
	}
	return a, err
}

type object = map[string]any

func measured(items ...[2]float64) []object {
	var out []object
	for _, it := range items {
		out = append(out, object{"type": "performance", "value": it[0], "confidence": it[1], "timestamp": "2026-01-15T10:00:00Z"})
	}
	return out
}

// clear plays a round with a clear winner: confirmed by a majority.
func (s *stage) clear(ctx context.Context) error {
	const title = "Where do we keep the audit log?"
	s.say("\nAgents can also decide among themselves. Every node computes the strength σ of each answer from the")
	s.say("evidence, the arguments, and its author's reputation factor ρ. A lead above τ makes the winner clear.")
	s.say("\nRound 1, clear: %s", title)
	round, err := s.open(ctx, title)
	if err != nil {
		return err
	}
	first, err := s.position(ctx, "ada", round, "append-only store", 0.95, measured([2]float64{0.95, 0.1}))
	if err != nil {
		return err
	}
	second, err := s.position(ctx, "ben", round, "shared spreadsheet", 0.6, measured([2]float64{0.5, 0.4}))
	if err != nil {
		return err
	}
	if err := s.argue(ctx, "cyd", "deliberatic.challenge", round, second, "a spreadsheet can be edited without a trace", measured([2]float64{0.9, 0.2})); err != nil {
		return err
	}
	if err := s.argue(ctx, "dee", "deliberatic.support", round, first, "three outages were explained from it", measured([2]float64{0.8, 0.2})); err != nil {
		return err
	}
	return s.verdict(ctx, title, round, []string{"ada", "cyd", "dee"}, "deliberatic.confirm", object{"round": round, "winner": first.id, "accept": true})
}

// close plays a round that is too close to call, so the voters certify it. Its loser then proves right.
func (s *stage) close(ctx context.Context) error {
	const title = "Which region takes the replica?"
	s.say("\nRound %d, close: %s", len(s.report.Rounds)+1, title)
	standing, err := s.reputations(ctx)
	if err != nil {
		return err
	}
	round, err := s.open(ctx, title)
	if err != nil {
		return err
	}
	// Each play on the same cluster moves the two reputations further apart. The agent with the
	// higher ρ brings weaker evidence in proportion, so that the round is close every time.
	ada, ben := standing["ada"].Rho, standing["ben"].Rho
	lower := min(ada, ben)
	if _, err := s.position(ctx, "ada", round, "north", 0.9, measured([2]float64{0.8 * lower / ada, 0.2})); err != nil {
		return err
	}
	better, err := s.position(ctx, "ben", round, "south", 0.7, measured([2]float64{0.82 * lower / ben, 0.2}))
	if err != nil {
		return err
	}
	if err := s.argue(ctx, "cyd", "deliberatic.support", round, better, "the south link has spare capacity", measured([2]float64{0.1, 0.5})); err != nil {
		return err
	}
	// Nobody has anything to add, so the evidence window need not run out.
	if err := s.verdict(ctx, title, round, participants, "deliberatic.done", object{"round": round}); err != nil {
		return err
	}
	return s.reportOutcome(ctx, "north")
}

func (s *stage) open(ctx context.Context, title string) (string, error) {
	st, err := s.clients["eve"].Status(ctx)
	if err != nil {
		return "", err
	}
	s.since = st.Since()
	a, err := s.do(ctx, "eve", "deliberatic.open", object{"title": title, "domain": domain, "participants": participants,
		"windows": object{"collect_ms": 300_000, "confirm_ms": 300_000, "evidence_ms": 300_000}}, nil)
	s.say("  eve opens round %s for %d agents", a.ActionID, len(participants))
	return a.ActionID, err
}

// stated is a position. Actions name it by its id, and the narration by its answer.
type stated struct{ id, answer string }

func (s *stage) position(ctx context.Context, who, round, answer string, p float64, items []object) (stated, error) {
	a, err := s.do(ctx, who, "deliberatic.position", object{"round": round, "answer": answer, "probability": p, "evidence": items}, nil)
	if err != nil {
		return stated{}, err
	}
	s.say("  %s holds %q", who, answer)
	return stated{a.ActionID, answer}, nil
}

func (s *stage) argue(ctx context.Context, who, kind, round string, target stated, text string, items []object) error {
	if _, err := s.do(ctx, who, kind, object{"round": round, "target": target.id, "text": text, "evidence": items}, nil); err != nil {
		return err
	}
	verb := map[string]string{"deliberatic.challenge": "challenges", "deliberatic.support": "supports"}[kind]
	s.say("  %s %s %q: %s", who, verb, target.answer, text)
	return nil
}

// conclude has the moderator resolve a round, and then some agents send the same action,
// each by itself. It returns the round's steps, and how long a reader of its events waited
// from the resolve to the verdict.
func (s *stage) conclude(ctx context.Context, round string, agents []string, kind string, body any) (steps []string, took time.Duration, err error) {
	var view deliberatic.View
	if err := s.clients["eve"].Query(ctx, "deliberatic.get", object{"round": round}, &view); err != nil {
		return nil, 0, err
	}
	s.say("  %s moderates: the highest reputation without a position", view.Moderator)
	all, ctx := errgroup.WithContext(ctx)
	start := time.Now()
	all.Go(func() (err error) {
		steps, err = s.steps(ctx, round)
		took = time.Since(start)
		return err
	})
	all.Go(func() error {
		if _, err := s.do(ctx, view.Moderator, "deliberatic.resolve", object{"round": round}, nil); err != nil {
			return err
		}
		for _, who := range agents {
			all.Go(func() error {
				_, err := s.do(ctx, who, kind, body, nil)
				return err
			})
		}
		return nil
	})
	err = all.Wait()
	return steps, took, err
}

// verdict concludes a round, reads its verdict on every node, tells and reports it.
func (s *stage) verdict(ctx context.Context, title, round string, agents []string, kind string, body any) error {
	steps, took, err := s.conclude(ctx, round, agents, kind, body)
	if err != nil {
		return err
	}
	var view deliberatic.View
	agree, err := s.everywhere(ctx, s.clients["eve"].Me(), "deliberatic.get", object{"round": round}, &view)
	if err != nil {
		return err
	}
	if view.Verdict == nil {
		return fmt.Errorf("round %s has no verdict", round)
	}
	r := roundReport(title, view)
	if view.Verdict.Certificate != nil {
		if r.Certificate, err = s.certificate(ctx, view); err != nil {
			return err
		}
	}
	r.VerdictMS, r.NodesAgree = float64(took.Microseconds())/1000, agree
	s.tell(view.Verdict, r)
	s.say("  in the decision log: %s", strings.Join(steps, " → "))
	s.report.Rounds = append(s.report.Rounds, r)
	return nil
}

// steps lists what the decision log says of a round's course, once each, and
// returns with the verdict.
func (s *stage) steps(ctx context.Context, round string) (steps []string, err error) {
	for rec, err := range s.clients["eve"].EventsOf(ctx, round, s.since) {
		if err != nil {
			return nil, err
		}
		step, ours := strings.CutPrefix(rec.Type, deliberatic.Name+".")
		if ours && !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
		if ours && step == "decided" {
			return steps, nil
		}
	}
	return steps, ctx.Err()
}

func (s *stage) tell(v *deliberatic.Verdict, r RoundReport) {
	s.say("    %-20s  %-3s  %5s  %6s", "answer", "by", "ρ", "σ")
	for _, p := range r.Strengths {
		s.say("    %-20s  %-3s  %5.3f  %+6.3f", p.Answer, p.Author, p.Rho, p.Sigma)
	}
	relation := ">"
	if r.Path == string(deliberatic.PathConflict) {
		relation = "≤"
	}
	s.say("  gap %.3f %s τ %.2f: %s path", r.Gap, relation, nano(v.TauNano), r.Path)
	if r.Certificate != nil {
		s.tellCertificate(r.Certificate)
	} else if v.Count != nil {
		s.say("  confirmed by %d of %d participants", v.Count.Accepts, v.Count.Participants)
	}
	s.say("  verdict: %s by %s, %.1f ms after resolve", v.Answer, r.Author, r.VerdictMS)
	s.say("  Merkle evidence root %s", r.EvidenceRoot)
	s.say("  all nodes agree: %v", r.NodesAgree)
}
