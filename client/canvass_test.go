package client

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/internal/base/sign"
	"github.com/deliberd/deliberd/internal/service/insist"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/proof"
)

// script is a set of nodes. A node refuses every request with its code, or else names its version.
type script struct {
	genesis membership.Genesis

	mu    sync.Mutex
	says  []any
	asked string // the nodes' numbers, in order, without the requests for the genesis and for proofs
	hook  func()
}

// ifStale is a version that a node names only in a stale read.
type ifStale int

func saying(t *testing.T, says ...any) (*script, *Client) {
	s := &script{says: says, genesis: genesisAt(t, 2)}
	var urls []string
	for i := range says {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var call struct {
				Method string
				Params struct{ Stale bool }
			}
			_ = json.NewDecoder(r.Body).Decode(&call)
			_ = json.NewEncoder(w).Encode(s.respond(i, call.Method, call.Params.Stale))
		}))
		t.Cleanup(server.Close)
		urls = append(urls, server.URL)
	}
	c := ada(t, apitest.New(), urls...)
	c.me.Cluster = s.genesis.Hash()
	return s, c
}

func genesisAt(t *testing.T, version uint64) membership.Genesis {
	key := func() sign.Key {
		fresh, _ := sign.NewKey(rand.Reader)
		return fresh
	}
	operator := key()
	g := membership.Genesis{
		V: 1, Name: "test", CreatedAt: "2026-11-03T09:00:00.000Z", Nonce: membership.Nonce(version, make([]byte, 24)),
		Params:    membership.DefaultParameters(),
		Operators: []membership.Operator{{ID: "op", JWK: operator.Public().JWK()}},
		Voters: []membership.Voter{{
			Node: key().Public().PeerID(), Operator: "op", Addrs: []string{"/ip4/127.0.0.1/tcp/1"},
			PBFTKey: key().Public().X(), AttestKey: key().Public().X(),
		}},
	}
	if err := g.SignBy(operator); err != nil {
		t.Fatal(err)
	}
	return g
}

func (s *script) respond(node int, method string, stale bool) map[string]any {
	s.mu.Lock()
	defer s.mu.Unlock()
	if method != string(membership.QueryGenesis) && method != "node.proof" {
		s.asked += fmt.Sprint(node)
		if s.hook != nil {
			s.hook()
		}
	}
	code, refuses := s.says[node].(string)
	if _, heldUp := s.says[node].(ifStale); heldUp && !stale {
		code, refuses = api.CodeTimeout, true
	}
	if method == "node.status" {
		return map[string]any{"result": Status{Voters: []string{"only"}}}
	}
	if refuses {
		return map[string]any{"error": map[string]any{"message": "no", "data": map[string]any{"code": code}}}
	}
	if method == string(membership.QueryGenesis) {
		return map[string]any{"result": membership.GenesisAnswer{Genesis: s.genesis}}
	}
	return map[string]any{"result": map[string]any{"fsm_version": s.says[node]}}
}

func (s *script) wantAsked(t *testing.T, want string) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.asked != want {
		t.Errorf("the nodes were asked in the order %q, want %q", s.asked, want)
	}
	s.asked = ""
}

func TestNoSingleNodeChoosesTheVersion(t *testing.T) {
	for name, test := range map[string]struct {
		says  []any
		want  uint64
		asked string
	}{
		"all agree":                 {[]any{4, 4, 4, 4}, 4, "01"},
		"one names less":            {[]any{3, 4, 4, 4}, 4, "012"},
		"one names more":            {[]any{3, 9, 3, 3}, 3, "012"},
		"one refuses":               {[]any{machine.CodeRevoked, 4, 4, 4}, 4, "012"},
		"one cannot serve":          {[]any{3, api.CodeNoLeader, 4, 4}, 4, "0123"},
		"two of seven name less":    {[]any{3, 3, 4, 4, 4, 4, 4}, 4, "01234"},
		"too few agree":             {[]any{4, 3}, 4, "01"},
		"less than the genesis":     {[]any{1}, 2, "0"},
		"the leader holds up reads": {[]any{3, ifStale(4), ifStale(4)}, 4, "01212"},
	} {
		t.Run(name, func(t *testing.T) {
			s, c := saying(t, test.says...)
			if got, err := c.Version(t.Context()); got != test.want || err != nil {
				t.Errorf("got %d, %v; want %d", got, err, test.want)
			}
			s.wantAsked(t, test.asked)
		})
	}
}

