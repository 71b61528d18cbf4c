//go:build unix

package main

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliberd/deliberd/bounce"
	"github.com/deliberd/deliberd/client"
	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	"github.com/deliberd/deliberd/internal/demo"
	"github.com/deliberd/deliberd/internal/testkit/testcluster"
	"github.com/deliberd/deliberd/internal/testkit/testmode"
	"github.com/deliberd/deliberd/node/embedded"
)

const labGenesis = "--trust=lab/node1/genesis.json"

// bounceLab is a shell beside a cluster in which ada has started a private run of four passes with ben.
type bounceLab struct {
	*shell
	cluster *embedded.Cluster
	id      string
}

func newBounceLab(t *testing.T, nodes int) bounceLab {
	l, cast := bounceLab{shell: bounceShell(t)}, map[string]*client.Identity{}
	l.cluster = testcluster.Start(t, embedded.Config{Nodes: nodes, Dir: filepath.Join(l.dir, "lab")})
	if err := demo.Cast(t.Context(), l.cluster, cast); err != nil {
		t.Fatal(err)
	}
	if _, _, err := l.cluster.Agree(t.Context()); err != nil { // every node knows the keys
		t.Fatal(err)
	}
	for name, id := range cast {
		id.Create(name + ".json")
	}
	var started struct{ Result bounce.Status }
	l.json(&started, l.as("ada", "bounce start contract.md --agents ada,ben --passes 4 --private")...)
	l.id = started.Result.Run
	return l
}

// as completes a command line, in which RUN stands for the run's id.
func (l bounceLab) as(who, words string, more ...string) []string {
	more = append(more, "--as", who+".json", "--timeout", "2m", "--node", strings.Join(l.cluster.URLs(), ","))
	return append(strings.Fields(strings.ReplaceAll(words, "RUN", l.id)), more...)
}

// playThroughLeaderKill has both agents join, and kills the leader between passes 2 and 3.
func (l bounceLab) playThroughLeaderKill() {
	ctx, cancel := context.WithTimeout(l.t.Context(), 3*time.Minute)
	defer cancel()
	var agents sync.WaitGroup
	defer agents.Wait()
	const hold = `if [ $BOUNCE_PASS = 3 ]; then : > held; until [ -e killed ]; do sleep 0.05; done; fi; `
	for who, command := range map[string]string{"ada": hold + "sh stubborn.sh", "ben": "echo secret >&2; sh rulebreaker.sh"} {
		join := l.as(who, "bounce join RUN", "--exec", command, "--run-dir", who)
		agents.Go(func() {
			var errs strings.Builder
			if code := run(ctx, join, strings.NewReader(""), io.Discard, &errs); code != cli.ExitDone {
				l.t.Errorf("%s: exit %d\n%s", who, code, &errs)
				cancel()
			}
		})
	}
	for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
		_, err := os.Stat("held")
		if leader := l.cluster.Leader(ctx); err == nil && leader >= 0 {
			l.cluster.Kill(leader)
			l.write("killed", "")
			return
		}
	}
}

func (l bounceLab) read(name string) string {
	text, err := os.ReadFile(name)
	if err != nil {
		l.t.Fatal(err)
	}
	return string(text)
}

