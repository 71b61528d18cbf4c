package bounce_test

import (
	"fmt"
	"log"

	"github.com/deliberd/deliberd/bounce"
)

func ExampleRun() {
	run, err := bounce.Start(bounce.Config{Passes: 2, Retries: 1, Agents: []string{"ada", "ben"}}, "Keep backups for a week.\n")
	if err != nil {
		log.Fatal(err)
	}
	// Real agents would answer run.Prompt().
	answers := []string{
		"Keep backups for a week.\n[CONTESTED] Too short for monthly checks. Make it 35 days.\n",
		"Keep backups for 35 days.\n[CLARIFY] On site or off site?\n",
		"Keep backups off site for 35 days.\n",
	}
	for turn, ok := run.Turn(); ok; turn, ok = run.Turn() {
		result, err := run.Submit(answers[turn.Call-1])
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(turn.Pass, turn.Agent, turn.Role, result.Accepted)
	}
	fmt.Println(run.Outcome, run.Final())
	// Output:
	// 1 ada reviewer true
	// 2 ben composer false
	// 2 ben composer true
	// converged Keep backups off site for 35 days.
}
