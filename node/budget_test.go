package node

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/loglimit"
)

// logLines keeps a node's log, with debug lines.
type logLines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logLines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logLines) with(text string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(strings.Split(l.text.String(), "\n"), func(line string) bool { return !strings.Contains(line, text) })
}

func startLogged(t *testing.T) (*solo, *logLines) {
	s, log := founded(t), &logLines{}
	s.cfg.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	s.start()
	return s, log
}

// Package p2p tests that the page's rows are those that it enforces.
func TestEveryProtocolThatANodeServesHasItsBounds(t *testing.T) {
	t.Parallel()
	s, log := startLogged(t)
	page, err := os.ReadFile("../docs/internals/peers.md")
	s.Must(err)
	rows, _, _ := strings.Cut(string(page), "## Messages")
	s.Await(func() bool { return len(log.with("protocol=addresses")) > 0 }) // it is served from the background
	served := log.with(`msg="serving a protocol"`)
	for _, line := range served {
		if _, name, _ := strings.Cut(line, "protocol="); !strings.Contains(rows, "\n| `"+name+"` |") {
			t.Errorf("protocol %s needs a row in p2p/bounds.go and docs/internals/peers.md", name)
		}
	}
	if listed := strings.Count(rows, "\n| `"); len(served) != listed {
		t.Errorf("the node serves %d protocols, and %d are listed", len(served), listed)
	}
}

func TestANodeNamesAPeerThatItHasCutOffAndLimitsItsLogLines(t *testing.T) {
	t.Parallel()
	s, log := startLogged(t)
	peer := s.must2(EnsureKeys(t.TempDir(), rand.Reader)).ID()
	s.Node.parts.Host.Exceeded(peer, errors.New("an endless state"))
	st, err := s.Node.Status(context.Background())
	s.Must(err)
	if len(st.CutOff) != 1 || st.CutOff[0].NodeID != peer || st.CutOff[0].Reason != "an endless state" || st.CutOff[0].UntilMS == 0 {
		t.Errorf("status: %+v", st.CutOff)
	}
	if got := s.Node.reading().CutOff; !slices.Equal(got, []string{peer}) {
		t.Errorf("metrics: %v", got)
	}
	for range 100 {
		s.Node.log.Error("a peer repeats itself", "peer", peer)
	}
	if got := len(log.with("a peer repeats itself")); got != loglimit.Burst {
		t.Errorf("%d lines", got)
	}
}
