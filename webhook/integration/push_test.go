package integration

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/testkit/pushtest"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/machine"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/registry"
	"github.com/deliberd/deliberd/webhook"
)

type object = map[string]any

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// lab is one node with the agents ada and ben and the person kim, all with a grant in ops.
type lab struct {
	*testing.T
	clients map[string]*client.Client
}

func newLab(t *testing.T, tune func(int, *node.Config)) lab {
	cluster := testcluster.Start(t, embedded.Config{Tune: tune})
	l := lab{t, map[string]*client.Client{"op": must(cluster.Client(cluster.Operator()))}}
	for id, kind := range map[string]machine.PrincipalKind{"ada": machine.Agent, "ben": machine.Agent, "kim": machine.Human} {
		me := must(client.NewIdentity(id))
		me.Cluster = cluster.Operator().Cluster
		l.do("op", "registry.register", must(registry.NewRegister(me.Cluster, embedded.OperatorID, id, kind, id, me.Key())))
		l.do("op", "registry.grant", object{"principal": id, "pattern": "ops", "authority": 1, "trust": 1})
		l.clients[id] = must(cluster.Client(me))
	}
	return l
}

// do returns the action's id.
func (l lab) do(who, kind string, body any) string {
	l.Helper()
	answer, err := l.clients[who].Do(l.Context(), kind, body)
	if err != nil {
		l.Fatalf("%s: %v", kind, err)
	}
	return answer.ActionID
}

func (l lab) subscribe(s *pushtest.Service) (id string) {
	keys := s.Keys()
	return l.do("kim", "webhook.add_push", webhook.AddPush{URL: s.URL + "/send/1", Keys: keys})
}

// problem waits until the delivery to one of kim's webhooks has failed.
func (l lab) problem(id string) webhook.Webhook {
	for ; ; time.Sleep(20 * time.Millisecond) {
		var list webhook.List
		if err := l.clients["kim"].Query(l.Context(), "webhook.list", object{}, &list); err != nil {
			l.Fatal(err)
		}
		for _, w := range list.Webhooks {
			if w.ID == id && w.Problem != "" {
				return w
			}
		}
	}
}

func TestNoResponseHasThePushKeys(t *testing.T) {
	t.Parallel()
	l := newLab(t, nil)
	id := l.subscribe(pushtest.New(t, http.StatusCreated))
	for _, kind := range []string{"webhook.resume", "webhook.remove"} {
		if answer := must(l.clients["kim"].Do(l.Context(), kind, webhook.Named{Webhook: id})); bytes.Contains(answer.Result, []byte("vapid")) {
			t.Errorf("%s: %s", kind, answer.Result)
		}
	}
}

func TestEachRequestThatWaitsIsPushedOnceWithoutItsArguments(t *testing.T) {
	t.Parallel()
	l, service := newLab(t, nil), pushtest.New(t, http.StatusCreated)
	l.subscribe(service)
	message := func(kind, subject, more string) string {
		return fmt.Sprintf(`{"kind":%q,"subject":%q,"from":"ada"%s}`, kind, subject, more)
	}
	call := object{"type": "tool_call", "id": "01MAN9CEQ5CKTNQDXZYDECJA5W", "server": "files", "tool": "shell", "arguments": object{"command": "make secret"}}
	vote := func(by, id string, voters ...string) {
		l.do(by, "agora.propose", object{"id": id, "action": object{"title": "secret"}, "voters": voters, "quorum": object{"type": "count", "value": 1}, "autoEvaluate": true})
	}
	// Deliveries are in order, so the push for a further vote ends what has been sent so far.
	expect := func(what string, want ...string) {
		t.Helper()
		last := rand.Text()
		vote("ada", last, "kim")
		var got []string
		for pushed := <-service.Messages; !strings.Contains(pushed, last); pushed = <-service.Messages {
			got = append(got, pushed)
		}
		l.do("kim", "agora.vote", object{"roundId": "ada/" + last, "choice": "no"})
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: got %v, want %v", what, got, want)
		}
	}

	escalated := l.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": call, "quorum": 1, "escalate_policy": "approval"})
	expect("an escalated proposal", message("acp", escalated, `,"call":true`))
	l.do("kim", "acp.resolve", object{"proposal_id": escalated, "outcome": "approved"})
	expect("its end")
	push := object{"type": "tool_call", "id": "2", "server": "coding-agents", "tool": "shell",
		"arguments": object{"agent": "codex", "command": "git push", "directory": "/srv/shop", "description": "secret"}}
	hooks := l.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": push, "quorum": 1, "escalate_policy": "approval"})
	expect("a coding agent's call", message("acp", hooks, `,"call":true`))
	l.do("kim", "acp.resolve", object{"proposal_id": hooks, "outcome": "approved"})
	review := l.do("ada", "acp.submit", object{"type": "proposal", "domain": "ops", "payload": call, "quorum": 2})
	expect("a review", message("acp", review, `,"call":true`))
	vote("ada", "one", "kim", "ben")
	expect("a vote", message("agora", "ada/one", ""))
	round := l.do("ada", "deliberatic.open", object{"title": "secret", "participants": []string{"ada", "ben", "kim"}})
	expect("a debate", message("deliberatic", round, ""))
	vote("ada", "two", "ben")
	vote("kim", "own", "kim", "ben")
	expect("the votes of others, and kim's own")

	l.do("kim", "acp.respond", object{"proposal_id": review, "response_type": "endorse", "confidence": 1})
	l.do("kim", "agora.vote", object{"roundId": "ada/one", "choice": "yes"})
	l.do("kim", "deliberatic.decline", object{"round": round, "reason": "away"})
	service = pushtest.New(t, http.StatusCreated)
	l.do("kim", "webhook.resume", object{"webhook": l.subscribe(service), "after": 0})
	expect("requests that are answered before their delivery")
}

func TestAPushWebhookIsPausedWhenItsSubscriptionHasEnded(t *testing.T) {
	t.Parallel()
	l, ids := newLab(t, nil), map[int]string{}
	for _, status := range []int{http.StatusNotFound, http.StatusGone, http.StatusForbidden} {
		ids[status] = l.subscribe(pushtest.New(t, status))
		l.do("kim", "webhook.test", webhook.Named{Webhook: ids[status]})
	}
	for status, want := range map[int]string{http.StatusNotFound: webhook.Gone, http.StatusGone: webhook.Gone, http.StatusForbidden: "status_403"} {
		if w := l.problem(ids[status]); w.Problem != want || w.Paused != (want == webhook.Gone) {
			t.Errorf("%d: %s, paused: %t", status, w.Problem, w.Paused)
		}
	}
}

func TestAPushServiceAtAPrivateAddressIsRefusedByDefault(t *testing.T) {
	t.Parallel()
	l, service := newLab(t, func(_ int, c *node.Config) { c.WebhookNetworks = nil }), pushtest.New(t, http.StatusCreated)
	id := l.subscribe(service)
	l.do("kim", "webhook.test", webhook.Named{Webhook: id})
	if w := l.problem(id); w.Problem != "private_address" || len(service.Messages) > 0 {
		t.Errorf("%s, and %d messages", w.Problem, len(service.Messages))
	}
}
