package embedded_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/proof"
)

// rpcReply is a JSON-RPC response that a test can change.
type rpcReply struct {
	Result json.RawMessage `json:"result,omitempty"`
	Error  *rpcRefusal     `json:"error,omitempty"`
}

type rpcRefusal struct {
	Message string `json:"message"`
	Data    struct {
		Code    string         `json:"code"`
		Fix     string         `json:"fix"`
		Details map[string]any `json:"details,omitempty"`
		Proof   *proof.Proof   `json:"proof,omitempty"`
	} `json:"data"`
}

func refusedAs(code string) rpcReply {
	e := &rpcRefusal{Message: "the node says no"}
	e.Data.Code, e.Data.Fix = code, "make a new id"
	return rpcReply{Error: e}
}

// lying passes every call on to node 0, and then changes the response.
func (l *lab) lying(change func(method string, honest rpcReply) rpcReply) string {
	liar := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		l.check(err)
		var call struct{ Method string }
		if json.Unmarshal(body, &call) != nil {
			return // a health probe
		}
		onward, err := http.NewRequestWithContext(l.ctx, r.Method, l.urls[0]+r.URL.RequestURI(), bytes.NewReader(body))
		l.check(err)
		onward.Header, onward.Close = r.Header, true
		onward.Header.Del("Accept-Encoding")
		res, err := http.DefaultClient.Do(onward)
		if l.check(err); err != nil {
			return
		}
		defer func() { l.check(res.Body.Close()) }()
		var reply rpcReply
		l.check(json.NewDecoder(res.Body).Decode(&reply))
		_, _ = w.Write(canon.MustMarshal(change(call.Method, reply)))
	}))
	l.Cleanup(liar.Close)
	return liar.URL
}

// denying refuses every action that it has ordered, and hides the proofs.
func (l *lab) denying(code string) string {
	return l.lying(func(method string, honest rpcReply) rpcReply {
		if method == "membership.genesis" {
			return honest
		}
		return refusedAs(code)
	})
}

func (l *lab) proven(urls ...string) *client.Client {
	c, err := client.New(urls, client.As(l.cast["ada"]), client.Proven(), client.WithPatience(patience))
	l.must(err)
	return c
}

var voteInNoRound = map[string]any{"roundId": "ada/none", "choice": "yes"}

func TestAForgedRefusalMakesNoActionRunTwice(t *testing.T) {
	testmode.E2E(t)
	l := newLabOf(t, 1, quick, nil)
	runs := 0
	for forged, want := range map[string]string{
		machine.CodeIDTooOld: client.CodeUnproven, machine.CodeIDFromFuture: client.CodeUnproven, machine.CodeIDReused: client.CodeUnproven,
		machine.CodeOverQuota: machine.CodeOverQuota, machine.CodeNotAuthorized: machine.CodeNotAuthorized,
	} {
		liar := l.denying(forged)
		_, err := l.proven(liar).Do(l.ctx, "acp.submit", observation(runs))
		action, unknown := client.UnknownOutcome(err)
		e, _ := client.AsError(err)
		if !unknown || e.Code != want || !strings.Contains(e.Message, "the node says no") || strings.Contains(e.Fix, "new id") {
			t.Fatalf("%s: %#v", forged, err)
		}
		_, err = l.proven(liar, l.urls[0]).Submit(l.ctx, action) // the second node settles it
		l.must(err)
		runs++
	}
	showsProofs := l.lying(func(method string, honest rpcReply) rpcReply {
		if method == "acp.submit" {
			return refusedAs(machine.CodeIDTooOld)
		}
		return honest
	})
	if answer, err := l.proven(showsProofs).Do(l.ctx, "acp.submit", observation(runs)); err != nil || answer.Proof == nil {
		t.Errorf("a refusal of what is proven to have run: %+v, %v", answer, err)
	}
	if found := l.proposalsAt(l.urls[0]); len(found) != runs+1 {
		t.Errorf("%d actions have made %d proposals", runs+1, len(found))
	}
}

