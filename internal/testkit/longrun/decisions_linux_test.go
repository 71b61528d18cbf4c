package longrun

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/lifecycle"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/gate"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/rules/takeover"
	"github.com/deliberd/deliberd/internal/sys/agentcall"
	"github.com/deliberd/deliberd/internal/sys/sleep"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/jepsen/cluster"
)

// kind is one way to reach a decision.
type kind struct {
	name   string
	decide func(*session.Session) decision
}

func (r *run) kinds() []kind {
	return []kind{
		{"acp", proposal}, {"clear round", clearRound}, {"agora", vote}, {"coalition", r.coalition},
		{"bounce", refinement}, {"contested round", contestedRound}, {"gated call", gatedCall}, {"room", r.room},
	}
}

// load begins decisions at a steady rate, whether or not the earlier ones have ended.
func (r *run) load(ctx context.Context, kinds []kind) {
	var open sync.WaitGroup
	every(ctx, time.Duration(float64(time.Second) / *rate), func(turn int) {
		k := kinds[turn%len(kinds)]
		open.Go(func() { r.attempt(k.name, turn+turn/len(kinds), k.decide) }) // so that each kind visits every node
	})
	open.Wait()
}

// decision is one whose end a node has acknowledged.
type decision struct{ protocol, id, outcome string }

// readings say how to read an outcome with each protocol's get.
var readings = map[string]struct {
	reader, param string
	path          []any
}{
	"acp":         {"eve", "proposal_id", []any{"resolution", "outcome"}},
	"agora":       {"eve", "roundId", []any{"resolution", "outcome"}},
	"deliberatic": {"eve", "round", []any{"verdict", "path"}},
	"bounce":      {"ada", "run", []any{"outcome"}},
	"coalition":   {operator, "coalition", []any{"stage"}},
}

func (d decision) read(s *session.Session) string {
	how := readings[d.protocol]
	return session.Field(s.Read(how.reader, d.protocol+".get", object{how.param: d.id}), how.path...)
}

// ended checks that a decision has the expected outcome.
func ended(s *session.Session, protocol, id, outcome string) decision {
	d := decision{protocol, id, outcome}
	if got := d.read(s); got != outcome {
		s.Fatalf("%s %s has the outcome %q, want %q", protocol, id, got, outcome)
	}
	return d
}

func proposal(s *session.Session) decision {
	body := object{"type": acp.ProposalType, "domain": session.Domain, "quorum": 2, "payload": object{"deploy": rand.Text()}}
	id := s.Do("eve", "acp.submit", body).ActionID
	for _, who := range []string{"ada", "ben"} {
		s.Do(who, "acp.respond", object{"proposal_id": id, "response_type": acp.Endorse, "confidence": 0.9})
	}
	return ended(s, "acp", id, "approved")
}

func vote(s *session.Session) decision {
	voters := []string{"cyd", "dee"}
	body := object{"action": object{"deploy": rand.Text()}, "voters": voters, "quorum": agora.Count(2), "autoEvaluate": true}
	id := session.Field(s.Do("eve", "agora.propose", body).Result, "roundId")
	for _, who := range voters {
		s.Do(who, "agora.vote", object{"roundId": id, "choice": agora.Yes})
	}
	return ended(s, "agora", id, "approved")
}

var debaters = []string{"ada", "ben", "eve"}

func clearRound(s *session.Session) decision {
	round := s.OpenRound("Where does "+rand.Text()+" run?", object{"tau": session.TauFast, "participants": debaters})
	round.Resolve()
	round.Confirm(true, "ada", "eve")
	return ended(s, "deliberatic", round.ID, string(deliberatic.PathFast))
}

// contestedRound waits for the certified verdict on an event stream, and verifies its proof.
func contestedRound(s *session.Session) decision {
	watcher := proven(s, "eve")
	before, err := watcher.Status(s.Ctx)
	check(s, err)
	round := s.OpenRound("Where does "+rand.Text()+" run?", object{"tau": session.TauConflict, "participants": debaters})
	round.Resolve()
	round.Done(debaters...)
	for event, err := range watcher.EventsOf(s.Ctx, round.ID, before.Since()) {
		check(s, err)
		if event.Type == deliberatic.DecidedEvent {
			_, _, err = watcher.ProveEvent(s.Ctx, event.Index)
			check(s, err)
			break
		}
	}
	return ended(s, "deliberatic", round.ID, string(deliberatic.PathConflict))
}

func proven(s *session.Session, who string) *client.Client {
	c, err := client.New(s.URLs, client.As(s.Client(who).Me()), client.Proven(), client.WithPatience(patience))
	check(s, err)
	return c
}

func refinement(s *session.Session) decision {
	draft := fmt.Sprintf("# Terms of %s\n\nInvoices are due within 14 days.\n", rand.Text())
	started := s.Do("ada", "bounce.start", object{"document": draft, "agents": []string{"ada", "ben"}, "passes": 4})
	pass := func(who, output string) {
		previous := session.Field(s.Read(who, "bounce.get", object{"run": started.ActionID}), "previous")
		s.Do(who, "bounce.pass", object{"run": started.ActionID, "previous": previous, "output": output})
	}
	pass("ada", draft+"[CONTESTED] Our accounts are paid once a month. Make it 30 days.\n")
	pass("ben", strings.Replace(draft, "14 days", "30 days", 1))
	return ended(s, "bounce", started.ActionID, "converged")
}

