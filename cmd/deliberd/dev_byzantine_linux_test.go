package main

import (
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/jepsen/nemesis"
)

func TestAnAttackNeedsTheTestBuild(t *testing.T) {
	t.Parallel()
	var out, errs strings.Builder
	code := run(t.Context(), []string{"dev", "--demo", "--exit", "--byzantine", "fork"}, nil, &out, &errs)
	if code != cli.ExitUsage || !strings.Contains(errs.String(), "-tags byzantine") {
		t.Errorf("exit %d: %s%s", code, &out, &errs)
	}
}

func TestTheDemoRecoversFromAForkAndJepsenKnowsEveryAttack(t *testing.T) {
	testmode.LongOnly(t)
	t.Parallel()
	bin, err := buildHostile()
	if err != nil {
		t.Fatal(err)
	}
	refusal, _ := exec.CommandContext(t.Context(), bin, "dev", "--exit", "--byzantine", "meteor").CombinedOutput()
	if known := strings.Join(slices.Sorted(slices.Values(nemesis.Attacks())), ", "); !strings.Contains(string(refusal), "one of "+known+"\n") {
		t.Errorf("jepsen knows %s; the test build says: %s", known, refusal)
	}

	out, err := exec.CommandContext(t.Context(), bin, "dev", "--demo", "--exit", "--json", "--http", "127.0.0.1:0", "--byzantine", "fork").Output()
	var r demo.AttackReport
	if err != nil || json.Unmarshal(out, &r) != nil {
		t.Fatalf("%v: %s", err, out)
	}
	honestBlamed := slices.ContainsFunc(r.Equivocators, func(id string) bool { return id != r.Attacker })
	if r.Generation == 0 || r.Leader == r.Attacker || r.Proven < 6 || !r.Round.NodesAgree || honestBlamed {
		t.Errorf("the demo reports %s", out)
	}
}
