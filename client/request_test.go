package client_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/deliberd/deliberd/agora"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
	"github.com/deliberd/deliberd/registry"
)

// lab is a node with the demo's agents. The program is eve.
type lab struct {
	*testing.T
	cluster *embedded.Cluster
	members map[string]*client.Identity
	eve     *client.Client
}

type object = map[string]any

var (
	askAda = client.Rule{Approvers: []string{"ada"}}
	refund = object{"cents": 900}
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestRequests(t *testing.T) {
	l := lab{cluster: testcluster.Start(t, embedded.Config{Nodes: 1}), members: map[string]*client.Identity{}}
	if err := demo.Cast(t.Context(), l.cluster, l.members); err != nil {
		t.Fatal(err)
	}
	l.eve = l.as("eve")
	for name, test := range map[string]func(lab){
		"one of many workers runs the call":             lab.runsOnce,
		"a failed call is retried only on demand":       lab.retries,
		"a rejected call is corrected":                  lab.corrects,
		"a refused rule loses no request":               lab.survivesBadRules,
		"a secret is asked again after a key rotation":  lab.rotates,
		"an approval must meet the worker's policy":     lab.meetsPolicy,
		"a secret is supplied, and never published":     lab.hidesSecrets,
		"an approval lapses, or is revoked":             lab.lapses,
		"the queue finishes only what was seen":         lab.queues,
		"Approve withdraws when its context ends":       lab.withdraws,
		"Approve withdraws after a lost response":       lab.withdrawsUnanswered,
		"a false record is unproven, or is passed over": lab.doubts,
		"another request lends no terms or decision":    lab.doubtsBorrowed,
		"a false list hides nothing":                    lab.doubtsLists,
	} {
		t.Run(name, func(t *testing.T) { test(lab{t, l.cluster, l.members, l.eve}) })
	}
}

func (l lab) as(name string) *client.Client {
	return must(client.New(l.cluster.URLs(), client.As(l.members[name]), client.Proven(), client.WithPatience(time.Minute)))
}

// ask makes a request whose tool has the name of its id.
func (l lab) ask(id string, rule client.Rule) *client.Handle {
	return must(l.eve.Request(l.Context(), id, id, refund, rule))
}

func (l lab) vote(h *client.Handle, who string, choice agora.Choice) *client.Handle {
	must(l.as(who).Do(l.Context(), "agora.vote", agora.VoteBody{RoundID: h.Subject(), Choice: choice, Reason: "only 400"}))
	return h
}

func (l lab) want(err error, code string) {
	l.Helper()
	if client.CodeOf(err) != code || code == "" && err != nil {
		l.Fatalf("got %v, want %q", err, code)
	}
}

func (l lab) says(err error, code, text string) {
	l.Helper()
	l.want(err, code)
	if !strings.Contains(err.Error(), text) {
		l.Fatalf("got %v, want %q", err, text)
	}
}

// run checks that the function runs exactly if the code is empty.
func (l lab) run(h *client.Handle, code string) {
	l.Helper()
	ran := false
	l.want(h.Run(l.Context(), 0, func(context.Context, *client.Handle) error { ran = true; return nil }), code)
	if ran != (code == "") {
		l.Fatalf("ran: %v", ran)
	}
}

func (l lab) equal(got, want any) {
	l.Helper()
	if !reflect.DeepEqual(got, want) {
		l.Fatalf("got %v, want %v", got, want)
	}
}

func (l lab) queued(c *client.Client, tools ...string) (ids []string) {
	for h, err := range c.Decided(l.Context(), nil, 0, tools...) {
		ids = append(ids, must(h, err).ID())
	}
	return ids
}

func (l lab) runsOnce() {
	h := l.ask("once", askAda)
	l.run(h, "undecided")
	d := must(l.vote(h, "ada", agora.Yes).Wait(l.Context()))
	round := must(client.Query(l.Context(), l.eve, agora.QueryGet, agora.GetParams{RoundID: h.Subject()}))
	l.equal([]any{d.Approved, d.ApprovedBy, d.Time.UnixMilli()}, []any{true, askAda.Approvers, round.Resolution.ResolvedAt})
	var runs atomic.Int32
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			_ = l.ask("once", askAda).Run(l.Context(), 0, func(context.Context, *client.Handle) error { runs.Add(1); return nil })
		})
	}
	workers.Wait()
	l.equal(runs.Load(), int32(1))
	l.run(h, "already_started")
	l.equal(h.Result(), client.Ran)
	l.want(h.Withdraw(l.Context(), ""), "already_started")
	_, err := l.eve.Request(l.Context(), "once", "once", object{"cents": 901}, askAda)
	l.want(err, "other_call")
	_, err = must(l.cluster.Client(l.members["eve"])).GetRequest(l.Context(), "once", nil)
	l.want(err, "unproven")
}

