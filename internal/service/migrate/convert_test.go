package migrate

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/machine/machinetest"
	"github.com/deliberd/deliberd/registry"
)

// Package releases compares what the first release answered with today's answers. These
// tests cover what that release did not store.

// converted is the staged state of the first node of a frozen cluster.
type converted struct {
	*releases.Record
	t     *testing.T
	state machine.Tx
	f     *fsm.FSM
	hash  string
}

func convertFixture(t *testing.T, batch int) *converted {
	t.Helper()
	cfg := unpack(t, releases.FourClean)[0]
	m := &migration{Config: cfg, ctx: t.Context(), staged: filepath.Join(cfg.Dir, stagingDir, newDir), batch: batch}
	must(t, m.stage())
	db, err := bbolt.Open(filepath.Join(m.staged, stateFile), 0, readOnly)
	must(t, err)
	tx, err := db.Begin(false)
	must(t, err)
	t.Cleanup(func() { _, _ = tx.Rollback(), db.Close() })
	c := &converted{t: t, state: bucket{tx.Bucket(stateBucket)}, hash: m.own.State}
	c.Record, err = releases.ReadRecord(filepath.Join(cfg.Dir, "..", ".."))
	must(t, err)
	c.f, err = standard.New(nil, nil, 0)
	must(t, err)
	return c
}

func query[P, R any](c *converted, q machine.QueryOf[P, R], params P) (result R) {
	c.t.Helper()
	text, err := c.f.Query(c.state, string(q), "operator", canon.MustMarshal(params))
	must(c.t, err)
	must(c.t, json.Unmarshal(text, &result))
	return result
}

