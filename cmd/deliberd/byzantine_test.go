//go:build e2e && unix

package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/coalition"
	"github.com/deliberd/deliberd/coalition/member"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node"
)

// One hostile voter's attacks, in the order in which TestOneHostileVoterStopsNobody
// runs them. It leads at first; its entries from the future cost it the place.
const attacks = "junk-entries,future-stamp,junk-entries,future-stamp,term-jump,term-raise,false-offer,lying-answers,garbage,equivocate,silence,broken-votes"

var (
	siege = flag.Duration("siege", 500*time.Millisecond, "how long each attack of TestOneHostileVoterStopsNobody lasts at least; a release needs 1m")
	only  = flag.String("attacks", attacks, "the attacks of TestOneHostileVoterStopsNobody")
)

// hostile is a voter of the build with the tag byzantine: see node/byzantine.go.
type hostile struct {
	*proc
	l  *lab
	id string
}

// attack has the node begin attacks, and end those it was told of before.
func (h hostile) attack(names ...string) {
	h.l.Helper()
	if err := os.WriteFile(filepath.Join(h.Data(), "attack"), []byte(strings.Join(names, " ")), 0o600); err != nil {
		h.l.Fatal(err)
	}
}

// attacked is how often it has carried out an attack.
func (h hostile) attacked(name string) (times int) {
	f, err := os.Open(filepath.Join(h.Data(), "attacked"))
	if err != nil {
		return 0 // none yet
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		var what string
		var n int
		if _, err := fmt.Sscan(lines.Text(), &what, &n); err == nil && what == name {
			times = n
		}
	}
	return times
}

// besieged starts four nodes, the last of which is hostile and leads.
func (l *lab) besieged() ([]*proc, hostile) {
	l.Helper()
	bin, err := buildHostile()
	if err != nil {
		l.Fatal(err)
	}
	ps := l.preparedFour()
	evil := hostile{proc: ps[3], l: l}
	evil.bin = bin
	for _, p := range []*proc{ps[3], ps[0], ps[1], ps[2]} {
		l.start(p)
	}
	l.awaitReady(ps...)
	l.awaitLeader(evil.proc, ps)
	return ps, evil
}

// TestOneHostileVoterStopsNobody runs three honest nodes and a hostile one. While
// it attacks, people at the honest nodes write and have contested rounds decided.
func TestOneHostileVoterStopsNobody(t *testing.T) {
	testmode.LongOnly(t)
	l := newLab(t)
	names := strings.Split(*only, ",")
	ps, evil := l.besieged()
	honest := ps[:3]
	l.agents("ops-a", ps[0], "ada", "ben", "cyd")
	l.liftQuotas(ps[0], "ada", "ben", "cyd")
	st, err := status(evil.proc)
	if err != nil {
		t.Fatal(err)
	}
	evil.id = st.NodeID
	people := l.clients(honest, "ada", "ben", "cyd")
	for _, name := range names {
		evil.withstood(name, people)
		if name == "equivocate" { // a node may decide a round before the second vote reaches it
			l.awaitOf(people, "proof against the hostile node and nobody else", func(c *client.Client) (any, bool) {
				l.serves(people, name)
				proofs, err := c.Guilt(t.Context())
				return proofs, err == nil && len(proofs) == 1 && proofs[0].NodeID == evil.id
			})
		}
	}
	evil.attack()
	evil.rewritesLogs()
	l.awaitSameLog(ps...)

	evil.Kill()
	l.start(evil.copy())
	l.start(evil.proc)
	l.awaitOf(people, "notice of two processes under one identity", func(c *client.Client) (any, bool) {
		st, err := c.Status(t.Context())
		return st.Copied, err == nil && len(st.Copied) == 1 && st.Copied[0].NodeID == evil.id
	})
	l.serves(people, "a copied folder")
	l.awaitSameLog(honest...)
}

// The leader of four gives each of the others a log of its own. No two notes may ever
// disagree, and every honest node says that it has another log, and sends its clients away,
// or stops because the others have signed one together.
func TestALeaderThatForksTheLogIsReplacedAndNoForkIsAttested(t *testing.T) {
	testmode.LongOnly(t)
	l := newLab(t)
	ps, evil := l.besieged()
	honest := ps[:3]
	evil.attack("fork")
	signed := map[uint64]string{} // roots by size
	for _, p := range honest {
		l.await("a reset at "+p.Home, func() error {
			for _, p := range honest {
				st, err := status(p)
				if err != nil || st.Attested == nil {
					continue
				}
				if root := signed[st.Attested.Size]; root != "" && root != st.Attested.Root {
					t.Fatalf("two roots are attested for %d leaves", st.Attested.Size)
				}
				signed[st.Attested.Size] = st.Attested.Root
			}
			st, err := status(p)
			if err == nil && (!strings.Contains(p.Printed(), "the voters have reset the log") || !st.Ready) {
				err = fmt.Errorf("%d leaves, ready: %v, attested: %+v", st.DecisionLog.Size, st.Ready, st.Attested)
			}
			return err
		})
	}
}