func TestSupportsAsksOnlyWhatItDoesNotKnow(t *testing.T) {
	s, c := saying(t, 3, 3)
	for _, step := range []struct {
		says    []any
		version uint64
		want    bool
		asked   string
	}{
		{[]any{1, 1}, 2, true, ""},
		{[]any{3, 3}, 4, false, "01"},
		{[]any{3, 3}, 3, true, ""},
		{[]any{3, 4}, 4, false, "01"},
		{[]any{4, 3}, 4, true, "01"},
		{[]any{3, 3}, 4, false, "01"}, // one node's word is not remembered
		{[]any{4, 4}, 4, true, "01"},
		{[]any{3, 3}, 4, true, ""},
	} {
		s.mu.Lock()
		s.says = step.says
		s.mu.Unlock()
		if got, err := c.Supports(t.Context(), step.version); got != step.want || err != nil {
			t.Errorf("%v: got %v, %v", step, got, err)
		}
		s.wantAsked(t, step.asked)
	}
}

func TestTheGenesisOfAnotherClusterShowsNoVersion(t *testing.T) {
	_, c := saying(t, 1, 1)
	c.me.Cluster = apitest.Cluster
	if _, err := c.Supports(t.Context(), 2); CodeOf(err) != CodeUnproven {
		t.Errorf("got %v, want unproven", err)
	}
}

func TestAGenesisWithoutItsSignaturesIsNotKept(t *testing.T) {
	s, c := saying(t, 1)
	s.genesis.Signatures = nil
	if _, err := c.Supports(t.Context(), 2); CodeOf(err) != CodeUnproven || c.founded.Load() != nil {
		t.Errorf("got %v, want unproven", err)
	}
}

func TestANodeIsOneWitnessWhileOtherCallsMoveTheClient(t *testing.T) {
	for _, verifies := range []Option{Proven(), ProvenIfPossible(func(err error) { t.Error(err) })} {
		s, c := saying(t, machine.CodeMalformed, api.CodeBusy, machine.CodeMalformed, machine.CodeMalformed)
		verifies(c)
		s.hook = func() { c.at.Add(4) } // once around
		_, err := c.Do(t.Context(), "agora.vote", struct{}{})
		if _, unknown := UnknownOutcome(err); !unknown || CodeOf(err) != machine.CodeMalformed {
			t.Errorf("got %v, want malformed with an unknown outcome", err)
		}
		s.wantAsked(t, "012")
	}
}

func TestANodeCannotClaimWhatOnlyTheClientFinds(t *testing.T) {
	for _, code := range []string{proof.CodeRecovered, proof.CodeEpochEnded, proof.CodeEpochConflict} {
		_, c := saying(t, code)
		Proven()(c)
		_, _, proving := c.ProveEvent(t.Context(), 1)
		_, writing := c.Do(t.Context(), "agora.vote", struct{}{})
		_, reading := c.Supports(t.Context(), 2)
		for _, err := range []error{proving, writing, reading} {
			if CodeOf(err) != CodeUnproven {
				t.Errorf("%s: got %v, want unproven", code, err)
			}
		}
	}
}