func (l lab) retries() {
	fail := func(context.Context, *client.Handle) error { return io.EOF }
	h := l.vote(l.ask("retry", askAda), "ada", agora.Yes)
	stale := l.ask("retry", askAda)
	l.equal(h.Run(l.Context(), time.Hour, fail), io.EOF)
	l.equal(h.Result(), client.Unknown)
	l.want(h.Run(l.Context(), time.Hour, fail), "already_started")
	l.want(stale.Report(l.Context(), client.NotRun), "already_started")
	for h, err := range l.eve.Decided(l.Context(), nil, time.Millisecond, "retry") {
		decline := func(ctx context.Context, h *client.Handle) error { return h.Report(ctx, client.NotRun) }
		if must(h, err).Run(l.Context(), time.Millisecond, decline) == nil {
			l.equal(h.Result(), client.NotRun)
			break
		}
	}
	h = l.vote(must(h.AskAgain(l.Context(), nil, askAda)), "ada", agora.Yes)
	l.equal(h.Run(l.Context(), 0, fail), io.EOF)
	l.equal(h.Result(), client.Failed)
}

func (l lab) corrects() {
	h := l.vote(l.ask("correct", client.Rule{Approvers: []string{"ada", "ben"}, Approvals: 1, Vetoers: []string{"kim"}}), "ada", agora.No)
	must(l.as("kim").Do(l.Context(), "agora.veto", agora.VetoBody{RoundID: h.Subject(), Reason: "too much"}))
	l.run(h, "not_approved")
	l.equal(must(h.Objections(l.Context())), []agora.Dissent{
		{AgentID: "kim", Kind: "veto", Reason: "too much"}, {AgentID: "ada", Kind: "no", Reason: "only 400"},
	})
	again := must(h.AskAgain(l.Context(), object{"cents": 400}, askAda))
	l.equal(must(h.AskAgain(l.Context(), object{"cents": 400}, askAda)).Subject(), again.Subject())
	l.vote(again, "ada", agora.Yes)
	l.run(h, "other_call")
	l.run(again, "")
}

func (l lab) survivesBadRules() {
	h := l.vote(l.ask("misspelt", askAda), "ada", agora.Yes)
	must(must(l.cluster.Client(l.cluster.Operator())).Do(l.Context(), "registry.revoke", registry.Revoke{ID: "cyd", Reason: "has left"}))
	for _, rule := range []client.Rule{
		{Approvers: []string{"ada", "bne"}, Approvals: 1}, {Approvers: []string{"cyd"}},
		{Approvers: askAda.Approvers, Vetoers: []string{"kmi"}}, {Domain: "opps"},
	} {
		_, err := h.AskAgain(l.Context(), nil, rule)
		l.want(err, "invalid_proposal")
		l.equal(l.ask("misspelt", askAda).Status(), "approved")
	}
	_, err := h.AskAgain(l.Context(), nil, client.Rule{Domain: "ops.deploy", Approvals: 50})
	l.says(err, "invalid_proposal", "is now withdrawn, and AskAgain continues it")
	must(h.AskAgain(l.Context(), nil, askAda))

	lied := l.through("registry.get", func(who object) { clear(who) }, l.cluster.URLs()...)
	enough := client.Rule{Approvers: []string{"ada", "cyd"}, Approvals: 1}
	h = must(must(lied.GetRequest(l.Context(), "misspelt", nil)).AskAgain(l.Context(), nil, enough))
	l.run(l.vote(h, "ada", agora.Yes), "")
}

