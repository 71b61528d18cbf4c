//go:build e2e

package migrate_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/deliberd/deliberd/api"
	"github.com/deliberd/deliberd/internal/base/canon"
	"github.com/deliberd/deliberd/internal/service/migrate"
	"github.com/deliberd/deliberd/internal/testkit/harness"
	"github.com/deliberd/deliberd/internal/testkit/releases"
	"github.com/deliberd/deliberd/internal/testkit/releases/session"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/membership"
	"github.com/deliberd/deliberd/node"
	"github.com/deliberd/deliberd/node/embedded"
	"github.com/deliberd/deliberd/proof"
)

// These tests follow the procedures of docs/guide/upgrading.md with a release's own program.

// lab is a cluster whose nodes run either that program or today's code.
type lab struct {
	*session.Session
	t       *testing.T
	program string
	dir     string
	nodes   []*member
}

type member struct {
	*harness.Node // its processes run the old program
	now           *node.Node
}

func TestTheProceduresWithTheFirstReleasesProgram(t *testing.T) {
	testmode.LongOnly(t)
	t.Parallel()
	follow(t, releases.First, map[string]func(*lab){
		"levelling and rollback": (*lab).levelAndRollBack, "a removed founder": (*lab).migrateWithoutFounder,
		"a node that never ran": (*lab).migrateUnused, "a dev cluster": (*lab).migrateDev,
	})
}

// follow builds a release's program, and runs each procedure with it.
func follow(t *testing.T, release string, procedures map[string]func(*lab)) {
	program := releases.Program(t, release)
	for name, procedure := range procedures {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
			defer cancel()
			l := &lab{t: t, program: program, dir: t.TempDir()}
			l.Session = &session.Session{Ctx: ctx, Keys: filepath.Join(l.dir, "keys"), Now: time.Now, Fatalf: t.Fatalf}
			defer func() { l.stop(l.nodes...) }()
			procedure(l)
		})
	}
}

func (l *lab) levelAndRollBack() {
	l.found("voter", "voter", "voter")
	l.stop(l.nodes[3])
	l.cli("agent", "new", "ada")
	l.cli("agent", "register", "ada", "--as", "operator")
	l.level(l.nodes[:3]...)
	l.stop(l.nodes...)
	var before []map[string]string
	for _, m := range l.nodes {
		before = append(before, migrate.Contents(l.t, m.Data()))
	}
	for i, err := range l.runNew(l.nodes...) {
		migrate.WantRefusal(l.t, err, migrate.CodeUnequal, l.nodes[i].Data(), before[i])
	}

	for attempt := range 2 {
		l.runOld(l.nodes...)
		l.cli("agent", "new", fmt.Sprint("before-", attempt))
		l.cli("agent", "register", fmt.Sprint("before-", attempt), "--as", "operator")
		l.cli("agent", "show", "ada", "--as", "operator")
		l.level(l.nodes...)
		l.stop(l.nodes...)
		l.must(l.runNew(l.nodes...)...)
		if _, err := l.trust().Check(l.proveSomethingNew(attempt)); err != nil {
			l.t.Errorf("the proof does not verify from the genesis: %v", err)
		}
		l.stop(l.nodes...)
		for _, m := range l.nodes {
			l.shell(m.Data(), l.rollback())
			l.shell(m.Data(), l.rollback()) // as on a node that has not migrated
		}
	}
	l.runOld(l.nodes...)
	l.cli("agent", "show", "before-1", "--as", "operator")
}

// rollback is the command that docs/guide/upgrading.md gives.
func (l *lab) rollback() string {
	page, err := os.ReadFile("../../../docs/guide/upgrading.md")
	l.must(err)
	command := regexp.MustCompile(`(?m)^if .*format-1.*$`).Find(page)
	if command == nil {
		l.t.Fatal("docs/guide/upgrading.md has no rollback command")
	}
	return string(command)
}