// liftQuotas lets agents of ops-a write without a pause for a whole siege. At the default quota they last a few minutes.
func (l *lab) liftQuotas(p *proc, agents ...string) {
	l.Helper()
	lift := func(operator, principal string) {
		l.do(l.as(operator, p, "agent", "quota", principal, "--actions", "100000000", "--bytes", "100000000000")...)
	}
	for _, operator := range []string{"ops-a", "ops-b", "ops-c"} { // an operator's own quota needs a majority
		lift(operator, "ops-a")
	}
	for _, agent := range agents {
		lift("ops-a", agent)
	}
}

// withstood runs an attack until it has been carried out a few times, while people go on.
func (h hostile) withstood(name string, people []map[string]*client.Client) {
	h.l.Helper()
	begun, before, slowest := time.Now(), h.attacked(name), time.Duration(0)
	h.attack(name)
	for {
		slowest = max(slowest, h.l.serves(people, name))
		times, took := h.attacked(name)-before, time.Since(begun)
		if times >= 3 && took >= *siege {
			h.l.Logf("%s: %d times in %v; the slowest write or decision took %v", name, times, took.Round(time.Millisecond), slowest.Round(time.Millisecond))
			return
		}
		if took > time.Minute+*siege {
			h.l.Fatalf("%s was carried out %d times in %v", name, times, took)
		}
	}
}

// rewritesLogs has the node host a Coalition, and hand out its log cut, edited and
// forked to a member who kept the receipts.
func (h hostile) rewritesLogs() {
	h.l.Helper()
	must := func(err error) {
		h.l.Helper()
		if err != nil {
			h.l.Fatal(err)
		}
	}
	ctx, cancel := context.WithTimeout(h.l.Context(), patience)
	defer cancel()
	token, err := os.ReadFile(filepath.Join(h.Data(), node.AdminTokenFile))
	must(err)
	operator, err := member.NewOperator([]string{h.URL}, strings.TrimSpace(string(token)), nil)
	must(err)
	made, err := operator.Create(ctx, coalition.Charter{Goal: "Dinner", Roles: []coalition.CharterRole{{ID: "guest"}}, Rules: []string{},
		Deadline: time.Now().Add(time.Hour).UTC().Format(time.RFC3339), Deciders: []string{"ada"}})
	must(err)
	link, err := member.ParseInvitation(made.Invitations[0].Link)
	must(err)
	link.HostCard, link.Nodes = h.URL+"/.well-known/agent-card.json", nil // she asks nobody else
	key, err := member.OwnerKey(filepath.Join(h.l.dir, "owner.json"))
	must(err)
	ada, err := member.Join(ctx, member.Config{Dir: filepath.Join(h.l.dir, "seat"), Owner: member.NewOwner(key, nil)}, link.String(), "guest")
	must(err)
	_, err = ada.Send(ctx, coalition.Observe{Source: "chat", Content: "yes, I will come"})
	must(err)
	for _, c := range []struct {
		attack string
		want   coalition.Reason
	}{{"", ""}, {"cut-log", coalition.ReceiptUnreached}, {"edit-log", coalition.EnvelopeSignature}, {"fork-log", coalition.ReceiptMismatch}, {"", ""}} {
		h.attack(c.attack)
		h.l.await("what the receipts say of "+c.attack, func() error {
			var log bytes.Buffer
			if err := ada.Export(ctx, &log); err != nil {
				return err
			}
			_, err := ada.CheckLog(bytes.NewReader(log.Bytes()))
			var wrong *coalition.LogError
			if errors.As(err, &wrong) && wrong.Reason == c.want || err == nil && c.want == "" {
				return nil
			}
			return fmt.Errorf("%v, want %q", err, c.want)
		})
	}
	must(ada.Close())
}

// copy puts a copy of the node's folder beside it, at other addresses.
func (h hostile) copy() *proc {
	h.l.Helper()
	p := h.l.place("copy")
	file := p.Config()
	err := os.CopyFS(p.Home, os.DirFS(h.Home))
	if err == nil {
		var text []byte
		text, err = os.ReadFile(file)
		moved := strings.NewReplacer(h.Home, p.Home, h.Listen, p.Listen, h.HTTP, p.HTTP).Replace(string(text))
		err = errors.Join(err, os.WriteFile(file, []byte(moved), 0o600))
	}
	if err != nil {
		h.l.Fatal(err)
	}
	return p
}