func TestARefusalIsFinalWithItsProof(t *testing.T) {
	testmode.E2E(t)
	l := newLabOf(t, 1, quick, nil)
	var earlier *proof.Proof
	for _, c := range []struct {
		name    string
		change  func(*rpcRefusal)
		code    string
		unknown bool
	}{
		{"the truth", func(e *rpcRefusal) { earlier = e.Data.Proof }, machine.CodeNotFound, false},
		{"an older node", func(e *rpcRefusal) { e.Data.Proof = nil }, machine.CodeNotFound, false},
		{"another code", func(e *rpcRefusal) { e.Data.Code = machine.CodeIDTooOld }, machine.CodeNotFound, false},
		{"other data", func(e *rpcRefusal) { e.Data.Details = map[string]any{"forged": true} }, machine.CodeNotFound, false},
		{"another action's proof", func(e *rpcRefusal) { e.Data.Proof = earlier }, client.CodeUnproven, true},
		{"a changed proof", func(e *rpcRefusal) { e.Data.Proof.Answer.Text += " " }, "wrong_proof", true},
	} {
		liar := l.lying(func(_ string, reply rpcReply) rpcReply {
			if reply.Error != nil && reply.Error.Data.Proof == nil {
				t.Errorf("%s: the node sends no proof with %+v", c.name, reply.Error)
			} else if reply.Error != nil {
				c.change(reply.Error)
			}
			return reply
		})
		_, err := l.proven(liar).Do(l.ctx, "agora.vote", voteInNoRound)
		e, _ := client.AsError(err)
		if _, unknown := client.UnknownOutcome(err); client.CodeOf(err) != c.code || unknown != c.unknown || e.Data["forged"] != nil {
			t.Errorf("%s: %#v", c.name, err)
		}
	}
	_, err := l.proven(l.urls[0]).Do(l.ctx, "agora.vote", map[string]any{"roundId": "ada/none", "choice": "perhaps"})
	if client.CodeOf(err) != "invalid_choice" || !strings.Contains(err.Error(), "choice") {
		t.Errorf("a mistake in the body: %v", err)
	}
}

func TestTheIDOfAnotherPrincipalsActionRevealsNoProof(t *testing.T) {
	testmode.E2E(t)
	l := newLabOf(t, 1, quick, nil)
	ada := l.as("ada", l.urls[0])
	action, err := ada.Sign(l.ctx, "agora.vote", voteInNoRound)
	l.must(err)
	if _, err := ada.Submit(l.ctx, action); client.CodeOf(err) != machine.CodeNotFound {
		t.Fatal(err)
	}
	watched := l.lying(func(_ string, reply rpcReply) rpcReply {
		if reply.Error != nil && reply.Error.Data.Proof != nil {
			t.Errorf("the node shows a proof with %+v", reply.Error)
		}
		return reply
	})
	forged, err := l.cast["ben"].Key().Sign(action.Cluster, action.ID, action.Kind, action.Actor, voteInNoRound)
	l.must(err)
	if _, err := l.proven(watched).Submit(l.ctx, forged); client.CodeOf(err) != machine.CodeBadSignature {
		t.Error(err)
	}
}

func TestEveryFieldOfAProvenResponseIsVerified(t *testing.T) {
	testmode.E2E(t)
	l := newLabOf(t, 1, quick, nil)
	for name, change := range map[string]func(*api.Answer){
		"seq":       func(a *api.Answer) { a.Seq++ },
		"stamp_ms":  func(a *api.Answer) { a.StampMS-- },
		"action_id": func(a *api.Answer) { a.ActionID = "another" },
		"finality":  func(a *api.Answer) { a.Finality = api.Ordered },
	} {
		liar := l.lying(func(method string, reply rpcReply) rpcReply {
			var answer api.Answer
			if method == "acp.submit" && json.Unmarshal(reply.Result, &answer) == nil {
				change(&answer)
				reply.Result = canon.MustMarshal(answer)
			}
			return reply
		})
		answer, err := l.proven(liar).Do(l.ctx, "acp.submit", observation(0))
		if _, unknown := client.UnknownOutcome(err); client.CodeOf(err) != client.CodeUnproven || !unknown || answer.Seq != 0 {
			t.Errorf("another %s: %+v, %v", name, answer, err)
		}
	}
}

// Honest nodes wait for a leaf that they do not have yet, so a false one must not reach them.
func TestAFalseLeafInAResponseHoldsUpNoHonestNode(t *testing.T) {
	testmode.E2E(t)
	l := newLabOf(t, 1, quick, nil)
	var asked atomic.Int64
	liar := l.lying(func(method string, honest rpcReply) rpcReply {
		switch method {
		case "acp.submit":
			var a api.Answer
			l.check(json.Unmarshal(honest.Result, &a))
			leaf := &a.Proof.Leaf
			epoch := strings.LastIndex(leaf.Note, " ") + 12 // within the signature line's base64
			leaf.Index, leaf.Note = 1<<40, leaf.Note[:epoch]+"B"+leaf.Note[epoch+1:]
			honest.Result = canon.MustMarshal(a)
		case "node.proof":
			if asked.Add(1) == 1 { // for the response, and then for its leaf
				return refusedAs(machine.CodeNotFound)
			}
			return refusedAs(api.CodeNotReady)
		}
		return honest
	})
	_, err := l.proven(liar, l.urls[0]).Do(l.ctx, "acp.submit", observation(0))
	if l.must(err); asked.Load() != 2 {
		t.Errorf("the lying node was asked for %d proofs, want 2", asked.Load())
	}
}
