package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
)

// Tests in this file run the program as its users do: separate processes on
// loopback, the command line, kill -9. Only plain calls run in this process.

// lab is a folder in which processes run.
type lab struct {
	*testing.T
	bin, dir string
	direct   bool // commands run in this process, so their paths must be absolute
}

func newLab(t *testing.T) *lab {
	testmode.E2E(t)
	t.Parallel() // behind the tests that change the working folder
	bin, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	return &lab{T: t, bin: bin, dir: t.TempDir()}
}

// proc is one running node.
type proc struct {
	*harness.Node
	bin string // another build than the lab's
}

// patience bounds every wait for the processes.
const patience = 3 * time.Minute

// onlyCalls reports whether a command is a plain call to a node that names its key directory.
// Tests make hundreds, and starting a process costs ten times as much as the call.
func onlyCalls(args []string) bool {
	return slices.Contains([]string{"agent", "acp", "agora", "round"}, args[0]) && slices.Contains(args, "--node") && slices.Contains(args, "--keys")
}

// try runs one command and returns its standard output.
func (l *lab) try(args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	var out, errs bytes.Buffer
	var err error
	if line := append([]string{"--timeout", "2m"}, args...); l.direct || onlyCalls(args) {
		if code := run(ctx, line, strings.NewReader(""), &out, &errs); code != cli.ExitDone {
			err = fmt.Errorf("exit status %d", code)
		}
	} else {
		cmd := exec.CommandContext(ctx, l.bin, line...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = l.dir, &out, &errs
		err = cmd.Run()
	}
	if err != nil {
		return out.String(), fmt.Errorf("deliberd %s: %w: %s", strings.Join(args, " "), err, errs.String())
	}
	return out.String(), nil
}

func (l *lab) do(args ...string) string {
	l.Helper()
	out, err := l.try(args...)
	if err != nil {
		l.Fatal(err)
	}
	return out
}

// get runs a command with --json and decodes what it prints.
func get[T any](l *lab, args ...string) T {
	l.Helper()
	var v T
	out := l.do(append(args, "--json")...)
	if err := json.Unmarshal([]byte(out), &v); err != nil {
		l.Fatalf("%v printed %q: %v", args, out, err)
	}
	return v
}

// place chooses a folder and addresses for a node.
func (l *lab) place(name string) *proc {
	return &proc{Node: harness.NewNode(l, filepath.Join(l.dir, name))}
}

// start runs the node of a folder.
func (l *lab) start(p *proc) {
	cmd := exec.Command(cmp.Or(p.bin, l.bin), "run", "--config", p.Config())
	cmd.Env = append(os.Environ(), "GOGC=100") // the default, since tests bound a node's memory
	p.Start(cmd)
}

type statusView struct {
	NodeID       string `json:"node_id"`
	Role, Leader string
	Epoch        uint64
	AppliedIndex uint64 `json:"applied_index"`
	Voters       []string
	Ready        bool
	Tolerance    int     `json:"byzantine_tolerance"`
	DecisionLog  logHead `json:"decision_log"`
	Attested     *logHead
	Diverged     []string
}

type logHead struct {
	Size uint64
	Root string
}

func status(p *proc) (statusView, error) {
	var st statusView
	err := p.Call(context.Background(), "node.status", &st)
	return st, err
}

// await waits for a condition and says what was wrong if it does not come.
func (l *lab) await(what string, cond func() error) {
	l.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := harness.Await(ctx, 20*time.Millisecond, cond); err != nil {
		l.Fatalf("%s: %v", what, err)
	}
}

func (l *lab) awaitReady(ps ...*proc) {
	l.Helper()
	for _, p := range ps {
		l.await(filepath.Base(p.Home)+" is ready", func() error {
			st, err := status(p)
			if err == nil && !st.Ready {
				err = fmt.Errorf("%+v", st)
			}
			return err
		})
	}
}

// awaitSameLog waits until all nodes have the same decision log.
func (l *lab) awaitSameLog(ps ...*proc) statusView {
	l.Helper()
	var first statusView
	l.await("the decision logs are the same", func() (err error) {
		if first, err = status(ps[0]); err != nil {
			return err
		}
		for _, p := range ps[1:] {
			st, err := status(p)
			if err != nil {
				return err
			}
			if st.DecisionLog != first.DecisionLog {
				return fmt.Errorf("%s has %+v, %s has %+v", filepath.Base(p.Home), st.DecisionLog, filepath.Base(ps[0].Home), first.DecisionLog)
			}
		}
		return nil
	})
	return first
}

// as completes a command with who acts and where.
func (l *lab) as(who string, p *proc, args ...string) []string {
	return append(args, "--as", who, "--node", p.URL, "--keys", filepath.Join(l.dir, "keys"))
}

// agents registers agents under an operator with authority in a domain.
func (l *lab) agents(operator string, p *proc, names ...string) {
	l.Helper()
	for _, name := range names {
		l.do("agent", "new", name, "--keys", filepath.Join(l.dir, "keys"))
		l.do(l.as(operator, p, "agent", "register", name)...)
		l.do(l.as(operator, p, "agent", "grant", name, "hydraulics", "--authority", "0.9", "--trust", "0.9")...)
	}
}

type answerView struct {
	ActionID string `json:"action_id"`
	Result   struct {
		Round   string `json:"round"`
		Verdict *verdictView
	}
}

type verdictView struct {
	Status       string
	Path         string
	Winner       string
	EvidenceRoot string `json:"evidence_root"`
	Certificate  *struct{ Signers int }
}

type roundView struct {
	State   struct{ Phase string }
	Verdict *verdictView
}

// closeRound opens a round at one node and feeds it through the others: two
// positions too close to call. It returns the round once it is contested.
func (l *lab) closeRound(ps []*proc) string {
	l.Helper()
	round := get[answerView](l, l.as("ada", ps[0], "round", "open", "Which pump?", "--participants", "ada,ben,cyd,dee")...).ActionID
	l.do(l.as("ada", ps[1], "round", "position", round, "--answer", "pump A", "--evidence", "type=performance,value=0.8,width=0.2")...)
	l.do(l.as("ben", ps[2], "round", "position", round, "--answer", "pump B", "--evidence", "type=performance,value=0.78,width=0.2")...)
	l.do(l.as("cyd", ps[3%len(ps)], "round", "resolve", round)...)
	return round
}

// decideClearRound checks that a round with one much stronger position takes the fast path at every node.
func (l *lab) decideClearRound(ps []*proc) {
	l.Helper()
	round := get[answerView](l, l.as("ada", ps[0], "round", "open", "Which valve?", "--participants", "ada,ben,cyd,dee")...).ActionID
	l.do(l.as("ada", ps[1], "round", "position", round, "--answer", "valve A", "--evidence", "type=performance,value=0.95,width=0.05")...)
	l.do(l.as("ben", ps[2], "round", "position", round, "--answer", "valve B", "--evidence", "type=performance,value=0.2,width=0.5")...)
	l.do(l.as("cyd", ps[3], "round", "resolve", round)...)
	for i, who := range []string{"ada", "cyd", "dee"} {
		l.do(l.as(who, ps[i], "round", "confirm", round)...)
	}
	if v := l.awaitVerdict(round, ps...); v.Path != "fast" || v.Certificate != nil || len(v.EvidenceRoot) != 64 {
		l.Fatalf("verdict %+v", v)
	}
}

// finish lets everybody say that they have nothing to add, so that the round freezes.
func (l *lab) finish(round string, ps []*proc) {
	l.Helper()
	for i, who := range []string{"ada", "ben", "cyd", "dee"} {
		l.do(l.as(who, ps[i%len(ps)], "round", "done", round)...)
	}
}

// awaitVerdict waits for the round's verdict at every node and checks that it is one.
func (l *lab) awaitVerdict(round string, ps ...*proc) verdictView {
	l.Helper()
	var first verdictView
	for i, p := range ps {
		l.await("a verdict at "+filepath.Base(p.Home), func() error {
			out, err := l.try(l.as("ada", p, "round", "show", round, "--json")...)
			if err != nil {
				return err
			}
			var v roundView
			if err := json.Unmarshal([]byte(out), &v); err != nil {
				return err
			}
			if v.Verdict == nil {
				return errors.New("phase " + v.State.Phase)
			}
			if i == 0 {
				first = *v.Verdict
			}
			if v.Verdict.EvidenceRoot != first.EvidenceRoot || v.Verdict.Winner != first.Winner || v.Verdict.Path != first.Path {
				l.Fatalf("%s says %+v, %s says %+v", filepath.Base(p.Home), v.Verdict, filepath.Base(ps[0].Home), first)
			}
			return nil
		})
	}
	return first
}
