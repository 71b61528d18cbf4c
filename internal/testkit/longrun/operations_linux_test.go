package longrun

import (
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/deliberd/deliberd/internal/testkit/releases/session"
)

type object = session.Object

// patience bounds one operation with all its retries.
const patience = 2 * time.Minute

// operation is a decision, a backup or a read that has ended.
type operation struct {
	kind     string
	at, took time.Duration
	failed   bool
	decision // if it has made one
}

// ledger lists the operations in the order of their ends.
type ledger struct {
	mu    sync.Mutex
	ended []operation
}

func (l *ledger) add(op operation) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = append(l.ended, op)
}

func (l *ledger) operations() []operation {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clip(l.ended)
}

// decided lists the operations whose decisions were acknowledged.
func (l *ledger) decided() []operation {
	return slices.DeleteFunc(slices.Clone(l.operations()), func(op operation) bool { return op.id == "" })
}

// session has clients that begin at the node whose turn it is, and fail over to the others.
func (r *run) session(ctx context.Context, turn int, fatalf func(string, ...any)) *session.Session {
	s := &session.Session{Ctx: ctx, Cluster: r.Operator.Cluster, Keys: r.dir, Now: time.Now, HTTP: http.DefaultClient, Fatalf: fatalf}
	nodes := r.All()
	for i := range nodes {
		s.URLs = append(s.URLs, nodes[(turn+i)%len(nodes)].URL)
	}
	return s
}

// attempt records one operation. A failed call ends the operation's goroutine, and the run goes on.
func (r *run) attempt(kind string, turn int, do func(*session.Session) decision) {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	op := operation{kind: kind, at: time.Since(r.began)}
	s := r.session(ctx, turn, func(format string, args ...any) {
		op.failed = true
		r.note("%s failed: %.600s", kind, strings.TrimSpace(fmt.Sprintf(format, args...)))
		runtime.Goexit()
	})
	var running sync.WaitGroup
	running.Go(func() { op.decision = do(s) })
	running.Wait()
	op.took = time.Since(r.began) - op.at
	r.add(op)
}

func check(s *session.Session, err error) {
	if err != nil {
		s.Fatalf("%v", err)
	}
}

// command runs the program as the operator, and returns its JSON output.
func (r *run) command(s *session.Session, args ...string) []byte {
	var stderr strings.Builder
	cmd := exec.CommandContext(s.Ctx, r.Binary, append(args, "--json")...)
	cmd.Dir, cmd.Stderr = r.dir, &stderr
	cmd.Env = []string{
		"HOME=" + r.dir, "DELIBERD_KEYS=" + r.dir, "DELIBERD_AS=" + operator,
		"DELIBERD_NODE=" + strings.Join(s.URLs, ","), "DELIBERD_DATA=" + r.All()[0].Dir, // all nodes have the same admin token
	}
	output, err := cmd.Output()
	if err != nil {
		s.Fatalf("deliberd %s: %v: %s%s", strings.Join(args, " "), err, output, &stderr)
	}
	return output
}
