package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/clustercmd"
	"github.com/deliberd/deliberd/internal/sys/freeport"
)

// incomplete checks a genesis that is shown and refused all the same.
func incomplete(s *shell, code, file string, signed, unsigned []string) {
	s.t.Helper()
	exit, out, errs := s.run("genesis", "check", file)
	if exit != cli.ExitRefused || !strings.HasPrefix(out, "incomplete: ") || !strings.Contains(out, "unsigned    "+strings.Join(unsigned, ", ")+"\n") || !strings.Contains(errs, "("+code+")\ntry: ") {
		s.t.Errorf("genesis check: exit %d\n%s%s", exit, out, errs)
	}
	exit, out, errs = s.run("genesis", "check", file, "--json")
	var view clustercmd.GenesisView
	if err := json.Unmarshal([]byte(out), &view); err != nil || exit != cli.ExitRefused || !slices.Equal(view.Signed, signed) || !slices.Equal(view.Unsigned, unsigned) || !strings.Contains(errs, `"`+code+`"`) {
		s.t.Errorf("genesis check --json: exit %d, %v\n%s%s", exit, err, out, errs)
	}
}

func TestCopiesOfAGenesisThatWereSignedApartAreMerged(t *testing.T) {
	s := newShell(t)
	files := founders(s, 3)
	s.ok(append([]string{"genesis", "new", "--name", "Three"}, files...)...)
	unsigned := string(readFile(t, "genesis.json"))
	for _, op := range []string{"ops-a", "ops-b", "ops-c"} {
		s.ok("genesis", "sign", s.write("from-"+op, unsigned), "--as", op)
	}
	s.ok("genesis", "merge", "genesis.json", "from-ops-a", "from-ops-b")
	incomplete(s, "genesis_unsigned", "genesis.json", []string{"ops-a", "ops-b"}, []string{"ops-c"})
	s.ok("genesis", "merge", "genesis.json", "from-ops-c")
	s.ok("genesis", "check", "genesis.json")
	s.ok(append([]string{"genesis", "new", "--name", "Others", "--out", "other.json"}, files...)...)
	if text := s.fails(cli.ExitRefused, "bad_genesis", "genesis", "merge", "genesis.json", "other.json"); !strings.Contains(text, "another genesis") {
		t.Error(text)
	}
	forged := strings.Replace(string(readFile(t, "from-ops-a")), `"ops-a":"`, `"ops-b":"`, 1)
	s.fails(cli.ExitRefused, "bad_signature", "genesis", "merge", "genesis.json", s.write("forged", forged))
}

func TestAFounderListensWhereItsGenesisSays(t *testing.T) {
	s := newShell(t)
	s.ok("agent", "new", "ops")
	for name, c := range map[string][2]string{
		"own":   {"/ip4/127.0.0.1/tcp/", "/ip4/127.0.0.1/tcp/"},
		"other": {"/ip4/192.0.2.1/tcp/", "/ip4/0.0.0.0/tcp/"},
		"named": {"/dns4/a.example/tcp/", "/ip4/0.0.0.0/tcp/"},
	} {
		port := fmt.Sprint(freeport.Find(t))
		c[0], c[1] = c[0]+port, `listen: ["`+c[1]+port+`"]`
		f := s.write(name+".json", s.ok("genesis", "founder", "--as", "ops", "--data", name+"/data", "--announce", c[0]))
		g := name + ".genesis"
		s.ok("genesis", "new", "--name", "x", f, "--out", g)
		s.ok("genesis", "sign", g, "--as", "ops")
		s.ok("init", name, "--genesis", g)
		config := string(readFile(t, name+"/deliberd.yaml"))
		if !strings.Contains(config, "\n"+c[1]) || name != "own" && !strings.Contains(config, "\nannounce: [\""+c[0]) {
			t.Errorf("%s: %s", name, config)
		}
	}
}