func (l lab) rotates() {
	pin, rule := object{"pin": "1234"}, client.Rule{Approvers: askAda.Approvers, Secrets: []string{"pin"}}
	must(l.as("ben").Request(l.Context(), "rotated", "rotated", pin, rule))
	next := must(client.NewIdentity("ben"))
	next.Cluster = l.members["ben"].Cluster
	must(must(l.cluster.Client(l.members["ben"])).Do(l.Context(), "registry.rotate", must(registry.NewRotate(next.Cluster, "ben", next.Key()))))
	l.members["ben"] = next
	h := must(l.as("ben").GetRequest(l.Context(), "rotated", nil))
	l.says(h.Supply(pin), "other_call", "key has been rotated")
	must(h.AskAgain(l.Context(), pin, rule))
	l.want(must(l.as("ben").GetRequest(l.Context(), "rotated", nil)).Supply(pin), "")
}

func (l lab) meetsPolicy() {
	ada := askAda.Approvers
	asked := client.Rule{Approvers: ada, Vetoers: []string{"kim"}, StartWithin: time.Hour}
	h := l.vote(l.ask("policy", asked), "ada", agora.Yes)
	for _, stricter := range []client.Rule{
		{Approvers: []string{"ben"}}, {Approvers: []string{"ada", "ben"}}, {Domain: "ops.deploy"},
		{Approvers: ada, Vetoers: []string{"ben"}}, {Approvers: ada, StartWithin: time.Minute},
		{Approvers: ada, Proof: proof.Expected{Operators: 2}},
	} {
		l.run(l.ask("policy", stricter), "not_approved")
	}
	l.run(h, "")
	l.run(l.vote(l.ask("domain", client.Rule{Domain: "ops.deploy"}), "ada", agora.Yes), "")
	l.vote(l.ask("unlimited", askAda), "ada", agora.Yes)
	l.run(l.ask("unlimited", client.Rule{Approvers: ada, StartWithin: time.Hour}), "not_approved")
	l.vote(l.ask("recorded", client.Rule{Approvers: ada, Proof: proof.Expected{Operators: 2}}), "ada", agora.Yes)
	l.run(must(l.eve.GetRequest(l.Context(), "recorded", nil)), "not_approved")
}

func (l lab) hidesSecrets() {
	type login struct{ User, Password, session string }
	rule := client.Rule{Approvers: askAda.Approvers, Secrets: []string{"password"}}
	l.vote(must(l.eve.Request(l.Context(), "secret", "login", login{"root", "a horse", "another horse"}, rule)), "ada", agora.Yes)
	policy := func(call client.Call) (client.Rule, error) { return askAda, call.Decode(new(login)) }
	h := must(l.eve.GetRequest(l.Context(), "secret", policy))
	l.run(h, "missing_value")
	l.equal(bytes.Contains(h.Decision().Call, []byte("horse")), false)
	var got login
	l.want(h.Supply(object{"Password": "a mule"}), "other_call")
	l.want(h.Call().Decode(&got), "missing_value")
	l.want(cmp.Or(h.Supply(object{"Password": "a horse"}), h.Refresh(l.Context()), h.Call().Decode(&got)), "")
	l.equal(got, login{User: "root", Password: "a horse"})
	l.run(h, "")

	got.User = "admin"
	again := l.vote(must(h.AskAgain(l.Context(), got, askAda)), "ada", agora.Yes)
	l.equal(bytes.Contains(must(again.Wait(l.Context())).Call, []byte("horse")), false)
	l.equal(must(l.eve.Request(l.Context(), "secret", "login", got, rule)).Subject(), again.Subject())
}