func (c *converted) equal(what string, got, want any) {
	c.t.Helper()
	if !reflect.DeepEqual(got, want) {
		c.t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func (c *converted) round(name string) deliberatic.View {
	return query(c, deliberatic.QueryGet, deliberatic.RoundParams{Round: c.Finished["deliberatic/"+name] + c.Open["deliberatic/"+name]})
}

func TestTheResultDoesNotDependOnTheSizeOfTransactions(t *testing.T) {
	t.Parallel()
	if whole, small := convertFixture(t, 0), convertFixture(t, 2000); small.hash != whole.hash || whole.hash == "" {
		t.Errorf("got state %q in small transactions, want %q", small.hash, whole.hash)
	}
}

func TestTheFirstEntryLogsTheConvertedStateAndIsSnapshotted(t *testing.T) {
	t.Parallel()
	c := convertFixture(t, 0)
	state := standard.NewMemory()
	must(t, copyAll(c.state, state, ""))
	head, err := fsm.ReadHead(state)
	must(t, err)
	entry := fsm.Entry{Stamp: head.Stamp}
	_, err = hex.Decode(entry.Genesis[:], []byte(head.Genesis))
	must(t, err)
	for _, want := range []string{`{"converted_sha256":"` + c.hash + `","version":2}`, ""} {
		at, due, err := c.f.Next(state)
		must(t, err)
		out, err := c.f.Apply(state, fsm.Decode(entry.Encode()))
		must(t, err)
		got := ""
		for _, r := range out.Records[1:] {
			got += string(r.Data)
		}
		if first := want != ""; got != want || out.Dump != first || (due && at == 0) != first {
			t.Errorf("got the events %q, a snapshot: %v, due at %d; want %q, and the first entry at once with a snapshot", got, out.Dump, at, want)
		}
	}
}

func TestAReviewerFindsTheirRound(t *testing.T) {
	t.Parallel()
	h, id := roundHistory{standard.NewMemory()}, strings.Repeat("0", idSize)
	for key, record := range map[string]any{"d": deliberatic.Round{ID: id}, "s": deliberatic.State{}, "v": deliberatic.Verdict{Round: id, Reviewer: "kim"}} {
		must(t, machine.Save(h.tx, key+id, record))
	}
	must(t, h.replay(fsm.Record{Type: deliberatic.DecidedEvent, Subject: id}))
	if n, err := machine.Count(h.tx, "eakim\x00", 2); n != 1 || err != nil {
		t.Errorf("got %d index entries, %v; want 1", n, err)
	}
}

func TestRebuiltHistoriesLeadToTheStoredRatings(t *testing.T) {
	t.Parallel()
	c := convertFixture(t, 0)
	reasons := map[deliberatic.ChangeReason]bool{}
	for _, domain := range []string{"", "ops.storage", "ops.backup"} {
		leaders := query(c, deliberatic.QueryLeaders, deliberatic.LeadersParams{Domain: domain}).Agents
		if len(leaders) < 2 || !slices.IsSortedFunc(leaders, func(a, b deliberatic.Reputation) int { return int(b.RatingMicro - a.RatingMicro) }) {
			t.Errorf("the leaders of %q are %+v, want at least two, the best first", domain, leaders)
		}
		for _, l := range leaders {
			history := query(c, deliberatic.QueryHistory, deliberatic.HistoryParams{Agent: l.Agent, Domain: domain}).Changes
			replayed, err := deliberatic.Replay(history)
			must(t, err)
			stored, err := load[deliberatic.Rating](scopeOf(c.state, deliberatic.Name), ratingKey(l.Agent, domain))
			must(t, err)
			c.equal(l.Agent+" in "+domain, replayed, *stored)
			for _, change := range history {
				reasons[change.Reason] = true
			}
		}
	}
	c.equal("reasons", reasons, map[deliberatic.ChangeReason]bool{"won": true, "supported": true, "rejected": true, "right": true, "wrong": true, "vindicated": true})
}

func TestOldRoundsHavePhasesDissentsAndIndexes(t *testing.T) {
	t.Parallel()
	c := convertFixture(t, 0)
	for name, want := range map[string]string{
		"fast": "collecting fast verdict", "conflict": "collecting prepare frozen verdict", "refused": "collecting fast no_verdict",
		"collecting": "collecting", "preparing": "collecting prepare", "review": "collecting fast review",
	} {
		var phases []string
		state := c.round(name).State
		for _, p := range state.Phases {
			phases = append(phases, string(p.Phase))
		}
		c.equal("phases of "+name, strings.Join(phases, " "), want)
		c.equal("the ending entry of "+name+" is known", state.Ended > 0, state.Phase.Ended())
	}

	status := map[string]deliberatic.DissentStatus{}
	for _, d := range query(c, deliberatic.QueryDissents, deliberatic.DissentsParams{Agent: "ben"}).Dissents {
		status[d.Round] = d.Status
	}
	wrong, right := c.round("conflict"), c.round("vindicated")
	c.equal("ben's dissents", status, map[string]deliberatic.DissentStatus{
		c.Finished["deliberatic/fast"]: "open", c.Finished["deliberatic/conflict-early"]: "open", wrong.Round.ID: "refuted", right.Round.ID: "vindicated",
	})
	learned := wrong.State.Learned
	c.equal("what was learned", fmt.Sprint(len(learned.Results), len(learned.Told), learned.Refuted, learned.Calibrated, string(learned.Answer)), `2 1 [ben] [ada ben]"north"`)
	c.equal("who was vindicated", right.State.Learned.Vindicated, []string{"ben"})

	for want, params := range map[int][]deliberatic.SearchParams{
		5: {{}, {Agent: "dee"}},
		1: {{Domain: "ops.backup"}, {Vindicated: true}, {Vindicated: true, Agent: "ben"}},
		0: {{Agent: "kim"}},
	} {
		for _, p := range params {
			c.equal(fmt.Sprintf("rounds found by %+v", p), len(query(c, deliberatic.QuerySearch, p).Rounds), want)
		}
	}
}

// bench runs one machine on a copy of its converted keys, at the time of the freeze.
func (c *converted) bench(m machine.Machine) *machinetest.Bench {
	b := machinetest.New(c.t, m)
	b.Now = machine.Stamp(c.FrozenMS)
	b.Add(machine.Agent, "ada", "ben", "cyd", "dee", "eve")
	must(c.t, copyAll(scopeOf(c.state, m.Name()), b.Tx, ""))
	return b
}

func TestAnOldArgumentCannotBeRepeated(t *testing.T) {
	t.Parallel()
	c := convertFixture(t, 0)
	round := c.round("collecting")
	challenge := round.Arguments[slices.IndexFunc(round.Arguments, func(a deliberatic.ArgumentRecord) bool { return a.Kind == deliberatic.ChallengeKind })]
	c.bench(deliberatic.New()).Refused(deliberatic.CodeAlreadyArgued, challenge.Author, deliberatic.KindChallenge,
		map[string]any{"round": round.Round.ID, "target": challenge.Target, "text": "again"})
}

func TestAFrozenRoundStillWaitsForItsCertificate(t *testing.T) {
	t.Parallel()
	from, to := standard.NewMemory(), standard.NewMemory()
	want := deliberatic.FrozenRound{Round: strings.Repeat("0", idSize), Freeze: deliberatic.Freeze{Epoch: 3, Seq: 9}}
	must(t, machine.Save(from, "f"+want.Round, want))
	must(t, convertDeliberatic(from, to))
	if got, err := deliberatic.Frozen(to, 3); err != nil || !slices.Equal(got, []deliberatic.FrozenRound{want}) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestProposalsKeepTheirQuorumPolicyAndCanRequireOldRounds(t *testing.T) {
	t.Parallel()
	from, to := standard.NewMemory(), standard.NewMemory()
	for old, want := range map[string]string{
		`{"policy":"weighted","threshold":1.50,"quorum":1}`: `{"quorum":1,"quorum_policy":{"threshold":1.50,"type":"weighted"}}`,
		`{"policy":"unanimous","quorum":3}`:                 `{"quorum":3,"quorum_policy":{"type":"unanimous"}}`,
		`{"quorum":2,"escalation":{"policy":"p"}}`:          `{"quorum":2,"escalation":{"policy":"p"}}`,
	} {
		must(t, from.Put([]byte("p/x"), []byte(old)))
		must(t, convertACP(from, to))
		if got, _ := to.Get([]byte("p/x")); string(got) != want {
			t.Errorf("%s: got %s, want %s", old, got, want)
		}
	}

	c := convertFixture(t, 0)
	b := c.bench(acp.New())
	b.Grant("ada", "ops", "1", "1")
	submitted := b.Must("ada", acp.KindSubmit, map[string]any{"type": "proposal", "domain": "ops", "quorum": 1, "payload": map[string]any{}, "requires": []acp.Requirement{
		{Protocol: acp.Deliberatic, ID: c.Finished["deliberatic/fast"], Answer: json.RawMessage(`"north"`), Opener: "eve"},
		{Protocol: acp.Deliberatic, ID: c.Open["deliberatic/collecting"]},
		{Protocol: acp.Agora, ID: "ada/d0"}, {Protocol: acp.Agora, ID: "ada/d1"},
	}})
	var result acp.Result
	must(t, json.Unmarshal(submitted, &result))
	var view acp.View
	must(t, b.Query(acp.QueryGet, "ada", map[string]string{"proposal_id": result.ProposalID}, &view))
	var progress []acp.Progress
	for _, d := range view.Requires {
		progress = append(progress, d.Progress)
	}
	c.equal("the requirements", progress, []acp.Progress{acp.Met, acp.Open, acp.Met, acp.Open})
}

func TestOperatorsKeysAndOpenDecisionsAreCounted(t *testing.T) {
	t.Parallel()
	c := convertFixture(t, 0)
	principals := scopeOf(c.state, registry.Name)
	operators, err := registry.Operators(principals)
	must(t, err)
	c.equal("operators", operators, 2)

	must(t, fsm.Records(c.state, 0, func(r fsm.Record) (bool, error) {
		if who, kid, ok := registry.Taken(r.Type, r.Data); ok {
			_, seq, err := registry.Registration(principals, kid)
			c.equal("the entry that registered a key of "+who, seq, r.Seq)
			return true, err
		}
		return true, nil
	}))

	var agents, ofOperators int64
	must(t, each(principals, "p/", func(id string, _ []byte) error {
		accounts, err := c.f.Accounts(c.state, id)
		if len(accounts) == 1 {
			ofOperators += accounts[0].Open
		} else if err == nil {
			agents += accounts[0].Open
		}
		return err
	}))
	c.equal("open decisions of agents, and of their operators", []int64{agents, ofOperators}, []int64{int64(len(c.Open)), int64(len(c.Open))})
}
