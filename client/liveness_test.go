package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
)

// The tests of this file run on synctest's clock, so their durations are exact.

const emptyInbox = `{"jsonrpc":"2.0","id":1,"result":{"asks":[],"version":"v"}}`

func isProbe(r *http.Request) bool { return r.URL.Path == "/healthz" }

// hang is what a frozen node does with a request.
func hang(r *http.Request) (string, error) {
	<-r.Context().Done()
	return "", r.Context().Err()
}

// after answers a request once some time has passed.
func after(d time.Duration, r *http.Request, text string) (string, error) {
	select {
	case <-time.After(d):
		return text, nil
	case <-r.Context().Done():
		return "", r.Context().Err()
	}
}

func waitOf(t *testing.T, r *http.Request) time.Duration {
	var call struct {
		Params struct {
			WaitMS int64 `json:"wait_ms"`
		}
	}
	if err := json.NewDecoder(r.Body).Decode(&call); err != nil {
		t.Error(err)
	}
	return time.Duration(call.Params.WaitMS) * time.Millisecond
}

func TestALongPollLeavesAFrozenNodeAndKeepsTheRestOfItsWait(t *testing.T) {
	t.Parallel()
	for _, freezes := range []time.Duration{0, 31 * time.Second, 59 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var moved time.Duration
			c := clientOf(t, 2, func(r *http.Request) (string, error) {
				var wait time.Duration
				if !isProbe(r) {
					wait = waitOf(t, r)
				}
				if r.URL.Host == "node0" && time.Since(began)+wait >= freezes {
					return hang(r)
				}
				if r.URL.Host == "node1" && !isProbe(r) && moved == 0 {
					moved = time.Since(began)
				}
				return after(wait, r, emptyInbox)
			})
			_, _, err := c.Inbox(t.Context(), time.Minute, "")
			if took := time.Since(began); err != nil || moved > freezes+quietTime+probeTime || took != max(time.Minute, moved) {
				t.Errorf("frozen after %v: moved after %v and ended after %v (%v)", freezes, moved, took, err)
			}
		})
	}
}

func TestALongPollMovesOnWhenItsNodeGoesAwayAfterThePatience(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		nodes  int
		answer string // empty: the connection breaks
		want   string
	}{
		"the connection breaks":  {2, "", ""},
		"the node stops":         {2, refusal(api.CodeStopping), ""},
		"there is no leader":     {2, refusal(api.CodeNoLeader), api.CodeNoLeader},
		"there is no other node": {1, refusal(api.CodeStopping), api.CodeStopping},
	} {
		synctest.Test(t, func(t *testing.T) {
			first := true
			client := clientOf(t, c.nodes, func(r *http.Request) (string, error) {
				if isProbe(r) || !first {
					return emptyInbox, nil
				}
				first = false
				if time.Sleep(pollTime - time.Second); c.answer == "" {
					return "", errors.New("connection reset")
				}
				return c.answer, nil
			})
			client.patience = time.Second
			if _, _, err := client.Inbox(t.Context(), time.Minute, ""); CodeOf(err) != c.want {
				t.Errorf("%s: got %v, want code %q", name, err, c.want)
			}
		})
	}
}

func TestCallsLeaveFrozenNodesTogetherForOneThatAnswers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var probes atomic.Int32
		c := clientOf(t, 3, func(r *http.Request) (string, error) {
			if r.URL.Host == "node0" && isProbe(r) {
				probes.Add(1)
			}
			if r.URL.Host != "node2" {
				return hang(r)
			}
			return after(time.Millisecond, r, `{"jsonrpc":"2.0","id":1,"result":{}}`)
		})
		c.patience = time.Hour
		began := time.Now()
		var wg sync.WaitGroup
		for range 5 {
			wg.Go(func() {
				if _, err := c.Do(t.Context(), "agora.vote", map[string]any{}); err != nil {
					t.Error(err)
				}
			})
		}
		wg.Wait()
		if took := time.Since(began); took > quietTime+probeTime+time.Second || probes.Load() != 1 {
			t.Errorf("the calls took %v and %d probes of the first node, want one probe's time", took, probes.Load())
		}
	})
}

func TestAProbeCountsOnceItDialsOrHasAConnection(t *testing.T) {
	t.Parallel()
	for name, step := range map[string]func(*httptrace.ClientTrace){
		"dials":               func(trace *httptrace.ClientTrace) { trace.ConnectStart("tcp", "node0") },
		"reuses a connection": func(trace *httptrace.ClientTrace) { trace.GotConn(httptrace.GotConnInfo{}) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := clientOf(t, 2, func(r *http.Request) (string, error) {
				if r.URL.Host == "node1" {
					return "{}", nil
				}
				trace := httptrace.ContextClientTrace(r.Context())
				trace.GetConn("node0")
				step(trace)
				return hang(r)
			})
			if !c.isFrozen(t.Context(), 0) {
				t.Errorf("a node that ignores a probe which %s is not found frozen", name)
			}
		})
	}
}

