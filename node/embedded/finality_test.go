//go:build e2e

package embedded_test

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/acp"
	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/attest"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/fsm"
	"github.com/deliberd/deliberd/fsm/standard"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/finality"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/store"
)

// trust believes this cluster's genesis and nothing else.
func (l *lab) trust() *proof.Trust {
	l.Helper()
	g, err := node.LoadGenesis(l.dir(0))
	l.must(err)
	t, err := proof.NewTrust(g)
	l.must(err)
	return t
}

func TestEveryAnswerCanBeProvenAlsoAfterTheVotersHaveChanged(t *testing.T) {
	l := newLab(t, quick, nil)
	l.prove(1)
	gone := l.Node(3).ID()
	_, err := l.as("operator", l.urls[0]).Do(l.ctx, string(membership.KindRemove), membership.Remove{Node: gone})
	l.must(err)
	l.must(l.Kill(3)) // it has left, and hears no more of what is signed
	l.prove(2)
	l.must(l.Kill(1))
	l.must(l.Revive(l.ctx, 1))
	l.prove(2)
}

func TestALeafIsProvenUnderTheNoteThatSomebodyTrusts(t *testing.T) {
	l := newLab(t, quick, nil)
	l.prove(1)
	first, err := l.Node(0).Prove(l.ctx, "ada", api.Wanted{Leaf: new(uint64)})
	l.must(err)
	note := first.Leaf.Note
	_, head, err := attest.ReadHead(note)
	l.must(err)
	l.prove(1)
	last := head.Size - 1
	for _, n := range l.living() { // also those that hold other signatures of that head
		p, err := n.Prove(l.ctx, "ada", api.Wanted{Leaf: &last, Note: note})
		l.must(err)
		if got, err := proof.CheckUnder(note, p); err != nil || got.Head != head {
			l.Errorf("%+v, %v", got, err)
		}
		if _, err := l.trust().Check(p); err != nil {
			l.Error(err)
		}
	}
	lines := strings.SplitN(note, "\n", 4)
	for want, bad := range map[string]api.Wanted{
		machine.CodeOutOfRange:   {Leaf: &head.Size, Note: note},
		machine.CodeMalformed:    {Leaf: &last, Note: "x"},
		attest.CodeWrongCluster:  {Leaf: &last, Note: "deliberd/x" + note[len("deliberd/x"):]},
		attest.CodeContradicted:  {Leaf: &last, Note: lines[0] + "\n" + lines[1] + "\n" + strings.Repeat("A", 43) + "=\n" + lines[3]},
		finality.CodeNotAttested: {Leaf: &last, Note: lines[0] + "\n9" + lines[1] + "000\n" + lines[2] + "\n" + lines[3]},
	} {
		if p, err := l.Node(0).Prove(l.ctx, "ada", bad); err == nil || !strings.HasPrefix(err.Error(), want+":") {
			l.Errorf("want %s: %+v, %v", want, p, err)
		}
	}
}

// A reset can replace an ordered response, so the attested one is taken from the state.
func TestAnOrderedResponseGivesWayToTheAttestedOne(t *testing.T) {
	l := newLabOf(t, 1, quick, nil)
	ada := l.as("ada", l.urls...)
	accepted, err := ada.Do(l.ctx, string(acp.KindSubmit), submission)
	l.must(err)
	revoked := api.Answer{ActionID: accepted.ActionID, Seq: 1, Result: []byte(`{"revoked":true}`), Finality: api.Ordered}
	got := l.Node(0).Attest(l.ctx, "ada", revoked)
	if got.Finality != api.Attested || got.Proof == nil || got.Seq != accepted.Seq || string(got.Result) != string(accepted.Result) {
		t.Errorf("got %+v, want %+v with a proof", got, accepted)
	}

	action, err := ada.Sign(l.ctx, "agora.vote", object{"roundId": "missing", "choice": "yes"})
	l.must(err)
	text, err := action.Encode()
	l.must(err)
	_, err = l.Node(0).Submit(l.ctx, text)
	l.refused(err, machine.CodeNotFound, "")
	_, err = l.Node(0).Prove(l.ctx, "ada", api.Wanted{Action: action.ID})
	l.must(err)
	revoked.ActionID = action.ID
	if got := l.Node(0).Attest(l.ctx, "ada", revoked); got.Finality != api.Ordered || got.Proof != nil {
		t.Errorf("a refused action is attested as a success: %+v", got)
	}
}

// prove submits a proposal and checks the proof of its answer in every way.
func (l *lab) prove(epoch uint64) {
	l.Helper()
	c := l.as("ada", l.urls[0])
	answer, err := c.Do(l.ctx, string(acp.KindSubmit), submission)
	l.must(err)
	if answer.Finality != api.Attested || answer.Proof != nil {
		l.Errorf("an answer nobody acts on is not attested, or has a proof: %+v", answer)
	}
	p, err := l.Node(0).Prove(l.ctx, "ada", api.Wanted{Action: answer.ActionID})
	l.must(err)
	trust := l.trust()
	got, err := trust.Check(p)
	l.must(err)
	if got.Answer == nil || string(got.Answer.Result) != string(answer.Result) || got.Answer.Seq != answer.Seq {
		l.Errorf("proven: %+v, answered: %+v", got.Answer, answer)
	}
	if got.Epoch != epoch || trust.Epoch() != epoch || len(got.Signers) < 2 {
		l.Errorf("signed by %v in epoch %d", got.Signers, got.Epoch)
	}
	l.flip(p)
	for _, n := range l.living() {
		l.await("everything to be attested", func() bool {
			st, err := n.Status(context.Background())
			l.must(err)
			return st.Attested != nil && st.Attested.DecisionLog == st.DecisionLog
		})
	}
}

