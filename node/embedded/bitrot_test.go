//go:build e2e

package embedded_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
)

// questions are parameters for each query that requires some, by the name of the field.
type questions struct {
	fields object
	action string // one that has been answered
}

// answers is what a node says to every query, and its events, a proof and its tokens.
// What it refuses as unavailable is left out.
func (l *lab) answers(n *node.Node, q questions) map[string]string {
	all := map[string]string{}
	note := func(name string, answer any, err error) {
		if text, _ := json.Marshal(answer); !unavailable(err) {
			all[name] = fmt.Sprint(string(text), err)
		}
	}
	for _, query := range n.Queries() {
		var schema struct{ Required []string }
		l.must(json.Unmarshal(query.Schema, &schema))
		params := maps.Clone(q.fields)
		maps.DeleteFunc(params, func(field string, _ any) bool { return !slices.Contains(schema.Required, field) })
		text, _ := json.Marshal(params)
		answer, err := n.Query(l.ctx, query.Name, "ada", text, true)
		if query.Name == "deliberatic.export" && err == nil { // the signatures may be any quorum's
			var export object
			l.must(json.Unmarshal(answer, &export))
			delete(export, "signed")
			answer, _ = json.Marshal(export)
		}
		note(query.Name, answer, err)
	}
	p, err := n.Prove(l.ctx, "ada", api.Wanted{Action: q.action})
	if err == nil {
		proven, bad := l.trust().Check(p)
		l.must(bad)
		note("proof", proven.Answer, nil)
	}
	events, err := l.eventsUpTo(n, q.action)
	note("events", events, err)
	return all
}

// eventsUpTo reads the attested events up to the one about a subject.
func (l *lab) eventsUpTo(n *node.Node, subject string) (events []api.Record, err error) {
	stream, err := n.Subscribe(l.ctx, "ada", 0, api.Attested)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	for {
		r, err := stream.Next(l.ctx)
		if events = append(events, r); err != nil || r.Subject == subject {
			return events, err
		}
	}
}

// awaitNextKeys waits until each voter of an epoch has announced its key for the next
// one. After that the cluster is idle.
func (l *lab) awaitNextKeys(epoch uint64) {
	stream, err := l.Node(0).Subscribe(l.ctx, "ada", 0, api.Attested)
	l.must(err)
	defer stream.Close()
	var began membership.VotersChanged
	for began.Epoch != epoch {
		r, err := stream.Next(l.ctx)
		if l.must(err); r.Type == machine.EpochEvent {
			l.must(json.Unmarshal(r.Data, &began))
		}
	}
	l.await("the voters' next keys", func() bool {
		members, err := l.Node(0).Query(l.ctx, "membership.members", "ada", nil, true)
		l.must(err)
		return !slices.ContainsFunc(began.Voters, func(v membership.Voter) bool { return bytes.Contains(members, []byte(v.AttestKey)) })
	})
}

// victim is a stopped voter that has every kind of file, and a sound copy of them.
type victim struct {
	*lab
	cfg    node.Config
	sound  map[string][]byte
	asked  questions
	want   map[string]string
	tokens string
}

func newVictim(t *testing.T) *victim {
	l := newLabOf(t, 3, short(), nil)
	p := &victim{lab: l, sound: map[string][]byte{}}
	p.cfg = node.Config{Dir: filepath.Join(t.TempDir(), "data"), HTTP: freeAddr(t), Timing: l.cfg.Timing, BFTTick: l.cfg.BFTTick, Logger: l.cfg.Logger,
		Listen: []string{"/ip4/" + strings.Replace(freeAddr(t), ":", "/tcp/", 1)}}
	l.must(node.Join(l.ctx, p.cfg, l.invite(membership.RoleVoter)))
	n, err := node.Start(l.ctx, p.cfg)
	l.must(err)
	defer func() { l.must(n.Close()) }()
	l.await("four voters", func() bool { st := l.status(n); return st.Ready && len(st.Voters) == 4 })
	l.awaitNextKeys(2)
	l.pay()
	round := l.freeze(l.urls...)
	l.verdict(l.urls[0], round)
	last := l.write(3, l.urls...).wait()
	answer, err := l.as("ada", l.urls...).Do(l.ctx, "acp.submit", observation(len(last)))
	l.must(err)
	_, err = n.Tokens().Issue(l.ctx, "token", l.cast["ada"], 0)
	l.must(err)
	l.agree(append(l.living(), n)...)
	l.attested(append(l.living(), n)...)
	p.asked = questions{object{"proposal_id": answer.ActionID, "id": "ada", "roundId": "ada/pay", "round": round, "agent": "ada", "run": "none", "call": "none", "coalition": "none"}, answer.ActionID}
	p.want, p.tokens = l.answers(l.Node(0), p.asked), fmt.Sprint(n.Tokens().List())
	if len(p.want) != len(n.Queries())+2 {
		t.Fatalf("a sound node gives only %d answers", len(p.want))
	}
	l.must(errors.Join(n.Close(), os.Remove(filepath.Join(p.cfg.Dir, "reserve"))))
	l.must(fs.WalkDir(os.DirFS(p.cfg.Dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			p.sound[name], err = os.ReadFile(filepath.Join(p.cfg.Dir, name))
		}
		return err
	}))
	return p
}

