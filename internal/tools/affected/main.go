// Command affected selects the Go packages whose tests a change can affect. .ci/check uses it.
//
//	git diff --name-only --no-renames -z BASE | go run ./internal/tools/affected
//
// It runs in the root of the module, and reads the changed paths, each ended by a zero byte. It prints one line
// for each affected package that has tests, with the closest of these relations and the package's directory:
//
//	changed   the package is the nearest one above a changed file, or embeds it
//	reads     one of its tests names a changed file, or a directory that holds one, by a path that starts with ../
//	imports   the package or one of its tests imports changed code, directly or not
//
// Build tags come from GOFLAGS.
package main

import (
	"fmt"
	"io"
	"os"
	"strings"
)

func main() {
	if err := run(".", os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "affected:", err)
		os.Exit(2)
	}
}

func run(root string, in io.Reader, out io.Writer) error {
	paths, err := io.ReadAll(in)
	if err != nil {
		return fmt.Errorf("read the changed paths: %w", err)
	}
	packages, err := listPackages(root)
	if err != nil {
		return err
	}
	c := newChange(packages, strings.FieldsFunc(string(paths), func(r rune) bool { return r == 0 }))
	for _, p := range packages {
		if relation := c.relationOf(p); relation != "" && p.hasTests() {
			fmt.Fprintf(out, "%s ./%s\n", relation, p.Dir)
		}
	}
	return nil
}
