package client

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api/apitest"
	"github.com/deliberd/deliberd/internal/sys/token"
)

// cutOff is a node whose streams say what they are told and then break. It
// keeps from where each was resumed.
func cutOff(t *testing.T, streams ...string) (url string, resumed func() []string) {
	t.Helper()
	var mu sync.Mutex
	var from []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		n := len(from)
		from = append(from, r.Header.Get("Last-Event-ID"))
		if n < len(streams) {
			fmt.Fprint(w, streams[n])
			_ = http.NewResponseController(w).Flush()
		}
		panic(http.ErrAbortHandler)
	}))
	t.Cleanup(server.Close)
	return server.URL, func() []string {
		mu.Lock()
		defer mu.Unlock()
		return from
	}
}

func event(index int) string {
	return fmt.Sprintf("id: %d\nevent: x\ndata: {\"index\":%d}\n\n", index, index)
}

func TestAStreamMayBreakAsOftenAsItLikesWhileItGoesOnBetween(t *testing.T) {
	t.Parallel()
	url, resumed := cutOff(t, event(1), event(2), event(3), event(4), event(5), event(6))
	b := apitest.New()
	client := ada(t, b, url)
	client.me.Cluster = apitest.Cluster
	var last uint64
	var end error
	for rec, err := range client.Events(context.Background(), 0, false) {
		last, end = max(last, rec.Index), err
	}
	// Nothing comes behind the sixth event: now it counts how often.
	if CodeOf(end) != CodeUnreachable || last != 6 || len(resumed()) != 6+4 {
		t.Errorf("ended behind %d after %d streams: %v", last, len(resumed()), end)
	}
}

func TestAStreamThatBreaksIsResumedBehindWhatWasSeen(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		first string
		seen  []uint64
		next  string
	}{
		"after an event":             {event(5), []uint64{5}, "5"},
		"after two events":           {event(5) + event(7), []uint64{5, 7}, "7"},
		"after a heartbeat":          {event(5) + ": heartbeat\nid: 9\n\n", []uint64{5}, "9"},
		"within an event":            {event(5) + strings.TrimSuffix(event(7), "\n"), []uint64{5}, "5"},
		"after the node has cut it":  {event(5) + "event: cut\ndata: {\"code\":\"slow_reader\",\"resume_after\":8}\n\n", []uint64{5}, "8"},
		"after a comment without id": {event(5) + ": hello\n\n", []uint64{5}, "5"},
		"before anything came":       {"", nil, "3"},
	} {
		t.Run(name, func(t *testing.T) {
			url, resumed := cutOff(t, c.first, event(99))
			b := apitest.New()
			client := ada(t, b, url)
			client.me.Cluster = apitest.Cluster
			var seen []uint64
			for rec, err := range client.Events(context.Background(), 3, false) {
				if err != nil {
					t.Fatal(err)
				}
				if rec.Index == 99 {
					break
				}
				seen = append(seen, rec.Index)
			}
			if !slices.Equal(seen, c.seen) || !slices.Equal(resumed(), []string{"3", c.next}) {
				t.Errorf("seen %v, want %v; resumed behind %q, want %s", seen, c.seen, resumed(), c.next)
			}
		})
	}
}

func TestATokenThatHasExpiredIsRenewed(t *testing.T) {
	n := newNode(t, apitest.New())
	n.Emit("agora.voted", "r1", nil, 1)
	c, ctx := ada(t, n.Backend, n.url), context.Background()
	expired, err := token.Make(c.me.key, apitest.Cluster, "ada", time.Now().Add(-2*time.Hour), time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	age := func() { c.token, c.renew = expired, time.Now().Add(time.Hour) } // as after this machine has slept
	age()
	if err := c.Query(ctx, "agora.get", nil, nil); err != nil {
		t.Errorf("a query: %v", err)
	}
	age()
	if _, _, err := c.Inbox(ctx, 0, ""); err != nil {
		t.Errorf("the inbox: %v", err)
	}
	age()
	for rec, err := range c.Events(ctx, 0, false) {
		if err != nil || rec.Subject != "r1" {
			t.Errorf("events: %+v %v", rec, err)
		}
		break
	}
}

func TestATokenIsUsedAgainAndRenewedBeforeItEnds(t *testing.T) {
	c := ada(t, apitest.New(), "http://x")
	c.me.Cluster = apitest.Cluster
	ctx := context.Background()
	bearer := func() string {
		t.Helper()
		text, err := c.bearer(ctx, false)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	bearer()
	if left := time.Until(c.renew); left <= 0 || left >= tokenLife {
		t.Errorf("a token of %v is renewed after %v", tokenLife, left)
	}
	c.token = "kept"
	if bearer() != "kept" {
		t.Error("a good token is not used again")
	}
	c.renew = time.Now().Add(-time.Second)
	if bearer() == "kept" {
		t.Error("a token near its end is used again")
	}
}
