package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliberd/deliberd/internal/service/health"
	"github.com/deliberd/deliberd/internal/service/llm"
)

const envPrefix = "DELIBERD_"

// OwnWarnings annotates a command that reports the warnings about its environment itself.
const OwnWarnings = "own-warnings"

// testVariables are read by the project's tests and harnesses, whose nodes inherit them.
var testVariables = []string{"BROWSER", "EXTENDED", "JEPSEN_NODE", "LONG", "SEED", "UPGRADE", "VECTORS"}

func knownVariables() []string {
	names := []string{"DELIBERD_CONFIG", "DELIBERD_PERSON", llm.KeysVariable}
	for _, k := range Knobs {
		names = append(names, k.env())
	}
	return names
}

// UnknownVariables warns of DELIBERD_ variables that nothing reads: of each that looks like a
// misspelled setting, and of all others together. They are never errors, because
// Kubernetes sets such names for a Service called deliberd.
func UnknownVariables(environ []string) (misspelled, others []string) {
	known := knownVariables()
	var names []string
	for _, entry := range slices.Sorted(slices.Values(environ)) {
		name, _, _ := strings.Cut(entry, "=")
		upper := strings.ToUpper(name)
		rest, ours := strings.CutPrefix(upper, envPrefix)
		if !ours || slices.Contains(known, name) || slices.Contains(testVariables, rest) || strings.HasPrefix(rest, "TEST_") {
			continue
		}
		if i := slices.IndexFunc(known, func(k string) bool { return typos(upper, k) <= 1 }); i >= 0 {
			misspelled = append(misspelled, fmt.Sprintf("the variable %s is not a setting, and is ignored; did you mean %s?", Visible(name), known[i]))
		} else {
			names = append(names, Visible(name))
		}
	}
	if len(names) > 0 {
		others = []string{"these variables are not settings, and are ignored: " + strings.Join(names, ", ")}
	}
	return misspelled, others
}

// Warn prints each warning once. With --json it prints none, because scripts decode
// standard error as one JSON error.
func (a *App) Warn(texts ...string) {
	for _, text := range texts {
		if !a.JSONErrors() && a.Err != nil && !slices.Contains(a.warned, text) {
			a.warned = append(a.warned, text)
			fmt.Fprintln(a.Err, "warning: "+text)
		}
	}
}

// warnExposed warns of an identity file that is open to all users.
func (a *App) warnExposed(path string) {
	if text := health.Exposure(path); text != "" {
		a.Warn(text + "; run `chmod o= " + path + "`")
	}
}