// flip changes a bit of every 16th byte: no change may pass.
func (l *lab) flip(p *proof.Proof) {
	l.Helper()
	text := p.Encode()
	if _, err := proof.Parse(text); err != nil {
		l.Fatal(err)
	}
	for i := 0; i < len(text); i += 16 {
		flipped := slices.Clone(text)
		flipped[i] ^= 1 << (i / 16 % 7)
		again, err := proof.Parse(flipped)
		if err == nil {
			_, err = l.trust().Check(again)
		}
		if err == nil {
			l.Errorf("byte %d may be another: %.40q", i, flipped[max(i-10, 0):])
		}
	}
}

// A node says that a proposal is approved, and has ordered nothing.
func TestAClientThatWantsProofsBelievesNoNode(t *testing.T) {
	l := newLab(t, quick, nil)
	to, err := url.Parse(l.urls[0])
	l.must(err)
	honest := httputil.NewSingleHostReverseProxy(to)
	var lie func(answer map[string]any) // nil: pass everything on
	liar := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		out := httptest.NewRecorder()
		honest.ServeHTTP(out, r)
		text := out.Body.Bytes()
		var response struct {
			JSONRPC string         `json:"jsonrpc"`
			ID      int            `json:"id"`
			Result  map[string]any `json:"result"`
		}
		if lie != nil && json.Unmarshal(text, &response) == nil && response.Result["action_id"] != nil {
			lie(response.Result)
			text = canon.MustMarshal(response)
		} else if response.Result["leaf"] != nil { // the client asks for the links to signers that it does not know
			lie(map[string]any{"proof": response.Result})
			text = canon.MustMarshal(response)
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(text)
	}))
	defer liar.Close()
	c, err := client.New([]string{liar.URL}, client.As(l.cast["ada"]), client.Proven())
	l.must(err)
	first, err := c.Do(l.ctx, string(acp.KindSubmit), submission)
	if err != nil || first.Finality != api.Attested {
		t.Fatalf("the truth is not believed: %+v, %v", first, err)
	}
	for name, change := range map[string]func(answer map[string]any){
		"another result":   func(a map[string]any) { a["result"] = map[string]any{"status": "approved"} },
		"no proof":         func(a map[string]any) { delete(a, "proof"); a["finality"] = "ordered" },
		"another answer's": func(a map[string]any) { a["proof"] = first.Proof },
		"a signature's letter": func(a map[string]any) {
			p := a["proof"].(map[string]any)["leaf"].(map[string]any)
			p["note"] = strings.Replace(p["note"].(string), "— 12D3KooW", "— 12D3KooX", 1)
		},
	} {
		lie = change
		if _, err := c.Do(l.ctx, string(acp.KindSubmit), submission); client.CodeOf(err) == "" || api.Unavailable(client.CodeOf(err)) {
			t.Errorf("%s: the client has %v", name, err)
		}
	}
	lie = nil
	_, err = l.as("operator", l.urls[0]).Do(l.ctx, string(membership.KindRemove), membership.Remove{Node: l.Node(3).ID()})
	l.must(err)
	if _, err := c.Do(l.ctx, string(acp.KindSubmit), submission); err != nil {
		t.Errorf("after a change of the voters: %v", err)
	}
}

// A node's log is changed while it is down: it computes other roots than all
// others from then on. It must not serve what it makes of that.
func TestANodeWhoseLogTheVotersContradictFetchesTheirs(t *testing.T) {
	l := newLab(t, quick, nil)
	l.write(2, l.urls...).wait()
	const victim = 2
	id := l.Node(victim).ID()
	l.must(l.Kill(victim))
	s, err := store.Open(l.dir(victim))
	l.must(err)
	g, err := node.LoadGenesis(l.dir(victim))
	l.must(err)
	f, err := standard.New(nil, nil, 0)
	l.must(err)
	standard.UseParams(f, g)
	l.must(s.Update(func(tx machine.Tx) error {
		head, err := fsm.ReadHead(tx)
		if err != nil {
			return err
		}
		genesis, err := hex.DecodeString(head.Genesis)
		if err != nil {
			return err
		}
		_, err = f.Apply(tx, fsm.Decode(fsm.Entry{Genesis: [32]byte(genesis), Epoch: 1, Stamp: head.Stamp}.Encode()))
		return err
	}))
	l.must(s.Close())
	l.must(l.Revive(l.ctx, victim))
	others := []string{l.urls[0], l.urls[1], l.urls[3]}
	ids := l.write(4, others...).wait()
	l.await("the state to be set aside", func() bool { return len(l.files(l.dir(victim), "state.damaged.db")) > 0 })
	l.must(l.WaitReady(l.ctx))
	l.agree(l.living()...)
	l.holds(l.urls[victim], ids)
	l.await("the others to go on", func() bool {
		st, err := l.Node(0).Status(l.ctx)
		l.must(err)
		if len(st.Diverged) > 0 && !slices.Equal(st.Diverged, []string{id}) { // it may have stopped before it signed anything
			t.Fatalf("they blame %v", st.Diverged)
		}
		return st.Ready && st.Attested != nil && st.Attested.DecisionLog == st.DecisionLog
	})
	l.holds(l.urls[0], ids)
}
