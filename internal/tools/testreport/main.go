// Command testreport reads the reports of test runs for the scripts in .ci.
//
//	go test -json PACKAGES | tee FILE | testreport follow
//	testreport skips FILE...
//
// follow prints what go test prints without -json: a line for each package, and the output of what has failed.
//
// skips lists the tests that skipped in one report and ran in none, with the package, name and reason separated
// by tabs. A file whose name ends in .xml is a JUnit report, and any other is the output of go test -json.
package main

import (
	"errors"
	"fmt"
	"os"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(2)
	}
}

func run(args []string) error {
	switch {
	case len(args) == 1 && args[0] == "follow":
		return follow(os.Stdout, os.Stdin)
	case len(args) > 0 && args[0] == "skips":
		return listSkips(os.Stdout, args[1:])
	}
	return errors.New("usage: testreport follow, or testreport skips FILE")
}