func (l lab) lapses() {
	late := l.vote(l.ask("late", client.Rule{Approvers: askAda.Approvers, StartWithin: time.Second}), "ada", agora.Yes)
	revoked := l.vote(l.ask("revoked", client.Rule{Approvers: []string{"dee"}}), "dee", agora.Yes)
	must(revoked.Wait(l.Context()))
	must(must(l.cluster.Client(l.cluster.Operator())).Do(l.Context(), "registry.revoke", registry.Revoke{ID: "dee", Reason: "has left"}))
	l.run(revoked, "approval_revoked")
	l.equal(revoked.Decision().Approved, false)
	for h, err := range l.eve.Decided(l.Context(), nil, time.Millisecond, "late") {
		if must(h, err).Status() == "withdrawn" {
			break
		}
	}
	l.run(late, "approval_lapsed")
	l.run(l.vote(must(late.AskAgain(l.Context(), nil, askAda)), "ada", agora.Yes), "")
}

func (l lab) queues() {
	l.vote(l.ask("no", askAda), "ada", agora.No)
	l.vote(l.ask("yes", askAda), "ada", agora.Yes)
	l.ask("open", askAda)
	for range l.eve.Decided(l.Context(), nil, 0, "no") {
		break
	}
	var failures []error
	for _, err := range l.eve.Decided(l.Context(), func(client.Call) (client.Rule, error) { return askAda, io.EOF }, 0, "yes") {
		failures = append(failures, errors.Unwrap(err))
	}
	l.equal(failures, []error{io.EOF})
	l.equal(l.queued(l.eve, "no", "yes", "open"), []string{"no", "yes"})
	l.equal(l.queued(l.eve, "no", "yes", "open"), []string{"yes"})
}

func (l lab) withdraws() {
	ctx, cancel := context.WithCancel(l.Context())
	defer cancel()
	var id string
	c := l.through("gate.request", func(record object) {
		id = record["id"].(string)
		cancel()
	})
	err := c.Approve(ctx, "impatient", refund, askAda, func(context.Context, *client.Handle) error { return nil })
	l.says(err, "undecided", "is withdrawn")
	l.equal(errors.Is(err, context.Canceled), true)
	h := must(l.eve.GetRequest(l.Context(), id, nil))
	l.equal([]any{h.Status(), h.Result()}, []any{"withdrawn", client.NotRun})
}

func (l lab) withdrawsUnanswered() {
	ctx, cancel := context.WithCancel(l.Context())
	defer cancel()
	var round agora.GetParams
	c := l.through("agora.propose", func(answer object) {
		round.RoundID = answer["result"].(object)["roundId"].(string)
		clear(answer)
		cancel()
	})
	err := c.Approve(ctx, "unanswered", refund, askAda, func(context.Context, *client.Handle) error { return nil })
	v := must(client.Query(l.Context(), l.eve, agora.QueryGet, round))
	if err == nil || v.Resolution == nil {
		l.Fatalf("after %v, the round is %s", err, v.Status)
	}
}

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// through is a client of eve whose first address changes the results of a method.
func (l lab) through(method string, change func(result object), honest ...string) *client.Client {
	lying := transport(func(r *http.Request) (*http.Response, error) {
		r = r.Clone(r.Context())
		path, lies := strings.CutPrefix(r.URL.Path, "/changed")
		r.URL.Path = path
		res, err := http.DefaultTransport.RoundTrip(r)
		if err != nil || !lies || r.GetBody == nil || !bytes.Contains(must(io.ReadAll(must(r.GetBody()))), []byte(`"`+method+`"`)) {
			return res, err
		}
		defer res.Body.Close()
		var response object
		err = json.NewDecoder(res.Body).Decode(&response)
		if result, ok := response["result"].(object); ok {
			change(result)
		}
		res.Body = io.NopCloser(bytes.NewReader(must(json.Marshal(response))))
		return res, err
	})
	return must(client.New(append([]string{l.cluster.URLs()[0] + "/changed"}, honest...), client.As(l.members["eve"]),
		client.Proven(), client.WithPatience(time.Minute), client.WithHTTP(&http.Client{Transport: lying})))
}

