package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
)

func needInterpreters(t *testing.T) {
	for _, name := range []string{"python3", "node"} {
		if _, err := exec.LookPath(name); err != nil {
			t.Skip(err)
		}
	}
}

// runAgent starts deliberd agent run, which must last until the test interrupts it.
func (l *lab) runAgent(name, command string, nodes []*proc) {
	var urls []string
	for _, p := range nodes {
		urls = append(urls, p.URL)
	}
	var out bytes.Buffer
	cmd := exec.Command(l.bin, "agent", "run", "--key", "keys/"+name+".json", "--exec", command, "--node", strings.Join(urls, ","))
	cmd.Dir, cmd.Stdout, cmd.Stderr = l.dir, &out, &out
	if err := cmd.Start(); err != nil {
		l.Fatal(err)
	}
	l.Cleanup(func() {
		if err := errors.Join(cmd.Process.Signal(os.Interrupt), cmd.Wait()); err != nil || l.Failed() {
			l.Errorf("%s: %v\n%s", name, err, &out)
		}
	})
}

// awaitOutput repeats a command until its JSON holds all that is wanted.
func (l *lab) awaitOutput(command []string, wanted ...string) {
	l.Helper()
	l.await(fmt.Sprint(command, " prints ", wanted), func() error {
		out, err := l.try(append(command, "--json")...)
		if err == nil && slices.ContainsFunc(wanted, func(w string) bool { return !strings.Contains(out, w) }) {
			err = errors.New(out)
		}
		return err
	})
}

func TestCommandAgentsInThreeLanguagesDecideAndGoOnWhenTheirNodeDies(t *testing.T) {
	needInterpreters(t)
	l := newLab(t)
	examples := filepath.Join(home, "../../examples/agents")
	safety, err := buildSafety()
	if err == nil {
		err = os.Symlink(safety, filepath.Join(l.dir, "safety"))
	}
	if err != nil {
		t.Fatal(err)
	}
	ps := l.foundFour()
	l.agents("ops-a", ps[0], "ada", "ben", "cyd", "eve")
	l.awaitSameLog(ps...)
	var leader *proc
	l.await("a leader", func() (err error) { leader, err = leaderOf(ps); return err })
	rest := slices.DeleteFunc(slices.Clone(ps), func(p *proc) bool { return p == leader })
	eve := func(line string) []string { return l.as("eve", rest[0], strings.Fields(line)...) }

	// The first round is close, and their node is killed while all three think about it.
	const open = "round open Which? --participants ada,ben,cyd --window 1h"
	tight := get[answerView](l, eve(open+` --tau 5 --option {"safety":0.9,"value":0.9,"speed":0.6} --option {"speed":0.8}`)...).ActionID
	for name, command := range map[string]string{"ada": "./safety", "ben": "python3 '" + examples + "/value.py'", "cyd": "node '" + examples + "/speed.mjs'"} {
		l.runAgent(name, "touch "+name+".thinks; until [ -e killed ]; do sleep 0.1; done; "+command, append([]*proc{leader}, rest...))
		l.await(name+" thinks", func() error { _, err := os.Stat(filepath.Join(l.dir, name+".thinks")); return err })
	}
	leader.Kill()
	if err := os.WriteFile(filepath.Join(l.dir, "killed"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if v := l.awaitVerdict(tight, rest...); v.Status != "verdict" || v.Path != "conflict" {
		t.Errorf("%+v", v)
	}

	const good = `{"safety":0.9,"speed":0.8,"value":0.7}`
	plain := get[answerView](l, eve(open+" --option {} --option "+good)...).ActionID
	proposal := get[answerView](l, eve(`acp submit --domain hydraulics --quorum 3 --payload {"safety":0.9,"value":0.8,"speed":0.1}`)...).ActionID
	l.do(eve("agora propose --id good --voters ada,ben,cyd --vetoers ada --quorum 3 --auto --action " + good)...)
	l.do(eve(`agora propose --id unsafe --voters ada,ben,cyd --vetoers ada --quorum 3 --auto --action {"value":1,"speed":1}`)...)
	l.awaitOutput(eve("round show "+plain), `"status":"verdict"`, `"answer":`+good)
	l.awaitOutput(eve("acp get "+proposal), `"outcome":"approved"`, "safety is 0.9", "value is 0.8", "speed is 0.1", `"challenge"`)
	l.awaitOutput(eve("agora get eve/good"), `"outcome":"approved"`, `"yesWeight":3`)
	l.awaitOutput(eve("agora get eve/unsafe"), `"outcome":"vetoed"`)
}

func TestTheExampleAgentsOfTheReferenceDecideARound(t *testing.T) {
	needInterpreters(t)
	t.Parallel()
	wantGuideOutput(t, "docs/reference/agents.md", "answered position", "decided")
}

func TestAgentRunChecksItsFlagsFirst(t *testing.T) {
	s := newShell(t)
	for _, flags := range []string{"", "--exec x --parallel 0", "--exec x --exec-timeout 0s"} {
		s.fails(cli.ExitUsage, "usage", strings.Fields("agent run --key ada "+flags)...)
	}
	s.fails(cli.ExitRefused, "no_identity", "agent", "run", "--key", "ada", "--exec", "x")
}
