package main

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/deliberd/deliberd/internal/sys/packed/packedtest"
)

// fatalError is a row of the table in docs/reference/recovery.md: cause returns the procedure.
type fatalError struct {
	code  string
	cause func(l *lab, p, other *proc) (mend func())
}

func (p *proc) file(name string) string { return filepath.Join(p.Data(), name) }

func (l *lab) ok(errs ...error) {
	l.Helper()
	if err := errors.Join(errs...); err != nil {
		l.Fatal(err)
	}
}

// swapped gives a file other content, or removes it, and is mended by putting it back.
func swapped(name string, with func(own, others []byte) []byte) func(*lab, *proc, *proc) func() {
	return func(l *lab, p, other *proc) func() {
		own := must(os.ReadFile(p.file(name)))
		if l.ok(os.Remove(p.file(name))); with != nil {
			l.ok(os.WriteFile(p.file(name), with(own, must(os.ReadFile(other.file(name)))), 0o600))
		}
		return func() { l.ok(os.WriteFile(p.file(name), own, 0o600)) }
	}
}

func theOthers(_, others []byte) []byte { return others }

func changed(from, to string) func(own, _ []byte) []byte {
	return func(own, _ []byte) []byte { return bytes.ReplaceAll(own, []byte(from), []byte(to)) }
}

var fatalErrors = []fatalError{
	{"bad_genesis", swapped("genesis.json", changed(`"ops"`, `ops`))},
	{"data_corrupt", swapped("node.key.json", changed(`"identity"`, `"identitz"`))},
	{"not_founded", swapped("genesis.json", nil)},
	{"wrong_node", swapped("node.key.json", theOthers)},
	{"wrong_genesis", swapped("genesis.json", theOthers)},
	{"data_format_invalid", swapped("format", changed("\n", "*"))},
	{"data_format_newer", swapped("format", changed("\n", "0"))},
	{"folder_in_use", func(l *lab, p, _ *proc) func() {
		l.start(p)
		l.awaitReady(p)
		return func() { l.stop(p) }
	}},
	{"port_in_use", func(l *lab, p, _ *proc) func() {
		taken, err := net.Listen("tcp", p.HTTP)
		l.ok(err)
		return func() { l.ok(taken.Close()) }
	}},
	{"journal_corrupt", func(l *lab, p, other *proc) func() {
		swapped("signed.pbft", func(own, _ []byte) []byte { return own[1:] })(l, p, other)
		return func() { l.ok(os.Remove(p.file("signed.pbft"))) }
	}},
}

// testedElsewhere names the test of each error that needs a cluster, a special disk or another
// build. The guide's own commands replace a node.
var testedElsewhere = map[string]string{
	"raft_lost":           "node/embedded TestAVoterRestoredFromItsKeysAloneDoesNotVoteAgain",
	"contradicted":        "node/embedded TestANodeWhoseLogTheVotersContradict",
	"removed":             "node/embedded TestAVoterRemovedWhileItWasDownStopsWhenItReturns",
	"disk_failed":         "node/internal/datadir TestTroubleWithTheDiskSaysWhatToDo",
	"disk_full":           "node/embedded TestAFullDiskIsNamedAtEveryDoorAndTheOthersGoOn",
	"fsm_version_unknown": "fsm TestABuildStopsAtAVersionThatItDoesNotSpeak",
	"migration_failed":    "internal/service/migrate CodeFailed",
	"migration_unequal":   "internal/service/migrate TestEveryVoterOfAnUnequalClusterRefuses",
	"migration_unapplied": "internal/service/migrate CodeUnapplied",
}

func TestEveryErrorOfTheRecoveryGuideHasATest(t *testing.T) {
	t.Parallel()
	_, table, _ := strings.Cut(string(must(os.ReadFile(filepath.Join(repository, "docs/reference/recovery.md")))), "## Errors that stop a node")
	table, _, _ = strings.Cut(table, "\n## ")
	tested := map[string]bool{}
	for _, e := range fatalErrors {
		tested[e.code] = true
	}
	for code, where := range testedElsewhere {
		dir, name, _ := strings.Cut(where, " ")
		paths, _ := filepath.Glob(filepath.Join(repository, dir, "*_test.go"))
		for _, path := range paths {
			tested[code] = tested[code] || bytes.Contains(must(os.ReadFile(path)), []byte(name))
		}
	}
	for _, row := range regexp.MustCompile("(?m)^\\| (`[^|]*`) \\|").FindAllStringSubmatch(table, -1) {
		for code := range strings.SplitSeq(strings.ReplaceAll(row[1], "`", ""), ", ") {
			if !tested[code] {
				t.Errorf("no test causes %s", code)
			}
		}
	}
}

// stop ends a node cleanly.
func (l *lab) stop(p *proc) {
	l.Helper()
	l.ok(p.Stop(syscall.SIGTERM))
}

// founded makes a cluster of one node, whose operator is ops.
func (l *lab) founded(name, keys string) *proc {
	p := l.place(name)
	l.do(p.SetupArgs("init", "--operator", "ops", "--keys", filepath.Join(l.dir, keys))...)
	return p
}

func TestTheProceduresOfTheRecoveryGuideMakeANodeStartAgain(t *testing.T) {
	l := newLab(t)
	p, other := l.founded("n0", "keys"), l.founded("other", "other-keys")
	starts := func() {
		l.start(p)
		l.awaitReady(p)
		l.stop(p)
	}
	starts()
	for _, e := range fatalErrors {
		mend := e.cause(l, p, other)
		if _, err := l.try("run", "--config", p.Config()); err == nil || !strings.Contains(err.Error(), "("+e.code+")") {
			t.Errorf("got %v, want %s", err, e.code)
		}
		mend()
		starts()
	}
}

func TestAChangedAmountOnOneDiskIsNeverShownAndIsRepaired(t *testing.T) {
	l := newLab(t)
	first, second := l.founded("n0", "keys"), l.place("n1")
	l.start(first)
	l.awaitReady(first)
	invitation := filepath.Join(l.dir, "invitation")
	l.do(l.as("ops", first, "invite", "--role", "voter", "--out", invitation)...)
	l.do(second.SetupArgs("join", "@"+invitation)...)
	l.start(second)
	l.await("two voters", func() error {
		st, err := status(second)
		if err == nil && (!st.Ready || len(st.Voters) < 2) {
			err = fmt.Errorf("%+v", st)
		}
		return err
	})
	l.do(l.as("ops", second, "agora", "propose", "--id", "pay", "--action", `{"pay":"1000 EUR"}`, "--voters", "ops", "--quorum", "1", "--auto")...)
	l.do(l.as("ops", second, "agora", "vote", "ops/pay", "yes")...)
	l.stop(second)
	damaged := must(os.ReadFile(second.file("state.db")))
	for _, at := range packedtest.Offsets(t, damaged, "1000 EUR") {
		damaged[at]++
	}
	l.ok(os.WriteFile(second.file("state.db"), damaged, 0o600))
	l.start(second)
	l.await("the decision", func() error {
		out, err := l.try(l.as("ops", second, "agora", "get", "ops/pay")...)
		if err == nil && !strings.Contains(out, "1000 EUR") {
			t.Fatalf("the node shows\n%s", out)
		}
		return err
	})
	if kept := must(os.ReadFile(second.file("state.damaged.db"))); !bytes.Equal(kept, damaged) {
		t.Error("the damaged state was not kept")
	}
}
