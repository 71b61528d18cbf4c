// Command deliberd runs a node of a deliberation cluster and speaks to one:
// see `deliberd help`.
//
// Exit codes: 0 done, 1 refused or failed, 2 wrong usage. Errors go to
// standard error as a sentence with its stable code and what to try, or with
// --json as one object. Package interrupt says how a signal ends a command.
package main

import (
	"fmt"
	"os"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/cli"
	_ "github.com/deliberd/deliberd/cmd/deliberd/internal/firstgc" // a short command ends before the first garbage collection
	"github.com/deliberd/deliberd/cmd/deliberd/internal/interrupt"
)

func main() {
	ctx := interrupt.Watch(reportInterruption, reportCleanUp)
	interrupt.Exit(run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// reportInterruption is the error of a command that did not return after a signal.
func reportInterruption() {
	a := &cli.App{Err: os.Stderr, JSON: wantsJSON(os.Args[1:])}
	a.Fail(cli.Interruption())
}

// reportCleanUp tells a person why the command has not ended. Programs that read standard error get no extra line.
func reportCleanUp(what string) {
	if cli.IsTerminal(os.Stderr) {
		fmt.Fprintf(os.Stderr, "deliberd is still %s; press Ctrl-C again to end it at once\n", what)
	}
}