// reset puts the sound files back. The cluster is idle, so the node has signed nothing since.
func (p *victim) reset() {
	entries, err := os.ReadDir(p.cfg.Dir)
	p.must(err)
	for _, e := range entries {
		if e.Name() != "reserve" {
			p.must(os.RemoveAll(filepath.Join(p.cfg.Dir, e.Name())))
		}
	}
	for name, text := range p.sound {
		path := filepath.Join(p.cfg.Dir, name)
		p.must(errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, bytes.TrimRight(text, "\x00"), 0o600), os.Truncate(path, int64(len(text)))))
	}
}

// examine starts the node, and compares its answers with the right ones until it gives all.
func (p *victim) examine(change string) (outcome string) {
	n, err := node.Start(p.ctx, p.cfg)
	if err != nil {
		r, ok := machine.IsRefusal(err)
		if !ok || r.Fix == "" {
			p.Errorf("%s: got %v, want a refusal with advice", change, err)
			return "failed"
		}
		return "refused as " + r.Code
	}
	defer func() { p.must(n.Close()) }()
	p.await("all answers after the change of "+change, func() bool {
		ready := p.status(n).Ready
		got := p.answers(n, p.asked)
		for name, answer := range got {
			if answer != p.want[name] {
				p.Fatalf("%s: %s is\n%s\nwant\n%s", change, name, answer, p.want[name])
			}
		}
		return len(got) == len(p.want) && (ready || len(p.files(p.cfg.Dir, "raft-*/damaged")) > 0)
	})
	switch tokens := n.Tokens().List(); {
	case len(tokens) == 0:
		return "token left out"
	case fmt.Sprint(tokens) != p.tokens:
		p.Errorf("%s: got the tokens %v, want %v", change, tokens, p.tokens)
	case len(p.files(p.cfg.Dir, "state.damaged.db")) > 0:
		return "state repaired"
	case len(p.files(p.cfg.Dir, "raft-*/damaged")) > 0:
		return "out of Raft"
	}
	return "served"
}

// Each change goes to one byte of a random file, in a block that is in use. The
// databases get half of them.
func TestNoChangedByteOfAStoppedNodeLeadsToAWrongAnswer(t *testing.T) {
	p, random := newVictim(t), rand.New(rand.NewPCG(uint64(testmode.Seed(t)), 1))
	var kinds [2][]string
	for _, name := range slices.Sorted(maps.Keys(p.sound)) {
		switch {
		case len(bytes.Trim(p.sound[name], "\x00")) == 0: // only written bytes are changed, and a new Raft group's log has none
		case strings.HasSuffix(name, ".db"):
			kinds[0] = append(kinds[0], name)
		default:
			kinds[1] = append(kinds[1], name)
		}
	}
	counts := map[string]int{}
	changes := testmode.Scaled(6, 100)
	for i := range changes {
		name := kinds[i%2][random.IntN(len(kinds[i%2]))]
		text, at := p.sound[name], -1
		for at < 0 || len(bytes.Trim(text[at&^63:min(at&^63+64, len(text))], "\x00")) == 0 {
			at = random.IntN(len(text))
		}
		p.reset()
		to := text[at] ^ byte(1+random.IntN(255))
		if random.IntN(2) == 0 { // one bit leaves text readable more often
			to = text[at] ^ 1<<random.IntN(8)
		}
		p.overwrite(filepath.Join(p.cfg.Dir, name), at, to)
		ctx, cancel := context.WithTimeout(t.Context(), patience) // for each change
		p.ctx = ctx
		counts[name+": "+p.examine(fmt.Sprintf("byte %d of %s to %d", at, name, to))]++
		cancel()
	}
	for _, outcome := range slices.Sorted(maps.Keys(counts)) {
		t.Log(counts[outcome], outcome)
	}
}
