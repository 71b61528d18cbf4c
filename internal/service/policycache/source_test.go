package policycache

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/gate/policy"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/membership"
	realnode "github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

const domain = "acme.agents"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// node stands for the way to a node, which can be cut, or answer registry.domain as it likes.
type node struct {
	down     atomic.Bool
	view     atomic.Pointer[registry.DomainView]
	link     atomic.Pointer[proof.Leaf] // is added to proofs
	padded   atomic.Bool
	starved  atomic.Bool // its leader holds up the query for the record
	requests atomic.Int64
}

func (n *node) RoundTrip(r *http.Request) (*http.Response, error) {
	if n.requests.Add(1); n.down.Load() {
		return nil, io.ErrClosedPipe
	}
	var call struct {
		ID     json.RawMessage
		Method string
		Params struct{ Stale bool }
	}
	if r.GetBody != nil {
		_ = json.NewDecoder(must(r.GetBody())).Decode(&call)
	}
	if n.starved.Load() && call.Method == string(registry.QueryDomain) && !call.Params.Stale {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	res, err := http.DefaultTransport.RoundTrip(r)
	if view := n.view.Load(); err == nil && view != nil && call.Method == string(registry.QueryDomain) {
		res.Body.Close()
		text := must(json.Marshal(map[string]any{"jsonrpc": "2.0", "id": call.ID, "result": view}))
		res.Body, res.ContentLength = io.NopCloser(bytes.NewReader(text)), int64(len(text))
	}
	if link := n.link.Load(); err == nil && link != nil && call.Method == "node.proof" {
		text := must(io.ReadAll(res.Body))
		res.Body.Close()
		n.padded.Store(bytes.Contains(text, []byte(`"links":[]`)))
		text = bytes.Replace(text, []byte(`"links":[]`), fmt.Appendf(nil, `"links":[%s]`, must(json.Marshal(link))), 1)
		res.Body, res.ContentLength = io.NopCloser(bytes.NewReader(text)), int64(len(text))
	}
	return res, err
}

// lab is a cluster in which acme.* is claimed, and a machine that reaches it in two ways.
type lab struct {
	*testing.T
	operator *client.Client
	cfg      Config
	nodes    [2]node
	versions map[string]uint64
	ahead    atomic.Int64 // the cluster's clock, by so many nanoseconds
}

func newLab(t *testing.T) *lab {
	t.Parallel()
	return newSerialLab(t)
}

func newSerialLab(t *testing.T) *lab {
	l := &lab{T: t, versions: map[string]uint64{}}
	clock := func() time.Time { return time.Now().Add(time.Duration(l.ahead.Load())) }
	c := testcluster.Start(t, embedded.Config{Nodes: 1, Tune: func(_ int, c *realnode.Config) { c.Clock = clock }})
	l.operator = must(c.Client(c.Operator()))
	claim := membership.DomainClaim{Pattern: "acme.*", Owners: []string{c.Operator().ID}}
	must(l.operator.Do(t.Context(), string(membership.KindClaim), claim))
	l.cfg = Config{Name: Name{Domain: domain}, Dir: t.TempDir(), Cluster: c.Operator().Cluster, Timeout: time.Minute}
	l.cfg.Dial = func() (clients []*client.Client, _ error) {
		for i := range l.nodes {
			via := client.WithHTTP(&http.Client{Transport: &l.nodes[i]})
			clients = append(clients, must(client.New(c.URLs(), client.As(c.Operator()), via)))
		}
		return clients, nil
	}
	return l
}

func named(server string) string { return "{server: " + server + ", otherwise: deny}" }

// set gives a record its next version, and returns what a node then says about it.
func (l *lab) set(pattern, text string) *registry.DomainView {
	record := registry.DomainRecord{Domain: pattern, Owners: []string{l.operator.Me().ID}, Policy: text}
	must(l.operator.Do(l.Context(), string(registry.KindSetDomain), registry.SetDomain{Record: record, Previous: l.versions[pattern]}))
	l.versions[pattern]++
	return new(must(client.Query(l.Context(), l.operator, registry.QueryDomain, registry.DomainParams{Domain: pattern})))
}

func (l *lab) lie(view *registry.DomainView) {
	l.nodes[0].view.Store(view)
	l.nodes[1].view.Store(view)
}

func (l *lab) cut(down bool) {
	l.nodes[0].down.Store(down)
	l.nodes[1].down.Store(down)
}

// age makes it seem that the nodes were last asked so long ago.
func (l *lab) age(by time.Duration) {
	if err := os.Chtimes(l.cfg.path(), time.Time{}, time.Now().Add(-by)); err != nil {
		l.Fatal(err)
	}
}

// outcome is the server that a policy names, or the code of its refusal.
func outcome(p *policy.Policy, err error) string {
	if e, refused := client.AsError(err); refused {
		return e.Code
	}
	return must(p, err).Server
}

// want has a new process ask the nodes, and then get the policy.
func (l *lab) want(want string) {
	l.Helper()
	s := New(l.cfg)
	trouble := s.Refresh(l.Context())
	if p, err := s.Latest(l.Context()); outcome(p, err) != want {
		l.Fatalf("got %s (%v, after %v), want %s", outcome(p, err), err, trouble, want)
	}
}

func TestALeaderThatHoldsUpReadsKeepsNoOldPolicyInForce(t *testing.T) {
	l := newLab(t)
	l.set(domain, named("one"))
	l.want("one")
	l.set(domain, named("two"))
	l.nodes[0].starved.Store(true)
	l.nodes[1].starved.Store(true)
	for l.cfg.Timeout = time.Second; New(l.cfg).Refresh(t.Context()) != nil; l.cfg.Timeout *= 2 {
		if l.cfg.Timeout > 10*time.Second {
			t.Fatal("no refresh succeeds")
		}
	}
	l.cut(true)
	l.want("two")
}

func TestThePolicyIsFetchedOnceAndThenWorksWithoutANode(t *testing.T) {
	l := newLab(t)
	l.want(CodeNoPolicy)
	l.set(domain, named("one"))
	l.cut(true)
	l.want(CodeNoPolicy)
	l.cut(false)
	l.want("one")
	l.set(domain, named("two"))
	l.cut(true)
	l.want("one")
	l.cut(false)
	l.want("two")
	if p := must(New(l.cfg).Latest(t.Context())); p.Origin() != "domain:acme.agents@2" {
		t.Errorf("the origin is %q", p.Origin())
	}
}

func TestTheNodesAreAskedOnlyWhenThatIsDue(t *testing.T) {
	l := newLab(t)
	l.set(domain, named("one"))
	l.want("one")
	for age, asks := range map[time.Duration]bool{0: false, time.Hour: true, -time.Hour: true} {
		l.age(age)
		before := l.nodes[0].requests.Load()
		must(New(l.cfg).Latest(t.Context()))
		if got := l.nodes[0].requests.Load() > before; got != asks {
			t.Errorf("with a cache of age %s, the nodes are asked: %v", age, got)
		}
	}
	l.age(time.Hour)
	l.cut(true)
	must(New(l.cfg).Latest(t.Context()))
	before := l.nodes[0].requests.Load()
	if must(New(l.cfg).Latest(t.Context())); l.nodes[0].requests.Load() != before {
		t.Error("the next call waits for the unreachable nodes again")
	}
}

func TestARunningProcessTakesUpANewVersionAndKeepsItWhenTheFileGoesBack(t *testing.T) {
	l := newLab(t)
	old := l.set(domain, named("one"))
	s := New(l.cfg)
	later := func() *policy.Policy {
		l.age(time.Hour)
		s.asked = time.Time{}
		return must(s.Latest(t.Context()))
	}
	if first := must(s.Latest(t.Context())); later() != first {
		t.Error("the same version is another pointer")
	}
	file := must(os.ReadFile(l.cfg.path()))
	l.set(domain, named("two"))
	l.want("two")
	if p := later(); p.Server != "two" {
		t.Errorf("after the change the policy is %s", p.Server)
	}
	os.WriteFile(l.cfg.path(), file, 0o600)
	l.lie(old)
	if p := later(); p.Server != "two" {
		t.Errorf("the policy has gone back to %s", p.Server)
	}
	l.want("two")
}

func TestALyingNodeBringsBackNoOlderPolicyAndHidesNoNewOne(t *testing.T) {
	l := newLab(t)
	old := l.set(domain, named("one"))
	l.set(domain, named("two"))
	l.nodes[0].view.Store(old)
	l.want("two")
	l.lie(old)
	l.want("two")

	wider := l.set("acme.*", named("wider"))
	wider.Version = &machine.AppliedRule{Domain: domain, Version: 9}
	l.lie(wider)
	l.want("two")

	l.lie(old)
	l.cfg.Dir, l.cfg.Name.Version = t.TempDir(), 2
	l.want(CodeNoPolicy)
}

func TestProcessesThatAskDifferentNodesAtOnceLeaveTheLatestVersion(t *testing.T) {
	l := newLab(t)
	old := l.set(domain, named("one"))
	l.set(domain, named("two"))
	l.nodes[0].view.Store(old)
	for range 5 {
		l.cfg.Dir = t.TempDir()
		var all sync.WaitGroup
		for i := range 6 {
			cfg := l.cfg
			cfg.Dial = func() ([]*client.Client, error) { return must(l.cfg.Dial())[i%2 : i%2+1], nil }
			all.Go(func() { _ = New(cfg).Refresh(t.Context()) })
		}
		all.Wait()
		if v := must(l.cfg.read()); v == nil || v.applied.Version != 2 {
			t.Fatalf("the file has %+v", v)
		}
	}
}

func TestAVersionThatCannotBeUsedRefusesCallsInsteadOfAnEarlierOne(t *testing.T) {
	l := newLab(t)
	for text, code := range map[string]string{
		"": CodeNoPolicy,
		"{server: a, otherwise: deny, of_a_later_build: true}": policy.CodeBadPolicy,
		"{server: a, otherwise: deny, roots: [/]}":             policy.CodeBadPolicy,
	} {
		l.lie(nil)
		old := l.set(domain, named("good"))
		l.want("good")
		l.set(domain, text)
		l.want(code)
		l.lie(old)
		l.want(code)
	}
}

func TestOnlyAProvenResetEndsAPolicyAndNoNodeBringsItBack(t *testing.T) {
	l := newLab(t)
	old := l.set(domain, named("one"))
	l.want("one")
	l.lie(&registry.DomainView{Claim: "acme.*", Claimed: old.Claimed})
	l.want("one")

	l.lie(nil)
	must(l.operator.Do(t.Context(), string(membership.KindClaim), membership.DomainClaim{Pattern: "acme.*", Owners: old.Owners}))
	l.ahead.Store(int64(8 * 24 * time.Hour))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for must(client.Query(ctx, l.operator, registry.QueryDomain, registry.DomainParams{Domain: domain})).Record != nil {
		time.Sleep(20 * time.Millisecond)
	}
	l.nodes[0].view.Store(old)
	l.want(CodePolicyReset)
	l.lie(old)
	l.want(CodePolicyReset)
	l.cut(true)
	l.want(CodePolicyReset)

	l.cut(false)
	l.nodes[1].view.Store(nil)
	l.cfg.Dir = t.TempDir()
	l.want(CodeNoPolicy)
}

func TestALinkThatReadsDifferentlyOnceSavedDoesNotSpoilTheCache(t *testing.T) {
	l := newLab(t)
	old := l.set(domain, named("one"))
	l.set(domain, named("two"))
	l.want("two")
	l.set(domain, named("three"))
	link := proof.Leaf{Text: []byte(`{"data":{"epoch":99,"Epoch":1},"type":"` + membership.RecoveredEvent + `"}`)}
	l.nodes[0].link.Store(&link)
	l.nodes[1].down.Store(true)
	l.want("three")
	if l.nodes[0].link.Store(nil); !l.nodes[0].padded.Load() {
		t.Fatal("no proof has had the link")
	}
	l.lie(old)
	l.want("three")
}

func TestAVersionThatCannotBeSavedIsFetchedByEachProcess(t *testing.T) {
	l := newLab(t)
	l.set(domain, named("one"))
	l.want("one")
	l.set(domain, named("two"))
	l.age(time.Hour)
	os.MkdirAll(l.cfg.path()+".new/in-the-way", 0o700)
	for range 2 {
		if got := outcome(New(l.cfg).Latest(t.Context())); got != "two" || must(l.cfg.read()).applied.Version != 1 {
			t.Errorf("got %s, with %+v in the file", got, must(l.cfg.read()).applied)
		}
	}
}

func TestOnlyTheRecordWithExactlyThatNameCounts(t *testing.T) {
	l := newLab(t)
	l.set("acme.*", named("wider"))
	l.want(CodeNoPolicy)
	l.cfg.Name.Domain = "acme.*"
	l.want("wider")
}

func TestAChangedCacheIsNotBelieved(t *testing.T) {
	l, other := newLab(t), testcluster.Start(t, embedded.Config{Nodes: 1})
	l.set(domain, named("one"))
	l.want("one")
	file := must(os.ReadFile(l.cfg.path()))
	foreign := l.cfg
	foreign.Cluster = other.Operator().Cluster
	if _, err := foreign.decode(file); err == nil {
		t.Error("the policy of another cluster is believed")
	}
	for _, changed := range []string{strings.Replace(string(file), "deny", "allow", 1), string(file[:len(file)/2]), "{}"} {
		os.WriteFile(l.cfg.path(), []byte(changed), 0o600)
		l.want(CodeNoPolicy)
		os.Remove(l.cfg.path())
		l.want("one")
	}
}

func TestAResetCountsOnlyOnceItHasBeenAccepted(t *testing.T) {
	for _, c := range []struct {
		reset, first, named uint64
		want                string
	}{
		{0, 0, 0, "five"}, {0, 0, 5, "five"}, {0, 0, 6, CodeNoPolicy},
		{4, 0, 0, CodePolicyReset}, {4, 2, 0, CodePolicyReset}, {4, 4, 0, "five"},
		{4, 4, 3, CodePolicyReset}, {4, 0, 4, "five"},
	} {
		v := &version{evidence: evidence{FirstReset: c.first}, applied: machine.AppliedRule{Domain: domain, Version: 5, Reset: c.reset}}
		v.policy = func() (*policy.Policy, error) { return parse(v.applied, named("five")) }
		s := Source{cfg: Config{Name: Name{domain, c.named}}, known: v}
		if got := outcome(s.usable()); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func FuzzParseName(f *testing.F) {
	for _, text := range []string{"acme.agents", "acme.*@2", "", "../x", "a@0", "a@b", "a/b"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		name, err := ParseName(Prefix + text)
		if err != nil {
			return
		}
		base := Config{Name: name, Dir: "/cache", Cluster: "c"}.Base()
		if file, inside := strings.CutPrefix(base, "/cache/c/"); os.PathSeparator == '/' && (!inside || strings.ContainsAny(file, `/\*`)) {
			t.Errorf("%q is cached as %s", text, base)
		}
		if again, err := ParseName(fmt.Sprint(Prefix, name.Domain, "@", max(name.Version, 1))); err != nil || again.Domain != name.Domain {
			t.Errorf("%q does not parse again: %v", text, err)
		}
	})
}

func FuzzDecode(f *testing.F) {
	f.Add(`{"genesis":{},"earlier":{},"proof":{"v":1,"leaf":{"text":{}}}}`)
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := (Config{Name: Name{Domain: domain}, Cluster: strings.Repeat("a", 64)}).decode([]byte(text)); err == nil {
			t.Errorf("%q is believed", text)
		}
	})
}