func TestACallThatInsistsRepeatsOnlyWhatMayPass(t *testing.T) {
	for says, asked := range map[any]string{4: "00000", machine.CodeMalformed: "0"} { // 4 is a success without a proof
		s, c := saying(t, says)
		Proven()(c)
		_, err := c.Do(insist.On(t.Context()), "agora.vote", struct{}{})
		if _, unknown := UnknownOutcome(err); !unknown {
			t.Errorf("got %v, want an unknown outcome", err)
		}
		s.wantAsked(t, asked)
	}
	if !insist.MayPass(CodeBadAnswer) {
		t.Error("a broken proxy is given up at once")
	}
}

func TestCallersThatDoubtTheSameNodeDoNotReturnToIt(t *testing.T) {
	s, c := saying(t, 4, 4, 4)
	for _, failovers := range []int{2, 3, 0} {
		for range failovers {
			c.Failover()
		}
		if _, err := Query(t.Context(), c, membership.QueryMembers, membership.None{}); err != nil {
			t.Fatal(err)
		}
	}
	s.wantAsked(t, "200")
}

func TestASecondOpinionDoesNotKeepFailoverFromLeavingANode(t *testing.T) {
	s, c := saying(t, 4, 4)
	for range 2 {
		if _, err := c.Version(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.Failover()
	}
	s.wantAsked(t, "0110")
}

func TestOneRefusalDoesNotStandWhileTheOthersCannotServe(t *testing.T) {
	s, c := saying(t, machine.CodeRevoked, api.CodeNoLeader)
	s.hook = func() {
		if len(s.asked) > 4 {
			s.says[1] = 4
		}
	}
	if got, err := c.Version(t.Context()); got != 4 || err != nil {
		t.Errorf("got %d, %v; want 4 after the election", got, err)
	}
	_, c = saying(t, machine.CodeRevoked, api.CodeNoLeader)
	WithPatience(0)(c)
	_, err := c.Version(t.Context())
	if e, _ := AsError(err); CodeOf(err) != machine.CodeRevoked || e.Data["unconfirmed"] != true {
		t.Errorf("got %v, want the refusal, marked as unconfirmed", err)
	}
}

func TestAnUnverifiedSuccessDoesNotOverrideAnotherNodesRefusal(t *testing.T) {
	for _, says := range [][]any{{4, machine.CodeOverQuota}, {machine.CodeMalformed, 4}, {4, machine.CodeMalformed}} {
		_, c := saying(t, says...)
		ProvenIfPossible(func(error) {})(c)
		_, err := c.Do(t.Context(), "agora.vote", struct{}{})
		if _, unknown := UnknownOutcome(err); !unknown || CodeOf(err) == machine.CodeOverQuota {
			t.Errorf("%v: got %v, want an unknown outcome", says, err)
		}
	}
}

func TestAFirstRefusalThatTheStateDoesNotKeepEndsTheCallWithItsCode(t *testing.T) {
	for _, code := range []string{machine.CodeOverQuota, machine.CodeIDFromFuture, machine.CodeIDTooOld} {
		for _, second := range []any{4, api.CodeTimeout} {
			s, c := saying(t, code, second)
			ProvenIfPossible(func(error) {})(c)
			_, err := c.Do(t.Context(), "agora.vote", struct{}{})
			if _, unknown := UnknownOutcome(err); !unknown || CodeOf(err) != code {
				t.Errorf("before %v: got %v, want %s with an unknown outcome", second, err, code)
			}
			s.wantAsked(t, "0")
			if c.endpoint(c.at.Load()) == c.endpoint(0) {
				t.Errorf("after %s the client stays at its node", code)
			}
		}
	}
}

func TestFailoverLeavesTheNodeOfAStream(t *testing.T) {
	first := newNode(t, apitest.New())
	second := newNode(t, first.Backend)
	c := ada(t, first.Backend, first.url, second.url)
	c.me = IdentityOf("", "unknown", c.me.key)
	if _, err := c.Cluster(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.Failover()
	for _, err := range c.Events(t.Context(), 0, false) {
		if err == nil {
			t.Fatal("the stream is not refused")
		}
	}
	c.Failover()
	if at := c.endpoint(c.at.Load()).url; at != first.url {
		t.Errorf("the client stays at %s, which has refused the stream", at)
	}
}

func TestFailoverLeavesANodeThatHasNotResponded(t *testing.T) {
	s, c := saying(t, 4, api.CodeNotReady)
	WithPatience(0)(c)
	for range 4 {
		_, _ = Query(t.Context(), c, membership.QueryMembers, membership.None{})
		c.Failover()
	}
	s.wantAsked(t, "0101")
}

func TestTheVersionFromASingleAddressIsNotRemembered(t *testing.T) {
	s, c := saying(t, 4)
	for range 2 {
		if supported, err := c.Supports(t.Context(), 4); !supported {
			t.Fatal(err)
		}
	}
	s.wantAsked(t, "00")
}

func TestRoundsWaitForANodeThatLagsButNotForOneThatIsDown(t *testing.T) {
	for second, waits := range map[string]bool{proof.CodeEpochEnded: true, CodeUnreachable: false} {
		_, c := saying(t, 4, 4)
		codes := []string{CodeUnproven, second}
		_, settled, _ := canvass(t.Context(), c, 2, func(_ context.Context, to *route) (any, bool, error) {
			if len(codes) == 0 {
				return nil, true, nil
			}
			e := &Error{Code: codes[0]}
			codes, to.served = codes[1:], e.Code != CodeUnreachable
			return nil, false, e
		})
		if settled != waits {
			t.Errorf("a second round after %s: %v", second, settled)
		}
	}
}

func TestARefusalThatIsNotKeptIsNotFinalEvenWithOneVoter(t *testing.T) {
	for code, mayRun := range map[string]bool{machine.CodeOverQuota: true, machine.CodeMalformed: false} {
		_, c := saying(t, code)
		ProvenIfPossible(func(err error) { t.Error(err) })(c)
		_, err := c.Do(t.Context(), "agora.vote", struct{}{})
		if _, unknown := UnknownOutcome(err); unknown != mayRun || CodeOf(err) != code {
			t.Errorf("%s: got %v, with an unknown outcome: %v", code, err, unknown)
		}
	}
}

func TestAnOutcomeStaysUnknownIfTheNodeIsDownInTheNextRound(t *testing.T) {
	_, err := scripted(t, "bad_answer down", "").Do(insist.On(t.Context()), "agora.vote", struct{}{})
	if _, unknown := UnknownOutcome(err); !unknown || CodeOf(err) != CodeUnreachable {
		t.Errorf("got %v, want unreachable with an unknown outcome", err)
	}
}

func TestARefusalThatIsOnlyLookedUpIsNotProven(t *testing.T) {
	_, err := scripted(t, "broken malformed", machine.CodeAlreadyExists).Do(t.Context(), "agora.vote", struct{}{})
	if e, _ := AsError(err); CodeOf(err) != machine.CodeAlreadyExists || e.proven {
		t.Errorf("got %+v, want the kept refusal without the mark that allows a second signature", e)
	}
}

func TestAnUnverifiedSuccessWaitsForTheNodesThatCannotServe(t *testing.T) {
	s, c := saying(t, 4, api.CodeNoLeader)
	ProvenIfPossible(func(error) {})(c)
	s.hook = func() {
		if len(s.asked) > 2 {
			s.says[1] = machine.CodeMalformed
		}
	}
	if _, err := c.Do(t.Context(), "agora.vote", struct{}{}); CodeOf(err) != machine.CodeMalformed {
		t.Errorf("got %v, want the second node's refusal after the election", err)
	}
}

func TestARefusalStandsIfNoOtherNodeCanBeReached(t *testing.T) {
	_, c := saying(t, machine.CodeRevoked, CodeUnreachable)
	_, err := c.Version(t.Context())
	if e, _ := AsError(err); CodeOf(err) != machine.CodeRevoked || e.Data["unconfirmed"] != nil {
		t.Errorf("got %+v, want a plain refusal", e)
	}
}