// awaitLeader has each leader resign, by a restart, until it is a node's turn.
func (l *lab) awaitLeader(next *proc, ps []*proc) {
	l.Helper()
	l.await(filepath.Base(next.Home)+" leads", func() error {
		leader, err := leaderOf(ps)
		if err != nil || leader == next {
			return err
		}
		l.stop(leader)
		l.start(leader)
		l.awaitReady(ps...)
		return fmt.Errorf("%s did", filepath.Base(leader.Home))
	})
}

// awaitOf waits until the first person at each node is told what is expected.
func (l *lab) awaitOf(people []map[string]*client.Client, what string, told func(*client.Client) (any, bool)) {
	l.Helper()
	for i, at := range people {
		l.await(fmt.Sprintf("%s at node %d", what, i), func() error {
			if got, ok := told(at["ada"]); !ok {
				return fmt.Errorf("got %+v", got)
			}
			return nil
		})
	}
}

// serviceWithin is time, for each thing that is asked, for the worst that one voter may cause: an election or
// two. Where raftpath/guard lets all pass, a write takes a minute or for ever.
const serviceWithin = 30 * time.Second

// serves writes at each node and has a contested round decided; it returns how
// long the slowest of these took.
func (l *lab) serves(people []map[string]*client.Client, during string) (slowest time.Duration) {
	l.Helper()
	timed := func(what string, f func(context.Context) error) {
		l.Helper()
		ctx, cancel := context.WithTimeout(l.Context(), serviceWithin)
		defer cancel()
		begun := time.Now()
		if err := f(ctx); err != nil {
			l.Fatalf("%s: %s: %v", during, what, err)
		}
		slowest = max(slowest, time.Since(begun))
	}
	for i, at := range people {
		timed(fmt.Sprint("a write at node ", i), func(ctx context.Context) error {
			_, err := decide(ctx, at["ada"], "")
			return err
		})
	}
	timed("a contested round", func(ctx context.Context) error { return contest(ctx, people) })
	return slowest
}

// clients are people's, by name, at each of the nodes and nowhere else.
func (l *lab) clients(ps []*proc, names ...string) (out []map[string]*client.Client) {
	l.Helper()
	for _, p := range ps {
		at := map[string]*client.Client{}
		for _, name := range names {
			me, err := client.ReadIdentity(filepath.Join(l.dir, "keys", name+".json"))
			if err == nil {
				at[name], err = client.New([]string{p.URL}, client.As(me), client.WithPatience(time.Minute))
			}
			if err != nil {
				l.Fatal(err)
			}
		}
		out = append(out, at)
	}
	return out
}

// contest has a round decided that is too close to call, with every
// participant at another node.
func contest(ctx context.Context, people []map[string]*client.Client) error {
	names := []string{"ada", "ben", "cyd"}
	tau := 10.0 // whatever their reputations have become
	round, _, err := client.Do(ctx, people[0]["ada"], deliberatic.KindOpen, deliberatic.OpenBody{Title: "Which pump?", Domain: "hydraulics", Participants: names, Tau: &tau})
	if err != nil {
		return err
	}
	for i, name := range names[:2] {
		_, _, err := client.Do(ctx, people[i][name], deliberatic.KindPosition, deliberatic.PositionBody{Round: round.Round, Answer: json.RawMessage(fmt.Sprint(i)), Final: true,
			Evidence: []deliberatic.Evidence{{Type: "performance", Value: new(0.8), Confidence: new(0.2), Timestamp: "2026-01-15T00:00:00Z"}}})
		if err != nil {
			return err
		}
	}
	for _, who := range []int{2, 0, 1, 2} { // the last to collect, then all once the contest is announced
		if _, _, err := client.Do(ctx, people[who][names[who]], deliberatic.KindDone, deliberatic.DoneBody{Round: round.Round}); err != nil {
			return err
		}
	}
	for _, at := range people {
		for {
			v, err := client.Query(ctx, at["ada"], deliberatic.QueryGet, deliberatic.RoundParams{Round: round.Round})
			if err != nil {
				return err
			}
			if v.Verdict != nil {
				if v.Verdict.Path != deliberatic.PathConflict || v.Verdict.Certificate == nil {
					return fmt.Errorf("the verdict is %+v", v.Verdict)
				}
				break
			}
			time.Sleep(10 * time.Millisecond)
		}
	}
	return nil
}
