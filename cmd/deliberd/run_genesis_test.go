package main

import (
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func TestRunSignsNoGenesisThatItsOperatorHasNotChecked(t *testing.T) {
	s := newShell(t)
	founder := func(operator, data string) string {
		return s.write(data+".json", s.ok("genesis", "founder", "--operator", operator, "--data", data, "--listen", "/ip4/127.0.0.1/tcp/0"))
	}
	files, second := []string{founder("ops-a", "ops-a"), founder("ops-b", "ops-b")}, founder("ops-b", "second")
	otherKey := s.write("other.json", s.ok("genesis", "founder", "--operator", "ops-b", "--keys", "other", "--data", "ops-b"))
	run := func(genesis string, more ...string) []string {
		return append([]string{"run", "--genesis", genesis, "--data", "ops-b", "--http", "127.0.0.1:0", "--listen", "/ip4/127.0.0.1/tcp/0"}, more...)
	}
	for name, ofB := range map[string][]string{"replaced": {second}, "added": {files[1], second}, "rekeyed": {otherKey}} {
		s.ok(append([]string{"genesis", "new", "--name", name, "--out", name, files[0]}, ofB...)...)
		s.fails(cli.ExitRefused, "wrong_genesis", run(name, "--yes")...)
	}
	s.ok("genesis", "sign", "rekeyed", "--as", "ops-b", "--keys", "other", "--data", "ops-b")
	s.fails(cli.ExitRefused, "wrong_genesis", run("rekeyed", "--yes")...)
	_, _, refusal := s.run(run("rekeyed", "--keys", "none")...)
	wantWords(t, refusal, "not on this machine", "your agreement")
	s.ok("genesis", "new", "--name", "right", "--out", "right", files[0], files[1])
	s.fails(cli.ExitUsage, "usage", run("right")...)
}
