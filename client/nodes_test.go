package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/api/apitest"
)

// nodes answers in the place of a cluster, without a network.
type nodes func(r *http.Request) (string, error)

func (n nodes) RoundTrip(r *http.Request) (*http.Response, error) {
	text, err := n(r)
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(text)), Request: r}, nil
}

func refusal(code string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"error":{"message":"No.","data":{"code":%q,"fix":"wait"}}}`, code)
}

func clientOf(t *testing.T, n int, answer nodes) *Client {
	t.Helper()
	var urls []string
	for i := range n {
		urls = append(urls, fmt.Sprint("http://node", i))
	}
	me, err := NewIdentity("ada")
	if err != nil {
		t.Fatal(err)
	}
	me.Cluster = apitest.Cluster
	c, err := New(urls, As(me), WithHTTP(&http.Client{Transport: answer}))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAllNodesAreAskedAtOnceAndOnlyThenAPauseIsMade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var asked []string
		began := time.Now()
		c := clientOf(t, 3, func(r *http.Request) (string, error) {
			asked = append(asked, fmt.Sprint(r.URL.Host, " ", time.Since(began)))
			if len(asked) == 7 {
				return `{"jsonrpc":"2.0","id":1,"result":{}}`, nil
			}
			return refusal(api.CodeNoLeader), nil
		})
		if _, err := c.Status(context.Background()); err != nil {
			t.Fatal(err)
		}
		want := []string{"node0 0s", "node1 0s", "node2 0s", "node0 50ms", "node1 50ms", "node2 50ms", "node0 150ms"}
		if !slices.Equal(asked, want) {
			t.Errorf("asked %q, want %q", asked, want)
		}
	})
}

func TestNobodyIsGivenUpAfterOneFailureAndEverybodyAfterTwo(t *testing.T) {
	for _, n := range []int{1, 3} {
		synctest.Test(t, func(t *testing.T) {
			asked, heals := 0, 2*n
			c := clientOf(t, n, func(*http.Request) (string, error) {
				if asked++; asked == heals {
					return `{"jsonrpc":"2.0","id":1,"result":{}}`, nil
				}
				return "", errors.New("refused")
			})
			if _, err := c.Status(context.Background()); err != nil {
				t.Errorf("the last of %d tries went well: %v", heals, err)
			}
			asked, heals = 0, 2*n+1
			if _, err := c.Status(context.Background()); CodeOf(err) != CodeUnreachable || asked != 2*n {
				t.Errorf("%v after %d tries", err, asked)
			}
		})
	}
}

func TestALongPollHasItsWaitBesidesWhatARequestMayTake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, wait := range []time.Duration{0, pollTime} {
			var limit time.Duration
			c := clientOf(t, 3, func(r *http.Request) (string, error) {
				at, _ := r.Context().Deadline()
				limit = time.Until(at)
				return `{"jsonrpc":"2.0","id":1,"result":{"asks":[],"version":""}}`, nil
			})
			if _, _, err := c.Inbox(context.Background(), wait, ""); err != nil || limit != wait+c.patience/4 {
				t.Errorf("a poll of %v is ended after %v (%v)", wait, limit, err)
			}
		}
	})
}
