package main

import (
	"fmt"
	"strings"
)

// fastPathTest passes once nodes that take Raft's fast path for heartbeats have diverged.
const fastPathTest = "test ./jepsen/pauses -run TestWithTheFastPathADivergenceIsFound -control 5m -timeout 10m"

const introduction = `# Mutants of deliberd

A harness that finds nothing may just be unable to. Each mutant below is deliberd with one mistake, run as four processes under a
schedule of a few seconds ([jepsen.md](jepsen.md)). It counts as caught only by the checker named for it. The same program without
the mistake has passed every schedule. The checkers bounded-recovery and termination depend on time, so they count only if that
control passes right after the mutant has failed.

Each further run has another seed and lasts longer. The number of runs varies with how the processes interleave. This page was written by

    go run ./jepsen/mutants -write docs/jepsen-mutants.md

`

const fastPath = `
One more mutant, heartbeat-fast-path, turns on hashicorp/raft's fast path for heartbeats. It shows only under writes far denser than
whole nodes take, so it runs on the Raft plane alone, where entries are compared index by index. That takes too long for CI. Add -long, or run

    go ` + fastPathTest + "\n"

func table(results []result) string {
	var b strings.Builder
	b.WriteString("| Mutant | Mistake | Schedule | Checker | Runs to detection | Also failed |\n|---|---|---|---|---|---|\n")
	for _, r := range results {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s | %s | %s |\n", r.name, r.mistake, r.schedule, r.checker, r.outcome(), strings.Join(r.others, ", "))
	}
	return b.String()
}

func page(results []result) string { return introduction + table(results) + fastPath }
