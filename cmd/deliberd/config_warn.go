package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/cmd/deliberd/internal/doctor"
	"github.com/deliberd/deliberd/internal/service/llm"
	"github.com/deliberd/deliberd/internal/sys/limits"
)

const envPrefix = "DELIBERD_"

// ownWarnings annotates a command that reports the warnings about its environment itself.
const ownWarnings = "own-warnings"

// testVariables are read by the project's tests and harnesses, whose nodes inherit them.
var testVariables = []string{"BROWSER", "EXTENDED", "JEPSEN_NODE", "LONG", "SEED", "UPGRADE", "VECTORS"}

func knownVariables() []string {
	names := []string{"DELIBERD_CONFIG", llm.KeysVariable}
	for _, k := range knobs {
		names = append(names, k.env())
	}
	return names
}

// unknownVariables warns of DELIBERD_ variables that nothing reads: of each that looks like a
// misspelled setting, and of all others together. They are never errors, because
// Kubernetes sets such names for a Service called deliberd.
func unknownVariables(environ []string) (misspelled, others []string) {
	known := knownVariables()
	var names []string
	for _, entry := range slices.Sorted(slices.Values(environ)) {
		name, _, _ := strings.Cut(entry, "=")
		upper := strings.ToUpper(name)
		rest, ours := strings.CutPrefix(upper, envPrefix)
		if !ours || slices.Contains(known, name) || slices.Contains(testVariables, rest) || strings.HasPrefix(rest, "TEST_") {
			continue
		}
		if i := slices.IndexFunc(known, func(k string) bool { return oneTypoApart(upper, k) }); i >= 0 {
			misspelled = append(misspelled, fmt.Sprintf("the variable %s is not a setting, and is ignored; did you mean %s?", visible(name), known[i]))
		} else {
			names = append(names, visible(name))
		}
	}
	if len(names) > 0 {
		others = []string{"these variables are not settings, and are ignored: " + strings.Join(names, ", ")}
	}
	return misspelled, others
}

// oneTypoApart reports whether a and b differ by at most one missing, added or changed letter, or one swap.
func oneTypoApart(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return len(a) <= 1 && len(b) <= 1 || len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
}

// warn prints each warning once. With --json it prints none, because scripts decode
// standard error as one JSON error.
func (a *app) warn(texts ...string) {
	for _, text := range texts {
		if !a.json && a.err != nil && !slices.Contains(a.warned, text) {
			a.warned = append(a.warned, text)
			fmt.Fprintln(a.err, "warning: "+text)
		}
	}
}

// warnExposed warns of an identity file that is open to all users.
func (a *app) warnExposed(path string) {
	if text := doctor.Exposure(path); text != "" {
		a.warn(text + "; run `chmod o= " + path + "`")
	}
}

// nodeWarnings are what is wrong with a node's environment, but does not stop it.
func (a *app) nodeWarnings() []string {
	misspelled, others := unknownVariables(os.Environ())
	warnings := append(misspelled, others...)
	for _, f := range doctor.Exposed(a.subject()) {
		warnings = append(warnings, f.Message+"; "+f.Fix)
	}
	if text := limits.Warning(limits.Current()); text != "" {
		warnings = append(warnings, text+"; "+limits.Fix)
	}
	return warnings
}