func (l lab) doubts() {
	l.vote(l.ask("other", askAda), "ada", agora.Yes)
	l.vote(l.ask("doubted", askAda), "ada", agora.No)
	var other object
	l.want(l.eve.Query(l.Context(), "gate.request", object{"id": "other"}, &other), "")
	delete(other, "id")
	for _, lie := range []object{
		other, {"status": "approved"}, {"status": "standing"}, {"status": "withdrawn"}, {"result": "ran"}, {"finished": true},
		{"decided_ms": 1 << 50}, {"status": "withdrawn", "changed_ms": 1 << 50},
		{"lapsed": "approval_lapsed"}, {"require": object{"emergency": true}}, {"id": "other"}, {"subject": other["subject"]},
		{"earlier": []object{{"subject": "eve/x", "status": "approved", "result": "ran"}}},
	} {
		change := func(record object) { maps.Copy(record, lie) }
		l.Log(lie)
		_, err := l.through("gate.request", change).GetRequest(l.Context(), "doubted", nil)
		l.want(err, "unproven")
		h := must(l.through("gate.request", change, l.cluster.URLs()...).GetRequest(l.Context(), "doubted", nil))
		l.equal([]any{h.Status(), h.Result()}, []any{"rejected", client.Result("")})
	}
	raise := func(round object) { round["proposal"].(object)["action"].(object)["arguments"] = object{"cents": 9000} }
	_, err := l.through("agora.get", raise).GetRequest(l.Context(), "other", nil)
	l.want(err, "unproven")
	l.run(must(l.through("agora.get", raise, l.cluster.URLs()...).GetRequest(l.Context(), "other", nil)), "")
}

func (l lab) doubtsBorrowed() {
	strict := client.Rule{Approvers: askAda.Approvers, Vetoers: []string{"kim"}}
	l.vote(l.ask("strict", strict), "ada", agora.Yes)
	lax := must(l.vote(l.ask("lax", askAda), "ada", agora.Yes).Wait(l.Context()))
	var other object
	l.want(l.eve.Query(l.Context(), "gate.request", object{"id": "strict"}, &other), "")

	c := l.through("jsonrpc", func(result object) { // every method
		if proposal, ok := result["proposal"].(object); ok {
			proposal["action"] = lax.Call
		} else if result["id"] == "lax" {
			result["subject"], result["decided_ms"] = other["subject"], other["decided_ms"]
		}
	})
	_, err := c.GetRequest(l.Context(), "lax", nil)
	l.want(err, "unproven")

	c = l.through("gate.request", func(record object) { record["terms_sha256"] = other["terms_sha256"] })
	l.run(must(c.Request(l.Context(), "lax", "lax", refund, strict)), "other_rule")
}

func (l lab) doubtsLists() {
	l.vote(l.ask("listed", askAda), "ada", agora.Yes)
	pages := 0
	for _, lie := range []func(object){
		func(page object) { page["requests"] = nil },
		func(page object) { page["requests"], page["next"] = nil, "a" },
		func(page object) { pages++; page["requests"], page["next"] = nil, fmt.Sprintf("%09d", pages) },
		func(page object) { page["requests"] = []object{{"id": "invented"}} },
	} {
		l.equal(l.queued(l.through("gate.requests", lie, l.cluster.URLs()...), "listed"), []string{"listed"})
	}
}
