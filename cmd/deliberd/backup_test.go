//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
)

func TestTheCommandsOfTheBackupGuideWork(t *testing.T) {
	t.Parallel()
	wantGuideOutput(t, "docs/reference/backup.md", "verified monday.backup.gz", "wrote small.backup", "verified small.backup")
}

func TestRestoreTakesASignedGenesisAndRefusesWrongFilesAndKeys(t *testing.T) {
	l := newLab(t)
	l.direct = true
	in := func(name string) string { return filepath.Join(l.dir, name) }
	as := func(who string, args ...string) []string { return append(args, "--keys", in("keys"), "--as", who) }
	refused := func(code string, args ...string) {
		t.Helper()
		if _, err := l.try(args...); err == nil || !strings.Contains(err.Error(), "("+code+")") {
			t.Errorf("deliberd %v: got %v, want %s", args, err, code)
		}
	}
	found := func(file string, p *proc, flags ...string) {
		founder := l.do(as("a", append([]string{"genesis", "founder", "--data", p.Data()}, p.Flags()...)...)...)
		if err := os.WriteFile(p.Home+".json", []byte(founder), 0o600); err != nil {
			t.Fatal(err)
		}
		l.do(append([]string{"genesis", "new", p.Home + ".json", "--out", file}, flags...)...)
		l.do(as("a", "genesis", "sign", file)...)
	}
	for _, who := range []string{"a", "b"} {
		l.do(as(who, "agent", "new", who)...)
	}
	old := l.place("old")
	found(in("old.genesis"), old, "--name", "Old")
	l.do(as("a", old.SetupArgs("init", "--genesis", in("old.genesis"))...)...)
	l.start(old)
	l.awaitReady(old)
	saved := get[clustercmd.BackupView](l, "backup", in("saved"), "--config", old.Config())
	refused("already_exists", "backup", in("saved"), "--config", old.Config())
	refused("already_founded", as("a", "restore", in("saved"), old.Home)...)
	old.Kill()
	refused("bad_backup", "backup", "verify", in("old.genesis"))
	refused("no_identity", "restore", in("saved"), in("nobody"))
	refused("wrong_cluster", as("b", "restore", in("saved"), in("stranger"))...)
	refused("not_authorized", as("b", "restore", in("saved"), in("stranger"), "--trust", in("old.genesis"))...)

	next := l.place("next")
	found(in("next.genesis"), next, "--restore", in("saved"))
	refused("wrong_cluster", "backup", "verify", in("saved"), "--trust", in("next.genesis"))
	refused("wrong_genesis", "init", next.Home, "--genesis", in("next.genesis"))
	made := get[clustercmd.Founded](l, as("a", next.SetupArgs("restore", in("saved"), "--genesis", in("next.genesis"))...)...)
	if view := get[clustercmd.GenesisView](l, "genesis", "check", in("next.genesis")); view.ClusterID != made.ClusterID || len(view.Restores) != 1 || view.Restores[0].Root != saved.Root {
		t.Errorf("the genesis is %+v, want cluster %s restored at root %s", view, made.ClusterID, saved.Root)
	}
	refused("wrong_cluster", as("a", "genesis", "accept", in("old.genesis"))...)
	l.start(next)
	l.awaitReady(next)
	l.do(as("a", "agent", "list", "--node", next.URL)...)
	refused("already_founded", as("a", "restore", in("saved"), next.Home, "--genesis", in("next.genesis"))...)

	alone := l.place("alone")
	again := as("a", alone.SetupArgs("restore", in("saved"), "--trust", in("old.genesis"))...)
	first := get[clustercmd.Founded](l, again...)
	if err := os.Remove(first.Config); err != nil { // as after a crash just before it was written
		t.Fatal(err)
	}
	if second := get[clustercmd.Founded](l, again...); second != first || len(readFile(t, first.Config)) == 0 {
		t.Errorf("a repeated restore gives %+v, want %+v", second, first)
	}
}