func TestAWriteThatAFrozenNodeTookStaysInDoubt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := clientOf(t, 2, func(r *http.Request) (string, error) {
			if r.URL.Host == "node1" {
				return refusal(api.CodeNoLeader), nil
			}
			if !isProbe(r) {
				httptrace.ContextClientTrace(r.Context()).GotConn(httptrace.GotConnInfo{})
			}
			return hang(r)
		})
		c.patience = time.Minute
		if _, err := c.Do(t.Context(), "agora.vote", map[string]any{}); CodeOf(err) != api.CodeTimeout {
			t.Errorf("got %v, want timeout", err)
		}
	})
}

func TestANodeThatIsNotShownFrozenKeepsItsLongCall(t *testing.T) {
	t.Parallel()
	answers := func(*http.Request) (string, error) { return "{}", nil }
	slowly := func(r *http.Request) (string, error) { return after(2*probeTime, r, "{}") }
	refused := func(*http.Request) (string, error) { return "", errors.New("connection refused") }
	queues := func(r *http.Request) (string, error) {
		httptrace.ContextClientTrace(r.Context()).GetConn("node0")
		return hang(r)
	}
	for name, c := range map[string]struct {
		nodes      int
		own, other nodes // the answers to probes
		probes     int32 // at most
	}{
		"it answers probes":                 {2, answers, answers, 30},
		"it is stopping":                    {2, refused, answers, 30},
		"all nodes are slow":                {2, slowly, slowly, 30},
		"the others are down":               {2, hang, refused, 30},
		"the probe waits for a connection":  {2, queues, answers, 30},
		"it is the only one, and is silent": {1, hang, nil, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			const polls = int32(time.Minute / pollTime)
			var calls, probes atomic.Int32
			client := clientOf(t, c.nodes, func(r *http.Request) (string, error) {
				if !isProbe(r) {
					calls.Add(1)
					return after(waitOf(t, r), r, emptyInbox)
				}
				if probes.Add(1); r.URL.Host == "node0" {
					return c.own(r)
				}
				return c.other(r)
			})
			if _, _, err := client.Inbox(t.Context(), time.Minute, ""); err != nil || calls.Load() != polls || probes.Load() > c.probes {
				t.Errorf("%s: %d calls and %d probes (%v), want %d and at most %d", name, calls.Load(), probes.Load(), err, polls, c.probes)
			}
		})
	}
}

func TestAGatewayWhoseNodeIsDownIsNoPlaceToMoveTo(t *testing.T) {
	t.Parallel()
	gateway := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer gateway.Close()
	b := apitest.New()
	c := ada(t, b, gateway.URL, newNode(t, b).url)
	if down, up := c.probe(t.Context(), 0), c.probe(t.Context(), 1); down || !up {
		t.Errorf("the gateway passes the probe: %v, the node: %v", down, up)
	}
}

// streams is a transport whose response bodies are written while they are read.
type streams func(r *http.Request, body io.Writer)

func (s streams) RoundTrip(r *http.Request) (*http.Response, error) {
	if isProbe(r) && r.URL.Host == "node0" {
		_, err := hang(r)
		return nil, err
	}
	out, in := io.Pipe()
	context.AfterFunc(r.Context(), func() { in.CloseWithError(r.Context().Err()) })
	if isProbe(r) {
		in.Close()
	} else {
		go s(r, in)
	}
	return &http.Response{StatusCode: http.StatusOK, Body: out, Request: r}, nil
}

// The first node never answers a probe, so only its events keep the stream there.
func TestAStreamStaysWhileItFlowsAndResumesElsewhereWhenItsNodeFreezes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const gap = quietTime + probeTime/4 // so that no event coincides with a probe
		var opened []string
		c := clientOf(t, 2, nil)
		c.http.Transport = streams(func(r *http.Request, body io.Writer) {
			opened = append(opened, r.URL.Host+" after "+r.Header.Get("Last-Event-ID"))
			if r.URL.Host == "node1" {
				_, _ = io.WriteString(body, event(4))
				return
			}
			for index := 1; index <= 3; index++ {
				_, _ = io.Copy(body, strings.NewReader(event(index)))
				time.Sleep(gap)
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		var seen []uint64
		for rec, err := range c.Events(ctx, 0, false) {
			if seen = append(seen, rec.Index); err != nil || rec.Index == 4 {
				break
			}
		}
		if !slices.Equal(seen, []uint64{1, 2, 3, 4}) || !slices.Equal(opened, []string{"node0 after 0", "node1 after 3"}) {
			t.Errorf("got events %v from streams %q, want 1 to 3 from node0 and 4 from node1", seen, opened)
		}
	})
}

func TestAFinishedCallOrStreamCausesNoProbes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var probes atomic.Int32
		c := clientOf(t, 2, func(r *http.Request) (string, error) {
			if isProbe(r) {
				probes.Add(1)
				return "{}", nil
			}
			if r.URL.Path == "/events" {
				return after(quietTime*3/2, r, event(1))
			}
			return after(waitOf(t, r), r, emptyInbox)
		})
		for range c.Events(t.Context(), 0, false) {
			break
		}
		for _, wait := range []time.Duration{quietTime / 2, quietTime * 3 / 2} {
			if _, _, err := c.Inbox(t.Context(), wait, ""); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
		}
		if got := probes.Load(); got != 2 {
			t.Errorf("got %d probes, want one during the stream and one during the longer call", got)
		}
	})
}