const gatePolicy = `server: shop
rules:
  - tools: [refund]
    agora: {voters: [cyd], approvals: 1}
otherwise: deny
`

// gatedCall is held by a gate until its approver has found it in the inbox.
func gatedCall(s *session.Session) decision {
	rules, err := policy.Parse([]byte(gatePolicy))
	check(s, err)
	audit, err := gate.OpenAudit(os.DevNull)
	check(s, err)
	defer audit.Close()
	g, err := gate.New(gate.Config{Policy: rules, Client: proven(s, "eve"), Audit: audit})
	check(s, err)

	approver := s.Client("cyd")
	var id string
	var unanswered error
	waiting := func(notice string) { unanswered = approve(s.Ctx, approver, notice) }
	release := func(approvals []*gate.Decision) gate.Ending {
		id = approvals[0].Subject
		return takeover.Ran
	}
	arguments := object{"order": rand.Text()}
	parts := []agentcall.Part{agentcall.OfArguments(canon.MustMarshal(arguments))}
	if err := g.Guard(s.Ctx, agentcall.Call{Tool: "refund", Arguments: arguments, Parts: parts}, waiting, release); err != nil {
		check(s, errors.Join(err, unanswered))
	}
	return ended(s, "agora", id, "approved")
}

// approve votes for the call with whose ID the gate's notice begins.
func approve(ctx context.Context, approver *client.Client, notice string) error {
	inbox, _, err := approver.Inbox(ctx, 0, "")
	for _, ask := range inbox {
		if strings.HasPrefix(notice, ask.Subject) {
			_, _, err = client.Do(ctx, approver, agora.KindVote, agora.VoteBody{RoundID: ask.Subject, Choice: agora.Yes})
		}
	}
	return err
}

// coalition has one member with its own keys, who accepts the charter and speaks.
func (r *run) coalition(s *session.Session) decision {
	charter := coalition.Charter{
		Goal: "Deploy " + rand.Text(), Roles: []coalition.CharterRole{{ID: "member"}}, Rules: []string{}, Deciders: []string{"ada"},
		Deadline: time.Now().Add(2 * patience).UTC().Format(time.RFC3339),
	}
	var made member.Invited
	s.Await(func() (err error) { // a Coalition whose response was lost ends at its deadline
		if made, err = r.opener(s).Create(s.Ctx, charter); err != nil {
			return errors.Join(err, sleep.For(s.Ctx, time.Second))
		}
		return nil
	})
	key, err := coalition.NewKey(s.Client("ada").Me().Key().Seed(), "owner")
	check(s, err)
	owner := member.NewOwner(key, func(context.Context, member.Question) (member.Reply, error) { return member.Yes, nil })
	dir := filepath.Join(r.dir, made.CoalitionID)
	defer os.RemoveAll(dir)
	m, err := member.Join(s.Ctx, member.Config{Dir: dir, Owner: owner, Nodes: s.URLs}, made.Invitations[0].Link, "member")
	check(s, err)
	defer m.Close()
	_, err = m.AcceptCharter(s.Ctx)
	check(s, err)
	_, err = m.Send(s.Ctx, coalition.Say{Text: "Thursday suits me"})
	check(s, err)
	return r.dissolve(s, made.CoalitionID)
}

// room has a hosted owner, who opens its feed. A browser does not fail over, so it takes a node that responds.
func (r *run) room(s *session.Session) decision {
	status, err := s.Client(operator).Status(s.Ctx)
	check(s, err)
	nodes := r.All()
	url := nodes[slices.IndexFunc(nodes, func(n *cluster.Node) bool { return n.ID == status.NodeID })].URL
	started := s.Send(url+"/v1/genesis/start", r.AdminToken, object{"owner_name": "Mia", "draft": object{"goal": "Dinner " + rand.Text()}})
	owner := session.Viewer{Session: s, URL: url, Token: session.Field(started, "owner", "token")}
	if owner.Get("phase") == "" {
		s.Fatalf("the feed shows no room")
	}
	return r.dissolve(s, session.Field(started, "coalition_id"))
}

func (r *run) opener(s *session.Session) *member.Operator {
	opener, err := member.NewOperator(s.URLs, r.AdminToken, nil)
	check(s, err)
	return opener
}

// dissolve looks whether a request has taken effect before it sends another, because the route is not idempotent.
func (r *run) dissolve(s *session.Session, id string) decision {
	d := decision{"coalition", id, string(lifecycle.StageDissolve)}
	s.Await(func() error {
		_, err := r.opener(s).Originate(s.Ctx, id, coalition.TypeDissolve, json.RawMessage(`{"reason":"cancelled"}`), nil)
		if stage := d.read(s); stage != d.outcome {
			return errors.Join(fmt.Errorf("%s is in the stage %q", id, stage), err, sleep.For(s.Ctx, time.Second))
		}
		return nil
	})
	return d
}
