package gate_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/internal/rules/activity"
	"github.com/deliberd/deliberd/internal/service/outbox"
)

// rewriting changes the responses to the requests that name a method.
type rewriting struct {
	method string
	change func(response []byte) []byte
}

func (w rewriting) RoundTrip(r *http.Request) (*http.Response, error) {
	body := must(io.ReadAll(must(r.GetBody())))
	response, err := http.DefaultTransport.RoundTrip(r)
	if err != nil || !bytes.Contains(body, []byte(w.method)) {
		return response, err
	}
	defer response.Body.Close()
	text := w.change(must(io.ReadAll(response.Body)))
	response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(text)), int64(len(text))
	return response, nil
}

func (l *laptop) flushThrough(w rewriting) error {
	return l.sender(client.WithHTTP(&http.Client{Transport: w})).Flush(l.Context())
}

// ignorant makes a node answer as one that does not know batches.
type ignorant struct{}

func (ignorant) RoundTrip(r *http.Request) (*http.Response, error) {
	body := bytes.ReplaceAll(must(io.ReadAll(must(r.GetBody()))), []byte(activity.KindLog), []byte("gate.lag"))
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))
	return http.DefaultTransport.RoundTrip(r)
}

func TestAFalseRefusalLeavesTheCallInTheQueue(t *testing.T) {
	l := newLaptop(t, newCluster(t, 1))
	l.numbered(1, 1)
	err := l.sender(client.WithHTTP(&http.Client{Transport: ignorant{}})).Flush(t.Context())
	if status := must(l.queue.Status()); err == nil || status.Unsent != 1 || status.Trouble == nil {
		t.Errorf("%v: %+v", err, status)
	}
	l.want("1")
}

func TestOnlyAProofTakesACallOutOfTheQueue(t *testing.T) {
	l := newLaptop(t, newCluster(t, 1))
	l.numbered(1, 1)
	l.want("1")
	states := must(filepath.Glob(filepath.Join(outbox.Dir(l.queue.Audit), "*.[01]")))
	earlier := [][]byte{must(os.ReadFile(states[0])), must(os.ReadFile(states[1]))}
	l.numbered(2, 2)
	first := l.sent()[0].Call.Call
	l.check(errors.Join(os.WriteFile(states[0], earlier[0], 0o600), os.WriteFile(states[1], earlier[1], 0o600)))
	l.numbered(3, 3)
	calls := regexp.MustCompile(`"call":"(\w{26})"`).FindAllStringSubmatch(string(must(os.ReadFile(l.queue.Audit))), -1)
	lied := false
	l.check(l.flushThrough(rewriting{string(activity.QueryActivity), func(text []byte) []byte {
		lied = lied || strings.Contains(string(text), first)
		return bytes.ReplaceAll(text, []byte(first), []byte(calls[len(calls)-1][1]))
	}}))
	if l.want("1 2 3"); !lied {
		t.Error("the node was not asked")
	}
}
