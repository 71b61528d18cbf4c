package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// A test is named by its package and its own name. The name is empty for the package itself.
type test struct{ Package, Test string }

func (t test) String() string { return t.Package + "\t" + t.Test }

// An event is one line of go test -json.
type event struct {
	test
	Action, Output string
}

// readEvents calls ended for each test and package that passes, fails or skips, with all that it has printed.
// A test that is still running when its package fails, as after a timeout, has failed too.
// The compiler's errors are passed on as a failure without a name.
func readEvents(r io.Reader, ended func(t test, action, output string)) error {
	printed := map[test][]string{}
	end := func(t test, action string) {
		ended(t, action, strings.Join(printed[t], ""))
		delete(printed, t)
	}
	for lines := json.NewDecoder(r); ; {
		var e event
		err := lines.Decode(&e)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the output of go test -json: %w", err)
		}
		switch e.Action {
		case "output":
			printed[e.test] = append(printed[e.test], e.Output)
		case "build-output":
			ended(test{}, "fail", e.Output)
		case "pass", "skip":
			// go test credits a timeout's stack dump to the test that ended last.
			if at := slices.IndexFunc(printed[e.test], isTimeout); at >= 0 && e.Test != "" {
				whole := test{Package: e.Package}
				printed[whole] = append(printed[whole], printed[e.test][at:]...)
			}
			end(e.test, e.Action)
		case "fail":
			for _, t := range slices.SortedFunc(maps.Keys(printed), compareTests) {
				if e.Test == "" && t.Package == e.Package && t.Test != "" {
					end(t, "fail")
				}
			}
			end(e.test, "fail")
		}
	}
}

func isTimeout(line string) bool { return strings.HasPrefix(line, "panic: test timed out") }

func compareTests(a, b test) int { return strings.Compare(a.String(), b.String()) }

// follow prints the last line of each package that passes, and all output of what fails.
func follow(w io.Writer, r io.Reader) error {
	return readEvents(r, func(t test, action, output string) {
		switch {
		case action == "fail":
			fmt.Fprint(w, output)
		case action == "pass" && t.Test == "":
			fmt.Fprint(w, output[strings.LastIndex(strings.TrimSuffix(output, "\n"), "\n")+1:])
		}
	})
}
