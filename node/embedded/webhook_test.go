//go:build e2e

package embedded_test

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/deliberatic"
	"github.com/deliberd/deliberd/deliberatic/pulse"
	"github.com/deliberd/deliberd/internal/sys/token"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/webhook"
)

// inbox is a webhook's receiver.
type inbox struct {
	client.Receiver
	server *httptest.Server
	mu     sync.Mutex
	fail   int // so many of the next deliveries are not taken
	seen   []client.Delivery
	twice  int
	failed int
}

func (b *inbox) take(_ context.Context, d client.Delivery) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.fail > 0 {
		b.fail--
		b.failed++
		return errors.New("busy")
	}
	if slices.ContainsFunc(b.seen, func(old client.Delivery) bool { return old.Event.ID == d.Event.ID }) {
		b.twice++
		return nil
	}
	b.seen = append(b.seen, d)
	return nil
}

func (b *inbox) subjects() (all []string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, d := range b.seen {
		all = append(all, d.Event.Subject)
	}
	return all
}

// newInbox has an agent ask for events.
func (l *lab) newInbox(who string, add webhook.Add) *inbox {
	l.Helper()
	b := &inbox{}
	b.Handle, b.Client = b.take, l.as(who, l.urls...)
	b.server = httptest.NewServer(&b.Receiver)
	l.Cleanup(func() { b.server.CloseClientConnections(); b.server.Close() })
	add.URL = b.server.URL + "/hook?secret=1"
	w, _, err := client.Do(l.ctx, b.Client, webhook.KindAdd, add)
	l.must(err)
	b.Webhook = w.ID
	return b
}

// pulse plays a round and has PULSE told of it: by a webhook, and by every node's stream.
func (l *lab) pulse() {
	l.Helper()
	b := l.newInbox("ada", webhook.Add{Form: webhook.Pulse})
	ada := l.as("ada", l.urls...)
	do := func(c *client.Client, verb string, body object) deliberatic.Answer {
		l.Helper()
		a, err := c.Do(l.ctx, "deliberatic."+verb, body)
		l.must(err)
		var out deliberatic.Answer
		l.must(json.Unmarshal(a.Result, &out))
		return out
	}
	round := do(ada, "open", object{"title": "Go?", "participants": []string{l.cast["ada"].ID}, "minimum": 1, "task": object{"trace_id": "t-1"}}).Round
	winner := do(ada, "position", object{"round": round, "answer": "go", "final": true}).Argument
	do(ada, "confirm", object{"round": round, "winner": winner, "accept": true})
	do(l.as(embedded.OperatorID, l.urls...), "outcome", object{"round": round, "answer": "stay", "unstated": true})
	l.await("the five phases", func() bool { return len(b.subjects()) == 5 })
	var told []string
	b.mu.Lock()
	for _, d := range b.seen {
		told = append(told, d.Event.ID+" "+d.Event.Type+" "+d.Event.TraceID)
	}
	b.mu.Unlock()
	if !strings.HasSuffix(told[3], pulse.ResultType+" t-1") || !strings.HasSuffix(told[4], pulse.SignalType+" t-1") {
		l.Errorf("%q", told)
	}
	texts := map[string]bool{}
	for _, url := range l.urls {
		texts[l.stream(url, "ada", 5)] = true
	}
	if len(texts) != 1 {
		l.Errorf("nodes tell PULSE different things: %v", texts)
	}
	for text := range texts {
		for _, one := range told {
			if id, _, _ := strings.Cut(one, " "); !strings.Contains(text, id) {
				l.Errorf("the streams lack %s", one)
			}
		}
	}
}

// stream reads the first events of PULSE that a node tells.
func (l *lab) stream(url, who string, n int) (text string) {
	l.Helper()
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	bearer, err := token.Make(l.cast[who].Key(), l.Node(0).Cluster(), l.cast[who].ID, time.Now(), time.Minute)
	l.must(err)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/events?form=pulse&since=0", nil)
	l.must(err)
	req.Header.Set("Authorization", "Bearer "+bearer)
	res, err := http.DefaultClient.Do(req)
	l.must(err)
	defer res.Body.Close()
	for lines := bufio.NewScanner(res.Body); n > 0 && lines.Scan(); {
		if data, ok := strings.CutPrefix(lines.Text(), "data: "); ok {
			text += data + "\n"
			n--
		}
	}
	return text
}

func TestAWebhookGetsEveryEventInOrderAlsoFromTheNextLeader(t *testing.T) {
	l := newLab(t, quick, nil)
	b := l.newInbox("kim", webhook.Add{Types: []string{"acp.submitted"}})
	b.mu.Lock()
	b.fail = 1
	b.mu.Unlock()
	ada := l.as("ada", l.urls...)
	var want []string
	submit := func(n int) {
		for i := range n {
			a, err := ada.Do(l.ctx, "acp.submit", observation(i))
			l.must(err)
			want = append(want, a.ActionID)
		}
	}
	arrived := func() bool { return slices.Equal(b.subjects(), want) }
	submit(5)
	l.await("the first events", arrived)
	l.pulse()
	l.must(l.Kill(l.leader()))
	submit(3)
	l.await("the events after the leader's end", arrived)

	b.mu.Lock()
	defer b.mu.Unlock()
	if b.failed != 1 || b.twice > 5 {
		t.Errorf("%d deliveries failed, %d came twice", b.failed, b.twice)
	}
	for i, d := range b.seen[1:] {
		if before := b.seen[i]; d.After > before.Leaf || d.Leaf <= before.Leaf || d.Event.Type != "acp.submitted" {
			t.Errorf("%v follows %v", d.ID, before.ID)
		}
	}
	var rec client.Record
	if err := json.Unmarshal(b.seen[0].Event.Data, &rec); err != nil || rec.Index != b.seen[0].Leaf || rec.Finality != "attested" {
		t.Errorf("%s: %v", b.seen[0].Event.Data, err)
	}
	var list webhook.List
	l.must(l.as(embedded.OperatorID, l.urls...).Query(l.ctx, string(webhook.QueryList), struct{}{}, &list))
	if len(list.Webhooks) != 2 || list.Webhooks[0].Owner != l.cast["kim"].ID {
		t.Errorf("the operator sees %+v", list)
	}
	res, err := http.Post(b.server.URL, "application/json", http.NoBody)
	l.must(err)
	defer res.Body.Close()
	if res.StatusCode != http.StatusUnauthorized {
		t.Errorf("an unsigned delivery: %s", res.Status)
	}
}