func TestAReplicatedBounceOutlivesItsLeaderAndEndsAsALocalOneDoes(t *testing.T) {
	testmode.E2E(t)
	if ranAlone(t) {
		return
	}
	l := newBounceLab(t, 4)
	l.playThroughLeaderKill()
	l.ok("bounce", "run", "contract.md", "--passes", "4", "--agent", "ada=sh stubborn.sh", "--agent", "ben=sh rulebreaker.sh", "--run-dir", "local")
	files, _ := os.ReadDir("local")
	for _, f := range files {
		if ours := l.read("ada/" + f.Name()); ours != l.read("ben/"+f.Name()) || f.Name() != "state.json" && ours != l.read("local/"+f.Name()) {
			t.Errorf("%s differs", f.Name())
		}
	}
	l.fileHas("ada/state.json", `"adjudicated"`)
	l.fileHas("ada/pass-4-attempt-1-rejected.md", "[CONTESTED]")
	if l.fileHas("ben/pass-2-attempt-1-stderr.log", "secret"); strings.Contains(l.read("ada/actions.jsonl"), "secret") {
		t.Error("ben's standard error has reached ada")
	}
	var adoption answerView
	l.json(&adoption, l.as("ben", "bounce adopt RUN --domain ops.contracts --quorum 1")...)
	l.ok(l.as("ada", "acp respond", adoption.ActionID, "endorse", "--confidence", "0.9")...)
	l.fileHas(l.write("adopted", l.ok(l.as("ada", "acp get --json", adoption.ActionID)...)), `"approved"`, `"met"`, fmt.Sprintf("%x", sha256.Sum256([]byte(l.read("ada/final.md")))))

	l.ok("bounce", "verify", "local/final.md", "--proof", "ben/proof.json", labGenesis)
	l.fails(1, bounce.CodeWrongHistory, "bounce", "verify", "contract.md", "--proof", "ben/proof.json", labGenesis)
	for _, c := range [][3]string{
		{"state.json", "working.md", bounce.CodeWrongHistory}, {"pass-4-attempt-1.json", "violations", bounce.CodeWrongHistory},
		{"final.md", "14 days", bounce.CodeWrongHistory}, {"actions.jsonl", "14 days", bounce.CodeWrongHistory}, {"proof.json", "adjudicated", "wrong_proof"},
	} {
		name, original := "ada/"+c[0], l.read("ada/"+c[0])
		l.write(name, strings.Replace(original, c[1], "changed", 1))
		l.fails(1, c[2], "bounce", "verify", "ada", labGenesis)
		l.write(name, original)
	}
	l.ok("bounce", "verify", "ada", labGenesis)
	l.ok("bounce", "verify", "ben", labGenesis)
	l.write("ada/final.txt", "forged")
	l.fails(1, bounce.CodeWrongHistory, "bounce", "verify", "ada", labGenesis)
	if err := cmp.Or(os.Remove("ben/final.md"), os.Symlink("../local/final.md", "ben/final.md")); err != nil {
		t.Fatal(err)
	}
	l.fails(1, bounce.CodeWrongHistory, "bounce", "verify", "ben", labGenesis)
}

func TestAReplicatedBounceSurvivesABrokenCommandAndProvesAnAbort(t *testing.T) {
	testmode.E2E(t)
	if ranAlone(t) {
		return
	}
	l := newBounceLab(t, 1)
	exitsWith := func(code string, line ...string) {
		t.Helper()
		if exit, out, errs := l.run(line...); exit != 1 || !strings.Contains(errs, "("+code+")") {
			t.Fatalf("%v: exit %d, want %s\n%s%s", line, exit, code, out, errs)
		}
	}
	exitsWith("command_failed", l.as("ada", "bounce join RUN --exec false")...)
	exitsWith("folder_not_empty", l.as("ada", "bounce join RUN --exec false --run-dir lab")...)
	exitsWith("not_found", l.as("cyd", "bounce export RUN")...)
	exitsWith("run_not_finished", l.as("ada", "bounce adopt RUN --domain ops.x --quorum 1")...)
	var v bounce.View
	l.json(&v, l.as("ada", "bounce get RUN")...)
	l.ok(l.as("ada", "bounce pass RUN", l.write("mine.md", l.read("contract.md")+"[CONTESTED] Use <6> months\tinstead.\n"), "--previous", v.Previous)...)
	l.fileHas(l.write("shown", l.ok(l.as("ben", "bounce get RUN --text")...)+l.ok(l.as("ben", "bounce list")...)), "Use <6> months\tinstead", "ada, ben  ben as composer, pass 2 of 4")
	exitsWith("aborted", l.as("ben", "bounce join RUN --exec", `if [ $BOUNCE_ATTEMPT = 1 ]; then printf '\377'; else yes | head -c 300000; fi`)...)
	exitsWith("run_finished", l.as("ada", "bounce abort RUN --reason late")...)
	exitsWith("aborted", l.as("ada", "bounce adopt RUN --domain ops.x --quorum 1")...)
	l.ok(l.as("ada", "bounce export RUN --run-dir out")...)
	l.fileHas("out/last-conforming.md", "Use <6> months")
	l.fileHas("out/actions.jsonl", "not UTF-8", "a cluster accepts")
	exitsWith("aborted", "bounce", "verify", "out", labGenesis)
	l.write("out/final.md", "forged")
	exitsWith(bounce.CodeWrongHistory, "bounce", "verify", "out", labGenesis)
	l.ok(l.as("ada", "proof get RUN --out start.json")...)
	exitsWith("wrong_proof", "bounce", "verify", "contract.md", "--proof", "start.json", labGenesis)
}
