//go:build e2e

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
)

func TestFourOperatorsRecoverAfterTwoMachinesAreLost(t *testing.T) {
	l := newLab(t)
	ps := l.foundFour()
	l.direct = true
	in := func(name string) string { return filepath.Join(l.dir, name) }
	fails := func(want string, args ...string) {
		t.Helper()
		if _, err := l.try(args...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("deliberd %v: got %v, want %q", args, err, want)
		}
	}
	closing := func(p *proc, file string) []string {
		return []string{"recover", "close", in(file), "--config", p.Config()}
	}
	making := func(args ...string) []string {
		return l.as("ops-a", ps[0], append([]string{"recover", "make", "--out", in("record"), in("a")}, args...)...)
	}
	l.agents("ops-a", ps[0], "ada")
	lost, err := status(ps[3])
	l.ok(err)
	ps[2].Kill()
	ps[3].Kill()
	fails("the majority of the voters is gone", l.as("ops-a", ps[0], "remove", lost.NodeID)...)
	fails("deliberd recover", l.as("ops-a", ps[0], "remove", cli.ShortID(lost.NodeID), "--unsigned")...)

	fails("(unauthenticated)", append(closing(ps[0], "a"), "--node", ps[1].URL)...)
	fails("(already_exists)", closing(ps[0], "genesis.json")...)
	l.do(closing(ps[0], "a")...)
	l.start(ps[2]) // three answer, but one of them has closed
	l.await("the third voter is seen", func() error {
		out, err := l.try(append(closing(ps[1], "b"), "--json")...)
		if err == nil && strings.Count(out, "12D3KooW") < 3 {
			err = os.ErrNotExist
		}
		return err
	})
	returned, err := status(ps[2])
	l.ok(err)
	fails("deliberd restore", making()...)
	fails("genesis.json: not a report", making(in("genesis.json"))...)
	fails("(survivor_missing)", making(in("b"))...)
	ps[2].Kill()
	complete := making(in("b"), "--lost", returned.NodeID, "--without", "ops-c,ops-d")
	if r := get[clustercmd.RecordView](l, complete...); !r.Minority || len(r.Unsigned) != 1 {
		t.Fatalf("the record is %+v", r)
	}
	fails("(already_exists)", making(in("b"), "--lost", returned.NodeID)...)
	fails("(recovery_unsigned)", "recover", "apply", in("record"), "--node", ps[0].URL)
	fails("(not_authorized)", l.as("ops-c", ps[0], "recover", "sign", in("record"))...)
	l.do("agent", "new", "ops-b", "--keys", in("other-keys"))
	l.do("recover", "sign", in("record"), "--as", "ops-b", "--keys", in("other-keys"))
	fails("ops-b signed the record with a key that it does not hold", "recover", "apply", in("record"), "--node", ps[0].URL)
	l.do(l.as("ops-b", ps[1], "recover", "sign", in("record"))...)
	fails("1 of 2 survivors", "recover", "apply", in("record"), "--node", ps[0].URL+","+ps[3].URL)
	r := get[clustercmd.RecordView](l, append(complete, "--node", ps[1].URL+","+ps[3].URL)...)
	if len(r.Applied) != 2 {
		t.Fatalf("the record is %+v", r)
	}

	l.agents("ops-b", ps[1], "ben")
	l.do(l.as("ada", ps[1], "proof", "get", "1", "--out", in("proof"))...)
	l.do("backup", in("backup"), "--config", ps[0].Config())
	for _, what := range []string{"proof", "backup"} {
		verify := []string{what, "verify", in(what), "--trust", in("genesis.json")}
		fails("--accept-recovery "+r.Recovery, verify...)
		out := l.do(append(verify, "--accept-recovery", r.Recovery)...)
		if signers := "operators ops-a, ops-b and voters"; what == "proof" && !(strings.Contains(out, signers) && strings.Contains(out, "minority")) {
			t.Errorf("the proof prints:\n%s", out)
		}
	}
	fails("(usage)", "proof", "verify", in("proof"), "--trust", in("genesis.json"), "--accept-recovery", "yes")
}