func (l *lab) migrateWithoutFounder() {
	l.found("voter", "voter", "voter", "observer")
	founder, observer := l.nodes[0], l.nodes[4]
	l.stop(observer)      // it misses the removal
	l.nodes = l.nodes[1:] // ask another node: the founder may exit before it answers
	l.cli("remove", session.Field(l.status(founder), "node_id"), "--as", "operator")
	l.Await(func() error { return l.want(l.nodes[0], "5", "epoch") })
	l.level(l.nodes[:3]...)
	l.stop(founder)
	l.stop(l.nodes...)
	l.must(l.runNew(l.nodes...)...)

	p := l.proveSomethingNew(0)
	if _, err := l.trust().Check(p); !strings.Contains(fmt.Sprint(err), "begin at a checkpoint") {
		l.t.Errorf("from the genesis: got %v, want the advice to begin at a checkpoint", err)
	}
	if _, err := proof.CheckUnder(p.Leaf.Note, p); err != nil {
		l.t.Errorf("under a checkpoint: %v", err)
	}

	joiner := l.add()
	invitation, err := membership.ParseInvitation(l.cli("invite", "--role", "voter", "--as", "operator"))
	l.must(err)
	var log strings.Builder
	warnings := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	l.must(node.Join(l.Ctx, node.Config{Dir: joiner.Data(), Announce: []string{joiner.Listen}, Logger: warnings}, invitation))
	if !strings.Contains(log.String(), "copy "+migrate.FirstVotersFile) {
		l.t.Errorf("joining warns %q, want the advice to copy %s", &log, migrate.FirstVotersFile)
	}
	l.shell(l.dir, "cp "+filepath.Join(l.nodes[0].Data(), migrate.FirstVotersFile)+" "+joiner.Data())
	l.must(l.runNew(joiner)...)
	l.Await(func() error { return l.want(joiner, "6", "attested", "epoch") })
	l.proveSomethingNew(1)
}

func (l *lab) migrateUnused() {
	m := l.add()
	l.cli("init", m.Home)
	l.must(l.runNew(m)...)
	_, err := l.trust().Check(l.proveSomethingNew(0))
	l.must(err)
}

func (l *lab) migrateDev() {
	l.cli("dev", "--dir", "lab", "--http", "127.0.0.1:0", "--demo", "--exit")
	c := testcluster.Start(l.t, embedded.Config{Nodes: 4, Dir: filepath.Join(l.dir, "lab")})
	l.URLs, l.Keys, l.Cluster = c.URLs(), c.KeysDir(), c.Node(0).Cluster()
	if got := session.Field(l.Read("operator", "deliberatic.search", session.Object{}), "rounds", 1, "path"); got != "conflict" {
		l.t.Errorf("the demo's second round took the path %q, want conflict", got)
	}
}

func (l *lab) must(errs ...error) {
	l.t.Helper()
	for _, err := range errs {
		if err != nil {
			l.t.Fatal(err)
		}
	}
}

func (l *lab) shell(dir, command string) {
	l.must(exec.Command("sh", "-c", "cd "+dir+" && "+command).Run())
}

// cli runs a command of the old program against the first node, and returns its output.
func (l *lab) cli(args ...string) string {
	l.t.Helper()
	cmd := harness.Command(l.Ctx, l.dir, l.program, append(args, "--keys", l.Keys, "--timeout", "2m")...)
	if len(l.nodes) > 0 {
		cmd.Args = append(cmd.Args, "--node", l.nodes[0].URL)
	}
	return harness.MustOutput(l.t, cmd)
}

func (l *lab) add() *member {
	m := &member{Node: harness.NewNode(l.t, filepath.Join(l.t.TempDir(), "node"))}
	l.nodes = append(l.nodes, m)
	return m
}

// found starts one node of the old program and invites others.
func (l *lab) found(roles ...string) {
	founder := l.add()
	l.cli(founder.SetupArgs("init")...)
	l.runOld(founder)
	for _, role := range roles {
		m := l.add()
		l.cli(m.SetupArgs("join", l.cli("invite", "--role", role, "--as", "operator"))...)
		l.runOld(m)
		l.Await(func() error {
			return l.want(m, map[string]string{"voter": "follower", "observer": "observer"}[role], "role")
		})
		l.level(l.nodes...)
	}
}

func (l *lab) runOld(nodes ...*member) {
	for _, m := range nodes {
		m.Start(harness.Command(l.Ctx, l.dir, l.program, "run", "--config", m.Config()))
	}
	for _, m := range nodes {
		l.Await(func() error { return l.want(m, "true", "ready") })
	}
}

func (l *lab) runNew(nodes ...*member) []error {
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, m := range nodes {
		wg.Go(func() {
			log := slog.New(slog.NewTextHandler(sameStates{l.t}, nil))
			m.now, errs[i] = node.Start(l.Ctx, node.Config{Dir: m.Data(), Listen: []string{m.Listen}, HTTP: m.HTTP, Logger: log})
		})
	}
	wg.Wait()
	return errs
}

// sameStates is a node's log that fails the test if the voters' snapshots differ.
type sameStates struct{ t *testing.T }

func (s sameStates) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "another state") {
		s.t.Errorf("a node logs %s", line)
	}
	return len(line), nil
}

func (l *lab) stop(nodes ...*member) {
	for _, m := range nodes {
		if m.Process != nil {
			_ = m.Stop(syscall.SIGTERM) // it may have ended, as a removed node does
		}
		if m.now != nil {
			l.must(m.now.Close())
		}
		m.now = nil
	}
}

func (l *lab) status(m *member) []byte {
	out, _ := harness.Command(l.Ctx, l.dir, l.program, "status", "--json", "--timeout", "1s", "--node", m.URL).Output()
	if m.now != nil { // the old program drops the fields that it does not know
		status, _ := m.now.Status(l.Ctx)
		out = canon.MustMarshal(status)
	}
	return out
}

func (l *lab) want(m *member, want string, path ...any) error {
	if status := l.status(m); session.Field(status, path...) != want {
		return fmt.Errorf("the status is %s, want %v = %s", status, path, want)
	}
	return nil
}

// level waits until the nodes show the same applied index.
func (l *lab) level(nodes ...*member) {
	l.Await(func() error {
		index := session.Field(l.status(nodes[0]), "applied_index")
		for _, m := range nodes {
			if err := l.want(m, index, "applied_index"); err != nil || index == "" {
				return fmt.Errorf("at index %q: %w", index, err)
			}
		}
		return nil
	})
}

func (l *lab) trust() *proof.Trust {
	g, err := node.LoadGenesis(l.nodes[0].Data())
	l.must(err)
	trust, err := proof.NewTrust(g)
	l.must(err)
	return trust
}

// proveSomethingNew writes, and has the last node prove the answer.
func (l *lab) proveSomethingNew(n int) *proof.Proof {
	last := l.nodes[len(l.nodes)-1]
	s := &session.Session{Ctx: l.Ctx, Keys: l.Keys, Now: time.Now, Fatalf: l.t.Fatalf, Cluster: last.now.Cluster(), URLs: []string{last.now.URL()}}
	s.Await(func() error { return l.want(last, "true", "ready") })
	answer := s.Do("operator", "registry.grant", session.Object{"principal": "operator", "pattern": fmt.Sprint("after.", n), "authority": 1, "trust": 1})
	p, err := s.Client("operator").Prove(l.Ctx, api.Wanted{Action: answer.ActionID})
	l.must(err)
	s.Await(func() error {
		if version := session.Field(s.Read("operator", "membership.members", session.Object{}), "fsm_version"); version != "2" {
			return fmt.Errorf("the state machine has version %s, want 2", version)
		}
		return nil
	})
	return p
}
